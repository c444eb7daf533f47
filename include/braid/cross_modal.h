// SPDX-License-Identifier: Apache-2.0
// A transaction that stages graph rows, vectors, blobs, measurements and other domain operations,
// reads its own writes, and commits once (docs/user/interfaces/cpp.md, examples/cross_modal.cc).
//
// Layer: statements.
// Threads: one at a time for each transaction.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/blob.h"
#include "braid/graph.h"
#include "braid/kv_requests.h"
#include "braid/series_requests.h"

namespace braid {
namespace engine {
struct PlannedLoad;
}  // namespace engine

/// It holds a snapshot, and other writers of its rows wait for it for a limited time. Destroying it
/// discards what was staged. A call that fails stages nothing and leaves the transaction usable.
/// After the transaction has ended, calls return `bad_request`.
class CrossModalTransaction {
 public:
  /// Takes a snapshot of `options.branch`. The language and limits of the options apply to each
  /// statement; the key, fence and preconditions to the commit. `not_found`, `read_only`, `denied`.
  static Result<CrossModalTransaction> begin(Graph& graph, const MutateOptions& options = {});

  CrossModalTransaction(CrossModalTransaction&& other) noexcept;
  CrossModalTransaction& operator=(CrossModalTransaction&& other) noexcept;
  ~CrossModalTransaction();

  /// Whether the key had already been committed at begin(). Writes are then not executed, and
  /// commit() returns the stored receipt if they are the same as the first time.
  bool is_replay() const;
  /// Whether commit() would write to the log.
  bool has_writes() const;

  /// As Graph::apply(). Constraints are checked at the end of each call.
  Status apply(const std::vector<GraphOperation>& operations);
  /// As Graph::load(), on the staged graph. The rows must fit in `options.memory_bytes`. The
  /// transaction's branch and actor apply, and `from`, a key, a purpose or a condition is
  /// `bad_request`. The receipt has only the counts, which are 0 in a replay.
  Result<Receipt> load(std::vector<LoadSource> sources, const LoadOptions& options = {});
  /// Runs a read or a write on the staged graph, and returns its rows.
  Result<QueryResult> execute(std::string_view text, const Parameters& parameters = {});
  /// `not_found` for the node; `type_error` for the property or the dimension.
  Status set_vector(const NodeId& node, const std::string& property, const Value::Vector& vector);
  /// Stages one reference to the bytes, and returns their digest.
  Result<std::string> put_blob(const LoadSource& source,
                               std::string_view name_space = blob::kDefaultNamespace);
  /// Stages series::append(). `not_found` if the staged graph lacks the series' node.
  Status append(const series::Id& id, const std::vector<series::Point>& points,
                series::OnDuplicate on_duplicate = series::OnDuplicate::kReplace);
  /// Stages any domain operation. It is decided again at the commit, whose receipt has its result.
  Status stage(const DomainRequest& operation);

  // As Snapshot::read(), kv::get(), blob::get(), series::range() and series::windows().
  Result<QueryResult> read(const DomainRequest& request);
  Result<std::optional<std::string>> get_key(std::string_view key,
                                             std::string_view name_space = kv::kDefaultNamespace);
  Result<std::string> get_blob(std::string_view digest, const blob::Range& bytes = {},
                               std::string_view name_space = blob::kDefaultNamespace);
  Result<std::vector<series::Point>> range(const series::Id& id, const series::Range& times = {});
  Result<std::vector<series::Window>> windows(const series::Id& id,
                                              const series::Windowing& windowing,
                                              const series::Range& times = {});

  /// Commits everything atomically and ends the transaction. Receipt::results has the results of
  /// the domain operations in order, then the manifest. `read_set_changed` if a concurrent commit
  /// changed what was read: begin again. Otherwise as Graph::commit(). After an error of the kind
  /// kUnavailable the transaction stays open, and calling commit() again is safe.
  Result<Receipt> commit();
  void rollback();

 private:
  friend struct engine::PlannedLoad;
  class Open;
  explicit CrossModalTransaction(std::unique_ptr<Open> open);
  template <class Work>
  auto while_open(const Work& work) -> decltype(work());

  std::unique_ptr<Open> open_;
};

}  // namespace braid
