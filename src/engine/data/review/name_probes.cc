// SPDX-License-Identifier: Apache-2.0
#include "engine/data/review/name_probes.h"

#include <fmt/format.h>

#include "query/plan/analysis.h"

namespace braid::engine {

std::map<std::string, std::string> name_probes(const algebra::Statement& statement) {
  std::map<std::string, std::string> probes;
  std::map<algebra::Slot, bool> is_edge;
  const auto add = [&](algebra::Slot owner, bool is_property, const std::string& name) {
    const bool of_edge = is_edge.at(owner);
    std::string quoted = "`";
    for (const char c : name) quoted.append(c == '`' ? 2 : 1, c);
    quoted += '`';
    const char* const label = of_edge ? "type" : "label";
    probes.try_emplace(
        fmt::format("no {} has the {} {}; check its spelling", of_edge ? "edge" : "node",
                    is_property ? "property" : label, quoted),
        fmt::format("MATCH {} WHERE x{} RETURN 1 LIMIT 1", of_edge ? "()-[x]->()" : "(x)",
                    is_property ? "." + quoted + " IS NOT NULL" : ":" + quoted));
  };
  const auto in_pattern = [&](const algebra::Operator& op) {
    const auto* const match = algebra::as<algebra::Match>(op);
    if (match == nullptr) return;
    for (const algebra::NodePattern& node : match->nodes) {
      is_edge[node.slot] = false;
      for (const std::string& label : node.labels) add(node.slot, false, label);
    }
    for (const algebra::EdgePattern& edge : match->edges) {
      is_edge[edge.slot] = true;
      for (const std::string& type : edge.types) add(edge.slot, false, type);
    }
  };
  algebra::visit_all(statement.relation, {.on_operator = in_pattern});
  const auto in_expression = [&](const algebra::Expression& read) {
    using Kind = algebra::Expression::Kind;
    if (read.kind != Kind::property && read.kind != Kind::has_labels) return;
    // Any other owner may be a map or a date.
    const algebra::Expression& owner = read.operands.front();
    if (owner.kind != Kind::slot || !is_edge.contains(owner.slot)) return;
    for (const std::string& name : read.names) add(owner.slot, read.kind == Kind::property, name);
  };
  algebra::visit_all(statement.relation, {.on_expression = in_expression});
  return probes;
}

}  // namespace braid::engine
