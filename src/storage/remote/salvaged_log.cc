// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/salvaged_log.h"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

#include "storage/remote/storage.h"

namespace braid::shared {
namespace {

constexpr std::uint64_t kSalvagePagePositions = 2048;

/// The last taken slot before this one.
Result<std::optional<store::Slot>> taken_before(store::LogStore& store, store::Slot slot) {
  if (slot.step > 0) return store.last_up_to({slot.position, slot.step - 1});
  if (slot.position == 0) return std::optional<store::Slot>();
  return store.last_up_to({slot.position - 1, UINT32_MAX});
}

/// Visits all entries in order, also across holes of any size.
Status for_each_stored(store::LogStore& store,
                       const std::function<Status(const store::SlotEntry&)>& visit) {
  std::vector<std::pair<store::Slot, store::Slot>> pages;
  BRAID_ASSIGN(std::optional<store::Slot> last, store.last_up_to(store::kLastSlot));
  while (last) {
    const store::Slot first{last->position - std::min(last->position, kSalvagePagePositions), 0};
    pages.emplace_back(first, *last);
    BRAID_ASSIGN(last, taken_before(store, first));
  }
  std::ranges::reverse(pages);
  for (auto [next, end] : pages) {
    for (;;) {
      BRAID_ASSIGN(const auto entries, store.read(next, end));
      for (const store::SlotEntry& entry : entries) BRAID_TRY(visit(entry));
      if (entries.empty() || entries.back().slot == end) break;
      const store::Slot done = entries.back().slot;
      next = done.step == UINT32_MAX ? store::Slot{done.position + 1, 0}
                                     : store::Slot{done.position, done.step + 1};
    }
  }
  return Unit{};
}

}  // namespace

Result<std::shared_ptr<SalvagedLog>> SalvagedLog::open(const env::Env& env,
                                                       std::string_view location,
                                                       const StorageOptions& options) {
  BRAID_ASSIGN(const store::Stores stores, store::connect(env, location, store::Creation::kNone));
  auto self = std::make_shared<SalvagedLog>();
  BRAID_TRY(self->find_head(*stores.log));
  BRAID_ASSIGN(const StorageOptions settings, with_defaults(options));
  BRAID_TRY(self->open_files(env, stores, settings));
  BRAID_TRY(self->add_stored_entries(*stores.log));
  for (const auto& mirror : self->mirrors_) BRAID_TRY(self->add_cached_entries(*mirror));
  self->follow_chain();
  return self;
}

Status SalvagedLog::find_head(store::LogStore& store) {
  BRAID_ASSIGN(std::optional<store::Slot> slot, store.last_up_to(store::kLastSlot));
  while (slot) {
    BRAID_ASSIGN(const auto bytes, store.get(*slot));
    auto header = decode_entry_header(*slot, bytes.value_or(""));
    if (header) {
      head_ = *std::move(header);
      head_.stamp.ready = true;
      return Unit{};
    }
    if (header.error().code() != ErrorCode::corrupt) return header.error();
    BRAID_ASSIGN(slot, taken_before(store, *slot));
  }
  return Error(ErrorCode::corrupt, "no entry of the log is intact")
      .with("remedy", "restore a backup");
}

Status SalvagedLog::open_files(const env::Env& env, const store::Stores& stores,
                               const StorageOptions& options) {
  BRAID_ASSIGN(objects_, connect_objects(env, stores, head_.objects, store::Creation::kNone));
  if (!head_.objects.empty()) {
    BRAID_ASSIGN(const auto owner, objects_->get(kOwnerKey));
    if (owner && Ulid::parse(*owner) && *owner != head_.storage.to_string()) {
      return Error(ErrorCode::corrupt, head_.objects + " holds the files of another graph")
          .with("remedy", "check that the AWS_* settings name the store of this graph");
    }
  }
  for (std::size_t count = 1; caches_.size() < count;) {
    BRAID_ASSIGN(CacheDirectory cache,
                 lock_cache_directory(env, options.cache_directory, head_.storage));
    if (caches_.empty()) {
      BRAID_ASSIGN(const auto names, env.files.list(cache.graph_path));
      count = names.size();
    }
    mirrors_.push_back(
        std::make_unique<LogMirror>(env.files, env::join(cache.path, "mirror"), UINT64_MAX));
    caches_.push_back(std::move(cache));
  }
  follower_ = std::make_unique<SharedLog>(
      SharedLog::Parts{.env = env, .stores = stores, .mirror = *mirrors_.front()}, head_);
  // Nothing is evicted, because a cached file may be the last good copy. No other cache directory
  // is below path(), so `space_` finds nothing to evict either.
  space_ = std::make_shared<CacheSpace>(env, path());
  files_ =
      std::make_unique<SharedFiles>(env, path(), *objects_, *follower_, *space_, false, UINT64_MAX);
  const std::string spool = env::join(path(), "salvage.tmp");
  std::ignore = env.files.remove(spool);
  BRAID_ASSIGN(spool_, env.files.open(spool, env::OpenMode::kCreateNew));
  return env.files.remove(spool);
}

Result<bool> SalvagedLog::add_candidate(const EntryHeader& header, std::string_view bytes) {
  known_end_ = std::max(known_end_, header.tail().last);
  head_.stamp.format = std::max(head_.stamp.format, header.stamp.format);
  const auto [begin, end] = candidates_.equal_range(header.slot.position);
  const auto is_same = [&](const auto& known) {
    return known.second.hash_after == header.hash_after;
  };
  if (header.record_count == 0 || std::any_of(begin, end, is_same)) return false;
  BRAID_TRY(spool_->write_at(spool_bytes_, bytes));
  candidates_.emplace(header.slot.position,
                      Candidate{header.slot, header.record_count, header.hash_before,
                                header.hash_after, spool_bytes_, bytes.size()});
  spool_bytes_ += bytes.size();
  return true;
}

Status SalvagedLog::add_stored_entries(store::LogStore& store) {
  store::Slot expected{head_.first.value, 0};
  std::optional<base::Digest> hash;
  return for_each_stored(store, [&](const store::SlotEntry& stored) -> Status {
    const bool is_live = stored.slot.position >= head_.first.value;
    const auto entry = decode_entry(stored.slot, stored.bytes);
    if (!entry && entry.error().code() != ErrorCode::corrupt) return entry.error();
    if (!entry || entry->header.storage != head_.storage) {
      if (is_live) unreadable_.push_back(Position{stored.slot.position});
      is_intact_ = is_intact_ && !is_live;
      return Unit{};
    }
    const EntryHeader& header = entry->header;
    if (is_live) {
      if (header.slot != expected || hash.value_or(header.hash_before) != header.hash_before)
        is_intact_ = false;
      expected = header.next_slot();
      hash = header.hash_after;
    } else if (header.tail().last >= head_.first) {
      return Unit{};  // a deposed writer filled a truncated slot
    }
    BRAID_TRY(add_candidate(header, stored.bytes));
    return Unit{};
  });
}

Status SalvagedLog::add_cached_entries(LogMirror& mirror) {
  const auto newest = mirror.newest();
  for (Position at = head_.first; newest && at.value <= newest->slot.position; at = at.next()) {
    const auto cached = mirror.find(at);
    if (!cached) continue;
    const auto entry = decode_entry(cached->slot, cached->bytes);
    if (!entry || entry->header.storage != head_.storage) continue;
    BRAID_ASSIGN(const bool is_new, add_candidate(entry->header, cached->bytes));
    if (is_new) is_intact_ = false;
    at = entry->header.tail().last;
  }
  return Unit{};
}

void SalvagedLog::follow_chain() {
  std::uint64_t next = 0;
  for (auto at = candidates_.begin(); at != candidates_.end();) {
    const auto end = candidates_.upper_bound(at->first);
    auto chosen = std::find_if(at, end, [&](const auto& other) {
      return !chain_.empty() && other.second.hash_before == chain_.back().hash_after;
    });
    if (chosen == end && at->first >= next) chosen = at;
    for (; at != end; ++at) {
      if (at == chosen) {
        chain_.push_back(at->second);
        next = at->first + at->second.record_count;
      } else {
        displaced_.push_back(at->second);
      }
    }
  }
}

Result<Entry> SalvagedLog::decode(const Candidate& candidate) const {
  BRAID_ASSIGN(const std::string bytes,
               env::read_exactly(*spool_, path(), candidate.offset, candidate.size_bytes));
  return decode_entry(candidate.slot, bytes);
}

Status SalvagedLog::read(Position first, Position last, const log::RecordVisitor& visit) const {
  for (const Candidate& candidate : chain_) {
    if (candidate.slot.position > last.value) break;
    if (candidate.slot.position + candidate.record_count <= first.value) continue;
    BRAID_ASSIGN(const Entry entry, decode(candidate));
    for (const log::Record& record : entry.records) {
      if (first <= record.position && record.position <= last) BRAID_TRY(visit(record));
    }
  }
  return Unit{};
}

Status SalvagedLog::read_displaced(const log::RecordVisitor& visit) const {
  for (const Candidate& candidate : displaced_) {
    BRAID_ASSIGN(const Entry entry, decode(candidate));
    for (const log::Record& record : entry.records) BRAID_TRY(visit(record));
  }
  return Unit{};
}

}  // namespace braid::shared
