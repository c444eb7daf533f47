// SPDX-License-Identifier: Apache-2.0
// Runs a load with progress and warnings.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "braid/graph.h"
#include "engine/operations/call.h"

namespace braid::ops {

/// The size of the inputs, or 0 if the bytes that were read do not show how far a load is.
std::uint64_t total_input_bytes(const Call& call, const std::vector<LoadSource>& sources);
Progress reading_progress(std::string_view stage, const LoadProgress& read,
                          std::uint64_t total_bytes);

/// Graph::load() with progress and warnings. If it fails, the bad rows are reported with the
/// operation's error. The warnings in `reported` are not repeated.
Result<Receipt> load_and_report(Call& call, Graph& graph, std::vector<LoadSource> sources,
                                LoadOptions load, std::span<const LoadWarning> reported = {},
                                std::vector<LoadSource> requested = {});

/// "file:line: column C, value V: reason", printable and without a line end.
std::string bad_row_text(const Error& error);

/// False for a refresh or an overwrite that commits, which would delete the rows that it skips.
bool may_skip_rows(const Arguments& arguments);

/// The error of a failed load with its other bad rows, as text or as one line of JSON.
std::string failed_load_text(const Error& error, std::span<const Error> bad_rows, bool json,
                             const TextOptions& style, bool suggests_skipping);

}  // namespace braid::ops
