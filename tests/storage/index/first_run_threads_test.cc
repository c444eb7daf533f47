// SPDX-License-Identifier: Apache-2.0
// The first reads of a process: what they decode and verify, alone and concurrently.
#include <thread>

#include "base/env/cache_memory.h"
#include "task_graph.h"

namespace braid::graph_test {
namespace {

class FirstRun : public TaskGraph {
 protected:
  static constexpr std::int64_t kCount = 8500;

  static std::int64_t next_of(std::int64_t k) { return (k + 1237) % kCount; }
  static std::string id_of(std::int64_t k) { return fmt::format("{:05}:task", k); }

  void load() {
    init("node Task { id: String @key  k: I32 }  edge Next: Task -> Task");
    std::string rows;
    for (std::int64_t k = 0; k < kCount; ++k) {
      rows += fmt::format(R"({{"type":"Task","data":{{"id":"{}","k":{}}}}})"
                          "\n",
                          id_of(k), -k);
      rows += fmt::format(R"({{"edge":"Next","from":"{}","to":"{}"}})"
                          "\n",
                          id_of(k), id_of(next_of(k)));
    }
    ASSERT_GOOD(handle_of(*core_).load(rows_of(std::move(rows)), keyed("load")));
    reopen();
  }

  void check_three_hops(std::int64_t k) {
    const auto found = run(fmt::format(
        "MATCH (:Task {{id: '{}'}})-->()-->()-->(t) RETURN t.k, elementId(t)", id_of(k)));
    const std::int64_t end = next_of(next_of(next_of(k)));
    ASSERT_GOOD(found);
    EXPECT_EQ(found->returned.rows,
              (std::vector<std::vector<Value>>{{-end, "Task:" + id_of(end)}}));
  }

  /// Changes the first occurrence of the text in each data file.
  void damage(std::string_view text) {
    const auto layers = (*core_->root())->layers;
    core_.reset();
    for (const table::PinnedFragment& pinned : layers->all()) {
      const std::string path = "/g/objects/" + fragments::object_path(pinned.pin->object);
      std::string bytes = *env::read_file(machine_.files, path, pinned.pin->size_bytes);
      bytes.at(bytes.find(text)) ^= 1;
      ASSERT_GOOD(env::replace_file(machine_.files, path, bytes));
    }
    reopen();
  }
};

TEST_F(FirstRun, OfALocalQueryThenReadsOnlyItsPagesAndOthersStillFindDamage) {
  load();
  damage("999:task6000:task");
  const std::uint64_t decoded_bytes = env::CacheMemory::of_process().heap_bytes();
  const auto snapshot = *core_->snapshot("main");
  const table::Image& image = snapshot->image();
  ASSERT_GOOD(
      snapshot->source().views.topology(image, image.schema().edge_types()[0], table::go_on));

  check_three_hops(0);

  EXPECT_EQ(env::CacheMemory::of_process().heap_bytes(), decoded_bytes);
  for (const char* const text :
       {"MATCH (t:Task) RETURN max(elementId(t))", "MATCH (t:Task {k: -6000}) RETURN t",
        "MATCH (t:Task) WITH count(t.k) AS n MATCH (u:Task {id: '06000:task'}) RETURN n",
        "MATCH (t:Task) WHERE t.k IN [-6000, -6001] SET t.k = 1",
        "MATCH (t:Task {k: -6000}) DETACH DELETE t"})
    EXPECT_EQ(code_of(run(text)), ErrorCode::corrupt) << text;
}

TEST_F(FirstRun, OnSeveralThreadsWhileTheArraysAreUnpackedThenGivesTheSameRows) {
  load();
  std::vector<std::jthread> readers;
  for (std::int64_t first = 0; first < 3; ++first) {
    readers.emplace_back([this, first] {
      for (std::int64_t k = first; k < 240; k += 3) check_three_hops(k);
    });
  }
}

TEST_F(FirstRun, OfLookupsInSeveralSnapshotsAtOnceThenEachSkipsOnlyItsDeadEntries) {
  init();
  create(100, 300);
  remove(100, 300);
  std::vector<table::Image> images;
  for (int k = 110; k < 290; k += 15) {
    images.push_back(head());
    create(k, k + 1);
  }
  std::vector<std::jthread> readers;
  for (const std::size_t stride : {1U, 5U, 11U}) {
    readers.emplace_back([&, stride] {
      for (std::size_t i = 0; i < 2 * images.size(); ++i) {
        const std::size_t rows = i * stride % images.size();
        EXPECT_EQ(look_up(images[rows], core_->fragments().indexes(), by("state", {1}))->ids.size(),
                  rows);
      }
    });
  }
}

}  // namespace
}  // namespace braid::graph_test
