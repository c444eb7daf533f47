// SPDX-License-Identifier: Apache-2.0
// The request of a served command: its name, a line end, then frames or a JSON object.
// After the name "guest": what a holder reads from its socket.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "clients/cli/groups.h"
#include "engine/local/holder.h"
#include "engine/local/request.h"
#include "engine/operations/work/worker_state.h"
#include "formats/json/json.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace cli = braid::cli;
  std::string_view body(reinterpret_cast<const char*>(data), size);
  const std::string_view name = body.substr(0, body.find('\n'));
  body.remove_prefix(body.find('\n') + 1);
  static_cast<void>(braid::ops::work_group::parse_worker_state(body));
  const auto read = [&](char* out, std::size_t wanted) {
    const std::size_t count = body.copy(out, wanted);
    body.remove_prefix(count);
    return count;
  };
  if (name == "guest") {
    // A closed graph runs nothing, so that a request cannot take long.
    static const braid::Graph kGraph = [] {
      braid::Graph graph = *braid::Graph::in_memory("schemaless");
      static_cast<void>(graph.close());
      return graph;
    }();
    const auto discard = [](std::string_view) { return braid::Status(braid::Unit{}); };
    static_cast<void>(braid::local::answer_guest(kGraph, "/nonexistent", read, discard, {}));
  }
  for (const cli::Command& command : cli::all_commands()) {
    if (command.name != name) continue;
    if (const auto fields = braid::json::parse_object(body)) {
      const auto request = braid::api::request_of(command, *fields, size % 2 == 1);
      if (request && request->arguments.check_values())
        static_cast<void>(request->arguments.check_together());
    }
    static_cast<void>(braid::local::read_request(command, read));
  }
  return 0;
}
