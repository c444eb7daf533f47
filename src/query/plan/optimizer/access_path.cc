// SPDX-License-Identifier: Apache-2.0
#include "query/plan/optimizer/access_path.h"

#include <cmath>

#include "query/plan/optimizer/estimates.h"
#include "query/plan/optimizer/label_estimates.h"
#include "query/plan/ranking.h"

namespace braid::optimizer {
namespace {

using algebra::IndexLookup;
using Kind = Expression::Kind;
using Names = std::vector<std::string>;

// Not valid UTF-8, so no property has these names.
constexpr const char* kRowIdField = "\xff";
constexpr const char* kElementIdField = "\xfe";
constexpr const char* kIntegerIdField = "\xfd";
/// A scan is faster than an index that finds more than this part of a table.
constexpr double kIndexedFractionMax = 0.3;
/// A label with more rows is scanned in its bitmap, for which the table must be numbered.
constexpr double kLookedUpLabelRowsMax = 256;
/// For a range in an automatic index. Its entries include those of other labels.
constexpr double kRowsScannedPerEntry = 50;
/// A label with fewer rows is sorted in the time that opening an index takes.
constexpr double kOrderedLabelRowsMin = 8192;
constexpr double kAssumedListSize = 8;

struct Bound {
  const Expression* value = nullptr;
  std::size_t condition = 0;
};

/// What the conditions say of one property.
struct Restriction {
  Bound equal, one_of, low, high, prefix;
  bool is_not_null = false;
};

struct Candidate {
  IndexLookup lookup;
  double rows = 0;
  std::vector<std::size_t> conditions = {};
  bool is_literal = true;
  bool is_correlated = false;
};

class AccessChooser {
 public:
  AccessChooser(Slot slot, const Pattern& pattern, const Scope& scope, const WantedOrder* order,
                const Context& context)
      : slot_(slot), pattern_(pattern), scope_(scope), order_(order), context_(context) {
    for (const std::size_t position : pattern.conditions_of.at(slot)) {
      const Condition& condition = pattern.conditions[position];
      if (condition.placement != Condition::Placement::last) note(condition.expression, position);
    }
    if (const auto node = pattern.nodes.find(slot); node != pattern.nodes.end()) {
      labels_ = node->second.required_labels;
      return;
    }
    for (const PatternEdge& edge : pattern.edges) {
      if (edge.pattern.slot == slot) labels_ = edge.required_types;
    }
  }

  double rows_of(TableId table) const { return rows_passing(table, labels_, context_); }

  std::optional<Candidate> best(TableId table) {
    table_ = table;
    table_rows_ = rows_of(table);
    best_.reset();
    consider_identity(IndexLookup::By::id, {kRowIdField});
    consider_identity(IndexLookup::By::element_id, {kElementIdField});
    const schema::RecordType* type = context_.schema.node_type(table);
    if (type == nullptr) type = context_.schema.edge_type(table);
    if (type->is_keyed()) consider_identity(IndexLookup::By::key, names_of(type->key, *type));
    if (!best_) consider_identity(IndexLookup::By::integer_id, {kIntegerIdField});
    if (best_) return best_;
    if (context_.schema.is_schemaless()) {
      consider_automatic_indexes(*type);
      if (best_) best_->lookup.labels = labels_;
      if (best_ && labels_.size() == 1 && !labels_[0].empty()) best_->lookup.label = labels_[0][0];
      consider_searches(*type);
      return best_;
    }
    for (const Names& index : context_.statistics.indexes(*type)) {
      const bool is_unique =
          std::any_of(type->uniques.begin(), type->uniques.end(),
                      [&](const auto& members) { return names_of(members, *type) == index; });
      consider_index(index, is_unique);
    }
    consider_searches(*type);
    return best_;
  }

 private:
  /// Empty if a member is the end of an edge.
  static Names names_of(const std::vector<schema::Member>& members,
                        const schema::RecordType& type) {
    Names out;
    for (const schema::Member& member : members) {
      if (member.kind != schema::Member::Kind::property) return {};
      out.push_back(type.properties[member.property].name);
    }
    return out;
  }

  Restriction* restriction_of(const Expression& field) {
    if (field.operands.size() != 1) return nullptr;
    if (field.operands[0].kind != Kind::slot || field.operands[0].slot != slot_) return nullptr;
    if (field.kind == Kind::row_id) return &restrictions_[kRowIdField];
    if (field.kind == Kind::element_id) return &restrictions_[kElementIdField];
    if (field.kind == Kind::integer_id) return &restrictions_[kIntegerIdField];
    return field.kind == Kind::property ? &restrictions_[field.names[0]] : nullptr;
  }

  bool is_known(const Expression& value) const {
    const SlotSet slots = algebra::slots_of(value);
    return std::none_of(slots.begin(), slots.end(), [&](Slot slot) {
      return pattern_.conditions_of.contains(slot) && !scope_.has(slot);
    });
  }

  void note(const Expression& condition, std::size_t position) {
    using datum::Comparison;
    const Kind kind = condition.kind;
    if (kind == Kind::text_match) text_matches_.push_back({&condition, position});
    if (kind == Kind::negation && condition.operands[0].kind == Kind::is_null) {
      Restriction* const restriction = restriction_of(condition.operands[0].operands[0]);
      if (restriction != nullptr) restriction->is_not_null = true;
    }
    if (kind != Kind::compare && kind != Kind::in_list && kind != Kind::starts_with) return;
    for (std::size_t side = 0; side < (kind == Kind::compare ? 2U : 1U); ++side) {
      Restriction* const restriction = restriction_of(condition.operands[side]);
      const Bound bound{&condition.operands[1 - side], position};
      if (restriction == nullptr || !is_known(*bound.value)) continue;
      restriction->is_not_null = true;
      if (kind != Kind::compare) {
        (kind == Kind::in_list ? restriction->one_of : restriction->prefix) = bound;
      } else if (condition.comparison == Comparison::equal) {
        restriction->equal = bound;
      } else if (condition.comparison != Comparison::not_equal) {
        const bool is_less = condition.comparison <= Comparison::less_equal;
        (is_less == (side == 0) ? restriction->high : restriction->low) = bound;
      }
    }
  }

  static Expression use(const Bound& bound, Candidate& candidate) {
    candidate.conditions.push_back(bound.condition);
    candidate.is_literal = candidate.is_literal && bound.value->kind == Kind::literal;
    candidate.is_correlated = candidate.is_correlated || !algebra::slots_of(*bound.value).empty();
    return *bound.value;
  }

  /// A lookup with the leading equalities, and a list for the next property if there is one.
  Candidate by_equality(IndexLookup::By by, const Names& properties) {
    Candidate out{{.slot = slot_, .table = table_, .by = by, .properties = properties}};
    for (const std::string& property : properties) {
      const Restriction& restriction = restrictions_[property];
      if (restriction.equal.value == nullptr) {
        if (restriction.one_of.value != nullptr) out.lookup.one_of = use(restriction.one_of, out);
        break;
      }
      out.lookup.equal.push_back(use(restriction.equal, out));
    }
    out.rows = 1;
    if (!out.lookup.one_of) return out;
    const auto size = Estimator(context_, scope_).list_size(*out.lookup.one_of);
    out.rows = std::max(size.value_or(kAssumedListSize), 2.0);
    return out;
  }

  void consider_identity(IndexLookup::By by, const Names& properties) {
    Candidate candidate = by_equality(by, properties);
    if (properties.empty() || candidate.conditions.size() < properties.size()) return;
    if (by != IndexLookup::By::key) candidate.lookup.properties.clear();
    offer(std::move(candidate));
  }

  void add_range(Candidate& candidate) {
    IndexLookup& lookup = candidate.lookup;
    const std::string& property = lookup.properties[lookup.equal.size()];
    const Restriction& next = restrictions_[property];
    if (next.prefix.value != nullptr) {
      lookup.prefix = use(next.prefix, candidate);
    } else {
      if (next.low.value != nullptr) lookup.low = use(next.low, candidate);
      if (next.high.value != nullptr) lookup.high = use(next.high, candidate);
    }
    candidate.rows *=
        (lookup.prefix ? 0.05 : 1) * (lookup.low ? 0.25 : 1) * (lookup.high ? 0.25 : 1);
    // An automatic index has no entry for a row without the property.
    const bool has_all_rows = next.is_not_null || !context_.schema.is_schemaless();
    if (order_ != nullptr && !order_->ranking && order_->property == property && has_all_rows)
      set_order(lookup);
  }

  void set_order(IndexLookup& lookup) const {
    lookup.is_ordered = true;
    lookup.descending = order_->descending;
    lookup.nulls_first = order_->nulls_first;
  }

  double rows_per_value(std::span<const std::string> properties) const {
    double rows = table_rows_;
    for (const std::string& property : properties) {
      const std::optional<Distribution> values =
          labels_.empty() ? context_.statistics.values(table_, property)
                          : values_passing(table_, labels_, property, context_);
      if (!values)
        return std::pow(table_rows_, 1.0 / static_cast<double>(1 + 3 * properties.size()));
      rows *= (1 - values->null_fraction) / values->distinct;
    }
    return rows < 1.001 ? 1 : rows;
  }

  void consider_index(const Names& properties, bool is_unique) {
    Candidate candidate = by_equality(IndexLookup::By::properties, properties);
    const IndexLookup& lookup = candidate.lookup;
    const std::size_t fixed = candidate.conditions.size();
    if (!is_unique || fixed < properties.size()) {
      candidate.rows *= rows_per_value(std::span(properties).first(fixed));
    }
    candidate.rows = std::min(candidate.rows, table_rows_);
    if (!lookup.one_of && fixed < properties.size()) add_range(candidate);
    if (candidate.conditions.empty() && !lookup.is_ordered) return;
    if (candidate.is_literal && !lookup.one_of && !candidate.conditions.empty() &&
        context_.statistics.has_counts()) {
      const double found = context_.statistics.rows_found(lookup);
      if (!labels_.empty() && fixed == 0 && !lookup.is_ordered && found > kLookedUpLabelRowsMax &&
          found * kRowsScannedPerEntry > table_rows_)
        return;
      // A few more entries than expected probably belong to other labels.
      const bool is_shared = !labels_.empty() && fixed > 0 && found <= 8 * candidate.rows;
      candidate.rows =
          labels_.empty() ? found : std::min(found, is_shared ? candidate.rows : table_rows_);
    }
    // An ordered read passes over the entries of other labels too.
    if (lookup.is_ordered && !labels_.empty() &&
        table_rows_ * table_rows_ < kRowsScannedPerEntry * context_.statistics.rows(table_))
      return;
    const bool is_selective = candidate.rows <= table_rows_ * kIndexedFractionMax;
    if (is_selective || lookup.is_ordered || fixed > 0) offer(std::move(candidate));
  }

  /// Nothing unless it searches this variable, with arguments that are already known.
  std::optional<Candidate> by_search(IndexLookup::By by, const Expression& search) const {
    const Expression& element = search.operands[0];
    if (element.kind != Kind::slot || element.slot != slot_ || algebra::is_volatile(search))
      return std::nullopt;
    Candidate out{{.slot = slot_, .table = table_, .by = by, .properties = search.names}};
    if (Names& names = out.lookup.properties; names.size() > 1) {
      out.lookup.label = names[1];
      names.erase(names.begin() + 1);
    }
    out.lookup.equal.assign(search.operands.begin() + 1, search.operands.end());
    for (const Expression& argument : out.lookup.equal) {
      for (const Slot slot : algebra::slots_of(argument)) {
        if (!scope_.has(slot)) return std::nullopt;
        out.is_correlated = true;
      }
    }
    return out;
  }

  void consider_searches(const schema::RecordType& type) {
    const Expression* const ranking = order_ == nullptr ? nullptr : order_->ranking;
    for (const Bound& match : text_matches_) {
      std::optional<Candidate> found = by_search(IndexLookup::By::text, *match.value);
      if (!found) continue;
      found->conditions = {match.condition};
      found->rows = table_rows_ * pattern_.conditions[match.condition].selectivity;
      found->lookup.is_ordered =
          ranking != nullptr && algebra::is_same_search(*ranking, *match.value);
      offer(*std::move(found));
    }
    if (ranking == nullptr || ranking->kind != Kind::vector_distance) return;
    std::optional<Candidate> found = by_search(IndexLookup::By::vector, *ranking);
    if (!found || (!type.is_schemaless && type.property(ranking->names[0]) == nullptr)) return;
    // Comparing the few nodes of a rare label is exact, and reads no others.
    if (best_ && best_->lookup.by == IndexLookup::By::label && context_.statistics.has_counts())
      return;
    found->rows = table_rows_;
    found->lookup.is_ordered = true;
    offer(*std::move(found));
  }

  /// The runtime knows the values, and so chooses which of these indexes to read.
  void add_other_equalities(Candidate& candidate) const {
    IndexLookup& lookup = candidate.lookup;
    for (const auto& [property, restriction] : restrictions_) {
      if (restriction.equal.value == nullptr || property == lookup.properties.front()) continue;
      lookup.properties.push_back(property);
      lookup.equal.push_back(use(restriction.equal, candidate));
    }
  }

  bool has_unique_constraint(const schema::RecordType& type, const std::string& property) const {
    return labels_.size() == 1 && std::ranges::any_of(type.uniques, [&](const auto& members) {
             return members.size() == 2 && contains(labels_[0], members[0].name) &&
                    members[1].name == property;
           });
  }

  void consider_automatic_indexes(const schema::RecordType& type) {
    for (const auto& [property, restriction] : restrictions_) {
      if (property != kRowIdField && property != kElementIdField && property != kIntegerIdField)
        consider_index({property}, has_unique_constraint(type, property));
    }
    if (best_ && !best_->lookup.equal.empty()) add_other_equalities(*best_);
    // A statement can add nodes to a label that is rare now, so a known value is the safer choice.
    if (!pattern_.nodes.contains(slot_) || (best_ && !best_->is_literal && is_point(*best_)))
      return;
    if (labels_.size() != 1 || labels_[0].empty()) return;
    const bool is_rare =
        table_rows_ <=
        std::min(kLookedUpLabelRowsMax, context_.statistics.rows(table_) * kIndexedFractionMax);
    const bool is_ordered = !is_rare && is_order_of_label_cheaper();
    if (!is_rare && !is_ordered && context_.statistics.has_counts()) return;
    Candidate candidate{{.slot = slot_, .table = table_, .by = IndexLookup::By::label},
                        table_rows_};
    candidate.lookup.equal.push_back(algebra::literal(datum::Datum::string(labels_[0][0])));
    if (is_ordered) {
      candidate.lookup.properties = {order_->property};
      set_order(candidate.lookup);
    }
    offer(std::move(candidate));
  }

  /// Whether the result needs few entries of the index. It needs many if a condition rejects rows,
  /// if values tie, or if other labels share the property. A node without a value costs a scan.
  bool is_order_of_label_cheaper() const {
    if (order_ == nullptr || order_->ranking != nullptr || !pattern_.conditions.empty() ||
        !pattern_.edges.empty() || table_rows_ < kOrderedLabelRowsMin ||
        order_->rows * kRowsScannedPerEntry > table_rows_)
      return false;
    const auto values = values_passing(table_, labels_, order_->property, context_);
    if (!values || values->null_fraction > 0 || values->distinct < kRowsScannedPerEntry)
      return false;
    const IndexLookup all{
        .table = table_, .by = IndexLookup::By::properties, .properties = {order_->property}};
    return context_.statistics.rows_found(all) < 1.125 * table_rows_;
  }

  static bool is_point(const Candidate& candidate) {
    return !candidate.lookup.equal.empty() || candidate.lookup.one_of;
  }

  void offer(Candidate candidate) {
    // A limit lets an ordered read stop after a small part of its rows.
    const auto cost = [](const Candidate& each) {
      return each.lookup.is_ordered ? std::sqrt(each.rows) : each.rows;
    };
    if (!best_ || cost(candidate) < cost(*best_)) best_ = std::move(candidate);
  }

  const Slot slot_;
  const Pattern& pattern_;
  const Scope& scope_;
  const WantedOrder* const order_;
  const Context& context_;
  std::map<std::string, Restriction> restrictions_;
  std::vector<Bound> text_matches_;
  algebra::LabelTest labels_;
  TableId table_;
  /// Those that pass `labels_`.
  double table_rows_ = 0;
  std::optional<Candidate> best_;
};

}  // namespace

AccessPath choose_access(Slot slot, const Tables& tables, const Pattern& pattern,
                         const Scope& scope, const WantedOrder* order, const Context& context) {
  const bool can_be_ordered = order != nullptr && order->slot == slot && tables.size() == 1;
  AccessChooser chooser(slot, pattern, scope, can_be_ordered ? order : nullptr, context);
  AccessPath path{slot};
  for (const TableId table : tables) {
    std::optional<Candidate> found = context.switches.use_keys ? chooser.best(table) : std::nullopt;
    if (!found) {
      path.scanned.push_back(table);
      path.rows += chooser.rows_of(table);
      continue;
    }
    path.lookups.push_back(std::move(found->lookup));
    path.rows += found->rows;
    path.conditions = std::move(found->conditions);
    path.is_correlated = path.is_correlated || found->is_correlated;
  }
  if (!path.scanned.empty()) path.conditions.clear();
  return path;
}

Operator to_operator(AccessPath path, const Context& context) {
  if (path.lookups.empty()) return {algebra::Scan{path.slot, std::move(path.scanned)}};
  if (path.lookups.size() == 1 && path.scanned.empty()) return {std::move(path.lookups.front())};
  algebra::Union all{{}, {path.slot}};
  const auto add = [&](auto access) {
    access.slot = context.statement.add_slot(context.statement.slot_names[path.slot]);
    all.branches.push_back({{}, {access.slot}});
    all.branches.back().relation.push_back({std::move(access)});
  };
  for (IndexLookup& lookup : path.lookups) add(std::move(lookup));
  if (!path.scanned.empty()) add(algebra::Scan{0, std::move(path.scanned)});
  return {std::move(all)};
}

}  // namespace braid::optimizer
