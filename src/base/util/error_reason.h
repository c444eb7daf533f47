// SPDX-License-Identifier: Apache-2.0
// What tells failures with one code apart inside Braid, and copies of an error that keep it.
// A reason does not cross a socket and is not stored. Include this header only from .cc files.
// Threads: values and pure functions; any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "braid/error.h"

namespace braid {

enum class ErrorReason : std::uint8_t {
  kNone,
  kGraphExists,        ///< the place for a new graph holds a complete graph
  kLogNotRestored,     ///< the last log file was replaced, and could not be put back
  kDeposed,            ///< another writer has taken over a shared graph
  kReaderLeaseLapsed,  ///< cleanup has overtaken a reader of a shared graph
  kClosureTooLarge,    ///< a transitive closure has more edges than its caller allows
  kEmbeddingFailed,    ///< a request to the embedding endpoint failed
  kTextRefused,        ///< the embedding endpoint refuses one text, and accepts others
  kWrongJobState,      ///< the state of a job does not permit the step
  kOtherActor,         ///< the credentials are not those of the actor that the request expects
  kOutputClosed,       ///< the reader of standard output or standard error has closed it
};

namespace base {

/// A copy with another message and other details. It keeps the code, the span and the reason.
Error rewritten(const Error& error, std::string message, std::vector<Error::Detail> details);
/// A copy without the details of this name.
Error without_detail(const Error& error, std::string_view name);
/// A copy without its span, for a text that the user has not written.
Error without_span(const Error& error);

/// The error for a failure that follows a commit, whose own code would mean that the write had no
/// effect: `outcome_unknown` {committed, cause}. A cause of the kind `corrupt` keeps its code.
Error after_commit(std::string message, const Error& cause);

}  // namespace base
}  // namespace braid
