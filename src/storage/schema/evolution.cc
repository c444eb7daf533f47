// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/evolution.h"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <set>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/value/convert.h"
#include "base/value/value_text.h"
#include "storage/schema/catalog.h"
#include "storage/schema/named_rules.h"
#include "storage/schema/named_syntax.h"
#include "storage/schema/printer.h"
#include "storage/schema/vector_models.h"

namespace braid::schema {
namespace {

template <class Item, class... Rules>
Pairing pair_up(const std::vector<Item>& earlier, const std::vector<Item>& later,
                const Rules&... rules) {
  Pairing pairing(later.size());
  std::set<std::size_t> unpaired;
  for (std::size_t j = 0; j < earlier.size(); ++j) unpaired.insert(unpaired.end(), j);
  const auto apply = [&](const auto& corresponds) {
    for (std::size_t i = 0; i < later.size() && !unpaired.empty(); ++i) {
      // Counterparts usually have the same index, so the search starts there.
      auto at = unpaired.lower_bound(i % earlier.size());
      for (std::size_t step = 0; !pairing[i] && step < unpaired.size(); ++step, ++at) {
        if (at == unpaired.end()) at = unpaired.begin();
        if (!corresponds(earlier[*at], later[i])) continue;
        pairing[i] = *at;
        unpaired.erase(at);
        break;
      }
    }
  };
  (apply(rules), ...);
  return pairing;
}

template <class Named>
bool is_renamed(const Named& first, const Named& second) {
  return first.name == second.notes.rename_from || second.name == first.notes.rename_from;
}

bool stores_alike(const Property& first, const Property& second) {
  return columnar::is_readable_as(first.type, second.type) ||
         columnar::is_readable_as(second.type, first.type);
}

bool is_either_wider(const Property& first, const Property& second) {
  return columnar::is_widening(first.type, second.type) ||
         columnar::is_widening(second.type, first.type);
}

/// In an id, a date is a number, and a float prints differently at another width.
bool keeps_key_text(const columnar::PropertyType& from, const columnar::PropertyType& to) {
  using enum columnar::ScalarKind;
  if (!columnar::is_widening(from, to)) return false;
  if (from.kind == to.kind) return true;
  return (columnar::is_integer(from.kind) || from.kind == boolean) &&
         (columnar::is_integer(to.kind) || to.kind == string);
}

/// Whether `renamed` has a @rename_from that names `original`, and `origin` has not applied it yet.
bool is_newly_renamed(const RecordType& origin, const Property& original, const Property& renamed) {
  return renamed.notes.rename_from == original.name &&
         previous_property(origin, renamed) == &original;
}

std::string annotation_with(std::string name, const std::string& text,
                            std::vector<NamedArgument> named = {}) {
  Annotation annotation;
  annotation.name.text = std::move(name);
  annotation.argument = Literal(text);
  annotation.named_arguments = std::move(named);
  return print(annotation);
}

SignedNumber signed_number(const RangeLimit& limit, columnar::ScalarKind kind) {
  if (const auto* const whole = std::get_if<std::uint64_t>(&limit)) return {false, *whole};
  if (const auto* const whole = std::get_if<std::int64_t>(&limit)) {
    const auto bits = static_cast<std::uint64_t>(*whole);
    return {*whole < 0, *whole < 0 ? 0 - bits : bits};
  }
  double number = std::get<double>(limit);
  if (kind == columnar::ScalarKind::f32) {  // 4.1 instead of 4.099999904632568
    const std::string text = columnar::float_text(static_cast<float>(number));
    std::from_chars(text.data(), text.data() + text.size(), number);
  }
  return {number < 0, std::abs(number)};
}

/// Whether `wide` admits every value that `narrow` admits. Null is no limit.
bool covers(const Range* wide, const Range* narrow) {
  if (wide == nullptr || narrow == nullptr) return wide == nullptr;
  const auto is_comparable = [](const auto& a, const auto& b) {
    return b && a->index() == b->index();
  };
  return (!wide->low || (is_comparable(wide->low, narrow->low) && wide->low <= narrow->low)) &&
         (!wide->high || (is_comparable(wide->high, narrow->high) && wide->high >= narrow->high));
}

bool admits_all(const columnar::PropertyType& later, const columnar::PropertyType& earlier) {
  const bool has_members = later.shape != columnar::Shape::enumeration ||
                           (earlier.shape == later.shape &&
                            std::ranges::includes(later.enum_values, earlier.enum_values));
  return has_members && (later.nullable || !earlier.nullable);
}

/// Lists the changes of one type that exists in both schemas.
class TypeComparison {
 public:
  using Kind = SchemaChange::Kind;

  TypeComparison(TypeRef earlier, TypeRef later, std::vector<SchemaChange>& out)
      : earlier_(earlier),
        later_(later),
        out_(out),
        pairing_(pair_properties(*earlier.record, *later.record)),
        later_names_(earlier->properties.size()) {
    for (std::size_t i = 0; i < pairing_.size(); ++i) {
      if (pairing_[i]) later_names_[*pairing_[i]] = later->properties[i].name;
    }
  }

  void add(Kind kind, const std::string& property, std::string before, std::string after) {
    if (before == after) return;
    SchemaChange change{kind,     later_->name,      later_.is_edge,
                        property, std::move(before), std::move(after)};
    const bool may_repeat = later_.is_edge && later_.edge()->table_count > 1;
    if (!may_repeat || std::ranges::count(out_, change) == 0) out_.push_back(std::move(change));
  }

  void run() {
    add(Kind::kRename, {}, earlier_->name, later_->name);
    compare({}, annotations_of(earlier_->notes), annotations_of(later_->notes), false);
    for (std::size_t i = 0; i < later_names_.size(); ++i) {
      const Property& property = earlier_->properties[i];
      if (later_names_[i].empty()) add(Kind::kDrop, property.name, declaration(earlier_, i), {});
    }
    for (std::size_t i = 0; i < pairing_.size(); ++i) {
      if (pairing_[i]) {
        compare_property(*pairing_[i], i);
      } else {
        add(Kind::kAdd, later_->properties[i].name, {}, declaration(later_, i));
      }
    }
    compare({}, tuples(earlier_, true), tuples(later_, false), false);
    if (later_.is_edge) {
      const Cardinality& before = earlier_.edge()->cardinality;
      const Cardinality& after = later_.edge()->cardinality;
      const bool is_wider =
          after.min <= before.min && (!after.max || (before.max && after.max >= before.max));
      add(is_wider ? Kind::kRelax : Kind::kTighten, {}, cardinality_text(before),
          cardinality_text(after));
    } else {
      add(Kind::kAlter, {}, interfaces(earlier_), interfaces(later_));
    }
  }

 private:
  static std::string declaration(TypeRef type, std::size_t property) {
    std::string text = to_string(type->properties[property].type);
    for (const auto& [key, annotation] : annotations_of(*type.record, property))
      text += " " + annotation;
    return text;
  }

  static std::string interfaces(TypeRef type) {
    const std::vector<std::string>& names = type.node()->interfaces;
    return names.empty() ? "" : fmt::format("implements {}", fmt::join(names, ", "));
  }

  std::string member_name(TypeRef type, const Member& member, bool is_earlier) const {
    if (member.kind != Member::Kind::property) {
      const std::string name = member.kind == Member::Kind::source ? "src" : "dst";
      return earlier_->property_index(name) || later_->property_index(name) ? "@" + name : name;
    }
    const bool is_kept = is_earlier && !later_names_[member.property].empty();
    return is_kept ? later_names_[member.property] : type->properties[member.property].name;
  }

  /// Under the later names of their members, so that a rename does not show as a change.
  Annotations tuples(TypeRef type, bool is_earlier) const {
    Annotations out;
    const auto uniques = own_uniques(*type.record);
    for (const auto& [name, list] :
         {std::pair("unique", std::span(uniques)), std::pair("index", own_indexes(*type.record))}) {
      for (const std::vector<Member>& tuple : list) {
        std::vector<std::string> names;
        for (const Member& member : tuple) names.push_back(member_name(type, member, is_earlier));
        const std::string text = fmt::format("@{}({})", name, fmt::join(names, ", "));
        out[fmt::format("{} {}", name, text)] = text;
      }
    }
    return out;
  }

  Annotations with_embed(TypeRef type, std::size_t property, bool is_earlier) const {
    Annotations out = annotations_of(*type.record, property);
    const Embed* const embed = type.is_edge ? nullptr : type.node()->embed_of(property);
    if (embed != nullptr && embed->index == nullptr)
      out["embed"] = embed_text(member_name(type, embed->text(), is_earlier),
                                embed->declared_model(), embed->is_given);
    return out;
  }

  void compare_property(std::size_t earlier, std::size_t later) {
    const Property& before = earlier_->properties[earlier];
    const Property& after = later_->properties[later];
    add(Kind::kRename, after.name, before.name, after.name);
    const bool is_wider =
        columnar::is_widening(before.type, after.type) && admits_all(after.type, before.type);
    add(is_wider ? Kind::kRelax : Kind::kTighten, after.name, to_string(before.type),
        to_string(after.type));
    compare(after.name, with_embed(earlier_, earlier, true), with_embed(later_, later, false),
            covers(later_->range_of(later), earlier_->range_of(earlier)));
  }

  void compare(const std::string& property, Annotations before, Annotations after,
               bool is_range_wider) {
    std::set<std::string> keys;
    for (const auto& [key, text] : before) keys.insert(key);
    for (const auto& [key, text] : after) keys.insert(key);
    keys.erase("rename_from");
    for (const std::string& key : keys) {
      Kind kind = Kind::kAlter;
      if (key == "range") kind = is_range_wider ? Kind::kRelax : Kind::kTighten;
      if (key.starts_with("check ") || key.starts_with("unique ")) {
        kind = after.contains(key) ? Kind::kTighten : Kind::kRelax;
      }
      add(kind, property, before[key], after[key]);
    }
  }

  TypeRef earlier_;
  TypeRef later_;
  std::vector<SchemaChange>& out_;
  Pairing pairing_;
  /// By property of the earlier type; empty if it was dropped.
  std::vector<std::string> later_names_;
};

std::string endpoints_text(const Schema& schema, const EdgeType& edge) {
  return schema.from_type(edge).name + " -> " + schema.to_type(edge).name;
}

std::vector<TypeRef> without_edges(std::vector<TypeRef> types) {
  std::erase_if(types, [](TypeRef type) { return type.is_edge; });
  return types;
}

std::string heading_text(const Schema& schema, TypeRef type) {
  if (!type.is_edge) return "node " + type->name;
  return fmt::format("edge {}: {}", type->name, endpoints_text(schema, *type.edge()));
}

void list_named_changes(const Schema& earlier, const Schema& later,
                        std::vector<SchemaChange>& out) {
  using Kind = SchemaChange::Kind;
  const auto difference = earlier.document().named.difference_to(later.document().named);
  for (const std::size_t position : difference.erased) {
    const NamedDeclaration& was = earlier.document().named[position];
    if (later.named(was.name) != nullptr) continue;
    out.push_back({was.restricts_rows() ? Kind::kRelax : Kind::kAlter,
                   subject_of(was),
                   was.is_edge,
                   {},
                   print(was),
                   {}});
  }
  for (std::size_t i = difference.kept; i < later.document().named.size(); ++i) {
    const NamedDeclaration& is = later.document().named[i];
    const NamedDeclaration* const was = earlier.named(is.name);
    if (was != nullptr && without_record(*was) == without_record(is)) continue;
    const Kind otherwise = was != nullptr && was->restricts_rows() ? Kind::kRelax : Kind::kAlter;
    out.push_back({is.restricts_rows() ? Kind::kTighten : otherwise,
                   subject_of(is),
                   is.is_edge,
                   {},
                   was != nullptr ? print(*was) : "",
                   print(is)});
  }
}

}  // namespace

std::vector<TypeRef> types_of(const Schema& schema) {
  std::vector<TypeRef> types;
  for (const NodeType& type : schema.node_types()) types.push_back({&type, false});
  for (const EdgeType& type : schema.edge_types()) types.push_back({&type, true});
  return types;
}

Pairing pair_types(const std::vector<TypeRef>& earlier, const std::vector<TypeRef>& later) {
  std::optional<Pairing> nodes;
  const auto joins_same_pair = [&](const EdgeType& a, const EdgeType& b) {
    if (a.table_count == 1 && b.table_count == 1) return true;  // its endpoints may change
    if (!nodes) nodes = pair_types(without_edges(earlier), without_edges(later));
    return (*nodes)[b.from] == a.from && (*nodes)[b.to] == a.to;
  };
  const auto is_alike = [&](TypeRef a, TypeRef b) {
    return a.is_edge == b.is_edge && a->is_schemaless == b->is_schemaless &&
           (!a.is_edge || joins_same_pair(*a.edge(), *b.edge())) &&
           (has_same_key(*a.record, *b.record) || has_same_key(*b.record, *a.record));
  };
  return pair_up(
      earlier, later, [](TypeRef a, TypeRef b) { return a->id == b->id; },
      [&](TypeRef a, TypeRef b) { return a->name == b->name && is_alike(a, b); },
      [&](TypeRef a, TypeRef b) { return is_renamed(*a.record, *b.record) && is_alike(a, b); });
}

Pairing pair_properties(const RecordType& earlier, const RecordType& later) {
  return pair_up(
      earlier.properties, later.properties,
      [](const Property& a, const Property& b) { return a.id == b.id; },
      // It has lost its id, and another property may have taken its name.
      [&](const Property& a, const Property& b) {
        return (is_newly_renamed(earlier, a, b) || is_newly_renamed(later, b, a)) &&
               !stores_alike(a, b) && is_either_wider(a, b);
      },
      [](const Property& a, const Property& b) {
        return a.name == b.name && is_either_wider(a, b);
      },
      [](const Property& a, const Property& b) { return is_renamed(a, b) && stores_alike(a, b); });
}

bool has_same_key(const RecordType& earlier, const RecordType& later) {
  const Pairing pairing = pair_properties(earlier, later);
  return std::ranges::equal(earlier.key, later.key, [&](const Member& a, const Member& b) {
    if (a.kind != Member::Kind::property || b.kind != a.kind) return a.kind == b.kind;
    return pairing[b.property] == a.property &&
           keeps_key_text(earlier.properties[a.property].type, later.properties[b.property].type);
  });
}

bool can_widen(const columnar::PropertyType& from, const columnar::PropertyType& to) {
  columnar::PropertyType optional = to;
  optional.nullable = true;
  return columnar::is_widening(from, to) && admits_all(optional, from);
}

bool can_widen_key(const columnar::PropertyType& from, const columnar::PropertyType& to) {
  return can_widen(from, to) && keeps_key_text(from, to);
}

Annotations annotations_of(const Notes& notes) {
  Annotations out;
  for (const auto& [name, text] :
       {std::pair("description", &notes.description), std::pair("instruction", &notes.instruction),
        std::pair("rename_from", &notes.rename_from)}) {
    if (!text->empty()) out[name] = annotation_with(name, *text);
  }
  for (const Annotation& annotation : notes.unknown_annotations) {
    const std::string text = print(annotation);
    out["other " + text] = text;
  }
  return out;
}

Annotations annotations_of(const RecordType& type, std::size_t property) {
  Annotations out = annotations_of(type.properties[property].notes);
  if (const std::string& text = type.properties[property].default_text; !text.empty())
    out["="] = "= " + text;
  if (const Range* const range = type.range_of(property)) {
    const columnar::ScalarKind kind = type.properties[property].type.kind;
    Annotation annotation;
    annotation.name.text = "range";
    Bound& bound = annotation.bound.emplace();
    if (range->low) bound.low = signed_number(*range->low, kind);
    if (range->high) bound.high = signed_number(*range->high, kind);
    out["range"] = print(annotation);
  }
  for (const Check& check : type.checks) {
    const std::string pattern(check.pattern.text());
    if (check.property == property) out["check " + pattern] = annotation_with("check", pattern);
  }
  return out;
}

std::string embed_text(const std::string& source, const std::string& model, bool is_given) {
  std::vector<NamedArgument> named;
  if (!model.empty()) named.push_back({{"model", {}}, model, {}});
  if (is_given) named.push_back({{"given", {}}, true, {}});
  return annotation_with("embed", source, std::move(named));
}

std::string cardinality_text(const Cardinality& cardinality) {
  if (!cardinality.limits()) return {};
  return fmt::format("@card({}..{})", cardinality.min,
                     cardinality.max ? std::to_string(*cardinality.max) : "");
}

std::vector<SchemaChange> list_changes(const Schema& earlier, const Schema& later) {
  using Kind = SchemaChange::Kind;
  std::vector<SchemaChange> out;
  if (earlier.shares_types_with(later)) {
    list_named_changes(earlier, later, out);
    return out;
  }
  const std::vector<TypeRef> before = types_of(earlier);
  const std::vector<TypeRef> after = types_of(later);
  const Pairing pairing = pair_types(before, after);
  for (std::size_t i = 0; i < before.size(); ++i) {
    if (std::ranges::find(pairing, std::optional(i)) != pairing.end()) continue;
    out.push_back({Kind::kDrop,
                   before[i]->name,
                   before[i].is_edge,
                   {},
                   heading_text(earlier, before[i]),
                   {}});
  }
  for (std::size_t i = 0; i < after.size(); ++i) {
    if (!pairing[i]) {
      out.push_back(
          {Kind::kAdd, after[i]->name, after[i].is_edge, {}, {}, heading_text(later, after[i])});
      continue;
    }
    TypeComparison comparison(before[*pairing[i]], after[i], out);
    comparison.run();
    const EdgeType* const was = before[*pairing[i]].edge();
    const EdgeType* const is = after[i].edge();
    // Node types come first in both lists, so an endpoint's index is its index there.
    if (is != nullptr && (pairing[is->from] != was->from || pairing[is->to] != was->to)) {
      comparison.add(Kind::kTighten, {}, endpoints_text(earlier, *was), endpoints_text(later, *is));
    }
  }
  list_named_changes(earlier, later, out);
  return out;
}

}  // namespace braid::schema
