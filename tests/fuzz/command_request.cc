// SPDX-License-Identifier: Apache-2.0
// The request of a served command: its name, a line end, then frames or a JSON object.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "clients/cli/groups.h"
#include "clients/cli/remote/request.h"
#include "engine/operations/json_values.h"
#include "engine/operations/work/worker_state.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace cli = braid::cli;
  std::string_view body(reinterpret_cast<const char*>(data), size);
  const std::string_view name = body.substr(0, body.find('\n'));
  body.remove_prefix(body.find('\n') + 1);
  static_cast<void>(braid::ops::work_group::parse_worker_state(body));
  for (const cli::Command& command : cli::all_commands()) {
    if (command.name != name) continue;
    if (const auto fields = braid::ops::parse_json_object(body)) {
      const auto request = braid::api::request_of(command, *fields, size % 2 == 1);
      if (request && request->arguments.check_values())
        static_cast<void>(request->arguments.check_together());
    }
    static_cast<void>(cli::remote::read_request(command, [&](char* out, std::size_t wanted) {
      const std::size_t count = body.copy(out, wanted);
      body.remove_prefix(count);
      return count;
    }));
  }
  return 0;
}
