// SPDX-License-Identifier: Apache-2.0
#include "fuzz/graph_tables.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  return braid::fuzz::check_graph_file(data, size, braid::InputFormat::kGexf);
}
