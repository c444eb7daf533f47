// SPDX-License-Identifier: Apache-2.0
#include "query/apoc/censuses.h"

#include "query/runtime/schemaless/lazy_view.h"
#include "storage/schema/schemaless.h"

namespace braid::apoc {
namespace {

/// Applies the changes of a statement to copies of numbered rows.
class OwnRows {
 public:
  explicit OwnRows(Routine& call) : call_(call), graph_(call.graph), memory_(call.budget) {}

  /// Returns `rows` itself if the statement has not changed the table at this position.
  Result<table::NumberedRows::Pointer> edited(std::size_t position,
                                              const table::NumberedRows::Pointer& rows) {
    const runtime::TableChanges* const changes = graph_.changes().of_table(position);
    if (changes == nullptr) return rows;
    const auto out = std::make_shared<table::NumberedRows>(*rows);
    for (const auto& [element, draft] : changes->rows) {
      if (draft->is_new && draft->is_deleted) continue;
      if (draft->is_new) appended_.emplace(element, out->end());
      table::RowImage image{std::string(graph_.id(element).text()), {}, {}, {}};
      if (!draft->is_deleted) BRAID_TRY(read(element, *draft, image));
      BRAID_TRY(memory_.grow(runtime::kDraftBytes));
      out->edit(number_of(element), std::move(image), !draft->is_deleted);
    }
    return table::NumberedRows::Pointer(out);
  }

  /// Requires: edited() of all tables.
  Status add_ends(index::CountedGraph& out) {
    for (const auto& [element, row] : appended_) {
      if (graph_.table_of(element).edge_type() == nullptr) continue;
      const runtime::Draft& draft = *graph_.changes().find(element);
      out.appended_ends[{runtime::table_position(element), row}] = {number_of(draft.source),
                                                                    number_of(draft.target)};
    }
    return call_.budget.step(appended_.size());
  }

 private:
  table::RowNumber number_of(Element element) {
    if (!graph_.changes().is_new(element)) return graph_.table_of(element).number_of(element);
    const auto found = appended_.find(element);
    return found == appended_.end() ? table::kNoRow : found->second;
  }

  Status read(Element element, const runtime::Draft& draft, table::RowImage& out) {
    const runtime::TableReader& table = graph_.table_of(element);
    if (table.edge_type() != nullptr && !draft.is_new) {
      for (const bool is_source : {true, false}) {
        BRAID_ASSIGN(const Datum end, graph_.end_id(element, is_source));
        (is_source ? out.src : out.dst) = end.text();
      }
    }
    out.values.resize(table.type().properties.size());
    Value::Object members;
    BRAID_ASSIGN(const Datum::Map properties, graph_.properties(element));
    for (const auto& [name, held] : properties) {
      BRAID_ASSIGN(Value value, graph_.to_value(held));
      BRAID_TRY(memory_.grow(base::memory_of(value)));
      if (table.type().is_schemaless) {
        members.names.emplace_back(name);
        members.values.push_back(std::move(value));
      } else if (const auto position = table.type().property_index(name)) {
        out.values[*position] = std::move(value);
      }
    }
    if (!table.type().is_schemaless) return call_.budget.step();
    out.values[schema::kPropertiesProperty] = std::move(members);
    BRAID_ASSIGN(const Names labels, call_.labels(element));
    out.values[schema::kLabelsProperty] = Value::List(labels.begin(), labels.end());
    return Unit{};
  }

  Routine& call_;
  runtime::GraphView& graph_;
  datum::Reservation memory_;
  /// The numbers of the rows that the statement has created.
  std::map<Element, table::RowNumber> appended_;
};

Status note_counted(Routine& call, runtime::TableReader& table) {
  if (auto& reads = call.graph.context().reads) reads->add_table(table.type().id);
  BRAID_TRY(table.numbered());
  return Unit{};
}

}  // namespace

Result<index::RowCensus::Pointer> count_rows(Routine& call, TableId table) {
  runtime::TableReader& reader = call.graph.table(table);
  BRAID_TRY(note_counted(call, reader));
  const runtime::Source& source = call.source();
  BRAID_ASSIGN(const auto committed,
               runtime::derived_views(call.graph.context())
                   .get<index::RowCensus>(exec::DerivedViews::row_census(source.image, table, {})));
  OwnRows own(call);
  BRAID_ASSIGN(auto rows, own.edited(runtime::table_position(reader.first()), committed->rows));
  const table::MayGoOn may_go_on = [&call] { return call.budget.poll(); };
  return index::RowCensus::of({source.image, source.indexes, may_go_on}, table, {}, std::move(rows),
                              committed);
}

Result<index::EdgeCensus::Pointer> count_edges(Routine& call, const index::NameFilter& targets) {
  const schema::Schema& schema = call.graph.schema();
  const std::size_t tables = schema.node_types().size() + schema.edge_types().size();
  for (std::size_t i = 0; i < tables; ++i) {
    runtime::TableReader& reader = call.graph.table_at(i);
    BRAID_TRY(note_counted(call, reader));
    if (reader.edge_type() != nullptr) BRAID_TRY(runtime::topology_of(call.graph, reader));
  }
  const runtime::Source& source = call.source();
  BRAID_ASSIGN(const auto committed,
               runtime::derived_views(call.graph.context())
                   .get<index::EdgeCensus>(exec::DerivedViews::edge_census(source.image, targets)));
  OwnRows own(call);
  index::CountedGraph graph;
  for (std::size_t i = 0; i < tables; ++i) {
    BRAID_ASSIGN(graph.rows.emplace_back(), own.edited(i, committed->graph.rows[i]));
  }
  BRAID_TRY(own.add_ends(graph));
  const table::MayGoOn may_go_on = [&call] { return call.budget.poll(); };
  return index::EdgeCensus::of({source.image, source.indexes, may_go_on}, targets, std::move(graph),
                               committed);
}

}  // namespace braid::apoc
