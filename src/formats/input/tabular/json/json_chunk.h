// SPDX-License-Identifier: Apache-2.0
// Decodes JSON objects as rows. The columns of a chunk are the members that its objects have.
// Layer: input.
// Threads: as Chunk.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "formats/input/tabular/table_source.h"

namespace braid::tabular {

/// In kApoc and kRecords, the columns `_id`, `_labels`, `_start`, `_end` and `_type` come first;
/// kRecords then has `@from_type` and `@to_type`. The properties follow.
enum class JsonShape : std::uint8_t { kFlat, kApoc, kRecords };

inline constexpr std::size_t kJsonColumnsMax = 4'096;

struct JsonObjects {
  struct Place {
    /// In `text`.
    std::size_t begin = 0;
    std::size_t size = 0;
    /// In the file.
    std::uint64_t line = 1;
    std::uint64_t byte = 0;
  };
  std::string text;
  std::vector<Place> places;
};

/// The objects may be malformed; they become rows with a fault.
std::unique_ptr<Chunk> make_json_chunk(JsonObjects objects, JsonShape shape, std::string file,
                                       ValueOptions values);

}  // namespace braid::tabular
