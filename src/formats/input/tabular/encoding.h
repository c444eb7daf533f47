// SPDX-License-Identifier: Apache-2.0
// Detects the encoding of a text, and converts it to UTF-8 while it is read.
// Layer: input.
// Threads: one at a time for a source.
#pragma once

#include <string>
#include <string_view>

#include "formats/input/jsonl_reader.h"
#include "formats/input/warnings.h"

namespace braid::tabular {

inline constexpr std::string_view kUtf8Bom = "\xEF\xBB\xBF";

/// The form of UTF-16 or UTF-32 that the first four bytes show; empty if they show none.
std::string_view wide_encoding_of(std::string_view head);

/// Errors: `bad_request` for an unknown encoding. The source fails with `parse_error` {file, byte}
/// at bytes that are not valid in the encoding.
Result<load::ByteSource> transcoded(load::ByteSource source, const std::string& encoding,
                                    const std::string& file);

/// Decides at the first bytes that are not ASCII, and warns if it chooses Windows-1252. Otherwise
/// the bytes pass unchecked. `warnings` outlives the source.
load::ByteSource utf8_or_windows_1252(load::ByteSource source, std::string file,
                                      load::Warnings& warnings);

}  // namespace braid::tabular
