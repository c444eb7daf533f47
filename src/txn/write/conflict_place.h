// SPDX-License-Identifier: Apache-2.0
// Turns the sequencer's name for a conflict, a key or a table's number, into one that users know.
// Threads: pure functions.
#pragma once

#include <string>

#include "storage/table/image.h"

namespace braid::write {

struct ConflictPlace {
  /// Zero if the conflict is not about rows.
  TableId table = {};
  /// Of the footprint; empty if the conflict is with a search or a scan.
  std::string key = {};
};
ConflictPlace conflict_place(const Error& conflict);

/// `read_set_changed` with this as its member, and in its message.
Error with_conflicting(const Error& conflict, const std::string& member);
/// Names only the type, and under row rules not even that. Other errors stay as they are.
Error with_conflicting_type(const Error& error, const table::Image& image);

}  // namespace braid::write
