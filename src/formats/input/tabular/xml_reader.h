// SPDX-License-Identifier: Apache-2.0
// Reads XML as a stream of events, with expat. It never opens another file, and refuses a document
// whose DOCTYPE has declarations, so no entity or default can expand the text.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "formats/input/jsonl_reader.h"

namespace braid::tabular {

inline constexpr std::size_t kXmlDepthMax = 256;
inline constexpr std::size_t kXmlTagBytesMax = std::size_t{16} << 20U;

/// All text is UTF-8. Namespaces are not resolved.
struct XmlEvent {
  enum class Kind : std::uint8_t { kStart, kText, kEnd, kEndOfFile };

  /// Finds "r:id" by "r:id", or by "id" if no attribute has exactly that name.
  std::optional<std::string_view> attribute(std::string_view wanted) const;

  Kind kind = Kind::kEndOfFile;
  /// Of kStart and kEnd, without a prefix.
  std::string name;
  /// Of kStart: names with their prefixes, and values.
  std::vector<std::pair<std::string, std::string>> attributes;
  /// Of kText. One run of text may arrive in several events.
  std::string text;
  /// Of the element, or of the one around the text. The root has 1.
  std::size_t depth = 0;
  std::uint64_t line = 1;
  std::uint64_t byte = 0;
};

struct XmlOptions {
  /// Of one tag or comment, and of the result of read_text().
  std::size_t text_bytes_max = load::kRecordBytesMax;
  /// Ignores the encoding that the document declares.
  bool is_utf8 = false;
};

/// Errors: `parse_error` and `resource_limit`, with `file`, `line` and `byte`.
class XmlReader {
 public:
  XmlReader(load::ByteSource bytes, std::string file, XmlOptions options = {});
  XmlReader(const XmlReader&) = delete;
  XmlReader& operator=(const XmlReader&) = delete;
  ~XmlReader();

  /// Never null. An event is valid until the next call that reads.
  Result<const XmlEvent*> next();
  /// The start of the next child of the open element at `depth`, or null once that has ended. Skips
  /// text, and what is left of the previous child. Depth 0 is the document.
  Result<const XmlEvent*> next_child(std::size_t depth);
  /// After kStart: reads to the end of the element, and returns its text and its descendants'.
  Result<std::string> read_text();
  /// An error at the latest event.
  Error error(std::string message, ErrorCode code = ErrorCode::parse_error) const;

 private:
  class Parser;
  std::unique_ptr<Parser> parser_;
};

}  // namespace braid::tabular
