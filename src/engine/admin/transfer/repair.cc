// SPDX-License-Identifier: Apache-2.0
// repair_graph()
#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "base/util/references.h"
#include "braid/backup.h"
#include "engine/admin/transfer/destination.h"
#include "engine/admin/transfer/salvage.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/handles.h"
#include "storage/archive/packing.h"
#include "storage/remote/store/stores.h"
#include "txn/maintenance/stored_files.h"
#include "txn/maintenance/verify/verify.h"
#include "txn/projection/runner.h"
#include "txn/recovery/archive_keys.h"

namespace braid {
namespace engine::transfer {
namespace {

struct Diagnosis {
  std::vector<Error> findings;
  /// Those that concern authoritative data or the archive's key files.
  std::vector<Error> losses;
  /// The damaged derived files, by their path in the graph.
  std::vector<std::string> derived;
};

std::optional<std::string> derived_file_of(const Error& finding, const std::string& graph_path) {
  for (const auto& [name, value] : finding.details()) {
    if (name != "file" && name != "directory" && name != "path") continue;
    const bool is_absolute = value.starts_with(graph_path + "/");
    std::string path = value.substr(is_absolute ? graph_path.size() + 1 : 0);
    for (const char* const folder : {"objects/index/", "checkpoints", "projections", "state"}) {
      if (path.starts_with(folder)) return path;
    }
  }
  return std::nullopt;
}

bool is_key_file(const Error& finding) {
  const std::string* const file = finding.detail("file");
  return file != nullptr && file->ends_with(".keys");
}

/// Opening a shared graph with a new state store deletes the cached one, which is the last copy of
/// a damaged image.
std::vector<Error> damaged_shared_archive(const std::string& location, const OpenOptions& open) {
  std::vector<Error> findings;
  if (store::kind_of(location) == store::LocationKind::kDirectory) return findings;
  if (const auto core = open_idle(location, open)) {
    archive::archive_of((*core)->log())->verify_files([&](const Error& found) {
      if (is_damage(found)) findings.push_back(found);
    });
  }
  return findings;
}

/// A reader rebuilds the state store of a directory in memory. That is unnecessary if the stored
/// one agrees with the log, and only index files are damaged.
std::optional<Diagnosis> diagnose_with_stored_state(const std::string& location,
                                                    const OpenOptions& open) {
  if (store::kind_of(location) != store::LocationKind::kDirectory) return std::nullopt;
  const auto core = open_idle(location, open);
  if (!core) return std::nullopt;
  const Result<VerifyReport> verified = Handles::graph(*core).verify();
  if (!verified) return std::nullopt;
  Diagnosis diagnosis{verified->findings, {}, {}};
  for (const Error& finding : verified->findings) {
    const auto path = derived_file_of(finding, (*core)->path());
    if (!path || !path->starts_with("objects/")) return std::nullopt;
    diagnosis.derived.push_back(*path);
  }
  return diagnosis;
}

/// Ignores the content of the state store, which a repair always rebuilds.
Result<Diagnosis> diagnose(const std::string& location, OpenOptions open) {
  open.read_only = true;
  if (const auto found = damaged_shared_archive(location, open); !found.empty())
    return Diagnosis{found, found, {}};
  if (auto found = diagnose_with_stored_state(location, open)) return *std::move(found);
  open.renew_state = true;
  const auto core = open_idle(location, open);
  if (!core) {
    const Error& cause = core.error();
    const std::string* const file = cause.detail("file");
    const bool lacks_format =
        cause.code() == ErrorCode::not_found && file != nullptr && *file == "FORMAT";
    if (!is_damage(cause) && !lacks_format) return cause;
    Diagnosis unopened{{cause}, {cause}, {}};
    if (store::kind_of(location) == store::LocationKind::kDirectory)
      unopened.findings = verify::verify_unopened(env::real_env().files, location, cause).findings;
    return unopened;
  }
  BRAID_ASSIGN(const VerifyReport verified, Handles::graph(*core).verify());
  Diagnosis diagnosis{verified.findings, {}, {}};
  for (const Error& finding : verified.findings) {
    if (const auto path = derived_file_of(finding, (*core)->path())) {
      diagnosis.derived.push_back(*path);
    } else if (is_damage(finding)) {
      diagnosis.losses.push_back(finding);
    } else {
      return finding;  // such as a file that this user may not read
    }
  }
  return diagnosis;
}

/// Writes the damaged files again for which the exact bytes can be had: the archive's key files,
/// and the files of a shared graph that are intact in the cache.
Status restore_files(const std::string& location, const OpenOptions& open) {
  BRAID_ASSIGN(const auto core, open_idle(location, open));
  if (core->shared_storage() != nullptr) {
    BRAID_ASSIGN(const auto root, core->root());
    const Status stored =
        maintenance::ensure_graph_stored(core->store(), *root, core->path(), env::Recheck::kAlways);
    // The next diagnosis reports what is still missing.
    if (!stored && !is_damage(stored.error())) return stored.error();
  }
  BRAID_TRY(recovery::repair_key_files(*archive::archive_of(core->log())));
  return core->close();
}

/// A packing removes no record, so another one replaces its damaged image.
Status repack(const std::string& location, OpenOptions open) {
  open.read_only = true;
  {
    // Without the base, the state store is the last copy of the image.
    BRAID_ASSIGN(const auto reader, open_idle(location, open));
    BRAID_ASSIGN(const auto base, archive::replay_base(*archive::archive_of(reader->log())));
    if (archive::base_record_of(base->manifest)) return Unit{};
  }
  open.read_only = false;
  open.renew_state = store::kind_of(location) != store::LocationKind::kDirectory;
  BRAID_ASSIGN(const auto core, open_idle(location, open));
  BRAID_TRY(core->maintenance()->repack());
  return core->close();
}

/// Whether restore_files() may help.
bool may_restore_files(const std::string& location, const std::vector<Error>& findings) {
  const bool is_shared = store::kind_of(location) != store::LocationKind::kDirectory;
  if (!is_shared && std::ranges::none_of(findings, is_key_file)) return false;
  return std::ranges::all_of(findings, [&](const Error& finding) {
    return is_key_file(finding) || archive::is_of_packed_image(finding) ||
           (is_shared && finding.detail("file") != nullptr);
  });
}

Status rebuild_in_place(const std::string& location, OpenOptions open, const Diagnosis& diagnosis,
                        RepairReport& report) {
  open.renew_state = true;  // also deletes the checkpoints
  BRAID_ASSIGN(const auto core, open_idle(location, open));
  for (const std::string& path : diagnosis.derived) {
    if (path.starts_with("objects/"))
      BRAID_TRY(env::remove_tree(core->env().files, env::join(core->path(), path)));
  }
  {
    BRAID_ASSIGN(const auto root, core->root());
    BRAID_ASSIGN(const auto statuses, core->projections().status(root, {}));
    for (const ProjectionStatus& status : statuses) {
      if (!status.error) continue;
      add_once(report.findings, *status.error);
      BRAID_TRY(core->projections().rebuild(status.info.name));
    }
  }
  BRAID_TRY(build_derived_files(*core));
  return core->close();
}

Status salvage_graph(const std::string& location, const RepairOptions& options,
                     RepairReport& report) {
  report.outcome = RepairReport::Outcome::kDamaged;
  // The usual check for a destination inside a graph needs that graph's FORMAT.
  if (is_inside(options.into, location) || is_inside(options.objects, location))
    return Error(ErrorCode::bad_request, "the new graph cannot be inside the damaged one");
  bool has_history = false;
  if (options.rows_of.empty() && first_bad_record(report.findings) == table::kNoLimit) {
    BRAID_ASSIGN(has_history, salvage_from_state(location, options, report));
  }
  if (options.rows_of.empty() && !has_history) {
    BRAID_ASSIGN(has_history, salvage_history(location, options, report));
  }
  if (!has_history) BRAID_TRY(salvage_rows(location, options, report));
  if (options.into.empty()) return Unit{};
  report.outcome = RepairReport::Outcome::kSalvaged;
  BRAID_ASSIGN(const Diagnosis salvaged, diagnose(options.into, options.open));
  if (salvaged.findings.empty()) return Unit{};
  return Error(ErrorCode::corrupt, "the salvaged graph was created, but it fails verification")
      .with("cause", to_string(salvaged.findings.front()))
      .with("remedy", "repair the new graph in turn, or salvage only the rows with <rows_of>"_refs);
}

Result<RepairReport> repair_location(const std::string& location, const RepairOptions& options) {
  RepairReport report;
  BRAID_ASSIGN(Diagnosis diagnosis, diagnose(location, options.open));
  report.findings = diagnosis.findings;
  if (!diagnosis.losses.empty() && may_restore_files(location, diagnosis.losses)) {
    const Status restored = restore_files(location, options.open);
    // A salvage needs no write access.
    if (!restored && !is_damage(restored.error()) && options.into.empty()) return restored.error();
    BRAID_ASSIGN(diagnosis, diagnose(location, options.open));
    for (const Error& finding : diagnosis.findings) add_once(report.findings, finding);
  }
  if (options.into.empty() && !diagnosis.losses.empty() &&
      std::ranges::all_of(diagnosis.losses, archive::is_of_packed_image)) {
    const Status repacked = repack(location, options.open);
    if (!repacked && !is_damage(repacked.error())) return repacked.error();
    BRAID_ASSIGN(diagnosis, diagnose(location, options.open));
    for (const Error& finding : diagnosis.findings) add_once(report.findings, finding);
  }
  // Verification limits its findings, and one damaged index can hide another.
  while (diagnosis.losses.empty()) {
    BRAID_TRY(rebuild_in_place(location, options.open, diagnosis, report));
    if (diagnosis.findings.empty()) return report;
    const std::vector<std::string> before = diagnosis.derived;
    BRAID_ASSIGN(diagnosis, diagnose(location, options.open));
    if (diagnosis.findings.empty()) return report;
    if (diagnosis.losses.empty() && diagnosis.derived == before) return diagnosis.findings.front();
    report.findings.insert(report.findings.end(), diagnosis.findings.begin(),
                           diagnosis.findings.end());
  }
  BRAID_TRY(salvage_graph(location, options, report));
  return report;
}

}  // namespace
}  // namespace engine::transfer

Result<RepairReport> repair_graph(std::string_view location, const RepairOptions& options) {
  if (options.open.read_only)
    return Error(ErrorCode::bad_request, "a repair cannot be read-only")
        .with("option", "read_only");
  return engine::guarded(
      [&] { return engine::transfer::repair_location(std::string(location), options); });
}

}  // namespace braid
