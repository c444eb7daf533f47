// SPDX-License-Identifier: Apache-2.0
#include <atomic>
#include <filesystem>
#include <thread>
#include <vector>

#include <gtest/gtest.h>

#include "engine/local/holder.h"
#include "support/deadline.h"
#include "support/graph_fixture.h"

namespace braid::local {
namespace {

class Holder : public testing::Test {
 protected:
  /// The status; 0 if nobody listens, and -1 if the answer is lost.
  int ask(GuestRequest request) const {
    const auto guest = Guest::connect(path_);
    if (!guest) return 0;
    const auto response = guest->exchange(std::move(request));
    return response ? response->status : -1;
  }
  static GuestRequest create(const std::string& key) {
    return {"mutate", R"json({"query": "CREATE (:Row)", "lang": "cypher"})json", {"key", key}};
  }
  std::optional<std::int64_t> rows() const {
    const Snapshot snapshot = *graph_.read();
    return graph_test::count_in(
        snapshot.query(*snapshot.prepare("MATCH (n) RETURN count(*)", Language::kCypher)));
  }

  graph_test::ScratchDirectory scratch_;
  const std::string path_ = scratch_.path(std::string(200, 'g'));
  Graph graph_ = *Graph::init(path_, "schemaless");
  std::unique_ptr<env::LocalListener> listener_ = listen_for_guests(graph_, path_);
};

TEST_F(Holder, ClosesAmidWritesThenEachRepeatedKeyCommitsOnce) {
  constexpr int kGuests = 4;
  constexpr int kWrites = 8;
  std::atomic<int> done = 0;
  std::vector<std::thread> guests;
  guests.reserve(kGuests);
  for (int guest = 0; guest < kGuests; ++guest) {
    guests.emplace_back([&, guest] {
      for (int write = 0; write < kWrites; ++write, ++done) {
        int status = 0;
        spin_while([&] { return (status = ask(create(fmt::format("{}-{}", guest, write)))) <= 0; });
        EXPECT_EQ(status, 200);
      }
    });
  }
  for (int seen = 2; seen < kGuests * kWrites; seen += 4) {
    spin_while([&] { return done < seen; });
    listener_.reset();
    listener_ = listen_for_guests(graph_, path_);
  }
  for (std::thread& guest : guests) guest.join();
  EXPECT_EQ(rows(), kGuests * kWrites);
}

TEST_F(Holder, GuestIsSilentThenClosingEndsItAndRemovesTheSocket) {
  const auto silent = Guest::connect(path_);
  ASSERT_NE(silent, nullptr);
  listener_.reset();
  EXPECT_EQ(silent->exchange(create("late")).error().code(), ErrorCode::unavailable);
  EXPECT_FALSE(std::filesystem::exists(path_ + "/holder.sock"));
  EXPECT_EQ(rows(), 0);
}

TEST_F(Holder, GuestIsMcpThenItsStatementsChangeNoProtection) {
  const std::string protect = R"json({"query": "CALL braid.branch.protect('main')"})json";
  EXPECT_EQ(ask({"mutate", protect, {}, {{"braid-mcp", "true"}}}), 403);
  EXPECT_EQ(ask({"mutate", protect}), 200);
}

TEST_F(Holder, BodyBreaksOffThenNothingIsLoaded) {
  GuestRequest load{"load/file", R"({"type": "Row", "format": "csv"})"};
  const LoadSource line = LoadSource::from_text("", "n\n1\n");
  load.body.read = [&](char* out, std::size_t size) -> Result<std::size_t> {
    BRAID_ASSIGN(const std::size_t count, line.read(out, size));
    if (count == 0) return Error(ErrorCode::io_error, "the disk has failed");
    return count;
  };
  EXPECT_EQ(ask(load), -1);
  load.body = LoadSource::from_text("", "n\n2\n");
  EXPECT_EQ(ask(load), 200);
  listener_.reset();
  EXPECT_EQ(rows(), 1);
}

TEST_F(Holder, OperationWouldWriteItsFilesThenItIsRefused) {
  const std::string copy = scratch_.path("copy");
  EXPECT_EQ(ask({"commands/copy", fmt::format(R"({{"destination": "{}"}})", copy)}),
            http_status_of(ErrorCode::unsupported));
  EXPECT_FALSE(std::filesystem::exists(copy));
}

TEST_F(Holder, RequestIsMalformedThenTheNextIsServed) {
  EXPECT_EQ(ask({"mutate", "[]"}), 400);
  EXPECT_EQ(ask({"mutate", "{}", {"colour", "red"}}), 400);
  EXPECT_EQ(ask({"query", "{}", {}, {{"content-type", std::string(kFramesType)}}}), 400);
  EXPECT_EQ(ask({"nowhere"}), 404);
  EXPECT_EQ(ask(create("k")), 200);
}

TEST_F(Holder, SocketIsLinkedIntoAnotherDirectoryThenItDoesNotStandForThat) {
  std::filesystem::create_hard_link(path_ + "/holder.sock", scratch_.path("holder.sock"));
  EXPECT_EQ(Guest::connect(scratch_.path()), nullptr);
}

}  // namespace
}  // namespace braid::local
