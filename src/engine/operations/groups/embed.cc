// SPDX-License-Identifier: Apache-2.0
// Operations: embed.
#include "braid/embedding.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/progress_meter.h"
#include "engine/operations/table.h"

namespace braid::ops::embed_group {
namespace {

constexpr Field kType{.name = "type",
                      .placeholder = "TYPE",
                      .help = "Only this node type or label; may be repeated",
                      .repeats = true};
constexpr Field kAll =
    flag_field("all", "Recompute every vector, and change to the model in BRAID_EMBED_MODEL");
constexpr Field kRowsPerCommit =
    positive_field("rows_per_commit", "N", "Commit after this many rows").with_default("1024");

Status run_embed(Call& call) {
  const Arguments& arguments = call.arguments();
  const WriteOptions writing = write_options_of(arguments);
  ProgressMeter meter(call);
  const BackfillOptions backfill{.types = arguments.texts(kType),
                                 .all = arguments.has(kAll),
                                 .rows_per_commit = arguments.number(kRowsPerCommit).value_or(0),
                                 .branch = writing.branch,
                                 .actor = writing.actor,
                                 .purpose = writing.purpose,
                                 .fence = writing.fence,
                                 .cancellation = arguments.cancellation,
                                 .stages = [&](const Progress& progress) { meter.show(progress); }};
  return call.write_graph([&](Graph& graph) -> Status {
    const auto done = backfill_embeddings(graph, backfill);
    meter.clear();
    if (!done) return done.error();
    const std::optional<CommitId>& last = done->last_commit;
    const Value::Object object{
        {"nodes_updated", "commits", "commit"},
        {done->nodes_updated, done->commits, last ? Value(last->to_string()) : Value()}};
    return last ? call.reply_committed(object) : call.reply(object);
  });
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "embed",
       .summary = "Compute missing vectors with the endpoint at BRAID_EMBED_URL",
       .examples = {"braid embed notes.braid", "braid embed notes.braid --type Note --all"},
       .fields = fields(kGraph, kType, kAll, kRowsPerCommit, kBranch, kFence, kActor, kPurpose,
                        kLockFields),
       .access = {{kChange, kRead, kSchemaApply}, {"mutate", "apply", "apply_schema"}},
       .run = run_embed,
       .not_in = not_in_mcp_or_cypher("it runs long and calls another service")});
}

}  // namespace braid::ops::embed_group
