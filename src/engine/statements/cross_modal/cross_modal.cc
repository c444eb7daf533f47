// SPDX-License-Identifier: Apache-2.0
#include "braid/cross_modal.h"

#include <functional>
#include <map>
#include <utility>

#include "base/value/fields.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/handles.h"
#include "engine/core/row_edits.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/cross_modal/staging_area.h"
#include "engine/statements/front_end.h"
#include "engine/statements/request_vectors.h"
#include "engine/statements/schema_statement.h"
#include "engine/statements/statement_write.h"
#include "txn/domain/cross_modal/cross_modal_domain.h"
#include "txn/domain/series/series_cursor.h"
#include "txn/history/history.h"
#include "txn/history/series_owner.h"
#include "txn/write/embedded_write.h"
#include "txn/write/operation_rows.h"

namespace braid {

class CrossModalTransaction::Open {
 public:
  Open(std::shared_ptr<const engine::SnapshotCore> snapshot, const write::Writer& writer,
       MutateOptions options, bool is_known)
      : snapshot_(std::move(snapshot)),
        core_(*snapshot_->core()),
        writer_(writer),
        options_(std::move(options)),
        is_replay_(is_known),
        area_(*snapshot_) {}

  bool is_replay() const { return is_replay_; }
  Status check_open() const { return core_.check_open(); }

  Status apply(const std::vector<GraphOperation>& operations) {
    BRAID_TRY(stage_write(engine::apply_request(core_, writer_, operations)));
    counts_.graph_operations += operations.size();
    return Unit{};
  }

  Result<QueryResult> execute(std::string_view text, const Parameters& parameters) {
    if (engine::is_branch_statement(text, options_.language))
      return Error(ErrorCode::unsupported, "a branch statement cannot be part of a transaction");
    const engine::QueryText query{text, options_.name, options_.language};
    const auto compiled = core_.queries().compile(query, snapshot_->catalog());
    if (compiled && (*compiled)->schema_command() != nullptr)
      return stage_schema_statement(**compiled, query, parameters);
    const auto returned = std::make_shared<QueryResult>();
    // A replayed statement need not compile under the present schema.
    if (!compiled || !(*compiled)->is_query()) {
      BRAID_TRY(stage_write(core_.mutation_request(query, parameters, options_, returned)));
      ++counts_.statements;
    } else if ((*compiled)->statement().mode == algebra::Statement::Mode::explain) {
      return snapshot_->run(query, parameters, {});
    } else {
      // Planned like a write, so that it records what it reads.
      const auto vectors =
          engine::make_vector_table(core_, engine::request_for_write(core_, options_).limits);
      BRAID_ASSIGN(auto plan, engine::plan_statement(core_, *compiled, parameters, options_,
                                                     returned, vectors));
      BRAID_TRY(run(std::move(plan), vectors));
    }
    return std::move(*returned);
  }

  Status set_vector(const NodeId& node, const std::string& property, const Value::Vector& vector) {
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

  Result<std::string> put_blob(const LoadSource& source, std::string_view name_space) {
    const engine::Permit permit = snapshot_->permit();
    BRAID_TRY(permit.check(engine::need::domain_change(blob::kDomain, name_space, "apply")));
    Graph graph = engine::Handles::graph(snapshot_->core());
    BRAID_ASSIGN(const blob::Staged staged,
                 blob::stage(graph, permit.caller() ? permit.interruptible(source) : source));
    BRAID_TRY(stage(staged.put_request(name_space)));
    blobs_.emplace(staged.digest(), staged);
    return staged.digest();
  }

  Status check_owner(const series::Id& id) {
    BRAID_TRY(use_data());
    if (is_replay_ || id.node.empty()) return Unit{};
    BRAID_ASSIGN(const auto owner, history::series_owner(snapshot_->image(), id.node));
    BRAID_ASSIGN(const bool exists, owner ? has_row(owner->table, owner->id) : Result<bool>(false));
    if (exists) return Unit{};
    return Error(ErrorCode::not_found, "the node of the series does not exist")
        .with("node", id.node)
        .with("remedy", "stage the node first, and name it as elementId() does");
  }

  Status stage(const DomainRequest& operation) {
    BRAID_TRY(use_data());
    if (operations_.size() + 1 == kTransactionOperationsMax) {  // the manifest is one more
      return Error(ErrorCode::resource_limit, "the transaction has too many domain operations")
          .with("resource", "transaction_operations")
          .with("limit", kTransactionOperationsMax - 1);
    }
    BRAID_TRY(snapshot_->permit().check(engine::need::operations({&operation, 1}, "apply")));
    BRAID_TRY(commit::check_request(operation));
    if (const auto admitted = writer_.enter(write::Method::commit, options_, {&operation, 1});
        !admitted)
      return admitted.error();
    if (!is_replay_) BRAID_TRY(area_.stage_operation(operation));
    operations_.push_back(operation);
    add_to_digest(operation.domain + ' ' + operation.operation + ' ' + operation.scope,
                  operation.arguments);
    const auto* const values = columnar::find_field_as<Value::List>(operation.arguments, "values");
    if (operation.domain == series::kDomain && values != nullptr) {
      counts_.measurements += values->size();
    } else if (operation.domain == blob::kDomain && operation.operation != "unref") {
      ++counts_.blob_references;
    } else {
      ++counts_.other_operations;
    }
    return Unit{};
  }

  Result<QueryResult> read(const DomainRequest& request) {
    BRAID_TRY(use_data());
    return snapshot_->permit().read_domain(request, [&] { return area_.read(request); });
  }

  series::Cursor cursor(const series::Id& id, const series::Range& times) {
    return {[this](const DomainRequest& request) { return read(request); }, id, times};
  }

  Result<std::string> get_blob(std::string_view digest, const blob::Range& bytes,
                               std::string_view name_space) {
    // The bytes of a digest never change, so only the blob's existence is a read.
    DomainRequest exists = blob::ref_request(digest, name_space);
    exists.operation = "manifest";
    if (const auto found = read(exists); !found) return found.error();
    if (const auto staged = blobs_.find(digest); staged != blobs_.end())
      return staged->second.get(bytes);
    return blob::get(Snapshot(snapshot_), digest, bytes, name_space);
  }

  Result<Receipt> commit() {
    BRAID_TRY(snapshot_->permit().core({engine::need::change(options_.branch, "apply")}));
    const bool has_writes = counts_ != domain::ModalityCounts{} || !operations_.empty();
    if (!has_writes && options_.key.empty()) {  // its reads were consistent at the snapshot
      Receipt receipt;
      receipt.version = snapshot_->branch().version;
      receipt.position = snapshot_->root().position;
      return receipt;
    }
    // A second call after an unknown outcome must not commit twice.
    if (options_.key.empty())
      options_.key = env::make_ulid(core_.env().clock, core_.env().random).to_string();
    if (!schema_edits_.empty()) {
      BRAID_ASSIGN(StatementResult done,
                   engine::commit_schema_edits(core_, write::Method::apply, schema_edits_, digest_,
                                               options_));
      return std::move(done.receipt);
    }
    std::vector<DomainRequest> operations = operations_;
    if (has_writes)
      operations.push_back(
          domain::manifest_request(snapshot_->branch().incarnation, counts_, digest_));
    write::WriteRequest request;
    request.method = write::Method::apply;
    request.digest = digest_;
    request.operations = operations;
    request.snapshot = {snapshot_, &snapshot_->root()};
    request.plan = [this](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
      if (is_replay_)
        return Error(ErrorCode::key_expired, "the receipt of this key is no longer stored");
      auto plan = engine::repeatable_plan(options_, write::WhenTouched::kRefused);
      plan.build = [this](const table::Image&) { return area_.net_changes(); };
      plan.domain_reads = area_.domain_reads();
      return plan;
    };
    return write::commit_request(writer_, request, options_);
  }

 private:
  /// A transaction changes the schema or uses data, but not both.
  Status use_data() {
    if (needs_schema_edits_) return engine::schema_statement_not_alone();
    schema_edits_.clear();
    uses_data_ = true;
    return Unit{};
  }

  /// Checks the statement against the snapshot's schema. The commit checks the rows.
  Result<QueryResult> stage_schema_statement(const engine::CompiledQuery& compiled,
                                             const engine::QueryText& query,
                                             const Parameters& parameters) {
    const bool is_optional = engine::is_optional_schema_statement(compiled);
    if (uses_data_ && !is_optional) return engine::schema_statement_not_alone();
    engine::BoundSchemaStatement bound;
    if (uses_data_) {
      bound.warnings = {engine::skipped_index_warning(engine::schema_statement_not_alone())};
    } else {
      BRAID_ASSIGN(bound, engine::bind_schema_statement(core_, compiled, parameters, options_));
    }
    if (bound.edit && !is_replay_) {
      schema::Document edited = edited_schema_.value_or(snapshot_->image().schema().document());
      BRAID_ASSIGN(bound.warnings, schema::apply_edits(edited, {&*bound.edit, 1}));
      BRAID_TRY(schema::resolve_stored(edited));
      edited_schema_ = std::move(edited);
    }
    if (bound.edit) schema_edits_.push_back(*std::move(bound.edit));
    needs_schema_edits_ = needs_schema_edits_ || !is_optional;
    add_rows_to_digest(engine::statement_digest(query, parameters));
    ++counts_.statements;
    return QueryResult{{}, {}, std::move(bound.warnings)};
  }

  void add_rows_to_digest(const base::Digest& step) {
    add_to_digest("rows", columnar::make_fields({{"digest", base::hex_of(step)}}));
  }

  // Digests are stored, so this chain must not change.
  void add_to_digest(std::string_view kind, const Value::Object& fields) {
    base::ByteWriter step;
    step.bytes(kind);
    columnar::put_fields(step, fields);
    digest_ = base::sha256({base::as_view(digest_), step.view()});
  }

  Status run(write::WriteRequest::Plan plan,
             const std::shared_ptr<embedding::VectorTable>& vectors) {
    BRAID_TRY(use_data());
    const Status staged = area_.stage_rows(write::fetching_vectors(std::move(plan.build), vectors));
    if (plan.domain_reads != nullptr) area_.domain_reads()->add(std::move(*plan.domain_reads));
    if (staged) return Unit{};
    return write::with_embedding_remedy(staged.error(), snapshot_->image().schema(), writer_);
  }

  Status run(const write::WriteRequest& request) {
    BRAID_ASSIGN(auto plan, request.plan(snapshot_->catalog()));
    return run(std::move(plan), request.vectors);
  }

  Status stage_write(const write::WriteRequest& request) {
    BRAID_TRY(use_data());
    if (!is_replay_) BRAID_TRY(run(request));
    add_rows_to_digest(request.digest);
    return Unit{};
  }

  Result<bool> has_row(TableId table_id, std::string_view id) {
    bool exists = false;
    BRAID_TRY(area_.stage_rows([&](const table::Image& image) -> Result<table::BuiltChanges> {
      BRAID_ASSIGN(const auto found, image.find(table_id, id));
      exists = found.has_value();
      table::MutationBuilder builder(image, {});
      builder.read_key(table_id, id);
      return std::move(builder).finish();
    }));
    return exists;
  }

  Result<const schema::NodeType*> find_node(const NodeId& node) {
    BRAID_ASSIGN(const schema::NodeType* const type,
                 write::find_node_table(snapshot_->image().schema(), node,
                                        std::bind_front(&Open::has_row, this)));
    if (type != nullptr) return type;
    return Error(ErrorCode::not_found, "the node does not exist").with("id", node.id);
  }

  Status update_property(const schema::NodeType& type, const std::string& id,
                         const std::string& property, const Value& value) {
    if (type.is_schemaless)
      return run(engine::apply_request(core_, writer_, {AddNode{{}, {{property, value}}, id}}));
    const auto index = type.property_index(property);
    if (!index) {
      return Error(ErrorCode::type_error, "the node's type has no property with this name")
          .with("type", type.name)
          .with("field", property);
    }
    const std::vector<std::pair<std::size_t, Value>> assigned{{*index, value}};
    return area_.stage_rows([&](const table::Image& image) -> Result<table::BuiltChanges> {
      table::MutationBuilder builder(image, {writer_.hash_salt()});
      BRAID_TRY(builder.update(type.id, id, assigned));
      return std::move(builder).finish();
    });
  }

  std::shared_ptr<const engine::SnapshotCore> snapshot_;
  engine::GraphCore& core_;
  const write::Writer& writer_;
  MutateOptions options_;
  bool is_replay_;
  engine::StagingArea area_;
  std::vector<DomainRequest> operations_;
  /// Keeps the sweep away from their chunks.
  std::map<std::string, blob::Staged, std::less<>> blobs_;
  domain::ModalityCounts counts_;
  std::vector<schema::NamedEdit> schema_edits_;
  std::optional<schema::Document> edited_schema_;
  /// Whether one of the edits is not optional.
  bool needs_schema_edits_ = false;
  bool uses_data_ = false;
  base::Digest digest_ = base::sha256("cross-modal\n");
};

CrossModalTransaction::CrossModalTransaction(std::unique_ptr<Open> open) : open_(std::move(open)) {}
CrossModalTransaction::CrossModalTransaction(CrossModalTransaction&&) noexcept = default;
CrossModalTransaction& CrossModalTransaction::operator=(CrossModalTransaction&&) noexcept = default;
CrossModalTransaction::~CrossModalTransaction() = default;

template <class Work>
auto CrossModalTransaction::while_open(const Work& work) -> decltype(work()) {
  if (open_ == nullptr)
    return Error(ErrorCode::bad_request, "the transaction has ended; begin a new one");
  BRAID_TRY(open_->check_open());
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
  return permit.run(
      {engine::need::change(options.branch, "apply")},
      [&](engine::GraphCore& core) -> Result<CrossModalTransaction> {
        MutateOptions own = *permit.options(options);
        BRAID_ASSIGN(const write::Gateway gateway, core.enter(write::Method::apply, own));
        BRAID_ASSIGN(auto snapshot, core.snapshot(options.branch, permit.caller()));
        bool is_known = false;
        if (!options.key.empty()) {
          BRAID_ASSIGN(const auto root, core.root());
          BRAID_ASSIGN(const auto use, history::find_key(core.store(), *root, own.key, own.actor));
          is_known = use && !use->operation && use->position <= snapshot->root().position;
        }
        return CrossModalTransaction(std::make_unique<Open>(std::move(snapshot), gateway.writer(),
                                                            std::move(own), is_known));
      });
}

bool CrossModalTransaction::is_replay() const { return open_ != nullptr && open_->is_replay(); }

Status CrossModalTransaction::apply(const std::vector<GraphOperation>& operations) {
  return while_open([&] { return open_->apply(operations); });
}

Result<QueryResult> CrossModalTransaction::execute(std::string_view text,
                                                   const Parameters& parameters) {
  return while_open([&] { return open_->execute(text, parameters); });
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
  if (receipt || receipt.error().kind() != ErrorKind::kUnavailable) open_.reset();
  return receipt;
}

void CrossModalTransaction::rollback() { open_.reset(); }

}  // namespace braid
