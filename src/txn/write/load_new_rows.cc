// SPDX-License-Identifier: Apache-2.0
#include "txn/write/load_new_rows.h"

#include <algorithm>
#include <utility>

#include "base/util/assert.h"
#include "storage/state/keys.h"
#include "storage/table/schemaless_row.h"
#include "storage/table/validators.h"

namespace braid::write {

bool NewRows::applies(const std::set<const schema::RecordType*>& types, const table::Image& image) {
  return !image.is_restricted() && std::ranges::all_of(types, [&](const schema::RecordType* type) {
    const Result<bool> is_new = image.never_written(type->id);
    return is_new && *is_new;
  });
}

bool NewRows::read(const table::RowSource& source, std::size_t index, Row& out) {
  source.read(index, write_);
  out.type = write_.type;
  out.stored.row.values.clear();
  if (!table::make_row(write_, out.stored.row)) return false;
  if (out.type->is_schemaless) table::complete_schemaless_row(out.stored.row, nullptr);
  return true;
}

bool NewRows::is_valid(Row& row) {
  checked_.row.values.swap(row.stored.row.values);
  const bool is_ok = table::validate_row({*row.type, checked_, write_.ordinal}).ok();
  checked_.row.values.swap(row.stored.row.values);
  return is_ok;
}

bool NewRows::add(const table::RowSource& source, std::size_t begin, std::size_t end) {
  count_ = end - begin;
  if (rows_.size() < count_) rows_.resize(count_);
  for (std::size_t i = 0; i < count_; ++i) {
    if (!read(source, begin + i, rows_[i]) || !is_valid(rows_[i])) return false;
    const schema::RecordType& type = *rows_[i].type;
    const table::RowImage& row = rows_[i].stored.row;
    hash_.replace(type, write_.is_edge, nullptr, &row);
    ++(write_.is_edge ? built_.counts.edges_inserted : built_.counts.nodes_inserted);
    if (!write_.id && !type.is_keyed()) continue;  // no other row can have a generated id
    if (with_keys_)
      built_.footprint.keys.push_back(state::row_version_prefix(type.id, image_.branch(), row.id));
    if (options_.named != nullptr) built_.named.push_back(options_.named->hash_of(type.id, row.id));
  }
  return !write_.is_edge || have_endpoints();
}

bool NewRows::have_endpoints() {
  const table::RowSet& nodes = *options_.others;
  const schema::Schema& schema = image_.schema();
  endpoints_.clear();
  TableId from;
  TableId to;
  for (std::size_t i = 0; i < count_; ++i) {
    const bool is_first = i == 0 || rows_[i].type != rows_[i - 1].type;
    if (is_first) {
      const schema::EdgeType& type = *schema.edge_type(rows_[i].type->id);
      from = schema.from_type(type).id;
      to = schema.to_type(type).id;
    }
    const table::RowImage& row = rows_[i].stored.row;
    if (is_first || row.src != rows_[i - 1].stored.row.src)
      nodes.expect(endpoints_.emplace_back(nodes.hash_of(from, row.src)));
    nodes.expect(endpoints_.emplace_back(nodes.hash_of(to, row.dst)));
  }
  return std::ranges::all_of(endpoints_, [&](const auto& hash) { return nodes.contains(hash); });
}

const table::FragmentRow& NewRows::again(const table::RowSource& source, std::size_t index) {
  const bool is_read = read(source, index, rows_.front());
  BRAID_ASSERT(is_read);
  return rows_.front().stored;
}

table::BuiltChanges NewRows::take() {
  built_.changes.hash_parts = std::exchange(hash_, table::RowHash(options_.hash_salt)).parts();
  return std::exchange(built_, {});
}

}  // namespace braid::write
