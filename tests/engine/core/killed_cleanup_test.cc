// SPDX-License-Identifier: Apache-2.0
// A writer dies while it removes files. Who only reads the graph then may not know its last group
// yet, and must not miss the files that this group gave up.
#include <thread>

#include "support/deadline.h"
#include "support/mutation_fixture.h"
#include "support/signal_fixture.h"

namespace braid::graph_test {
namespace {

constexpr const char* kPath = "/g";

Result<Receipt> load_fragment_on_b(engine::GraphCore& core) {
  std::string rows;
  for (int i = 0; i < 40; ++i) rows += item(std::to_string(i), i);
  LoadOptions options;
  options.branch = "b";
  return handle_of(core).load(rows_of(rows), options);
}

/// What a process finds wrong that only reads.
std::string findings_of_reader(env::Env& env) {
  engine::CoreOptions options = manual_options();
  options.open.read_only = true;
  const auto reader = engine::GraphCore::open(env, kPath, options);
  return reader ? findings_of(handle_of(**reader).verify()) : text_of(reader);
}

/// The last group of its log deleted a branch that had a fragment, and is not sealed.
class JustDeleted {
 public:
  JustDeleted() {
    core = *engine::GraphCore::init(machine.env, kPath, kSchema, {}, manual_options());
    EXPECT_GOOD(handle_of(*core).create_branch("b", {}));
    EXPECT_GOOD(load_fragment_on_b(*core));
    EXPECT_GOOD(handle_of(*core).delete_branch("b", {}));
  }

  void kill() {
    machine.files.halt_after(0);
    core.reset();
    machine.files.kill_writer();
  }
  std::string findings() { return findings_of_reader(machine.env); }

  SimMachine machine;
  std::shared_ptr<engine::GraphCore> core;
};

TEST(KilledWhileRemovingFiles, InACleanupLeavesReadersAllThatTheySee) {
  bool was_cut_short = true;
  for (std::uint64_t calls = 0; was_cut_short; ++calls) {
    JustDeleted graph;
    graph.machine.files.halt_after(calls);
    const auto report = handle_of(*graph.core).cleanup({});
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

// The fragment came after the deleting client had looked, and in the group before its own: no root
// that anybody holds has it.
TEST(KilledWhileRemovingFiles, RightAfterTheRootOfADeletionWasPublishedLeavesReadersAll) {
  using env::Failpoint;
  SimMachine machine;
  const auto core = *engine::GraphCore::init(machine.env, kPath, kSchema, {}, manual_options());
  ASSERT_GOOD(handle_of(*core).create_branch("b", {}));
  const write::Gateway gateway = *core->enter(write::Method::load, {});
  env::Signal is_published;
  env::Signal may_go_on;
  std::thread deletes;
  int groups = 0;  // armed, loaded, deleted
  core->failpoints().arm(Failpoint::commit_before_append, [&]() -> Status {
    if (++groups != 2) return Unit{};
    deletes = std::thread([&] { EXPECT_GOOD(handle_of(*core).delete_branch("b", {})); });
    spin_while([&] { return gateway->waiting() == 0; });
    return Unit{};
  });
  core->failpoints().arm(Failpoint::commit_after_publish, [&]() -> Status {
    if (groups != 3) return Unit{};
    is_published.set();
    may_go_on.wait();
    return Unit{};
  });
  EXPECT_GOOD(load_fragment_on_b(*core));
  is_published.wait();

  const auto report = handle_of(*core).cleanup({});
  SimMachine after_kill;
  after_kill.files.become_copy_of(machine.files);
  const std::string findings = findings_of_reader(after_kill.env);
  may_go_on.set();
  deletes.join();
  core->failpoints().disarm(Failpoint::commit_before_append);
  core->failpoints().disarm(Failpoint::commit_after_publish);

  ASSERT_GOOD(report);
  EXPECT_EQ(report->files_removed, 1U);
  EXPECT_EQ(findings, "");
}

}  // namespace
}  // namespace braid::graph_test
