// SPDX-License-Identifier: Apache-2.0
#include "query/plan/use_marking.h"

#include <algorithm>
#include <array>
#include <span>

#include "query/plan/analysis.h"

namespace braid::algebra {
namespace {

using Kind = Expression::Kind;
using Role = UseProbe::Cells::Role;

bool is_arithmetic(const Expression& value) {
  constexpr std::array<std::string_view, 9> kOperators{"+", "-",  "*",   "/",      "%",
                                                       "^", "||", "xor", "unary -"};
  return value.kind == Kind::negation ||
         (value.function && std::ranges::count(kOperators, value.function->name) > 0);
}

bool reads_cells(const Expression& value) {
  return value.kind == Kind::property || value.kind == Kind::subscript ||
         value.kind == Kind::has_labels || value.kind == Kind::labels ||
         value.kind == Kind::properties || value.kind == Kind::keys ||
         (value.kind >= Kind::text_match && value.kind <= Kind::vector_distance);
}

/// The slot from which an item reads its target's properties with the earlier changes, if any.
std::optional<Slot> so_far_of(const Update& update, const Update::Item& item) {
  std::optional<Slot> slot;
  for (const Update::Item* each = update.items.data(); each <= &item; ++each) {
    if (each->so_far) slot = each->so_far;
  }
  return slot;
}

/// Whether it is the property that the item sets, of the item's target.
bool is_own_cell(const Expression& value, const Update& update, const Update::Item& item) {
  if (item.kind != Update::Item::Kind::set_property || value.kind != Kind::property ||
      value.names != item.names)
    return false;
  const Expression& owner = value.operands[0];
  return owner.kind == Kind::slot &&
         (owner.slot == so_far_of(update, item) ||
          (item.target.kind == Kind::slot && owner.slot == item.target.slot));
}

Assignment assignment_in(const Expression& value, const Update& update, const Update::Item& item,
                         bool is_computed) {
  if (is_own_cell(value, update, item))
    return is_computed ? Assignment::computed : Assignment::relative;
  Assignment most = Assignment::blind;
  for (const Expression& operand : value.operands)
    most =
        std::max(most, assignment_in(operand, update, item, is_computed || is_arithmetic(value)));
  return most;
}

/// Whether the item compares its own cell, or multiplies or divides it.
bool tests_own_cell(const Expression& value, const Update& update, const Update::Item& item,
                    bool is_tested) {
  if (is_own_cell(value, update, item)) return is_tested;
  const bool is_product = is_arithmetic(value) && value.function && value.function->name != "+" &&
                          value.function->name != "-";
  return std::ranges::any_of(value.operands, [&](const Expression& operand) {
    return tests_own_cell(operand, update, item,
                          is_tested || is_product || value.kind == Kind::compare);
  });
}

/// An earlier item that reads the cell has used its old value too.
Assignment assignment_of(const Update& update, const Update::Item& item) {
  Assignment most = Assignment::blind;
  for (const Update::Item* each = update.items.data(); each <= &item; ++each)
    most = std::max(most, assignment_in(each->value, update, item, each != &item));
  const bool is_tested =
      most == Assignment::computed && tests_own_cell(item.value, update, item, false);
  return is_tested ? Assignment::tested : most;
}

/// Whether a probe can evaluate it once more, without a plan and without another result.
bool is_repeatable(const Expression& value) {
  bool has_relation = false;
  visit_all(value, {.on_expression = [&](const Expression& each) {
              has_relation = has_relation || each.relation != nullptr;
            }});
  return !has_relation && !is_volatile(value);
}

Expression probe_expression(UseProbe probe, std::vector<Expression> operands) {
  for (Expression& operand : operands) operand.watch = nullptr;
  Expression out{Kind::probe, std::move(operands)};
  out.probe = std::make_shared<const UseProbe>(std::move(probe));
  return out;
}

bool unites_nodes(const Operator& op) {
  const auto* const call = as<ProcedureCall>(op);
  return call != nullptr && call->built_in != nullptr &&
         call->built_in->name == "apoc.refactor.mergeNodes";
}

/// Makes the probe that follows a MERGE.
class MergedCells {
 public:
  Operator probe_after(const Merge& merge) && {
    for (const Create::Element& element : as<Create>(merge.on_create.front())->elements) {
      own_.insert(element.slot);
      add({.labels = element.labels}, element.slot, element.properties);
      if (element.dynamic_labels)
        add({.more = UseProbe::Cells::More::labels}, element.slot, element.dynamic_labels);
    }
    for (const Operator& op : merge.on_create) add_items(op, true);
    for (const Operator& op : merge.on_match) add_items(op, false);
    return {Filter{{probe_expression(std::move(probe_), std::move(operands_))}}};
  }

 private:
  /// `names` is a map, or a list of labels.
  void add(UseProbe::Cells cells, Slot element, const std::optional<Expression>& names) {
    operands_.push_back(slot_value(element));
    if (names && names->kind == Kind::map) {
      cells.properties = names->names;
    } else if (names && is_repeatable(*names)) {
      if (cells.more == UseProbe::Cells::More::none) cells.more = UseProbe::Cells::More::map_keys;
      operands_.push_back(*names);
    } else {
      cells.more = UseProbe::Cells::More::none;
    }
    probe_.cells.push_back(std::move(cells));
  }

  void add_items(const Operator& op, bool is_on_create) {
    const auto* const update = as<Update>(op);
    if (update == nullptr) return;
    for (const Update::Item& item : update->items) {
      if (item.target.kind != Kind::slot || !own_.contains(item.target.slot)) continue;
      const Slot element = item.target.slot;
      if (const Assignment how = assignment_of(*update, item); !is_on_create) {
        if (how == Assignment::blind) continue;
        add({how >= Assignment::computed ? Role::computed_on_match : Role::relative_on_match,
             item.names},
            element, {});
      } else if (item.kind == Update::Item::Kind::set_property) {
        add({Role::on_create, item.names}, element, {});
      } else if (item.kind >= Update::Item::Kind::add_labels) {
        add({Role::on_create, {}, item.names}, element, {});
      } else if (!so_far_of(*update, item) || item.value.kind == Kind::map) {
        add({Role::on_create}, element, item.value);
      }
    }
  }

  SlotSet own_;
  UseProbe probe_;
  std::vector<Expression> operands_;
};

class UseMarker {
 public:
  /// The patterns of MERGE, and those that bind one of the `deleted` slots, are always noted.
  UseMarker(bool notes_patterns, bool notes_cells, SlotSet deleted)
      : notes_patterns_(notes_patterns), notes_cells_(notes_cells), deleted_(std::move(deleted)) {}

  /// The operators from `tail` on only compute the statement's result.
  void mark(Relation& relation, Reliance reliance, std::size_t tail = SIZE_MAX) {
    const bool was_returned = is_returned_;
    const auto needs_all_rows = [](const Operator& op) { return is<Aggregate, Limit>(op); };
    const auto deciding = std::span(relation).first(std::min(tail, relation.size()));
    const auto last = std::ranges::find_if(deciding.rbegin(), deciding.rend(), needs_all_rows);
    const auto counted = static_cast<std::size_t>(deciding.rend() - last);
    Relation out;
    for (std::size_t at = 0; at < relation.size(); ++at) {
      Operator& op = relation[at];
      is_returned_ = was_returned || at >= tail;
      std::optional<Operator> after;
      if (const auto* const merge = as<Merge>(op)) after = MergedCells().probe_after(*merge);
      mark(op, at < counted || is_returned_ ? std::max(reliance, Reliance::all_rows) : reliance,
           out);
      out.push_back(std::move(op));
      if (after) out.push_back(*std::move(after));
    }
    is_returned_ = was_returned;
    relation = std::move(out);
  }

 private:
  /// `before` gets the operators that are to precede it.
  void mark(Operator& op, Reliance reliance, Relation& before) {
    if (auto* const merge = as<Merge>(op)) return mark(*merge, before);
    if (auto* const dynamic = as<DynamicMatch>(op))
      return mark(dynamic->incomplete.front(), reliance, before);
    if (auto* const update = as<Update>(op)) {
      for (Update::Item& item : update->items) mark(*update, item);
      return;
    }
    if (auto* const match = as<Match>(op)) mark(*match, reliance);
    const auto* const apply = as<Apply>(op);
    if (apply != nullptr && apply->kind != Apply::Kind::inner && apply->kind != Apply::Kind::effect)
      reliance = std::max(reliance, Reliance::all_rows);
    const auto parts = parts_of(op);
    const bool is_carried = is<Project, Aggregate, Unwind, ProcedureCall>(op);
    for (Expression* const value : parts.expressions)
      mark(*value, is_carried ? Use::carried : Use::read);
    for (Relation* const inner : parts.relations) mark(*inner, reliance);
  }

  void mark(Match& match, Reliance reliance) const {
    const auto note = [&](const auto& element) {
      if (deleted_.contains(element.slot)) match.deleted.push_back(element.slot);
    };
    std::ranges::for_each(match.nodes, note);
    std::ranges::for_each(match.edges, note);
    if (!notes_patterns_ && match.deleted.empty() && reliance != Reliance::merged) return;
    match.reliance = reliance;
    match.is_returned = is_returned_;
  }

  // The runtime can join many rows with Merge::pattern, and then does not run Merge::match.
  void mark(Merge& merge, Relation& before) {
    mark(merge.match, Reliance::merged);
    if (merge.pattern != nullptr) {
      SlotSet own;
      for (const Create::Element& element : as<Create>(merge.on_create.front())->elements)
        own.insert(element.slot);
      auto probes = take_probes(*as<Match>(merge.match.front()),
                                [&](Slot slot) { return !own.contains(slot); });
      if (!probes.empty()) before.push_back({Filter{std::move(probes)}});
    }
    is_initial_ = true;
    mark(merge.on_create, Reliance::seen_rows);
    is_initial_ = false;
    mark(merge.on_match, Reliance::seen_rows);
  }

  void mark(const Update& update, Update::Item& item) {
    const Assignment how = assignment_of(update, item);
    if (!is_initial_ &&
        (notes_cells_ || how != Assignment::blind || item.kind >= Update::Item::Kind::add_labels))
      item.assignment = how;
    mark(item.target, Use::read);
    mark(item.value, Use::read, &update, &item);
  }

  void mark(Expression& value, Use use, const Update* update = nullptr,
            const Update::Item* item = nullptr) {
    if (!notes_cells_) return;
    if (reads_cells(value) && (item == nullptr || !is_own_cell(value, *update, *item)))
      value.use = is_returned_ ? Use::returned : use;
    const bool is_used = is_arithmetic(value) && value.kind != Kind::negation;
    for (Expression& operand : value.operands)
      mark(operand, is_used ? Use::carried : use, update, item);
    if (value.relation == nullptr) return;
    Relation inner = *value.relation;
    mark(inner, Reliance::all_rows);
    value.relation = std::make_shared<const Relation>(std::move(inner));
  }

  const bool notes_patterns_;
  const bool notes_cells_;
  const SlotSet deleted_;
  bool is_returned_ = false;
  bool is_initial_ = false;
};

}  // namespace

void mark_uses(Statement& statement, Recording recording, bool is_inner) {
  if (recording == Recording::none) return;
  Relation& relation = statement.relation;
  bool has_merge = false;
  bool unites = false;
  bool writes_otherwise = false;
  SlotSet deleted;
  visit_all(relation, {[&](const Operator& op) {
              if (!is<Apply, Union>(op) && writes(op))
                (unites_nodes(op) ? unites : writes_otherwise) = true;
              has_merge = has_merge || is<Merge>(op);
              const auto* const deletion = as<Delete>(op);
              if (deletion == nullptr) return;
              for (const Expression& target : deletion->targets) add_slots(target, deleted);
            }});
  const auto last = std::ranges::find_if(relation.rbegin(), relation.rend(),
                                         [](const Operator& op) { return writes(op); });
  // A resolver looks at every entity. A merge joins those of both sides by their keys instead.
  const bool only_unites = unites && !writes_otherwise && (!is_inner || statement.outputs.empty());
  const bool is_all = recording == Recording::all && !only_unites;
  UseMarker(is_all, is_all || has_merge, std::move(deleted))
      .mark(relation,
            is_inner && !statement.outputs.empty() ? Reliance::all_rows : Reliance::seen_rows,
            is_inner ? SIZE_MAX : static_cast<std::size_t>(relation.rend() - last));
}

const UseProbe* probe_of(const Operator& op) {
  const auto* const filter = as<Filter>(op);
  return filter == nullptr || filter->conditions.empty() ? nullptr
                                                         : filter->conditions[0].probe.get();
}

// The probes of a pattern.

namespace {

struct ProbedElement {
  UseProbe::Part part;
  /// One for each key.
  std::vector<Expression> values;
  bool is_bound = false;
  bool is_visited = false;

  auto rank() const { return std::tuple(is_bound, part.keys.size(), part.labels.size()); }
};

class PatternProber {
 public:
  PatternProber(Match& match, const std::function<bool(Slot)>& is_bound) : match_(match) {
    for (const NodePattern& node : match.nodes) add_element(node.slot, node.labels, is_bound);
    for (EdgePattern& edge : match.edges) {
      add_element(edge.slot, edge.types, is_bound);
      elements_[edge.slot].part.is_repeated = edge.traversal != Traversal::edge;
    }
    for (const Slot slot : match.deleted) elements_[slot].part.is_deleted = true;
    for (Expression& condition : match.conditions) add_condition(condition);
    for (EdgePattern& edge : match.edges) {
      UseProbe::Part& part = elements_[edge.slot].part;
      part.reads_all = part.reads_all || !edge.each_edge.empty() || edge.path.has_value();
    }
  }

  std::vector<Expression> run() && {
    std::vector<Slot> roots;
    roots.reserve(match_.nodes.size());
    for (const NodePattern& node : match_.nodes) roots.push_back(node.slot);
    std::ranges::stable_sort(roots, std::greater(),
                             [this](Slot slot) { return elements_[slot].rank(); });
    for (const Slot root : roots) {
      if (!elements_[root].is_visited) extend({{root, Direction::both}});
    }
    return std::move(probes_);
  }

 private:
  using Chain = std::vector<std::pair<Slot, Direction>>;

  void add_element(Slot slot, const std::vector<std::string>& labels,
                   const std::function<bool(Slot)>& is_bound) {
    ProbedElement& element = elements_[slot];
    element.part.labels.insert(element.part.labels.end(), labels.begin(), labels.end());
    if (element.is_bound || !is_bound(slot)) return;
    element.is_bound = true;
    element.part.keys = {{UseProbe::Key::Kind::element}};
    element.values = {slot_value(slot)};
  }

  /// The element of the pattern that is the first operand, or null.
  ProbedElement* owner_of(const Expression& value) {
    if (value.operands.empty() || value.operands[0].kind != Kind::slot) return nullptr;
    const auto found = elements_.find(value.operands[0].slot);
    return found == elements_.end() ? nullptr : &found->second;
  }

  bool add_key(const Expression& cell, const Expression& value, bool is_list) {
    using KeyKind = UseProbe::Key::Kind;
    UseProbe::Key key{.is_list = is_list};
    switch (cell.kind) {
      case Kind::property: key.name = cell.names[0]; break;
      case Kind::row_id: key.kind = KeyKind::row_id; break;
      case Kind::element_id: key.kind = KeyKind::element_id; break;
      case Kind::integer_id: key.kind = KeyKind::integer_id; break;
      default: return false;
    }
    const auto is_unknown = [this](Slot slot) {
      const auto found = elements_.find(slot);
      return found != elements_.end() && !found->second.is_bound;
    };
    ProbedElement* const owner = owner_of(cell);
    if (owner == nullptr || owner->is_bound || owner->part.is_repeated || (is_list && has_list_) ||
        !is_repeatable(value) || std::ranges::any_of(slots_of(value), is_unknown))
      return false;
    has_list_ = has_list_ || is_list;
    owner->part.keys.push_back(std::move(key));
    owner->values.push_back(value);
    return true;
  }

  void add_condition(Expression& condition) {
    std::vector<Expression>& operands = condition.operands;
    if (condition.kind == Kind::all_of) {
      for (Expression& operand : operands) add_condition(operand);
      return;
    }
    const bool is_equality =
        condition.kind == Kind::compare && condition.comparison == datum::Comparison::equal;
    for (std::size_t i = 0; i < (is_equality ? 2U : condition.kind == Kind::in_list); ++i) {
      if (!add_key(operands[i], operands[1 - i], !is_equality)) continue;
      operands[i].use = Use::none;
      return;
    }
    add_reads(condition);
  }

  void add_reads(Expression& value) {
    for (Expression& operand : value.operands) add_reads(operand);
    ProbedElement* const owner = reads_cells(value) ? owner_of(value) : nullptr;
    if (owner == nullptr || owner->is_bound) return;
    value.use = Use::none;
    UseProbe::Part& part = owner->part;
    auto& names = value.kind == Kind::has_labels ? part.read_labels : part.read_properties;
    names.insert(names.end(), value.names.begin(), value.names.end());
    part.reads_all = part.reads_all || value.names.empty();
  }

  /// Adds a probe for each longest chain that begins with this one.
  void extend(const Chain& chain) {
    const Slot node = chain.back().first;
    const bool is_new = !std::exchange(elements_[node].is_visited, true);
    bool has_more = false;
    for (const EdgePattern& edge : match_.edges) {
      if (!is_new || (edge.from != node && edge.to != node) || !followed_.insert(&edge).second)
        continue;
      Chain longer = chain;
      longer.emplace_back(edge.slot, edge.from == node ? edge.direction : reverse(edge.direction));
      longer.emplace_back(edge.from == node ? edge.to : edge.from, Direction::both);
      extend(longer);
      has_more = true;
    }
    const ProbedElement& last = elements_[node];
    if (has_more || (chain.size() == 1 && last.is_bound && last.part.labels.empty())) return;
    UseProbe probe{.reliance = match_.reliance, .is_returned = match_.is_returned};
    std::vector<Expression> operands;
    for (const auto& [slot, direction] : chain) {
      const ProbedElement& element = elements_[slot];
      probe.parts.emplace_back(element.part).direction = direction;
      operands.insert(operands.end(), element.values.begin(), element.values.end());
    }
    probes_.push_back(probe_expression(std::move(probe), std::move(operands)));
  }

  Match& match_;
  std::map<Slot, ProbedElement> elements_;
  std::set<const EdgePattern*> followed_;
  /// Only one list is expanded, so that no row looks up a product.
  bool has_list_ = false;
  std::vector<Expression> probes_;
};

}  // namespace

std::vector<Expression> take_probes(Match& match, const std::function<bool(Slot)>& is_bound) {
  std::vector<Expression> probes = PatternProber(match, is_bound).run();
  match.reliance = Reliance::none;
  return probes;
}

}  // namespace braid::algebra
