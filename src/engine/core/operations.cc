// SPDX-License-Identifier: Apache-2.0
// The operations of GraphCore. Each passes the parts that it needs to the layer that implements it.
#include <utility>

#include "engine/core/cached_files.h"
#include "engine/core/graph_core.h"
#include "engine/core/index_repair.h"
#include "engine/core/leased_roots.h"
#include "engine/core/snapshot_core.h"
#include "storage/archive/archived_log.h"
#include "storage/directory/directory_leases.h"
#include "storage/fragments/chunk_store.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/remote/storage.h"
#include "txn/domain/blob/blob_domain.h"
#include "txn/history/branches.h"
#include "txn/history/history.h"
#include "txn/maintenance/holders.h"
#include "txn/maintenance/verify/proof.h"
#include "txn/maintenance/verify/verify.h"
#include "txn/maintenance/verify/verify_back_end.h"
#include "txn/maintenance/verify/verify_files.h"
#include "txn/projection/runner.h"
#include "txn/write/branch_operation.h"
#include "txn/write/load_operation.h"

namespace braid::engine {
namespace {

WriteOptions for_whole_graph(const std::string& actor) {
  WriteOptions who;
  who.branch.clear();
  who.actor = actor;
  return who;
}

/// Cached views keep their files mapped, and a deleted file takes space until it is unmapped.
void drop_views(exec::Views& views) {
  views.note_failure(Error(ErrorCode::corrupt, "the views may refer to deleted files"));
}

/// A finding that only says that cleanup has overtaken this reader; or null.
const Error* find_lapse(const VerifyReport& report) {
  for (const Error& finding : report.findings) {
    if (finding.code() == ErrorCode::history_reclaimed && finding.detail("reader_lease") != nullptr)
      return &finding;
  }
  return nullptr;
}

}  // namespace

Result<std::shared_ptr<const SnapshotCore>> GraphCore::snapshot(std::string_view branch,
                                                                const CallerPointer& caller) {
  if (shared_ != nullptr) BRAID_TRY(await_shared_appends());
  BRAID_ASSIGN(auto present, root());
  if (shared_ != nullptr && writer_ != nullptr) shared_->files().prune_if_due();
  BRAID_ASSIGN(const manifest::Branch* found, history::find_branch(*present, branch));
  return std::make_shared<const SnapshotCore>(shared_from_this(), std::move(present), *found,
                                              SnapshotCore::Age::kLatest, caller);
}

Result<OptimizeReport> GraphCore::optimize(const OptimizeOptions& options) {
  const WriteOptions who = for_whole_graph(options.actor);
  BRAID_ASSIGN(const write::Gateway gateway, enter(write::Method::optimize, who));
  writer_->record_accepted_clock(gateway, who);
  BRAID_ASSIGN(const OptimizeReport report, maintenance_->optimize(options));
  repair_index_files(*store_, *projections_);
  // On a full disk the flush is what lets cleanup make room, and the projections follow then.
  const Status advanced = projections_->advance({}, ProjectionEffort::kAll);
  if (!advanced && advanced.error().code() != ErrorCode::no_space) return advanced.error();
  return report;
}

Result<CleanupReport> GraphCore::cleanup(const CleanupOptions& options,
                                         const maintenance::ShouldYield& should_yield) {
  const WriteOptions who = for_whole_graph(options.actor);
  BRAID_ASSIGN(const write::Gateway gateway, enter(write::Method::cleanup, who));
  if (options.keep_commits == 0U || (options.older_than_ms && *options.older_than_ms < 0)) {
    return Error(ErrorCode::bad_request, "a cleanup keeps at least one commit, and the present")
        .with("option", options.keep_commits == 0U ? "keep_commits" : "older_than_ms")
        .with("min", options.keep_commits == 0U ? 1 : 0);
  }
  if (options.dry_run) {
    BRAID_ASSIGN(const maintenance::RetentionPlan plan, maintenance_->plan_cleanup(options));
    std::optional<Position> reader;
    if (plan.expires()) {
      BRAID_ASSIGN(reader, oldest_reader());
    }
    CleanupReport preview;
    BRAID_ASSIGN(preview.held_by, maintenance::list_holders(*writer_, plan, options, reader));
    return preview;
  }
  writer_->record_accepted_clock(gateway, who);
  const auto loan = writer_->borrow_space();
  static_cast<void>(intents_->end_all().ok());  // what cannot be ended now keeps its files
  const env::Lock no_new_pins(pin_mutex_);
  maintenance::RetentionPlan plan;
  {
    const env::Lock lock(revision_mutex_);
    BRAID_ASSIGN(plan, maintenance_->plan_cleanup(options));
    for (const manifest::Branch& reference : plan.unneeded_references)
      BRAID_TRY(write::delete_if_unmoved(gateway, reference, who));
  }
  std::optional<projection::Runner::Pause> pause(std::in_place, *projections_);
  // In an older format every reader holds all history, and overlapping readers would do so for
  // ever.
  const bool expires = options.keep_commits || options.older_than_ms;
  if (expires && lock_ != nullptr && backend::has_leased_reader(env_, path_)) {
    static_cast<void>(upgrade_format(backend::kLeasesFormat).ok());
  }
  auto layers = roots_.get()->layers;
  if (loan != nullptr) drop_views(views_);
  const auto between_steps = [&] {
    const auto current = roots_.get()->layers;
    if (std::exchange(layers, current) != current) drop_views(views_);
    return should_yield && should_yield();
  };
  BRAID_ASSIGN(CleanupReport report, maintenance_->cleanup(options, plan, between_steps));
  BRAID_ASSIGN(report.held_by,
               maintenance::list_holders(*writer_, plan, options, report.kept_for_reader));
  if (report.files_removed > 0) drop_views(views_);
  pause.reset();
  if (!expires || (should_yield && should_yield())) return report;
  // The indexes of the deleted files hold their values. `projection status` reports other errors.
  const Status advanced = projections_->advance({}, ProjectionEffort::kAll);
  if (!advanced && advanced.error().code() == ErrorCode::no_space) report.lacked_space = true;
  if (advanced) return report;
  const auto statuses = projections_->status(roots_.get(), {});
  if (!statuses) return report;
  for (const ProjectionStatus& status : *statuses) {
    if (status.error && status.bytes > 0)
      report.held_by.push_back({CleanupHolder::Kind::kProjection, status.info.name});
  }
  return report;
}

Result<std::shared_ptr<const SnapshotCore>> GraphCore::snapshot(const ReadAt& at,
                                                                const CallerPointer& caller) {
  if (!at.commit && !at.time_ms && at.revision.empty()) return snapshot(at.branch, caller);
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(history::PastBranch past, history::past_branch(*store_, *present, at));
  if (leased_roots_ != nullptr) past.root = LeasedRoots::attach(past.root, present);
  return std::make_shared<const SnapshotCore>(shared_from_this(), std::move(past.root),
                                              std::move(past.branch), SnapshotCore::Age::kPast,
                                              caller);
}

Result<std::vector<BranchInfo>> GraphCore::branches() {
  BRAID_ASSIGN(const auto present, root());
  std::vector<BranchInfo> out;
  for (const manifest::Branch* const branch : present->branches.list()) {
    if (!manifest::is_hidden(branch->name)) out.push_back(history::info_of(*branch));
  }
  return out;
}

Result<write::Gateway> GraphCore::enter(write::Method method, const WriteOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  return side->enter(method, options);
}

Result<Receipt> GraphCore::load(std::vector<LoadSource> sources, const LoadOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  return write::commit_load(*side, std::move(sources), options);
}

Result<Receipt> GraphCore::write(const write::WriteRequest& request, const WriteOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  return write::commit_request(*side, request, options);
}

Result<BranchReceipt> GraphCore::create_branch(std::string_view name,
                                               const BranchOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  return write::create_branch(*side, name, options);
}

Result<BranchReceipt> GraphCore::delete_branch(std::string_view name,
                                               const BranchOptions& options) {
  BRAID_ASSIGN(const write::Writer* const side, writer());
  return write::delete_branch(*side, name, options);
}

Result<std::vector<CommitInfo>> GraphCore::history(std::string_view branch, std::uint64_t limit,
                                                   const Caller* caller) {
  BRAID_ASSIGN(const auto present, root());
  return history::list_commits(history::seen_by(*store_, caller), *present, branch, limit);
}

Result<std::vector<CommitInfo>> GraphCore::domain_log(std::string_view domain, std::uint64_t limit,
                                                      const Caller* caller) {
  BRAID_ASSIGN(const auto present, root());
  return history::list_domain_commits(history::seen_by(*store_, caller), *present, domain, limit);
}

Result<CommitDetail> GraphCore::show(std::string_view commit, const Caller* caller) {
  BRAID_ASSIGN(const auto present, root());
  return history::show_commit(history::seen_by(*store_, caller), *present, commit);
}

Result<std::vector<RecoveryInfo>> GraphCore::recoveries() {
  BRAID_ASSIGN(const auto present, root());
  return history::list_recoveries(*store_, *present);
}

Result<std::optional<KeyUse>> GraphCore::find_key(std::string_view key, std::string_view actor) {
  BRAID_ASSIGN(const auto present, root());
  return history::find_key(*store_, *present, key, actor);
}

Result<AuditHead> GraphCore::audit_head(Position up_to) {
  BRAID_ASSIGN(const auto present, root());
  return verify::audit_head(*store_, *present, up_to);
}

Result<std::string> GraphCore::prove(std::string_view commit, Position up_to) {
  BRAID_ASSIGN(const auto present, root());
  return verify::prove(*store_, *present, commit, up_to);
}

Result<std::string> GraphCore::prove_continuation(Position since, Position up_to) {
  BRAID_ASSIGN(const auto present, root());
  return verify::prove_continuation(*store_, *present, since, up_to);
}

Result<VerifyReport> GraphCore::verify() {
  Result<VerifyReport> report = VerifyReport{};
  const auto work = [&] { report = verify_still(); };
  if (maintenance_ != nullptr) {
    maintenance_->while_paused(work);
  } else {
    // A truncation by another process invalidates the replay. This root holds back a second one.
    const auto leased = root();
    const Position image = archive::image_position(*log_);
    work();
    if (report && !report->findings.empty() &&
        (archive::image_position(*log_) != image || find_lapse(*report) != nullptr))
      work();
    if (report && find_lapse(*report) != nullptr) return *find_lapse(*report);
  }
  return report;
}

Result<VerifyReport> GraphCore::verify_still() {
  BRAID_ASSIGN(const auto leased, root());
  std::vector<env::DamagedFile> lost;
  if (shared_ != nullptr) {
    shared_->files().drop_derived_copies();
    BRAID_ASSIGN(lost, verify::check_back_end(*store_, *leased, path_));
  }
  // A state that cannot be brought up to date is compared at the position where it stands.
  static_cast<void>(drain_state().ok());
  const auto before = roots_.get();
  Result<verify::StateImage> image = verify::StateImage{};
  const auto read = [&] { image = verify::read_state_image(*before->state); };
  if (applier_ != nullptr) {
    applier_->while_paused(read);
  } else {
    read();
  }
  BRAID_ASSIGN(const auto present, root());  // not before the state, whatever was applied since
  const Status readable = image ? Status(Unit{}) : Status(image.error());
  VerifyReport report = verify::verify_graph({*log_, *present, *fragments_, options_.domains},
                                             image ? *std::move(image) : verify::StateImage{});
  if (!readable) {
    verify::add_finding(
        report, readable.error().with("remedy", "close the graph and delete its state directory"));
  }
  if (!report.findings.empty() && !path_.empty() && shared_ == nullptr)
    verify::add_log_damage(report, env_.files, path_);
  const auto note = [&report](const Error& found) { verify::add_finding(report, found); };
  if (!path_.empty()) {
    const Status own = backend::GraphDirectory(env_, path_).refuse_linked_folders();
    if (!own) note(own.error());
  }
  const Status listed = domain::for_each_blob(*present, [&](const table::BlobManifest& stored) {
    const Status whole = fragments_->chunks().verify(stored);
    // A record after `up_to` may have removed the last reference.
    const bool is_past = options_.open.up_to != Position{};
    if (!whole && !(is_past && fragments::is_missing_chunk(whole.error()))) note(whole.error());
  });
  if (!listed && readable) note(listed.error());
  if (!lost.empty()) {
    // Without a lease, a cleanup may have deleted some of them meanwhile.
    const auto is_needed = make_file_users(*store_, *log_, path_, false)->needed_files();
    std::erase_if(lost, [&](const env::DamagedFile& found) {
      const std::string name = found.file.path.substr(path_.size() + 1);
      if (options_.open.up_to != Position{}) return name.starts_with("objects/blobs/");
      const Result<bool> needed = is_needed(name);
      return needed && !*needed;
    });
    verify::add_lost_files(report, lost);
  }
  names_->verify(graph_, note);
  if (checkpoints_ != nullptr) checkpoints_->verify(note);
  if (checkpoints_ == nullptr) return report;  // in memory, or a part of the log
  verify::verify_names_exist(*store_, *present, report);
  if (shared_ == nullptr) verify::verify_directory(*store_, *present, path_, report);
  const auto statuses = projections_->status(present, {});
  if (!statuses) verify::add_warning(report, statuses.error());
  for (const ProjectionStatus& status : statuses ? *statuses : std::vector<ProjectionStatus>()) {
    if (status.error) verify::add_warning(report, *status.error);
  }
  return report;
}

}  // namespace braid::engine
