// SPDX-License-Identifier: Apache-2.0
#include "query/apoc/survey.h"

#include <algorithm>

#include "query/apoc/censuses.h"

namespace braid::apoc {
namespace {

/// Selects and adds up the entries of the censuses.
class Surveyor {
 public:
  explicit Surveyor(Routine& call) : call_(call) {}

  Result<Survey> run(const Datum& config, Survey::Scope scope) && {
    BRAID_TRY(read_filters(config));
    const schema::Schema& schema = call_.graph.schema();
    if (scope == Survey::Scope::kNodes || scope == Survey::Scope::kGraph) {
      for (const schema::NodeType& type : schema.node_types()) BRAID_TRY(add_nodes(type.id));
    }
    if (scope == Survey::Scope::kEdgeTypes) {
      for (const schema::EdgeType& type : schema.edge_types()) BRAID_TRY(add_edges(type.id));
    } else if (scope != Survey::Scope::kNodes && !schema.edge_types().empty()) {
      BRAID_TRY(add_connections(scope == Survey::Scope::kGraph ? labels_ : index::NameFilter()));
    }
    BRAID_TRY(call_.graph.damage());
    return std::move(out_);
  }

 private:
  Status read_filters(const Datum& config) {
    BRAID_TRY(check_options(config, {"sample", "maxRels", "includeLabels", "excludeLabels",
                                     "includeRels", "excludeRels", "labels", "rels", "excludes"}));
    // The three older names take precedence.
    for (const auto& [name, set] : {std::pair("includeLabels", &labels_.included),
                                    {"excludeLabels", &labels_.excluded},
                                    {"includeRels", &types_.included},
                                    {"excludeRels", &types_.excluded},
                                    {"labels", &labels_.included},
                                    {"excludes", &labels_.excluded},
                                    {"rels", &types_.included}}) {
      BRAID_ASSIGN(const Datum given, option(config, name));
      BRAID_ASSIGN(const Names names, names_in(given));
      if (!names.empty()) *set = std::set<std::string>(names.begin(), names.end());
    }
    return Unit{};
  }

  /// For a new entry with these names.
  Status hold(std::span<const std::string> names) {
    constexpr std::uint64_t kEntryBytes = 256;
    for (const std::string& name : names) BRAID_TRY(call_.memory.grow(kEntryBytes + name.size()));
    return call_.budget.step(names.size());
  }

  Status add_all(const Population& from, Population& to) {
    BRAID_TRY(call_.memory.grow(from.memory_bytes()));
    to.add(from);
    return call_.budget.step(1 + from.properties.size());
  }

  Status add_nodes(TableId table) {
    BRAID_ASSIGN(const auto census, count_rows(call_, table));
    for (const auto& [labels, nodes] : census->groups) {
      if (!labels_.admits(labels)) continue;
      BRAID_TRY(hold(labels));
      BRAID_TRY(add_all(nodes, out_.label_sets[labels]));
      for (const std::string& label : labels) BRAID_TRY(add_all(nodes, out_.labels[label]));
    }
    return Unit{};
  }

  Status add_edges(TableId table) {
    BRAID_ASSIGN(const auto census, count_rows(call_, table));
    for (const auto& [type, edges] : census->groups)
      BRAID_TRY(add_all(edges, out_.edge_types[type.front()]));
    return Unit{};
  }

  Status add_ends(const std::string& type, const Names& sources, const Names& targets,
                  std::int64_t count) {
    for (const std::string& label : sources) {
      BRAID_TRY(hold(targets));
      Incidence& at = out_.incidences[{label, type}];
      at.outgoing += count;
      at.targets.insert(targets.begin(), targets.end());
    }
    for (const std::string& label : targets) {
      BRAID_TRY(hold(sources));
      Incidence& at = out_.incidences[{label, type}];
      at.incoming += count;
      at.sources.insert(sources.begin(), sources.end());
    }
    return Unit{};
  }

  Status add_connections(const index::NameFilter& targets) {
    BRAID_ASSIGN(const auto census, count_edges(call_, targets));
    const std::vector<Names>& names = census->names;
    for (const auto& [key, edges] : census->connections) {
      const auto& [type, from, to] = std::tie(names[key[0]], names[key[1]], names[key[2]]);
      if (!types_.admits(type) || !labels_.admits(from) || !targets.admits(to)) continue;
      for (const Names* const each : {&type, &from, &to}) BRAID_TRY(hold(*each));
      BRAID_TRY(add_all(edges, out_.connections[{type.front(), from, to}]));
      BRAID_TRY(add_all(edges, out_.edge_types[type.front()]));
      BRAID_TRY(add_ends(type.front(), from, to, edges.count));
    }
    for (const auto& [key, starts] : census->starts) {
      if (!labels_.admits(names[key[0]]) || !types_.admits(names[key[1]])) continue;
      for (const std::string& label : names[key[0]]) {
        Incidence& at = out_.incidences[{label, names[key[1]].front()}];
        at.starts += starts.nodes;
        at.incoming_at_starts += starts.incoming;
        at.has_several = at.has_several || starts.with_several > 0;
      }
    }
    return Unit{};
  }

  Routine& call_;
  index::NameFilter labels_;
  index::NameFilter types_;
  Survey out_;
};

}  // namespace

Result<Survey> Survey::take(Routine& call, const Datum& config, Scope scope) {
  return Surveyor(call).run(config, scope);
}

}  // namespace braid::apoc
