// SPDX-License-Identifier: Apache-2.0
// ROS 2's discovery variables, one a line; the rest of the input is CYCLONEDDS_URI.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/env/memory_file_system.h"
#include "base/util/assert.h"
#include "support/sim_time.h"
// NOLINTNEXTLINE(bugprone-suspicious-include): its library exists only with Cyclone DDS
#include "clients/ros2/discovery.cc"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace env = braid::env;
  namespace ros2 = braid::ros2;
  std::string_view text(reinterpret_cast<const char*>(data), size);
  ros2::DiscoveryVariables variables;
  variables.localhost_only = ros2::take_until(text, "\n");
  variables.range = ros2::take_until(text, "\n");
  variables.static_peers = ros2::take_until(text, "\n");
  variables.cyclonedds_uri = text;
  env::MemoryFileSystem files;
  env::ManualClock clock;
  env::SeededRandom random(1);
  env::ManualWorkers workers(clock);
  env::Env machine{files, clock, random, workers};
  const auto configuration = ros2::dds_configuration(variables, machine);
  if (configuration && variables.localhost_only == "1")
    BRAID_ASSERT(configuration->text.ends_with("</Peers></Discovery></Domain></CycloneDDS>"));
  return 0;
}
