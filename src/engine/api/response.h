// SPDX-License-Identifier: Apache-2.0
// The parts that several responses share: commits, receipts and streamed bodies.
// Layer: api. Threads: that of the call.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "engine/api/request.h"
#include "storage/schema/schema.h"

namespace braid::api {

template <class Text>
Value text_list(const std::vector<Text>& texts) {
  return Value::List(texts.begin(), texts.end());
}
const char* entity_kind(bool is_edge);
/// The graph's path in URLs. Its directory is not disclosed.
std::string graph_uri(const Call& call);
/// Absent for a branch without commits.
std::optional<CommitId> head_of(const Snapshot& snapshot);
Result<CommitInfo> find_commit(Call& call, const std::string& revision, const std::string& branch);

/// Valid as long as the snapshot.
const schema::Schema& schema_of(const Snapshot& snapshot);
/// Null if the schema does not declare the type.
const schema::RecordType* declared_type(const schema::Schema& types, std::string_view name,
                                        bool is_edge);

shape::Fields commit_shape();
Value::Object commit_value(const CommitInfo& commit);
/// A new commit as the log has it; absent if the caller may not read it.
std::optional<CommitInfo> logged_commit(Call& call, const std::string& id,
                                        const std::string& branch);

/// Adds the numbers of inserted, updated and deleted nodes and edges.
Value::Object with_row_counts(const Receipt& receipt, Value::Object members);
/// `actor_id`, `commit` and `receipt`.
shape::Fields receipt_shape();
/// The version and the log position of a write.
shape::Fields version_and_position_shape();
/// The members that with_row_counts() adds.
shape::Fields row_counts_shape();
shape::Field key_validity_field();
void add_receipt(Value::Object& body, const Receipt& receipt, const WriteOptions& options);

Value conflict_list(const MergeResult& result);
Status reply_with_conflicts(Call& call, const MergeResult& result);

/// A body that begins with its first bytes, so that an earlier error still gets its own status.
class BodyStream {
 public:
  BodyStream(Call& call, std::string_view media, Headers headers = {}, int status = 200);

  Status write(std::string_view bytes);
  ExportSink sink() {
    return [this](std::string_view bytes) { return write(bytes); };
  }
  /// Returns `outcome`. NDJSON that has begun gets an error as its last line.
  Status end(const Status& outcome);

 private:
  Call& call_;
  Headers headers_;
  int status_;
  bool reports_errors_;
  bool has_begun_ = false;
};

/// Braid-Commit and Braid-Version.
Headers snapshot_headers(const Snapshot& snapshot);

}  // namespace braid::api
