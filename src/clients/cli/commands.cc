// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/commands.h"

#include <algorithm>
#include <variant>

#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "engine/core/guarded.h"
#include "engine/core/shared_graph.h"
#include "engine/local/framed_call.h"
#include "engine/operations/common_fields.h"

namespace braid::cli {

int report(const Error& error, const std::optional<ops::Source>& source, bool json,
           Console& console) {
  console.message(local::error_message(error, source, json, console.colours_messages()));
  return exit_status_of(error.code());
}

int report(const Usage& usage, bool json, Console& console) {
  if (usage.exit_status == 0) {
    const Status written = console.write(usage.text);
    const Status flushed = console.flush();
    const Status& status = written ? flushed : written;
    return status ? 0 : report(status.error(), {}, json, console);
  }
  if (json) {
    console.message(ops::json_line(
        Value(Value::Object{{"code", "kind", "message", "details", "span"},
                            {"usage", "invalid", usage.message, Value::Object{}, Value()}})));
  } else {
    console.message(usage.text);
  }
  return usage.exit_status;
}

int run(const Arguments& arguments, Console& console) {
  Context context(arguments, console);
  const Result<int> done = engine::guarded([&] { return context.run(); });
  if (done) {
    for (const Warning& warning : engine::take_storage_warnings()) context.note(warning);
  }
  const Status flushed = console.flush();
  if (!done) {
    console.message(local::failure_message(context, done.error(), console.colours_messages()));
    return exit_status_of(done.error().code());
  }
  if (!flushed) {  // (K3)
    return report(context.output_failure(flushed.error()), {}, ops::wants_json(arguments), console);
  }
  return *done;
}

int main_with(const std::vector<std::string>& arguments, const Surroundings& surroundings,
              Console& console) {
  const auto parsed = parse_arguments(all_commands(), arguments, surroundings);
  if (const auto* valid = std::get_if<Arguments>(&parsed)) return run(*valid, console);
  return report(std::get<Usage>(parsed), std::ranges::count(arguments, ops::kJson.spelled()) > 0,
                console);
}

}  // namespace braid::cli
