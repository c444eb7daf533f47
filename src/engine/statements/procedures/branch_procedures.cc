// SPDX-License-Identifier: Apache-2.0
// braid.branch.*
#include <string>
#include <utility>

#include <fmt/format.h>

#include "engine/core/diff_reading.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/procedures/graph_procedure.h"

namespace braid::engine {
namespace {

Result<std::string> branch_argument(const datum::Datum& given, std::string_view name,
                                    const std::string& otherwise = {}) {
  if (given.is_null() && !otherwise.empty()) return otherwise;
  if (given.is(datum::Type::string) && !given.text().empty()) return std::string(given.text());
  return apoc::invalid_argument(
      fmt::format("the argument `{}` must name a branch; pass a String that is not empty", name));
}

Status yield_branches(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const QueryResult all, branch_rows(origin.graph));
  return emit_values(call, all.rows);
}

Status yield_diff(apoc::Routine& call, const StatementOrigin& origin) {
  static constexpr std::uint64_t kDiffPageRows = 256;
  DiffRange range{.from = {}, .to = {}, .from_merge_base = true};
  BRAID_ASSIGN(range.to, revision_argument(call[0], "source", origin));
  BRAID_ASSIGN(range.from, revision_argument(call[1], "target", origin, true));
  return read_diff(origin.graph, range, {}, [&call](DiffCursor& cursor) -> Status {
    BRAID_TRY(emit_values(call, diff_rows(cursor.summary()).rows));
    while (true) {
      Diff page;
      BRAID_ASSIGN(page.rows, cursor.next(kDiffPageRows));
      if (page.rows.empty()) return Unit{};
      BRAID_TRY(emit_values(call, diff_rows(std::move(page)).rows));
    }
  });
}

/// Without `from`, it deletes the branch.
BoundCommand branch_command(const std::string& name, const std::optional<std::string>& from) {
  const auto rehearsed = std::make_shared<std::optional<CommitId>>();
  return {[name, from, rehearsed](Graph& graph, MutateOptions how) -> Result<StatementResult> {
    how.resolved = *rehearsed;
    BRAID_ASSIGN(StatementResult done, create_or_delete_branch(graph, name, from, how));
    std::vector<Value>& row = done.returned.rows.front();
    row.erase(row.begin());  // the column `kind`
    const auto* const commit = row.back().as<std::string>();
    *rehearsed = CommitId{Ulid::parse(commit != nullptr ? *commit : "").value_or(Ulid{})};
    return done;
  }};
}

Result<BoundCommand> bind_branch_create(apoc::Routine& call, const StatementOrigin& origin) {
  BRAID_ASSIGN(const std::string name, branch_argument(call[0], "name"));
  BRAID_ASSIGN(const std::string from, revision_argument(call[1], "from", origin, true));
  return branch_command(name, from);
}

Result<BoundCommand> bind_branch_delete(apoc::Routine& call, const StatementOrigin& /*origin*/) {
  BRAID_ASSIGN(const std::string name, branch_argument(call[0], "name"));
  return branch_command(name, std::nullopt);
}

}  // namespace

Result<std::string> revision_argument(const datum::Datum& given, std::string_view name,
                                      const StatementOrigin& origin, bool is_optional) {
  constexpr std::string_view kHead = "HEAD";
  BRAID_ASSIGN(std::string text,
               branch_argument(given, name, std::string(is_optional ? kHead : "")));
  if (text.substr(0, text.find_first_of("~^")) != kHead) return text;
  if (!origin.branch.empty()) return origin.branch + text.substr(kHead.size());
  return apoc::invalid_argument(
      fmt::format("a past version is on no branch; name one in the argument `{}`", name));
}

Result<CommitId> commit_id_argument(const datum::Datum& given, std::string_view name) {
  if (given.is(datum::Type::string)) {
    if (const std::optional<Ulid> id = Ulid::parse(given.text())) return CommitId{*id};
  }
  return apoc::invalid_argument(
      fmt::format("`{}` must be a whole commit id; pass the one that you reviewed", name));
}

apoc::Procedures branch_readers() {
  constexpr auto kString = datum::Type::string;
  return {
      define_reader({"braid.branch.list",
                     {},
                     0,
                     {{"branch", kString}, {"commit", kString}, {"version", datum::Type::integer}}},
                    yield_branches),
      define_reader(
          {"braid.branch.diff",
           {{"source", kString}, {"target", kString}},
           1,
           {{"kind", kString}, {"type", kString}, {"id", kString}, {"before"}, {"after"}}},
          yield_diff)};
}

std::vector<CommandProcedure> branch_commands() {
  constexpr auto kString = datum::Type::string;
  const std::vector<algebra::ProcedureSignature::Field> results = {{"branch", kString},
                                                                   {"commit", kString}};
  return {
      CommandProcedure({"braid.branch.create", {{"name", kString}, {"from", kString}}, 1, results},
                       bind_branch_create),
      CommandProcedure({"braid.branch.delete", {{"name", kString}}, 1, results},
                       bind_branch_delete)};
}

}  // namespace braid::engine
