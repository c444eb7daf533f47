// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_pieces.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <numeric>
#include <optional>
#include <set>
#include <utility>

#include "base/env/cap.h"
#include "base/env/random.h"
#include "storage/table/row_filter.h"
#include "txn/load/load_piece_builder.h"
#include "txn/load/load_sorted_rows.h"

namespace braid::write {
namespace {

// Unique entries stay in memory after the load has returned, until they are applied.
constexpr env::Cap kUniqueBytesMax{std::uint64_t{16} << 20U, 200, env::Beyond::kSpills};

struct Piece {
  const TablePlan* table = nullptr;
  std::uint64_t packed_bytes = 0;
  /// Either a range of sorted rows, or blocks.
  env::RecordSorter::Range range;
  bool is_last = false;
  std::span<const TablePlan::Block> blocks;
};

template <class T>
void move_to_end(std::vector<T> more, std::vector<T>& all) {
  all.insert(all.end(), std::make_move_iterator(more.begin()), std::make_move_iterator(more.end()));
}

env::RecordSorter::Limits sort_limits(const LoadPlan& plan, std::uint64_t resident_bytes) {
  // Larger runs are slower to sort, because they do not fit the processor's caches.
  constexpr std::uint64_t kBufferBytesMax = std::uint64_t{8} << 20U;
  const std::uint64_t buffer_bytes = std::min(plan.options.piece_bytes / 4, kBufferBytesMax);
  // Pieces begin at pages, so a page must stand for much less than a piece.
  const std::uint64_t page_rows = std::min(
      plan.options.piece_rows / 4, plan.rows.size() / (plan.rows.bytes() / buffer_bytes + 1));
  return {resident_bytes, buffer_bytes, std::max<std::size_t>(page_rows, 1)};
}

class Stager {
 public:
  Stager(env::Env& env, const LoadPlan& plan, fragments::FragmentStore& store,
         const Ulid& operation)
      : env_(env),
        plan_(plan),
        options_(plan.options),
        facts_(sort_limits(plan_, options_.sorted_bytes / 4), fragments::spill_to(store, new_id())),
        checks_(plan, facts_, env.random.u64()),
        uniques_(plan,
                 std::make_shared<env::RecordSorter>(
                     sort_limits(plan_, std::min(options_.sorted_bytes / 4, kUniqueBytesMax())),
                     fragments::spill_to(store, new_id()))),
        context_{plan, checks_, uniques_, store, operation} {
    out_.built.terms.labels.emplace();
    for (const auto& [id, planned] : plan.tables) {
      table::TableSize& size = context_.sizes[id];
      size.kind = {planned.edge != nullptr, planned.type->is_schemaless};
      size.bytes = planned.is_overwritten ? 0 : table::table_bytes(plan.image, id);
    }
  }

  Result<StagedPieces> run() && {
    BRAID_TRY(pass(false));
    std::set<TableId> with_removed;
    for (const auto& [id, counts] : counts_) {
      if (counts.removed > 0) with_removed.insert(id);
    }
    BRAID_TRY(checks_.end_nodes(std::move(with_removed)));
    BRAID_TRY(pass(true));
    BRAID_TRY(options_.progress.begin("checking constraints"));
    const Status valid = check_constraints();
    if (!valid) return table::without_hidden_rows(plan_.image, valid.error());
    summarize();
    return std::move(out_);
  }

 private:
  Ulid new_id() const { return env::make_ulid(env_.clock, env_.random); }

  Status pass(bool of_edges) {
    env::RecordSorter sorted(sort_limits(plan_, options_.sorted_bytes / 4 * 3),
                             fragments::spill_to(context_.store, new_id()));
    const std::size_t rows = plan_.rows.size(of_edges);
    BRAID_TRY(options_.progress.begin(of_edges ? "sorting edges" : "sorting nodes", rows));
    BRAID_TRY(sort_rows(of_edges, sorted));
    const char* const stage = of_edges ? "writing edges" : "writing nodes";
    BRAID_TRY(options_.progress.begin(options_.is_dry_run ? "checking" : stage, rows));
    std::vector<Piece> pieces;
    for (const TablePlan* table : plan_.by_number) {
      if ((table->edge != nullptr) == of_edges) divide(*table, sorted, pieces);
    }
    // The largest come first, so that the threads end together.
    std::vector<std::size_t> order(pieces.size());
    std::iota(order.begin(), order.end(), 0);
    std::ranges::stable_sort(order, std::greater<>(),
                             [&](std::size_t i) { return pieces[i].packed_bytes; });
    std::vector<BuiltPiece> built(pieces.size());
    BRAID_TRY(plan_.run(order.size(), [&](std::size_t i) -> Status {
      BRAID_ASSIGN(built[order[i]], build(pieces[order[i]], order[i], sorted));
      return Unit{};
    }));
    BRAID_TRY(context_.error.status());
    for (BuiltPiece& piece : built) take(std::move(piece));
    return Unit{};
  }

  Status sort_rows(bool of_edges, env::RecordSorter& sorted) {
    std::vector<std::size_t> blocks;
    for (std::size_t block = 0; block < plan_.rows.block_count(); ++block) {
      const auto is_sorted = [&](const auto& part) { return table_to_sort(*part.type, of_edges); };
      if (std::ranges::any_of(plan_.rows.types_in(block), is_sorted)) blocks.push_back(block);
    }
    const std::size_t tasks = std::min(blocks.size(), options_.build.crew.threads());
    BRAID_TRY(plan_.run(tasks, [&](std::size_t task) -> Status {
      env::RecordSorter::Writer writer(sorted);
      env::RecordSorter::Writer departures(sorted);
      const std::size_t end = (task + 1) * blocks.size() / tasks;
      for (std::size_t i = task * blocks.size() / tasks; i < end; ++i)
        BRAID_TRY(sort_block(blocks[i], of_edges, writer, departures));
      BRAID_TRY(departures.flush());
      return writer.flush();
    }));
    if (of_edges && options_.build.derived != nullptr) {
      env::RecordSorter::Writer departures(sorted);
      std::string key;
      for (const auto& [table, ids] : options_.build.derived->removed) {
        for (const std::string& id : ids) {
          plan_.find(table)->make_key(id, key);
          BRAID_TRY(departures.add({key, kDepartureOrder, {}}));
        }
      }
      BRAID_TRY(departures.flush());
    }
    return sorted.finish(options_.go_on);
  }

  const TablePlan* table_to_sort(const schema::RecordType& type, bool of_edges) const {
    const TablePlan* const table = plan_.find(type.id);
    return table->needs_sort && (table->edge != nullptr) == of_edges ? table : nullptr;
  }

  Status sort_block(std::size_t block, bool of_edges, env::RecordSorter::Writer& writer,
                    env::RecordSorter::Writer& departures) {
    BRAID_TRY(options_.go_on());
    BRAID_ASSIGN(const LoadRows::BlockRows rows, plan_.rows.block(block));
    BRAID_TRY(options_.progress.add(rows.packed->size()));
    std::vector<std::pair<const TablePlan*, table::RowViewReader>> readers;
    for (const schema::RecordType* type : rows.packed->types())
      readers.emplace_back(table_to_sort(*type, of_edges), *type);
    std::string key;
    SortPayloads payloads(plan_.rows, block, *rows.packed);
    for (std::size_t i = 0; i < rows.packed->size(); ++i) {
      const table::PackedRow row = rows.packed->row(i);
      auto& [table, reader] = readers[row.type_number];
      if (table == nullptr) continue;
      const std::size_t ordinal = rows.first_ordinal + i;
      if (const auto id = reader.id_of(row); id && id->size() <= table::kRowIdBytesMax) {
        table->make_key(*id, key);
      } else {
        table::RowWrite write;
        row.read(*table->type, write);
        write.ordinal = ordinal;
        const Result<std::string> made = table::id_of(std::move(write));
        if (!made) {
          context_.error.add(ordinal, made.error());
          break;
        }
        table->make_key(*made, key);
      }
      BRAID_TRY(writer.add({key, ordinal, payloads.of(i)}));
      if (of_edges && options_.build.mode == table::WriteMode::replace && !row.generated_id)
        BRAID_TRY(add_departures(
            *table->edge, std::string_view(key).substr(TablePlan::kPrefixBytes), departures));
    }
    return Unit{};
  }

  /// An edge that is new in its table leaves the other tables of its type.
  Status add_departures(const schema::EdgeType& type, std::string_view id,
                        env::RecordSorter::Writer& departures) const {
    if (!table::can_change_table(type)) return Unit{};
    for (const schema::EdgeType& other : plan_.image.schema().tables_of(type)) {
      const TablePlan& table = *plan_.find(other.id);
      if (other.id == type.id || table.stored.versions == 0) continue;
      BRAID_ASSIGN(const auto old, plan_.image.find(other.id, id));
      if (!old) continue;
      BRAID_ASSIGN(const auto own, plan_.image.find(type.id, id));
      if (own) break;
      std::string key;
      table.make_key(id, key);
      BRAID_TRY(departures.add({key, kDepartureOrder, {}}));
    }
    return Unit{};
  }

  void divide(const TablePlan& table, const env::RecordSorter& sorted,
              std::vector<Piece>& out) const {
    const std::uint64_t bytes = FragmentCost(*table.type).bytes(table.rows, table.packed_bytes);
    const std::uint64_t count =
        std::max(bytes / options_.piece_bytes + 1,
                 (table.rows + options_.piece_rows - 1) / options_.piece_rows);
    if (table.needs_sort) {
      env::RecordSorter::Range all;
      base::put_big_endian(all.begin, table.number);
      base::put_big_endian(all.end, table.number + 1);
      for (const env::RecordSorter::Range& range : sorted.split(all, count))
        out.push_back({&table, table.packed_bytes / count, range, range.end == all.end, {}});
      return;
    }
    for (std::span<const TablePlan::Block> rest = table.blocks; !rest.empty();) {
      std::size_t size = 0;
      for (std::uint64_t rows = 0; size < rest.size() && rows * count < table.rows; ++size)
        rows += rest[size].rows;
      out.push_back({&table, table.packed_bytes / count, {}, true, rest.first(size)});
      rest = rest.subspan(size);
    }
  }

  Result<BuiltPiece> build(const Piece& piece, std::size_t number,
                           const env::RecordSorter& sorted) {
    const auto id_in = [](std::string_view key) { return key.substr(TablePlan::kPrefixBytes); };
    PieceBuilder builder(context_, *piece.table, number);
    for (const TablePlan::Block& block : piece.blocks) BRAID_TRY(builder.add_block(block.index));
    if (piece.table->needs_sort) {
      BRAID_TRY(builder.begin(id_in(piece.range.begin)));
      BRAID_TRY(add_sorted_rows(plan_, sorted, piece.range, builder));
    }
    if (piece.is_last) return builder.finish(std::nullopt);
    return builder.finish(id_in(piece.range.end));
  }

  void take(BuiltPiece piece) {
    move_to_end(std::move(piece.keys), out_.built.footprint.keys);
    const TableId id = piece.counts.table;
    out_.built.uses.append(piece.uses);
    if (piece.counts == manifest::TableCounts{id}) return;
    manifest::TableCounts& sum = counts_[id];
    sum = {id, sum.inserted + piece.counts.inserted, sum.updated + piece.counts.updated,
           sum.removed + piece.counts.removed};
    for (const table::HashPart& part : piece.hash_parts) hash_[{id, part.property}] += part.delta;
    move_to_end(std::move(piece.pins), out_.pins);
    move_to_end(std::move(piece.moved), out_.built.moved);
    out_.built.terms.labels->merge(piece.labels);
    piece.ruled.erase("");
    ruled_[id].merge(piece.ruled);
  }

  // No transaction relies on a row with a generated id before this commit is visible.
  void remember_rows() {
    const std::vector<std::string>& keys = out_.built.footprint.keys;
    if (!plan_.has_keys || options_.build.mode == table::WriteMode::overwrite ||
        keys.size() > commit::RecentWrites::kStagedRowsMax)
      return;
    std::vector<std::uint64_t> hashes(keys.size());
    std::ranges::transform(keys, hashes.begin(), commit::KeySet::hash_of);
    out_.rows = std::make_shared<const commit::KeySet>(std::move(hashes));
  }

  Status check_constraints() {
    BRAID_ASSIGN(out_.unique_entries, uniques_.finish(out_.built.footprint));
    remember_rows();  // with the unique values, but without the keys that are only read
    return checks_.finish(out_.built.footprint);
  }

  /// A load that only inserts has no footprint, so that recovery can still finish it.
  void add_unlisted_uses() {
    using table::RowUse;
    table::FootprintBuilder uses(plan_.options.build.hash_salt);
    uses.append(out_.built.uses);
    for (const auto& [id, table] : plan_.tables) {
      if (table.is_overwritten && plan_.image.has_branches())
        table.overwritten_labels.add_reads({table.type, table.edge != nullptr}, uses);
    }
    for (const auto& [id, counts] : counts_) {
      if (counts.removed > 0) uses.add_any_row(id, {RowUse::kDeleted});
    }
    out_.built.uses = std::move(uses);
  }

  void summarize() {
    table::RowCounts& sum = out_.built.counts;
    for (const auto& [id, counts] : counts_) {
      out_.tables.push_back(counts);
      const bool is_edge = plan_.find(id)->edge != nullptr;
      (is_edge ? sum.edges_inserted : sum.nodes_inserted) += counts.inserted;
      (is_edge ? sum.edges_updated : sum.nodes_updated) += counts.updated;
      (is_edge ? sum.edges_deleted : sum.nodes_deleted) += counts.removed;
    }
    for (const auto& [part, delta] : hash_) {
      if (!delta.is_zero())
        out_.built.changes.hash_parts.push_back({part.first, part.second, delta});
    }
    add_unlisted_uses();
    for (const auto& [id, details] : ruled_) {
      for (const std::string& detail : details)
        out_.built.marks.push_back({table::MarkKind::kRuled, id, 0, {}, detail});
    }
    std::vector<TableId>& read = out_.built.footprint.tables;
    std::set<TableId> tables(read.begin(), read.end());
    for (const auto& [id, table] : plan_.tables) {
      if (!plan_.has_keys || table.is_overwritten || table.may_lose_edges ||
          table.counted_as != nullptr)
        tables.insert(id);
    }
    read.assign(tables.begin(), tables.end());
  }

  env::Env& env_;
  const LoadPlan& plan_;
  const PieceOptions& options_;
  env::RecordSorter facts_;
  NodeChecks checks_;
  UniqueChecks uniques_;
  PieceContext context_;
  std::map<TableId, manifest::TableCounts> counts_;
  std::map<std::pair<TableId, PropertyId>, base::Hash128> hash_;
  std::map<TableId, std::set<std::string>> ruled_;
  StagedPieces out_;
};

}  // namespace

Result<StagedPieces> stage_pieces(env::Env& env, const LoadRows& rows, const PieceOptions& options,
                                  const table::Image& image, fragments::FragmentStore& store,
                                  const Ulid& operation) {
  LoadPlan plan{rows, options, image};
  BRAID_TRY(plan.make());
  return Stager(env, plan, store, operation).run();
}

}  // namespace braid::write
