// SPDX-License-Identifier: Apache-2.0
#include "txn/recovery/lazy_state.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <set>
#include <tuple>

#include "base/env/crew.h"
#include "base/util/coding.h"
#include "base/util/error_reason.h"
#include "storage/archive/packing.h"
#include "storage/state/keys.h"
#include "storage/state/range.h"
#include "txn/recovery/archive_keys.h"

namespace braid::recovery {
namespace {

using state::KeyFamily;

/// Has the CopiedKeys until the store is complete. It follows the keys of all families.
constexpr std::string_view kCopiedKey = "~";
constexpr std::size_t kCopyBatchBytes = std::size_t{1} << 20U;
/// A copy takes twice as many parts after this many copies, up to the limit.
constexpr std::uint64_t kCopiesPerDoubling = 3;
constexpr std::uint64_t kCopyDoublingsMax = 5;
/// Up to this many parts with domain entries are copied at the start.
constexpr std::size_t kEarlyDomainPartsMax = 8;
constexpr std::size_t kCopyThreads = 8;

constexpr char letter_of(KeyFamily family) { return static_cast<char>(family); }

/// The families of the image whose keys end with a position.
bool is_copied_late(char family) {
  constexpr std::array kVersioned = {
      KeyFamily::domain_entry, KeyFamily::in_adjacency, KeyFamily::out_adjacency, KeyFamily::row,
      KeyFamily::mark,         KeyFamily::unique,       KeyFamily::index};
  return std::ranges::count(kVersioned, family, letter_of) > 0;
}

bool is_in_key_files(char family) {
  return family == letter_of(KeyFamily::commit) || family == letter_of(KeyFamily::idempotency);
}

std::string after_family(char family) { return std::string(1, static_cast<char>(family + 1)); }

std::string end_of_prefix(std::string_view prefix) {
  return state::range_limit(kCopiedKey, prefix);
}

std::string end_of_part(const archive::ImageParts& parts, std::size_t part) {
  return part + 1 == parts.count() ? std::string(kCopiedKey) : parts.begin_of(part + 1);
}

using PartRun = std::pair<std::size_t, std::size_t>;

/// The parts with entries that a replay may change, and so must come first.
std::vector<PartRun> early_parts(const archive::ImageParts& parts) {
  std::set<std::size_t> chosen;
  for (char family = 'a'; family <= 'z'; ++family) {
    if (!state::key_family_of(family) || is_in_key_files(family) ||
        family == letter_of(KeyFamily::meta))
      continue;
    const std::size_t first = parts.part_of(std::string(1, family));
    const std::size_t last = parts.part_of(after_family(family));
    const bool has_few_domain_entries =
        family == letter_of(KeyFamily::domain_entry) && last - first < kEarlyDomainPartsMax;
    if (is_copied_late(family) && !has_few_domain_entries) continue;
    for (std::size_t part = first; part <= last; ++part) chosen.insert(part);
  }
  std::vector<PartRun> runs;
  for (const std::size_t part : chosen) {
    if (runs.empty() || runs.back().second + 1 != part) runs.emplace_back(part, part);
    runs.back().second = part;
  }
  return runs;
}

Status start_from(const archive::Folder& folder, const archive::Generation& current,
                  state::State& store) {
  const archive::Manifest& manifest = current.manifest;
  BRAID_TRY(archive::check_state_format(manifest));
  BRAID_ASSIGN(const auto parts, archive::ImageParts::open(folder, manifest.image));
  // Without a list of keys, a large image is loaded in many batches by archive::load_image().
  if (parts.count() == 1 && manifest.image.size_bytes > 2 * archive::kWholeFileBytesMax)
    return Unit{};
  const std::vector<PartRun> runs = early_parts(parts);
  std::vector<std::vector<state::StateWrite>> entries(runs.size());
  std::vector<Status> outcomes(runs.size(), Unit{});
  env::Crew(folder.env.workers, kCopyThreads).run(runs.size(), [&](std::size_t i) {
    outcomes[i] = parts.read(runs[i].first, runs[i].second, [&](state::StateWrite& entry) {
      entries[i].push_back(std::move(entry));
      return Status(Unit{});
    });
  });
  CopiedKeys copied{current.record, archive::last_reduction(current), manifest.keys.empty()};
  std::vector<state::StateWrite> batch;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    BRAID_TRY(outcomes[i]);
    std::ranges::move(entries[i], std::back_inserter(batch));
    copied.add(parts.begin_of(runs[i].first), end_of_part(parts, runs[i].second));
  }
  if (!copied.is_complete()) batch.push_back({std::string(kCopiedKey), copied.encode()});
  return store.apply(batch, {manifest.up_to.last, manifest.up_to.hash});
}

Error replaced_image() {
  return Error(ErrorCode::history_reclaimed,
               "the log was truncated while this read still needed the earlier archive, because "
               "the reader's lease had lapsed or could not be written, or rows were erased")
      .with("reader_lease", "lapsed")
      .with("remedy", "repeat the read")
      .because(ErrorReason::kReaderLeaseLapsed);
}

}  // namespace

std::string CopiedKeys::first_missing(std::string_view from) const {
  const auto after = ranges.upper_bound(from);
  if (after == ranges.begin() || std::prev(after)->second <= from) return std::string(from);
  return std::prev(after)->second;
}

void CopiedKeys::add(std::string begin, std::string end) {
  auto at = ranges.upper_bound(begin);
  if (at != ranges.begin() && std::prev(at)->second >= begin) begin = (--at)->first;
  for (; at != ranges.end() && at->first <= end; at = ranges.erase(at))
    end = std::max(end, at->second);
  ranges.emplace(std::move(begin), std::move(end));
}

bool CopiedKeys::is_complete() const { return has_key_files && first_missing("") >= kCopiedKey; }

std::string CopiedKeys::encode() const {
  base::ByteWriter out;
  out.u64(record.value);
  out.u64(reduction.value);
  out.u8(has_key_files ? 1 : 0);
  for (const auto& [begin, end] : ranges) {
    out.bytes(begin);
    out.bytes(end);
  }
  return std::move(out).take();
}

Result<CopiedKeys> CopiedKeys::decode(std::string_view bytes) {
  base::ByteReader in(bytes);
  CopiedKeys copied{Position{in.u64()}, Position{in.u64()}, in.u8() != 0};
  while (in.remaining() > 0) {
    std::string begin(in.bytes());
    std::string end(in.bytes());
    if (end < begin) in.fail();
    if (!in.failed()) copied.add(std::move(begin), std::move(end));
  }
  BRAID_TRY(in.finish("the list of copied keys"));
  return copied;
}

bool LazyState::is_worthwhile(const archive::Manifest& manifest) {
  std::uint64_t bytes = manifest.image.size_bytes;
  for (const archive::FileRef& file : manifest.keys) bytes += file.size_bytes;
  return bytes > archive::kWholeFileBytesMax;
}

Status LazyState::start(state::State& store, const archive::ArchivedLog& log) {
  return log.with_generation(
      [&](const archive::Generation& current) { return start_from(log.folder(), current, store); });
}

Result<std::shared_ptr<state::State>> LazyState::resume(std::shared_ptr<state::State> store,
                                                        const archive::ArchivedLog& log) {
  BRAID_ASSIGN(const auto stored, store->get(kCopiedKey));
  if (!stored) return store;
  BRAID_ASSIGN(CopiedKeys copied, CopiedKeys::decode(*stored));
  const auto lazy = std::make_shared<LazyState>(Token{}, std::move(store), log, std::move(copied));
  return std::shared_ptr<state::State>(lazy->follow_archive() ? lazy : nullptr);
}

LazyState::LazyState(Token /*token*/, std::shared_ptr<state::State> store,
                     const archive::ArchivedLog& log, CopiedKeys copied)
    : store_(std::move(store)), log_(log), copied_(std::move(copied)) {}

bool LazyState::follow_archive() const {
  if (is_complete_) return true;
  const env::Lock lock(mutex_);
  const auto newest = log_.generation();
  const char domains = letter_of(KeyFamily::domain_entry);
  const bool has_domains = copied_.first_missing(std::string(1, domains)) >= after_family(domains);
  const bool serves = newest->record == copied_.record ||
                      (has_domains && archive::last_reduction(*newest) == copied_.reduction);
  if (serves) image_ = newest->manifest.image;
  return serves;
}

// ---- Copying ------------------------------------------------------------------------------------

CopiedKeys LazyState::copied() const {
  const env::Lock lock(mutex_);
  return copied_;
}

std::string LazyState::first_missing(std::string_view from) const {
  std::string key(from);
  const env::Lock lock(mutex_);
  while (key < kCopiedKey) {
    const char family = key.empty() ? '\0' : key.front();
    if (is_in_key_files(family) && !copied_.has_key_files) break;
    if (is_copied_late(family)) {
      std::string missing = copied_.first_missing(key);
      if (missing.starts_with(family)) return missing;
    }
    key = after_family(family);
  }
  return key;
}

Status LazyState::store_batch(std::vector<state::StateWrite> batch) const {
  if (batch.empty()) return Unit{};
  const env::Lock applying(apply_mutex_);
  // A record may have written a mark of an earlier commit again.
  for (state::StateWrite& entry : batch) {
    if (entry.key.front() != letter_of(KeyFamily::mark)) continue;
    BRAID_ASSIGN(auto newer, store_->get(entry.key));
    if (newer) entry.value = std::move(newer);
  }
  return store_->apply(batch, store_->applied());
}

Status LazyState::finish_copy(std::vector<state::StateWrite> batch, CopiedKeys next) const {
  const bool is_complete = next.is_complete();
  batch.push_back(
      {std::string(kCopiedKey), is_complete ? std::nullopt : std::optional(next.encode())});
  BRAID_TRY(store_batch(std::move(batch)));
  if (is_complete) parts_ = {};  // a deleted copy of the image takes space until it is closed
  const env::Lock lock(mutex_);
  copied_ = std::move(next);
  is_complete_ = is_complete;
  return Unit{};
}

// No truncation removes these entries, so the newest key files always serve.
Status LazyState::copy_key_files() const {
  constexpr std::size_t kBatchEntries = 32'768;
  const env::Lock copying(copy_mutex_);
  CopiedKeys next = copied();
  if (std::exchange(next.has_key_files, true)) return Unit{};
  std::vector<state::StateWrite> batch;
  const auto add = [&](state::StateWrite& entry) -> Status {
    batch.push_back(std::move(entry));
    return batch.size() < kBatchEntries ? Status(Unit{}) : store_batch(std::exchange(batch, {}));
  };
  BRAID_TRY(log_.with_generation([&](const archive::Generation& current) -> Status {
    const std::vector<archive::FileRef>& files = current.manifest.keys;
    env::Crew(log_.folder().env.workers, kCopyThreads).run(files.size(), [&](std::size_t i) {
      std::ignore = log_.folder().check(files[i]);  // downloads it; the read reports a failure
    });
    for (const archive::FileRef& file : files)
      BRAID_TRY(read_key_file(log_, current.manifest, file, add));
    return Unit{};
  }));
  return finish_copy(std::move(batch), std::move(next));
}

Status LazyState::copy_parts_at(const std::string& key) const {
  archive::FileRef image;
  {
    const env::Lock lock(mutex_);
    image = image_;
  }
  if (parts_.first != image.name) {
    BRAID_ASSIGN(parts_.second, archive::ImageParts::open(log_.folder(), image));
    parts_.first = image.name;
  }
  const archive::ImageParts& parts = parts_.second;
  const std::size_t count = std::size_t{1}
                            << std::min(copy_count_++ / kCopiesPerDoubling, kCopyDoublingsMax);
  const std::size_t first = parts.part_of(key) / count * count;
  const std::size_t last = std::min(first + count, parts.count()) - 1;
  CopiedKeys next = copied();
  std::vector<state::StateWrite> batch;
  std::size_t bytes = 0;
  BRAID_TRY(parts.read(first, last, [&](state::StateWrite& entry) -> Status {
    // A cleanup may have erased an entry that was copied before.
    if (!is_copied_late(entry.key.front()) || next.first_missing(entry.key) != entry.key)
      return Unit{};
    bytes += entry.key.size() + (entry.value ? entry.value->size() : 0);
    batch.push_back(std::move(entry));
    if (bytes < kCopyBatchBytes) return Unit{};
    bytes = 0;
    return store_batch(std::exchange(batch, {}));
  }));
  next.add(parts.begin_of(first), end_of_part(parts, last));
  return finish_copy(std::move(batch), std::move(next));
}

Status LazyState::copy_at(const std::string& key) const {
  const env::Lock copying(copy_mutex_);
  if (copied().first_missing(key) != key) return Unit{};
  bool is_current = true;
  Status done = log_.with_generation([&](const archive::Generation&) BRAID_NO_THREAD_ANALYSIS {
    is_current = follow_archive();
    Status attempt = copy_parts_at(key);
    if (!attempt) parts_ = {};
    return attempt;
  });
  if (done || is_current || done.error().code() != ErrorCode::corrupt) return done;
  return replaced_image();
}

Result<std::string> LazyState::reach(const std::string& begin, const std::string& end) const {
  if (is_complete_ || begin >= end) return end;
  for (;;) {
    const std::string missing = first_missing(begin);
    if (missing > begin) return std::min(missing, end);
    BRAID_TRY(is_in_key_files(begin.front()) ? copy_key_files() : copy_at(begin));
  }
}

Status LazyState::copy_range(std::string begin, const std::string& end) const {
  while (begin < end) {
    BRAID_ASSIGN(begin, reach(begin, end));
  }
  return Unit{};
}

Result<bool> LazyState::copy_some() const {
  if (is_complete_) return false;
  const std::string missing = copied().first_missing("");
  BRAID_TRY(missing < kCopiedKey ? copy_at(missing) : copy_key_files());
  return !is_complete_;
}

Status LazyState::copy(std::string_view prefix) const {
  if (!prefix.empty()) return copy_range(std::string(prefix), end_of_prefix(prefix));
  for (;;) {
    BRAID_ASSIGN(const bool has_more, copy_some());
    if (!has_more) return Unit{};
  }
}

// ---- State --------------------------------------------------------------------------------------

Status LazyState::apply(const std::vector<state::StateWrite>& writes,
                        const state::Applied& applied) {
  const env::Lock applying(apply_mutex_);
  return store_->apply(writes, applied);
}

Status LazyState::erase(const std::vector<std::string>& keys) {
  const env::Lock applying(apply_mutex_);
  return store_->erase(keys);
}

Result<std::optional<std::string>> LazyState::get(std::string_view key) const {
  if (key >= kCopiedKey) return std::optional<std::string>();
  if (!is_complete_) BRAID_TRY(reach(std::string(key), state::key_after(key)));
  return store_->get(key);
}

Result<std::optional<std::pair<std::string, std::string>>> LazyState::seek(
    std::string_view from, std::string_view prefix) const {
  if (is_complete_) return store_->seek(from, prefix);
  const std::string end = end_of_prefix(prefix);
  for (std::string begin(state::range_begin(from, prefix)); begin < end;) {
    BRAID_ASSIGN(std::string reached, reach(begin, end));
    BRAID_ASSIGN(auto found, store_->seek(begin, prefix));
    if (found && found->first < reached) return found;
    begin = std::move(reached);
  }
  return std::optional<std::pair<std::string, std::string>>();
}

Status LazyState::scan_with(Scan scan_store, std::string_view from, std::string_view prefix,
                            const state::EntryVisitor& visit) const {
  if (is_complete_) return (*store_.*scan_store)(from, prefix, visit);
  const std::string end = end_of_prefix(prefix);
  bool goes_on = true;
  for (std::string begin(state::range_begin(from, prefix)); goes_on && begin < end;) {
    BRAID_ASSIGN(std::string reached, reach(begin, end));
    BRAID_TRY(
        (*store_.*scan_store)(begin, prefix, [&](std::string_view key, std::string_view value) {
          if (key >= reached) return false;
          goes_on = visit(key, value);
          return goes_on;
        }));
    begin = std::move(reached);
  }
  return Unit{};
}

Status LazyState::scan(std::string_view from, std::string_view prefix,
                       const state::EntryVisitor& visit) const {
  return scan_with(&State::scan, from, prefix, visit);
}

Status LazyState::scan_uncached(std::string_view from, std::string_view prefix,
                                const state::EntryVisitor& visit) const {
  return scan_with(&State::scan_uncached, from, prefix, visit);
}

Result<std::optional<std::string>> LazyState::key_before(std::string_view end,
                                                         std::string_view prefix) const {
  const std::string limit = state::range_limit(std::min(end, kCopiedKey), prefix);
  BRAID_TRY(copy_range(std::string(prefix), limit));
  return store_->key_before(limit, prefix);
}

Status LazyState::checkpoint(std::string_view directory) {
  BRAID_TRY(copy());
  return store_->checkpoint(directory);
}

const LazyState* lazy_of(const state::State& state) {
  return dynamic_cast<const LazyState*>(&state);
}

}  // namespace braid::recovery
