// SPDX-License-Identifier: Apache-2.0
// The Cypher procedures series.range() and series.windows().
#include <algorithm>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "base/value/value_text.h"
#include "braid/temporal.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "query/runtime/context.h"
#include "txn/domain/series/series_cursor.h"
#include "txn/history/series_owner.h"

namespace braid::series {
namespace {

using datum::Datum;

/// Beyond every point, and far from overflow in milliseconds.
constexpr std::int64_t kFarSeconds = 1'000'000'000'000;

Datum time_datum(DateTime time) { return Datum::packed(datum::Type::date_time, time.ms); }

/// The arguments are [node,] name, and then from, to for points or width, from, to, origin.
class SeriesCall final : public runtime::ProcedureCursor {
 public:
  SeriesCall(runtime::Context& context, bool has_windows)
      : context_(context), has_windows_(has_windows) {}

  Status start(const Datum::List& arguments) override {
    cursor_.reset();
    std::span<const Datum> rest(arguments);
    if (rest.front().is_null()) return Unit{};
    Id id;
    if (rest.front().is(datum::Type::node)) {
      id.node = context_.graph.element_id(rest.front().bits()).text();
      rest = rest.subspan(1);
    } else if (!rest.back().is_null()) {
      return datum::wrong_type(name(), "a node first if it has this many arguments", rest.front());
    }
    if (!rest.front().is(datum::Type::string))
      return datum::wrong_type(name(), "a series name, or a node and a series name", rest.front());
    id.name = rest.front().text();
    if (!id.node.empty()) BRAID_TRY(follow_conversion(arguments.front().bits(), id));
    rest = rest.subspan(1);
    if (has_windows_) {
      BRAID_ASSIGN(windowing_.width_ms, width_of(rest.front()));
      rest = rest.subspan(1);
      BRAID_ASSIGN(windowing_.origin, time_of(rest[2], DateTime()));
    }
    Range times;
    BRAID_ASSIGN(times.from, time_of(rest[0], times.from));
    BRAID_ASSIGN(times.to, time_of(rest[1], times.to));
    cursor_.emplace([this](const DomainRequest& request) { return read(request); }, std::move(id),
                    times);
    return Unit{};
  }

  Result<bool> next(Datum::List& row) override {
    if (!cursor_) return false;
    if (!has_windows_) {
      BRAID_ASSIGN(const auto points, cursor_->points(1));
      for (const Point& one : points) row = {time_datum(one.time), Datum::real(one.value)};
      return !points.empty();
    }
    BRAID_ASSIGN(const auto found, cursor_->windows(windowing_, 1));
    for (const Window& one : found) {
      row = {time_datum(one.start),  Datum::natural(one.count), Datum::real(one.sum),
             Datum::real(one.min),   Datum::real(one.max),      Datum::real(one.avg),
             Datum::real(one.first), Datum::real(one.last)};
    }
    return !found.empty();
  }

 private:
  std::string_view name() const { return has_windows_ ? "series.windows()" : "series.range()"; }

  Result<QueryResult> read(const DomainRequest& request) {
    BRAID_TRY(context_.budget.poll());
    if (context_.source.read_domain) return context_.source.read_domain(request);
    return Error(ErrorCode::unsupported, "this kind of statement cannot read a time series");
  }

  Result<bool> has_points(const Id& id) {
    Cursor all([this](const DomainRequest& request) { return read(request); }, id, Range());
    BRAID_ASSIGN(const auto first, all.points(1));
    return !first.empty();
  }

  /// A series that began before the graph became typed names its node by the id alone.
  Status follow_conversion(runtime::Element node, Id& id) {
    const table::Image& image = context_.source.image;
    const TableId table = context_.graph.table_of(node).type().id;
    if (!history::is_converted_table(image, table)) return Unit{};
    const Id former{id.name, std::string(context_.graph.id(node).text())};
    BRAID_ASSIGN(const bool has_former, has_points(former));
    if (!has_former) return Unit{};
    BRAID_ASSIGN(const bool has_present, has_points(id));
    BRAID_ASSIGN(const auto owner, history::series_owner(image, former.node));
    if (has_present || !owner) {
      return Error(ErrorCode::bad_request,
                   "the series " + id.name + " of " + id.node +
                       " is ambiguous: there is one under the id alone, from before the conversion")
          .with("remedy", "copy its points to the node's elementId(), and drop it");
    }
    if (owner->table == table) id = former;
    return Unit{};
  }

  /// Rounds up to a millisecond, which selects the same points at both ends of a range.
  Result<DateTime> time_of(const Datum& given, DateTime absent) {
    if (given.is_null()) return absent;
    if (given.is(datum::Type::string)) return columnar::parse_date_time(given.text());
    BRAID_ASSIGN(const Value value, context_.graph.to_value(given));
    std::optional<ZonedDateTime> time = as_zoned_date_time(value);
    if (const auto date = as_date(value)) time = ZonedDateTime{*date};
    if (!time) return datum::wrong_type(name(), "a DateTime, a Date or an ISO 8601 string", given);
    return DateTime{(std::clamp(time->epoch_seconds(), -kFarSeconds, kFarSeconds) * 1'000) +
                    ((time->time.nanosecond + 999'999) / 1'000'000)};
  }

  Result<std::int64_t> width_of(const Datum& given) {
    BRAID_ASSIGN(const Value value, context_.graph.to_value(given));
    const std::optional<Duration> width = as_duration(value);
    if (!width) return datum::wrong_type(name(), "a width such as duration('PT1H')", given);
    if (width->months != 0 || width->nanoseconds % 1'000'000 != 0) {
      return Error(ErrorCode::unsupported,
                   "a window must be a whole number of milliseconds; for months or years, group "
                   "the rows of series.range() by datetime.truncate()");
    }
    const std::int64_t seconds = (std::clamp(width->days, -kFarSeconds, kFarSeconds) * 86'400) +
                                 std::clamp(width->seconds, -kFarSeconds, kFarSeconds);
    return (std::clamp(seconds, -kFarSeconds, kFarSeconds) * 1'000) +
           (width->nanoseconds / 1'000'000);
  }

  runtime::Context& context_;
  bool has_windows_;
  Windowing windowing_;
  std::optional<Cursor> cursor_;
};

}  // namespace
}  // namespace braid::series

namespace braid::engine {

std::vector<runtime::BuiltInProcedure> series_procedures() {
  runtime::BuiltInProcedure points;
  points.name = "series.range";
  points.arguments = {{"node"}, {"name"}, {"from"}, {"to"}};
  points.required_arguments = 1;
  points.results = {{"time", datum::Type::date_time}, {"value", datum::Type::real}};
  points.open = [](runtime::Context& context) {
    return std::make_unique<series::SeriesCall>(context, false);
  };

  runtime::BuiltInProcedure windows;
  windows.name = "series.windows";
  windows.arguments = {{"node"}, {"name"}, {"width"}, {"from"}, {"to"}, {"origin"}};
  windows.required_arguments = 2;
  windows.results = {{"start", datum::Type::date_time}, {"count", datum::Type::integer}};
  for (const char* const name : {"sum", "min", "max", "avg", "first", "last"})
    windows.results.push_back({name, datum::Type::real});
  windows.open = [](runtime::Context& context) {
    return std::make_unique<series::SeriesCall>(context, true);
  };
  return {points, windows};
}

}  // namespace braid::engine
