// SPDX-License-Identifier: Apache-2.0
// Points errors that a statement causes at the part of its text that caused them.
// Layer: datum. Threads: pure functions.
#pragma once

#include "braid/result.h"

namespace braid::datum {

/// Adds the span, unless the error has one, is not the statement's fault, or the span is empty.
inline Error located(const Error& error, const SourceSpan& span) {
  const bool is_at_fault =
      error.kind() == ErrorKind::kInvalid || error.code() == ErrorCode::key_conflict;
  return is_at_fault && !error.span() && span.length > 0 ? error.at(span) : error;
}

template <class T>
Result<T> located(Result<T> result, const SourceSpan& span) {
  if (!result) return located(result.error(), span);
  return result;
}

}  // namespace braid::datum
