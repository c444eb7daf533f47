// SPDX-License-Identifier: Apache-2.0
#include "txn/sim/founding.h"

#include <array>
#include <utility>

#include "base/util/assert.h"
#include "support/graph_fixture.h"
#include "txn/sim/scheduler.h"
#include "txn/sim/universe.h"

namespace braid::sim {
namespace {

// No universe draws the same ids.
constexpr std::uint64_t kFirstSeed = std::uint64_t{1} << 62;

Founded found(std::uint64_t seed) {
  env::Xoshiro256 chance(seed);
  env::SimFileSystem files({.seed = seed});
  env::ManualClock clock;
  env::SeededRandom random(seed);
  Scheduler scheduler(seed, clock);
  env::Env env{files, clock, random, scheduler};
  Founded made;
  scheduler.run([&] {
    auto core = engine::GraphCore::init(env, kGraphPath, kSchema, {}, any_options(chance));
    BRAID_ASSERT(core.ok());
    Request first;
    first.key = "k0";
    const auto receipt = Gate().send(**core, first);
    BRAID_ASSERT(receipt.ok());
    made.receipt = *receipt;
    if (chance.one_in(2)) files.halt_after(0);
    core->reset();
  });
  made.disk = files.copy();
  return made;
}

}  // namespace

engine::CoreOptions any_options(env::Xoshiro256& chance) {
  engine::CoreOptions options = graph_test::busy_options();
  options.log.segment_bytes_min = 8 * 4096;
  if (chance.one_in(2)) options.followed_bytes_max = 1'000;
  if (chance.one_in(2)) options.inline_budget.rows_max = 2;
  if (chance.one_in(2)) options.confirm_bytes_min = 1;
  if (chance.one_in(2)) options.apply_turn_writes_min = 1;
  if (chance.one_in(4)) {
    options.load = {.rows_bytes = 250, .piece_rows = 2, .keys_max = chance.below(2)};
  }
  return options;
}

const Founded& founded(std::uint64_t number) {
  static std::array<Founded, kFoundings> made;
  Founded& one = made.at(number);
  if (one.disk == nullptr) one = found(kFirstSeed + number);
  return one;
}

}  // namespace braid::sim
