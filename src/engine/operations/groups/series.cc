// SPDX-License-Identifier: Apache-2.0
// Operations: series append, range, list, retain, delete.
#include "braid/series.h"

#include <algorithm>
#include <cmath>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/value_text.h"
#include "braid/domain_snapshot.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/input_options.h"
#include "engine/operations/table.h"
#include "engine/operations/transactions.h"
#include "engine/operations/words.h"

namespace braid::ops::series_group {
namespace {

constexpr std::string_view kAggregates[] = {"count", "sum", "min", "max", "avg", "first", "last"};
constexpr std::string_view kPolicies[] = {"replace", "keep", "error"};

std::optional<double> number_of(std::string_view word) {
  if (word.starts_with('+') && !word.starts_with("+-")) word.remove_prefix(1);
  const auto number = base::parse_number<double>(word);
  return number && std::isfinite(*number) ? number : std::nullopt;
}

/// 0 if the word is not a duration.
std::int64_t period_of(std::string_view word) { return duration_of(word).value_or(0); }

std::string check_value(std::string_view word) {
  if (number_of(word)) return {};
  return fmt::format(R"("{}" is not a finite number, such as 21.5)", word);
}

std::string check_time(std::string_view word) {
  if (columnar::parse_date_time(word)) return {};
  return fmt::format(R"("{}" is not a time such as 2026-12-17 or 2026-12-17T06:00:00.250Z)", word);
}

std::string check_period(std::string_view word) {
  if (period_of(word) > 0) return {};
  return fmt::format(R"("{}" is not a duration such as 250ms, 10s, 15m, 1h or 30d)", word);
}

std::string check_keep(std::string_view word) {
  return word == "forever" ? std::string() : check_period(word);
}

constexpr Field kSeries = argument_field("series", "The name of the series");
constexpr Field kOneSeries{
    .name = "series", .placeholder = "NAME", .help = "List only series with this name"};
constexpr Field kNode{.name = "node",
                      .placeholder = "TYPE:ID",
                      .help = "The node that the series belongs to, as elementId() returns it"};
constexpr Field kValue{.name = "value",
                       .type = FieldType::kNumber,
                       .placeholder = "NUMBER",
                       .help = "Append one point with this value",
                       .check = check_value};
constexpr Field kTime{.name = "time",
                      .placeholder = "TIME",
                      .help = "The time of that point (default: now)",
                      .check = check_time,
                      .needs = "value"};
constexpr Field kData{
    .name = "data",
    .type = FieldType::kFile,
    .placeholder = "FILE",
    .help = "Append the rows of CSV, JSON, Parquet or Arrow files; - for standard input",
    .repeats = true,
    .is_file_list = true};
constexpr Field kTimeColumn{.name = "time_column",
                            .placeholder = "COLUMN",
                            .help = "The column with the times (default: detected)",
                            .needs = "data"};
constexpr Field kValueColumn{.name = "value_column",
                             .placeholder = "COLUMN",
                             .help = "The column with the values (default: detected)",
                             .needs = "data"};
constexpr Field kSplit{.name = "split",
                       .type = FieldType::kFlag,
                       .help = "Allow more than 100,000 points, by making several commits",
                       .needs = "data",
                       .excludes = "if_version"};
constexpr Field kOnDuplicate{.name = "on_duplicate",
                             .placeholder = "ACTION",
                             .help = "If a time already has another value: replace, keep or error",
                             .default_value = "replace",
                             .choices = kPolicies};
constexpr Field kFrom{.name = "from",
                      .placeholder = "TIME",
                      .help = "Only points at or after TIME",
                      .check = check_time};
constexpr Field kTo{
    .name = "to", .placeholder = "TIME", .help = "Only points before TIME", .check = check_time};
constexpr Field kWindow{.name = "window",
                        .placeholder = "DURATION",
                        .help = "Aggregate the points in windows of this length",
                        .check = check_period};
constexpr Field kOrigin{.name = "origin",
                        .placeholder = "TIME",
                        .help = "A time at which a window starts",
                        .default_value = "1970-01-01",
                        .check = check_time,
                        .needs = "window"};
constexpr Field kAggregate{
    .name = "aggregate",
    .placeholder = "NAME",
    .help = "Print only this one of count, sum, min, max, avg, first and last; repeatable",
    .choices = kAggregates,
    .needs = "window",
    .repeats = true};
constexpr Field kLimit = limit_field("Print at most N rows; 0 prints all");
constexpr Field kKeep{.name = "keep",
                      .placeholder = "DURATION",
                      .help = "How far back from the newest point to keep points, or forever",
                      .check = check_keep,
                      .is_required = true};
constexpr Field kOrphaned = flag_field("orphaned", "List only series whose node is on no branch");

/// The fields of `load` that describe a file, without those about nodes and edges.
std::vector<Field> file_options() {
  std::vector<Field> kept;
  for (const std::string_view name :
       {"input_format", "delimiter", "encoding", "header", "no_header", "skip_lines", "columns",
        "decimal_mark", "date_order", "years_from", "time_unit", "truncate_times", "null"})
    kept.push_back(*std::ranges::find(input_fields(), name, &Field::name));
  return kept;
}

series::Id id_of(const Arguments& arguments) {
  return {arguments.text(kSeries), arguments.text(kNode)};
}

DateTime time_of(const Arguments& arguments, const Field& field) {
  return *columnar::parse_date_time(arguments.text(field));
}

series::Range range_of(const Arguments& arguments) {
  series::Range range;
  if (arguments.has(kFrom)) range.from = time_of(arguments, kFrom);
  if (arguments.has(kTo)) range.to = time_of(arguments, kTo);
  return range;
}

base::MarkedText check_range(const Arguments& arguments) {
  const series::Range range = range_of(arguments);
  if (range.from > range.to) return "<from> must not be later than <to>"_refs;
  return check_transaction_fields(arguments);
}

base::MarkedText check_append(const Arguments& arguments) {
  if (arguments.has(kValue) == arguments.has(kData))
    return "specify either <value NUMBER> or <data FILE>"_refs;
  if (arguments.has(kSplit) && has_mutation(arguments))
    return "<split> makes several commits, so it cannot be used with a mutation"_refs;
  const base::MarkedText problem = check_input_fields(arguments, kData);
  return problem.empty() ? check_transaction_fields(arguments) : problem;
}

Result<bool> is_orphaned(const Graph& graph, const series::Id& id) {
  if (id.node.empty()) return false;
  BRAID_ASSIGN(const auto branches, graph.branches());
  for (const BranchInfo& branch : branches) {
    BRAID_ASSIGN(const Snapshot snapshot, graph.read(branch.name));
    BRAID_ASSIGN(const bool is_there, series::has_node(snapshot, id));
    if (is_there) return false;
  }
  return true;
}

/// Refuses to start a series for a mistyped node. A mutation may be about to create the node.
Status check_node(const Graph& graph, const Arguments& arguments) {
  const series::Id id = id_of(arguments);
  if (id.node.empty() || has_mutation(arguments)) return Unit{};
  if (const WriteOptions write = write_options_of(arguments); !write.key.empty()) {
    const auto earlier = graph.find_key(write.key, write.actor);
    if (!earlier && earlier.error().code() != ErrorCode::denied) return earlier.error();
    if (earlier && *earlier) return Unit{};
  }
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  BRAID_ASSIGN(const auto existing, series::stat(snapshot, id));
  if (existing) return Unit{};
  BRAID_ASSIGN(const bool is_missing, is_orphaned(graph, id));
  if (!is_missing) return Unit{};
  return Error(ErrorCode::not_found, "no branch has this node")
      .with("node", id.node)
      .with("remedy", "write it as elementId() returns it: TYPE:ID, or ID in a schemaless graph");
}

Status commit_for_node(Call& call, DomainRequest operation) {
  return commit_transaction(call, [&](Graph& graph, Transaction& transaction) {
    transaction.operations.push_back(std::move(operation));
    return check_node(graph, call.arguments());
  });
}

/// Part N has the key KEY/N, so a retry continues where the first run stopped.
Status append_in_parts(Call& call, const std::vector<series::Point>& points,
                       series::OnDuplicate policy) {
  const Arguments& arguments = call.arguments();
  return call.write_graph([&](Graph& graph) -> Status {
    BRAID_TRY(check_node(graph, arguments));
    std::span<const series::Point> rest(points);
    for (std::uint64_t number = 1; !rest.empty(); ++number) {
      const auto part = rest.first(std::min(rest.size(), series::kPointsMax));
      rest = rest.subspan(part.size());
      MutateOptions write{write_options_of(arguments)};
      if (!write.key.empty()) write.key += fmt::format("/{}", number);
      Transaction transaction;
      transaction.operations.push_back(
          series::append(id_of(arguments), {part.begin(), part.end()}, policy));
      const Result<Receipt> receipt = graph.commit(transaction, write);
      if (!receipt) return receipt.error().with("parts_committed", number - 1);
      BRAID_TRY(call.reply_committed(transaction_receipt(call, *receipt, false)));
    }
    return Unit{};
  });
}

Status run_append(Call& call) {
  const Arguments& arguments = call.arguments();
  const auto policy = enum_named<series::OnDuplicate>(kPolicies, arguments.text(kOnDuplicate));
  std::vector<series::Point> points;
  if (const auto value = number_of(arguments.text(kValue))) {
    if (!arguments.has(kTime))
      return commit_for_node(call, series::append_now(id_of(arguments), *value, policy));
    points.push_back({time_of(arguments, kTime), *value});
  } else {
    BRAID_ASSIGN(const std::vector<InputFile> files, input_files(call, kData));
    const series::FileOptions columns{
        arguments.text(kTimeColumn), arguments.text(kValueColumn),
        [&](const LoadWarning& warning) { warn_of_input(call, warning); },
        arguments.has(kSplit) ? SIZE_MAX : series::kPointsMax};
    BRAID_ASSIGN(points, series::read_points(sources_of(call, files), columns));
  }
  if (points.size() > series::kPointsMax) return append_in_parts(call, points, policy);
  return commit_for_node(call, series::append(id_of(arguments), points, policy));
}

Result<QueryResult> window_rows(const Snapshot& snapshot, const Arguments& arguments) {
  const series::Windowing windowing{period_of(arguments.text(kWindow)),
                                    time_of(arguments, kOrigin)};
  BRAID_ASSIGN(const auto windows,
               series::windows(snapshot, id_of(arguments), windowing, range_of(arguments),
                               arguments.number(kLimit).value_or(0)));
  const std::vector<std::string> wanted = arguments.texts(kAggregate);
  QueryResult rows{{"start"}, {}};
  std::vector<std::size_t> chosen;
  for (std::size_t i = 0; i < std::size(kAggregates); ++i) {
    if (!wanted.empty() && std::ranges::count(wanted, kAggregates[i]) == 0) continue;
    chosen.push_back(i);
    rows.columns.emplace_back(kAggregates[i]);
  }
  for (const series::Window& one : windows) {
    const Value all[] = {one.count, one.sum, one.min, one.max, one.avg, one.first, one.last};
    rows.rows.push_back({one.start});
    for (const std::size_t i : chosen) rows.rows.back().push_back(all[i]);
  }
  return rows;
}

Status run_range(Call& call) {
  const Arguments& arguments = call.arguments();
  const series::Id id = id_of(arguments);
  BRAID_ASSIGN(const Snapshot snapshot, call.read_domains());
  BRAID_ASSIGN(const auto existing, series::stat(snapshot, id));
  if (!existing) {
    return Error(ErrorCode::not_found, "the series does not exist")
        .with("series", id.name)
        .with("remedy", "check its name and <node> with `<@series list>`"_refs);
  }
  QueryResult rows{{"time", "value"}, {}};
  if (arguments.has(kWindow)) {
    BRAID_ASSIGN(rows, window_rows(snapshot, arguments));
  } else {
    BRAID_ASSIGN(const auto points, series::range(snapshot, id, range_of(arguments),
                                                  arguments.number(kLimit).value_or(0)));
    for (const series::Point& point : points) rows.rows.push_back({point.time, point.value});
  }
  return call.reply_rows(rows);
}

Status run_list(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Graph graph, call.open_for_reading());
  BRAID_ASSIGN(const Snapshot snapshot, domain_snapshot(graph));
  const series::Id filter{arguments.text(kOneSeries), arguments.text(kNode)};
  BRAID_ASSIGN(const auto all, series::list(snapshot, filter));
  QueryResult rows{{"series", "node", "points", "first", "last", "retention_ms"}, {}};
  for (const series::Info& one : all) {
    if (arguments.has(kOrphaned)) {
      BRAID_ASSIGN(const bool is_listed, is_orphaned(graph, one.id));
      if (!is_listed) continue;
    }
    rows.rows.push_back({one.id.name, one.id.node.empty() ? Value() : one.id.node, one.points,
                         one.first ? *one.first : Value(), one.last ? *one.last : Value(),
                         one.retention_ms == 0 ? Value() : one.retention_ms});
  }
  return call.reply_rows(rows);
}

Status run_retain(Call& call) {
  return commit_for_node(
      call, series::retain(id_of(call.arguments()), duration_ms(call.arguments(), kKeep)));
}

Status run_delete(Call& call) {
  const Arguments& arguments = call.arguments();
  if (arguments.has(kFrom) || arguments.has(kTo))
    return commit_operation(call, series::remove(id_of(arguments), range_of(arguments)));
  BRAID_TRY(call.confirm("this deletes the whole series"));
  return commit_operation(call, series::remove(id_of(arguments)));
}

}  // namespace

void declare(Operations& table) {
  table.push_back({.name = "series",
                   .summary = "Store and read time series",
                   .examples = {"braid series append shop.braid visitors --value 17"},
                   .not_in = {.mcp = "points come in bulk from programs"}});
  table.push_back(domain_write(
      {.name = "series append",
       .summary = "Add one point, or the points of files",
       .examples = {"braid series append shop.braid visitors --value 17",
                    "braid series append shop.braid price --node Product:tea --data prices.csv"},
       .fields = fields(kSeries, kNode, kValue, kTime, kData, kTimeColumn, kValueColumn,
                        file_options(), kSplit, kOnDuplicate),
       .check = check_append,
       .run = run_append}));
  table.push_back(
      {.name = "series range",
       .summary = "Print points, or their aggregates by window",
       .examples = {"braid series range shop.braid visitors --from 2026-12-01",
                    "braid series range shop.braid visitors --window 1h --aggregate sum"},
       .fields = fields(kGraph, kSeries, kNode, kFrom, kTo, kWindow, kOrigin, kAggregate, kLimit,
                        kRowFields),
       .access = reads_domain(),
       .check = check_range,
       .run = run_range,
       .not_in = {.cypher = "Cypher has series.range()"}});
  table.push_back(
      {.name = "series list",
       .summary = "List the series",
       .examples = {"braid series list shop.braid"},
       .fields = fields(kGraph, kOneSeries, kNode.with_help("List only the series of this node"),
                        kOrphaned, kRowFields),
       .access = reads_domain(),
       .run = run_list});
  table.push_back(domain_write({.name = "series retain",
                                .summary = "Set the retention period and remove older points",
                                .examples = {"braid series retain shop.braid visitors --keep 30d"},
                                .fields = fields(kSeries, kNode, kKeep),
                                .run = run_retain}));
  table.push_back(
      domain_write({.name = "series delete",
                    .summary = "Delete a range of points, or with <yes> a whole series"_refs,
                    .examples = {"braid series delete shop.braid visitors --to 2026-01-01"},
                    .fields = fields(kSeries, kNode, kFrom, kTo),
                    .check = check_range,
                    .run = run_delete}));
}

}  // namespace braid::ops::series_group
