// SPDX-License-Identifier: Apache-2.0
#include "storage/index/entry_source.h"

#include <algorithm>
#include <atomic>
#include <ranges>
#include <string>
#include <utility>

#include "base/env/read_together.h"
#include "storage/index/index_store.h"
#include "storage/state/keys.h"
#include "storage/state/range.h"
#include "storage/table/label_counts.h"
#include "storage/table/large_values.h"
#include "storage/table/written_rows.h"

namespace braid::index {
namespace {

// After this many rows, one seek to find out whether a window has any rows pays off.
constexpr std::uint64_t kRowsBeforeWindowCheck = 16;
// The state store cannot count a range. An estimate reads a sample, and scales it if there is more.
constexpr std::uint64_t kSampleEntries = 64;
constexpr std::uint64_t kSampleFactor = 16;
// An estimate of many rows checks whether this many of them are live.
constexpr std::uint64_t kLivenessSamples = 8;
// A source looks for dead ranges only after this many dead entries in a row.
constexpr std::uint64_t kDeadEntriesBeforeSkipping = 4;
// Indexing a log record in memory costs about as much as reading this many entries.
constexpr std::uint64_t kFlushedEntriesPerRecord = 32;
// After so many dead entries of the first fragment that has any, all sources are opened.
constexpr std::uint64_t kFirstSourceEntriesMax = 16;
// With more fragments, a lookup first asks the summaries of their index files.
constexpr std::size_t kSearchedFragmentsMax = 2;

// Seeks past the runs of dead entries that earlier lookups have found.
class SkippingSource : public EntrySource {
 public:
  Result<std::optional<Match>> live_row() final {
    BRAID_ASSIGN(std::optional<Match> row, read_row());
    dead_entries_ = row ? 0 : dead_entries_ + 1;
    if (row && skipper_ != nullptr) skipper_->end_run();
    if (dead_entries_ < kDeadEntriesBeforeSkipping) return row;
    if (skipper_ == nullptr) {
      BRAID_ASSIGN(skipper_, open_skipper());
    }
    if (const KeyRange* const run = skipper_->extend_run(entry_range())) skip(*run);
    return row;
  }

 private:
  virtual Result<std::optional<Match>> read_row() = 0;
  virtual Result<std::unique_ptr<DeadRunSkipper>> open_skipper() = 0;
  /// A range that has the current entry and no other.
  virtual KeyRange entry_range() const = 0;
  virtual void skip(const KeyRange& run) = 0;

  std::uint64_t dead_entries_ = 0;
  std::unique_ptr<DeadRunSkipper> skipper_;
};

KeyRange range_of_prefix(std::string_view prefix) {
  return {std::string(prefix), *state::range_end(prefix)};
}

class UnflushedSource final : public SkippingSource {
 public:
  UnflushedSource(const IndexRead& read, const LogWindow& window, StateEntries entries)
      : read_(read), window_(window), entries_(std::move(entries)) {}

  Result<bool> advance() override {
    BRAID_ASSIGN(entry_, entries_.next());
    return entry_ != nullptr;
  }
  std::string_view key() const override { return entry_->key; }

  Result<std::uint64_t> estimate(bool /*samples*/) override {
    std::vector<StateEntries::Entry> sample;
    std::uint64_t rows = 0;
    for (std::uint64_t i = 0; i < kSampleEntries; ++i) {
      BRAID_ASSIGN(const bool has_entry, advance());
      if (!has_entry) return rows;
      if (entry_->position == Position{}) continue;
      if (rows++ % (kSampleEntries / kLivenessSamples) == 0) sample.push_back(*entry_);
    }
    std::uint64_t live = 0;
    for (const StateEntries::Entry& entry : sample) {
      BRAID_ASSIGN(const auto row, row_of(entry));
      live += row ? 1 : 0;
    }
    return live == 0 ? rows : rows * kSampleFactor * live / sample.size();
  }

 private:
  Result<std::optional<Match>> row_of(const StateEntries::Entry& entry) const {
    Position position = entry.position;
    if (is_in_cache_ && read_.type.is_schemaless) {
      // The cache also has entries for kept keys, for which another source may return the row.
      BRAID_ASSIGN(const auto stored,
                   state::newest_at(read_.image.view(), entry.versions, window_.up_to));
      if (!stored || stored->position <= window_.after) return std::optional<Match>();
      position = stored->position;
    }
    BRAID_ASSIGN(auto pointer, read_.image.find(read_.type.id, entry.id));
    if (pointer && pointer->stamp == position)  // I8
      return std::optional(Match{entry.id, *std::move(pointer)});
    if (!read_.type.is_schemaless) return std::optional<Match>();
    return read_.parts.kept_row(entry.key, entry.id, position, pointer);
  }

  // The state store keeps the entries of flushed rows until `cleanup`.
  Result<std::optional<Match>> read_row() override {
    if (entry_->position != Position{}) return row_of(*entry_);
    const std::uint64_t records = window_.up_to.value - window_.after.value;
    if (++outside_window_ == kFlushedEntriesPerRecord * records && read_.definition.is_in_state()) {
      BRAID_ASSIGN(
          state::StateView cached,
          read_.store.unflushed().entries(read_.image, read_.type, read_.definition, window_));
      entries_.continue_in(std::move(cached));
      is_in_cache_ = true;
    }
    return std::optional<Match>();
  }

  Result<std::unique_ptr<DeadRunSkipper>> open_skipper() override {
    const std::string name =
        state::index_prefix(read_.type.id, window_.branch, read_.definition.id) +
        std::to_string(window_.after.value);
    return DeadRunSkipper::open(read_.store.dead_ranges(), read_.image, read_.type.id, name,
                                [this](DeadRanges& ranges) { return remove_new_entries(ranges); });
  }
  KeyRange entry_range() const override { return range_of_prefix(entry_->versions); }
  void skip(const KeyRange& run) override { entries_.skip(run); }

  Status remove_new_entries(DeadRanges& ranges) const {  // I9
    const TableId table = read_.type.id;
    BRAID_ASSIGN(const std::vector<table::WrittenRow> written,
                 table::rows_written_on(read_.image, table, {window_.branch, window_.up_to},
                                        std::max(window_.after, ranges.position())));
    for (const table::WrittenRow& row : written) {
      if (!row.place) continue;
      if (!read_.definition.has_files()) {
        ranges.remove(range_of_prefix(state::row_version_prefix(table, window_.branch, row.id)));
        continue;
      }
      BRAID_ASSIGN(
          const table::StoredRow stored,
          table::indexed_row(read_.image, table, {row.stamp, *row.place}, read_.definition));
      std::vector<state::StateWrite> entries;
      table::append_index_entries(read_.definition, table, stored.row, {window_.branch, row.stamp},
                                  entries);
      for (const state::StateWrite& entry : entries)
        ranges.remove(
            range_of_prefix(entry.key.substr(0, entry.key.size() - state::kVersionSuffixBytes)));
    }
    return Unit{};
  }

  const IndexRead& read_;
  const LogWindow window_;
  std::uint64_t outside_window_ = 0;
  bool is_in_cache_ = false;
  StateEntries entries_;
  const StateEntries::Entry* entry_ = nullptr;
};

// Reads a range of ranks: of an index file, or of the rows themselves if the id is the key.
class FragmentEntries final : public SkippingSource {
 public:
  FragmentEntries(IndexRead& read, const table::PinnedFragment& pinned)
      : read_(read), pinned_(pinned) {}

  // These three leave what the sources share unchanged, so several threads may call them.
  Status seek(const KeyRange& range) {
    if (!read_.definition.has_files()) {
      BRAID_ASSIGN(begin_, rank_of_id(range.begin));
      BRAID_ASSIGN(end_, rank_of_id(range.end));
      end_ = std::max(begin_, end_);
      return Unit{};
    }
    BRAID_ASSIGN(file_, read_.store.stored(*pinned_.pin, read_.definition.id));
    if (!file_) {
      BRAID_TRY(open_rows());
      BRAID_ASSIGN(file_, read_.store.file(target(), range));
    }
    return with_repair([&]() -> Status {
      BRAID_ASSIGN(begin_, file_->rank(range.begin));
      BRAID_ASSIGN(end_, file_->rank(range.end, begin_));
      return Unit{};
    });
  }
  bool is_empty() const { return begin_ == end_; }
  /// Reads what the first advance() needs.
  Status prepare() {
    BRAID_TRY(open_rows());
    return file_ ? read_block((read_.descending ? end_ - 1 : begin_) / file_->block_entries())
                 : Unit{};
  }

  Result<bool> advance() override {
    if (begin_ == end_) return false;
    BRAID_TRY(open_rows());
    const std::uint64_t rank = read_.descending ? --end_ : begin_++;
    if (!file_) {
      ordinal_ = static_cast<std::uint32_t>(rank);
      BRAID_ASSIGN(const table::FragmentPlace place, rows_->place_of(ordinal_));
      BRAID_ASSIGN(id_, rows_->id_at(place));
      key_ = id_;
      return true;
    }
    BRAID_TRY(read_block(rank / file_->block_entries()));
    key_ = block_.key(rank % file_->block_entries());
    ordinal_ = block_.ordinal(rank % file_->block_entries());
    return true;
  }
  std::string_view key() const override { return key_; }

  Result<std::uint64_t> estimate(bool samples) override {
    const std::uint64_t entries = end_ - begin_;
    if (entries < kSampleEntries * kSampleFactor) return entries;
    if (!samples || (file_ && file_->is_partial())) {
      const std::uint64_t deleted = pinned_.deletes == nullptr ? 0 : pinned_.deletes->rows;
      return entries - (entries * deleted / pinned_.pin->summary.rows);
    }
    std::uint64_t live = 0;
    for (std::uint64_t i = 0; i < kLivenessSamples; ++i) {
      begin_ += entries / kLivenessSamples - 1;
      BRAID_TRY(advance());
      BRAID_ASSIGN(const auto row, read_row());
      live += row ? 1 : 0;
    }
    return std::max(kLivenessSamples, entries * live / kLivenessSamples);
  }

 private:
  Status open_rows() {
    if (rows_ != nullptr) return Unit{};
    BRAID_ASSIGN(rows_, read_.image.open(pinned_));
    return Unit{};
  }

  Status read_block(std::uint64_t number) {
    if (block_number_ == number) return Unit{};
    BRAID_TRY(with_repair([&] { return file_->read(number, block_); }));
    block_number_ = number;
    return Unit{};
  }

  Result<std::optional<Match>> read_row() override {
    if (pinned_.deletes != nullptr && deletes_ == nullptr) {
      BRAID_ASSIGN(deletes_, read_.image.deletes_of(pinned_));
    }
    if (deletes_ != nullptr && deletes_->contains(ordinal_)) return std::optional<Match>();
    BRAID_ASSIGN(const table::FragmentPlace place, rows_->place_of(ordinal_));
    BRAID_ASSIGN(const bool is_removed, rows_->is_removed(place));
    if (is_removed) return std::optional<Match>();
    BRAID_ASSIGN(std::string id, rows_->id_at(place));
    BRAID_ASSIGN(const auto own_stamp, rows_->stamp(place));
    const Position stamp = own_stamp.value_or(pinned_.position);
    BRAID_ASSIGN(const bool is_replaced, read_.parts.is_replaced(id, stamp));
    if (!is_replaced)  // I8
      return std::optional(Match{std::move(id), {stamp, table::FragmentPointer{rows_, place}}});
    if (!read_.type.is_schemaless) return std::optional<Match>();
    BRAID_ASSIGN(const auto current, read_.image.find(read_.type.id, id));
    return read_.parts.kept_row(key_, std::move(id), stamp, current);
  }

  // The ranks of a partial file (IndexStore::file()) depend on the range that it was built for.
  Result<std::unique_ptr<DeadRunSkipper>> open_skipper() override {
    base::ByteWriter name(pinned_.pin->object);
    name.u64(pinned_.position.value);
    name.u64(read_.definition.id);
    if (file_) {
      IndexBlock first;
      BRAID_TRY(with_repair([&] { return file_->read(0, first); }));
      name.raw(first.key(0));
    }
    return DeadRunSkipper::open(read_.store.dead_ranges(), read_.image, read_.type.id, name.view(),
                                nullptr);
  }
  KeyRange entry_range() const override {
    const std::uint64_t rank = read_.descending ? end_ : begin_ - 1;
    KeyRange range{{}, {}};
    base::put_big_endian(range.begin, rank);
    base::put_big_endian(range.end, rank + 1);
    return range;
  }
  void skip(const KeyRange& run) override {
    if (read_.descending) {
      end_ = std::clamp(base::big_endian_u64(run.begin), begin_, end_);
    } else {
      begin_ = std::clamp(base::big_endian_u64(run.end), begin_, end_);
    }
  }

  FragmentIndex target() const { return {*pinned_.pin, *rows_, read_.type, read_.definition}; }

  template <class Read>
  Status with_repair(const Read& read_file) {
    Status status = read_file();
    if (status || !env::calls_for_rebuild(status.error())) return status;
    const std::uint64_t entries = file_->entries();
    BRAID_TRY(open_rows());
    BRAID_ASSIGN(file_, read_.store.repair(target()));
    if (file_->entries() != entries) return status;  // the ranks would be meaningless
    return read_file();
  }

  Result<std::uint64_t> rank_of_id(std::string_view id) {
    const table::FragmentSummary& summary = pinned_.pin->summary;
    if (id <= summary.first_id) return std::uint64_t{0};
    if (id > summary.last_id) return summary.rows;
    BRAID_TRY(open_rows());
    table::FragmentCursor cursor(rows_);
    BRAID_TRY(cursor.seek(id));
    return std::uint64_t{cursor.ordinal()};
  }

  IndexRead& read_;
  const table::PinnedFragment& pinned_;
  /// Null until open_rows().
  std::shared_ptr<const table::Fragment> rows_;
  std::shared_ptr<const table::DeletionVector> deletes_;
  std::optional<IndexFile> file_;
  /// The ranks that have not been read.
  std::uint64_t begin_ = 0;
  std::uint64_t end_ = 0;
  IndexBlock block_;
  std::uint64_t block_number_ = UINT64_MAX;
  std::string id_;
  std::string_view key_;
  std::uint32_t ordinal_ = 0;
};

// The last position at which a commit may have written rows without state store entries.
Position unindexed_up_to(const IndexRead& read) {
  if (!read.definition.is_in_state()) return table::kNoLimit;
  const table::SchemaVersion* const version = read.image.schema_version();
  return version == nullptr ? Position{} : version->unindexed_up_to(read.definition.id);
}

Status open_unflushed(const IndexRead& read, const LogWindow& window, const KeyRange& range,
                      EntrySources& sources) {
  const auto add = [&](const state::StateView& view, const std::string& prefix,
                       const LogWindow& part) {
    sources.push_back(std::make_unique<UnflushedSource>(
        read, part, StateEntries(view, prefix, part, range, read.descending)));
  };
  if (!read.definition.has_files()) {
    add(read.image.view(), state::row_prefix(read.type.id, window.branch), window);
    return Unit{};
  }
  const std::string prefix = state::index_prefix(read.type.id, window.branch, read.definition.id);
  const Position split = std::clamp(unindexed_up_to(read), window.after, window.up_to);
  const LogWindow in_memory{window.branch, window.after, split};
  const LogWindow in_state{window.branch, split, window.up_to};
  if (!in_state.is_empty()) add(read.image.view(), prefix, in_state);
  if (in_memory.is_empty()) return Unit{};
  BRAID_ASSIGN(const state::StateView cached,
               read.store.unflushed().entries(read.image, read.type, read.definition, in_memory));
  add(cached, prefix, in_memory);
  return Unit{};
}

// The entries of a fragment without the label stand for no unflushed row with it either, because an
// update that changes the labels keeps no key. The footer of a remote fragment would cost a request
// besides that for its index file.
Result<bool> may_have_label(const IndexRead& read, const table::PinnedFragment& pinned) {
  if (read.label.empty()) return true;
  if (!pinned.pin->summary.may_have_label(read.label)) return false;
  if (read.store.is_remote()) return true;
  BRAID_ASSIGN(const auto rows, read.image.open(pinned));
  return rows->label_counts() == nullptr || rows->label_counts()->of(read.label).rows > 0;
}

// The sources take turns, because all rows of an older one may have been replaced.
Result<bool> has_live_row(EntrySources sources, std::uint64_t turns_max = UINT64_MAX) {
  for (; turns_max > 0 && !sources.empty(); --turns_max) {
    for (auto& source : std::views::reverse(sources)) {
      BRAID_ASSIGN(const bool has_entry, source->advance());
      BRAID_ASSIGN(const auto row, has_entry ? source->live_row() : std::optional<Match>());
      if (row) return true;
      if (!has_entry) source = nullptr;
    }
    std::erase(sources, nullptr);
  }
  return false;
}

}  // namespace

Result<TableParts> TableParts::of(const table::Image& image, TableId table) {
  TableParts parts(image, table);
  const auto add = [&](const table::LineageStep& step, std::size_t,
                       const table::LayersAt& layers) -> Status {
    const LogWindow window{step.branch, layers.folded_up_to, step.up_to};
    if (!window.is_empty()) parts.unflushed_.push_back(window);
    const std::size_t folded = layers.fold == nullptr ? 0 : layers.fold->fragments.size();
    parts.fragments_.reserve(parts.fragments_.size() + layers.pinned.size() + folded);
    parts.unfolded_.reserve(parts.unfolded_.size() + layers.pinned.size());
    for (const auto& pinned : layers.pinned) {
      parts.fragments_.push_back(&pinned);
      parts.unfolded_.push_back(&pinned);
    }
    if (layers.fold == nullptr) return Unit{};
    for (const auto& pinned : layers.fold->fragments) parts.fragments_.push_back(&pinned);
    return Unit{};
  };
  BRAID_TRY(image.for_each_step(table, add));
  return parts;
}

Result<std::uint64_t> TableParts::take_counted(std::string_view label, const IndexStore& store) {
  std::erase_if(fragments_, [&](const table::PinnedFragment* pinned) {
    return !pinned->pin->summary.may_have_label(label);
  });
  if (store.is_remote()) return std::uint64_t{0};
  std::atomic<std::uint64_t> total = 0;
  BRAID_TRY(env::read_together(fragments_.size(), [&](std::size_t i) -> Status {
    const table::PinnedFragment& pinned = *fragments_[i];
    BRAID_ASSIGN(const auto rows, image_->open(pinned));
    if (rows->label_counts() == nullptr) return Unit{};
    const std::uint64_t count = rows->label_counts()->of(label).rows;
    total += count - (pinned.deletes == nullptr ? 0 : count * pinned.deletes->rows / rows->rows());
    fragments_[i] = nullptr;
    return Unit{};
  }));
  std::erase(fragments_, nullptr);
  return total.load();
}

Status TableParts::drop_unwritten_windows() {
  std::vector<LogWindow> written;
  for (const LogWindow& window : unflushed_) {
    const std::string prefix = state::row_prefix(table_, window.branch);
    BRAID_ASSIGN(const auto first, image_->view().seek(prefix, prefix));
    if (first) written.push_back(window);
  }
  unflushed_ = std::move(written);
  return Unit{};
}

Result<bool> TableParts::is_replaced(std::string_view id, Position stamp) {
  if (++rows_checked_ == kRowsBeforeWindowCheck) BRAID_TRY(drop_unwritten_windows());
  for (const LogWindow& window : unflushed_) {
    if (window.up_to <= stamp) continue;
    const std::string versions = state::row_version_prefix(table_, window.branch, id);
    BRAID_ASSIGN(const auto newest, state::newest_at(image_->view(), versions, window.up_to));
    if (newest && newest->position > std::max(stamp, window.after)) return true;
  }
  return is_in_later_fragment(id, stamp);
}

Result<std::optional<Match>> TableParts::kept_row(
    std::string_view key, std::string id, Position position,
    const std::optional<table::RowPointer>& current) const {
  const std::optional<Match> none;
  if (!current || !std::holds_alternative<table::RowPlace>(current->place)) return none;
  BRAID_ASSIGN(const table::StoredRow stored,
               image_->read(table_, *current, table::Reading::kReferences));
  if (!table::has_schemaless_key(stored.row, key)) return none;
  for (const LogWindow& window : unflushed_) {
    if (window.up_to <= position) continue;
    std::string versions = state::index_key({table_, window.branch, 0, std::string(key), id, {}});
    versions.resize(versions.size() - state::kVersionSuffixBytes);
    BRAID_ASSIGN(const auto newest, state::newest_at(image_->view(), versions, window.up_to));
    if (newest && newest->position > std::max(position, window.after)) return none;
  }
  // A fragment has entries for all keys of its rows.
  BRAID_ASSIGN(const bool has_later, is_in_later_fragment(id, position));
  return has_later ? none : std::optional(Match{std::move(id), *current});
}

Result<bool> TableParts::is_in_later_fragment(std::string_view id, Position stamp) const {
  // A fold is older than all other parts, and has each row once (T15).
  for (const table::PinnedFragment* const pinned : unfolded_) {
    if (pinned->position <= stamp || !pinned->pin->may_have(id)) continue;
    BRAID_ASSIGN(const auto rows, image_->open(*pinned));
    BRAID_ASSIGN(const auto place, rows->find(id));
    if (!place) continue;
    BRAID_ASSIGN(const auto other_stamp, rows->stamp(*place));
    if (other_stamp.value_or(pinned->position) > stamp) return true;
  }
  return false;
}

Result<EntrySources> open_sources(IndexRead& read, const KeyRange& range, bool reads_all) {
  const std::vector<const table::PinnedFragment*>& fragments = read.parts.fragments();
  std::shared_ptr<const IndexStore::TableFiles> stored;
  std::optional<std::uint64_t> hash;
  if (read.definition.has_files() && fragments.size() > kSearchedFragmentsMax) {
    const auto is_wanted = [&read](const auto& pinned) { return may_have_label(read, pinned); };
    BRAID_ASSIGN(stored, read.store.stored(fragments, read.definition.id, read.label, is_wanted));
    if (read.is_exact && range.begin.size() < table::kIndexKeyBytesMax)
      hash = IndexSummary::hash_of(range.begin);
  }
  EntrySources sources(stored != nullptr ? stored->files.size() : fragments.size());
  BRAID_TRY(env::read_together(sources.size(), [&](std::size_t i) -> Status {
    const IndexStore::TableFiles::File* const known = stored ? &stored->files[i] : nullptr;
    if (known != nullptr && known->file && !known->file->may_have(range.begin, range.end, hash))
      return Unit{};
    auto source =
        std::make_unique<FragmentEntries>(read, *fragments[known != nullptr ? known->fragment : i]);
    BRAID_TRY(source->seek(range));
    if (source->is_empty()) return Unit{};
    if (reads_all) BRAID_TRY(source->prepare());
    sources[i] = std::move(source);
    return Unit{};
  }));
  std::erase(sources, nullptr);
  for (const LogWindow& window : read.parts.unflushed())
    BRAID_TRY(open_unflushed(read, window, range, sources));
  return sources;
}

Result<bool> has_live_entry(IndexRead& read, const KeyRange& range) {
  const std::vector<const table::PinnedFragment*>& fragments = read.parts.fragments();
  EntrySources sources(fragments.size());
  std::atomic<bool> has_entries = false;
  BRAID_TRY(env::read_together(fragments.size(), [&](std::size_t i) -> Status {
    if (has_entries) return Unit{};
    BRAID_ASSIGN(const bool is_wanted, may_have_label(read, *fragments[i]));
    if (!is_wanted) return Unit{};
    auto source = std::make_unique<FragmentEntries>(read, *fragments[i]);
    BRAID_TRY(source->seek(range));
    if (source->is_empty()) return Unit{};
    has_entries = true;
    sources[i] = std::move(source);
    return Unit{};
  }));
  std::erase(sources, nullptr);
  BRAID_ASSIGN(const bool is_found, has_live_row(std::move(sources), kFirstSourceEntriesMax));
  if (is_found) return true;
  BRAID_ASSIGN(sources, open_sources(read, range));
  return has_live_row(std::move(sources));
}

}  // namespace braid::index
