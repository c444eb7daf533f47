// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/json_fields.h"

#include <algorithm>
#include <cctype>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/value/base64.h"
#include "base/value/fields.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/json_values.h"

namespace braid::cli::remote {
namespace {

server::Field::Type field_type_of(const Field& option) {
  using enum server::Field::Type;
  // By FieldType.
  constexpr server::Field::Type kTypes[] = {kString, kBoolean, kInteger, kNumber, kAny, kAny};
  return option.name == kRejectsOption.name ? kBoolean
                                            : kTypes[static_cast<std::size_t>(option.type)];
}

std::string field_name_of(const Field& option) {
  return std::string(option.is_local ? "" : option.name);
}

std::string field_help_of(const Field& option) {
  if (option.name == kFromFileOption.name) return "The value is in base 64";
  if (option.name == kRejectsOption.name) return "Load the good rows, and return the others";
  if (option.name == ops::kActor.name) return "Refuse the request unless the caller is this actor";
  if (!option.is_file()) return option.description();
  return R"(The contents of a file: a string, or an object with "text" or "base64", and "name")";
}

Value::List items_in(const Value& value) {
  const auto* const list = value.as<Value::List>();
  return list == nullptr ? Value::List{value} : *list;
}

/// A flag that is set has one empty word.
Parts option_words(const Field& option, const Value& value) {
  if (option.type == FieldType::kJson) return {ops::exact_json(value)};
  if (option.is_flag()) return value == Value(true) ? Parts(1) : Parts();
  if (value == Value(false)) return {};
  Parts words;
  for (const Value& item : items_in(value))
    words.push_back(item.is<std::string>() ? *item.as<std::string>() : ops::exact_json(item));
  return words;
}

Error invalid_input(const Field& option, std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("{}: {}", field_name_of(option), problem))
      .with("field", field_name_of(option));
}

Status add_inline_input(const Field& option, const Value& given, CommandRequest& request) {
  Arguments& arguments = request.arguments;
  const Value::Object file =
      given.is<Value::Object>() ? *given.as<Value::Object>() : Value::Object{{"text"}, {given}};
  Parts names = arguments.texts(option);
  ops::FileGroup group{
      {field_name_of(option) + (names.empty() ? "" : fmt::format("[{}]", names.size()))}, {}};
  std::optional<std::string> bytes;
  for (std::size_t i = 0; i < file.names.size(); ++i) {
    const std::string& member = file.names[i];
    const auto* const text = file.values[i].as<std::string>();
    if (const Field* const setting = file_setting(arguments.operation(), member)) {
      for (std::string& word : option_words(*setting, file.values[i]))
        group.settings.push_back({setting->name, std::move(word)});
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

std::vector<server::Field> fields_of(const Command& command) {
  std::vector<server::Field> fields;
  for (const Field& option : command.fields) {
    server::Field field{field_name_of(option), field_type_of(option), field_help_of(option),
                        option.is_required};
    // Every option of a file repeats on the command line, once for each file.
    const bool repeats = file_setting(command, option.name) == nullptr
                             ? option.repeats
                             : option.help.ends_with("repeatable");
    field.is_list = repeats || option.is_file_list || option.value_count > 1;
    field.choices.assign(option.choices.begin(), option.choices.end());
    if (!field.name.empty()) fields.push_back(std::move(field));
  }
  return fields;
}

Result<CommandRequest> request_of(const Command& command, const Value::Object& fields) {
  constexpr std::size_t kInlineFilesMax = 1024;
  CommandRequest request{Arguments(command)};
  Arguments& arguments = request.arguments;
  arguments.file_groups.emplace_back();
  arguments.set(ops::kJson);
  const bool* const is_base64 = columnar::find_field_as<bool>(fields, "base64");
  for (const Field& option : command.fields) {
    const std::string name = field_name_of(option);
    const Value* const value = name.empty() ? nullptr : columnar::find_field(fields, name);
    if (value == nullptr || (value->is_null() && option.type != FieldType::kJson)) continue;
    if (is_base64 != nullptr && *is_base64 && is_file_value(command, option)) {
      BRAID_TRY(add_inline_input(option, Value::Object{{"base64"}, {*value}}, request));
    } else if (option.is_file()) {
      const Value::List files = items_in(*value);
      if (files.size() > kInlineFilesMax)
        return invalid_input(option, fmt::format("give at most {} files", kInlineFilesMax));
      for (const Value& file : files) BRAID_TRY(add_inline_input(option, file, request));
    } else if (const Parts words = option_words(option, *value); !words.empty()) {
      arguments.set(option, option.is_flag() ? Parts() : words);
      if (option.excludes == ops::kJson.name) arguments.erase(ops::kJson);
      if (file_setting(command, option.name) == nullptr) continue;
      for (const std::string& word : words)
        arguments.file_groups.front().settings.push_back({option.name, word});
    }
  }
  return request;
}

}  // namespace braid::cli::remote
