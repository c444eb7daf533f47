// SPDX-License-Identifier: Apache-2.0
// backfill_embeddings(): finds the rows on one snapshot, and updates each as it is at its commit.
#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "braid/embedding.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/core/snapshot_core.h"
#include "storage/schema/vector_models.h"
#include "storage/table/mutation_builder.h"
#include "storage/table/named_constraints.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/protection.h"
#include "txn/merge/revision_lock.h"
#include "txn/migration/schema_operation.h"
#include "txn/write/callers_function.h"
#include "txn/write/progress_counter.h"

namespace braid::engine {
namespace {

/// Vectors are kept between commits up to this size, so that a repeated text is sent once.
constexpr std::uint64_t kVectorCacheBytes = std::uint64_t{64} << 20;
constexpr std::size_t kRefusedRowsListed = 1'000;

/// `name` is a node type, or a label in a schemaless graph.
bool has_vectors_of(const schema::NodeType& type, const std::string& name) {
  return (type.is_schemaless || type.name == name) && !table::embeds_for(type, {&name, 1}).empty();
}

Result<std::vector<const schema::NodeType*>> types_to_backfill(
    const schema::Schema& schema, const std::vector<std::string>& names) {
  const char* const remedy = schema.is_schemaless()
                                 ? "create a vector index with the setting `embed.source`"
                                 : "add one, such as: embedding: Vector(768)? @embed(\"text\")";
  for (const std::string& name : names) {
    const auto has_it = [&](const schema::NodeType& type) { return has_vectors_of(type, name); };
    if (std::ranges::any_of(schema.node_types(), has_it)) continue;
    return Error(ErrorCode::bad_request,
                 fmt::format("no node type or label \"{}\" has a computed vector", name))
        .with("type", name)
        .with("remedy", remedy);
  }
  std::vector<const schema::NodeType*> types;
  for (const schema::NodeType& type : schema.node_types()) {
    const auto is_own = [&](const std::string& name) { return has_vectors_of(type, name); };
    if (!type.embeds.empty() && (names.empty() || std::ranges::any_of(names, is_own)))
      types.push_back(&type);
  }
  if (!types.empty()) return types;
  return Error(ErrorCode::bad_request, "the graph has no computed vector").with("remedy", remedy);
}

class Backfill {
 public:
  Backfill(GraphCore& core, const BackfillOptions& options, const Permit& permit)
      : core_(core), options_(options), permit_(permit) {
    write_options_.branch = options.branch;
    write_options_.actor = options.actor;
    write_options_.purpose = options.purpose;
    write_options_.fence = options.fence;
    write_options_.caller = permit.caller();
  }

  Result<BackfillReport> run() {
    BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::mutate, write_options_));
    hash_salt_ = gateway.writer().hash_salt();
    if (core_.embedder() == nullptr) {
      return Error(ErrorCode::bad_request, "no embedding endpoint is configured")
          .with("remedy", embedding::kConfigureEndpoint);
    }
    if (options_.rows_per_commit == 0)
      return Error(ErrorCode::bad_request, "rows_per_commit must be at least 1");
    vectors_ = make_vector_table(
        core_, callers_limits(write_options_.caller,
                              {default_query_memory_bytes(), 0, options_.cancellation}));
    vectors_->continue_after_refusals();
    BRAID_ASSIGN(auto snapshot, core_.snapshot(options_.branch, write_options_.caller));
    // Before the endpoint is asked for vectors that could not be committed.
    const manifest::Root& root = snapshot->root();
    BRAID_TRY(commit::check_unprotected(root.view(), root.position, snapshot->branch()));
    if (options_.all) {
      BRAID_TRY(types_to_backfill(snapshot->image().schema(), options_.types));
      BRAID_TRY(change_models(gateway.writer(), snapshot->catalog()));
      BRAID_ASSIGN(snapshot, core_.snapshot(options_.branch, write_options_.caller));
    }
    BRAID_ASSIGN(const auto types, types_to_backfill(snapshot->image().schema(), options_.types));
    if (options_.stages) BRAID_TRY(begin_counting(snapshot->image(), types));
    for (const schema::NodeType* const type : types) {
      const Status filled = fill(snapshot->image(), *type);
      if (!filled) return with_progress(filled.error());
    }
    if (!first_refusal_) return report_;
    return with_progress(first_refusal_->prefixed(
        fmt::format("{} of the rows cannot be embedded, and the others are done; the first is",
                    refused_rows_)));
  }

 private:
  /// What one build of a commit leaves out, and the models that it records.
  struct Refusals {
    std::vector<Error> errors;
    table::VectorGaps gaps;
    std::uint64_t rows = 0;
  };

  static std::pair<TableId, std::size_t> place_of(const schema::NodeType& type,
                                                  const schema::Embed& embed) {
    return {type.id, static_cast<std::size_t>(&embed - type.embeds.data())};
  }

  /// The model that the vector is to have. Without a configured name, it keeps its own.
  std::string next_model(const schema::NodeType& type, const schema::Embed& embed) const {
    const std::string model = vectors_->default_model();
    const auto is_own = [&](const std::string& name) {
      return type.is_schemaless ? std::ranges::count(embed.index->labels, name) > 0
                                : type.name == name;
    };
    const bool is_named =
        model != schema::kEndpointsModel || core_.options().open.embedding->model == model;
    const bool is_selected = options_.types.empty() || std::ranges::any_of(options_.types, is_own);
    return embed.is_recorded && is_named && is_selected ? model : embed.model;
  }

  /// Commits the new models, so that no version has vectors of two.
  Status change_models(const write::Writer& writer,
                       const std::shared_ptr<const schema::Catalog>& catalog) {
    const schema::ModelChoice choose = std::bind_front(&Backfill::next_model, this);
    BRAID_ASSIGN(const auto next, schema::with_models(catalog, choose));
    if (next == catalog) return Unit{};
    BRAID_TRY(
        permit_.check(need::on_target(Action::kSchemaApply, {}, options_.branch, "apply_schema")));
    // A model that does not answer must not cost the present vectors.
    for (const schema::NodeType& type : catalog->schema().node_types()) {
      for (const schema::Embed& embed : type.embeds) {
        const std::string model = choose(type, embed);
        if (model == embed.model) continue;
        BRAID_TRY(vectors_->vector_of("test", model, embed.dimensions));
        BRAID_TRY(vectors_->fetch());
        BRAID_TRY(vectors_->vector_of("test", model, embed.dimensions));
      }
    }
    Result<Receipt> changed = [&] {
      const merge::RevisionLock lock(core_.revision_mutex());
      return merge::change_models(writer, choose, write_options_);
    }();
    if (!changed && changed.error().code() == ErrorCode::constraint_violation)
      changed = replace_at_once(choose);
    if (!changed) return changed.error();
    // The rows that have only lost their vectors count when they get new ones.
    const std::uint64_t nodes = replaced_.empty() ? 0 : changed->nodes_updated;
    if (changed->commit) report_ = {nodes, 1, changed->commit};
    return Unit{};
  }

  /// For vectors that cannot be null in between.
  Result<Receipt> replace_at_once(const schema::ModelChoice& choose) {
    write::WriteRequest request;
    request.digest = base::sha256("embed\n");
    request.vectors = vectors_;
    request.plan = [&](const auto& catalog) -> Result<write::WriteRequest::Plan> {
      BRAID_ASSIGN(auto next, schema::with_models(catalog, choose));
      return write::WriteRequest::Plan{
          [this, next](const table::Image& image) { return replace_all(image, next->schema()); },
          write::WhenTouched::kPreparedOutside};
    };
    return core_.write(request, write_options_);
  }

  Result<table::BuiltChanges> replace_all(const table::Image& image, const schema::Schema& next) {
    pending_ = {};
    replaced_.clear();
    table::MutationBuilder builder(image, {hash_salt_});
    std::vector<table::FirstModel> models;
    for (const schema::NodeType& type : next.node_types()) {
      for (const schema::Embed& embed : type.embeds) {
        const auto place = place_of(type, embed);
        if (image.schema().node_type(type.id)->embeds[place.second].model == embed.model) continue;
        replaced_.insert(place);
        models.push_back({type.id, place.second, embed.model});
        builder.read_table(type.id);
      }
      if (models.empty() || models.back().table != type.id) continue;
      BRAID_TRY(image.scan(type.id, [&](const table::StoredRow& stored) -> Status {
        table::RowImage row = stored.row;
        for (const schema::Embed* const embed : table::embeds_of(type, row)) {
          if (replaced_.contains(place_of(type, *embed)) && needs_update(type, *embed, row))
            BRAID_TRY(update(type, *embed, row, builder));
        }
        return pending_.errors.empty() ? Status(Unit{}) : pending_.errors.front();
      }));
    }
    BRAID_ASSIGN(table::BuiltChanges built, std::move(builder).finish());
    built.counts.vector_gaps.models = std::move(models);
    return built;
  }

  Error with_progress(const Error& error) const {
    Error out = base::without_span(error).with("nodes_updated", report_.nodes_updated);
    if (report_.commits > 0) out = out.with("parts_committed", report_.commits);
    if (refused_rows_ > 0) out = out.with("rows_refused", refused_rows_);
    for (const std::string& line : refusal_lines_) out = out.with("refused", line);
    return out;
  }

  bool needs_update(const schema::NodeType& type, const schema::Embed& embed,
                    const table::RowImage& row) const {
    const bool has_text =
        table::embeddable_text(table::value_of_member(row.values, embed.text())) != nullptr;
    const Value& vector = table::value_of_member(row.values, embed.vector());
    if (has_text && table::floats_in(vector).size() != embed.dimensions) return true;
    if (vector.is_null()) return false;
    return options_.all &&
           (has_text || type.is_schemaless || type.properties[embed.property].type.nullable);
  }

  table::Embeds due_embeds(const schema::NodeType& type, const table::RowImage& row) const {
    if (type.is_schemaless && !options_.types.empty() &&
        !table::has_label_or_type(row, options_.types))
      return {};
    table::Embeds embeds = table::embeds_of(type, row);
    std::erase_if(embeds, [&](const auto* embed) {
      return replaced_.contains(place_of(type, *embed)) || !needs_update(type, *embed, row);
    });
    return embeds;
  }

  Status scan_due(const table::Image& image, const schema::NodeType& type,
                  const std::function<Status(const std::string& id)>& visit) const {
    return image.scan(type.id, [&](const table::StoredRow& stored) -> Status {
      if (options_.cancellation && options_.cancellation->is_cancelled())
        return Error(ErrorCode::cancelled, "the backfill was cancelled");
      return due_embeds(type, stored.row).empty() ? Status(Unit{}) : visit(stored.row.id);
    });
  }

  Status begin_counting(const table::Image& image,
                        const std::vector<const schema::NodeType*>& types) {
    std::uint64_t total = 0;
    const auto count = [&total](const std::string& /*id*/) -> Status {
      ++total;
      return Unit{};
    };
    for (const schema::NodeType* const type : types) BRAID_TRY(scan_due(image, *type, count));
    vectors_->on_answer([this] { counter_.add_one_below(rows_taken_); });
    return total == 0 ? Status(Unit{}) : counter_.begin("computing vectors", total);
  }

  Status fill(const table::Image& image, const schema::NodeType& type) {
    BRAID_TRY(scan_due(image, type, [&](const std::string& id) -> Status {
      ids_.push_back(id);
      ++rows_taken_;
      return ids_.size() < options_.rows_per_commit ? Status(Unit{}) : commit_rows(type.id);
    }));
    return ids_.empty() ? Status(Unit{}) : commit_rows(type.id);
  }

  Result<table::BuiltChanges> build(TableId table_id, const table::Image& image) {
    pending_ = {};
    const schema::NodeType* const type = image.schema().node_type(table_id);
    if (type == nullptr) return table::BuiltChanges();  // dropped since the scan
    table::MutationBuilder builder(image, {hash_salt_});
    for (const std::string& id : ids_) {
      BRAID_ASSIGN(auto stored, image.row(table_id, id));
      if (!stored) continue;
      const std::size_t errors = pending_.errors.size();
      for (const schema::Embed* const embed : due_embeds(*type, stored->row))
        BRAID_TRY(update(*type, *embed, stored->row, builder));
      if (pending_.errors.size() > errors) pending_.rows += 1;
    }
    BRAID_ASSIGN(table::BuiltChanges built, std::move(builder).finish());
    built.counts.vector_gaps = pending_.gaps;
    return built;
  }

  Status update(const schema::NodeType& type, const schema::Embed& embed, table::RowImage& row,
                table::MutationBuilder& builder) {
    const Value& text = table::value_of_member(row.values, embed.text());
    const std::string* const characters = table::embeddable_text(text);
    if (has_endpoint_failed_ && characters != nullptr &&
        !vectors_->knows(*characters, embed.model, embed.dimensions))
      return Unit{};
    const auto vector = table::embedded_vector(type, embed, text, *vectors_);
    if (vector) {
      if (!vector->is_null())
        table::note_model(type, embed, vectors_->default_model(), pending_.gaps);
      table::assign_member(row.values, embed.vector(), *vector);
      const std::vector<std::string> named{
          type.is_schemaless ? embed.vector_field : type.properties[embed.property].name};
      return builder.update(type.id, row.id, {{embed.property, row.values[embed.property]}},
                            &named);
    }
    if (vector.error().reason() != ErrorReason::kTextRefused) return vector.error();
    pending_.errors.push_back(table::with_refused_row(vector.error(), type, embed, row.id));
    return Unit{};
  }

  Status commit_rows(TableId table_id) {
    Status committed = commit_once(table_id);
    if (committed) return committed;
    const ErrorReason reason = committed.error().reason();
    if (reason != ErrorReason::kEmbeddingFailed && reason != ErrorReason::kTextRefused)
      return committed;
    // Keeps the vectors that did arrive. Otherwise a quota that is smaller than one commit would
    // stop every run at the same rows.
    has_endpoint_failed_ = true;
    BRAID_TRY(commit_once(table_id));
    return committed;
  }

  Status commit_once(TableId table_id) {
    write::WriteRequest request;
    request.digest = base::sha256("embed\n");  // each commit has a fresh key
    request.vectors = vectors_;
    request.plan = [&](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
      return write::WriteRequest::Plan{
          [this, table_id](const table::Image& image) { return build(table_id, image); },
          write::WhenTouched::kPreparedAgain};
    };
    BRAID_ASSIGN(const Receipt receipt, core_.write(request, write_options_));
    ids_.clear();
    refused_rows_ += pending_.rows;
    for (const Error& error : pending_.errors) {
      if (!first_refusal_) first_refusal_ = error;
      if (refusal_lines_.size() < kRefusedRowsListed) refusal_lines_.push_back(error.message());
    }
    vectors_->trim(kVectorCacheBytes);
    if (!has_endpoint_failed_) BRAID_TRY(counter_.reach(rows_taken_));
    if (!receipt.commit) return Unit{};
    report_ = {report_.nodes_updated + receipt.nodes_updated, report_.commits + 1, receipt.commit};
    return write::call_out("progress", [&]() -> Status {
      if (options_.progress) options_.progress(report_);
      return Unit{};
    });
  }

  GraphCore& core_;
  const BackfillOptions& options_;
  const Permit& permit_;
  WriteOptions write_options_;
  std::uint64_t hash_salt_ = 0;
  std::shared_ptr<embedding::VectorTable> vectors_;
  /// The rows of the next commit.
  std::vector<std::string> ids_;
  Refusals pending_;
  bool has_endpoint_failed_ = false;
  /// The tables and the positions of the vectors that replace_at_once() has computed.
  std::set<std::pair<TableId, std::size_t>> replaced_;
  BackfillReport report_;
  write::ProgressCounter counter_{options_.stages};
  /// Those of the earlier commits and of the next one.
  std::uint64_t rows_taken_ = 0;
  std::uint64_t refused_rows_ = 0;
  std::optional<Error> first_refusal_;
  std::vector<std::string> refusal_lines_;
};

}  // namespace
}  // namespace braid::engine

namespace braid {

Result<BackfillReport> backfill_embeddings(Graph& graph, const BackfillOptions& options) {
  const engine::Permit permit(graph);
  return permit.run({engine::need::change(options.branch, "mutate")}, [&](engine::GraphCore& core) {
    return engine::Backfill(core, *permit.options(options), permit).run();
  });
}

}  // namespace braid
