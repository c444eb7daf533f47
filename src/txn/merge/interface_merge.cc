// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/interface_merge.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>
#include <variant>

#include "storage/schema/printer.h"
#include "storage/schema/record_builder.h"
#include "storage/schema/vector_models.h"

namespace braid::merge {
namespace {

using MaybeInterface = std::optional<schema::InterfaceDeclaration>;

MaybeInterface interface_named(const Interfaces& interfaces, const std::string& name) {
  const auto found = interfaces.find(name);
  return found == interfaces.end() ? MaybeInterface() : found->second;
}

/// Null if the interface or its property is absent.
const schema::PropertyDeclaration* member_named(const MaybeInterface& interface,
                                                const schema::Name& name) {
  if (!interface) return nullptr;
  const auto found =
      std::ranges::find(interface->properties, name, &schema::PropertyDeclaration::name);
  return found == interface->properties.end() ? nullptr : &*found;
}

/// The versions of one interface.
struct InterfaceVersions {
  std::vector<MaybeInterface> bases;
  MaybeInterface ours;
  MaybeInterface theirs;

  /// The side that decides what `same` compares; nullopt if both changed it differently.
  template <class Same>
  std::optional<Side> changer(const Same& same) const {
    const auto is_unchanged = [&](const MaybeInterface& side) {
      return std::ranges::all_of(bases, [&](const auto& base) { return same(base, side); });
    };
    if (same(ours, theirs) || is_unchanged(theirs)) return kOurs;
    return is_unchanged(ours) ? std::optional(kTheirs) : std::nullopt;
  }

  const MaybeInterface& of(Side side) const { return side == kOurs ? ours : theirs; }

  /// With the changes of both sides; nullopt if they meet in a property or one is a drop.
  MaybeInterface combined() const {
    if (!ours || !theirs) return std::nullopt;
    schema::InterfaceDeclaration merged{ours->name, {}};
    std::vector<schema::PropertyDeclaration> all = ours->properties;
    for (const schema::PropertyDeclaration& property : theirs->properties) {
      if (member_named(ours, property.name) == nullptr) all.push_back(property);
    }
    for (const schema::PropertyDeclaration& property : all) {
      const auto side = changer([&](const MaybeInterface& left, const MaybeInterface& right) {
        const auto* const one = member_named(left, property.name);
        const auto* const other = member_named(right, property.name);
        return one == nullptr || other == nullptr ? one == other : *one == *other;
      });
      if (!side) return std::nullopt;
      if (const auto* const kept = member_named(of(*side), property.name))
        merged.properties.push_back(*kept);
    }
    return merged;
  }
};

Value interface_value(const MaybeInterface& interface) {
  if (!interface) return {};
  schema::Document document;
  document.declarations.emplace_back(*interface);
  std::string text = schema::print(document);
  if (text.ends_with('\n')) text.pop_back();
  return text;
}

MaybeInterface merge_interface(const std::string& name, const InterfaceVersions& versions,
                               const std::vector<TypeSlot>& types, Conflicts& conflicts) {
  if (const auto side = versions.changer(std::equal_to<>())) return versions.of(*side);
  const auto fits = [&](const MaybeInterface& interface) {
    return interface && std::ranges::all_of(types, [&](const TypeSlot& type) {
             return !type.merged || std::ranges::count(type.merged->interfaces, name) == 0 ||
                    satisfies(type, *interface);
           });
  };
  if (MaybeInterface combined = versions.combined(); fits(combined)) return combined;
  if (versions.ours && versions.theirs && fits(versions.ours) != fits(versions.theirs))
    return versions.of(fits(versions.ours) ? kOurs : kTheirs);
  return versions.of(
      winner_of(conflicts.report({.kind = MergeConflict::Kind::kSchemaConflict,
                                  .type = name,
                                  .base = interface_value(versions.bases.front()),
                                  .ours = interface_value(versions.ours),
                                  .theirs = interface_value(versions.theirs),
                                  .message = "both sides changed the interface differently"})));
}

}  // namespace

Interfaces interfaces_of(const schema::Schema& schema) {
  Interfaces out;
  const schema::Document document = schema::without_records(schema.document());
  for (const schema::Declaration& declaration : document.declarations) {
    if (const auto* const one = std::get_if<schema::InterfaceDeclaration>(&declaration))
      out[one->name.text] = *one;
  }
  return out;
}

bool satisfies(const TypeSlot& type, const schema::InterfaceDeclaration& interface) {
  return std::ranges::all_of(interface.properties, [&](const schema::PropertyDeclaration& wanted) {
    const auto wanted_type = schema::property_type(wanted.type);
    return std::ranges::any_of(type.properties, [&](const PropertySlot& property) {
      return property.merged && property.merged->name == wanted.name.text && wanted_type &&
             property.merged->type == *wanted_type;
    });
  });
}

Interfaces merge_interfaces(const std::vector<Interfaces>& bases, const Interfaces& ours,
                            const Interfaces& theirs, const std::vector<TypeSlot>& types,
                            Conflicts& conflicts) {
  Interfaces either = ours;
  either.insert(theirs.begin(), theirs.end());
  Interfaces merged;
  for (const auto& entry : either) {
    const std::string& name = entry.first;
    InterfaceVersions versions{{}, interface_named(ours, name), interface_named(theirs, name)};
    for (const Interfaces& base : bases) versions.bases.push_back(interface_named(base, name));
    if (MaybeInterface one = merge_interface(name, versions, types, conflicts))
      merged.emplace(name, *std::move(one));
  }
  return merged;
}

}  // namespace braid::merge
