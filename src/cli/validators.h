// SPDX-License-Identifier: Apache-2.0
// What words of a command line have to be. Within cli only.
#pragma once

#include <cstdint>

#include <CLI/CLI.hpp>

namespace braid::cli {

/// An empty word is a variable that was not set: taking it for "not given" would drop a condition.
CLI::Validator not_empty();
CLI::Validator seconds();
CLI::Validator whole_number(std::uint64_t from = 0);
CLI::Validator duration();
CLI::Validator memory_size(std::uint64_t least = std::uint64_t{1} << 20);
CLI::Validator commit_or_time();
CLI::Validator epoch_and_token();

}  // namespace braid::cli
