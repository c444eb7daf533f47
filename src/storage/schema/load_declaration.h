// SPDX-License-Identifier: Apache-2.0
// The `load` declarations of a schema, which together are the plan of its loads
// (docs/inputs/plans.md). bindings.h resolves their keys and foreign keys.
// Layer: schema.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "storage/schema/schema.h"

namespace braid::schema {

/// In `match`, the endpoints of an edge.
inline constexpr std::string_view kPlanEndpoints[] = {"@src", "@dst"};
/// The arguments of `time_unit` and `date_order`, in the order of their enumerations from 1.
inline constexpr std::string_view kTimeUnitWords[] = {"days", "s", "ms", "us", "ns", "digits"};
inline constexpr std::string_view kDateOrderWords[] = {"dmy", "mdy"};
/// The same for `total_row` and `after_gap`.
inline constexpr std::string_view kRowChoiceWords[] = {"keep", "skip"};
/// In `guessed`, a String that was chosen because the column had no value.
inline constexpr std::string_view kEmptyGuess = "empty";
/// The same if it had cells such as "" and NA, which are stored, and for a list without elements.
inline constexpr std::string_view kBlankGuess = "blank";
inline constexpr std::string_view kEmptyListsGuess = "[]";

/// The ID space of the nodes with this label, if their keys clash with those of another label.
inline std::string inferred_space(const std::string& label) { return '~' + label; }

/// Without clauses.
NamedDeclaration load_declaration(bool is_edge, const std::string& label);
const NamedDeclaration* find_plan(const NamedList& list, bool is_edge, std::string_view label);
NamedList plan_of(const Schema& schema);
/// Whether the plan says that the edges of this type have no direction. Each is stored once.
bool is_undirected(const Schema& schema, std::string_view edge_type);
/// The argument of `years_from`; 0 unless it is a year from 1000 to 9900.
std::uint16_t first_year_of(std::string_view text);

/// Why the clause is not valid for nodes or edges; empty if it is.
std::string problem_of(const LoadClause& clause, bool is_edge);
/// `subject` is the first argument of a clause that may occur several times. `plan` may be null.
const LoadClause* find_clause(const NamedDeclaration* plan, std::string_view word,
                              std::optional<std::string_view> subject = {});
/// Empty if there is no such clause.
std::span<const std::string> arguments_of(const NamedDeclaration* plan, std::string_view word);
/// Returns false, and adds nothing, if the plan already decides this matter.
bool add_clause(NamedDeclaration& plan, LoadClause clause);
/// The clauses that `options` has for its file.
std::vector<LoadClause> clauses_in_options(const LoadClause& options);
/// Whether the clause only records what loads have done, and says nothing about reading a table.
bool is_note(const LoadClause& clause);
/// False for null, and for a declaration that has only notes.
bool describes_table(const NamedDeclaration* plan);

/// Whether the rows of a type keep their ids. A node type may give up its `@key` for a `key` in the
/// plan of `later`, the schema of `after`.
bool keeps_ids(const RecordType& before, const RecordType& after, const Schema& later);

enum class Guess : std::uint8_t { kNone, kType, kEmpty };
/// A property is guessed while it is as inference has written it. `plan` may be null.
Guess guess_of(const NamedDeclaration* plan, const RecordType& type, std::size_t property);
/// The type as `guessed` names it.
std::string guess_word(columnar::PropertyType type);

/// Clause by clause. Nothing if the sides contradict each other. `base` may be null.
std::optional<NamedDeclaration> merge_plans(const NamedDeclaration* base,
                                            const NamedDeclaration& ours,
                                            const NamedDeclaration& theirs);
/// `list` with the clauses of `more`, whose notes, `match`, `options` and stated types replace its
/// own.
/// Errors: `read_set_changed` if they contradict it.
Result<NamedList> with_plan(NamedList list, const NamedList& more);
/// The declarations of `after`. It inherits the plan if it has none, and the plan follows the types
/// that were renamed.
NamedList with_inherited_plan(const Schema& before, const Schema& after);
bool differ_only_in_plans(const Schema& one, const Schema& other);

}  // namespace braid::schema
