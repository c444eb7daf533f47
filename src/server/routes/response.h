// SPDX-License-Identifier: Apache-2.0
// The parts that several responses share: commits, receipts and streamed bodies.
// Layer: routes. Threads: that of the call.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "server/config/document.h"
#include "server/routes/request.h"

namespace braid::api {

/// Null for an empty text.
Value optional_text(const std::string& text);
Value text_list(const std::vector<std::string>& texts);
const char* entity_kind(bool is_edge);
/// The graph's path in URLs. Its directory is not disclosed.
std::string graph_uri(const Call& call);
/// Absent for a branch without commits.
std::optional<CommitId> head_of(const Snapshot& snapshot);
/// OmniGraph has no branch without commits, so its clients get an id of zeros instead of null.
Value commit_id_value(const Call& call, const std::optional<CommitId>& commit);
Result<CommitInfo> find_commit(Call& call, const std::string& revision, const std::string& branch);

shape::Fields commit_shape();
Value::Object commit_value(const Call& call, const CommitInfo& commit);
/// The commit of a receipt as the log has it; absent if there is none or the caller may not read
/// it.
std::optional<CommitInfo> logged_commit(Call& call, const Receipt& receipt,
                                        const std::string& branch);

/// `actor_id`, `commit` and, except for OmniGraph's clients, `receipt`.
shape::Fields receipt_shape();
void add_receipt(Value::Object& body, Call& call, const Receipt& receipt,
                 const WriteOptions& options);

const char* merge_outcome(const MergeResult& result);
Value conflict_list(const Call& call, const MergeResult& result);
Status reply_with_conflicts(Call& call, const MergeResult& result);
/// Adds the detail that OmniGraph's clients expect of a `key_conflict`.
Error with_entity_kind(Call& call, const Error& error);

/// A body that begins with its first bytes, so that an earlier error still gets its own status.
class BodyStream {
 public:
  BodyStream(Call& call, std::string_view media, net::Headers headers = {}, int status = 200);

  Status write(std::string_view bytes);
  ExportSink sink() {
    return [this](std::string_view bytes) { return write(bytes); };
  }
  /// Returns `outcome`. NDJSON that has begun gets an error as its last line.
  Status end(const Status& outcome);

 private:
  Call& call_;
  net::Headers headers_;
  int status_;
  bool reports_errors_;
  bool has_begun_ = false;
};

/// Braid-Commit and Braid-Version.
net::Headers snapshot_headers(const Snapshot& snapshot);
/// An error that follows the start of a response, as one line of JSON.
std::string late_error_json(Call& call, const Error& error);

}  // namespace braid::api
