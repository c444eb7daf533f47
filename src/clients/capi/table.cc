// SPDX-License-Identifier: Apache-2.0
#include "clients/capi/table.h"

#include <algorithm>
#include <utility>

#include "base/columns/arrow/property_column.h"
#include "query/runtime/execution.h"

namespace braid::capi {

bool Table::Part::is_null(std::size_t row) const {
  if (array) return array->is_null(row);
  if (!members.empty()) return members[0].is_null(row);
  return values.empty() || values[row].is_null();
}

Value Table::Part::operator[](std::size_t row) const {
  if (array) return columnar::arrow::value_at(*array, type, row);
  if (is_null(row)) return {};
  if (members.empty()) return values[row];
  const Value::Object& common = *element.as<Value::Object>();
  Value::Object object;
  object.names.reserve(members.size());
  object.values.reserve(members.size());
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (i != kLabelsMember && members[i].is_null(row)) continue;
    object.names.push_back(common.names[i]);
    object.values.push_back(i == kLabelsMember ? common.values[i] : members[i][row]);
  }
  return Value::tagged(element.tag(), std::move(object));
}

Table Table::of(engine::TypedResult rows) {
  Table out{std::move(rows.result.columns), std::move(rows.types), std::move(rows.warnings)};
  std::uint64_t bytes = 0;
  for (std::vector<Value>& row : rows.result.rows) {
    if (out.chunks.empty() || out.chunks.back().rows == kChunkRows || bytes >= kChunkBytes) {
      out.chunks.push_back({out.size(), 0, std::vector<Part>(out.columns.size())});
      bytes = 0;
    }
    Chunk& chunk = out.chunks.back();
    ++chunk.rows;
    for (std::size_t i = 0; i < row.size(); ++i) {
      bytes += runtime::size_of(row[i]);
      chunk.parts[i].values.push_back(std::move(row[i]));
    }
    row = std::vector<Value>();
  }
  return out;
}

Value Table::cell(std::size_t row, std::size_t column) const {
  const Chunk& chunk = *(std::ranges::upper_bound(chunks, row, {}, &Chunk::first_row) - 1);
  return chunk.parts[column][row - chunk.first_row];
}

}  // namespace braid::capi
