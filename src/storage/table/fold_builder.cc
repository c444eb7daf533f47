// SPDX-License-Identifier: Apache-2.0
#include "storage/table/fold_builder.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/budget/budget.h"
#include "base/env/real.h"
#include "base/util/assert.h"
#include "base/util/merge_heap.h"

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
      BRAID_ASSIGN(row.values.emplace_back(), fragment.value(place, property));
    }
    sum += weight_of(row);
  }
  return sum / kSamples;
}

/// The rows of a table, several versions of some.
struct Source {
  PinnedFragment pinned;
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
  bool is_small = false;
  bool was_searched = false;

  std::uint64_t live_rows() const {
    return pinned.pin->summary.rows - (deletes == nullptr ? 0 : deletes->count());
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

void choose_rewritten(std::vector<Source>& sources, bool has_deltas, const FoldOptions& options) {
  const bool many_small = has_many_small(sources, options);
  for (Source& source : sources) {
    const bool is_sparse =
        source.live_rows() * 100 < source.pinned.pin->summary.rows * options.live_percent_min;
    source.is_rewritten = options.compact_all || (is_sparse && !source.is_inherited) ||
                          (many_small && source.is_small);
  }
  // One fragment alone with all of its rows is as compact as it gets.
  if (sources.size() == 1 && sources.front().deletes == nullptr && !has_deltas) {
    sources.front().is_rewritten = false;
  }
  for (Source& source : sources) {
    if (std::ranges::count(options.rewritten, source.pinned.pin->object) > 0)
      source.is_rewritten = true;
  }
}

// The first flush after a large load must not read that load. The fragments of one record have each
// id once, so only their ids that occur elsewhere need a decision.
void choose_probed(std::vector<Source>& sources, std::uint64_t delta_rows) {
  constexpr std::uint64_t kRowsPerProbe = 8;
  if (sources.empty() || std::ranges::any_of(sources, &Source::is_folded)) return;
  const Position largest =
      std::ranges::max_element(sources, {}, &Source::live_rows)->pinned.position;
  const auto can_probe = [largest](const Source& source) {
    return source.pinned.position == largest && !source.is_rewritten && source.deletes == nullptr &&
           !source.fragment->has_removed();
  };
  std::uint64_t probes = delta_rows;
  std::uint64_t rows = 0;
  for (const Source& source : sources) (can_probe(source) ? rows : probes) += source.live_rows();
  if (probes * kRowsPerProbe > rows) return;
  for (Source& source : sources) source.is_probed = can_probe(source);
}

/// Writes rows into fragments of limited size.
class RowsOut {
 public:
  RowsOut(FoldSink& sink, std::shared_ptr<const schema::RecordType> type, bool is_edge,
          const FoldOptions& options)
      : sink_(sink), type_(std::move(type)), is_edge_(is_edge), options_(options) {}

  Status append(RowImage row, Position stamp) {
    if (target_ == nullptr) {
      BRAID_ASSIGN(target_, sink_.begin_fragment(type_, is_edge_, {.with_stamps = true}));
    }
    weight_ += weight_of(row);
    BRAID_TRY(target_->append({std::move(row), {}, stamp, false}));
    const bool is_full = ++rows_ >= options_.fragment_rows_max || weight_ >= weight_max_;
    return is_full ? end_fragment() : Status(Unit{});
  }
  Result<std::vector<Pin>> finish() && {
    if (target_ != nullptr) BRAID_TRY(end_fragment());
    return std::move(pins_);
  }

 private:
  Status end_fragment() {
    BRAID_ASSIGN(Pin pin, target_->finish());
    pins_.push_back(std::move(pin));
    target_ = nullptr;
    rows_ = weight_ = 0;
    return Unit{};
  }

  FoldSink& sink_;
  const std::shared_ptr<const schema::RecordType> type_;
  const bool is_edge_;
  const FoldOptions& options_;
  std::unique_ptr<FragmentTarget> target_;
  std::uint64_t rows_ = 0;
  std::uint64_t weight_ = 0;
  const std::uint64_t weight_max_ = fragment_weight_max();
  std::vector<Pin> pins_;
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
        is_edge_(image.schema().edge_type(table) != nullptr) {}

  Result<std::optional<Fold>> build() {
    BRAID_ASSIGN(deltas_, image_.uncached().delta_versions(table_));
    BRAID_TRY(collect_sources());
    BRAID_TRY(choose_small());
    choose_rewritten(sources_, !deltas_.empty(), options_);
    if (!is_worth_it()) return std::optional<Fold>();
    choose_probed(sources_, deltas_.size());
    BRAID_ASSERT(type_ != nullptr);
    RowsOut out(sink_, type_, is_edge_, options_);
    BRAID_TRY(merge(out));
    BRAID_ASSIGN(std::vector<Pin> pins, std::move(out).finish());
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
    const auto add = [&](std::span<const PinnedFragment> layer, bool is_folded) -> Status {
      for (const PinnedFragment& pinned : layer) {
        BRAID_ASSIGN(auto fragment, image_.open(pinned));
        BRAID_ASSIGN(auto deletes, image_.deletes_of(pinned));
        sources_.push_back(
            {pinned, std::move(fragment), std::move(deletes), is_folded, false, false, {}});
      }
      return Unit{};
    };
    BRAID_TRY(image_.for_each_step(
        table_, [&](const LineageStep&, std::size_t, const LayersAt& layers) -> Status {
          BRAID_TRY(add(layers.pinned, false));
          return layers.fold == nullptr ? Status(Unit{}) : add(layers.fold->fragments, true);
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
    return Unit{};
  }

  Status prepare_search(Source& source) const {
    return std::exchange(source.was_searched, true) ? Status(Unit{}) : reopen(source);
  }

  Status choose_small() {
    for (Source& source : sources_) {
      source.is_inherited =
          image_.lineage_.size() > 1 && source.pinned.position <= image_.lineage_[1].up_to;
      source.is_small = !source.is_inherited && source.live_rows() < options_.small_rows;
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

  bool is_worth_it() const {
    const auto changes = [](const Source& source) {
      return source.is_rewritten || !source.is_folded;
    };
    return !deltas_.empty() || std::any_of(sources_.begin(), sources_.end(), changes);
  }

  // Row by row, ascending by id, all versions that this pass meets of one id together.
  Status merge(RowsOut& out) {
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
      BRAID_TRY(settle(id, newest_delta, out));
    }
    return Unit{};
  }

  Status open_cursors() {
    for (Source& source : sources_) {
      if (source.is_probed) probed_.push_back(&source);
      if (source.is_probed || (source.is_folded && !source.is_rewritten)) continue;
      // Damage must not pass for what was committed.
      if (source.is_rewritten) {
        BRAID_TRY(image_.pinned_.source->check_whole(*source.pinned.pin));
      }
      BRAID_TRY(reopen(source));
      auto cursor = std::make_unique<Cursor>(Cursor{&source, FragmentCursor(source.fragment)});
      BRAID_TRY(cursor->rows.seek(""));
      if (cursor->rows.valid()) heap_.push(std::move(cursor));
    }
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
    BRAID_ASSIGN(FragmentRow row, fragment.read(place));
    versions.row = std::make_unique<FragmentRow>(std::move(row));
    return Unit{};
  }

  Status take_fragment_rows(const std::string& id, Versions& versions) {
    for (Source* const source : probed_) {
      if (!source->pinned.pin->may_have(id)) continue;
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
      if (!cursor.rows.valid()) cursor.source->fragment = nullptr;
      heap_.update_front(cursor.rows.valid());
    }
    return Unit{};
  }

  // The newest version of the row stays or is written, all others die.
  Status settle(const std::string& id, const Image::Version* delta, RowsOut& out) {
    Versions versions;
    versions.may_replace = delta != nullptr;
    if (delta != nullptr) versions.newest = delta->stamp;
    BRAID_TRY(take_fragment_rows(id, versions));
    for (const Candidate& candidate : versions.candidates) {
      const bool counts = candidate.stamp == versions.newest && !versions.is_removed;
      if (!counts) candidate.source->bury(candidate.ordinal);  // T15
    }
    if (versions.may_replace) BRAID_TRY(bury_folded(id, versions.newest));
    if (versions.row != nullptr) return out.append(std::move(versions.row->row), versions.newest);
    if (delta == nullptr || delta->stamp != versions.newest || !delta->place) return Unit{};
    BRAID_ASSIGN(StoredRow stored, image_.read(table_, {delta->stamp, *delta->place}));
    if (stored.row.id != id) {
      return Error(ErrorCode::corrupt, "the state names a row that the log does not hold")
          .with("id", id)
          .with("position", delta->stamp.value);
    }
    return out.append(std::move(stored.row), versions.newest);
  }

  // What an earlier fold has of the row is older than anything met here.
  Status bury_folded(const std::string& id, Position newest) {
    for (Source& source : sources_) {
      if (!source.is_folded || source.is_rewritten || !source.pinned.pin->may_have(id)) continue;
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
  std::vector<Source*> probed_;
  base::MergeHeap<Cursor> heap_;
};

Result<std::optional<Fold>> build_fold(const Image& image, TableId table,
                                       const FoldOptions& options, FoldSink& sink) {
  return FoldBuilder(image, table, options, sink).build();
}

}  // namespace braid::table
