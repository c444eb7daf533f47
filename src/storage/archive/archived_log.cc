// SPDX-License-Identifier: Apache-2.0
#include "storage/archive/archived_log.h"

#include <algorithm>
#include <set>
#include <vector>

#include "base/util/ascii.h"
#include "storage/archive/packing.h"
#include "storage/state/registry.h"

namespace braid::archive {

Result<std::unique_ptr<ArchivedLog>> ArchivedLog::open(env::Env& env, std::string_view graph_path,
                                                       std::unique_ptr<log::CommitLog> live) {
  auto opened = std::make_unique<ArchivedLog>(Key{}, Folder{env, env::join(graph_path, kFolder)},
                                              std::move(live));
  BRAID_TRY(opened->adopt_newest());
  return opened;
}

std::shared_ptr<const Generation> ArchivedLog::generation() const {
  const env::Lock lock(mutex_);
  return generation_;
}

bool ArchivedLog::has_gap() const {
  const Position live_first = live_->first();
  return live_first > image_position(*this).next();
}

Result<bool> ArchivedLog::adopt_covering(Position up_to) const {
  auto found = std::make_shared<Generation>();
  const auto look = [&](const log::Record& record) -> Result<base::Visit> {
    if (record.type != state::number_of(state::RecordType::truncation))
      return base::Visit::kContinue;
    BRAID_ASSIGN(found->manifest, manifest_of(record));
    found->record = record.position;
    return base::stop_if(found->manifest.up_to.last >= up_to);
  };
  BRAID_ASSIGN(const bool is_found, live_->read_until(up_to.next(), tail().last, look));
  if (!is_found) return false;
  const env::Lock lock(mutex_);
  if (found->record > generation_->record) generation_ = std::move(found);
  return true;
}

// A truncation record follows its image closely, so the names of the images say where to look.
Status ArchivedLog::find_newest() const {
  BRAID_ASSIGN(const auto names, folder_.list());
  const Position truncated{live_->first().value - 1};
  std::set<Position, std::greater<>> candidates{truncated};
  for (const std::string& name : names) {
    const Position position{base::leading_number<std::uint64_t>(name)};
    if (name.ends_with(".image") && position > truncated && position < tail().last)
      candidates.insert(position);
  }
  for (const Position candidate : candidates) {
    if (candidate <= image_position(*this)) return Unit{};
    BRAID_ASSIGN(const bool is_found, adopt_covering(candidate));
    if (is_found) return Unit{};
  }
  return Error(ErrorCode::corrupt, "the log is truncated, but no record names its archive")
      .with("position", truncated.value)
      .with("remedy", "restore the graph from a backup");
}

Status ArchivedLog::adopt_newest() const {
  for (;;) {
    const auto before = std::pair(live_->first(), tail().last);
    Status found = find_newest();
    if (found) return found;
    BRAID_TRY(live_->refresh());
    // Another process may have truncated the log during the search.
    if (live_->first() != before.first) continue;
    return tail().last == before.second ? found : find_newest();
  }
}

Result<log::LogTail> ArchivedLog::refresh() {
  BRAID_TRY(live_->refresh());
  if (has_gap()) BRAID_TRY(adopt_newest());
  return tail();
}

Status ArchivedLog::with_generation(const std::function<Status(const Generation&)>& work) const {
  for (;;) {
    const auto used = generation();
    Status done = work(*used);
    if (done) return done;
    const ErrorCode code = done.error().code();
    if (code != ErrorCode::corrupt && code != ErrorCode::history_reclaimed) return done;
    if (!live_->refresh() || !adopt_newest() || generation() == used) return done;
  }
}

Status ArchivedLog::read(Position first, Position last, const log::RecordVisitor& visit) const {
  if (first == Position{}) return live_->read(first, last, visit);
  Position next = first;
  Status visited = Unit{};
  const log::RecordVisitor step = [&](const log::Record& record) {
    next = record.position.next();
    return visited = visit(record);
  };
  BRAID_TRY(with_generation([&](const Generation& current) -> Status {
    while (next <= std::min(last, current.manifest.up_to.last)) {
      BRAID_ASSIGN(const auto block, current.cache.block_at(folder_, current.manifest, next));
      while (next <= std::min(last, block->back().position)) {
        if (!step((*block)[next.value - block->front().position.value])) return Unit{};
      }
    }
    if (next > last) return Unit{};
    const Status done = live_->read(next, last, step);
    return visited ? done : Status(Unit{});
  }));
  return visited;
}

Status ArchivedLog::truncate_below(Position keep_from) {
  return live_->truncate_below(std::min(keep_from, image_position(*this).next()));
}

Result<Removed> ArchivedLog::remove_replaced(bool spares_images) {
  BRAID_ASSIGN(const auto names, folder_.list());
  Removed removed;
  if (names.empty()) return removed;
  BRAID_TRY(env::refuse_link(folder_.env.files, folder_.path));
  BRAID_TRY(live_->seal());  // fails if another writer has taken over and may own listed files
  BRAID_TRY(adopt_newest());
  const auto current = generation();
  std::set<std::string> unused(names.begin(), names.end());
  for (const FileRef& file : current->manifest.files()) {
    // What it replaces may be the only copy.
    if (unused.erase(file.name) == 0) return damaged(folder_.path_of(file.name), "is missing");
  }
  BRAID_ASSIGN(const auto base, replay_base(*this));
  for (const FileRef& file : base->manifest.files()) unused.erase(file.name);
  const Position up_to = current->manifest.up_to.last;
  // Also if it has been done before: that call may have ended before it had deleted everything.
  if (up_to != Position{}) BRAID_TRY(live_->truncate_below(up_to.next()));
  for (const std::string& name : unused) {
    const auto info = folder_.env.files.stat(folder_.path_of(name));
    if (!name.starts_with('0') || (info && info->is_directory)) continue;  // not written by Braid
    if (spares_images && name.ends_with(".image") && info &&
        info->size_bytes > kWholeFileBytesMax) {
      removed.has_spared = true;
      continue;
    }
    const Status gone = folder_.env.files.remove(folder_.path_of(name));
    if (!gone && gone.error().code() != ErrorCode::not_found) return gone.error();
    removed.files += 1;
    removed.bytes += info ? info->size_bytes : 0;
  }
  if (removed.files > 0) BRAID_TRY(folder_.env.files.sync_directory(folder_.path));
  return removed;
}

void ArchivedLog::verify_files(const std::function<void(const Error&)>& found) const {
  std::vector<Error> errors;
  const Status whole = with_generation([&](const Generation& current) -> Status {
    errors.clear();
    for (const FileRef& file : current.manifest.files()) {
      if (const Status checked = folder_.check(file); !checked) errors.push_back(checked.error());
    }
    return errors.empty() ? Status(Unit{}) : Status(errors.front());
  });
  if (!whole) std::ranges::for_each(errors, found);
}

Status ArchivedLog::verify() const {
  BRAID_TRY(live_->verify());
  return with_generation([this](const Generation& current) -> Status {
    const Manifest& manifest = current.manifest;
    if (manifest.empty()) return Unit{};
    base::Digest hash = log::genesis_hash(graph());
    for (const RecordFile& part : manifest.records) {
      BRAID_ASSIGN(hash, check_records(folder_, part, hash));
    }
    BRAID_ASSIGN(const log::Record next, log::read_one(*live_, manifest.up_to.last.next()));
    if (hash == manifest.up_to.hash && hash == next.previous_hash) return Unit{};
    return damaged(folder_.path_of(manifest.records.back().file.name), "breaks the hash chain");
  });
}

const ArchivedLog* archive_of(const log::CommitLog& log) {
  return dynamic_cast<const ArchivedLog*>(&log);
}

ArchivedLog* archive_of(log::CommitLog& log) { return dynamic_cast<ArchivedLog*>(&log); }

Position image_position(const log::CommitLog& log) {
  const ArchivedLog* const archived = archive_of(log);
  return archived == nullptr ? Position{} : archived->generation()->manifest.up_to.last;
}

}  // namespace braid::archive
