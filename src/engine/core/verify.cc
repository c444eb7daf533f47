// SPDX-License-Identifier: Apache-2.0
// Graph::verify(): the checks of txn/maintenance/verify, over all parts of an open graph.
#include "txn/maintenance/verify/verify.h"

#include "base/util/error_reason.h"
#include "engine/core/access/permit.h"
#include "engine/core/cached_files.h"
#include "engine/core/graph_core.h"
#include "storage/archive/archived_log.h"
#include "storage/fragments/chunk_store.h"
#include "storage/remote/storage.h"
#include "txn/domain/blob/blob_domain.h"
#include "txn/maintenance/verify/verify_back_end.h"
#include "txn/maintenance/verify/verify_files.h"
#include "txn/projection/runner.h"

namespace braid {
namespace engine {
namespace {

/// A finding that only says that cleanup has overtaken this reader; or null.
const Error* find_lapse(const VerifyReport& report) {
  for (const Error& finding : report.findings) {
    if (finding.reason() == ErrorReason::kReaderLeaseLapsed) return &finding;
  }
  return nullptr;
}

Status verify_blobs(GraphCore& core, const manifest::Root& root, verify::Scratch& scratch,
                    VerifyReport& report) {
  return domain::for_each_blob(root, [&](const table::BlobManifest& stored) {
    if (!scratch.poll()) return;
    const Status whole = core.fragments().chunks().verify(stored);
    // A record after `up_to` may have removed the last reference.
    const bool is_past = core.options().open.up_to != Position{};
    if (!whole && !(is_past && fragments::is_missing_chunk(whole.error())))
      verify::add_finding(report, whole.error());
  });
}

/// Requires: no flush and no cleanup of this process runs.
Result<VerifyReport> verify_still(GraphCore& core,
                                  const std::shared_ptr<verify::Scratch>& scratch) {
  BRAID_TRY(Status(scratch->poll()));
  BRAID_ASSIGN(const auto leased, core.root());
  std::vector<env::DamagedFile> lost;
  if (core.shared_storage() != nullptr) {
    core.shared_storage()->files().drop_derived_copies();
    BRAID_ASSIGN(lost, verify::check_back_end(core.store(), *leased, core.path()));
  }
  // A state that cannot be brought up to date is compared at the position where it stands.
  static_cast<void>(core.drain_state().ok());
  const auto before = core.store().roots.get();
  Result<verify::StateImage> image = verify::StateImage{};
  const auto read = [&] { image = verify::read_state_image(*before->state, scratch); };
  if (core.applier() != nullptr) {
    core.applier()->while_paused(read);
  } else {
    read();
  }
  // Not before the state, whatever was applied since.
  BRAID_ASSIGN(const auto present, core.root());
  const Status readable = image ? Status(Unit{}) : Status(image.error());
  VerifyReport report = verify::verify_graph(
      {core.log(), *present, core.fragments(), core.options().domains, scratch},
      image ? *std::move(image) : verify::StateImage{});
  BRAID_TRY(Status(scratch->status()));
  if (!readable) {
    verify::add_finding(
        report, readable.error().with("remedy", "close the graph and delete its state directory"));
  }
  if (!report.findings.empty() && !core.path().empty() && core.shared_storage() == nullptr)
    verify::add_log_damage(report, core.env().files, core.path());
  const auto note = [&report](const Error& found) { verify::add_finding(report, found); };
  if (!core.path().empty()) {
    const Status own = backend::GraphDirectory(core.env(), core.path()).refuse_linked_folders();
    if (!own) note(own.error());
  }
  const Status listed = verify_blobs(core, *present, *scratch, report);
  if (!listed && readable) note(listed.error());
  if (!lost.empty()) {
    // Without a lease, a cleanup may have deleted some of them meanwhile.
    const auto is_needed = find_needed_files(core.store(), core.path());
    std::erase_if(lost, [&](const env::DamagedFile& found) {
      const std::string name = found.file.path.substr(core.path().size() + 1);
      if (core.options().open.up_to != Position{}) return name.starts_with("objects/blobs/");
      const Result<bool> needed = is_needed(name);
      return needed && !*needed;
    });
    verify::add_lost_files(report, lost);
  }
  core.names().verify(core.graph(), note);
  if (core.checkpoints() != nullptr) core.checkpoints()->verify(note);
  if (core.checkpoints() == nullptr) return report;  // in memory, or a part of the log
  verify::verify_names_exist(core.store(), *present, *scratch, report);
  if (core.shared_storage() == nullptr)
    verify::verify_directory(core.store(), *present, core.path(), report);
  const auto statuses = core.projections().status(present, {});
  if (!statuses) verify::add_warning(report, statuses.error());
  for (const ProjectionStatus& status : statuses ? *statuses : std::vector<ProjectionStatus>()) {
    if (status.error) verify::add_warning(report, *status.error);
  }
  return report;
}

Result<VerifyReport> run_verify(GraphCore& core, const Caller* caller) {
  base::Budget::Limits limits = base::request_limits(core.env().clock, caller);
  limits.caller_time_ms = 0;  // like other maintenance, it takes as long as the graph requires
  const auto scratch = std::make_shared<verify::Scratch>(
      std::make_shared<base::Budget>(core.env().clock, std::move(limits)));
  Result<VerifyReport> report = VerifyReport{};
  const auto work = [&] { report = verify_still(core, scratch); };
  if (core.maintenance() != nullptr) {
    core.maintenance()->while_paused(work);
  } else {
    // A truncation by another process invalidates the replay. This root holds back a second
    // cleanup, but no packing.
    constexpr int kAttemptsMax = 5;
    const auto leased = core.root();
    for (int attempt = 1; attempt <= kAttemptsMax; ++attempt) {
      const Position image = archive::image_position(core.log());
      work();
      if (!report || report->findings.empty()) break;
      const bool has_lapsed = attempt == 1 && find_lapse(*report) != nullptr;
      if (archive::image_position(core.log()) == image && !has_lapsed) break;
    }
    if (report && find_lapse(*report) != nullptr) return *find_lapse(*report);
  }
  BRAID_TRY(Status(scratch->status()));
  return report;
}

}  // namespace
}  // namespace engine

Result<VerifyReport> Graph::verify() const {
  const engine::Permit permit(*this);
  return permit.run(
      {engine::need::action({Action::kAdmin}), engine::need::all_branches()},
      [&](engine::GraphCore& core) { return engine::run_verify(core, permit.caller().get()); });
}

}  // namespace braid
