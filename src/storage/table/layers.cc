// SPDX-License-Identifier: Apache-2.0
#include "storage/table/layers.h"

#include <algorithm>
#include <iterator>

#include "base/util/assert.h"
#include "base/util/coding.h"

namespace braid::table {
namespace {

/// The first byte of a stored fold that ends a gap.
constexpr std::uint8_t kEndsGap = 2;

bool has_gap(const std::vector<Floor>& floors) {
  return std::ranges::any_of(floors, [](const Floor& floor) { return floor.after != Position{}; });
}

void write_pin(base::ByteWriter& writer, const Pin& pin) {
  writer.u64(pin.table.value);
  writer.bytes(pin.object);
  writer.u64(pin.size_bytes);
  writer.array(pin.digest);
  if (pin.summary.label_bits != 0) {
    writer.varint(0);
    writer.u64(pin.summary.label_bits);
  }
  writer.varint(pin.summary.rows);
  writer.bytes(pin.summary.first_id);
  writer.bytes(pin.summary.last_id);
}

Pin read_pin(base::ByteReader& reader) {
  Pin pin;
  pin.table.value = reader.u64();
  pin.object = reader.bytes();
  pin.size_bytes = reader.u64();
  pin.digest = reader.array<base::Digest>();
  pin.summary.rows = reader.varint();
  if (pin.summary.rows == 0) {
    pin.summary.label_bits = reader.u64();
    if (pin.summary.label_bits % 2 == 0) reader.fail();
    pin.summary.rows = reader.varint();
  }
  pin.summary.first_id = reader.bytes();
  pin.summary.last_id = reader.bytes();
  const bool whole = !pin.object.empty() && pin.size_bytes > 0 && pin.summary.rows > 0 &&
                     pin.summary.first_id <= pin.summary.last_id;
  if (!whole) reader.fail();
  return pin;
}

void write_fragment(base::ByteWriter& writer, const PinnedFragment& fragment) {
  writer.u64(fragment.position.value);
  write_pin(writer, *fragment.pin);
  writer.u8(fragment.deletes == nullptr ? 0 : 1);
  if (fragment.deletes == nullptr) return;
  writer.bytes(fragment.deletes->object);
  writer.u64(fragment.deletes->size_bytes);
  writer.array(fragment.deletes->digest);
  writer.varint(fragment.deletes->rows);
}

PinnedFragment read_fragment(base::ByteReader& reader, const Fold& fold) {
  PinnedFragment fragment;
  fragment.position.value = reader.u64();
  fragment.pin = std::make_shared<const Pin>(read_pin(reader));
  const bool belongs = fragment.position <= fold.up_to && fragment.pin->table == fold.table;
  if (!belongs) reader.fail();
  const std::uint8_t has_deletes = reader.u8();
  if (has_deletes > 1) reader.fail();
  if (has_deletes != 1) return fragment;
  DeletesPin deletes;
  deletes.object = reader.bytes();
  deletes.size_bytes = reader.u64();
  deletes.digest = reader.array<base::Digest>();
  deletes.rows = reader.varint();
  const bool whole = !deletes.object.empty() && deletes.size_bytes > 0 && deletes.rows > 0 &&
                     deletes.rows < fragment.pin->summary.rows;
  if (!whole) reader.fail();
  fragment.deletes = std::make_shared<const DeletesPin>(std::move(deletes));
  return fragment;
}

}  // namespace

std::string encode_pins(const std::vector<Pin>& pins) {
  base::ByteWriter writer;
  writer.varint(pins.size());
  for (const Pin& pin : pins) write_pin(writer, pin);
  return std::move(writer).take();
}

Result<std::vector<Pin>> decode_pins(std::string_view bytes) {
  base::ByteReader reader(bytes);
  std::vector<Pin> pins;
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    pins.push_back(read_pin(reader));
  }
  BRAID_TRY(reader.finish("pins of a record"));
  return pins;
}

std::string encode_folds(const std::vector<std::shared_ptr<const Fold>>& folds) {
  base::ByteWriter writer;
  writer.varint(folds.size());
  for (const auto& fold : folds) {
    writer.u64(fold->table.value);
    writer.u64(fold->branch.value);
    writer.u64(fold->up_to.value);
    writer.varint(fold->fragments.size());
    for (const PinnedFragment& fragment : fold->fragments) write_fragment(writer, fragment);
  }
  return std::move(writer).take();
}

Result<std::vector<std::shared_ptr<const Fold>>> decode_folds(std::string_view bytes) {
  base::ByteReader reader(bytes);
  std::vector<std::shared_ptr<const Fold>> folds;
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    Fold fold;
    fold.table.value = reader.u64();
    fold.branch.value = reader.u64();
    fold.up_to.value = reader.u64();
    for (std::uint64_t more = reader.varint(); more > 0 && !reader.failed(); --more) {
      fold.fragments.push_back(read_fragment(reader, fold));
    }
    folds.push_back(std::make_shared<const Fold>(std::move(fold)));
  }
  BRAID_TRY(reader.finish("folds of a record"));
  return folds;
}

std::string stored_fold(const std::shared_ptr<const Fold>& fold, bool is_floor, Position after) {
  base::ByteWriter writer;
  if (after == Position{}) {
    writer.u8(is_floor ? 1 : 0);
  } else {
    writer.u8(kEndsGap);
    writer.u64(after.value);
  }
  writer.raw(encode_folds({fold}));
  return std::move(writer).take();
}

Result<StoredFold> decode_stored_fold(std::string_view bytes) {
  StoredFold stored;
  base::ByteReader reader(bytes);
  const std::uint8_t kind = reader.u8();
  stored.is_floor = kind != 0;
  if (kind == kEndsGap) stored.after.value = reader.u64();
  if (!reader.failed()) {
    const std::size_t header_bytes = 1 + (kind == kEndsGap ? sizeof(std::uint64_t) : 0);
    BRAID_ASSIGN(const auto folds, decode_folds(bytes.substr(header_bytes)));
    if (folds.size() == 1) stored.fold = folds.front();
  }
  if (stored.fold == nullptr || stored.encode() != bytes ||
      (kind == kEndsGap && stored.after >= stored.fold->up_to)) {
    return Error(ErrorCode::corrupt, "a fold of the state cannot be read");
  }
  return stored;
}

std::string encode_floors(const std::vector<Floor>& floors) {
  base::ByteWriter writer;
  const bool with_gaps = has_gap(floors);
  if (with_gaps) writer.varint(0);
  writer.varint(floors.size());
  for (const Floor& floor : floors) {
    writer.u64(floor.table.value);
    writer.u64(floor.branch.value);
    writer.u64(floor.position.value);
    if (with_gaps) writer.u64(floor.after.value);
  }
  return std::move(writer).take();
}

Result<std::vector<Floor>> decode_floors(std::string_view bytes) {
  base::ByteReader reader(bytes);
  std::vector<Floor> floors;
  std::uint64_t left = reader.varint();
  const bool with_gaps = left == 0 && bytes.size() > 1;
  if (with_gaps) left = reader.varint();
  for (; left > 0 && !reader.failed(); --left) {
    Floor floor;
    floor.table.value = reader.u64();
    floor.branch.value = reader.u64();
    floor.position.value = reader.u64();
    if (with_gaps) floor.after.value = reader.u64();
    floors.push_back(floor);
  }
  if (with_gaps != has_gap(floors)) reader.fail();
  BRAID_TRY(reader.finish("floors of a record"));
  return floors;
}

const Gap* find_gap(std::span<const Gap> gaps, Position written) {
  const auto gap = std::ranges::lower_bound(gaps, written, {}, &Gap::until);
  return gap != gaps.end() && gap->after < written ? &*gap : nullptr;
}

std::vector<Gap> Layers::Table::expired() const {
  std::vector<Gap> all;
  if (floor != Position{}) all.push_back({{}, floor});
  all.insert(all.end(), gaps.begin(), gaps.end());
  return all;
}

std::optional<Gap> Layers::Table::expiry_of(Position written) const {
  if (floor != Position{} && written <= floor) return Gap{{}, floor};
  const Gap* const gap = find_gap(gaps, written);
  return gap == nullptr ? std::nullopt : std::optional(*gap);
}

bool Layers::Table::is_readable(Position version) const {
  if (version < floor) return false;
  const Gap* const gap = gaps.empty() ? nullptr : find_gap(gaps, version);
  return gap == nullptr || gap->until == version;
}

std::shared_ptr<const Fold> Layers::Table::fold_at(Position position) const {
  if (folds.empty()) return nullptr;
  if (folds.back()->up_to <= position) return folds.back();
  const auto later =
      std::ranges::upper_bound(folds, position, {}, [](const auto& fold) { return fold->up_to; });
  return later == folds.begin() ? nullptr : *std::prev(later);
}

StoredFold Layers::Table::stored(std::shared_ptr<const Fold> fold) const {
  const std::optional<Gap> gap = expiry_of(fold->up_to);
  return {std::move(fold), gap.has_value(), gap ? gap->after : Position{}};
}

const Layers::Table& Layers::of(TableId table, BranchIncarnation branch) const {
  static const Table kEmpty;
  const auto found = tables_.find({table, branch});
  return found == tables_.end() ? kEmpty : *found->second;
}

std::shared_ptr<const Layers> Layers::none() {
  static const auto kNone = std::make_shared<const Layers>();
  return kNone;
}

std::shared_ptr<const Layers> Layers::with(Position position, BranchIncarnation branch,
                                           const std::vector<Pin>& pins) const {
  auto next = std::make_shared<Layers>(*this);
  for (std::uint32_t ordinal = 0; ordinal < pins.size(); ++ordinal) {
    next->add(position, branch, pins[ordinal], ordinal);
  }
  return next;
}

std::shared_ptr<const Layers> Layers::with(std::shared_ptr<const Fold> fold) const {
  auto next = std::make_shared<Layers>(*this);
  next->add(std::move(fold));
  return next;
}

// A copy that nobody else sees yet.
Layers::Table& Layers::own(const Key& key) {
  auto& table = tables_[key];
  auto copy = table == nullptr ? std::make_shared<Table>() : std::make_shared<Table>(*table);
  Table& out = *copy;
  table = std::move(copy);
  return out;
}

void Layers::add(Position position, BranchIncarnation branch, Pin pin, std::uint32_t ordinal) {
  Table& table = own({pin.table, branch});
  BRAID_ASSERT(table.pinned.empty() || table.pinned.back().position <= position);
  table.pinned.push_back({position, std::make_shared<const Pin>(std::move(pin)), nullptr, ordinal});
}

void Layers::add(std::shared_ptr<const Fold> fold) {
  Table& table = own({fold->table, fold->branch});
  BRAID_ASSERT(table.is_readable(fold->up_to));
  const Position up_to = fold->up_to;
  std::erase_if(table.folds, [&](const auto& other) {
    return other->up_to == up_to || (other->up_to > up_to && !table.expiry_of(other->up_to));
  });
  const auto later =
      std::ranges::upper_bound(table.folds, up_to, {}, [](const auto& one) { return one->up_to; });
  table.folds.insert(later, std::move(fold));
}

void Layers::add(const StoredFold& stored) {
  const Fold& fold = *stored.fold;
  Table& table = own({fold.table, fold.branch});
  BRAID_ASSERT(table.folds.empty() || table.folds.back()->up_to < fold.up_to);
  table.folds.push_back(stored.fold);
  if (stored.after != Position{}) {
    table.gaps.push_back({stored.after, fold.up_to});
  } else if (stored.is_floor) {
    table.floor = table.folds.front()->up_to;
  }
}

bool Layers::can_raise(const Floor& floor) const {
  const auto fold = of(floor.table, floor.branch).fold_at(floor.position);
  return fold != nullptr && fold->up_to == floor.position;
}

std::shared_ptr<const Layers> Layers::above(const Floor& floor) const {
  BRAID_ASSERT(can_raise(floor));
  auto next = std::make_shared<Layers>(*this);
  Table& table = next->own({floor.table, floor.branch});
  const Gap gap{floor.after, floor.position};
  const auto is_replaced = [&](Position written) {
    return gap.after < written && written <= gap.until;
  };
  std::erase_if(table.folds, [&](const auto& fold) { return gap.hides(fold->up_to); });
  std::erase_if(table.pinned, [&](const auto& pinned) { return is_replaced(pinned.position); });
  std::erase_if(table.gaps, [&](const Gap& inner) { return is_replaced(inner.until); });
  if (gap.after == Position{}) {
    table.floor = gap.until;
  } else {
    table.gaps.insert(std::ranges::upper_bound(table.gaps, gap), gap);
  }
  return next;
}

std::shared_ptr<const Layers> Layers::read_by(const Readers& readers) const {
  auto next = std::make_shared<Layers>();
  next->erased_at_ = erased_at_;
  for (const auto& [key, table] : tables_) {
    const auto reader = readers.find(key.second);
    if (reader == readers.end()) continue;
    next->tables_.emplace(key, table);
    if (reader->second == kNoLimit) continue;
    Table& own_table = next->own(key);
    std::erase_if(own_table.folds, [&](const auto& fold) { return fold->up_to > reader->second; });
    std::erase_if(own_table.pinned,
                  [&](const auto& pinned) { return pinned.position > reader->second; });
    std::erase_if(own_table.gaps, [&](const Gap& gap) { return gap.until > reader->second; });
    if (own_table.folds.empty() && own_table.pinned.empty()) next->tables_.erase(key);
  }
  return next;
}

Result<LayersAt> Layers::at(TableId table, BranchIncarnation branch, Position up_to) const {
  const auto found = tables_.find({table, branch});
  if (found == tables_.end()) return LayersAt{};
  const Table& layers = *found->second;
  if (!layers.is_readable(up_to)) {
    return Error(ErrorCode::history_reclaimed, "what the table was then has been cleaned up")
        .with("floor", layers.expiry_of(up_to).value_or(Gap{}).until.value);
  }
  LayersAt out;
  out.fold = layers.fold_at(up_to);  // T16
  if (out.fold != nullptr) out.folded_up_to = out.fold->up_to;
  const auto after = [](Position position, const PinnedFragment& pinned) {
    return position < pinned.position;
  };
  const auto& pinned = layers.pinned;
  const auto begin = std::upper_bound(pinned.begin(), pinned.end(), out.folded_up_to, after);
  const auto end = std::upper_bound(begin, pinned.end(), up_to, after);
  out.pinned = std::span(begin, end);
  return out;
}

bool Layers::names(std::string_view object) const {
  const auto fragments = all();
  return std::any_of(fragments.begin(), fragments.end(), [&](const PinnedFragment& fragment) {
    return fragment.pin->object == object;
  });
}

std::size_t overlap_of(std::span<const PinnedFragment> fragments) {
  // Where ranges begin and end, in order; one that begins where another one ends meets it.
  std::vector<std::pair<std::string_view, bool>> bounds;
  for (const PinnedFragment& fragment : fragments) {
    bounds.emplace_back(fragment.pin->summary.first_id, false);
    bounds.emplace_back(fragment.pin->summary.last_id, true);
  }
  std::sort(bounds.begin(), bounds.end());
  std::size_t open = 0;
  std::size_t most = 0;
  for (const auto& [id, is_end] : bounds) {
    open = is_end ? open - 1 : open + 1;
    most = std::max(most, open);
  }
  return most;
}

std::vector<PinnedFragment> Layers::all() const {
  std::vector<PinnedFragment> out;
  for (const auto& [key, table] : tables_) {
    out.insert(out.end(), table->pinned.begin(), table->pinned.end());
    for (const auto& fold : table->folds) {
      out.insert(out.end(), fold->fragments.begin(), fold->fragments.end());
    }
  }
  return out;
}

}  // namespace braid::table
