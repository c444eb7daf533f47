// SPDX-License-Identifier: Apache-2.0
// The change feed, by polling and as server-sent events.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "engine/api/changes.h"
#include "engine/api/query_response.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/operations/changes.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

/// The engine looks for so many commits before it visits the first.
constexpr std::uint64_t kFeedBatchCommits = 32;
constexpr std::uint32_t kFeedPollMs = 50;

/// The commit after which the feed starts, from the field `cursor` or `start`.
Result<std::string> feed_start(Call& call, const Snapshot& head) {
  const auto given =
      std::ranges::count_if(std::initializer_list<const char*>{"start", "cursor", "page_token"},
                            [&](const char* name) { return call.field(name) != nullptr; });
  if (given > 1)
    return Error(ErrorCode::bad_request, "send only one of start, cursor and page_token");
  if (call.field("cursor") != nullptr)
    return call.open_cursor(feed_binding(call), call.text("cursor"));
  const std::string start = call.text("start", "now");
  if (start == "now") return ops::feed_position(head);
  constexpr std::string_view kAfter = "after:";
  if (start == kFeedBeginning || start == std::string(kAfter) + CommitId{}.to_string())
    return kFeedBeginning;
  if (!start.starts_with(kAfter))
    return bad_field("start", "must be now, beginning or after:COMMIT");
  BRAID_ASSIGN(const auto commit, call.graph().resolve(start.substr(kAfter.size()), call.branch()));
  return commit ? commit->to_string() : kFeedBeginning;
}

/// Advances `page` towards `page.to` while there is room. A commit without changes counts as one.
Status collect_blocks(Call& call, PageToken& page, PageRoom& room, Value::List& blocks) {
  const auto add = [&](const CommitInfo& commit, engine::DiffCursor& cursor) -> Result<bool> {
    Value::Object block = json::object({{"cause", cause_value(commit)}});
    PageToken next = page;
    BRAID_ASSIGN(const bool has_more, add_changes(block, call, cursor, next, room));
    if (json::member<Value::List>(block, "changes").empty()) {
      BRAID_ASSIGN(const bool fits, room.take(Value()));
      if (!fits) return false;
    }
    blocks.emplace_back(std::move(block));
    page = has_more ? next : PageToken{commit.id.to_string(), page.to};
    return page.from != page.to && room.entries() > 0;
  };
  while (page.from != page.to && room.entries() > 0) {
    const FeedOptions next{call.branch(), page.from, std::min(room.entries(), kFeedBatchCommits)};
    BRAID_ASSIGN(const std::string last,
                 engine::read_feed(call.graph(), next, selected_changes(call, page.position), add));
    if (last == next.cursor) page.to = page.from;
  }
  return Unit{};
}

Status handle_poll(Call& call) {
  BRAID_ASSIGN(const Snapshot head, call.graph().read(call.branch()));
  const std::string binding = feed_binding(call);
  PageRoom room(call);
  BRAID_TRY(room.read_limit());
  BRAID_ASSIGN(const std::string start, feed_start(call, head));
  BRAID_ASSIGN(PageToken page, open_page_token(call, binding));
  // A poll ends at the head that its first page saw, however fast commits arrive.
  if (page.to.empty()) page = {start, ops::feed_position(head)};
  Value::List blocks;
  const Status collected = collect_blocks(call, page, room, blocks);
  // The blocks before an error are delivered, and the next page reports it.
  if (!collected && blocks.empty()) return collected.error();
  Value::Object body;
  json::set(body, "blocks", std::move(blocks));
  if (page.from == page.to) {
    json::set(body, "cursor", call.seal_cursor(binding, page.from));
    json::set(body, "caught_up", page.from == ops::feed_position(head));
  } else {
    json::set(body, "next_page_token", seal_page_token(call, binding, page));
  }
  return call.reply(std::move(body));
}

class FeedEvents {
 public:
  FeedEvents(Call& call, std::string position)
      : call_(call),
        body_(call, "text/event-stream",
              {{"Cache-Control", "no-cache"}, {"X-Accel-Buffering", "no"}}),
        binding_(feed_binding(call)),
        next_{call.branch(), std::move(position), kFeedBatchCommits} {}

  Status run() {
    BRAID_ASSIGN(const std::uint64_t heartbeat_ms, count_field(call_, "heartbeat_ms", 15'000));
    BRAID_ASSIGN(const std::uint64_t duration_ms, count_field(call_, "duration_ms", INT64_MAX));
    // Read first, so that a cursor that cannot be followed gets an error status.
    BRAID_TRY(engine::read_feed(call_.graph(), {next_.branch, next_.cursor, 1}, {},
                                [](const CommitInfo&, engine::DiffCursor&) { return false; }));
    BRAID_TRY(write("retry: 1000\n" + event_head("ready", next_.cursor) + "{}\n\n"));
    Status status = send_commits();
    if (status) status = follow(heartbeat_ms, duration_ms);
    // A client discards an event that does not end.
    if (!status && !is_within_event_)
      BRAID_TRY(body_.write(fmt::format("event: error\ndata: {}\n\n",
                                        json::to_text(call_.error_body(status.error())))));
    return status;
  }

 private:
  static std::uint64_t now_ms() {
    return static_cast<std::uint64_t>(env::real_env().clock.steady_ns()) / 1'000'000;
  }

  Status follow(std::uint64_t heartbeat_ms, std::uint64_t duration_ms) {
    const std::uint64_t end_ms = now_ms() + duration_ms;
    while (now_ms() < end_ms) {
      const std::string before = next_.cursor;
      BRAID_TRY(send_commits());
      if (!call_.is_current()) break;
      if (now_ms() - sent_ms_ >= heartbeat_ms) BRAID_TRY(write(": heartbeat\n\n"));
      if (!call_.pause(next_.cursor == before ? kFeedPollMs : 0)) break;
    }
    if (call_.cancellation().is_cancelled())
      return Error(ErrorCode::cancelled, "the request was cancelled");
    return Unit{};
  }

  Status send_commits() {
    const auto send = [&](const CommitInfo& commit, engine::DiffCursor& cursor) -> Result<bool> {
      if (!call_.is_current()) return false;  // the commit may be newer than the caller's rules
      const Diff& diff = cursor.summary();
      BRAID_TRY(call_.check_diff(diff));
      const std::string declarations =
          R"(,"schema_changes":)" + json::to_text(schema_change_list(diff));
      BRAID_TRY(ops::write_changed_rows(
          cursor,
          {fmt::format(R"({}{{"cause":{},"changes":[)", event_head("change", commit.id.to_string()),
                       json::to_text(cause_value(commit))),
           ",", fmt::format("]{}}}\n\n", diff.schema.empty() ? "" : declarations)},
          [&](RowDiff row) {
            return json::to_exact_text(shown_change(call_, std::move(row), cursor.later_schema()));
          },
          [&](std::string_view piece) { return write(piece); }));
      next_.cursor = commit.id.to_string();
      return true;
    };
    BRAID_TRY(engine::read_feed(call_.graph(), FeedOptions(next_), selected_changes(call_), send));
    return Unit{};
  }

  std::string event_head(std::string_view name, const std::string& cursor) const {
    return fmt::format("event: {}\nid: {}\ndata: ", name, call_.seal_cursor(binding_, cursor));
  }

  Status write(std::string_view text) {
    sent_ms_ = now_ms();
    is_within_event_ = !text.ends_with("\n\n");
    return body_.write(text);
  }

  Call& call_;
  BodyStream body_;
  std::string binding_;
  FeedOptions next_;
  std::uint64_t sent_ms_ = 0;
  bool is_within_event_ = false;
};

Result<std::string> event_start(Call& call) {
  BRAID_ASSIGN(const Snapshot head, call.graph().read(call.branch()));
  // A client reconnects with its original URL, so the header overrides the fields.
  const std::string* const last = call.header("last-event-id");
  if (last != nullptr && !last->empty()) return call.open_cursor(feed_binding(call), *last);
  return feed_start(call, head);
}

Status handle_events(Call& call) {
  BRAID_ASSIGN(std::string position, event_start(call));
  return FeedEvents(call, std::move(position)).run();
}

}  // namespace

void add_feed_routes(Routes& routes) {
  using shape::Fields, shape::branch, shape::flag, shape::integer, shape::join, shape::list,
      shape::object, shape::required, shape::text;
  const Fields start =
      join({branch(), text("start", "now (the default), beginning or after:COMMIT"),
            text("cursor", "Continue after an earlier poll, event or baseline"), vectors_field()},
           filter_fields());
  routes.push_back(
      {.name = "changes_poll",
       .method = "GET",
       .path = "/graphs/{graph}/changes",
       .summary = "Read the next commits of a branch with their changes",
       .actions = {Action::kRead},
       .request = join(start, page_fields()),
       .response = {required(list(object("blocks", join({cause_shape()}, changes_shape()),
                                         "The commits with their changes, oldest first"))),
                    shape::next_page_token(), text("cursor", "Only on the last page of a poll"),
                    flag("caught_up", "On the last page: whether the cursor is at the head")},
       .operation = "feed",
       .handle = handle_poll});
  routes.push_back(
      {.name = "changes_stream",
       .method = "GET",
       .path = "/graphs/{graph}/changes/stream",
       .summary = "Follow the changes of a branch as server-sent events",
       .admission = Route::Admission::kStream,
       .actions = {Action::kRead},
       .request =
           join(start, {integer("heartbeat_ms",
                                "The interval of comments on an idle stream; 15,000 by default"),
                        integer("duration_ms", "End the stream after this long")}),
       .response_types = {"text/event-stream"},
       .operation = "feed",
       .handle = handle_events});
}

}  // namespace braid::api
