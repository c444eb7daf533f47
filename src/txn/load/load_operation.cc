// SPDX-License-Identifier: Apache-2.0
// Graph::load: look the key up, read and parse, build on a snapshot; commit inline what one record
// carries, and what is larger by fragments that the record pins.
#include "txn/load/load_operation.h"

#include <algorithm>
#include <functional>
#include <tuple>

#include <fmt/format.h>

#include "base/env/real.h"
#include "braid/caller.h"
#include "storage/table/row_filter.h"
#include "txn/commit/conditions.h"
#include "txn/history/branches.h"
#include "txn/history/topologies.h"
#include "txn/history/visible_domains.h"
#include "txn/load/adopted_loads.h"
#include "txn/load/load_checks.h"
#include "txn/load/load_endpoints.h"
#include "txn/load/load_input.h"
#include "txn/load/load_memory.h"
#include "txn/load/load_pieces.h"
#include "txn/load/load_retry.h"
#include "txn/load/load_vectors.h"
#include "txn/load/loaded_inputs.h"
#include "txn/load/planned_load.h"
#include "txn/load/refresh_load.h"
#include "txn/write/branch_operation.h"
#include "txn/write/embedded_write.h"
#include "txn/write/operation_rows.h"
#include "txn/write/staged_write.h"
#include "txn/write/write_operation.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

table::WriteMode write_mode_of(LoadMode mode) {
  switch (mode) {
    case LoadMode::kAppend: return table::WriteMode::append;
    case LoadMode::kMerge: return table::WriteMode::merge;
    case LoadMode::kRefresh:
    case LoadMode::kReplace: return table::WriteMode::replace;
    case LoadMode::kOverwrite: return table::WriteMode::overwrite;
  }
  return table::WriteMode::append;
}

// A key of the footprint with its memory.
constexpr std::uint64_t kKeyBytes = 112;
// So few rows are built at once, unless they are large.
constexpr std::size_t kPieceRowsMin = 16'384;
// More rows are built faster in pieces, however much memory there is.
constexpr std::size_t kOnePieceRowsMax = 262'144;

/// A load that has been read and parsed: prepared and committed as often as it takes.
class LoadAttempts {
 public:
  /// The rows point into `catalog`, the branch's, or into that of `grown` unless it is null.
  LoadAttempts(const Gateway& gateway, const LoadOptions& options, PlannedRows& planned,
               std::shared_ptr<const schema::Catalog> catalog, const table::BuildOptions& build,
               const base::Budget& budget, const StepLimits& limits, LoadSchema* grown = nullptr)
      : writer_(gateway.writer()),
        gateway_(gateway),
        options_(options),
        rows_(planned.rows),
        planned_(planned),
        inputs_(planned, writer_.hash_salt()),
        stored_catalog_(std::move(catalog)),
        grown_(grown),
        catalog_(grown != nullptr ? grown->catalog() : stored_catalog_),
        build_(build),
        budget_(budget),
        limits_(limits) {}

  Result<commit::Outcome> run(commit::MutationBatch& batch,
                              std::shared_ptr<const manifest::Root> root) {
    const auto commit = [this](commit::PreparedChange& change,
                               const table::Image& image) -> Result<commit::Outcome> {
      BRAID_TRY(complete_rows(image));
      BRAID_TRY(budget_.poll());
      change.reliance = reliance(image);
      if (is_one_piece(image)) return commit_whole(change, image);
      BRAID_TRY(writer_.claim_space(/*only_deletes=*/false));
      return commit_pieces(change, image);
    };
    Attempts attempts{when_touched(), commit, stored_catalog_.get()};
    if (grown_ != nullptr) attempts.image = std::bind_front(&LoadSchema::image, grown_);
    return commit_attempts(gateway_, batch, options_, std::move(root), attempts);
  }

  Status record_inputs(commit::MutationBatch& batch) { return inputs_.record(batch); }

  /// Builds the rows as run() does, and writes nothing.
  Result<commit::Outcome> dry_run(const table::Image& image, const manifest::Branch& branch) {
    BRAID_TRY(complete_rows(image));
    commit::Outcome outcome;
    outcome.receipt.version = branch.version;
    if (is_one_piece(image)) {
      BRAID_ASSIGN(const table::BuiltChanges built, build_in_memory(image));
      outcome.receipt.counts = built.counts;
    } else {
      BRAID_ASSIGN(const StagedPieces staged, stage(image, {}));
      outcome.receipt.counts = staged.built.counts;
    }
    return outcome;
  }

  /// Lets a refresh try the rows before they are stored. Returns false if they are not to be.
  Result<bool> rehearse(const table::Image& image) {
    RefreshLoad* const refresh = planned_.refresh();
    if (refresh == nullptr || !refresh->rehearses()) return true;
    BRAID_TRY(complete_rows(image));
    if (!rows_.is_in_memory() || rows_.built_bytes() > options_.memory_bytes / 2 ||
        (grown_ != nullptr && grown_->writes_rows()))
      return true;
    BRAID_ASSIGN(const auto root, writer_.root());
    BRAID_ASSIGN(auto catalog, planned_.catalog_after(*root, *stored_catalog_, grown_));
    BRAID_ASSIGN(table::BuiltChanges built, build_in_memory(image));
    return refresh->rehearse({std::move(built.changes), std::move(catalog)});
  }

  /// Builds all rows at once, in memory.
  Result<table::BuiltChanges> build_in_memory(const table::Image& image) {
    BRAID_ASSIGN(const table::PackedRows all, rows_.all());
    return table::build_changes(all, build_, image, limits_.go_on);
  }

  /// Adds what depends on the image: the tables of edges, and the edges of foreign keys.
  Status complete_rows(const table::Image& image) {
    if (rows_.has_unknown_endpoints())
      BRAID_TRY(resolve_endpoint_types(rows_, image, build_, limits_));
    BRAID_ASSIGN(build_.derived, planned_.derive(image));
    if (planned_.is_active()) all_ = nullptr;
    return Unit{};
  }

  /// Removes the rows that the load skips, and adds the `@embed` vectors.
  Status prepare_rows(const table::Image& image, BadRows& bad_rows) {
    if (bad_rows.failure() != nullptr) return fail(*bad_rows.failure(), image, bad_rows);
    BRAID_TRY(planned_.identify(image));
    BRAID_ASSIGN(const bool needs_vectors, LoadVectors::are_needed(rows_, catalog_->schema()));
    std::optional<LoadVectors> vectors = needs_vectors ? make_vectors(image) : std::nullopt;
    if (!options_.skip_bad_rows && (!vectors || writer_.options().embedder == nullptr)) {
      if (vectors) BRAID_TRY(add_vectors(*vectors, bad_rows));
      if (!bad_rows.foreign_keys().skips_dangling()) return Unit{};
      BRAID_TRY(bad_rows.match_foreign_keys(rows_, image, build_.mode));
      return bad_rows.remove_rejected(rows_);
    }
    Status prepared = screen_and_embed(image, bad_rows, vectors);
    if (const Error* const failure = bad_rows.failure()) {
      bad_rows.report();
      return with_embedding_remedy(*failure, image.schema(), writer_);
    }
    return prepared ? bad_rows.remove_rejected(rows_) : prepared;
  }

  const table::VectorGaps& vector_gaps() const { return vector_gaps_; }

  void report_gaps(commit::Outcome& outcome, const BadRows& bad_rows) const {
    outcome.receipt.counts.vector_gaps = vector_gaps_;
    std::ignore = warn_of_gaps(vector_gaps_, bad_rows);  // the load has succeeded in any case
  }

  /// Reports the bad rows of a load that has failed with `error`, and returns the error.
  Error fail(Error error, const table::Image& image, BadRows& bad_rows) {
    error = with_embedding_remedy(error, image.schema(), writer_);
    if (!options_.bad_row || options_.skip_bad_rows || !planned_.drop_derived()) return error;
    std::optional<LoadVectors> vectors = make_vectors(image);
    static_cast<void>(screen(image, bad_rows, vectors).ok());  // an error only ends the search
    bad_rows.report();
    return error;
  }

  /// The same for an error of the builders, which need not be about a row.
  Error fail_at_row(const Error& error, const table::Image& image, BadRows& bad_rows) {
    return error.detail("row") == nullptr ? error : fail(rows_.locate(error), image, bad_rows);
  }

 private:
  std::optional<LoadVectors> make_vectors(const table::Image& image) const {
    if (!LoadVectors::may_be_needed(rows_, catalog_->schema())) return std::nullopt;
    const table::Image* replaced = build_.mode == table::WriteMode::overwrite ? &image : nullptr;
    if (const RefreshLoad* const refresh = planned_.refresh()) replaced = &refresh->target();
    return std::optional<LoadVectors>(std::in_place, writer_, options_, image, replaced,
                                      rows_.stamps());
  }

  Status add_vectors(LoadVectors& vectors, BadRows& bad_rows) {
    BRAID_TRY(vectors.fill(rows_, bad_rows, limits_.progress));
    vector_gaps_ = vectors.gaps();
    vectors_rely_on_image_ = vectors.relies_on_image();
    return Unit{};
  }

  Status screen(const table::Image& image, BadRows& bad_rows, std::optional<LoadVectors>& vectors) {
    return bad_rows.screen(rows_, image, build_.mode, vectors ? &*vectors : nullptr);
  }

  /// Checks the rows first, so that an invalid load sends no text to the endpoint.
  Status screen_and_embed(const table::Image& image, BadRows& bad_rows,
                          std::optional<LoadVectors>& vectors) {
    BRAID_TRY(screen(image, bad_rows, vectors));
    if (!vectors || bad_rows.failure() != nullptr) return Unit{};
    BRAID_TRY(add_vectors(*vectors, bad_rows));
    if (!vectors->has_refusals() || !options_.skip_bad_rows) return Unit{};
    // Other rows may depend on the refused ones, as their edges do.
    return bad_rows.screen(rows_, image, build_.mode, nullptr);
  }

  /// Each thread needs some memory. With plenty of it, further threads work while others sync.
  std::size_t piece_threads() const {
    const std::uint64_t mib = share_of(options_, kPiecesShare) >> 20U;
    const std::size_t with_waiting = build_.crew.for_files().threads();
    if (mib / with_waiting >= 64) return with_waiting;
    return std::clamp<std::size_t>(mib / 8, 1, build_.crew.threads());
  }

  Result<StagedPieces> stage(const table::Image& image, const Ulid& operation) const {
    const std::size_t threads = piece_threads();
    PieceOptions pieces{
        .build = build_,
        .piece_rows = std::max(rows_.size() / build_.crew.threads() + 1, kOnePieceRowsMax),
        .piece_bytes = share_of(options_, kPiecesShare) / threads,
        .sorted_bytes = share_of(options_, kSortedShare),
        .id_bytes = share_of(options_, kIdsShare),
        .moved_bytes = share_of(options_, kStepShare),
        .keys_max = share_of(options_, kKeysShare) / kKeyBytes,
        .is_dry_run = options_.dry_run,
        .progress = limits_.progress};
    pieces.build.crew = env::Crew(writer_.env().workers, threads);
    pieces.go_on = limits_.go_on;
    // Its files tell as much as its keys would (docs/decisions/0027).
    if (reliance(image) == commit::Reliance::kOwnRows) pieces.keys_max = kPieceRowsMin;
    const LoadSizes& sizes = writer_.options().load;
    if (sizes.rows_bytes != 0) pieces.sorted_bytes = pieces.id_bytes = sizes.rows_bytes;
    if (sizes.piece_rows != 0) pieces.piece_rows = std::max(sizes.piece_rows, rows_.size() / 8);
    if (sizes.keys_max != 0) pieces.keys_max = sizes.keys_max;
    // Under row rules, an edge also depends on the values of its endpoints.
    const auto reads = std::make_shared<table::VisibilityReads>();
    BRAID_ASSIGN(StagedPieces staged,
                 stage_pieces(writer_.env(), rows_, pieces, image.restricted(image.filter(), reads),
                              writer_.fragments(), operation));
    reads->append_to(staged.built.footprint, image.branch());
    return staged;
  }

  /// Who overwrites means the rows that were there, and not those that came meanwhile.
  WhenTouched when_touched() const {
    return build_.mode == table::WriteMode::overwrite || vectors_rely_on_image_
               ? WhenTouched::kRefused
               : WhenTouched::kPreparedAgain;
  }

  bool may_move_edges() const {
    return build_.mode == table::WriteMode::replace && rows_.named(true) > 0;
  }

  /// Whether the rows depend on nothing but rows of the same ids, and the ends of edges. Which
  /// unique constraints apply to schemaless rows is known only once they are built.
  bool are_rows_independent(const schema::Schema& schema) const {
    const auto& types = rows_.types();
    const auto is_counted = [&](const schema::EdgeType& edge) {
      return edge.cardinality.limits() &&
             (types.contains(&edge) || types.contains(&schema.from_type(edge)));
    };
    const auto is_dependent = [&](const schema::RecordType* type) {
      const schema::EdgeType* const edge = schema.edge_type(type->id);
      return (!type->uniques.empty() && !type->is_schemaless) ||
             (edge != nullptr && may_move_edges() && table::can_change_table(*edge));
    };
    return build_.mode != table::WriteMode::overwrite &&
           std::ranges::none_of(types, is_dependent) &&
           std::ranges::none_of(schema.edge_types(), is_counted);
  }

  /// Before it is known whether all of its rows are written.
  commit::Reliance reliance(const table::Image& image) const {
    if (grown_ != nullptr || image.is_restricted() || !are_rows_independent(image.schema()))
      return commit::Reliance::kAnyRow;
    return build_.mode == table::WriteMode::append ? commit::Reliance::kOwnRows
                                                   : commit::Reliance::kOwnAndPresentRows;
  }

  bool is_one_piece(const table::Image& image) const {
    if (!rows_.is_in_memory() || (grown_ != nullptr && grown_->writes_rows())) return false;
    if (const std::size_t rows = writer_.options().load.piece_rows) return rows_.size() <= rows;
    if (rows_.size() <= kPieceRowsMin) return rows_.built_bytes() <= options_.memory_bytes / 2;
    // Pieces are faster, but they write files even if few rows change, and may have more conflicts.
    return reliance(image) != commit::Reliance::kOwnRows && rows_.size() <= kOnePieceRowsMax &&
           rows_.built_bytes() <= share_of(options_, kPiecesShare) / 2;
  }

  /// What the plan has made the load read, beside its rows.
  table::Footprint reads(const table::Image& image) const {
    table::Footprint reads = planned_.reads();
    if (grown_ == nullptr) reads.add(planned_.key_reads(image));
    return reads;
  }

  Result<commit::Outcome> commit_whole(commit::PreparedChange& change, const table::Image& image) {
    BRAID_TRY(limits_.progress.begin("writing"));
    if (all_ == nullptr) {
      BRAID_ASSIGN(table::PackedRows all, rows_.all());
      all_ = std::make_shared<const table::PackedRows>(std::move(all));
    }
    if (std::ranges::any_of(rows_.types(), [](const auto* type) { return !type->uniques.empty(); }))
      change.reliance = commit::Reliance::kAnyRow;
    BRAID_TRY(planned_.store(writer_, image, grown_, change));
    BRAID_ASSIGN(const auto marks, inputs_.marks());
    change.build = [marks, rows = all_, build = build_, reads = reads(image), &budget = budget_,
                    grown = grown_, kept_alive = catalog_,
                    gaps = vector_gaps_](const table::Image& of) {
      Result<table::BuiltChanges> built =
          table::build_changes(*rows, build, of, [&budget] { return budget.poll(); });
      if (built) built->footprint.add(reads);
      if (built) built->counts.vector_gaps = gaps;
      if (built && !built->changes.empty())
        built->marks.insert(built->marks.end(), marks.begin(), marks.end());
      if (built && grown != nullptr) grown->add_reads(built->footprint);
      return built;
    };
    const bool needs_image = may_move_edges() || planned_.is_active() || grown_ != nullptr;
    return commit_built(gateway_, change, image,
                        needs_image ? WhenTouched::kRefused : when_touched(), build_.crew);
  }

  Result<commit::Outcome> commit_pieces(commit::PreparedChange& change, const table::Image& image) {
    StagedWrite write(gateway_);
    BRAID_ASSIGN(auto answered, write.arm(change.batch));
    if (answered) return *std::move(answered);
    BRAID_ASSIGN(StagedPieces staged, stage(image, write.id()));
    if (grown_ != nullptr && grown_->writes_rows()) BRAID_TRY(grown_->add_rows(write.id(), staged));
    BRAID_TRY(budget_.poll());
    BRAID_TRY(limits_.progress.begin("committing"));
    change.built = std::move(staged.built);
    BRAID_ASSIGN(const auto marks, inputs_.marks());
    if (!staged.pins.empty())
      change.built.marks.insert(change.built.marks.end(), marks.begin(), marks.end());
    change.unique_entries = std::move(staged.unique_entries);
    if (change.unique_entries != nullptr) change.reliance = commit::Reliance::kAnyRow;
    change.revision.moved_edges = commit::moved_edges_of(std::move(change.built.moved));
    std::uint64_t written = 0;
    for (const table::Pin& pin : staged.pins) written += pin.summary.rows;
    if (written == rows_.size() && change.reliance == commit::Reliance::kOwnAndPresentRows)
      change.reliance = commit::Reliance::kOwnRows;
    change.built.footprint.add(reads(image));
    if (grown_ != nullptr) grown_->add_reads(change.built.footprint);
    BRAID_TRY(planned_.store(writer_, image, grown_, change));
    BRAID_TRY(record_models(writer_, vector_gaps_, change));
    commit::finish_footprint(change, image);
    if (staged.pins.empty() && change.catalog != nullptr) {
      change.build = [built = change.built](const table::Image&) -> Result<table::BuiltChanges> {
        return built;
      };
      BRAID_TRY(commit::prepare_inline(change, image, writer_.env().random));
      change.build = nullptr;
    } else if (!staged.pins.empty()) {
      commit::prepare_staged(change, std::move(staged.pins), std::move(staged.tables),
                             std::move(staged.rows), image.schema(), writer_.env().random);
    }
    BRAID_TRY(writer_.recorded_entries().filter(change, *writer_.store().roots.get()));
    return write.commit(change);
  }

  const Writer& writer_;
  const Gateway gateway_;
  const LoadOptions& options_;
  LoadRows& rows_;
  PlannedAttempts planned_;
  LoadedInputs inputs_;
  const std::shared_ptr<const schema::Catalog> stored_catalog_;
  LoadSchema* const grown_;
  const std::shared_ptr<const schema::Catalog> catalog_;
  table::BuildOptions build_;
  const base::Budget& budget_;
  const StepLimits& limits_;
  table::VectorGaps vector_gaps_;
  bool vectors_rely_on_image_ = false;
  /// Once they are wanted in one piece; whoever builds again may outlive this.
  std::shared_ptr<const table::PackedRows> all_;
};

/// The branch went meanwhile, and the load says where it is to begin.
bool may_begin_again(const Result<commit::Outcome>& outcome, const LoadOptions& options) {
  if (outcome || options.from.empty() || outcome.error().code() != ErrorCode::not_found) {
    return false;
  }
  const std::string* const gone = outcome.error().detail("branch");
  return gone != nullptr && *gone == options.branch;
}

/// `forking` is set if the load may create its branch. `start` is the head that it was read for.
Result<commit::Outcome> commit_rows(LoadAttempts& load, const std::optional<Gateway>& forking,
                                    commit::MutationBatch& batch, LoadOptions options,
                                    const std::shared_ptr<const manifest::Root>& root,
                                    const history::Revision& start) {
  const auto commit = [&](std::shared_ptr<const manifest::Root> on) {
    return load.run(batch, std::move(on));
  };
  const bool is_new = batch.scope.branch == BranchIncarnation{};
  if (is_new) options.resolved = start ? start->id : CommitId{};
  auto outcome = is_new ? commit_on_new_branch(*forking, batch, options, commit) : commit(root);
  for (int attempt = 1; attempt < kAttemptsMax && may_begin_again(outcome, options); ++attempt) {
    batch.scope.branch = {};
    outcome = commit_on_new_branch(*forking, batch, options, commit);
  }
  return outcome;
}

// The limit on the edges keeps the work proportional to the load, so that many small loads into a
// large graph do not rebuild its topology each time.
void store_load_topologies(const Writer& writer, const LoadOptions& options, std::uint64_t rows,
                           ProgressCounter& stages) {
  constexpr std::uint64_t kRowsMin = 1024;
  constexpr std::uint64_t kEdgesPerRow = 8;
  if (options.dry_run || rows < kRowsMin || !stages.begin("committed; indexing edges")) return;
  history::store_topologies(
      writer.store(), options.branch,
      {[&writer] { return writer.check_open(); }, share_of(options, kStepShare),
       rows * kEdgesPerRow, env::Crew(writer.env().workers, options.threads)});
}

/// read_sources(), which reports the bad rows if it fails.
Result<base::Digest> read_or_report(std::vector<LoadSource> sources, const LoadTarget& target) {
  Result<base::Digest> request = read_sources(std::move(sources), target);
  if (request) return request;
  target.bad_rows.report();
  return target.bad_rows.failure() != nullptr ? *target.bad_rows.failure() : request.error();
}

/// A load that names a start may create its branch, whether the branch is there or not (G14).
Result<std::optional<Gateway>> forking_gateway(const Writer& writer, const LoadOptions& options) {
  if (options.from.empty()) return std::optional<Gateway>();
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::create_branch, options));
  return std::optional(gateway);
}

base::Budget budget_of(const Writer& writer, const LoadOptions& options) {
  const env::Clock& clock = writer.env().clock;
  return {clock, base::request_limits(clock, options.caller.get())};
}

/// The schema change of a load, if it has one.
Result<std::unique_ptr<LoadSchema>> grown_schema(OpenLoadSchema open, const Writer& writer,
                                                 const LoadOptions& options,
                                                 const std::shared_ptr<const manifest::Root>& root,
                                                 const manifest::Branch& branch) {
  if (options.schema.empty()) return std::unique_ptr<LoadSchema>();
  if (open != nullptr) return open(writer, options, root, branch);
  return Error(ErrorCode::unsupported, "this load cannot change the schema")
      .with("field", "schema");
}

}  // namespace

Result<Receipt> commit_load(const Writer& writer, std::vector<LoadSource> sources,
                            const LoadOptions& given, const ProgressFunction& stages,
                            std::vector<LoadSource> requested, OpenLoadSchema open_schema,
                            RefreshLoad* refresh) {
  LoadOptions options = given;
  options.memory_bytes = std::min(given.memory_bytes, allowed_memory_bytes(given));
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::load, options));
  BRAID_ASSIGN(const std::optional<Gateway> forking, forking_gateway(writer, options));
  BRAID_TRY(check_load_options(options));
  base::Budget budget = budget_of(writer, options);
  base::Reservation memory(budget);
  ProgressTeller progress(options.progress, budget);
  BRAID_ASSIGN(const auto root, writer.root());
  manifest::Branch branch = history::branch_or_name(*root, options.branch);
  if (!options.from.empty()) branch.incarnation = {};  // the branch is meant by its name
  BRAID_ASSIGN(commit::MutationBatch batch, gateway.make_batch(Method::load, branch, options));
  BRAID_ASSIGN(auto receipt,
               answer_of_retry(gateway, batch, sources, requested, options, progress));
  if (receipt) return *std::move(receipt);
  // Not before the key is known to be unused: a retry may come when all of it is gone.
  BRAID_ASSIGN(branch, target_of(writer, *root, options));
  batch.scope.branch = branch.incarnation;
  BRAID_TRY(commit::check_conditions(batch, options.if_commit, branch));
  if (!options.dry_run)
    BRAID_TRY(writer.store().names.remember(batch.context.principal, options.actor));
  BRAID_ASSIGN(const auto grown, grown_schema(open_schema, writer, options, root, branch));
  BRAID_ASSIGN(const table::Image image,
               grown != nullptr
                   ? grown->image(root, branch)
                   : history::image_seen_by(writer.store(), options.caller.get(), root, branch));
  const env::Crew crew(writer.env().workers, options.threads);
  LoadRows rows(writer.env(), writer.fragments(), waiting_rows_bytes(writer, options));
  ProgressCounter counter(stages);
  const StepLimits limits = step_limits(writer, options, budget, counter);
  BadRows bad_rows(options, limits);
  const bool is_alone = root->branches.size() == 1 && !root->branches.has_several() && !forking;
  PlannedRows planned{rows, bad_rows, limits, write_mode_of(options.mode), is_alone, true, refresh};
  planned.folder = writer.options().folder;
  BRAID_ASSIGN(planned.id_basis, id_basis_of(writer, *root));
  planned.sources = [&] { return merge::sources_of(writer.store(), {root, branch, image}); };
  BRAID_TRY(read_plan(options, image.schema(), planned));
  BRAID_ASSIGN(
      batch.request_digest,
      read_or_report(
          std::move(sources),
          {writer.env(), image.schema(), options, crew, progress, rows, bad_rows, planned, limits,
           memory, [&writer] { return writer.check_open(); }, [&image] { return image; }, writer}));
  if (!requested.empty()) {
    BRAID_ASSIGN(const LoadRequest request, unparsed_request(requested, options, progress));
    batch.request_digest = planned_digest(request);
  }
  LoadAttempts load(gateway, options, planned, root->catalogs->at(branch.catalog)->catalog,
                    {planned.mode, writer.hash_salt(), crew, rows.emptied()}, budget, limits,
                    grown.get());
  BRAID_TRY(load.record_inputs(batch));
  BRAID_TRY(load.prepare_rows(image, bad_rows));
  // Lets the caller sync the skipped rows before the commit.
  if (options.skip_bad_rows) BRAID_TRY(progress.parsed_rows(0));
  const Result<bool> goes_on = load.rehearse(image);
  if (!goes_on) return load.fail_at_row(goes_on.error(), image, bad_rows);
  if (!*goes_on) return Receipt{};
  auto outcome = options.dry_run ? load.dry_run(image, branch)
                                 : commit_rows(load, forking, batch, options, root, branch.head);
  if (outcome && refresh == nullptr) store_load_topologies(writer, options, rows.size(), counter);
  if (!outcome) return load.fail_at_row(outcome.error(), image, bad_rows);
  load.report_gaps(*outcome, bad_rows);
  return to_receipt(*outcome, options.dry_run ? options.key : batch.idempotency_key);
}

Result<table::BuiltChanges> build_load(const Writer& writer, std::vector<LoadSource> sources,
                                       LoadOptions options, const EnclosingTransaction& transaction,
                                       base::Digest& request) {
  BRAID_ASSIGN(const Gateway gateway, writer.enter(Method::apply, options));
  BRAID_TRY(check_load_options(options));
  if (options.mode == LoadMode::kRefresh) {
    return Error(ErrorCode::unsupported, "a refresh cannot be part of a transaction")
        .with("field", "mode")
        .with("remedy", "refresh a branch, and then merge it");
  }
  if (!options.schema.empty()) {
    return Error(ErrorCode::unsupported, "a load in a transaction cannot change the schema")
        .with("field", "schema")
        .with("remedy", "load outside the transaction, or change the schema before it begins");
  }
  options.memory_bytes = allowed_memory_bytes(options);
  base::Budget budget = budget_of(writer, options);
  base::Reservation memory(budget);
  ProgressTeller progress(options.progress, budget);
  ProgressCounter stages(nullptr);
  const StepLimits limits = step_limits(writer, options, budget, stages);
  const env::Crew crew(writer.env().workers, options.threads);
  const table::Image& image = transaction.image;
  LoadRows rows(writer.env(), writer.fragments(), UINT64_MAX);
  rows.limit([&] { return check_fits_transaction(rows, options, transaction.bytes_max); });
  BadRows bad_rows(options, limits);
  PlannedRows planned{rows, bad_rows, limits, write_mode_of(options.mode)};
  BRAID_ASSIGN(const auto root, writer.root());
  BRAID_ASSIGN(planned.id_basis, id_basis_of(writer, *root));
  BRAID_TRY(read_plan(options, image.schema(), planned));
  BRAID_ASSIGN(request, read_or_report(std::move(sources),
                                       {writer.env(), image.schema(), options, crew, progress, rows,
                                        bad_rows, planned, limits, memory, transaction.go_on,
                                        [&image] { return image; }, writer, true}));
  LoadAttempts load(gateway, options, planned, transaction.catalog,
                    {planned.mode, writer.hash_salt(), crew, rows.emptied()}, budget, limits);
  const std::size_t parsed_rows = rows.size();
  BRAID_TRY(load.prepare_rows(image, bad_rows));
  // The footprint explains neither why a row was left out, nor what a plan or the types of
  // endpoints depend on.
  const bool has_other_reads = rows.size() < parsed_rows || rows.has_unknown_endpoints();
  const Status completed = load.complete_rows(image);
  Result<table::BuiltChanges> built = completed ? load.build_in_memory(image) : completed.error();
  if (!built) return load.fail_at_row(built.error(), image, bad_rows);
  BRAID_TRY(budget.poll());
  BRAID_TRY(transaction.go_on());
  built->counts.vector_gaps = load.vector_gaps();
  BRAID_TRY(warn_of_gaps(load.vector_gaps(), bad_rows));
  if (has_other_reads || planned.has_bindings ||
      (!planned.plan.empty() && !planned.tables.empty())) {
    for (const schema::RecordType* type : all_tables(image.schema()))
      built->footprint.tables.push_back(type->id);
  }
  return built;
}

Result<base::Digest> digest_of_load(const Writer& writer, std::vector<LoadSource> sources,
                                    const LoadOptions& options) {
  const base::Budget budget = budget_of(writer, options);
  ProgressTeller progress(options.progress, budget);
  BRAID_ASSIGN(const LoadRequest request, unparsed_request(sources, options, progress));
  return request.digest(/*with_file_names=*/true);
}

}  // namespace braid::write
