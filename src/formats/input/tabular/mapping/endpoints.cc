// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/endpoints.h"

#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

#include "base/columns/packed/text_page.h"
#include "base/value/value_text.h"
#include "formats/input/endpoint_id.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/mapping/names.h"
#include "storage/schema/endpoint_keys.h"

namespace braid::tabular {

EndpointReader::EndpointReader(const schema::Schema& schema, const schema::EdgeType& edge,
                               const TypedTable& table, const Columns& columns, ImportIds& ids,
                               load::Warnings& warnings)
    : schema_(schema),
      edge_(edge),
      table_(table),
      columns_(columns),
      ids_(ids),
      warnings_(warnings),
      sides_{make_side(true), make_side(false)} {}

EndpointReader::Side EndpointReader::make_side(bool is_from) const {
  using columnar::ScalarKind;
  const TableHeader& header = table_.header;
  Side side{is_from ? header.from : header.to, is_from ? header.from_type : header.to_type};
  side.has_other_spellings =
      schema::endpoint_keys(schema_, schema_.tables_of(edge_), is_from).has_other_spellings;
  std::set<const schema::NodeType*> stated;
  const std::string_view space = header.endpoint_space(is_from);
  if (const auto known = ids_.spaces.find(space); known != ids_.spaces.end())
    stated = known->second;
  if (const auto* type = find_type_of_ids(schema_, space)) stated.insert(type);
  if (const auto* type = is_from ? table_.types.from : table_.types.to) stated = {type};
  for (const schema::EdgeType& pair : schema_.tables_of(edge_)) {
    const schema::NodeType* const type = &schema_.node_types()[is_from ? pair.from : pair.to];
    if ((!stated.empty() && !stated.contains(type)) ||
        std::find(side.types.begin(), side.types.end(), type) != side.types.end())
      continue;
    side.types.push_back(type);
    if (ids_.translations.contains(type) || (header.is_apoc && type->is_keyed())) {
      side.is_translated = true;
    } else {
      ids_.is_read_as_key[is_from ? pair.from : pair.to] = true;
    }
    if (type->key.size() != 1) continue;
    if (schema::guess_of(schema::find_plan(*table_.plan, false, type->name), *type,
                         type->key.front().property) == schema::Guess::kType)
      side.guessed.push_back(type);
    const ScalarKind kind = type->properties[type->key.front().property].type.kind;
    // The id of a Date or DateTime key is its number, and exports have it in that form.
    const bool is_count = (kind == ScalarKind::date || kind == ScalarKind::date_time) &&
                          columns_[side.column].values.time_unit == TimeUnit::kDefault;
    if (kind != ScalarKind::string && !columnar::is_integer(kind) && !is_count)
      side.keeps_integers = false;
  }
  return side;
}

std::optional<Error> EndpointReader::read(const Row& row, load::LoadRow& out) {
  for (Side& side : sides_) {
    if (side.types.empty()) return wrong_pair(row);
    side.type = side.types.size() == 1 ? side.types.front() : nullptr;
    if (side.type_column != kNoColumn && !table_.header.lacks(row.cells[side.type_column])) {
      side.type = find_node_type(schema_, cell_text(row.cells[side.type_column], buffer_));
      if (side.type == nullptr) return wrong_pair(row);
    }
    if (const Problem problem = read_side(side, row, &side == sides_.data() ? out.from : out.to)) {
      Error error = cell_error(table_.file, row, table_.header.fields[side.column].column,
                               row.cells[side.column], *problem);
      if (std::exchange(side.is_ambiguous, false) || !table_.header.is_foreign_key) return error;
      return error.with("constraint", "endpoint");  // no node has this key
    }
  }
  out.edge_type = find_table();
  if (out.edge_type == nullptr) return wrong_pair(row);
  out.unknown_endpoints = {sides_[0].type == nullptr, sides_[1].type == nullptr};
  return std::nullopt;
}

bool EndpointReader::take(std::span<const table::CellColumn> cells, table::ColumnRows& out) const {
  for (const Side& side : sides_) {
    if (side.types.size() != 1 || side.type_column != kNoColumn || side.is_translated) return false;
    const schema::NodeType& type = *side.types.front();
    const table::CellKind kind = cells[side.column].kind();
    const bool has_text_ids =
        !type.is_keyed() ||
        (type.key.size() == 1 &&
         type.properties[type.key.front().property].type.kind == columnar::ScalarKind::string);
    const bool are_ids = kind == table::CellKind::kText
                             ? has_text_ids
                             : kind == table::CellKind::kInt64 && side.keeps_integers;
    std::optional<table::CellColumn> ids = are_ids ? cells[side.column].as_ids("") : std::nullopt;
    if (!ids) return false;
    (&side == sides_.data() ? out.sources : out.targets) = *std::move(ids);
  }
  return true;
}

EndpointReader::Problem EndpointReader::read_side(Side& side, const Row& row, std::string& id) {
  const Cell& cell = row.cells[side.column];
  if (table_.header.lacks(cell)) return null_endpoint_problem();
  if (side.is_translated) return translate(side, row, id);
  if (side.keeps_integers && cell.kind != Cell::Kind::kValue &&
      (columnar::packed::text_key(cell.text) < columnar::packed::kHashedKey ||
       is_plain_integer(cell.text))) {
    id.clear();
    id.append(cell.text);
    return std::nullopt;
  }
  const auto* integer = cell.kind == Cell::Kind::kValue ? cell.value.as<std::int64_t>() : nullptr;
  if (side.keeps_integers && integer != nullptr) {
    std::array<char, 24> digits{};
    const char* const end =
        std::to_chars(digits.data(), digits.data() + digits.size(), *integer).ptr;
    id.assign(digits.data(), static_cast<std::size_t>(end - digits.data()));
    return std::nullopt;
  }
  if (side.type != nullptr) return convert(side, *side.type, row, id);
  // The text stays as it is if that is a valid id of one of the types.
  Problem problem;
  std::vector<std::pair<const schema::NodeType*, std::string>> readings;
  for (const schema::NodeType* type : side.types) {
    problem = convert(side, *type, row, id);
    if (problem) continue;
    if (id == cell_text(cell, buffer_)) return std::nullopt;
    readings.emplace_back(type, id);
  }
  if (readings.empty()) return problem;
  id = readings.front().second;
  if (readings.size() == 1) side.type = readings.front().first;
  // Otherwise the id could be mistaken for that of a node whose key is not the given one.
  const bool is_unambiguous =
      std::ranges::all_of(readings, [&](const auto& reading) { return reading.second == id; }) &&
      (readings.size() == 1 || readings.size() == side.types.size() ||
       is_plain_integer(cell_id(cell, buffer_)));
  if (is_unambiguous) return std::nullopt;
  side.is_ambiguous = true;
  return cell_problem("the value is a key of several node types", "the key of one type",
                      "name the type with <from_type> or <to_type>"_refs);
}

EndpointReader::Problem EndpointReader::translate(Side& side, const Row& row, std::string& id) {
  const std::string given(cell_id(row.cells[side.column], buffer_));
  const schema::NodeType* found = nullptr;
  const schema::NodeType* untranslated = nullptr;
  for (const schema::NodeType* type : side.types) {
    if (side.type != nullptr && type != side.type) continue;
    const auto spaces = ids_.translations.find(type);
    if (spaces == ids_.translations.end()) {
      if (!table_.header.is_apoc || !type->is_keyed()) untranslated = type;
      continue;
    }
    const std::string_view wanted = table_.header.endpoint_space(&side == sides_.data());
    for (const auto& [space, translation] : spaces->second) {
      const auto entry = translation.find(given);
      if (entry == translation.end() || (!wanted.empty() && space != wanted)) continue;
      if (std::exchange(found, type) != nullptr) {
        side.is_ambiguous = true;
        return cell_problem("several nodes have this id", "the id of one node",
                            "use <from_type> and <to_type>, or ID spaces"_refs);
      }
      id = entry->second;
    }
  }
  if (found != nullptr) {
    side.type = found;
    return std::nullopt;
  }
  if (untranslated != nullptr) return convert(side, *untranslated, row, id);
  return cell_problem("no earlier node of this load has this id", "a value of the nodes' id column",
                      "load the nodes and edges together, with the nodes first");
}

EndpointReader::Problem EndpointReader::convert(const Side& side, const schema::NodeType& type,
                                                const Row& row, std::string& id) {
  const Cell& cell = row.cells[side.column];
  if (type.key.size() != 1) {
    id = cell_text(cell, buffer_);
    if (!type.is_keyed()) return std::nullopt;
    id = load::composite_key_id(id).value_or(id);
    if (!side.has_other_spellings) return std::nullopt;
    const Column& column = columns_[side.column];
    const load::ValueContext context{column.values, warnings_, column.name, row.line};
    const bool has_numbers = cell.kind == Cell::Kind::kJson || cell.kind == Cell::Kind::kValue;
    id = table::node_id_of_key(type, id, load::key_time_reader(context, has_numbers)).value_or(id);
    return std::nullopt;
  }
  const schema::Property& key = type.properties[type.key.front().property];
  if (key.type.kind == columnar::ScalarKind::string && cell.kind == Cell::Kind::kString) {
    id.assign(cell.text);
    return std::nullopt;
  }
  // An export has every endpoint as a string, whatever the key's type.
  const Cell as_text{.kind = Cell::Kind::kQuoted, .text = cell.text};
  constexpr const char* kNewKeyRemedy =
      "correct the value, or load its node with <infer>, which widens the key"_refs;
  const bool is_guessed =
      columnar::is_integer(key.type.kind) && std::ranges::count(side.guessed, &type) > 0;
  Value value;
  if (Problem problem = read_cell(cell.kind == Cell::Kind::kString ? as_text : cell,
                                  columns_[side.column], key.type, row.line, warnings_, value)) {
    problem->message = type.name + '.' + key.name + ": " + problem->message;
    if (is_guessed) problem->remedy = kNewKeyRemedy;
    return problem;
  }
  if (is_guessed && !keeps_cell(cell, table_.header.fields[side.column], columns_[side.column],
                                key.type, value)) {
    Problem problem = misfit_problem(type.name + '.' + key.name, key.type);
    problem->remedy = kNewKeyRemedy;
    return problem;
  }
  if (const auto* text = value.as<std::string>()) {
    id = *text;
    return std::nullopt;
  }
  const columnar::KeyMember member{&key.type, &value};
  Result<std::string> text = columnar::key_text({&member, 1});
  if (!text) return cell_problem(text.error().message(), columnar::to_string(key.type));
  id = *std::move(text);
  return std::nullopt;
}

const schema::EdgeType* EndpointReader::find_table() const {
  for (const schema::EdgeType& pair : schema_.tables_of(edge_)) {
    if ((sides_[0].type == nullptr || sides_[0].type == &schema_.from_type(pair)) &&
        (sides_[1].type == nullptr || sides_[1].type == &schema_.to_type(pair)))
      return &pair;
  }
  return nullptr;
}

Error EndpointReader::wrong_pair(const Row& row) const {
  std::vector<std::string> pairs;
  bool is_source_valid = false;
  for (const schema::EdgeType& pair : schema_.tables_of(edge_)) {
    pairs.push_back(schema_.from_type(pair).name + " -> " + schema_.to_type(pair).name);
    is_source_valid = is_source_valid || sides_[0].type == &schema_.from_type(pair);
  }
  const Side& side = sides_[is_source_valid ? 1 : 0];
  const std::size_t column = side.type_column == kNoColumn ? side.column : side.type_column;
  return cell_error(table_.file, row, table_.header.fields[column].column, row.cells[column],
                    cell_problem(edge_.name + " does not join these node types",
                                 excerpt_of(join_words(pairs, ", "))));
}

}  // namespace braid::tabular
