// SPDX-License-Identifier: Apache-2.0
#include "query/plan/printer.h"

#include <algorithm>
#include <array>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/value/value_text.h"
#include "query/plan/analysis.h"
#include "query/plan/names.h"
#include "query/plan/use_marking.h"

namespace braid::algebra {
namespace {

using Words = std::vector<std::string>;

std::string joined(const Words& words, std::string_view separator = ", ") {
  return fmt::format("{}", fmt::join(words, separator));
}

template <class Enum, std::size_t kSize>
std::string word_for(Enum value, const std::array<const char*, kSize>& words) {
  return words.at(static_cast<std::size_t>(value));
}

constexpr std::array kExpressionWords = {"literal",
                                         "parameter",
                                         "slot",
                                         "call",
                                         "and",
                                         "or",
                                         "coalesce",
                                         "case",
                                         "let",
                                         "not",
                                         "is_null",
                                         "compare",
                                         "in",
                                         "starts with",
                                         "list",
                                         "map",
                                         "path",
                                         "property",
                                         "subscript",
                                         "has_labels",
                                         "labels",
                                         "type",
                                         "properties",
                                         "keys",
                                         "id",
                                         "element_id",
                                         "integer_id",
                                         "source",
                                         "target",
                                         "row_number",
                                         "one_type_per_id",
                                         "one_row_per_id",
                                         "tentative",
                                         "recheck",
                                         "probe",
                                         "search",
                                         "bm25",
                                         "distance",
                                         "comprehension",
                                         "all",
                                         "any",
                                         "none",
                                         "single",
                                         "reduce",
                                         "exists",
                                         "count",
                                         "collect",
                                         "scalar"};
static_assert(kExpressionWords.size() == static_cast<std::size_t>(Expression::Kind::scalar) + 1);

constexpr std::array kOperatorWords = {"match",  "scan",    "find",      "expand",
                                       "filter", "project", "unwind",    "join",
                                       "apply",  "union",   "aggregate", "distinct",
                                       "sort",   "limit",   "call",      "create",
                                       "update", "delete",  "merge",     "plan and match for each"};
static_assert(kOperatorWords.size() == std::variant_size_v<decltype(Operator::details)>);

std::string literal_text(const datum::Datum& literal) {
  constexpr std::uint64_t kShownBytesMax = 1024;
  if (literal.total_bytes() > kShownBytesMax) return "...";
  const auto value = datum::to_value(literal, nullptr);
  std::string out;
  if (value) columnar::append_json(out, *value);
  return out;
}

class PlanPrinter {
 public:
  PlanPrinter(const Statement& statement, const schema::Schema& schema, const Annotate& annotate)
      : statement_(statement), schema_(schema), annotate_(annotate) {}

  void add(const Relation& relation, std::vector<PlanStep>& steps) const {
    SlotSet live;
    for (const Operator& op : relation) {
      if (probe_of(op) != nullptr) continue;
      std::string head = line(op);
      while (head.back() == ' ') head.pop_back();
      PlanStep& step = steps.emplace_back();
      step.name = head.substr(0, head.find(' '));
      step.text = head + "  ";
      add_slots(op, live);
      step.identifiers = names_of(live);
      for (const Slot slot : op.dropped) live.erase(slot);
      annotate_(op, step);
      const auto parts = parts_of(op);
      for (const Expression* expression : parts.expressions) add(*expression, step.nested);
      for (const Relation* inner : parts.relations) add(*inner, step.nested);
    }
  }

 private:
  /// The limit keeps the size of a plan linear in that of its statement.
  Words names_of(const SlotSet& slots) const {
    constexpr std::size_t kNamesBytesMax = 4096;
    Words names;
    std::size_t bytes = 0;
    for (const Slot slot : slots) {
      std::string name = text(slot);
      bytes += sizeof(std::string) + name.size();
      if (bytes > kNamesBytesMax) break;
      if (std::ranges::count(names, name) == 0) names.push_back(std::move(name));
    }
    return names;
  }

  void add(const Expression& expression, std::vector<PlanStep>& steps) const {
    for (const Expression& operand : expression.operands) add(operand, steps);
    if (expression.relation) add(*expression.relation, steps);
  }

  template <class T>
  Words texts(const std::vector<T>& parts) const {
    Words out;
    for (const T& part : parts) out.push_back(text(part));
    return out;
  }

  std::string text(Slot slot) const {
    const std::string& name = statement_.slot_names[slot];
    return name.empty() ? "#" + std::to_string(slot) : name;
  }
  std::string text(TableId table) const {
    if (const auto* node = schema_.node_type(table)) return node->name;
    return std::string(declared_name(*schema_.edge_type(table)));
  }
  static std::string text(const std::vector<std::string>& labels) { return joined(labels, "&"); }
  std::string text(const Binding& binding) const {
    const std::string value = text(binding.value);
    return value == text(binding.slot) ? value : value + " as " + text(binding.slot);
  }
  std::string text(const Sort::Key& key) const {
    return text(key.value) + (key.descending ? " desc" : "");
  }
  std::string text(const Aggregate::Call& call) const {
    return fmt::format("{}({}{}) as {}", call.function ? call.function->name : "count",
                       call.is_distinct ? "distinct " : "",
                       call.arguments.empty() ? "*" : joined(texts(call.arguments)),
                       text(call.slot));
  }
  std::string text(const DynamicMatch::Part& part) const { return text(part.names); }
  std::string text(const Create::Element& element) const { return text(element.slot); }
  std::string text(const Update::Item& item) const { return text(item.target); }

  std::string text(const Expression& expression) const {
    using Kind = Expression::Kind;
    const Words operands = texts(expression.operands);
    std::string word = word_for(expression.kind, kExpressionWords);
    switch (expression.kind) {
      case Kind::literal: return literal_text(expression.value);
      case Kind::parameter: return "$" + statement_.parameters[expression.slot];
      case Kind::slot: return text(expression.slot);
      case Kind::property: return operands[0] + "." + expression.names[0];
      case Kind::text_match:
      case Kind::text_score:
      case Kind::vector_distance:
        return fmt::format("{}({}.{}, {})", word, operands[0], expression.names[0], operands[1]);
      case Kind::has_labels:
        return operands[0] +
               (expression.names.empty() ? " is not null" : ":" + joined(expression.names, ":"));
      case Kind::call: return expression.function->name + "(" + joined(operands) + ")";
      case Kind::compare:
        word = word_for(expression.comparison, std::array{"=", "<>", "<", "<=", ">", ">="});
        [[fallthrough]];
      case Kind::all_of:
      case Kind::any_of:
      case Kind::in_list:
      case Kind::starts_with: return "(" + joined(operands, " " + word + " ") + ")";
      default: return word + "(" + joined(operands) + ")";
    }
  }

  std::string lookup_text(const IndexLookup& lookup) const {
    std::string out =
        fmt::format("{}: {} by {}", text(lookup.slot), text(lookup.table),
                    word_for(lookup.by, std::array{"id", "element id", "key", "integer id", "index",
                                                   "label", "text", "distance"}));
    if (!lookup.properties.empty()) out += " (" + joined(lookup.properties) + ")";
    if (lookup.by >= IndexLookup::By::text)
      return out + " for " + text(lookup.equal[0]) + (lookup.is_ordered ? ", best first" : "");
    if (!lookup.equal.empty()) out += " = " + joined(texts(lookup.equal));
    if (lookup.one_of) out += " in " + text(*lookup.one_of);
    if (lookup.low) out += " from " + text(*lookup.low);
    if (lookup.high) out += " to " + text(*lookup.high);
    if (lookup.prefix) out += " with prefix " + text(*lookup.prefix);
    if (lookup.is_ordered) out += lookup.descending ? " descending" : " ascending";
    return out;
  }

  std::string expand_text(const Expand& expand) const {
    const EdgePattern& pattern = expand.pattern;
    std::string edge = statement_.slot_names[pattern.slot];
    if (!pattern.types.empty()) edge += ":" + joined(pattern.types, "|");
    if (pattern.hops_min != 1 || pattern.hops_max != 1) {
      edge += fmt::format("*{}..", pattern.hops_min);
      if (pattern.hops_max != kUnboundedHops) edge += std::to_string(pattern.hops_max);
    }
    std::string more = word_for(pattern.traversal,
                                std::array{"", "", " shortest", " all shortest", "", " nearest"});
    if (pattern.path && pattern.path->count) more += " " + text(*pattern.path->count);
    if (pattern.path && !pattern.path->is_only_for_cycles) more += " by path pattern";
    if (!expand.to_labels.empty()) more += ":" + joined(texts(expand.to_labels), "|");
    for (const Slot slot : expand.other_than) more += ", not " + text(slot);
    for (const Expand::Neighbors& set : expand.within) more += ", intersect with " + text(set.of);
    return fmt::format("{} {} {}[{}]{} {}{}",
                       expand.is_closing   ? "connect"
                       : expand.count_into ? "count"
                                           : "expand",
                       text(pattern.from), pattern.direction == Direction::incoming ? "<-" : "-",
                       edge, pattern.direction == Direction::outgoing ? "->" : "-",
                       text(pattern.to), more);
  }

  std::string arguments(const Operator& op) const {
    if (const auto* scan = as<Scan>(op)) {
      return text(scan->slot) + ": " +
             joined(scan->labels.empty() ? texts(scan->tables) : texts(scan->labels), "|");
    }
    if (const auto* lookup = as<IndexLookup>(op)) return lookup_text(*lookup);
    if (const auto* filter = as<Filter>(op)) {
      constexpr const char* kModes[] = {"", "", "again after an error ", "no error in ",
                                        "an error in "};
      return kModes[static_cast<std::size_t>(filter->mode)] + joined(texts(filter->conditions));
    }
    if (const auto* dynamic = as<DynamicMatch>(op)) return joined(texts(dynamic->parts));
    if (const auto* project = as<Project>(op)) return joined(texts(project->bindings));
    if (const auto* unwind = as<Unwind>(op)) return text(unwind->list);
    if (const auto* join = as<Join>(op); join && !join->left_keys.empty()) {
      return joined(texts(join->left_keys)) + " = " + joined(texts(join->right_keys));
    }
    if (const auto* aggregate = as<Aggregate>(op)) {
      return joined(texts(aggregate->calls)) + (aggregate->keys.empty() ? "" : " by ") +
             joined(texts(aggregate->keys));
    }
    if (const auto* distinct = as<Distinct>(op)) return joined(texts(distinct->slots));
    if (const auto* sort = as<Sort>(op)) {
      return (sort->is_presorted ? "ties of " : "") + joined(texts(sort->keys));
    }
    if (const auto* limit = as<Limit>(op)) {
      return (limit->count ? text(*limit->count) : "all") +
             (limit->offset ? " offset " + text(*limit->offset) : "");
    }
    if (const auto* procedure = as<ProcedureCall>(op))
      return procedure->built_in ? procedure->built_in->name : procedure->procedure->name;
    if (const auto* create = as<Create>(op)) return joined(texts(create->elements));
    if (const auto* update = as<Update>(op)) return joined(texts(update->items));
    if (const auto* removal = as<Delete>(op)) return joined(texts(removal->targets));
    return {};
  }

  std::string line(const Operator& op) const {
    if (const auto* expand = as<Expand>(op)) return expand_text(*expand);
    if (const auto* apply = as<Apply>(op)) {
      if (apply->count_into) return apply->kind == Apply::Kind::inner ? "count" : "count optional";
      return word_for(apply->kind,
                      std::array{"apply", "optional", "semi-join", "anti-join", "for each"});
    }
    return word_for(op.details.index(), kOperatorWords) + " " + arguments(op);
  }

  const Statement& statement_;
  const schema::Schema& schema_;
  const Annotate& annotate_;
};

}  // namespace

std::vector<PlanStep> plan_steps(const Statement& statement, const schema::Schema& schema,
                                 bool is_restricted, const Annotate& annotate) {
  const Annotate add_figures = [&](const Operator& op, PlanStep& step) {
    if (annotate) annotate(op, step);
    if (is_restricted) return;
    step.estimated_rows = op.estimated_rows;
    // A fraction of a row is not rounded down to 0.
    const double rows = op.estimated_rows > 0 ? std::max(op.estimated_rows, 1.0) : 0.0;
    step.text += fmt::format("{}(about {:.0f} rows)", annotate ? " " : "", rows);
  };
  std::vector<PlanStep> steps;
  PlanPrinter(statement, schema, add_figures).add(statement.relation, steps);
  if (steps.empty()) return steps;
  Words& columns = steps.back().identifiers;
  columns.clear();
  for (const Statement::Output& output : statement.outputs) columns.push_back(output.name);
  return steps;
}

std::vector<std::string> print(std::span<const PlanStep> steps, std::size_t level) {
  Words lines;
  for (const PlanStep& step : steps) {
    lines.push_back(std::string(2 * level, ' ') + step.text);
    for (std::string& line : print(step.nested, level + 1)) lines.push_back(std::move(line));
  }
  return lines;
}

}  // namespace braid::algebra
