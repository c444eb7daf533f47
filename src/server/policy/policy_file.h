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

#include "engine/core/row_security/rule_fit.h"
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
  /// The policy allows more if the name matches nothing.
  bool restricts = false;
  /// For a graph, all names of its list.
  Patterns beside = {};

  bool covers(std::string_view text) const;
  std::string says(std::string_view message) const {
    return place.message() + std::string(message);
  }
  Error error(std::string_view message) const {
    return {place.code(), says(message), place.details()};
  }
};

/// Such as "actor", for a kind of name that identities have.
std::string_view noun_of(NameKind kind);

struct PolicyFile {
  /// The tenant of the groups, and of each actor whose tenant is not stated.
  std::string tenant;
  /// The qualified names of the declared groups.
  std::set<std::string> groups;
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
  /// Errors: those of check_row_policy().
  Result<engine::RowRuleNames> fit(const RowRule& row, const schema::Catalog& catalog) const;
  /// The actors, groups, tenants and attributes that no identity has.
  std::vector<const Mention*> unknown_identities(const identity::KnownNames& known) const;
  /// Records the name. If it can never match, that is a warning where the policy then allows less,
  /// and otherwise an error.
  Status mention(Mention named, bool only_grants);
};

/// Does not examine the Cedar text or the conditions of row rules.
Result<PolicyFile> read_policy_file(const config::Node& root, std::string_view default_tenant,
                                    Origin origin = Origin::kWritten);

}  // namespace braid::policy
