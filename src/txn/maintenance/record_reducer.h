// SPDX-License-Identifier: Apache-2.0
// Decides which data of a log record has expired, and removes it (docs/formats/archive.md).
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "braid/graph_types.h"
#include "txn/commit/replay.h"
#include "txn/maintenance/kept_versions.h"
#include "txn/maintenance/truncation.h"
#include "txn/write/writer.h"

namespace braid::maintenance {

/// What must stay. The default keeps everything.
struct Retention {
  /// Later records stay whole.
  Position up_to;
  /// What one root reads.
  struct View {
    std::shared_ptr<const table::Layers> layers;
    table::Readers readers;
    ExpiredVersions expired = {};

    bool reads(BranchIncarnation branch, Position position) const;
    /// table::find_gap() in all tables of the branch.
    const table::Gap* gap_of(BranchIncarnation branch, Position written) const;
  };
  std::vector<View> views;
  /// The fragments that any view names.
  std::set<std::string> objects;
  /// The records that confirm unfinished bulk writes.
  std::set<Position> confirmed;
  /// A domain's effects expire up to this position and this outbox sequence.
  std::map<std::string, commit::DomainHead> domains;
  /// No later effect expires.
  Position effects_up_to{UINT64_MAX};
  /// A receipt's results expire up to this position, if its key has expired by `now_ms`.
  Position receipts_up_to;
  std::int64_t now_ms = 0;

  /// Keeps what a reader of these heads needs.
  void keep(const commit::Heads& heads, Position position);
  /// Sets `domains` and the times.
  Status expire_domains(const write::Writer& writer, const manifest::Root& root,
                        const CleanupOptions& options);
};

class RecordReducer {
 public:
  /// Requires: `root` is not older than `retention.up_to`.
  RecordReducer(const history::Store& store, manifest::Root root, Retention retention)
      : store_(store), root_(std::move(root)), retention_(std::move(retention)) {}

  Result<Reduction> reduce(log::Record& record) const;
  /// Whether nothing has happened of what the commit's record awaits (Reduction::awaits).
  bool is_unexpired(BranchIncarnation branch, Position position, std::uint8_t awaits) const;
  /// Whether the record has or had expired data, or lets other data expire.
  Result<bool> needs_purge(log::Record record) const;

 private:
  bool needs_rows(const manifest::CommitMeta& meta, Position position) const;
  void hold_rows(const manifest::CommitMeta& meta, Position position, Reduction& out) const;
  Status reduce_marks(log::Record& record, manifest::CommitMeta meta, Reduction& out) const;
  Status reduce_rows(log::Record& record, const manifest::CommitMeta& meta, Reduction& out) const;
  Status reduce_pins(Position position, log::Section& section, Reduction& out) const;
  Status reduce_effects(const log::Record& record, log::Section& section, Reduction& out) const;
  Status reduce_receipt(Position position, log::Section& section, Reduction& out) const;
  bool keeps_versions_around(BranchIncarnation branch, Position position) const;
  Status reduce_returned(const log::Record& record, log::Section& section, Reduction& out) const;

  const history::Store& store_;
  const manifest::Root root_;
  const Retention retention_;
};

}  // namespace braid::maintenance
