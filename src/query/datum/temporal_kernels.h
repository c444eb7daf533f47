// SPDX-License-Identifier: Apache-2.0
// Calendar operations on packed columns of dates and of instants in UTC.
//
// Each function returns nothing for what it does not cover: another type or name, a constant, a
// value that causes an error, or one that is over 8,000 years from 1970. The caller then computes
// the rows one by one.
// Layer: datum. Threads: pure functions.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "base/temporal/duration.h"
#include "query/datum/column.h"
#include "query/datum/text_builder.h"

namespace braid::datum {

/// A component, such as `year`.
std::optional<Column> moment_fields(const Column& moments, std::string_view name);
/// The start of the `unit` that contains each moment, as a value of type `result`.
std::optional<Column> truncated_moments(const Column& moments, std::string_view unit, Type result);
/// `sign` is 1 or -1.
std::optional<Column> shifted_moments(const Column& moments, const temporal::Duration& amount,
                                      int sign);
/// From integers that count units of `unit_ms` since the epoch.
std::optional<Column> instants_from_epoch(const Column& counts, std::int64_t unit_ms);
/// The values of type `result` that have these components.
std::optional<Column> moments_from_fields(std::span<const std::string> names,
                                          std::span<const ColumnPointer> values, std::size_t rows,
                                          Type result);
/// As toString().
std::optional<Column> moment_texts(const Column& moments, TextBuilder& texts);

}  // namespace braid::datum
