// SPDX-License-Identifier: Apache-2.0
#include "query/algorithms/known_names.h"

#include <functional>
#include <set>

#include <fmt/format.h>

#include "base/util/similar_name.h"
#include "query/algorithms/selected_tables.h"
#include "query/runtime/schemaless/label_reader.h"
#include "storage/index/secondary.h"

namespace braid::algorithms {
namespace {

using runtime::Element;
using runtime::GraphView;
using runtime::TableReader;
using NameList = std::vector<std::string>;
using SeenNames = std::set<std::string, std::less<>>;

TableReader& schemaless_table(GraphView& view, datum::Type kind) {
  return view.table_at(kind == datum::Type::node ? 0 : 1);
}

/// Visits the visible rows with one of the labels, or all if there are none, until `is_found`
/// returns true. Returns whether it did.
Result<bool> search_rows(GraphView& view, TableReader& table, const NameList& labels,
                         const std::function<Result<bool>(Element)>& is_found) {
  index::LabelTest test;
  for (const std::string& label : labels) test.push_back({label});
  runtime::LabelReader& reader = view.label_reader(table, test);
  BRAID_ASSIGN(const table::NumberedRows* const rows, table.numbered());
  const index::LabelledRows* labelled = nullptr;
  if (!labels.empty()) {
    BRAID_ASSIGN(labelled, reader.build());
  }
  for (table::RowNumber row = 0; row < rows->end(); ++row) {
    if (labelled != nullptr) row = labelled->next(row, rows->end());
    BRAID_TRY(view.context().budget.step());
    if (row == rows->end()) break;
    if (!rows->is_live(row) || view.changes().find(table.element_of(row)) != nullptr) continue;
    BRAID_ASSIGN(const bool is_done, is_found(table.element_of(row)));
    if (is_done) return true;
  }
  const auto* const changed = view.changes().of_table(runtime::table_position(table.first()));
  for (std::size_t i = 0; changed != nullptr && i < changed->rows.size(); ++i) {
    BRAID_TRY(view.context().budget.step(1 + labels.size()));
    BRAID_ASSIGN(const bool is_selected, reader.passes(changed->rows[i].first));
    if (!is_selected) continue;
    BRAID_ASSIGN(const bool is_done, is_found(changed->rows[i].first));
    if (is_done) return true;
  }
  return false;
}

/// The index knows neither row rules nor the statement's changes, so false proves nothing.
Result<bool> are_all_indexed(GraphView& view, TableReader& table, const NameList& names) {
  const runtime::Source& source = view.context().source;
  const auto* const changed = view.changes().of_table(runtime::table_position(table.first()));
  if (source.image.may_hide(table.type().id) ||
      (changed != nullptr && (changed->has_deleted || changed->has_relabelled)))
    return false;
  for (const std::string& name : names) {
    BRAID_TRY(view.context().budget.poll());
    BRAID_ASSIGN(const bool is_used,
                 index::has_name(source.image, {table.type().id}, name, source.indexes));
    if (!is_used) return false;
  }
  return true;
}

Status check_labels(GraphView& view, datum::Type kind, const std::optional<NameList>& names) {
  if (!names || names->empty() || !view.schema().is_schemaless()) return Unit{};
  TableReader& table = schemaless_table(view, kind);
  BRAID_ASSIGN(const bool are_indexed, are_all_indexed(view, table, *names));
  if (are_indexed) return Unit{};
  SeenNames missing(names->begin(), names->end());
  SeenNames seen;
  const auto completes = [&](Element row) -> Result<bool> {
    BRAID_ASSIGN(const auto labels, view.labels(row));
    for (const std::string_view label : labels) {
      if (!seen.contains(label)) missing.erase(*seen.emplace(label).first);
    }
    return missing.empty();
  };
  BRAID_ASSIGN(const bool are_found, search_rows(view, table, {}, completes));
  if (are_found) return Unit{};
  const bool is_node = kind == datum::Type::node;
  const std::string& name = *missing.begin();
  const Error error = datum::invalid_argument(
      fmt::format("no {} `{}`", is_node ? "node has the label" : "edge has the type", name));
  return base::suggesting(error.with("option", is_node ? "labels" : "types"), name, seen,
                          std::identity{});
}

/// These two return nothing if the name is known, and otherwise the names to suggest.
Result<std::optional<SeenNames>> other_declared_properties(GraphView& view, datum::Type kind,
                                                           const std::optional<NameList>& owners,
                                                           const std::string& name) {
  const bool is_node = kind == datum::Type::node;
  Options selection;
  (is_node ? selection.labels : selection.types) = owners;
  BRAID_ASSIGN(const SelectedTables tables, select_tables(view.schema(), selection));
  std::optional<SeenNames> others;
  for (const TableId table : is_node ? tables.nodes : tables.edges) {
    const schema::RecordType& type = view.table(table).type();
    if (type.property(name) != nullptr) return std::optional<SeenNames>();
    if (!others) others.emplace();
    for (const schema::Property& property : type.properties) others->insert(property.name);
  }
  return others;
}

Result<std::optional<SeenNames>> other_stored_properties(GraphView& view, datum::Type kind,
                                                         const NameList& owners,
                                                         const std::string& name) {
  constexpr std::size_t kSampledRowsMax = 1000;
  std::vector<Element> sample;
  const auto has_it = [&](Element row) -> Result<bool> {
    if (sample.size() < kSampledRowsMax) sample.push_back(row);
    BRAID_ASSIGN(const datum::Datum value, view.property(row, name));
    return !value.is_null();
  };
  BRAID_ASSIGN(const bool is_found,
               search_rows(view, schemaless_table(view, kind), owners, has_it));
  if (is_found || sample.empty()) return std::optional<SeenNames>();
  SeenNames others;
  for (const Element row : sample) {
    BRAID_TRY(view.context().budget.poll());
    BRAID_ASSIGN(const datum::Datum::Map properties, view.properties(row));
    for (const auto& [key, value] : properties) others.insert(key);
  }
  return std::optional(std::move(others));
}

}  // namespace

Status check_property(GraphView& view, datum::Type kind, const std::optional<NameList>& owners,
                      const std::string& name) {
  if (owners && owners->empty()) return Unit{};
  BRAID_ASSIGN(const std::optional<SeenNames> others,
               view.schema().is_schemaless()
                   ? other_stored_properties(view, kind, owners.value_or(NameList()), name)
                   : other_declared_properties(view, kind, owners, name));
  if (!others) return Unit{};
  const Error error =
      datum::invalid_argument(fmt::format("none of the selected {} has the property `{}`",
                                          kind == datum::Type::node ? "nodes" : "edges", name));
  return base::suggesting(error, name, *others, std::identity{});
}

Status check_names(GraphView& view, const Options& options) {
  BRAID_TRY(check_labels(view, datum::Type::node, options.labels));
  BRAID_TRY(check_labels(view, datum::Type::edge, options.types));
  if (options.weight) {
    const Status known = check_property(view, datum::Type::edge, options.types, *options.weight);
    if (!known) return known.error().with("option", "weight");
  }
  if (options.property) {
    const Status known = check_property(view, datum::Type::node, options.labels, *options.property);
    if (!known) return known.error().with("option", "property");
  }
  return Unit{};
}

}  // namespace braid::algorithms
