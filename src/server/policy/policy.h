// SPDX-License-Identifier: Apache-2.0
// A policy file: its decisions and its row rules.
// Layer: policy. Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/caller.h"
#include "server/identity/authenticator.h"

namespace braid::policy {

inline constexpr std::size_t kPolicyBytesMax = std::size_t{1} << 20U;

/// An ActionRequest with the action's name. An empty field stands for all of its values.
struct Question {
  std::string_view action;
  std::string_view graph = {};
  std::string_view branch = {};
  std::string_view target_branch = {};
  std::string_view domain = {};
  std::string_view scope = {};
};

struct Decision {
  bool is_allowed = false;
  /// The ids of the rules that decided, or that failed with `errors`.
  std::vector<std::string> rules = {};
  std::vector<std::string> errors = {};
};

/// A blank value is an error in a policy that is being written. In one that a cluster has stored,
/// it is a warning.
enum class Origin : std::uint8_t { kWritten, kStored };

struct PolicyFile;

/// What a client learns of an invalid policy.
Error policy_unavailable();

class Policy {
 public:
  /// YAML, or Cedar if `file` ends in ".cedar". Errors name the file and the line.
  /// `default_tenant` applies if the file names none. `unsupported` without Cedar's library.
  static Result<std::shared_ptr<const Policy>> parse(
      std::string_view text, const std::string& file,
      std::string_view default_tenant = identity::kDefaultTenant, Origin origin = Origin::kWritten);
  /// Stands in for an invalid policy: each check() is `unavailable`.
  static std::shared_ptr<const Policy> invalid(const Error& cause);
  /// The policy for one graph that also answers to `aliases`. It has the same version.
  static std::shared_ptr<const Policy> for_graph(std::shared_ptr<const Policy> general,
                                                 const std::string& graph,
                                                 const std::vector<std::string>& aliases);
  virtual ~Policy() = default;

  /// `denied` unless a rule allows it. `graph` is empty for an action on the server.
  virtual Status check(const identity::Identity& who, std::string_view graph,
                       const ActionRequest& request) const = 0;
  /// `denied`, for the first action, only if check() refuses every request with one of the actions.
  /// Requires: there is one.
  virtual Status check_any(const identity::Identity& who, std::string_view graph,
                           std::span<const Action> actions) const = 0;
  /// Null if this actor sees every row.
  virtual std::shared_ptr<const RowPolicy> rows(const identity::Identity& who,
                                                std::string_view graph) const = 0;
  /// Fails if a row rule does not fit this `.pg` schema, or has a slip under it (slips.h).
  virtual Status check_schema(std::string_view graph, std::string_view schema) const = 0;
  /// A digest of the policy's text.
  virtual const std::string& version() const = 0;
  /// Decides without the cache.
  virtual Result<Decision> explain(const identity::Identity& who,
                                   const Question& question) const = 0;
  /// The tenant of the actors and groups that the file names without one.
  virtual const std::string& tenant() const = 0;
  virtual std::string cedar() const = 0;
  /// The cause that invalid() or set_slip() was given, if any.
  virtual Status validity() const = 0;
  /// Makes it and its copies for graphs invalid, or valid again, as the names around it change.
  virtual void set_slip(const Status& slip) const = 0;
  virtual const PolicyFile& file() const = 0;
};

}  // namespace braid::policy
