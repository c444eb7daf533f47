// SPDX-License-Identifier: Apache-2.0
#include "policy/policy.h"

#include <algorithm>
#include <cctype>
#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>

#include "base/coding.h"
#include "base/hash.h"
#include "base/utf8.h"
#include "braid/row_security.h"
#include "braid/schemaless.h"
#include "policy/cedar_engine.h"
#include "policy/names.h"
#include "policy/policy_file.h"
#include "policy/translation.h"

namespace braid::policy {
namespace {

using identity::Identity;

constexpr std::size_t kRequestNameBytesMax = 4096;

/// Keeps two generations, so that a decision in use survives when the older one is dropped.
class DecisionCache {
 public:
  std::optional<bool> find(const std::string& key) {
    const env::Lock lock(mutex_);
    if (const auto found = recent_.find(key); found != recent_.end()) return found->second;
    const auto old = older_.extract(key);
    if (old.empty()) return std::nullopt;
    insert(key, old.mapped());
    return old.mapped();
  }

  void add(const std::string& key, bool is_allowed) {
    const env::Lock lock(mutex_);
    insert(key, is_allowed);
  }

 private:
  static constexpr std::size_t kGenerationBytes = std::size_t{4} << 20U;
  static constexpr std::size_t kEntryOverheadBytes = 96;

  void insert(const std::string& key, bool is_allowed) BRAID_REQUIRES(mutex_) {
    if (recent_bytes_ > kGenerationBytes) {
      older_ = std::exchange(recent_, {});
      recent_bytes_ = 0;
    }
    recent_.emplace(key, is_allowed);
    recent_bytes_ += key.size() + kEntryOverheadBytes;
  }

  env::Mutex mutex_;
  std::unordered_map<std::string, bool> recent_ BRAID_GUARDED_BY(mutex_);
  std::unordered_map<std::string, bool> older_ BRAID_GUARDED_BY(mutex_);
  std::size_t recent_bytes_ BRAID_GUARDED_BY(mutex_) = 0;
};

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
  return error;
}

bool includes(const Actors& actors, const Identity& who, const std::set<std::string>& groups) {
  if (actors.kind == Actors::Kind::kGroup)
    return groups.contains(qualified(actors.tenant, actors.name));
  return actors.tenant == who.tenant &&
         (actors.kind == Actors::Kind::kTenant || actors.name == who.actor);
}

bool applies_to(const RowRule& row, std::string_view graph) {
  return row.graphs.empty() || graph.empty() || matches_any(row.graphs, graph);
}

/// An attribute that the identity lacks is null.
void add_missing_parameters(std::string_view condition, Value::Object& parameters) {
  const auto is_letter = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c >= 0x80;
  };
  for (std::size_t at = condition.find('$'); at != std::string_view::npos;
       at = condition.find('$', at + 1)) {
    const std::string_view rest = condition.substr(at + 1);
    const std::string_view name =
        rest.starts_with('`')
            ? rest.substr(1, rest.find('`', 1) - 1)
            : std::string_view(rest.begin(), std::ranges::find_if_not(rest, is_letter));
    if (config::find(parameters, name) == nullptr) config::set(parameters, name, Value());
  }
}

class CedarPolicy final : public Policy {
 public:
  CedarPolicy(PolicyFile file, std::string digest)
      : file_(std::move(file)), version_(std::move(digest)), engine_(cedar_policies(file_)) {}

  Status check(const Identity& who, std::string_view graph,
               const ActionRequest& request) const override {
    const Question question{name_of(request.action), graph,          request.branch,
                            request.target_branch,   request.domain, request.scope};
    const std::string key = cache_key(who, question);
    std::optional<bool> is_allowed = cache_.find(key);
    if (!is_allowed.has_value()) {
      BRAID_ASSIGN(const Decision decision, explain(who, question));
      is_allowed = decision.is_allowed;
      cache_.add(key, decision.is_allowed);
    }
    return *is_allowed ? Status(Unit{}) : denial(who, question);
  }

  Result<Decision> explain(const Identity& who, const Question& question) const override {
    for (const std::string_view name :
         {std::string_view(who.actor), std::string_view(who.tenant), question.graph,
          question.branch, question.target_branch, question.domain, question.scope}) {
      if (name.size() <= kRequestNameBytesMax && base::utf8_end(name) == name.size()) continue;
      return Error(ErrorCode::bad_request,
                   fmt::format("a name in the request is not UTF-8, or is longer than {} bytes",
                               kRequestNameBytesMax));
    }
    BRAID_ASSIGN(Value::Object request, cedar_request(file_, who, question));
    BRAID_ASSIGN(CedarAnswer answer, engine_.decide(std::move(request)));
    Decision decision{answer.is_allowed, {}, std::move(answer.errors)};
    const std::size_t count = file_.rules.size();
    for (const std::size_t index : answer.policies)
      decision.rules.push_back(index < count ? file_.rules[index].id
                                             : fmt::format("cedar[{}]", index - count));
    return decision;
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
      if (!applies_to(row, graph)) continue;
      has_rule.emplace(row.rule.type, false);
      if (!is_named(row.actors)) continue;
      has_rule[row.rule.type] = true;
      rules.push_back(row.rule);
    }
    for (const auto& [type, is_granted] : has_rule) {
      if (!is_granted) rules.push_back({type, "false"});
    }
    if (rules.empty()) return nullptr;
    return std::make_shared<const RowPolicy>(with_parameters(std::move(rules), who, groups));
  }

  Status check_schema(std::string_view graph, std::string_view schema) const override {
    for (const RowRule& row : file_.row_rules) {
      if (!applies_to(row, graph)) continue;
      const Status fits = check_row_policy(with_parameters({row.rule}, {}, {}), schema);
      if (fits) continue;
      if (fits.error().detail("condition") == nullptr) return fits.error();
      const std::string* const remedy = fits.error().detail("remedy");
      return row.place.error(fits.error().message() + (remedy == nullptr ? "" : "; " + *remedy));
    }
    return Unit{};
  }

  const std::string& version() const override { return version_; }
  const std::string& tenant() const override { return file_.tenant; }
  const std::string& cedar() const override { return engine_.text(); }

 private:
  std::string cache_key(const Identity& who, const Question& question) const {
    base::ByteWriter key;
    for (const std::string_view name : {question.action, question.graph, question.branch,
                                        question.target_branch, question.domain, question.scope})
      key.bytes(name);
    key.bytes(who.tenant);
    key.bytes(who.actor);
    if (!file_.cedar.empty()) key.bytes(config::to_json(who.attributes));
    for (const std::string& group : who.groups) key.bytes(group);
    return std::string(key.view());
  }

  RowPolicy with_parameters(std::vector<RowPolicy::Rule> rules, const Identity& who,
                            const std::set<std::string>& groups) const {
    RowPolicy out{std::move(rules), who.attributes};
    // Names from another tenant must not equal this tenant's names in the rows.
    const std::string prefix = qualified(file_.tenant, "");
    const auto local = [&](const std::string& name) {
      return name.starts_with(prefix) ? name.substr(prefix.size()) : name;
    };
    Value::List names;
    for (const std::string& group : groups) names.emplace_back(local(group));
    config::set(out.parameters, "actor", local(qualified(who.tenant, who.actor)));
    config::set(out.parameters, "tenant", who.tenant);
    config::set(out.parameters, "groups", std::move(names));
    for (const RowPolicy::Rule& rule : out.rules)
      add_missing_parameters(rule.condition, out.parameters);
    return out;
  }

  const PolicyFile file_;
  const std::string version_;
  mutable CedarEngine engine_;
  mutable DecisionCache cache_;
};

Result<PolicyFile> read_cedar_file(std::string_view text, const std::string& file,
                                   std::string_view tenant) {
  PolicyFile content;
  content.tenant = tenant;
  content.cedar = text.substr(text.starts_with("\xEF\xBB\xBF") ? 3 : 0);
  const Status valid = validate_cedar(content.cedar, cedar_schema());
  if (valid) return content;
  return valid.error().with("file", file);
}

Result<PolicyFile> read_yaml_file(std::string_view text, const std::string& file,
                                  std::string_view tenant) {
  BRAID_ASSIGN(const config::Node root, config::Node::parse(text, file));
  BRAID_ASSIGN(PolicyFile content, read_policy_file(root, tenant));
  if (content.cedar.empty()) return content;
  const Status valid = validate_cedar(content.cedar, cedar_schema());
  if (valid) return content;
  const std::string* const line = valid.error().detail("line");
  if (line == nullptr) return valid.error().with("file", file);
  return root["cedar"].error(
      fmt::format("line {} of the Cedar text: {}", *line, valid.error().message()));
}

}  // namespace

Result<std::shared_ptr<const Policy>> Policy::parse(std::string_view text, const std::string& file,
                                                    std::string_view default_tenant) {
  if (text.size() > kPolicyBytesMax) {
    return Error(ErrorCode::resource_limit, "the policy file is too large")
        .with("file", file)
        .with("resource", "policy_bytes")
        .with("limit", kPolicyBytesMax);
  }
  const auto read = file.ends_with(".cedar") ? read_cedar_file : read_yaml_file;
  BRAID_ASSIGN(PolicyFile content, read(text, file, default_tenant));
  std::shared_ptr<const Policy> parsed =
      std::make_shared<const CedarPolicy>(std::move(content), base::hex_of(base::sha256({text})));
  // Without a schema, this checks only the conditions themselves.
  BRAID_TRY(parsed->check_schema({}, kSchemaless));
  // The first decision loads Cedar and parses the policies.
  if (const auto first = parsed->explain({}, {name_of(Action::kRead)}); !first)
    return first.error().with("file", file);
  return parsed;
}

}  // namespace braid::policy
