// SPDX-License-Identifier: Apache-2.0
#include "storage/table/endpoint_ids.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/temporal/iso.h"
#include "base/util/ascii.h"
#include "base/value/value_text.h"

namespace braid::table {
namespace {

using columnar::ScalarKind;

template <class Number, class Held = Number>
Value parse_key_number(std::string_view text) {
  const auto number = base::parse_number<Number>(text);
  return number ? Value(Held{*number}) : Value();
}

Value parse_key_date(std::string_view text) {
  if (Value days = parse_key_number<std::int32_t, Date>(text); !days.is_null()) return days;
  const auto date = columnar::parse_date(text);
  return date ? Value(*date) : Value();
}

Value parse_key_instant(std::string_view text) {
  if (Value ms = parse_key_number<std::int64_t, DateTime>(text); !ms.is_null()) return ms;
  if (const auto instant = columnar::parse_date_time(text)) return *instant;
  if (text.find('T') == std::string_view::npos) return {};
  auto moment =
      temporal::parse_moment(temporal::Kind::date_time, text, temporal::StatedOffset::trust);
  if (!moment) return {};
  moment->nanos -= moment->nanos % 1'000'000;
  const auto utc = temporal::at_instant(moment->epoch_ns(), {});
  const auto ms = utc ? temporal::exact_epoch_ms(*utc) : std::nullopt;
  return ms ? Value(DateTime{*ms}) : Value();
}

/// The text of a String is returned as it is.
std::optional<std::string> key_member_id(const columnar::PropertyType& type, std::string_view text,
                                         const KeyTimeReader& read_time) {
  if (type.kind == ScalarKind::string) return std::string(text);
  const Value value = parse_key_member(type.kind, text, read_time);
  if (value.is_null()) return std::nullopt;
  const columnar::KeyMember member{&type, &value};
  Result<std::string> id = columnar::key_text({&member, 1});
  if (!id) return std::nullopt;
  return *std::move(id);
}

/// The elements of a JSON array of scalars, without their quotes but with their escapes. Empty for
/// other text.
std::vector<std::string_view> split_key(std::string_view text) {
  constexpr std::string_view kSpace = " \t\r\n";
  std::vector<std::string_view> members;
  std::size_t at = 0;
  for (char separator = '['; at < text.size() && text[at] == separator; separator = ',') {
    const std::size_t begin = text.find_first_not_of(kSpace, at + 1);
    if (begin == std::string_view::npos) return {};
    if (text[begin] == '"') {
      for (at = begin + 1; at < text.size() && text[at] != '"';) at += text[at] == '\\' ? 2U : 1U;
      members.push_back(text.substr(begin + 1, at++ - begin - 1));
    } else {
      at = text.find_first_not_of("0123456789+-.Etruefals", begin);
      if (at == begin) return {};
      members.push_back(text.substr(begin, at - begin));
    }
    at = text.find_first_not_of(kSpace, at);
  }
  if (members.empty() || at != text.size() - 1 || text.back() != ']') return {};
  return members;
}

bool is_key_its_id(const schema::NodeType& type) {
  if (type.key.size() != 1) return type.key.empty();
  const ScalarKind kind = type.properties[type.key.front().property].type.kind;
  return kind == ScalarKind::string || kind == ScalarKind::boolean || columnar::is_integer(kind);
}

}  // namespace

Value parse_key_member(ScalarKind kind, std::string_view text, const KeyTimeReader& read_time) {
  if (read_time && (kind == ScalarKind::date || kind == ScalarKind::date_time)) {
    if (Value time = read_time(text, kind); !time.is_null()) return time;
  }
  switch (kind) {
    case ScalarKind::boolean:
      return text == "true" || text == "false" ? Value(text == "true") : Value();
    case ScalarKind::i32: return parse_key_number<std::int32_t>(text);
    case ScalarKind::u32: return parse_key_number<std::uint32_t>(text);
    case ScalarKind::i64: return parse_key_number<std::int64_t>(text);
    case ScalarKind::u64: return parse_key_number<std::uint64_t>(text);
    case ScalarKind::f32: return parse_key_number<float>(text);
    case ScalarKind::f64: return parse_key_number<double>(text);
    case ScalarKind::date: return parse_key_date(text);
    case ScalarKind::date_time: return parse_key_instant(text);
    case ScalarKind::string: return std::string(text);
    default: return {};
  }
}

std::optional<std::string> node_id_of_key(const schema::NodeType& type, std::string_view key,
                                          const KeyTimeReader& read_time) {
  const auto member_id = [&](std::size_t member, std::string_view text) {
    return key_member_id(type.properties[type.key[member].property].type, text, read_time);
  };
  if (type.key.empty()) return std::string(key);
  if (type.key.size() == 1) return member_id(0, key);
  const std::vector<std::string_view> members = split_key(key);
  if (members.size() != type.key.size()) return std::nullopt;
  std::string id;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const auto member = member_id(i, members[i]);
    if (!member) return std::nullopt;
    id.append(i == 0 ? "[\"" : ",\"").append(*member) += '"';
  }
  return id + ']';
}

void resolve_endpoint_key(const schema::Schema& schema, bool is_source, std::string& key,
                          const schema::EdgeType*& edge, UnknownEndpoints& unknown,
                          const KeyTimeReader& read_time) {
  const auto near = is_source ? &schema::EdgeType::from : &schema::EdgeType::to;
  const auto is_possible = [&](const schema::EdgeType& table) {
    return (unknown.source || table.from == edge->from) && (unknown.target || table.to == edge->to);
  };
  const auto tables = schema.tables_of(*edge);
  if (std::ranges::all_of(tables, [&](const schema::EdgeType& table) {
        return is_key_its_id(schema.node_types()[table.*near]);
      }))
    return;
  const schema::EdgeType* found = nullptr;
  std::string id;
  bool fits_several = false;
  bool fits_all = true;
  for (const schema::EdgeType& table : tables) {
    if (!is_possible(table)) continue;
    auto own = node_id_of_key(schema.node_types()[table.*near], key, read_time);
    fits_all = fits_all && own;
    if (!own) continue;
    if (*own == key || (found != nullptr && *own != id)) return;
    fits_several = fits_several || (found != nullptr && found->*near != table.*near);
    found = &table;
    id = *std::move(own);
  }
  // Otherwise the id could be mistaken for that of a node whose key is not the given one.
  if (found == nullptr || (fits_several && !fits_all)) return;
  key = std::move(id);
  if (fits_all) return;
  edge = found;
  (is_source ? unknown.source : unknown.target) = false;
}

}  // namespace braid::table
