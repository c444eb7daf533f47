// SPDX-License-Identifier: Apache-2.0
#include "engine/core/written_key.h"

#include <algorithm>
#include <map>
#include <optional>
#include <tuple>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"
#include "base/value/json_text.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/cell_value.h"
#include "storage/schema/evolution.h"

namespace braid::engine {
namespace {

/// In an id, a Date or DateTime is the number of days or milliseconds since 1970.
template <class Time, class Number>
std::optional<Value> time_in_id(std::string_view text) {
  const auto number = base::parse_number<Number>(text);
  if (!number) return std::nullopt;
  return Value(Time{*number});
}

Result<Value> written_key_value(const schema::Property& property, std::string_view text) {
  std::optional<Value> time;
  if (property.type.kind == columnar::ScalarKind::date) time = time_in_id<Date, std::int32_t>(text);
  if (property.type.kind == columnar::ScalarKind::date_time)
    time = time_in_id<DateTime, std::int64_t>(text);
  if (time) return *std::move(time);
  const auto refusal = [&](const std::string& cause) {
    return Error(ErrorCode::type_error, cause).with("field", property.name);
  };
  load::Warnings warnings;
  Value value;
  const auto problem =
      tabular::read_cell({.kind = tabular::Cell::Kind::kQuoted, .text = text},
                         {.name = property.name}, property.type, 1, warnings, value);
  if (problem) return refusal(problem->message);
  // A load guesses and warns, but an erasure cannot be undone. Rounding is not a guess.
  for (const load::Warning& warning : warnings.all()) {
    if (warning.kind != "float_precision") return refusal("it can be read in more than one way");
  }
  return value;
}

/// A string's content, or the JSON text of any other value but null.
std::optional<std::string> read_key_member(columnar::JsonCursor& cursor, std::string_view text) {
  using Kind = columnar::JsonToken::Kind;
  columnar::JsonToken token;
  if (!cursor.value(token) || token.kind == Kind::null) return std::nullopt;
  if (token.kind == Kind::string) return cursor.string(token);
  if (token.kind != Kind::array && token.kind != Kind::object)
    return std::string(cursor.raw(token));
  columnar::JsonFrame frame;
  if (frame.scan(text.substr(token.begin)) != columnar::JsonFrame::Outcome::complete)
    return std::nullopt;
  cursor.seek(token.begin + frame.position());
  return std::string(text.substr(token.begin, frame.position()));
}

const schema::NodeType& key_endpoint(const schema::Schema& schema, const schema::RecordType& type,
                                     const schema::Member& member) {
  const schema::EdgeType& edge = *schema.edge_type(type.id);
  return member.kind == schema::Member::Kind::source ? schema.from_type(edge)
                                                     : schema.to_type(edge);
}

/// Such as "day: Date, shop: String". Versions with the same text read keys alike.
std::string key_declaration(const schema::Schema& schema, const schema::RecordType& type) {
  std::vector<std::string> members;
  members.reserve(type.key.size());
  for (const schema::Member& member : type.key) {
    members.push_back(
        key_member_name(type, member) + ": " +
        (member.kind == schema::Member::Kind::property
             ? columnar::to_string(type.properties[member.property].type)
             : "(" + key_declaration(schema, key_endpoint(schema, type, member)) + ")"));
  }
  return fmt::format("{}", fmt::join(members, ", "));
}

/// A former name selects a type only if no branch or tag has that type any more.
std::set<TableId> tables_to_erase_from(const manifest::Root& root, const std::string& name,
                                       bool is_edge) {
  const auto is_named = [&](const schema::TypeRef& type) {
    return type.is_edge == is_edge && (type->is_schemaless || type->name == name);
  };
  std::set<TableId> named;
  std::set<TableId> current;
  for (const manifest::Branch* const branch : root.branches.list()) {
    for (const schema::TypeRef type : schema::types_of(root.catalogs->schema_at(branch->catalog))) {
      current.insert(type->id);
      if (is_named(type)) named.insert(type->id);
    }
  }
  for (const auto& [position, version] : root.catalogs->versions()) {
    for (const schema::TypeRef type : schema::types_of(version->catalog->schema())) {
      if (is_named(type) && !current.contains(type->id)) named.insert(type->id);
    }
  }
  return named;
}

/// Any other change of a key gives the type another table.
WidenedKeys widened_keys_in(std::span<const schema::Schema* const> schemas) {
  struct History {
    bool was_text = false;
    bool was_other = false;
    WidenedKeys names;
  };
  std::map<std::pair<TableId, std::size_t>, History> members;
  for (const schema::Schema* const schema : schemas) {
    for (const schema::TypeRef type : schema::types_of(*schema)) {
      for (std::size_t i = 0; i < type->key.size(); ++i) {
        if (type->key[i].kind != schema::Member::Kind::property) continue;
        const schema::Property& property = type->properties[type->key[i].property];
        History& member = members[{type->id, i}];
        const bool is_text = property.type.kind == columnar::ScalarKind::string;
        (is_text ? member.was_text : member.was_other) = true;
        member.names.emplace(type->name, property.name);
      }
    }
  }
  WidenedKeys widened;
  for (auto& [place, member] : members) {
    if (member.was_text && member.was_other) widened.merge(member.names);
  }
  return widened;
}

Result<std::string> read_written_key(const schema::Schema& schema, const schema::RecordType& type,
                                     std::string_view text, const WidenedKeys& widened) {
  if (base::utf8_end(text) != text.size()) return Error(ErrorCode::type_error, "it is not UTF-8");
  if (!type.is_keyed()) return std::string(text);
  std::vector<std::string> names;
  names.reserve(type.key.size());
  for (const schema::Member& member : type.key) names.push_back(key_member_name(type, member));
  const auto texts = names.size() == 1 ? std::optional(std::vector{std::string(text)})
                                       : split_written_key(names, text);
  if (!texts) {
    return Error(ErrorCode::type_error,
                 fmt::format("expected a JSON array or object of {}", fmt::join(names, ", ")));
  }
  const columnar::PropertyType text_type;
  std::vector<Value> values(names.size());
  std::vector<columnar::KeyMember> members;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const schema::Member& member = type.key[i];
    if (member.kind == schema::Member::Kind::property && widened.contains({type.name, names[i]})) {
      values[i] = (*texts)[i];
      members.push_back({&text_type, &values[i]});
    } else if (member.kind == schema::Member::Kind::property) {
      BRAID_ASSIGN(values[i], written_key_value(type.properties[member.property], (*texts)[i]));
      members.push_back({&type.properties[member.property].type, &values[i]});
    } else {
      BRAID_ASSIGN(values[i], read_written_key(schema, key_endpoint(schema, type, member),
                                               (*texts)[i], widened));
      members.push_back({&text_type, &values[i]});
    }
  }
  return columnar::key_text(members);
}

}  // namespace

std::optional<std::vector<std::string>> split_written_key(const std::vector<std::string>& names,
                                                          std::string_view text) {
  using Step = columnar::JsonCursor::Step;
  columnar::JsonCursor cursor(text);
  columnar::JsonToken token;
  if (!cursor.value(token)) return std::nullopt;
  const bool is_object = token.kind == columnar::JsonToken::Kind::object;
  if (!is_object && token.kind != columnar::JsonToken::Kind::array) return std::nullopt;
  std::vector<std::string> members(names.size());
  std::set<std::size_t> seen;
  for (;;) {
    const Step step = is_object ? cursor.member(seen.empty(), token) : cursor.element(seen.empty());
    if (step == Step::end) break;
    if (step == Step::fault) return std::nullopt;
    const std::size_t index =
        is_object ? static_cast<std::size_t>(std::ranges::find(names, cursor.string(token)) -
                                             names.begin())
                  : seen.size();
    std::optional<std::string> member = read_key_member(cursor, text);
    if (!member || index == names.size() || !seen.insert(index).second) return std::nullopt;
    members[index] = *std::move(member);
  }
  if (seen.size() < names.size() ||
      text.find_first_not_of(" \t\r\n", cursor.position()) != std::string_view::npos)
    return std::nullopt;
  return members;
}

std::string key_member_name(const schema::RecordType& type, const schema::Member& member) {
  if (member.kind == schema::Member::Kind::property) return type.properties[member.property].name;
  return member.kind == schema::Member::Kind::source ? "src" : "dst";
}

Result<std::string> id_of_written_key(const schema::Schema& schema, const schema::RecordType& type,
                                      std::string_view text) {
  return read_written_key(schema, type, text, {});
}

Result<NamedType> NamedType::find(const manifest::Root& root, const std::string& name,
                                  bool is_edge) {
  const std::set<TableId> tables = tables_to_erase_from(root, name, is_edge);
  if (tables.empty()) {
    return Error(ErrorCode::bad_request, is_edge ? "no branch has an edge type with this name"
                                                 : "no branch has a node type with this name")
        .with("type", name)
        .with("remedy", "list the types with \"<@schema show>\""_refs);
  }
  std::vector<const schema::Schema*> schemas;
  for (const auto& [position, version] : root.catalogs->versions())
    schemas.push_back(&version->catalog->schema());
  std::ranges::reverse(schemas);
  NamedType named;
  named.widened_ = widened_keys_in(schemas);
  std::set<std::pair<TableId, std::string>> seen;
  for (const schema::Schema* const schema : schemas) {
    for (const TableId table : tables) {
      const schema::RecordType* const type = table::type_of(*schema, table);
      if (type != nullptr && seen.emplace(table, key_declaration(*schema, *type)).second)
        named.versions_.push_back({schema, type});
    }
  }
  return named;
}

Result<std::set<TableRow>> NamedType::rows_of(std::string_view text) const {
  std::set<TableRow> rows;
  for (const auto& [schema, type] : versions_) {
    const Result<std::string> id = read_written_key(*schema, *type, text, widened_);
    if (id) rows.insert({{type->id, *id}, {type->id, std::string(text)}});
  }
  if (!rows.empty()) return rows;
  const auto& [schema, type] = versions_.front();
  const std::string shown = base::printable(text);
  return Error(ErrorCode::type_error,
               fmt::format("\"{}\" is not a key of {}: {}", shown, type->name,
                           read_written_key(*schema, *type, text, widened_).error().message()))
      .with("type", type->name)
      .with("id", shown)
      .with("expected", key_declaration(*schema, *type))
      .with("remedy", "write the key as a query prints it, such as 2020-01-31 for a Date");
}

Result<std::vector<NamedRow>> resolve_row_names(const manifest::Root& root,
                                                std::span<const RowName> rows) {
  std::map<std::pair<std::string_view, bool>, NamedType> types;
  std::set<std::tuple<std::string_view, bool, std::string_view>> seen;
  std::vector<NamedRow> names;
  for (const RowName& row : rows) {
    if (!seen.emplace(row.type, row.is_edge, row.id).second) continue;
    const auto [type, is_new] = types.try_emplace({row.type, row.is_edge});
    if (is_new) {
      BRAID_ASSIGN(type->second, NamedType::find(root, row.type, row.is_edge));
    }
    BRAID_ASSIGN(std::set<TableRow> candidates, type->second.rows_of(row.id));
    names.push_back({row, std::move(candidates)});
  }
  return names;
}

}  // namespace braid::engine
