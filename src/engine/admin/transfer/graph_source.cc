// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/transfer/graph_source.h"

#include <algorithm>
#include <cstdint>

#include "base/util/references.h"
#include "engine/admin/transfer/destination.h"
#include "engine/admin/transfer/last_commits.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "storage/archive/archived_log.h"
#include "storage/archive/packing.h"
#include "storage/directory/lock_wait.h"
#include "storage/log/log_builder.h"
#include "txn/commit/hold.h"
#include "txn/commit/record_time.h"
#include "txn/domain/blob/blob_domain.h"

namespace braid::engine::transfer {
namespace {

constexpr std::uint64_t kLooseFileBytesMax = std::uint64_t{1} << 20U;
constexpr std::size_t kPseudonymSize = 64;
constexpr int kCaptureAttemptsMax = 8;
constexpr std::int64_t kHoldWaitMs = 2'000;

Error as_missing(const Error& error, const DataFile& file) {
  if (error.code() != ErrorCode::not_found) return error;
  return Error(ErrorCode::corrupt, "a file of the graph is missing").with("file", file.first);
}

bool is_loose(std::string_view folder, std::string_view name) {
  if (name.starts_with('.')) return false;
  if (folder != "names") return name.ends_with(folder == "projections" ? ".enabled" : ".key");
  return name.size() == kPseudonymSize &&
         name.find_first_not_of("0123456789abcdef") == std::string_view::npos;
}

/// Prefers a root without an unfinished multi-graph transaction, which the copy would inherit.
Result<std::shared_ptr<const manifest::Root>> settled_root(GraphCore& core) {
  return backend::poll_for(
      core.env().clock, kHoldWaitMs, [&] { return core.root(); },
      [](const Result<std::shared_ptr<const manifest::Root>>& root) {
        if (!root) return false;
        const auto hold = commit::find_hold((*root)->view(), (*root)->position);
        return hold && hold->has_value();
      });
}

Status describe_root(const manifest::Root& root, OnDamage on_damage, Capture& capture) {
  std::vector<std::string> damaged;
  BRAID_ASSIGN(capture.loose, capture.source.read_loose_files(damaged));
  for (const std::string& path : damaged) {
    const Error altered =
        Error(ErrorCode::corrupt, "the name of an actor does not match its pseudonym")
            .with("file", path)
            .with("remedy", "delete the file; the history then shows the pseudonym");
    if (on_damage == OnDamage::kFail) return altered;
    capture.skipped.push_back(altered);
  }
  BRAID_ASSIGN(const log::Record last, log::read_one(capture.core.log(), root.position));
  BRAID_ASSIGN(const LastCommit newest, last_commit_up_to(capture.core.log(), root.position));
  capture.point = {root.position, last.time_ms, newest.id};
  std::int64_t last_ms = last.time_ms;
  if (last_ms > capture.core.log().now_ms()) {
    BRAID_ASSIGN(last_ms, commit::last_writer_clock_ms(capture.core.log()));
  }
  capture.taken_ms = capture.awaits_recovery ? last_ms : std::max(capture.taken_ms, last_ms);
  capture.files = files_of(capture.source.origin(), *root.layers);
  return domain::for_each_blob(
      root, [&](const table::BlobManifest& stored) { add_chunks(capture.files, stored.chunks); });
}

/// False if a truncation got in the way.
Result<bool> try_capture(GraphCore& core, OnDamage on_damage,
                         const std::function<Status(Capture&)>& work) {
  const std::int64_t now_ms = core.log().now_ms();
  BRAID_TRY(core.root());
  const Status is_current = await_last_commits(core);
  if (!is_current && on_damage == OnDamage::kFail) return is_current.error();
  BRAID_ASSIGN(const auto root, settled_root(core));
  // After the root, so that the format and the archive are not older than its records.
  BRAID_ASSIGN(const Origin origin, origin_of(core));
  if (origin.archive_record > root->position) return false;
  const auto read_log = [&](Position first, Position last, const log::RecordVisitor& visit) {
    return core.log().read(first, last, [&](const log::Record& record) -> Status {
      const auto is_altered = [](const log::Section& one) { return one.erased || one.replaced; };
      if (std::ranges::none_of(record.sections, is_altered) ||
          record.position > archive::image_position(core.log()))
        return visit(record);
      return Error(ErrorCode::history_reclaimed, "the log was truncated while it was being copied");
    });
  };
  Capture capture{core, GraphSource(core.env().files, core.path(), origin, read_log), root};
  capture.taken_ms = now_ms;
  capture.awaits_recovery = !is_current;
  if (!is_current) capture.skipped.push_back(is_current.error());
  Status done = describe_root(*root, on_damage, capture);
  if (done) done = work(capture);
  if (done) return true;
  const bool is_gone = is_damage(done.error()) || done.error().kind() == ErrorKind::kGone;
  if (!is_gone || !core.root()) return done.error();
  const Result<Origin> newer = origin_of(core);
  if (newer && newer->archive_record != origin.archive_record) return false;
  return done.error();
}

}  // namespace

Status GraphSource::read_after(log::LogTail before, Position last,
                               const log::RecordVisitor& visit) const {
  if (before.last >= last) return Unit{};
  BRAID_TRY(read_log_(before.last.next(), last, [&](const log::Record& record) -> Status {
    BRAID_TRY(log::continue_chain(before, record));
    return visit(record);
  }));
  return before.last == last ? Status(Unit{}) : log::lost_records(last, before);
}

Status GraphSource::read_stored(const DataFile& file, const ByteSink& sink) {
  base::Sha256 sum;
  Status taken = Unit{};
  const Status read = env::read_pieces(files_, env::join(path_, file.first),
                                       [&](std::uint64_t, std::string_view piece) {
                                         sum.update(piece);
                                         return taken = sink(piece);
                                       });
  if (!taken) return taken;
  return read ? check_file_digest(file, sum.finish()) : as_missing(read.error(), file);
}

Result<bool> GraphSource::has(const DataFile& file) {
  if (const auto known = intact_.find(file.first); known != intact_.end()) return known->second;
  const Status read = read_file(file, [](std::string_view) -> Status { return Unit{}; });
  if (!read && !is_damage(read.error())) return read.error();
  intact_.emplace(file.first, read.ok());
  return read.ok();
}

Result<std::vector<base::Digest>> GraphSource::chunks_of(const DataFile& file) {
  std::vector<base::Digest> chunks;
  if (!file.first.starts_with("objects/fragments/")) return chunks;
  const auto mapped = files_.map(env::join(path_, file.first));
  if (!mapped) return as_missing(mapped.error(), file);
  const auto cells = table::chunked_cells_in((*mapped)->bytes(), *mapped);
  if (!cells) return cells.error().with("file", file.first);
  for (const auto& [cell, value] : *cells)
    chunks.insert(chunks.end(), value.chunks.begin(), value.chunks.end());
  return chunks;
}

Result<LooseFiles> GraphSource::read_loose_files(std::vector<std::string>& damaged) const {
  LooseFiles loose;
  for (const std::string_view folder : {"objects/transactions", "names", "projections"}) {
    const auto names = files_.list(env::join(path_, folder));
    if (!names && names.error().code() == ErrorCode::not_found) continue;
    if (!names) return names.error();
    for (const std::string& name : *names) {
      if (!is_loose(folder, name)) continue;
      const std::string path = env::join(folder, name);
      auto bytes = env::read_file(files_, env::join(path_, path), kLooseFileBytesMax);
      if (!bytes && bytes.error().code() == ErrorCode::not_found) continue;
      if (!bytes) return bytes.error();
      if (folder == "names" && !commit::principal_of(origin_.stamp.graph, *bytes).ends_with(name)) {
        damaged.push_back(path);
      } else {
        loose.emplace(path, *std::move(bytes));
      }
    }
  }
  return loose;
}

Result<LastCommit> last_commit_up_to(const log::CommitLog& from, Position last) {
  bool is_superseded = false;
  for (; last >= from.first(); last.value -= 1) {
    BRAID_ASSIGN(const log::Record record, log::read_one(from, last));
    LastCommit found;
    if (found.advance(record)) return LastCommit{found.id, is_superseded};
    is_superseded = is_superseded || found.is_superseded;
  }
  return LastCommit{};
}

Result<Origin> origin_of(GraphCore& core, Packing packing) {
  Origin origin;
  BRAID_ASSIGN(origin.stamp, backend::GraphDirectory(core.env(), core.path()).read_format());
  const archive::ArchivedLog* const archived = archive::archive_of(core.log());
  if (archived == nullptr) return origin;
  BRAID_TRY(archived->adopt_newest());
  auto generation = archived->generation();
  if (packing == Packing::kIgnored) {
    BRAID_ASSIGN(generation, archive::replay_base(*archived));
  }
  origin.archived = generation->manifest;
  origin.archive_record = generation->record;
  BRAID_ASSIGN(origin.last_commit, last_commit_up_to(core.log(), origin.start().last));
  return origin;
}

const log::CommitLog& live_log(const GraphCore& core) {
  const archive::ArchivedLog* const archived = archive::archive_of(core.log());
  return archived == nullptr ? core.log() : archived->live();
}

Status with_capture(const Graph& graph, OnDamage on_damage,
                    const std::function<Status(Capture&)>& work) {
  const Permit permit(graph);
  if (permit.is_checked()) {
    return Error(ErrorCode::denied, "a handle with an access policy cannot copy the whole graph")
        .with("remedy", "use the handle that Graph::open() returned");
  }
  return permit.run({need::all_rows()}, [&](GraphCore& core) -> Status {
    if (core.path().empty() || core.options().open.up_to != Position{}) {
      return Error(ErrorCode::unsupported,
                   "a graph in memory or opened with up_to cannot be copied or backed up")
          .with("remedy", "export its rows");
    }
    for (int attempt = 0; attempt < kCaptureAttemptsMax; ++attempt) {
      BRAID_ASSIGN(const bool is_done, try_capture(core, on_damage, work));
      if (is_done) return Unit{};
    }
    return Error(ErrorCode::busy, "the log was truncated repeatedly while it was being copied")
        .with("remedy", "run cleanup less often, and try again");
  });
}

}  // namespace braid::engine::transfer
