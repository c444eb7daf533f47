// SPDX-License-Identifier: Apache-2.0
// Stores the rows of a write that has a key, and returns them to a retry that may still read them
// (docs/user/versions/retries.md).
// Threads: one at a time.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "engine/statements/query_cache.h"
#include "query/runtime/context.h"
#include "query/runtime/source.h"
#include "txn/commit/domain_reads.h"
#include "txn/commit/returned_rows.h"

namespace braid::engine {

class GraphCore;

/// Braid's clients begin the keys that they generate with this.
inline constexpr std::string_view kGeneratedKeyPrefix = "braid-auto-";

/// Empty without row rules, and not a SHA-256 if they cannot be encoded. `caller` may be null.
std::string digest_of_row_rules(const Caller* caller);

/// Whether the caller gave the key, and so may need the rows again.
bool stores_rows(const MutateOptions& options);
/// Whether a run of the statement gives columns. It need not compile under the present schema.
bool returns_rows(GraphCore& core, const QueryText& query, std::string_view branch);
/// The name of a result whose record does not identify its branch and request.
std::string result_name(std::string_view branch, const base::Digest& request);

/// Makes a run note in `reads` whether it reads more than the rows of its branch. `reads` outlives
/// the run.
void note_other_reads(runtime::Source& source, runtime::Request& request,
                      commit::DomainReads& reads);

/// Whether the values all come from the versions just before and after their record.
enum class RowVersions : std::uint8_t { kAdjacent, kAny };
/// The body of the section `returned`; empty if there is nothing to store.
std::string returned_section(const commit::ReturnedRowsWriter& rows, const Caller* caller,
                             const commit::DomainReads& reads, RowVersions versions);
/// The same for one result without a name.
std::string returned_section(const QueryResult& result, const Caller* caller,
                             const commit::DomainReads& reads, RowVersions versions);

/// A result with `rows_unavailable`, and with the reason in its warning.
QueryResult unavailable_rows(std::string_view reason);

/// The results in one record.
class StoredRows {
 public:
  static Result<StoredRows> at(GraphCore& core, Position record);
  /// Has no results if the key is unused.
  static Result<StoredRows> of_key(GraphCore& core, std::string_view key, std::string_view actor);

  /// Whether the record has results, or had them.
  bool was_stored() const { return rows_.has_value() || is_removed_; }
  /// For a write whose commit follows the record.
  void set_commit(Position position) { commit_ = position; }
  /// The result of a statement that returns_rows(), or unavailable_rows() unless the caller of the
  /// retry may certainly still read it.
  Result<QueryResult> get(const MutateOptions& retry, std::string_view name = {}) const;

 private:
  explicit StoredRows(GraphCore& core) : core_(&core) {}

  GraphCore* core_;
  Position record_;
  Position commit_;
  std::optional<commit::ReturnedRows> rows_;
  bool is_removed_ = false;
};

/// StoredRows::get() of a record with one result.
Result<QueryResult> replayed_rows(GraphCore& core, const MutateOptions& retry, Position record);

}  // namespace braid::engine
