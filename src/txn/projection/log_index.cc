// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/log_index.h"

#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "base/util/references.h"

namespace braid::projection {
namespace {

// Readers scan a shorter tail quickly, so it is not worth a file.
constexpr std::uint64_t kDueRecords = 1'024;
constexpr std::uint64_t kBriefRecordsMax = 4'096;
// A segment is built in memory.
constexpr std::size_t kSegmentPostingsMax = std::size_t{1} << 22U;
constexpr std::size_t kBriefPostingsMax = std::size_t{1} << 17U;
constexpr std::string_view kSegmentSuffix = ".index";

std::string segment_prefix(Position first) { return fmt::format("{:020}-", first.value); }

std::string segment_name(const SnapshotFile& segment) {
  return fmt::format("{}{:020}{}", segment_prefix(Position{segment.part}),
                     segment.watermark.position.value, kSegmentSuffix);
}

Watermark cursor_of(const std::vector<SnapshotFile>& segments) {
  return segments.empty() ? Watermark() : segments.back().watermark;
}

Result<std::optional<commit::CommitRecord>> decode_write(const log::Record& record,
                                                         const GraphId& graph) {
  using Decoded = std::optional<commit::CommitRecord>;
  if (record.type == state::number_of(state::RecordType::branch_changed)) {
    commit::CommitRecord write;
    BRAID_ASSIGN(write.batch, commit::batch_of(record, graph));
    return Decoded(std::move(write));
  }
  BRAID_ASSIGN(const bool has_rows, commit::changes_rows(record));
  if (!has_rows && record.type != state::number_of(state::RecordType::transaction))
    return Decoded();
  BRAID_ASSIGN(commit::CommitRecord write, commit::decode_commit(record, graph));
  return write.receipt.commit ? Decoded(std::move(write)) : Decoded();
}

Status follow_outbox(const commit::CommitRecord& write, Watermark& cursor) {
  if (!write.meta) return Unit{};
  if (write.meta->sequence != cursor.sequence.next()) {
    return Error(ErrorCode::outbox_order_gap, "the next outbox event does not follow the cursor")
        .with("expected", cursor.sequence.next().value)
        .with("actual", write.meta->sequence.value)
        .with("remedy", "run \"<@projection rebuild>\""_refs);
  }
  cursor.sequence = write.outbox.back().sequence;
  cursor.version = write.meta->version;
  return Unit{};
}

}  // namespace

Result<LogIndex::Segments> LogIndex::open_segments() const {
  BRAID_ASSIGN(std::vector<std::string> names, folder_.list());
  Segments segments;
  for (int relistings = 0;;) {
    const std::string prefix = segment_prefix(cursor_of(segments).position.next());
    const auto longest = std::find_if(names.rbegin(), names.rend(), [&](const std::string& file) {
      return file.starts_with(prefix) && file.ends_with(kSegmentSuffix);
    });
    if (longest == names.rend()) return segments;
    BRAID_ASSIGN(auto segment, open_snapshot(folder_, kFormatVersion, *longest));
    if (!segment) {  // the writer may have merged it since the listing
      if (++relistings > 2) return segments;
      BRAID_ASSIGN(names, folder_.list());
      segments.clear();
      continue;
    }
    if (segment_name(*segment) != *longest || segment->watermark.position.value < segment->part)
      return folder_.unusable(*longest, Error(ErrorCode::corrupt, "the file has the wrong name"));
    segments.push_back(*std::move(segment));
  }
}

Result<std::vector<Posting>> LogIndex::postings_of(const SnapshotFile& segment,
                                                   const KeyRange& range) const {
  auto postings = read_postings(segment.body, range);
  if (!postings) return folder_.unusable(segment_name(segment), postings.error());
  return postings;
}

Result<ProjectionProgress> LogIndex::status(const RootPointer& root) const {
  BRAID_ASSIGN(const Segments segments, open_segments());
  for (const SnapshotFile& segment : segments) BRAID_TRY(postings_of(segment, {}));
  const Watermark cursor = cursor_of(segments);
  const Version newest = std::max(root->counters.version, cursor.version);
  return ProjectionProgress{cursor.sequence, newest.value - cursor.version.value};
}

Result<bool> LogIndex::scan(Position first, Position last,
                            const ProjectionVisitor<LoggedWrite>& visit) const {
  if (first > last) return true;
  const auto show = [&](const log::Record& record) -> Result<base::Visit> {
    BRAID_ASSIGN(auto write, decode_write(record, store_.graph));
    if (!write) return base::Visit::kContinue;
    BRAID_ASSIGN(const bool wants_more, visit({record, *std::move(write)}));
    return base::stop_if(!wants_more);
  };
  BRAID_ASSIGN(const bool is_stopped, store_.log.read_until(first, last, show));
  return !is_stopped;
}

Result<std::vector<Position>> LogIndex::positions_in(const SnapshotFile& segment,
                                                     std::span<const KeyRange> ranges,
                                                     Match match) const {
  std::vector<Position> positions;
  for (std::size_t i = 0; i < ranges.size(); ++i) {
    BRAID_ASSIGN(const auto postings, postings_of(segment, ranges[i]));
    std::vector<Position> next = match == Match::kAny ? positions : std::vector<Position>();
    for (const Posting& posting : postings) {
      if (i == 0 || match == Match::kAny ||
          std::binary_search(positions.begin(), positions.end(), posting.position))
        next.push_back(posting.position);
    }
    std::sort(next.begin(), next.end());
    next.erase(std::unique(next.begin(), next.end()), next.end());
    positions = std::move(next);
    if (match == Match::kAll && positions.empty()) break;
  }
  return positions;
}

Status LogIndex::find(const manifest::Root& root, std::span<const KeyRange> ranges, Match match,
                      const ProjectionVisitor<LoggedWrite>& visit) const {
  BRAID_ASSIGN(const Segments segments, open_segments());
  for (const SnapshotFile& segment : segments) {
    BRAID_ASSIGN(const auto positions, positions_in(segment, ranges, match));
    for (std::size_t i = 0; i < positions.size(); ++i) {
      const Position first = positions[i];
      while (i + 1 < positions.size() && positions[i + 1] == positions[i].next()) ++i;
      BRAID_ASSIGN(const bool wants_more,
                   scan(first, std::min(positions[i], root.position), visit));
      if (!wants_more) return Unit{};
    }
  }
  const auto visit_if_matching = [&](const LoggedWrite& write) -> Result<bool> {
    BRAID_ASSIGN(const Keys keys, keys_of(root, write));
    const auto has_key = [&](const KeyRange& range) {
      return std::ranges::any_of(keys, [&](std::uint64_t key) { return range.contains(key); });
    };
    const bool matches = match == Match::kAll ? std::ranges::all_of(ranges, has_key)
                                              : std::ranges::any_of(ranges, has_key);
    if (!matches) return true;
    return visit(write);
  };
  BRAID_TRY(scan(cursor_of(segments).position.next(), root.position, visit_if_matching));
  return Unit{};
}

Result<std::vector<Posting>> LogIndex::index_records(const manifest::Root& root, Watermark& cursor,
                                                     bool is_brief,
                                                     const MayGoOn& may_go_on) const {
  Position last = root.position;
  if (is_brief) last = std::min(last, Position{cursor.position.value + kBriefRecordsMax});
  std::vector<Posting> postings;
  BRAID_TRY(scan(cursor.position.next(), last, [&](const LoggedWrite& write) -> Result<bool> {
    BRAID_TRY(may_go_on());
    BRAID_TRY(follow_outbox(write.commit, cursor));
    BRAID_ASSIGN(const Keys keys, keys_of(root, write));
    for (const std::uint64_t key : keys) postings.push_back({key, write.record.position});
    if (postings.size() < (is_brief ? kBriefPostingsMax : kSegmentPostingsMax / 4)) return true;
    last = write.record.position;
    return false;
  }));
  BRAID_ASSIGN(const log::Record record, log::read_one(store_.log, last));
  cursor = {store_.graph, last, record.hash, cursor.sequence, cursor.version};
  std::sort(postings.begin(), postings.end());
  postings.erase(std::unique(postings.begin(), postings.end()), postings.end());
  return postings;
}

Status LogIndex::add_segment(const manifest::Root& root, Segments segments, bool is_brief,
                             const MayGoOn& may_go_on) const {
  SnapshotFile next;
  next.watermark = cursor_of(segments);
  next.part = next.watermark.position.next().value;
  BRAID_ASSIGN(auto postings, index_records(root, next.watermark, is_brief, may_go_on));
  for (; !segments.empty(); segments.pop_back()) {
    const std::size_t size = segments.back().body.size() / kPostingBytes;
    if (size > 2 * postings.size() ||
        size + postings.size() > (is_brief ? kBriefPostingsMax : kSegmentPostingsMax))
      break;
    BRAID_TRY(may_go_on());
    BRAID_ASSIGN(const auto older, postings_of(segments.back(), {}));
    const auto middle = postings.insert(postings.end(), older.begin(), older.end());
    std::inplace_merge(postings.begin(), middle, postings.end());
    next.part = segments.back().part;
  }
  const std::string body = encode_postings(postings);
  next.body = body;
  return folder_.put(segment_name(next), encode_snapshot({name(), kFormatVersion}, next));
}

Status LogIndex::advance(const RootPointer& root, ProjectionEffort effort,
                         const MayGoOn& may_go_on) {
  const bool is_brief = effort == ProjectionEffort::kBrief;
  const std::uint64_t due = effort == ProjectionEffort::kAll ? 1 : kDueRecords;
  for (bool has_written = false;; has_written = true) {
    BRAID_TRY(may_go_on());
    BRAID_ASSIGN(Segments segments, open_segments());
    std::vector<std::string> names;
    std::ranges::transform(segments, std::back_inserter(names), segment_name);
    BRAID_TRY(folder_.keep_only(std::move(names)));
    const bool is_due = cursor_of(segments).position.value + due <= root->position.value;
    if (!is_due || (is_brief && has_written)) return Unit{};
    BRAID_TRY(add_segment(*root, std::move(segments), is_brief, may_go_on));
  }
}

}  // namespace braid::projection
