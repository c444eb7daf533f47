// SPDX-License-Identifier: Apache-2.0
// series::read_points(): chooses the time and value columns of a table, and converts its rows.
#include <algorithm>
#include <cctype>
#include <cmath>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "braid/series.h"
#include "engine/core/guarded.h"
#include "formats/input/tabular/amount_columns.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/open_input.h"
#include "txn/write/callers_function.h"

namespace braid::series {
namespace {

using tabular::Columns;

constexpr std::string_view kTimeNames[] = {"time", "timestamp", "datetime", "date", "ts"};
constexpr std::string_view kValueNames[] = {"value"};

std::string folded(std::string_view name) {
  std::string out;
  for (const char c : name) {
    if (c != ' ' && c != '_') out += base::to_lower(c);
  }
  return out;
}

/// The columns with the given name; without one, those with a usual name.
std::vector<std::size_t> named(const Columns& columns, const std::string& given,
                               std::span<const std::string_view> usual) {
  std::vector<std::size_t> exact;
  std::vector<std::size_t> similar;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const std::string name = folded(columns[i].name);
    if (!given.empty() && columns[i].name == given) exact.push_back(i);
    if (given.empty() ? std::ranges::count(usual, name) > 0 : name == folded(given))
      similar.push_back(i);
  }
  return exact.empty() ? similar : exact;
}

Error unclear_column(const Columns& columns, std::string_view role, const std::string& given) {
  std::string names;
  for (const tabular::Column& column : columns) names += (names.empty() ? "" : ", ") + column.name;
  return Error(ErrorCode::bad_request,
               given.empty() ? fmt::format("it is unclear which column has the {}s", role)
                             : fmt::format("the file needs exactly one column \"{}\"", given))
      .with("columns", names)
      .with("remedy",
            names.empty()
                ? "name the columns with <columns>, such as <columns time,value,note>"_refs
                : fmt::format("name it with <{}_column>"_refs, role));
}

/// Reads one file.
class PointFile {
 public:
  PointFile(const FileOptions& options, load::Warnings& warnings, std::vector<Point>& points)
      : time_name_(options.time_column),
        value_name_(options.value_column),
        warnings_(warnings),
        points_(points),
        points_max_(options.points_max) {}

  Status read(tabular::Chunk& chunk) {
    tabular::Row row;
    for (bool is_first = true;; is_first = false) {
      BRAID_ASSIGN(const bool has_row, chunk.next(row));
      if (!has_row) return Unit{};
      if (row.fault) return *row.fault;
      if (is_first) BRAID_TRY(choose(chunk.columns()));
      const Status added = add(row, chunk.columns());
      if (!added) return added.error().with("line", row.line);
    }
  }

 private:
  Status choose(const Columns& columns) {
    std::vector<std::size_t> times = named(columns, time_name_, kTimeNames);
    std::vector<std::size_t> values = named(columns, value_name_, kValueNames);
    if (columns.size() == 2) {
      if (times.empty() && time_name_.empty())
        times.push_back(values.empty() ? 0 : 1 - values.front());
      if (values.empty() && value_name_.empty() && !times.empty())
        values.push_back(1 - times.front());
    }
    if (times.size() != 1) return unclear_column(columns, "time", time_name_);
    if (values.size() != 1) return unclear_column(columns, "value", value_name_);
    time_ = times.front();
    value_ = values.front();
    // In JSON, the next chunk may have its members in another order.
    time_name_ = columns[time_].name;
    value_name_ = columns[value_].name;
    return Unit{};
  }

  Result<Value> convert(const tabular::Row& row, const Columns& columns, std::size_t index) {
    const tabular::Cell& cell = row.cells[index];
    Value value;
    if (cell.kind == tabular::Cell::Kind::kAbsent) return value;
    columnar::PropertyType type;
    type.kind = index == time_ ? columnar::ScalarKind::date_time : columnar::ScalarKind::f64;
    type.nullable = true;
    const auto problem = tabular::read_cell(cell, columns[index], type, row.line, warnings_, value);
    if (!problem) return value;
    Error error = Error(problem->code, problem->message).with("field", columns[index].name);
    if (!cell.text.empty() && cell.text.size() <= 200)
      error = error.with("value", std::string(cell.text));
    return problem->remedy.empty() ? error : error.with("remedy", problem->remedy);
  }

  Status add(const tabular::Row& row, const Columns& columns) {
    if (time_ == value_)
      return Error(ErrorCode::bad_request, "times and values need different columns");
    BRAID_ASSIGN(const Value time_cell, convert(row, columns, time_));
    BRAID_ASSIGN(const Value value_cell, convert(row, columns, value_));
    const auto* const time = time_cell.as<DateTime>();
    const auto* const value = value_cell.as<double>();
    if (value == nullptr || std::isnan(*value)) {
      warnings_.add({"missing_value",
                     "rows whose value is missing or NaN are skipped",
                     {},
                     row.line,
                     value_name_});
      return Unit{};
    }
    if (time == nullptr)
      return Error(ErrorCode::type_error, "the row has no time").with("field", time_name_);
    if (std::isinf(*value))
      return Error(ErrorCode::type_error, "a value must be finite").with("field", value_name_);
    if (points_.size() == points_max_) {
      return Error(ErrorCode::resource_limit, "the input has too many points for one append")
          .with("resource", "points")
          .with("limit", points_max_)
          .with("remedy", "use <split> to append it in several commits"_refs);
    }
    points_.push_back({*time, *value});
    return Unit{};
  }

  std::string time_name_;
  std::string value_name_;
  load::Warnings& warnings_;
  std::vector<Point>& points_;
  std::size_t points_max_;
  std::size_t time_ = 0;
  std::size_t value_ = 0;
};

Status read_source(LoadSource source, tabular::InputOpener& opener, const FileOptions& options,
                   std::vector<Point>& points) {
  if (!source.read) return Error(ErrorCode::bad_request, "the source has no read function");
  const std::string name = source.name;
  source.read = [read = source.read](char* out, std::size_t size) {
    return write::call_out("read", [&] { return read(out, size); });
  };
  BRAID_ASSIGN(tabular::Input input, tabular::input_of(std::move(source)));
  std::vector<std::string> known(std::begin(kTimeNames), std::end(kTimeNames));
  if (!options.time_column.empty()) known = {options.time_column};
  known.push_back(options.value_column.empty() ? "value" : options.value_column);
  input.known_columns = [known] { return known; };
  load::Warnings warnings;
  const ValueOptions values = input.options.values;
  BRAID_ASSIGN(tabular::OpenedInput opened, opener.open(std::move(input), warnings));
  if (opened.table == nullptr)
    return Error(ErrorCode::bad_request, "the file has nodes and edges, not times and values");
  opened.table = tabular::with_amount_spelling(std::move(opened.table), values);
  PointFile file(options, warnings, points);
  for (;;) {
    BRAID_ASSIGN(const std::unique_ptr<tabular::Chunk> chunk, opened.table->next());
    if (chunk == nullptr) break;
    BRAID_TRY(file.read(*chunk));
  }
  return write::call_out("on_warning", [&]() -> Status {
    for (load::Warning warning : warnings.all()) {
      warning.file = name;
      BRAID_ASSIGN(const LoadWarning published, load::published(std::move(warning)));
      if (options.on_warning) options.on_warning(published);
    }
    return Unit{};
  });
}

}  // namespace

Result<std::vector<Point>> read_points(std::vector<LoadSource> sources,
                                       const FileOptions& options) {
  return engine::guarded([&]() -> Result<std::vector<Point>> {
    tabular::InputOpener opener(env::real_env());
    opener.announce(sources);
    std::vector<Point> points;
    for (LoadSource& source : sources) {
      const std::string name = source.name;
      const Status read = read_source(std::move(source), opener, options, points);
      if (read) continue;
      return read.error().detail("file") != nullptr ? read.error()
                                                    : read.error().with("file", name);
    }
    return points;
  });
}

}  // namespace braid::series
