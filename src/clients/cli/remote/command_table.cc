// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/command_table.h"

#include <algorithm>

namespace braid::cli::remote {
namespace {

std::vector<CommandRule> graph_rules() {
  using enum Action;
  return {
      {{"init", "shell", "work run", "schema infer", "lint", "version", "completion", "manual",
        "help", "serve", "mcp", "policy", "identity", "cluster", "queries"}},
      {{"studio"}},
      {{"diff", "audit", "branch list", "branch conflicts", "tag list", "schema show",
        "schema plan", "blob get-property", "projection list", "projection status",
        "projection lineage", "projection closure"},
       {kRead}},
      {{"query", "log", "projection changes", "projection audit"}, {kRead, kDomainRead}},
      {{"show"}, {kRead, kDomainRead, kAdmin}},
      {{"copy", "backup", "backups", "restore", "repair"}},
      {{"feed"}, {kRead, kExport}},
      {{"export"}, {kExport, kRead}},
      {{"verify", "doctor", "recovery list"}, {kAdmin, kRead}},
      {{"transaction run", "transaction recover"}},
      {{"transaction list"}, {kAdmin, kRead}},
      {{"transaction settle"}, {kAdmin}, {"apply"}},
      {{"load"}, {kChange, kRead, kBranchCreate}, {"load", "create_branch"}},
      {{"mutate"},
       {kChange, kRead, kDomainRead, kDomainChange, kBranchCreate, kBranchDelete, kBranchMerge,
        kSchemaApply},
       {"mutate", "create_branch", "delete_branch", "merge", "commit", "apply_schema"}},
      {{"embed", "blob put-property"}, {kChange, kRead}, {"mutate", "apply"}},
      {{"branch create"}, {kBranchCreate, kRead}, {"create_branch"}},
      {{"branch delete"}, {kBranchDelete, kRead}, {"delete_branch"}},
      {{"branch merge"},
       {kBranchMerge, kRead, kSchemaApply, kBranchDelete},
       {"merge", "delete_branch", "apply_schema"}},
      {{"branch resolve"}, {kBranchMerge, kRead}, {"resolve_conflicts"}},
      {{"branch abort"}, {kBranchMerge, kRead}, {"abort_merge"}},
      {{"revert"}, {kChange, kRead, kSchemaApply}, {"revert", "apply_schema"}},
      {{"cherry-pick"}, {kChange, kRead, kSchemaApply}, {"cherry_pick", "apply_schema"}},
      {{"tag create"}, {kTagManage, kRead}, {"create_tag"}},
      {{"tag delete"}, {kTagManage, kRead}, {"delete_tag"}},
      {{"schema apply"}, {kSchemaApply, kRead}, {"apply_schema"}},
      {{"optimize", "projection advance", "projection rebuild", "projection enable",
        "projection disable"},
       {kMaintain, kRead},
       {"optimize"}},
      {{"cleanup"}, {kReclaim}, {"cleanup"}},
      {{"erase"}, {kReclaim, kAdmin}, {"erase"}},
      {{"erasures"}, {kAdmin}},
  };
}

std::vector<CommandRule> domain_rules() {
  using enum Action;
  // clang-format off
  return {
      {{"kv get", "kv scan", "kv namespaces", "blob get", "blob stat", "blob list", "outbox status",
        "outbox dead-letters", "work list", "work show", "work stats", "job status", "job list",
        "broker subscriptions", "broker stats", "broker dead-letters", "series range",
        "series list", "job stream"},
       {kDomainRead, kRead}},
      {{"kv put", "kv delete", "kv cas", "blob put", "blob ref", "blob unref", "outbox claim",
        "outbox ack", "outbox release", "outbox rewind", "work submit", "work claim", "work renew",
        "work defer", "work cancel", "work prune", "job cancel", "job claim", "job renew",
        "job fail", "job delete", "outbox delete",
        "broker publish", "broker consume", "broker ack", "broker nack", "broker renew",
        "broker subscribe", "broker unsubscribe", "broker configure", "broker requeue",
        "broker discard", "broker purge", "series append", "series retain", "series delete"},
       {kDomainChange, kDomainRead, kRead, kChange},
       {"commit", "mutate"}},
      {{"job submit", "job run", "job resume", "job publish"},
       {kDomainChange, kDomainRead, kRead, kChange},
       {"commit", "mutate", "apply"}},
      {{"work finish", "work step"},
       {kDomainChange, kDomainRead, kRead, kChange, kBranchCreate, kBranchDelete, kBranchMerge,
        kSchemaApply},
       {"commit", "mutate", "merge", "create_branch", "delete_branch", "apply_schema"}},
  };
  // clang-format on
}

}  // namespace

const CommandRule* rule_of(const Command& command) {
  static const std::vector<CommandRule> kTables[] = {graph_rules(), domain_rules()};
  const std::string_view group = command.name.substr(0, command.name.find(' '));
  for (const std::vector<CommandRule>& table : kTables) {
    for (const CommandRule& rule : table) {
      for (const std::string_view name : rule.commands) {
        if (name == command.name || (!rule.is_served() && name == group)) return &rule;
      }
    }
  }
  return nullptr;
}

std::string path_of(const Command& command) {
  std::string path = "/commands/" + std::string(command.name);
  std::replace(path.begin(), path.end(), ' ', '/');
  return path;
}

}  // namespace braid::cli::remote
