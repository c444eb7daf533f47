// SPDX-License-Identifier: Apache-2.0
// The section of a command's help that describes its result.
// Layer: cli.
// Threads: pure; any thread.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "engine/operations/returns.h"

namespace braid::cli {

/// The results of the commands that are not operations, or that extend the operation of their name.
std::span<const ops::returns::Declaration> command_results();

/// Null for a group. Requires: `command` is not an alias.
const ops::returns::Declaration* declared_result(std::string_view command);

/// "Result:", the sentence, and a line for each member. Two or more spaces separate a member's
/// name, type and sentence, and the members of an object are indented below it.
std::string result_help(const ops::returns::Declaration& result);

}  // namespace braid::cli
