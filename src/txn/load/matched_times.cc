// SPDX-License-Identifier: Apache-2.0
#include "txn/load/matched_times.h"

#include <chrono>
#include <utility>

#include "base/util/ascii.h"
#include "formats/input/written_time.h"
#include "storage/table/row_fields.h"

namespace braid::write {
namespace {

DateOrder planned_date_order(const load::WrittenTime& time, const schema::NamedDeclaration* plan,
                             const std::string& column) {
  if (time.evident_order() != DateOrder::kDetect) return time.evident_order();
  const schema::LoadClause* clause = schema::find_clause(plan, "spelling", column);
  if (clause == nullptr) clause = schema::find_clause(plan, "date_order");
  if (clause == nullptr)
    return time.local_separator == '.' ? DateOrder::kDayFirst : DateOrder::kDetect;
  return clause->arguments.back() == "mdy" ? DateOrder::kMonthFirst : DateOrder::kDayFirst;
}

}  // namespace

std::optional<std::int64_t> instant_in(const Value* value, const schema::NamedDeclaration* plan,
                                       const std::string& column, DateOrder assumed) {
  if (value == nullptr || value->is<std::int64_t>() || value->is<double>()) return std::nullopt;
  const std::string text = table::key_text_of(value);
  auto time = base::is_digits(text) ? std::nullopt : load::split_time(text);
  if (!time || time->is_finer || time->has_short_year) return std::nullopt;
  if (time->local_separator != 0) {
    DateOrder order = planned_date_order(*time, plan, column);
    if (order == DateOrder::kDetect) order = assumed;
    if (order == DateOrder::kDetect) return std::nullopt;
    if (order == DateOrder::kMonthFirst) std::swap(time->day, time->month);
  }
  const auto date = std::chrono::year(time->year) / time->month / time->day;
  if (!date.ok()) return std::nullopt;
  const std::int64_t days = std::chrono::sys_days(date).time_since_epoch().count();
  const std::int64_t minutes = (days * 24 + time->hour) * 60 + time->minute - time->offset_minutes;
  return (minutes * 60 + time->second) * 1000 + time->millisecond;
}

}  // namespace braid::write
