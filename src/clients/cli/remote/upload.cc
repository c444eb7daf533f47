// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/upload.h"

#include <algorithm>
#include <set>
#include <utility>

#include "base/env/spool.h"
#include "engine/api/command_request.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "formats/input/tabular/sqlite/journals.h"
#include "formats/json/json.h"

namespace braid::cli::remote {
namespace {

std::string flag_part(bool value) { return value ? "1" : "0"; }

std::string argument_frames(const Arguments& arguments, Console& console) {
  std::string out;
  const local::Parts terminal = {flag_part(console.can_ask()),
                                 flag_part(console.prints_to_terminal()),
                                 flag_part(console.colours_messages()), arguments.directory};
  local::append_frame(out, local::FrameKind::kTerminal, terminal);
  for (const Field& option : ops::fields(ops::kJson, arguments.operation().fields)) {
    if (!arguments.has(option)) continue;
    local::Parts parts = arguments.texts(option);
    parts.emplace(parts.begin(), option.spelled());
    local::append_frame(out, local::FrameKind::kOption, parts);
  }
  for (const ops::FileGroup& group : arguments.file_groups) {
    local::append_frame(out, local::FrameKind::kFileGroup, group.files);
    for (const auto& [file, location] : group.locations)
      local::append_frame(out, local::FrameKind::kFileLocation, {file, location});
    for (const ops::FileGroup::Setting& setting : group.settings) {
      if (api::file_setting(arguments.operation(), setting.name) != nullptr)
        local::append_frame(out, local::FrameKind::kFileSetting,
                            {arguments.operation().named(setting.name).spelled(), setting.value});
    }
  }
  if (const std::optional<ops::Source>& typed = arguments.statement) {
    local::append_frame(out, local::FrameKind::kStatement,
                        {typed->name, typed->text, std::to_string(typed->bytes_before),
                         std::to_string(typed->lines_before), std::to_string(typed->first_line)});
  }
  Value::Object parameters;
  for (const auto& [name, value] : arguments.parameters) ops::append_field(parameters, name, value);
  local::append_frame(out, local::FrameKind::kParameters,
                      {json::to_exact_text(std::move(parameters))});
  if (arguments.has(api::kOutputOption)) {
    if (const auto names = console.files().list(arguments.text(api::kOutputOption)))
      local::append_frame(out, local::FrameKind::kListing, *names);
  }
  return out;
}

}  // namespace

Result<Upload> Upload::prepare(Context& context, Arguments& arguments) {
  std::set<std::string> seen;
  local::Parts names;
  for (ops::FileGroup& group : arguments.file_groups) {
    BRAID_ASSIGN(load::InputPaths found, context.expand_inputs(group.files));
    group.files = std::move(found.files);
    group.locations.merge(found.locations);
    for (const std::string& file : group.files)
      BRAID_TRY(tabular::sqlite::check_journals(context.files(), file));
    names.insert(names.end(), group.files.begin(), group.files.end());
  }
  for (const Field& option : arguments.operation().fields) {
    const bool is_file = option.is_file() || (arguments.has(api::kFromFileOption) &&
                                              api::is_file_value(arguments.operation(), option));
    if (!is_file || option.is_file_list) continue;
    for (std::string& name : arguments.texts(option)) names.push_back(std::move(name));
  }
  Upload upload;
  for (const std::string& name : names) {
    if (!seen.insert(name).second) continue;
    upload.inputs_.push_back({name});
    if (name != ops::kStandardInput && !env::is_pipe(name)) continue;
    BRAID_ASSIGN(upload.inputs_.back().copy,
                 env::Spool::copy_to_file(context.stream_input(name).read));
  }
  return upload;
}

bool Upload::has_streams() const {
  return std::ranges::any_of(inputs_, [](const Input& input) { return input.copy.has_value(); });
}

void Upload::start(const Arguments& arguments, Console& console) {
  pending_ = argument_frames(arguments, console);
  offset_ = next_input_ = 0;
  read_input_ = nullptr;
  has_ended_ = false;
}

void Upload::add_next_frame() {
  if (read_input_) {
    local::Parts data(1);
    data[0].resize(local::kPieceBytes);
    const Result<std::size_t> count = read_input_(data[0].data(), local::kPieceBytes);
    data[0].resize(count ? *count : 0);
    if (data[0].empty()) read_input_ = nullptr;
    // The command reports the error at the point where it would have met it.
    local::append_frame(pending_, count ? local::FrameKind::kData : local::FrameKind::kInputError,
                        count ? data : local::with_error({}, count.error()));
  } else if (next_input_ < inputs_.size()) {
    const Input& input = inputs_[next_input_++];
    read_input_ = LoadSource::from_file(input.copy ? input.copy->path() : input.name).read;
    local::append_frame(pending_, local::FrameKind::kInput,
                        {input.name, flag_part(input.copy.has_value())});
  } else {
    local::append_frame(pending_, local::FrameKind::kEnd);
    has_ended_ = true;
  }
}

std::size_t Upload::read(char* out, std::size_t size) {
  if (offset_ == pending_.size()) {
    pending_.clear();
    offset_ = 0;
  }
  while (!has_ended_ && pending_.size() < local::kPieceBytes) add_next_frame();
  const std::size_t count = pending_.copy(out, size, offset_);
  offset_ += count;
  return count;
}

}  // namespace braid::cli::remote
