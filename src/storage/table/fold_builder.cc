// SPDX-License-Identifier: Apache-2.0
#include "storage/table/fold_builder.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "base/budget/budget.h"
#include "base/env/real.h"
#include "base/util/assert.h"
#include "base/util/merge_heap.h"
#include "storage/table/piece_writer.h"

namespace braid::table {
namespace {

constexpr std::uint64_t kRowsBetween = 4'096;
/// A fragment that is searched often decodes its ids and keeps them until it is closed.
constexpr std::uint64_t kRowsBetweenReopening = 4 * kRowsBetween;
constexpr std::uint64_t kSmallWeightMax = std::uint64_t{64} << 20U;

/// The indexes of a fragment are built in memory. The *weight* of a row estimates its part of that.
std::uint64_t weight_of(const RowImage& row) {
  std::uint64_t bytes = 64 + row.id.size() + row.src.size() + row.dst.size();
  for (const Value& value : row.values)
    bytes += value.as<Blob>() == nullptr ? base::memory_of(value) : 0;
  return bytes;
}

std::uint64_t fragment_weight_max() { return env::memory_bytes() / 3; }

/// From a sample of the rows.
Result<std::uint64_t> mean_weight(const Fragment& fragment, const schema::RecordType& type) {
  constexpr std::uint64_t kSamples = 8;
  std::uint64_t sum = 0;
  for (std::uint64_t i = 0; i < kSamples; ++i) {
    BRAID_ASSIGN(const FragmentPlace place,
                 fragment.place_of(static_cast<std::uint32_t>(fragment.rows() * i / kSamples)));
    RowImage row;
    BRAID_ASSIGN(row.id, fragment.id_at(place));
    for (std::size_t property = 0; property < type.properties.size(); ++property) {
      if (fragment.chunks_of(place, property) != nullptr) continue;
      BRAID_ASSIGN(row.values.emplace_back(),
                   fragment.value(place, property, Reading::kReferences));
    }
    sum += weight_of(row);
  }
  return sum / kSamples;
}

/// The rows of a table, several versions of some.
struct Source {
  PinnedFragment pinned;
  /// Both are null until the fragment is read.
  std::shared_ptr<const Fragment> fragment;
  std::shared_ptr<const DeletionVector> deletes;
  /// Of an earlier fold: no row of it replaces another.
  bool is_folded = false;
  bool is_rewritten = false;
  /// Not scanned: the ids of the other sources are looked up in it.
  bool is_probed = false;
  /// Rows that do not count any more, found by this fold; empty if there are none.
  std::vector<bool> dead;
  /// Written by an ancestor, which goes on using it.
  bool is_inherited = false;
  /// Less than half a piece.
  bool is_small = false;
  /// A full piece that is merged with others, because too many of them overlap.
  bool is_scattered = false;
  /// Where its rows go if they are not mixed with those of other sources.
  PieceWriter* own_pieces = nullptr;
  bool was_searched = false;

  std::uint64_t live_rows() const {
    return pinned.pin->summary.rows - (pinned.deletes == nullptr ? 0 : pinned.deletes->rows);
  }
  void bury(std::uint32_t ordinal) {
    dead.resize(pinned.pin->summary.rows);
    dead[ordinal] = true;
  }
};

bool has_many_small(const std::vector<Source>& sources, const FoldOptions& options) {
  return std::cmp_greater(std::ranges::count_if(sources, &Source::is_small),
                          options.small_fragments_max);
}

// Rows that arrive in no order give pieces that each span the whole table, and a lookup asks them
// all. The pieces are divided into runs with disjoint ranges. The first run has the most pieces and
// stays. The other runs are merged if they are small and many.
void choose_scattered(std::vector<Source>& sources, const FoldOptions& options) {
  struct Run {
    std::vector<Source*> pieces;
    std::uint64_t rows = 0;
    std::uint64_t bytes = 0;
  };
  std::vector<Source*> pieces;
  for (Source& source : sources) {
    if (!source.is_small && !source.is_inherited) pieces.push_back(&source);
  }
  const auto last_id = [](const Source* piece) -> std::string_view {
    return piece->pinned.pin->summary.last_id;
  };
  std::ranges::stable_sort(pieces, {}, last_id);
  std::vector<Run> runs;
  for (Source* const piece : pieces) {
    const auto found = std::ranges::find_if(runs, [&](const Run& run) {
      return last_id(run.pieces.back()) < piece->pinned.pin->summary.first_id;
    });
    Run& run = found == runs.end() ? runs.emplace_back() : *found;
    run.pieces.push_back(piece);
    run.rows += piece->live_rows();
    run.bytes += live_bytes(piece->pinned);
  }
  std::vector<Source*> chosen;
  std::vector<PinnedFragment> ranges;
  for (std::size_t i = 1; i < runs.size(); ++i) {
    if (runs[i].rows >= options.small_rows || runs[i].bytes >= kSmallWeightMax / 2) continue;
    for (Source* const piece : runs[i].pieces) {
      chosen.push_back(piece);
      ranges.push_back(piece->pinned);
    }
  }
  if (overlap_of(ranges) <= std::max<std::size_t>(options.small_fragments_max, 1)) return;
  for (Source* const piece : chosen) piece->is_scattered = true;
}

/// The sources that are searched for ascending ids, by their ranges.
class SourcesInRange {
 public:
  void add(Source& source) { ahead_.push_back(&source); }
  /// Call it once, after the last add().
  void sort() {
    std::ranges::stable_sort(ahead_, std::greater<>(), [](const Source* source) {
      return std::string_view(source->pinned.pin->summary.first_id);
    });
  }
  /// Those that may have the id. It closes those that the ids have passed.
  const std::vector<Source*>& at(std::string_view id) {
    for (; !ahead_.empty() && ahead_.back()->pinned.pin->summary.first_id <= id; ahead_.pop_back())
      current_.push_back(ahead_.back());
    std::erase_if(current_, [id](Source* source) {
      if (id <= source->pinned.pin->summary.last_id) return false;
      source->fragment = nullptr;
      return true;
    });
    return current_;
  }

 private:
  std::vector<Source*> ahead_;
  std::vector<Source*> current_;
};

}  // namespace

class FoldBuilder {
 public:
  FoldBuilder(const Image& image, TableId table, const FoldOptions& options, FoldSink& sink)
      : image_(image),
        table_(table),
        options_(options),
        sink_(sink),
        type_(image.schema_, type_of(image.schema(), table)),
        is_edge_(image.schema().edge_type(table) != nullptr),
        size_{{is_edge_, type_ != nullptr && type_->is_schemaless}} {}

  Result<std::optional<Fold>> build() {
    BRAID_ASSIGN(deltas_, image_.uncached().delta_versions(table_));
    BRAID_TRY(collect_sources());
    BRAID_TRY(choose_small());
    choose_scattered(sources_, options_);
    BRAID_TRY(choose_rewritten());
    if (!is_worth_it()) return std::optional<Fold>();
    BRAID_TRY(choose_probed());
    BRAID_ASSERT(type_ != nullptr);
    plan_pieces();
    BRAID_TRY(merge());
    std::vector<Pin> pins;
    for (PieceWriter& pieces : outputs_) BRAID_TRY(pieces.finish(pins));
    return make_fold(std::move(pins));
  }

 private:
  struct Cursor {
    Source* source;
    FragmentCursor rows;
    bool is_after(const Cursor& other) const { return rows.id() > other.rows.id(); }
    bool is_live() const {
      return source->deletes == nullptr || !source->deletes->contains(rows.ordinal());
    }
  };

  Status collect_sources() {
    const auto add = [&](std::span<const PinnedFragment> layer, bool is_folded) {
      for (const PinnedFragment& pinned : layer)
        sources_.push_back({pinned, nullptr, nullptr, is_folded, false, false, {}});
      table_bytes_ += bytes_of(layer);
    };
    BRAID_TRY(image_.for_each_step(
        table_, [&](const LineageStep&, std::size_t, const LayersAt& layers) -> Status {
          add(layers.pinned, false);
          if (layers.fold != nullptr) add(layers.fold->fragments, true);
          return Unit{};
        }));
    std::stable_sort(sources_.begin(), sources_.end(), [](const Source& a, const Source& b) {
      return a.pinned.position < b.pinned.position;
    });
    return Unit{};
  }

  /// What a private copy decodes is freed with it.
  Status reopen(Source& source) const {
    BRAID_ASSIGN(source.fragment,
                 image_.pinned_.source->uncached_fragment(*source.pinned.pin, type_, is_edge_));
    if (source.deletes != nullptr) return Unit{};
    BRAID_ASSIGN(source.deletes, image_.deletes_of(source.pinned));
    return Unit{};
  }

  Status prepare_search(Source& source) const {
    return std::exchange(source.was_searched, true) ? Status(Unit{}) : reopen(source);
  }

  /// Whether the table has far more fragments than its size calls for, as after many small loads.
  bool is_crowded() const {
    return sources_.size() / 2 >
           piece_count(table_bytes_, size_.kind) + FoldOptions().small_fragments_max;
  }

  Status choose_small() {
    // The first pieces of a large table are as small as those of a small one.
    const std::uint64_t small_bytes = piece_bytes(is_crowded() ? table_bytes_ : 0, size_.kind) / 2;
    for (Source& source : sources_) {
      source.is_inherited =
          image_.lineage_.size() > 1 && source.pinned.position <= image_.lineage_[1].up_to;
      source.is_small = !source.is_inherited && source.live_rows() < options_.small_rows &&
                        live_bytes(source.pinned) < small_bytes;
    }
    if (!has_many_small(sources_, options_)) return Unit{};
    // A fragment that is full of wide rows must not be rewritten by every fold.
    const std::uint64_t weight_max = std::min(kSmallWeightMax, fragment_weight_max() / 4);
    for (Source& source : sources_) {
      source.is_small = source.is_small && source.pinned.pin->size_bytes < weight_max;
      if (!source.is_small) continue;
      Source sampled = source;
      BRAID_TRY(reopen(sampled));
      BRAID_ASSIGN(const std::uint64_t weight, mean_weight(*sampled.fragment, *type_));
      source.is_small = weight * source.live_rows() < weight_max;
    }
    return Unit{};
  }

  bool is_half_piece(const Source& source) const {
    return live_bytes(source.pinned) >= piece_bytes(0, size_.kind) / 2;
  }

  bool is_split(const Source& source) const {
    return source.live_rows() > 1 &&
           is_oversized(live_bytes(source.pinned), table_bytes_, size_.kind);
  }

  /// Whether writing everything again would give about the same pieces.
  bool is_compact() const {
    std::vector<PinnedFragment> ranges;
    std::size_t short_pieces = 0;
    for (const Source& source : sources_) {
      if (source.pinned.deletes != nullptr || is_split(source)) return false;
      ranges.push_back(source.pinned);
      if (!is_half_piece(source)) ++short_pieces;
    }
    return deltas_.empty() && short_pieces <= 1 && overlap_of(ranges) <= 1 && !is_crowded();
  }

  /// Whether a release before format 14 has written it, and a new one would have member columns.
  Result<bool> has_whole_documents(const Source& source) const {
    if (!type_->is_schemaless) return false;
    BRAID_ASSIGN(const auto fragment, image_.open(source.pinned));
    return fragment->is_packed() && !fragment->is_shredded();
  }

  Status choose_rewritten() {
    const bool many_small = has_many_small(sources_, options_);
    bool is_settled = is_compact();
    for (std::size_t i = 0; options_.compact_all && is_settled && i < sources_.size(); ++i) {
      BRAID_ASSIGN(const bool is_outdated, has_whole_documents(sources_[i]));
      is_settled = !is_outdated;
    }
    for (Source& source : sources_) {
      const Pin& pin = *source.pinned.pin;
      const bool is_sparse =
          source.live_rows() * 100 < pin.summary.rows * options_.live_percent_min;
      const bool is_merged = !is_settled && (options_.compact_all || source.is_scattered ||
                                             (many_small && source.is_small));
      source.is_rewritten = is_merged || (is_sparse && !source.is_inherited) ||
                            std::ranges::count(options_.rewritten, pin.object) > 0;
      // Mixed with distant rows, a piece would overlap all pieces in between.
      if (source.is_rewritten && !is_merged && is_half_piece(source)) alone_.push_back(&source);
    }
    return Unit{};
  }

  // The first flush after a large load must not read that load. The fragments of one record have
  // each id once, so only their ids that occur elsewhere need a decision.
  Status choose_probed() {
    constexpr std::uint64_t kRowsPerProbe = 8;
    if (sources_.empty() || std::ranges::any_of(sources_, &Source::is_folded)) return Unit{};
    std::map<Position, std::uint64_t> rows_of_record;
    for (const Source& source : sources_)
      rows_of_record[source.pinned.position] += source.live_rows();
    const Position largest = std::ranges::max_element(rows_of_record, {}, [](const auto& rows) {
                               return rows.second;
                             })->first;
    // A row that the oldest record removes has a delta row too, so a probe finds it.
    const bool is_oldest = largest == sources_.front().pinned.position;
    std::uint64_t probes = deltas_.size();
    std::uint64_t rows = 0;
    for (Source& source : sources_) {
      source.is_probed = source.pinned.position == largest && !source.is_rewritten &&
                         source.pinned.deletes == nullptr;
      if (source.is_probed && !is_oldest) {
        BRAID_ASSIGN(const auto fragment, image_.open(source.pinned));
        source.is_probed = !fragment->has_removed();
      }
      (source.is_probed ? rows : probes) += source.live_rows();
    }
    if (probes * kRowsPerProbe <= rows) return Unit{};
    for (Source& source : sources_) source.is_probed = false;
    return Unit{};
  }

  PieceWriter& add_output(TableSize* size, std::uint64_t rows_expected) {
    const auto begin = [this](const FragmentOptions& format) {
      return sink_.begin_fragment(type_, is_edge_, format);
    };
    return outputs_.emplace_back(
        begin, PieceWriter::Limits{size, options_.fragment_rows_max, weight_max_, rows_expected});
  }

  void plan_pieces() {
    std::uint64_t mixed_rows = deltas_.size();
    for (const Source& source : sources_) {
      if (source.is_rewritten) {
        mixed_rows += source.live_rows();
      } else {
        size_.bytes += source.pinned.pin->size_bytes;
      }
    }
    for (const Source* const source : alone_) mixed_rows -= source->live_rows();
    add_output(&size_, mixed_rows);
    for (Source* const source : alone_)
      source->own_pieces = &add_output(is_split(*source) ? &size_ : nullptr, source->live_rows());
  }

  /// `source` is null for a delta row.
  Status write_row(RowImage row, Position stamp, const Source* source) {
    const std::uint64_t weight = weight_of(row);
    if (weight_written_ >= weight_max_ || rows_written_ >= options_.fragment_rows_max) {
      weight_written_ = rows_written_ = 0;
      BRAID_TRY(sink_.go_on_compacting());
    }
    weight_written_ += weight;
    ++rows_written_;
    const bool is_alone = source != nullptr && source->own_pieces != nullptr;
    PieceWriter& pieces = is_alone ? *source->own_pieces : outputs_.front();
    BRAID_ASSIGN(FragmentTarget* const piece, pieces.next_row(format_, weight));
    return piece->append({std::move(row), {}, stamp, false});
  }

  bool is_worth_it() const {
    const auto changes = [](const Source& source) {
      return source.is_rewritten || !source.is_folded;
    };
    return !deltas_.empty() || std::any_of(sources_.begin(), sources_.end(), changes);
  }

  // Row by row, ascending by id, all versions that this pass meets of one id together.
  Status merge() {
    BRAID_TRY(open_cursors());
    auto delta = deltas_.begin();
    for (std::uint64_t count = 0; delta != deltas_.end() || !heap_.empty(); ++count) {
      if (count % kRowsBetween == 0) BRAID_TRY(sink_.go_on());
      if (count % kRowsBetweenReopening == 0) {
        for (Source& source : sources_) {
          if (std::exchange(source.was_searched, false)) source.fragment = nullptr;
        }
      }
      const bool is_delta =
          delta != deltas_.end() && (heap_.empty() || delta->first <= heap_.front()->rows.id());
      const std::string id(is_delta ? std::string_view(delta->first) : heap_.front()->rows.id());
      const Image::Version* newest_delta = nullptr;
      if (delta != deltas_.end() && delta->first == id) newest_delta = &(delta++)->second;
      BRAID_TRY(settle(id, newest_delta));
      for (; !ended_.empty(); ended_.pop_back()) BRAID_TRY(ended_.back()->flush());
    }
    return Unit{};
  }

  Status open_cursors() {
    for (Source& source : sources_) {
      if (source.is_probed || (source.is_folded && !source.is_rewritten)) {
        (source.is_probed ? probed_ : folded_).add(source);
        continue;
      }
      // Damage must not pass for what was committed.
      if (source.is_rewritten) {
        BRAID_TRY(image_.pinned_.source->check_whole(*source.pinned.pin));
      }
      BRAID_TRY(reopen(source));
      auto cursor = std::make_unique<Cursor>(Cursor{&source, FragmentCursor(source.fragment)});
      BRAID_TRY(cursor->rows.seek(""));
      if (cursor->rows.valid()) heap_.push(std::move(cursor));
    }
    probed_.sort();
    folded_.sort();
    return Unit{};
  }

  struct Candidate {
    Source* source = nullptr;
    std::uint32_t ordinal = 0;
    Position stamp;
  };
  /// All that this pass meets of one row.
  struct Versions {
    Position newest;
    bool may_replace = false;
    /// The newest that a fragment has says that the row is gone.
    bool is_removed = false;
    std::vector<Candidate> candidates;
    /// The newest, if it stands in a fragment that is written again.
    std::unique_ptr<FragmentRow> row;
    const Source* row_source = nullptr;
  };

  static Status take_row(Source& source, FragmentPlace place, Versions& versions) {
    const Fragment& fragment = *source.fragment;
    BRAID_ASSIGN(const auto own_stamp, fragment.stamp(place));
    BRAID_ASSIGN(const Position previous, fragment.previous(place));
    BRAID_ASSIGN(const std::uint32_t ordinal, fragment.ordinal_of(place));
    const Position stamp = own_stamp.value_or(source.pinned.position);
    versions.may_replace = versions.may_replace || previous != Position{};
    versions.candidates.push_back({&source, ordinal, stamp});
    if (stamp <= versions.newest) return Unit{};
    versions.newest = stamp;
    versions.row.reset();
    BRAID_ASSIGN(versions.is_removed, fragment.is_removed(place));
    if (!source.is_rewritten || versions.is_removed) return Unit{};
    BRAID_ASSIGN(FragmentRow row, fragment.read(place, Reading::kReferences));
    versions.row = std::make_unique<FragmentRow>(std::move(row));
    versions.row_source = &source;
    return Unit{};
  }

  Status take_fragment_rows(const std::string& id, Versions& versions) {
    for (Source* const source : probed_.at(id)) {
      BRAID_TRY(prepare_search(*source));
      BRAID_ASSIGN(const auto place, source->fragment->find(id));
      if (place) BRAID_TRY(take_row(*source, *place, versions));
    }
    while (!heap_.empty() && heap_.front()->rows.id() == id) {
      Cursor& cursor = *heap_.front();
      if (cursor.is_live()) {
        BRAID_TRY(take_row(*cursor.source, cursor.rows.place(), versions));
      }
      BRAID_TRY(cursor.rows.next());
      if (!cursor.rows.valid()) {
        cursor.source->fragment = nullptr;
        if (cursor.source->own_pieces != nullptr) ended_.push_back(cursor.source->own_pieces);
      }
      heap_.update_front(cursor.rows.valid());
    }
    return Unit{};
  }

  // The newest version of the row stays or is written, all others die.
  Status settle(const std::string& id, const Image::Version* delta) {
    Versions versions;
    versions.may_replace = delta != nullptr;
    if (delta != nullptr) versions.newest = delta->stamp;
    BRAID_TRY(take_fragment_rows(id, versions));
    for (const Candidate& candidate : versions.candidates) {
      const bool counts = candidate.stamp == versions.newest && !versions.is_removed;
      if (!counts) candidate.source->bury(candidate.ordinal);  // T15
    }
    if (versions.may_replace) BRAID_TRY(bury_folded(id, versions.newest));
    if (versions.row != nullptr)
      return write_row(std::move(versions.row->row), versions.newest, versions.row_source);
    if (delta == nullptr || delta->stamp != versions.newest || !delta->place) return Unit{};
    BRAID_ASSIGN(StoredRow stored,
                 image_.read(table_, {delta->stamp, *delta->place}, Reading::kReferences));
    if (stored.row.id != id) {
      return Error(ErrorCode::corrupt, "the state names a row that the log does not hold")
          .with("id", id)
          .with("position", delta->stamp.value);
    }
    return write_row(std::move(stored.row), versions.newest, nullptr);
  }

  // What an earlier fold has of the row is older than anything met here.
  Status bury_folded(const std::string& id, Position newest) {
    for (Source* const candidate : folded_.at(id)) {
      Source& source = *candidate;
      BRAID_TRY(prepare_search(source));
      BRAID_ASSIGN(const auto place, source.fragment->find(id));
      if (!place) continue;
      BRAID_ASSIGN(const std::uint32_t ordinal, source.fragment->ordinal_of(*place));
      if (source.deletes != nullptr && source.deletes->contains(ordinal)) continue;
      BRAID_ASSIGN(const auto stamp, source.fragment->stamp(*place));
      if (stamp.value_or(source.pinned.position) >= newest) continue;
      source.bury(ordinal);
    }
    return Unit{};
  }

  Result<std::optional<Fold>> make_fold(std::vector<Pin> pins) {
    Fold fold{table_, image_.branch(), image_.lineage_.front().up_to, {}};
    for (Source& source : sources_) {
      if (source.is_rewritten) continue;
      PinnedFragment kept = source.pinned;
      kept.ordinal = 0;
      if (!source.dead.empty()) {
        if (source.deletes != nullptr) {
          for (const std::uint32_t ordinal : source.deletes->ordinals()) source.bury(ordinal);
        }
        std::vector<std::uint32_t> dead;
        for (std::uint32_t ordinal = 0; ordinal < source.dead.size(); ++ordinal) {
          if (source.dead[ordinal]) dead.push_back(ordinal);
        }
        if (dead.size() == source.dead.size()) continue;  // none is left
        BRAID_ASSIGN(DeletesPin deletes, sink_.put_deletes(*DeletionVector::of(dead)));
        kept.deletes = std::make_shared<const DeletesPin>(std::move(deletes));
      }
      fold.fragments.push_back(std::move(kept));
    }
    for (Pin& pin : pins) {
      fold.fragments.push_back({fold.up_to, std::make_shared<const Pin>(std::move(pin))});
    }
    return std::optional(std::move(fold));
  }

  const Image& image_;
  const TableId table_;
  const FoldOptions& options_;
  FoldSink& sink_;
  const std::shared_ptr<const schema::RecordType> type_;
  const bool is_edge_;
  Image::DeltaVersions deltas_;
  std::vector<Source> sources_;
  std::uint64_t table_bytes_ = 0;
  SourcesInRange probed_;
  /// Those of an earlier fold that stay.
  SourcesInRange folded_;
  /// Those that are written again, each into pieces of its own.
  std::vector<Source*> alone_;
  TableSize size_;
  const FragmentOptions format_{.with_stamps = true};
  const std::uint64_t weight_max_ = fragment_weight_max();
  /// The first one takes the rows of all sources that have none of their own.
  std::deque<PieceWriter> outputs_;
  /// Those whose source has no further row.
  std::vector<PieceWriter*> ended_;
  /// Since the last FoldSink::go_on_compacting().
  std::uint64_t weight_written_ = 0;
  std::uint64_t rows_written_ = 0;
  base::MergeHeap<Cursor> heap_;
};

Result<std::optional<Fold>> build_fold(const Image& image, TableId table,
                                       const FoldOptions& options, FoldSink& sink) {
  return FoldBuilder(image, table, options, sink).build();
}

}  // namespace braid::table
