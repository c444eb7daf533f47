// SPDX-License-Identifier: Apache-2.0
#include "query/plan/name_uses.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/misspelling.h"
#include "query/plan/analysis.h"

namespace braid::algebra {
namespace {

/// What a value has of the graph. A list counts as its elements.
struct GraphContent {
  using Pointer = std::shared_ptr<const GraphContent>;
  enum class Kind : std::uint8_t { row, labels, keys, map, texts };

  Kind kind = Kind::row;
  bool of_edge = false;
  /// Those that the row is known to have. Of Kind::texts, the strings of a literal.
  std::vector<std::string> labels = {};
  std::map<std::string, Pointer> members = {};
  /// NameReads::may_be_of_edge.
  bool may_be_of_edge = false;

  static Pointer of(Kind wanted, bool is_edge, std::vector<std::string> known = {}) {
    return std::make_shared<const GraphContent>(GraphContent{wanted, is_edge, std::move(known)});
  }
  /// Of a value that is one of two.
  static Pointer either(const Pointer& one, const Pointer& other) {
    if (one == nullptr || other == nullptr || one == other) return one != nullptr ? one : other;
    if (one->kind != other->kind || one->of_edge != other->of_edge) return nullptr;
    return one->labels == other->labels ? one : of(one->kind, one->of_edge);
  }
};

/// The strings of a literal, or of a list of them.
std::vector<std::string> texts_in_literal(const Expression& value) {
  std::vector<std::string> texts;
  if (value.kind != Expression::Kind::literal) return texts;
  const bool is_list = value.value.is(datum::Type::list);
  for (const datum::Datum& each : is_list ? value.value.elements() : std::span(&value.value, 1)) {
    if (each.is(datum::Type::string)) texts.emplace_back(each.text());
  }
  return texts;
}

bool is_pattern_name(const Operator& op, const RowName& name) {
  const auto* const match = as<Match>(op);
  if (match == nullptr || name.is_property) return false;
  const auto has_it = [&](const auto& names) { return std::ranges::count(names, name.text) > 0; };
  return name.of_edge ? std::ranges::any_of(match->edges, has_it, &EdgePattern::types)
                      : std::ranges::any_of(match->nodes, has_it, &NodePattern::labels);
}

/// The runs of letters, digits and underscores.
std::vector<std::string> identifiers_in_text(const std::string& text) {
  std::vector<std::string> words(1);
  for (const char each : text) {
    if (base::is_word_byte(each) || !base::is_ascii_byte(each)) {
      words.back() += each;
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  return words;
}

bool has_text_or_key(const datum::Datum& value, const std::string& text) {
  // A string may be JSON, which has the name in quotes.
  if (value.is(datum::Type::string))
    return value.text() == text || value.text().find('"' + text + '"') != std::string_view::npos;
  if (value.is(datum::Type::list)) {
    return std::ranges::any_of(value.elements(),
                               [&](const auto& each) { return has_text_or_key(each, text); });
  }
  return value.is(datum::Type::map) && std::ranges::any_of(value.entries(), [&](const auto& each) {
           return each.first == text || has_text_or_key(each.second, text);
         });
}

class NameCollector {
  using Content = GraphContent::Pointer;
  using Kind = Expression::Kind;
  using Part = GraphContent::Kind;

 public:
  explicit NameCollector(const Statement& statement) : slots_(statement.slot_names.size()) {}

  void walk(const Relation& relation) {
    for (const Operator& op : relation) {
      if (bind(op)) continue;
      if (const auto* const match = as<Match>(op)) add_pattern(*match);
      if (const auto* const dynamic = as<DynamicMatch>(op)) walk(dynamic->incomplete);
      add_writes(op);
      const auto parts = parts_of(op);
      for (const Expression* const each : parts.expressions) read(*each);
      for (const Relation* const inner : parts.relations) walk(*inner);
      const auto* const both = as<Union>(op);
      for (std::size_t i = 0; both != nullptr && i < both->slots.size(); ++i) {
        Content all;
        for (const Union::Branch& branch : both->branches)
          all = GraphContent::either(all, slots_[branch.slots[i]]);
        slots_[both->slots[i]] = all;
      }
    }
  }

  std::map<RowName, NameReads> reads;
  /// Whether it is a property, and its text.
  std::set<std::pair<bool, std::string>> written;
  bool has_dynamic_writes = false;

 private:
  /// For the operators that pass values on in new slots.
  bool bind(const Operator& op) {
    if (const auto* const project = as<Project>(op)) {
      for (const Binding& each : project->bindings) slots_[each.slot] = read_bound(each.value);
    } else if (const auto* const unwind = as<Unwind>(op)) {
      slots_[unwind->list.slot] = read_bound(unwind->list.value);
    } else if (const auto* const groups = as<Aggregate>(op)) {
      for (const Binding& each : groups->keys) slots_[each.slot] = read(each.value);
      for (const Aggregate::Call& each : groups->calls) {
        for (const Expression& argument : each.arguments) {
          const Content content = read(argument);
          if (each.function != nullptr) slots_[each.slot] = content;
        }
      }
    }
    return is<Project, Unwind, Aggregate>(op);
  }

  void define_row(Slot slot, bool is_edge, const std::vector<std::string>& labels) {
    if (slots_[slot] != nullptr) return;
    const bool has_all = !is_edge || labels.size() == 1;
    slots_[slot] =
        GraphContent::of(Part::row, is_edge, has_all ? labels : std::vector<std::string>());
  }

  NameReads& add(RowName name) {
    NameReads& known = reads[std::move(name)];
    if (known.span.length == 0) known.span = span_;
    return known;
  }

  void add_pattern(const Match& match) {
    for (const NodePattern& node : match.nodes) {
      define_row(node.slot, false, node.labels);
      for (const std::string& label : node.labels) add({false, false, label});
    }
    for (const EdgePattern& edge : match.edges) {
      define_row(edge.slot, true, edge.types);
      for (const std::string& type : edge.types) add({false, true, type});
      for (const Binding& each : edge.each_edge) define_row(each.slot, true, edge.types);
      for (const Binding& each : edge.each_node) define_row(each.slot, false, {});
      if (!edge.path) continue;
      for (const PathSegment& segment : edge.path->segments) {
        for (std::size_t i = 0; i < segment.slots.size(); ++i)
          define_row(segment.slots[i], i % 2 == 1, {});
      }
    }
  }

  void add_written_map(const Expression& map) {
    if (map.kind == Kind::map) {
      for (const std::string& name : map.names) written.emplace(true, name);
    } else if (map.kind == Kind::literal && map.value.is(datum::Type::map)) {
      for (const auto& entry : map.value.entries()) written.emplace(true, entry.first);
    } else {
      add_dynamic_write(map);
    }
  }

  void add_dynamic_write(const Expression& names) {
    if (names.kind == Kind::literal && names.value.is_null()) return;
    has_dynamic_writes = true;
    visit_all(names, {.on_expression = [this](const Expression& part) {
                for (const std::string& text : texts_in_literal(part)) {
                  // It may be an inner statement, or JSON.
                  std::vector<std::string> words = identifiers_in_text(text);
                  words.push_back(text);
                  for (const std::string& word : words) {
                    written.emplace(false, word);
                    written.emplace(true, word);
                  }
                }
              }});
  }

  void add_writes(const Operator& op) {
    using Change = Update::Item::Kind;
    if (const auto* const create = as<Create>(op)) {
      for (const Create::Element& element : create->elements) {
        define_row(element.slot, element.is_edge, element.labels);
        for (const std::string& label : element.labels) written.emplace(false, label);
        if (element.properties) add_written_map(*element.properties);
        if (element.dynamic_labels) add_dynamic_write(*element.dynamic_labels);
      }
    } else if (const auto* const update = as<Update>(op)) {
      for (const Update::Item& item : update->items) {
        if (item.so_far && item.target.kind == Kind::slot)
          slots_[*item.so_far] = slots_[item.target.slot];
        for (const std::string& name : item.names)
          written.emplace(item.kind == Change::set_property, name);
        if (item.kind >= Change::add_labels) {
          add_dynamic_write(item.value);
        } else if (item.kind != Change::set_property) {
          add_written_map(item.value);
        }
      }
    } else if (const auto* const procedure = as<ProcedureCall>(op)) {
      add_procedure(*procedure);
    }
  }

  /// A name counts as meant if the filter also has a similar one, as in `LIKES|LIKED`.
  void add_path_filter(const Expression& argument, const datum::Datum* filter, bool of_edge) {
    if (filter == nullptr || !filter->is(datum::Type::string)) return;
    const std::vector<std::string> words = identifiers_in_text(std::string(filter->text()));
    for (const std::string& word : words) {
      const auto is_similar = [&](const auto& other) { return base::may_misspell(word, other); };
      if (!word.empty() && std::ranges::none_of(words, is_similar))
        add({false, of_edge, word}).expressions.insert(&argument);
    }
  }

  void add_path_filters(const ProcedureCall& procedure) {
    const std::string& name = procedure.built_in->name;
    if (!name.starts_with("apoc.path.") && !name.starts_with("apoc.neighbors.")) return;
    for (std::size_t i = 1; i < std::min<std::size_t>(procedure.arguments.size(), 3); ++i) {
      const Expression& argument = procedure.arguments[i];
      add_path_filter(argument, &argument.value, i == 1);
      add_path_filter(argument, literal_member(argument, "relationshipFilter"), true);
      add_path_filter(argument, literal_member(argument, "labelFilter"), false);
    }
  }

  void add_procedure(const ProcedureCall& procedure) {
    if (procedure.built_in == nullptr) return;
    add_path_filters(procedure);
    for (const Expression& argument : procedure.arguments) {
      if (procedure.built_in->writes) add_dynamic_write(argument);
    }
    const auto& results = procedure.built_in->results;
    for (std::size_t i = 0; i < std::min(results.size(), procedure.slots.size()); ++i) {
      if (results[i].type == datum::Type::node || results[i].type == datum::Type::edge)
        define_row(procedure.slots[i], results[i].type == datum::Type::edge, {});
      if (procedure.built_in->name == "history.diff" &&
          base::is_one_of(results[i].name, {"type", "property"})) {
        slots_[procedure.slots[i]] = std::make_shared<const GraphContent>(GraphContent{
            .kind = results[i].name == "type" ? Part::labels : Part::keys, .may_be_of_edge = true});
      }
    }
  }

  /// For the value of a variable, which may be a name that a later test uses.
  Content read_bound(const Expression& value) {
    std::vector<std::string> texts = texts_in_literal(value);
    return texts.empty() ? read(value) : GraphContent::of(Part::texts, false, std::move(texts));
  }

  Content read(const Expression& value) {
    if (value.kind == Kind::slot) return slots_[value.slot];
    const SourceSpan outer = std::exchange(span_, value.span.length > 0 ? value.span : span_);
    const bool binds = value.kind == Kind::let ||
                       (value.kind >= Kind::comprehension && value.kind <= Kind::reduce);
    std::vector<Content> operands;
    operands.reserve(value.operands.size());
    for (const Expression& operand : value.operands) {
      operands.push_back(binds && operands.empty() ? read_bound(operand) : read(operand));
      if (binds && operands.size() == 1) slots_[value.slot] = operands[0];
    }
    if (value.relation != nullptr) walk(*value.relation);
    add_compared_names(value, operands);
    Content content = content_of(value, operands);
    span_ = outer;
    return content;
  }

  /// As in `'Person' IN labels(n)`.
  void add_compared_names(const Expression& test, std::span<const Content> operands) {
    const bool is_equality =
        test.kind == Kind::compare && test.comparison <= datum::Comparison::not_equal;
    const bool is_dynamic =
        test.kind == Kind::call && base::is_one_of(test.function->name, {"has_all", "has_any"});
    if (!is_equality && !is_dynamic && test.kind != Kind::in_list) return;
    for (const std::size_t side : {0U, 1U}) {
      const Content& names = operands[side];
      if (names == nullptr || (names->kind != Part::labels && names->kind != Part::keys)) continue;
      const Content& other = operands[1 - side];
      const bool is_bound = other != nullptr && other->kind == Part::texts;
      for (std::string& text :
           is_bound ? std::vector(other->labels) : texts_in_literal(test.operands[1 - side])) {
        // A diff lists labels and endpoints as the properties `@label`, `@from` and so on.
        if (names->may_be_of_edge && text.starts_with('@')) continue;
        NameReads& known = add({names->kind == Part::keys, names->of_edge, std::move(text)});
        known.expressions.insert(&test);
        known.owners.insert(names->labels);
        known.may_be_of_edge = known.may_be_of_edge || names->may_be_of_edge;
      }
    }
  }

  Content member_of(const Expression& access, const Content& owner, const std::string& name) {
    if (owner == nullptr) return nullptr;
    if (owner->kind == Part::row) {
      NameReads& known = add({true, owner->of_edge, name});
      known.expressions.insert(&access);
      known.owners.insert(owner->labels);
    }
    const auto member = owner->members.find(name);
    return member == owner->members.end() ? nullptr : member->second;
  }

  Content content_of(const Expression& value, std::span<const Content> operands) {
    Content first = operands.empty() ? nullptr : operands[0];
    const bool is_row = first != nullptr && first->kind == Part::row;
    switch (value.kind) {
      case Kind::property: return member_of(value, first, value.names[0]);
      case Kind::subscript:
        if (is_row && operands[1] != nullptr && operands[1]->kind == Part::texts) {
          for (const std::string& name : operands[1]->labels) member_of(value, first, name);
          return nullptr;
        }
        if (!value.operands[1].value.is(datum::Type::string)) return first;
        return member_of(value, first, std::string(value.operands[1].value.text()));
      case Kind::has_labels:
        for (const std::string& name : value.names)
          add({false, is_row && first->of_edge, name}).expressions.insert(&value);
        return nullptr;
      case Kind::labels:
      case Kind::type_name: return GraphContent::of(Part::labels, value.kind == Kind::type_name);
      case Kind::keys:
        return is_row ? GraphContent::of(Part::keys, first->of_edge, first->labels) : nullptr;
      case Kind::source:
      case Kind::target: return GraphContent::of(Part::row, false);
      case Kind::properties: return first;
      case Kind::let:
      case Kind::comprehension: return operands.back();
      case Kind::collect:
      case Kind::scalar: return slots_[value.slot];
      case Kind::map: return map_of(value.names, operands);
      case Kind::call: return result_of(value, operands);
      case Kind::list:
      case Kind::coalesce:
      case Kind::choice: return rows_among(operands);
      default: return nullptr;
    }
  }

  /// Names are left out, since they may be mixed with other texts.
  static Content rows_among(std::span<const Content> operands) {
    Content all;
    for (const Content& each : operands) {
      if (each != nullptr && (each->kind == Part::row || each->kind == Part::map))
        all = GraphContent::either(all, each);
    }
    return all;
  }

  static Content map_of(std::span<const std::string> names, std::span<const Content> operands) {
    GraphContent map{Part::map};
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (operands[i] != nullptr) map.members[names[i]] = operands[i];
    }
    return map.members.empty() ? nullptr : std::make_shared<const GraphContent>(std::move(map));
  }

  Content result_of(const Expression& invocation, std::span<const Content> operands) {
    const std::string& name = invocation.function->name;
    if (name == "nodes" || name == "relationships")
      return GraphContent::of(Part::row, name != "nodes");
    if (name == "names" && operands[0] == nullptr)  // of a dynamic label
      return GraphContent::of(Part::texts, false, texts_in_literal(invocation.operands[0]));
    if (name == "names" || name == "apoc.any.properties") return operands[0];
    if (base::is_one_of(name, {"apoc.map.get", "apoc.any.property"}) &&
        invocation.operands[1].value.is(datum::Type::string))
      return member_of(invocation, operands[0], std::string(invocation.operands[1].value.text()));
    if (name.starts_with('[') || base::is_one_of(name, {"as_list", "head", "last", "tail"}))
      return operands[0];
    const bool keeps_rows = name.starts_with("apoc.coll.") || name.starts_with("coll.") ||
                            name == "+" || name == "reverse";
    return keeps_rows ? rows_among(operands) : nullptr;
  }

  std::vector<Content> slots_;
  /// Of the nearest enclosing expression that has one.
  SourceSpan span_;
};

}  // namespace

const datum::Datum* literal_member(const Expression& map, std::string_view name) {
  if (map.value.is(datum::Type::map)) return map.value.find(name);
  for (std::size_t i = 0; map.kind == Expression::Kind::map && i < map.names.size(); ++i) {
    if (map.names[i] == name) return &map.operands[i].value;
  }
  return nullptr;
}

NameUses::NameUses(const Statement& statement) : statement_(statement) {
  NameCollector names(statement);
  names.walk(statement.relation);
  reads_ = std::move(names.reads);
  has_dynamic_writes_ = names.has_dynamic_writes;
  std::erase_if(reads_, [&names](const auto& each) {
    return names.written.contains({each.first.is_property, each.first.text});
  });
}

bool NameUses::may_write(const RowName& name, std::span<const datum::Datum> parameters) const {
  if (!has_dynamic_writes_) return false;
  const auto has_it = [&](const datum::Datum& value) { return has_text_or_key(value, name.text); };
  bool is_given = std::ranges::any_of(parameters, has_it);
  const auto in_value = [&](const Expression& value) {
    is_given = is_given || (value.kind == Expression::Kind::map &&
                            std::ranges::count(value.names, name.text) > 0);
  };
  const auto in_rows = [&](const Operator& op) {
    const auto* const unwind = as<Unwind>(op);
    const auto* const project = as<Project>(op);
    is_given = is_given || (unwind != nullptr && has_it(unwind->list.value.value));
    for (std::size_t i = 0; project != nullptr && i < project->bindings.size(); ++i)
      is_given = is_given || has_it(project->bindings[i].value.value);
  };
  visit_all(statement_.relation, {in_rows, in_value});
  return is_given;
}

bool NameUses::is_read_in(const Expression& part, const RowName& name) const {
  const auto known = reads_.find(name);
  bool is_read = false;
  const auto in_pattern = [&](const Operator& op) {
    is_read = is_read || is_pattern_name(op, name);
  };
  const auto in_value = [&](const Expression& value) {
    if (known != reads_.end()) {
      is_read = is_read || known->second.expressions.contains(&value);
    } else if (value.kind ==
               (name.is_property ? Expression::Kind::property : Expression::Kind::has_labels)) {
      // reads_ lacks a name that the statement writes.
      is_read = is_read || std::ranges::count(value.names, name.text) > 0;
    }
  };
  visit_all(part, {in_pattern, in_value});
  return is_read;
}

std::uint64_t NameUses::form_of(const Expression& test) const {
  std::uint64_t form = 0;
  const auto mix = [&form](std::uint64_t part) { form = (form * 1'000'003) + part + 1; };
  const auto in_pattern = [&](const Operator& op) {
    const auto* const match = as<Match>(op);
    if (match != nullptr && !match->edges.empty()) mix(match->edges.front().from);
  };
  const auto in_value = [&](const Expression& value) {
    mix(static_cast<std::uint64_t>(value.kind));
    mix(static_cast<std::uint64_t>(value.comparison));
    if (value.kind == Expression::Kind::slot || value.kind == Expression::Kind::parameter)
      mix(value.slot);
    const auto is_name = [&](const auto& each) { return each.first.text == value.value.text(); };
    if (!value.value.is(datum::Type::string) || std::ranges::none_of(reads_, is_name))
      mix(datum::hash_of(value.value));
  };
  visit_all(test, {in_pattern, in_value});
  return form;
}

bool NameUses::tests_alike(const RowName& name, const RowName& other) const {
  bool are_alike = false;
  const auto among = [&](std::span<const Expression> tests) {
    std::set<std::uint64_t> forms;
    for (const Expression& test : tests) {
      if (is_read_in(test, other) && !is_read_in(test, name)) forms.insert(form_of(test));
    }
    for (const Expression& test : tests)
      are_alike = are_alike || (is_read_in(test, name) && forms.contains(form_of(test)));
  };
  // One result of coalesce() or CASE stands in for another, whatever their forms are.
  const auto among_results = [&](const Expression& choice) {
    const std::size_t count = choice.operands.size();
    bool has_name = false;
    bool has_other = false;
    for (std::size_t i = 0; i < count; ++i) {
      if (choice.kind == Expression::Kind::choice && i % 2 == 0 && i + 1 < count) continue;
      const bool reads_name = is_read_in(choice.operands[i], name);
      has_name = has_name || reads_name;
      has_other = has_other || (!reads_name && is_read_in(choice.operands[i], other));
    }
    are_alike = are_alike || (has_name && has_other);
  };
  const auto in_operator = [&](const Operator& op) {
    if (const auto* const filter = as<Filter>(op)) among(filter->conditions);
    const auto* const match = as<Match>(op);
    if (match == nullptr) return;
    among(match->conditions);
    for (const EdgePattern& edge : match->edges) {
      are_alike =
          are_alike || (!name.is_property && std::ranges::count(edge.types, name.text) > 0 &&
                        std::ranges::count(edge.types, other.text) > 0);
    }
  };
  const auto in_value = [&](const Expression& value) {
    using Kind = Expression::Kind;
    if (value.kind == Kind::all_of || value.kind == Kind::any_of) among(value.operands);
    if (value.kind == Kind::coalesce || value.kind == Kind::choice) among_results(value);
    const std::vector<std::string> listed = texts_in_literal(value);
    are_alike = are_alike || (std::ranges::count(listed, name.text) > 0 &&
                              std::ranges::count(listed, other.text) > 0);
  };
  visit_all(statement_.relation, {in_operator, in_value});
  return are_alike;
}

}  // namespace braid::algebra
