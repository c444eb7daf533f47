// SPDX-License-Identifier: Apache-2.0
#include "server/omnigraph/values.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/value/document_text.h"
#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "engine/api/header_values.h"
#include "engine/api/response.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/compiled_query.h"
#include "formats/input/omnigraph_id.h"
#include "formats/json/json.h"
#include "query/lang/gq/syntax_parser.h"

namespace braid::omnigraph {
namespace {

using MemberKind = schema::Member::Kind;

/// Takes the text of a DateTime, or a list of them.
Value shorten_times(const Value& value) {
  if (const auto* const list = value.as<Value::List>()) {
    Value::List out;
    for (const Value& element : *list) out.push_back(shorten_times(element));
    return out;
  }
  const auto* const text = value.as<std::string>();
  if (text == nullptr || !text->ends_with('Z')) return value;
  return text->substr(0, text->size() - (text->ends_with(".000Z") ? 5 : 1));
}

std::string member_text(const Value::Object& members, std::string_view name) {
  const Value* const value = json::find(members, name);
  if (value == nullptr) return {};
  return value->is<std::string>() ? *value->as<std::string>() : json::to_text(*value);
}

/// Braid's id of an exported row of a keyed type.
std::string derived_id(const schema::Schema& types, const schema::RecordType& type,
                       const Value::Object& record, const Value::Object& data) {
  Value::List members;
  for (const schema::Member& member : type.key) {
    members.emplace_back(
        member.kind == MemberKind::property
            ? member_text(data, type.properties[member.property].name)
            : member_text(record, member.kind == MemberKind::source ? "from" : "to"));
  }
  const std::string text =
      members.size() == 1 ? *members[0].as<std::string>() : json::to_text(members);
  return load::canonical_id(types, type, text, IdStyle::kBraid).value_or(text);
}

Value::Object convert_record(const schema::Schema& types, const Value::Object& record) {
  const bool is_edge = json::find(record, "edge") != nullptr;
  const char* const kind = is_edge ? "edge" : "type";
  const schema::RecordType& type = *api::declared_type(types, member_text(record, kind), is_edge);
  const auto* const exported = columnar::find_field_as<Value::Object>(record, "data");
  const Value::Object data = exported == nullptr ? Value::Object() : *exported;
  const schema::EdgeType* edge = types.edge_type(type.id);
  const bool has_pairs = is_edge && edge->table_count > 1;
  if (has_pairs) {
    edge = types.table_between(*edge, *types.node_type(member_text(record, "from_type")),
                               *types.node_type(member_text(record, "to_type")));
  }
  const schema::RecordType& stored = is_edge ? *edge : type;
  const std::string id = type.is_keyed()
                             ? derived_id(types, stored, record, data)
                             : member_text(data, type.property_index("id") ? "@id" : "id");
  Value::Object out = json::object({{kind, type.name}, {"id", convert_id(types, stored, id)}});
  if (is_edge) {
    json::set(out, "from", convert_id(types, types.from_type(*edge), member_text(record, "from")));
    json::set(out, "to", convert_id(types, types.to_type(*edge), member_text(record, "to")));
  }
  if (has_pairs) {
    for (const char* name : {"from_type", "to_type"})
      json::set(out, name, member_text(record, name));
  }
  Value::Object properties;
  for (std::size_t i = 0; i < data.names.size(); ++i) {
    const schema::Property* const property = type.property(data.names[i]);
    if (property == nullptr) continue;
    const bool is_time = property->type.kind == columnar::ScalarKind::date_time;
    columnar::append_field(properties, data.names[i],
                           is_time ? shorten_times(data.values[i]) : data.values[i]);
  }
  json::set(out, "data", std::move(properties));
  return out;
}

}  // namespace

Value convert_value(const Value& value) {
  if (const auto* const time = value.as<DateTime>()) return shorten_times(columnar::to_text(*time));
  if (const auto* const list = value.as<Value::List>()) {
    Value::List out;
    for (const Value& element : *list) out.push_back(convert_value(element));
    return out;
  }
  const auto* const members = value.as<Value::Object>();
  if (members == nullptr) return value;
  Value::Object out;
  for (std::size_t i = 0; i < members->names.size(); ++i) {
    if (members->values[i].is_null()) continue;
    columnar::append_field(out, members->names[i], convert_value(members->values[i]));
  }
  return out;
}

std::string convert_id(const schema::Schema& types, const schema::RecordType& type,
                       const std::string& id) {
  if (type.key.size() < 2) return id;
  const Result<Value> parsed = json::parse(id);
  const auto* const members = parsed ? parsed->as<Value::List>() : nullptr;
  if (members == nullptr || members->size() != type.key.size()) return id;
  std::map<std::pair<MemberKind, std::string_view>, std::string> sorted;
  for (std::size_t i = 0; i < members->size(); ++i) {
    const schema::Member& member = type.key[i];
    const auto* const text = (*members)[i].as<std::string>();
    if (text == nullptr) return id;
    if (member.kind == MemberKind::property) {
      sorted[{member.kind, type.properties[member.property].name}] = *text;
      continue;
    }
    const schema::EdgeType& edge = *types.edge_type(type.id);
    sorted[{member.kind, ""}] = convert_id(
        types, member.kind == MemberKind::source ? types.from_type(edge) : types.to_type(edge),
        *text);
  }
  Value::List out;
  for (const auto& member : sorted) out.emplace_back(member.second);
  return json::to_text(out);
}

void convert_ids(RowDiff& row, const schema::Schema& types, const schema::RecordType& type) {
  row.id = convert_id(types, type, row.id);
  const schema::EdgeType* const edge = types.edge_type(type.id);
  if (edge == nullptr) return;
  const auto convert = [&](std::string& id, const std::string& name,
                           const schema::NodeType& usual) {
    const schema::NodeType* const named = types.node_type(name);
    id = convert_id(types, named == nullptr ? usual : *named, id);
  };
  for (RowState* side : {row.before ? &*row.before : nullptr, row.after ? &*row.after : nullptr}) {
    if (side == nullptr) continue;
    convert(side->from, side->from_type, types.from_type(*edge));
    convert(side->to, side->to_type, types.to_type(*edge));
  }
}

Result<std::string> convert_records(const schema::Schema& types, std::string_view lines) {
  if (types.is_schemaless()) return std::string(lines);
  std::string out;
  for (const std::string_view line : api::split_trimmed(lines, '\n')) {
    if (line.empty()) continue;
    BRAID_ASSIGN(const Value record, json::parse(line));
    columnar::append_plain_json(out, convert_record(types, *record.as<Value::Object>()));
    out += '\n';
  }
  return out;
}

std::string drop_undeclared(std::string_view text, const std::string& name,
                            Parameters& parameters) {
  const auto document = gq::syntax::parse(text);
  if (!document) return name;
  for (const gq::syntax::Query& query : document->queries) {
    if (name.empty() ? document->queries.size() != 1 : query.name.text != name) continue;
    std::erase_if(parameters, [&](const auto& given) {
      return std::ranges::none_of(query.parameters, [&](const auto& declared) {
        return declared.name.text == given.first;
      });
    });
    return query.name.text;
  }
  return name;
}

std::vector<ResultColumn> result_columns(const Snapshot& snapshot, std::string_view text,
                                         const QueryOptions& options) {
  const auto readable = engine::authorised_core(snapshot, Action::kRead);
  if (!readable) return {};
  const engine::SnapshotCore& core = **readable;
  const auto compiled = engine::queries_of(*core.core())
                            .compile({text, options.name, options.language}, core.catalog());
  const ir::ReadQuery* const query = compiled ? (*compiled)->gq_read() : nullptr;
  if (query == nullptr || options.mode != QueryOptions::Mode::kRun ||
      (*compiled)->statement().mode != algebra::Statement::Mode::run)
    return {};
  std::vector<ResultColumn> out;
  for (const ir::Column& column : query->columns) out.push_back({column.name});
  for (std::size_t i = 0; i < out.size(); ++i) {
    const ir::Expression& value = query->columns[i].value;
    if (value.op != ir::Operator::aggregate) continue;
    out[i].is_float = query->aggregates[value.index].function == ir::AggregateFunction::sum;
    // Without an alias, an aggregate is named after its argument.
    const std::size_t start = out[i].name.find("($");
    if (start == std::string::npos || !out[i].name.ends_with(')')) continue;
    std::string argument = out[i].name.substr(start + 2, out[i].name.size() - start - 3);
    if (std::ranges::count(out, argument, &ResultColumn::name) == 0)
      out[i].name = std::move(argument);
  }
  return out;
}

}  // namespace braid::omnigraph
