// SPDX-License-Identifier: Apache-2.0
#include "txn/load/planned_facts.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/tabular/row_mapper.h"
#include "storage/schema/schemaless.h"
#include "txn/load/refresh_load.h"

namespace braid::write {
namespace {

Result<bool> has_edges_of_type(const PlannedRows& load, const table::Image& image,
                               const std::string& label) {
  std::size_t count = 0;
  for (const schema::EdgeType& type : image.schema().edge_types()) {
    if (!type.is_schemaless && type.name != label) continue;
    const auto has_label = [&](const table::StoredRow& stored) -> Result<base::Visit> {
      BRAID_TRY(load.limits.poll(count++));
      return base::stop_if(RowFields(type, stored.row).has_label(label));
    };
    BRAID_ASSIGN(const bool is_found, image.scan_until(type.id, has_label));
    if (is_found) return true;
  }
  return false;
}

Error mixed_directions(const std::string& label, bool is_undirected, const std::string& file) {
  return Error(ErrorCode::type_error,
               fmt::format("these edges are {}directed, but the other {} edges are {}directed",
                           is_undirected ? "un" : "", label, is_undirected ? "" : "un"))
      .with("file", file)
      .with("remedy",
            fmt::format("give them another type, or pass {} to store them like the others"_refs,
                        is_undirected ? "<undirected no>"_refs : "<undirected yes>"_refs));
}

struct StatedDirection {
  bool is_undirected = false;
  std::size_t file = 0;
};

Result<std::map<std::string, StatedDirection>> stated_directions(const PlannedRows& load) {
  std::map<std::string, StatedDirection> types;
  BRAID_TRY(load.rows.for_each(true, [&](table::RowWrite& row, table::UnknownEndpoints) -> Status {
    BRAID_TRY(load.limits.poll(row.ordinal));
    const auto own = load.file_directions.find(load.rows.file_of(row.ordinal));
    if (own == load.file_directions.end()) return Unit{};
    const auto& [label, first] =
        *types.try_emplace(std::string(RowFields(row).label()), own->second, own->first).first;
    if (first.is_undirected == own->second) return Unit{};
    return mixed_directions(label, own->second, load.rows.files()[own->first]);
  }));
  return types;
}

}  // namespace

Status settle_directions(PlannedRows& load, const table::Image& image) {
  const auto is_undirected = [](const schema::NamedDeclaration& each) {
    return schema::find_clause(&each, "undirected") != nullptr;
  };
  if (load.file_directions.empty() ||
      (std::ranges::none_of(load.file_directions, [](const auto& each) { return each.second; }) &&
       std::ranges::none_of(load.plan, is_undirected)))
    return Unit{};
  BRAID_ASSIGN(const auto types, stated_directions(load));
  for (const auto& [label, stated] : types) {
    if (stated.is_undirected == schema::is_undirected(image.schema(), label)) continue;
    const std::string& file = load.rows.files()[stated.file];
    if (load.refresh == nullptr && load.mode != table::WriteMode::overwrite) {
      BRAID_ASSIGN(const bool has_edges, has_edges_of_type(load, image, label));
      if (has_edges) return mixed_directions(label, stated.is_undirected, file);
    }
    if (!load.can_move_edges || image.is_restricted()) {
      return Error(ErrorCode::unsupported,
                   fmt::format("a load in a transaction or under row rules cannot record that the "
                               "{} edges are {}directed",
                               label, stated.is_undirected ? "un" : ""))
          .with("file", file)
          .with("remedy", fmt::format("change the clause undirected of the plan first, with "
                                      "\"<@schema apply>\", or pass <undirected {}>"_refs,
                                      stated.is_undirected ? "no" : "yes"));
    }
    load.changed_directions[label] = stated.is_undirected;
  }
  return Unit{};
}

Result<schema::NamedList> with_facts(schema::NamedList list, const PlannedRows& load) {
  for (const schema::NamedDeclaration& each : load.given) {
    const tabular::PlanIndex plan(schema::find_plan(list, each.is_edge, each.labels.front()));
    for (const auto& [word, arguments] : each.clauses) {
      if (word != "column" || arguments[1] != "string") continue;
      const schema::LoadClause* const unit = plan.find("unit", arguments[0]);
      if (unit == nullptr) continue;
      return Error(ErrorCode::type_error,
                   fmt::format("{}.{} holds amounts in {}, so it cannot become text",
                               each.labels.front(), arguments[0], unit->arguments[1]))
          .with("remedy", "write all values in that unit, or load them into a new property");
    }
  }
  for (const schema::NamedDeclaration& each : load.new_units) {
    const tabular::PlanIndex plan(schema::find_plan(list, each.is_edge, each.labels.front()));
    for (const schema::LoadClause& unit : each.clauses) {
      const schema::LoadClause* const stored = plan.find(unit.word, unit.arguments[0]);
      if (stored == nullptr || *stored == unit) continue;
      return Error(ErrorCode::read_set_changed,
                   fmt::format("another commit has stored {}.{} in another unit",
                               each.labels.front(), unit.arguments[0]))
          .with("remedy", "convert the amounts, and load the files again");
    }
  }
  BRAID_ASSIGN(list, schema::with_plan(std::move(list), load.new_units));
  for (const std::string& label : load.confirmed_edges) {
    schema::NamedList note;
    note.push_back(schema::load_declaration(true, label));
    note.edit(0).clauses.push_back({"confirmed"});
    BRAID_ASSIGN(list, schema::with_plan(std::move(list), note));
  }
  for (const auto& [label, is_undirected] : load.changed_directions) {
    schema::NamedDeclaration plan = schema::load_declaration(true, label);
    const auto found = std::ranges::find(list, plan.name, &schema::NamedDeclaration::name);
    if (found != list.end()) {
      plan = *found;
      list.erase(found.index());
    }
    std::erase_if(plan.clauses, [](const auto& clause) { return clause.word == "undirected"; });
    if (is_undirected) schema::add_clause(plan, {"undirected"});
    if (!plan.clauses.empty()) list.push_back(std::move(plan));
  }
  return list;
}

Result<std::map<std::string, Value>> sample_values(const PlannedRows& load,
                                                   const table::Image& image, bool is_edge,
                                                   const std::string& label,
                                                   const std::string& id) {
  constexpr std::size_t kScannedMax = 4'096;
  constexpr std::size_t kSampledMax = 256;
  const table::Image& branch = load.refresh != nullptr ? load.refresh->target() : image;
  const schema::RecordType* type = &branch.schema().node_types().front();
  if (is_edge) type = &branch.schema().edge_types().front();
  std::map<std::string, Value> values;
  std::size_t sampled = 0;
  for (const std::string& start :
       {id.empty() ? label : id, tabular::inferred_space(label), label, std::string()}) {
    std::size_t scanned = 0;
    const bool is_limited = load.refresh == nullptr || !start.empty();
    const auto add = [&](const table::StoredRow& stored) -> Result<base::Visit> {
      BRAID_TRY(load.limits.poll(scanned++));
      const auto* const object = stored.row.values[schema::kPropertiesProperty].as<Value::Object>();
      if (object != nullptr && RowFields(*type, stored.row).has_label(label)) {
        ++sampled;
        for (std::size_t i = 0; i < object->names.size(); ++i) {
          Value& known = values[object->names[i]];
          if (!object->values[i].is_null() && (known.is_null() || known.is<std::string>()))
            known = object->values[i];
        }
      }
      return base::stop_if(sampled == kSampledMax || (is_limited && scanned == kScannedMax));
    };
    BRAID_TRY(branch.scan_until(type->id, add, start));
    if (sampled == kSampledMax) break;
  }
  return values;
}

}  // namespace braid::write
