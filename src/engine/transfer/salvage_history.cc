// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <charconv>
#include <memory>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "archive/found_manifest.h"
#include "braid/blob.h"
#include "engine/graph_core.h"
#include "engine/transfer/destination.h"
#include "engine/transfer/graph_source.h"
#include "engine/transfer/salvage.h"
#include "engine/transfer/timeline.h"
#include "log/end_mark.h"
#include "log/salvage.h"
#include "state/rocks_state.h"
#include "store/stores.h"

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

Result<DamagedGraph> open_damaged_url(const std::string& location, OpenOptions open) {
  open.read_only = true;
  const auto opened = open_idle(location, open);
  if (!opened) {
    return Error(ErrorCode::unsupported,
                 "a graph in shared storage can be salvaged only while it still opens")
        .with("cause", to_string(opened.error()))
        .with("remedy", "restore a backup");
  }
  const std::shared_ptr<GraphCore>& core = *opened;
  BRAID_ASSIGN(const auto stamp, backend::GraphDirectory(core->env(), core->path()).read_format());
  const auto read_log = [core](Position first, Position last, const log::RecordVisitor& visit) {
    const log::CommitLog& live = live_log(*core);
    return live.read(std::max(first, live.first()), std::min(last, live.tail().last), visit);
  };
  return DamagedGraph{&core->env().files, core->path(), stamp, read_log, core->log().tail().last};
}

/// The possible beginnings of the salvaged log, newest first. Also raises `known_end`.
Result<std::vector<Origin>> find_origins(DamagedGraph& graph) {
  std::vector<Origin> origins{{graph.stamp, {}, {}, {}}};
  const Status read = graph.read_log({1}, table::kNoLimit, [&](const log::Record& record) {
    graph.known_end = std::max(graph.known_end, record.position);
    if (record.type != state::number_of(state::RecordType::truncation)) return Status(Unit{});
    if (const auto archived = archive::manifest_of(record))
      origins.insert(origins.begin(), {graph.stamp, *archived, record.position, {}});
    return Status(Unit{});
  });
  if (!read && !is_damage(read.error())) return read.error();
  return origins;
}

/// The first record that verification found to be inconsistent or lost.
Position first_bad_record(const std::vector<Error>& findings) {
  Position first = table::kNoLimit;
  for (const Error& finding : findings) {
    const std::string* const text = finding.detail("position");
    if (text == nullptr || finding.detail("file") != nullptr) continue;
    Position position = table::kNoLimit;
    std::from_chars(text->data(), text->data() + text->size(), position.value);
    first = std::min(first, position);
  }
  return first;
}

void report_lost_records(const DamagedGraph& graph, RepairReport& report) {
  const Position kept = report.point->position;
  report.records_lost = graph.known_end.value - kept.value;
  if (report.records_lost == 0) return;
  report.lost.push_back(fmt::format("the log records {} to {}, on all branches and domains",
                                    kept.next().value, graph.known_end.value));
  const auto note = [&](const log::Record& record) -> Status {
    LastCommit found;
    if (report.commits_lost.size() < kLostCommitsMax && found.advance(record))
      report.commits_lost.push_back(*found.id);
    return Unit{};
  };
  static_cast<void>(graph.read_log(kept.next(), graph.known_end, note).ok());
}

/// No other data depends on a blob, so its loss need not cost the commits after it.
Status delete_lost_blobs(const std::vector<BlobName>& names, const RepairOptions& options) {
  if (names.empty()) return Unit{};
  BRAID_ASSIGN(Graph graph, Graph::open(options.into, options.open));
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

Status salvage_up_to_point(GraphSource& source, const RepairOptions& options,
                           RepairReport& report) {
  BRAID_ASSIGN(NeededFiles needed, walk_timeline(source, report.point->position));
  for (const auto& [name_space, digest] : needed.missing_blobs)
    report.lost.push_back(fmt::format("the blob {} in the namespace {}", digest, name_space));
  std::vector<std::string> names;
  BRAID_ASSIGN(const LooseFiles loose, source.read_loose_files(names));
  for (const std::string& path : names) report.lost.push_back("the actor name in " + path);
  if (options.into.empty()) return Unit{};
  BRAID_TRY(add_fragment_chunks(source, needed.files));
  BRAID_TRY(fill_graph(source, {*report.point, needed.files, loose}, options.into, options));
  BRAID_TRY(delete_lost_blobs(needed.missing_blobs, options));
  return prepare_graph(options.into, options);
}

/// Without its truncation record, the archive gets a new one, which ends the salvaged log.
Result<bool> salvage_archive(DamagedGraph& graph, const RepairOptions& options,
                             RepairReport& report) {
  env::Env& machine = env::real_env();
  env::Env own{*graph.files, machine.clock, machine.random, machine.workers};
  const auto found = archive::manifest_from_files({own, env::join(graph.path, archive::kFolder)});
  if (!found) return is_damage(found.error()) ? Result<bool>(false) : found.error();
  const log::LogTail end = found->up_to;
  const log::RecordDraft draft = archive::make_record(*found, machine.random);
  log::Record record{end.last.next(), draft.type, end.epoch,     end.time_ms,
                     end.hash,        {},         draft.sections};
  record.hash = log::chain_hash(end.hash, record.position, record.type, record.sections);
  GraphSource source(*graph.files, graph.path, {graph.stamp, *found, record.position, {}},
                     [&](Position, Position, const auto& visit) { return visit(record); });
  bool is_whole = false;
  const auto walked = walk_timeline(source, record.position,
                                    [&](const Moment& moment) { is_whole = moment.has_rows; });
  if (!walked && !is_damage(walked.error())) return walked.error();
  if (!is_whole) return false;
  graph.known_end = std::max(graph.known_end, record.position);
  report.point = HistoryPoint{end.last, end.time_ms, {}};
  report_lost_records(graph, report);
  report.point->position = record.position;
  BRAID_TRY(salvage_up_to_point(source, options, report));
  report.point->position = end.last;
  return true;
}

}  // namespace

Result<bool> salvage_history(const std::string& location, const RepairOptions& options,
                             RepairReport& report) {
  BRAID_ASSIGN(DamagedGraph graph, store::kind_of(location) == store::LocationKind::kDirectory
                                       ? open_damaged_directory(location)
                                       : open_damaged_url(location, options.open));
  BRAID_ASSIGN(const std::vector<Origin> origins, find_origins(graph));
  const Position bad = first_bad_record(report.findings);
  if (bad != table::kNoLimit) graph.known_end = std::max(graph.known_end, bad);
  for (const Origin& origin : origins) {
    GraphSource source(*graph.files, graph.path, origin, graph.read_log);
    const auto walked = walk_timeline(source, graph.known_end, [&](const Moment& moment) {
      if (moment.has_rows && moment.point.position < bad) report.point = moment.point;
    });
    if (!walked && !is_damage(walked.error())) return walked.error();
    if (!report.point) continue;
    report_lost_records(graph, report);
    BRAID_TRY(salvage_up_to_point(source, options, report));
    return true;
  }
  return origins.size() == 1 ? salvage_archive(graph, options, report) : Result<bool>(false);
}

}  // namespace braid::engine::transfer
