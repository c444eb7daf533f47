// SPDX-License-Identifier: Apache-2.0
#include "storage/table/validators.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <functional>
#include <iterator>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "base/util/assert.h"
#include "base/util/utf8.h"
#include "base/value/value_text.h"
#include "storage/schema/default_value.h"
#include "storage/state/keys.h"
#include "storage/table/edge_tables.h"
#include "storage/table/effects.h"
#include "storage/table/named_constraints.h"
#include "storage/table/row_errors.h"
#include "storage/table/row_filter.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {
namespace {

// In whole characters.
std::string beginning_of(std::string_view text) {
  constexpr std::size_t kBytesMax = 80;
  text = text.substr(0, kBytesMax);
  return std::string(text.substr(0, base::utf8_end(text)));
}

std::string number_text(const Value& value) {
  std::string out;
  columnar::append_json(out, value);
  return out;
}

/// As `.pg` writes it: `0..200`, either end open.
std::string range_text(const schema::Range& range) {
  const auto limit = [](const std::optional<schema::RangeLimit>& end) {
    if (!end) return std::string();
    return std::visit([](auto number) { return number_text(Value(number)); }, *end);
  };
  return fmt::format("{}..{}", limit(range.low), limit(range.high));
}

RowRef row_at(const PendingRows::Table& table, std::size_t at) {
  return {*table.type, table.changes[at], table.ordinals[at]};
}

}  // namespace

// One unique constraint over the rows written: among themselves, then against the image.
Status validate_unique(const PendingRows& rows, const PendingRows::Table& table,
                       std::uint32_t ordinal, Footprint& footprint) {
  const schema::RecordType& type = *table.type;
  // By tuple: the state's keys of one constraint differ in nothing else.
  TextIndex taken(table.changes.size());
  std::vector<std::size_t> holders;
  std::vector<std::string>& keys = footprint.keys;
  BRAID_ASSERT(keys.empty());
  keys.reserve(table.changes.size());
  for (std::size_t at = 0; at < table.changes.size(); ++at) {
    const RowChange& change = table.changes[at];
    if (change.kind == ChangeKind::remove) continue;
    BRAID_TRY(rows.step(at));
    const auto tuple = unique_tuple(type, type.uniques[ordinal], change.row);
    if (!tuple) continue;
    keys.push_back(state::unique_version_prefix(type.id, rows.image().branch(), ordinal, *tuple));
    holders.push_back(at);
    const auto last = static_cast<std::uint32_t>(keys.size() - 1);
    const std::uint32_t first =
        taken.find_or_add(TextIndex::hash_of(keys.back()), last,
                          [&](std::uint32_t other) { return keys[other] == keys.back(); });
    std::optional<std::string> holder;
    if (first == last) {
      if (table.updates_keep_tuples && change.kind == ChangeKind::update) continue;
      BRAID_ASSIGN(holder, rows.unique_holder(type.id, ordinal, *tuple));
      // A holder that this change rewrites either gave the tuple up or is in `taken`.
      if (holder && rows.find(type.id, *holder) != nullptr) holder.reset();
    } else {
      holder = table.changes[holders[first]].row.id;
    }
    if (!holder || *holder == change.row.id) continue;
    return not_unique(row_at(table, at), ordinal, *holder);
  }
  return Unit{};
}

namespace {

// `pending`: what the change does to that node, if anything.
Status validate_endpoint(const PendingRows& rows, const RowRef& edge,
                         const schema::NodeType& node_type, std::string_view id,
                         std::string_view which, const RowChange* pending, Footprint& footprint) {
  bool exists = pending != nullptr && pending->kind != ChangeKind::remove;
  if (pending == nullptr) {  // else whoever wrote it has noted its key
    footprint.add_partial(state::row_version_prefix(node_type.id, rows.image().branch(), id));
    BRAID_ASSIGN(const auto stored, rows.find_stored(node_type.id, id));
    exists = stored.has_value();
  }
  if (exists) return Unit{};
  return missing_endpoint(edge, node_type, id, which);
}

constexpr std::size_t kPartRows = 16'384;

// Both ends of some edges, which do not know of the others.
class EndpointCheck {
 public:
  EndpointCheck(const PendingRows& rows, const PendingRows::Table& table,
                const schema::EdgeType& type)
      : rows_(rows),
        table_(table),
        from_(rows.image().schema().from_type(type)),
        to_(rows.image().schema().to_type(type)) {}

  Status run(std::size_t begin, std::size_t end, Footprint& footprint) const {
    for (; begin < end; begin += kBlockRows) {
      BRAID_TRY(check_block(begin, std::min(begin + kBlockRows, end), footprint));
    }
    return Unit{};
  }

 private:
  // Rows whose look-ups wait for memory together.
  static constexpr std::size_t kBlockRows = 64;
  using Found = std::array<const RowChange*, kBlockRows>;

  Status check_block(std::size_t begin, std::size_t end, Footprint& footprint) const {
    Found sources;
    Found targets;
    find(from_.id, &RowImage::src, begin, end, sources);
    find(to_.id, &RowImage::dst, begin, end, targets);
    for (std::size_t at = begin; at < end; ++at) {
      const RowRef edge = row_at(table_, at);
      if (edge.change.kind == ChangeKind::remove) continue;
      BRAID_TRY(rows_.step(at));
      BRAID_TRY(validate_endpoint(rows_, edge, from_, edge.change.row.src, "from",
                                  sources[at - begin], footprint));
      BRAID_TRY(validate_endpoint(rows_, edge, to_, edge.change.row.dst, "to", targets[at - begin],
                                  footprint));
    }
    return Unit{};
  }

  void find(TableId nodes, std::string RowImage::* end_of, std::size_t begin, std::size_t end,
            Found& found) const {
    std::array<std::string_view, kBlockRows> ids;
    for (std::size_t at = begin; at < end; ++at) ids[at - begin] = table_.changes[at].row.*end_of;
    const std::span<const std::string_view> asked(ids.data(), end - begin);
    rows_.find_all(nodes, asked, found);
  }

  const PendingRows& rows_;
  const PendingRows::Table& table_;
  const schema::NodeType& from_;
  const schema::NodeType& to_;
};

// Of so many nodes, the edges of each are noted as read; of more, all edges.
constexpr env::Cap kSourcesNotedMax{4'096, 2, env::Beyond::kConflicts};

bool admits(const schema::Cardinality& cardinality, std::uint64_t edges) {
  return edges >= cardinality.min && (!cardinality.max || edges <= *cardinality.max);
}

// How many edges of one type leave each touched node once the change is in.
class CardinalityCheck {
 public:
  CardinalityCheck(const PendingRows& rows, const schema::EdgeType& type)
      : rows_(rows),
        type_(type),
        from_(rows.image().schema().from_type(type)),
        tables_(tables_with_same_source(rows.image().schema(), type)),
        nodes_(type.cardinality.min > 0 ? rows.table(from_.id) : nullptr),
        index_(changed_edges() + rows.old_sources().size() +
               (nodes_ ? nodes_->changes.size() : 0)) {}

  Status run(Footprint& footprint) {
    if (tables_.front() != &type_) return Unit{};  // the check of the first table covers all
    for (const schema::EdgeType* table : tables_) {
      if (const PendingRows::Table* edges = rows_.table(table->id)) count_edges(*edges);
    }
    if (nodes_ != nullptr) add_new_nodes();
    if (touched_.empty()) return Unit{};
    const bool by_source = touched_.size() <= kSourcesNotedMax();
    for (const schema::EdgeType* table : tables_) {
      if (!by_source) footprint.tables.push_back(table->id);
    }
    const bool removes_nodes = rows_.removes_of(from_.id);
    std::size_t seen = 0;
    for (const Touched& source : touched_) {
      BRAID_TRY(rows_.step(seen++));
      if (removes_nodes) {
        const RowChange* node = rows_.find(from_.id, source.id);
        if (node != nullptr && node->kind == ChangeKind::remove) continue;
      }
      std::uint64_t before = 0;
      for (const schema::EdgeType* table : tables_) {
        if (by_source) {
          footprint.keys.push_back(state::adjacency_endpoint_prefix(
              state::Direction::kOut, table->id, rows_.image().branch(), source.id));
        }
        BRAID_ASSIGN(const std::uint64_t stored, rows_.out_degree(table->id, source.id));
        before += stored;
      }
      const auto degree =
          static_cast<std::uint64_t>(static_cast<std::int64_t>(before) + source.change);
      if (!admits(type_.cardinality, degree)) return refuse(source, degree);
    }
    return Unit{};
  }

 private:
  struct Touched {
    std::string_view id;
    std::int64_t change = 0;
    const PendingRows::Table* table = nullptr;
    std::size_t at = 0;
  };

  // In the order in which they are first met.
  Touched& touch(std::string_view id) {
    if (!touched_.empty() && touched_.back().id == id) return touched_.back();
    const auto next = static_cast<std::uint32_t>(touched_.size());
    const std::uint32_t number =
        index_.find_or_add(TextIndex::hash_of(id), next,
                           [&](std::uint32_t other) { return touched_[other].id == id; });
    if (number == next) touched_.push_back({.id = id});
    return touched_[number];
  }

  std::size_t changed_edges() const {
    std::size_t count = 0;
    for (const schema::EdgeType* table : tables_) {
      if (const PendingRows::Table* edges = rows_.table(table->id)) count += edges->changes.size();
    }
    return count;
  }

  void count_edges(const PendingRows::Table& edges) {
    for (std::size_t at = 0; at < edges.changes.size(); ++at) {
      const RowChange& edge = edges.changes[at];
      Touched& source = touch(edge.row.src);
      if (edge.kind == ChangeKind::insert) source.change += 1;
      if (edge.kind == ChangeKind::remove) source.change -= 1;
      source.table = &edges;
      source.at = at;
      const auto moved = rows_.old_sources().find({edges.type->id, edge.row.id});
      if (moved == rows_.old_sources().end()) continue;
      source.change += 1;
      Touched& old = touch(moved->second);
      old = {old.id, old.change - 1, &edges, at};
    }
  }

  void add_new_nodes() {
    for (std::size_t at = 0; at < nodes_->changes.size(); ++at) {
      if (nodes_->changes[at].kind != ChangeKind::insert) continue;
      Touched& source = touch(nodes_->changes[at].row.id);
      if (source.table != nullptr) continue;
      source.table = nodes_;
      source.at = at;
    }
  }

  Error refuse(const Touched& source, std::uint64_t degree) const {
    return wrong_cardinality(row_at(*source.table, source.at), type_, from_, source.id, degree);
  }

  const PendingRows& rows_;
  const schema::EdgeType& type_;
  const schema::NodeType& from_;
  std::vector<const schema::EdgeType*> tables_;
  /// Those that need an edge.
  const PendingRows::Table* nodes_;
  TextIndex index_;
  std::vector<Touched> touched_;
};

bool is_removed(const PendingRows& rows, TableId table, std::string_view id) {
  const RowChange* change = rows.find(table, id);
  return change != nullptr && change->kind == ChangeKind::remove;
}

// No edge that is there and stays as it is may lose an end.
Status validate_removed_ends(const PendingRows& rows, const schema::EdgeType& type,
                             Footprint& footprint) {
  const schema::Schema& schema = rows.image().schema();
  const schema::NodeType& from = schema.from_type(type);
  const schema::NodeType& to = schema.to_type(type);
  const bool from_goes = rows.removes_of(from.id);
  const bool to_goes = rows.removes_of(to.id);
  if (!from_goes && !to_goes) return Unit{};
  footprint.tables.push_back(type.id);
  std::size_t seen = 0;
  return rows.image().scan(type.id, [&](const StoredRow& edge) -> Status {
    BRAID_TRY(rows.step(seen++));
    if (rows.find(type.id, edge.row.id) != nullptr) return Unit{};  // removed, or validated as new
    const bool loses_from = from_goes && is_removed(rows, from.id, edge.row.src);
    if (!loses_from && !(to_goes && is_removed(rows, to.id, edge.row.dst))) return Unit{};
    return removed_endpoint(schema, type, edge.row, loses_from);
  });
}

// What is checked beside one another; the first error is that of the first check, whoever finds it.
class Checks {
 public:
  using Check = std::function<Status(Footprint&)>;

  void add(Check check) { all_.push_back({std::move(check), Unit{}, {}}); }

  Status run(const env::Crew& crew, Footprint& footprint) {
    std::atomic<std::size_t> first_failed{all_.size()};
    crew.run(all_.size(), [&](std::size_t i) {
      if (i > first_failed.load()) return;
      all_[i].status = all_[i].check(all_[i].read);
      if (all_[i].status) return;
      std::size_t first = first_failed.load();
      while (i < first && !first_failed.compare_exchange_weak(first, i)) {
      }
    });
    for (Entry& entry : all_) {
      BRAID_TRY(std::move(entry.status));
      footprint.add(std::move(entry.read));
    }
    return Unit{};
  }

 private:
  struct Entry {
    Check check;
    Status status;
    Footprint read;
  };
  std::vector<Entry> all_;
};

std::set<std::uint32_t> uniques_of_rows(const PendingRows::Table& table) {
  std::set<std::uint32_t> all;
  for (const RowChange& change : table.changes) {
    if (all.size() == table.type->uniques.size()) break;
    if (change.kind == ChangeKind::remove) continue;
    for (const std::uint32_t ordinal : uniques_for(*table.type, change.row)) all.insert(ordinal);
  }
  return all;
}

bool is_before(const RowChange& change, std::string_view id) { return change.row.id < id; }

}  // namespace

bool PendingRows::add(Row row) {
  Table& table = tables_[row.type->id];
  table.type = row.type;
  const std::string& id = row.change.row.id;
  const auto at = std::lower_bound(table.changes.begin(), table.changes.end(), id, is_before);
  if (at != table.changes.end() && at->row.id == id) return false;
  table.index.reset();
  table.removes = table.removes || row.change.kind == ChangeKind::remove;
  table.ordinals.insert(table.ordinals.begin() + (at - table.changes.begin()), row.ordinal);
  table.changes.insert(at, std::move(row.change));
  return true;
}

void PendingRows::add_table(TableId id, Table table) {
  BRAID_ASSERT(table.changes.size() == table.ordinals.size());
  const bool added = tables_.emplace(id, std::move(table)).second;
  BRAID_ASSERT(added);
}

void PendingRows::index(const env::Crew& crew) {
  constexpr std::size_t kRowsMin = 64;
  std::vector<Table*> wanted;
  for (auto& [id, table] : tables_) {
    // Edges are looked for only where something of them is unique and may be another's already.
    const bool is_node = image_->schema().node_type(id) != nullptr;
    const bool is_asked = is_node || (!table.type->uniques.empty() && !unwritten_.contains(id));
    if (table.changes.size() >= kRowsMin && is_asked) wanted.push_back(&table);
  }
  crew.run(wanted.size(), [&](std::size_t i) {
    Table& table = *wanted[i];
    table.index.emplace(table.changes.size());
    for (std::uint32_t at = 0; at < table.changes.size(); ++at) {
      table.index->find_or_add(TextIndex::hash_of(table.changes[at].row.id), at,
                               [](std::uint32_t) { return false; });  // each id is there once
    }
  });
}

const PendingRows::Table* PendingRows::table(TableId id) const {
  const auto found = tables_.find(id);
  return found == tables_.end() ? nullptr : &found->second;
}

bool PendingRows::removes_of(TableId table) const {
  const Table* rows = this->table(table);
  return rows != nullptr && rows->removes;
}

const RowChange* PendingRows::find(TableId table, std::string_view id) const {
  const RowChange* found = nullptr;
  find_all(table, {&id, 1}, {&found, 1});
  return found;
}

void PendingRows::find_all(TableId table, std::span<const std::string_view> ids,
                           std::span<const RowChange*> out) const {
  constexpr std::size_t kTogether = 64;
  std::fill_n(out.begin(), ids.size(), nullptr);
  const Table* const rows = this->table(table);
  if (rows == nullptr) return;
  const std::vector<RowChange>& changes = rows->changes;
  if (!rows->index) {
    for (std::size_t i = 0; i < ids.size(); ++i) {
      const auto at = std::lower_bound(changes.begin(), changes.end(), ids[i], is_before);
      if (at != changes.end() && at->row.id == ids[i]) out[i] = &*at;
    }
    return;
  }
  std::array<std::uint32_t, kTogether> hashes;
  for (std::size_t begin = 0; begin < ids.size(); begin += kTogether) {
    const std::size_t end = std::min(begin + kTogether, ids.size());
    for (std::size_t i = begin; i < end; ++i) {
      hashes[i - begin] = TextIndex::hash_of(ids[i]);
      rows->index->expect(hashes[i - begin]);
    }
    for (std::size_t i = begin; i < end; ++i) {
      const auto guess = rows->index->guess(hashes[i - begin]);
      if (guess) __builtin_prefetch(&changes[*guess].row.id);
    }
    for (std::size_t i = begin; i < end; ++i) {
      const auto at = rows->index->find(
          hashes[i - begin], [&](std::uint32_t place) { return changes[place].row.id == ids[i]; });
      if (at) out[i] = &changes[*at];
    }
  }
}

Status PendingRows::look_for_unwritten() {
  const auto look = [&](TableId table) -> Status {
    BRAID_ASSIGN(const bool unwritten, image_->never_written(table));
    if (unwritten) unwritten_.insert(table);
    return Unit{};
  };
  for (const auto& type : image_->schema().node_types()) BRAID_TRY(look(type.id));
  for (const auto& type : image_->schema().edge_types()) BRAID_TRY(look(type.id));
  return Unit{};
}

Result<std::optional<RowPointer>> PendingRows::find_stored(TableId table,
                                                           std::string_view id) const {
  if (unwritten_.contains(table)) return std::optional<RowPointer>();
  return image_->find(table, id);
}

Result<std::uint64_t> PendingRows::out_degree(TableId edge_table, std::string_view src) const {
  if (unwritten_.contains(edge_table)) return std::uint64_t{0};
  return image_->whole().out_degree(edge_table, src);
}

Result<std::optional<std::string>> PendingRows::unique_holder(TableId table, std::uint32_t ordinal,
                                                              std::string_view tuple) const {
  if (unwritten_.contains(table)) return std::optional<std::string>();
  return image_->whole().unique_holder(table, ordinal, tuple);
}

Error row_error(ErrorCode code, std::string message, const schema::RecordType& type,
                std::size_t ordinal, std::string_view id) {
  Error error(code, std::move(message));
  if (ordinal != kNoOrdinal) error = error.with("row", ordinal);
  return error.with("type", type.name).with("id", beginning_of(id));
}

Status validate_row(const RowRef& row, const std::function<Status()>& poll) {
  const schema::RecordType& type = row.type;
  const std::vector<Value>& values = row.change.row.values;
  BRAID_ASSERT(values.size() == type.properties.size());
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (!values[i].is_null() || type.properties[i].type.nullable) continue;
    return row_violation("required",
                         fmt::format("{} needs a value for {}", type.name, type.properties[i].name),
                         row)
        .with("field", type.properties[i].name)
        .with("expected", columnar::to_string(type.properties[i].type));
  }
  for (std::size_t i = 0; type.is_schemaless && i < values.size(); ++i) {
    const Status valid = check_schemaless_column(i, values[i]);
    if (!valid) return valid.error().with("field", type.properties[i].name);
  }
  for (const schema::Range& range : type.ranges) {
    const Value& value = values[range.property];
    if (value.is_null() || schema::in_range(range, value)) continue;
    const std::string& name = type.properties[range.property].name;
    return row_violation("range", fmt::format("{} of {} is outside its @range", name, type.name),
                         row)
        .with("field", name)
        .with("value", number_text(value))
        .with("expected", range_text(range));
  }
  for (const schema::Check& check : type.checks) {
    const auto* text = values[check.property].as<std::string>();
    if (text == nullptr) continue;
    BRAID_ASSIGN(const bool passes, check.pattern.matches(*text, poll));
    if (passes) continue;
    const std::string& name = type.properties[check.property].name;
    return row_violation("check",
                         fmt::format("{} of {} does not match its @check", name, type.name), row)
        .with("field", name)
        .with("value", beginning_of(*text))
        .with("expected", std::string(check.pattern.text()));
  }
  if (type.has_named_value_constraints) return validate_named(row);
  return Unit{};
}

Status validate_image(const PendingRows& rows, Footprint& footprint, const env::Crew& crew,
                      EdgesOfRemoved edges) {
  const schema::Schema& schema = rows.image().schema();
  Checks checks;
  for (const auto& [id, table] : rows.tables()) {
    const PendingRows::Table& of = table;
    for (std::size_t at = 0; rows.image().is_restricted() && at < of.changes.size(); ++at) {
      BRAID_TRY(rows.step(at));
      BRAID_TRY(check_row_security(rows.image(), row_at(of, at)));
    }
    for (const std::uint32_t ordinal : uniques_of_rows(of)) {
      checks.add([&rows, &of, ordinal](Footprint& read) {
        return validate_unique(rows, of, ordinal, read);
      });
    }
    const schema::EdgeType* type = schema.edge_type(id);
    if (type == nullptr || of.are_endpoints_checked) continue;
    for (std::size_t begin = 0; begin < of.changes.size(); begin += kPartRows) {
      const std::size_t end = std::min(begin + kPartRows, of.changes.size());
      checks.add([&rows, &of, type, begin, end](Footprint& read) {
        return EndpointCheck(rows, of, *type).run(begin, end, read);
      });
    }
  }
  for (const schema::EdgeType& type : schema.edge_types()) {
    if (edges == EdgesOfRemoved::kRemovedToo) break;
    const bool may_lose_ends =
        rows.removes_of(schema.from_type(type).id) || rows.removes_of(schema.to_type(type).id);
    if (!may_lose_ends) continue;
    checks.add([&](Footprint& read) { return validate_removed_ends(rows, type, read); });
  }
  for (const schema::EdgeType& type : schema.edge_types()) {
    if (!type.cardinality.limits()) continue;
    if (type.table_count == 1 && rows.table(type.id) == nullptr &&
        rows.table(schema.from_type(type).id) == nullptr)
      continue;
    checks.add([&](Footprint& read) { return CardinalityCheck(rows, type).run(read); });
  }
  const Status valid = checks.run(crew, footprint);
  return valid ? valid : without_hidden_rows(rows.image(), valid.error());
}

}  // namespace braid::table
