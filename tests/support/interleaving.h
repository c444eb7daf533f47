// SPDX-License-Identifier: Apache-2.0
// A graph on which others commit between the reading of a mutation and its commit, in one thread.
#pragma once

#include <cstdlib>

#include "query/lang/gq/compile.h"
#include "query/lang/gq/lower.h"
#include "query/runtime/table_writes.h"
#include "support/mutation_fixture.h"

namespace braid::graph_test {

/// BRAID_HISTORIES, or `usual`.
inline std::uint64_t histories_wanted(std::uint64_t usual) {
  const char* const wanted = std::getenv("BRAID_HISTORIES");
  return wanted == nullptr ? usual : std::strtoull(wanted, nullptr, 10);
}

class Interleaving {
 public:
  explicit Interleaving(const char* schema = kSchema,
                        const engine::CoreOptions& options = manual_options())
      : core_(*engine::GraphCore::init(machine_.env, "/g", schema, {}, options)) {}

  /// The statements, between whose reading and commit, the first time, `meanwhile` happens.
  Result<Receipt> mutate(const std::string& statements, const std::function<void()>& meanwhile,
                         bool inserts = false, const WriteOptions& options = {}) {
    const std::string text = "query q() { " + statements + " }";
    const auto is_first = std::make_shared<bool>(true);
    const std::string fresh_id = fmt::format("fresh{}", ++mutations_);
    const Steps steps = [=, this](table::MutationBuilder& builder,
                                  const table::Image& image) -> Status {
      BRAID_ASSIGN(const gq::Compiled compiled, gq::compile(text, "", image.schema()));
      const auto& mutation = std::get<ir::Mutation>(compiled.query);
      const std::vector<std::string> fresh(mutation.statements.size(), fresh_id);
      const auto writes =
          std::make_shared<algebra::TableWrites>(gq::lower(mutation, image.schema()));
      BRAID_TRY(runtime::apply_writes(writes, {{}, fresh, views_, core_->fragments().indexes()},
                                      {machine_.env.clock}, image, builder));
      if (std::exchange(*is_first, false)) meanwhile();
      return Unit{};
    };
    return core_->write(
        request_of(*core_, text, steps,
                   inserts ? write::WhenTouched::kPreparedAgain : write::WhenTouched::kRefused),
        options);
  }
  /// It changes nothing, but the committer forgets what was written lately.
  void fail_a_group() {
    core_->failpoints().arm(env::Failpoint::commit_before_append,
                            [] { return Status(Error(ErrorCode::io_error, "the disk failed")); });
    EXPECT_EQ(code_of(handle_of(*core_).create_branch("never", {})), ErrorCode::io_error);
    core_->failpoints().disarm(env::Failpoint::commit_before_append);
  }
  /// Lets the background work, or the state would lag for ever.
  void rest() {
    machine_.clock.advance_ms(30);
    machine_.workers.run_until_idle();
  }
  env::SimFileSystem& files() { return machine_.files; }
  engine::GraphCore& core() { return *core_; }

 private:
  SimMachine machine_;
  exec::Views views_;
  int mutations_ = 0;
  std::shared_ptr<engine::GraphCore> core_;
};

}  // namespace braid::graph_test
