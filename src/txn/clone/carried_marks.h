// SPDX-License-Identifier: Apache-2.0
// The marks and the sources of a write travel with it. In a stream they name a table by its
// position in the write's schema. Marks that state history name positions of one log, and stay.
// Layer: clone. Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "storage/table/marks.h"
#include "txn/clone/messages.h"
#include "txn/history/branches.h"

namespace braid::clones {

/// Sets `head.marks` and `head.trace` from those of a record.
Status carry_marks(std::vector<table::Mark> marks, const std::optional<std::string>& trace,
                   const schema::Schema& schema, WriteHead& head);

struct ArrivedMarks {
  std::vector<table::Mark> marks = {};
  std::optional<std::string> trace = {};
};
/// `finder` is table::finder_of() for the commit that will have them. Errors: damaged_stream().
Result<ArrivedMarks> arrived_marks(const WriteHead& head, const schema::Schema& schema,
                                   std::uint32_t finder);

/// Returns the marks by which MERGE finds the successor of an absorbed node, for the absorptions
/// that `to` contains and `from` does not. `from` may be null.
Result<std::vector<table::Mark>> successor_marks(const history::Store& store,
                                                 const history::CommitView* from,
                                                 const history::CommitView& to);

}  // namespace braid::clones
