// SPDX-License-Identifier: Apache-2.0
// The schema change that a load commits with its rows (LoadOptions::schema). The layer `merge`
// implements it.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <cstdint>
#include <memory>

#include "braid/graph_types.h"
#include "txn/load/load_pieces.h"
#include "txn/write/writer.h"

namespace braid::write {

class LoadSchema {
 public:
  LoadSchema() = default;
  LoadSchema(const LoadSchema&) = delete;
  LoadSchema& operator=(const LoadSchema&) = delete;
  virtual ~LoadSchema() = default;

  virtual const std::shared_ptr<const schema::Catalog>& catalog() const = 0;
  /// Whether no commit up to `root` has taken one of the ids that catalog() adds.
  virtual bool has_free_ids(const manifest::Root& root) const = 0;

  /// The rows of the branch as they are under catalog(). The first image and the latest one stay
  /// readable, and the functions below refer to the latest.
  /// Errors: `read_set_changed` if the branch has another schema by now; `constraint_violation`.
  virtual Result<table::Image> image(const std::shared_ptr<const manifest::Root>& root,
                                     const manifest::Branch& branch) = 0;
  /// Whether stored rows must be written again. The load then needs add_rows().
  virtual bool writes_rows() const = 0;
  /// Adds files with those rows, except the ones that the load has written itself.
  virtual Status add_rows(const Ulid& operation, StagedPieces& staged) = 0;
  /// Adds what the schema change has read, and leaves nothing that only catalog() can validate.
  virtual void add_reads(table::Footprint& footprint) const = 0;
};

/// Authorises and checks LoadOptions::schema. Null if the load keeps the branch's schema.
using OpenLoadSchema = Result<std::unique_ptr<LoadSchema>> (*)(
    const Writer& writer, const LoadOptions& options,
    const std::shared_ptr<const manifest::Root>& root, const manifest::Branch& branch);

/// The retryable error of a load whose schema was computed before a concurrent schema change.
inline Error overtaken_load_schema() {
  return Error(ErrorCode::read_set_changed,
               "another commit changed the schema while the load was preparing its own change")
      .with("member", commit::kSchemaMember)
      .with("remedy", "run the load again; nothing was loaded");
}

}  // namespace braid::write
