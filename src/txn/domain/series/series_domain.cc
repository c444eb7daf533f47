// SPDX-License-Identifier: Apache-2.0
// The series domain (docs/user/data/series.md). include/braid/series_requests.h builds its
// requests.
#include <algorithm>
#include <cmath>
#include <string>
#include <utility>
#include <vector>

#include "base/value/fields.h"
#include "base/value/value_text.h"
#include "txn/commit/promise.h"
#include "txn/domain/arguments.h"
#include "txn/domain/registry.h"
#include "txn/domain/series/stored_series.h"

namespace braid::series {
namespace {

using columnar::append_field;
using columnar::find_field_as;
using domain::argument;
using domain::check_arguments;
using domain::Parameter;

constexpr Parameter kNode{"node", Parameter::Type::kText, std::size_t{32} << 10U};
constexpr Parameter kFrom{"from", Parameter::Type::kTime};
constexpr Parameter kTo{"to", Parameter::Type::kTime};

Range range_of(const DomainRequest& request) {
  return {argument<DateTime>(request, "from"), argument<DateTime>(request, "to")};
}

Status check_append(const DomainRequest& request) {
  BRAID_TRY(check_arguments(request, {kNode,
                                      {"on_duplicate", Parameter::Type::kText, 16},
                                      {"times", Parameter::Type::kList, 0, true},
                                      {"values", Parameter::Type::kList}}));
  const auto& policy = argument<std::string>(request, "on_duplicate");
  if (policy != "replace" && policy != "keep" && policy != "error")
    return Error(ErrorCode::bad_request, "on_duplicate must be replace, keep or error");
  const auto* const times = find_field_as<Value::List>(request.arguments, "times");
  const auto& values = argument<Value::List>(request, "values");
  if (values.size() != (times == nullptr ? 1 : times->size()))
    return Error(ErrorCode::bad_request, "an append needs one time for each value");
  if (values.size() > kPointsMax) {
    return Error(ErrorCode::resource_limit, "the append has too many points; split it")
        .with("resource", "points")
        .with("limit", kPointsMax)
        .with("actual", values.size());
  }
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto* const value = values[i].as<double>();
    if (value == nullptr || !std::isfinite(*value))
      return Error(ErrorCode::type_error, "a value must be a finite number").with("point", i);
    if (times == nullptr) continue;
    const auto* const time = (*times)[i].as<DateTime>();
    if (time == nullptr || *time < kTimeMin || *time > kTimeMax) {
      return Error(ErrorCode::type_error, "a time must lie in the years -9999 to 9999")
          .with("point", i);
    }
  }
  return Unit{};
}

/// Decides one operation.
class Update {
 public:
  Update(const DomainRequest& request, const StoredSeries& stored, const Summary& summary,
         DateTime now)
      : request_(request), stored_(stored), now_(now), effect_{summary, summary} {}

  Result<commit::Decision> decide() && {
    Summary& after = effect_.after;
    if (request_.operation == "append") {
      BRAID_TRY(append());
    } else if (request_.operation == "retain") {
      after.retention_ms = argument<std::uint64_t>(request_, "retention_ms");
      BRAID_TRY(remove({kTimeMin, horizon(after.last)}));
    } else if (request_.operation == "delete") {
      BRAID_TRY(remove(range_of(request_)));
    } else {
      after.retention_ms = 0;
      BRAID_TRY(remove({}));
    }
    append_field(result_, "removed", std::uint64_t{effect_.removed.size()});
    append_field(result_, "points", after.points);
    append_field(result_, "more", has_more_);
    return commit::Decision{encode_effect(argument<std::string>(request_, "node"), effect_),
                            std::move(result_)};
  }

 private:
  /// The oldest time that is kept. A mistyped future time must not expire current points.
  DateTime horizon(DateTime newest) const {
    const std::uint64_t period = effect_.after.retention_ms;
    const std::int64_t end = std::min(newest, now_).ms;
    if (period == 0 || std::cmp_greater(period, end - kTimeMin.ms)) return kTimeMin;
    return {end - static_cast<std::int64_t>(period)};
  }

  /// Whether an append of a current point follows a long pause, which may be a jump of the clock.
  bool follows_pause(DateTime newest) const {
    constexpr std::uint64_t kPauseMsMin = 3'600'000;
    constexpr std::uint64_t kPauseMsMax = kPauseMsMin * 24 * 30;
    const auto pause_ms =
        static_cast<std::int64_t>(std::clamp(effect_.after.retention_ms, kPauseMsMin, kPauseMsMax));
    return effect_.before.points > 0 && now_.ms - effect_.before.last.ms > pause_ms &&
           now_.ms - newest.ms < static_cast<std::int64_t>(kPauseMsMin);
  }

  Status remove(const Range& range) {
    Summary& after = effect_.after;
    std::vector<DateTime>& removed = effect_.removed;
    if (after.points == 0 || range.to <= after.first) return Unit{};
    BRAID_TRY(stored_.scan(range, [&](const Point& point) {
      has_more_ = removed.size() == kPointsMax;
      if (!has_more_) removed.push_back(point.time);
      return !has_more_;
    }));
    if (removed.empty()) return Unit{};
    after.points -= removed.size();
    if (after.points == 0) {
      after.first = after.last = {};
    } else if (removed.front() == after.first) {
      BRAID_ASSIGN(const auto first, stored_.first_in({.from = {removed.back().ms + 1}}));
      after.first = first.value_or(after.last);
    } else if (removed.back() == after.last) {
      BRAID_ASSIGN(after.last, stored_.last_in({after.first, removed.front()}));
    }
    return Unit{};
  }

  Status append() {
    const auto* const times = find_field_as<Value::List>(request_.arguments, "times");
    std::vector<Point> points;
    for (const Value& value : argument<Value::List>(request_, "values")) {
      points.push_back(
          {times == nullptr ? now_ : *(*times)[points.size()].as<DateTime>(), *value.as<double>()});
    }
    std::ranges::stable_sort(points, {}, &Point::time);
    const DateTime newest = std::max(points.empty() ? kTimeMin : points.back().time,
                                     effect_.before.points == 0 ? kTimeMin : effect_.before.last);
    const DateTime oldest_kept = horizon(newest);
    BRAID_TRY(
        remove({kTimeMin, follows_pause(newest) ? horizon(effect_.before.last) : oldest_kept}));
    const std::uint64_t expired =
        std::erase_if(points, [&](const Point& point) { return point.time < oldest_kept; });
    for (const Point& point : points) BRAID_TRY(add(point));
    if (times == nullptr) append_field(result_, "time", now_);
    append_field(result_, "inserted", inserted_);
    append_field(result_, "replaced", replaced_);
    append_field(result_, "unchanged", std::uint64_t{points.size()} - inserted_ - replaced_);
    append_field(result_, "expired", expired);
    return Unit{};
  }

  /// Points arrive in order of time. Only late ones need a lookup.
  Status add(const Point& point) {
    const Summary& before = effect_.before;
    std::vector<Point>& written = effect_.written;
    const bool is_repeated = !written.empty() && written.back().time == point.time;
    std::optional<double> present;
    if (is_repeated) {
      present = written.back().value;
    } else if (before.points > 0 && before.first <= point.time && point.time <= before.last) {
      BRAID_ASSIGN(present, stored_.value_at(point.time));
    }
    if (present) {
      const auto& policy = argument<std::string>(request_, "on_duplicate");
      if (*present == point.value || policy == "keep") return Unit{};
      if (policy == "error") {
        return Error(ErrorCode::key_conflict, "the series already has another value at this time")
            .with("series", request_.scope)
            .with("time", columnar::to_text(point.time))
            .with("actual", columnar::float_text(*present));
      }
      ++replaced_;
      if (is_repeated) written.pop_back();
    } else {
      Summary& after = effect_.after;
      after.first = after.points == 0 ? point.time : std::min(after.first, point.time);
      after.last = after.points == 0 ? point.time : std::max(after.last, point.time);
      ++after.points;
      ++inserted_;
    }
    written.push_back(point);
    return Unit{};
  }

  const DomainRequest& request_;
  const StoredSeries& stored_;
  DateTime now_;
  Effect effect_;
  Value::Object result_;
  std::uint64_t inserted_ = 0;
  std::uint64_t replaced_ = 0;
  bool has_more_ = false;
};

Result<QueryResult> read_range(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_TRY(check_arguments(request, {kNode, kFrom, kTo, {"limit", Parameter::Type::kCount}}));
  const auto limit = argument<std::uint64_t>(request, "limit");
  const StoredSeries stored(view, request.scope, argument<std::string>(request, "node"));
  QueryResult result{{"time", "value"}, {}};
  Status kept = Unit{};
  BRAID_TRY(stored.scan(range_of(request), [&](const Point& point) {
    result.rows.push_back({point.time, point.value});
    kept = view.keep(3 * sizeof(Value));
    return kept.ok() && result.rows.size() != limit;
  }));
  BRAID_TRY(kept);
  return result;
}

/// The series of the scope's name, or with `all_names` of every name. A null node selects all.
Result<QueryResult> read_summaries(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_TRY(check_arguments(request, {{kNode.name, kNode.type, kNode.bytes_max, true},
                                      {"all_names", Parameter::Type::kFlag}}));
  std::vector<std::string> names{request.scope};
  if (argument<bool>(request, "all_names")) {
    BRAID_ASSIGN(names, view.scopes());
  }
  const auto* const node = find_field_as<std::string>(request.arguments, "node");
  const std::string prefix = kSummaryPrefix + (node == nullptr ? std::string() : *node);
  QueryResult result{{"name", "node", "points", "first", "last", "retention_ms"}, {}};
  for (const std::string& name : names) {
    const auto add = [&](std::string_view key, std::string_view value) -> Result<bool> {
      BRAID_ASSIGN(const Summary found, decode_summary(value));
      if (node != nullptr && key != prefix) return false;
      result.rows.push_back({name, std::string(key.substr(1)), found.points, found.first,
                             found.last, found.retention_ms});
      BRAID_TRY(view.keep(7 * sizeof(Value) + key.size()));
      return node == nullptr;
    };
    BRAID_TRY(view.scan(name, {prefix}, add));
  }
  return result;
}

class Handler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return kDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::time_series; }

  Status validate(const DomainRequest& request) const override {
    if (request.operation == "append") return check_append(request);
    if (request.operation == "retain")
      return check_arguments(request, {kNode, {"retention_ms", Parameter::Type::kCount}});
    if (request.operation == "delete") return check_arguments(request, {kNode, kFrom, kTo});
    if (request.operation == "drop") return check_arguments(request, {kNode});
    return domain::unknown_operation(request);
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    const StoredSeries stored(context.view, request.scope, argument<std::string>(request, "node"));
    BRAID_ASSIGN(const Summary summary, stored.summary());
    return Update(request, stored, summary, {commit::start_ms(context, context.time_ms)}).decide();
  }

  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    return apply_effect(scope, effect, writes);
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& view) const override {
    if (request.operation == "range") return read_range(request, view);
    if (request.operation == "list") return read_summaries(request, view);
    return domain::unknown_operation(request);
  }
};

}  // namespace
}  // namespace braid::series

namespace braid::domain {

const commit::DomainHandler* series_handler() {
  static const series::Handler handler;
  return &handler;
}

}  // namespace braid::domain
