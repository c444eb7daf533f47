// SPDX-License-Identifier: Apache-2.0
#include "storage/table/marks.h"

#include <algorithm>
#include <iterator>

#include "base/env/cap.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/state/keys.h"
#include "storage/table/commit_footprint.h"

namespace braid::table {
namespace {

constexpr std::uint8_t kMarksEncoding = 1;
constexpr std::size_t kConfirmedItemBytes = 4;
constexpr std::size_t kReplayedItemBytes = 17;
constexpr std::size_t kRuledItemBytes = 16;
/// An encoded mark without its texts, at most.
constexpr std::uint64_t kFixedMarkBytes = 32;
/// Joins and the coverage concern all branches. Their keys name main, which is never deleted.
constexpr BranchIncarnation kSharedMarksBranch{1};

void put_commit_place(base::ByteWriter& writer, CommitPlace place) {
  writer.varint(place.branch.value);
  writer.varint(place.position.value);
}

CommitPlace read_commit_place(base::ByteReader& reader) {
  const BranchIncarnation branch{reader.varint()};
  return {branch, Position{reader.varint()}};
}

MarkKind read_mark_kind(base::ByteReader& reader) {
  const std::uint8_t kind = reader.u8();
  if (kind == 0 || kind > static_cast<std::uint8_t>(MarkKind::kCaughtUp)) reader.fail();
  return static_cast<MarkKind>(kind);
}

/// The kFinding marks of a footprint. A damaged one has none, and fails the merge that reads it.
void append_findings(const Mark& mark, CommitPlace place,
                     std::vector<std::pair<std::string, std::string>>& entries) {
  const Result<CommitFootprint> footprint = decode_footprint(mark.detail);
  if (!footprint) return;
  const std::string suffix = state::version_suffix(place.position);
  for (const UsedRows& group : footprint->rows) {
    if (!group.use.has_finding()) continue;
    base::ByteWriter value;
    put_commit_place(value, mark.origin ? mark.origin : place);
    value.bytes(Finding{footprint->finder, group.use}.encode());
    const std::vector<std::uint64_t> any_row{0};
    for (const std::uint64_t row : group.rows.empty() ? any_row : group.rows) {
      entries.emplace_back(
          mark_version_prefix(group.table, place.branch, MarkKind::kFinding, row) + suffix,
          value.view());
    }
  }
}

}  // namespace

std::uint64_t row_mark_hash(std::uint64_t salt, std::string_view id) {
  return std::max<std::uint64_t>(base::xxh3_128(id, ~salt).low, 1);
}

std::string confirmed_item(std::string_view property) {
  base::ByteWriter writer;
  writer.u32(static_cast<std::uint32_t>(base::xxh3_128(property).low));
  return std::move(writer).take();
}

std::string replayed_item(const Replay& replay) {
  base::ByteWriter writer;
  writer.u64(replay.commit.branch.value);
  writer.u64(replay.commit.position.value);
  writer.u8(replay.is_revert ? 1 : 0);
  return std::move(writer).take();
}

std::vector<Replay> replays_in(std::string_view detail) {
  std::vector<Replay> replays;
  for (base::ByteReader reader(detail); reader.remaining() >= kReplayedItemBytes;) {
    Replay& replay = replays.emplace_back();
    replay.commit.branch.value = reader.u64();
    replay.commit.position.value = reader.u64();
    replay.is_revert = reader.u8() != 0;
  }
  return replays;
}

bool has_item(std::string_view detail, std::string_view item) {
  for (; detail.size() >= item.size(); detail.remove_prefix(item.size())) {
    if (detail.starts_with(item)) return true;
  }
  return false;
}

std::string ruled_item(std::string_view label, std::string_view scope) {
  std::string item = confirmed_item(label).append(scope);
  item.resize(kRuledItemBytes);
  return item;
}

std::set<std::string> ruled_items_in(const std::vector<Mark>& marks) {
  std::set<std::string> items;
  for (const Mark& mark : marks) {
    for (std::size_t at = 0; at < mark.detail.size(); at += kRuledItemBytes)
      items.insert(mark.detail.substr(at, kRuledItemBytes));
  }
  return items;
}

void MarkCollector::add_items(const Mark& mark, Group& group) {
  std::size_t size = kRuledItemBytes;
  switch (mark.kind) {
    case MarkKind::kConfirmed: size = kConfirmedItemBytes; break;
    case MarkKind::kReplayed: size = kReplayedItemBytes; break;
    case MarkKind::kRuled: break;
    default: return;
  }
  for (std::size_t at = 0; at + size <= mark.detail.size(); at += size)
    group.items.insert(mark.detail.substr(at, size));
}

void MarkCollector::add(Mark mark) {
  Group& group = groups_[{mark.kind, mark.table}];
  if (group.is_widened) return add_items(mark, group);
  const std::uint64_t bytes = kFixedMarkBytes + mark.detail.size() + mark.id.size();
  group.marks.push_back(std::move(mark));
  group.bytes += bytes;
  bytes_ += bytes;
  constexpr env::Cap kListedBytesMax{kBytesMax, 200, env::Beyond::kConflicts};
  if (bytes_ <= kListedBytesMax()) return;
  const auto size_of = [](const auto& entry) { return entry.second.bytes; };
  Group& largest = std::ranges::max_element(groups_, {}, size_of)->second;
  for (const Mark& each : std::exchange(largest.marks, {})) add_items(each, largest);
  bytes_ -= std::exchange(largest.bytes, 0);
  largest.is_widened = true;
}

std::vector<Mark> MarkCollector::take() && {
  std::vector<Mark> all;
  for (auto& [key, group] : groups_) {
    std::ranges::move(group.marks, std::back_inserter(all));
    if (!group.is_widened) continue;
    Mark& any = all.emplace_back(Mark{key.first, key.second, 0, common_origin_});
    for (const std::string& item : group.items) any.detail += item;
  }
  std::sort(all.begin(), all.end());
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

std::string encode(const std::vector<Mark>& marks) {
  base::ByteWriter writer;
  writer.u8(kMarksEncoding);
  writer.varint(marks.size());
  for (const Mark& mark : marks) {
    writer.u8(static_cast<std::uint8_t>(mark.kind));
    writer.varint(mark.table.value);
    writer.varint(mark.row);
    put_commit_place(writer, mark.origin);
    writer.bytes(mark.detail);
    writer.bytes(mark.id);
    put_commit_place(writer, mark.place);
  }
  return std::move(writer).take();
}

Result<std::vector<Mark>> decode_marks(std::string_view bytes) {
  base::ByteReader reader(bytes);
  std::vector<Mark> marks;
  if (reader.u8() != kMarksEncoding) reader.fail();
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    Mark& mark = marks.emplace_back();
    mark.kind = read_mark_kind(reader);
    mark.table = TableId{reader.varint()};
    mark.row = reader.varint();
    mark.origin = read_commit_place(reader);
    mark.detail = reader.bytes();
    mark.id = reader.bytes();
    mark.place = read_commit_place(reader);
  }
  if (marks.empty()) reader.fail();
  BRAID_TRY(reader.finish("marks section"));
  return marks;
}

std::string mark_kind_prefix(TableId table, BranchIncarnation branch, MarkKind kind) {
  return state::mark_prefix(table, branch) + static_cast<char>(kind);
}

std::string mark_version_prefix(TableId table, BranchIncarnation branch, MarkKind kind,
                                std::uint64_t row) {
  std::string key = mark_kind_prefix(table, branch, kind);
  base::put_big_endian(key, row);
  return key;
}

void append_mark_effects(const std::vector<Mark>& marks, CommitPlace own,
                         std::vector<state::StateWrite>& writes) {
  std::vector<std::pair<std::string, std::string>> entries;
  for (const Mark& mark : marks) {
    const CommitPlace place = mark.place.branch == BranchIncarnation{} ? own : mark.place;
    const bool is_shared = mark.kind == MarkKind::kJoined || mark.kind == MarkKind::kCovered;
    const auto add = [&](std::uint64_t row) {
      base::ByteWriter value;
      put_commit_place(value, mark.origin ? mark.origin : place);
      value.bytes(mark.detail);
      entries.emplace_back(
          mark_version_prefix(mark.table, is_shared ? kSharedMarksBranch : place.branch, mark.kind,
                              row) +
              state::version_suffix(place.position),
          std::move(value).take());
    };
    add(mark.row);
    if (mark.kind == MarkKind::kBrought) add(mark.origin.branch.value);
    if (mark.kind == MarkKind::kFootprint) append_findings(mark, place, entries);
  }
  std::ranges::stable_sort(entries, {}, &std::pair<std::string, std::string>::first);
  for (auto entry = entries.begin(); entry != entries.end();) {
    auto& [key, value] = *entry;
    for (++entry; entry != entries.end() && entry->first == key; ++entry) value += entry->second;
    writes.push_back({std::move(key), std::move(value)});
  }
}

Result<std::vector<Mark>> marks_of_entry(std::string_view key, std::string_view value) {
  BRAID_ASSIGN(const state::MarkKey entry, state::decode_mark_key(key));
  std::vector<Mark> marks;
  base::ByteReader reader(value);
  do {
    Mark& mark =
        marks.emplace_back(Mark{static_cast<MarkKind>(entry.kind), entry.table, entry.row});
    mark.place = {entry.branch, entry.position};
    mark.origin = read_commit_place(reader);
    mark.detail = reader.bytes();
  } while (reader.remaining() > 0 && !reader.failed());
  BRAID_TRY(reader.finish("a mark entry"));
  return marks;
}

std::string entry_value(const std::vector<Mark>& marks) {
  base::ByteWriter value;
  for (const Mark& mark : marks) {
    put_commit_place(value, mark.origin);
    value.bytes(mark.detail);
  }
  return std::move(value).take();
}

std::string JoinEnd::encode() const {
  return static_cast<char>((is_earlier ? 1 : 0) + (is_named ? 2 : 0) + (is_absorbed ? 4 : 0)) +
         other_id;
}

JoinEnd JoinEnd::decode(std::string_view detail) {
  if (detail.empty()) return {};
  const auto flags = static_cast<std::uint8_t>(detail.front());
  return {std::string(detail.substr(1)), (flags & 1U) != 0, (flags & 2U) != 0, (flags & 4U) != 0};
}

}  // namespace braid::table
