// SPDX-License-Identifier: Apache-2.0
#include "engine/local/request.h"

#include <utility>

#include "engine/operations/common_fields.h"
#include "engine/operations/query_input.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::local {
namespace {

/// Of everything but the contents of inputs.
constexpr std::size_t kArgumentBytesMax = std::size_t{64} << 20U;

Status take_request_frame(const Frame& frame, CommandRequest& request, const json::Hold& hold) {
  ops::Arguments& arguments = request.arguments;
  const std::string& first = frame.part(0);
  const auto number = [&](std::size_t i) {
    return static_cast<std::uint32_t>(ops::count_of(frame.part(i)).value_or(0));
  };
  switch (frame.kind) {
    case FrameKind::kTerminal:
      request.terminal = {number(0) != 0, number(1) != 0, number(2) != 0};
      arguments.directory = frame.part(3);
      return Unit{};
    case FrameKind::kOption: {
      const ops::Field* const option =
          first == ops::kJson.spelled() ? &ops::kJson : arguments.operation().find_spelled(first);
      if (option == nullptr)
        return ops::invalid_field(first, "the server does not know this option");
      // Unlike the parameters, such a value is not counted when the operation parses it.
      if (option->type == ops::FieldType::kJson && option->name != ops::kParameters.name) {
        const Result<Value> parsed = json::parse(frame.part(1), hold);
        if (!parsed && !parsed.error().span()) return parsed.error();
      }
      arguments.set(*option, frame.parts_from(1));
      return Unit{};
    }
    case FrameKind::kFileGroup: arguments.file_groups.push_back({frame.parts, {}}); return Unit{};
    case FrameKind::kFileSetting: {
      const ops::Field* option = arguments.operation().find_spelled(first);
      if (option != nullptr) option = api::file_setting(arguments.operation(), option->name);
      if (option == nullptr || arguments.file_groups.empty())
        return ops::invalid_field(first, "it does not apply to a file");
      arguments.file_groups.back().settings.push_back({option->name, frame.part(1)});
      return Unit{};
    }
    case FrameKind::kFileLocation:
      if (arguments.file_groups.empty()) return malformed_frames("a location precedes the files");
      arguments.file_groups.back().locations.try_emplace(first, frame.part(1));
      return Unit{};
    case FrameKind::kStatement:
      arguments.statement = ops::Source{first, frame.part(1), number(2), number(3), number(4)};
      return Unit{};
    case FrameKind::kParameters: {
      BRAID_ASSIGN(arguments.parameters, json::parse_parameters(first, hold));
      return Unit{};
    }
    case FrameKind::kListing: request.output_listing = frame.parts; return Unit{};
    case FrameKind::kInput: return request.inputs.begin(first, number(1) != 0);
    case FrameKind::kData:
      if (request.inputs.is_empty()) return malformed_frames("data precedes the first input");
      return request.inputs.append(first);
    case FrameKind::kInputError:
      if (request.inputs.is_empty()) return malformed_frames("an error precedes the first input");
      request.inputs.fail(error_in(frame, 0));
      return Unit{};
    default: return malformed_frames("a frame has an unknown kind");
  }
}

}  // namespace

Result<CommandRequest> read_request(const ops::Operation& command, const ReadBytes& read,
                                    const json::Hold& hold) {
  CommandRequest request{{ops::Arguments(command)}};
  std::size_t held_bytes = 0;
  std::size_t frame_bytes = 0;
  std::size_t counted_bytes = kPieceBytes;  // the peak; a small request is not counted
  const std::function<Status(std::size_t)> grow = [&](std::size_t bytes) -> Status {
    frame_bytes += bytes;
    if (!hold || held_bytes + frame_bytes <= counted_bytes) return Unit{};
    const std::size_t before = std::exchange(counted_bytes, held_bytes + frame_bytes + kPieceBytes);
    return hold(counted_bytes - before);
  };
  for (;; frame_bytes = 0) {
    BRAID_ASSIGN(const Frame frame, read_frame(read, grow));
    if (frame.kind == FrameKind::kEnd) break;
    if (frame.kind != FrameKind::kData) {
      held_bytes += sizeof(ops::FileGroup);
      for (const std::string& part : frame.parts) held_bytes += sizeof(std::string) + part.size();
    }
    if (held_bytes > kArgumentBytesMax) {
      return Error(ErrorCode::resource_limit, "the arguments of the command are too large")
          .with("limit", kArgumentBytesMax);
    }
    BRAID_TRY(take_request_frame(frame, request, hold));
  }
  char extra = 0;
  BRAID_ASSIGN(const std::size_t extra_bytes, read(&extra, 1));
  if (extra_bytes != 0) return malformed_frames("bytes follow its last frame");
  BRAID_TRY(request.arguments.check_values());
  if (request.arguments.check_together()) return request;
  // The shell adds its settings after the command line has been checked.
  ops::Arguments typed = request.arguments;
  for (const ops::Field& setting : {ops::kBranch, ops::kFence, ops::kJson}) typed.erase(setting);
  BRAID_TRY(typed.check_together());
  return request;
}

}  // namespace braid::local
