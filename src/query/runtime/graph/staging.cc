// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/staging.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "query/runtime/graph/property_values.h"
#include "storage/schema/schemaless.h"

namespace braid::runtime {
namespace {

using Assignments = std::vector<std::pair<std::size_t, Value>>;

class Stager {
 public:
  Stager(GraphView& graph, table::MutationBuilder& builder) : graph_(graph), builder_(builder) {
    for (const auto& [element, draft] : graph.changes().drafts) rows_.emplace_back(element, &draft);
    std::sort(rows_.begin(), rows_.end());  // nodes first
  }

  Result<table::BuiltChanges> run() {
    ReadContext& context = graph_.context();
    if (context.reads) context.reads->report(builder_, graph_.schema(), context.f32_as);
    std::map<TableId, std::vector<std::string>> removed;
    for (const auto& [element, draft] : rows_) {
      if (!draft->is_deleted || draft->is_new) continue;
      removed[graph_.table_of(element).type().id].emplace_back(graph_.id(element).text());
    }
    for (const auto& [table, ids] : removed) BRAID_TRY(builder_.remove_all(table, ids));
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      if (rows_[i].second->is_deleted) continue;
      BRAID_TRY(context.budget.step(64));
      const Status written = write(i);
      if (!written) return located(in_statement(written.error()), rows_[i].second->span);
    }
    auto built = std::move(builder_).finish();
    if (!built) return in_statement(built.error());
    return built;
  }

 private:
  /// Replaces the builder's ordinal of a row by the position in the statement that wrote it.
  Error in_statement(const Error& error) const {
    const std::string* const ordinal = error.detail("row");
    if (ordinal == nullptr || error.kind() == ErrorKind::kCorrupt) return error;
    const Error plain = base::without_span(base::without_detail(error, "row"));
    const std::size_t position = std::stoull(*ordinal);
    return position < rows_.size() ? located(plain, rows_[position].second->span) : plain;
  }

  Result<Assignments> assignments(Element element, const Draft& draft) {
    const TableReader& table = graph_.table_of(element);
    Assignments out;
    if (!table.type().is_schemaless) {
      for (const auto& [name, value] : draft.assigned) {
        BRAID_ASSIGN(Value stored, to_stored(value, table.type(), name));
        out.emplace_back(*table.type().property_index(name), std::move(stored));
      }
      return out;
    }
    if (draft.labels && table.edge_type() != nullptr) {
      out.emplace_back(schema::kTypeProperty, draft.labels->front());
    } else if (draft.labels) {
      out.emplace_back(schema::kLabelsProperty,
                       Value::List(draft.labels->begin(), draft.labels->end()));
    }
    BRAID_ASSIGN(Datum::Map properties, graph_.properties(element));
    BRAID_ASSIGN(Value document, graph_.to_value(Datum::map(std::move(properties))));
    out.emplace_back(schema::kPropertiesProperty, std::move(document));
    return out;
  }

  // MutationBuilder::insert() would update a row that has the key.
  Status check_key_is_free(const table::RowWrite& row) {
    BRAID_ASSIGN(const std::string id, table::id_of(row));
    const auto& pending = builder_.pending(row.type->id);
    if (const auto known = pending.find(id); known != pending.end()) {
      if (!known->second) return Unit{};
    } else {
      BRAID_ASSIGN(const auto stored, graph_.context().source.image.find(row.type->id, id));
      if (!stored) return Unit{};
    }
    return Error(ErrorCode::key_conflict,
                 fmt::format("{} \"{}\" already exists", row.type->name, id),
                 {{"type", row.type->name},
                  {"id", id},
                  {"remedy", "MERGE on the key alone, then SET the other properties"}});
  }

  Status write(std::size_t position) {
    const auto [element, draft] = rows_[position];
    table::RowWrite row;
    row.type = &graph_.table_of(element).type();
    BRAID_ASSIGN(row.assigned, assignments(element, *draft));
    if (!draft->is_new)
      return builder_.update(row.type->id, graph_.id(element).text(), row.assigned);
    row.ordinal = position;
    row.fresh_id = draft->id;
    row.is_edge = draft->source != kNoElement;
    if (row.is_edge) {
      row.src = graph_.id(draft->source).text();
      row.dst = graph_.id(draft->target).text();
    }
    if (row.type->is_keyed()) BRAID_TRY(check_key_is_free(row));
    return builder_.insert(row);
  }

  GraphView& graph_;
  table::MutationBuilder& builder_;
  std::vector<std::pair<Element, const Draft*>> rows_;
};

}  // namespace

Result<table::BuiltChanges> stage_changes(GraphView& graph, table::MutationBuilder builder) {
  return Stager(graph, builder).run();
}

}  // namespace braid::runtime
