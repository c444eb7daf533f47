// SPDX-License-Identifier: Apache-2.0
// A simulated graph of tasks, for tests of what reads cost after many writes.
#pragma once

#include <memory>
#include <string>

#include "engine/statements/statement_write.h"
#include "storage/index/lookup_fixture.h"

namespace braid::graph_test {

class TaskGraph : public testing::Test {
 protected:
  static constexpr const char* kTasks =
      "node Task { k: I64 @key  state: I64? @index  name: String? }  edge Next: Task -> Task";

  TaskGraph() {
    options_.inline_budget.rows_max = 200;
    options_.log.group.bytes_max = 64 << 10;
  }
  void init(std::string_view schema = kTasks) {
    core_ = *engine::GraphCore::init(machine_.env, "/g", schema, {}, options_);
  }
  void reopen() {
    core_.reset();
    core_ = *engine::GraphCore::open(machine_.env, "/g", options_);
  }
  Result<StatementResult> run(const std::string& text, const std::string& branch = "main") {
    MutateOptions options;
    options.branch = branch;
    return engine::execute_text(*core_, {text, {}, Language::kCypher}, {}, options);
  }
  /// More than 200 rows go into a data file.
  void create(int begin, int end, const std::string& branch = "main") {
    ASSERT_GOOD(run(
        fmt::format("UNWIND range({}, {}) AS k CREATE (:Task {{k: k, state: 1}})", begin, end - 1),
        branch));
  }
  void remove(int begin, int end) {
    ASSERT_GOOD(run(
        fmt::format("UNWIND range({}, {}) AS k MATCH (t:Task {{k: k}}) DELETE t", begin, end - 1)));
  }
  table::Image head(const std::string& branch = "main") {
    return (*core_->snapshot(branch))->image();
  }
  LookupResult find(const index::Lookup& lookup, std::size_t limit = SIZE_MAX) {
    return *look_up(head(), core_->fragments().indexes(), lookup, limit);
  }

  SimMachine machine_;
  engine::CoreOptions options_ = manual_options();
  std::shared_ptr<engine::GraphCore> core_;
};

}  // namespace braid::graph_test
