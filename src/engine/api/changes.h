// SPDX-License-Identifier: Apache-2.0
// The changed rows of diffs, commits and the feed: their filter, order and JSON form.
// Layer: api. Threads: that of the call.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "engine/api/request.h"

namespace braid::api {

/// The fields `kind`, `type` and `op`.
class ChangeFilter {
 public:
  explicit ChangeFilter(const Call& call);
  static shape::Fields fields();

  bool admits_kind(bool is_edge) const;
  bool admits_type(const std::string& type, bool is_edge) const;
  /// Keeps the matching rows, sorted by kind, type and id.
  void apply(Diff& diff) const;
  /// What a cursor is bound to: `subject` and this filter.
  std::string binding(Value::List subject) const;

 private:
  std::vector<std::string> kinds_;
  std::vector<std::string> types_;
  std::vector<std::string> operations_;
};

/// `limit` and `page_token`.
shape::Fields page_fields();
Result<std::uint64_t> page_limit(const Call& call);

/// Where a page starts. It names commits, so later writes do not shift the pages.
struct PageToken {
  std::string from = {};
  std::string to = {};
  std::uint64_t offset = 0;
};
std::string seal_page_token(const Call& call, const std::string& binding, const PageToken& token);
/// Empty without the field `page_token`.
Result<PageToken> open_page_token(const Call& call, const std::string& binding);
/// The binding of the feed's cursors, for the request's branch and filter.
std::string feed_binding(const Call& call);
/// The unsealed cursor at which the feed continues after this snapshot.
std::string feed_position(const Snapshot& snapshot);

shape::Fields changes_shape();
/// A snapshot with the schema of the diff's later side, or else that of the request's branch.
Result<Snapshot> snapshot_after(Call& call, const Diff& diff);
/// Adds up to `limit` rows as `changes`, and `schema_changes` if `offset` is 0.
Status add_changes(Value::Object& body, Call& call, const Diff& diff, std::uint64_t offset,
                   std::uint64_t limit);
shape::Field cause_shape();
Value cause_value(const CommitInfo& commit);

}  // namespace braid::api
