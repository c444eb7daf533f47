// SPDX-License-Identifier: Apache-2.0
// Turns the fields and headers that several routes share into the engine's options.
// Layer: api. Threads: that of the call.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "engine/api/call.h"
#include "engine/api/shape.h"

namespace braid::api {

inline constexpr std::string_view kJsonMedia = "application/json";
inline constexpr std::string_view kNdjsonMedia = "application/x-ndjson";
inline constexpr std::string_view kCsvMedia = "text/csv";
inline constexpr std::string_view kArrowMedia = "application/vnd.apache.arrow.file";
inline constexpr std::string_view kArrowStreamMedia = "application/vnd.apache.arrow.stream";
inline constexpr std::string_view kParquetMedia = "application/vnd.apache.parquet";
inline constexpr std::string_view kBytesMedia = "application/octet-stream";
inline constexpr std::string_view kCloneMedia = "application/vnd.braid.clone";

/// `bad_request` {field}. `problem` continues a sentence that starts with the field's name.
Error bad_field(std::string_view name, std::string_view problem);
/// An integer field from 1 to `max`.
Result<std::uint64_t> count_field(const Call& call, std::string_view name, std::uint64_t fallback,
                                  std::uint64_t max = INT64_MAX);

Parameters requested_parameters(const Call& call);
shape::Field language_field();
Language requested_language(const Call& call);

/// Call::write_options(), with the fields `name`, `lang`, `all` and the limits.
Result<MutateOptions> requested_mutation(Call& call, std::optional<Language> detected = {});
/// What the fields `branch` and `snapshot` name.
Result<ReadAt> requested_state(const Call& call);

}  // namespace braid::api
