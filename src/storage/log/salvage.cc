// SPDX-License-Identifier: Apache-2.0
#include "storage/log/salvage.h"

#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/util/coding.h"
#include "storage/log/segment_walk.h"
#include "storage/log/survey.h"

namespace braid::log {
namespace {

constexpr std::uint64_t kSegmentLifeOffset = 32;

Result<std::vector<Position>> listed_segments(env::FileSystem& files,
                                              const std::string& directory) {
  std::vector<Position> firsts;
  if (env::leads_nowhere(files, directory)) return firsts;
  BRAID_ASSIGN(const auto names, files.list(directory));
  for (const std::string& name : names) {
    if (const auto first = parse_segment_name(name)) firsts.push_back(*first);
  }
  return firsts;
}

/// The next segment supersedes this one from `end` on.
Status read_intact_frames(const env::File& file, const GraphId& graph, Position end,
                          const RecordVisitor& visit) {
  WindowReader reader(file, kBlockBytes);  // an unreadable block must not hide its neighbours
  // The header's checksum is ignored: the seal of each frame proves the key.
  SegmentKey key{graph};
  const auto stored = reader.view(kSegmentLifeOffset, sizeof(key.life) + key.salt.size());
  if (!stored) return Unit{};
  base::ByteReader fields(*stored);
  key.life = fields.u64();
  key.salt = fields.array<decltype(key.salt)>();
  BRAID_ASSIGN(const std::uint64_t size_bytes, file.size());
  for (std::uint64_t offset = kBlockBytes; offset < size_bytes; offset += kBlockBytes) {
    const auto block = reader.view(offset, kFrameHeaderBytes);
    if (!block || !has_frame_magic(*block)) continue;
    const auto header = decode_frame_header(key, *block, offset);
    if (!header || header->first >= end) continue;
    const auto frame = reader.view(offset, header->frame_bytes());
    if (!frame) continue;
    const auto records = decode_frame_records(key, *header, *frame);
    if (!records) continue;
    for (const Record& record : *records) BRAID_TRY(visit(record));
    offset += header->frame_bytes() - kBlockBytes;
  }
  return Unit{};
}

}  // namespace

Result<std::optional<GraphId>> find_log_owner(env::FileSystem& files, const std::string& directory,
                                              std::optional<GraphId> expected) {
  std::optional<GraphId> owner;
  BRAID_ASSIGN(const auto firsts, listed_segments(files, directory));
  for (const Position first : firsts) {
    const std::string path = env::join(directory, segment_name(first));
    const auto file = files.open(path, env::OpenMode::kRead);
    if (!file) continue;
    const auto header = read_segment_header(**file, path);
    if (header && (!owner || header->key.graph == expected)) owner = header->key.graph;
  }
  return owner ? owner : expected;
}

Status read_intact_records(env::FileSystem& files, const std::string& directory,
                           const GraphId& graph, const RecordVisitor& visit) {
  BRAID_ASSIGN(const auto firsts, listed_segments(files, directory));
  for (std::size_t i = 0; i < firsts.size(); ++i) {
    const auto file =
        files.open(env::join(directory, segment_name(firsts[i])), env::OpenMode::kRead);
    if (!file && file.error().code() == ErrorCode::permission) return file.error();
    const Position end = i + 1 < firsts.size() ? firsts[i + 1] : Position{UINT64_MAX};
    if (file) BRAID_TRY(read_intact_frames(**file, graph, end, visit));
  }
  return Unit{};
}

}  // namespace braid::log
