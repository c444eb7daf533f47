// SPDX-License-Identifier: Apache-2.0
// A graph whose small loads are staged, and whose process can die at any step of that.
#pragma once

#include "support/graph_fixture.h"

namespace braid::graph_test {

inline constexpr const char* kPath = "/g";

inline std::string many_items(std::int64_t from, std::int64_t to) {
  std::string text;
  for (std::int64_t i = from; i < to; ++i) text += item(fmt::format("i{:06}", i), i);
  return text;
}

enum class Confirms { none, all };

/// A graph with one item, on a machine of its own. Loads of more than three rows are staged.
class StagingGraph {
 public:
  explicit StagingGraph(Confirms confirms, const char* schema = kSchema) : confirms_(confirms) {
    auto made = engine::GraphCore::init(machine.env, kPath, schema, {}, options());
    EXPECT_GOOD(made);
    core = *std::move(made);
    EXPECT_GOOD(handle_of(*core).load(rows_of(item("first", 1)), keyed("first")));
  }

  void open(Confirms confirms) {
    confirms_ = confirms;
    core.reset();
    auto opened = engine::GraphCore::open(machine.env, kPath, options());
    ASSERT_GOOD(opened);
    core = *std::move(opened);
  }
  /// From that point on nothing that this process does will last.
  void die_at(env::Failpoint point) {
    core->failpoints().arm(point, [this] {
      machine.files.halt_after(0);
      return Status(Error(ErrorCode::io_error, "the process is gone"));
    });
  }
  void crash_and_open() {
    machine.files.halt_after(0);
    core.reset();
    machine.files.crash(1, env::CrashMode::kLoseUnsynced);
    open(confirms_);
  }

  /// Its load with this key is confirmed, and the next process has not come to it yet.
  void die_after_confirming(const std::string& key) {
    die_at(env::Failpoint::staging_after_confirm);
    EXPECT_FALSE(load(key).ok());
    crash_and_open();
  }

  /// Five items and an edge between two of them.
  Result<Receipt> load(const std::string& key) {
    return handle_of(*core).load(rows_of(many_items(0, 5) + link("i000001", "i000002")),
                                 keyed(key));
  }
  std::vector<manifest::Intent> intents() { return (*core->root())->intents->all(); }
  /// Paths of all files below objects/.
  std::vector<std::string> files() {
    std::vector<std::string> out;
    for (const char* const kind : {"fragments", "index", "deletes", "runs"}) {
      const std::string root = env::join(env::join(kPath, "objects"), kind);
      const auto shards = machine.files.list(root);
      if (!shards) continue;
      for (const std::string& shard : *shards) {
        const std::string folder = env::join(root, shard);
        const std::vector<std::string> names = *machine.files.list(folder);
        for (const std::string& name : names) out.push_back(env::join(folder, name));
      }
    }
    return out;
  }
  /// Flips a bit of the first such text in the log.
  void damage_log_at(const std::string& text) {
    const std::string log = env::join(kPath, "log");
    const std::vector<std::string> names = *machine.files.list(log);
    for (const std::string& name : names) {
      const auto mapped = *machine.files.map(env::join(log, name));
      const std::size_t found = mapped->bytes().find(text);
      if (found == std::string_view::npos) continue;
      ASSERT_GOOD(machine.files.flip_bit(env::join(log, name), found, 1));
      return;
    }
    FAIL() << "the log has no " << text;
  }
  std::vector<std::uint16_t> types_after(Position after) {
    std::vector<std::uint16_t> types;
    EXPECT_GOOD(core->log().read(after.next(), core->log().tail().last,
                                 [&](const log::Record& record) -> Status {
                                   types.push_back(record.type);
                                   return Unit{};
                                 }));
    return types;
  }
  Position last() const { return core->log().tail().last; }

  SimMachine machine;
  std::shared_ptr<engine::GraphCore> core;

 private:
  engine::CoreOptions options() const {
    engine::CoreOptions options = manual_options();
    options.inline_budget.rows_max = 3;
    options.confirm_bytes_min = confirms_ == Confirms::all ? 1 : UINT64_MAX;
    return options;
  }

  Confirms confirms_;
};

}  // namespace braid::graph_test
