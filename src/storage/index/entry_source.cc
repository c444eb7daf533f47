// SPDX-License-Identifier: Apache-2.0
#include "storage/index/entry_source.h"

#include <algorithm>
#include <string>
#include <utility>

#include "storage/index/index_store.h"
#include "storage/state/keys.h"

namespace braid::index {
namespace {

// After this many rows, one seek to find out whether a window has any rows pays off.
constexpr std::uint64_t kRowsBeforeWindowCheck = 16;
// The state store cannot count a range. An estimate reads a sample, and scales it if there is more.
constexpr std::uint64_t kSampleEntries = 64;
constexpr std::uint64_t kSampleFactor = 16;

class UnflushedSource final : public EntrySource {
 public:
  UnflushedSource(const IndexRead& read, StateEntries entries)
      : read_(read), entries_(std::move(entries)) {}

  Result<bool> advance() override {
    BRAID_ASSIGN(entry_, entries_.next());
    return entry_ != nullptr;
  }
  std::string_view key() const override { return entry_->key; }

  Result<std::optional<Match>> live_row() override {
    if (entry_->position == Position{}) return std::optional<Match>();
    BRAID_ASSIGN(auto pointer, read_.image.find(read_.type.id, entry_->id));
    if (!pointer || pointer->stamp != entry_->position) return std::optional<Match>();  // I8
    return std::optional(Match{entry_->id, *std::move(pointer)});
  }

  Result<std::uint64_t> estimate() override {
    std::uint64_t rows = 0;
    for (std::uint64_t i = 0; i < kSampleEntries; ++i) {
      BRAID_ASSIGN(const bool has_entry, advance());
      if (!has_entry) return rows;
      if (entry_->position != Position{}) ++rows;
    }
    return rows * kSampleFactor;
  }

 private:
  const IndexRead& read_;
  StateEntries entries_;
  const StateEntries::Entry* entry_ = nullptr;
};

// Reads a range of ranks: of an index file, or of the rows themselves if the id is the key.
class FragmentEntries final : public EntrySource {
 public:
  FragmentEntries(IndexRead& read, const table::PinnedFragment& pinned,
                  std::shared_ptr<const table::Fragment> rows)
      : read_(read), pinned_(pinned), rows_(std::move(rows)) {}

  Status seek(const KeyRange& range) {
    if (!read_.definition.has_files()) {
      BRAID_ASSIGN(begin_, rank_of_id(range.begin));
      BRAID_ASSIGN(end_, rank_of_id(range.end));
      end_ = std::max(begin_, end_);
      return Unit{};
    }
    BRAID_ASSIGN(file_, read_.store.file(target(), range));
    return with_repair([&]() -> Status {
      BRAID_ASSIGN(begin_, file_->rank(range.begin));
      BRAID_ASSIGN(end_, file_->rank(range.end, begin_));
      return Unit{};
    });
  }

  Result<bool> advance() override {
    if (begin_ == end_) return false;
    const std::uint64_t rank = read_.descending ? --end_ : begin_++;
    if (!file_) {
      ordinal_ = static_cast<std::uint32_t>(rank);
      BRAID_ASSIGN(const table::FragmentPlace place, rows_->place_of(ordinal_));
      BRAID_ASSIGN(id_, rows_->id_at(place));
      key_ = id_;
      return true;
    }
    if (block_number_ != rank / kBlockEntries) {
      BRAID_TRY(with_repair([&] { return file_->read(rank / kBlockEntries, block_); }));
      block_number_ = rank / kBlockEntries;
    }
    key_ = block_.key(rank % kBlockEntries);
    ordinal_ = block_.ordinal(rank % kBlockEntries);
    return true;
  }
  std::string_view key() const override { return key_; }

  Result<std::optional<Match>> live_row() override {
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
    if (is_replaced) return std::optional<Match>();  // I8
    return std::optional(Match{std::move(id), {stamp, table::FragmentPointer{rows_, place}}});
  }

  Result<std::uint64_t> estimate() override { return end_ - begin_; }

 private:
  FragmentIndex target() const { return {*pinned_.pin, *rows_, read_.type, read_.definition}; }

  template <class Read>
  Status with_repair(const Read& read_file) {
    Status status = read_file();
    if (status) return status;
    const std::uint64_t entries = file_->entries();
    BRAID_ASSIGN(file_, read_.store.repair(target()));
    if (file_->entries() != entries) return status;  // the ranks would be meaningless
    return read_file();
  }

  Result<std::uint64_t> rank_of_id(std::string_view id) const {
    const table::FragmentSummary& summary = pinned_.pin->summary;
    if (id <= summary.first_id) return std::uint64_t{0};
    if (id > summary.last_id) return summary.rows;
    table::FragmentCursor cursor(rows_);
    BRAID_TRY(cursor.seek(id));
    return std::uint64_t{cursor.ordinal()};
  }

  IndexRead& read_;
  const table::PinnedFragment& pinned_;
  const std::shared_ptr<const table::Fragment> rows_;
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
  const auto is_same = [&](const table::IndexDefinition& other) {
    return other.id == read.definition.id && other.is_in_state();
  };
  for (const table::SchemaVersion* version = read.image.schema_version();
       version != nullptr && version->previous != nullptr; version = version->previous.get()) {
    const auto* const earlier = table::type_of(version->previous->catalog->schema(), read.type.id);
    if (earlier == nullptr) break;
    const std::vector<table::IndexDefinition> indexes = table::indexes_of(*earlier);
    if (std::none_of(indexes.begin(), indexes.end(), is_same))
      return Position{version->position.value - 1};
  }
  return {};
}

Status open_unflushed(const IndexRead& read, const LogWindow& window, const KeyRange& range,
                      EntrySources& sources) {
  const auto add = [&](const state::StateView& view, const std::string& prefix,
                       const LogWindow& part) {
    sources.push_back(std::make_unique<UnflushedSource>(
        read, StateEntries(view, prefix, part, range, read.descending)));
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

}  // namespace

Result<TableParts> TableParts::of(const table::Image& image, TableId table) {
  TableParts parts(image, table);
  const auto add = [&](const table::LineageStep& step, std::size_t,
                       const table::LayersAt& layers) -> Status {
    const LogWindow window{step.branch, layers.folded_up_to, step.up_to};
    if (!window.is_empty()) parts.unflushed_.push_back(window);
    for (const auto& pinned : layers.pinned) parts.fragments_.push_back({&pinned, false});
    if (layers.fold == nullptr) return Unit{};
    for (const auto& pinned : layers.fold->fragments) parts.fragments_.push_back({&pinned, true});
    return Unit{};
  };
  BRAID_TRY(image.for_each_step(table, add));
  return parts;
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
  for (const Part& part : fragments_) {
    // A fold is older than all other parts, and has each row once (T15).
    if (part.is_in_fold || part.pinned->position <= stamp || !part.pinned->pin->may_have(id))
      continue;
    BRAID_ASSIGN(const auto rows, image_->open(*part.pinned));
    BRAID_ASSIGN(const auto place, rows->find(id));
    if (!place) continue;
    BRAID_ASSIGN(const auto other_stamp, rows->stamp(*place));
    if (other_stamp.value_or(part.pinned->position) > stamp) return true;
  }
  return false;
}

Result<EntrySources> open_sources(IndexRead& read, const KeyRange& range) {
  EntrySources sources;
  for (const TableParts::Part& part : read.parts.fragments()) {
    BRAID_ASSIGN(auto rows, read.image.open(*part.pinned));
    auto source = std::make_unique<FragmentEntries>(read, *part.pinned, std::move(rows));
    BRAID_TRY(source->seek(range));
    sources.push_back(std::move(source));
  }
  for (const LogWindow& window : read.parts.unflushed())
    BRAID_TRY(open_unflushed(read, window, range, sources));
  return sources;
}

}  // namespace braid::index
