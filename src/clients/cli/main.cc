// SPDX-License-Identifier: Apache-2.0
#include <string>
#include <vector>

#include "base/env/heap_watch.h"
#include "base/env/terminal.h"
#include "clients/cli/commands.h"
#include "clients/cli/console.h"

int main(int argc, char** argv) {
  braid::env::claim_closed_streams();
  braid::env::HeapWatch::start_for_process();
  const std::vector<std::string> arguments(argv + (argc > 0 ? 1 : 0), argv + argc);
  const auto console = braid::cli::standard_console();
  return braid::cli::main_with(arguments, braid::cli::process_surroundings(), *console);
}
