// SPDX-License-Identifier: Apache-2.0
// The rows of one branch as of one position: key to row without a scan, unique values to their
// holder, nodes to their edges. What no commit has written since the fork is read through
// the branch's lineage.
//
// Invariants
//   T4  An image never changes: it shows what was committed up to its position, and nothing newer,
//       whatever is committed or applied meanwhile (state S3).
//   T11 Of a row's delta rows and its rows in fragments, along the lineage and up to each step's
//       position, the one with the newest stamp counts; if that removes the row, there is none. A
//       fold stands for all that is older on its branch and beyond: delta rows up to it are not
//       looked at, and may be gone.
//   T12 edges(t, n, d) is exactly the visible rows of t whose source (kOut) or destination (kIn) is
//       n. It rests on this: what removes an edge, or gives it other ends in a merge, says
//       where they were.
// Errors: `corrupt` when the state points at something that the log does not hold, or a pin at
// something that the objects do not hold.
// Threads: immutable; any thread may read.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <variant>
#include <vector>

#include "base/env/read_together.h"
#include "base/util/visit.h"
#include "braid/result.h"
#include "storage/schema/schema.h"
#include "storage/state/state_view.h"
#include "storage/table/change_set.h"
#include "storage/table/layers.h"
#include "storage/table/schema_version.h"

namespace braid::table {

/// Finds the encoded change set of a commit's record.
class ChangeSource {
 public:
  virtual ~ChangeSource() = default;
  virtual Result<std::shared_ptr<const std::string>> changes_at(Position position) const = 0;
  /// The same for any record; null if it has no change set.
  virtual Result<std::shared_ptr<const std::string>> find_changes(Position position) const {
    return changes_at(position);
  }
  /// Records up to this position are never discarded, so data derived from them may be cached.
  virtual Position durable_up_to() const { return {}; }
};

/// The uncommitted rows of a transaction are on an incarnation from here on, which no branch has.
inline constexpr std::uint64_t kPrivateFork = std::uint64_t{1} << 63U;

/// One branch and how far up its own history counts; the branch it was forked from comes next.
struct LineageStep {
  BranchIncarnation branch;
  Position up_to;
};

struct StoredRow {
  /// The position that wrote it.
  Position stamp;
  RowImage row;
};

/// A row of a fragment.
struct FragmentPointer {
  std::shared_ptr<const Fragment> fragment;
  FragmentPlace place;
};

/// Where a row is.
struct RowPointer {
  Position stamp;
  /// In the change set of the stamp's record, or in a fragment.
  std::variant<RowPlace, FragmentPointer> place;
};

/// An edge of a node.
struct AdjacentEdge {
  /// Until the next one comes.
  std::string_view id;
  /// For Image::read().
  RowPointer pointer;
  /// The node at its other end, until the next one comes; empty if only the row says that.
  std::string_view other;
};

/// The fragments of an image.
struct Pinned {
  std::shared_ptr<const Layers> layers = Layers::none();
  /// Outlives the image; may be nullptr if there are no layers.
  const FragmentSource* source = nullptr;
};

class RowFilter;
class VisibilityReads;

class Image {
 public:
  Position erased_at() const { return pinned_.layers->erased_at(); }

  /// `lineage`: newest first, at least one step. `source` must outlive the image.
  Image(state::StateView view, std::vector<LineageStep> lineage,
        std::shared_ptr<const schema::Schema> schema, const ChangeSource& source,
        Pinned pinned = {})
      : view_(std::move(view)),
        lineage_(std::move(lineage)),
        schema_(std::move(schema)),
        source_(&source),
        pinned_(std::move(pinned)) {}
  /// For a branch whose schema may have changed.
  Image(state::StateView view, std::vector<LineageStep> lineage,
        const std::shared_ptr<const SchemaVersion>& version, const ChangeSource& source,
        Pinned pinned)
      : Image(std::move(view), std::move(lineage), version->schema(), source, std::move(pinned)) {
    if (version->previous != nullptr) version_ = version;
  }

  const schema::Schema& schema() const { return *schema_; }
  BranchIncarnation branch() const { return lineage_.front().branch; }
  /// Newest first.
  std::span<const LineageStep> lineage() const { return lineage_; }
  /// whole() without its first `steps` steps: the rows at a fork, read under this schema.
  Image ancestor(std::size_t steps) const;
  /// The whole image with other data files. Only its fragments may be read.
  Image with_layers(std::shared_ptr<const Layers> layers) const {
    Image image = whole();
    image.pinned_.layers = std::move(layers);
    return image;
  }
  /// The same rows, for who reads whole tables once: through StateView::uncached().
  Image uncached() const {
    Image image = *this;
    image.view_ = view_.uncached();
    if (whole_ != nullptr) image.whole_ = std::make_shared<const Image>(whole_->uncached());
    return image;
  }

  /// Whether a write must note all properties that it assigns (row_marker.h), and not only those
  /// whose values stay.
  bool notes_assignments(const schema::RecordType& type) const {
    return has_branches_ || type.has_merge_rule;
  }
  bool has_branches() const { return has_branches_; }
  void set_has_branches(bool has_branches) { has_branches_ = has_branches; }

  /// Row-level security: an image whose find(), row(), unique_holder(), edges(), degree() and
  /// scan() omit the rows that the filter rejects, and their edges. A null filter hides nothing.
  /// `reads` records the rows that were tested.
  Image restricted(std::shared_ptr<const RowFilter> row_filter,
                   std::shared_ptr<VisibilityReads> reads = nullptr) const;
  bool is_restricted() const { return filter_ != nullptr; }
  const std::shared_ptr<const RowFilter>& filter() const { return filter_; }
  VisibilityReads* visibility_reads() const { return visibility_reads_.get(); }
  /// This image including its hidden rows, for constraints and cascades.
  const Image& whole() const { return whole_ == nullptr ? *this : *whole_; }
  /// Whether a rule applies to the table or, for edges, to one of the endpoint tables.
  bool may_hide(TableId table) const;
  /// For a row of whole().
  Result<bool> is_visible(TableId table, std::string_view id, const RowPointer& pointer) const;
  Result<bool> is_visible(TableId table, const RowImage& stored) const;
  /// Whether the row exists in whole() but not here.
  Result<bool> hides(TableId table, std::string_view id) const;
  Result<bool> hides_edges_of(TableId nodes, std::string_view id) const;

  /// Where the row is, without reading it; nullopt if there is none.
  Result<std::optional<RowPointer>> find(TableId table, std::string_view id) const;
  Result<std::optional<StoredRow>> row(TableId table, std::string_view id,
                                       Reading reading = Reading::kValues) const;
  /// True if the table never had a row here: neither delta rows nor fragments. One seek a step.
  Result<bool> never_written(TableId table) const;
  /// The row that a pointer of find() means.
  Result<StoredRow> read(TableId table, const RowPointer& pointer,
                         Reading reading = Reading::kValues) const;
  /// Finds the large values that a row of a record refers to. Requires: the image shows that
  /// version of the row, or the one that it replaces.
  Status resolve(TableId table, RowImage& row, Reading reading = Reading::kValues) const;
  /// Id of the row whose unique tuple this is.
  Result<std::optional<std::string>> unique_holder(TableId table, std::uint32_t constraint,
                                                   std::string_view tuple) const;
  /// Every edge of the table that leaves the node (kOut) or reaches it (kIn), by id; an error of
  /// `visit` ends it and is passed on. Looks at versions of this node's edges only, and holds them
  /// in memory without their properties.
  Status edges(TableId edge_table, std::string_view node, state::Direction direction,
               const std::function<Status(const AdjacentEdge&)>& visit) const;
  /// How many edges() there are.
  Result<std::uint64_t> degree(TableId edge_table, std::string_view node,
                               state::Direction direction) const;
  /// About how many entries edges() would look at, including hidden and replaced ones. It stops
  /// counting at `limit`.
  Result<std::uint64_t> estimate_degree(TableId edge_table, std::string_view node,
                                        state::Direction direction, std::uint64_t limit) const;
  /// Edges of the table that leave the node.
  Result<std::uint64_t> out_degree(TableId edge_table, std::string_view src) const;
  /// Every row of the table, by id; an error ends the scan and is passed on. Holds the places of
  /// the table's delta rows in memory, and one row of each fragment. Seeks past the ids below
  /// `first_id`.
  Status scan(TableId table, const std::function<Status(const StoredRow&)>& visit,
              std::string_view first_id = {}) const;
  /// As scan(), for a visitor that may stop. Returns whether it did.
  Result<bool> scan_until(TableId table,
                          const std::function<Result<base::Visit>(const StoredRow&)>& visit,
                          std::string_view first_id = {}) const;

  // For NumberedRows and what is built on it, which lay all rows of a table together themselves.
  /// Every fragment that may have rows of the table that count, no younger one of them missing.
  Result<std::vector<PinnedFragment>> fragments(TableId table) const;
  /// The newest delta row of each id that has one, by id; nullptr: it removes the row. One of a
  /// fragment may be newer still.
  Status delta_rows(TableId table, const std::function<Status(std::string_view id, Position stamp,
                                                              const RowPlace* place)>& visit) const;
  Result<std::shared_ptr<const Fragment>> open(const PinnedFragment& pinned) const;
  /// Opens them and their deletion vectors together, for a reader that may scan them in this order.
  Result<std::vector<std::shared_ptr<const Fragment>>> open_all(
      std::span<const PinnedFragment> fragments) const;
  /// nullptr: all of its rows count.
  Result<std::shared_ptr<const DeletionVector>> deletes_of(const PinnedFragment& pinned) const;
  /// Of a fragment of edges.
  Result<std::shared_ptr<const FragmentEdges>> adjacency_of(const PinnedFragment& pinned) const;

  // For secondary indexes, which keep their own entries for unflushed rows.
  const state::StateView& view() const { return view_; }
  const FragmentSource* fragment_source() const { return pinned_.source; }
  const ChangeSource& changes() const { return *source_; }
  /// Null if the schema has never changed.
  const SchemaVersion* schema_version() const { return version_.get(); }
  /// `visit(step, ordinal of the step, its layers)` of each step that counts: none beyond a fold.
  template <class Visit>
  Status for_each_step(TableId table, const Visit& visit) const;

 private:
  friend class FoldBuilder;
  class ValueFinder;
  /// The row of a record, with its references as they are stored.
  Result<RowImage> row_in_record(TableId table, Position stamp, RowPlace place) const;
  Result<bool> has_visible_endpoints(const schema::EdgeType& type, std::string_view src,
                                     std::string_view dst) const;
  /// The newest entry of the prefixes that `prefix_on` makes, along the lineage.
  Result<std::optional<state::VersionedEntry>> newest(
      const std::function<std::string(BranchIncarnation)>& prefix_on) const;

  /// A read for each fragment of the table, or for each that may have the id.
  env::ReadAhead::Reads reads_in(TableId table,
                                 const std::function<Status(const PinnedFragment&)>& read,
                                 std::optional<std::string_view> id = std::nullopt) const;

  /// What the delta rows or the fragments say last of a row.
  struct Version {
    Position stamp;
    /// nullopt: removed.
    std::optional<std::variant<RowPlace, FragmentPointer>> place;
  };
  using DeltaVersions = std::map<std::string, Version, std::less<>>;

  /// The newest delta row of the step after `after`.
  Result<std::optional<Version>> newest_delta(TableId table, const LineageStep& step,
                                              std::string_view id, Position after) const;
  /// The newest row of these fragments with a stamp after `after`.
  Result<std::optional<Version>> newest_pinned(std::span<const PinnedFragment> fragments,
                                               std::string_view id, Position after) const;
  /// The row in this fragment.
  Result<std::optional<Version>> find_in(const PinnedFragment& pinned, std::string_view id) const;
  Result<DeltaVersions> delta_versions(TableId table, std::string_view first_id = {}) const;

  class NodeEdges;
  Status collect_delta_edges(TableId table, const LineageStep& step, Position after,
                             NodeEdges& edges) const;
  Status collect_pinned_edges(const PinnedFragment& pinned, NodeEdges& edges) const;
  Result<NodeEdges> node_edges(TableId table, std::string_view node,
                               state::Direction direction) const;

  state::StateView view_;
  std::vector<LineageStep> lineage_;
  std::shared_ptr<const schema::Schema> schema_;
  /// Null if all rows were written under `schema_`.
  std::shared_ptr<const SchemaVersion> version_;
  const ChangeSource* source_;
  Pinned pinned_;
  bool has_branches_ = false;
  // Null unless the image is restricted.
  std::shared_ptr<const RowFilter> filter_;
  std::shared_ptr<const Image> whole_;
  std::shared_ptr<VisibilityReads> visibility_reads_;
};

template <class Visit>
Status Image::for_each_step(TableId table, const Visit& visit) const {
  for (std::size_t i = 0; i < lineage_.size(); ++i) {
    BRAID_ASSIGN(const LayersAt layers,
                 pinned_.layers->at(table, lineage_[i].branch, lineage_[i].up_to));
    BRAID_TRY(visit(lineage_[i], i, layers));
    if (layers.fold != nullptr) break;  // T15: it has what the branch was forked from, too
  }
  return Unit{};
}

}  // namespace braid::table
