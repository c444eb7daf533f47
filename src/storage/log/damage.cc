// SPDX-License-Identifier: Apache-2.0
#include "storage/log/damage.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

#include "storage/log/frame.h"
#include "storage/log/segment_walk.h"
#include "storage/log/survey.h"

namespace braid::log {
namespace {

using Note = std::function<void(const Error&)>;

struct FoundSegment {
  SegmentFile segment;
  std::unique_ptr<env::File> file;
};

Result<FoundSegment> open_found(env::FileSystem& files, const std::string& path) {
  FoundSegment found;
  BRAID_ASSIGN(found.file, files.open(path, env::OpenMode::kRead));
  BRAID_ASSIGN(const SegmentHeader header, read_segment_header(*found.file, path));
  found.segment = {path, header};
  return found;
}

/// Before a frame behind damage, as that frame tells it.
Result<WalkState> state_before(const FoundSegment& in, std::uint64_t offset) {
  const auto& [path, header] = in.segment;
  BRAID_ASSIGN(const std::string block, env::read_exactly(*in.file, path, offset, kBlockBytes));
  BRAID_ASSIGN(const FrameHeader frame, decode_frame_header(header.key, block, offset));
  WalkState state = start_of(header);
  state.offset = offset;
  state.next = frame.first;
  state.hash = frame.hash_before;
  state.epoch = frame.epoch;
  state.time_ms = frame.time_ms;
  return state;
}

/// Walks up to the position where the next segment begins. `next`: nullopt for the last segment,
/// whose last frame may be torn.
Result<WalkState> walk_over_damage(const FoundSegment& in, std::optional<Position> next,
                                   const Note& note) {
  WalkState state = start_of(in.segment.header);
  std::optional<SegmentWalker> walker(std::in_place, *in.file, in.segment);
  std::optional<Error> damaged_group;
  std::uint64_t looked_twice_at = 0;
  while (state.last_kind != FrameKind::kContinued && (!next || state.next < *next)) {
    const auto frame = walker->step(state);
    if (frame && frame->has_value()) {
      if (damaged_group) note(*damaged_group);
      damaged_group.reset();
      if ((*frame)->kind != FrameKind::kRecords) continue;
      BRAID_ASSIGN(const std::string_view bytes, walker->frame_bytes(**frame));
      const auto records = decode_frame_records(in.segment.header.key, **frame, bytes);
      if (!records) damaged_group = at_place(records.error(), in.segment.path, (*frame)->offset);
      continue;
    }
    const Error found = frame ? walker->missing_frame(state, "a frame is damaged") : frame.error();
    SegmentWalker scanner(*in.file, in.segment);
    BRAID_ASSIGN(const auto later, scanner.find_frame_after(state.offset));
    if (!later && !next) return state;  // L12
    if (later && looked_twice_at != state.offset) {
      // A writer beside us may have appended since.
      looked_twice_at = state.offset;
      walker.emplace(*in.file, in.segment);
      continue;
    }
    if (damaged_group) note(*damaged_group);
    damaged_group.reset();
    note(found);
    if (!later) return state;
    BRAID_ASSIGN(state, state_before(in, *later));
  }
  if (damaged_group) note(*damaged_group);
  return state;
}

}  // namespace

void find_damage(env::FileSystem& files, const std::string& directory, const Note& note) {
  const auto names = files.list(directory);
  if (!names) return note(names.error());
  std::vector<Position> firsts;
  for (const std::string& name : *names) {
    if (const auto first = parse_segment_name(name)) firsts.push_back(*first);
  }
  std::sort(firsts.begin(), firsts.end());
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    const auto found = open_found(files, env::join(directory, segment_name(firsts[i])));
    if (!found) {
      note(found.error());
      continue;
    }
    const bool is_last = i + 1 == firsts.size();
    const auto next = is_last ? std::nullopt : std::optional<Position>(firsts[i + 1]);
    const auto end = walk_over_damage(*found, next, note);
    if (!end) {
      note(end.error());
    } else if (end->last_kind == FrameKind::kContinued && (!next || end->next < *next)) {
      note(corrupt_at(env::join(directory, segment_name(end->next)), 0, "a log segment is missing",
                      "a segment", "no file"));
    }
  }
}

}  // namespace braid::log
