// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/difference.h"

#include <algorithm>
#include <string>
#include <vector>

#include "base/util/references.h"

namespace braid::schema {
namespace {

/// `node Person { born: Date?`: each line behind the first one of its declaration.
std::vector<std::string> lines_of(std::string_view text) {
  std::vector<std::string> lines;
  std::string declaration;
  while (!text.empty()) {
    const std::size_t end = std::min(text.find('\n'), text.size());
    const std::string_view line = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    if (line.empty() || line == "}") continue;
    const bool is_inside = line.front() == ' ';
    if (!is_inside) declaration = line;
    lines.push_back(is_inside ? declaration + std::string(line.substr(1)) : declaration);
  }
  return lines;
}

/// The first that the others lack; empty: none.
std::string first_missing(const std::vector<std::string>& lines,
                          const std::vector<std::string>& others) {
  const auto found = std::find_if(lines.begin(), lines.end(), [&others](const std::string& line) {
    return std::find(others.begin(), others.end(), line) == others.end();
  });
  return found == lines.end() ? std::string() : *found;
}

}  // namespace

Status check_same(std::string_view in_graph, std::string_view given) {
  if (in_graph == given) return Unit{};
  std::vector<std::string> there = lines_of(in_graph);
  const std::vector<std::string> asked = lines_of(given);
  // Statements may have added named declarations since the graph was created.
  std::erase_if(there, [&](const std::string& line) {
    return (line.starts_with("constraint ") || line.starts_with("index ")) &&
           std::ranges::count(asked, line) == 0;
  });
  const std::string only_there = first_missing(there, asked);
  const std::string only_asked = first_missing(asked, there);
  if (only_there.empty() && only_asked.empty()) return Unit{};
  Error error(ErrorCode::already_exists, "there is a graph already, and it has another schema");
  if (!only_there.empty()) error = error.with("only_in_graph", only_there);
  if (!only_asked.empty()) error = error.with("only_given", only_asked);
  return error.with(
      "remedy",
      "give the schema that the graph has (\"<@schema show>\"), or make another graph"_refs);
}

}  // namespace braid::schema
