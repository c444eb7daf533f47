// SPDX-License-Identifier: Apache-2.0
// The part of a refresh that runs inside its load (docs/refresh.md). The load replaces rows on the
// source branch, which holds only what inputs have said. This class looks at the target for the
// rows that only it has, and finds the stored rows that have left the inputs.
// Layer: write.
// Threads: the caller of the load.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/util/hash.h"
#include "txn/history/store.h"
#include "txn/write/planned_rows.h"
#include "txn/write/suppliers.h"

namespace braid::write {

using RowIds = std::map<TableId, std::vector<std::string>>;

class RefreshLoad {
 public:
  struct Settings {
    /// RefreshOptions::source.
    std::string source = {};
    bool allow_empty = false;
    bool skips_bad_rows = false;
    /// The inputs are those of RefreshOptions::previous.
    bool is_previous = false;
    /// Those were loaded just before, under the names of these inputs.
    bool follows_previous = false;
  };

  /// All arguments but `settings` outlive it. It updates `state`.
  RefreshLoad(const history::Store& store, const table::Image& target, SupplyState& state,
              Settings settings);

  // For the load.

  const table::Image& target() const { return target_; }
  /// Call it once the inputs are read.
  void name_inputs(const PlannedRows& load);
  /// The id of the target's node with this key.
  Result<std::optional<std::string>> find_in_target(const PlannedRows& load, const NodeKind& kind,
                                                    const std::string& key);
  Result<bool> is_in_target(TableId table, std::string_view id) const;
  /// Whether one of the inputs has supplied the stored row, so that a similar row may update it.
  bool is_supplied(const schema::RecordType& type, const table::RowImage& stored) const;
  bool is_from_loads() const { return state_.is_from_loads; }
  /// Compares the identified rows with the stored ones, and gives them the values that other
  /// inputs have supplied. Only the first call has an effect.
  Status survey(PlannedRows& load, const table::Image& image);
  /// Adds a node without values for each endpoint that only the target has.
  Status borrow_endpoints(PlannedRows& load, const table::Image& image);
  void set_request(const base::Digest& digest) { request_ = digest; }

  // For the caller, after the load.

  const base::Digest& request() const { return request_; }
  /// The stored rows that no input supplies any longer.
  const RowIds& leaving() const { return leaving_; }
  const RowIds& borrowed() const { return borrowed_; }

 private:
  static constexpr std::uint64_t kRowEntryBytes = 96;
  class Naming;
  class Survey;
  struct Input {
    std::string path;
    InputName name;
  };

  std::uint64_t hash_of(std::string_view text) const;
  SupplierIds suppliers_of(const schema::RecordType& type, const table::RowImage& stored) const;
  /// Gives the supplier of each input its name, and fills `absorbed_`.
  Status choose_suppliers(PlannedRows& load, const table::Image& image);
  /// Adds rows that come from no input.
  Status add_own_rows(PlannedRows& load, load::BlockBuilder rows);
  Status borrow(const schema::NodeType& type, const std::string& id, load::BlockBuilder& nodes);

  const table::Image& target_;
  SupplyState& state_;
  Settings settings_;
  std::uint64_t salt_;
  history::Charge memory_;
  /// By LoadRows::file_of().
  std::vector<Input> inputs_;
  /// The suppliers that have the names of the inputs.
  std::set<std::uint64_t> known_ids_;
  /// Further suppliers whose place the inputs take.
  std::set<std::uint64_t> absorbed_;
  std::optional<NodeKinds> target_kinds_;
  std::optional<KeyLookup> target_keys_;
  std::optional<std::size_t> own_file_;
  bool is_surveyed_ = false;
  RowIds leaving_;
  RowIds borrowed_;
  base::Digest request_{};
};

}  // namespace braid::write
