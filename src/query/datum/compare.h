// SPDX-License-Identifier: Apache-2.0
// Equality, comparison, order and hashing of datums, as openCypher defines them. Numbers of
// different types compare exactly.
// Layer: datum. Threads: pure functions.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>

#include "query/datum/column.h"

namespace braid::datum {

enum class Comparison : std::uint8_t { equal, not_equal, less, less_equal, greater, greater_equal };

/// Three-valued: nullopt is null.
std::optional<bool> compare(Comparison comparison, const Datum& left, const Datum& right);
/// The same for `rows` rows; a packed boolean column.
Column compare(Comparison comparison, const Column& left, const Column& right, std::size_t rows);

/// The total order of ORDER BY: NaN follows all numbers, and null follows everything. Values that
/// are equivalent in it are duplicates for grouping and DISTINCT.
std::weak_ordering order(const Datum& left, const Datum& right);
/// The position of a type in order(), from 0. All numbers have the same.
std::uint8_t rank_of(Type type);
/// Equal for values that are equivalent in order(), also after assuming_utc().
std::uint64_t hash_of(const Datum& value);
/// Combines each element of `hashes` with the hash of the same row.
void add_hashes(const Column& column, std::span<std::uint32_t> hashes);

}  // namespace braid::datum
