// SPDX-License-Identifier: Apache-2.0
#include "txn/write/load_pieces.h"

#include <algorithm>
#include <atomic>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "base/env/mutex.h"
#include "base/util/assert.h"
#include "base/util/text_order.h"
#include "txn/commit/replay.h"
#include "txn/write/load_new_rows.h"

namespace braid::write {
namespace {

void add(table::RowCounts& sum, const table::RowCounts& counts) {
  sum.nodes_inserted += counts.nodes_inserted;
  sum.nodes_updated += counts.nodes_updated;
  sum.edges_inserted += counts.edges_inserted;
  sum.edges_updated += counts.edges_updated;
  sum.nodes_deleted += counts.nodes_deleted;
  sum.edges_deleted += counts.edges_deleted;
}

// A piece whose rows all have drawn ids, which ascend with them, is written as it is read, so that
// few rows stand in memory at a time; a file for each of so few types.
constexpr std::size_t kStreamedTypesMax = 16;
// What is made of so many rows stays in the processor's caches.
constexpr std::size_t kRunRows = 1'024;

class RowRun final : public table::RowSource {
 public:
  RowRun(const table::RowSource& rows, std::size_t begin, std::size_t end)
      : rows_(rows), begin_(begin), end_(end) {}
  std::size_t size() const override { return end_ - begin_; }
  void read(std::size_t index, table::RowWrite& out) const override {
    rows_.read(begin_ + index, out);
  }
  const schema::RecordType& type(std::size_t index) const override {
    return rows_.type(begin_ + index);
  }

 private:
  const table::RowSource& rows_;
  const std::size_t begin_;
  const std::size_t end_;
};

// The ids that one table has in a piece, and the index of each row in that piece.
struct PieceIds {
  std::string bytes;
  std::vector<std::size_t> offsets = {0};
  std::vector<std::size_t> indexes;

  void add(std::string_view id, std::size_t index) {
    offsets.push_back(bytes.append(id).size());
    indexes.push_back(index);
  }

  /// Sorts `indexes` by id. False if an id occurs twice.
  bool sort() {
    const auto id_at = [this](std::size_t at) {
      return std::string_view(bytes).substr(offsets[at], offsets[at + 1] - offsets[at]);
    };
    std::vector<std::size_t> order = base::order_of_texts(indexes.size(), id_at);
    if (std::ranges::adjacent_find(order, {}, id_at) != order.end()) return false;
    for (std::size_t& at : order) at = indexes[at];
    indexes = std::move(order);
    return true;
  }
};

manifest::TableCounts inserted_into(TableId table, std::uint64_t rows) {
  manifest::TableCounts counts;
  counts.table = table;
  counts.inserted = rows;
  return counts;
}

class Stager {
 public:
  Stager(const LoadRows& rows, const PieceOptions& options, const table::Image& image,
         fragments::FragmentStore& store, const Ulid& operation)
      : rows_(rows),
        options_(options),
        image_(image),
        store_(store),
        operation_(operation),
        nodes_(options.seed),
        edges_(options.seed) {}

  Result<StagedPieces> run() {
    BRAID_TRY(check_id_count(rows_, options_.ids_max));
    for (const bool of_edges : {false, true}) BRAID_TRY(pass(of_edges));
    return std::move(*this).outcome();
  }

 private:
  Status pass(bool of_edges) {
    const std::vector<LoadRows::Piece> pieces = rows_.pieces(of_edges, options_.size);
    // Edges look for nodes; nothing looks for edges but those of other pieces.
    remembers_ = !of_edges || pieces.size() > 1;
    if (remembers_) make_room(of_edges);
    std::vector<Status> statuses(pieces.size(), Unit{});
    std::vector<std::vector<table::Pin>> pins(pieces.size());
    std::atomic<std::size_t> first_failed{pieces.size()};
    options_.build.crew.run(pieces.size(), [&](std::size_t i) {
      if (i > first_failed.load()) return;  // G10: what is wrong before it is told
      statuses[i] = build(pieces[i], of_edges, pieces_ + i, pins[i]);
      if (statuses[i]) return;
      std::size_t first = first_failed.load();
      while (i < first && !first_failed.compare_exchange_weak(first, i)) {
      }
    });
    pieces_ += pieces.size();
    for (std::size_t i = 0; i < pieces.size(); ++i) {
      BRAID_TRY(std::move(statuses[i]));
      std::move(pins[i].begin(), pins[i].end(), std::back_inserter(pins_));
    }
    const env::Lock lock(mutex_);
    return has_twice_ ? find_second(of_edges) : Status(Unit{});
  }

  void make_room(bool of_edges) BRAID_EXCLUDES(mutex_) {
    const env::Lock lock(mutex_);
    (of_edges ? edges_ : nodes_).reserve(rows_.named(of_edges));
  }

  Status build(const LoadRows::Piece& piece, bool of_edges, std::size_t number,
               std::vector<table::Pin>& pins) {
    if (options_.go_on) BRAID_TRY(options_.go_on());
    if (!options_.is_dry_run && piece.named == 0 &&
        rows_.types(piece).size() <= kStreamedTypesMax) {
      return stream(piece, of_edges, number, pins);
    }
    table::BuiltChanges built;
    {
      BRAID_ASSIGN(const table::PackedRows rows, rows_.rows_of(piece, of_edges));
      if (std::optional<NewRows> fast = fast_path(piece, of_edges)) {
        BRAID_ASSIGN(const bool is_written, write_sorted(*fast, rows, of_edges, number, pins));
        if (is_written) return Unit{};
      }
      BRAID_ASSIGN(built, build_rows(rows, options_.build.mode, of_edges));
    }
    auto& tables = built.changes.tables;
    const std::vector<manifest::TableCounts> counts = commit::counts_of(built.changes);
    const auto let_go = [&](std::size_t i) {
      std::vector<table::RowChange>().swap(tables[i].rows);
    };
    if (!options_.is_dry_run) {
      BRAID_ASSIGN(pins, store_.stage(operation_, tables, image_.schema(),
                                      {{}, number * types_max(), let_go}));
    }
    take(std::move(built), counts, of_edges);
    return Unit{};
  }

  table::BuildOptions build_options(table::WriteMode mode, bool of_edges) const {
    table::BuildOptions options = options_.build;
    options.mode = mode;
    options.crew = env::Crew();  // the pieces are what the crew shares
    options.others = of_edges ? &nodes_ : nullptr;
    options.named = remembers_ ? &nodes_ : nullptr;
    return options;
  }

  Result<table::BuiltChanges> build_rows(const table::RowSource& rows, table::WriteMode mode,
                                         bool of_edges) const {
    return table::build_changes(rows, build_options(mode, of_edges), image_);
  }

  // Each row with an id of its own adds a key to the footprint.
  bool may_keep_keys() const { return rows_.named(false) + rows_.named(true) <= options_.keys_max; }

  std::optional<NewRows> fast_path(const LoadRows::Piece& piece, bool of_edges) const {
    if (options_.is_dry_run || rows_.size() < kRunRows || (of_edges && nodes_.size() == 0) ||
        !NewRows::applies(rows_.types(piece), image_))
      return std::nullopt;
    return NewRows(build_options(table::WriteMode::append, of_edges), image_, may_keep_keys());
  }

  // Decodes each row twice, which is faster than holding and sorting the built rows. False if the
  // piece needs build_rows(); nothing is written then.
  Result<bool> write_sorted(NewRows& fast, const table::RowSource& rows, bool of_edges,
                            std::size_t number, std::vector<table::Pin>& pins) {
    std::map<TableId, PieceIds> tables;
    for (std::size_t next = 0; next < rows.size();) {
      if (!fast.add(rows, next, std::min(next + kRunRows / 8, rows.size()))) return false;
      for (const NewRows::Row& row : fast.rows())
        tables[row.type->id].add(row.stored.row.id, next++);
    }
    for (auto& [table, ids] : tables) {
      if (!ids.sort()) return false;
    }
    std::vector<manifest::TableCounts> counts;
    for (const auto& [table, ids] : tables) {
      BRAID_ASSIGN(const auto file, store_.begin(operation_, number * types_max() + pins.size(),
                                                 type_of(table), of_edges, {}));
      for (const std::size_t index : ids.indexes) BRAID_TRY(file->append(fast.again(rows, index)));
      BRAID_ASSIGN(table::Pin pin, file->finish());
      pins.push_back(std::move(pin));
      counts.push_back(inserted_into(table, ids.indexes.size()));
    }
    take(fast.take(), counts, of_edges);
    return true;
  }

  template <class Append>
  Status stream_run(const RowRun& run, std::optional<NewRows>& fast, bool of_edges,
                    const Append& append) {
    if (fast && fast->add(run, 0, run.size())) {
      for (const NewRows::Row& row : fast->rows()) BRAID_TRY(append(row.type->id, row.stored));
      take(fast->take(), {}, of_edges);
      return Unit{};
    }
    fast.reset();
    BRAID_ASSIGN(table::BuiltChanges built,
                 build_rows(run, table::WriteMode::append, of_edges));  // all are new
    for (table::TableChanges& table : built.changes.tables) {
      for (table::RowChange& change : table.rows)
        BRAID_TRY(append(table.table, {std::move(change.row), change.previous, {}, false}));
    }
    take(std::move(built), {}, of_edges);
    return Unit{};
  }

  // Run by run: rows with drawn ids know nothing of each other.
  Status stream(const LoadRows::Piece& piece, bool of_edges, std::size_t number,
                std::vector<table::Pin>& pins) {
    std::map<TableId, std::unique_ptr<fragments::FragmentFile>> files;
    const auto append = [&](TableId table, const table::FragmentRow& row) -> Status {
      std::unique_ptr<fragments::FragmentFile>& file = files[table];
      if (file == nullptr) {
        const std::size_t ordinal = number * types_max() + files.size() - 1;
        BRAID_ASSIGN(file, store_.begin(operation_, ordinal, type_of(table), of_edges, {}));
      }
      return file->append(row);
    };
    std::optional<NewRows> fast = fast_path(piece, of_edges);
    for (std::size_t i = piece.begin; i < piece.end; ++i) {
      BRAID_ASSIGN(const table::PackedRows rows, rows_.rows_of({i, i + 1, 0}, of_edges));
      for (std::size_t begin = 0; begin < rows.size(); begin += kRunRows) {
        const RowRun run(rows, begin, std::min(begin + kRunRows, rows.size()));
        BRAID_TRY(stream_run(run, fast, of_edges, append));
      }
    }
    for (auto& [table, file] : files) {
      BRAID_ASSIGN(table::Pin pin, file->finish());
      take({}, {inserted_into(table, pin.summary.rows)}, of_edges);
      pins.push_back(std::move(pin));
    }
    return Unit{};
  }

  // Of the image's schema, which outlives all that is done here.
  std::shared_ptr<const schema::RecordType> type_of(TableId table) const {
    return {std::shared_ptr<const void>(), table::type_of(image_.schema(), table)};
  }

  std::size_t types_max() const {
    return image_.schema().node_types().size() + image_.schema().edge_types().size();
  }

  // In whatever order the pieces come: sums and sets do not depend on it.
  void take(table::BuiltChanges built, const std::vector<manifest::TableCounts>& tables,
            bool of_edges) BRAID_EXCLUDES(mutex_) {
    const env::Lock lock(mutex_);
    add(counts_, built.counts);
    for (const manifest::TableCounts& counts : tables) {
      manifest::TableCounts& sum = tables_[counts.table];
      sum.table = counts.table;
      sum.inserted += counts.inserted;
      sum.updated += counts.updated;
    }
    for (const table::HashPart& part : built.changes.hash_parts) {
      hash_[{part.table, part.property}] += part.delta;
    }
    std::move(built.moved.begin(), built.moved.end(), std::back_inserter(moved_));
    take_keys(std::move(built.footprint.keys));
    // A row that occurs twice in one piece was found there.
    table::RowSet& ids = of_edges ? edges_ : nodes_;
    for (std::size_t i = 0; i < built.named.size(); ++i) {
      ids.expect(built.named[std::min(i + 16, built.named.size() - 1)]);
      has_twice_ = !ids.add(built.named[i]) || has_twice_;
    }
  }

  void take_keys(std::vector<std::string> keys) BRAID_REQUIRES(mutex_) {
    has_too_many_keys_ =
        has_too_many_keys_ || !may_keep_keys() || keys_.size() + keys.size() > options_.keys_max;
    if (has_too_many_keys_) {
      std::vector<std::string>().swap(keys_);
    } else {
      std::move(keys.begin(), keys.end(), std::back_inserter(keys_));
    }
  }

  // The first row, in the order of the client, whose id an earlier one has.
  Status find_second(bool of_edges) BRAID_REQUIRES(mutex_) {
    table::RowSet& seen = of_edges ? edges_ : nodes_;
    seen = table::RowSet(options_.seed);  // nobody needs the other one any more
    seen.reserve(rows_.named(of_edges));
    for (const LoadRows::Piece& piece : rows_.pieces(of_edges, {1, 0})) {
      BRAID_ASSIGN(const table::PackedRows rows, rows_.rows_of(piece, of_edges));
      table::RowWrite write;
      for (std::size_t i = 0; i < rows.size(); ++i) {
        rows.read(i, write);
        if (!write.id && !write.type->is_keyed()) continue;  // drawn: nobody else has it
        const schema::RecordType& type = *write.type;
        const std::size_t ordinal = write.ordinal;
        BRAID_ASSIGN(const std::string id, table::id_of(write));
        if (!seen.add(seen.hash_of(type.id, id))) return table::occurs_twice(type, id, ordinal);
      }
    }
    BRAID_ASSERT(false);  // one was met before
    return Unit{};
  }

  StagedPieces outcome() && BRAID_EXCLUDES(mutex_) {
    const env::Lock lock(mutex_);
    StagedPieces out;
    out.pins = std::move(pins_);
    for (const auto& [table, counts] : tables_) out.tables.push_back(counts);
    out.built.counts = counts_;
    out.built.moved = std::move(moved_);
    for (const auto& [part, delta] : hash_) {
      if (!delta.is_zero()) {
        out.built.changes.hash_parts.push_back({part.first, part.second, delta});
      }
    }
    if (has_too_many_keys_) {
      for (const schema::RecordType* type : rows_.types()) add_tables(*type, out.built.footprint);
    } else {
      out.rows = rows_to_remember();
      out.built.footprint.keys = std::move(keys_);
    }
    return out;
  }

  // Of an edge, also those of its ends.
  void add_tables(const schema::RecordType& type, table::Footprint& footprint) const {
    std::set<TableId> tables(footprint.tables.begin(), footprint.tables.end());
    tables.insert(type.id);
    if (const schema::EdgeType* edge = image_.schema().edge_type(type.id)) {
      tables.insert(image_.schema().from_type(*edge).id);
      tables.insert(image_.schema().to_type(*edge).id);
    }
    footprint.tables.assign(tables.begin(), tables.end());
  }

  // Nobody relies on a row whose id was drawn here before its commit shows it. Of the keys, some
  // are of rows that this load only relies on: those who change them are prepared again for
  // nothing.
  std::shared_ptr<const commit::KeySet> rows_to_remember() const BRAID_REQUIRES(mutex_) {
    if (keys_.size() > commit::RecentWrites::kStagedRowsMax) return nullptr;
    std::vector<std::uint64_t> hashes;
    hashes.reserve(keys_.size());
    for (const std::string& key : keys_) hashes.push_back(commit::KeySet::hash_of(key));
    return std::make_shared<const commit::KeySet>(std::move(hashes));
  }

  const LoadRows& rows_;
  const PieceOptions& options_;
  const table::Image& image_;
  fragments::FragmentStore& store_;
  const Ulid operation_;

  std::size_t pieces_ = 0;
  std::vector<table::Pin> pins_;
  bool remembers_ = false;
  /// Rows whose ids the client chose. Read beside the pieces of the pass that comes after.
  table::RowSet nodes_;

  env::Mutex mutex_;
  table::RowSet edges_ BRAID_GUARDED_BY(mutex_);
  std::map<TableId, manifest::TableCounts> tables_ BRAID_GUARDED_BY(mutex_);
  std::map<std::pair<TableId, PropertyId>, base::Hash128> hash_ BRAID_GUARDED_BY(mutex_);
  table::RowCounts counts_ BRAID_GUARDED_BY(mutex_);
  std::vector<std::string> keys_ BRAID_GUARDED_BY(mutex_);
  std::vector<table::EdgeMove> moved_ BRAID_GUARDED_BY(mutex_);
  bool has_too_many_keys_ BRAID_GUARDED_BY(mutex_) = false;
  /// An id occurs in two pieces.
  bool has_twice_ BRAID_GUARDED_BY(mutex_) = false;
};

}  // namespace

Status check_id_count(const LoadRows& rows, std::size_t ids_max) {
  const std::size_t count = rows.named(false) + rows.named(true);
  if (count <= ids_max) return Unit{};
  return Error(ErrorCode::resource_limit,
               "the load has more ids of its own than it may remember: give it more memory")
      .with("resource", "load_ids")
      .with("limit", ids_max)
      .with("actual", count);
}

bool can_be_pieces(const LoadRows& rows, table::WriteMode mode, const schema::Schema& schema) {
  if (mode == table::WriteMode::overwrite) return false;
  for (const schema::RecordType* type : rows.types()) {
    if (!type->uniques.empty()) return false;
    if (mode != table::WriteMode::replace || rows.named(true) == 0) continue;
    const schema::EdgeType* const edge = schema.edge_type(type->id);
    if (edge != nullptr && table::can_change_table(*edge)) return false;
  }
  return std::none_of(
      schema.edge_types().begin(), schema.edge_types().end(), [&](const auto& edge) {
        const bool is_touched =
            rows.types().contains(&edge) || rows.types().contains(&schema.from_type(edge));
        return is_touched && edge.cardinality.limits();
      });
}

Result<StagedPieces> stage_pieces(const LoadRows& rows, const PieceOptions& options,
                                  const table::Image& image, fragments::FragmentStore& store,
                                  const Ulid& operation) {
  return Stager(rows, options, image, store, operation).run();
}

}  // namespace braid::write
