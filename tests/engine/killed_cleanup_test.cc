// SPDX-License-Identifier: Apache-2.0
// A writer dies while it removes files. Who only reads the graph then may not know its last group
// yet, and must not miss the files that this group gave up.
#include "support/mutation_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kPath = "/g";

/// The last group of its log deleted a branch that had a fragment, and is not sealed.
class JustDeleted {
 public:
  JustDeleted() {
    core = *engine::GraphCore::init(machine.env, kPath, kSchema, {}, manual_options());
    EXPECT_GOOD(core->create_branch("b", {}));
    std::string rows;
    for (int i = 0; i < 40; ++i) rows += item(std::to_string(i), i);
    LoadOptions options;
    options.branch = "b";
    EXPECT_GOOD(core->load(rows_of(rows), options));
    EXPECT_GOOD(core->delete_branch("b", {}));
  }

  void kill() {
    machine.files.halt_after(0);
    core.reset();
    machine.files.kill_writer();
  }
  /// What a process finds wrong that only reads.
  std::string findings() {
    engine::CoreOptions options = manual_options();
    options.open.read_only = true;
    const auto reader = engine::GraphCore::open(machine.env, kPath, options);
    return reader ? findings_of((*reader)->verify()) : text_of(reader);
  }

  SimMachine machine;
  std::shared_ptr<engine::GraphCore> core;
};

TEST(KilledWhileRemovingFiles, InACleanupLeavesReadersAllThatTheySee) {
  bool was_cut_short = true;
  for (std::uint64_t calls = 0; was_cut_short; ++calls) {
    JustDeleted graph;
    graph.machine.files.halt_after(calls);
    const auto report = graph.core->cleanup({});
    was_cut_short = graph.machine.files.is_halted();
    EXPECT_TRUE(was_cut_short || report->files_removed == 1);
    graph.kill();
    ASSERT_EQ(graph.findings(), "") << "after " << calls << " calls";
  }
}

TEST(KilledWhileRemovingFiles, AtOpeningLeavesReadersAllThatTheySee) {
  bool was_cut_short = true;
  for (std::uint64_t calls = 0; was_cut_short; ++calls) {
    JustDeleted graph;
    graph.kill();
    graph.machine.files.halt_after(calls);
    auto opened = engine::GraphCore::open(graph.machine.env, kPath, manual_options());
    was_cut_short = graph.machine.files.is_halted();
    if (opened) graph.core = *std::move(opened);
    graph.kill();
    ASSERT_EQ(graph.findings(), "") << "after " << calls << " calls";
  }
}

}  // namespace
}  // namespace braid::graph_test
