// SPDX-License-Identifier: Apache-2.0
#include "query/lang/cypher/comparison_context.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/util/ascii.h"

namespace braid::cypher {
namespace {

using algebra::Alternatives;

bool is_comparison_term(const Term& term) {
  if (term.operands.size() != 2) return false;
  return term.kind == Term::Kind::comparison || term.kind == Term::Kind::in_list ||
         term.kind == Term::Kind::starts_with ||
         (term.kind == Term::Kind::call &&
          base::is_one_of(term.name, {"ends with", "contains", "=~", "apoc.coll.contains"}));
}

bool is_inequality_term(const Term& term) {
  return term.kind == Term::Kind::comparison && base::is_one_of(term.names[0], {"<>", "!="});
}

/// Equal for `2` and `'2'`, and for `true` and `'True'`.
std::size_t spelling_hash(const Term& literal) {
  const datum::Datum& value = literal.value;
  if (value.is(datum::Type::boolean))
    return std::hash<std::string>()(value.is_true() ? "true" : "false");
  if (value.is_number()) return std::hash<double>()(value.as_real());
  if (!value.is(datum::Type::string)) return literal.hash;
  const auto number = base::parse_number<double>(value.text());
  return number ? std::hash<double>()(*number)
                : std::hash<std::string>()(base::lower_case(value.text()));
}

/// A condition on the type of a value.
struct TypeGuard {
  const Term* subject = nullptr;
  /// The types that it may have where the condition is true, and where it is false.
  functions::TypeSet if_true = 0;
  functions::TypeSet if_false = 0;
};

const Term* subject_of_type_name(const Term& term) {
  const bool names_type =
      term.kind == Term::Kind::call && !term.operands.empty() &&
      base::is_one_of(term.name, {"valuetype", "apoc.meta.cypher.type", "apoc.meta.cypher.istype"});
  return names_type ? term.operands[0] : nullptr;
}

std::optional<TypeGuard> type_guard_of(const Term& test) {
  if (test.kind == Term::Kind::negation) {
    std::optional<TypeGuard> guard = type_guard_of(*test.operands[0]);
    if (guard) std::swap(guard->if_true, guard->if_false);
    return guard;
  }
  if (test.kind == Term::Kind::type_test) {
    const functions::TypeSet lists =
        test.type->lists.empty() ? 0 : functions::type_set(datum::Type::list);
    return TypeGuard{test.operands[0], test.type->types | lists, ~test.type->types};
  }
  if (const Term* const subject = subject_of_type_name(test)) return TypeGuard{subject};
  if (!is_comparison_term(test)) return std::nullopt;
  for (const std::size_t side : {0U, 1U}) {
    const Term& operand = *test.operands[side];
    if (const Term* const subject = subject_of_type_name(operand)) return TypeGuard{subject};
    // As in `toString(x) = x`.
    if (operand.kind == Term::Kind::call && operand.name.starts_with("to") &&
        operand.operands.size() == 1 && same_term(*operand.operands[0], *test.operands[1 - side]))
      return TypeGuard{operand.operands[0]};
  }
  return std::nullopt;
}

class ContextFinder {
  using Kind = Term::Kind;

 public:
  ComparisonContexts find(const SyntaxTree& tree) && {
    for (const Query& query : tree.queries) {
      for (const Clauses& clauses : query.branches) add_clauses(clauses, &query == tree.root);
    }
    std::set<const Term*> nested;
    for (const Term& term : tree.terms) {
      if (term.kind != Kind::all_of && term.kind != Kind::any_of) continue;
      for (const Term* const operand : term.operands) {
        if (operand->kind == term.kind) nested.insert(operand);
      }
    }
    for (const Term& term : tree.terms) {
      if (!nested.contains(&term)) add_term(term);
    }
    for (const Term& term : tree.terms) {
      if (is_comparison_term(term)) add_operands(term);
    }
    return std::move(contexts_);
  }

 private:
  /// In a part of the text, a value has only these types.
  struct GuardedText {
    const Term* subject = nullptr;
    functions::TypeSet types = 0;
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
  };

  static std::uint64_t end_of(const Term& term) { return term.span.byte + term.span.length; }

  ComparisonContext& context_of(const Term& comparison) {
    return contexts_[{comparison.span.byte, comparison.span.length}];
  }

  /// Notes that the condition has this outcome between the two bytes.
  void add_guards(const Term* condition, bool outcome, std::uint64_t begin, std::uint64_t end) {
    for (const Term* const test : flatten(condition, outcome ? Kind::all_of : Kind::any_of)) {
      if (const auto guard = type_guard_of(*test)) {
        guards_.emplace(
            guard->subject->hash,
            GuardedText{guard->subject, outcome ? guard->if_true : guard->if_false, begin, end});
      }
    }
  }

  void add_clauses(const Clauses& clauses, bool is_outermost) {
    const auto aggregates = [](const Item& item) { return item.term->has_aggregate; };
    bool leads_to_write = false;
    for (auto clause = clauses.rbegin(); clause != clauses.rend(); ++clause) {
      for (const PathSyntax& path : clause->paths) {
        for (const ElementSyntax& node : path.nodes) rows_.insert(node.variable);
        for (const EdgeSyntax& edge : path.edges) rows_.insert(edge.variable);
      }
      if (clause->where != nullptr)
        add_guards(clause->where, true, clause->where->span.byte, UINT64_MAX);
      if (leads_to_write && is_outermost && !clause->is_optional) {
        for (const Term* const test : flatten(clause->where, Kind::all_of)) narrowing_.insert(test);
      }
      if (clause->kind == Clause::Kind::with && std::ranges::any_of(clause->items, aggregates))
        is_outermost = is_outermost && !leads_to_write;
      leads_to_write = leads_to_write || clause->writes() || !clause->batching.empty();
    }
  }

  void add_term(const Term& term) {
    if (term.kind == Kind::any_of || term.kind == Kind::all_of) {
      add_guards(&term, term.kind == Kind::all_of, term.span.byte, end_of(term));
      add_alternatives(flatten(&term, term.kind), term.kind == Kind::all_of,
                       term.kind == Kind::any_of && narrowing_.contains(&term));
    } else if (term.kind == Kind::comprehension) {
      add_guards(term.operands[1], true, term.span.byte, end_of(term));
    } else if (term.kind == Kind::searched_case || term.kind == Kind::simple_case) {
      add_case(term);
    }
  }

  void add_case(const Term& term) {
    const bool has_subject = term.kind == Kind::simple_case;
    if (has_subject) add_guards(term.operands[0], true, term.span.byte, end_of(term));
    Terms tests;
    for (std::size_t i = has_subject ? 1 : 0; i + 1 < term.operands.size(); i += 2) {
      const Term& value = *term.operands[i + 1];
      add_guards(term.operands[i], true, value.span.byte, end_of(value));
      add_guards(term.operands[i], false, end_of(value), end_of(term));
      for (const Term* const test : flatten(term.operands[i], Kind::any_of)) tests.push_back(test);
    }
    add_alternatives(tests, false, false);
  }

  /// `are_negated`: the branches are joined by AND, and each excludes a match.
  void add_alternatives(const Terms& branches, bool are_negated, bool only_narrows) {
    Alternatives all{.only_narrows = only_narrows};
    Terms comparisons;
    for (std::size_t branch = 0; branch < branches.size(); ++branch) {
      for (const Term* test : flatten(branches[branch], Kind::all_of)) {
        const bool has_not = test->kind == Kind::negation;
        if (has_not) test = test->operands[0];
        if (!is_comparison_term(*test) || (has_not != is_inequality_term(*test)) != are_negated)
          continue;
        comparisons.push_back(test);
        all.members.push_back(member_of(*test, branch));
      }
    }
    constexpr std::size_t kAlternativesMax = 1000;  // with more, each is judged alone
    if (comparisons.size() > kAlternativesMax) return;
    if (comparisons.size() < 2 || all.members.front().branch == all.members.back().branch) return;
    std::map<std::size_t, std::set<std::size_t>> branches_with;
    for (const Alternatives::Member& member : all.members) {
      for (const std::size_t value : member.values) branches_with[value].insert(member.branch);
    }
    const auto shared = std::make_shared<const Alternatives>(std::move(all));
    for (std::size_t i = 0; i < comparisons.size(); ++i) {
      ComparisonContext& context = context_of(*comparisons[i]);
      if (context.alternative.all != nullptr &&
          context.alternative.all->members.size() > comparisons.size())
        continue;
      context.alternative = {shared, i};
      context.is_tied = std::ranges::any_of(shared->members[i].given, [&](std::size_t value) {
        return branches_with[value].size() > 1;
      });
    }
  }

  Alternatives::Member member_of(const Term& comparison, std::size_t branch) const {
    Alternatives::Member member{.branch = branch};
    std::set<std::size_t> literals;
    for (const Term* const operand : comparison.operands) {
      if (operand->kind == Kind::literal) literals.insert(spelling_hash(*operand));
      add_values(*operand, member);
    }
    member.values.insert(literals.begin(), literals.end());
    if (!literals.empty()) member.given = literals;
    if (member.given.empty() && member.values.size() > 1) member.given = member.values;
    return member;
  }

  void add_values(const Term& term, Alternatives::Member& member) const {
    const Term* root = &term;
    while (root->kind == Kind::property || root->kind == Kind::subscript) root = root->operands[0];
    if (root->kind != Kind::variable && root->kind != Kind::parameter &&
        root->kind != Kind::case_subject) {
      for (const Term* const operand : term.operands) add_values(*operand, member);
      return;
    }
    member.values.insert(term.hash);
    member.reads_rows = member.reads_rows || root->kind != Kind::parameter;
    if (root->kind == Kind::parameter ||
        (root->kind == Kind::variable && !rows_.contains(root->name)))
      member.given.insert(term.hash);
  }

  void add_operands(const Term& comparison) {
    for (const std::size_t side : {0U, 1U}) {
      const Term& operand = *comparison.operands[side];
      const auto [first, last] = guards_.equal_range(operand.hash);
      for (auto each = first; each != last; ++each) {
        const GuardedText& guard = each->second;
        if (guard.begin <= comparison.span.byte && comparison.span.byte < guard.end &&
            same_term(*guard.subject, operand))
          context_of(comparison).admitted[side] &= guard.types;
      }
      if (operand.kind == Kind::call && operand.name == "coalesce" && operand.operands.size() > 1 &&
          operand.operands.back()->kind != Kind::literal &&
          same_term(*operand.operands.back(), *comparison.operands[1 - side]))
        context_of(comparison).tests_default = true;
    }
  }

  /// The variables of patterns.
  std::set<std::string> rows_;
  /// The conditions that only select the rows of a write.
  std::set<const Term*> narrowing_;
  /// By the hash of the subject.
  std::multimap<std::size_t, GuardedText> guards_;
  ComparisonContexts contexts_;
};

}  // namespace

ComparisonContexts comparison_contexts(const SyntaxTree& tree) {
  if (std::ranges::none_of(tree.terms, is_comparison_term)) return {};
  return ContextFinder().find(tree);
}

}  // namespace braid::cypher
