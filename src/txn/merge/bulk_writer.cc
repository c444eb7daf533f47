// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/bulk_writer.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <iterator>
#include <string>
#include <utility>

#include "storage/schema/schemaless.h"
#include "storage/table/effects.h"
#include "storage/table/large_values.h"
#include "storage/table/schemaless_row.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

/// What the tables of a merge add to. Helper threads change only `next_ordinal` and `size`.
struct MergeOutput {
  /// At most one of these two is set; neither if the rows are only counted.
  const write::Writer* writer = nullptr;
  TemporaryFragments* temporary = nullptr;
  Ulid operation;
  history::Charge memory;
  std::atomic<std::size_t> next_ordinal = 0;
  /// Of the table that is being written.
  table::TableSize size = {};
  ChangeSummary summary = {};
  columnar::ContentHash hash = {};
  std::vector<table::Pin> pins = {};
  std::vector<manifest::TableCounts> tables = {};
};

/// table::shown_type_name() from the column of labels or edge types.
void read_type_name(const columnar::arrow::Array& column, bool is_edge, std::size_t row,
                    std::string& name) {
  name.clear();
  if (column.is_null(row)) return;
  if (is_edge) {
    name = column.bytes(row);
    return;
  }
  const columnar::arrow::ListRange labels = column.list(row);
  for (std::size_t i = 0; i < labels.size; ++i) {
    if (!name.empty()) name += ':';
    name += column.child().bytes(labels.begin + i);
  }
}

/// Writes one part of a table: its adopted files, or a range of its other rows.
class MergedTableWriter {
 public:
  MergedTableWriter(BulkMerge& merge, schema::TypeRef type, MergeOutput& out)
      : merge_(merge),
        store_(for_helper_thread(merge.store())),
        repairs_(merge.repairs(type->id)),
        alignment_(merge.rows().alignment(type->id)),
        type_(type),
        shared_type_(merge.catalog(), type.record),
        out_(out),
        hash_(table::content_hash_salt(store_.graph)),
        counts_{type->id},
        moved_memory_(store_) {
    for (const BulkMerge::SourceFile& file : merge.files(type->id)) {
      if (file.is_adopted) adopted_.push_back(&file);
    }
  }

  Status write_adopted() {
    if (out_.temporary != nullptr) {
      for (const BulkMerge::SourceFile* const file : adopted_) pins_.push_back(*file->pin);
      return Unit{};
    }
    BRAID_TRY(count_adopted_files());
    return out_.writer == nullptr || adopted_.empty() ? Status(Unit{}) : adopt_files();
  }

  /// The ids from `first` on and, unless `end` is null, below that.
  Status write_range(history::IdMerge ids, std::string_view first, const std::string* end,
                     std::uint64_t memory_bytes) {
    memory_bytes_ = memory_bytes;
    BRAID_TRY(ids.skip_to(first));
    RowVersions versions = merge_.rows().versions(type_->id);
    for (std::uint64_t rows = 0;;) {
      BRAID_TRY(merge_.progress().step(rows));
      BRAID_TRY(store_.step_row());
      BRAID_ASSIGN(const auto entry, ids.next());
      if (!entry || (end != nullptr && entry->first >= *end)) break;
      if (!alignment_.is_aligned) {
        BRAID_TRY(write_unaligned(entry->first));
        continue;
      }
      BRAID_TRY(versions.seek(entry->first));
      const auto repair = repairs_.find(entry->first);
      if (repair != repairs_.end()) {
        BRAID_TRY(write_merged(entry->first, versions, &repair->second));
      } else if (versions.is_written(kTheirs)) {
        BRAID_TRY(versions.is_written(kOurs) ? write_merged(entry->first, versions, nullptr)
                                             : write_theirs(versions));
      }
    }
    return files_ ? files_->finish(pins_) : Status(Unit{});
  }

  /// Call it last, on the thread of the merge.
  Status add_to_output() {
    out_.summary.add(std::move(summary_));
    std::ranges::move(pins_, std::back_inserter(out_.pins));
    for (const table::HashPart& part : hash_.parts())
      out_.hash.add({part.table, part.property}, part.delta);
    if (counts_ == manifest::TableCounts{type_->id}) return Unit{};
    if (out_.tables.empty() || out_.tables.back().table != type_->id)
      out_.tables.push_back({type_->id});
    out_.tables.back().inserted += counts_.inserted;
    out_.tables.back().updated += counts_.updated;
    out_.tables.back().removed += counts_.removed;
    const std::uint64_t moved_bytes = moved_memory_.bytes();
    moved_memory_.release(moved_bytes);
    return out_.memory.grow(moved_bytes);
  }

 private:
  /// With adopted files, the hash starts from the change of theirs, which its records have. Only
  /// the rows for which the merge makes another change are hashed.
  bool starts_from_their_hash() const { return !adopted_.empty(); }

  Status adopt_files() {
    for (const auto& [part, delta] : merge_.their_writes().hash_change()->parts()) {
      if (part.table == type_->id) out_.hash.add(part, delta);
    }
    std::vector<Result<table::Pin>> pins(adopted_.size(), table::Pin{});
    const auto adopt = [&](std::size_t i) -> Result<table::Pin> {
      BRAID_TRY(store_.poll());
      BRAID_TRY(out_.writer->check_open());
      BRAID_TRY(merge_.progress().add(adopted_[i]->pin->summary.rows));
      return store_.fragments.adopt(out_.operation, out_.next_ordinal + i, *adopted_[i]->pin,
                                    shared_type_, type_.is_edge);
    };
    env::Crew(store_.env.workers, 0).run(pins.size(), [&](std::size_t i) { pins[i] = adopt(i); });
    out_.next_ordinal += pins.size();
    for (Result<table::Pin>& pin : pins) {
      if (!pin) return pin.error();
      pins_.push_back(*std::move(pin));
    }
    return Unit{};
  }

  void count(table::ChangeKind kind, std::uint64_t rows) {
    switch (kind) {
      case table::ChangeKind::insert: counts_.inserted += rows; break;
      case table::ChangeKind::update: counts_.updated += rows; break;
      case table::ChangeKind::remove: counts_.removed += rows; break;
    }
  }

  void count_adopted(const std::string& name, table::ChangeKind kind, std::uint64_t rows) {
    count(kind, rows);
    TypeChange& total = summary_.totals().of(name, type_.is_edge);
    switch (kind) {
      case table::ChangeKind::insert: total.inserted += rows; break;
      case table::ChangeKind::update: total.updated += rows; break;
      case table::ChangeKind::remove: total.deleted += rows; break;
    }
  }

  /// Reads no rows where the counts of the file's commit are enough.
  Status count_adopted_files() {
    for (const BulkMerge::SourceFile* const file : adopted_) {
      const manifest::TableCounts& all = file->commit->counts;
      const bool has_one_kind = all.removed == 0 && (all.inserted == 0 || all.updated == 0);
      const bool is_whole_commit =
          std::ranges::count(adopted_, file->commit, &BulkMerge::SourceFile::commit) ==
          std::ssize(file->commit->pins);
      const auto kind = all.inserted > 0 ? table::ChangeKind::insert : table::ChangeKind::update;
      if (!has_one_kind && (type_->is_schemaless || !is_whole_commit)) {
        BRAID_TRY(read_adopted(*file->pin));
      } else if (type_->is_schemaless) {
        BRAID_TRY(count_labels(*file->fragment, kind));
      } else if (has_one_kind) {
        count_adopted(type_->name, kind, file->pin->summary.rows);
      } else if (file->pin == &file->commit->pins.front()) {
        count_adopted(type_->name, table::ChangeKind::insert, all.inserted);
        count_adopted(type_->name, table::ChangeKind::update, all.updated);
        count_adopted(type_->name, table::ChangeKind::remove, all.removed);
      }
    }
    return Unit{};
  }

  Status count_labels(const table::Fragment& fragment, table::ChangeKind kind) {
    static_assert(schema::kLabelsProperty == schema::kTypeProperty);
    std::string name;
    for (std::size_t batch = 0; batch < fragment.batch_count(); ++batch) {
      BRAID_TRY(store_.poll());
      BRAID_ASSIGN(const auto* const column, fragment.values(batch, schema::kLabelsProperty));
      if (column == nullptr) return Error(ErrorCode::corrupt, "a data file has no label column");
      for (std::size_t row = 0; row < column->length(); ++row) {
        read_type_name(*column, type_.is_edge, row, name);
        count_adopted(name, kind, 1);
      }
    }
    return Unit{};
  }

  Status read_adopted(const table::Pin& pin) {
    BRAID_ASSIGN(auto fragment, store_.fragments.fragment(pin, shared_type_, type_.is_edge));
    table::FragmentCursor cursor(std::move(fragment));
    OrderedLookup ours(merge_.rows().image(kOurs), *type_.record);
    BRAID_TRY(cursor.seek(""));
    while (cursor.valid()) {
      BRAID_TRY(store_.step_row());
      BRAID_ASSIGN(const table::FragmentRow row, cursor.row(table::Reading::kReferences));
      MaybeRow labelled;
      if (row.removed && type_->is_schemaless) {
        BRAID_TRY(ours.seek(row.row.id));
        BRAID_ASSIGN(labelled, ours.row());
      }
      count_adopted(table::shown_type_name(*type_.record, labelled ? *labelled : row.row),
                    table::kind_of(row), 1);
      BRAID_TRY(cursor.next());
    }
    return Unit{};
  }

  Status hash(MaybeRow& before, MaybeRow& after) {
    if (out_.writer == nullptr || (!before && !after)) return Unit{};
    table::RowImage* const was = before ? &*before : nullptr;
    table::RowImage* const is = after ? &*after : nullptr;
    BRAID_TRY(table::load_hashed_values(*type_.record, was, is));
    hash_.replace(*type_.record, type_.is_edge, was, is);
    return Unit{};
  }

  Status write_theirs(const RowVersions& versions) {
    BRAID_ASSIGN(MaybeRow ours, versions.of(kOurs).row());
    BRAID_ASSIGN(MaybeRow theirs, versions.of(kTheirs).row());
    if (!starts_from_their_hash()) BRAID_TRY(hash(ours, theirs));
    return write_change(versions.of(kOurs).stamp(), std::move(ours), std::move(theirs));
  }

  Status write_merged(const std::string& id, const RowVersions& versions,
                      const Draft::Row* repair) {
    BRAID_ASSIGN(Sides<MaybeRow> sides, versions.rows());
    if (starts_from_their_hash()) BRAID_TRY(hash(sides[kTheirs], sides[kBase]));
    MaybeRow ours = sides[kOurs];
    BRAID_ASSIGN(MaybeRow merged, repair != nullptr
                                      ? Result<MaybeRow>(repair->after)
                                      : merge_.rows().combine(type_->id, id, std::move(sides)));
    BRAID_TRY(hash(ours, merged));
    return write_change(versions.of(kOurs).stamp(), std::move(ours), std::move(merged));
  }

  Status write_unaligned(const std::string& id) {
    BRAID_ASSIGN(MergedChange change, merge_.rows().change(type_->id, id));
    if (const auto repair = repairs_.find(id); repair != repairs_.end())
      change.after = repair->second.after;
    const Position stamp = change.before ? change.before->stamp : Position{};
    MaybeRow ours = change.before ? MaybeRow(std::move(change.before->row)) : MaybeRow();
    BRAID_TRY(hash(ours, change.after));
    return write_change(stamp, std::move(ours), std::move(change.after));
  }

  bool enters_new_index(const MaybeRow& row) const {
    return row && std::ranges::any_of(alignment_.new_indexes, [&](std::uint32_t i) {
             return table::unique_tuple(*type_.record, type_->uniques[i], *row).has_value();
           });
  }

  Status write_change(Position stamp, MaybeRow&& before, MaybeRow&& after) {
    if (before == after && !enters_new_index(after)) return Unit{};
    for (const auto end : {&table::RowImage::src, &table::RowImage::dst}) {
      if (before && after && *before.*end != *after.*end)
        BRAID_TRY(moved_memory_.grow(commit::moved_edge_memory(before->id, *before.*end)));
    }
    std::optional<table::StoredRow> stored;
    if (before) stored = table::StoredRow{stamp, *std::move(before)};
    table::RowChange change = summary_.add(type_, stored, std::move(after));
    count(change.kind, 1);
    if (out_.writer == nullptr && out_.temporary == nullptr) return Unit{};
    if (!files_) {
      files_.emplace(store_, out_.writer, *type_.record, memory_bytes_, out_.size,
                     [this](const table::FragmentOptions& options) { return begin(options); });
    }
    return files_->append(std::move(change));
  }

  Result<std::unique_ptr<table::FragmentTarget>> begin(const table::FragmentOptions& options) {
    if (out_.temporary != nullptr)
      return out_.temporary->begin(shared_type_, type_.is_edge, options);
    BRAID_ASSIGN(auto file, store_.fragments.begin(out_.operation, out_.next_ordinal++,
                                                   shared_type_, type_.is_edge, options));
    return std::unique_ptr<table::FragmentTarget>(std::move(file));
  }

  BulkMerge& merge_;
  history::Store store_;
  const Draft::Rows& repairs_;
  const TableAlignment& alignment_;
  schema::TypeRef type_;
  std::shared_ptr<const schema::RecordType> shared_type_;
  MergeOutput& out_;
  std::vector<const BulkMerge::SourceFile*> adopted_;
  table::RowHash hash_;
  manifest::TableCounts counts_;
  history::Charge moved_memory_;
  ChangeSummary summary_;
  std::vector<table::Pin> pins_;
  std::uint64_t memory_bytes_ = 0;
  std::optional<RowFiles> files_;
};

Status produce_table(BulkMerge& merge, schema::TypeRef type, MergeOutput& out) {
  constexpr std::size_t kSamplesPerRangeMin = 8;
  const commit::InlineBudget small =
      out.writer != nullptr ? out.writer->options().inline_budget : commit::InlineBudget{};
  BRAID_ASSIGN(const history::IdMerge ids, merge.ids_to_write(type->id));
  BRAID_ASSIGN(const auto samples, ids.sample(std::max<std::uint64_t>(small.rows_max, 1)));
  const std::uint64_t memory_bytes = write::working_bytes(merge.store()) / 2;
  const std::size_t ranges = std::clamp<std::size_t>(
      std::min<std::uint64_t>(samples.size() / kSamplesPerRangeMin, memory_bytes / kRangeBytesMin),
      1, merge.is_thread_safe() ? kRangesMax : 1);
  out.size.kind = {type.is_edge, type->is_schemaless};
  out.size.bytes = table::table_bytes(merge.rows().image(kOurs), type->id);
  std::deque<MergedTableWriter> parts;
  for (std::size_t i = 0; i <= ranges; ++i) parts.emplace_back(merge, type, out);
  BRAID_TRY(parts.back().write_adopted());
  const auto start_of = [&](std::size_t range) {
    return &samples[range * samples.size() / ranges];
  };
  std::vector<Status> statuses(ranges, Unit{});
  env::Crew(merge.store().env.workers, 0).run(ranges, [&](std::size_t i) {
    statuses[i] =
        parts[i].write_range(ids, i == 0 ? std::string_view() : *start_of(i),
                             i + 1 == ranges ? nullptr : start_of(i + 1), memory_bytes / ranges);
  });
  for (Status& status : statuses) BRAID_TRY(std::move(status));
  for (MergedTableWriter& part : parts) BRAID_TRY(part.add_to_output());
  return Unit{};
}

/// Takes the values of dropped types and properties out of the content hash.
Status hash_dropped_values(const BulkMerge& merge, MergeOutput& out) {
  const table::Image ours = merge.rows().image(kOurs).uncached();
  table::RowHash hash(table::content_hash_salt(merge.store().graph));
  for (const schema::TypeRef type : schema::types_of(ours.schema())) {
    const schema::RecordType* const after = table::type_of(merge.rows().schema(), type->id);
    if (!table::drops_values(*type.record, after)) continue;
    BRAID_TRY(ours.scan(type->id, [&](const table::StoredRow& stored) {
      hash.drop(*type.record, type.is_edge, stored.row, after);
      return merge.store().step_row();
    }));
  }
  for (const table::HashPart& part : hash.parts())
    out.hash.add({part.table, part.property}, part.delta);
  return Unit{};
}

/// An upper bound of the rows to write; 0 if none is known.
std::uint64_t expected_rows(const BulkMerge& merge) {
  std::uint64_t rows = 0;
  for (const auto& [id, table] : merge.tables()) {
    if (!merge.rows().is_aligned(id)) return 0;
    rows += merge.their_writes().extent(id).rows;
  }
  return rows;
}

Result<WrittenMerge> produce_merge(BulkMerge& merge, const write::Writer* writer,
                                   const Ulid& operation, TemporaryFragments* temporary = nullptr) {
  MergeOutput out{writer, temporary, operation, history::Charge(merge.store())};
  BRAID_TRY(
      merge.progress().begin(writer == nullptr ? "counting" : "writing", expected_rows(merge)));
  for (const auto& [id, table] : merge.tables()) BRAID_TRY(produce_table(merge, table.type(), out));
  if (writer != nullptr) BRAID_TRY(hash_dropped_values(merge, out));
  WrittenMerge written{std::move(out.summary).finish(), std::move(out.pins), std::move(out.tables)};
  written.rows.memory = std::move(out.memory);
  table::ChangeSet& changes = written.rows.built.changes;
  for (const auto& [part, delta] : out.hash.parts())
    changes.hash_parts.push_back({part.table, part.property, delta});
  return written;
}

}  // namespace

Result<WrittenMerge> write_merge(BulkMerge& merge, const write::Writer& writer,
                                 const Ulid& operation) {
  BRAID_ASSIGN(WrittenMerge written, produce_merge(merge, &writer, operation));
  BRAID_TRY(merge.progress().begin("committing"));
  return written;
}

Result<WrittenMerge> preview_merge(BulkMerge& merge, TemporaryFragments& files) {
  return produce_merge(merge, nullptr, {}, &files);
}

Result<std::vector<TypeChange>> count_merge(BulkMerge& merge) {
  BRAID_ASSIGN(WrittenMerge counted, produce_merge(merge, nullptr, {}));
  return std::move(counted.rows.totals);
}

}  // namespace braid::merge
