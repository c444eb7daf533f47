// SPDX-License-Identifier: Apache-2.0
// The summary of a merge request: totals, schema changes, dropped data and commits.
#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "braid/review.h"
#include "engine/data/review/request_access.h"
#include "txn/history/diff.h"
#include "txn/history/history.h"
#include "txn/history/property_totals.h"
#include "txn/history/row_pairs.h"

namespace braid::review {
namespace {

/// The index in the later list of the member `earlier`.
std::optional<std::size_t> later_counterpart(const schema::Pairing& pairing, std::size_t earlier) {
  const auto found = std::ranges::find(pairing, std::optional(earlier));
  if (found == pairing.end()) return std::nullopt;
  return static_cast<std::size_t>(found - pairing.begin());
}

/// By whether it is an edge type, type and property. An edge type may have several tables.
using DroppedCounts = std::map<std::tuple<bool, std::string, std::string>, std::uint64_t>;

/// Counts what the table `held` loses when `was` becomes `is`, which need not exist.
Status count_dropped_in_table(const history::Store& store, const table::Image& image,
                              schema::TypeRef held, schema::TypeRef was, schema::TypeRef is,
                              DroppedCounts& counts) {
  history::TableReader reader(store, image, held);
  if (!is) {
    std::uint64_t& rows = counts[{was.is_edge, was->name, ""}];
    return reader.scan([&](std::string_view, const table::RowPointer&) -> Status {
      ++rows;
      return Unit{};
    });
  }
  const schema::Pairing kept = schema::pair_properties(*was.record, *is.record);
  const schema::Pairing stored = schema::pair_properties(*was.record, *held.record);
  std::vector<std::pair<std::size_t, std::uint64_t*>> columns;
  for (std::size_t i = 0; i < was->properties.size(); ++i) {
    const std::optional<std::size_t> column = later_counterpart(stored, i);
    if (column && !later_counterpart(kept, i))
      columns.emplace_back(*column, &counts[{is.is_edge, is->name, was->properties[i].name}]);
  }
  if (columns.empty()) return Unit{};
  return reader.scan([&](std::string_view, const table::RowPointer& pointer) -> Status {
    BRAID_ASSIGN(const auto row, history::RowColumns::of(image, held->id, pointer));
    for (const auto& [column, rows] : columns) {
      BRAID_ASSIGN(const bool is_null, row.is_null(column));
      *rows += is_null ? 0 : 1;
    }
    return Unit{};
  });
}

/// What `image` holds of the types and properties that `later` has dropped from `earlier`.
Result<DroppedCounts> count_dropped(const history::Store& store, const table::Image& image,
                                    const schema::Schema& earlier, const schema::Schema& later) {
  const std::vector<schema::TypeRef> before = schema::types_of(earlier);
  const std::vector<schema::TypeRef> after = schema::types_of(later);
  const std::vector<schema::TypeRef> held = schema::types_of(image.schema());
  const schema::Pairing kept = schema::pair_types(before, after);
  const schema::Pairing stored = schema::pair_types(before, held);
  DroppedCounts counts;
  for (std::size_t i = 0; i < held.size(); ++i) {
    const std::optional<std::size_t> was = stored[i];
    if (!was) continue;
    const std::optional<std::size_t> is = later_counterpart(kept, *was);
    BRAID_TRY(count_dropped_in_table(store, image, held[i], before[*was],
                                     is ? after[*is] : schema::TypeRef{}, counts));
  }
  return counts;
}

/// Each count is the larger of those at the merge base and at the head of an open request's target.
Result<std::vector<DroppedData>> list_dropped_data(const history::Store& store,
                                                   const manifest::Root& root,
                                                   const Request& request,
                                                   const history::Revision& from,
                                                   const schema::Schema& later) {
  BRAID_ASSIGN(const history::CommitView view, history::view_of(store, root, from));
  const schema::Schema& earlier = view.image.schema();
  BRAID_ASSIGN(DroppedCounts counts, count_dropped(store, view.image, earlier, later));
  history::Revision head = from;
  if (request.state == State::kOpen && !counts.empty()) {
    BRAID_ASSIGN(head, history::resolve(store, root, request.target));
  }
  if (head != from) {
    BRAID_ASSIGN(const history::CommitView target, history::view_of(store, root, head));
    BRAID_ASSIGN(const DroppedCounts now, count_dropped(store, target.image, earlier, later));
    for (const auto& [name, rows] : now) counts[name] = std::max(counts[name], rows);
  }
  std::vector<DroppedData> dropped;
  for (const auto& [name, rows] : counts) {
    const auto& [is_edge, type, property] = name;
    if (rows > 0) dropped.push_back({type, is_edge, property, rows});
  }
  return dropped;
}

/// Lists the ancestors of `to` that are not ancestors of `from`.
Status list_proposed_commits(const history::Store& store, const manifest::Root& root,
                             const history::Revision& from, const history::Revision& to,
                             Changes& out) {
  const auto add = [&](history::Ancestor& own) -> Result<bool> {
    out.has_more_commits = out.commits.size() == kCommitsReported;
    if (out.has_more_commits) return false;
    BRAID_ASSIGN(const history::ReadCommit read, history::as_commit(store, std::move(own.record)));
    // Under row rules it has no counts, which would take a diff for each commit.
    out.commits.push_back(history::to_info(store, root, read));
    BRAID_TRY(store.keep(history::memory_of(out.commits.back())));
    return true;
  };
  return history::visit_own_commits(store, to, from, add);
}

/// Whether the caller may read the stored request, and it has ended with these commits. Those need
/// not be on any branch.
bool is_as_ended(const engine::Permit& permit, const manifest::Root& root, const Request& request) {
  const auto stored = engine::readable_request(permit, root, request.number);
  return stored && stored->ended && stored->commit == request.commit &&
         stored->base == request.base;
}

}  // namespace

Result<Changes> changes(const Graph& graph, const Request& request) {
  const std::string from_id = request.base ? request.base->to_string() : "";
  const std::string to_id = request.commit ? request.commit->to_string() : "";
  const auto read = [&](const history::Store& store, const auto& root) -> Result<Changes> {
    // The caller can put any commit into a Request.
    const engine::Permit permit(graph);
    for (const std::string* const id : {&from_id, &to_id}) {
      if (!id->empty() && !is_as_ended(permit, *root, request))
        BRAID_TRY(permit.check(engine::need::revision(*id)));
    }
    const auto find = [&](const std::string& id) -> Result<history::Revision> {
      if (id.empty()) return history::Revision();
      return history::find_by_prefix(*root, id);
    };
    BRAID_TRY(store.poll());
    BRAID_ASSIGN(const history::Revision from, find(from_id));
    BRAID_ASSIGN(const history::Revision to, find(to_id));
    Changes out;
    if (from == to) return out;
    const auto summarise = [&](history::DiffCursor& cursor) -> Status {
      history::PropertyTotals by_property(store);
      BRAID_ASSIGN(out.totals, cursor.totals(&by_property));
      out.properties = std::move(by_property).take();
      out.schema = cursor.summary().schema;
      if (out.schema.empty()) return Unit{};
      BRAID_ASSIGN(out.dropped,
                   list_dropped_data(store, *root, request, from, cursor.later_schema()));
      return Unit{};
    };
    BRAID_TRY(history::DiffCursor::read(store, *root, from, to, {}, summarise));
    BRAID_TRY(list_proposed_commits(store, *root, from, to, out));
    return out;
  };
  return engine::run_read(
      graph, {engine::need::revision(request.target).only_if(request.state == State::kOpen)}, read);
}

}  // namespace braid::review
