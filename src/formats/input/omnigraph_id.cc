// SPDX-License-Identifier: Apache-2.0
#include "formats/input/omnigraph_id.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/util/ascii.h"
#include "base/value/json_text.h"
#include "base/value/value_text.h"
#include "storage/table/endpoint_ids.h"

namespace braid::load {
namespace {

/// An edge's endpoints sort before its properties.
auto member_name_order(const schema::RecordType& type) {
  return [&type](const schema::Member& member) {
    std::string_view name;
    if (member.kind == schema::Member::Kind::property) name = type.properties[member.property].name;
    return std::pair(member.kind, name);
  };
}

/// Empty unless the text is a JSON array of strings.
std::vector<std::string> id_members(std::string_view id) {
  columnar::JsonCursor cursor(id);
  columnar::JsonToken token;
  if (!cursor.value(token) || token.kind != columnar::JsonToken::Kind::array) return {};
  std::vector<std::string> members;
  for (;;) {
    const columnar::JsonCursor::Step step = cursor.element(members.empty());
    if (step == columnar::JsonCursor::Step::end && cursor.position() == id.size()) return members;
    if (step == columnar::JsonCursor::Step::end || step == columnar::JsonCursor::Step::fault)
      return {};
    if (!cursor.value(token) || token.kind != columnar::JsonToken::Kind::string) return {};
    members.push_back(cursor.string(token));
  }
}

}  // namespace

bool is_key_sorted_by_name(const schema::RecordType& type) {
  return std::ranges::is_sorted(type.key, {}, member_name_order(type));
}

std::optional<std::string> canonical_id(const schema::Schema& schema,
                                        const schema::RecordType& type, std::string_view id,
                                        IdStyle style, IdStyle endpoint_style) {
  if (!type.is_keyed()) return std::string(id);
  const auto texts = type.key.size() == 1 ? std::vector{std::string(id)} : id_members(id);
  if (texts.size() != type.key.size()) return std::nullopt;
  std::vector<schema::Member> written = type.key;
  if (style == IdStyle::kOmniGraph) std::ranges::sort(written, {}, member_name_order(type));
  const columnar::PropertyType string_type;
  std::vector<Value> values(texts.size());
  std::vector<columnar::KeyMember> members;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const schema::Member& member = type.key[i];
    const std::string& text = texts.begin()[std::ranges::find(written, member) - written.begin()];
    if (member.kind == schema::Member::Kind::property) {
      members.push_back({&type.properties[member.property].type, &values[i]});
      values[i] = table::parse_key_member(members.back().type->kind, text);
    } else {
      const schema::EdgeType& edge = *schema.edge_type(type.id);
      const bool is_source = member.kind == schema::Member::Kind::source;
      const auto node = canonical_id(
          schema, is_source ? schema.from_type(edge) : schema.to_type(edge), text, endpoint_style);
      members.push_back({&string_type, &values[i]});
      if (node) values[i] = *node;
    }
    if (values[i].is_null()) return std::nullopt;
  }
  auto key = columnar::key_text(members);
  if (!key) return std::nullopt;
  return *std::move(key);
}

}  // namespace braid::load
