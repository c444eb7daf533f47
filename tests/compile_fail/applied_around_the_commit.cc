// SPDX-License-Identifier: Apache-2.0
// Whoever has a root may read the state behind it, and not write to it (G1).
// expect: discards qualifiers|not marked const
#include "storage/manifest/root.h"

void run(const braid::manifest::Root& root) {
#ifdef BRAID_MISTAKE
  static_cast<void>(root.state->apply({}, root.state->applied()).ok());
#else
  static_cast<void>(root.state->applied());
#endif
}
