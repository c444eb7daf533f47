// SPDX-License-Identifier: Apache-2.0
// Operations: branch create, list, delete.
#include "engine/operations/groups/branch.h"

#include <fmt/format.h>

#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"

namespace braid::ops::branch_group {
namespace {

constexpr Field kName = argument_field("name", "The branch name");
constexpr Field kFrom{.name = "from",
                      .placeholder = "REVISION",
                      .help = "The branch, tag or commit to start from",
                      .default_value = "main",
                      .is_revision = true};

Status run_create(Call& call) {
  const Arguments& arguments = call.arguments();
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(
        const BranchReceipt receipt,
        graph.create_branch(arguments.text(kName),
                            branch_options(write_options_of(arguments), arguments.text(kFrom))));
    return call.reply_committed(call.report_receipt(receipt));
  });
}

Status run_list(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const std::vector<BranchInfo> branches, graph.branches());
  return call.reply_rows(branch_rows(branches));
}

Status run_delete(Call& call) {
  const Arguments& arguments = call.arguments();
  const std::string name = arguments.text(kName);
  BRAID_TRY(call.confirm(
      fmt::format("data that exists only on branch {} will be deleted", printable(name))));
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const BranchReceipt receipt,
                 graph.delete_branch(name, branch_options(write_options_of(arguments))));
    Value::Object object = call.report_receipt(receipt);
    object.names.front() = "deleted";
    return call.reply_committed(object);
  });
}

}  // namespace

BranchOptions branch_options(const WriteOptions& write, const std::string& from) {
  return {.from = from,
          .actor = write.actor,
          .purpose = write.purpose,
          .key = write.key,
          .fence = write.fence,
          .resolved = write.resolved};
}

Result<MergeBase> find_merge_base(const Graph& graph, std::string_view source,
                                  std::string_view target) {
  MergeBase found;
  BRAID_ASSIGN(found.source, graph.resolve(source));
  BRAID_ASSIGN(found.target, graph.resolve(target));
  if (found.source && found.target) {
    BRAID_ASSIGN(found.base,
                 graph.merge_base(found.source->to_string(), found.target->to_string()));
  }
  return found;
}

void declare(Operations& table) {
  using enum Action;
  table.push_back({.name = "branch",
                   .summary = "Manage branches",
                   .examples = {"braid branch create shop.braid trial"}});
  table.push_back(
      {.name = "branch create",
       .summary = "Create a branch",
       .examples = {"braid branch create shop.braid trial",
                    "braid branch create shop.braid before --from 01ARZ3NDEKTSV4RRFFQ69G5FAV"},
       .fields = fields(kGraph, kName, kFrom, kWriteFields),
       .access = {{kBranchCreate, kRead}, {"create_branch"}},
       .run = run_create});
  table.push_back({.name = "branch list",
                   .summary = "List branches",
                   .examples = {"braid branch list shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = reads_graph(),
                   .run = run_list});
  table.push_back({.name = "branch delete",
                   .summary = "Delete a branch",
                   .examples = {"braid branch delete shop.braid trial --yes"},
                   .fields = fields(kGraph, kName, kYes, kFence, kWriteFields),
                   .access = {{kBranchDelete, kRead}, {"delete_branch"}},
                   .run = run_delete});
}

}  // namespace braid::ops::branch_group
