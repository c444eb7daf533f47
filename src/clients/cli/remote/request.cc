// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/request.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "clients/cli/file_lists.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/input_options.h"
#include "engine/operations/json_parameters.h"
#include "engine/operations/query_input.h"
#include "engine/operations/words.h"

namespace braid::cli::remote {
namespace {

/// Further inputs share one file, so that a request cannot use up the descriptors.
constexpr std::size_t kSeparateInputsMax = 128;
/// Of everything but the contents of inputs.
constexpr std::size_t kArgumentBytesMax = std::size_t{64} << 20U;

Status take_request_frame(const Frame& frame, CommandRequest& request) {
  Arguments& arguments = request.arguments;
  const std::string& first = frame.part(0);
  const auto number = [&](std::size_t i) {
    return static_cast<std::uint32_t>(ops::count_of(frame.part(i)).value_or(0));
  };
  switch (frame.kind) {
    case FrameKind::kTerminal:
      request.terminal = {number(0) != 0, number(1) != 0, number(2) != 0};
      return Unit{};
    case FrameKind::kOption: {
      const Field* const option =
          first == ops::kJson.spelled() ? &ops::kJson : arguments.operation().find_spelled(first);
      if (option == nullptr)
        return ops::invalid_field(first, "the server does not know this option");
      arguments.set(*option, frame.parts_from(1));
      return Unit{};
    }
    case FrameKind::kFileGroup: arguments.file_groups.push_back({frame.parts, {}}); return Unit{};
    case FrameKind::kFileSetting: {
      const Field* option = arguments.operation().find_spelled(first);
      if (option != nullptr) option = file_setting(arguments.operation(), option->name);
      if (option == nullptr || arguments.file_groups.empty())
        return ops::invalid_field(first, "it does not apply to a file");
      arguments.file_groups.back().settings.push_back({option->name, frame.part(1)});
      return Unit{};
    }
    case FrameKind::kStatement:
      arguments.statement = ops::Source{first, frame.part(1), number(2), number(3), number(4)};
      return Unit{};
    case FrameKind::kParameters: {
      BRAID_ASSIGN(arguments.parameters, ops::parse_parameters(first));
      return Unit{};
    }
    case FrameKind::kListing: request.output_listing = frame.parts; return Unit{};
    case FrameKind::kInput: return request.inputs.begin(first, number(1) != 0);
    case FrameKind::kData: return request.inputs.append(first);
    case FrameKind::kInputError: return request.inputs.fail(error_in(frame, 0));
    default: return malformed_frames("a frame has an unknown kind");
  }
}

}  // namespace

Status CarriedInputs::begin(const std::string& name, bool is_stream) {
  if (inputs_.contains(name))
    return Error(ErrorCode::bad_request, "two inputs have the same name").with("file", name);
  Input input{.has_path = !is_stream && inputs_.size() < kSeparateInputsMax};
  if (inputs_.size() > kSeparateInputsMax) {
    input.file = inputs_[last_].file;
    input.begin = input.end = inputs_[last_].end;
  } else {
    Result<env::FileHandle> file = env::FileHandle::temporary();
    if (!file) return Error(ErrorCode::io_error, "the server cannot create a temporary file");
    input.file = std::make_shared<const env::FileHandle>(*std::move(file));
  }
  last_ = name;
  inputs_[name] = std::move(input);
  return Unit{};
}

Status CarriedInputs::append(std::string_view bytes) {
  if (inputs_.empty()) return malformed_frames("data precedes the first input");
  Input& input = inputs_[last_];
  if (const Status written = input.file->write_at(input.end, bytes); !written)
    return Error(written.error().code(), "the server cannot store the input in a temporary file");
  input.end += bytes.size();
  return Unit{};
}

Status CarriedInputs::fail(Error error) {
  if (inputs_.empty()) return malformed_frames("an error precedes the first input");
  inputs_[last_].error = std::move(error);
  inputs_[last_].has_path = false;
  return Unit{};
}

LoadSource CarriedInputs::source(const std::string& name) const {
  const auto found = inputs_.find(name);
  const auto rest = std::make_shared<Input>(found == inputs_.end() ? Input() : found->second);
  if (found == inputs_.end()) {
    rest->error =
        Error(ErrorCode::not_found, "the request does not contain this file").with("file", name);
  }
  const auto read = [rest](char* out, std::size_t size) -> Result<std::size_t> {
    const Input& input = *rest;
    if (input.begin == input.end && input.error) return *input.error;
    BRAID_ASSIGN(const std::string bytes,
                 input.file->read_at(input.begin, std::min(size, input.end - input.begin)));
    rest->begin += bytes.size();
    return bytes.copy(out, size);
  };
  return {name, read, nullptr, rest->has_path ? rest->file->path() : ""};
}

Result<CommandRequest> read_request(const Command& command, const ReadBytes& read) {
  CommandRequest request{Arguments(command)};
  for (std::size_t held_bytes = 0;;) {
    BRAID_ASSIGN(const Frame frame, read_frame(read));
    if (frame.kind == FrameKind::kEnd) break;
    if (frame.kind != FrameKind::kData) {
      held_bytes += sizeof(ops::FileGroup);
      for (const std::string& part : frame.parts) held_bytes += sizeof(std::string) + part.size();
    }
    if (held_bytes > kArgumentBytesMax) {
      return Error(ErrorCode::resource_limit, "the arguments of the command are too large")
          .with("limit", kArgumentBytesMax);
    }
    BRAID_TRY(take_request_frame(frame, request));
  }
  char extra = 0;
  BRAID_ASSIGN(const std::size_t extra_bytes, read(&extra, 1));
  if (extra_bytes != 0) return malformed_frames("bytes follow its last frame");
  BRAID_TRY(request.arguments.check_values());
  if (request.arguments.check_together()) return request;
  // The shell adds its settings after the command line has been checked.
  Arguments typed = request.arguments;
  for (const Field& setting : {ops::kBranch, ops::kFence, ops::kJson}) typed.erase(setting);
  BRAID_TRY(typed.check_together());
  return request;
}

std::string path_of(const Command& command) {
  std::string path = "/commands/" + std::string(command.name);
  std::replace(path.begin(), path.end(), ' ', '/');
  return path;
}

const Field* file_setting(const Command& command, std::string_view name) {
  const bool applies = file_list_of(command) != nullptr &&
                       std::ranges::count(ops::input_fields(), name, &Field::name) > 0;
  return applies ? command.find(name) : nullptr;
}

bool is_file_value(const Command& command, const Field& option) {
  if (command.find(kFromFileOption.name) == nullptr) return false;
  const auto last = std::find_if(command.fields.rbegin(), command.fields.rend(),
                                 [](const Field& other) { return other.is_positional; });
  return last->name == option.name;
}

}  // namespace braid::cli::remote
