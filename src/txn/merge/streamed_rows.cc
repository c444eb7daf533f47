// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/streamed_rows.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <iterator>
#include <map>

#include "txn/merge/draft.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

/// What the ranges of one write have in common.
struct StreamedFiles {
  const write::Writer& writer;
  const std::shared_ptr<const schema::Catalog>& catalog;
  Ulid operation;
  std::uint64_t range_bytes = 0;
  std::atomic<std::size_t> next_ordinal = 0;
  std::map<TableId, table::TableSize> sizes = {};
};

/// Writes one range of each table.
class RangeFiles {
 public:
  struct Table {
    manifest::TableCounts counts;
    std::vector<table::Pin> pins = {};
  };

  RangeFiles(const history::Store& store, StreamedFiles& shared)
      : store_(for_helper_thread(store)), shared_(shared) {}

  Status append(schema::TypeRef type, table::RowChange change) {
    if (tables_.empty() || tables_.back().counts.table != type->id) BRAID_TRY(begin(type));
    manifest::TableCounts& counts = tables_.back().counts;
    if (change.kind == table::ChangeKind::insert) ++counts.inserted;
    if (change.kind == table::ChangeKind::update) ++counts.updated;
    if (change.kind == table::ChangeKind::remove) ++counts.removed;
    return files_->append(std::move(change));
  }

  Status finish() { return files_ ? files_->finish(tables_.back().pins) : Status(Unit{}); }
  std::vector<Table>& tables() { return tables_; }

 private:
  Status begin(schema::TypeRef type) {
    BRAID_TRY(finish());
    tables_.push_back({{type->id}});
    const auto begin_file = [this, type](const table::FragmentOptions& options)
        -> Result<std::unique_ptr<table::FragmentTarget>> {
      BRAID_ASSIGN(auto file,
                   store_.fragments.begin(shared_.operation, shared_.next_ordinal++,
                                          {shared_.catalog, type.record}, type.is_edge, options));
      return std::unique_ptr<table::FragmentTarget>(std::move(file));
    };
    files_ = std::make_unique<RowFiles>(store_, &shared_.writer, *type.record, shared_.range_bytes,
                                        shared_.sizes.at(type->id), begin_file);
    return Unit{};
  }

  history::Store store_;
  StreamedFiles& shared_;
  std::vector<Table> tables_;
  std::unique_ptr<RowFiles> files_;
};

/// Adds the tables of all ranges, in the order of their ids.
void collect_tables(std::deque<RangeFiles>& ranges, WrittenMerge& out) {
  std::multimap<TableId, RangeFiles::Table*> tables;
  for (RangeFiles& range : ranges) {
    for (RangeFiles::Table& table : range.tables()) tables.emplace(table.counts.table, &table);
  }
  for (const auto& [id, table] : tables) {
    if (out.tables.empty() || out.tables.back().table != id) out.tables.push_back({id});
    out.tables.back().inserted += table->counts.inserted;
    out.tables.back().updated += table->counts.updated;
    out.tables.back().removed += table->counts.removed;
    std::ranges::move(table->pins, std::back_inserter(out.pins));
  }
}

}  // namespace

Result<FinishedRows> StreamedRows::count() {
  return produce([](schema::TypeRef, const table::RowChange&) -> Status { return Unit{}; });
}

Result<FinishedRows> StreamedRows::build() {
  std::vector<table::TableChanges> tables;
  history::Charge memory(store());
  const auto keep = [&](schema::TypeRef type, table::RowChange change) {
    if (tables.empty() || tables.back().table != type->id) tables.push_back({type->id, {}});
    const table::RowChange& kept = tables.back().rows.emplace_back(std::move(change));
    return memory.grow(sizeof(kept) + memory_of(kept.row));
  };
  BRAID_ASSIGN(FinishedRows rows, produce(keep));
  rows.built.changes.tables = std::move(tables);
  rows.memory = std::move(memory);
  return rows;
}

Result<WrittenMerge> StreamedRows::write_files(const write::Writer& writer, const Ulid& operation,
                                               std::size_t first_ordinal) {
  const std::uint64_t memory_bytes = write::working_bytes(store()) / 2;
  const std::size_t count = ranges(memory_bytes);
  StreamedFiles shared{writer, catalog(), operation, memory_bytes / count, first_ordinal};
  for (const schema::TypeRef type : schema::types_of(catalog()->schema()))
    shared.sizes[type->id].kind = {type.is_edge, type->is_schemaless};
  std::deque<RangeFiles> files;
  std::vector<ChangeSink> sinks;
  while (sinks.size() < count)
    sinks.emplace_back(std::bind_front(&RangeFiles::append, &files.emplace_back(store(), shared)));
  WrittenMerge out;
  BRAID_ASSIGN(out.rows, produce_ranges(sinks));
  std::vector<Status> finished(count, Unit{});
  env::Crew(store().env.workers, 0).run(count, [&](std::size_t i) {
    finished[i] = files[i].finish();
  });
  for (Status& status : finished) BRAID_TRY(std::move(status));
  collect_tables(files, out);
  BRAID_TRY(check_files(out));
  return out;
}

}  // namespace braid::merge
