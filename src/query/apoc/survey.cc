// SPDX-License-Identifier: Apache-2.0
#include "query/apoc/survey.h"

#include <algorithm>
#include <array>
#include <unordered_map>

#include "query/apoc/shape_reader.h"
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

/// Rows that count alike: the table and shape of a row, then the name sets of an edge's ends.
using TallyKey = std::array<std::uint32_t, 4>;
struct TallyKeyHash {
  std::size_t operator()(const TallyKey& key) const {
    return (((((std::size_t{key[0]} * 8191) + key[1]) * 8191) + key[2]) * 8191) + key[3];
  }
};

/// Reads one row of each shape, and counts the others.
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
    // Clients ask several times in a row. A statement that writes must record its reads.
    const bool is_shared = !call_.graph.context().reads;
    exec::ImageViews& views = call_.source().views;
    if (const auto known = is_shared ? views.recall(question()) : nullptr)
      return *static_cast<const Survey*>(known.get());
    BRAID_TRY(visit_nodes());
    BRAID_TRY(settle_tallies());
    for (const auto& [labels, nodes] : out_.label_sets) {
      for (const std::string& label : labels) BRAID_TRY(add_all(nodes, out_.labels[label]));
    }
    for (const auto& [key, edges] : out_.connections) {
      const auto& [type, sources, targets] = key;
      BRAID_TRY(add_all(edges, out_.edge_types[type]));
      BRAID_TRY(add_ends(type, sources, targets, edges.count));
    }
    BRAID_TRY(call_.graph.damage());
    if (is_shared) views.remember(question(), std::make_shared<const Survey>(out_), bytes_);
    return std::move(out_);
  }

 private:
  /// A set of labels, or an edge type.
  struct NameSet {
    Names names;
    std::uint32_t number = 0;
    bool is_admitted = false;
    /// Of a type: the edges of the current node.
    std::int64_t outgoing = 0;
    std::int64_t incoming = 0;
    /// Of labels, by the number of a type: the entry of each label.
    std::map<std::uint32_t, std::vector<Incidence*>> incidences = {};
  };
  struct Table {
    runtime::TableReader* reader;
    ShapeReader shapes;
    /// For each shape, once it is known.
    env::LargeVector<NameSet*> names;
  };
  struct Tally {
    Population* group = nullptr;
    std::int64_t count = 0;
    table::RowNumber first = table::kNoRow;
  };

  std::string question() const {
    base::ByteWriter out("survey");
    out.u8(reads_properties_ ? 1 : 0);
    out.u8(filters_targets_ ? 1 : 0);
    for (const auto* set :
         {&labels_.included, &labels_.excluded, &types_.included, &types_.excluded}) {
      out.varint(set->size());
      for (const std::string& name : *set) out.bytes(name);
    }
    return std::move(out).take();
  }

  /// For a new entry with these names.
  Status hold(std::span<const std::string> names) {
    constexpr std::uint64_t kEntryBytes = 256;
    for (const std::string& name : names) {
      bytes_ += kEntryBytes + name.size();
      BRAID_TRY(call_.memory.grow(kEntryBytes + name.size()));
    }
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

  Status add_members(Element element, std::int64_t count, Population& group) {
    ++call_.graph.context().counters.keys_looked_up;
    const Datum id = call_.graph.id(element);
    if (group.count == 0 || id.text() < group.first_id) group.first_id = id.text();
    group.count += count;
    if (!reads_properties_) return Unit{};
    BRAID_ASSIGN(const Datum::Map properties, call_.graph.properties(element));
    for (const auto& [name, value] : properties) {
      BRAID_TRY(call_.budget.step(1 + items_of(value).size()));
      const Type elements =
          value.is(Type::list) ? functions::common_element_type(value) : Type::null;
      auto& total = group.properties[name][{value.type(), elements}];
      total += count;
      if (total == count) BRAID_TRY(hold({&name, 1}));
    }
    return Unit{};
  }

  Result<NameSet*> names_of(Element element) {
    Table& table = tables_[runtime::table_position(element)];
    const std::uint32_t shape =
        table.reader->type().is_schemaless ? table.shapes.shape_of(element) : 0;
    if (shape != ShapeReader::kUnknown && table.names[shape] != nullptr) return table.names[shape];
    BRAID_ASSIGN(NameSet* const names, read_names(element, table.reader->edge_type() != nullptr));
    if (shape != ShapeReader::kUnknown) table.names[shape] = names;
    return names;
  }

  Result<NameSet*> read_names(Element element, bool is_edge) {
    BRAID_ASSIGN(Names names, call_.labels(element));
    std::ranges::sort(names);
    const auto [at, is_new] = name_sets_.try_emplace({is_edge, names});
    if (is_new) {
      BRAID_TRY(hold(names));
      at->second = {names, static_cast<std::uint32_t>(name_sets_.size()),
                    (is_edge ? types_ : labels_).admits(names)};
    }
    return &at->second;
  }

  Status settle_tallies() {
    for (const auto& [key, tally] : std::exchange(tallies_, {}))
      BRAID_TRY(
          add_members(tables_[key[0]].reader->element_of(tally.first), tally.count, *tally.group));
    return Unit{};
  }

  /// `source` and `target` are null for a node.
  Result<Population*> group_of(const NameSet& own, const NameSet* source, const NameSet* target) {
    if (source == nullptr) return &out_.label_sets[own.names];
    const auto [at, is_new] =
        out_.connections.try_emplace({own.names[0], source->names, target->names});
    if (is_new) {
      for (const NameSet* const each : {&own, source, target}) BRAID_TRY(hold(each->names));
    }
    return &at->second;
  }

  Status add_row(Element element, const NameSet& own, const NameSet* source,
                 const NameSet* target) {
    constexpr std::size_t kTalliesMax = 16'384;
    const auto position = static_cast<std::uint32_t>(runtime::table_position(element));
    const std::uint32_t shape = tables_[position].shapes.shape_of(element);
    if (shape == ShapeReader::kUnknown) {
      BRAID_ASSIGN(Population* const group, group_of(own, source, target));
      return add_members(element, 1, *group);
    }
    Tally& tally =
        tallies_[{position, shape, source ? source->number : 0, target ? target->number : 0}];
    tally.first = std::min(tally.first, tables_[position].reader->number_of(element));
    if (tally.count++ > 0) return Unit{};
    BRAID_ASSIGN(tally.group, group_of(own, source, target));
    return tallies_.size() < kTalliesMax ? Status(Unit{}) : settle_tallies();
  }

  Status read_hops(runtime::EdgeReader& edges, Element node) {
    hops_.clear();
    BRAID_TRY(edges.append(node, runtime::kNoElement, hops_));
    return call_.budget.check_room(hops_.size() * sizeof(Hop));
  }

  Status add_node(Element node, runtime::EdgeReader& outgoing, runtime::EdgeReader& incoming) {
    BRAID_ASSIGN(NameSet* const labels, names_of(node));
    if (!labels->is_admitted) return Unit{};
    BRAID_TRY(add_row(node, *labels, nullptr, nullptr));
    BRAID_TRY(read_hops(outgoing, node));
    for (const Hop& hop : hops_) {
      BRAID_ASSIGN(NameSet* const type, names_of(hop.edge));
      BRAID_ASSIGN(const NameSet* const targets, names_of(hop.node));
      if (!type->is_admitted || (filters_targets_ && !targets->is_admitted)) continue;
      if (type->outgoing++ == 0) outgoing_types_.emplace_back(type)->incoming = 0;
      BRAID_TRY(add_row(hop.edge, *type, labels, targets));
    }
    if (outgoing_types_.empty()) return Unit{};
    BRAID_TRY(read_hops(incoming, node));
    for (const Hop& hop : hops_) {
      BRAID_ASSIGN(NameSet* const type, names_of(hop.edge));
      ++type->incoming;
    }
    for (NameSet* const type : outgoing_types_) {
      std::vector<Incidence*>& entries = labels->incidences[type->number];
      while (entries.size() < labels->names.size())
        entries.push_back(&out_.incidences[{labels->names[entries.size()], type->names[0]}]);
      for (Incidence* const at : entries) {
        ++at->starts;
        at->incoming_at_starts += type->incoming;
        at->has_several = at->has_several || type->outgoing > 1;
      }
      type->outgoing = 0;
    }
    outgoing_types_.clear();
    return Unit{};
  }

  Status visit_nodes() {
    const schema::Schema& schema = call_.graph.schema();
    std::vector<TableId> edges;
    for (std::size_t i = 0; i < schema.node_types().size() + schema.edge_types().size(); ++i) {
      runtime::TableReader& table = call_.graph.table_at(i);
      BRAID_ASSIGN(ShapeReader shapes, ShapeReader::open(call_, table, reads_properties_));
      env::LargeVector<NameSet*> names(std::size_t{shapes.count()} + 1);
      tables_.push_back({&table, std::move(shapes), std::move(names)});
      if (table.edge_type() == nullptr) continue;
      edges.push_back(table.type().id);
      BRAID_ASSIGN(const auto topology, runtime::topology_of(call_.graph, table));
      BRAID_TRY(topology->stored().unpack());
    }
    runtime::EdgeReader outgoing(call_.graph, edges, Direction::outgoing, {});
    runtime::EdgeReader incoming(call_.graph, edges, Direction::incoming, {});
    for (runtime::EdgeReader* const reader : {&outgoing, &incoming})
      BRAID_TRY(reader->expect(1, 0));
    return call_.for_each_node([&](Element node) { return add_node(node, outgoing, incoming); });
  }

  Routine& call_;
  bool reads_properties_;
  bool filters_targets_;
  NameFilter labels_;
  NameFilter types_;
  std::vector<Table> tables_;
  /// By whether it is a type, and the sorted names.
  std::map<std::pair<bool, Names>, NameSet> name_sets_;
  std::unordered_map<TallyKey, Tally, TallyKeyHash> tallies_;
  std::vector<Hop> hops_;
  std::vector<NameSet*> outgoing_types_;
  std::uint64_t bytes_ = 0;
  Survey out_;
};

}  // namespace

Result<Survey> Survey::take(Routine& call, const Datum& config, bool reads_properties,
                            bool filters_targets) {
  return Surveyor(call, reads_properties, filters_targets).run(config);
}

}  // namespace braid::apoc
