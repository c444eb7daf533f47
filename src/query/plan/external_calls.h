// SPDX-License-Identifier: Apache-2.0
// Procedure calls that the engine serves, because they reach beyond one run on one snapshot.
// Layer: plan. Threads: constants.
#pragma once

#include <cstdint>

#include "query/plan/analysis.h"

namespace braid::algebra {

enum class External : std::uint8_t {
  /// LOAD CSV. Takes the URL, whether there is a header, and the delimiter or null. Returns each
  /// row, its line and its file.
  csv_rows,
  /// The rows that an earlier part of the statement has produced.
  passed_rows,
  /// The operators up to `batches_end` commit once for each batch of rows. Takes the size of a
  /// batch, the concurrency and an OnError.
  batches_begin,
  /// Returns the status of the row's batch.
  batches_end,
};

enum class OnError : std::uint8_t { fail, proceed, stop };

ProcedureCall external_call(External kind, SourceSpan span = {});
bool is_external(const ProcedureCall& call);
bool is_external(const ProcedureCall& call, External kind);
bool is_external(const Operator& op, External kind);
/// Searches at any depth. Null if there is none.
const ProcedureCall* find_external(const Relation& relation, External kind);

}  // namespace braid::algebra
