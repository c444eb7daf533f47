// SPDX-License-Identifier: Apache-2.0
// The changed rows of diffs, commits and the feed: their filter, order and JSON form.
// Layer: api. Threads: that of the call.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "engine/api/request.h"
#include "engine/core/diff_reading.h"

namespace braid::api {

/// `kind`, `type` and `op`.
shape::Fields filter_fields();
/// The rows that those fields select, sorted by kind, type and id.
engine::DiffSelection selected_changes(const Call& call, std::string position = {});
/// What a cursor is bound to: `subject` and those fields.
std::string filter_binding(const Call& call, Value::List subject);
/// The binding of the feed's cursors, for the request's branch and filter.
std::string feed_binding(const Call& call);

/// `limit` and `page_token`.
shape::Fields page_fields();

/// What is left of a page: entries, bytes of Presets::response_bytes_max, and memory.
class PageRoom {
 public:
  explicit PageRoom(Call& call) : call_(call) {}
  /// Of the field `limit`. Call it first.
  Status read_limit();

  std::uint64_t entries() const { return entries_; }
  /// Counts a part that is not an entry.
  void spend(const Value& part);
  /// Counts an entry, or returns false if it belongs on the next page. The first always fits.
  Result<bool> take(const Value& entry);

 private:
  Call& call_;
  std::uint64_t entries_ = 0;
  /// Absent: no limit.
  std::optional<std::int64_t> bytes_;
  bool is_empty_ = true;
};

/// Where a page starts. It names commits, so later writes do not shift the pages.
struct PageToken {
  std::string from = {};
  std::string to = {};
  /// Of the DiffCursor.
  std::string position = {};

  bool is_at_start() const { return position.empty(); }
};
std::string seal_page_token(const Call& call, const std::string& binding, const PageToken& token);
/// Empty without the field `page_token`.
Result<PageToken> open_page_token(const Call& call, const std::string& binding);

/// Call::change_value(). If the request omits vectors, the change names those that it lacks.
Value shown_change(Call& call, RowDiff row, const schema::Schema& types);
shape::Fields changes_shape();
Value schema_change_list(const Diff& diff);
/// Adds the rows that fit as `changes`, and `schema_changes` at the start of a diff. `cursor` began
/// at `page.position`. Moves `page` behind these rows, and returns whether more follow.
/// The field `endpoints` adds `nodes`.
Result<bool> add_changes(Value::Object& body, Call& call, engine::DiffCursor& cursor,
                         PageToken& page, PageRoom& room);
shape::Field cause_shape();
Value cause_value(const CommitInfo& commit);

}  // namespace braid::api
