// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/result_help.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

namespace braid::cli {
namespace {

struct MemberLine {
  /// With its indentation.
  std::string name;
  std::string type;
  std::string_view help;
};

/// Such as "optional list of strings" or "integer or null".
std::string member_type_text(ops::returns::Type type) {
  constexpr const char* kKinds[] = {"string", "integer", "number", "boolean",
                                    "time",   "object",  "any"};
  const char* const kind = kKinds[static_cast<std::size_t>(type.kind)];
  return fmt::format("{}{}{}", type.is_optional ? "optional " : "",
                     type.is_list ? fmt::format("list of {}s", kind) : std::string(kind),
                     type.is_nullable ? " or null" : "");
}

void add_member_lines(ops::returns::Shape shape, const std::string& indent,
                      std::vector<MemberLine>& lines) {
  for (const ops::returns::Member& member : shape.members()) {
    lines.push_back(
        {indent + std::string(member.name), member_type_text(member.type), member.help});
    add_member_lines(member.shape, indent + "  ", lines);
  }
}

}  // namespace

const ops::returns::Declaration* declared_result(std::string_view command) {
  if (command == "refresh") command = "load";  // which it runs
  const auto own = command_results();
  const auto found = std::ranges::find(own, command, &ops::returns::Declaration::operation);
  return found == own.end() ? ops::returns::find_declaration(command) : &*found;
}

std::string result_help(const ops::returns::Declaration& result) {
  std::vector<MemberLine> lines;
  add_member_lines(result.shape, "  ", lines);
  std::size_t name_width = 0;
  std::size_t type_width = 0;
  for (const MemberLine& line : lines) {
    name_width = std::max(name_width, line.name.size());
    type_width = std::max(type_width, line.type.size());
  }
  std::string text = fmt::format("Result:\n  {}\n", result.help);
  for (const MemberLine& line : lines)
    text += fmt::format("{:<{}}  {:<{}}  {}\n", line.name, name_width, line.type, type_width,
                        line.help);
  return text;
}

}  // namespace braid::cli
