// SPDX-License-Identifier: Apache-2.0
// Value files, which hold the large values of fragments (docs/formats/large-values.md).
//
// A value file is one packed column of encoded documents. It lies in the chunk store, and stays as
// long as a fragment names it. Later versions of a row refer to the same file.
// Layer: table.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/columns/arrow/builder.h"
#include "base/env/file_system.h"
#include "braid/value.h"
#include "storage/table/blob_manifest.h"

namespace braid::columnar::packed {
class Column;
}  // namespace braid::columnar::packed

namespace braid::table {

/// Errors: `corrupt` {file}. Threads: any.
class ValueFile {
 public:
  /// Reads only the header of the file, which may be one that is read in ranges.
  static Result<std::shared_ptr<const ValueFile>> open(std::shared_ptr<const env::MappedFile> file,
                                                       const ValueFileName& name, std::string path);
  /// For open().
  ValueFile(std::shared_ptr<const env::MappedFile> file, std::string path);
  ~ValueFile();
  ValueFile(const ValueFile&) = delete;
  ValueFile& operator=(const ValueFile&) = delete;

  /// Returns the encoding of a value. It may point into `scratch`. If that is null, the encoding
  /// lives as long as this object.
  Result<std::string_view> value(std::uint64_t ordinal, std::string* scratch) const;

 private:
  Status load_page(std::string_view page) const;
  /// Runs `read` again if it meets damage that a download repairs.
  template <class Read>
  auto repairing(const Read& read) const;

  const std::shared_ptr<const env::MappedFile> file_;
  const std::string path_;
  std::unique_ptr<const columnar::packed::Column> values_;
  mutable std::atomic<int> loaded_pages_{0};
};

/// A value file that a fragment names.
struct UsedValueFile {
  ValueFileName name;
  /// The number of the fragment's references to it.
  std::uint64_t uses = 0;
};

/// Gives the large values of one fragment their places. Threads: one.
class ValueFileWriter {
 public:
  /// Stores a finished file, and returns its SHA-256.
  using Store = std::function<Result<base::Digest>(std::string_view bytes)>;
  /// A file ends when it has `file_bytes`.
  ValueFileWriter(Store store, std::size_t file_bytes);

  // These two return an encoded document: the reference that the fragment holds.
  /// `encoding` is canonical and large.
  Result<std::string> add(std::string_view encoding, bool needs_head);
  /// A value that has a file already stays in it.
  Result<std::string> add(const Value& reference);

  /// Stores the unfinished files, and returns all files in the order of their numbers.
  Result<std::vector<UsedValueFile>> finish() &&;
  std::size_t memory_bytes() const;

 private:
  struct Unfinished {
    std::size_t number = 0;
    columnar::arrow::BytesBuilder values{columnar::arrow::TypeId::binary};
  };

  Result<std::string> append(std::string_view identity, std::string_view encoding);
  Status store(bool has_floats);

  const Store store_;
  const std::size_t file_bytes_;
  std::vector<UsedValueFile> files_;
  /// The numbers of the files that earlier fragments have written.
  std::map<ValueFileName, std::size_t> numbers_;
  /// Lists of floats have files of their own, which are read in place. They are at index 1.
  std::array<Unfinished, 2> unfinished_;
};

}  // namespace braid::table
