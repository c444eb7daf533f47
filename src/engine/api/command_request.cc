// SPDX-License-Identifier: Apache-2.0
#include "engine/api/command_request.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/value/base64.h"
#include "base/value/document_text.h"
#include "base/value/fields.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/field_values.h"
#include "engine/operations/input_options.h"
#include "engine/operations/vectors.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

using Words = std::vector<std::string>;

/// Further inputs share one file, so that a request cannot use up the descriptors.
constexpr std::size_t kSeparateInputsMax = 128;

Field::Type field_type_of(const ops::Field& option) {
  using enum Field::Type;
  // By ops::FieldType.
  constexpr Field::Type kTypes[] = {kString, kBoolean, kInteger, kNumber, kAny, kAny};
  const bool is_boolean = option.name == kRejectsOption.name || option.name == ops::kVectors.name;
  return is_boolean ? kBoolean : kTypes[static_cast<std::size_t>(option.type)];
}

/// An operation that no server runs also takes the files that only the command line would name.
bool is_json_field(const ops::Operation& command, const ops::Field& option) {
  return !option.is_local || (option.is_file() && !command.is_served());
}

base::MarkedText field_help_of(const ops::Field& option) {
  if (option.name == kFromFileOption.name) return "The value is in base 64";
  if (option.name == kRejectsOption.name) return "Load the good rows, and return the others";
  if (option.name == ops::kActor.name) return "Refuse the request unless the caller is this actor";
  if (option.name == ops::kVectors.name) return ops::kVectorsHelp;
  if (!option.is_file()) return option.description();
  return R"(The contents of a file: a string, or an object with "text" or "base64", and "name")";
}

std::span<const Value> items_in(const Value& value) {
  const auto* const list = value.as<Value::List>();
  return list == nullptr ? std::span(&value, 1) : std::span(*list);
}

/// Requires: the field is no flag.
Words option_words(const ops::Field& option, const Value& value) {
  if (value == Value(false) && option.name != ops::kVectors.name) return {};
  Words words;
  for (const Value& item : items_in(value))
    words.push_back(item.is<std::string>() ? *item.as<std::string>() : json::to_exact_text(item));
  return words;
}

Error invalid_input(const ops::Field& option, std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("{}: {}", option.name, problem))
      .with("field", std::string(option.name));
}

void add_file_setting(const ops::Operation& command, const ops::Field& setting, const Value& value,
                      ops::FileGroup& group) {
  if (!setting.is_flag()) {
    for (std::string& word : option_words(setting, value))
      group.settings.push_back({setting.name, std::move(word)});
  } else if (const bool* const is_on = value.as<bool>()) {
    ops::set_flag(group, command, setting, *is_on);
  }
}

/// For a field that is neither a file nor JSON.
Status set_option(const ops::Field& option, const Value& value, ops::Arguments& arguments) {
  const ops::Operation& command = arguments.operation();
  if (option.is_flag()) {
    if (const bool* const is_on = value.as<bool>()) ops::set_flag(arguments, option, *is_on);
  } else if (Words words = option_words(option, value); !words.empty()) {
    arguments.set(option, std::move(words));
  } else if (value.is<Value::List>()) {
    BRAID_TRY(ops::check_empty_list(command, option));
  }
  if (option.excludes == ops::kJson.name && arguments.has(option)) arguments.erase(ops::kJson);
  if (file_setting(command, option.name) != nullptr)
    add_file_setting(command, option, value, arguments.file_groups.front());
  return Unit{};
}

/// `form` is the member that `given` stands for unless it is an object.
Status add_inline_input(const ops::Field& option, const Value& given, const std::string& form,
                        CommandRequest& request) {
  ops::Arguments& arguments = request.arguments;
  const auto* const file = form == "text" ? given.as<Value::Object>() : nullptr;
  const auto members = file == nullptr ? std::span(&form, 1) : std::span(file->names);
  const auto values = file == nullptr ? std::span(&given, 1) : std::span(file->values);
  Words names = arguments.texts(option);
  ops::FileGroup group{
      {std::string(option.name) + (names.empty() ? "" : fmt::format("[{}]", names.size()))}, {}};
  std::optional<std::string> bytes;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const std::string& member = members[i];
    const auto* const text = values[i].as<std::string>();
    if (const ops::Field* const setting = file_setting(arguments.operation(), member)) {
      add_file_setting(arguments.operation(), *setting, values[i], group);
    } else if (text != nullptr && member == "name") {
      group.files = {*text};
    } else if (text != nullptr && !bytes && (member == "text" || member == "base64")) {
      bytes = member == "text" ? *text : columnar::parse_base64(*text);
    } else {
      return invalid_input(option, fmt::format("\"{}\" is not expected or not a string", member));
    }
  }
  if (!bytes) return invalid_input(option, R"(give "text", or valid "base64" with padding)");
  names.push_back(group.files.front());
  BRAID_TRY(request.inputs.begin(names.back(), false));
  arguments.set(option, std::move(names));
  if (option.is_file_list) arguments.file_groups.push_back(std::move(group));
  return request.inputs.append(*bytes);
}

}  // namespace

std::vector<Field> fields_of(const ops::Operation& command) {
  std::vector<Field> fields;
  for (const ops::Field& option : command.fields) {
    Field field{std::string(option.name), field_type_of(option), field_help_of(option),
                option.is_required};
    // Every option of a file repeats on the command line, once for each file.
    const bool repeats = file_setting(command, option.name) == nullptr
                             ? option.repeats
                             : base::plain(option.help).ends_with("repeatable");
    field.is_list = repeats || option.is_file_list || option.value_count > 1;
    field.choices.assign(option.choices.begin(), option.choices.end());
    if (is_json_field(command, option)) fields.push_back(std::move(field));
  }
  return fields;
}

Result<CommandRequest> request_of(const ops::Operation& command, const Value::Object& fields,
                                  bool is_extended) {
  constexpr std::size_t kInlineFilesMax = 1024;
  CommandRequest request{ops::Arguments(command)};
  ops::Arguments& arguments = request.arguments;
  arguments.file_groups.emplace_back();
  arguments.set(ops::kJson);
  const bool* const is_base64 = columnar::find_field_as<bool>(fields, "base64");
  for (const ops::Field& option : command.fields) {
    const Value* const value =
        is_json_field(command, option) ? columnar::find_field(fields, option.name) : nullptr;
    if (value == nullptr || (value->is_null() && option.type != ops::FieldType::kJson)) continue;
    if (is_base64 != nullptr && *is_base64 && is_file_value(command, option)) {
      BRAID_TRY(add_inline_input(option, *value, "base64", request));
    } else if (option.type == ops::FieldType::kJson) {
      BRAID_ASSIGN(Value typed, is_extended ? columnar::from_extended_json(*value) : *value);
      arguments.set_value(option, std::move(typed));
    } else if (option.is_file()) {
      const auto files = items_in(*value);
      if (files.size() > kInlineFilesMax)
        return invalid_input(option, fmt::format("give at most {} files", kInlineFilesMax));
      for (const Value& file : files) BRAID_TRY(add_inline_input(option, file, "text", request));
    } else {
      BRAID_TRY(set_option(option, *value, arguments));
    }
  }
  return request;
}

Status CarriedInputs::begin(const std::string& name, bool is_stream) {
  if (inputs_.contains(name))
    return Error(ErrorCode::bad_request, "two inputs have the same name").with("file", name);
  Input input{.has_path = !is_stream && inputs_.size() < kSeparateInputsMax};
  if (inputs_.size() > kSeparateInputsMax) {
    input.spool = inputs_[last_].spool;
    input.begin = input.end = inputs_[last_].end;
  } else {
    if (space_ == nullptr) space_ = std::make_shared<env::SpaceCharge>();
    input.spool = std::make_shared<env::Spool>(0U, space_);
    if (!input.spool->flush())
      return Error(ErrorCode::io_error, "the server cannot create a temporary file");
  }
  last_ = name;
  inputs_[name] = std::move(input);
  return Unit{};
}

Status CarriedInputs::append(std::string_view bytes) {
  Input& input = inputs_[last_];
  Status written = input.spool->append(bytes);
  input.end = input.spool->size();
  if (written || written.error().detail("errno") == nullptr) return written;
  return Error(written.error().code(), "the server cannot store the input in a temporary file");
}

void CarriedInputs::fail(Error error) {
  inputs_[last_].error = std::move(error);
  inputs_[last_].has_path = false;
}

LoadSource CarriedInputs::source(const std::string& name) const {
  if (const auto lent = lent_.find(name); lent != lent_.end()) {
    LoadSource input = lent->second;
    if (!input.path.empty()) input.read = LoadSource::from_file(input.path).read;
    return input;
  }
  const auto found = inputs_.find(name);
  const auto rest = std::make_shared<Input>(found == inputs_.end() ? Input() : found->second);
  if (found == inputs_.end()) {
    rest->error =
        Error(ErrorCode::not_found, "the request does not contain this file").with("file", name);
  }
  const auto read = [rest](char* out, std::size_t size) -> Result<std::size_t> {
    if (rest->begin == rest->end && rest->error) return *rest->error;
    return rest->spool->read(rest->begin, out, std::min(size, rest->end - rest->begin));
  };
  return {name, read, nullptr, rest->has_path ? rest->spool->file()->path() : ""};
}

std::string command_path(const ops::Operation& command) {
  std::string path = "/commands/" + std::string(command.name);
  std::replace(path.begin(), path.end(), ' ', '/');
  return path;
}

const ops::Field* file_setting(const ops::Operation& command, std::string_view name) {
  const bool applies = std::ranges::any_of(command.fields, &ops::Field::is_file_list) &&
                       std::ranges::count(ops::input_fields(), name, &ops::Field::name) > 0;
  return applies ? command.find(name) : nullptr;
}

bool is_file_value(const ops::Operation& command, const ops::Field& option) {
  if (command.find(kFromFileOption.name) == nullptr) return false;
  const auto last = std::find_if(command.fields.rbegin(), command.fields.rend(),
                                 [](const ops::Field& other) { return other.is_positional; });
  return last->name == option.name;
}

}  // namespace braid::api
