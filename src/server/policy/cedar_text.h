// SPDX-License-Identifier: Apache-2.0
// What can be learned from hand-written Cedar without evaluating it. Whatever is not recognised is
// left out, so a scope may be wider than Cedar's, but never narrower.
// Layer: policy. Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace braid::policy {

enum class NameKind : std::uint8_t {
  kGraph,
  kDomain,
  kActor,
  kGroup,
  kTenant,
  kAttribute,
  kOwnPattern,
  kBranch,
  /// `context.is_protected`, which has no text.
  kProtection
};

/// One `permit` or `forbid`. An empty member stands for all values.
struct CedarStatement {
  /// Its bytes in the text.
  std::size_t begin = 0;
  std::size_t size = 0;
  /// Such as "Group::default/leads".
  std::string principal = {};
  std::vector<std::string> actions = {};
  std::string graph = {};
  /// A policy that does not read `context`, and allows at least what this one allows in any
  /// context. Empty for a `forbid` that reads it.
  std::string widest = {};
  bool denies = false;
  /// The actions in its scope and in its conditions.
  std::vector<std::string> named_actions = {};
  /// Whether the name of one has an escape, so that it may be any action.
  bool has_escaped_action = false;
};

/// A string literal that is compared with a name of the request.
struct CedarName {
  NameKind kind = NameKind::kGraph;
  std::string text = {};
  /// The operand of `like`.
  bool is_pattern = false;
  /// It is in a `permit` without negation, which allows less if the name matches nothing.
  bool only_grants = false;
  /// Of the first byte after the quote.
  std::size_t offset = 0;
  std::size_t line = 1;
};

struct CedarOutline {
  std::vector<CedarStatement> statements = {};
  /// In the order of the text.
  std::vector<CedarName> names = {};
};

/// Accepts any text. The result is meaningful if Cedar has validated it.
CedarOutline outline_of(std::string_view cedar);

}  // namespace braid::policy
