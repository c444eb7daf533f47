// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/log_bundles.h"

#include <algorithm>
#include <charconv>
#include <map>
#include <span>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <zstd.h>

#include "base/env/crew.h"
#include "base/util/coding.h"
#include "storage/remote/shared_checkpoints.h"

namespace braid::shared {
namespace {

constexpr std::uint64_t kBundleEntries = 32;
/// This many bundles of one level are repeated in one of the next.
constexpr std::size_t kBundlesPerLevel = 8;
/// A larger entry is left out. Its own request costs little beside its bytes.
constexpr std::size_t kBundledEntryBytesMax = std::size_t{64} << 10U;
constexpr std::size_t kBundleRawBytesMax = std::size_t{4} << 20U;
constexpr std::uint64_t kRepeatedBytesMax = std::uint64_t{1} << 20U;
constexpr std::uint64_t kBundlesReadBytesMax = std::uint64_t{8} << 20U;
/// One read takes at most this many positions from their own slots after the last bundle.
constexpr std::uint64_t kUnbundledPositionsMax = 2048;
constexpr std::size_t kBundleThreads = 16;
constexpr int kBundleCompressionLevel = 1;

std::optional<Bundle> bundle_named(const store::ObjectInfo& object) {
  Bundle bundle{.first = {}, .last = {}, .size_bytes = object.size_bytes};
  std::string_view rest = object.key;
  for (std::uint64_t* const number : {&bundle.first.value, &bundle.last.value, &bundle.level}) {
    rest.remove_prefix(std::min(rest.size(), rest.find_first_of("0123456789")));
    const char* const end = std::from_chars(rest.data(), rest.data() + rest.size(), *number).ptr;
    rest.remove_prefix(static_cast<std::size_t>(end - rest.data()));
  }
  return bundle.first <= bundle.last && bundle.key() == object.key ? std::optional(bundle)
                                                                   : std::nullopt;
}

/// The fewest bundles that cover as much as possible of the positions, in order.
std::vector<Bundle> covering_bundles(const std::vector<store::ObjectInfo>& stored, Position first,
                                     Position last) {
  std::vector<Bundle> all;
  for (const store::ObjectInfo& object : stored) {
    const auto bundle = bundle_named(object);
    if (bundle && bundle->last >= first && bundle->first <= last) all.push_back(*bundle);
  }
  std::ranges::sort(all, [](const Bundle& left, const Bundle& right) {
    return std::tie(left.first, right.last) < std::tie(right.first, left.last);
  });
  std::vector<Bundle> chosen;
  for (const Bundle& bundle : all) {
    if (chosen.empty() || bundle.last > chosen.back().last) chosen.push_back(bundle);
  }
  return chosen;
}

struct FoundEntry {
  EntryHeader header;
  std::string bytes;
  bool is_bundled = false;
};
/// By their first position.
using FoundEntries = std::map<std::uint64_t, FoundEntry>;

void add_found(store::SlotEntry entry, bool is_bundled, const Ulid& storage, FoundEntries& found) {
  auto header = decode_entry_header(entry.slot, entry.bytes);
  if (header && header->storage == storage && header->record_count > 0)
    found[entry.slot.position] = {*std::move(header), std::move(entry.bytes), is_bundled};
}

void add_bundled(std::string_view packed, const Ulid& storage, FoundEntries& found) {
  const std::uint64_t size = ZSTD_getFrameContentSize(packed.data(), packed.size());
  if (size > 2 * kBundleRawBytesMax) return;
  std::string raw(size, 0);
  if (ZSTD_decompress(raw.data(), raw.size(), packed.data(), packed.size()) != size) return;
  for (base::ByteReader in(raw); in.remaining() > 0;) {
    store::SlotEntry entry{{in.varint(), in.u32()}, std::string(in.bytes())};
    // An entry is decoded in full, because a wrong one in the mirror would look like damage.
    if (!in.failed() && decode_entry(entry.slot, entry.bytes))
      add_found(std::move(entry), true, storage, found);
  }
}

/// The positions from `first` to `last` that no entry has.
std::vector<std::pair<std::uint64_t, std::uint64_t>> gaps_in(const FoundEntries& found,
                                                             Position first, Position last) {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> gaps;
  std::uint64_t next = first.value;
  for (const auto& [position, entry] : found) {
    if (position > next) gaps.emplace_back(next, position - 1);
    next = std::max(next, position + entry.header.record_count);
  }
  if (next <= last.value) gaps.emplace_back(next, last.value);
  return gaps;
}

/// The consecutive entries from `first` on, up to the last that was read from its own slot.
std::vector<store::SlotEntry> proven_entries(FoundEntries& found, Position first) {
  std::vector<store::SlotEntry> entries;
  std::size_t proven = 0;
  const EntryHeader* previous = nullptr;
  for (auto& [position, entry] : found) {
    if (entry.header.tail().last < first) continue;
    const bool follows = previous == nullptr ? position <= first.value
                                             : position == previous->tail().last.next().value &&
                                                   entry.header.hash_before == previous->hash_after;
    if (!follows) break;
    entries.push_back({entry.header.slot, std::move(entry.bytes)});
    if (!entry.is_bundled) proven = entries.size();
    previous = &entry.header;
  }
  entries.resize(proven);
  return entries;
}

}  // namespace

// A truncation deletes the keys of this folder by their first number, also in earlier releases.
std::string Bundle::key() const {
  return fmt::format("{}{}-{}.log{}", kCheckpointsFolder, first.value, last.value, level);
}

Result<std::vector<store::SlotEntry>> LogBundles::read(Position first, Position last) const {
  if (last.value < first.value + kBundleEntries) return std::vector<store::SlotEntry>();
  BRAID_ASSIGN(const auto stored, list_checkpoints(*stores_.objects));
  std::vector<Bundle> bundles = covering_bundles(stored, first, last);
  std::uint64_t bytes = 0;
  std::erase_if(bundles, [&](const Bundle& bundle) {
    return std::exchange(bytes, bytes + bundle.size_bytes) >= kBundlesReadBytesMax;
  });
  if (bundles.empty() || bundles.front().first.value > first.value + kUnbundledPositionsMax)
    return std::vector<store::SlotEntry>();
  const env::Crew crew(workers_, kBundleThreads);
  std::vector<Result<std::optional<std::string>>> copies(bundles.size(),
                                                         std::optional<std::string>());
  crew.run(copies.size(),
           [&](std::size_t i) { copies[i] = stores_.objects->get(bundles[i].key()); });
  FoundEntries found;
  for (const auto& copy : copies) {
    if (!copy && copy.error().kind() == ErrorKind::kUnavailable) return copy.error();
    if (copy && *copy) add_bundled(**copy, storage_, found);
  }
  found.erase(found.upper_bound(last.value), found.end());
  if (found.empty()) return std::vector<store::SlotEntry>();
  // The last entry always comes from its own slot, because it proves the others.
  if (found.rbegin()->second.header.tail().last >= last) found.erase(std::prev(found.end()));
  const bool has_more = bytes >= kBundlesReadBytesMax;
  last.value =
      std::min(last.value, bundles.back().last.value + (has_more ? 1 : kUnbundledPositionsMax));
  auto gaps = gaps_in(found, first, last);
  gaps.resize(std::min<std::size_t>(gaps.size(), kBundleEntries));
  std::vector<Result<std::vector<store::SlotEntry>>> read(gaps.size(),
                                                          std::vector<store::SlotEntry>());
  crew.run(gaps.size(), [&](std::size_t i) {
    const auto [from, to] = gaps[i];
    read[i] = stores_.log->read_records({from, 0},
                                        {std::min(to, from + kUnbundledPositionsMax), UINT32_MAX});
  });
  for (auto& entries : read) {
    if (!entries) return entries.error();
    for (store::SlotEntry& entry : *entries) add_found(std::move(entry), false, storage_, found);
  }
  return proven_entries(found, first);
}

void LogBundles::start_writing(const std::vector<store::ObjectInfo>& stored, Position first,
                               Position last) {
  std::vector<Bundle> bundles = covering_bundles(stored, first, last);
  // Others are about to be deleted, or have entries that the back end has lost.
  std::erase_if(bundles, [&](const Bundle& one) { return one.first < first || one.last > last; });
  unbundled_ = last.value + 1 - (bundles.empty() ? first : bundles.back().last.next()).value;
  written_ = std::move(bundles);
}

bool LogBundles::count_entry() { return written_ && unbundled_++ >= kBundleEntries; }

void LogBundles::write(LogMirror& mirror, Position first, Position end) {
  if (!written_) return;
  std::vector<Bundle>& bundles = *written_;
  unbundled_ = 1;
  last_key_.clear();
  // A truncation with an unknown outcome may not have come to restart().
  std::erase_if(bundles, [first](const Bundle& one) { return one.first < first; });
  Bundle next{bundles.empty() ? first : bundles.back().last.next(), {}};
  for (std::size_t count = bundles.size(); count + 1 >= kBundlesPerLevel; ++next.level) {
    const auto repeated = std::span(bundles).first(count).last(kBundlesPerLevel - 1);
    for (const Bundle& one : repeated) next.size_bytes += one.size_bytes;
    const auto has_level = [&](const Bundle& one) { return one.level == next.level; };
    if (!std::ranges::all_of(repeated, has_level) || next.size_bytes > kRepeatedBytesMax) break;
    next.first = repeated.front().first;
    count -= repeated.size();
  }
  base::ByteWriter raw;
  Position at = next.first;
  while (at < end && raw.size() < kBundleRawBytesMax) {
    const auto entry = mirror.find(at);
    const auto header = entry ? decode_entry_header(entry->slot, entry->bytes)
                              : Result<EntryHeader>(lost_entry({at.value, 0}));
    at = header ? header->tail().last.next() : at.next();
    if (!entry || entry->bytes.size() > kBundledEntryBytesMax) continue;
    raw.varint(entry->slot.position);
    raw.u32(entry->slot.step);
    raw.bytes(entry->bytes);
  }
  if (at < end) unbundled_ = kBundleEntries;
  if (raw.size() == 0) return;
  next.last = Position{at.value - 1};
  std::string packed(ZSTD_compressBound(raw.size()), 0);
  next.size_bytes = ZSTD_compress(packed.data(), packed.size(), raw.view().data(), raw.size(),
                                  kBundleCompressionLevel);
  if (ZSTD_isError(next.size_bytes) != 0) return;
  packed.resize(next.size_bytes);
  last_key_ = next.key();
  if (!stores_.objects->put(last_key_, packed)) return;
  std::erase_if(bundles, [&](const Bundle& one) { return one.first >= next.first; });
  bundles.push_back(next);
}

void LogBundles::restart(LogMirror& mirror, Position first, Position end) {
  if (!written_) return;
  written_->clear();
  unbundled_ = end.value - first.value;
  if (unbundled_ >= kBundleEntries) write(mirror, first, end);
}

void LogBundles::withdraw_last() {
  if (!last_key_.empty()) std::ignore = stores_.objects->remove(std::exchange(last_key_, {}));
}

}  // namespace braid::shared
