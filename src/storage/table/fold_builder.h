// SPDX-License-Identifier: Apache-2.0
// Folding and compaction of one table on one branch: what an image shows of it, put into fragments
// (T15). Old fragments stay where they are and get deletion vectors; delta rows, and the rows of
// fragments that are not worth keeping, are written into new ones. Only files are written: whoever
// calls publishes the fold by a record, or discards the files.
//
// Cost: one pass over the delta rows, the fragments pinned since the last fold and those that are
// written again; of others, a look-up for each row that may be replaced. A fragment whose range has
// no such row is not opened.
//
// Threads: one.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "storage/table/image.h"
#include "storage/table/layers.h"

namespace braid::table {

/// One fragment being written, ascending by id.
class FragmentTarget {
 public:
  virtual ~FragmentTarget() = default;
  virtual Status append(const FragmentRow& row) = 0;
  /// FragmentWriter::is_full()
  virtual bool is_full() const { return false; }
  /// Once, last. The file is durable under its name.
  virtual Result<Pin> finish() = 0;
};

/// Where the files of a fold go; errors are those of the file system.
class FoldSink {
 public:
  virtual ~FoldSink() = default;
  virtual Result<std::unique_ptr<FragmentTarget>> begin_fragment(
      const std::shared_ptr<const schema::RecordType>& type, bool is_edge,
      const FragmentOptions& options) = 0;
  virtual Result<DeletesPin> put_deletes(const DeletionVector& deletes) = 0;
  /// Asked every few thousand rows, whether they are written or only looked at: an error ends the
  /// fold.
  virtual Status go_on() { return Unit{}; }
  /// The same for a large fold, each time that it has written as much as fits into memory.
  virtual Status go_on_compacting() { return Unit{}; }
};

struct FoldOptions {
  /// A new fragment ends here, if it is no full piece before (piece_writer.h).
  std::uint64_t fragment_rows_max = std::uint64_t{1} << 22;
  /// A fragment is written again if fewer of its rows count than this share, in percent.
  std::uint32_t live_percent_min = 70;
  /// Small fragments are written again together, as soon as there are more of them than so many.
  std::size_t small_fragments_max = 8;
  std::uint64_t small_rows = std::uint64_t{1} << 16;
  /// Writes everything again, into full pieces whose ranges are disjoint.
  bool compact_all = false;
  /// Fragments to write again in any case, by object name.
  std::vector<std::string> rewritten = {};
};

/// The fold of `table` on the image's branch as of its position; nullopt if there is nothing to be
/// gained. Errors: those of the image and the sink; what was written then is garbage.
Result<std::optional<Fold>> build_fold(const Image& image, TableId table,
                                       const FoldOptions& options, FoldSink& sink);

}  // namespace braid::table
