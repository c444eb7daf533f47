// SPDX-License-Identifier: Apache-2.0
// The authenticated cursors of KnowledgeStream (docs/formats/jobs.md).
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "braid/job_types.h"
#include "braid/result.h"

namespace braid::domain {

/// What a cursor is bound to.
struct StreamIdentity {
  GraphId graph;
  job::JobId job;
  CommitId commit;
  std::string type;
  std::string edge;
};

/// The last row that was delivered. It does not depend on how rows are stored.
struct StreamCursor {
  /// Counts the tables of an edge type from 0.
  std::uint64_t table = 0;
  std::string id;
  friend bool operator==(const StreamCursor&, const StreamCursor&) = default;
};

Result<std::string> sign_cursor(std::string_view key, const StreamIdentity& stream,
                                const StreamCursor& cursor);
/// `denied` unless the text is exactly what sign_cursor() returns for this key and stream.
Result<StreamCursor> verify_cursor(std::string_view key, const StreamIdentity& stream,
                                   std::string_view text);

}  // namespace braid::domain
