// SPDX-License-Identifier: Apache-2.0
#include "storage/table/label_scan.h"

#include <algorithm>
#include <utility>

#include "storage/schema/schemaless.h"
#include "storage/table/label_counts.h"
#include "storage/table/node_finder.h"
#include "storage/table/row_cursor.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {

Status ScannedRow::decode() {
  if (decoded_) return Unit{};
  BRAID_ASSIGN(decoded_, image_->read(table_, *pointer_));
  if (decoded_->row.id == id_) return Unit{};
  return Error(ErrorCode::corrupt, "the state names a row that the log does not hold")
      .with("id", std::string(id_))
      .with("position", pointer_->stamp.value);
}

Result<StoredRow> ScannedRow::take() {
  BRAID_TRY(decode());
  return *std::exchange(decoded_, std::nullopt);
}

Result<std::string_view> ScannedRow::end_id(bool is_source) {
  if (decoded_) return std::string_view(is_source ? decoded_->row.src : decoded_->row.dst);
  const auto& [fragment, place] = std::get<FragmentPointer>(pointer_->place);
  return fragment->text(place, is_source ? IdColumn::src : IdColumn::dst, ends_[is_source ? 0 : 1]);
}

Result<const Fragment*> ScannedRow::source_of(const std::shared_ptr<const Fragment>& shared) {
  constexpr std::uint64_t kKeptBytesMax = std::uint64_t{16} << 20U;
  if (member_bytes_ > kKeptBytesMax) {
    member_bytes_ = 0;
    has_copies_ = true;
    copies_.clear();
  }
  if (!has_copies_) return shared.get();
  const auto [copy, is_new] = copies_.try_emplace(shared, shared);
  if (!is_new) return copy->second.get();
  BRAID_ASSIGN(const auto pins, image_->fragments(table_));
  for (const PinnedFragment& pinned : pins) {
    if (!pinned.pin->may_have(id_)) continue;
    BRAID_ASSIGN(const auto opened, image_->open(pinned));
    if (opened != shared) continue;
    // The copy does not outlive the image, which owns the type.
    BRAID_ASSIGN(copy->second, image_->fragment_source()->uncached_fragment(
                                   *pinned.pin, {shared, type_of(image_->schema(), table_)},
                                   image_->schema().edge_type(table_) != nullptr));
    break;
  }
  return copy->second.get();
}

Status ScannedRow::members(std::vector<columnar::NamedView>& out) {
  if (const auto* const at = std::get_if<FragmentPointer>(&pointer_->place)) {
    BRAID_ASSIGN(const Fragment* const fragment, source_of(at->fragment));
    BRAID_TRY(fragment->members(at->place, out));
    for (const auto& [name, value] : out) member_bytes_ += value.bytes.size();
    return Unit{};
  }
  out.clear();
  document_ = columnar::encode_stored_document(decoded_->row.values[schema::kPropertiesProperty]);
  return columnar::for_each_member(document_, [&](std::string_view name, std::string_view value) {
    out.emplace_back(name, columnar::view_document(value));
  });
}

class LabelScanner {
 public:
  LabelScanner(const Image& image, const LabelScan& scan,
               const std::function<Status(ScannedRow&)>& visit)
      : image_(image),
        scan_(scan),
        visit_(visit),
        is_schemaless_(type_of(image.schema(), scan.table)->is_schemaless),
        is_counted_(!scan.labels.empty() && std::ranges::count(scan.labels, "") == 0) {
    row_.image_ = &image;
    row_.table_ = scan.table;
  }

  Status run() {
    BRAID_TRY(find_ranges());
    BRAID_ASSIGN(const auto ids, search_few());
    if (!ids) return walk_ranges();
    for (const std::string& id : *ids) {
      BRAID_ASSIGN(const auto pointer, image_.whole().find(scan_.table, id));
      if (pointer) BRAID_TRY(offer(id, *pointer));
    }
    return Unit{};
  }

 private:
  /// Both are inclusive.
  struct IdRange {
    std::string first;
    std::string last;
  };

  Status find_ranges() {
    BRAID_ASSIGN(auto pins, image_.fragments(scan_.table));
    std::erase_if(pins, [&](const PinnedFragment& each) {
      const FragmentSummary& summary = each.pin->summary;
      const auto may_have = [&](const std::string& label) { return summary.may_have_label(label); };
      return summary.last_id < scan_.first_id ||
             (is_counted_ && std::ranges::none_of(scan_.labels, may_have));
    });
    BRAID_ASSIGN(const auto fragments,
                 image_.open_all({pins.data(), is_counted_ ? pins.size() : 0}));
    for (std::size_t i = 0; i < pins.size(); ++i) {
      const FragmentSummary& summary = pins[i].pin->summary;
      if (is_counted_ && fragments[i]->label_counts() != nullptr) {
        for (const std::string& label : scan_.labels) BRAID_TRY(add_range(*fragments[i], label));
      } else {
        ranges_.push_back({summary.first_id, summary.last_id});
        spanned_rows_ += summary.rows;
      }
    }
    return Unit{};
  }

  Status add_range(const Fragment& fragment, const std::string& label) {
    const LabelCount count = fragment.label_counts()->of(label);
    if (count.rows == 0) return Unit{};
    counted_rows_ += count.rows;
    spanned_rows_ += count.end - count.first;
    IdRange& range = ranges_.emplace_back();
    for (const auto& [id, ordinal] :
         {std::pair(&range.first, count.first), std::pair(&range.last, count.end - 1)}) {
      BRAID_ASSIGN(const auto place, fragment.place_of(static_cast<std::uint32_t>(ordinal)));
      BRAID_ASSIGN(*id, fragment.id_at(place));
    }
    return Unit{};
  }

  /// The ids from the index, ascending. Nothing if the walk is cheaper.
  Result<std::optional<std::vector<std::string>>> search_few() {
    // The walk passes so many rows in the time that the search takes for one. It also decodes all
    // unflushed rows, whose number is not known yet.
    constexpr std::uint64_t kPassedRowsPerMatch = 32;
    constexpr std::uint64_t kMatchesMin = 512;
    constexpr std::uint64_t kMatchesMax = 1 << 18;
    const std::uint64_t limit =
        std::min(kMatchesMin + (spanned_rows_ / kPassedRowsPerMatch), kMatchesMax);
    const FragmentSource* const source = image_.fragment_source();
    if (!is_counted_ || counted_rows_ > limit || source == nullptr) return std::nullopt;
    std::vector<std::string> ids;
    std::uint64_t matches = 0;
    const auto add = [&](const StoredRow& stored) -> Status {
      if (++matches > limit) return Error(ErrorCode::cancelled, "the label has many rows");
      if (stored.row.id >= scan_.first_id) ids.push_back(stored.row.id);
      return poll();
    };
    for (const std::string& label : scan_.labels) {
      const Result<bool> found = source->search(image_.whole(), {scan_.table, label, {}, {}, add});
      if (matches > limit || (found && !*found)) return std::nullopt;
      if (!found) return found.error();
    }
    std::ranges::sort(ids);
    ids.erase(std::ranges::unique(ids).begin(), ids.end());
    return std::optional(std::move(ids));
  }

  Status walk_ranges() {
    BRAID_ASSIGN(const TableParts parts, TableParts::of(image_, scan_.table));
    std::ranges::sort(ranges_, {}, &IdRange::first);
    RowCursor cursor(image_, parts);
    auto range = ranges_.begin();
    auto unflushed = parts.unflushed.begin();
    // Each unflushed row is a range of its own.
    while (range != ranges_.end() || unflushed != parts.unflushed.end()) {
      const bool is_stored = unflushed == parts.unflushed.end() ||
                             (range != ranges_.end() && range->first <= unflushed->id);
      const std::string& first = std::max(is_stored ? range->first : unflushed->id, scan_.first_id);
      const std::string& last = is_stored ? (range++)->last : (unflushed++)->id;
      if (!cursor.valid() || cursor.id() < first) row_.is_adjacent_ = false;
      BRAID_TRY(cursor.seek(first));
      while (cursor.valid() && cursor.id() <= last) {
        BRAID_ASSIGN(row_.is_adjacent_, offer(cursor.id(), cursor.pointer()));
        BRAID_TRY(cursor.next());
      }
    }
    return Unit{};
  }

  Status poll() { return ++steps_ % kRowsBetweenAsking == 0 ? scan_.may_go_on() : Unit{}; }

  Status read_labels() {
    row_.labels_.clear();
    if (const auto* const at = std::get_if<FragmentPointer>(&row_.pointer_->place))
      return at->fragment->labels(at->place, row_.labels_);
    BRAID_TRY(row_.decode());
    own_labels_ = labels_or_type(row_.decoded_->row);
    row_.labels_.assign(own_labels_.begin(), own_labels_.end());
    return Unit{};
  }

  /// Returns whether the row was visited.
  Result<bool> offer(std::string_view id, const RowPointer& pointer) {
    BRAID_TRY(poll());
    row_.id_ = id;
    row_.pointer_ = &pointer;
    row_.decoded_.reset();
    if (is_schemaless_) BRAID_TRY(read_labels());
    const auto has = [this](const std::string& label) {
      return label.empty() ? row_.labels_.empty() : std::ranges::count(row_.labels_, label) > 0;
    };
    if (!scan_.labels.empty() && std::ranges::none_of(scan_.labels, has)) return false;
    BRAID_ASSIGN(const bool is_visible, image_.is_visible(scan_.table, id, pointer));
    if (is_visible) BRAID_TRY(visit_(row_));
    return is_visible;
  }

  const Image& image_;
  const LabelScan& scan_;
  const std::function<Status(ScannedRow&)>& visit_;
  const bool is_schemaless_;
  /// Whether label counts and indexes know the wanted rows.
  const bool is_counted_;
  std::vector<IdRange> ranges_;
  /// The rows of fragments in those ranges, and those that are known to have a label.
  std::uint64_t spanned_rows_ = 0;
  std::uint64_t counted_rows_ = 0;
  std::uint64_t steps_ = 0;
  std::vector<std::string> own_labels_;
  ScannedRow row_;
};

Status scan_labels(const Image& image, const LabelScan& scan,
                   const std::function<Status(ScannedRow&)>& visit) {
  return LabelScanner(image, scan, visit).run();
}

Status scan_whole_rows(const Image& image, const LabelScan& scan,
                       const std::function<Status(const StoredRow&)>& visit) {
  if (scan.labels.empty()) return image.scan(scan.table, visit, scan.first_id);
  return scan_labels(image, scan, [&](ScannedRow& row) -> Status {
    BRAID_ASSIGN(const StoredRow stored, row.take());
    return visit(stored);
  });
}

}  // namespace braid::table
