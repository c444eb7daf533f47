// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/cross_modal/open_transaction.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <utility>

#include "base/value/fields.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/core/request_vectors.h"
#include "engine/core/row_edits.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/empty_answer.h"
#include "engine/statements/front_end.h"
#include "engine/statements/query_run.h"
#include "engine/statements/schema_statement.h"
#include "engine/statements/statement_write.h"
#include "txn/domain/cross_modal/cross_modal_domain.h"
#include "txn/domain/series/series_cursor.h"
#include "txn/history/history.h"
#include "txn/history/series_owner.h"
#include "txn/load/load_operation.h"
#include "txn/write/embedded_write.h"
#include "txn/write/operation_rows.h"

namespace braid::engine {
namespace {

/// Returns the warnings for the names that a statement reads and no row has before it runs.
std::vector<Warning> missing_names(const SnapshotCore& snapshot, const CompiledQuery& compiled,
                                   const StagingArea* area) {
  if (!snapshot.catalog()->schema().is_schemaless() || compiled.schema_command() != nullptr)
    return {};
  std::vector<Warning> found;
  const auto probe = [&](const table::Image* staged) -> Result<table::BuiltChanges> {
    BRAID_ASSIGN(
        found, compiled.missing_names().warnings(compiled.statement(), snapshot.source(), staged));
    return table::BuiltChanges();
  };
  bool is_known = probe(nullptr).ok();
  if (!found.empty() && area != nullptr)
    is_known = area->peek([&](const table::Image& staged) { return probe(&staged); }).ok();
  return is_known && !found.empty() && snapshot.check(Action::kRead) ? found
                                                                     : std::vector<Warning>();
}

/// These options must not seem to apply where they do not.
Status check_staged_load(const LoadOptions& given, const std::string& branch) {
  const std::pair<const char*, bool> options[] = {
      {"branch", given.branch != branch && given.branch != WriteOptions().branch},
      {"from", !given.from.empty()},
      {"key", !given.key.empty()},
      {"purpose", !given.purpose.empty()},
      {"if_commit", given.if_commit.has_value()},
      {"if_version", given.if_version.has_value()},
      {"fence", given.fence.has_value()}};
  for (const auto& [name, is_set] : options) {
    if (!is_set) continue;
    return Error(ErrorCode::bad_request,
                 std::string("a load in a transaction cannot set \"") + name + '"')
        .with("field", name)
        .with("remedy", "give the branch, key, purpose and conditions when the transaction begins");
  }
  return Unit{};
}

}  // namespace

OpenTransaction::OpenTransaction(std::shared_ptr<const SnapshotCore> snapshot,
                                 MutateOptions options, bool is_known)
    : base_(std::move(snapshot)),
      snapshot_(base_),
      core_(*base_->core()),
      options_(std::move(options)),
      is_replay_(is_known),
      area_(std::make_unique<StagingArea>(*base_)) {}

Result<bool> OpenTransaction::is_key_committed(const SnapshotCore& snapshot,
                                               const WriteOptions& options) {
  if (options.key.empty()) return false;
  GraphCore& core = *snapshot.core();
  BRAID_ASSIGN(const auto root, core.root());
  BRAID_ASSIGN(const auto use, history::find_key(core.store(), *root, options.key, options.actor));
  return use && !use->operation && use->position <= snapshot.root().position;
}

void OpenTransaction::set_caller(const CallerPointer& caller) {
  if (caller == snapshot_->caller()) return;
  snapshot_ = std::make_shared<const SnapshotCore>(*base_, caller);
  options_.caller = caller;
  may_write_ = false;
}

Status OpenTransaction::admit_write() {
  if (may_write_) return Unit{};
  BRAID_TRY(snapshot_->permit().check(need::change(options_.branch, "apply")));
  BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::apply, options_));
  writer_ = &gateway.writer();
  may_write_ = true;
  return Unit{};
}

Status OpenTransaction::apply(const std::vector<GraphOperation>& operations) {
  const Status staged =
      stage_write(apply_request(core_, *writer_, operations, options_.caller.get()));
  journal_.forget();
  BRAID_TRY(staged);
  counts_.graph_operations += operations.size();
  return Unit{};
}

Status OpenTransaction::check_not_cancelled() const {
  if (options_.cancellation && options_.cancellation->is_cancelled())
    return Error(ErrorCode::cancelled, "the transaction was cancelled");
  return core_.check_open();
}

Result<QueryResult> OpenTransaction::peek(std::string_view cypher) {
  BRAID_TRY(use_data());
  BRAID_ASSIGN(const auto compiled, compile({cypher, {}, Language::kCypher}));
  const auto returned = std::make_shared<QueryResult>();
  BRAID_ASSIGN(const auto plan, plan_statement(core_, compiled, {}, options_, returned, nullptr));
  BRAID_TRY(area_->peek(plan.build));
  return std::move(*returned);
}

Result<Receipt> OpenTransaction::load(std::vector<LoadSource> sources, LoadOptions given,
                                      std::vector<LoadSource> requested, std::uint64_t bytes_max) {
  BRAID_TRY(admit_write());
  BRAID_TRY(check_staged_load(given, options_.branch));
  BRAID_TRY(use_data());
  static_cast<WriteOptions&>(given) = static_cast<const WriteOptions&>(options_);
  if (options_.memory_bytes_max != 0)
    given.memory_bytes =
        std::min(given.memory_bytes, std::max(options_.memory_bytes_max, kLoadMemoryBytesMin));
  for (LoadSource& source : sources) source = snapshot_->permit().interruptible(std::move(source));
  commit::Outcome outcome;
  outcome.receipt.version = snapshot_->branch().version;
  outcome.replayed = is_replay_;
  base::Digest request{};
  const auto build = [&](const table::Image& image) -> Result<table::BuiltChanges> {
    const write::EnclosingTransaction enclosing{image, snapshot_->catalog(), bytes_max,
                                                [this] { return check_not_cancelled(); }};
    BRAID_ASSIGN(table::BuiltChanges built,
                 write::build_load(*writer_, std::move(sources), given, enclosing, request));
    if (!built.moved.empty()) {
      return Error(ErrorCode::unsupported, "a load in a transaction cannot move an edge")
          .with("id", built.moved.front().id)
          .with("remedy", "give the new edge another id, or load it outside the transaction");
    }
    outcome.receipt.counts = built.counts;
    if (given.dry_run) {
      built.changes = {};
      built.notes = {};
      built.uses = {};
    }
    return built;
  };
  const bool is_planned = !requested.empty();
  if (is_replay_ && !is_planned) requested.swap(sources);
  std::optional<base::Digest> unparsed;
  if (is_replay_ || is_planned) {
    BRAID_ASSIGN(unparsed, write::digest_of_load(*writer_, std::move(requested), given));
  }
  if (!is_replay_) BRAID_TRY(stage_rows(build));
  if (!given.dry_run) {
    add_rows_to_digest(unparsed.value_or(request));
    ++counts_.statements;
  }
  return write::to_receipt(outcome, options_.key);
}

OpenTransaction::Compiled OpenTransaction::compile(const QueryText& query) const {
  if (is_branch_statement(query.text, query.language))
    return Error(ErrorCode::unsupported, "a branch statement cannot be part of a transaction");
  return queries_of(core_).compile(query, snapshot_->catalog());
}

Result<QueryResult> OpenTransaction::execute(const QueryText& query, const Compiled& compiled,
                                             const Parameters& parameters) {
  last_run_ = {};
  const bool had_writes = has_writes();
  const table::VectorGaps gaps = area_->vector_gaps();
  std::vector<Warning> misspelt;
  if (compiled && query.language == Language::kCypher && !is_replay_ &&
      (had_writes || (*compiled)->writes()))
    misspelt = missing_names(*snapshot_, **compiled, had_writes ? &*area_ : nullptr);
  Result<QueryResult> result = run_statement(query, compiled, parameters);
  if (result) area_->add_vector_warnings(gaps, *result);
  // Without staged writes, the interfaces find these warnings at the head of the branch.
  if (result && has_writes()) std::ranges::move(misspelt, std::back_inserter(result->warnings));
  if (result && compiled && !had_writes && !is_replay_ && result->counts == StatementCounts{})
    add_empty_answer_warnings(*snapshot_, **compiled, parameters, *result);
  // An error may tell of any row, and a second run would stage other side effects.
  if (!result || is_replay_ || effects_ != nullptr) {
    journal_.forget();
  } else if ((*compiled)->schema_command() == nullptr && !(*compiled)->calls_command() &&
             (*compiled)->statement().mode != algebra::Statement::Mode::explain) {
    const auto rows = std::make_shared<RowsFingerprint>();
    rows->add(result->rows);
    last_run_.rows = rows;
    last_run_.counts = result->counts;
    journal_.add(**compiled, query, parameters, options_.caller.get(), std::move(last_run_));
  }
  return result;
}

Result<QueryResult> OpenTransaction::run_statement(const QueryText& query, const Compiled& compiled,
                                                   const Parameters& parameters) {
  if (!compiled && (!is_replay_ || is_branch_statement(query.text, query.language)))
    return compiled.error();
  BRAID_TRY(share_command());
  if (compiled && (*compiled)->calls_command()) return run_command(query, *compiled, parameters);
  const auto returned = std::make_shared<QueryResult>();
  // Such as CALL db.awaitIndexes(). Its request need not be one that may write.
  const bool only_reads =
      compiled && !(*compiled)->writes() && (*compiled)->schema_command() == nullptr;
  // A replayed statement need not compile under the present schema.
  if (!compiled || (!(*compiled)->is_query() && (!only_reads || schema_edits_.empty()))) {
    if (!only_reads || writer_ == nullptr) BRAID_TRY(admit_write());
    if (compiled && (*compiled)->schema_command() != nullptr)
      return stage_schema_statement(**compiled, query, parameters);
    const bool skips_index = !schema_edits_.empty();
    BRAID_TRY(stage_write(mutation_request(core_, query, parameters, options_, returned)));
    if (skips_index)
      returned->warnings.push_back(skipped_index_warning(schema_statement_not_alone()));
    ++counts_.statements;
    return rows_of_write(query, std::move(*returned));
  }
  if ((*compiled)->statement().mode == algebra::Statement::Mode::explain) {
    Result<QueryResult> plan = collect_query(*snapshot_, query, parameters, {});
    if (plan && has_writes()) plan->warnings.clear();  // they do not know the staged rows
    return plan;
  }
  BRAID_TRY(snapshot_->check(Action::kRead));
  // Planned like a write, so that it records what it reads.
  const auto vectors =
      make_vector_table(core_, request_for_write(core_, options_).limits, options_.given_vectors);
  BRAID_ASSIGN(auto plan,
               plan_statement(core_, *compiled, parameters, options_, returned, vectors));
  if (!has_writes()) {
    request_of(plan)->has_unrecorded_read = unrecorded_read_;
    request_of(plan)->use_snapshot = [this] {
      area_->record_all_tables();
      return snapshot_->source();
    };
  }
  BRAID_TRY(run(std::move(plan), vectors));
  return std::move(*returned);
}

Result<QueryResult> OpenTransaction::rows_of_write(const QueryText& query, QueryResult returned) {
  // The digest covers all writes so far, so another transaction with this key finds no rows.
  if (!is_replay_) {
    if (!stores_rows(options_) || returned.columns.empty()) return returned;
    RowsFingerprint rows;
    rows.add(returned.rows);
    shown_.emplace_back(result_name(options_.branch, digest_), rows.chain);
    returned_.add(shown_.back().first, returned);
    return returned;
  }
  if (!returns_rows(core_, query, options_.branch)) return returned;
  if (!stored_) {
    BRAID_ASSIGN(stored_, StoredRows::of_key(core_, options_.key, options_.actor));
  }
  return stored_->get(options_, result_name(options_.branch, digest_));
}

Result<QueryResult> OpenTransaction::execute_front_end(const QueryText& query,
                                                       const Parameters& parameters) {
  BRAID_ASSIGN(const FrontEnd front_end, front_end_of(query.language));
  BRAID_TRY(admit_write());
  BRAID_TRY(use_data());
  QueryResult returned;
  if (!is_replay_) {
    const table::VectorGaps gaps = area_->vector_gaps();
    BRAID_ASSIGN(returned, front_end.stage(*this, query, parameters));
    area_->add_vector_warnings(gaps, returned);
  }
  add_rows_to_digest(statement_digest(query, parameters));
  ++counts_.statements;
  return rows_of_write(query, std::move(returned));
}

Status OpenTransaction::set_vector(const NodeId& node, const std::string& property,
                                   const Value::Vector& vector) {
  BRAID_TRY(use_data());
  if (!is_replay_) {
    BRAID_ASSIGN(const schema::NodeType* const type, find_node(node));
    BRAID_TRY(update_property(*type, node.id, property, vector));
  }
  add_to_digest("vector",
                {{"type", "id", "property", "vector"}, {node.type, node.id, property, vector}});
  ++counts_.vectors;
  return Unit{};
}

Result<std::string> OpenTransaction::put_blob(const LoadSource& source,
                                              std::string_view name_space) {
  const Permit permit = snapshot_->permit();
  BRAID_TRY(permit.check(need::domain_change(blob::kDomain, name_space, "apply")));
  Graph graph = Handles::graph(snapshot_->core());
  BRAID_ASSIGN(const blob::Staged staged,
               blob::stage(graph, permit.caller() ? permit.interruptible(source) : source));
  BRAID_TRY(stage(staged.put_request(name_space)));
  blobs_.emplace(staged.digest(), staged);
  return staged.digest();
}

Status OpenTransaction::check_owner(const series::Id& id) {
  BRAID_TRY(use_data());
  if (is_replay_ || id.node.empty()) return Unit{};
  BRAID_ASSIGN(const auto owner, history::series_owner(snapshot_->image(), id.node));
  BRAID_ASSIGN(const bool exists, owner ? has_row(owner->table, owner->id) : Result<bool>(false));
  if (exists) return Unit{};
  return Error(ErrorCode::not_found, "the node of the series does not exist")
      .with("node", id.node)
      .with("remedy", "stage the node first, and name it as elementId() does");
}

Status OpenTransaction::stage(const DomainRequest& operation) {
  Status staged = stage_operation(operation);
  if (!staged) journal_.forget();
  journal_.add(operation);
  return staged;
}

Status OpenTransaction::stage_operation(const DomainRequest& operation) {
  BRAID_TRY(admit_write());
  BRAID_TRY(use_data_repeatably());
  BRAID_TRY(admit_operation(operation, operations_.size()));
  if (!is_replay_) BRAID_TRY(area_->stage_operation(operation));
  add_to_digest(operation.domain + ' ' + operation.operation + ' ' + operation.scope,
                operation.arguments);
  add_operation(operation);
  return Unit{};
}

Status OpenTransaction::admit_operation(const DomainRequest& operation, std::size_t index) {
  if (index + 1 >= kTransactionOperationsMax) {  // the manifest is one more
    return Error(ErrorCode::resource_limit, "the transaction has too many domain operations")
        .with("resource", "transaction_operations")
        .with("limit", kTransactionOperationsMax - 1);
  }
  BRAID_TRY(snapshot_->permit().check(need::operations({&operation, 1}, "apply")));
  BRAID_TRY(commit::check_request(operation));
  if (const auto admitted = writer_->enter(write::Method::commit, options_, {&operation, 1});
      !admitted)
    return admitted.error();
  return Unit{};
}

void OpenTransaction::add_operation(const DomainRequest& operation) {
  operations_.push_back(operation);
  request_bytes_ += sizeof(operation) + base::memory_of(operation.arguments);
  const auto* const values = columnar::find_field_as<Value::List>(operation.arguments, "values");
  if (operation.domain == series::kDomain && values != nullptr) {
    counts_.measurements += values->size();
  } else if (operation.domain == blob::kDomain && operation.operation != "unref") {
    ++counts_.blob_references;
  } else {
    ++counts_.other_operations;
  }
}

Result<QueryResult> OpenTransaction::read(const DomainRequest& request) {
  BRAID_TRY(use_data());
  return snapshot_->permit().read_domain(request, [&] { return area_->read(request); });
}

series::Cursor OpenTransaction::cursor(const series::Id& id, const series::Range& times) {
  return {[this](const DomainRequest& request) { return read(request); }, id, times};
}

Result<std::string> OpenTransaction::get_blob(std::string_view digest, const blob::Range& bytes,
                                              std::string_view name_space) {
  // The bytes of a digest never change, so only the blob's existence is a read.
  DomainRequest exists = blob::ref_request(digest, name_space);
  exists.operation = "manifest";
  if (const auto found = read(exists); !found) return found.error();
  if (const auto staged = blobs_.find(digest); staged != blobs_.end())
    return staged->second.get(bytes);
  return blob::get(Snapshot(snapshot_), digest, bytes, name_space);
}

bool OpenTransaction::has_writes() const {
  return counts_ != domain::ModalityCounts{} || !operations_.empty() || command_;
}

Receipt OpenTransaction::read_receipt() const {
  Receipt receipt;
  receipt.version = snapshot_->branch().version;
  receipt.position = snapshot_->root().position;
  return receipt;
}

Status OpenTransaction::use_data() {
  journal_.forget();
  return use_data_repeatably();
}

Status OpenTransaction::begin_query() {
  BRAID_TRY(base_->check_not_erased());
  BRAID_TRY(share_command());
  uses_data_ = true;
  return Unit{};
}

Status OpenTransaction::use_data_repeatably() {
  BRAID_TRY(begin_query());
  if (needs_schema_edits_) return schema_statement_not_alone();
  schema_edits_.clear();
  edited_.reset();
  excludes_schema_edits_ = true;
  return Unit{};
}

Result<QueryResult> OpenTransaction::stage_schema_statement(const CompiledQuery& compiled,
                                                            const QueryText& query,
                                                            const Parameters& parameters) {
  const bool is_optional = is_optional_schema_statement(compiled);
  if (excludes_schema_edits_ && !is_optional) return schema_statement_not_alone();
  BoundSchemaStatement bound;
  if (excludes_schema_edits_) {
    bound.warnings = {skipped_index_warning(schema_statement_not_alone())};
  } else {
    BRAID_ASSIGN(bound, bind_schema_statement(core_, compiled, parameters, options_));
  }
  QueryResult result{{}, {}, std::move(bound.warnings)};
  if (bound.edit && !is_replay_) {
    if (edited_ == nullptr) edited_ = snapshot_->catalog();
    BRAID_ASSIGN(result, preview_edit(edited_, *bound.edit));
    journal_.add(*bound.edit);
  }
  if (bound.edit) schema_edits_.push_back(*std::move(bound.edit));
  request_bytes_ += sizeof(schema::NamedEdit) + query.text.size();
  needs_schema_edits_ = needs_schema_edits_ || !is_optional;
  add_rows_to_digest(statement_digest(query, parameters));
  ++counts_.statements;
  return result;
}

void OpenTransaction::add_rows_to_digest(const base::Digest& step) {
  add_to_digest("rows", columnar::make_fields({{"digest", base::hex_of(step)}}));
}

// Digests are stored, so this chain must not change.
void OpenTransaction::add_to_digest(std::string_view kind, const Value::Object& fields) {
  base::ByteWriter step;
  step.bytes(kind);
  columnar::put_fields(step, fields);
  digest_ = base::sha256({base::as_view(digest_), step.view()});
}

Status OpenTransaction::run(write::WriteRequest::Plan plan,
                            const std::shared_ptr<embedding::VectorTable>& vectors) {
  BRAID_TRY(begin_query());
  std::shared_ptr<runtime::EffectsHolder> holder;
  if (runtime::Request* const request = request_of(plan)) {
    request->declared = edited_;
    holder = std::make_shared<runtime::EffectsHolder>(runtime::EffectsHolder{effects_, effects_});
    last_run_ = {request->now, request->random_seed, request->first_id, vectors};
    last_run_.effects = request->effects = holder;
    last_run_.sees_edits = edited_ != nullptr;
  }
  Status staged = stage_rows(write::fetching_vectors(std::move(plan.build), vectors));
  if (plan.domain_reads != nullptr) area_->domain_reads()->add(std::move(*plan.domain_reads));
  if (staged && holder != nullptr) effects_ = holder->staged;
  if (staged || writer_ == nullptr) return staged;  // a read with side effects has no writer
  return write::with_embedding_remedy(staged.error(), snapshot_->image().schema(), *writer_);
}

Status OpenTransaction::run(const write::WriteRequest& request) {
  BRAID_ASSIGN(auto plan, request.plan(snapshot_->catalog()));
  BRAID_TRY(use_data_repeatably());
  return run(std::move(plan), request.vectors);
}

Status OpenTransaction::stage_write(const write::WriteRequest& request) {
  BRAID_TRY(use_data_repeatably());
  if (!is_replay_) BRAID_TRY(run(request));
  add_rows_to_digest(request.digest);
  return Unit{};
}

Result<bool> OpenTransaction::has_row(TableId table_id, std::string_view id) {
  bool exists = false;
  BRAID_TRY(area_->stage_rows([&](const table::Image& image) -> Result<table::BuiltChanges> {
    BRAID_ASSIGN(const auto found, image.find(table_id, id));
    exists = found.has_value();
    table::MutationBuilder builder(image, {});
    builder.read_key(table_id, id);
    return std::move(builder).finish();
  }));
  return exists;
}

Result<const schema::NodeType*> OpenTransaction::find_node(const NodeId& node) {
  BRAID_ASSIGN(const schema::NodeType* const type,
               write::find_node_table(snapshot_->image().schema(), node,
                                      std::bind_front(&OpenTransaction::has_row, this)));
  if (type != nullptr) return type;
  return Error(ErrorCode::not_found, "the node does not exist").with("id", node.id);
}

Status OpenTransaction::update_property(const schema::NodeType& type, const std::string& id,
                                        const std::string& property, const Value& value) {
  if (type.is_schemaless)
    return run(apply_request(core_, *writer_, {AddNode{{}, {{property, value}}, id}},
                             options_.caller.get()));
  const auto index = type.property_index(property);
  if (!index) {
    return Error(ErrorCode::type_error, "the node's type has no property with this name")
        .with("type", type.name)
        .with("field", property);
  }
  const std::vector<std::pair<std::size_t, Value>> assigned{{*index, value}};
  return stage_rows([&](const table::Image& image) -> Result<table::BuiltChanges> {
    table::MutationBuilder builder(image, {writer_->hash_salt()});
    BRAID_TRY(builder.update(type.id, id, assigned));
    return std::move(builder).finish();
  });
}

}  // namespace braid::engine
