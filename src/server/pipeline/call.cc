// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/call.h"

#include <fmt/format.h>

namespace braid::server {
namespace {

std::string cursor_binding(const Call& call, std::string_view query) {
  return fmt::format("{}\n{}\n{}", call.served().name, call.policy_version(), query);
}

}  // namespace

std::vector<std::string> Call::other_graphs() {
  std::vector<std::string> names;
  for (const auto& each : cluster().graphs()) {
    if (each->tenant == served().tenant) names.push_back(each->name);
  }
  return names;
}

bool Call::is_current() {
  const auto current = cluster().find(served().tenant, served().name);
  return current && current->get() == &served();
}

std::string Call::seal_cursor(std::string_view query, std::string_view cursor) const {
  return identity::seal_cursor(served().cursor_secret, identity(), cursor_binding(*this, query),
                               cursor);
}

Result<std::string> Call::open_cursor(std::string_view query, std::string_view sealed) const {
  return identity::open_cursor(served().cursor_secret, identity(), cursor_binding(*this, query),
                               sealed);
}

}  // namespace braid::server
