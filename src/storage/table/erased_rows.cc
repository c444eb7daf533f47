// SPDX-License-Identifier: Apache-2.0
#include "storage/table/erased_rows.h"

#include <utility>

#include "base/util/coding.h"

namespace braid::table {

bool is_erased_row(std::string_view row) {
  return !row.empty() && row.find_first_not_of('\0') == std::string_view::npos;
}

ChangeSetLayout layout_of(std::string_view change_set) {
  ChangeSetLayout layout;
  base::ByteReader reader(change_set);
  for (std::uint64_t tables = reader.varint(); tables > 0; --tables) {
    reader.varint();  // the table's id
    std::vector<RowPlace> places;
    for (std::uint64_t rows = reader.varint(); rows > 0; --rows) {
      const std::string_view row = reader.bytes();
      if (is_erased_row(row)) {
        layout.has_erased_rows = true;
      } else {
        places.push_back({reader.offset() - row.size(), row.size()});
      }
    }
    if (!places.empty()) layout.places.push_back(std::move(places));
  }
  layout.hash_parts_offset = reader.offset();
  return layout;
}

std::string erase_rows(std::string_view change_set, std::span<const RowPlace> rows,
                       const base::Hash128& hash_delta) {
  std::string bytes(change_set.substr(0, layout_of(change_set).hash_parts_offset));
  for (const RowPlace& row : rows) bytes.replace(row.offset, row.size_bytes, row.size_bytes, '\0');
  base::ByteWriter parts;
  parts.varint(hash_delta.is_zero() ? 0 : 1);
  if (!hash_delta.is_zero()) {
    parts.varint(0);  // no table
    parts.varint(0);  // no property
    parts.u64(hash_delta.low);
    parts.u64(hash_delta.high);
  }
  bytes += parts.view();
  return bytes;
}

}  // namespace braid::table
