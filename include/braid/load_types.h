// SPDX-License-Identifier: Apache-2.0
// The inputs of Graph::load (graph.h), and what a load reports while it runs.
//
// Layer: value.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "braid/error.h"
#include "braid/result.h"
#include "braid/warning.h"

namespace braid {

struct InputOptions;

/// One input of a load.
struct LoadSource {
  /// For error messages. Its suffix helps to detect the format and the compression.
  std::string name;
  /// Fills the buffer with the next bytes and returns how many; 0 at the end. Asked by one thread
  /// at a time, perhaps not the caller of load(), and never after load() has returned.
  std::function<Result<std::size_t>(char* out, std::size_t size)> read;
  /// Null: the defaults of InputOptions (input.h).
  std::shared_ptr<const InputOptions> options = {};
  /// A file with the same bytes, if there is one. Without it, Parquet is copied to a temporary
  /// file.
  std::string path = {};

  /// Returns this source with these options.
  LoadSource with(InputOptions input) const;
  static LoadSource from_text(std::string name, std::string text);
  /// Opened when the load starts.
  static LoadSource from_file(std::string path);
};

/// How far a load is.
struct LoadProgress {
  /// Of text, after decompression.
  std::uint64_t bytes_read = 0;
  /// All rows are parsed before the first is written.
  std::uint64_t rows_parsed = 0;
};

/// A value was ambiguous or lost precision.
struct LoadWarning {
  /// The code of the warning, such as "title_rows".
  std::string kind;
  /// Says how the value was read, and names the option that settles it.
  std::string message;
  /// Where it first occurred.
  std::string file = {};
  std::uint64_t line = 0;
  std::string column = {};
  /// Internal: `message` for an interface that has other names for the options.
  std::string marked = {};
  WarningClass warning_class = WarningClass::kNote;
};

/// A row that cannot be loaded.
struct BadRow {
  /// Has the details `file` and `line`, and `field` and `value` if one value is at fault.
  Error error;
  /// The index of its source.
  std::size_t source = 0;
  /// With LoadOptions::skip_bad_rows, the row as UTF-8 text without a line end, and the header line
  /// that makes such rows a file. Rows of JSON, Parquet and Arrow are JSON objects without a
  /// header.
  std::string text = {};
  std::string header = {};
};

/// How many bad rows a failed load reports.
inline constexpr std::size_t kBadRowsReported = 20;

inline constexpr std::uint64_t kLoadMemoryBytesMin = std::uint64_t{64} << 20;

}  // namespace braid
