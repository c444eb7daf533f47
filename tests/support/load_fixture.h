// SPDX-License-Identifier: Apache-2.0
// A schema with every kind of property, and short ways to read rows of it: for the tests of load.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include <gtest/gtest.h>

#include "base/value/value_codec.h"
#include "formats/input/jsonl_reader.h"
#include "formats/input/text_rows.h"
#include "storage/schema/catalog.h"

namespace braid::load {

inline constexpr std::string_view kTestSchema = R"(
node Person { name: String @key
  age: I32? }
node Thing {
  text: String?
  blob: Blob?
  flag: Bool?
  i32: I32?
  u32: U32?
  i64: I64?
  u64: U64?
  f32: F32?
  f64: F64?
  date: Date?
  time: DateTime?
  colour: enum(red, green, dark-blue)?
  texts: [String]?
  flags: [Bool]?
  i32s: [I32]?
  u32s: [U32]?
  i64s: [I64]?
  u64s: [U64]?
  f32s: [F32]?
  f64s: [F64]?
  dates: [Date]?
  times: [DateTime]?
  vector: Vector(3)?
}
node Pair { second: I64
  first: String
  note: String?
  @key(first, second) }
node Measure { at: F64 @key }
node Own { id: String @key
  note: String? }
node Loose { id: I32?
  note: String? }
node Strict { must: String }
edge Knows: Person -> Person { since: Date?
  weight: F64? }
edge Likes: Person -> Person { strength: I32?
  @key(@src, @dst) }
)";

inline const schema::Schema& test_schema() {
  static const schema::Catalog catalog = [] {
    auto made = schema::make_catalog(kTestSchema);
    EXPECT_TRUE(made) << to_string(made.error());
    return *std::move(made);
  }();
  return catalog.schema();
}

/// All rows, or the first error.
inline Result<std::vector<LoadRow>> read_all(JsonlReader reader) {
  std::vector<LoadRow> rows;
  for (;;) {
    LoadRow row;
    BRAID_ASSIGN(const bool found, reader.next(row));
    if (!found) return rows;
    rows.push_back(std::move(row));
  }
}

inline Result<std::vector<LoadRow>> read_all(const schema::Schema& schema, ByteSource source,
                                             JsonlOptions options = {}) {
  return read_all(JsonlReader(schema, std::move(source), std::move(options)));
}

/// What a source gives by and by, and what is all there, must read the same (J4).
inline Result<std::vector<LoadRow>> read_all(std::string_view text,
                                             const JsonlOptions& options = {}) {
  auto rows = read_all(test_schema(), source_of(text), options);
  const auto whole = read_all(JsonlReader(test_schema(), text, options));
  EXPECT_EQ(whole ? "" : to_string(whole.error()), rows ? "" : to_string(rows.error()));
  if (!rows || !whole) return rows;
  EXPECT_EQ(whole->size(), rows->size());
  for (std::size_t i = 0; i < std::min(whole->size(), rows->size()); ++i) {
    const LoadRow& left = (*whole)[i];
    const LoadRow& right = (*rows)[i];
    EXPECT_EQ(std::tie(left.line, left.byte, left.id, left.from, left.to),
              std::tie(right.line, right.byte, right.id, right.from, right.to));
    EXPECT_TRUE(std::equal(left.assigned.begin(), left.assigned.end(), right.assigned.begin(),
                           right.assigned.end(), [](const auto& a, const auto& b) {
                             return a.first == b.first && columnar::same_value(a.second, b.second);
                           }));
  }
  return rows;
}

/// All blocks of a text in segments, or the error.
inline Result<std::vector<RowBlock>> read_all_blocks(const schema::Schema& schema,
                                                     std::vector<std::string> segments,
                                                     RowLimit limit, const env::Crew& crew,
                                                     std::size_t window) {
  const auto next = [segments = std::move(segments),
                     at = std::size_t{0}]() mutable -> Result<std::optional<std::string>> {
    if (at == segments.size()) return std::optional<std::string>();
    return std::optional(std::move(segments[at++]));
  };
  TextReader reader(schema, {"f", next}, limit, crew, window);
  std::vector<RowBlock> out;
  for (;;) {
    BRAID_ASSIGN(auto blocks, reader.next());
    if (blocks.empty()) return out;
    std::move(blocks.begin(), blocks.end(), std::back_inserter(out));
  }
}

/// The value that a row assigns to a property, or nullptr.
inline const Value* assigned(const LoadRow& row, std::string_view property) {
  const auto index = row.type().property_index(property);
  for (const auto& [at, value] : row.assigned) {
    if (index == at) return &value;
  }
  return nullptr;
}

}  // namespace braid::load
