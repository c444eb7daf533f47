// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/pages.h"

#include <algorithm>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/http_status.h"
#include "base/util/utf8.h"
#include "engine/api/errors.h"
#include "engine/api/fields.h"
#include "formats/json/json.h"

namespace braid::routes::mcp {
namespace {

using json::member;

/// More than fit in a result.
constexpr std::int64_t kPageRowsMax = 9'999;

/// The rows to fetch for a page without `limit`. A value of the key-value store may have 1 MiB.
std::int64_t default_rows(const BuiltInTool& tool) { return tool.name == "kv_scan" ? 100 : 1'000; }

/// Identifies an entry by its first two members, so that a page is found again after others change.
std::string mark_of(const Value& entry) {
  const auto* const members = entry.as<Value::Object>();
  const std::string text = members == nullptr || members->values.size() < 2
                               ? json::to_text(entry)
                               : json::to_text(Value::List{members->values[0], members->values[1]});
  return base::hex_of(base::sha256(text)).substr(0, 16);
}

class PagedList {
 public:
  /// `has_after`: the operation itself continues after the first member of an entry.
  PagedList(Value::Object body, std::string_view name, bool has_after)
      : body_(std::move(body)), has_after_(has_after) {
    // branches_list has a detail for each name.
    for (const std::string_view each : {name, std::string_view("details")}) {
      if (json::find(body_, each) == nullptr) continue;
      lists_.emplace_back(each, member<Value::List>(body_, each));
      json::set(body_, each, Value::List());
    }
  }

  Answer page(const std::string& token, std::size_t limit, bool is_exact) {
    const std::size_t size = entries().size();
    std::size_t begin = 0;
    if (!has_after_ && !token.empty()) {
      while (begin < size && mark_of(entries()[begin]) != token) ++begin;
      if (begin == size)
        return failure(
            api::field_error("page_token", "is not in the list; start again without it"));
    }
    const std::size_t wanted = std::min(size, begin + limit);
    std::size_t bytes = json::to_exact_text(body_).size();
    std::size_t end = begin;
    while (end < wanted && bytes <= kReadResultBytesMax) bytes += bytes_of(end++);
    while (end > begin && bytes + token_bytes(end) > kReadResultBytesMax) bytes -= bytes_of(--end);
    if (end < wanted && (is_exact || end == begin)) {
      Answer refusal = result_too_large();
      if (end == begin && end + 1 < size) json::set(refusal.body, kNext, token_of(end + 1));
      return refusal;
    }
    for (const auto& [name, list] : lists_) {
      json::set(body_, name,
                Value::List(list.begin() + static_cast<std::ptrdiff_t>(begin),
                            list.begin() + static_cast<std::ptrdiff_t>(end)));
    }
    if (end < size) json::set(body_, kNext, token_of(end));
    return {200, std::move(body_)};
  }

 private:
  static constexpr std::string_view kNext = "next_page_token";

  const Value::List& entries() const { return lists_.front().second; }
  std::size_t bytes_of(std::size_t index) const {
    std::size_t bytes = 0;
    for (const auto& each : lists_) bytes += json::to_exact_text(each.second[index]).size() + 1;
    return bytes;
  }
  /// For the page that begins with this entry.
  Value token_of(std::size_t index) const {
    return has_after_ ? entries()[index - 1].as<Value::Object>()->values.front()
                      : Value(mark_of(entries()[index]));
  }
  std::size_t token_bytes(std::size_t index) const {
    if (index == entries().size()) return 0;
    return json::to_text(json::object({{kNext, token_of(index)}})).size();
  }

  Value::Object body_;
  bool has_after_;
  std::vector<std::pair<std::string_view, Value::List>> lists_;
};

/// Keeps the first entries of a list that fit. Returns whether it has removed any.
bool cut_list(Value::Object& holder, std::string_view name, std::size_t bytes_max) {
  Value::List kept;
  std::size_t bytes = 0;
  for (const Value& entry : member<Value::List>(holder, name)) {
    bytes += json::to_exact_text(entry).size() + 1;
    if (bytes > bytes_max) break;
    kept.push_back(entry);
  }
  if (bytes > bytes_max) json::set(holder, name, std::move(kept));
  return bytes > bytes_max;
}

void cut_text(Value::Object& holder, std::string_view name, std::size_t bytes_max) {
  std::string text = member<std::string>(holder, name);
  const std::size_t size = text.size();
  while (json::to_text(Value(text)).size() > bytes_max) {
    std::size_t end = text.size() / 4 * 3;
    while (end > 0 && !base::starts_character(text[end])) --end;
    text.resize(end);
  }
  if (text.size() == size) return;
  json::set(holder, name, std::move(text));
  json::set(holder, "truncated", true);
}

}  // namespace

void abridge_request(const BuiltInTool& tool, Value::Object& body) {
  constexpr std::size_t kShareBytes = kReadResultBytesMax / 4;
  Value::List entries;
  if (tool.name == "request_show") {
    if (cut_list(body, "commits", kShareBytes / 2)) json::set(body, "has_more_commits", true);
    cut_text(body, "description", kShareBytes);
    for (Value::Object comment : json::objects_in(body, "comments")) {
      cut_text(comment, "text", kShareBytes);
      entries.emplace_back(std::move(comment));
    }
    json::set(body, "comments", std::move(entries));
    return;
  }
  cut_list(body, "conflicts", kShareBytes);  // `conflict_count` has the total
  std::size_t failed = 0;
  for (const Value::Object& check : json::objects_in(body, "checks"))
    failed += member<bool>(check, "passed") ? 0U : 1U;
  for (Value::Object check : json::objects_in(body, "checks")) {
    if (failed > 0 && cut_list(check, "rows", 2 * kShareBytes / failed))
      json::set(check, "has_more_rows", true);
    entries.emplace_back(std::move(check));
  }
  json::set(body, "checks", std::move(entries));
}

Answer failure(int status, const char* code, const std::string& message) {
  return {status, json::object({{"code", code}, {"error", message}})};
}

Answer failure(const Error& error) {
  return {base::status_of(error), api::error_object(base::with_marker(error, api::own_marker()))};
}

Answer result_too_large() {
  return failure(base::status_of(Error(ErrorCode::resource_limit, "")), "result_too_large",
                 "the result exceeds 96 KiB; set a limit, or return fewer properties");
}

void add_page_fields(shape::Fields& fields) {
  std::erase_if(fields, [](const Field& field) { return field.name == "limit"; });
  fields.push_back(shape::integer(
      "limit", "The number of entries, or 0 for all; by default a page that fits in a result"));
  fields.push_back(shape::text("page_token", "The next_page_token of the previous page"));
}

Answer read_page(const BuiltInTool& tool, Value::Object arguments,
                 const std::function<Answer(const Value::Object&)>& fetch) {
  Route paging;
  add_page_fields(paging.request);
  Value::Object given;
  for (const Field& field : paging.request) {
    if (const Value* const value = json::find(arguments, field.name))
      json::set(given, field.name, *value);
    json::set(arguments, field.name, Value());
  }
  if (const Status valid = api::check_fields(paging, given); !valid) return failure(valid.error());
  const auto& token = member<std::string>(given, "page_token");
  const bool is_exact = json::find(given, "limit") != nullptr;
  const bool has_after = tool.row != nullptr && tool.row->find("after") != nullptr &&
                         tool.row->find("limit") != nullptr;
  std::int64_t limit = member<std::int64_t>(given, "limit");
  if (limit < 0) return failure(api::field_error("limit", "must not be negative"));
  if (limit == 0) limit = has_after && !is_exact ? default_rows(tool) : INT32_MAX;
  if (has_after) {
    limit = std::min(limit, kPageRowsMax);
    json::set(arguments, "limit", limit + 1);
    if (!token.empty()) json::set(arguments, "after", token);
  }
  Answer answer = fetch(arguments);
  if (answer.status >= 400 || json::find(answer.body, tool.list) == nullptr) return answer;
  return PagedList(std::move(answer.body), tool.list, has_after)
      .page(token, static_cast<std::size_t>(limit), is_exact);
}

}  // namespace braid::routes::mcp
