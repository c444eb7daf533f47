// SPDX-License-Identifier: Apache-2.0
#include "formats/input/record_parser.h"

#include <algorithm>
#include <cstring>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/util/similar_name.h"
#include "base/value/document_text.h"
#include "base/value/value_text.h"
#include "formats/input/document_reader.h"
#include "formats/input/endpoint_id.h"
#include "formats/input/omnigraph_id.h"
#include "formats/input/schemaless_record.h"
#include "formats/input/tabular/cell_value.h"
#include "storage/schema/default_value.h"
#include "storage/schema/endpoint_keys.h"

namespace braid::load {
namespace {

constexpr std::string_view kIdentity = "@id";

enum class Member : std::uint8_t {
  type,
  edge,
  from,
  to,
  from_type,
  to_type,
  id,
  data,
  stamp,
  unknown
};

// Each record has several: one comparison of numbers each.
Member member_of(std::string_view name) {
  const auto number_of = [](std::string_view four) {
    std::uint32_t number = 0;
    std::memcpy(&number, four.data(), sizeof number);
    return number;
  };
  if (name == "to") return Member::to;
  if (name == "id") return Member::id;
  if (name == "from_type") return Member::from_type;
  if (name == "to_type") return Member::to_type;
  if (name == "stamp") return Member::stamp;
  if (name.size() != sizeof(std::uint32_t)) return Member::unknown;
  const std::uint32_t number = number_of(name);
  if (number == number_of("type")) return Member::type;
  if (number == number_of("edge")) return Member::edge;
  if (number == number_of("from")) return Member::from;
  return number == number_of("data") ? Member::data : Member::unknown;
}

constexpr std::string_view kRecordForm =
    R"(a node is {"type": "Person", "data": {"name": "Ann"}}, )"
    R"(an edge {"edge": "Knows", "from": "ann", "to": "bob"})";

/// What to do about a name that `items` lack, if one of theirs may be meant.
template <class Items>
std::string remedy_for(std::string_view name, const Items& items) {
  return base::did_you_mean(name, items,
                            [](const auto& item) { return std::string_view(item.name); });
}

const columnar::PropertyType& endpoint_type() {
  static const columnar::PropertyType type;  // a String
  return type;
}

}  // namespace

std::optional<RecordFault> RecordParser::parse(std::string_view text, LoadRow& row) {
  begin(text, row);
  if (schema_.is_schemaless()) {
    auto fault = read_schemaless_record(schema_, cursor_, {values_, warnings_, {}, row.line}, row);
    end_ = cursor_.position();
    return fault;
  }
  if (read_alike()) return std::nullopt;
  begin(text, row);
  if (!read_record()) return std::move(fault_);
  learn_form();
  return std::nullopt;
}

void RecordParser::begin(std::string_view text, LoadRow& row) {
  text_ = text;
  cursor_ = JsonCursor(text);
  row_ = &row;
  row.is_edge = false;
  row.node_type = nullptr;
  row.edge_type = nullptr;
  row.id.reset();
  row.from.clear();
  row.to.clear();
  row.unknown_endpoints = {};
  row.assigned.clear();
  row.stamp.clear();
  type_ = nullptr;
  field_.clear();
  for (auto* at : {&type_at_, &from_at_, &to_at_, &data_at_, &id_at_}) at->reset();
  data_left_.reset();
  ++record_;
}

// J9: the text between the values is that of a record which was read whole, and each value is read
// as it was there; whatever is not as expected is left to read_record().
bool RecordParser::read_alike() {
  if (form_.type == nullptr) return false;
  type_ = form_.type;
  row_->node_type = form_.node_type;
  row_->edge_type = form_.edge_type;
  row_->unknown_endpoints = form_.unknown_endpoints;
  row_->is_edge = form_.edge_type != nullptr;
  std::string_view rest = text_;
  for (const Form::Part& part : form_.parts) {
    if (!rest.starts_with(part.before)) return false;
    cursor_.seek(text_.size() - rest.size() + part.before.size());
    if (!read_part(part)) return false;
    rest = text_.substr(cursor_.position());
  }
  if (!rest.starts_with(form_.after)) return false;
  end_ = text_.size() - rest.size() + form_.after.size();
  if (!identify()) return false;
  if (patience_ > 0) --patience_;
  return true;
}

bool RecordParser::read_part(const Form::Part& part) {
  if (part.goal == Form::Part::Goal::property) {
    Assigned& assigned = assigned_[part.property];
    assigned = {record_, {.begin = cursor_.position()}, row_->assigned.size()};
    Value value;
    if (read_value_of(part.property, value)) return false;
    assigned.at.end = cursor_.position();
    row_->assigned.emplace_back(part.property, std::move(value));
    return true;
  }
  if (part.goal == Form::Part::Goal::from) return read_endpoint(from_at_, row_->from);
  if (part.goal == Form::Part::Goal::to) return read_endpoint(to_at_, row_->to);
  JsonToken token;
  if (!cursor_.value(token) || token.kind != Kind::string) return false;
  id_at_ = token;
  cursor_.string(token, row_->id.emplace());
  return !row_->id->empty();
}

void RecordParser::learn_form() {
  constexpr std::size_t kPatienceMax = 1'000;
  using Goal = Form::Part::Goal;
  if (unlearned_ > 0) {
    --unlearned_;
    return;
  }
  unlearned_ = patience_;
  patience_ = std::min(patience_ * 2 + 1, kPatienceMax);
  std::size_t count = 0;
  const auto add = [&](Goal goal, const JsonToken& at, std::size_t property = 0) {
    if (form_.parts.size() == count) form_.parts.emplace_back();
    Form::Part& part = form_.parts[count++];
    part.goal = goal;
    part.property = property;
    part.begin = at.begin;
    part.end = at.end;
  };
  if (from_at_) add(Goal::from, *from_at_);
  if (to_at_) add(Goal::to, *to_at_);
  if (id_at_) add(Goal::id, *id_at_);
  for (const auto& [index, value] : row_->assigned) {
    add(Goal::property, assigned_[index].at, index);
  }
  form_.parts.resize(count);
  std::sort(form_.parts.begin(), form_.parts.end(),
            [](const auto& left, const auto& right) { return left.begin < right.begin; });
  std::size_t from = 0;
  for (Form::Part& part : form_.parts) {
    part.before.assign(text_, from, part.begin - from);
    from = part.end;
  }
  form_.after.assign(text_, from, end_ - from);
  form_.type = type_;
  form_.node_type = row_->node_type;
  form_.edge_type = row_->edge_type;
  form_.unknown_endpoints = row_->unknown_endpoints;
}

bool RecordParser::read_record() {
  from_type_at_.reset();
  to_type_at_.reset();
  JsonToken record;
  if (!cursor_.value(record)) return syntax_fault();
  if (record.kind != Kind::object) return type_fault(record, "a record is an object", "object");
  for (bool first = true;; first = false) {
    JsonToken name;
    const auto step = cursor_.member(first, name);
    if (step == JsonCursor::Step::fault) return syntax_fault();
    if (step == JsonCursor::Step::end) break;
    if (!read_member(name)) return false;
  }
  end_ = cursor_.position();
  return check_members() && apply_endpoint_types() && identify();
}

bool RecordParser::read_member(const JsonToken& name) {
  cursor_.string(name, field_);
  switch (member_of(field_)) {
    case Member::type: return read_type(name, false);
    case Member::edge: return read_type(name, true);
    case Member::from: return from_at_ ? repeated(name) : read_endpoint(from_at_, row_->from);
    case Member::to: return to_at_ ? repeated(name) : read_endpoint(to_at_, row_->to);
    case Member::from_type: return read_string_member(name, from_type_at_, from_type_);
    case Member::to_type: return read_string_member(name, to_type_at_, to_type_);
    case Member::id: return read_identity(name);
    case Member::stamp: {
      std::optional<JsonToken> at;
      return row_->stamp.empty() ? read_string_member(name, at, row_->stamp) : repeated(name);
    }
    case Member::data: break;
    case Member::unknown:
      unknown(name, "type, edge, from, to, id or data");
      fault_.remedy = kRecordForm;
      return false;
  }
  if (data_at_) return repeated(name);
  data_at_ = name;
  return type_ == nullptr ? skip_data(name) : read_data();
}

bool RecordParser::read_type(const JsonToken& name, bool is_edge) {
  if (type_at_) {
    if (is_edge == row_->is_edge) return repeated(name);
    return type_fault(name, "a record has either \"type\" or \"edge\"", "one of type and edge");
  }
  if (!read_string_member(name, type_at_, text_of_type_)) return false;
  row_->is_edge = is_edge;
  type_ = find_type(is_edge);
  if (type_ != nullptr) {
    if (assigned_.size() < type_->properties.size()) assigned_.resize(type_->properties.size());
    return true;
  }
  JsonToken value = *type_at_;
  const std::string what = is_edge ? "edge type" : "node type";
  type_fault(value, "the schema has no " + what + " of this name", what);
  fault_.remedy = is_edge ? remedy_for(text_of_type_, schema_.edge_types())
                          : remedy_for(text_of_type_, schema_.node_types());
  // The schema has it, as the other of the two.
  const bool is_other = is_edge ? schema_.node_type(text_of_type_) != nullptr
                                : schema_.edge_type(text_of_type_) != nullptr;
  if (is_other) fault_.remedy = kRecordForm;
  return false;
}

const schema::RecordType* RecordParser::find_type(bool is_edge) {
  if (is_edge) {
    if (last_edge_type_ == nullptr || last_edge_type_->name != text_of_type_) {
      last_edge_type_ = schema_.edge_type_folded(text_of_type_);
    }
    return row_->edge_type = last_edge_type_;
  }
  if (last_node_type_ == nullptr || last_node_type_->name != text_of_type_) {
    last_node_type_ = schema_.node_type(text_of_type_);
  }
  return row_->node_type = last_node_type_;
}

/// `at` becomes the value.
bool RecordParser::read_string_member(const JsonToken& name, std::optional<JsonToken>& at,
                                      std::string& out) {
  if (at) return repeated(name);
  JsonToken value;
  if (!cursor_.value(value)) return syntax_fault();
  if (value.kind != Kind::string) return type_fault(value, "expected a string", "String");
  cursor_.string(value, out);
  at = value;
  return true;
}

bool RecordParser::read_endpoint(std::optional<JsonToken>& at, std::string& out) {
  JsonToken& value = at.emplace();
  if (!cursor_.value(value)) return syntax_fault();
  if (value.kind == Kind::null || value.kind == Kind::object)
    return type_fault(value, "expected a string", "String");
  if (value.kind == Kind::array) cursor_.seek(value.end = value.begin + extent(value));
  if (value.kind == Kind::string) cursor_.string(value, out);
  return true;
}

bool RecordParser::normalize_endpoint(bool is_from) {
  const JsonToken& token = is_from ? *from_at_ : *to_at_;
  std::string& id = is_from ? row_->from : row_->to;
  std::span<const schema::EdgeType> tables(row_->edge_type, 1);
  if (is_from ? row_->unknown_endpoints.source : row_->unknown_endpoints.target)
    tables = schema_.tables_of(*row_->edge_type);
  const schema::EndpointKeys keys = schema::endpoint_keys(schema_, tables, is_from);
  if (token.kind != Kind::string) {
    field_ = is_from ? "from" : "to";
    if (!(token.kind == Kind::array ? keys.has_composite : keys.has_non_string))
      return type_fault(token, "expected a string: the node type has no such key", "String");
    id = cursor_.raw(token);
  }
  if (token.kind == Kind::number && keys.has_integer) {
    auto digits = integer_key_id(id);
    if (digits) id = *std::move(digits);
    if (!digits && !keys.has_other_spellings)
      return type_fault(token, "expected an exact integer of 64 bits", "an integer");
  } else if (token.kind == Kind::array || keys.are_composite) {  // a String may look like an array
    if (auto compact = composite_key_id(id)) id = *std::move(compact);
  }
  if (!apply_id_style(is_from)) return false;
  if (!keys.has_other_spellings || values_.ids == IdStyle::kOmniGraph) return true;
  const ValueContext context{values_, warnings_, is_from ? "from" : "to", row_->line};
  if (token.kind == Kind::number && tables.size() == 1) {
    const auto& node = is_from ? schema_.from_type(tables[0]) : schema_.to_type(tables[0]);
    JsonCursor number(cursor_.raw(token));
    Value key;
    if (auto problem =
            read_value(number, node.properties[node.key[0].property].type, key, &context))
      return type_fault(token, problem->message, problem->expected);
  }
  table::resolve_endpoint_key(schema_, is_from, id, row_->edge_type, row_->unknown_endpoints,
                              key_time_reader(context, token.kind != Kind::string));
  type_ = row_->edge_type;
  // The key may have chosen the table, which the next record must not inherit.
  if (tables.size() > 1) unlearned_ = std::max<std::size_t>(unlearned_, 1);
  return true;
}

bool RecordParser::apply_id_style(bool is_from) {
  std::string& id = is_from ? row_->from : row_->to;
  const bool converts = values_.ids == IdStyle::kOmniGraph;
  if (!converts && (!id.starts_with('[') || values_.ids == IdStyle::kBraid)) return true;
  const schema::EdgeType& edge = *row_->edge_type;
  const schema::NodeType& node = is_from ? schema_.from_type(edge) : schema_.to_type(edge);
  if (!converts && (edge.table_count > 1 || is_key_sorted_by_name(node))) return true;
  const JsonToken& token = is_from ? *from_at_ : *to_at_;
  field_ = is_from ? "from" : "to";
  if (is_from ? row_->unknown_endpoints.source : row_->unknown_endpoints.target)
    return type_fault(token, "an OmniGraph id needs the type of its node", field_ + "_type");
  auto converted = canonical_id(schema_, node, id, IdStyle::kOmniGraph);
  if (converts) {
    if (!converted)
      return type_fault(token, "this is not an OmniGraph id of " + node.name,
                        "the members of the key, sorted by name");
    id = *std::move(converted);
    return true;
  }
  if (!converted || *converted == id) return true;
  if (!canonical_id(schema_, node, id, IdStyle::kBraid)) {
    type_fault(token, "the members of the key are not in the order of the schema", *converted);
    fault_.remedy = kOmniGraphIdRemedy;
    return false;
  }
  if (warnings_.has("ids", "")) return true;
  warnings_.add({.kind = "ids",
                 .message = fmt::format(
                     "the key of {} in an endpoint was read in the order of the schema, but "
                     "OmniGraph sorts it by name; specify <ids braid> or <ids omnigraph>"_refs,
                     node.name),
                 .line = row_->line});
  return true;
}

bool RecordParser::check_id(const std::string& key) {
  const bool converts = values_.ids == IdStyle::kOmniGraph;
  if (!converts && *row_->id == key) {
    const bool shows_order = key.starts_with('[') && !warnings_.is_settled("ids") &&
                             !is_key_sorted_by_name(*type_) &&
                             canonical_id(schema_, *type_, key, IdStyle::kOmniGraph) != key;
    if (shows_order) warnings_.settle("ids");
    return true;
  }
  const bool is_omnigraph =
      canonical_id(schema_, *type_, *row_->id, IdStyle::kOmniGraph, values_.ids) == key;
  if (converts && is_omnigraph) return true;
  field_ = type_->property_index("id") ? kIdentity : "id";
  if (converts)
    return type_fault(*id_at_, "this is not the OmniGraph id of the record",
                      "the members of the key, sorted by name");
  type_fault(*id_at_, "the identity of a keyed record is the text of its key: " + key, key);
  if (is_omnigraph) fault_.remedy = kOmniGraphIdRemedy;
  return false;
}

bool RecordParser::read_identity(const JsonToken& name) {
  if (!id_at_) return read_string_member(name, id_at_, row_->id.emplace());
  repeated(name);
  fault_.message = "the record gives its identity twice";
  return false;
}

bool RecordParser::skip_data(const JsonToken& name) {
  const std::size_t begin = cursor_.position();
  JsonToken value;
  if (!cursor_.value(value)) return syntax_fault();
  if (value.kind != Kind::object) return type_fault(value, "expected an object", "object");
  columnar::JsonFrame frame;
  const auto outcome = frame.scan(text_.substr(value.begin));
  if (outcome != columnar::JsonFrame::Outcome::complete) {
    fault_ = {ErrorCode::parse_error,
              "malformed JSON",
              value.begin + frame.position(),
              0,
              field_,
              "JSON"};
    return false;
  }
  cursor_.seek(value.begin + frame.position());
  data_left_ = begin;
  data_at_ = name;
  return true;
}

bool RecordParser::check_members() {  // J3
  const JsonToken record{.kind = Kind::object, .begin = 0, .end = 1};
  if (type_ == nullptr) {
    field_ = "type";
    type_fault(record, "the record has neither \"type\" nor \"edge\"", "type or edge");
    fault_.remedy = kRecordForm;
    return false;
  }
  for (const bool is_from : {true, false}) {
    const auto& at = is_from ? from_at_ : to_at_;
    field_ = is_from ? "from" : "to";
    if (row_->is_edge && !at) {
      return type_fault(record, "an edge has \"from\" and \"to\"", "String");
    }
    if (!row_->is_edge && at) return unknown(*at, "an edge, if it has from and to");
  }
  if (!data_left_) return true;
  field_ = "data";
  cursor_.seek(*std::exchange(data_left_, std::nullopt));
  return read_data();
}

bool RecordParser::apply_endpoint_types() {
  if (row_->is_edge && row_->edge_type->table_count > 1)
    row_->unknown_endpoints = {!from_type_at_, !to_type_at_};
  if (!from_type_at_ && !to_type_at_) return true;
  field_ = from_type_at_ ? "from_type" : "to_type";
  JsonToken wrong = from_type_at_ ? *from_type_at_ : *to_type_at_;
  if (!row_->is_edge) return unknown(wrong, "an edge, if it has from_type or to_type");
  const auto tables = schema_.tables_of(*row_->edge_type);
  for (const schema::EdgeType& table : tables) {
    if (from_type_at_ && schema_.from_type(table).name != from_type_) continue;
    if (!to_type_at_ || schema_.to_type(table).name == to_type_) {
      type_ = row_->edge_type = &table;
      return true;
    }
    field_ = "to_type";
    wrong = *to_type_at_;
  }
  constexpr std::size_t kPairsShown = 8;
  std::string pairs;
  for (const schema::EdgeType& table : tables.first(std::min(tables.size(), kPairsShown))) {
    pairs += fmt::format("{}{} -> {}", pairs.empty() ? "" : ", ", schema_.from_type(table).name,
                         schema_.to_type(table).name);
  }
  if (tables.size() > kPairsShown) pairs += ", …";
  return type_fault(wrong, type_->name + " does not join these node types", std::move(pairs));
}

bool RecordParser::read_data() {
  JsonToken data;
  if (!cursor_.value(data)) return syntax_fault();
  if (data.kind != Kind::object) return type_fault(data, "expected an object", "object");
  for (bool first = true;; first = false) {
    JsonToken name;
    const auto step = cursor_.member(first, name);
    if (step == JsonCursor::Step::fault) return syntax_fault();
    if (step == JsonCursor::Step::end) break;
    if (!read_data_member(name)) return false;
  }
  field_ = "data";
  return true;
}

bool RecordParser::read_data_member(const JsonToken& name) {
  cursor_.string(name, field_);
  if (const auto index = find_property()) return read_property(name, *index);
  const bool has_id_property = type_->property_index("id").has_value();
  if (field_ != (has_id_property ? kIdentity : "id")) {
    unknown(name, "a property of " + type_->name);
    fault_.remedy = remedy_for(field_, type_->properties);
    return false;
  }
  return read_identity(name);
}

std::optional<std::size_t> RecordParser::find_property() {
  const auto& properties = type_->properties;
  if (next_property_ >= properties.size()) next_property_ = 0;
  if (next_property_ < properties.size() && properties[next_property_].name == field_) {
    return next_property_++;
  }
  const auto index = type_->property_index(field_);
  if (index) next_property_ = *index + 1;
  return index;
}

bool RecordParser::read_property(const JsonToken& name, std::size_t index) {
  Assigned& assigned = assigned_[index];
  if (assigned.record == record_) return repeated(name);
  Value value;
  const std::size_t begin = cursor_.position();
  if (auto problem = read_value_of(index, value)) {
    return value_fault(*std::move(problem), type_->name + "." + field_);
  }
  assigned = {record_, {}, row_->assigned.size()};
  assigned.at.begin = begin + text_.substr(begin).find_first_not_of(" \t\r\n");
  assigned.at.end = cursor_.position();
  row_->assigned.emplace_back(index, std::move(value));
  return true;
}

std::optional<ValueProblem> RecordParser::read_value_of(std::size_t property, Value& out) {
  const ValueContext context{values_, warnings_, type_->properties[property].name, row_->line};
  std::optional<columnar::PropertyType> storage;
  const columnar::PropertyType& type = schema::written_type(type_->properties[property], storage);
  JsonCursor ahead = cursor_;
  JsonToken token;
  if (!values_.is_extended_json || !ahead.value(token) ||
      (token.kind != Kind::object && token.kind != Kind::array))
    return read_value(cursor_, type, out, &context);
  Value document;
  if (auto problem = read_document(cursor_ = ahead, token, document)) return problem;
  const Result<Value> value = columnar::from_extended_json(document);
  if (!value)
    return ValueProblem{ErrorCode::type_error, value.error().message(), "JSON", token, {}};
  auto problem = tabular::read_cell({.kind = tabular::Cell::Kind::kValue, .value = *value},
                                    {.name = std::string(context.column), .values = values_}, type,
                                    row_->line, warnings_, out);
  if (problem) problem->token = token;
  return problem;
}

bool RecordParser::identify() {
  if (row_->is_edge && (!normalize_endpoint(true) || !normalize_endpoint(false))) return false;
  if (!type_->is_keyed()) {
    if (!row_->id || !row_->id->empty()) return true;
    field_ = type_->property_index("id") ? kIdentity : "id";
    return type_fault(*id_at_, "an identity is not empty", "String");
  }
  std::string key;
  if (!key_of_row(key)) return false;
  if (!wants_key()) return true;
  if (row_->id && !check_id(key)) return false;
  row_->id = std::move(key);
  return true;
}

bool RecordParser::key_of_row(std::string& out) {
  const Value from(row_->from);
  const Value to(row_->to);
  std::vector<columnar::KeyMember> members;
  JsonToken place{.kind = Kind::object, .begin = 0, .end = 1};
  for (const schema::Member& member : type_->key) {
    if (member.kind != schema::Member::Kind::property) {
      members.push_back(
          {&endpoint_type(), member.kind == schema::Member::Kind::source ? &from : &to});
      continue;
    }
    const schema::Property& property = type_->properties[member.property];
    const Assigned& assigned = assigned_[member.property];
    field_ = property.name;
    if (assigned.record != record_) {
      return type_fault(place, "the record lacks a member of its key",
                        columnar::to_string(property.type));
    }
    members.push_back({&property.type, &row_->assigned[assigned.position].second});
    // A string is good as it is, and needed only if somebody compares the key.
    if (!wants_key() && members.back().value->as<std::string>() != nullptr) continue;
    // One at a time, so that a fault has a place.
    auto text = columnar::key_text({&members.back(), 1});
    if (!text) {
      return type_fault(assigned.at, text.error().message(), *text.error().detail("expected"));
    }
    out = *std::move(text);
  }
  if (!wants_key()) return true;
  if (type_->key.size() == 1 && type_->key.front().kind == schema::Member::Kind::property) {
    return true;  // the text of the only member is the key's
  }
  auto text = columnar::key_text(members);
  BRAID_ASSERT(text.ok());  // every member has been tried
  out = *std::move(text);
  return true;
}

}  // namespace braid::load
