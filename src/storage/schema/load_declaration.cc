// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/load_declaration.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "storage/schema/evolution.h"
#include "storage/schema/printer.h"

namespace braid::schema {
namespace {

/// Format 11 has only kRule. A preference yields to what a file shows, so two cannot conflict.
enum class Use : std::uint8_t { kRule, kTarget, kPreference, kNote };

struct ClauseForm {
  std::string_view word;
  /// As the manual shows them. "..." repeats the last.
  std::string_view arguments;
  /// It may occur once for each first argument.
  bool repeats = false;
  std::optional<bool> is_of_edges = {};
  /// Of the last argument; empty if it is free.
  std::span<const std::string_view> choices = {};
  Use use = Use::kRule;
};

constexpr std::string_view kColumnTypeWords[] = {"string",   "long",      "double",   "boolean",
                                                 "date",     "datetime",  "string[]", "long[]",
                                                 "double[]", "boolean[]", "date[]",   "any"};

constexpr std::string_view kSpellingWords[] = {".", ",", "dmy", "mdy"};
constexpr std::string_view kFormatWords[] = {"csv"};
constexpr std::string_view kQuotesWords[] = {"yes", "no"};
constexpr std::string_view kSpacesWords[] = {"trim", "keep"};

// In the order of printing. These words are stored.
constexpr ClauseForm kClauseForms[] = {
    {"file", "PATTERN", true},
    {"key", "COLUMN...", false, false},
    {"former_key", "COLUMN...", false, false, {}, Use::kNote},
    {"not_unique", "COLUMN...", false, false, {}, Use::kNote},
    {"id_space", "NAME", false, false},
    {"branch_prefix", "", false, false},
    {"from", "COLUMN, TYPE", false, true},
    {"to", "COLUMN, TYPE", false, true},
    {"create_nodes", "", false, true},
    {"undirected", "", false, true, {}, Use::kNote},
    {"skip_hyperedges", "", false, {}, {}, Use::kPreference},
    {"endpoint_key", "TYPE, COLUMN...", true, true, {}, Use::kTarget},
    {"match", "COLUMN..."},
    {"confirmed", "", false, {}, {}, Use::kNote},
    {"reference", "EDGE, TYPE, COLUMN...", true, false},
    {"target", "EDGE, COLUMN...", true, false, {}, Use::kTarget},
    {"reverse", "EDGE", true, false},
    {"split", "COLUMN, CHARACTER", true, false},
    {"plain", "COLUMN", true, false},
    {"table", "FILE, NAME...", true, {}, {}, Use::kPreference},
    {"input_format", "FORMAT", false, {}, kFormatWords, Use::kPreference},
    {"encoding", "NAME", false, {}, {}, Use::kPreference},
    {"json_rows", "MEMBER", false, {}, {}, Use::kPreference},
    {"delimiter", "CHARACTER", false, {}, {}, Use::kPreference},
    {"quotes", "ANSWER", false, {}, kQuotesWords, Use::kPreference},
    {"spaces", "ACTION", false, {}, kSpacesWords, Use::kPreference},
    {"skip_lines", "NUMBER", false, {}, {}, Use::kPreference},
    {"header", "COLUMN...", false, {}, {}, Use::kPreference},
    {"no_header", "", false, {}, {}, Use::kPreference},
    {"total_row", "ACTION", false, {}, kRowChoiceWords},
    {"after_gap", "ACTION", false, {}, kRowChoiceWords},
    {"columns", "COLUMN..."},
    {"rename", "COLUMN, PROPERTY", true},
    {"skip", "COLUMN", true},
    {"null", "TEXT", true},
    {"list_delimiter", "CHARACTER"},
    {"time_unit", "UNIT", false, {}, kTimeUnitWords},
    {"date_order", "ORDER", false, {}, kDateOrderWords},
    {"years_from", "YEAR"},
    {"truncate_times", "", false, {}, {}, Use::kPreference},
    {"decimal_mark", "CHARACTER", false, {}, std::span(kSpellingWords).first(2), Use::kPreference},
    {"spelling", "COLUMN, MARK_OR_ORDER", true, {}, kSpellingWords, Use::kPreference},
    {"options", "FILE...", true, {}, {}, Use::kPreference},
    {"column", "COLUMN, TYPE", true, {}, kColumnTypeWords},
    {"unit", "PROPERTY, UNIT", true, {}, {}, Use::kNote},
    {"inferred", "", false, {}, {}, Use::kNote},
    {"guessed", "PROPERTY, TYPE", true, {}, {}, Use::kNote},
    {"refreshed", "TEXT", false, {}, {}, Use::kNote},
    {"supplied_by", "NAME...", false, {}, {}, Use::kNote}};

const ClauseForm* form_of(const LoadClause& clause) {
  return std::ranges::find(kClauseForms, clause.word, &ClauseForm::word);
}

/// The clause that decides the same matter.
const LoadClause* rival_of(const LoadClause& clause, const NamedDeclaration* plan) {
  if (!form_of(clause)->repeats) return find_clause(plan, clause.word);
  return find_clause(plan, clause.word, clause.arguments.front());
}

/// The word of a clause, and its first argument if it may occur once for each.
using ClauseMatter = std::pair<std::string_view, std::string_view>;

ClauseMatter matter_decided_by(const LoadClause& clause) {
  return {clause.word, form_of(clause)->repeats ? std::string_view(clause.arguments.front()) : ""};
}

/// rival_of() for many clauses. The plan may be null, and outlives it.
class ClauseRivals {
 public:
  explicit ClauseRivals(const NamedDeclaration* plan) {
    if (plan == nullptr) return;
    for (const LoadClause& each : plan->clauses) all_.try_emplace(matter_decided_by(each), &each);
  }

  const LoadClause* of(const LoadClause& clause) const {
    const auto found = all_.find(matter_decided_by(clause));
    return found == all_.end() ? nullptr : found->second;
  }

 private:
  std::map<ClauseMatter, const LoadClause*> all_;
};

bool are_same_clause(const LoadClause* one, const LoadClause* other) {
  return one == nullptr || other == nullptr ? one == other : *one == *other;
}

/// Whether both give a row the same id.
bool have_same_ids(const NamedDeclaration& one, const NamedDeclaration& other) {
  if (!describes_table(&one) || !describes_table(&other)) return true;
  const bool changes_key = find_clause(&other, "former_key") != nullptr;
  return (changes_key || are_same_clause(find_clause(&one, "key"), find_clause(&other, "key"))) &&
         are_same_clause(find_clause(&one, "id_space"), find_clause(&other, "id_space"));
}

/// Of two guesses for one property, the merged schema has the one with the higher rank.
std::ptrdiff_t rank_of_guess(const LoadClause& clause) {
  constexpr std::string_view kWider[] = {"I64", "U64", "F64", "DateTime", "String", "Json"};
  if (clause.arguments[1] == kEmptyGuess) return -2;
  if (clause.arguments[1] == kBlankGuess || clause.arguments[1] == kEmptyListsGuess) return -1;
  const auto* const found = std::ranges::find(kWider, clause.arguments[1]);
  return found == std::end(kWider) ? 0 : found - kWider + 1;
}

/// The `rename` and `column` clauses whose column gets a type from a `rename` of `newer`.
std::set<ClauseMatter> matters_with_stated_types(const NamedDeclaration& newer) {
  std::set<ClauseMatter> matters;
  for (const auto& [word, arguments] : newer.clauses) {
    if (word != "rename") continue;
    const std::string_view target = arguments[1];
    for (auto at = target.find(':', 1); at != std::string::npos; at = target.find(':', at + 1)) {
      matters.emplace("rename", arguments[0]);
      matters.emplace("column", target.substr(0, at));
    }
  }
  return matters;
}

std::string problem_of_options(const LoadClause& options) {
  constexpr std::string_view kWords[] = {"encoding",   "delimiter",   "spaces",
                                         "null",       "time_unit",   "list_delimiter",
                                         "date_order", "decimal_mark"};
  if (options.arguments.size() % 2 == 0) return "write options(FILE, CLAUSE, VALUE, ...)";
  for (const LoadClause& each : clauses_in_options(options)) {
    if (std::ranges::count(kWords, each.word) == 0)
      return fmt::format("options takes the clauses {}", fmt::join(kWords, ", "));
    if (std::string problem = problem_of(each, false); !problem.empty()) return problem;
  }
  return {};
}

/// `plan` without the clauses that `newer` replaces.
NamedDeclaration without_replaced(NamedDeclaration plan, const NamedDeclaration& newer) {
  const ClauseRivals rivals(&newer);
  const std::set<ClauseMatter> stated = matters_with_stated_types(newer);
  std::erase_if(plan.clauses, [&](const LoadClause& clause) {
    return rivals.of(clause) != nullptr &&
           (is_note(clause) || clause.word == "match" || clause.word == "options" ||
            (clause.word == "key" &&
             std::ranges::equal(clause.arguments, arguments_of(&newer, "former_key"))) ||
            stated.contains(matter_decided_by(clause)));
  });
  return plan;
}

/// A `rename` that only gives a stored `column` another type has done its work.
void drop_new_stated_types(const NamedDeclaration& stored, NamedDeclaration& merged) {
  const ClauseRivals rivals(&stored);
  std::erase_if(merged.clauses, [&](const LoadClause& clause) {
    return clause.word == "rename" && rivals.of(clause) == nullptr &&
           clause.arguments[1].starts_with(clause.arguments[0] + ':') &&
           rivals.of({"column", {clause.arguments[0]}}) != nullptr;
  });
}

/// Lets `guessed` and `unit` follow the properties that were renamed.
void rename_guesses(const Schema& before, const Schema& after, NamedDeclaration& plan) {
  const RecordType* is = after.node_type(plan.labels.front());
  if (plan.is_edge) is = after.edge_type(plan.labels.front());
  if (is == nullptr) return;
  const RecordType* was = before.node_type(is->id);
  if (plan.is_edge) was = before.edge_type(is->id);
  for (LoadClause& clause : plan.clauses) {
    if (was == nullptr || (clause.word != "guessed" && clause.word != "unit")) continue;
    const Property* const earlier = was->property(clause.arguments[0]);
    const Property* const later = earlier == nullptr ? nullptr : is->property(earlier->id);
    if (later != nullptr && find_clause(&plan, clause.word, later->name) == nullptr)
      clause.arguments[0] = later->name;
  }
}

}  // namespace

NamedDeclaration load_declaration(bool is_edge, const std::string& label) {
  NamedDeclaration out;
  out.name = (is_edge ? "load edge " : "load node ") + label;
  out.kind = NamedDeclaration::Kind::load;
  out.is_edge = is_edge;
  out.labels = {label};
  return out;
}

const NamedDeclaration* find_plan(const NamedList& list, bool is_edge, std::string_view label) {
  for (const NamedDeclaration& each : list) {
    if (each.is_plan() && each.is_edge == is_edge && each.labels.front() == label) return &each;
  }
  return nullptr;
}

NamedList plan_of(const Schema& schema) {
  NamedList plan;
  for (const NamedDeclaration& each : schema.document().named) {
    if (each.is_plan()) plan.push_back(each);
  }
  return plan;
}

bool is_undirected(const Schema& schema, std::string_view edge_type) {
  return find_clause(find_plan(schema.document().named, true, edge_type), "undirected") != nullptr;
}

std::uint16_t first_year_of(std::string_view text) {
  if (text.size() != 4 || !base::is_digits(text) || text < "1000" || text > "9900") return 0;
  return static_cast<std::uint16_t>(std::stoi(std::string(text)));
}

std::string problem_of(const LoadClause& clause, bool is_edge) {
  const auto applies = [&](const ClauseForm& form) {
    return form.is_of_edges.value_or(is_edge) == is_edge;
  };
  const ClauseForm* const form = form_of(clause);
  if (form == std::end(kClauseForms) || !applies(*form)) {
    std::vector<std::string_view> words;
    for (const ClauseForm& each : kClauseForms) {
      if (applies(each)) words.push_back(each.word);
    }
    return fmt::format("expected one of {}", fmt::join(words, ", "));
  }
  const std::vector<std::string>& given = clause.arguments;
  const auto least = form->arguments.empty() ? 0 : std::ranges::count(form->arguments, ',') + 1;
  if (std::ssize(given) < least ||
      (std::ssize(given) > least && !form->arguments.ends_with("...")) ||
      std::ranges::count(given, "") > 0 ||
      (form->arguments.ends_with("CHARACTER") && given.back().size() != 1) ||
      (form->arguments == "NUMBER" && (given[0].size() > 9 || !base::is_digits(given[0]))))
    return least == 0 ? clause.word + " takes no arguments"
                      : fmt::format("write {}({})", form->word, form->arguments);
  if (clause.word == "options") return problem_of_options(clause);
  if (clause.word == "years_from" && first_year_of(given[0]) == 0)
    return "years_from takes a year from 1000 to 9900";
  if (form->choices.empty() || std::ranges::count(form->choices, given.back()) > 0) return {};
  return fmt::format("{} takes one of {}", form->word, fmt::join(form->choices, ", "));
}

const LoadClause* find_clause(const NamedDeclaration* plan, std::string_view word,
                              std::optional<std::string_view> subject) {
  if (plan == nullptr) return nullptr;
  for (const LoadClause& each : plan->clauses) {
    if (each.word == word && (!subject || each.arguments.front() == *subject)) return &each;
  }
  return nullptr;
}

std::span<const std::string> arguments_of(const NamedDeclaration* plan, std::string_view word) {
  const LoadClause* const clause = find_clause(plan, word);
  return clause == nullptr ? std::span<const std::string>() : clause->arguments;
}

bool add_clause(NamedDeclaration& plan, LoadClause clause) {
  if (rival_of(clause, &plan) != nullptr) return false;
  const auto place = std::ranges::upper_bound(plan.clauses, form_of(clause), {}, form_of);
  plan.clauses.insert(place, std::move(clause));
  return true;
}

std::vector<LoadClause> clauses_in_options(const LoadClause& options) {
  std::vector<LoadClause> clauses;
  for (std::size_t i = 1; i + 1 < options.arguments.size(); i += 2)
    clauses.push_back({options.arguments[i], {options.arguments[i + 1]}});
  return clauses;
}

bool is_note(const LoadClause& clause) { return form_of(clause)->use == Use::kNote; }

bool describes_table(const NamedDeclaration* plan) {
  return plan != nullptr && (plan->clauses.empty() || !std::ranges::all_of(plan->clauses, is_note));
}

bool keeps_ids(const RecordType& before, const RecordType& after, const Schema& later) {
  return has_same_key(before, after) ||
         (!after.is_keyed() && later.node_type(after.name) == &after &&
          find_clause(find_plan(later.document().named, false, after.name), "key") != nullptr);
}

std::string guess_word(columnar::PropertyType type) {
  type.nullable = false;
  return columnar::to_string(type);
}

Guess guess_of(const NamedDeclaration* plan, const RecordType& type, std::size_t property) {
  const Property& own = type.properties[property];
  const LoadClause* const clause = find_clause(plan, "guessed", own.name);
  const auto is_its = [&](const Check& check) { return check.property == property; };
  if (clause == nullptr || (!own.type.nullable && !type.is_key_member(property)) ||
      !own.default_text.empty() || !own.from_interface.empty() ||
      type.range_of(property) != nullptr || std::ranges::any_of(type.checks, is_its))
    return Guess::kNone;
  const std::string word = guess_word(own.type);
  const std::string& guess = clause->arguments[1];
  if (guess == kEmptyGuess || guess == kBlankGuess)
    return word == "String" ? Guess::kEmpty : Guess::kNone;
  if (guess == kEmptyListsGuess) return word == "[String]" ? Guess::kEmpty : Guess::kNone;
  return guess == word ? Guess::kType : Guess::kNone;
}

std::optional<NamedDeclaration> merge_plans(const NamedDeclaration* base,
                                            const NamedDeclaration& ours,
                                            const NamedDeclaration& theirs) {
  if (!ours.is_plan() || !theirs.is_plan() ||
      (!describes_table(base) && !have_same_ids(ours, theirs)))
    return std::nullopt;
  NamedDeclaration merged = load_declaration(ours.is_edge, ours.labels.front());
  const ClauseRivals in_base(base);
  std::set<ClauseMatter> decided;
  for (const NamedDeclaration* const side : {&ours, &theirs}) {
    const ClauseRivals in_other(side == &ours ? &theirs : &ours);
    for (const LoadClause& clause : side->clauses) {
      const LoadClause* const was = in_base.of(clause);
      const LoadClause* const other = in_other.of(clause);
      if (are_same_clause(&clause, was) && !are_same_clause(other, was)) continue;
      if (!are_same_clause(&clause, other) && !are_same_clause(other, was)) {
        const bool is_guess = clause.word == "guessed";
        if (is_guess && other != nullptr && rank_of_guess(*other) > rank_of_guess(clause)) continue;
        // The type of a column is only a preference too, so ours stays.
        if (!is_guess && clause.word != "column" && form_of(clause)->use != Use::kPreference)
          return std::nullopt;
      }
      if (decided.insert(matter_decided_by(clause)).second) merged.clauses.push_back(clause);
    }
  }
  const auto by_form = [](const LoadClause& one, const LoadClause& other) {
    return one.word != other.word && form_of(one) < form_of(other);
  };
  std::ranges::stable_sort(merged.clauses, by_form);
  return merged;
}

Result<NamedList> with_plan(NamedList list, const NamedList& more) {
  for (const NamedDeclaration& each : more) {
    const auto found = std::ranges::find(list, each.name, &NamedDeclaration::name);
    std::optional<NamedDeclaration> merged = each;
    if (found != list.end()) {
      const NamedDeclaration kept = without_replaced(*found, each);
      if (!kept.is_plan() || !kept.clauses.empty()) merged = merge_plans(nullptr, kept, each);
      if (merged) drop_new_stated_types(*found, *merged);
      // The order of the clauses is no reason for a new schema.
      const ClauseRivals stored(&*found);
      const auto is_stored = [&](const LoadClause& one) {
        return are_same_clause(stored.of(one), &one);
      };
      if (merged && found->is_plan() && found->clauses.size() == merged->clauses.size() &&
          std::ranges::all_of(merged->clauses, is_stored))
        continue;
    }
    if (!merged) {
      return Error(ErrorCode::read_set_changed,
                   "the branch now has another plan for " + each.labels.front())
          .with("remedy", "load the files again; they will follow that plan");
    }
    if (found != list.end()) list.erase(found.index());
    list.push_back(*std::move(merged));
  }
  return list;
}

NamedList with_inherited_plan(const Schema& before, const Schema& after) {
  const auto rename = [&](bool is_edge, std::string& name) {
    const auto find = [is_edge](const Schema& schema, const auto& wanted) -> const RecordType* {
      if (is_edge) return schema.edge_type(wanted);
      return schema.node_type(wanted);
    };
    const RecordType* const was = find(after, name) == nullptr ? find(before, name) : nullptr;
    if (const RecordType* const is = was == nullptr ? nullptr : find(after, was->id))
      name = is->name;
  };
  NamedList given = after.document().named;
  if (plan_of(after).empty()) {
    for (const NamedDeclaration& each : plan_of(before)) given.push_back(each);
  }
  NamedList out;
  for (NamedDeclaration each : given) {
    if (each.is_plan()) {
      const std::string label = each.labels.front();
      rename(each.is_edge, each.labels.front());
      if (each.labels.front() != label) add_clause(each, {"file", {label}});
      each.name = load_declaration(each.is_edge, each.labels.front()).name;
      rename_guesses(before, after, each);
    }
    for (auto& [word, arguments] : each.clauses) {
      if (word == "reference" || word == "reverse" || word == "target") rename(true, arguments[0]);
      if (word == "reference" || word == "from" || word == "to") rename(false, arguments[1]);
      if (word == "endpoint_key") rename(false, arguments[0]);
    }
    out.push_back(std::move(each));
  }
  return out;
}

bool differ_only_in_plans(const Schema& one, const Schema& other) {
  const NamedList& was = one.document().named;
  const NamedList& is = other.document().named;
  const auto [erased, kept] = was.difference_to(is);
  auto lost = std::ranges::count_if(erased, [&](std::size_t at) { return !was[at].is_plan(); });
  for (std::size_t at = kept; at < is.size(); ++at) lost -= is[at].is_plan() ? 0 : 1;
  if (lost != 0) return false;
  const auto rest_of = [](const Schema& schema) {
    Document document = schema.document();
    for (std::size_t i = document.named.size(); i-- > 0;) {
      if (document.named[i].is_plan()) document.named.erase(i);
    }
    return document;
  };
  const Document first = rest_of(one);
  const Document second = rest_of(other);
  if (first.named != second.named) return false;
  // Equal texts do not show that a type was dropped and added again.
  const auto is_of_plan = [](const SchemaChange& change) {
    return change.before.starts_with("load ") || change.after.starts_with("load ");
  };
  return one.shares_types_with(other) ||
         (print(first) == print(second) &&
          std::ranges::all_of(list_changes(one, other), is_of_plan));
}

}  // namespace braid::schema
