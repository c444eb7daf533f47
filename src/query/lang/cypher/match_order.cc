// SPDX-License-Identifier: Apache-2.0
// MATCH returns its rows in an order that follows from how the graph is stored. Where that order
// could decide what a statement writes, the matches of each row are sorted by their element ids:
// before several values for one property, before collect(), and before a MERGE, FOREACH or CALL
// whose runs can see each other. Other writes are left as they are.

#include <algorithm>
#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "query/lang/cypher/lowerer.h"
#include "query/lang/cypher/own_writes.h"
#include "query/lang/cypher/schema_names.h"
#include "query/plan/external_calls.h"

namespace braid::cypher {
namespace {

using algebra::as;
using algebra::Expression;
using algebra::is;
using algebra::Operator;
using algebra::Relation;
using algebra::Slot;

/// Null unless it is a Match or a DynamicMatch.
const algebra::Match* pattern_in(const Operator& op) {
  const auto* const dynamic = as<algebra::DynamicMatch>(op);
  return as<algebra::Match>(dynamic == nullptr ? op : dynamic->incomplete.front());
}

/// Finds the writes whose result can depend on the order of the matches before them.
class OrderAnalysis {
 public:
  explicit OrderAnalysis(const algebra::SlotSet& plain) : plain_(plain) {}

  /// Returns whether the relation has such a write.
  bool analyse(const Relation& relation) {
    bool has_any = false;
    for (const Operator& op : relation) {
      if (!depends_on_order(op) || all_ == 0) continue;
      found_.insert(&op);
      has_any = true;
    }
    return has_any;
  }
  bool is_found(const Operator& op) const { return found_.contains(&op); }

 private:
  /// A set of the nodes and edges of MATCH patterns. The last bit stands for all after the 63rd.
  using Matched = std::uint64_t;
  static constexpr Matched kLastBit = Matched{1} << 63U;
  struct Facts {
    /// Rows that agree in these have the same value.
    Matched depends_on = 0;
    /// Rows with the same value agree in these.
    Matched determines = 0;
  };

  Facts facts_of(Slot slot) const {
    const auto found = facts_.find(slot);
    return found == facts_.end() ? Facts{} : found->second;
  }
  Facts facts_of(const Expression& value) const {
    if (value.kind == Expression::Kind::slot) return facts_of(value.slot);
    return {inputs_of(algebra::slots_of(value))};
  }
  Matched inputs_of(const algebra::SlotSet& slots) const {
    Matched out = 0;
    for (const Slot slot : slots) out |= facts_of(slot).depends_on;
    return out;
  }

  void note_match(const algebra::Match& match) {
    const auto add = [this](Slot slot, Matched ends) {
      const Matched bit = (all_ & kLastBit) != 0 ? kLastBit : all_ + 1;
      if (facts_.try_emplace(slot, Facts{bit, (bit | ends) & ~kLastBit}).second) all_ |= bit;
    };
    for (const algebra::NodePattern& node : match.nodes) add(node.slot, 0);
    for (const algebra::EdgePattern& edge : match.edges) {
      const bool has_fixed_ends =
          edge.traversal == algebra::Traversal::edge && edge.direction != algebra::Direction::both;
      add(edge.slot,
          has_fixed_ends ? facts_of(edge.from).determines | facts_of(edge.to).determines : 0);
    }
  }

  bool depends_on_order(const Operator& op) {
    // A retry must form the same batches.
    if (algebra::is_external(op, algebra::External::batches_begin)) return true;
    if (const auto* const update = as<algebra::Update>(op)) return has_rival_values(*update);
    if (const auto* const merge = as<algebra::Merge>(op)) return has_rival_runs(*merge);
    if (const auto* const match = pattern_in(op)) {
      note_match(*match);
    } else if (const auto* const project = as<algebra::Project>(op)) {
      for (const algebra::Binding& each : project->bindings)
        facts_[each.slot] = facts_of(each.value);
    } else if (const auto* const aggregate = as<algebra::Aggregate>(op)) {
      Matched keys = 0;
      for (const algebra::Binding& key : aggregate->keys) {
        facts_[key.slot] = facts_of(key.value);
        keys |= facts_[key.slot].depends_on;
      }
      for (const algebra::Aggregate::Call& call : aggregate->calls) facts_[call.slot] = {keys};
    }
    const bool is_loop = is<algebra::Apply, algebra::Union>(op) && algebra::writes(op);
    bool has_any = is_loop && has_shared_runs(op);
    const auto parts = algebra::parts_of(op);
    for (const Relation* inner : parts.relations) has_any = analyse(*inner) || has_any;
    // Which element of a list comes last for a target depends on all matches before it.
    const Facts rest{all_, is<algebra::Create>(op) ? all_ & ~kLastBit : 0};
    for (const Slot slot : parts.slots) facts_.try_emplace(slot, rest);
    return has_any;
  }

  /// Whether different rows can give one property different values.
  bool has_rival_values(const algebra::Update& update) const {
    PropertyNames of_earlier_targets;
    std::size_t first = 0;
    for (std::size_t at = 0; at < update.items.size(); ++at) {
      const algebra::Update::Item& item = update.items[at];
      const bool is_variable = item.target.kind == Expression::Kind::slot;
      if (!is_variable || item.target.slot != update.items[first].target.slot) {
        for (; first < at; ++first) of_earlier_targets.add_written(update.items[first]);
      }
      algebra::SlotSet inputs = algebra::slots_of(item.value);
      if (is_variable) inputs.erase(item.target.slot);
      PropertyNames written;
      written.add_written(item);
      if ((inputs_of(inputs) & ~facts_of(item.target).determines) != 0 ||
          written.overlaps(of_earlier_targets)) {
        return true;
      }
    }
    return false;
  }

  /// Whether it matters which row merges first.
  bool has_rival_runs(const algebra::Merge& merge) {
    const auto& elements = as<algebra::Create>(merge.on_create.front())->elements;
    bool has_any = std::ranges::count(elements, true, &algebra::Create::Element::is_edge) > 1;
    PropertyNames read;
    const Matched inputs = inputs_of(algebra::slots_of(merge.match));
    for (const algebra::Create::Element& element : elements) {
      if (element.properties) read.add_read(*element.properties, plain_);
      if (element.dynamic_labels) read.add_read(*element.dynamic_labels, plain_);
      // A row that names more labels creates a node that a row with fewer would match.
      has_any = has_any || (element.dynamic_labels && !element.is_edge);
      has_any = has_any || element.is_undirected ||
                (element.properties && has_subquery(*element.properties));
      const Matched ends =
          facts_of(element.source).determines | facts_of(element.target).determines;
      facts_[element.slot] = {inputs, element.is_edge ? ends : 0};
    }
    PropertyNames written;
    for (const Relation* branch : {&merge.on_create, &merge.on_match}) {
      has_any = analyse(*branch) || has_any;
      const auto* const update = branch->empty() ? nullptr : as<algebra::Update>(branch->back());
      if (update == nullptr) continue;
      for (const algebra::Update::Item& item : update->items) written.add_written(item);
      has_any = has_any || reads_own_writes(*update, plain_);
    }
    return has_any || read.overlaps(written);
  }

  /// Whether the runs of a FOREACH or CALL for different rows can meet at one element.
  bool has_shared_runs(const Operator& op) const {
    bool searches = false;
    bool changes = false;
    algebra::visit_all(op, {[&](const Operator& inner) {
                         searches = searches || is<algebra::Match, algebra::ProcedureCall>(inner);
                         changes = changes || is<algebra::Update, algebra::Delete>(inner);
                       }});
    std::size_t matched = 0;
    for (const Slot slot : algebra::slots_of(op)) {
      const Facts facts = facts_of(slot);
      if (facts.depends_on != 0) matched += (facts.depends_on & ~facts.determines) == 0 ? 1U : 2U;
    }
    return searches || (changes && matched > 1);
  }

  const algebra::SlotSet& plain_;
  std::map<Slot, Facts> facts_;
  Matched all_ = 0;
  std::set<const Operator*> found_;
};

class MatchSorter {
 public:
  /// What comes after an operator.
  struct Sequel {
    bool writes = false;
    bool needs_order = false;
  };

  MatchSorter(algebra::Statement& statement, const schema::Schema& schema,
              const OrderAnalysis& analysis)
      : statement_(statement), schema_(schema), analysis_(analysis) {
    const auto note_path = [this](const Expression& value) {
      if (value.kind == Expression::Kind::path) algebra::add_slots(value, in_paths_);
    };
    algebra::visit_all(statement.relation, {.on_expression = note_path});
  }

  void sort(Relation& relation, Sequel sequel) {
    std::vector<bool> is_sorted(relation.size());
    for (std::size_t at = relation.size(); at-- > 0;) {
      is_sorted[at] = sequel.needs_order && pattern_in(relation[at]) != nullptr;
      sequel = before(relation[at], sequel);
    }
    if (std::find(is_sorted.begin(), is_sorted.end(), true) == is_sorted.end()) return;
    Relation out;
    for (std::size_t at = 0; at < relation.size();) {
      if (!is_sorted[at]) {
        out.push_back(std::move(relation[at++]));
        continue;
      }
      algebra::Sort by_ids;
      if (at > 0) {
        const algebra::Binding number{statement_.add_slot(),
                                      {.kind = Expression::Kind::row_number}};
        by_ids.keys.push_back({algebra::slot_value(number.slot)});
        out.push_back({algebra::Project{{number}}});
      }
      // The optimizer plans these together.
      for (; at < relation.size() &&
             is<algebra::Match, algebra::DynamicMatch, algebra::Filter>(relation[at]);
           ++at) {
        if (const auto* const match = pattern_in(relation[at])) add_keys(*match, by_ids);
        out.push_back(std::move(relation[at]));
      }
      if (!by_ids.keys.empty()) out.push_back({std::move(by_ids)});
    }
    relation = std::move(out);
  }

 private:
  Sequel before(Operator& op, Sequel sequel) {
    sequel.writes = sequel.writes || algebra::writes(op);
    if (!sequel.writes) return sequel;
    const auto parts = algebra::parts_of(op);
    for (Expression* value : parts.expressions) {
      if (!is<algebra::Match, algebra::Filter>(op)) sort_lists(*value);
    }
    // A MERGE sorts its own matches.
    const auto* const apply = as<algebra::Apply>(op);
    const bool returns_rows = is<algebra::Union>(op) ||
                              (apply != nullptr && apply->kind <= algebra::Apply::Kind::optional);
    for (Relation* inner : parts.relations)
      sort(*inner, {true, sequel.needs_order && returns_rows});
    if (const auto* const aggregate = as<algebra::Aggregate>(op)) {
      const auto collects = [](const algebra::Aggregate::Call& call) {
        return call.function != nullptr && call.function->name == "collect";
      };
      sequel.needs_order = std::ranges::any_of(aggregate->calls, collects) ||
                           (sequel.needs_order && !aggregate->keys.empty());
    }
    // LIMIT asks for any rows. A sort would read all of them.
    const auto* const limit = as<algebra::Limit>(op);
    if (limit != nullptr && limit->count) sequel.needs_order = false;
    sequel.needs_order = sequel.needs_order || analysis_.is_found(op);
    return sequel;
  }

  void sort_lists(Expression& value) {
    if (value.function != nullptr && value.function->name == "size") return;
    for (Expression& operand : value.operands) sort_lists(operand);
    if (value.kind != Expression::Kind::collect) return;
    Relation inner = *value.relation;
    sort(inner, {true, true});
    value.relation = std::make_shared<const Relation>(std::move(inner));
  }

  /// An element that nothing refers to needs no key. An id is cheaper than an element id.
  void add_keys(const algebra::Match& match, algebra::Sort& out) {
    const auto is_used = [this](Slot slot) {
      return !statement_.slot_names[slot].empty() || in_paths_.contains(slot);
    };
    // The variables inside a selected path are computed from its slot.
    const auto is_selected = [](const algebra::EdgePattern& edge) {
      return edge.traversal > algebra::Traversal::trails;
    };
    const auto id_of = [this](Slot slot, const auto& pattern) {
      using Kind = Expression::Kind;
      return algebra::unary(has_one_table(schema_, pattern) ? Kind::row_id : Kind::element_id,
                            algebra::slot_value(slot));
    };
    for (const algebra::NodePattern& node : match.nodes) {
      if (is_used(node.slot)) out.keys.push_back({id_of(node.slot, node)});
    }
    for (const algebra::EdgePattern& edge : match.edges) {
      if (!is_used(edge.slot) && !is_selected(edge)) continue;
      if (edge.traversal == algebra::Traversal::edge) {
        out.keys.push_back({id_of(edge.slot, edge)});
        continue;
      }
      Expression ids =
          algebra::binary(Expression::Kind::comprehension, algebra::slot_value(edge.slot),
                          algebra::literal(datum::Datum::boolean(true)));
      ids.slot = statement_.add_slot();
      ids.operands.push_back(id_of(ids.slot, edge));
      const std::size_t segments = edge.path ? edge.path->segments.size() : 1;
      for (std::size_t segment = 0; segment < segments; ++segment) {
        if (segments > 1) ids.operands[0] = element_at(algebra::slot_value(edge.slot), 2 * segment);
        out.keys.push_back({ids});
      }
    }
  }

  algebra::Statement& statement_;
  const schema::Schema& schema_;
  const OrderAnalysis& analysis_;
  algebra::SlotSet in_paths_;
};

}  // namespace

void order_matches(algebra::Statement& statement, const schema::Schema& schema,
                   const algebra::SlotSet& plain) {
  OrderAnalysis analysis(plain);
  analysis.analyse(statement.relation);
  MatchSorter(statement, schema, analysis).sort(statement.relation, {});
}

}  // namespace braid::cypher
