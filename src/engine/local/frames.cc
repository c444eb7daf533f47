// SPDX-License-Identifier: Apache-2.0
#include "engine/local/frames.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/error_names.h"

namespace braid::local {
namespace {

constexpr std::size_t kFrameHeaderBytes = 5;
constexpr std::size_t kFramePartsMax = std::size_t{1} << 20U;

/// Allocates only as the bytes arrive.
Result<std::string> read_counted(const ReadBytes& read, std::size_t size,
                                 const std::function<Status(std::size_t)>& grow = {}) {
  std::string bytes;
  for (std::size_t filled = 0; filled < size;) {
    bytes.resize(std::min(size, filled + 2 * kPieceBytes));
    BRAID_ASSIGN(const std::size_t count, read(bytes.data() + filled, bytes.size() - filled));
    if (count == 0) return malformed_frames("it ends before its last frame");
    if (grow) BRAID_TRY(grow(2 * count));  // the parts are a copy
    filled += count;
  }
  return bytes;
}

}  // namespace

const std::string& Frame::part(std::size_t index) const {
  static const std::string kAbsent;
  return index < parts.size() ? parts[index] : kAbsent;
}

Parts Frame::parts_from(std::size_t index) const {
  return {parts.begin() + static_cast<std::ptrdiff_t>(std::min(index, parts.size())), parts.end()};
}

Error malformed_frames(std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("the command stream is malformed: {}", problem))
      .with("remedy", "use the same version of braid for the client and the server");
}

void append_frame(std::string& out, FrameKind kind, const Parts& parts) {
  base::ByteWriter payload;
  for (const std::string& part : parts) payload.bytes(part);
  out += static_cast<char>(kind);
  base::put_big_endian(out, static_cast<std::uint32_t>(payload.size()));
  out += payload.view();
}

Result<Frame> read_frame(const ReadBytes& read, const std::function<Status(std::size_t)>& grow) {
  BRAID_ASSIGN(const std::string header, read_counted(read, kFrameHeaderBytes));
  const std::size_t size = base::big_endian_u32(std::string_view(header).substr(1));
  if (size > kFrameBytesMax) {
    return Error(ErrorCode::resource_limit, "a frame of the command stream is too large")
        .with("limit", kFrameBytesMax);
  }
  BRAID_ASSIGN(const std::string payload, read_counted(read, size, grow));
  Frame frame{static_cast<FrameKind>(header.front())};
  base::ByteReader reader(payload);
  while (reader.remaining() > 0 && frame.parts.size() < kFramePartsMax) {
    if (grow) BRAID_TRY(grow(2 * sizeof(std::string)));
    frame.parts.emplace_back(reader.bytes());
  }
  if (!reader.finish("frame")) return malformed_frames("the parts of a frame do not fill it");
  return frame;
}

Parts with_error(Parts parts, const Error& error) {
  parts.emplace_back(name_of(error.code()));
  parts.push_back(error.message());
  for (const auto& [name, value] : error.details()) parts.insert(parts.end(), {name, value});
  return parts;
}

Error error_in(const Frame& frame, std::size_t first) {
  std::vector<Error::Detail> details;
  for (std::size_t i = first + 2; i + 1 < frame.parts.size(); i += 2)
    details.emplace_back(frame.parts[i], frame.parts[i + 1]);
  return {base::error_code_named(frame.part(first)), frame.part(first + 1), std::move(details)};
}

}  // namespace braid::local
