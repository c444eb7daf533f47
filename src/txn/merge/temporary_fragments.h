// SPDX-License-Identifier: Apache-2.0
// Fragments in unnamed temporary files, in front of those of a graph. They count against the
// space for spill files, and nothing is left of them after a crash.
// Threads: any, but no fragment is read until all are finished.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "base/env/mutex.h"
#include "base/env/spool.h"
#include "storage/table/fold_builder.h"
#include "storage/table/layers.h"

namespace braid::merge {

class TemporaryFragments final : public table::FragmentSource {
 public:
  /// `stored` outlives it, and has no file that is named by `id`.
  TemporaryFragments(const table::FragmentSource& stored, const Ulid& id)
      : stored_(stored), id_(id) {}

  /// The fragment can be read only as this type.
  Result<std::unique_ptr<table::FragmentTarget>> begin(
      std::shared_ptr<const schema::RecordType> type, bool is_edge, table::FragmentOptions options);

  Result<std::shared_ptr<const table::Fragment>> fragment(
      const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type,
      bool is_edge) const override;
  Result<std::shared_ptr<const table::FragmentEdges>> edges(
      const table::Pin& pin, const std::shared_ptr<const schema::RecordType>& type) const override;
  columnar::arrow::Buffer topology_file(const table::Pin& pin,
                                        std::uint64_t identity) const override;
  Status check_whole(const table::Pin& pin) const override;
  const table::BlobSource* blobs() const override { return stored_.blobs(); }
  Result<std::shared_ptr<const table::DeletionVector>> deletes(
      const table::PinnedFragment& pinned) const override {
    return stored_.deletes(pinned);
  }

 private:
  class File;
  struct Finished {
    std::shared_ptr<const table::Fragment> rows;
    /// Null for nodes.
    std::shared_ptr<const table::FragmentEdges> edges;
  };

  const table::FragmentSource& stored_;
  const Ulid id_;
  const std::shared_ptr<env::SpaceCharge> space_ = std::make_shared<env::SpaceCharge>(
      Error(ErrorCode::unavailable, "the merged rows do not fit into the space for temporary files")
          .with("remedy", "try again later, or raise the limit"));
  /// Orders the writers of `finished_`.
  env::Mutex mutex_;
  /// By Pin::object.
  std::map<std::string, Finished> finished_;
};

}  // namespace braid::merge
