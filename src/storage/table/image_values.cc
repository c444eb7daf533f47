// SPDX-License-Identifier: Apache-2.0
// Image: the large values that the rows of records refer to.
//
// A reference in a record names no file, because erasure and cleanup replace files. The value is
// the one with its digest among the earlier versions of the row. Those that a reader needs are kept
// for other reasons: each version is either in a fragment of the image, or in a record after it.
#include <optional>
#include <utility>

#include "storage/state/keys.h"
#include "storage/table/effects.h"
#include "storage/table/image.h"
#include "storage/table/large_values.h"

namespace braid::table {

class Image::ValueFinder {
 public:
  ValueFinder(const Image& image, const schema::RecordType& type, std::string_view id,
              const LargeCell& cell, const Value& reference)
      : image_(image), type_(type), id_(id), cell_(cell), reference_(reference) {}

  /// Returns the reference with a place that can be followed.
  Result<Value> find() {
    BRAID_TRY(image_.for_each_step(
        type_.id, [&](const LineageStep&, std::size_t, const LayersAt& layers) -> Status {
          BRAID_TRY(search(layers.pinned));
          return layers.fold == nullptr ? Status(Unit{}) : search(layers.fold->fragments);
        }));
    // The holder refers to another one if a later flush, which is gone, had stood between them.
    for (Position holder = holder_; !found_ && holder != Position{};) {
      BRAID_ASSIGN(holder, search_record(holder));
    }
    if (found_) return *std::move(found_);
    return unplaced_reference().with("id", std::string(id_)).with("position", holder_.value);
  }

 private:
  /// Sets `found_` if the version has the value.
  void take(const RowImage& version) {
    const Value* const value = value_in(type_, version, cell_);
    if (value == nullptr || !columnar::stands_for(reference_, *value)) return;
    ValuePlace place{.is_vector = value->is<Value::Vector>()};
    std::optional<std::string> encoding;
    if (columnar::is_reference(*value)) {
      place = place_of(*value);
      if (place.source == nullptr) return;
    } else {
      encoding = columnar::large_encoding(*value);
      if (encoding) place.encoding = *encoding;
    }
    place.holder = holder_;
    found_ = make_reference(columnar::reference_in(reference_).identity, place);
  }

  Status search(std::span<const PinnedFragment> fragments) {
    for (auto pinned = fragments.rbegin(); !found_ && pinned != fragments.rend(); ++pinned) {
      if (pinned->position < holder_ || !pinned->pin->may_have(id_)) continue;
      BRAID_ASSIGN(const auto fragment, image_.open(*pinned));
      BRAID_ASSIGN(const auto place, fragment->find(id_));
      if (!place) continue;
      BRAID_ASSIGN(const FragmentRow version, fragment->read(*place, Reading::kReferences));
      take(version.row);
    }
    return Unit{};
  }

  /// Returns the next holder to search, or 0.
  Result<Position> search_record(Position stamp) {
    for (const LineageStep& step : image_.lineage_) {
      BRAID_ASSIGN(const auto entry,
                   image_.view_.get(state::row_key(type_.id, step.branch, id_, stamp)));
      if (!entry) continue;
      BRAID_ASSIGN(const auto place, decode_row_value(*entry));
      if (!place) break;
      BRAID_ASSIGN(const RowImage version, image_.row_in_record(type_.id, stamp, *place));
      take(version);
      const Value* const value = value_in(type_, version, cell_);
      if (value == nullptr || !columnar::is_reference(*value)) break;
      return place_of(*value).holder < stamp ? place_of(*value).holder : Position{};
    }
    return Position{};
  }

  const Image& image_;
  const schema::RecordType& type_;
  const std::string_view id_;
  const LargeCell& cell_;
  const Value& reference_;
  const Position holder_ = place_of(reference_).holder;
  std::optional<Value> found_;
};

Status Image::resolve(TableId table, RowImage& row, Reading reading) const {
  if (!has_references(row)) return Unit{};
  const schema::RecordType& type = *type_of(*schema_, table);
  BRAID_TRY(for_each_large(type, row, [&](const LargeCell& cell, Value& value) -> Status {
    if (!columnar::is_reference(value)) return Unit{};
    BRAID_ASSIGN(Value found, ValueFinder(*this, type, row.id, cell, value).find());
    value = std::move(found);
    return Unit{};
  }));
  return reading == Reading::kValues ? load_values(row) : Status(Unit{});
}

}  // namespace braid::table
