// SPDX-License-Identifier: Apache-2.0
// Removes an entity from log records and from the entries of the state store.
// Threads: one.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "engine/admin/erase/erased_comments.h"
#include "engine/admin/erase/erased_jobs.h"
#include "engine/admin/erase/erased_marks.h"
#include "engine/admin/erase/erased_series.h"
#include "engine/admin/erase/file_replacements.h"

namespace braid::engine {

/// The referenced objects outlive it.
struct Redaction {
  const manifest::Root& root;
  const ErasedEntity& entity;
  const FileReplacements& files;
  const ErasedJobs& jobs;
  const ErasedComments& comments;
  const ErasedSeries& series;
  const ErasedMarks& marks;

  /// Replaces section bodies and keeps their digests. Returns whether any has changed.
  Result<bool> rewrite(log::Record& record) const;
  /// Whether an entry of the state store or of its image must be removed.
  Result<bool> removes(std::string_view key, std::string_view value) const;
  /// Appends those removals for the root's state store.
  Status append_removals(std::vector<state::StateWrite>& writes) const;
};

}  // namespace braid::engine
