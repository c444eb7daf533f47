// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/field_values.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/util/ascii.h"
#include "engine/operations/input_options.h"

namespace braid::ops {
namespace {

/// Without either flag of a pair, the operation detects the setting or leaves it as it is.
constexpr std::pair<std::string_view, std::string_view> kOppositeFlags[] = {
    {"self_approval", "independent"},
    {"independent", "self_approval"},
    {"header", "no_header"},
    {"infer", "no_infer"}};

bool is_input_flag(std::string_view name) {
  const auto all = input_fields();
  const auto found = std::ranges::find(all, name, &Field::name);
  return found != all.end() && found->is_flag();
}

}  // namespace

std::optional<FlagSetting> flag_setting(const Operation& operation, const Field& flag, bool is_on) {
  if (is_on) return FlagSetting{&flag};
  for (const auto& [name, opposite] : kOppositeFlags) {
    const Field* const other = name == flag.name ? operation.find(opposite) : nullptr;
    if (other != nullptr) return FlagSetting{other};
  }
  if (is_input_flag(flag.name)) return FlagSetting{&flag, std::string(kSwitchedOff)};
  return std::nullopt;
}

void set_flag(Arguments& arguments, const Field& flag, bool is_on) {
  const std::optional<FlagSetting> setting = flag_setting(arguments.operation(), flag, is_on);
  if (!setting) return;
  if (setting->value.empty()) {
    arguments.set(*setting->field);
  } else if (!arguments.has(*setting->field)) {
    arguments.set(*setting->field, {setting->value});
  }
}

void set_flag(FileGroup& group, const Operation& operation, const Field& flag, bool is_on) {
  std::optional<FlagSetting> setting = flag_setting(operation, flag, is_on);
  if (!setting) return;
  const auto same =
      std::ranges::find(group.settings, setting->field->name, &FileGroup::Setting::name);
  if (same == group.settings.end()) {
    group.settings.push_back({setting->field->name, std::move(setting->value)});
  } else if (setting->value.empty()) {
    same->value.clear();
  }
}

bool is_switched_off(std::string_view name, std::string_view value) {
  return value == kSwitchedOff && is_input_flag(name);
}

Status check_empty_list(const Operation& operation, const Field& field) {
  if (field.name == "merge_if") {
    return invalid_field(field.reference(), "the list is empty, and would remove no condition")
        .with("remedy", "remove a condition with " + operation.named("drop_check").reference());
  }
  // Each item of these lists adds something to the call.
  const bool adds = field.value_count > 1 ||
                    base::is_one_of(field.name, {"check", "drop_check", "depends_on", "resolve",
                                                 "reference", "rename", "skip_column", "null"});
  if (adds) return Unit{};
  return invalid_field(field.reference(), "the list is empty, so it would select nothing")
      .with("remedy", "name at least one item, or leave the field out for its default");
}

}  // namespace braid::ops
