// SPDX-License-Identifier: Apache-2.0
// braid tag create, list, delete
#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "clients/cli/options.h"
#include "clients/cli/reports.h"

namespace braid::cli::tag_group {
namespace {

constexpr Option kName{.name = "NAME", .help = "The tag name", .is_required = true};
constexpr Option kRevision{.name = "--at",
                           .value = "REVISION",
                           .help = "The branch, tag or commit to tag",
                           .default_value = "main",
                           .excludes = "--from"};
constexpr Option kFrom{.name = "--from", .value = "REVISION", .help = "The same as --at"};

using TagMethod = Result<BranchReceipt> (Graph::*)(std::string_view, const BranchOptions&);

Result<int> change_tag(Context& context, TagMethod method, std::string_view member) {
  const Arguments& arguments = context.arguments();
  const WriteOptions write = write_options_of(arguments);
  const BranchOptions how{.from = arguments.text(arguments.has(kFrom) ? kFrom : kRevision),
                          .actor = write.actor,
                          .purpose = write.purpose,
                          .key = write.key};
  return context.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const BranchReceipt receipt, (graph.*method)(arguments.text(kName), how));
    Value::Object object = branch_receipt_object(receipt);
    object.names.front() = member;
    return context.print_committed(object);
  });
}

Result<int> run_create(Context& context) { return change_tag(context, &Graph::create_tag, "tag"); }

Result<int> run_delete(Context& context) {
  return change_tag(context, &Graph::delete_tag, "deleted");
}

Result<int> run_list(Context& context) {
  BRAID_ASSIGN(const Graph graph, context.open_for_reading());
  BRAID_ASSIGN(const std::vector<TagInfo> tags, graph.tags());
  QueryResult rows{{"tag", "commit", "version", "committed"}, {}};
  for (const TagInfo& tag : tags) {
    rows.rows.push_back(
        {tag.name, tag.commit.to_string(), tag.version.value, DateTime{tag.committed_ms}});
  }
  BRAID_TRY(context.print_rows(rows));
  return 0;
}

}  // namespace

void declare(Commands& commands) {
  commands.push_back(
      {.name = "tag", .summary = "Manage tags", .examples = {"braid tag create shop.braid v1"}});
  commands.push_back({.name = "tag create",
                      .summary = "Give a commit a permanent name",
                      .examples = {"braid tag create shop.braid v1",
                                   "braid tag create shop.braid before-import --at main~1"},
                      .options = options(kGraph, kName, kRevision, kFrom, kWriteOptions),
                      .run = run_create});
  commands.push_back({.name = "tag list",
                      .summary = "List tags",
                      .examples = {"braid tag list shop.braid"},
                      .options = options(kGraph, kRowOptions),
                      .run = run_list});
  commands.push_back({.name = "tag delete",
                      .summary = "Delete a tag",
                      .examples = {"braid tag delete shop.braid v1"},
                      .options = options(kGraph, kName, kWriteOptions),
                      .run = run_delete});
}

}  // namespace braid::cli::tag_group
