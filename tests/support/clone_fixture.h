// SPDX-License-Identifier: Apache-2.0
// Origins that change the streams of a transfer on their way.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/coding.h"
#include "braid/clone.h"
#include "txn/clone/stream.h"

namespace braid::clone_test {

using Tamper = std::function<void(std::string& stream)>;
using Frames = std::vector<std::pair<clones::Part, std::string>>;

inline Result<Receipt> write_cypher(Graph& graph, std::string_view text) {
  MutateOptions options;
  options.language = Language::kCypher;
  options.all = true;
  return graph.mutate(text, {}, options);
}

/// Returns the frames before the end, whatever their checksums are.
inline Frames frames_of(std::string_view stream) {
  constexpr std::size_t kStartBytes = 9;
  Frames frames;
  base::ByteReader in(stream.substr(std::min(kStartBytes, stream.size())));
  while (in.remaining() > 0) {
    const auto part = static_cast<clones::Part>(in.u8());
    const std::string_view payload = in.raw(in.u32());
    in.u64();
    if (in.failed() || part == clones::Part::kEnd) break;
    frames.emplace_back(part, payload);
  }
  return frames;
}

/// Returns a stream with right checksums.
inline std::string stream_of(const Frames& frames) {
  std::string bytes;
  clones::StreamWriter out([&](std::string_view piece) -> Status {
    bytes += piece;
    return Unit{};
  });
  for (const auto& [part, payload] : frames) static_cast<void>(out.add(part, payload).ok());
  static_cast<void>(out.end().ok());
  return bytes;
}

/// Either function may be empty.
inline Origin tampered(const Graph& origin, const Tamper& request, const Tamper& answer) {
  return [=](const OriginRequest& asked, const ExportSink& sink) -> Status {
    std::string sent;
    std::string piece(4096, '\0');
    for (std::size_t count = 1; count > 0; sent.append(piece, 0, count)) {
      BRAID_ASSIGN(count, asked.read(sent.size(), piece.data(), piece.size()));
    }
    if (request) request(sent);
    const auto read = [&](std::uint64_t offset, char* out, std::size_t size) {
      return Result<std::size_t>(sent.copy(out, size, offset));
    };
    std::string received;
    BRAID_TRY(origin_at(origin)({asked.writes, read}, [&](std::string_view bytes) -> Status {
      received += bytes;
      return Unit{};
    }));
    if (answer) answer(received);
    return sink(received);
  };
}

}  // namespace braid::clone_test
