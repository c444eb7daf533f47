// SPDX-License-Identifier: Apache-2.0
#include "storage/table/commit_footprint.h"

#include <algorithm>

#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid::table {
namespace {

void put_use(base::ByteWriter& writer, const RowUse& use) {
  writer.varint(use.flags);
  writer.varint(use.cells.size());
  for (const RowUse::Cell& cell : use.cells) {
    writer.u32(cell.name);
    writer.varint(cell.flags);
  }
}

std::uint16_t read_use_flags(base::ByteReader& reader) {
  const std::uint64_t flags = reader.varint();
  if (flags > UINT16_MAX) reader.fail();
  return static_cast<std::uint16_t>(flags);
}

/// Calls `read` for each element of a list, until the reader fails.
template <class Read>
void read_footprint_list(base::ByteReader& reader, const Read& read) {
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) read();
}

RowUse read_use(base::ByteReader& reader) {
  RowUse use{read_use_flags(reader)};
  read_footprint_list(reader, [&] {
    const CellName name = reader.u32();
    if (!use.cells.empty() && use.cells.back().name >= name) reader.fail();
    use.cells.push_back({name, read_use_flags(reader)});
  });
  return use;
}

void put_pattern(base::ByteWriter& writer, const PatternReads& pattern) {
  writer.u8(pattern.shape.flags);
  writer.varint(pattern.shape.parts.size());
  for (const PatternPart& part : pattern.shape.parts) {
    writer.u8(part.flags);
    for (const auto* const names : {&part.labels, &part.keys, &part.reads}) {
      writer.varint(names->size());
      for (const CellName name : *names) writer.u32(name);
    }
  }
  writer.varint(pattern.keys.size());
  for (const std::uint64_t key : pattern.keys) {
    writer.u32(static_cast<std::uint32_t>(key));
    writer.u16(static_cast<std::uint16_t>(key >> 32U));
  }
}

PatternReads read_pattern(base::ByteReader& reader) {
  PatternReads pattern{{reader.u8()}};
  read_footprint_list(reader, [&] {
    PatternPart& part = pattern.shape.parts.emplace_back(PatternPart{reader.u8()});
    for (auto* const names : {&part.labels, &part.keys, &part.reads})
      read_footprint_list(reader, [&] { names->push_back(reader.u32()); });
  });
  read_footprint_list(reader, [&] {
    const std::uint64_t low = reader.u32();
    pattern.keys.push_back(low | (std::uint64_t{reader.u16()} << 32U));
  });
  const std::size_t width = pattern.shape.width();
  if (pattern.shape.parts.size() % 2 == 0 ||
      (width == 0 ? pattern.keys.size() : pattern.keys.size() % width) != 0)
    reader.fail();
  return pattern;
}

}  // namespace

CellName property_cell(std::string_view property) {
  return static_cast<CellName>(base::xxh3_128(property).low);
}

CellName label_cell(std::string_view label) {
  return static_cast<CellName>(base::xxh3_128(label, 1).low);
}

RowUse::Cell RowUse::cell(CellName name) const {
  const auto found = std::ranges::lower_bound(cells, name, {}, &Cell::name);
  return found != cells.end() && found->name == name ? *found : Cell{name};
}

bool RowUse::has_cell_with(unsigned any) const {
  return std::ranges::any_of(cells, [any](const Cell& each) { return each.has(any); });
}

bool RowUse::has_computed(CellName name) const {
  const Cell own = cell(name);
  return own.is_set() && (own.has(kUsed) || has(kUsedAll));
}

bool RowUse::has_changed(CellName name) const {
  return has(kCreated | kDeleted | kChangedAll) || cell(name).has(kChanged);
}

bool RowUse::has_change() const {
  return has(kCreated | kDeleted | kChangedAll) || has_cell_with(kChanged);
}

bool RowUse::has_finding() const {
  return has(kFound) || std::ranges::any_of(
                            cells, [this](Cell each) { return each.has(kSame) || has_kept(each); });
}

void RowUse::add_cell(CellName name, unsigned more) {
  auto at = std::ranges::lower_bound(cells, name, {}, &Cell::name);
  if (at == cells.end() || at->name != name) at = cells.insert(at, {name});
  at->flags = static_cast<std::uint16_t>(at->flags | more);
}

void RowUse::add(const RowUse& other) {
  flags |= other.flags;
  for (const Cell& each : other.cells) add_cell(each.name, each.flags);
}

void RowUse::add_later(CellName name, unsigned more) {
  constexpr unsigned kReads = kRead | kUsed | kRelative | kTested;
  add_cell(name, (more & kReads) != 0 && cell(name).is_blind() ? more & ~kReads : more);
}

void RowUse::add_later(const RowUse& later) {
  flags |= later.flags;
  for (const Cell& each : later.cells) add_later(each.name, each.flags);
}

std::size_t PatternShape::width() const {
  return static_cast<std::size_t>(
      std::ranges::count_if(parts, [](const PatternPart& part) { return !part.keys.empty(); }));
}

bool PatternShape::deletes() const { return std::ranges::any_of(parts, &PatternPart::is_deleted); }

void PatternReads::widen() {
  keys = {};
  shape.flags |= PatternShape::kCounted;
  if (shape.parts.size() > 1 && shape.parts.front().labels.empty())
    shape.flags |= PatternShape::kOfEdges;
  for (PatternPart& part : shape.parts) {
    part.reads.insert(part.reads.end(), part.keys.begin(), part.keys.end());
    part.keys.clear();
  }
}

std::string encode(const CommitFootprint& footprint) {
  base::ByteWriter writer;
  writer.u32(footprint.finder);
  writer.varint(footprint.rows.size());
  for (const UsedRows& group : footprint.rows) {
    writer.varint(group.table.value);
    put_use(writer, group.use);
    writer.varint(group.rows.size());
    for (const std::uint64_t row : group.rows) writer.u64(row);
  }
  writer.varint(footprint.patterns.size());
  for (const PatternReads& pattern : footprint.patterns) put_pattern(writer, pattern);
  if (footprint.idle_after) writer.varint(footprint.idle_after->value);
  return std::move(writer).take();
}

void append_idle_after(std::string& encoded, Position head) {
  base::ByteWriter writer(std::move(encoded));
  writer.varint(head.value);
  encoded = std::move(writer).take();
}

Result<CommitFootprint> decode_footprint(std::string_view bytes) {
  base::ByteReader reader(bytes);
  CommitFootprint footprint{reader.u32()};
  read_footprint_list(reader, [&] {
    const TableId table{reader.varint()};
    UsedRows& group = footprint.rows.emplace_back(UsedRows{table, read_use(reader)});
    read_footprint_list(reader, [&] { group.rows.push_back(reader.u64()); });
    if (!std::ranges::is_sorted(group.rows)) reader.fail();
  });
  read_footprint_list(reader, [&] { footprint.patterns.push_back(read_pattern(reader)); });
  if (reader.remaining() > 0) footprint.idle_after = Position{reader.varint()};
  BRAID_TRY(reader.finish("a footprint"));
  return footprint;
}

std::string Finding::encode() const {
  RowUse found{static_cast<std::uint16_t>(use.flags & RowUse::kFound)};
  for (const RowUse::Cell& cell : use.cells) {
    unsigned flags = cell.flags & RowUse::kSame;
    if (use.has_kept(cell)) flags |= RowUse::kRelative;
    if (cell.has(RowUse::kSkipped) && !cell.is_set()) flags |= RowUse::kSkipped;
    if (flags != 0) found.add_cell(cell.name, flags);
  }
  base::ByteWriter writer;
  writer.u32(finder);
  put_use(writer, found);
  return std::move(writer).take();
}

Result<Finding> Finding::decode(std::string_view detail) {
  base::ByteReader reader(detail);
  Finding finding{reader.u32()};
  finding.use = read_use(reader);
  BRAID_TRY(reader.finish("a finding"));
  return finding;
}

}  // namespace braid::table
