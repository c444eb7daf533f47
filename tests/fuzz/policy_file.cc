// SPDX-License-Identifier: Apache-2.0
// Whatever its names contain, each rule of an accepted policy file becomes exactly one Cedar
// policy.
#include "server/policy/policy_file.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>

#include "server/policy/translation.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto root =
      braid::config::Node::parse({reinterpret_cast<const char*>(data), size}, "policy.yaml");
  if (!root) return 0;
  auto file = braid::policy::read_policy_file(*root, "default");
  if (!file) return 0;
  file->cedar.clear();
  const std::string cedar = braid::policy::cedar_policies(*file);
  std::size_t policies = 0;
  bool is_quoted = false;
  for (std::size_t i = 0; i < cedar.size(); ++i) {
    if (cedar[i] == '"') is_quoted = !is_quoted;
    if (cedar[i] == ';' && !is_quoted) ++policies;
    if (cedar[i] == '\\') ++i;
  }
  if (is_quoted || policies != file->rules.size()) std::abort();
  if (!braid::policy::cedar_request(*file, {}, {"read", "shop", "a/anonymous/b"})) std::abort();
  return 0;
}
