// SPDX-License-Identifier: Apache-2.0
// Appends marks of earlier commits to the log, many in each record.
// Layer: write.
// Threads: one.
#pragma once

#include <vector>

#include "storage/table/marks.h"
#include "txn/commit/sequencer.h"
#include "txn/history/store.h"

namespace braid::write {

class MarkWriter {
 public:
  /// Both outlive it.
  MarkWriter(const history::Store& store, commit::Sequencer& sequencer)
      : store_(store), sequencer_(sequencer) {}

  /// Requires: they have their places, and no later call adds to their state entries.
  Status add(const std::vector<table::Mark>& marks);
  Status flush(bool makes_room = false);

 private:
  const history::Store& store_;
  commit::Sequencer& sequencer_;
  std::vector<table::Mark> waiting_;
};

}  // namespace braid::write
