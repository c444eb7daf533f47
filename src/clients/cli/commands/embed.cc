// SPDX-License-Identifier: Apache-2.0
// braid embed
#include <fmt/format.h>

#include "braid/embedding.h"
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"

namespace braid::cli::embed_group {
namespace {

constexpr Option kType{.name = "--type",
                       .value = "TYPE",
                       .help = "Only this node type; may be repeated",
                       .repeats = true};
constexpr Option kAll{.name = "--all", .help = "Also recompute the vectors that are not null"};
constexpr Option kRowsPerCommit{.name = "--rows-per-commit",
                                .value = "N",
                                .help = "Commit after this many rows",
                                .default_value = "1024",
                                .check = check_positive_number};

Result<int> run_embed(Context& context) {
  const Arguments& arguments = context.arguments();
  const WriteOptions writing = write_options_of(arguments);
  const BackfillOptions backfill{
      .types = arguments.texts(kType),
      .all = arguments.has(kAll),
      .rows_per_commit = arguments.number(kRowsPerCommit).value_or(0),
      .branch = writing.branch,
      .actor = writing.actor,
      .purpose = writing.purpose,
      .fence = writing.fence,
      .cancellation = arguments.cancellation,
      .progress = [&](const BackfillReport& done) {
        context.console().show_progress(fmt::format("{} nodes updated", done.nodes_updated));
      }};
  return context.write_graph([&](Graph& graph) -> Status {
    const auto done = backfill_embeddings(graph, backfill);
    context.console().show_progress("");
    if (!done) return done.error();
    const std::optional<CommitId>& last = done->last_commit;
    const Value::Object object{
        {"nodes_updated", "commits", "commit"},
        {done->nodes_updated, done->commits, last ? Value(last->to_string()) : Value()}};
    return last ? context.print_committed(object) : context.print_object(object);
  });
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "embed",
       .summary = "Compute missing @embed vectors with the endpoint at BRAID_EMBED_URL",
       .examples = {"braid embed notes.braid", "braid embed notes.braid --type Note --all"},
       .options = options(kGraph, kType, kAll, kRowsPerCommit, kBranch, kFence, kActor, kPurpose,
                          kLockOptions),
       .run = run_embed});
}

}  // namespace braid::cli::embed_group
