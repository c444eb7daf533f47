// SPDX-License-Identifier: Apache-2.0
// Deals with the Blob property values whose chunks are lost. A value that a log record still holds
// is stored again. The data files that name any other are written again with that value empty.
// Threads: one.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "storage/table/blob_manifest.h"
#include "txn/history/store.h"

namespace braid::engine::transfer {

class LostValues {
 public:
  /// `store.fragments` reads the graph's files below `path`, and must not write to them. The
  /// arguments outlive this object.
  LostValues(const history::Store& store, const std::string& path,
             std::shared_ptr<const manifest::Root> root)
      : store_(store), path_(path), root_(std::move(root)) {}

  /// Returns whether any chunk is lost. `corrupt` if a data file itself is damaged.
  Result<bool> find();
  /// Writes the chunks and data files. From then on, `store.fragments` reads lost values as empty.
  Status replace_files();

  bool has_empty_values() const { return !pins_.empty(); }
  /// One text for each row and value.
  const std::set<std::string>& losses() const { return losses_; }
  /// These make a record or an entry of the state store name the new files.
  Status rewrite(log::Record& record) const;
  Status rewrite(state::StateWrite& entry) const;
  /// The part of main's content hash that its remaining rows do not account for.
  Result<base::Hash128> missing_hash() const;

 private:
  struct AffectedFile {
    table::PinnedFragment pinned;
    BranchIncarnation branch;
    std::set<base::Digest> values;
  };

  Status recover_from(std::string_view changes);
  Result<table::Pin> copy_rows(const AffectedFile& file, table::FoldSink& sink);
  table::Pin replaced(const table::Pin& pin) const;

  const history::Store& store_;
  const std::string& path_;
  const std::shared_ptr<const manifest::Root> root_;
  /// The size of each lost value.
  std::map<base::Digest, std::uint64_t> lost_;
  /// By the name of the original file.
  std::map<std::string, AffectedFile> files_;
  std::map<std::string, table::Pin> pins_;
  std::set<TableId> tables_;
  /// The lost values of the row that is being read.
  std::set<base::Digest> met_;
  std::set<std::string> losses_;
};

}  // namespace braid::engine::transfer
