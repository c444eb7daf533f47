// SPDX-License-Identifier: Apache-2.0
// Nobody has a graph's sequencer but by a method of the table (G13).

// expect: private
#include "engine/core/graph_core.h"

braid::Result<braid::write::Gateway> run(braid::engine::GraphCore& core,
                                         braid::commit::Sequencer& sequencer) {
#ifdef BRAID_MISTAKE
  return braid::write::Gateway(braid::write::Method::load, **core.writer(), sequencer, nullptr);
#else
  static_cast<void>(sequencer);
  return core.enter(braid::write::Method::load, {});
#endif
}
