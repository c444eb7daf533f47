// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/commands.h"

#include <algorithm>
#include <variant>

#include <fmt/format.h>

#include "clients/cli/context.h"
#include "clients/cli/groups.h"
#include "engine/core/shared_graph.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/load_report.h"

namespace braid::cli {
namespace {

/// Where an error names a method of the library, names the corresponding command.
Error with_command_hint(const Error& error) {
  const std::string* const method = error.detail("method");
  if (method == nullptr) return error;
  return error.with("remedy", fmt::format("use \"braid {} …\"", *method));
}

}  // namespace

int report(const Error& given, const std::optional<ops::Source>& source, bool json,
           Console& console) {
  const int status = exit_status_of(given.code());
  // Whoever read the output has enough of it: `braid log | head` is nothing to talk about.
  if (given.code() == ErrorCode::cancelled && given.detail("stream") != nullptr) return status;
  const Error error = source ? ops::placed_in(*source, given) : given;
  console.message(json ? ops::json_line(ops::error_value(ops::with_hint(error)))
                       : ops::error_text(error, source ? &*source : nullptr,
                                         {.colours = console.colours_messages()}));
  return status;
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
  const Result<int> done = context.run();
  if (done) {
    for (const std::string& warning : engine::take_storage_warnings()) context.note(warning);
  }
  return report_outcome(context, done);
}

int report_outcome(const Context& context, const Result<int>& done) {
  Console& console = context.console();
  const Status flushed = console.flush();
  const bool json = ops::wants_json(context.arguments());
  if (!done && !context.bad_rows().empty()) {
    console.message(ops::failed_load_text(done.error(), context.bad_rows(), json,
                                          {.colours = console.colours_messages()}));
    return exit_status_of(done.error().code());
  }
  if (!done) return report(with_command_hint(done.error()), context.source(), json, console);
  if (!flushed) return report(flushed.error(), {}, json, console);  // (K3)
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
