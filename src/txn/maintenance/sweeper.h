// SPDX-License-Identifier: Apache-2.0
// Deletes the data files and blob chunks that no root of this process, and no reader of another
// process, can reach (docs/decisions/0020), after it has checked the files that replace them.
// Threads: one sweep at a time.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph_types.h"
#include "storage/fragments/fragment_store.h"
#include "storage/manifest/root.h"
#include "txn/maintenance/stored_files.h"

namespace braid::maintenance {

using Roots = std::vector<std::shared_ptr<const manifest::Root>>;

/// Objects that wait for readers, each with a position from which on no root names it.
using PendingDeletes = std::map<std::string, Position>;
std::string encode_pending_deletes(const PendingDeletes& pending);
/// Empty if the bytes are damaged, which only delays the deletes.
PendingDeletes decode_pending_deletes(std::string_view bytes);

class Sweeper {
 public:
  /// The held roots, the present one last. Any reader that starts afterwards must see that one.
  using Readable = std::function<Result<Roots>()>;
  using OldestReader = std::function<Result<std::optional<Position>>()>;

  /// While it exists, no file is read twice for a check. A file that `before` does not name was
  /// written by this process just now, so its cached copy stands for the one in the back end.
  class Cleanup {
   public:
    Cleanup(Sweeper& sweeper, std::shared_ptr<const table::Layers> before);
    ~Cleanup();
    Cleanup(const Cleanup&) = delete;
    Cleanup& operator=(const Cleanup&) = delete;

   private:
    Sweeper& sweeper_;
  };

  /// `directory` is the graph's; empty for a graph in memory.
  Sweeper(fragments::FragmentStore& store, env::FileSystem& files, const std::string& directory,
          OldestReader oldest_reader);

  Status sweep_fragments(const Readable& readable, CleanupReport& report);
  /// The present root must also show every commit that was decided before `readable` was called.
  Status sweep_chunks(const Readable& readable, CleanupReport& report);

  const std::string& directory() const { return directory_; }
  /// env::ensure_stored(). For a graph in a directory, kIfChanged reads a file once a process, and
  /// kIfSuspect compares its size.
  Status ensure_files(const ExpectedFiles& files, env::Recheck recheck);
  /// The same for fragments of the root, with their deletion vectors and chunks.
  Status ensure_fragments(std::span<const table::PinnedFragment> fragments, env::Recheck recheck);
  /// In shared storage, checks the suspect files of the root. Otherwise does nothing.
  Status ensure_back_end(const manifest::Root& root);
  /// In shared storage, checks the files that replace the rows which the next truncation removes.
  /// An earlier cleanup may have expired these rows without truncating the log.
  Status ensure_flushed(const manifest::Root& root, const log::CommitLog& log);
  /// The fragment has the first and only copy of its rows, so ensure_flushed() skips it.
  void note_original(const table::Pin& pin);

 private:
  struct RunningCleanup {
    std::shared_ptr<const table::Layers> before;
    /// The objects that `before` names; filled on first use.
    std::optional<std::set<std::string_view>> old_objects = {};
    std::set<std::string> originals = {};
    std::set<std::string> checked_paths = {};
  };

  Status ensure_local(const env::ExpectedFile& file, env::Recheck recheck);
  /// Whether the running cleanup has uploaded the fragment or deletion vector.
  bool is_just_uploaded(std::string_view path);
  void remember(std::shared_ptr<const table::Layers> layers);
  /// Checks the files that may have replaced `dead`, which is not empty.
  Status ensure_replacements(const manifest::Root& root,
                             const fragments::FragmentStore::ObjectNames& dead);
  Status spare_for_readers(fragments::FragmentStore::ObjectNames& dead, Position present,
                           CleanupReport& report);

  fragments::FragmentStore& store_;
  env::FileSystem& files_;
  const std::string directory_;
  const std::string pending_path_;
  const OldestReader oldest_reader_;
  std::optional<PendingDeletes> pending_;  // read on first use
  /// The local files that this process has found intact.
  std::set<std::string> intact_;
  /// Earlier file sets, the newest last. They tell what the files to delete had in them.
  std::vector<std::shared_ptr<const table::Layers>> earlier_;
  std::optional<RunningCleanup> cleanup_;
};

}  // namespace braid::maintenance
