// SPDX-License-Identifier: Apache-2.0
// The part of a refresh that runs inside its load (docs/refresh.md). The load replaces rows on the
// source branch, which holds only what inputs have said. This class looks at the target for the
// rows that only it has, and finds the stored rows that have left the inputs.
// Layer: load.
// Threads: the caller of the load.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/util/hash.h"
#include "braid/refresh.h"
#include "txn/history/store.h"
#include "txn/load/planned_rows.h"
#include "txn/load/suppliers.h"
#include "txn/load/version_doubts.h"

namespace braid::write {

using RowIds = std::map<TableId, std::vector<std::string>>;

/// What a load would commit.
struct UnstoredLoad {
  table::ChangeSet rows;
  /// Null if the schema and the plan stay as they are.
  std::shared_ptr<const schema::Catalog> catalog;
};

class RefreshLoad {
 public:
  /// A preview warns of its doubts, and a proposal keeps them for its request.
  enum class Use : std::uint8_t { kCommit, kPreview, kProposal };
  struct Settings {
    /// RefreshOptions::source.
    std::string source = {};
    /// RefreshOptions::accept.
    std::string accept = {};
    std::string principal = {};
    Use use = Use::kCommit;
    /// The inputs are those of RefreshOptions::previous.
    bool is_previous = false;
    /// Those were loaded just before, under the names of these inputs.
    bool follows_previous = false;
    /// It decides a cell that two sources have changed in different ways.
    MergeStrategy strategy = MergeStrategy::kFail;
    /// It gets the changed rows before they are stored, if they fit into memory, and returns
    /// whether to store them. It may be null.
    std::function<Result<bool>(const RefreshLoad&, UnstoredLoad)> rehearse = nullptr;
  };

  /// All arguments but `settings` outlive it. It updates `state`.
  RefreshLoad(const history::Store& store, const table::Image& target, SupplyState& state,
              Settings settings);

  // For the load.

  const table::Image& target() const { return target_; }
  const Suppliers& sources() const { return state_.suppliers; }
  const std::string& stated_source() const { return settings_.source; }
  /// Call it once the inputs are read. It refuses an input that may replace a source of another
  /// name with `bad_request` {reason, source}.
  Status choose_sources(const PlannedRows& load);
  /// The id of the target's node that has this key in the columns, or as its id.
  Result<std::optional<std::string>> find_in_target(const PlannedRows& load, const NodeKind& kind,
                                                    const schema::KeyColumns& columns,
                                                    const std::string& key);
  Result<bool> is_in_target(TableId table, std::string_view id) const;
  /// Whether one of the inputs has supplied the stored row, so that a similar row may update it.
  bool is_supplied(const schema::RecordType& type, const table::RowImage& stored) const;
  bool is_from_loads() const { return state_.is_from_loads; }
  /// The source that a file of LoadRows::file_of() belongs to, or 0 for rows of no input.
  std::uint64_t source_of(std::size_t file) const {
    return file < source_of_file_.size() ? source_of_file_[file] : 0;
  }
  /// Makes the loaded row with this id a bad row that repeats a key, and keeps the stored one. The
  /// rows of RefreshOptions::previous are all taken.
  Status set_aside(TableId table, std::string_view id);
  /// Call it once the rows are identified.
  Status leave_out_erased(PlannedRows& load, const table::Image& image) const;
  /// Gives each edge its table. An endpoint may be a node that only the target has.
  Status resolve_endpoints(PlannedRows& load, const table::Image& image) const;
  /// Compares the identified rows with the stored ones, and gives them the values that other
  /// inputs have supplied. It refuses a doubtful version with `precondition_failed` {reason,
  /// accept}.
  Status survey(PlannedRows& load, const table::Image& image);
  /// Does the same for the rows that were skipped since, and for the edges of foreign keys.
  Status judge_losses(PlannedRows& load, const table::Image& image,
                      const table::DerivedEdges& derived);
  /// Adds a node without values for each endpoint that only the target has.
  Status borrow_endpoints(PlannedRows& load, const table::Image& image);
  bool rehearses() const { return settings_.rehearse != nullptr; }
  Result<bool> rehearse(UnstoredLoad rows) const {
    return settings_.rehearse(*this, std::move(rows));
  }
  void set_request(const base::Digest& digest) { request_ = digest; }

  // For the caller, after the load.

  const base::Digest& request() const { return request_; }
  /// The stored rows that no input supplies any longer.
  const RowIds& leaving() const { return leaving_; }
  const RowIds& borrowed() const { return borrowed_; }
  std::vector<std::string> source_names() const;
  /// The doubts that no id has accepted.
  const std::vector<Doubt>& doubts() const { return doubts_; }
  /// Those of a proposal, for its request.
  std::vector<Warning> proposal_warnings() const;
  /// By source.
  const std::map<std::uint64_t, RowCounts>& counts() const { return counts_; }

 private:
  static constexpr std::uint64_t kRowEntryBytes = 96;
  class SourceChoice;
  class SharedCells;
  class Survey;

  std::uint64_t hash_of(std::string_view text) const;
  SupplierIds suppliers_of(const schema::RecordType& type, const table::RowImage& stored) const;
  /// Warns of the rows without a key that each file now shares with another input, because the rows
  /// cannot tell a copy from a coincidence.
  Status report_shared_rows(PlannedRows& load,
                            const std::map<std::size_t, std::uint64_t>& counts) const;
  /// Warns of so many rows that stay because their input is not known.
  Status report_kept_rows(PlannedRows& load, std::uint64_t count) const;
  /// The wanted labels or edge types that the table has, for a table::LabelScan. Nothing if a scan
  /// of all rows is needed, or is quicker than that and `lookups` of single rows.
  Result<std::optional<std::vector<std::string>>> labels_to_scan(
      const table::Image& image, const schema::RecordType& type, std::uint64_t lookups,
      const std::function<bool(const RowKind&)>& is_wanted) const;
  /// Replaces Supplier::kAllColumns of the other inputs, before their rows get further columns.
  /// `labels` and `is_wanted` are those of labels_to_scan().
  Status learn_columns(const PlannedRows& load, const table::Image& image,
                       const schema::RecordType& type,
                       const std::optional<std::vector<std::string>>& labels,
                       const std::function<bool(const RowKind&)>& is_wanted);
  /// Gives the cells that a source has not changed the values that others have set since. It fails
  /// with `key_conflict` if two sources have changed a cell in different ways.
  Status keep_changes_of_others(PlannedRows& load, const table::Image& image);
  /// Gives a number that only changes its type the stored one, where the target has edited it.
  Status keep_equal_numbers(PlannedRows& load, const table::Image& image) const;
  Status judge(PlannedRows& load, const std::vector<Doubt>& doubts);
  /// Adds rows that come from no input.
  Status add_own_rows(PlannedRows& load, load::BlockBuilder rows);
  Status borrow(const schema::NodeType& type, const std::string& id, load::BlockBuilder& nodes);

  const table::Image& target_;
  SupplyState& state_;
  Settings settings_;
  std::uint64_t salt_;
  history::Charge memory_;
  /// By LoadRows::file_of().
  std::vector<std::uint64_t> source_of_file_;
  /// The stored suppliers that the inputs replace.
  std::set<std::uint64_t> known_ids_;
  /// Those of them that end, because the source of an input takes their place.
  std::set<std::uint64_t> absorbed_;
  /// The hashes of the ids that set_aside() was given.
  std::set<std::pair<TableId, std::uint64_t>> set_aside_;
  std::optional<schema::Bindings> target_kinds_;
  std::optional<table::NodeFinder> target_keys_;
  std::optional<std::size_t> own_file_;
  /// A hash of the rows that the inputs had.
  std::uint64_t stored_hash_ = 0;
  std::map<std::uint64_t, RowCounts> counts_;
  RowIds leaving_;
  RowIds borrowed_;
  std::vector<Doubt> doubts_;
  base::Digest request_{};
  index::IndexStore& indexes_;
};

}  // namespace braid::write
