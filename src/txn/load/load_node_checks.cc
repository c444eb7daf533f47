// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_node_checks.h"

#include <algorithm>
#include <bitset>
#include <iterator>
#include <optional>
#include <tuple>
#include <utility>

#include "storage/state/keys.h"
#include "storage/table/edge_tables.h"
#include "storage/table/row_errors.h"

namespace braid::write {
namespace {

constexpr std::size_t kDelayedAccessesMax = 128;
// Scanning this many stored rows costs about as much as looking for one.
constexpr std::uint64_t kScannedRowsPerLookup = 4;

bool preloads_stored_ids(const LoadPlan& plan, const TablePlan& nodes) {
  return !plan.has_keys && !nodes.is_overwritten && !plan.image.may_hide(nodes.type->id) &&
         nodes.stored.versions > 0 &&
         nodes.stored.versions <= kScannedRowsPerLookup * nodes.references;
}

struct NodeFact {
  static NodeFact of(const env::RecordSorter::Record& record) {
    base::ByteReader in(record.payload);
    return {static_cast<NodeChecks::Fact>(in.u8()), TableId{in.varint()}, record.order,
            in.varint() - 1, std::string(in.raw(in.remaining()))};
  }
  /// The order in which table::validate_image() finds missing endpoints.
  auto rank() const { return std::tuple(ordinal == table::kNoOrdinal, table, sequence, kind); }

  NodeChecks::Fact kind = NodeChecks::Fact::kExists;
  TableId table;
  std::uint64_t sequence = 0;
  std::size_t ordinal = 0;
  std::string stored_id;
};

struct NodeViolation {
  bool precedes(const std::optional<NodeViolation>& other) const {
    const auto rank = [](const NodeViolation& each) {
      return std::tuple(each.limited != nullptr, each.fact.kind == NodeChecks::Fact::kIsNew,
                        each.fact.rank());
    };
    return !other || rank(*this) < rank(*other);
  }

  Error to_error(const LoadPlan& plan) const {
    const schema::Schema& schema = plan.image.schema();
    table::RowChange change;
    if (fact.ordinal == table::kNoOrdinal) {
      BRAID_ASSIGN(auto stored, plan.image.row(fact.table, fact.stored_id));
      if (stored) change.row = std::move(stored->row);
    } else {
      BRAID_ASSIGN(const LoadRows::BlockRows rows, plan.rows.block_with(fact.ordinal));
      table::RowWrite write;
      rows.packed->read(fact.ordinal - rows.first_ordinal, write);
      BRAID_TRY(table::make_row(write, change.row));
    }
    const table::RowRef row{*table::type_of(schema, fact.table), change, fact.ordinal};
    if (limited != nullptr)
      return table::wrong_cardinality(row, *limited, schema.from_type(*limited), node, degree);
    const schema::EdgeType& edge = *schema.edge_type(fact.table);
    const bool is_source = fact.kind == NodeChecks::Fact::kIsSource;
    if (fact.ordinal == table::kNoOrdinal)
      return table::removed_endpoint(schema, edge, change.row, is_source);
    return table::missing_endpoint(row, is_source ? schema.from_type(edge) : schema.to_type(edge),
                                   node, is_source ? "from" : "to");
  }

  NodeFact fact;
  std::string node;
  /// Null for a missing endpoint.
  const schema::EdgeType* limited = nullptr;
  std::uint64_t degree = 0;
};

}  // namespace

/// Evaluates the facts of one range of nodes.
class NodeChecks::Join {
 public:
  explicit Join(const NodeChecks& checks) : checks_(checks), plan_(checks.plan_) {}

  Status run(const env::RecordSorter::Range& range) {
    std::uint64_t count = 0;
    BRAID_TRY(checks_.facts_.scan(range, [&](const env::RecordSorter::Record& record) -> Status {
      if (++count % kRowsPerPoll == 0) BRAID_TRY(plan_.options.go_on());
      if (record.key != key_) {
        BRAID_TRY(end_node());
        begin_node(record.key);
      }
      add(NodeFact::of(record));
      return Unit{};
    }));
    return end_node();
  }

  std::optional<NodeViolation> violation;
  std::vector<std::string> keys;

 private:
  struct Degree {
    /// The tables whose stored edges are looked up.
    std::vector<TableId> searched;
    std::int64_t edges = 0;
    std::optional<NodeFact> last_change;
  };

  std::string_view id() const { return std::string_view(key_).substr(TablePlan::kPrefixBytes); }

  void begin_table(const TablePlan& nodes) {
    nodes_ = &nodes;
    stored_.emplace(plan_.image, nodes.stored);
    degrees_.clear();
    for (const schema::EdgeType* limited : nodes.limited_edges) {
      Degree& degree = degrees_.emplace_back();
      for (const auto* each : table::tables_with_same_source(plan_.image.schema(), *limited)) {
        if (!checks_.counts_by_scan(*each)) degree.searched.push_back(each->id);
      }
    }
  }

  void begin_node(std::string_view key) {
    key_ = key;
    const TablePlan* const nodes =
        plan_.by_number[base::big_endian_u32(key.substr(0, TablePlan::kPrefixBytes))];
    if (nodes != nodes_) begin_table(*nodes);
    exists_ = false;
    insert_.reset();
    reference_.reset();
    for (Degree& degree : degrees_) {
      degree.edges = 0;
      degree.last_change.reset();
    }
  }

  void add(NodeFact fact) {
    if (fact.kind == Fact::kExists) {
      exists_ = true;
    } else if (fact.kind == Fact::kIsNew) {
      exists_ = true;
      insert_ = std::move(fact);
    } else if (fact.kind == Fact::kIsSource || fact.kind == Fact::kIsTarget) {
      if (!reference_ || fact.rank() < reference_->rank()) reference_ = std::move(fact);
    } else {
      const auto& limited = nodes_->limited_edges;
      Degree& degree = degrees_[static_cast<std::size_t>(
          std::ranges::find(limited, plan_.find(fact.table)->counted_as) - limited.begin())];
      degree.edges += fact.kind == Fact::kLosesEdge ? -1 : 1;
      if (fact.kind != Fact::kHasStoredEdge &&
          (!degree.last_change || fact.sequence > degree.last_change->sequence))
        degree.last_change = std::move(fact);
    }
  }

  Result<bool> is_stored() {
    const TableId table = nodes_->type->id;
    BRAID_TRY(stored_->seek(id()));
    if (!stored_->valid() || stored_->id() != id()) return false;
    if (plan_.has_keys)
      keys.push_back(state::row_version_prefix(table, plan_.image.branch(), id()));
    return plan_.image.is_visible(table, id(), stored_->pointer());
  }

  Status end_node() {
    if (nodes_ == nullptr) return Unit{};
    if (!exists_ && nodes_->is_overwritten) {
      const table::IdSet& ids = checks_.ids_[nodes_->number];
      exists_ = ids.contains(ids.key_of(id()));
    } else if (!exists_ && reference_) {
      BRAID_ASSIGN(exists_, is_stored());
    } else {
      exists_ = true;
    }
    if (!exists_ && reference_) report({*reference_, std::string(id())});
    for (std::size_t i = 0; exists_ && i < degrees_.size(); ++i)
      BRAID_TRY(check_degree(*nodes_->limited_edges[i], degrees_[i]));
    return Unit{};
  }

  Status check_degree(const schema::EdgeType& limited, const Degree& degree) {
    const std::optional<NodeFact>& cause = degree.last_change ? degree.last_change : insert_;
    if (!cause) return Unit{};
    auto edges = static_cast<std::uint64_t>(degree.edges);
    for (std::size_t i = 0; !insert_ && i < degree.searched.size(); ++i) {
      BRAID_ASSIGN(const std::uint64_t stored,
                   plan_.image.whole().out_degree(degree.searched[i], id()));
      edges += stored;
    }
    if (edges < limited.cardinality.min || edges > limited.cardinality.max.value_or(edges))
      report({*cause, std::string(id()), &limited, edges});
    return Unit{};
  }

  void report(NodeViolation found) {
    if (found.precedes(violation)) violation = std::move(found);
  }

  const NodeChecks& checks_;
  const LoadPlan& plan_;
  const TablePlan* nodes_ = nullptr;
  std::optional<table::RowCursor> stored_;
  // Of the current node.
  std::string key_;
  bool exists_ = false;
  std::optional<NodeFact> insert_;
  std::optional<NodeFact> reference_;
  /// By TablePlan::limited_edges.
  std::vector<Degree> degrees_;
};

Status NodeChecks::Writer::add_fact(const TablePlan& nodes, std::string_view id, Fact fact,
                                    const Origin& origin) {
  base::ByteWriter payload;
  payload.u8(static_cast<std::uint8_t>(fact));
  payload.varint(origin.table.value);
  payload.varint(origin.ordinal + 1);  // kNoOrdinal becomes 0
  payload.raw(origin.id);
  nodes.make_key(id, key_);
  return facts_.add({key_, origin.sequence, payload.view()});
}

Status NodeChecks::Writer::add_node(const TablePlan& nodes, std::string_view id) {
  if (nodes.references == 0 && !nodes.is_overwritten) return Unit{};
  return delay({&nodes, checks_.ids_[nodes.number].key_of(id), Fact::kExists, {}, id.size()}, id);
}

Status NodeChecks::Writer::add_endpoint(const TablePlan& nodes, std::string_view id, Fact fact,
                                        const Origin& origin) {
  constexpr std::size_t kCachedBytesMax = std::size_t{512} << 10U;
  const table::IdSet& ids = checks_.ids_[nodes.number];
  const table::IdSet::Key key = ids.key_of(id);
  if (ids.size_bytes() > kCachedBytesMax && origin.id.empty())
    return delay({&nodes, key, fact, origin, id.size()}, id);
  if (ids.contains(key)) return Unit{};
  return add_fact(nodes, id, fact, origin);
}

Status NodeChecks::Writer::keep_edge(const schema::EdgeType& type, const table::RowImage& edge,
                                     std::uint64_t sequence) {
  const schema::Schema& schema = checks_.plan_.image.schema();
  for (const bool is_source : {true, false}) {
    const TableId nodes = (is_source ? schema.from_type(type) : schema.to_type(type)).id;
    if (!checks_.with_removed_.contains(nodes)) continue;
    BRAID_TRY(add_endpoint(*checks_.plan_.find(nodes), is_source ? edge.src : edge.dst,
                           is_source ? Fact::kIsSource : Fact::kIsTarget,
                           {type.id, sequence, table::kNoOrdinal, edge.id}));
  }
  return Unit{};
}

Status NodeChecks::Writer::delay(const Access& access, std::string_view id) {
  delayed_.push_back(access);
  delayed_ids_.append(id);
  if (delayed_.size() < kDelayedAccessesMax) return Unit{};
  return flush();
}

Status NodeChecks::Writer::flush() {
  std::bitset<kDelayedAccessesMax> is_done;
  const auto access_all = [&](const auto& access) {
    for (const Access& each : delayed_) checks_.ids_[each.nodes->number].prefetch(each.key);
    for (std::size_t i = 0; i < delayed_.size(); ++i)
      is_done[i] = access(checks_.ids_[delayed_[i].nodes->number], delayed_[i].key);
  };
  if (delayed_.front().fact == Fact::kExists) {
    const env::Lock lock(checks_.mutex_);
    access_all([&](table::IdSet& ids, auto key) { return ids.add(key, checks_.id_bytes_left_); });
  } else {
    access_all([](const table::IdSet& ids, auto key) { return ids.contains(key); });
  }
  std::string_view ids = delayed_ids_;
  for (std::size_t i = 0; i < delayed_.size(); ++i) {
    const Access& access = delayed_[i];
    if (!is_done[i])
      BRAID_TRY(add_fact(*access.nodes, ids.substr(0, access.id_size), access.fact, access.origin));
    ids.remove_prefix(access.id_size);
  }
  delayed_.clear();
  delayed_ids_.clear();
  return Unit{};
}

Status NodeChecks::Writer::finish() {
  if (!delayed_.empty()) BRAID_TRY(flush());
  return facts_.flush();
}

NodeChecks::NodeChecks(const LoadPlan& plan, env::RecordSorter& facts, std::uint64_t seed)
    : plan_(plan), facts_(facts), id_bytes_left_(plan.options.id_bytes) {
  for (const TablePlan* table : plan.by_number) {
    ids_.emplace_back(
        seed, table->named_rows + (preloads_stored_ids(plan, *table) ? table->stored.versions : 0));
  }
}

Status NodeChecks::add_stored_nodes(const TablePlan& nodes) {
  Writer writer(*this);
  table::RowCursor stored(plan_.image, nodes.stored);
  BRAID_TRY(stored.seek({}));
  for (std::uint64_t count = 1; stored.valid(); ++count) {
    if (count % kRowsPerPoll == 0) BRAID_TRY(plan_.options.go_on());
    BRAID_TRY(writer.add_node(nodes, stored.id()));
    BRAID_TRY(stored.next());
  }
  return writer.finish();
}

Status NodeChecks::end_nodes(std::set<TableId> with_removed) {
  with_removed_ = std::move(with_removed);
  std::vector<const TablePlan*> preloaded = plan_.by_number;
  std::erase_if(preloaded,
                [&](const TablePlan* each) { return !preloads_stored_ids(plan_, *each); });
  return plan_.run(preloaded.size(),
                   [&](std::size_t i) { return add_stored_nodes(*preloaded[i]); });
}

bool NodeChecks::may_lose_endpoints(const schema::EdgeType& type) const {
  const schema::Schema& schema = plan_.image.schema();
  const TablePlan* const edges = plan_.find(type.id);
  return (edges == nullptr || !edges->is_overwritten) &&
         (with_removed_.contains(schema.from_type(type).id) ||
          with_removed_.contains(schema.to_type(type).id));
}

bool NodeChecks::counts_by_scan(const schema::EdgeType& type) const {
  const TablePlan* const edges = plan_.find(type.id);
  return edges != nullptr && edges->counted_as != nullptr &&
         (edges->is_overwritten ||
          edges->stored.versions <= kScannedRowsPerLookup * edges->sources->references);
}

Status NodeChecks::scan_edges(const schema::EdgeType& type) {
  const bool is_kept = may_lose_endpoints(type);
  const TablePlan* const sources = counts_by_scan(type) ? plan_.find(type.id)->sources : nullptr;
  Writer writer(*this);
  std::uint64_t count = 0;
  BRAID_TRY(plan_.image.whole().scan(type.id, [&](const table::StoredRow& edge) -> Status {
    if (++count % kRowsPerPoll == 0) BRAID_TRY(plan_.options.go_on());
    if (is_kept) BRAID_TRY(writer.keep_edge(type, edge.row, count));
    if (sources == nullptr) return Unit{};
    return writer.add_fact(*sources, edge.row.src, Fact::kHasStoredEdge, {type.id});
  }));
  return writer.finish();
}

Status NodeChecks::finish(table::Footprint& footprint) {
  std::vector<const schema::EdgeType*> scanned;
  for (const schema::EdgeType& type : plan_.image.schema().edge_types()) {
    if (!may_lose_endpoints(type) && !counts_by_scan(type)) continue;
    scanned.push_back(&type);
    footprint.tables.push_back(type.id);
  }
  BRAID_TRY(plan_.run(scanned.size(), [&](std::size_t i) { return scan_edges(*scanned[i]); }));
  BRAID_TRY(facts_.finish(plan_.options.go_on));
  const auto ranges = facts_.split({}, plan_.options.build.crew.threads());
  std::optional<NodeViolation> first;
  BRAID_TRY(plan_.run(ranges.size(), [&](std::size_t i) -> Status {
    Join join(*this);
    BRAID_TRY(join.run(ranges[i]));
    const env::Lock lock(mutex_);
    std::ranges::move(join.keys, std::back_inserter(footprint.keys));
    if (join.violation && join.violation->precedes(first)) first = std::move(join.violation);
    return Unit{};
  }));
  if (first) return first->to_error(plan_);
  return Unit{};
}

}  // namespace braid::write
