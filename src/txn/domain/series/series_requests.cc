// SPDX-License-Identifier: Apache-2.0
#include "braid/series_requests.h"

#include <utility>

#include "base/value/fields.h"

namespace braid::series {
namespace {

DomainRequest append_request(const Id& id, Value times, Value values, OnDuplicate on_duplicate) {
  const char* policy = on_duplicate == OnDuplicate::kKeep ? "keep" : "replace";
  if (on_duplicate == OnDuplicate::kError) policy = "error";
  Value::Object arguments{{"node", "on_duplicate", "times", "values"}, {id.node, policy}};
  arguments.values.push_back(std::move(times));
  arguments.values.push_back(std::move(values));
  return {std::string(kDomain), "append", id.name, std::move(arguments)};
}

}  // namespace

DomainRequest append(const Id& id, const std::vector<Point>& points, OnDuplicate on_duplicate) {
  Value::List times;
  Value::List values;
  times.reserve(points.size());
  values.reserve(points.size());
  for (const Point& point : points) {
    times.emplace_back(point.time);
    values.emplace_back(point.value);
  }
  return append_request(id, std::move(times), std::move(values), on_duplicate);
}

DomainRequest append_now(const Id& id, double value, OnDuplicate on_duplicate) {
  return append_request(id, Value(), Value::List(1, value), on_duplicate);
}

DomainRequest retain(const Id& id, std::uint64_t retention_ms) {
  return {std::string(kDomain), "retain", id.name,
          columnar::make_fields({{"node", id.node}, {"retention_ms", retention_ms}})};
}

DomainRequest remove(const Id& id, const std::optional<Range>& range) {
  if (!range)
    return {std::string(kDomain), "drop", id.name, columnar::make_fields({{"node", id.node}})};
  return {std::string(kDomain), "delete", id.name,
          columnar::make_fields({{"node", id.node}, {"from", range->from}, {"to", range->to}})};
}

}  // namespace braid::series
