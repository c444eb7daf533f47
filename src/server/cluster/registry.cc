// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/registry.h"

#include <utility>

#include <fmt/format.h>

namespace braid::cluster {

Error no_such_graph(const std::string& name) {
  return Error(ErrorCode::not_found, fmt::format("the graph {} does not exist", name))
      .with("graph", name);
}

const Registry::Entry* Registry::lookup(const GraphName& name) const {
  if (const auto exact = entries_.find(name); exact != entries_.end()) return &exact->second;
  const auto longer = entries_.find({name.first, name.second + ".braid"});
  return longer != entries_.end() && longer->second.status.incarnation.empty() ? &longer->second
                                                                               : nullptr;
}

Result<std::shared_ptr<const ServedGraph>> Registry::find(const GraphName& name) const {
  constexpr std::int64_t kSuspensionWaitNs = 10'000'000'000;
  const env::Lock lock(mutex_);
  for (;;) {
    const Entry* entry = lookup(name);
    if (entry == nullptr) return no_such_graph(name.second);
    if (entry->served != nullptr && !entry->served->is_reopening) return entry->served;
    if (entry->status.failure) {
      return Error(ErrorCode::unavailable,
                   fmt::format("the graph {} could not be opened; GET /graphs gives the cause",
                               name.second))
          .with("graph", name.second);
    }
    if (!changed_.wait_for(mutex_, kSuspensionWaitNs)) {
      return Error(ErrorCode::unavailable,
                   "a deployment or a failover is changing this graph; retry the request")
          .with("graph", name.second);
    }
  }
}

bool Registry::is_fixed(const GraphName& name) const {
  const env::Lock lock(mutex_);
  const Entry* entry = lookup(name);
  return entry != nullptr && entry->status.incarnation.empty();
}

std::string Registry::default_graph(const std::string& tenant, const std::string& first) const {
  const env::Lock lock(mutex_);
  if (const Entry* const named = lookup({tenant, "neo4j"})) return named->status.name;
  if (!first.empty()) return first;
  const auto own = entries_.lower_bound({tenant, ""});
  if (own == entries_.end() || own->first.first != tenant) return {};
  const auto next = std::next(own);
  return next == entries_.end() || next->first.first != tenant ? own->first.second : "";
}

std::vector<std::shared_ptr<const ServedGraph>> Registry::graphs() const {
  const env::Lock lock(mutex_);
  std::vector<std::shared_ptr<const ServedGraph>> out;
  for (const auto& [name, entry] : entries_) {
    if (entry.served != nullptr) out.push_back(entry.served);
  }
  return out;
}

std::vector<GraphStatus> Registry::statuses() const {
  const env::Lock lock(mutex_);
  std::vector<GraphStatus> out;
  out.reserve(entries_.size());
  for (const auto& [name, entry] : entries_) out.push_back(entry.status);
  return out;
}

std::shared_ptr<const policy::Policy> Registry::tenant_policy(std::string_view tenant) const {
  const env::Lock lock(mutex_);
  const auto found = policies_.find(tenant);
  return found == policies_.end() ? nullptr : found->second;
}

bool Registry::has_policies() const { return has_policies_; }

void Registry::publish(GraphStatus status,
                       const Result<std::shared_ptr<const ServedGraph>>& served) {
  if (!served) status.failure = served.error();
  const env::Lock lock(mutex_);
  Entry& entry = entries_[{status.tenant, status.name}];
  entry = {std::move(status), served ? *served : nullptr};
  changed_.notify_all();
}

void Registry::suspend(const GraphName& name) {
  const env::Lock lock(mutex_);
  if (const auto found = entries_.find(name); found != entries_.end())
    found->second.served = nullptr;
}

void Registry::remove(const GraphName& name) {
  const env::Lock lock(mutex_);
  entries_.erase(name);
  changed_.notify_all();
}

void Registry::set_policies(Policies by_tenant, bool any_graph_has_one) {
  const env::Lock lock(mutex_);
  policies_ = std::move(by_tenant);
  has_policies_ = any_graph_has_one || !policies_.empty();
}

}  // namespace braid::cluster
