// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/references.h"
#include "braid/blob.h"
#include "engine/admin/transfer/destination.h"
#include "engine/admin/transfer/graph_source.h"
#include "engine/admin/transfer/salvage.h"
#include "engine/admin/transfer/scratch_files.h"
#include "engine/admin/transfer/timeline.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "storage/archive/entry_file.h"
#include "storage/archive/found_manifest.h"
#include "storage/archive/packing.h"
#include "storage/log/end_mark.h"
#include "storage/log/salvage.h"
#include "storage/remote/salvaged_log.h"
#include "storage/remote/store/stores.h"
#include "storage/state/keys.h"
#include "storage/state/rocks_state.h"
#include "txn/commit/erasure.h"
#include "txn/recovery/archive_keys.h"

namespace braid::engine::transfer {
namespace {

constexpr std::size_t kLostCommitsMax = 1'000;

struct DamagedGraph {
  env::FileSystem* files = nullptr;
  std::string path;
  backend::FormatStamp stamp;
  /// Leaves out the records that are damaged.
  GraphSource::ReadLog read_log;
  /// The log is known to have reached this position.
  Position known_end;
  /// Null for a directory.
  std::shared_ptr<shared::SalvagedLog> shared = nullptr;
};

Result<DamagedGraph> open_damaged_directory(const std::string& path) {
  env::FileSystem& files = env::real_env().files;
  const backend::GraphDirectory directory(env::real_env(), path);
  const auto stored = directory.read_format();
  BRAID_ASSIGN(const auto owner,
               log::find_log_owner(files, directory.log_path(),
                                   stored ? std::optional(stored->graph) : std::nullopt));
  const GraphId graph = owner.value_or(stored ? stored->graph : GraphId{});
  const auto read_log = [&files, directory, graph](Position first, Position last,
                                                   const log::RecordVisitor& visit) {
    return log::read_intact_records(files, directory.log_path(), graph, [&](const auto& record) {
      return first <= record.position && record.position <= last ? visit(record) : Status(Unit{});
    });
  };
  Position known_end = log::marked_end(files, env::join(path, log::kEndMarkName), graph);
  const auto indexed =
      state::RocksState::open_read_only(env::real_env(), directory.state_path(), graph);
  if (indexed) known_end = std::max(known_end, (*indexed)->applied().position);
  const backend::FormatStamp stamp{stored ? stored->format : backend::kFormat, graph, true};
  return DamagedGraph{&files, path, stamp, read_log, known_end};
}

Result<DamagedGraph> open_damaged_url(const std::string& location, const OpenOptions& open) {
  BRAID_ASSIGN(const auto log, shared::SalvagedLog::open(env::real_env(), location, open.storage));
  return DamagedGraph{&log->files(),    log->path(),
                      log->stamp(),     std::bind_front(&shared::SalvagedLog::read, log),
                      log->known_end(), log};
}

/// Also reads the intact records of a packed archive, from `begin` to just before `end`.
GraphSource::ReadLog with_packed_records(const DamagedGraph& graph, const archive::Manifest& packed,
                                         Position begin, Position end) {
  return [graph, packed, begin, end](Position first, Position last,
                                     const log::RecordVisitor& visit) -> Status {
    const env::Env& machine = env::real_env();
    env::Env own{*graph.files, machine.clock, machine.random, machine.workers};
    const archive::Folder folder{own, env::join(graph.path, archive::kFolder)};
    archive::RecordCache cache;
    for (Position at = std::max(first, begin); at <= last && at < end; at = at.next()) {
      const auto block = cache.block_at(folder, packed, at);
      if (!block && !is_damage(block.error())) return block.error();
      if (block) BRAID_TRY(visit((**block)[at.value - (*block)->front().position.value]));
    }
    return last < end ? Status(Unit{}) : graph.read_log(std::max(first, end), last, visit);
  };
}

/// Lets a salvage start at the base of a packing. The live log begins at `live`.
Status add_packing_base(DamagedGraph& graph, Position live, std::vector<Origin>& origins) {
  const archive::Manifest packed = origins.front().archived;
  const std::optional<Position> base = archive::base_record_of(packed);
  if (!base) return Unit{};
  const Position end = std::min(live, packed.up_to.last.next());
  Position begin = std::max(*base, Position{1});
  const auto add = [&](const log::Record& record) -> Status {
    BRAID_ASSIGN(const archive::Manifest archived, archive::manifest_of(record));
    origins.insert(origins.end() - 1, {graph.stamp, archived, record.position, {}});
    begin = archived.up_to.last.next();
    return Unit{};
  };
  if (*base != Position{})
    BRAID_TRY(with_packed_records(graph, packed, *base, end)(*base, *base, add));
  graph.read_log = with_packed_records(graph, packed, begin, end);
  return Unit{};
}

/// The possible beginnings of the salvaged log, newest first. Also raises `known_end`.
Result<std::vector<Origin>> find_origins(DamagedGraph& graph) {
  std::vector<Origin> origins{{graph.stamp, {}, {}, {}}};
  Position live = table::kNoLimit;
  const Status read = graph.read_log({1}, table::kNoLimit, [&](const log::Record& record) {
    live = std::min(live, record.position);
    graph.known_end = std::max(graph.known_end, record.position);
    if (record.type != state::number_of(state::RecordType::truncation)) return Status(Unit{});
    if (const auto archived = archive::manifest_of(record))
      origins.insert(origins.begin(), {graph.stamp, *archived, record.position, {}});
    return Status(Unit{});
  });
  if (!read && !is_damage(read.error())) return read.error();
  const Status added = add_packing_base(graph, live, origins);
  if (!added && !is_damage(added.error())) return added.error();
  return origins;
}

Status report_lost_records(const DamagedGraph& graph, const RepairOptions& options,
                           RepairReport& report) {
  const Position kept = report.point->position;
  report.records_lost = graph.known_end.value - kept.value;
  if (report.records_lost > 0) {
    report.lost.push_back(fmt::format("the log records {} to {}, on all branches and domains",
                                      kept.next().value, graph.known_end.value));
    note_lost_protections(report.lost);
  }
  std::uint64_t met = 0;
  std::optional<Position> erased_rows;  // an erased name stays erased, because it is in no record
  const auto note = [&](const log::Record& record) -> Status {
    met += 1;
    note_lost_erasure(record, report.lost);
    if (record.type == state::number_of(state::RecordType::erasure)) {
      const auto erasure = commit::erasure_of(record);
      if (!erasure || erasure->erased_principal.empty()) erased_rows = record.position;
    }
    LastCommit found;
    if (report.commits_lost.size() < kLostCommitsMax && found.advance(record))
      report.commits_lost.push_back(*found.id);
    return Unit{};
  };
  static_cast<void>(graph.read_log(kept.next(), graph.known_end, note).ok());
  if (erased_rows && !options.into.empty() && !options.before_erasure)
    return undoes_erasure(*erased_rows);
  if (graph.shared == nullptr) return Unit{};
  met = 0;
  static_cast<void>(graph.shared->read_displaced(note).ok());
  if (met > 0) report.lost.push_back(fmt::format("{} log records of a diverged history", met));
  report.records_lost += met;
  const std::vector<Position>& unreadable = graph.shared->unreadable();
  if (!unreadable.empty() && unreadable.back() > graph.known_end) {
    report.lost.push_back(fmt::format("any records in the unreadable log entry at position {}",
                                      unreadable.back().value));
  }
  return Unit{};
}

/// No other data depends on a blob, so its loss need not cost the commits after it.
Status delete_lost_blobs(const std::vector<BlobName>& names, const RepairOptions& options) {
  if (names.empty()) return Unit{};
  BRAID_ASSIGN(Graph graph, open_graph(options.into, options.open));
  MutateOptions who;
  who.actor = options.actor;
  who.purpose = "repair: the content of the blob is lost";
  for (const auto& [name_space, digest] : names) {
    Transaction release;
    release.operations.push_back(blob::unref_request(digest, name_space));
    Result<Receipt> released = graph.commit(release, who);
    while (released) released = graph.commit(release, who);
    if (released.error().code() != ErrorCode::not_found) return released.error();
  }
  return graph.close();
}

Result<archive::FileRef> write_key_file(const archive::Folder& folder, GraphSource& source) {
  const Origin& origin = source.origin();
  archive::EntryWriter keys(folder, folder.new_name(origin.start().last, "keys"));
  BRAID_TRY(FetchedArchive(source).read({1}, origin.start().last, [&](const log::Record& record) {
    return recovery::visit_keys_of(record, origin.stamp.graph,
                                   [&](const state::StateWrite& entry) { return keys.add(entry); });
  }));
  return keys.finish();
}

/// The erasure that wrote the archive, if one did. Its record must follow the archive.
Result<std::optional<log::RecordDraft>> erasure_after(const DamagedGraph& graph,
                                                      const archive::Folder& folder,
                                                      const archive::Manifest& archived) {
  const Position next = archived.up_to.last.next();
  std::optional<log::RecordDraft> draft;
  BRAID_TRY(archive::read_entries(folder, archived.image, [&](const state::StateWrite& entry) {
    if (entry.key == commit::kErasureKey && entry.value == state::position_value(next))
      draft = commit::make_erasure({"", "repair: the record is lost"}, folder.env.random);
    return Status(Unit{});
  }));
  const Status read = graph.read_log(next, next, [&](const log::Record& record) {
    if (draft && record.type == draft->type && record.previous_hash == archived.up_to.hash)
      draft->sections = record.sections;
    return Status(Unit{});
  });
  if (!read && !is_damage(read.error())) return read.error();
  return draft;
}

/// If the log does not lead from the archive to its truncation record, the archive gets a new one,
/// which ends the salvaged log.
Result<bool> salvage_archive(DamagedGraph& graph, const std::vector<Origin>& origins,
                             const RepairOptions& options, RepairReport& report) {
  env::Env& machine = env::real_env();
  ScratchFiles files(*graph.files);
  env::Env own{files, machine.clock, machine.random, machine.workers};
  const archive::Folder folder{own, env::join(graph.path, archive::kFolder)};
  auto found = archive::manifest_from_files(folder);
  if (!found) return is_damage(found.error()) ? Result<bool>(false) : found.error();
  // A file that differs from what a readable truncation record says is damaged.
  for (const Origin& origin : origins) {
    if (origin.archived.up_to.last < found->up_to.last) continue;
    const auto is_same = [](const auto& a, const auto& b) { return a.file == b.file; };
    if (origin.archived.image != found->image ||
        !std::ranges::equal(origin.archived.records, found->records, is_same))
      return false;
  }
  GraphSource archived(files, graph.path, {graph.stamp, *found, {}, {}}, {});
  BRAID_ASSIGN(found->keys.emplace_back(), write_key_file(folder, archived));
  const auto erasure = erasure_after(graph, folder, *found);
  if (!erasure) return is_damage(erasure.error()) ? Result<bool>(false) : erasure.error();
  log::LogTail end = found->up_to;
  std::vector<log::Record> added;
  if (*erasure) added.push_back(chain_record(end, **erasure));
  log::LogTail tail = end;
  const log::Record& record =
      added.emplace_back(chain_record(tail, archive::make_record(*found, machine.random)));
  const auto read_added = [&](Position first, Position last, const auto& visit) -> Status {
    for (const log::Record& one : added) {
      if (first <= one.position && one.position <= last) BRAID_TRY(visit(one));
    }
    return Unit{};
  };
  GraphSource source(files, graph.path, {graph.stamp, *found, record.position, {}}, read_added);
  bool is_whole = false;
  const auto walked = walk_timeline(source, record.position,
                                    [&](const Moment& moment) { is_whole = moment.has_rows; });
  if (!walked && !is_damage(walked.error())) return walked.error();
  if (!is_whole) return false;
  graph.known_end = std::max(graph.known_end, record.position);
  report.point = HistoryPoint{end.last, end.time_ms, {}};
  BRAID_TRY(report_lost_records(graph, options, report));
  BRAID_TRY(salvage_up_to(source, {record.position, end.time_ms, {}}, {}, options, report));
  return true;
}

}  // namespace

Position first_bad_record(const std::vector<Error>& findings) {
  Position first = table::kNoLimit;
  for (const Error& finding : findings) {
    const std::string* const text = finding.detail("position");
    if (text == nullptr || finding.detail("file") != nullptr) continue;
    first = std::min(first, Position{base::leading_number(*text, table::kNoLimit.value)});
  }
  return first;
}

Error undoes_erasure(Position erasure) {
  return Error(ErrorCode::precondition_failed,
               fmt::format("the new graph would end before the erasure at position {}, and bring "
                           "back the erased data",
                           erasure.value))
      .with("reason", "erasure")
      .with("position", erasure.value)
      .with("remedy",
            "use a point after the erasure, or add <before_erasure> and then repeat the erasure "
            "in the new graph"_refs);
}

void note_lost_erasure(const log::Record& record, std::vector<std::string>& lost) {
  if (record.type != state::number_of(state::RecordType::erasure)) return;
  std::string text = fmt::format(
      "the erasure at position {}; the new graph may hold the erased data, so erase it again",
      record.position.value);
  if (std::ranges::find(lost, text) == lost.end()) lost.push_back(std::move(text));
}

void note_lost_protections(std::vector<std::string>& lost) {
  lost.emplace_back(
      base::plain("any branch protections and verdicts in the lost records; check \"<@branch "
                  "protections>\" and \"<@request list>\" before you use the new graph"_refs));
}

log::Record chain_record(log::LogTail& before, const log::RecordDraft& draft) {
  log::Record record{before.last.next(), draft.type, before.epoch,  before.time_ms,
                     before.hash,        {},         draft.sections};
  record.hash = log::chain_hash(before.hash, record.position, record.type, record.sections);
  before.last = record.position;
  before.hash = record.hash;
  return record;
}

Result<CopyReport> fill_without_lost_blobs(Source& source, const HistoryPoint& point,
                                           const LooseFiles& loose, const RepairOptions& options,
                                           std::vector<std::string>& lost) {
  BRAID_ASSIGN(NeededFiles needed, walk_timeline(source, point.position));
  for (const auto& [name_space, digest] : needed.missing_blobs)
    lost.push_back(fmt::format("the blob {} in the namespace {}", digest, name_space));
  if (options.into.empty()) return CopyReport{};
  BRAID_TRY(add_fragment_chunks(source, needed.files));
  BRAID_ASSIGN(CopyReport report,
               fill_graph(source, {point, needed.files, loose}, options.into, options));
  BRAID_TRY(delete_lost_blobs(needed.missing_blobs, options));
  BRAID_TRY(prepare_graph(options.into, options));
  return report;
}

Status salvage_up_to(GraphSource& source, const HistoryPoint& point, LooseFiles loose,
                     const RepairOptions& options, RepairReport& report) {
  std::vector<std::string> names;
  BRAID_ASSIGN(LooseFiles intact, source.read_loose_files(names));
  loose.merge(intact);
  BRAID_TRY(fill_without_lost_blobs(source, point, loose, options, report.lost));
  for (const std::string& path : names) {
    if (!loose.contains(path)) report.lost.push_back("the actor name in " + path);
  }
  return Unit{};
}

Result<bool> salvage_history(const std::string& location, const RepairOptions& options,
                             RepairReport& report) {
  BRAID_ASSIGN(DamagedGraph graph, store::kind_of(location) == store::LocationKind::kDirectory
                                       ? open_damaged_directory(location)
                                       : open_damaged_url(location, options.open));
  BRAID_ASSIGN(const std::vector<Origin> origins, find_origins(graph));
  // A damaged entry of a shared log may hold no record, or may have an intact copy in a cache.
  const bool has_damaged_entries = graph.shared != nullptr && !graph.shared->is_intact();
  const Position bad = has_damaged_entries ? table::kNoLimit : first_bad_record(report.findings);
  if (bad != table::kNoLimit) graph.known_end = std::max(graph.known_end, bad);
  for (const Origin& origin : origins) {
    GraphSource source(*graph.files, graph.path, origin, graph.read_log);
    const auto walked = walk_timeline(source, graph.known_end, [&](const Moment& moment) {
      if (moment.has_rows && moment.point.position < bad) report.point = moment.point;
    });
    if (!walked && !is_damage(walked.error())) return walked.error();
    if (!report.point) continue;
    BRAID_TRY(report_lost_records(graph, options, report));
    BRAID_TRY(salvage_up_to(source, *report.point, {}, options, report));
    return true;
  }
  return salvage_archive(graph, origins, options, report);
}

}  // namespace braid::engine::transfer
