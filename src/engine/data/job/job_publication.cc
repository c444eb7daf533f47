// SPDX-License-Identifier: Apache-2.0
// job::publish(): one commit writes the results to the branch as it is now, and ends the job.
#include <map>
#include <unordered_set>
#include <utility>

#include "base/util/references.h"
#include "base/value/document.h"
#include "engine/core/access/permit.h"
#include "engine/core/guarded.h"
#include "engine/core/request_vectors.h"
#include "engine/data/job/job_access.h"
#include "engine/data/job/job_definition.h"
#include "storage/table/mutation_builder.h"
#include "storage/table/schemaless_row.h"
#include "txn/write/operation_rows.h"

namespace braid::job {
namespace {

// Digests are stored, so this encoding must not change.
base::Digest results_digest(const std::vector<NodeResult>& results) {
  base::Sha256 sum;
  sum.update("job results\n");
  for (const NodeResult& result : results) {
    base::ByteWriter row;
    row.bytes(result.node.id);
    row.bytes(result.node.type);
    row.varint(result.values.size());
    for (const Value& value : result.values) {
      const Result<Value> document = columnar::canonical_document(value);
      row.bytes(document ? columnar::encode_document(*document) : "");
    }
    sum.update(row.view());
  }
  return sum.finish();
}

class Publication {
 public:
  Publication(engine::GraphCore& core, const Lease& lease, const std::vector<NodeResult>& results)
      : core_(core), lease_(lease), results_(results), operation_(publish_request(lease)) {}

  Result<Outcome> commit(WriteOptions options) {
    BRAID_ASSIGN(writer_, core_.writer());
    BRAID_ASSIGN(job_, engine::current_job_or_stub(core_, lease_.job));
    options.branch = job_.branch;
    vectors_ = engine::make_vector_table(
        core_, engine::callers_limits(options.caller, {default_query_memory_bytes()}));
    write::WriteRequest request;
    request.method = write::Method::apply;
    request.digest = results_digest(results_);
    request.operations = {&operation_, 1};
    request.vectors = vectors_;
    request.plan = [&](const auto& catalog) -> Result<write::WriteRequest::Plan> {
      BRAID_TRY(domain::check_job_token(job_, lease_.token));
      BRAID_TRY(find_tables(catalog->schema(), options.caller));
      const DomainRequest prepare = domain::prepare_job_request(lease_);
      BRAID_TRY(
          write::commit_operations(*writer_, {&prepare, 1}, engine::job_step_options(options)));
      return write::WriteRequest::Plan{[this](const table::Image& image) { return build(image); },
                                       write::WhenTouched::kPreparedAgain};
    };
    BRAID_ASSIGN(Receipt receipt, core_.write(request, options));
    return engine::job_outcome(std::move(receipt));
  }

 private:
  /// The table that has the node in the pinned commit.
  Result<TableId> table_of(const NodeId& node, const table::Image& input,
                           const std::vector<const schema::NodeType*>& types) const {
    std::optional<TableId> found;
    for (const schema::NodeType* const type : types) {
      if (!type->is_schemaless && !node.type.empty() && node.type != type->name) continue;
      if (input.schema().node_type(type->id) == nullptr) continue;
      BRAID_ASSIGN(const auto pointer, input.find(type->id, node.id));
      if (!pointer) continue;
      if (type->is_schemaless && !job_.definition.types.empty()) {
        BRAID_ASSIGN(const table::StoredRow stored, input.read(type->id, *pointer));
        if (!table::has_label_or_type(stored.row, job_.definition.types)) continue;
      }
      if (found) return write::ambiguous_node(node.id);
      found = type->id;
    }
    if (found) return *found;
    return Error(ErrorCode::not_found, "the result names a node that is not among the job's nodes")
        .with("id", node.id)
        .with("remedy", "use the ids of the pinned commit, as \"<@job stream>\" prints them"_refs);
  }

  Status find_tables(const schema::Schema& target, const engine::CallerPointer& caller) {
    BRAID_ASSIGN(const auto input, engine::job_input(core_, job_, caller));
    BRAID_ASSIGN(const auto types, engine::job_result_types(job_.definition, target));
    std::map<TableId, std::unordered_set<std::string_view>> seen;
    tables_.clear();
    for (const NodeResult& result : results_) {
      if (result.values.size() != job_.definition.write.size()) {
        return Error(ErrorCode::bad_request,
                     "a result needs one value for each property that the job writes")
            .with("id", result.node.id);
      }
      BRAID_ASSIGN(tables_.emplace_back(), table_of(result.node, input->image(), types));
      if (!seen[tables_.back()].insert(result.node.id).second)
        return Error(ErrorCode::key_conflict, "the result has two rows for one node")
            .with("id", result.node.id);
    }
    return Unit{};
  }

  /// Returns false if the node no longer exists.
  Result<bool> update(const table::Image& image, TableId table_id, const NodeResult& result,
                      table::MutationBuilder& builder) const {
    BRAID_ASSIGN(const auto pointer, image.find(table_id, result.node.id));
    if (!pointer) {
      builder.read_key(table_id, result.node.id);
      return false;
    }
    const schema::NodeType& type = *image.schema().node_type(table_id);
    AddNode node;
    if (!type.is_schemaless) node.labels.push_back(type.name);
    for (std::size_t i = 0; i < result.values.size(); ++i)
      node.properties.emplace(job_.definition.write[i], result.values[i]);
    BRAID_ASSIGN(table::RowWrite row, write::row_of(image.schema(), node));
    if (type.is_schemaless) {
      BRAID_ASSIGN(const table::StoredRow stored, image.read(table_id, *pointer));
      BRAID_TRY(write::merge_schemaless(row, &stored.row));
    }
    BRAID_TRY(builder.update(table_id, result.node.id, row.assigned, &job_.definition.write));
    return true;
  }

  Result<table::BuiltChanges> build(const table::Image& image) {
    table::MutationBuilder builder(image, {writer_->hash_salt(), vectors_.get()});
    std::uint64_t written = 0;
    for (std::size_t i = 0; i < results_.size(); ++i) {
      const Result<bool> exists = update(image, tables_[i], results_[i], builder);
      if (!exists)
        return exists.error().detail("id") != nullptr
                   ? exists.error()
                   : exists.error().with("id", results_[i].node.id);
      if (*exists) ++written;
    }
    // The operation is decided after the last build, and the request digest has been computed.
    operation_.arguments =
        domain::publish_job_request(lease_, written, results_.size() - written).arguments;
    return std::move(builder).finish();
  }

  engine::GraphCore& core_;
  const Lease lease_;
  const std::vector<NodeResult>& results_;
  DomainRequest operation_;
  const write::Writer* writer_ = nullptr;
  domain::JobRecord job_;
  std::shared_ptr<embedding::VectorTable> vectors_;
  /// One for each result.
  std::vector<TableId> tables_;
};

}  // namespace

Result<Outcome> publish(Graph& graph, const Lease& lease, const std::vector<NodeResult>& results,
                        const WriteOptions& options) {
  return engine::guarded([&]() -> Result<Outcome> {
    BRAID_ASSIGN(auto* const core, engine::core_for_job_results(graph, lease.job, "apply"));
    return Publication(*core, lease, results).commit(*engine::Permit(graph).options(options));
  });
}

}  // namespace braid::job
