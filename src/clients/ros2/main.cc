// SPDX-License-Identifier: Apache-2.0
#include <exception>
#include <string>

#include <CLI/CLI.hpp>

#include "base/env/terminal.h"
#include "clients/ros2/bridge.h"

namespace braid::ros2 {
namespace {

void declare_options(CLI::App& app, BridgeOptions& options) {
  SubscriptionOptions& source = options.subscription;
  RequestOptions& request = options.request;
  app.add_option("URL", options.graph_url, "The graph: http[s]://HOST[:PORT]/graphs/NAME")
      ->required();
  app.add_option("--topic", source.topic, "The topic, such as /chatter")->required();
  app.add_option("--query", request.query, "The stored query to run")->required();
  app.add_option("--type", source.type, "The message type")->capture_default_str();
  app.add_option("--branch", request.branch, "The branch")->capture_default_str();
  auto* const json = app.add_flag("--json-params", request.has_json_parameters,
                                  "Each message is a JSON object of parameters");
  app.add_option("--param", request.parameter, "The parameter that receives the message")
      ->capture_default_str()
      ->excludes(json);
  auto* const field =
      app.add_option("--key-field", request.key_field, "The JSON field that identifies a message")
          ->needs(json);
  app.add_flag("--key-content", request.is_keyed_by_content,
               "Treat messages with equal content as one")
      ->excludes(field);
  app.add_flag("--stop-on-refusal", options.stops_on_refusal, "Exit if a message is refused");
  app.add_option("--domain-id", source.domain_id, "The DDS domain")
      ->envname("ROS_DOMAIN_ID")
      ->check(CLI::Range(0, 232));
  app.add_flag("--best-effort", source.is_best_effort,
               "Also match best-effort publishers; messages may be lost");
  app.add_flag("--transient-local", source.is_transient_local,
               "Also receive the messages that publishers have retained");
  app.add_option("--queue", source.queue_size, "The number of messages that may wait")
      ->capture_default_str()
      ->check(CLI::Range(1, 10'000'000));
}

int fail(const std::string& message) {
  static_cast<void>(
      env::write_standard(env::StandardStream::error, "braid-ros2: " + message + "\n").ok());
  return 1;
}

int run(int argc, char** argv) {
  env::claim_closed_streams();
  env::ignore_output_signals();
  BridgeOptions options;
  CLI::App app("Send the messages of a ROS 2 topic to a stored query of a Braid server",
               "braid-ros2");
  declare_options(app, options);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    return app.exit(error) == 0 ? 0 : 2;
  }
  const Status status = run_bridge(options);
  return status ? 0 : fail(to_string(status.error()));
}

}  // namespace
}  // namespace braid::ros2

int main(int argc, char** argv) {
  try {
    return braid::ros2::run(argc, argv);
  } catch (const std::exception& error) {
    return braid::ros2::fail(error.what());
  }
}
