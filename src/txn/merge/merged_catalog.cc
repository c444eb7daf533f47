// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/merged_catalog.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "base/value/convert.h"
#include "storage/schema/parser.h"
#include "storage/schema/printer.h"

namespace braid::merge {
namespace {

Error invalid_combination(const std::string& cause) {
  return Error(ErrorCode::schema_conflict,
               "the schema changes of both sides do not combine into a valid schema")
      .with("cause", cause)
      .with("remedy", "apply the same schema on both branches, then merge again");
}

Result<schema::Schema> generate_schema(std::vector<TypeSlot>& types, Interfaces interfaces) {
  for (const TypeSlot& type : types) {
    if (type.merged && !type.is_edge) interfaces.erase(type.merged->name);
  }
  schema::Document document;
  for (const auto& [name, declaration] : interfaces)
    document.declarations.emplace_back(declaration);
  std::string text = schema::print(document);
  std::map<std::size_t, std::string> declarations;  // by group
  std::set<std::pair<std::size_t, std::pair<std::size_t, std::size_t>>> tables;
  for (const bool edges : {false, true}) {
    for (std::size_t i = 0; i < types.size(); ++i) {
      if (!types[i].merged || types[i].is_edge != edges) continue;
      std::erase_if(types[i].merged->interfaces, [&](const std::string& name) {
        return !interfaces.contains(name) || !satisfies(types[i], interfaces.at(name));
      });
      const std::string declaration = type_text(types, i, std::nullopt);
      const auto [first, is_first] = declarations.emplace(types[i].group, declaration);
      if (first->second != declaration ||
          !tables.emplace(types[i].group, types[i].merged->endpoints).second) {
        return invalid_combination("the pairs of " + types[i].merged->name +
                                   " have no common declaration");
      }
      if (is_first) text += declaration + "\n";
    }
  }
  Result<schema::Document> parsed = schema::parse(text);
  Result<schema::Schema> resolved = parsed ? schema::resolve(*std::move(parsed)) : parsed.error();
  if (!resolved) return invalid_combination(resolved.error().message());
  if (schema::types_of(*resolved).size() != tables.size())
    return invalid_combination("the sides disagree about the node types that an edge type joins");
  return resolved;
}

/// Whether the merged definitions are those of one side, apart from their order.
bool equals_side(const std::vector<TypeSlot>& types, Side side) {
  const auto sorted = [](std::optional<TypeDefinition> definition) {
    if (!definition) return definition;
    std::ranges::sort(definition->uniques);
    std::ranges::sort(definition->indexes);
    std::ranges::sort(definition->interfaces);
    return definition;
  };
  return std::ranges::all_of(types, [&](const TypeSlot& type) {
    return sorted(type.merged) == sorted(type.sides[side]) &&
           (!type.merged || std::ranges::all_of(type.properties, [&](const PropertySlot& property) {
             return property.merged == property.sides[side];
           }));
  });
}

class IdChooser {
 public:
  IdChooser(const schema::Catalog& ours, const IdSupply& supply) : next_id_(supply.next_id) {
    note_used(ours.schema());
    for (const table::SchemaVersion* version = supply.earlier; version != nullptr;
         version = version->previous.get())
      note_used(version->catalog->schema());
  }

  schema::StableIds::OfType choose(const TypeSlot& slot, const schema::RecordType& type) {
    schema::StableIds::OfType ids{{}, std::vector<PropertyId>(type.properties.size())};
    const std::optional<Side> owner = owner_of(slot);
    ids.id = owner ? slot.types[*owner]->id : TableId{next_id_++};
    used_.insert(ids.id.value);
    // The members of a key are ordered by their ids, so new ids go to them first, in order.
    std::vector<std::size_t> order;
    for (const schema::Member& member : slot.merged->key) {
      if (member.kind == schema::Member::Kind::property) order.push_back(member.property);
    }
    const std::size_t key_size = order.size();
    for (std::size_t i = 0; i < slot.properties.size(); ++i) order.push_back(i);
    PropertyId last_in_key;
    for (std::size_t at = 0; at < order.size(); ++at) {
      const PropertySlot& property = slot.properties[order[at]];
      if (!property.merged) continue;
      PropertyId& id = ids.properties[*type.property_index(property.merged->name)];
      if (id == PropertyId{})
        id = property_id(slot, property, owner, at < key_size ? last_in_key : PropertyId{});
      last_in_key = id;
      used_.insert(id.value);
    }
    return ids;
  }

  std::uint64_t next_id() const { return next_id_; }

 private:
  void note_used(const schema::Schema& schema) {
    for (const schema::TypeRef type : schema::types_of(schema)) {
      used_.insert(type->id.value);
      for (const schema::Property& property : type->properties) used_.insert(property.id.value);
    }
  }

  static PropertyId id_in(const TypeSlot& type, const PropertySlot& property, Side side) {
    return type.types[side]->properties[*property.index[side]].id;
  }

  bool can_keep(const TypeSlot& type, const PropertySlot& property, Side side) const {
    if (!property.sides[side]) return false;
    if (side == kTheirs)
      return !used_.contains(id_in(type, property, side).value) && !is_converted(property, side);
    return columnar::is_readable_as(property.sides[side]->type, property.merged->type);
  }

  /// Whether the result differs from the side by more than the width of a number.
  static bool is_converted(const PropertySlot& property, Side side) {
    return property.sides[side] &&
           !columnar::is_readable_as(property.sides[side]->type, property.merged->type) &&
           !columnar::is_readable_as(property.merged->type, property.sides[side]->type);
  }

  /// The side whose table id the type keeps, with the key's ids unless a member is converted.
  std::optional<Side> owner_of(const TypeSlot& type) const {
    for (const Side side : {kOurs, kTheirs}) {
      if (!type.types[side] || (side == kTheirs && used_.contains(type.types[side]->id.value)))
        continue;
      const bool keeps_key =
          std::ranges::all_of(type.merged->key, [&](const schema::Member& member) {
            return member.kind != schema::Member::Kind::property ||
                   can_keep(type, type.properties[member.property], side) ||
                   (side == kOurs && is_converted(type.properties[member.property], side));
          });
      if (keeps_key) return side;
    }
    return std::nullopt;
  }

  /// The result is above `lower`.
  PropertyId property_id(const TypeSlot& type, const PropertySlot& property,
                         std::optional<Side> owner, PropertyId lower) {
    const auto fits = [&](Side side) {
      return can_keep(type, property, side) && id_in(type, property, side) > lower;
    };
    if (owner == kOurs && fits(kOurs)) return id_in(type, property, kOurs);
    if (owner && fits(kTheirs)) return id_in(type, property, kTheirs);
    return PropertyId{next_id_++};
  }

  std::uint64_t next_id_;
  std::set<std::uint64_t> used_;
};

}  // namespace

schema::TypeRef type_for(const schema::Schema& schema, const std::vector<TypeSlot>& slots,
                         const TypeSlot& slot) {
  if (!slot.is_edge) return {schema.node_type(slot.merged->name), false};
  const auto [from, to] = slot.merged->endpoints;
  return {schema.table_between(*schema.edge_type(slot.merged->name),
                               *schema.node_type(slots[from].merged->name),
                               *schema.node_type(slots[to].merged->name)),
          true};
}

Result<std::shared_ptr<const schema::Catalog>> merged_catalog(
    std::vector<TypeSlot> types, const Interfaces& interfaces, schema::NamedList named,
    const Sides<std::shared_ptr<const schema::Catalog>>& catalogs, const IdSupply& supply) {
  const std::shared_ptr<const schema::Catalog>& ours = catalogs[kOurs];
  const schema::Catalog& theirs = *catalogs[kTheirs];
  const auto is_that_of = [&](Side side) {
    return equals_side(types, side) && interfaces == interfaces_of(catalogs[side]->schema());
  };
  // Where the result is the schema of one side, it keeps that side's text.
  const bool is_ours = is_that_of(kOurs);
  const bool prefers_theirs =
      ours->text() == catalogs[kBase]->text() && ours->text() != theirs.text();
  const bool is_theirs = (!is_ours || prefers_theirs) && is_that_of(kTheirs);
  if (is_ours && !is_theirs && named == ours->schema().document().named) return ours;
  schema::Document document = (is_theirs ? theirs : *ours).schema().document();
  if (!is_ours && !is_theirs) {
    BRAID_ASSIGN(const schema::Schema generated, generate_schema(types, interfaces));
    document = generated.document();
  }
  document.named = std::move(named);
  if (is_ours && document == ours->schema().document()) return ours;
  Result<schema::Schema> resolved = schema::resolve(std::move(document));
  if (!resolved) return invalid_combination(resolved.error().message());
  schema::Schema& schema = *resolved;
  IdChooser chooser(*ours, supply);
  schema::StableIds ids;
  ids.nodes.resize(schema.node_types().size());
  ids.edges.resize(schema.edge_types().size());
  for (const TypeSlot& slot : types) {
    if (!slot.merged) continue;
    const schema::TypeRef type = type_for(schema, types, slot);
    schema::StableIds::OfType& chosen =
        type.is_edge ? ids.edges[static_cast<std::size_t>(type.edge() - schema.edge_types().data())]
                     : ids.nodes[type.node()->position];
    chosen = chooser.choose(slot, *type.record);
  }
  ids.next_id = chooser.next_id();
  BRAID_ASSIGN(schema::Catalog catalog, schema::Catalog::make(std::move(schema), ids));
  return std::make_shared<const schema::Catalog>(std::move(catalog));
}

}  // namespace braid::merge
