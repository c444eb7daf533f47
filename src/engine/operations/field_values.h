// SPDX-License-Identifier: Apache-2.0
// What a field means if it is given as false or as an empty list. An option that is given takes
// effect or is refused, so no adapter treats these values as absent by itself.
// Layer: operations. Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "engine/operations/arguments.h"

namespace braid::ops {

/// The value of an input's flag that is switched off. It replaces the flag that a source has
/// stored, or that is given for all files. A flag that is on has no value.
inline constexpr std::string_view kSwitchedOff = "false";

struct FlagSetting {
  const Field* field = nullptr;
  /// Empty, or kSwitchedOff.
  std::string value = {};
};
/// The field that carries this value of a flag: the flag itself, or for false its opposite. Nullopt
/// if the operation does without the flag what false asks for.
std::optional<FlagSetting> flag_setting(const Operation& operation, const Field& flag, bool is_on);

/// Sets the flag_setting(). A flag stays on if its opposite has switched it on.
void set_flag(Arguments& arguments, const Field& flag, bool is_on);
/// The same for the settings of a group of files.
void set_flag(FileGroup& group, const Operation& operation, const Field& flag, bool is_on);
/// Whether this is the value of an input's flag that is switched off.
bool is_switched_off(std::string_view name, std::string_view value);

/// `bad_request`, unless an empty list means for this field what its absence does. To leave out a
/// selection selects everything.
Status check_empty_list(const Operation& operation, const Field& field);

}  // namespace braid::ops
