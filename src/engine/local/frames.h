// SPDX-License-Identifier: Apache-2.0
// The media type in which the command line talks to a server or a holder
// (docs/formats/command-frames.md).
// Layer: local.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::local {

inline constexpr std::string_view kFramesType = "application/vnd.braid.command";
inline constexpr std::size_t kPieceBytes = std::size_t{64} << 10U;
inline constexpr std::size_t kFrameBytesMax = std::size_t{256} << 20U;

enum class FrameKind : char {
  kData = 'D',
  kEnd = 'Z',
  kHead = 'H',  ///< only on a holder's socket
  // In a request.
  kTerminal = 'T',
  kOption = 'O',
  kFileGroup = 'G',
  kFileSetting = 'S',
  kFileLocation = 'W',
  kStatement = 'A',
  kParameters = 'P',
  kListing = 'L',
  kInput = 'I',
  kInputError = 'X',
  // In a response.
  kOutput = 'o',
  kMessage = 'm',
  kProgress = 'p',
  kQuestion = 'q',
  kBadRow = 'b',
  kBadRowsEnd = 'e',
  kDirectory = 'd',
  kFile = 'f',
  kFileEnd = 'c',
  kPublish = 'u',
};

using Parts = std::vector<std::string>;
using ReadBytes = std::function<Result<std::size_t>(char* out, std::size_t size)>;

struct Frame {
  FrameKind kind = FrameKind::kEnd;
  Parts parts = {};

  /// Empty if the frame has fewer parts.
  const std::string& part(std::size_t index) const;
  Parts parts_from(std::size_t index) const;
};

void append_frame(std::string& out, FrameKind kind, const Parts& parts = {});
/// `bad_request` for a malformed or incomplete frame, `resource_limit`, and the errors of `read`.
/// `grow` is told of the memory that the frame is about to take; its error is returned.
Result<Frame> read_frame(const ReadBytes& read,
                         const std::function<Status(std::size_t bytes)>& grow = {});
Error malformed_frames(std::string_view problem);

/// Appends the code, the message and the details to `parts`.
Parts with_error(Parts parts, const Error& error);
/// The error that begins at part `first`.
Error error_in(const Frame& frame, std::size_t first);

}  // namespace braid::local
