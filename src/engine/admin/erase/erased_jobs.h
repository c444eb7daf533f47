// SPDX-License-Identifier: Apache-2.0
// Finds the keys and values of erased rows in jobs, and replaces the texts that hold them
// (docs/user/administration/erasure.md#jobs).
// Threads: one, while nothing is committed.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/admin/erase/erased_entity.h"
#include "txn/commit/transaction.h"
#include "txn/domain/job/job_record.h"

namespace braid::engine {

class ErasedJobs {
 public:
  /// Searches every retained state of every job, deleted ones included. Requires: as find_entity().
  static Result<ErasedJobs> find(const history::Store& store, const manifest::Root& root,
                                 const ErasedEntity& entity, std::span<const NamedRow> names);

  /// The jobs that hold something to erase.
  const std::set<job::JobId>& ids() const { return ids_; }
  /// Whether one of them holds this row's id.
  bool mention(const TableRow& row) const { return mentioned_.contains(row); }

  /// For a section of the job domain.
  Status redact(commit::DomainSection& section) const;
  /// Replaces the current entries of the jobs, and removes their earlier versions. A job whose
  /// definition changes is cancelled, unless it has ended.
  Status append_writes(const state::State& state, std::vector<state::StateWrite>& writes) const;

 private:
  class Redactor;

  struct Table {
    /// Every name that it has had.
    std::set<std::string> names;
    bool is_edge = false;
    bool is_schemaless = false;
  };

  void add_text(TableId table, const std::string& text);
  /// Adds the values of the erased rows that some job holds and no remaining row has.
  Status add_values(const history::Store& store, const manifest::Root& root,
                    const ErasedEntity& entity, const std::vector<domain::JobRecord>& jobs);
  void search(const std::vector<domain::JobRecord>& jobs);

  std::map<TableId, Table> tables_;
  /// The named nodes, which can be the source of an algorithm.
  IdsByTable sources_;
  /// What to search for, with the tables that it comes from.
  std::map<std::string, std::set<TableId>, std::less<>> texts_;
  std::set<std::size_t> text_sizes_;
  std::set<job::JobId> ids_;
  std::set<TableRow> mentioned_;
};

}  // namespace braid::engine
