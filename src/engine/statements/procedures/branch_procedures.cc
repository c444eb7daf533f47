// SPDX-License-Identifier: Apache-2.0
// braid.branch.diff, which is the only procedure of branches that no operation gives.
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "engine/core/diff_reading.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/procedures/graph_procedure.h"

namespace braid::engine {
namespace {

Status yield_diff(apoc::Routine& call, const StatementOrigin& origin) {
  static constexpr env::Cap kDiffPageRows{256, 2, env::Beyond::kSpills};
  DiffRange range{.from = {}, .to = {}, .from_merge_base = true};
  BRAID_ASSIGN(range.to, revision_argument(call[0], "source", origin));
  BRAID_ASSIGN(range.from, revision_argument(call[1], "target", origin, true));
  return read_diff(origin.graph, range, {}, [&call](DiffCursor& cursor) -> Status {
    BRAID_TRY(emit_values(call, diff_rows(cursor.summary()).rows));
    while (true) {
      Diff page;
      BRAID_ASSIGN(page.rows, cursor.next(kDiffPageRows()));
      if (page.rows.empty()) return Unit{};
      BRAID_TRY(emit_values(call, diff_rows(std::move(page)).rows));
    }
  });
}

}  // namespace

Result<std::string> revision_argument(const datum::Datum& given, std::string_view name,
                                      const StatementOrigin& origin, bool is_optional) {
  constexpr std::string_view kHead = "HEAD";
  std::string text(given.is(datum::Type::string) ? given.text() : "");
  if (given.is_null() && is_optional) text = kHead;
  if (text.empty()) {
    return apoc::invalid_argument(
        fmt::format("the argument `{}` must name a branch; pass a String that is not empty", name));
  }
  if (text.substr(0, text.find_first_of("~^")) != kHead) return text;
  if (!origin.branch.empty()) return origin.branch + text.substr(kHead.size());
  return apoc::invalid_argument(
      fmt::format("a past version is on no branch; name one in the argument `{}`", name));
}

apoc::Procedures branch_readers() {
  constexpr auto kString = datum::Type::string;
  return {define_reader(
      {"braid.branch.diff",
       {{"source", kString}, {"target", kString}},
       1,
       {{"kind", kString}, {"type", kString}, {"id", kString}, {"before"}, {"after"}}},
      yield_diff)};
}

}  // namespace braid::engine
