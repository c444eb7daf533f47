// SPDX-License-Identifier: Apache-2.0
// A policy file, compiled to Cedar and to row rules.
// Layer: policy. Threads: any.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "braid/caller.h"
#include "identity/authenticator.h"

namespace braid::policy {

class Policy {
 public:
  /// YAML, or Cedar if `file` ends in ".cedar". Errors name the file and the line.
  static Result<std::shared_ptr<const Policy>> parse(std::string_view text,
                                                     const std::string& file);
  virtual ~Policy() = default;

  /// `denied` unless a rule allows it. `graph` is empty for an action on the server.
  virtual Status check(const identity::Identity& who, std::string_view graph,
                       const ActionRequest& request) const = 0;
  /// Null if this actor sees every row.
  virtual std::shared_ptr<const RowPolicy> rows(const identity::Identity& who,
                                                std::string_view graph) const = 0;
  /// Fails if a row rule does not fit this `.pg` schema.
  virtual Status check_schema(std::string_view graph, std::string_view schema) const = 0;
  /// A digest of the policy's text.
  virtual const std::string& version() const = 0;
};

}  // namespace braid::policy
