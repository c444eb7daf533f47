// SPDX-License-Identifier: Apache-2.0
#include "server/policy/policy.h"

#include <algorithm>
#include <atomic>
#include <functional>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/env/mutex.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/similar_name.h"
#include "base/util/utf8.h"
#include "braid/schemaless.h"
#include "engine/core/row_security/rule_fit.h"
#include "server/policy/binding.h"
#include "server/policy/decider.h"
#include "server/policy/names.h"
#include "server/policy/slips.h"
#include "server/policy/translation.h"

namespace braid::policy {
namespace {

using identity::Identity;

Error denial(const Identity& who, const Question& question) {
  Error error = Error(ErrorCode::denied,
                      fmt::format("the policy does not allow {} for this actor", question.action))
                    .with("actor", who.actor)
                    .with("action", std::string(question.action));
  const std::pair<const char*, std::string_view> details[] = {
      {"graph", question.graph},
      {"branch", question.branch},
      {"target_branch", question.target_branch},
      {"domain", question.domain},
      {"scope", question.scope}};
  for (const auto& [name, value] : details) {
    if (!value.empty()) error = error.with(name, std::string(value));
  }
  if (!is_fence_action(question.action)) return error;
  return error.with("remedy", "this write would set the first fence; send it without a fence");
}

Question question_of(std::string_view graph, const ActionRequest& request) {
  if (!request.sets_first_fence) {
    return {name_of(request.action), graph,          request.branch,
            request.target_branch,   request.domain, request.scope};
  }
  if (!request.domain.empty()) return {kDomainFence, graph, {}, {}, request.domain, request.scope};
  return {kBranchFence, graph,
          request.target_branch.empty() ? request.branch : request.target_branch};
}

/// A policy shares it with its copies for graphs.
struct Validity {
  explicit Validity(Status of_file = Unit{}) : file(std::move(of_file)), is_valid(file.ok()) {}

  const Status file;
  std::atomic<bool> is_valid;
  env::Mutex mutex;
  Status slip BRAID_GUARDED_BY(mutex) = Unit{};
};

class CompiledPolicy final : public Policy {
 public:
  CompiledPolicy(PolicyFile content, std::string digest, std::shared_ptr<Validity> state)
      : file_(std::move(content)),
        version_(std::move(digest)),
        validity_(std::move(state)),
        decider_(file_) {}

  Status prepare() const { return decider_.prepare(); }

  Status check(const Identity& who, std::string_view graph,
               const ActionRequest& request) const override {
    if (!validity_->is_valid) return policy_unavailable();
    const Question question = question_of(graph, request);
    BRAID_ASSIGN(const bool is_allowed, request.is_any_scope
                                            ? decider_.allows_any_scope(who, question)
                                            : decider_.allows(who, question));
    return is_allowed ? Status(Unit{}) : denial(who, question);
  }

  Status check_any(const Identity& who, std::string_view graph,
                   std::span<const Action> actions) const override {
    if (!validity_->is_valid) return policy_unavailable();
    for (const Action action : actions) {
      if (decider_.may_allow(who, name_of(action), graph)) return Unit{};
    }
    return denial(who, {name_of(actions.front()), graph});
  }

  Result<Decision> explain(const Identity& who, const Question& question) const override {
    return decider_.explain(who, question);
  }

  std::shared_ptr<const RowPolicy> rows(const Identity& who,
                                        std::string_view graph) const override {
    if (file_.row_rules.empty()) return nullptr;
    const std::set<std::string> groups = file_.groups_of(who);
    const auto is_named = [&](const Actors& actors) { return includes(actors, who, groups); };
    if (std::ranges::any_of(file_.exempt, is_named)) return nullptr;
    std::vector<RowPolicy::Rule> rules;
    std::map<std::string, bool> has_rule;
    for (const RowRule& row : file_.row_rules) {
      if (!row.applies_to(graph)) continue;
      has_rule.emplace(row.rule.type, false);
      if (!is_named(row.actors)) continue;
      has_rule[row.rule.type] = true;
      rules.push_back(row.rule);
    }
    for (const auto& [type, is_granted] : has_rule) {
      if (!is_granted) rules.push_back({type, "false"});
    }
    if (rules.empty()) return nullptr;
    return std::make_shared<const RowPolicy>(file_.with_parameters(std::move(rules), who));
  }

  Status check_schema(std::string_view graph, std::string_view schema) const override {
    BRAID_ASSIGN(const auto unfit, unfit_rules(*this, graph, schema));
    if (!unfit.empty()) return unfit.front();
    if (file_.row_rules.empty()) return Unit{};
    BRAID_ASSIGN(const schema::Catalog catalog, schema::make_catalog(schema));
    return check_conditions(*this, graph, catalog);
  }

  const std::string& version() const override { return version_; }
  const std::string& tenant() const override { return file_.tenant; }
  std::string cedar() const override { return cedar_policies(file_); }
  Status validity() const override {
    const env::Lock lock(validity_->mutex);
    return validity_->file ? validity_->slip : validity_->file;
  }
  void set_slip(const Status& slip) const override {
    const env::Lock lock(validity_->mutex);
    validity_->slip = slip;
    validity_->is_valid = validity_->file.ok() && slip.ok();
  }
  const std::shared_ptr<Validity>& shared_validity() const { return validity_; }
  const PolicyFile& file() const override { return file_; }

 private:
  const PolicyFile file_;
  const std::string version_;
  const std::shared_ptr<Validity> validity_;
  const Decider decider_;
};

/// `place_of` gives the Mention::place of a line of the Cedar text.
Status mention_cedar_names(PolicyFile& content,
                           const std::function<Error(const std::string&)>& place_of) {
  for (CedarName& name : outline_of(content.cedar).names) {
    BRAID_TRY(content.mention(
        {name.kind, std::move(name.text), place_of(std::to_string(name.line)), name.is_pattern},
        name.only_grants));
  }
  return Unit{};
}

/// A condition that is invalid is left to check_schema().
Status mention_parameters(PolicyFile& content) {
  constexpr std::string_view kBuiltIn[] = {"actor", "groups", "tenant"};
  if (content.row_rules.empty()) return Unit{};
  BRAID_ASSIGN(const schema::Catalog any, schema::make_catalog(kSchemaless));
  for (const RowRule& row : content.row_rules) {
    const auto names = content.fit(row, any);
    if (!names) continue;
    for (const std::string& name : names->parameters) {
      if (std::ranges::count(kBuiltIn, name) > 0) continue;
      content.mentions.push_back({NameKind::kAttribute, name, row.place["where"].error("")});
      for (const std::string_view meant : kBuiltIn) {
        if (base::misspelling_distance(name, meant) > 1) continue;
        content.warnings.push_back(content.mentions.back().says(fmt::format(
            "${} is null unless the identity has this attribute; did you mean ${}?", name, meant)));
      }
    }
  }
  return Unit{};
}

Result<PolicyFile> read_cedar_file(std::string_view text, const std::string& file,
                                   std::string_view tenant) {
  PolicyFile content;
  content.tenant = tenant;
  content.cedar = base::without_mark(text);
  const Status valid = validate_cedar(content.cedar, cedar_schema());
  if (!valid) return valid.error().with("file", file);
  BRAID_TRY(mention_cedar_names(content, [&](const std::string& line) {
    return Error(ErrorCode::bad_request, fmt::format("{}:{}: ", file, line))
        .with("file", file)
        .with("line", line);
  }));
  return content;
}

Result<PolicyFile> read_yaml_file(std::string_view text, const std::string& file,
                                  std::string_view tenant, Origin origin) {
  BRAID_ASSIGN(const config::Node root, config::Node::parse(text, file));
  BRAID_ASSIGN(PolicyFile content, read_policy_file(root, tenant, origin));
  BRAID_TRY(mention_parameters(content));
  if (content.cedar.empty()) return content;
  const auto error_at = [&](const std::string& line, std::string_view message) {
    return root["cedar"].error(fmt::format("line {} of the Cedar text: {}", line, message));
  };
  if (const Status valid = validate_cedar(content.cedar, cedar_schema()); !valid) {
    const std::string* const line = valid.error().detail("line");
    if (line == nullptr) return valid.error().with("file", file);
    return error_at(*line, valid.error().message());
  }
  BRAID_TRY(
      mention_cedar_names(content, [&](const std::string& line) { return error_at(line, ""); }));
  return content;
}

}  // namespace

Error policy_unavailable() {
  return {ErrorCode::unavailable, "the server's policy is invalid; its log has the cause"};
}

bool includes(const Actors& actors, const Identity& who, const std::set<std::string>& groups) {
  if (actors.kind == Actors::Kind::kGroup)
    return groups.contains(qualified(actors.tenant, actors.name));
  return actors.tenant == who.tenant &&
         (actors.kind == Actors::Kind::kTenant || actors.name == who.actor);
}

Result<std::shared_ptr<const Policy>> Policy::parse(std::string_view text, const std::string& file,
                                                    std::string_view default_tenant,
                                                    Origin origin) {
  if (text.size() > kPolicyBytesMax) {
    return Error(ErrorCode::resource_limit, "the policy file is too large")
        .with("file", file)
        .with("resource", "policy_bytes")
        .with("limit", kPolicyBytesMax);
  }
  BRAID_ASSIGN(PolicyFile content, file.ends_with(".cedar")
                                       ? read_cedar_file(text, file, default_tenant)
                                       : read_yaml_file(text, file, default_tenant, origin));
  const auto parsed = std::make_shared<const CompiledPolicy>(
      std::move(content), base::hex_of(base::sha256({text})), std::make_shared<Validity>());
  // Without a schema, this checks only the conditions themselves.
  BRAID_TRY(parsed->check_schema({}, kSchemaless));
  if (const Status loaded = parsed->prepare(); !loaded) return loaded.error().with("file", file);
  return std::shared_ptr<const Policy>(parsed);
}

std::shared_ptr<const Policy> Policy::invalid(const Error& cause) {
  return std::make_shared<const CompiledPolicy>(PolicyFile(), "invalid",
                                                std::make_shared<Validity>(cause));
}

std::shared_ptr<const Policy> Policy::for_graph(std::shared_ptr<const Policy> general,
                                                const std::string& graph,
                                                const std::vector<std::string>& aliases) {
  if (general == nullptr || aliases.empty()) return general;
  PolicyFile content = general->file();
  if (!resolve_aliases(content, graph, aliases)) return general;
  return std::make_shared<const CompiledPolicy>(
      std::move(content), general->version(),
      dynamic_cast<const CompiledPolicy&>(*general).shared_validity());
}

}  // namespace braid::policy
