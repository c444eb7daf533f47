// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/policy_watch.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "server/cluster/watched_policy.h"
#include "server/policy/binding.h"
#include "server/policy/slips.h"

namespace braid::server {

Status PolicyWatch::start() {
  constexpr std::int64_t kPollMs = 250;
  if (authenticator_ == nullptr) {
    auto anonymous = std::make_shared<identity::KnownNames>();
    anonymous->add({});
    known_ = std::move(anonymous);
  }
  bind();
  if (const PolicyPointer general = cluster_.default_policy().get()) BRAID_TRY(general->validity());
  job_ = env::real_env().workers.start("policy", [this] {
    step();
    return env::NextStep::after_ms(kPollMs);
  });
  job_->wake();
  return Unit{};
}

void PolicyWatch::stop() { job_.reset(); }

void PolicyWatch::reload() {
  is_reload_wanted_ = true;
  job_->wake();
}

void PolicyWatch::step() {
  const bool is_forced = is_reload_wanted_.exchange(false);
  check_identity_file(is_forced);
  cluster::WatchedPolicy& watched = cluster_.default_policy();
  const bool is_new = watched.refresh(is_forced, [this](const policy::Policy& next) {
    const auto earlier = uses_.find("/" + cluster_.default_policy().get()->version());
    return find_slip(
        next, earlier == uses_.end() ? std::vector<std::string>() : earlier->second.graph_names);
  });
  if (is_new || is_forced) {
    bindings_.clear();
    uses_.clear();
    logged_.clear();
  }
  bind();
  if (!is_new) return;
  const PolicyPointer current = watched.get();
  if (current->validity() && graphs_with_slips_ == 0)
    events_.add("info", "policy_reloaded", "version " + current->version());
}

void PolicyWatch::check_identity_file(bool is_forced) {
  if (authenticator_ == nullptr) return;
  const Status valid = is_forced ? authenticator_->reload() : authenticator_->check_file();
  std::string fault = valid ? "" : valid.error().message();
  if (!is_forced && fault == identity_fault_) return;
  events_.add(valid ? "info" : "error", valid ? "identities_reloaded" : "identities_invalid",
              fault);
  identity_fault_ = std::move(fault);
}

bool PolicyWatch::bind_graph(const cluster::ServedGraph& graph, const PolicyPointer& rules,
                             Binding& binding) {
  // The server refuses a schema change that breaks a rule, so only a repair needs to be noticed.
  if (binding.policy == rules && binding.unfit.empty()) return false;
  const auto snapshot = graph.graph.read();
  if (!snapshot || (binding.policy == rules && binding.schema == snapshot->schema())) return false;
  binding = {
      rules, snapshot->schema(), {}, policy::row_rule_warnings(*rules, graph.name, *snapshot)};
  if (const auto unfit = policy::unfit_rules(*rules, graph.name, binding.schema)) {
    for (const Error& error : *unfit)
      binding.unfit.push_back(fmt::format("{}: {}", graph.name, error.message()));
  }
  return true;
}

Status PolicyWatch::find_slip(const policy::Policy& rules,
                              const std::vector<std::string>& graph_names) const {
  BRAID_TRY(policy::check_graph_names(rules, graph_names));
  return known_ ? policy::check_identity_names(rules, *known_) : Unit{};
}

void PolicyWatch::bind() {
  Uses uses;
  const auto names_under = [&](const PolicyPointer& rules,
                               const std::string& owner) -> std::vector<std::string>& {
    auto& use = uses[owner + "/" + rules->version()];
    use.copies.insert(rules);
    return use.graph_names;
  };
  const PolicyPointer general = cluster_.default_policy().get();
  if (general != nullptr) names_under(general, "");
  bool has_changed = false;
  std::map<std::string, Binding> bindings;
  for (const auto& graph : cluster_.graphs()) {
    const PolicyPointer of_tenant = cluster_.server_policy(graph->tenant);
    if (of_tenant != general) names_under(of_tenant, graph->tenant);
    const PolicyPointer rules = cluster_.policy_of(*graph);
    if (rules == nullptr) continue;
    auto& names = names_under(rules, graph->policy == nullptr ? "" : graph->tenant);
    names.push_back(graph->name);
    if (!graph->alias.empty()) names.push_back(graph->alias);
    Binding& binding = bindings[graph->path] = std::move(bindings_[graph->path]);
    has_changed = bind_graph(*graph, rules, binding) || has_changed;
    const Status sound = graph->row_rule_check->run(*rules, graph->name, graph->graph);
    const bool is_slip = !sound && sound.error().code() == ErrorCode::bad_request;
    const std::string slip = is_slip ? sound.error().message() : "";
    has_changed = std::exchange(binding.slip, slip) != slip || has_changed;
  }
  bindings_ = std::move(bindings);
  has_unfit_rules_ =
      std::ranges::any_of(bindings_, [](const auto& each) { return !each.second.unfit.empty(); });
  if (authenticator_ != nullptr) {
    const auto known = authenticator_->known_names();
    has_changed = std::exchange(known_, known) != known || has_changed;
  }
  if (!has_changed && uses == uses_) return;
  for (const auto& [key, use] : uses) {
    const Status slip = find_slip(**use.copies.begin(), use.graph_names);
    for (const PolicyPointer& copy : use.copies) copy->set_slip(slip);
  }
  graphs_with_slips_ =
      static_cast<std::size_t>(std::ranges::count_if(bindings_, [](const auto& each) {
        return !each.second.slip.empty() || (each.second.policy && !each.second.policy->validity());
      }));
  report(uses);
  uses_ = std::move(uses);
}

void PolicyWatch::report(const Uses& uses) {
  std::set<std::string> found;
  const auto log = [&](const char* level, const char* event, const std::vector<std::string>& all) {
    for (const std::string& message : all) {
      if (found.insert(message).second && !logged_.contains(message))
        events_.add(level, event, message);
    }
  };
  for (const auto& [key, use] : uses) {
    const policy::Policy& rules = **use.copies.begin();
    if (const Status valid = rules.validity(); !valid)
      log("error", "policy_invalid", {valid.error().message()});
    log("warning", "policy_warning", policy::warnings_of(rules));
    log("warning", "policy_warning", policy::unmatched_graphs(rules, use.graph_names));
    if (known_) log("warning", "policy_warning", policy::unmatched_identities(rules, *known_));
  }
  for (const auto& [path, binding] : bindings_) {
    if (!binding.slip.empty()) log("error", "policy_invalid", {binding.slip});
    log("error", "row_rule_unfit", binding.unfit);
    log("warning", "policy_warning", binding.warnings);
  }
  logged_ = std::move(found);
}

}  // namespace braid::server
