// SPDX-License-Identifier: Apache-2.0
// The samples are small, so that a load pays little for these checks.
#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/row_mapper.h"
#include "txn/load/planned_rows.h"

namespace braid::write {
namespace {

class UnplannedRows {
 public:
  UnplannedRows(PlannedRows& load, const table::Image& image) : load_(load), image_(image) {}

  Status run() {
    std::map<std::size_t, Sample> samples;
    for (std::size_t index = 0, ordinal = 0; index < load_.rows.block_count(); ++index) {
      Sample& sample = samples[load_.rows.file_of(ordinal)];
      for (const LoadRows::TypeRows& part : load_.rows.types_in(index)) ordinal += part.rows;
      if (!sample.empty()) continue;
      BRAID_ASSIGN(const LoadRows::BlockRows block, load_.rows.block(index));
      sample.resize(std::min(block.packed->size(), kLoadedRows));
      for (std::size_t i = 0; i < sample.size(); ++i) block.packed->read(i, sample[i]);
      if (sample.front().is_edge) loaded_edges_.emplace(RowFields(sample.front()).label());
    }
    const bool is_inferred = std::ranges::any_of(load_.given, [](const auto& each) {
      return schema::describes_table(&each) || schema::find_clause(&each, "inferred") != nullptr;
    });
    for (const auto& [file, sample] : samples) {
      const table::RowWrite& first = sample.front();
      const PlannedTable* const table = load_.table_in(file);
      const auto* const plan =
          schema::find_plan(load_.plan, first.is_edge, RowFields(first).label());
      if (table == nullptr) continue;
      const StatedInput& stated = load_.places[file].stated;
      BRAID_TRY(
          check_doubled(sample, *table, plan, stated.source.empty() && !stated.reading.is_frame()));
      if (first.is_edge || schema::describes_table(plan) || is_inferred) continue;
      BRAID_TRY(check_unconnected(first, *table));
      BRAID_TRY(check_new_label(RowFields(first), *table));
    }
    return Unit{};
  }

 private:
  using Sample = std::vector<table::RowWrite>;
  static constexpr std::size_t kLoadedRows = 16;
  static constexpr std::size_t kStoredRows = 256;

  /// Some stored nodes with the same label.
  Result<std::vector<table::RowImage>> nodes_like(const table::RowWrite& node) const {
    const std::string label(RowFields(node).label());
    const std::string id = node.id.value_or("");
    std::vector<table::RowImage> found;
    for (const std::string& start :
         {std::string(), tabular::inferred_space(label), id.substr(0, id.size() / 2)}) {
      std::size_t count = 0;
      const auto add = [&](const table::StoredRow& stored) {
        if (RowFields(*node.type, stored.row).has_label(label)) found.push_back(stored.row);
        return base::stop_if(++count >= kStoredRows);
      };
      BRAID_TRY(image_.scan_until(node.type->id, add, start));
      if (!found.empty()) break;
    }
    return found;
  }

  /// None of a node that has many.
  Status add_edges(TableId table, const std::string& node,
                   std::vector<table::RowImage>& out) const {
    BRAID_ASSIGN(const std::uint64_t degree,
                 image_.estimate_degree(table, node, state::Direction::kOut, kStoredRows));
    if (degree >= kStoredRows || out.size() >= kStoredRows) return Unit{};
    return image_.edges(table, node, state::Direction::kOut,
                        [&](const table::AdjacentEdge& edge) -> Status {
                          BRAID_ASSIGN(table::StoredRow stored, image_.read(table, edge.pointer));
                          out.push_back(std::move(stored.row));
                          return Unit{};
                        });
  }

  bool is_reference(const std::string& label) const {
    return std::ranges::any_of(load_.plan, [&](const schema::NamedDeclaration& each) {
      return schema::find_clause(&each, "reference", label) != nullptr;
    });
  }

  Status check_doubled(const Sample& sample, const PlannedTable& table,
                       const schema::NamedDeclaration* plan, bool is_file_without_source) {
    const table::RowWrite& first = sample.front();
    const std::string label(RowFields(first).label());
    const bool can_match = schema::find_clause(plan, "match") != nullptr;
    const bool appends = load_.mode == table::WriteMode::append;
    if (first.type->is_keyed() || (first.id && !load_.has_placeholder_ids(table)) ||
        load_.mode == table::WriteMode::overwrite || (can_match && !appends) ||
        (first.is_edge && is_reference(label)))
      return Unit{};
    std::vector<std::string> columns;
    if (appends || !first.is_edge) columns = RowFields(first).names();
    // An update is recognised by its endpoints, or by a column that looks like a key.
    if (!appends && std::ranges::any_of(columns, tabular::infer::is_id_name))
      std::erase_if(columns, std::not_fn(tabular::infer::is_id_name));
    columns.insert(columns.end(), std::begin(schema::kPlanEndpoints),
                   std::end(schema::kPlanEndpoints));
    std::vector<table::RowImage> stored;
    if (!first.is_edge) {
      BRAID_ASSIGN(stored, nodes_like(first));
    }
    std::set<std::string> loaded;
    for (const table::RowWrite& row : sample) {
      if (row.type != first.type || !RowFields(row).has_label(label)) continue;
      loaded.insert(RowFields(row).text_of(columns));
      if (row.is_edge) BRAID_TRY(add_edges(row.type->id, row.src, stored));
    }
    const auto is_loaded = [&](const table::RowImage& row) {
      const RowFields fields(*first.type, row);
      return fields.has_label(label) && loaded.contains(fields.text_of(columns));
    };
    const std::string what = fmt::format("{} {}", label, first.is_edge ? "edges" : "nodes");
    // Any of the rows could be a newer version of a stored node.
    if (!appends && (first.is_edge ? std::ranges::any_of(stored, is_loaded) : !stored.empty())) {
      return Error(ErrorCode::bad_request,
                   fmt::format("the table has no key by which to find the stored {}", what))
          .with("file", table.name)
          .with("remedy",
                "pass <infer> or <id_column>, or use <mode append> for further rows"_refs);
    }
    if (std::ranges::none_of(stored, is_loaded)) return Unit{};
    for (const table::RowImage& row : stored) {
      if (is_loaded(row)) loaded.erase(RowFields(*first.type, row).text_of(columns));
    }
    if (loaded.empty() && is_file_without_source) {
      return Error(ErrorCode::key_conflict,
                   fmt::format("the graph already has the {} with which the file begins", what))
          .with("file", table.name)
          .with("remedy",
                "use <mode refresh> for a newer copy of the file, or pass <source NAME> "
                "if these are further rows"_refs);
    }
    return load_.warn(
        {"doubled_rows",
         fmt::format("the graph already has some of these {}, and they have no key, so they are "
                     "added again; {}<mode merge> recognises them"_refs,
                     what, can_match ? "" : "<infer> with "_refs),
         table.name});
  }

  Status check_unconnected(const table::RowWrite& node, const PlannedTable& table) {
    std::map<std::string, std::string> columns;  // by the edge type that inference makes of them
    for (const std::string& name : RowFields(node).names()) {
      if (!node.type->is_schemaless || tabular::infer::names_a_link(name) ||
          (name != "id" && tabular::infer::is_id_name(name)))
        columns[tabular::infer::edge_name_of(name, "")] = name;
    }
    for (const schema::EdgeType& type : image_.schema().edge_types()) {
      if (columns.empty() || &image_.schema().from_type(type) != node.type ||
          (!type.is_schemaless && !columns.contains(type.name)))
        continue;
      BRAID_ASSIGN(const std::vector<table::RowImage> nodes, nodes_like(node));
      std::vector<table::RowImage> edges;
      for (std::size_t i = 0; i < std::min(nodes.size(), kLoadedRows); ++i)
        BRAID_TRY(add_edges(type.id, nodes[i].id, edges));
      for (const table::RowImage& edge : edges) {
        const auto column = columns.find(std::string(RowFields(type, edge).label()));
        if (column == columns.end() || loaded_edges_.contains(column->first)) continue;
        BRAID_TRY(load_.warn(
            {"unconnected_rows",
             fmt::format("stored rows have {} edges, but this load would make none; pass "
                         "<infer>, which makes them in this and in later loads"_refs,
                         column->first),
             table.name, 0, column->second}));
      }
    }
    return Unit{};
  }

  Status check_new_label(const RowFields& node, const PlannedTable& table) {
    if (!node.type().is_schemaless || !table.options.type.empty()) return Unit{};
    for (const schema::NamedDeclaration& plan : load_.plan) {
      if (tabular::has_columns_of(plan, node.names()) &&
          (node.names().size() > 2 || tabular::may_be_parts(node.label(), plan.labels.front())))
        return load_.warn(tabular::same_columns_warning(std::string(node.label()),
                                                        plan.labels.front(), table.name));
    }
    return Unit{};
  }

  PlannedRows& load_;
  const table::Image& image_;
  std::set<std::string> loaded_edges_;
};

}  // namespace

Status warn_of_unplanned(PlannedRows& load, const table::Image& image) {
  return UnplannedRows(load, image).run();
}

}  // namespace braid::write
