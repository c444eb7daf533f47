// SPDX-License-Identifier: Apache-2.0
#include "storage/table/image.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/env/read_together.h"
#include "base/util/assert.h"
#include "base/util/merge_heap.h"
#include "storage/state/keys.h"
#include "storage/table/effects.h"
#include "storage/table/written_rows.h"

namespace braid::table {
namespace {

Error lost_row(std::string_view id, Position stamp) {
  return Error(ErrorCode::corrupt, "the state names a row that the log does not hold")
      .with("id", std::string(id))
      .with("position", stamp.value);
}

}  // namespace

Result<std::optional<state::VersionedEntry>> Image::newest(
    const std::function<std::string(BranchIncarnation)>& prefix_on) const {
  for (const LineageStep& step : lineage_) {  // T4: nothing beyond a step's position
    BRAID_ASSIGN(auto entry, state::newest_at(view_, prefix_on(step.branch), step.up_to));
    if (entry) return entry;
  }
  return std::optional<state::VersionedEntry>();
}

Result<std::shared_ptr<const Fragment>> Image::open(const PinnedFragment& pinned) const {
  BRAID_ASSERT(pinned_.source != nullptr);
  const TableId table = pinned.pin->table;
  const schema::RecordType* type = type_of(*schema_, table);
  if (type == nullptr) {
    return Error(ErrorCode::corrupt, "a pin names a table that the schema does not have")
        .with("table", table.value);
  }
  const std::shared_ptr<const schema::RecordType> shared(schema_, type);
  return pinned_.source->fragment(*pinned.pin, shared, schema_->edge_type(table) != nullptr);
}

Result<std::vector<std::shared_ptr<const Fragment>>> Image::open_all(
    std::span<const PinnedFragment> fragments) const {
  std::vector<std::shared_ptr<const Fragment>> opened(fragments.size());
  BRAID_TRY(env::read_together(2 * fragments.size(), [&](std::size_t i) -> Status {
    if (i >= fragments.size()) {
      BRAID_TRY(deletes_of(fragments[i - fragments.size()]));
    } else {
      BRAID_ASSIGN(opened[i], open(fragments[i]));
    }
    return Unit{};
  }));
  for (std::size_t i = 1; i < opened.size(); ++i) opened[i - 1]->precede(*opened[i]);
  return opened;
}

Result<std::shared_ptr<const DeletionVector>> Image::deletes_of(
    const PinnedFragment& pinned) const {
  if (pinned.deletes == nullptr) return std::shared_ptr<const DeletionVector>();
  BRAID_ASSERT(pinned_.source != nullptr);
  return pinned_.source->deletes(pinned);
}

Result<std::optional<Image::Version>> Image::newest_delta(TableId table, const LineageStep& step,
                                                          std::string_view id,
                                                          Position after) const {
  BRAID_ASSIGN(
      const auto entry,
      state::newest_at(view_, state::row_version_prefix(table, step.branch, id), step.up_to));
  if (!entry || entry->position <= after) return std::optional<Version>();
  BRAID_ASSIGN(const auto place, decode_row_value(entry->value));
  Version version{entry->position, {}};
  if (place) version.place = *place;
  return std::optional(std::move(version));
}

Result<std::optional<Image::Version>> Image::find_in(const PinnedFragment& pinned,
                                                     std::string_view id) const {
  if (!pinned.pin->may_have(id)) return std::optional<Version>();
  BRAID_ASSIGN(const auto fragment, open(pinned));
  BRAID_ASSIGN(const auto place, fragment->find(id));
  if (!place) return std::optional<Version>();
  BRAID_ASSIGN(const auto deletes, deletes_of(pinned));
  if (deletes != nullptr) {
    BRAID_ASSIGN(const std::uint32_t ordinal, fragment->ordinal_of(*place));
    if (deletes->contains(ordinal)) return std::optional<Version>();
  }
  BRAID_ASSIGN(const auto stamp, fragment->stamp(*place));
  BRAID_ASSIGN(const bool removed, fragment->is_removed(*place));
  Version version{stamp.value_or(pinned.position), {}};
  if (!removed) version.place = FragmentPointer{fragment, *place};
  return std::optional(std::move(version));
}

Result<std::optional<Image::Version>> Image::newest_pinned(
    std::span<const PinnedFragment> fragments, std::string_view id, Position after) const {
  std::optional<Version> newest;
  for (auto pinned = fragments.rbegin(); pinned != fragments.rend(); ++pinned) {
    // No row is younger than its pin.
    if (pinned->position <= (newest ? newest->stamp : after)) break;
    BRAID_ASSIGN(auto version, find_in(*pinned, id));
    if (version && version->stamp > (newest ? newest->stamp : after)) newest = std::move(version);
  }
  return newest;
}

env::ReadAhead::Reads Image::reads_in(TableId table,
                                      const std::function<Status(const PinnedFragment&)>& read,
                                      std::optional<std::string_view> id) const {
  env::ReadAhead::Reads reads;
  const auto all = fragments(table);
  if (!all) return reads;
  for (const PinnedFragment& pinned : *all) {
    if (!id || pinned.pin->may_have(*id))
      reads.emplace_back([read, pinned] { return read(pinned); });
  }
  if (reads.size() == 1) reads.clear();  // the caller is at it
  return reads;
}

Result<std::optional<RowPointer>> Image::find(TableId table, std::string_view id) const {
  std::optional<Version> found;
  const std::pair wanted(table, id);
  const env::ReadAhead ahead([this, &wanted] {
    return reads_in(
        wanted.first,
        [&](const PinnedFragment& pinned) -> Status {
          BRAID_TRY(find_in(pinned, wanted.second));
          return Unit{};
        },
        wanted.second);
  });
  // What a branch wrote is younger than whatever it was forked from: the nearest step answers.
  BRAID_TRY(for_each_step(
      table, [&](const LineageStep& step, std::size_t, const LayersAt& layers) -> Status {
        if (found) return Unit{};
        BRAID_ASSIGN(found, newest_delta(table, step, id, layers.folded_up_to));
        BRAID_ASSIGN(auto pinned,
                     newest_pinned(layers.pinned, id, found ? found->stamp : Position{}));
        if (pinned) found = std::move(pinned);  // T11
        if (found || layers.fold == nullptr) return Unit{};
        for (const PinnedFragment& fragment : layers.fold->fragments) {
          BRAID_ASSIGN(found, find_in(fragment, id));
          if (found) break;  // T15: in one of them
        }
        return Unit{};
      }));
  if (!found || !found->place) return std::optional<RowPointer>();
  RowPointer pointer{found->stamp, *std::move(found->place)};
  if (is_restricted()) {
    BRAID_ASSIGN(const bool visible, is_visible(table, id, pointer));
    if (!visible) return std::optional<RowPointer>();
  }
  return std::optional(std::move(pointer));
}

Result<bool> Image::never_written(TableId table) const {
  bool never = true;
  BRAID_TRY(for_each_step(
      table, [&](const LineageStep& step, std::size_t, const LayersAt& layers) -> Status {
        const bool has_fold = layers.fold != nullptr && !layers.fold->fragments.empty();
        never = never && layers.pinned.empty() && !has_fold;
        if (!never) return Unit{};
        const std::string prefix = state::row_prefix(table, step.branch);
        BRAID_ASSIGN(const auto entry, view_.seek(prefix, prefix));
        never = !entry.has_value();
        return Unit{};
      }));
  return never;
}

Result<RowImage> Image::row_in_record(TableId table, Position stamp, RowPlace place) const {
  BRAID_ASSIGN(const auto changes, source_->changes_at(stamp));
  const schema::RecordType* type = type_of(*schema_, table);
  BRAID_ASSERT(type != nullptr);
  const bool is_edge = schema_->edge_type(table) != nullptr;
  const schema::RecordType* const written =
      version_ == nullptr ? type : type_of(version_->as_of(stamp).catalog->schema(), table);
  if (written == nullptr) return lost_row({}, stamp);
  BRAID_ASSIGN(RowChange change, decode_row_at(*changes, place, *written, is_edge));
  return convert_row(std::move(change.row), *written, *type);
}

Result<StoredRow> Image::read(TableId table, const RowPointer& pointer, Reading reading) const {
  if (const auto* pinned = std::get_if<FragmentPointer>(&pointer.place)) {
    BRAID_ASSIGN(FragmentRow row, pinned->fragment->read(pinned->place, reading, pointer.stamp));
    return StoredRow{pointer.stamp, std::move(row.row)};
  }
  BRAID_ASSIGN(RowImage row,
               row_in_record(table, pointer.stamp, std::get<RowPlace>(pointer.place)));
  BRAID_TRY(resolve(table, row, reading));
  return StoredRow{pointer.stamp, std::move(row)};
}

Result<std::optional<StoredRow>> Image::row(TableId table, std::string_view id,
                                            Reading reading) const {
  BRAID_ASSIGN(const auto pointer, find(table, id));
  if (!pointer) return std::optional<StoredRow>();
  BRAID_ASSIGN(StoredRow row, read(table, *pointer, reading));
  if (row.row.id != id) return lost_row(id, pointer->stamp);
  return std::optional(std::move(row));
}

Result<std::optional<std::string>> Image::unique_holder(TableId table, std::uint32_t constraint,
                                                        std::string_view tuple) const {
  BRAID_ASSIGN(const auto entry, newest([&](BranchIncarnation branch) {
                 return state::unique_version_prefix(table, branch, constraint, tuple);
               }));
  if (!entry) return std::optional<std::string>();
  // T5: the last taker holds it only if its present values still are the tuple.
  BRAID_ASSIGN(const auto holder, row(table, entry->value));
  if (!holder) return std::optional<std::string>();
  const schema::RecordType* type = type_of(*schema_, table);
  BRAID_ASSERT(type != nullptr);
  BRAID_ASSERT(constraint < type->uniques.size());
  const auto present = unique_tuple(*type, type->uniques[constraint], holder->row);
  if (!present || *present != tuple) return std::optional<std::string>();
  return std::optional(entry->value);
}

Result<Image::DeltaVersions> Image::delta_versions(TableId table, std::string_view first_id) const {
  BRAID_ASSIGN(std::vector<WrittenRow> rows, unflushed_rows(*this, table, first_id));
  DeltaVersions newest_by_id;
  for (WrittenRow& row : rows) {
    Version version{row.stamp, {}};
    if (row.place) version.place = *row.place;
    newest_by_id.emplace_hint(newest_by_id.end(), std::move(row.id), std::move(version));
  }
  return newest_by_id;
}

Image Image::ancestor(std::size_t steps) const {
  BRAID_ASSERT(steps < lineage_.size());
  Image image = whole();
  image.lineage_.assign(lineage_.begin() + static_cast<std::ptrdiff_t>(steps), lineage_.end());
  return image;
}

Result<std::vector<PinnedFragment>> Image::fragments(TableId table) const {
  std::vector<PinnedFragment> out;
  BRAID_TRY(
      for_each_step(table, [&](const LineageStep&, std::size_t, const LayersAt& layers) -> Status {
        out.insert(out.end(), layers.pinned.begin(), layers.pinned.end());
        if (layers.fold != nullptr) {
          const auto& folded = layers.fold->fragments;
          out.insert(out.end(), folded.begin(), folded.end());
        }
        return Unit{};
      }));
  return out;
}

Status Image::delta_rows(
    TableId table,
    const std::function<Status(std::string_view, Position, const RowPlace*)>& visit) const {
  BRAID_ASSIGN(const std::vector<WrittenRow> rows, unflushed_rows(*this, table, {}));
  for (const WrittenRow& row : rows)
    BRAID_TRY(visit(row.id, row.stamp, row.place ? &*row.place : nullptr));
  return Unit{};
}

namespace {

/// The fragments of a scan, by id, of equal ids all of them before the next id.
class FragmentMerge {
 public:
  struct Entry {
    Position pinned;
    std::shared_ptr<const Fragment> fragment;
    std::shared_ptr<const DeletionVector> deletes;
    FragmentCursor cursor;

    bool is_after(const Entry& other) const { return cursor.id() > other.cursor.id(); }
    /// On to a row that counts, if it does not stand on one.
    Status skip_deleted() {
      while (deletes != nullptr && cursor.valid() && deletes->contains(cursor.ordinal())) {
        BRAID_TRY(cursor.next());
      }
      return Unit{};
    }
  };

  Status add(Position pinned, std::shared_ptr<const Fragment> fragment,
             std::shared_ptr<const DeletionVector> deletes, std::string_view first_id) {
    auto entry = std::make_unique<Entry>(
        Entry{pinned, fragment, std::move(deletes), FragmentCursor(fragment)});
    BRAID_TRY(entry->cursor.seek(first_id));
    BRAID_TRY(entry->skip_deleted());
    if (entry->cursor.valid()) heap_.push(std::move(entry));
    return Unit{};
  }
  bool valid() const { return !heap_.empty(); }
  const Entry& front() const { return *heap_.front(); }
  Status next() {
    BRAID_TRY(heap_.front()->cursor.next());
    BRAID_TRY(heap_.front()->skip_deleted());
    heap_.update_front(heap_.front()->cursor.valid());
    return Unit{};
  }

 private:
  base::MergeHeap<Entry> heap_;
};

}  // namespace

Result<bool> Image::scan_until(TableId table,
                               const std::function<Result<base::Visit>(const StoredRow&)>& visit,
                               std::string_view first_id) const {
  return base::scan_until([&](const auto& each) { return scan(table, each, first_id); }, visit);
}

Status Image::scan(TableId table, const std::function<Status(const StoredRow&)>& visit,
                   std::string_view first_id) const {
  BRAID_ASSIGN(const DeltaVersions deltas, delta_versions(table, first_id));
  FragmentMerge fragments;
  BRAID_ASSIGN(std::vector<PinnedFragment> pins, this->fragments(table));
  std::erase_if(pins, [&](const auto& pinned) { return pinned.pin->summary.last_id < first_id; });
  BRAID_ASSIGN(const auto opened, open_all(pins));
  for (std::size_t i = 0; i < pins.size(); ++i) {
    BRAID_ASSIGN(auto deletes, deletes_of(pins[i]));
    BRAID_TRY(fragments.add(pins[i].position, opened[i], std::move(deletes), first_id));
  }
  auto delta = deltas.begin();
  while (delta != deltas.end() || fragments.valid()) {
    const bool delta_first = delta != deltas.end() &&
                             (!fragments.valid() || delta->first <= fragments.front().cursor.id());
    const std::string id(delta_first ? std::string_view(delta->first)
                                     : fragments.front().cursor.id());
    Version newest;
    if (delta != deltas.end() && delta->first == id) newest = (delta++)->second;
    for (; fragments.valid() && fragments.front().cursor.id() == id;) {
      const FragmentMerge::Entry& entry = fragments.front();
      BRAID_ASSIGN(const auto stamp, entry.cursor.stamp());
      const Position position = stamp.value_or(entry.pinned);
      if (position > newest.stamp) {  // T11
        BRAID_ASSIGN(const bool removed, entry.cursor.is_removed());
        newest = {position, {}};
        if (!removed) newest.place = FragmentPointer{entry.fragment, entry.cursor.place()};
      }
      BRAID_TRY(fragments.next());
    }
    if (!newest.place) continue;
    BRAID_ASSIGN(const StoredRow row, read(table, {newest.stamp, *newest.place}));
    if (row.row.id != id) return lost_row(id, newest.stamp);
    BRAID_ASSIGN(const bool visible, is_visible(table, row.row));
    if (visible) BRAID_TRY(visit(row));
  }
  return Unit{};
}

}  // namespace braid::table
