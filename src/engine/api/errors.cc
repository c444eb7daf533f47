// SPDX-License-Identifier: Apache-2.0
#include "engine/api/errors.h"

#include <algorithm>
#include <map>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

bool reports_commit(const Error::Detail& detail) {
  constexpr std::string_view kNames[] = {"committed", "parts_committed", "statements_committed",
                                         "transactions_committed"};
  return std::ranges::count(kNames, detail.first) > 0 && detail.second != "0";
}

Value::Object disposition(const Error& error) {
  const auto make = [](const char* effects, const char* action) {
    return json::object({{"effects", effects}, {"action", action}});
  };
  if (error.code() == ErrorCode::outcome_unknown) return make("unknown", "reconcile");
  if (has_partial_effects(error)) return make("partial", "reconcile");
  switch (error.kind()) {
    case ErrorKind::kConflict:
    case ErrorKind::kFenced:
    case ErrorKind::kGone: return make("none", "refresh");
    case ErrorKind::kUnavailable: return make("none", "retry");
    case ErrorKind::kCorrupt: return make("unknown", "recover");
    default: return make("none", "fix");
  }
}

/// A repeated detail becomes an array.
Value::Object native_details(const Error& error) {
  std::map<std::string_view, Value::List> values;
  for (const auto& [name, value] : error.details()) {
    if (name.starts_with("http_")) continue;
    values[name].emplace_back(valid_utf8(value));
  }
  Value::Object details;
  for (const auto& [name, value] : error.details()) {
    const auto entry = values.extract(name);
    if (!entry) continue;
    const Value::List& list = entry.mapped();
    json::set(details, name, list.size() == 1 ? list.front() : Value(list));
  }
  return details;
}

}  // namespace

Value::Object error_object(const Error& error) {
  return json::object({{"error", valid_utf8(error.message())},
                       {"code", std::string(name_of(error.code()))},
                       {"disposition", disposition(error)},
                       {"kind", std::string(name_of(error.kind()))},
                       {"details", native_details(error)},
                       {"span", span_of(error, true)}});
}

std::vector<Field> error_fields() {
  using Type = Field::Type;
  return {{.name = "error", .help = "A message for people", .is_required = true},
          {.name = "code", .help = "A stable name for programs", .is_required = true},
          {.name = "disposition",
           .type = Type::kObject,
           .help = "Tells a client how to go on",
           .is_required = true,
           .members = {{.name = "effects",
                        .help = "What the failed request has committed",
                        .choices = {"none", "partial", "unknown"}},
                       {.name = "action",
                        .help = "What to do next",
                        .choices = {"fix", "refresh", "retry", "recover", "reconcile"}}}},
          {.name = "kind", .help = "The class of the code, such as conflict"},
          {.name = "details",
           .type = Type::kObject,
           .help = "Facts about the error by name, such as field or remedy"},
          {.name = "span",
           .type = Type::kObject,
           .help = "The place of the error in a statement or file, or null",
           .members = {{"line", Type::kInteger, "The line, from 1"},
                       {"column", Type::kInteger, "The column, from 1"},
                       {"byte", Type::kInteger, "The offset in bytes, from 0"},
                       {"length", Type::kInteger, "The length in bytes"}},
           .is_nullable = true}};
}

bool has_partial_effects(const Error& error) {
  return std::ranges::any_of(error.details(), reports_commit);
}

Error with_effects_of(const Error& cause, Error shown) {
  if (cause.code() == ErrorCode::outcome_unknown && shown.code() != cause.code())
    shown = Error(cause.code(), "the write may have been committed", shown.details());
  if (cause.code() != ErrorCode::outcome_unknown && !has_partial_effects(cause)) return shown;
  for (const Error::Detail& detail : cause.details()) {
    if ((reports_commit(detail) || detail.first == "key") && shown.detail(detail.first) == nullptr)
      shown = shown.with(detail.first, detail.second);
  }
  return shown;
}

std::uint64_t detail_number(const Error& error, std::string_view name, std::uint64_t fallback) {
  const std::string* const text = error.detail(name);
  return text == nullptr ? fallback : base::parse_number<std::uint64_t>(*text).value_or(fallback);
}

Value span_of(const Error& error, bool has_length) {
  const auto& span = error.span();
  if (!span) return {};
  auto place = json::object({{"line", span->line}, {"column", span->column}, {"byte", span->byte}});
  if (has_length) json::set(place, "length", span->length);
  return place;
}

std::string valid_utf8(std::string text) {
  if (base::utf8_end(text) == text.size()) return text;
  std::string out;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t end = base::utf8_end(rest);
    out.append(rest.substr(0, end)).append(base::printable(rest.substr(end, 1)));
    rest.remove_prefix(end < rest.size() ? end + 1 : end);
  }
  return out;
}

}  // namespace braid::api
