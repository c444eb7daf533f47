// SPDX-License-Identifier: Apache-2.0
#include "storage/manifest/intent.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "base/util/coding.h"

namespace braid::manifest {
namespace {

Ulid operation_of(std::uint8_t number) {
  Ulid operation;
  operation.bytes.fill(number);
  return operation;
}

Intent intent_of(std::uint8_t number, IntentPhase phase = IntentPhase::armed) {
  Intent intent;
  intent.operation = operation_of(number);
  intent.phase = phase;
  intent.batch_id.fill(static_cast<std::uint8_t>(0xA0 + number));
  intent.armed = Position{5};
  if (phase == IntentPhase::confirmed) intent.confirmed = Position{7};
  return intent;
}

// M6: every pair, written by hand.
TEST(IntentPhases, MoveForwardOrBackAndNeverForwardAgain) {
  using enum IntentPhase;
  const std::vector<IntentPhase> all = {armed, confirmed, rolling_back, published, rolled_back};
  const std::vector<std::pair<IntentPhase, IntentPhase>> allowed = {
      {armed, confirmed},     {armed, rolling_back},     {armed, published},
      {confirmed, published}, {confirmed, rolling_back}, {rolling_back, rolled_back}};
  for (const IntentPhase from : all) {
    for (const IntentPhase to : all) {
      const bool is_allowed =
          std::find(allowed.begin(), allowed.end(), std::pair(from, to)) != allowed.end();
      EXPECT_EQ(may_move(from, to), is_allowed) << name_of(from) << " to " << name_of(to);
    }
  }
}

TEST(IntentRecord, IsEncodedByteByByte) {
  Intent intent = intent_of(1, IntentPhase::confirmed);
  intent.epoch = 2;
  const std::string bytes = encode(intent);
  std::string batch_id;
  for (int i = 0; i < 32; ++i) batch_id += "a1";
  EXPECT_EQ(base::hex(bytes),
            "02"                  // confirmed
            "0200000000000000" +  // epoch
                batch_id +
                "0500000000000000"    // armed there
                "0700000000000000");  // confirmed there
  EXPECT_EQ(*decode_intent(intent.operation, bytes), intent);
}

TEST(IntentRecord, OfWhatCannotBeIsCorrupt) {
  const std::string good = encode(intent_of(1));
  std::vector<std::string> wrong = {"", good + '\0', good.substr(1)};
  for (const char phase : {'\0', '\2', '\4', '\5', '\6'}) wrong.push_back(phase + good.substr(1));
  Intent without_epoch = intent_of(1);
  without_epoch.epoch = 0;
  wrong.push_back(encode(without_epoch));
  Intent nowhere = intent_of(1);
  nowhere.armed = {};
  wrong.push_back(encode(nowhere));
  for (const std::string& bytes : wrong) {
    const auto decoded = decode_intent(operation_of(1), bytes);
    ASSERT_FALSE(decoded.ok()) << base::hex(bytes);
    EXPECT_EQ(decoded.error().code(), ErrorCode::corrupt);
  }
}

TEST(RecoveryRecord, IsEncodedByteByByte) {
  const Recovery recovery{operation_of(3), true, Position{5}, Position{9}};
  const std::string bytes = encode(recovery);
  EXPECT_EQ(base::hex(bytes),
            "01"
            "0500000000000000"
            "0900000000000000");
  EXPECT_EQ(*decode_recovery(operation_of(3), bytes), recovery);
  for (const std::string& other :
       {std::string(), bytes + '\0', '\3' + bytes.substr(1),
        encode(Recovery{operation_of(3), false, Position{9}, Position{9}})}) {
    EXPECT_FALSE(decode_recovery(operation_of(3), other).ok()) << base::hex(other);
  }
}

// M7
TEST(Intents, AreFoundByOperationAndByTheKeyThatTheyReserve) {
  const auto two = Intents::none()->with(intent_of(2))->with(intent_of(1));

  ASSERT_EQ(two->all().size(), 2U);
  EXPECT_EQ(two->all()[0], intent_of(1));
  EXPECT_EQ(two->find(operation_of(2))->armed, Position{5});
  EXPECT_EQ(two->find(operation_of(3)), nullptr);
  EXPECT_EQ(two->reserving(intent_of(2).batch_id)->operation, operation_of(2));
  EXPECT_EQ(two->reserving(base::Digest{}), nullptr);
  EXPECT_TRUE(Intents::none()->empty());
  EXPECT_EQ(two->without(operation_of(1))->all().size(), 1U);
}

TEST(Intents, ThatAreRolledBackLeaveTheirKeyToOthers) {
  const auto one = Intents::none()->with(intent_of(1, IntentPhase::rolling_back));
  EXPECT_EQ(one->reserving(intent_of(1).batch_id), nullptr);
  EXPECT_NE(one->find(operation_of(1)), nullptr);
}

}  // namespace
}  // namespace braid::manifest
