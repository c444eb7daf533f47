// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/cleanup_cache.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "base/env/real.h"
#include "base/util/coding.h"
#include "storage/archive/archived_log.h"
#include "txn/history/ancestry.h"

namespace braid::maintenance {
namespace {

constexpr std::uint8_t kCacheEncoding = 2;
constexpr std::uint64_t kCacheEntryBytes = 72;
constexpr std::uint64_t kCacheMemoryShare = 8;
constexpr std::size_t kSavedCommitsMin = 256;
constexpr std::uint64_t kSavedImageBytesMin = std::uint64_t{1} << 20U;

/// A set of numbers as ascending half-open ranges that do not touch.
using Reach = std::vector<std::pair<std::size_t, std::size_t>>;

struct Reached {
  Reach reach;
  /// Two of the commits meet here that met at no later commit.
  bool is_base = false;

  void add(const Reach& more) {
    Reach joined;
    joined.reserve(reach.size() + more.size());
    std::ranges::merge(reach, more, std::back_inserter(joined));
    std::size_t last = 0;
    for (const auto& range : joined) {
      if (range.first > joined[last].second) joined[++last] = range;
      joined[last].second = std::max(joined[last].second, range.second);
    }
    joined.resize(last + 1);
    is_base = joined != more && (is_base || joined != reach);
    reach = std::move(joined);
  }
};

}  // namespace

CleanupCache::CleanupCache(const log::CommitLog& log, env::FileSystem& files,
                           const std::string& directory)
    : log_(log),
      files_(files),
      path_(directory.empty() ? "" : env::join(directory, "CLEANUP_CACHE")),
      entries_max_(env::memory_bytes() / kCacheMemoryShare / kCacheEntryBytes) {
  if (!path_.empty()) load();
}

void CleanupCache::load() {
  const auto bytes = env::read_file(files_, path_, entries_max_ * kCacheEntryBytes);
  if (!bytes || bytes->size() < sizeof(base::Digest)) return;
  base::ByteReader file(*bytes);
  const std::string_view body = file.raw(bytes->size() - sizeof(base::Digest));
  base::ByteReader in(body);
  if (file.array<base::Digest>() != base::sha256(body) || in.u8() != kCacheEncoding) return;
  const auto last = log::read_one(log_, Position{in.varint()});
  if (!last || last->hash != in.array<base::Digest>()) return;
  purged_at_ = Position{in.varint()};
  traced_up_to_ = Position{in.varint()};
  while (in.remaining() > 0 && !in.failed() && entries_.size() < entries_max_) {
    const std::uint64_t position = in.varint();
    const Commit read{{in.varint()}, {in.varint()}, {in.varint()}, in.u8()};
    if (!in.failed() && std::max(read.first_parent, read.merged).value < position)
      entries_[position] = {read};
  }
}

Status CleanupCache::save() const {
  const archive::ArchivedLog* const archived = archive::archive_of(log_);
  if (!is_changed_ || archived == nullptr ||
      (entries_.size() < kSavedCommitsMin &&
       archived->generation()->manifest.image.size_bytes < kSavedImageBytesMin))
    return Unit{};
  const log::LogTail tail = log_.tail();
  base::ByteWriter out;
  out.u8(kCacheEncoding);
  out.varint(tail.last.value);
  out.array(tail.hash);
  out.varint(purged_at_.value);
  out.varint(traced_up_to_.value);
  for (const auto& [position, entry] : entries_) {
    if (!entry.is_used) continue;
    const Commit& one = entry.commit;
    for (const auto number : {position, one.branch.value, one.first_parent.value, one.merged.value})
      out.varint(number);
    out.u8(one.awaits);
  }
  out.array(base::sha256(out.view()));
  return env::replace_file(files_, path_, out.view());
}

Status CleanupCache::begin_purge() {
  is_changed_ = true;
  purged_at_ = {};
  if (path_.empty() || !files_.stat(path_)) return Unit{};
  BRAID_TRY(files_.remove(path_));
  return files_.sync_directory(env::parent_of(path_));
}

void CleanupCache::set_traced_up_to(Position position) {
  is_changed_ = true;
  traced_up_to_ = position;
}

const CleanupCache::Commit* CleanupCache::find(Position position) {
  const auto found = entries_.find(position.value);
  if (found == entries_.end()) return nullptr;
  found->second.is_used = true;
  return &found->second.commit;
}

Result<CleanupCache::Commit> CleanupCache::add(const log::Record& record, std::uint8_t awaits) {
  BRAID_ASSIGN(const history::CommitLinks links, history::links_of(record));
  const history::Revision parent = links.first_parent();
  Commit read{links.meta.branch, parent ? parent->position : Position{}, {}, awaits};
  if (!links.parents.empty() && parent != links.parents.back())
    read.merged = links.parents.back().position;
  if (entries_.size() < entries_max_ || entries_.contains(record.position.value)) {
    entries_[record.position.value] = {read, true};
    is_changed_ = true;
  }
  return read;
}

Result<CleanupCache::Commit> CleanupCache::commit(Position position) {
  if (const Commit* const known = find(position)) return *known;
  BRAID_ASSIGN(const log::Record record, log::read_one(log_, position));
  return add(record, 0);
}

Status CleanupCache::note(const log::Record& record, std::uint8_t awaits) {
  if (awaits == 0 || record.section(state::number_of(state::SectionTag::bound)) == nullptr)
    return Unit{};
  const Commit* const known = find(record.position);
  if (known == nullptr || known->awaits != awaits) BRAID_TRY(add(record, awaits));
  return Unit{};
}

Result<std::vector<manifest::Fork>> CleanupCache::meeting_points(
    const std::vector<Position>& commits) {
  // The commits of a fork are numbered at its creation (C11), so that the descendants of a commit
  // of main are a few ranges.
  std::vector<std::pair<std::uint64_t, std::size_t>> order;
  for (const Position position : commits) {
    BRAID_ASSIGN(const Commit one, commit(position));
    order.emplace_back(one.branch == manifest::kMainIncarnation ? position.value : one.branch.value,
                       order.size());
  }
  std::ranges::sort(order);
  std::vector<std::size_t> numbers(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) numbers[order[i].second] = i;
  const Reach all{{0, commits.size()}};
  const auto is_settled = [&](const auto& entry) {
    return entry.second.reach == all && !entry.second.is_base;
  };
  std::map<Position, Reached> frontier;
  std::vector<manifest::Fork> bases;
  for (std::size_t left = commits.size(); left > 0 || !std::ranges::all_of(frontier, is_settled);) {
    if (left > 0 && (frontier.empty() || frontier.rbegin()->first <= commits[left - 1])) {
      --left;
      frontier[commits[left]].add({{numbers[left], numbers[left] + 1}});
    }
    const auto newest = frontier.extract(std::prev(frontier.end()));
    BRAID_ASSIGN(const Commit one, commit(newest.key()));
    if (newest.mapped().is_base) bases.push_back({one.branch, newest.key()});
    if (frontier.empty() && left == 0) break;
    for (const Position parent : {one.first_parent, one.merged}) {
      if (parent != Position{}) frontier[parent].add(newest.mapped().reach);
    }
  }
  return bases;
}

}  // namespace braid::maintenance
