// SPDX-License-Identifier: Apache-2.0
// Which input has supplied which rows. A refresh deletes a row when its last supplier has dropped
// it (docs/refresh.md). The bytes are in docs/formats/marks.md.
//
// Most types have one input, which is then the *default* supplier of their rows. Only a row with
// other suppliers needs a *claim* that lists them.
// Layer: load.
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
#include <utility>
#include <vector>

#include "base/util/coding.h"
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

/// Identifies a source. Before format 15, it had salted hashes of the parts of an input's path.
/// Since then, `file` is a hash of the first name or location, and `folder` is 0.
struct InputName {
  /// Without the suffixes of its format, and in lower case.
  std::uint64_t file = 0;
  std::uint64_t folder = 0;

  static InputName of(std::uint64_t salt, std::string_view path);
  friend auto operator<=>(const InputName&, const InputName&) = default;
};

/// The path of a file from the root, if `directory` is not empty. Other names stay as they are.
std::string whole_path(const std::string& directory, const std::string& name);

/// As tabular::StoredOptions::list() gives them.
using SourceOptions = std::vector<std::pair<std::string, std::string>>;

/// One input of a source, and how it is read.
struct Reading {
  /// The numbers are stored. The location of kBesideGraph is relative to the graph's folder.
  enum class Kind : std::uint8_t { kFrame, kAsTyped, kBesideGraph };
  Kind kind = Kind::kFrame;
  /// A file, a directory, a pattern, or the name of a frame.
  std::string location = {};
  SourceOptions options = {};

  bool is_frame() const { return kind == Kind::kFrame; }
  friend bool operator==(const Reading&, const Reading&) = default;
};

/// What is recorded about a source besides its rows.
struct Source {
  /// It is empty for a source from before format 15, and for an input that was given none.
  std::string name = {};
  std::vector<Reading> readings = {};
  /// The principals who have given these locations themselves.
  std::set<std::string> principals = {};
  /// The types and labels of its rows. Of records, it has those of a sample.
  std::set<std::string> types = {};
  /// A hash of the names of the columns of its first table, or 0.
  std::uint64_t header = 0;
  /// Its inputs are plain tables whose name or options give their type.
  bool has_one_type = false;
  /// A version may lose any number of rows without a doubt.
  bool allows_loss = false;
  /// Its last version is not known, as when a load of it has expired.
  bool is_incomplete = false;
  /// It is no source any longer, but its rows stay until another source has them.
  bool is_dropped = false;

  /// Of an input: whether it is a frame with a name such as "<list>", which stands for no table.
  bool is_nameless() const {
    return name.empty() && readings.front().is_frame() &&
           readings.front().location.starts_with('<');
  }
  void drop() { *this = {.is_dropped = true}; }
  friend bool operator==(const Source&, const Source&) = default;
};

struct Supplier {
  /// Among the columns of a kind: it has supplied the values that its rows have now.
  static constexpr std::uint64_t kAllColumns = 0;

  InputName name = {};
  std::uint64_t rows = 0;
  /// Only of an ordinary load: the further nodes that it created for endpoints.
  std::uint64_t created_nodes = 0;
  /// The columns are property ids, or salted hashes of the names of schemaless properties.
  std::map<RowKind, std::set<std::uint64_t>> columns = {};
  /// It is known to be CSV whose last lines end with line breaks.
  bool is_terminated = false;
  Source source = {};
  friend bool operator==(const Supplier&, const Supplier&) = default;
};

/// Ascending ids of suppliers.
using SupplierIds = std::vector<std::uint64_t>;
/// The id that stands for the inputs of a load that has not recorded them.
inline constexpr std::uint64_t kUnknownSupplier = 0;
SupplierIds united(const SupplierIds& one, const SupplierIds& other);
std::string encode_supplier_ids(const SupplierIds& ids);
Result<SupplierIds> decode_supplier_ids(std::string_view bytes);

/// How a reading of a source has ended. It quotes no value of a row.
struct SourceOutcome {
  std::int64_t time_ms = 0;
  std::string principal = {};
  /// One of these two is empty.
  std::string changes = {};
  std::string refusal = {};

  void put(base::ByteWriter& out) const;
  static SourceOutcome read(base::ByteReader& in);
  friend bool operator==(const SourceOutcome&, const SourceOutcome&) = default;
};
using SourceOutcomes = std::map<std::uint64_t, SourceOutcome>;

struct Suppliers {
  std::map<std::uint64_t, Supplier> by_id = {};
  std::map<RowKind, SupplierIds> defaults = {};
  /// The last loads and refreshes that have made this version.
  SourceOutcomes outcomes = {};

  std::optional<std::uint64_t> find(const InputName& name) const;
  /// Adds it if necessary.
  std::uint64_t id_of(const InputName& name);
  /// Whether the id is kUnknownSupplier or that of a dropped source.
  bool is_gone(std::uint64_t id) const {
    const auto found = by_id.find(id);
    return found == by_id.end() || found->second.source.is_dropped;
  }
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
  /// It lacks rows of inputs that are not known, so a new source may have had an earlier version.
  bool has_lost_loads = false;

  /// Applies the difference between two other states. Unless that `prevails`, what already differs
  /// from `from` stays.
  void add_change(const SupplyState& from, const SupplyState& to, bool prevails);
};

/// What an ordinary load records about its inputs. Their kinds have no columns.
struct LoadTrace {
  /// The numbers are stored. kUnnamed stands for any load from before format 15.
  enum class Mode : std::uint8_t { kUnnamed, kAppend, kUpdate, kOverwrite };
  Mode mode = Mode::kUnnamed;
  std::vector<Supplier> inputs = {};

  /// The result is one line of text.
  std::string encode() const;
  /// Takes a `trace_id`. The result is absent if that has no inputs.
  static std::optional<LoadTrace> decode(std::string_view text);
};

}  // namespace braid::write
