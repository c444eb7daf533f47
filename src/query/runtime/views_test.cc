// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/views.h"

#include <gtest/gtest.h>

#include "support/sim_time.h"
#include "support/table_fixture.h"

namespace braid::exec {
namespace {

using table::kKnows;
using table::kPerson;

class ViewsTest : public testing::Test {
 protected:
  ViewsTest() {
    world_.load({table::person("ann"), table::person("bob"), table::edge("Knows", "ann", "bob")});
  }
  /// After look-ups that take `count` of what a whole table is worth.
  bool are_many(TableId table, double count) {
    return kept_->are_many({table, count, 1}, world_.image(), keeps_image_);
  }

  env::ManualClock clock_;
  env::ManualWorkers workers_{clock_};
  table::World world_;
  Views views_{&workers_};
  std::shared_ptr<ImageViews> kept_ = views_.of_image({});
  std::shared_ptr<const void> keeps_image_ = std::make_shared<int>(0);
};

TEST_F(ViewsTest, WhatManyQueriesGainByIsMadeBesideThem) {
  for (const TableId table : {kPerson, kKnows}) {
    for (int query = 0; query < 5; ++query) EXPECT_FALSE(are_many(table, 0.4));
    const std::uint64_t made = views_.made();
    workers_.run_until_idle();
    EXPECT_GT(views_.made(), made);
    EXPECT_TRUE(are_many(table, 0.4));
  }
}

TEST_F(ViewsTest, AQueryThatGainsByItselfWaitsForNobody) {
  EXPECT_TRUE(are_many(kPerson, 1));
  EXPECT_EQ(workers_.run_until_idle(), 0U);
}

TEST_F(ViewsTest, WithoutAnybodyBesideTheFirstWhoGainsDoesIt) {
  keeps_image_ = nullptr;
  EXPECT_FALSE(are_many(kPerson, 0.6));
  EXPECT_TRUE(are_many(kPerson, 0.6));
}

TEST_F(ViewsTest, WhatTakesLongEndsWhenItMayNotGoOn) {
  const auto over = []() -> Status { return Error(ErrorCode::deadline_exceeded, "over"); };
  const table::Image image = world_.image();
  const auto topology = kept_->topology(image, *image.schema().edge_type(kKnows), over);
  ASSERT_FALSE(topology.ok());
  EXPECT_EQ(topology.error().code(), ErrorCode::deadline_exceeded);
  const auto rows = kept_->rows(image, kPerson, over);
  ASSERT_FALSE(rows.ok());
  EXPECT_EQ(rows.error().code(), ErrorCode::deadline_exceeded);

  EXPECT_TRUE(views_.may_go_on().ok());
  views_.stop();
  EXPECT_EQ(views_.may_go_on().error().code(), ErrorCode::cancelled);
}

TEST_F(ViewsTest, NothingIsMadeAfterTheEnd) {
  EXPECT_FALSE(are_many(kPerson, 0.6));
  EXPECT_FALSE(are_many(kPerson, 0.6));
  views_.stop();
  EXPECT_FALSE(are_many(kKnows, 0.6));
  EXPECT_FALSE(are_many(kKnows, 0.6));
  workers_.run_until_idle();
  EXPECT_EQ(views_.made(), 0U);
  EXPECT_EQ(keeps_image_.use_count(), 1);
}

}  // namespace
}  // namespace braid::exec
