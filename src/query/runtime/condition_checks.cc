// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/condition_checks.h"

#include <algorithm>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/misspelling.h"
#include "base/util/quoting.h"
#include "query/datum/kernel.h"
#include "query/plan/analysis.h"
#include "query/plan/name_uses.h"
#include "query/runtime/eval/comparison_checks.h"
#include "query/runtime/execution.h"
#include "query/runtime/planning.h"

namespace braid::runtime {
namespace {

using algebra::NameReads;
using algebra::RowName;

bool is_declared_name(const schema::Schema& schema, const RowName& name) {
  return std::ranges::any_of(schema.document().named, [&](const schema::NamedDeclaration& each) {
    if (each.is_edge != name.of_edge) return false;
    if (!name.is_property) return std::ranges::count(each.labels, name.text) > 0;
    const auto is_column = [&](const schema::LoadClause& clause) {
      return clause.word == "column" && clause.arguments.front() == name.text;
    };
    return std::ranges::count(each.properties, name.text) > 0 || each.embed_source == name.text ||
           std::ranges::any_of(each.clauses, is_column);
  });
}

index::NameSet names_like(const RowName& name, const schema::Schema& schema) {
  return {name.of_edge ? schema.edge_types()[0].id : schema.node_types()[0].id, name.is_property};
}

/// Whether a visible row has the name. For a property, only the rows with these labels count.
Result<bool> is_name_in_use(const ReadContext& graph, const RowName& name,
                            const std::vector<std::string>& labels = {}) {
  const Source& source = graph.source;
  const index::NameSet set = names_like(name, source.image.schema());
  BRAID_ASSIGN(bool is_used, index::has_name(source.image, set, name.text, source.indexes));
  if (!is_used || (labels.empty() && !source.image.is_restricted())) return is_used;
  if (!name.is_property) {
    BRAID_ASSIGN(
        const auto rows,
        index::open(source.image, {set.table, true, {}, {Value(name.text)}}, source.indexes));
    BRAID_ASSIGN(const auto first, rows->next());
    return first.has_value();
  }
  is_used = false;
  BRAID_TRY(visit_stored(graph, {name.of_edge, labels, name.text}, {},
                         [&](const Datum&) { return is_used = true; }));
  return is_used;
}

/// Adds the names in use that this one may misspell.
Status add_similar_names(const ReadContext& graph, const RowName& name, const NameReads& reads,
                         std::vector<std::string>& meant) {
  const Source& source = graph.source;
  BRAID_ASSIGN(
      const auto all,
      index::names_in_use(source.image, names_like(name, source.image.schema()), source.indexes));
  for (const std::string& text : all) {
    BRAID_TRY(graph.budget.step(16));
    if (!base::may_misspell(name.text, text)) continue;
    const RowName other{name.is_property, name.of_edge, text};
    bool is_used = false;
    if (!name.is_property) {
      BRAID_ASSIGN(is_used, is_name_in_use(graph, other));
    }
    for (const std::vector<std::string>& labels : reads.owners) {
      if (is_used || !name.is_property) break;
      BRAID_ASSIGN(is_used, is_name_in_use(graph, other, labels));
    }
    if (is_used) meant.push_back(text);
  }
  return Unit{};
}

/// Whether the name is declared or in use, in one of its readings.
Result<bool> is_known_name(const ReadContext& graph, std::span<const RowName> readings) {
  for (const RowName& each : readings) {
    if (is_declared_name(graph.source.image.schema(), each)) return true;
    BRAID_ASSIGN(const bool is_used, is_name_in_use(graph, each));
    if (is_used) return true;
  }
  return false;
}

/// A statement that declares the name, and restricts no row.
std::string declaration_of_name(const RowName& name, const NameReads& reads) {
  std::string label = name.is_property ? "Label" : name.text;
  for (const std::vector<std::string>& labels : reads.owners) {
    if (name.is_property && !labels.empty()) label = labels.front();
  }
  const std::string row = "x:" + base::cypher_name(label);
  return fmt::format("CREATE INDEX FOR {} ON (x.{})",
                     name.of_edge ? "()-[" + row + "]-()" : "(" + row + ")",
                     name.is_property ? base::cypher_name(name.text) : "id");
}

Error misspelt_name_error(const RowName& name, const NameReads& reads, const std::string& meant) {
  const char* const label = name.of_edge ? "type" : "label";
  const char* const unknown = name.of_edge ? "UnknownRelationshipType" : "UnknownLabel";
  const Error error =
      datum::fault(
          "SemanticError", name.is_property ? "UnknownProperty" : unknown,
          fmt::format("no {} has the {} {}, which looks like a misspelling of {}",
                      name.of_edge ? "edge" : "node", name.is_property ? "property" : label,
                      base::in_backticks(name.text), base::in_backticks(meant)))
          .with("remedy", fmt::format("correct the name; if it is right, declare it first with: {}",
                                      declaration_of_name(name, reads)));
  return reads.span.length > 0 ? error.at(reads.span) : error;
}

bool is_constant_operand(const Expression& operand) {
  bool is_constant = true;
  algebra::visit_all(operand, {.on_expression = [&is_constant](const Expression& part) {
                       is_constant = is_constant && part.kind != Expression::Kind::slot &&
                                     part.relation == nullptr;
                     }});
  return is_constant;
}

/// Changes an operator or expression after its parts. Either function may be empty.
struct StatementEditor {
  std::function<void(algebra::Operator&)> on_operator = {};
  std::function<void(Expression&)> on_expression = {};

  void edit(algebra::Relation& relation) const {
    for (algebra::Operator& op : relation) {
      if (auto* const dynamic = algebra::as<algebra::DynamicMatch>(op)) edit(dynamic->incomplete);
      const auto parts = algebra::parts_of(op);
      for (Expression* const each : parts.expressions) edit(*each);
      for (algebra::Relation* const inner : parts.relations) edit(*inner);
      if (on_operator) on_operator(op);
    }
  }
  void edit(Expression& value) const {
    for (Expression& operand : value.operands) edit(operand);
    if (value.relation != nullptr) {
      algebra::Relation inner = *value.relation;
      edit(inner);
      value.relation = std::make_shared<const algebra::Relation>(std::move(inner));
    }
    if (on_expression) on_expression(value);
  }
};

/// The strings of a value, or of a list.
std::vector<std::string> texts_of_datum(const Datum& value) {
  std::vector<std::string> texts;
  for (const Datum& each : value.is(datum::Type::list) ? value.elements() : std::span(&value, 1)) {
    if (each.is(datum::Type::string)) texts.emplace_back(each.text());
  }
  return texts;
}

bool is_dynamic_label(const Expression& value) {
  return value.kind == Expression::Kind::call && value.function->name == "names";
}

/// Whether this operand is a parameter that names a label, type or property.
bool is_name_parameter(const Expression& value, std::size_t at) {
  using Kind = Expression::Kind;
  if (value.operands[at].kind != Kind::parameter) return false;
  if (value.kind == Kind::compare || value.kind == Kind::in_list) {
    const Kind other = value.operands[1 - at].kind;
    return other == Kind::labels || other == Kind::type_name || other == Kind::keys;
  }
  const bool is_access =
      value.kind == Kind::subscript ||
      (value.kind == Kind::call &&
       base::is_one_of(value.function->name, {"apoc.map.get", "apoc.any.property"}));
  return is_dynamic_label(value) || (is_access && at == 1);
}

/// A copy that has in its text the names that parameters and constant dynamic labels give. Nothing
/// if there are none.
std::optional<algebra::Statement> with_given_names(const algebra::Statement& statement,
                                                   std::span<const Datum> parameters,
                                                   const schema::Schema& schema) {
  bool has_any = false;
  const auto find = [&has_any](const Expression& value) {
    has_any = has_any || is_dynamic_label(value);
    for (std::size_t i = 0; i < value.operands.size(); ++i)
      has_any = has_any || is_name_parameter(value, i);
  };
  algebra::visit_all(statement.relation, {.on_expression = find});
  if (!has_any) return std::nullopt;
  const auto fill = [&parameters](Expression& value) {
    for (std::size_t i = 0; i < value.operands.size(); ++i) {
      Expression& operand = value.operands[i];
      if (is_name_parameter(value, i) && operand.slot < parameters.size())
        operand = algebra::literal(parameters[operand.slot]);
    }
  };
  std::map<algebra::Slot, std::vector<std::string>> labels;
  const auto complete = [&](algebra::Operator& op) {
    if (const auto* const project = algebra::as<algebra::Project>(op)) {
      for (const algebra::Binding& each : project->bindings) {
        if (is_dynamic_label(each.value))
          labels[each.slot] = texts_of_datum(each.value.operands[0].value);
      }
    } else if (auto* const dynamic = algebra::as<algebra::DynamicMatch>(op)) {
      for (const algebra::DynamicMatch::Part& part : dynamic->parts) {
        const std::vector<std::string>& names = labels[part.names];
        if (!names.empty())
          part.add(names, schema, *algebra::as<algebra::Match>(dynamic->incomplete.front()));
      }
    }
  };
  algebra::Statement copy = statement;
  StatementEditor{complete, fill}.edit(copy.relation);
  return copy;
}

/// A diff lists the values of any property, so one merge does not show which types it can have.
/// Unless an operand is a known property, only values that look alike are refused.
void admit_other_types(algebra::Relation& relation) {
  using WatchPointer = std::shared_ptr<const algebra::ComparisonWatch>;
  std::map<WatchPointer, WatchPointer> relaxed;
  const auto relax = [&relaxed](Expression& operand) {
    if (operand.watch == nullptr || !operand.watch->operands[0].origins.empty() ||
        !operand.watch->operands[1].origins.empty())
      return;
    WatchPointer& known = relaxed[operand.watch];
    if (known == nullptr) {
      algebra::ComparisonWatch changed = *operand.watch;
      changed.admits_other_types = true;
      known = std::make_shared<const algebra::ComparisonWatch>(std::move(changed));
    }
    operand.watch = known;
  };
  StatementEditor{.on_expression = relax}.edit(relation);
}

/// The literals in the option `types` of history.diff().
std::vector<std::string> selected_diff_types(const algebra::ProcedureCall& diff) {
  if (diff.arguments.size() < 3) return {};
  const Datum* const types = algebra::literal_member(diff.arguments[2], "types");
  return types == nullptr ? std::vector<std::string>() : texts_of_datum(*types);
}

/// `words` are compared with the column `kind`. One that no change has is accepted beside a right
/// one, unless it looks like one.
Status refuse_unknown_kinds(const std::vector<std::string>& words) {
  constexpr std::size_t kStemLetters = 5;
  const std::vector<std::string> kinds{"inserted", "updated", "deleted", "schema"};
  const auto is_kind = [&](const std::string& word) { return std::ranges::count(kinds, word) > 0; };
  const bool can_match = std::ranges::any_of(words, is_kind);
  for (const std::string& word : words) {
    const auto is_similar = [&](const std::string& kind) {
      return base::may_misspell(word, kind) ||
             base::lower_case(word).starts_with(kind.substr(0, kStemLetters));
    };
    if (is_kind(word) || (can_match && std::ranges::none_of(kinds, is_similar))) continue;
    return datum::fault("TypeError", "InvalidArgumentType",
                        fmt::format("the kind {} never matches; a change has the kind inserted, "
                                    "updated, deleted or schema",
                                    base::in_backticks(word)));
  }
  return Unit{};
}

/// Refuses a kind of change that does not exist, and a misspelt type that a diff selects.
Status refuse_unmeant_changes(const algebra::Statement& statement, const ReadContext& graph) {
  std::set<algebra::Slot> kind_slots;
  std::vector<std::string> types;
  std::vector<std::string> words;
  const auto in_call = [&](const algebra::Operator& op) {
    const auto* const called = algebra::as<algebra::ProcedureCall>(op);
    if (called == nullptr || called->built_in == nullptr || called->slots.empty()) return;
    const std::string& name = called->built_in->name;
    // `kind` is the first result of both.
    if (name == "history.diff" || name == "history.changes") kind_slots.insert(called->slots[0]);
    if (name != "history.diff") return;
    for (const std::string& type : selected_diff_types(*called)) types.push_back(type);
  };
  const auto in_test = [&](const Expression& test) {
    const bool is_equality =
        test.kind == Expression::Kind::compare && test.comparison <= datum::Comparison::not_equal;
    if (!is_equality && test.kind != Expression::Kind::in_list) return;
    for (const std::size_t side : {0U, 1U}) {
      const Expression& column = test.operands[side];
      if (column.kind != Expression::Kind::slot || !kind_slots.contains(column.slot)) continue;
      for (const std::string& word : texts_of_datum(test.operands[1 - side].value))
        words.push_back(word);
    }
  };
  algebra::visit_all(statement.relation, {in_call, in_test});
  BRAID_TRY(refuse_unknown_kinds(words));
  if (!graph.source.image.schema().is_schemaless()) return Unit{};
  for (const std::string& type : types) {
    const std::vector<RowName> readings{RowName{false, false, type}, RowName{false, true, type}};
    BRAID_TRY(refuse_misspelt_name(readings, graph));
  }
  return Unit{};
}

/// Runs the statement on one thread, since only that thread would see the values.
Status check_by_running(algebra::Statement statement, const Source& source, Request request) {
  admit_other_types(statement.relation);
  request.options.threads = 1;
  BRAID_ASSIGN(
      const algebra::Statement plan,
      make_plan(statement, source, request.options, datum::Budget(request.clock, request.limits)));
  const auto read = [](const algebra::Statement&, Context& context, Pipeline& rows) -> Status {
    context.evaluator.watch_comparisons();
    for (;;) {
      BRAID_TRY(context.budget.poll());
      BRAID_ASSIGN(const Batch batch, rows.next());
      if (batch.size == 0) return context.evaluator.check_comparisons();
    }
  };
  return Execution(plan, source, std::move(request)).read_batches(read);
}

}  // namespace

Status refuse_misspelt_names(const algebra::Statement& statement,
                             std::span<const datum::Datum> parameters, const ReadContext& graph) {
  if (!graph.source.image.schema().is_schemaless()) return Unit{};
  const auto filled = with_given_names(statement, parameters, graph.source.image.schema());
  const algebra::Statement& named = filled ? *filled : statement;
  const algebra::NameUses uses(named);
  for (const auto& [name, reads] : uses.reads()) {
    BRAID_TRY(graph.budget.poll());
    if (!algebra::lack_matters(named, name, reads)) continue;
    std::vector<RowName> readings{name};
    if (reads.may_be_of_edge) readings.push_back({name.is_property, true, name.text});
    BRAID_ASSIGN(const bool is_known, is_known_name(graph, readings));
    if (is_known) continue;
    std::vector<std::string> similar;
    for (const RowName& each : readings) BRAID_TRY(add_similar_names(graph, each, reads, similar));
    if (similar.empty() || uses.may_write(name, parameters)) continue;
    bool is_told_apart = false;
    for (const std::string& text : similar)
      is_told_apart |= uses.tests_alike(name, {name.is_property, name.of_edge, text});
    if (is_told_apart) continue;
    return misspelt_name_error(name, reads, base::misspelt_name(name.text, similar).value_or(""));
  }
  return Unit{};
}

Status refuse_misspelt_name(std::span<const RowName> readings, const ReadContext& graph) {
  BRAID_ASSIGN(const bool is_known, is_known_name(graph, readings));
  if (is_known) return Unit{};
  NameReads of_any_row;
  of_any_row.owners.emplace();
  for (const RowName& name : readings) {
    std::vector<std::string> similar;
    BRAID_TRY(add_similar_names(graph, name, of_any_row, similar));
    if (const auto meant = base::misspelt_name(name.text, similar))
      return misspelt_name_error(name, of_any_row, *meant);
  }
  return Unit{};
}

Status refuse_unmeant_conditions(const algebra::Statement& statement, const Source& source,
                                 Request request, bool may_run) {
  Context context(source, request, statement);
  BRAID_TRY(refuse_misspelt_names(statement, request.parameters, context.graph.context()));
  BRAID_TRY(refuse_unmeant_changes(statement, context.graph.context()));
  std::vector<const Expression*> operands;
  std::set<const algebra::ComparisonWatch*> computed;
  algebra::visit_all(
      statement.relation, {.on_expression = [&](const Expression& operand) {
        if (operand.watch == nullptr) return;
        operands.push_back(&operand);
        const auto& side = operand.watch->operands[operand.watched_side];
        if ((side.origins.empty() || side.has_defaults) && !is_constant_operand(operand))
          computed.insert(operand.watch.get());
      }});
  ComparisonChecks checks(context, true);
  for (const Expression* const operand : operands) {
    if (computed.contains(operand->watch.get())) continue;
    checks.include(*operand);
    if (!is_constant_operand(*operand)) continue;
    // Its own error may be guarded.
    if (const auto values = context.evaluator.evaluate(*operand, {1}))
      BRAID_TRY(checks.note(*operand, **values));
  }
  BRAID_TRY(checks.finish());
  if (computed.empty() || !may_run) return Unit{};
  return check_by_running(statement, source, std::move(request));
}

}  // namespace braid::runtime
