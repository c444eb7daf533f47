// SPDX-License-Identifier: Apache-2.0
// braid branch create, list, delete
#include <fmt/format.h>

#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/reports.h"
#include "clients/cli/text.h"

namespace braid::cli::branch_group {
namespace {

constexpr Option kName{.name = "NAME", .help = "The branch name", .is_required = true};
constexpr Option kFrom{.name = "--from",
                       .value = "REVISION",
                       .help = "The branch, tag or commit to start from",
                       .default_value = "main"};

BranchOptions branch_options(const Arguments& arguments) {
  const WriteOptions write = write_options_of(arguments);
  return {.from = arguments.text(kFrom),
          .actor = write.actor,
          .purpose = write.purpose,
          .key = write.key,
          .fence = write.fence};
}

Result<int> run_create(Context& context) {
  const Arguments& arguments = context.arguments();
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const BranchReceipt receipt,
                 graph.create_branch(arguments.text(kName), branch_options(arguments)));
    return context.print_object(branch_receipt_object(receipt));
  });
}

Result<int> run_list(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const std::vector<BranchInfo> branches, graph.branches());
  BRAID_TRY(context.print_rows(branch_rows(branches)));
  return 0;
}

Result<int> run_delete(Context& context) {
  const Arguments& arguments = context.arguments();
  const std::string name = arguments.text(kName);
  BRAID_TRY(context.confirm(
      fmt::format("data that exists only on branch {} will be deleted", printable(name))));
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const BranchReceipt receipt, graph.delete_branch(name, branch_options(arguments)));
    Value::Object object = branch_receipt_object(receipt);
    object.names.front() = "deleted";
    return context.print_object(object);
  });
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back({.name = "branch",
                      .summary = "Manage branches",
                      .examples = {"braid branch create shop.braid trial"}});
  commands.push_back(
      {.name = "branch create",
       .summary = "Create a branch",
       .examples = {"braid branch create shop.braid trial",
                    "braid branch create shop.braid before --from 01ARZ3NDEKTSV4RRFFQ69G5FAV"},
       .options = options(kGraph, kName, kFrom, kWriteOptions),
       .run = run_create});
  commands.push_back({.name = "branch list",
                      .summary = "List branches",
                      .examples = {"braid branch list shop.braid"},
                      .options = options(kGraph, kRowOptions),
                      .run = run_list});
  commands.push_back({.name = "branch delete",
                      .summary = "Delete a branch",
                      .examples = {"braid branch delete shop.braid trial --yes"},
                      .options = options(kGraph, kName, kYes, kFence, kWriteOptions),
                      .run = run_delete});
}

}  // namespace braid::cli::branch_group
