// SPDX-License-Identifier: Apache-2.0
// The methods of Graph for branches and tags.
#include "txn/history/branches.h"

#include "engine/core/graph_calls.h"
#include "engine/core/row_security/hiding_branches.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/merge/request_endings.h"
#include "txn/write/branch_operation.h"

namespace braid {

Result<BranchReceipt> Graph::create_branch(std::string_view name, const BranchOptions& options) {
  return engine::run_write(
      *this,
      {need::on_target(Action::kBranchCreate, options.from, name, "create_branch"),
       need::revision(options.from), need::resolved(options.resolved)},
      options,
      [&](const auto& writer, const auto& own) { return write::create_branch(writer, name, own); });
}

Result<BranchReceipt> Graph::delete_branch(std::string_view name, const BranchOptions& options) {
  return engine::run_write(
      *this, {need::on_target(Action::kBranchDelete, {}, name, "delete_branch")}, options,
      [&](const auto& writer, const auto& own) -> Result<BranchReceipt> {
        BRAID_TRY(engine::check_deletion_reveals_nothing(
            writer.store(), engine::Permit(*this).caller().get(), name));
        return merge::delete_branch(writer, name, own);
      });
}

Result<std::vector<BranchInfo>> Graph::branches() const {
  const auto list = [&](const auto& /*store*/,
                        const auto& root) -> Result<std::vector<BranchInfo>> {
    std::vector<BranchInfo> all;
    for (const manifest::Branch* const branch : root->branches.list()) {
      if (!manifest::is_hidden(branch->name) && !manifest::is_of_refresh(branch->name))
        all.push_back(history::info_of(*branch));
    }
    BRAID_TRY(engine::Permit(*this).filter(
        all, [](const BranchInfo& each) { return need::read(each.name); }));
    return all;
  };
  return engine::run_read(*this, {need::any_branch()}, list);
}

Result<BranchReceipt> Graph::create_tag(std::string_view name, const BranchOptions& options) {
  return engine::run_write(*this,
                           {need::action({.action = Action::kTagManage, .method = "create_tag"}),
                            need::revision(options.from), need::resolved(options.resolved)},
                           options, [&](const auto& writer, const auto& own) {
                             return write::create_tag(writer, name, own);
                           });
}

Result<BranchReceipt> Graph::delete_tag(std::string_view name, const BranchOptions& options) {
  return engine::run_write(
      *this,
      {need::action({.action = Action::kTagManage, .method = "delete_tag"}), need::revision(name)},
      options, [&](const auto& writer, const auto& own) -> Result<BranchReceipt> {
        BRAID_TRY(engine::check_deletion_reveals_nothing(
            writer.store(), engine::Permit(*this).caller().get(), manifest::tag_branch_name(name)));
        return write::delete_tag(writer, name, own);
      });
}

Result<std::vector<TagInfo>> Graph::tags() const {
  const auto list = [&](const auto& /*store*/, const auto& root) -> Result<std::vector<TagInfo>> {
    std::vector<TagInfo> all;
    for (const manifest::Branch* const branch : root->branches.list()) {
      const auto name = manifest::tag_name_of(branch->name);
      if (name && branch->head && !manifest::is_of_refresh(*name))
        all.push_back(
            {std::string(*name), branch->head->id, branch->version, branch->committed_ms});
    }
    BRAID_TRY(engine::Permit(*this).filter(
        all, [](const TagInfo& each) { return need::revision(each.name); }));
    return all;
  };
  return engine::run_read(*this, {need::any_branch()}, list);
}

}  // namespace braid
