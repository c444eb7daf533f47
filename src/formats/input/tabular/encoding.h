// SPDX-License-Identifier: Apache-2.0
// Turns the bytes of a file into UTF-8 while it is read. No encoding is guessed.
// Layer: input.
// Threads: one at a time for a source.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "formats/input/jsonl_reader.h"

namespace braid::tabular {

struct TextFile {
  std::string name;
  /// The encoding that an option states, and the stored one. Either may be empty.
  std::string stated = {};
  std::string planned = {};
  /// Whether the caller has an option for the encoding, which an error can then name.
  bool has_option = false;
  /// Whether the format allows a NUL in the first line.
  bool allows_nul = false;
  /// If set, it is told whether the text is UTF-8 instead of the stored encoding.
  std::optional<bool>* is_utf8 = nullptr;
};

struct DecodedText {
  load::ByteSource bytes;
  /// The bytes may differ from those of the file.
  bool is_converted = false;
};

/// Converts from the first of these encodings: that of a byte order mark, the stated one, that of
/// an XML declaration, and the stored one if the text is not UTF-8. Other bytes pass unchecked.
/// Errors: `bad_request` for an unknown encoding. The source fails with `parse_error` {file, line,
/// byte} at bytes that are not valid in the encoding.
Result<DecodedText> decoded(load::ByteSource source, const TextFile& file);

/// The source fails with `parse_error` {file, line, byte} at a NUL in the first line, which shows
/// UTF-16 without a mark, and at bytes that are not UTF-8. If the stated encoding is UTF-8, those
/// bytes pass: they are then a fault of their row, which the reader reports.
load::ByteSource checked_utf8(load::ByteSource source, TextFile file);

/// Applies decoded() and checked_utf8() to a whole file.
Result<std::string> decoded_text(std::string_view bytes, const TextFile& file);

/// Converts from this encoding, whatever the bytes begin with. It fails as decoded() does.
Result<load::ByteSource> transcoded(load::ByteSource source, const std::string& encoding,
                                    const TextFile& file);

bool names_utf8(std::string_view encoding);
/// The remedy for a file that is not UTF-8.
std::string encoding_remedy(const TextFile& file);

/// base::count_line_ends() in a form that is vectorised, which is faster for short lines.
std::uint64_t count_chunk_lines(std::string_view text);

}  // namespace braid::tabular
