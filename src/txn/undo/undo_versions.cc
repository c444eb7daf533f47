// SPDX-License-Identifier: Apache-2.0
#include "txn/undo/undo_versions.h"

#include <utility>

#include "base/env/cap.h"
#include "base/value/convert.h"
#include "storage/schema/default_value.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/vector_models.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/large_values.h"

namespace braid::merge::undo {
namespace {

bool reads_by_id(const schema::RecordType& earlier, const schema::RecordType& later) {
  const schema::Pairing pairing = schema::pair_properties(earlier, later);
  for (std::size_t i = 0; i < pairing.size(); ++i) {
    if (!pairing[i]) continue;
    const schema::Property& was = earlier.properties[*pairing[i]];
    const schema::Property& is = later.properties[i];
    if (was.id != is.id || !columnar::is_readable_as(was.type, is.type)) return false;
  }
  return earlier.id == later.id;
}

/// The tables of either schema whose rows in `earlier` cannot be read by the ids of `later`.
std::set<TableId> replaced_tables(const schema::Schema& earlier, const schema::Schema& later) {
  std::set<TableId> replaced;
  if (earlier.shares_types_with(later)) return replaced;
  const std::vector<schema::TypeRef> before = schema::types_of(earlier);
  const std::vector<schema::TypeRef> after = schema::types_of(later);
  const schema::Pairing pairing = schema::pair_types(before, after);
  for (std::size_t i = 0; i < after.size(); ++i) {
    if (pairing[i] && !reads_by_id(*before[*pairing[i]].record, *after[i].record))
      replaced.insert({before[*pairing[i]]->id, after[i]->id});
  }
  return replaced;
}

}  // namespace

schema::TypeRef Versions::type_in(const schema::Schema& schema, TableId table) {
  if (table == kDeclarations) return {};
  return {table::type_of(schema, table), schema.edge_type(table) != nullptr};
}

Result<Versions::View> Versions::view(Position commit) {
  constexpr env::Cap kViewsMax{2'048, 2, env::Beyond::kSpills};
  if (const auto known = views_.find(commit); known != views_.end()) return known->second;
  if (views_.size() == kViewsMax()) views_.clear();
  if (head_.branch.head && head_.branch.head->position == commit)
    return views_[commit] = std::make_shared<const history::CommitView>(head_);
  history::Revision revision;
  if (commit != Position{}) {
    BRAID_ASSIGN(const Commit* const found, graph_.at(commit));
    revision = manifest::CommitRef{found->id, commit};
  }
  BRAID_ASSIGN(history::CommitView made, history::view_of(graph_.store(), graph_.root(), revision));
  return views_[commit] = std::make_shared<const history::CommitView>(std::move(made));
}

Status Versions::check_ids(Position catalog, TableId table) {
  const schema::Schema& earlier = graph_.root().catalogs->schema_at(catalog);
  if (earlier.is_schemaless() != head_.image.schema().is_schemaless())
    return Error(ErrorCode::unsupported, "the graph was converted to a typed one in between");
  const auto [known, is_new] = replaced_.try_emplace(catalog);
  if (is_new) known->second = replaced_tables(earlier, head_.image.schema());
  if (!known->second.contains(table)) return Unit{};
  return Error(ErrorCode::unsupported, "a type or one of its properties was replaced in between");
}

void Versions::add_join(const commit::JoinedRow& row) {
  const RowKey earlier = last_key({row.table, row.earlier_id});
  const RowKey last = last_key({row.table, row.id});
  if (earlier == last) return;
  for (const std::string& id : ids_of(earlier)) {
    last_ids_[{row.table, id}] = last.id;
    earlier_ids_[last].insert(id);
  }
  earlier_ids_.erase(earlier);
}

RowKey Versions::last_key(RowKey key) const {
  if (const auto found = last_ids_.find(key); found != last_ids_.end()) key.id = found->second;
  return key;
}

std::vector<std::string> Versions::ids_of(const RowKey& last) const {
  std::vector<std::string> ids{last.id};
  if (const auto found = earlier_ids_.find(last); found != earlier_ids_.end())
    ids.insert(ids.end(), found->second.begin(), found->second.end());
  return ids;
}

Result<MaybeRow> Versions::stored_row(const history::CommitView& version,
                                      const RowKey& last) const {
  MaybeRow found;
  for (const std::string& id : ids_of(last)) {
    const bool has_same_schema = &version.image.schema() == &head_.image.schema();
    BRAID_ASSIGN(auto stored, has_same_schema ? table::brief_row(version.image, last.table, id)
                                              : version.image.row(last.table, id));
    if (!stored) continue;
    if (found || (id != last.id && version.branch.head == head_.branch.head))
      return Error(ErrorCode::unsupported, "a row has an id that a join had replaced");
    found = std::move(stored->row);
  }
  if (!found || last_ids_.empty()) return found;
  found->id = last.id;
  const schema::TypeRef edges = type(last.table);
  if (!edges.is_edge) return found;
  for (const auto& [end, node] : {std::pair(state::Direction::kOut, &found->src),
                                  std::pair(state::Direction::kIn, &found->dst)}) {
    const RowKey renamed = last_key({end_table(head_.image.schema(), edges, end), *node});
    if (renamed.id != *node) BRAID_TRY(stored_row(version, renamed));  // the id may be reused
    *node = renamed.id;
  }
  return found;
}

Result<MaybeRow> Versions::row(Position commit, const RowKey& key) {
  BRAID_TRY(graph_.store().step_row());
  Position catalog = manifest::kFirstCatalog;
  if (commit != Position{}) {
    BRAID_ASSIGN(const Commit* const found, graph_.at(commit));
    catalog = found->catalog;
  }
  const schema::Schema& schema = graph_.root().catalogs->schema_at(catalog);
  if (key.table == kDeclarations) {
    const schema::NamedDeclaration* const named = schema.named(key.id);
    return named == nullptr ? MaybeRow() : MaybeRow(row_of(schema::without_record(*named)));
  }
  if (commit == Position{}) return MaybeRow();
  BRAID_TRY(check_ids(catalog, key.table));
  const schema::RecordType* const stored_type = table::type_of(schema, key.table);
  if (stored_type == nullptr) return MaybeRow();
  BRAID_ASSIGN(const View version, view(commit));
  BRAID_ASSIGN(MaybeRow stored, stored_row(*version, last_key(key)));
  if (!stored) return MaybeRow();
  const schema::RecordType& shown_type = *type(key.table).record;
  table::RowImage out = table::convert_row(*std::move(stored), *stored_type, shown_type);
  schema::fill_defaults(shown_type, out.values);
  if (const schema::NodeType* const node = type(key.table).node();
      node != nullptr && !node->embeds.empty()) {
    table::clear_foreign_vectors(*schema.node_type(key.table),
                                 schema::pair_properties(*stored_type, *node), *node, nullptr, out);
  }
  return MaybeRow(std::move(out));
}

Status Versions::visit_changed(Position from, Position to,
                               const std::function<Status(RowKey)>& visit) {
  const history::Store& store = graph_.store();
  BRAID_ASSIGN(const View earlier, view(from));
  BRAID_ASSIGN(const View later, view(to));
  BRAID_ASSIGN(const auto written,
               history::WrittenRows::between(store, graph_.root(), *earlier, *later,
                                             written_id_bytes_max(store)));
  for (const schema::TypeRef after : schema::types_of(later->image.schema())) {
    history::IdMerge ids;
    BRAID_TRY(written.add_candidates(type_in(earlier->image.schema(), after->id), after, 0, ids));
    BRAID_TRY(visit_ids(store, ids, [&](std::string id) -> Status {
      BRAID_TRY(check_ids(later->branch.catalog, after->id));
      return type(after->id) ? visit(last_key({after->id, std::move(id)})) : Unit{};
    }));
  }
  return Unit{};
}

table::RowImage Versions::row_of(const schema::NamedDeclaration& declaration) {
  const auto known = declarations_.try_emplace(schema::print(declaration), declaration).first;
  return {declaration.name, {}, {}, {Value(known->first)}};
}

const schema::NamedDeclaration& Versions::declaration(const Value& text) const {
  return declarations_.at(*text.as<std::string>());
}

}  // namespace braid::merge::undo
