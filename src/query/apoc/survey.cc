// SPDX-License-Identifier: Apache-2.0
#include "query/apoc/survey.h"

#include <algorithm>

#include "query/datum/functions/apoc_values.h"

namespace braid::apoc {
namespace {

struct NameFilter {
  std::set<std::string> included;
  std::set<std::string> excluded;

  bool admits(const Names& names) const {
    const auto meets = [&names](const std::set<std::string>& set) {
      return std::ranges::any_of(names, [&set](const auto& name) { return set.contains(name); });
    };
    return (included.empty() || meets(included)) && !meets(excluded);
  }
};

class Surveyor {
 public:
  Surveyor(Routine& call, bool reads_properties, bool filters_targets)
      : call_(call), reads_properties_(reads_properties), filters_targets_(filters_targets) {}

  Result<Survey> run(const Datum& config) && {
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
    if (auto& reads = call_.graph.context().reads) {
      for (const schema::EdgeType& type : call_.graph.schema().edge_types())
        reads->add_table(type.id);
    }
    BRAID_TRY(call_.for_each_node([this](Element node) { return add_node(node); }));
    for (const auto& [labels, nodes] : out_.label_sets) {
      for (const std::string& label : labels) BRAID_TRY(add_all(nodes, out_.labels[label]));
    }
    for (const auto& [key, edges] : out_.connections) {
      const auto& [type, sources, targets] = key;
      BRAID_TRY(add_all(edges, out_.edge_types[type]));
      BRAID_TRY(add_ends(type, sources, targets, edges.count));
    }
    return std::move(out_);
  }

 private:
  /// For a new entry with these names.
  Status hold(std::span<const std::string> names) {
    constexpr std::uint64_t kEntryBytes = 256;
    for (const std::string& name : names) BRAID_TRY(call_.memory.grow(kEntryBytes + name.size()));
    return call_.budget.step(names.size());
  }

  Status add_all(const Population& from, Population& to) {
    if (to.count == 0 || from.first_id < to.first_id) to.first_id = from.first_id;
    to.count += from.count;
    for (const auto& [name, types] : from.properties) {
      BRAID_TRY(hold({&name, 1}));
      for (const auto& [type, count] : types) to.properties[name][type] += count;
    }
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

  Status add_member(Element element, Population& group) {
    const Datum id = call_.graph.id(element);
    if (group.count == 0 || id.text() < group.first_id) group.first_id = id.text();
    ++group.count;
    if (!reads_properties_) return Unit{};
    BRAID_ASSIGN(const Datum::Map properties, call_.graph.properties(element));
    for (const auto& [name, value] : properties) {
      BRAID_TRY(call_.budget.step(1 + items_of(value).size()));
      const Type elements =
          value.is(Type::list) ? functions::common_element_type(value) : Type::null;
      if (++group.properties[name][{value.type(), elements}] == 1) BRAID_TRY(hold({&name, 1}));
    }
    return Unit{};
  }

  Result<Names> sorted_labels(Element node) {
    BRAID_ASSIGN(Names labels, call_.labels(node));
    std::ranges::sort(labels);
    return labels;
  }

  Status add_node(Element node) {
    BRAID_ASSIGN(const Names labels, sorted_labels(node));
    if (!labels_.admits(labels)) return Unit{};
    Population& nodes = out_.label_sets[labels];
    if (nodes.count == 0) BRAID_TRY(hold(labels));
    BRAID_TRY(add_member(node, nodes));
    std::map<std::string, std::int64_t> degrees;
    std::vector<Hop> hops;
    BRAID_TRY(call_.append_hops(node, {}, Direction::outgoing, hops));
    for (const Hop& hop : hops) {
      BRAID_ASSIGN(const Names type, call_.labels(hop.edge));
      BRAID_ASSIGN(const Names targets, sorted_labels(hop.node));
      if (!types_.admits(type) || (filters_targets_ && !labels_.admits(targets))) continue;
      ++degrees[type[0]];
      Population& edges = out_.connections[{type[0], labels, targets}];
      if (edges.count == 0) {
        for (const Names* names : {&type, &labels, &targets}) BRAID_TRY(hold(*names));
      }
      BRAID_TRY(add_member(hop.edge, edges));
    }
    for (const auto& [type, degree] : degrees) {
      hops.clear();
      BRAID_TRY(call_.append_hops(node, type, Direction::incoming, hops));
      for (const std::string& label : labels) {
        Incidence& at = out_.incidences[{label, type}];
        ++at.starts;
        at.incoming_at_starts += std::ssize(hops);
        at.has_several = at.has_several || degree > 1;
      }
    }
    return Unit{};
  }

  Routine& call_;
  bool reads_properties_;
  bool filters_targets_;
  NameFilter labels_;
  NameFilter types_;
  Survey out_;
};

}  // namespace

Result<Survey> Survey::take(Routine& call, const Datum& config, bool reads_properties,
                            bool filters_targets) {
  return Surveyor(call, reads_properties, filters_targets).run(config);
}

}  // namespace braid::apoc
