// SPDX-License-Identifier: Apache-2.0
#include "base/columns/arrow/compression.h"

#include <string>

#include <lz4frame.h>
#include <zstd.h>

namespace braid::columnar::arrow {
namespace {

constexpr std::size_t kSizePrefix = sizeof(std::int64_t);
constexpr std::int64_t kRaw = -1;

Error damaged_frame(std::string_view what) {
  return Error(ErrorCode::corrupt, "compressed Arrow buffer: " + std::string(what));
}

/// The most that a frame can hold. A block of zstd has at least 4 bytes and holds at most 128 KiB;
/// LZ4 says at most 255 bytes of a match with one.
/// Sources: RFC 8878, 3.1.1.2; the LZ4 block format, "Matches".
std::uint64_t held_at_most(Compression codec, std::size_t frame_size) {
  const std::uint64_t per_byte = codec == Compression::zstd ? (128U << 10U) / 4 : 255;
  return per_byte * frame_size;
}

bool open_zstd(std::string_view frame, char* out, std::size_t size) {
  return ZSTD_decompress(out, size, frame.data(), frame.size()) == size;
}

/// One frame of exactly `size` bytes and nothing behind it.
bool open_lz4(std::string_view frame, char* out, std::size_t size) {
  LZ4F_dctx* made = nullptr;
  if (LZ4F_isError(LZ4F_createDecompressionContext(&made, LZ4F_VERSION)) != 0) return false;
  const std::unique_ptr<LZ4F_dctx, decltype(&LZ4F_freeDecompressionContext)> context(
      made, &LZ4F_freeDecompressionContext);
  std::size_t done = 0;
  while (true) {
    std::size_t produced = size - done;
    std::size_t consumed = frame.size();
    const std::size_t hint =
        LZ4F_decompress(made, out + done, &produced, frame.data(), &consumed, nullptr);
    if (LZ4F_isError(hint) != 0) return false;
    done += produced;
    frame.remove_prefix(consumed);
    if (hint == 0) return done == size && frame.empty();
    if (produced == 0 && consumed == 0) return false;  // cut, or longer than it says
  }
}

}  // namespace

std::uint64_t decompressed_size(const Buffer& stored) {
  std::int64_t declared = 0;
  if (stored.size() >= kSizePrefix) std::memcpy(&declared, stored.data(), kSizePrefix);
  return declared > 0 ? static_cast<std::uint64_t>(declared) : 0;
}

Result<Buffer> decompress(Compression codec, const Buffer& stored, std::size_t size_max) {
  if (stored.size() < kSizePrefix) return damaged_frame("its size is missing");
  std::int64_t declared = 0;
  std::memcpy(&declared, stored.data(), kSizePrefix);
  const std::string_view rest = stored.bytes().substr(kSizePrefix);
  if (declared == kRaw) {
    if (rest.size() > size_max) return damaged_frame("larger than its rows can be");
    return Buffer(rest, stored.owner());
  }
  if (declared <= 0) return damaged_frame("a size that none can have");
  if (static_cast<std::uint64_t>(declared) > size_max) {  // A6
    return damaged_frame("larger than its rows can be").with("size", std::to_string(declared));
  }
  if (static_cast<std::uint64_t>(declared) > held_at_most(codec, rest.size())) {  // A6
    return damaged_frame("larger than its frame can hold").with("size", std::to_string(declared));
  }
  const auto size = static_cast<std::size_t>(declared);
  BufferBuilder out;
  char* const to = out.extend(size);
  const bool opened =
      codec == Compression::zstd ? open_zstd(rest, to, size) : open_lz4(rest, to, size);
  if (!opened) return damaged_frame("its frame is damaged, or not of the size it says");
  return out.finish();
}

}  // namespace braid::columnar::arrow
