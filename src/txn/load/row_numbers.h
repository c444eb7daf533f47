// SPDX-License-Identifier: Apache-2.0
// Maps the hashes of rows to small numbers, in about 1.23 bytes for each row. It does not store
// the hashes, so it cannot confirm that a row existed, and any other hash gives an arbitrary
// number. The bytes are in docs/formats/marks.md. Layer: load. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace braid::write {

/// A hash that has different numbers gets 0.
std::string encode_row_numbers(std::vector<std::pair<std::uint64_t, std::uint8_t>> rows);
/// Any bytes are valid. Empty ones give 0.
std::uint8_t row_number_of(std::string_view bytes, std::uint64_t hash);

}  // namespace braid::write
