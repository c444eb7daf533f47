// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sparql/rdf/row_quads.h"

#include <algorithm>

namespace braid::rdf {

RowQuads RowQuads::merge(const RowQuads& older, const RowQuads& newer) {
  RowQuads out;
  auto next = older.entries_.begin();
  for (const Entry& entry : newer.entries_) {
    const Row row = newer.row_of(entry);
    for (; next != older.entries_.end() && older.row_of(*next).key <= row.key; ++next) {
      if (const Row old = older.row_of(*next); old.key != row.key) out.append(old);
    }
    out.append(row);
  }
  for (; next != older.entries_.end(); ++next) out.append(older.row_of(*next));
  return out;
}

void RowQuads::append(const Row& row) {
  ids_ += row.key.second;
  quads_.insert(quads_.end(), row.quads.begin(), row.quads.end());
  entries_.push_back(
      {ids_.size(), static_cast<std::uint32_t>(quads_.size()), row.key.first, row.is_visible});
}

std::optional<RowQuads::Row> RowQuads::find(const Key& key) const {
  const auto found = std::ranges::partition_point(
      entries_, [&](const Entry& entry) { return row_of(entry).key < key; });
  if (found == entries_.end() || row_of(*found).key != key) return std::nullopt;
  return row_of(*found);
}

RowQuads::Row RowQuads::row_of(const Entry& entry) const {
  const Entry before = &entry == entries_.data() ? Entry() : *(&entry - 1);
  return {{entry.table, std::string_view(ids_).substr(before.id_end, entry.id_end - before.id_end)},
          entry.is_visible,
          std::span(quads_).subspan(before.quads_end, entry.quads_end - before.quads_end)};
}

}  // namespace braid::rdf
