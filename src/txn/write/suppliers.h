// SPDX-License-Identifier: Apache-2.0
// Which input has supplied which rows. A refresh deletes a row when its last supplier has dropped
// it (docs/refresh.md). The bytes are in docs/formats/marks.md.
//
// Most types have one input, which is then the *default* supplier of their rows. Only a row with
// other suppliers needs a *claim* that lists them.
// Layer: write.
// Threads: values.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "braid/result.h"
#include "storage/table/change_set.h"

namespace braid::write {

/// A type, or one label or edge type of a schemaless table.
struct RowKind {
  TableId table;
  /// A salted hash. 0 in a typed table; in a schemaless one, 0 stands for any label.
  std::uint64_t label = 0;
  friend auto operator<=>(const RowKind&, const RowKind&) = default;
};
std::vector<RowKind> kinds_of(std::uint64_t salt, const schema::RecordType& type,
                              const table::RowImage& row);

/// Salted hashes of the parts of an input's path.
struct InputName {
  /// Without the suffixes of its format, and in lower case.
  std::uint64_t file = 0;
  std::uint64_t folder = 0;

  static InputName of(std::uint64_t salt, std::string_view path);
  friend auto operator<=>(const InputName&, const InputName&) = default;
};

/// The name of a frame has no folder and no suffix. Different tables often share it.
bool is_frame_name(std::string_view path);
/// The path of a file from the root, if `directory` is not empty. Other names stay as they are.
std::string whole_path(const std::string& directory, const std::string& name);

struct Supplier {
  /// Among the columns of a kind: it has supplied the values that its rows have now.
  static constexpr std::uint64_t kAllColumns = 0;

  InputName name = {};
  std::uint64_t rows = 0;
  /// Only of an ordinary load: the further nodes that it created for endpoints.
  std::uint64_t created_nodes = 0;
  /// The columns are property ids, or salted hashes of the names of schemaless properties.
  std::map<RowKind, std::set<std::uint64_t>> columns = {};
  friend bool operator==(const Supplier&, const Supplier&) = default;
};

/// Ascending ids of suppliers.
using SupplierIds = std::vector<std::uint64_t>;
/// The id that stands for the inputs of a load that has not recorded them.
inline constexpr std::uint64_t kUnknownSupplier = 0;
SupplierIds united(const SupplierIds& one, const SupplierIds& other);
std::string encode_supplier_ids(const SupplierIds& ids);
Result<SupplierIds> decode_supplier_ids(std::string_view bytes);

struct Suppliers {
  std::map<std::uint64_t, Supplier> by_id = {};
  std::map<RowKind, SupplierIds> defaults = {};

  std::optional<std::uint64_t> find(const InputName& name) const;
  /// Adds it if necessary.
  std::uint64_t id_of(const InputName& name);
  /// Frees the name of a supplier for another one. It then counts as a file in an unknown folder.
  void set_aside(std::uint64_t id) { by_id.at(id).name.folder += id; }
  SupplierIds default_of(const std::vector<RowKind>& kinds) const;
  /// Whether the default lists several inputs, because it is not known which one has a row.
  bool is_default_unsure(const std::vector<RowKind>& kinds) const;

  std::string encode() const;
  static Result<Suppliers> decode(std::string_view bytes);
  friend bool operator==(const Suppliers&, const Suppliers&) = default;
};

/// By table and table::row_mark_hash().
using Claims = std::map<TableId, std::unordered_map<std::uint64_t, SupplierIds>>;
const SupplierIds* find_claim(const Claims& claims, TableId table, std::uint64_t row);

/// What the source branch knows besides its rows.
struct SupplyState {
  Suppliers suppliers = {};
  Claims claims = {};
  /// It was made from ordinary loads, so it may have rows that were deleted and loaded again.
  bool is_from_loads = false;

  /// Applies the difference between two other states. Unless that `prevails`, what already differs
  /// from `from` stays.
  void add_change(const SupplyState& from, const SupplyState& to, bool prevails);
};

/// The inputs of an ordinary load, without their columns, for its batch's `trace_id`. Nullopt if
/// they do not fit.
std::optional<std::string> input_trace(const std::vector<Supplier>& inputs);
/// Nullopt unless input_trace() has made the text.
std::optional<std::vector<Supplier>> parse_input_trace(std::string_view text);

}  // namespace braid::write
