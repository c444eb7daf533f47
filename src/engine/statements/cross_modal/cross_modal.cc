// SPDX-License-Identifier: Apache-2.0
#include "braid/cross_modal.h"

#include <utility>

#include "base/value/fields.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/statements/cross_modal/open_transaction.h"
#include "engine/statements/cross_modal/planned_load.h"

namespace braid {

class CrossModalTransaction::Open : public engine::OpenTransaction {
 public:
  using OpenTransaction::OpenTransaction;

  /// The `outcome_unknown` of an earlier commit.
  std::optional<Error> doubt;
};

CrossModalTransaction::CrossModalTransaction(std::unique_ptr<Open> open) : open_(std::move(open)) {}
CrossModalTransaction::CrossModalTransaction(CrossModalTransaction&&) noexcept = default;
CrossModalTransaction& CrossModalTransaction::operator=(CrossModalTransaction&&) noexcept = default;
CrossModalTransaction::~CrossModalTransaction() = default;

template <class Work>
auto CrossModalTransaction::while_open(const Work& work) -> decltype(work()) {
  if (open_ == nullptr)
    return Error(ErrorCode::bad_request, "the transaction has ended; begin a new one");
  BRAID_TRY(open_->snapshot()->core()->check_open());
  bool has_returned = false;
  auto result = engine::guarded([&] {
    auto returned = work();
    has_returned = true;
    return returned;
  });
  if (!has_returned) rollback();  // a failed allocation may have left half a step
  return result;
}

Result<CrossModalTransaction> CrossModalTransaction::begin(Graph& graph,
                                                           const MutateOptions& options) {
  const engine::Permit permit(graph);
  return permit.run({engine::need::change(options.branch, "apply")},
                    [&](engine::GraphCore& core) -> Result<CrossModalTransaction> {
                      MutateOptions own = *permit.options(options);
                      BRAID_TRY(core.writer());
                      BRAID_ASSIGN(auto snapshot, core.snapshot(options.branch, permit.caller()));
                      BRAID_ASSIGN(const bool is_known, Open::is_key_committed(*snapshot, own));
                      auto open =
                          std::make_unique<Open>(std::move(snapshot), std::move(own), is_known);
                      BRAID_TRY(open->admit_write());
                      return CrossModalTransaction(std::move(open));
                    });
}

bool CrossModalTransaction::is_replay() const { return open_ != nullptr && open_->is_replay(); }

bool CrossModalTransaction::has_writes() const { return open_ != nullptr && open_->has_writes(); }

Status CrossModalTransaction::apply(const std::vector<GraphOperation>& operations) {
  return while_open([&] { return open_->apply(operations); });
}

Result<Receipt> CrossModalTransaction::load(std::vector<LoadSource> sources,
                                            const LoadOptions& options) {
  return engine::PlannedLoad::load(*this, std::move(sources), options, {});
}

Result<Receipt> engine::PlannedLoad::load(CrossModalTransaction& transaction,
                                          std::vector<LoadSource> sources,
                                          const LoadOptions& options,
                                          std::vector<LoadSource> requested) {
  return transaction.while_open([&] {
    return transaction.open_->load(std::move(sources), options, std::move(requested), UINT64_MAX);
  });
}

Result<QueryResult> engine::PlannedLoad::peek(CrossModalTransaction& transaction,
                                              std::string_view cypher) {
  return transaction.while_open([&] { return transaction.open_->peek(cypher); });
}

Result<QueryResult> CrossModalTransaction::execute(std::string_view text,
                                                   const Parameters& parameters) {
  return while_open([&]() -> Result<QueryResult> {
    const engine::QueryText query{text, open_->options().name, open_->options().language};
    BRAID_TRY(open_->begin_statement(query, parameters));
    return open_->execute(query, open_->compile(query), parameters);
  });
}

Status CrossModalTransaction::set_vector(const NodeId& node, const std::string& property,
                                         const Value::Vector& vector) {
  return while_open([&] { return open_->set_vector(node, property, vector); });
}

Result<std::string> CrossModalTransaction::put_blob(const LoadSource& source,
                                                    std::string_view name_space) {
  return while_open([&] { return open_->put_blob(source, name_space); });
}

Status CrossModalTransaction::append(const series::Id& id, const std::vector<series::Point>& points,
                                     series::OnDuplicate on_duplicate) {
  return while_open([&]() -> Status {
    BRAID_TRY(open_->check_owner(id));
    return open_->stage(series::append(id, points, on_duplicate));
  });
}

Status CrossModalTransaction::stage(const DomainRequest& operation) {
  return while_open([&] { return open_->stage(operation); });
}

Result<QueryResult> CrossModalTransaction::read(const DomainRequest& request) {
  return while_open([&] { return open_->read(request); });
}

Result<std::optional<std::string>> CrossModalTransaction::get_key(std::string_view key,
                                                                  std::string_view name_space) {
  const DomainRequest request{std::string(kv::kDomain), "get", std::string(name_space),
                              columnar::make_fields({{"key", std::string(key)}})};
  BRAID_ASSIGN(const QueryResult found, read(request));
  if (found.rows.empty()) return std::optional<std::string>();
  return std::optional(found.rows.front().back().as<Blob>()->bytes);
}

Result<std::string> CrossModalTransaction::get_blob(std::string_view digest,
                                                    const blob::Range& bytes,
                                                    std::string_view name_space) {
  return while_open([&] { return open_->get_blob(digest, bytes, name_space); });
}

Result<std::vector<series::Point>> CrossModalTransaction::range(const series::Id& id,
                                                                const series::Range& times) {
  return while_open([&] { return open_->cursor(id, times).points(0); });
}

Result<std::vector<series::Window>> CrossModalTransaction::windows(
    const series::Id& id, const series::Windowing& windowing, const series::Range& times) {
  return while_open([&] { return open_->cursor(id, times).windows(windowing, 0); });
}

Result<Receipt> CrossModalTransaction::commit() {
  Result<Receipt> receipt = while_open([&] { return open_->commit(); });
  if (!receipt && open_ != nullptr) {
    if (receipt.error().code() == ErrorCode::outcome_unknown) open_->doubt = receipt.error();
    // A refusal of this attempt says nothing about the earlier one.
    if (open_->doubt && receipt.error().kind() == ErrorKind::kUnavailable) return *open_->doubt;
  }
  if (receipt || receipt.error().kind() != ErrorKind::kUnavailable) open_.reset();
  return receipt;
}

void CrossModalTransaction::rollback() { open_.reset(); }

}  // namespace braid
