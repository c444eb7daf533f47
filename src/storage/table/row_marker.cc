// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_marker.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <ranges>
#include <set>

#include "base/env/cap.h"
#include "base/util/hash.h"
#include "base/value/value_codec.h"
#include "storage/table/change_builder.h"
#include "storage/table/declared_keys.h"
#include "storage/table/row_naming.h"
#include "storage/table/schemaless_row.h"

namespace braid::table {

void RowNote::assign_all(const schema::RecordType& type, const RowImage& row) {
  if (type.is_schemaless) {
    for (const std::string& name : schemaless_properties(row).names) assign(name);
    return;
  }
  for (std::size_t i = 0; i < row.values.size(); ++i) {
    if (!row.values[i].is_null()) assign(type.properties[i].name);
  }
}

void RowNote::add_changes(const schema::RecordType& type, const RowImage& before,
                          const RowImage& after) {
  if (type.is_schemaless) {
    for (const CellName name : RowNaming({&type}).differences(&before, &after))
      use.add_cell(name, RowUse::kChanged);
    return;
  }
  if (before.src != after.src || before.dst != after.dst) use.add_cell(kEndsCell, RowUse::kChanged);
  for (std::size_t i = 0; i < after.values.size(); ++i) {
    if (!columnar::same_value(before.values[i], after.values[i]))
      use.add_cell(property_cell(type.properties[i].name), RowUse::kChanged);
  }
}

RowNote note_of_load(const RowWrite& write, WriteMode mode, const RowImage& stored,
                     const RowImage& made) {
  RowNote note{.use = {RowUse::kAsserted | RowUse::kLoaded}};
  const schema::RecordType& type = *write.type;
  if (type.is_schemaless) {
    note.assign_all(type, made);
    for (const std::string& label : labels_or_type(made))
      note.use.add_cell(label_cell(label), RowUse::kPattern);
  } else {
    for (const auto& [index, value] : write.assigned) note.assign(type.properties[index].name);
  }
  if (mode != WriteMode::merge) note.assign_all(type, stored);
  return note;
}

void RowMarker::add_row(const schema::RecordType& type, RowNote note, const RowImage& after,
                        Position stamp) {
  if (keeps_notes()) notes_.rows.emplace_back(NotedRow{type.id, after.id}, note.is_recreated);
  if (note.is_recreated) {
    marks_.push_back(
        {MarkKind::kDeleted, type.id, row_mark_hash(salt(), after.id), {}, {}, after.id});
    note.assign_all(type, after);
  }
  const auto is_changed = [](const RowUse::Cell& cell) { return cell.has(RowUse::kChanged); };
  if (image_->notes_assignments(type) || note.use.flags != 0 || !uses_.empty() ||
      !std::ranges::all_of(note.use.cells, is_changed))
    uses_.add(type.id, after.id, note.use, stamp);
}

void RowMarker::add_absorption(Absorption absorption) {
  // An edge that moves is absorbed by a new one with its id.
  if (absorption.survivor != absorption.absorbed)
    notes_.absorptions.push_back(std::move(absorption));
}

void RowMarker::add_rows(RowMarker&& other) {
  uses_.append(other.uses_);
  std::ranges::move(other.marks_, std::back_inserter(marks_));
  std::ranges::move(other.notes_.rows, std::back_inserter(notes_.rows));
}

// A new row that has absorbed a stored one passes that on to the row that absorbs it.
Status RowMarker::mark_survivors() {
  if (notes_.absorptions.empty()) return Unit{};
  const Image& stored = image_->whole();
  std::set<NotedRow> survivors;
  for (const auto& [survivor, absorbed] : notes_.absorptions) {
    BRAID_ASSIGN(const auto found, stored.find(absorbed.table, absorbed.id));
    if (survivors.erase(absorbed) > 0 || found) survivors.insert(survivor);
  }
  for (const auto& [table, id] : survivors) {
    BRAID_ASSIGN(const auto found, stored.find(table, id));
    if (found)
      marks_.push_back({MarkKind::kAbsorbed, table, row_mark_hash(salt(), id), {}, {}, id});
  }
  return Unit{};
}

// Each stored row that is absorbed leads to its last survivor, and each key of a node to that node.
// A survivor that has absorbed the empty id is a new edge that only continues another.
Result<std::vector<Mark>> RowMarker::successor_marks() const {
  // The rest of the commit's record is for its rows, its footprint and its other marks.
  constexpr env::Cap kSuccessorBytesMax{std::uint64_t{5} << 19U, 1'000, env::Beyond::kRefuses};
  constexpr std::uint64_t kMarkBytes = 20;
  std::vector<Mark> marks;
  std::map<NotedRow, const NotedRow*> last;
  std::uint64_t bytes = 0;
  std::set<NotedRow> moved;
  for (const auto& [survivor, absorbed] : notes_.absorptions) {
    if (absorbed.id.empty()) moved.insert(survivor);
  }
  const auto add = [&](TableId table, std::uint64_t row, const std::string& id) {
    const JoinEnd end{id, true, !moved.contains({table, id}), true};
    marks.push_back({MarkKind::kJoined, table, row, {}, end.encode()});
    bytes += kMarkBytes + id.size();
  };
  for (const auto& [survivor, absorbed] : std::views::reverse(notes_.absorptions)) {
    const auto later = last.find(survivor);
    const NotedRow* const successor = last[absorbed] =
        later == last.end() ? &survivor : later->second;
    if (absorbed.id.empty() || successor->table != absorbed.table || *successor == absorbed)
      continue;
    BRAID_ASSIGN(const auto stored, image_->whole().row(absorbed.table, absorbed.id));
    if (!stored) continue;
    add(absorbed.table, row_mark_hash(salt(), absorbed.id), successor->id);
    const schema::NodeType* const type = image_->schema().node_type(absorbed.table);
    if (type == nullptr) continue;
    for (const DeclaredKey& key : declared_keys({type})) {
      if (const auto values = key_values(*type, key, stored->row))
        add(absorbed.table, alias_hash(salt(), key, *values), absorbed.id);
    }
  }
  if (bytes <= kSuccessorBytesMax()) return marks;
  return Error(ErrorCode::resource_limit,
               "the commit absorbs too many nodes and edges to record the successor of each")
      .with("resource", "successor_bytes")
      .with("limit", kSuccessorBytesMax())
      .with("actual", bytes)
      .with("remedy", "merge fewer nodes in each commit, as with CALL { ... } IN TRANSACTIONS");
}

Status RowMarker::finish(BuiltChanges& built) && {
  if (keeps_notes()) {
    built.notes = std::move(notes_);
  } else {
    BRAID_TRY(mark_survivors());
    MarkCollector collector;
    for (Mark& mark : marks_) collector.add(std::move(mark));
    built.marks = std::move(collector).take();
    BRAID_ASSIGN(std::vector<Mark> successors, successor_marks());
    std::ranges::move(successors, std::back_inserter(built.marks));
  }
  built.uses = std::move(uses_);
  return Unit{};
}

std::uint32_t finder_of(std::string_view principal, std::string_view purpose) {
  return static_cast<std::uint32_t>(base::xxh3_128(purpose, base::xxh3_128(principal).low).low);
}

void finish_footprint(BuiltChanges& built, const Image& image, std::string_view principal,
                      std::string_view purpose) {
  using Need = FootprintBuilder::Need;
  if (built.uses.empty() && !image.has_branches()) return;
  Need need = image.has_branches() ? Need::kAll : Need::kFindings;
  for (const schema::TypeRef type : schema::types_of(image.schema())) {
    if (need == Need::kFindings && type->has_merge_rule) need = Need::kAssignments;
  }
  CommitFootprint footprint =
      std::exchange(built.uses, {}).finish(built.changes, need, &built.entries);
  footprint.finder = finder_of(principal, purpose);
  if (!footprint.empty())
    built.marks.push_back({.kind = MarkKind::kFootprint, .detail = encode(footprint)});
}

}  // namespace braid::table
