// SPDX-License-Identifier: Apache-2.0
// Converts keys as users write them to row ids, under every schema that the graph has had.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/history.h"
#include "storage/manifest/root.h"

namespace braid::engine {

/// The text is the id itself or a value as a load reads it. A composite key is a JSON array in the
/// order of its id, or a JSON object. `type_error` if the text is not a key, or is ambiguous.
Result<std::string> id_of_written_key(const schema::Schema& schema, const schema::RecordType& type,
                                      std::string_view text);
/// The text of each member of a composite key, in the order of `names`. Requires: UTF-8.
std::optional<std::vector<std::string>> split_written_key(const std::vector<std::string>& names,
                                                          std::string_view text);
/// "src", "dst" or the name of the property.
std::string key_member_name(const schema::RecordType& type, const schema::Member& member);

/// A table and an id.
using TableRow = std::pair<TableId, std::string>;

/// Names of types, each with that of a key member which was widened to String.
using WidenedKeys = std::set<std::pair<std::string, std::string>>;

/// The tables that a type's name stands for, with each form that their keys have had.
class NamedType {
 public:
  struct Version {
    const schema::Schema* schema;
    const schema::RecordType* type;
  };

  /// `root` outlives the result. `bad_request` for an unknown type.
  static Result<NamedType> find(const manifest::Root& root, const std::string& name, bool is_edge);

  /// Newest first. Not empty.
  const std::vector<Version>& versions() const { return versions_; }
  /// `type_error` if the text is not a key in any version. A member that was widened to String is
  /// text in all of them, so that 007 does not also name 7.
  Result<std::set<TableRow>> rows_of(std::string_view text) const;

 private:
  std::vector<Version> versions_;
  WidenedKeys widened_;
};

struct NamedRow {
  RowName written;
  std::set<TableRow> candidates;
  /// As in EraseReport, each with its schemaless row.
  std::vector<std::pair<TableRow, RowName>> namesakes = {};
  /// The written text is the key of a schemaless row, and the candidates have that row's id.
  bool is_key = false;
  /// Whether a stored version of that schemaless row has the written label. Absent if none is left.
  std::optional<bool> has_label = {};
  /// The tables and row hashes of the rows that it has absorbed, if their ids have expired.
  std::set<std::pair<TableId, std::uint64_t>> nameless = {};
};
/// Omits repetitions. Errors: those of NamedType.
Result<std::vector<NamedRow>> resolve_row_names(const manifest::Root& root,
                                                std::span<const RowName> rows);

}  // namespace braid::engine
