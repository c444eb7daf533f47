// SPDX-License-Identifier: Apache-2.0
#include "txn/load/erased_keys.h"

#include <algorithm>
#include <map>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/table/marks.h"
#include "storage/table/row_hash.h"
#include "txn/commit/erasure.h"
#include "txn/load/adopted_loads.h"
#include "txn/load/loaded_inputs.h"

namespace braid::write {
namespace {

/// The label is empty in a typed graph, and for an endpoint.
std::uint64_t hash_of_name(std::uint64_t salt, TableId table, std::string_view label,
                           std::string_view key) {
  base::ByteWriter out;
  out.varint(table.value);
  out.bytes(label);
  out.bytes(key);
  return base::xxh3_128(std::move(out).take(), salt).low;
}

/// What stands for the key of a row that has none: its endpoints and all its values. A default
/// counts as no value, because a file need not state it.
std::string key_of_values(const RowFields& row) {
  std::map<std::string, std::string> values;
  row.for_each_value([&](const std::string& name, const Value& value) {
    const schema::Property* const typed =
        row.type().is_schemaless ? nullptr : row.type().property(name);
    std::string text = table::key_text_of(&value);
    if (!text.empty() && (typed == nullptr || text != table::key_text_of(&typed->default_value)))
      values.emplace(name, std::move(text));
  });
  base::ByteWriter out;
  out.varint(0);
  out.bytes(row.endpoints());
  for (const auto& [name, text] : values) {
    out.bytes(name);
    out.bytes(text);
  }
  return std::move(out).take();
}

/// How a file names a row.
struct KeyedName {
  KeyedName(const schema::Bindings& kinds, const RowFields& row, bool is_edge)
      : kind(is_edge ? nullptr : row.kind(kinds)) {
    if (row.type().is_schemaless) label = kind != nullptr ? kind->label : row.label();
    if (kind != nullptr && !kind->key.empty()) key = row.key(*kind);
  }

  const NodeKind* kind;
  std::string label;
  /// It is empty unless the plan gives the row a key.
  std::string key;
};

/// Where the rows of a typed table were before the graph was converted.
struct FormerPlace {
  TableId table;
  std::vector<std::string> labels;
};

/// By typed table. It is empty unless the branch was converted.
std::map<TableId, FormerPlace> former_places(const table::Image& image) {
  std::map<TableId, FormerPlace> places;
  const table::SchemaVersion* typed =
      image.schema().is_schemaless() ? nullptr : image.schema_version();
  while (typed != nullptr && typed->previous != nullptr &&
         !typed->previous->catalog->schema().is_schemaless())
    typed = typed->previous.get();
  if (typed == nullptr || typed->previous == nullptr) return places;
  const schema::Schema& former = typed->previous->catalog->schema();
  for (const schema::TypeRef type : schema::types_of(typed->catalog->schema())) {
    FormerPlace& place = places[type->id];
    place.table = type.is_edge ? former.edge_types().front().id : former.node_types().front().id;
    if (!type.is_edge) place.labels = type.node()->interfaces;
    place.labels.push_back(type->name);
  }
  return places;
}

class ErasedRows {
 public:
  ErasedRows(PlannedRows& load, const table::Image& source, const table::Image& target,
             std::uint64_t salt)
      : load_(load),
        source_(source),
        target_(target),
        salt_(salt),
        kinds_(source.schema(), load.plan) {}

  Status run() {
    BRAID_TRY(read_hashes());
    if (hashes_.empty()) return Unit{};
    former_ = former_places(target_);
    std::vector<bool> is_left_out(load_.rows.size());
    std::map<std::size_t, std::uint64_t> counts;
    const auto visit = [&](table::RowWrite& row, table::UnknownEndpoints unknown) -> Status {
      BRAID_TRY(load_.limits.poll(row.ordinal));
      BRAID_ASSIGN(is_left_out[row.ordinal], must_leave(row, unknown));
      if (is_left_out[row.ordinal]) ++counts[load_.rows.file_of(row.ordinal)];
      return Unit{};
    };
    for (const bool of_edges : {false, true}) BRAID_TRY(load_.rows.for_each(of_edges, visit));
    if (counts.empty()) return Unit{};
    for (const auto& [file, count] : counts) {
      BRAID_TRY(load_.warn({"erased_rows",
                            fmt::format("{} of the rows stay out, because they or their endpoints "
                                        "were erased; remove them from the file too",
                                        count),
                            load_.rows.files()[file]}));
    }
    if (load_.bad_rows.needs_ordinals()) {
      load_.bad_rows.leave_out(is_left_out);
      return Unit{};
    }
    const auto stated = static_cast<std::ptrdiff_t>(load_.stated_rows);
    load_.stated_rows -= static_cast<std::size_t>(
        std::count(is_left_out.begin(), is_left_out.begin() + stated, true));
    return load_.rows.remove(is_left_out);
  }

 private:
  Status read_hashes() {
    const std::string_view prefix = commit::kErasureKey;
    return target_.view().scan(prefix, prefix, [&](std::string_view key, std::string_view) {
      if (key.size() == prefix.size() + sizeof(std::uint64_t))
        hashes_.push_back(base::big_endian_u64(key.substr(prefix.size())));
      return true;
    });
  }

  bool has_hash(TableId table, std::string_view label, std::string_view key) const {
    return std::ranges::binary_search(hashes_, hash_of_name(salt_, table, label, key));
  }

  bool is_erased(TableId table, std::string_view label, std::string_view key) const {
    if (has_hash(table, label, key)) return true;
    const auto former = former_.find(table);
    return former != former_.end() &&
           std::ranges::any_of(former->second.labels, [&](const std::string& each) {
             return has_hash(former->second.table, each, key);
           });
  }

  bool is_erased_id(TableId nodes, std::string_view id) const {
    const auto former = former_.find(nodes);
    return has_hash(nodes, "", id) ||
           (former != former_.end() && has_hash(former->second.table, "", id));
  }

  Result<bool> is_stored(TableId table, std::string_view id) const {
    for (const table::Image* const image : {&source_, &target_}) {
      if (table::type_of(image->schema(), table) == nullptr) continue;
      BRAID_ASSIGN(const auto found, image->find(table, id));
      if (found) return true;
    }
    return false;
  }

  /// Whether the file has no ids for its rows, so that match_rows() has chosen this row's.
  bool has_matched_id(const table::RowWrite& row) const {
    const std::size_t file = load_.rows.file_of(row.ordinal);
    const PlannedTable* const table = load_.table_in(file);
    return table != nullptr ? table->has_matched_ids : load_.places[file].has_no_key;
  }

  Result<bool> must_leave(const table::RowWrite& row, table::UnknownEndpoints unknown) {
    const TableId table = row.type->id;
    const std::string id = final_id_of(row);
    const KeyedName name(kinds_, RowFields(row), row.is_edge);
    bool leaves = is_erased(table, name.label, name.key.empty() ? id : name.key);
    if (!leaves && name.key.empty() && !row.type->is_keyed() && has_matched_id(row))
      leaves = is_erased(table, name.label, key_of_values(RowFields(row)));
    if (leaves) {
      BRAID_ASSIGN(const bool is_back, is_stored(table, id));
      leaves = !is_back;
    }
    if (!row.is_edge && (leaves || is_erased_id(table, id))) leaving_nodes_[{table, id}] = leaves;
    if (leaves || !row.is_edge) return leaves;
    const schema::EdgeType& edge = *source_.schema().edge_type(table);
    const std::span<const schema::EdgeType> tables =
        unknown.any() ? source_.schema().tables_of(edge) : std::span(&edge, 1);
    BRAID_ASSIGN(leaves, is_erased_endpoint(tables, true, row.src));
    return leaves ? Result<bool>(true) : is_erased_endpoint(tables, false, row.dst);
  }

  /// Whether the endpoint is erased in one of its possible types, and exists in none.
  Result<bool> is_erased_endpoint(std::span<const schema::EdgeType> tables, bool is_source,
                                  const std::string& id) const {
    const auto nodes_of = [&](const schema::EdgeType& edge) {
      return (is_source ? source_.schema().from_type(edge) : source_.schema().to_type(edge)).id;
    };
    const auto was_erased = [&](const schema::EdgeType& edge) {
      const auto loaded = leaving_nodes_.find({nodes_of(edge), id});
      return loaded != leaving_nodes_.end() ? loaded->second : is_erased_id(nodes_of(edge), id);
    };
    if (std::ranges::none_of(tables, was_erased)) return false;
    for (const schema::EdgeType& edge : tables) {
      BRAID_ASSIGN(const bool exists, is_stored(nodes_of(edge), id));
      if (exists) return false;
    }
    return true;
  }

  PlannedRows& load_;
  const table::Image& source_;
  const table::Image& target_;
  std::uint64_t salt_;
  schema::Bindings kinds_;
  /// The hashes are in ascending order.
  std::vector<std::uint64_t> hashes_;
  std::map<TableId, FormerPlace> former_;
  /// For the loaded nodes that have the id of an erased one: whether they are left out.
  std::map<std::pair<TableId, std::string>, bool> leaving_nodes_;
};

}  // namespace

SuppliedKeys::SuppliedKeys(const history::Store& store, const history::CommitView& head)
    : salt_(table::content_hash_salt(store.graph)),
      kinds_(head.image.schema(), schema::plan_of(head.image.schema())) {
  const Result<Suppliers> sources = merge::sources_of(store, head);
  supplies_any_ = !sources.ok();  // a history that cannot be read must not stop an erasure
  if (!sources) return;
  for (const auto& [id, supplier] : sources->by_id) {
    if (supplier.source.is_dropped) continue;
    supplies_any_ = supplies_any_ || (supplier.source.is_incomplete && supplier.columns.empty());
    for (const auto& entry : supplier.columns) supplied_.insert(entry.first);
  }
}

void SuppliedKeys::add_entries(schema::TypeRef type, const table::RowImage& row,
                               std::set<std::string>& entries) {
  if (row.values.size() < type->properties.size()) return;  // the row is a deletion
  const auto is_supplied = [&](const RowKind& kind) { return supplied_.contains(kind); };
  if (!supplies_any_ && !is_supplied({type->id}) &&
      std::ranges::none_of(kinds_of(salt_, *type.record, row), is_supplied))
    return;
  const auto add = [&](std::string_view label, std::string_view key) {
    std::string entry(commit::kErasureKey);
    base::put_big_endian(entry, hash_of_name(salt_, type->id, label, key));
    entries.insert(std::move(entry));
  };
  const RowFields fields(*type.record, row);
  const KeyedName name(kinds_, fields, type.is_edge);
  add(name.label, name.key.empty() ? row.id : name.key);
  if (name.key.empty() && !type->is_keyed()) add(name.label, key_of_values(fields));
  if (type.is_edge) return;
  add("", row.id);
  if (name.key.empty()) return;
  add("", name.key);
  add("", name.kind->prefix + name.key);
}

std::uint64_t cell_claim_key(std::uint64_t salt, std::uint64_t row, std::uint64_t source) {
  return table::row_mark_hash(salt, fmt::format("\n{} {}", row, source));
}

Status leave_out_erased_rows(PlannedRows& load, const table::Image& source,
                             const table::Image& target, std::uint64_t salt) {
  return ErasedRows(load, source, target, salt).run();
}

}  // namespace braid::write
