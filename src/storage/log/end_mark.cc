// SPDX-License-Identifier: Apache-2.0
#include "storage/log/end_mark.h"

#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid::log {
namespace {

constexpr std::size_t kEndMarkBytes = 28;
// A read that overlaps the writer's update may be torn.
constexpr int kEndMarkReadsMax = 3;

std::string encode_end_mark(const GraphId& graph, Position last) {
  base::ByteWriter out;
  out.u64(last.value);
  out.array(graph.ulid.bytes);
  out.u32(base::crc32c(out.view()));
  return std::move(out).take();
}

}  // namespace

Result<Position> read_end_mark(env::FileSystem& files, const std::string& path,
                               const GraphId& graph) {
  for (int attempt = 0; attempt < kEndMarkReadsMax; ++attempt) {
    const auto bytes = env::read_file(files, path, kEndMarkBytes);
    if (!bytes && bytes.error().code() == ErrorCode::resource_limit) break;
    if (!bytes) return bytes.error();
    const Position last{base::ByteReader(*bytes).u64()};
    if (*bytes == encode_end_mark(graph, last)) return last;
  }
  return Error(ErrorCode::corrupt, "the end mark of the log is damaged").with("file", path);
}

Position marked_end(env::FileSystem& files, const std::string& path, const GraphId& graph) {
  const Result<Position> last = read_end_mark(files, path, graph);
  return last ? *last : Position{};
}

Status EndMark::open() {
  const auto found = files_.stat(path_);
  BRAID_ASSIGN(const bool is_link, files_.is_link(path_));
  // A linked file is shared with a copy of the graph, whose log does not grow with this one.
  const bool is_usable =
      found && !is_link && found->links_count == 1 && found->size_bytes <= kEndMarkBytes;
  if (!is_usable && (found || is_link)) BRAID_TRY(files_.remove(path_));
  BRAID_ASSIGN(
      file_, files_.open(path_, is_usable ? env::OpenMode::kReadWrite : env::OpenMode::kCreateNew));
  return Unit{};
}

void EndMark::advance(Position durable) {
  if (file_ == nullptr && !open()) return;
  static_cast<void>(file_->write_at(0, encode_end_mark(graph_, durable)).ok());
}

}  // namespace braid::log
