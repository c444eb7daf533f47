// SPDX-License-Identifier: Apache-2.0
// Operations: doctor.
#include <utility>
#include <vector>

#include "base/value/json_text.h"
#include "base/value/value_codec.h"
#include "braid/graph.h"
#include "engine/core/access/permit.h"
#include "engine/core/clock_status.h"
#include "engine/core/graph_core.h"
#include "engine/core/shared_graph.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/groups/clone.h"
#include "engine/operations/table.h"
#include "query/lang/gq/ir/expression.h"
#include "query/lang/gq/lexer.h"
#include "txn/commit/prepared_change.h"
#include "txn/commit/receipt.h"

namespace braid::ops::doctor_group {
namespace {

Value limits() {
  const OpenOptions open;
  const QueryOptions query;
  const auto number = [](auto value) { return Value(static_cast<std::uint64_t>(value)); };
  return Value::Object{{"lock_wait_ms", "queue_batches_max", "state_lag_records_max",
                        "inline_rows_max", "inline_bytes_max", "load_memory_bytes_max",
                        "query_memory_bytes_max", "query_text_bytes_max", "expression_depth_max",
                        "value_bytes_max", "json_depth_max", "key_valid_ms"},
                       {number(open.lock_wait_ms), number(open.queue_batches_max),
                        number(open.state_lag_records_max), number(commit::kInlineRowsMax),
                        number(commit::kInlineBytesMax), number(LoadOptions{}.memory_bytes),
                        number(query.memory_bytes_max), number(gq::kTextBytesMax),
                        number(ir::kDepthMax), number(columnar::kValueBytesMax),
                        number(columnar::kJsonDepthMax), number(commit::kKeyValidMs)}};
}

Status run_doctor(Call& call) {
  const std::string graph = printable_graph_of(call.arguments());
  BRAID_ASSIGN(const Graph opened, call.open_unrecovered());
  // Sizes include hidden rows.
  BRAID_ASSIGN(engine::GraphCore* const core,
               engine::Permit(opened).core({engine::need::all_rows()}));
  BRAID_ASSIGN(const Snapshot snapshot, opened.read());
  BRAID_ASSIGN(const std::vector<BranchInfo> branches, opened.branches());
  const CommitId head = snapshot.commit();
  Value::Object report{
      {"graph", "program", "commit", "version", "branches"},
      {graph, BRAID_VERSION, head.ulid.is_zero() ? Value() : Value(head.to_string()),
       snapshot.version().value, static_cast<std::uint64_t>(branches.size())}};
  for (const char* part : {"log", "state", "objects", "names", "checkpoints", "archive"}) {
    report.names.push_back(std::string(part) + "_bytes");
    BRAID_ASSIGN(const std::uint64_t bytes, call.folder_bytes(part));
    report.values.emplace_back(bytes);
    if (core->shared_storage() == nullptr) continue;
    BRAID_ASSIGN(const auto stored, engine::shared_folder_bytes(*core, part));
    report.values.back() = stored ? Value(*stored) : Value();
  }
  BRAID_ASSIGN(const std::uint64_t ahead_ms, engine::commit_time_ahead_ms(opened));
  report.names.emplace_back("commit_time_ahead_ms");
  report.values.emplace_back(ahead_ms);
  BRAID_ASSIGN(const std::optional<CloneStatus> clone, clone_status(opened));
  if (clone) {
    report.names.emplace_back("clone");
    report.values.emplace_back(clone_group::status_object(*clone));
  }
  report.names.emplace_back("limits");
  report.values.push_back(limits());
  return call.reply(report);
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "doctor",
                   .summary = "Report the disk usage of a graph and the limits in effect",
                   .examples = {"braid doctor shop.braid"},
                   .fields = fields(kGraph),
                   .access = {{kAdmin, kRead}},
                   .run = run_doctor,
                   .not_in = kForOperators});
}

}  // namespace braid::ops::doctor_group
