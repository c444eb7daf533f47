// SPDX-License-Identifier: Apache-2.0
#include "braid/series.h"

#include "base/value/fields.h"
#include "engine/core/access/permit.h"
#include "engine/core/guarded.h"
#include "engine/core/snapshot_core.h"
#include "txn/domain/series/series_cursor.h"
#include "txn/history/series_owner.h"

namespace braid::series {
namespace {

/// All of its pages share one budget, in which each point that was read counts as `point_bytes`.
Cursor cursor_on(const Snapshot& snapshot, const Id& id, const Range& times,
                 std::size_t point_bytes) {
  const auto read = [&snapshot, point_bytes, budget = engine::permit_of(snapshot).budget()](
                        const DomainRequest& request) -> Result<QueryResult> {
    BRAID_ASSIGN(QueryResult page, snapshot.read(request));
    BRAID_TRY(budget->poll());
    BRAID_TRY(budget->hold(page.rows.size() * point_bytes));
    // The next page would otherwise blame other requests for a full pool.
    BRAID_TRY(budget->check_room(page.rows.size() * 3 * sizeof(Value)));
    return page;
  };
  return {read, id, times};
}

Result<std::vector<Info>> read_infos(const Snapshot& snapshot, const std::string& name,
                                     const Value& node, bool has_all_names) {
  const DomainRequest request{
      std::string(kDomain), "list", has_all_names ? "*" : name,
      columnar::make_fields({{"node", node}, {"all_names", has_all_names}})};
  BRAID_ASSIGN(const QueryResult found, snapshot.read(request));
  std::vector<Info> all;
  for (const std::vector<Value>& row : found.rows) {
    Info& info = all.emplace_back();
    info.id = {*row[0].as<std::string>(), *row[1].as<std::string>()};
    info.points = *row[2].as<std::uint64_t>();
    info.retention_ms = *row[5].as<std::uint64_t>();
    if (info.points == 0) continue;
    info.first = *row[3].as<DateTime>();
    info.last = *row[4].as<DateTime>();
  }
  return all;
}

}  // namespace

Result<std::vector<Point>> range(const Snapshot& snapshot, const Id& id, const Range& times,
                                 std::uint64_t limit) {
  return engine::guarded(
      [&] { return cursor_on(snapshot, id, times, sizeof(Point)).points(limit); });
}

Result<std::vector<Window>> windows(const Snapshot& snapshot, const Id& id,
                                    const Windowing& windowing, const Range& times,
                                    std::uint64_t limit) {
  return engine::guarded(
      [&] { return cursor_on(snapshot, id, times, 0).windows(windowing, limit); });
}

Result<std::vector<Info>> list(const Snapshot& snapshot, const Id& filter) {
  return read_infos(snapshot, filter.name, filter.node.empty() ? Value() : filter.node,
                    filter.name.empty());
}

Result<std::optional<Info>> stat(const Snapshot& snapshot, const Id& id) {
  BRAID_ASSIGN(const auto found, read_infos(snapshot, id.name, id.node, false));
  return found.empty() ? std::optional<Info>() : found.front();
}

Result<bool> has_node(const Snapshot& snapshot, const Id& id) {
  BRAID_ASSIGN(const auto* const readable, engine::authorised_core(snapshot, Action::kRead));
  const table::Image& image = readable->image();
  BRAID_ASSIGN(const auto owner, history::series_owner(image, id.node));
  if (!owner) return false;
  BRAID_ASSIGN(const auto found, image.find(owner->table, owner->id));
  return found.has_value();
}

}  // namespace braid::series
