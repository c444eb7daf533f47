// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/continuation.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "base/value/convert.h"
#include "storage/schema/parser.h"

namespace braid::clones {
namespace {

/// The members of a key are ordered by id, and new ids are the highest.
bool keeps_key_order(const schema::RecordType& before, const schema::RecordType& after,
                     const schema::Pairing& properties) {
  if (after.key.empty()) return true;
  bool has_new = false;
  const auto follows = [&](const schema::Member& was, const schema::Member& is) {
    if (was.kind != is.kind || is.kind != schema::Member::Kind::property)
      return was.kind == is.kind;
    const std::optional<std::size_t> paired = properties[is.property];
    has_new = has_new || !paired;
    return !paired || (!has_new && *paired == was.property);
  };
  return std::ranges::equal(before.key, after.key, follows);
}

/// The result is absent unless `after` can take over the table of `before`.
std::optional<schema::Pairing> continued_properties(schema::TypeRef before, schema::TypeRef after,
                                                    Match match) {
  if (before.is_edge != after.is_edge || before->is_schemaless != after->is_schemaless)
    return std::nullopt;
  schema::Pairing pairing;
  for (const schema::Property& property : after->properties) {
    const std::optional<std::size_t> index = match == Match::kById
                                                 ? before->property_index(property.id)
                                                 : before->property_index(property.name);
    if (index && !columnar::is_readable_as(before->properties[*index].type, property.type))
      return std::nullopt;
    pairing.push_back(index);
  }
  if (!keeps_key_order(*before.record, *after.record, pairing)) return std::nullopt;
  return pairing;
}

std::string matched_name(schema::TypeRef type, Match match) {
  if (match == Match::kById) return std::to_string(type->id.value);
  return type.is_edge ? "-" + type.edge()->table_name : type->name;
}

}  // namespace

std::vector<Continued> continuation_of(const schema::Schema& before, const schema::Schema& after,
                                       Match match) {
  const std::vector<schema::TypeRef> earlier = schema::types_of(before);
  std::map<std::string, std::size_t> positions;
  for (std::size_t i = 0; i < earlier.size(); ++i) positions[matched_name(earlier[i], match)] = i;
  std::vector<Continued> continued;
  for (const schema::TypeRef type : schema::types_of(after)) {
    const auto found = positions.find(matched_name(type, match));
    auto pairing = found == positions.end()
                       ? std::nullopt
                       : continued_properties(earlier[found->second], type, match);
    continued.push_back(pairing ? Continued{found->second, *std::move(pairing)} : Continued());
  }
  return continued;
}

Result<std::shared_ptr<const schema::Catalog>> continued_catalog(
    const std::shared_ptr<const schema::Catalog>& own, const schema::Catalog& sent,
    const std::vector<Continued>& continued, std::uint64_t next_id) {
  const std::vector<schema::TypeRef> earlier = schema::types_of(own->schema());
  schema::StableIds ids = sent.ids();
  std::map<std::uint64_t, std::uint64_t*> fresh;
  auto step = continued.begin();
  for (auto* const types : {&ids.nodes, &ids.edges}) {
    for (schema::StableIds::OfType& type : *types) {
      const Continued& from = *step++;
      if (from.type) {
        type.id = earlier[*from.type]->id;
      } else {
        fresh[type.id.value] = &type.id.value;
      }
      for (std::size_t i = 0; i < type.properties.size(); ++i) {
        const std::optional<std::size_t> paired = from.type ? from.properties[i] : std::nullopt;
        if (from.type && paired) {
          type.properties[i] = earlier[*from.type]->properties[*paired].id;
        } else {
          fresh[type.properties[i].value] = &type.properties[i].value;
        }
      }
    }
  }
  ids.next_id = own->next_id();
  if (fresh.empty() && ids == own->ids() && sent.text() == own->text()) return own;
  for (const auto& [sent_id, id] : fresh) *id = next_id++;
  ids.next_id = next_id;
  // The text is checked as that of a user is, because a stored catalog defers its patterns.
  BRAID_ASSIGN(schema::Document document, schema::parse(sent.text()));
  BRAID_ASSIGN(schema::Schema resolved, schema::resolve(std::move(document)));
  BRAID_ASSIGN(const schema::Catalog made, schema::Catalog::make(std::move(resolved), ids));
  BRAID_ASSIGN(schema::Catalog shared, schema::decode_catalog(schema::encode(made), own.get()));
  return std::make_shared<const schema::Catalog>(std::move(shared));
}

std::vector<std::uint64_t> schema_ids(const schema::Schema& schema) {
  std::vector<std::uint64_t> ids;
  for (const schema::TypeRef type : schema::types_of(schema)) {
    ids.push_back(type->id.value);
    for (const schema::Property& property : type->properties) ids.push_back(property.id.value);
  }
  return ids;
}

}  // namespace braid::clones
