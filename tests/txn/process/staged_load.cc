// SPDX-License-Identifier: Apache-2.0
// staged_load GRAPH KEY FILE POINT [hold]: loads the rows of the file under the key, by files that
// are confirmed however small they are, and kills itself at the failpoint. With `hold` it says
// `held` there instead, and goes on when its input ends. It prints its commit.
// tests/process/intents_test.cc runs it.
#include <algorithm>
#include <csignal>
#include <iostream>
#include <string>
#include <string_view>
#include <unistd.h>

#include "engine/core/graph_core.h"
#include "support/handle_of.h"
#include "support/sim_time.h"

int main(int count, char** words) {
  if (count != 5 && count != 6) return 2;
  const std::string_view name = words[4];
  const auto point = std::find_if(braid::env::kFailpoints.begin(), braid::env::kFailpoints.end(),
                                  [&](const auto of) { return braid::env::name_of(of) == name; });
  if (point == braid::env::kFailpoints.end()) return 2;
  braid::engine::CoreOptions options;
  options.confirm_bytes_min = 1;
  // Recovery in the background could pass its points before they are armed: the load is to do it.
  braid::env::Env& real = braid::env::real_env();
  braid::env::ManualWorkers idle(real.clock);
  braid::env::Env env{real.files, real.clock, real.random,
                      name.starts_with("recovery_") ? idle : real.workers};
  auto core = braid::engine::GraphCore::open(env, words[1], options);
  if (!core) return 3;
  const auto die = []() -> braid::Status {
    ::kill(::getpid(), SIGKILL);
    return braid::Unit{};
  };
  const auto hold = [&]() -> braid::Status {
    // The records of the intent pass the points of a commit, too.
    const bool is_early =
        name.starts_with("commit_") && (*(*core)->root())->counters.version.value == 0;
    if (is_early) return braid::Unit{};
    std::cout << "held" << std::endl;
    std::cin.get();
    return braid::Unit{};
  };
  (*core)->failpoints().arm(*point, count == 6 ? braid::env::Failpoints::Action(hold) : die);
  braid::LoadOptions load;
  load.key = words[2];
  load.actor = "loop";
  std::vector<braid::LoadSource> sources;
  sources.push_back(braid::LoadSource::from_file(words[3]));
  const auto receipt = handle_of(**core).load(std::move(sources), load);
  if (!receipt) return 4;
  std::cout << receipt->commit->to_string() << "\n";
}
