// SPDX-License-Identifier: Apache-2.0
// From the words of a command line to its command, or to the help that it asks for.
#include <algorithm>

#include "cli/commands.h"
#include "cli/text.h"

namespace braid::cli {
namespace {

/// Whether a wrong command line is to be answered in JSON.
bool wants_json(const std::vector<std::string>& arguments) {
  return std::find(arguments.begin(), arguments.end(), "--json") != arguments.end();
}

}  // namespace

int main_with(const std::vector<std::string>& arguments, const Surroundings& surroundings,
              Console& console) {
  const auto parsed = parse_arguments(arguments, surroundings);
  if (const auto* invocation = std::get_if<Invocation>(&parsed)) return run(*invocation, console);
  const auto& usage = std::get<Usage>(parsed);
  if (usage.exit_status == 0) {
    const Status written = console.write(usage.text);
    const Status flushed = console.flush();
    const Status& failed = written ? flushed : written;
    return failed ? 0 : report(failed.error(), {}, wants_json(arguments), console);
  }
  if (wants_json(arguments)) {
    console.message(json_line(
        Value(Value::Object{{"code", "kind", "message", "details", "span"},
                            {"usage", "invalid", usage.message, Value::Object{}, Value()}})));
  } else {
    console.message(usage.text);
  }
  return usage.exit_status;
}

}  // namespace braid::cli
