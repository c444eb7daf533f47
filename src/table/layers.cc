// SPDX-License-Identifier: Apache-2.0
#include "table/layers.h"

#include <algorithm>

#include "base/assert.h"
#include "base/coding.h"

namespace braid::table {
namespace {

void write_pin(base::ByteWriter& writer, const Pin& pin) {
  writer.u64(pin.table.value);
  writer.bytes(pin.object);
  writer.u64(pin.size_bytes);
  writer.array(pin.digest);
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

std::string stored_fold(const std::shared_ptr<const Fold>& fold, bool is_floor) {
  base::ByteWriter writer;
  writer.u8(is_floor ? 1 : 0);
  writer.raw(encode_folds({fold}));
  return std::move(writer).take();
}

Result<StoredFold> decode_stored_fold(std::string_view bytes) {
  StoredFold stored;
  if (!bytes.empty()) {
    BRAID_ASSIGN(const auto folds, decode_folds(bytes.substr(1)));
    if (folds.size() == 1) stored.fold = folds.front();
    stored.is_floor = bytes.front() == 1;
  }
  if (stored.fold == nullptr || stored_fold(stored.fold, stored.is_floor) != bytes) {
    return Error(ErrorCode::corrupt, "a fold of the state cannot be read");
  }
  return stored;
}

std::string encode_floors(const std::vector<Floor>& floors) {
  base::ByteWriter writer;
  writer.varint(floors.size());
  for (const Floor& floor : floors) {
    writer.u64(floor.table.value);
    writer.u64(floor.branch.value);
    writer.u64(floor.position.value);
  }
  return std::move(writer).take();
}

Result<std::vector<Floor>> decode_floors(std::string_view bytes) {
  base::ByteReader reader(bytes);
  std::vector<Floor> floors;
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    Floor floor;
    floor.table.value = reader.u64();
    floor.branch.value = reader.u64();
    floor.position.value = reader.u64();
    floors.push_back(floor);
  }
  BRAID_TRY(reader.finish("floors of a record"));
  return floors;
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
  BRAID_ASSERT(table.floor <= fold->up_to);
  while (!table.folds.empty() && table.folds.back()->up_to >= fold->up_to) table.folds.pop_back();
  table.folds.push_back(std::move(fold));
}

void Layers::close_below_oldest_fold(TableId table, BranchIncarnation branch) {
  Table& own_table = own({table, branch});
  BRAID_ASSERT(!own_table.folds.empty());
  own_table.floor = own_table.folds.front()->up_to;
}

bool Layers::can_raise(const Floor& floor) const {
  const auto found = tables_.find({floor.table, floor.branch});
  return found != tables_.end() &&
         std::any_of(found->second->folds.begin(), found->second->folds.end(),
                     [&](const auto& fold) { return fold->up_to == floor.position; });
}

std::shared_ptr<const Layers> Layers::above(const Floor& floor) const {
  BRAID_ASSERT(can_raise(floor));
  auto next = std::make_shared<Layers>(*this);
  Table& table = next->own({floor.table, floor.branch});
  std::erase_if(table.folds, [&](const auto& fold) { return fold->up_to < floor.position; });
  std::erase_if(table.pinned,
                [&](const auto& pinned) { return pinned.position <= floor.position; });
  table.floor = floor.position;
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
    if (own_table.folds.empty() && own_table.pinned.empty()) next->tables_.erase(key);
  }
  return next;
}

Result<LayersAt> Layers::at(TableId table, BranchIncarnation branch, Position up_to) const {
  const auto found = tables_.find({table, branch});
  if (found == tables_.end()) return LayersAt{};
  const Table& layers = *found->second;
  if (up_to < layers.floor) {
    return Error(ErrorCode::history_reclaimed, "what the table was then has been cleaned up")
        .with("floor", layers.floor.value);
  }
  LayersAt out;
  for (const auto& fold : layers.folds) {
    if (fold->up_to > up_to) break;  // T16
    out.fold = fold;
  }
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
