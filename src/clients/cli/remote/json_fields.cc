// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/json_fields.h"

#include <algorithm>
#include <cctype>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/value/base64.h"
#include "base/value/fields.h"
#include "clients/cli/options.h"
#include "clients/cli/remote/json_values.h"

namespace braid::cli::remote {
namespace {

using FieldType = server::Field::Type;

/// An empty field name: the option concerns the client's machine, or another field covers it.
constexpr std::pair<std::string_view, std::string_view> kRenamedOptions[] = {
    {"GRAPH", ""},
    {"--graph", ""},
    {"--wait", ""},
    {"--accept-clock", ""},
    {"--output", ""},
    {"--file", ""},
    {"--params-file", ""},
    {"--draw-graph", ""},
    {"-e", "query"},
    {"--key", "idempotency_key"},
    {"--from-file", "base64"}};

std::string field_name_of(const Option& option) {
  for (const auto& [from, to] : kRenamedOptions) {
    if (option.name == from) return std::string(to);
  }
  std::string name(option.name.substr(option.name.find_first_not_of('-')));
  for (char& c : name)
    c = c == '-' ? '_' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return name;
}

FieldType field_type_of(const Option& option) {
  if (option.is_flag() || option.name == kRejectsOption.name) return FieldType::kBoolean;
  if (option.is_input || option.value == "JSON") return FieldType::kAny;
  if (option.check == check_seconds || option.value == "NUMBER") return FieldType::kNumber;
  const bool is_integer =
      option.check == check_number || option.check == check_positive_number || option.value == "N";
  return is_integer ? FieldType::kInteger : FieldType::kString;
}

std::string field_help_of(const Option& option) {
  if (option.name == kFromFileOption.name) return "The value is in base 64";
  if (option.name == kRejectsOption.name) return "Load the good rows, and return the others";
  if (option.name == kActor.name) return "Refuse the request unless the caller is this actor";
  if (!option.is_input) return option.description();
  return R"(The contents of a file: a string, or an object with "text" or "base64", and "name")";
}

Value::List items_in(const Value& value) {
  const auto* const list = value.as<Value::List>();
  return list == nullptr ? Value::List{value} : *list;
}

/// A flag that is set has one empty word.
Parts option_words(const Option& option, const Value& value) {
  if (option.value == "JSON") return {exact_json(value)};
  if (option.is_flag()) return value == Value(true) ? Parts(1) : Parts();
  if (value == Value(false)) return {};
  Parts words;
  for (const Value& item : items_in(value))
    words.push_back(item.is<std::string>() ? *item.as<std::string>() : exact_json(item));
  return words;
}

Error invalid_input(const Option& option, std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("{}: {}", field_name_of(option), problem))
      .with("field", field_name_of(option));
}

Status add_inline_input(const Option& option, const Value& given, CommandRequest& request) {
  Arguments& arguments = request.arguments;
  const Value::Object file =
      given.is<Value::Object>() ? *given.as<Value::Object>() : Value::Object{{"text"}, {given}};
  Parts names = arguments.texts(option);
  FileGroup group{
      {field_name_of(option) + (names.empty() ? "" : fmt::format("[{}]", names.size()))}, {}};
  std::optional<std::string> bytes;
  for (std::size_t i = 0; i < file.names.size(); ++i) {
    const std::string& member = file.names[i];
    const auto* const text = file.values[i].as<std::string>();
    std::string dashed = "--" + member;
    std::replace(dashed.begin(), dashed.end(), '_', '-');
    if (const Option* const setting = file_setting(arguments.command(), dashed)) {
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
  for (const Option& option : command.options) {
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
  arguments.set(kJson);
  const bool* const is_base64 = columnar::find_field_as<bool>(fields, "base64");
  for (const Option& option : command.options) {
    const std::string name = field_name_of(option);
    const Value* const value = name.empty() ? nullptr : columnar::find_field(fields, name);
    if (value == nullptr || (value->is_null() && option.value != "JSON")) continue;
    if (is_base64 != nullptr && *is_base64 && is_file_value(command, option)) {
      BRAID_TRY(add_inline_input(option, Value::Object{{"base64"}, {*value}}, request));
    } else if (option.is_input) {
      const Value::List files = items_in(*value);
      if (files.size() > kInlineFilesMax)
        return invalid_input(option, fmt::format("give at most {} files", kInlineFilesMax));
      for (const Value& file : files) BRAID_TRY(add_inline_input(option, file, request));
    } else if (const Parts words = option_words(option, *value); !words.empty()) {
      arguments.set(option, option.is_flag() ? Parts() : words);
      if (option.excludes == kJson.name) arguments.erase(kJson);
      if (file_setting(command, option.name) == nullptr) continue;
      for (const std::string& word : words)
        arguments.file_groups.front().settings.push_back({option.name, word});
    }
  }
  return request;
}

}  // namespace braid::cli::remote
