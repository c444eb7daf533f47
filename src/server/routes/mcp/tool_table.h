// SPDX-License-Identifier: Apache-2.0
// The built-in MCP tools: one for each row of the table of operations, unless `not_in.mcp` of the
// row or of its group gives a reason, and some for other routes. Each one calls one route.
// Layer: routes. Threads: any.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "engine/operations/operation.h"

namespace braid::routes::mcp {

enum class Effect : std::uint8_t { kReads, kAdds, kModifies };

struct BuiltInTool {
  std::string name;
  std::string route;
  Effect effect = Effect::kReads;
  /// Follows the route's summary in the description.
  std::string_view guidance = {};
  /// The member of the result that read_page() divides. Empty if the route has its own pages.
  std::string_view list = {};
  /// Null if it has none.
  const ops::Operation* row = nullptr;
  /// Whether it is in the set kProposeTools.
  bool proposes = false;

  bool writes() const { return effect != Effect::kReads; }
};

/// The short set of tools for an agent that proposes changes. They omit vectors by default.
inline constexpr std::string_view kProposeTools = "propose";
inline constexpr std::string_view kToolSets[] = {"all", kProposeTools};

std::span<const BuiltInTool> built_in_tools();
/// Null if there is none.
const BuiltInTool* find_tool(std::string_view name);

}  // namespace braid::routes::mcp
