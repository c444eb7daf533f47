// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/named_merge.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "storage/schema/load_declaration.h"
#include "storage/schema/named_rules.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/vector_models.h"

namespace braid::merge {
namespace {

using MaybeNamed = std::optional<schema::NamedDeclaration>;

/// The declarations of one schema, under the names that its types and properties have after the
/// merge.
class RenamedDeclarations {
 public:
  /// `base` selects a version of the side kBase, as in TypeSlot::base_type().
  RenamedDeclarations(const schema::Schema& schema, const std::vector<TypeSlot>& types, Side side,
                      std::size_t base = 0)
      : schema_(schema), types_(types), side_(side), base_(base) {}

  MaybeNamed find(const std::string& name) const {
    const schema::NamedDeclaration* const own = schema_.named(name);
    if (own == nullptr) return std::nullopt;
    if (schema_.is_schemaless() || own->labels.empty() || own->is_plan())
      return schema::without_record(*own);
    schema::NamedDeclaration out = schema::without_record(*own);
    out.labels.clear();
    out.properties.clear();
    std::vector<const TypeSlot*> slots;
    for (const std::string& label : own->labels) add_label(label, slots, out);
    for (const std::string& property : own->properties) {
      for (const TypeSlot* const slot : slots) add_property(*slot, property, out);
    }
    const bool is_complete = own->kind == schema::NamedDeclaration::Kind::fulltext ||
                             out.properties.size() >= own->properties.size();
    if (out.properties.empty() || !is_complete) return std::nullopt;
    return out;
  }

 private:
  static void add_once(std::vector<std::string>& names, const std::string& name) {
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }

  const schema::RecordType* table_of(const TypeSlot& slot) const {
    return (side_ == kBase ? slot.base_type(base_) : slot.types[side_]).record;
  }

  void add_label(const std::string& label, std::vector<const TypeSlot*>& slots,
                 schema::NamedDeclaration& out) const {
    const auto tables = schema::tables_with_label(schema_, out.is_edge, label);
    for (const TypeSlot& slot : types_) {
      const schema::RecordType* const table = table_of(slot);
      if (!slot.merged || std::ranges::count(tables, table) == 0) continue;
      slots.push_back(&slot);
      const bool is_interface = !out.is_edge && table->name != label;
      add_once(out.labels,
               is_interface || table->name == slot.merged->name ? label : slot.merged->name);
    }
  }

  void add_property(const TypeSlot& slot, const std::string& name,
                    schema::NamedDeclaration& out) const {
    const auto wanted = table_of(slot)->property_index(name);
    for (const PropertySlot& property : slot.properties) {
      const auto index = base_ == 0 ? property.index[side_] : property.rivals[base_ - 1].index;
      if (wanted && index == wanted && property.merged)
        add_once(out.properties, property.merged->name);
    }
  }

  const schema::Schema& schema_;
  const std::vector<TypeSlot>& types_;
  Side side_;
  std::size_t base_;
};

MergeConflict named_conflict(const Sides<MaybeNamed>& sides, std::string message) {
  MergeConflict conflict;
  conflict.kind = MergeConflict::Kind::kSchemaConflict;
  conflict.message = std::move(message);
  for (const auto& [side, text] :
       {std::pair(kBase, &conflict.base), std::pair(kTheirs, &conflict.theirs),
        std::pair(kOurs, &conflict.ours)}) {
    const MaybeNamed& declaration = sides[side];
    if (!declaration) continue;
    *text = schema::print(*declaration);
    conflict.type = schema::heading_of(*declaration);
    conflict.is_edge = declaration->is_edge;
  }
  return conflict;
}

void report_relaxed(const Sides<MaybeNamed>& sides, Side winner, Conflicts& conflicts) {
  MergeConflict conflict = conflicts.resolved(named_conflict(
      sides, "rows of the winning side break a constraint of the other side, which is removed"));
  conflict.resolution = {conflict.id, winner == kOurs ? ConflictResolution::Choice::kOurs
                                                      : ConflictResolution::Choice::kTheirs};
  conflicts.add(std::move(conflict));
}

}  // namespace

schema::NamedList merge_named(std::span<const schema::Schema* const> bases,
                              const schema::Schema& ours, const schema::Schema& theirs,
                              const std::vector<TypeSlot>& types, const RelaxedNames& relaxed,
                              Conflicts& conflicts) {
  const auto merge_one = [&](const std::string& name) {
    std::vector<MaybeNamed> earlier(bases.size());
    for (std::size_t i = 0; i < bases.size(); ++i)
      earlier[i] = RenamedDeclarations(*bases[i], types, kBase, i).find(name);
    const Sides<MaybeNamed> sides{earlier.front(),
                                  RenamedDeclarations(ours, types, kOurs).find(name),
                                  RenamedDeclarations(theirs, types, kTheirs).find(name)};
    if (sides[kOurs] == sides[kTheirs]) return sides[kOurs];
    const auto is_unchanged = [&](Side side) {
      return std::ranges::count(earlier, sides[side]) == std::ssize(earlier);
    };
    Side winner = is_unchanged(kOurs) ? kTheirs : kOurs;
    if (winner == kOurs && !is_unchanged(kTheirs)) {
      const MaybeNamed& base = sides[kBase];
      const MaybeNamed& own = sides[kOurs];
      if (const MaybeNamed& other = sides[kTheirs]; own && other) {
        if (MaybeNamed both = schema::merge_plans(base ? &*base : nullptr, *own, *other))
          return both;
      }
      winner = winner_of(conflicts.report(
          named_conflict(sides, "both sides changed the declaration differently")));
    }
    if (const auto found = relaxed.find(name); found != relaxed.end() && found->second != winner) {
      winner = found->second;
      report_relaxed(sides, winner, conflicts);
    }
    return sides[winner];
  };
  // Ours come first, because a unique constraint that moves has its rows written again.
  schema::NamedList merged;
  std::set<std::string_view> seen;
  for (const schema::Schema* const side : {&ours, &theirs}) {
    for (const schema::NamedDeclaration& declaration : side->document().named) {
      if (!seen.insert(declaration.name).second) continue;
      if (MaybeNamed one = merge_one(declaration.name)) merged.push_back(*std::move(one));
    }
  }
  return merged;
}

}  // namespace braid::merge
