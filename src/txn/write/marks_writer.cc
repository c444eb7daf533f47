// SPDX-License-Identifier: Apache-2.0
#include "txn/write/marks_writer.h"

#include <utility>

#include "base/env/cap.h"
#include "txn/commit/marks_record.h"

namespace braid::write {

Status MarkWriter::add(const std::vector<table::Mark>& marks) {
  constexpr env::Cap kMarksPerRecord{8'192, 2, env::Beyond::kSpills};
  for (const table::Mark& mark : marks) {
    const bool is_same_entry = !waiting_.empty() && waiting_.back().row == mark.row;
    if (waiting_.size() >= kMarksPerRecord() && !is_same_entry) BRAID_TRY(flush());
    waiting_.push_back(mark);
  }
  return Unit{};
}

Status MarkWriter::flush(bool makes_room) {
  if (waiting_.empty()) return Unit{};
  log::RecordDraft draft =
      commit::make_marks_record(std::exchange(waiting_, {}), store_.env.random);
  draft.makes_room = makes_room;
  BRAID_TRY(sequencer_.record_note(draft));
  return Unit{};
}

}  // namespace braid::write
