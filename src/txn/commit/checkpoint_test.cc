// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/checkpoint.h"

#include <gtest/gtest.h>

#include "base/env/seeded_random.h"

namespace braid::commit {
namespace {

Checkpoint sample() {
  Checkpoint checkpoint;
  checkpoint.applied.position = Position{0x0102};
  checkpoint.applied.hash.fill('h');
  checkpoint.files.fill('f');
  return checkpoint;
}

TEST(CheckpointRecord, HasExactlyTheDocumentedBytes) {
  const std::string bytes =
      std::string("\x02\x01\0\0\0\0\0\0", 8) + std::string(32, 'h') + std::string(32, 'f');
  EXPECT_EQ(encode(sample()), bytes);
  EXPECT_EQ(*decode_checkpoint(bytes), sample());
  EXPECT_FALSE(decode_checkpoint(bytes + '\0').ok());
  EXPECT_FALSE(decode_checkpoint(bytes.substr(1)).ok());
}

TEST(CheckpointRecord, ComesAfterWhatWasCopied) {
  env::SeededRandom random(1);
  log::Record record;
  record.sections = make_checkpoint(sample(), random).sections;
  record.position = Position{0x0102};
  EXPECT_EQ(checkpoint_of(record).error().code(), ErrorCode::corrupt);
  record.position = Position{0x0103};
  EXPECT_EQ(*checkpoint_of(record), sample());
}

}  // namespace
}  // namespace braid::commit
