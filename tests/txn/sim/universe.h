// SPDX-License-Identifier: Apache-2.0
// A graph with several clients, its background and a fate that cuts its power, kills its process
// and fails its disk: all of it decided by one seed, on one thread.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "engine/core/graph_core.h"
#include "support/sim_file_system.h"
#include "txn/sim/founding.h"
#include "txn/sim/ledger.h"
#include "txn/sim/real_state.h"
#include "txn/sim/scheduler.h"

namespace braid::sim {

/// The way from clients to the graph. Tests plant faults in it, to see that they are found.
class Gate {
 public:
  virtual ~Gate() = default;
  virtual Result<Receipt> send(engine::GraphCore& core, const Request& request);
  virtual Result<std::vector<CommitInfo>> history(engine::GraphCore& core,
                                                  const std::string& branch);
  /// Every row of it.
  virtual Result<World> read(const engine::SnapshotCore& snapshot);
  /// Main, as a process sees it that only reads.
  virtual Result<Shown> follow(engine::GraphCore& reader);
  /// How a graph is opened.
  virtual engine::CoreOptions options(engine::CoreOptions usual) { return usual; }
};

struct Plan {
  std::uint64_t seed = 1;
  /// Nothing, or another way to the graph.
  Gate* gate = nullptr;
  /// Nothing, or another disk before the simulated one.
  std::function<std::unique_ptr<env::FileSystem>(env::SimFileSystem&)> wrap = {};
  /// The state is RocksDB's, in real files, instead of one in memory.
  bool has_real_state = false;
  /// Costs time: a seed that failed is run again with it.
  bool tells_story = false;
};

/// How often what happened: a test of nothing would show.
using Tally = std::map<std::string, std::uint64_t>;

struct End {
  std::map<Check, std::string> findings;
  /// Another one for another course of events.
  std::uint64_t trace = 0;
  /// That course, a line for each event; if it was asked for.
  std::string story;
};

class Universe {
 public:
  Universe(const Plan& plan, Tally& tally);
  ~Universe();

  End run();

 private:
  class Visit;

  // What becomes of the graph.

  env::FileSystem& disk();
  void live();
  engine::CoreOptions life_options();
  void open_first();
  void strike();
  void fail_disk();
  void mislead_clock();
  /// The process ends, or the machine with it; another process opens the graph.
  void die();
  /// The last that a process with a real state did: it applied some of what waits, and flushed.
  void flush_between_turns();
  using Opening = std::function<Result<std::shared_ptr<engine::GraphCore>>()>;
  void reopen(const Opening& open);
  void end();
  std::vector<Line> lines();
  /// Before each call of the disk: it takes its time.
  void take_time(env::FileOperation operation, std::string_view path);

  /// Another process reads all the time, whatever becomes of the one that writes.
  void be_follower();

  // What clients do.

  void be_client(std::uint64_t calls);
  void act();
  Request& add_request(Change change, std::string branch);
  void send(Request& request);
  void send(BranchRequest& request);
  void ask_for_branch();
  void settle_accounts();
  void look(const std::string& branch);
  void keep_house();
  std::string some_branch();
  /// Adds a line to the story: what `event` returns.
  template <class Event>
  void tell(const Event& event) {
    if (tells_story_) add_line(event());
  }
  void add_line(const std::string& event);
  bool has_findings() const { return !ledger_.findings().empty(); }

  const bool tells_story_;
  Tally& tally_;
  env::Xoshiro256 chance_;
  env::SimFileSystem files_;
  env::ManualClock clock_;
  env::SeededRandom random_;
  Scheduler scheduler_;
  std::unique_ptr<env::FileSystem> wrapped_;
  std::unique_ptr<RealState> real_state_;
  env::Env env_;
  Gate honest_;
  Gate& gate_;
  Ledger ledger_;
  /// What it begins with, or nothing: then it makes a graph.
  const Founded* founded_ = nullptr;

  std::shared_ptr<engine::GraphCore> core_;
  /// Clients begin nothing new; and never will.
  bool is_closed_ = true;
  bool is_over_ = false;
  int visitors_ = 0;
  /// There is a process that only reads: its graph, and whether it reads now.
  bool has_follower_ = false;
  std::shared_ptr<engine::GraphCore> follower_;
  bool is_following_ = false;
  int clients_ = 0;
  /// Main passes from one owner to the next, each with a higher fence; the latest of them.
  bool has_owners_ = false;
  std::uint64_t owner_ = 0;
  /// Disk or process has a fault; and how many there were.
  bool is_disturbed_ = false;
  std::uint64_t disturbances_ = 0;
  std::vector<AuditHead> heads_;
  std::string story_;
};

}  // namespace braid::sim
