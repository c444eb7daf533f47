// SPDX-License-Identifier: Apache-2.0
#include "query/apoc/declarations.h"

#include <algorithm>
#include <unordered_set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "query/apoc/routine.h"
#include "query/datum/functions/value_counts.h"
#include "query/lang/cypher/declaration_text.h"
#include "query/plan/names.h"

namespace braid::apoc {
namespace {

using schema::NamedDeclaration;

void add_declaration(NamedDeclaration declaration, Declarations& out) {
  if (declaration.is_unique()) out.emplace_back(declaration).kind = NamedDeclaration::Kind::range;
  out.push_back(std::move(declaration));
}

void add_annotations(const schema::RecordType& type, bool is_edge, Declarations& out) {
  using Kind = NamedDeclaration::Kind;
  const auto add = [&](Kind kind, const std::vector<schema::Member>& members) {
    if (members.empty() || std::ranges::any_of(members, &schema::Member::is_endpoint)) return;
    NamedDeclaration declaration;
    declaration.kind = kind;
    declaration.is_edge = is_edge;
    declaration.labels = {type.name};
    for (const schema::Member& member : members)
      declaration.properties.push_back(type.properties[member.property].name);
    add_declaration(std::move(declaration), out);
  };
  add(Kind::key, type.key);
  for (std::size_t i = 0; i < type.uniques.size() - type.named_unique_count; ++i)
    add(Kind::unique, type.uniques[i]);
  for (std::size_t i = 0; i < type.indexes.size() - type.named_index_count; ++i)
    add(Kind::range, type.indexes[i]);
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    if (!type.properties[i].type.nullable && !type.is_key_member(i))
      add(Kind::required, {{.property = i}});
  }
}

bool shares_name(const Names& left, const Names& right) {
  return std::ranges::find_first_of(left, right) != left.end();
}

Result<Declarations> selected_declarations(Routine& call, bool is_edge) {
  const std::string_view include = is_edge ? "relationships" : "labels";
  const std::string_view exclude = is_edge ? "excludeRelationships" : "excludeLabels";
  BRAID_TRY(check_options(call[0], {include, exclude}));
  BRAID_ASSIGN(const Names included, names_in(*option(call[0], include)));
  BRAID_ASSIGN(const Names excluded, names_in(*option(call[0], exclude)));
  Declarations out = all_declarations(call.graph.context().declarations());
  std::erase_if(out, [&](const NamedDeclaration& each) {
    return each.is_edge != is_edge || shares_name(each.labels, excluded) ||
           (!included.empty() && !shares_name(each.labels, included));
  });
  if (!is_edge) std::ranges::stable_sort(out, {}, &NamedDeclaration::labels);
  return out;
}

Datum shown_name(const NamedDeclaration& each) {
  return text_value(
      fmt::format(":{}({})", fmt::join(each.labels, "|"), fmt::join(each.properties, ",")));
}

Datum shown_labels(const NamedDeclaration& each) {
  if (each.labels.empty()) return Datum::view(each.is_edge ? "<any-types>" : "<any-labels>");
  return each.labels.size() == 1 ? text_value(each.labels[0]) : text_list(each.labels);
}

struct IndexSize {
  std::int64_t entries = 0;
  std::unordered_set<std::uint64_t> hashes;

  Status add(Routine& call, const NamedDeclaration& index, Element node) {
    constexpr std::uint64_t kHashBytes = 48;
    Datum::List values;
    for (const std::string& name : index.properties) {
      BRAID_ASSIGN(values.emplace_back(), call.graph.property(node, name));
    }
    const auto nulls = std::ranges::count_if(values, &Datum::is_null);
    if (index.kind == NamedDeclaration::Kind::fulltext ? nulls == std::ssize(values) : nulls > 0)
      return Unit{};
    ++entries;
    return call.memory.grow(hashes.insert(runtime::hash_values(values)).second ? kHashBytes : 0);
  }
  double selectivity() const {
    return entries == 0 ? 1 : static_cast<double>(hashes.size()) / static_cast<double>(entries);
  }
};

Status list_node_declarations(Routine& call) {
  BRAID_ASSIGN(const Declarations all, selected_declarations(call, false));
  if (all.empty()) return Unit{};
  std::vector<IndexSize> sizes(all.size());
  const auto measure = [&](Element node) -> Status {
    BRAID_ASSIGN(const Names labels, call.labels(node));
    for (std::size_t i = 0; i < all.size(); ++i) {
      if (!all[i].is_constraint() && shares_name(all[i].labels, labels))
        BRAID_TRY(sizes[i].add(call, all[i], node));
    }
    return call.budget.step(all.size());
  };
  BRAID_TRY(call.for_each_node(measure));
  for (std::size_t i = 0; i < all.size(); ++i) {
    const NamedDeclaration& each = all[i];
    const bool is_index = !each.is_constraint();
    const std::string_view type = cypher::shown_type(each);
    BRAID_TRY(call.emit(
        {shown_name(each), shown_labels(each), text_list(each.properties),
         Datum::view(is_index ? "ONLINE" : ""), text_value(type), Datum::view("NO FAILURE"),
         Datum::real(is_index ? 100 : 0), Datum::integer(sizes[i].entries),
         Datum::real(is_index ? sizes[i].selectivity() : 0),
         text_value(fmt::format("{} {}{}", type, each.name, shown_name(each).text()))}));
  }
  return Unit{};
}

Status list_edge_declarations(Routine& call) {
  BRAID_ASSIGN(const Declarations all, selected_declarations(call, true));
  for (const NamedDeclaration& each : all) {
    BRAID_TRY(call.emit({shown_name(each), text_value(cypher::shown_type(each)),
                         text_list(each.properties),
                         Datum::view(each.is_constraint() ? "" : "ONLINE"), shown_labels(each)}));
  }
  return Unit{};
}

Status list_distinct_values(Routine& call) {
  BRAID_ASSIGN(const Names names, names_in(Datum::list({call[0], call[1]})));
  functions::ValueCounts values(call.budget);
  const auto add = [&](Element node) -> Status {
    BRAID_ASSIGN(const bool is_wanted, call.graph.has_label(node, names[0]));
    if (!is_wanted) return Unit{};
    BRAID_ASSIGN(const Datum value, call.graph.property(node, names[1]));
    BRAID_TRY(value.charge(call.budget));
    return values.add({&value, value.is_null() ? 0U : 1U});
  };
  BRAID_TRY(call.for_each_node(add));
  Datum::List sorted = values.distinct();
  std::ranges::sort(sorted, [](const Datum& a, const Datum& b) { return std::is_lt(order(a, b)); });
  return call.emit({Datum::list(std::move(sorted))});
}

}  // namespace

Declarations all_declarations(const schema::Schema& schema) {
  Declarations out;
  for (NamedDeclaration each : schema.document().named) {
    if (each.kind == NamedDeclaration::Kind::merge || each.is_plan()) continue;
    for (std::string& label : each.labels) {
      if (!each.is_edge || schema.is_schemaless()) break;
      const auto tables = algebra::edge_tables(schema, label);
      if (!tables.empty()) label = algebra::declared_name(*tables[0]);
    }
    add_declaration(std::move(each), out);
  }
  if (schema.is_schemaless()) return out;
  for (const schema::NodeType& type : schema.node_types()) add_annotations(type, false, out);
  for (const schema::EdgeType& type : schema.edge_types()) {
    if (&type == schema.tables_of(type).data()) add_annotations(type, true, out);
  }
  return out;
}

PropertyRules rules_of(const Declarations& declarations, bool is_edge, const std::string& label,
                       const std::string& property) {
  using Kind = NamedDeclaration::Kind;
  PropertyRules out;
  for (const NamedDeclaration& each : declarations) {
    if (each.is_edge != is_edge || std::ranges::count(each.labels, label) == 0 ||
        std::ranges::count(each.properties, property) == 0)
      continue;
    out.is_indexed |= !each.is_constraint();
    out.is_unique |= each.is_unique() && each.properties.size() == 1;
    out.is_required |= each.kind == Kind::key || each.kind == Kind::required;
  }
  return out;
}

Procedures declaration_procedures() {
  using enum Type;
  return {define({"apoc.schema.nodes",
                  {{"config", map}},
                  0,
                  {{"name", string},
                   {"label"},
                   {"properties", list},
                   {"status", string},
                   {"type", string},
                   {"failure", string},
                   {"populationProgress", real},
                   {"size", integer},
                   {"valuesSelectivity", real},
                   {"userDescription", string}}},
                 list_node_declarations),
          define({"apoc.schema.relationships",
                  {{"config", map}},
                  0,
                  {{"name", string},
                   {"type", string},
                   {"properties", list},
                   {"status", string},
                   {"relationshipType"}}},
                 list_edge_declarations),
          define({"apoc.schema.properties.distinct",
                  {{"label", string}, {"key", string}},
                  2,
                  {{"value", list}}},
                 list_distinct_values)};
}

}  // namespace braid::apoc
