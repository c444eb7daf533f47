// SPDX-License-Identifier: Apache-2.0
#include "server/pipeline/event_log.h"

#include <algorithm>
#include <utility>

#include "formats/json/json.h"
#include "server/http/process.h"
#include "server/pipeline/error_response.h"

namespace braid::server {
namespace {

void append_member(std::string& line, std::string_view name, std::string_view text) {
  if (text.empty()) return;
  line.append(",\"").append(name).append("\":");
  const auto is_plain = [](char c) { return c >= ' ' && c <= '~' && c != '"' && c != '\\'; };
  if (std::all_of(text.begin(), text.end(), is_plain)) {
    line.append("\"").append(text).append("\"");
  } else {
    line += json::to_text(api::valid_utf8(std::string(text)));
  }
}

std::string begin_line(std::int64_t now_ms, std::string_view level, std::string_view event) {
  std::string line;
  line.reserve(256);
  line.append("{\"time_ms\":").append(std::to_string(now_ms));
  append_member(line, "level", level);
  append_member(line, "event", event);
  return line;
}

}  // namespace

void EventLog::add(std::string_view level, std::string_view event, std::string_view message) {
  std::string line = begin_line(clock_.now_ms(), level, event);
  append_member(line, "message", message);
  append(line);
}

void EventLog::add_request(const RequestRecord& request) {
  const bool is_fault = request.error != nullptr && is_server_fault(*request.error);
  const bool has_failed = request.error != nullptr || request.status >= 400;
  if (!is_fault && requests_ != Requests::kAll && (requests_ == Requests::kNone || !has_failed)) {
    return;
  }
  std::string line = begin_line(clock_.now_ms(), is_fault ? "error" : "info", "request");
  if (request.route != nullptr) append_member(line, "route", request.route->name);
  line.append(",\"status\":").append(std::to_string(request.status));
  line.append(",\"duration_us\":").append(std::to_string(request.duration_ns / 1000));
  append_member(line, "peer", request.peer);
  if (request.who != nullptr) {
    append_member(line, "tenant", request.who->tenant);
    append_member(line, "actor", request.who->actor);
  }
  append_member(line, "graph", request.graph);
  if (request.error != nullptr) append_member(line, "code", name_of(request.error->code()));
  // Other messages can quote a query or its data.
  if (is_fault) append_member(line, "message", to_string(*request.error));
  append(line);
}

void EventLog::append(std::string_view line) {
  constexpr std::size_t kBufferBytesMax = std::size_t{8} << 20U;
  const env::Lock lock(mutex_);
  if (buffer_.size() < kBufferBytesMax) {
    buffer_.append(line).append("}\n");
  } else {
    ++dropped_;
  }
}

void EventLog::flush() {
  unwritten_.erase(0, net::write_log(unwritten_));
  if (!unwritten_.empty()) return;
  std::uint64_t dropped = 0;
  {
    const env::Lock lock(mutex_);
    unwritten_.swap(buffer_);
    dropped = std::exchange(dropped_, 0);
  }
  if (dropped > 0) add("warning", "log_overflow", std::to_string(dropped) + " lines were dropped");
  unwritten_.erase(0, net::write_log(unwritten_));
}

}  // namespace braid::server
