// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/work/item_input.h"

#include <algorithm>
#include <charconv>
#include <string>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::ops::work_group {
namespace {

/// A string, or the digits of an integer.
bool set_text(const Value& value, std::string& out) {
  if (const auto* const text = value.as<std::string>()) out = *text;
  if (const auto* const number = value.as<std::int64_t>()) out = std::to_string(*number);
  return value.is<std::string>() || value.is<std::int64_t>();
}

template <class T>
bool set_integer(const Value& value, T& out) {
  std::string text;
  if (!set_text(value, text)) return false;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
  return error == std::errc() && end == text.data() + text.size();
}

bool set_interval(const Value& value, std::uint64_t& out) {
  std::string text;
  const auto interval = set_text(value, text) ? duration_of(text) : std::nullopt;
  out = static_cast<std::uint64_t>(interval.value_or(0));
  return interval.has_value();
}

bool set_deadline(const Value& value, work::NewItem& item) {
  item.deadline_ms = 0;
  if (set_interval(value, item.deadline_after_ms)) return item.deadline_after_ms != 0;
  ReadAt at;
  std::string text;
  if (set_text(value, text) && read_at(text, at)) item.deadline_ms = at.time_ms.value_or(0);
  return item.deadline_ms > 0;
}

bool set_dependencies(const Value& value, work::NewItem& item) {
  const auto* const list = value.as<Value::List>();
  item.depends_on.clear();
  return list != nullptr && std::ranges::all_of(*list, [&](const Value& id) {
           return set_text(id, item.depends_on.emplace_back());
         });
}

Status read_item(std::string_view line, work::NewItem& item, const json::Hold& hold) {
  const Result<Parameters> fields = json::parse_parameters(line, hold);
  if (!fields && !fields.error().span()) return fields.error();
  if (!fields) {
    return Error(fields.error().code(), "each line must be one JSON object")
        .with("cause", fields.error().message());
  }
  for (const auto& [name, value] : *fields) {
    if (!value.is_null()) BRAID_TRY(set_item_field(item, name, value));
  }
  if (item.payload.empty()) return Error(ErrorCode::bad_request, "payload is required");
  return work::validate(item);
}

}  // namespace

Status set_item_field(work::NewItem& item, std::string_view name, const Value& value) {
  const auto expect = [&](bool is_set, std::string_view form) -> Status {
    if (is_set) return Unit{};
    return Error(ErrorCode::bad_request, fmt::format("{} must be {}", name, form))
        .with("field", std::string(name));
  };
  constexpr std::string_view kInterval = "a duration such as 500ms, 30s or 2h";
  if (name == "queue") return expect(set_text(value, item.queue), "a string");
  if (name == "payload") return expect(set_text(value, item.payload), "a string");
  if (name == "id") return expect(set_text(value, item.id), "a string");
  if (name == "resource_class") return expect(set_text(value, item.resource_class), "a string");
  if (name == "fairness_group") return expect(set_text(value, item.fairness_group), "a string");
  if (name == "depends_on") return expect(set_dependencies(value, item), "a list of ids");
  if (name == "priority") return expect(set_integer(value, item.priority), "an integer");
  if (name == "max_attempts") return expect(set_integer(value, item.max_attempts), "a count");
  if (name == "delay") return expect(set_interval(value, item.delay_ms), kInterval);
  if (name == "backoff") return expect(set_interval(value, item.backoff_ms), kInterval);
  if (name == "max_backoff") return expect(set_interval(value, item.max_backoff_ms), kInterval);
  if (name == "deadline") {
    return expect(set_deadline(value, item),
                  "a positive duration such as 2h, or a time such as 2027-01-31T18:00:00Z");
  }
  if (name == "run_anyway") {
    item.run_anyway = value == Value(true);
    return expect(value.is<bool>(), "true or false");
  }
  return Error(ErrorCode::bad_request, "a work item has no field with this name")
      .with("field", std::string(name))
      .with("remedy", "name fields like the options of \"work submit\", for example depends_on");
}

Status read_items(std::string_view text, const work::NewItem& defaults, const json::Hold& hold,
                  const std::function<Status(work::NewItem&)>& visit) {
  text = base::without_mark(text);
  for (std::uint64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(line.size() + 1, text.size()));
    if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    work::NewItem item = defaults;
    if (const Status read = read_item(line, item, hold); !read)
      return read.error().with("line", number);
    BRAID_TRY(visit(item));
  }
  return Unit{};
}

}  // namespace braid::ops::work_group
