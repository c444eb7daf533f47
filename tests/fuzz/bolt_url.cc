// SPDX-License-Identifier: Apache-2.0
// The printable form of a Bolt URL names the same server, and has no credentials.
#include <cstddef>
#include <cstdint>
#include <cstdlib>

#include "clients/cli/bolt/url.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  auto url = braid::cli::BoltUrl::parse({reinterpret_cast<const char*>(data), size});
  if (!url) return 0;
  url->database.clear();  // it is printed without percent-encoding
  const auto shown = braid::cli::BoltUrl::parse(url->printable());
  if (!shown || shown->user || shown->password || shown->host_and_port != url->host_and_port)
    std::abort();
  return 0;
}
