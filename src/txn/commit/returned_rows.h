// SPDX-License-Identifier: Apache-2.0
// The rows that a write returned, stored for a retry: the section `returned` of its record
// (docs/formats/records.md).
// Threads: values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "braid/graph_types.h"
#include "braid/result.h"

namespace braid::commit {

/// Of all results in one record, encoded.
inline constexpr std::size_t kReturnedBytesMax = std::size_t{64} << 10U;

/// Where the values came from. This decides who may see them again, and when they expire.
struct RowOrigin {
  /// They may come from other versions of the branch than those just before and after the record.
  bool has_other_versions = false;
  /// They may come from other branches, from history or from a domain.
  bool has_other_data = false;
  /// They may come from a file that LOAD CSV read.
  bool has_file = false;
  /// Nodes and edges have the ids of Caller::has_bolt_results.
  bool has_bolt_ids = false;
  /// A digest of the caller's row rules; empty without any.
  std::string rules = {};
};

struct ReturnedRows {
  RowOrigin origin;
  /// By a name that the writer chose. Only the columns and rows are stored.
  std::map<std::string, QueryResult, std::less<>> results;
};

/// Collects the encoded results of a write.
class ReturnedRowsWriter {
 public:
  /// Leaves out a result that has no columns or does not fit. Requires: the name is new.
  void add(std::string_view name, const QueryResult& result);
  bool empty() const { return results_.empty(); }
  /// The body of the section; empty without a result.
  std::string encode(const RowOrigin& origin) const;

 private:
  std::string results_;
};

Result<ReturnedRows> decode_returned_rows(std::string_view bytes);
/// Reads only the beginning of the section.
Result<RowOrigin> decode_row_origin(std::string_view bytes);

}  // namespace braid::commit
