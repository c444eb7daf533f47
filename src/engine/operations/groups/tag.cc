// SPDX-License-Identifier: Apache-2.0
// Operations: tag create, list, delete.
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/groups/branch.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"

namespace braid::ops::tag_group {
namespace {

constexpr Field kName = argument_field("name", "The tag name");
constexpr Field kRevision{.name = "at",
                          .placeholder = "REVISION",
                          .help = "The branch, tag or commit to tag",
                          .default_value = "main",
                          .excludes = "from",
                          .is_revision = true};
constexpr Field kFrom{.name = "from",
                      .placeholder = "REVISION",
                      .help = "The same as <at>"_refs,
                      .is_revision = true};

using TagMethod = Result<BranchReceipt> (Graph::*)(std::string_view, const BranchOptions&);

Status change_tag(Call& call, TagMethod method, std::string_view member) {
  const Arguments& arguments = call.arguments();
  const BranchOptions how = branch_group::branch_options(
      write_options_of(arguments), arguments.text(arguments.has(kFrom) ? kFrom : kRevision));
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_ASSIGN(const BranchReceipt receipt, (graph.*method)(arguments.text(kName), how));
    Value::Object object = call.report_receipt(receipt);
    object.names.front() = member;
    return call.reply_committed(object);
  });
}

Status run_create(Call& call) { return change_tag(call, &Graph::create_tag, "tag"); }

Status run_delete(Call& call) { return change_tag(call, &Graph::delete_tag, "deleted"); }

Status run_list(Call& call) {
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const std::vector<TagInfo> tags, graph.tags());
  QueryResult rows{{"tag", "commit", "version", "committed"}, {}};
  for (const TagInfo& tag : tags) {
    rows.rows.push_back(
        {tag.name, tag.commit.to_string(), tag.version.value, DateTime{tag.committed_ms}});
  }
  return call.reply_rows(rows);
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "tag", .summary = "Manage tags", .examples = {"braid tag create shop.braid v1"}});
  table.push_back({.name = "tag create",
                   .summary = "Give a commit a permanent name",
                   .examples = {"braid tag create shop.braid v1",
                                "braid tag create shop.braid before-import --at main~1"},
                   .fields = fields(kGraph, kName, kRevision, kFrom, kWriteFields),
                   .access = {{kTagManage, kRead}, {"create_tag"}},
                   .run = run_create});
  table.push_back({.name = "tag list",
                   .summary = "List tags",
                   .examples = {"braid tag list shop.braid"},
                   .fields = fields(kGraph, kRowFields),
                   .access = reads_graph(),
                   .run = run_list});
  table.push_back({.name = "tag delete",
                   .summary = "Delete a tag",
                   .examples = {"braid tag delete shop.braid v1"},
                   .fields = fields(kGraph, kName, kWriteFields),
                   .access = {{kTagManage, kRead}, {"delete_tag"}},
                   .run = run_delete});
}

}  // namespace braid::ops::tag_group
