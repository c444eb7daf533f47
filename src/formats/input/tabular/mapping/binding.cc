// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/binding.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "base/util/similar_name.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular {
namespace {

/// Finds a property by its name, then by its description, then by its match key.
void bind_id_column(ColumnBinding& binding, const TableHeader& header, bool is_edge) {
  const schema::RecordType& type = *binding.type;
  if (!type.is_keyed() && binding.identity == kNoColumn) {
    binding.identity = header.id;
    return;
  }
  if (is_edge) return;
  binding.translates_ids = true;
  if (type.key.size() != 1 || header.is_apoc) return;
  const std::size_t key = type.key.front().property;
  if (!binding.fills(key)) binding.assignments.push_back({header.id, key});
  for (const auto& [column, property] : binding.assignments) {
    if (column == header.id && property == key) binding.translates_ids = false;
  }
}

}  // namespace

ColumnBinding ColumnBinding::of(const TableHeader& header, const schema::RecordType& type,
                                bool is_edge) {
  ColumnBinding binding;
  binding.type = &type;
  binding.identity = header.identity;
  const schema::PropertyFinder finder(type);
  std::vector<bool> is_filled(type.properties.size());
  const bool is_sparse = header.is_json || header.has_row_types();
  for (std::size_t i = 0; i < header.fields.size(); ++i) {
    const HeaderField& field = header.fields[i];
    if (!field.holds_property(is_edge)) continue;
    std::optional<std::size_t> property = finder.find(field.name);
    const bool may_be_identity =
        field.key == "id" && binding.identity == kNoColumn && header.id == kNoColumn;
    // An export has `id` beside a property such as `_id`.
    if (may_be_identity && field.name == "id" && property &&
        type.properties[*property].name != "id" &&
        header.find(type.properties[*property].name) != kNoColumn)
      property.reset();
    if (property && (is_sparse || !is_filled[*property])) {
      binding.has_aliases = binding.has_aliases || is_filled[*property];
      is_filled[*property] = true;
      binding.assignments.push_back({i, *property});
    } else if (!property && may_be_identity) {
      binding.identity = i;
    } else if (i != header.id && !field.is_index) {
      binding.unknown.push_back(i);
    }
  }
  if (header.id != kNoColumn) bind_id_column(binding, header, is_edge);
  if (is_edge || header.labels.empty()) return binding;
  for (const std::string& name : {header.fields[header.labels.front()].name, std::string(":LABEL"),
                                  std::string("labels"), std::string("type")}) {
    const auto property = finder.find(name);
    if (!property || binding.fills(*property) ||
        type.properties[*property].type.kind != columnar::ScalarKind::string)
      continue;
    binding.label_property = property;
    break;
  }
  return binding;
}

bool ColumnBinding::fills(std::size_t property) const {
  return std::any_of(assignments.begin(), assignments.end(),
                     [property](const Assignment& each) { return each.property == property; });
}

Error ColumnBinding::unknown_column(const HeaderField& field, bool is_inferred) const {
  const std::string name = excerpt_of(field.column);
  if (const auto property = schema::PropertyFinder(*type).find(field.name)) {
    return column_error(
        ErrorCode::type_error,
        fmt::format("two columns match {}.{}", type->name, type->properties[*property].name), name,
        "use <skip_column> or <rename> with the name or number of one of them"_refs);
  }
  std::vector<bool> is_filled(type->properties.size());
  for (const Assignment& each : assignments) is_filled[each.property] = true;
  std::vector<std::string> unfilled;
  for (std::size_t i = 0; i < type->properties.size(); ++i) {
    if (!is_filled[i]) unfilled.push_back(type->properties[i].name);
  }
  const auto similar = base::similar_name(
      field.name, type->properties, [](const auto& each) { return std::string_view(each.name); });
  std::string expected = "a property of " + type->name;
  if (!unfilled.empty()) expected += ": " + excerpt_of(join_words(unfilled, ", "));
  std::string remedy = fmt::format(
      "{0}load it into an existing property with {2}, or leave it out with "
      "<skip_column '{1}'>; to add a property, {3}"_refs,
      similar ? fmt::format("did you mean {}? ", *similar) : "",
      base::hint_name(field.column, "COLUMN"),
      rename_hint(field.column, similar.value_or("PROPERTY")),
      is_inferred ? "pass <infer>"_refs
                  : "edit the text of \"<@schema show>\" and pass it to \"<@schema apply>\""_refs);
  return column_error(ErrorCode::type_error,
                      fmt::format("column \"{}\" matches no property of {}", name, type->name),
                      name, std::move(remedy))
      .with("expected", expected);
}

Status name_by_position(TableHeader& header, const schema::RecordType& type, bool is_edge) {
  std::vector<std::string> names;
  if (is_edge && header.from == kNoColumn) names.emplace_back("from");
  if (is_edge && header.to == kNoColumn) names.emplace_back("to");
  for (const schema::Property& property : type.properties) names.push_back(property.name);
  std::vector<std::size_t> unnamed;
  std::set<std::string_view> named;
  for (std::size_t i = 0; i < header.fields.size(); ++i) {
    const HeaderField& field = header.fields[i];
    if (!field.holds_property(is_edge)) continue;
    if (field.is_unnamed) {
      unnamed.push_back(i);
    } else {
      named.insert(field.name);
    }
  }
  std::erase_if(names, [&](const std::string& name) { return named.contains(name); });
  if (unnamed.size() > names.size()) std::erase(unnamed, header.id);
  if (is_edge && header.fields.size() == 2 && unnamed.size() == 2)
    names.resize(2);  // only endpoints
  if (!unnamed.empty() && unnamed.size() != names.size()) {
    return Error(ErrorCode::type_error,
                 fmt::format("the file has no header, and has {} columns where {} needs {}",
                             unnamed.size(), type.name, names.size()))
        .with("expected", excerpt_of(join_words(names, ", ")))
        .with("remedy",
              "name the columns with <columns>, add a header line, or check <delimiter>"_refs);
  }
  for (std::size_t i = 0; i < unnamed.size(); ++i) {
    HeaderField& field = header.fields[unnamed[i]];
    field.column = field.name = names[i];
    field.key = match_key(field.name);
  }
  return Unit{};
}

Status bind_endpoints(TableHeader& header, const schema::Schema& schema,
                      const schema::EdgeType& edge, load::Warnings& warnings) {
  for (const auto& [name, role] :
       {std::pair("from_type", ColumnRole::kFromType), std::pair("to_type", ColumnRole::kToType)}) {
    if (!schema::PropertyFinder(edge).find(name)) header.assign(header.find(match_key(name)), role);
  }
  if (header.find_endpoints()) return Unit{};
  std::vector<std::size_t> left = ColumnBinding::of(header, edge, true).unknown;
  std::erase_if(left, [&](std::size_t column) { return header.fields[column].is_unnamed; });
  if (header.from != kNoColumn || header.to != kNoColumn || left.size() != 2)
    return missing_endpoints_error();
  const auto fits = [&](std::size_t from, std::size_t to) {
    const auto tables = schema.tables_of(edge);
    return std::any_of(tables.begin(), tables.end(), [&](const schema::EdgeType& table) {
      return table.from != table.to &&
             header.fields[from].key.starts_with(match_key(schema.from_type(table).name)) &&
             header.fields[to].key.starts_with(match_key(schema.to_type(table).name));
    });
  };
  if (!fits(left[0], left[1]) && fits(left[1], left[0])) std::swap(left[0], left[1]);
  const int direction = fits(left[0], left[1]) ? 1
                                               : direction_of(header.fields[left[0]].name,
                                                              header.fields[left[1]].name);
  if (direction < 0) std::swap(left[0], left[1]);
  if (direction == 0) {
    warnings.add({.kind = "endpoint_columns",
                  .message = fmt::format("the edges were read as going from \"{}\" to \"{}\"; "
                                         "<from_column> and <to_column> set the direction"_refs,
                                         excerpt_of(header.fields[left[0]].column),
                                         excerpt_of(header.fields[left[1]].column)),
                  .column = header.fields[left[0]].column});
  }
  header.assign(left[0], ColumnRole::kFrom);
  header.assign(left[1], ColumnRole::kTo);
  return Unit{};
}

}  // namespace braid::tabular
