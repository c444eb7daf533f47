// SPDX-License-Identifier: Apache-2.0
// The validated content of a policy file (docs/user/administration/policy.md).
// Layer: policy. Threads: immutable once read.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "server/config/document.h"
#include "server/identity/authenticator.h"
#include "server/policy/cedar_text.h"
#include "server/policy/policy.h"

namespace braid::policy {

struct Actors {
  enum class Kind : std::uint8_t { kActor, kGroup, kTenant };
  Kind kind = Kind::kTenant;
  std::string tenant = {};
  std::string name = {};
};

/// `groups` is PolicyFile::groups_of(who).
bool includes(const Actors& actors, const identity::Identity& who,
              const std::set<std::string>& groups);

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
  /// Its id, or else such as "row_rules[0]".
  std::string name = {};
  Actors actors = {};
  Patterns graphs = {};
  RowPolicy::Rule rule = {};

  /// An empty name stands for any graph.
  bool applies_to(std::string_view graph) const;
};

/// A name in the file that is meant to match something outside it.
struct Mention {
  NameKind kind = NameKind::kGraph;
  /// That of an actor or a group is qualified.
  std::string name;
  /// Its message is the place in the file.
  Error place;
  bool is_pattern = false;

  bool covers(std::string_view text) const;
  std::string says(std::string_view message) const {
    return place.message() + std::string(message);
  }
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
  std::vector<Mention> mentions;
  std::vector<std::string> warnings;

  /// The qualified names of the actor's groups, from this file and from the identity.
  std::set<std::string> groups_of(const identity::Identity& who) const;
  /// The rules, with a value for each of their parameters.
  RowPolicy with_parameters(std::vector<RowPolicy::Rule> selected,
                            const identity::Identity& who) const;
  /// Records the name. If it can never match, that is a warning where the policy then allows less,
  /// and otherwise an error.
  Status mention(Mention named, bool only_grants);
};

/// Does not examine the Cedar text or the conditions of row rules.
Result<PolicyFile> read_policy_file(const config::Node& root, std::string_view default_tenant,
                                    Origin origin = Origin::kWritten);

}  // namespace braid::policy
