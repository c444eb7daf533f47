// SPDX-License-Identifier: Apache-2.0
// The change feed, by polling and as server-sent events.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "engine/api/changes.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

/// The engine's pages are held in memory with all their rows.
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
  if (start == "now") return feed_position(head);
  constexpr std::string_view kAfter = "after:";
  if (start == kFeedBeginning || start == std::string(kAfter) + CommitId{}.to_string())
    return kFeedBeginning;
  if (!start.starts_with(kAfter))
    return bad_field("start", "must be now, beginning or after:COMMIT");
  BRAID_ASSIGN(const auto commit,
               call.graph().resolve(start.substr(kAfter.size()), call.text("branch", "main")));
  return commit ? commit->to_string() : kFeedBeginning;
}

Result<Value> feed_block(Call& call, const FeedPage::Entry& entry, std::uint64_t offset,
                         std::uint64_t limit) {
  Value::Object block = json::object({{"cause", cause_value(entry.commit)}});
  BRAID_TRY(call.add_changes(block, entry.changes, offset, limit));
  return Value(std::move(block));
}

/// Advances `page` towards `page.to` by up to `left` changes. A commit without any counts as one.
Status collect_blocks(Call& call, PageToken& page, std::uint64_t left, Value::List& blocks) {
  const ChangeFilter filter(call);
  while (page.from != page.to && left > 0) {
    BRAID_ASSIGN(FeedPage batch, call.graph().feed({call.text("branch", "main"), page.from,
                                                    std::min(left, kFeedBatchCommits)}));
    if (batch.entries.empty()) page.to = page.from;
    for (FeedPage::Entry& entry : batch.entries) {
      if (page.from == page.to || left == 0) break;
      filter.apply(entry.changes);
      BRAID_ASSIGN(Value block, feed_block(call, entry, page.offset, left));
      blocks.push_back(std::move(block));
      const std::uint64_t rows =
          std::max<std::uint64_t>(entry.changes.rows.size(), page.offset + 1) - page.offset;
      if (rows > left) {
        page.offset += left;
        return Unit{};
      }
      left -= rows;
      page.from = entry.commit.id.to_string();
      page.offset = 0;
    }
  }
  return Unit{};
}

Status handle_poll(Call& call) {
  BRAID_ASSIGN(const Snapshot head, call.graph().read(call.text("branch", "main")));
  const std::string binding = feed_binding(call);
  BRAID_ASSIGN(const std::uint64_t limit, page_limit(call));
  BRAID_ASSIGN(const std::string start, feed_start(call, head));
  BRAID_ASSIGN(PageToken page, open_page_token(call, binding));
  // A poll ends at the head that its first page saw, however fast commits arrive.
  if (page.to.empty()) page = {start, feed_position(head)};
  Value::List blocks;
  const Status collected = collect_blocks(call, page, limit, blocks);
  // The blocks before an error are delivered, and the next page reports it.
  if (!collected && blocks.empty()) return collected.error();
  Value::Object body;
  json::set(body, "blocks", std::move(blocks));
  if (page.from == page.to) {
    json::set(body, "cursor", call.seal_cursor(binding, page.from));
    json::set(body, "caught_up", page.from == feed_position(head));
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
        filter_(call),
        binding_(feed_binding(call)),
        next_{call.text("branch", "main"), std::move(position), kFeedBatchCommits} {}

  Status run() {
    BRAID_ASSIGN(const std::uint64_t heartbeat_ms, count_field(call_, "heartbeat_ms", 15'000));
    BRAID_ASSIGN(const std::uint64_t duration_ms, count_field(call_, "duration_ms", INT64_MAX));
    // Read first, so that a cursor that cannot be followed gets an error status.
    BRAID_ASSIGN(FeedPage first, call_.graph().feed(next_));
    BRAID_TRY(body_.write("retry: 1000\n"));
    BRAID_TRY(send_event("ready", Value::Object()));
    Status status = send_page(std::move(first));
    if (status) status = follow(heartbeat_ms, duration_ms);
    if (!status)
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
      BRAID_ASSIGN(FeedPage page, call_.graph().feed(next_));
      if (!call_.is_current()) break;
      const bool is_idle = page.entries.empty();
      BRAID_TRY(send_page(std::move(page)));
      if (now_ms() - sent_ms_ >= heartbeat_ms) {
        sent_ms_ = now_ms();
        BRAID_TRY(body_.write(": heartbeat\n\n"));
      }
      if (!call_.pause(is_idle ? kFeedPollMs : 0)) break;
    }
    return Unit{};
  }

  Status send_page(FeedPage page) {
    for (FeedPage::Entry& entry : page.entries) {
      filter_.apply(entry.changes);
      BRAID_ASSIGN(const Value block, feed_block(call_, entry, 0, UINT64_MAX));
      next_.cursor = entry.commit.id.to_string();
      BRAID_TRY(send_event("change", block));
    }
    return Unit{};
  }

  Status send_event(std::string_view name, const Value& data) {
    sent_ms_ = now_ms();
    return body_.write(fmt::format("event: {}\nid: {}\ndata: {}\n\n", name,
                                   call_.seal_cursor(binding_, next_.cursor), json::to_text(data)));
  }

  Call& call_;
  BodyStream body_;
  ChangeFilter filter_;
  std::string binding_;
  FeedOptions next_;
  std::uint64_t sent_ms_ = 0;
};

Result<std::string> event_start(Call& call) {
  BRAID_ASSIGN(const Snapshot head, call.graph().read(call.text("branch", "main")));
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
            text("cursor", "Continue after an earlier poll, event or baseline")},
           ChangeFilter::fields());
  routes.push_back(
      {.name = "changes_poll",
       .method = "GET",
       .path = "/graphs/{graph}/changes",
       .summary = "Read the next commits of a branch with their changes",
       .actions = {Action::kRead},
       .request = join(start, page_fields()),
       .response = {required(list(object("blocks", join({cause_shape()}, changes_shape())))),
                    text("next_page_token"), text("cursor", "Only on the last page of a poll"),
                    flag("caught_up")},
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
