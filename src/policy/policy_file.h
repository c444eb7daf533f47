// SPDX-License-Identifier: Apache-2.0
// The validated content of a YAML policy file (docs/user/policy.md).
// Layer: policy. Threads: immutable once read.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "config/document.h"
#include "identity/authenticator.h"

namespace braid::policy {

struct Actors {
  enum class Kind : std::uint8_t { kActor, kGroup, kTenant };
  Kind kind = Kind::kTenant;
  std::string tenant = {};
  std::string name = {};
};

/// Empty: no restriction.
using Patterns = std::vector<std::string>;

struct AccessRule {
  std::string id;
  bool denies = false;
  Actors actors;
  std::vector<std::string> actions;
  /// Whether the affected branch must be protected or unprotected.
  std::optional<bool> is_protected;
  Patterns graphs;
  Patterns branches;
  Patterns domains;
  Patterns scopes;
};

struct RowRule {
  config::Node place;
  Actors actors = {};
  Patterns graphs = {};
  RowPolicy::Rule rule = {};
};

struct PolicyFile {
  /// The tenant of the groups, and of each actor whose tenant is not stated.
  std::string tenant;
  /// Group names by qualified actor name.
  std::map<std::string, std::set<std::string>> memberships;
  Patterns protected_branches;
  std::vector<AccessRule> rules;
  std::vector<RowRule> row_rules;
  std::vector<Actors> exempt;
  std::string cedar;

  /// The qualified names of the actor's groups, from this file and from the identity.
  std::set<std::string> groups_of(const identity::Identity& who) const;
};

Result<PolicyFile> read_policy_file(const config::Node& root, std::string_view default_tenant);

}  // namespace braid::policy
