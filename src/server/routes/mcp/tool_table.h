// SPDX-License-Identifier: Apache-2.0
// The built-in MCP tools. Each one calls one route.
// Layer: routes. Threads: constants.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace braid::api::mcp {

enum class Effect : std::uint8_t { kReads, kAdds, kModifies };

struct BuiltInTool {
  std::string_view name;
  Effect effect = Effect::kReads;
  /// Follows the route's summary in the description.
  std::string_view guidance = {};
  /// Empty: the route has the tool's name.
  std::string_view route = {};

  std::string_view route_name() const { return route.empty() ? name : route; }
};

std::span<const BuiltInTool> built_in_tools();
/// Null if there is none.
const BuiltInTool* find_tool(std::string_view name);

}  // namespace braid::api::mcp
