// SPDX-License-Identifier: Apache-2.0
#include "txn/write/load_sorter.h"

#include <tuple>

#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

using write::RecordSorter;

TEST(RecordSorter, RangesOfSpilledAndMergedRunsHaveAllRecordsInOrder) {
  using Records = std::vector<std::tuple<std::string, std::uint64_t, std::string>>;
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SimMachine machine(seed);
    const auto below = [&](std::uint64_t end) { return machine.random.u64() % end; };
    fragments::FragmentStore store(machine.files, "/objects");
    RecordSorter sorter(store, {}, {below(3) * 9'000, 100 + below(2'000), 1 + below(9)});
    RecordSorter::Writer writers[] = {RecordSorter::Writer(sorter), RecordSorter::Writer(sorter)};
    Records expected;
    for (std::uint64_t i = 0; i < 500; ++i) {
      const auto& [key, order, payload] = expected.emplace_back(
          std::to_string(below(seed * seed)), i, std::string(i == 77 ? 40'000 : below(9), 'p'));
      ASSERT_GOOD(writers[below(2)].add({key, order, payload}));
    }
    for (RecordSorter::Writer& writer : writers) ASSERT_GOOD(writer.flush());
    ASSERT_GOOD(sorter.finish([] { return Status(Unit{}); }));

    Records found;
    for (const RecordSorter::Range& range : sorter.split({}, 1 + below(30))) {
      ASSERT_GOOD(sorter.scan(range, [&](const RecordSorter::Record& record) -> Status {
        found.emplace_back(record.key, record.order, record.payload);
        return Unit{};
      }));
    }

    std::ranges::sort(expected);
    ASSERT_TRUE(found == expected) << seed;
  }
}

}  // namespace
}  // namespace braid::graph_test
