// SPDX-License-Identifier: Apache-2.0
// Nobody has a graph's sequencer but by a method of the table (G13).

// expect: private
#include "engine/graph_core.h"

braid::Result<braid::engine::Gateway> run(braid::engine::GraphCore& core,
                                          braid::commit::Sequencer& sequencer) {
#ifdef BRAID_MISTAKE
  return braid::engine::Gateway(braid::engine::Method::load, core, sequencer);
#else
  static_cast<void>(sequencer);
  return core.enter(braid::engine::Method::load, {});
#endif
}
