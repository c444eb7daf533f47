// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/image_writer.h"

#include <algorithm>
#include <span>
#include <utility>

#include "base/env/real.h"
#include "storage/archive/packing.h"
#include "storage/state/keys.h"
#include "txn/commit/domain_entries.h"

namespace braid::maintenance {

ImageWriter::ImageWriter(const archive::Folder& folder, const archive::Manifest& previous,
                         const TruncationPlan& plan)
    : folder_(folder),
      plan_(plan),
      key_files_(previous.keys),
      sort_bytes_(std::min(plan.sort_bytes, env::memory_bytes() / 8)) {
  if (!previous.empty()) sorted_.push_back(previous.image);
}

Status ImageWriter::add(std::vector<state::StateWrite> writes) {
  constexpr std::uint64_t kNodeBytes = 128;
  for (state::StateWrite& write : writes) {
    const auto family = state::key_family_of(write.key.front());
    if (family == state::KeyFamily::commit || family == state::KeyFamily::idempotency) {
      BRAID_TRY(add_key(write));
      continue;
    }
    // Most row entries are obsolete already. Unique entries cost a lookup, so they are tested once.
    if (write.value && plan_.is_obsolete && family != state::KeyFamily::unique) {
      BRAID_ASSIGN(const bool is_obsolete, plan_.is_obsolete(write));
      if (is_obsolete) continue;
    }
    buffer_bytes_ += kNodeBytes + write.key.size() + (write.value ? write.value->size() : 0);
    buffer_.insert_or_assign(std::move(write.key), std::move(write.value));
    if (buffer_bytes_ >= sort_bytes_) BRAID_TRY(spill());
  }
  return Unit{};
}

Status ImageWriter::add_key(const state::StateWrite& entry) {
  if (new_keys_ == nullptr)
    new_keys_ =
        std::make_unique<archive::EntryWriter>(folder_, folder_.new_name(plan_.up_to, "keys"));
  return new_keys_->add(entry);
}

// Sizes at least halve from one small file to the next, so an entry is copied only a few times.
Status ImageWriter::merge_small_key_files() {
  std::size_t first = key_files_.size() - 1;
  const std::size_t kept = plan_.base == nullptr ? 0 : plan_.base->manifest.keys.size();
  for (std::uint64_t bytes = key_files_.back().size_bytes; first > kept; --first) {
    const std::uint64_t older = key_files_[first - 1].size_bytes;
    if (older > 2 * bytes || older >= plan_.file_bytes / 2) break;
    bytes += older;
  }
  if (first + 1 == key_files_.size()) return Unit{};
  archive::EntryWriter merged(folder_, folder_.new_name(plan_.up_to, "keys"));
  for (std::size_t i = first; i < key_files_.size(); ++i) {
    BRAID_TRY(archive::read_entries(folder_, key_files_[i],
                                    [&](auto& entry) { return merged.add(entry); }));
  }
  key_files_.resize(first + 1);
  BRAID_ASSIGN(key_files_.back(), merged.finish());
  return Unit{};
}

Status ImageWriter::spill() {
  archive::EntryWriter file(folder_, folder_.new_name(plan_.up_to, "spill"));
  for (auto& [key, value] : buffer_) BRAID_TRY(file.add({key, std::move(value)}));
  buffer_.clear();
  buffer_bytes_ = 0;
  BRAID_ASSIGN(sorted_.emplace_back(), file.finish());
  // Each file takes a descriptor and a decoded block during a merge.
  constexpr std::size_t kMergedSpills = 64;
  if (++spills_ % kMergedSpills != 0) return Unit{};
  const std::size_t first = std::max<std::size_t>(1, sorted_.size() - kMergedSpills);
  BRAID_ASSIGN(sorted_[first], merge(first));
  sorted_.resize(first + 1);
  return Unit{};
}

Result<bool> ImageWriter::is_kept(const state::StateWrite& entry) {
  if (!entry.value) return false;
  if (state::key_family_of(entry.key.front()) == state::KeyFamily::domain_entry) {
    BRAID_ASSIGN(const state::DomainEntryKey key, state::decode_domain_entry_key(entry.key));
    if (key.position <= plan_.oldest_read) {
      if (!settled_.empty() && entry.key.starts_with(settled_)) return false;
      settled_ = entry.key.substr(0, entry.key.size() - state::kVersionSuffixBytes);
      if (commit::is_domain_tombstone(*entry.value)) return false;
    }
  }
  if (!plan_.is_obsolete) return true;
  BRAID_ASSIGN(const bool is_obsolete, plan_.is_obsolete(entry));
  return !is_obsolete;
}

Result<archive::FileRef> ImageWriter::merge(std::size_t first) {
  std::vector<archive::EntryReader> readers;
  // The next entry of each source, by key and then oldest source first. The buffer is the newest.
  std::map<std::pair<std::string, std::size_t>, std::optional<std::string>> fronts;
  const auto advance = [&](std::size_t source) -> Status {
    if (source < readers.size()) {
      BRAID_ASSIGN(auto entry, readers[source].next());
      if (entry) fronts[{std::move(entry->key), source}] = std::move(entry->value);
    } else if (!buffer_.empty()) {
      auto entry = buffer_.extract(buffer_.begin());
      fronts[{std::move(entry.key()), source}] = std::move(entry.mapped());
    }
    return plan_.go_on();
  };
  for (const archive::FileRef& file : std::span(sorted_).subspan(first)) {
    BRAID_ASSIGN(readers.emplace_back(), archive::EntryReader::open(folder_, file));
  }
  for (std::size_t source = 0; source <= readers.size(); ++source) BRAID_TRY(advance(source));
  const std::string kind =
      plan_.base == nullptr ? "image" : archive::packed_image_kind(plan_.base->record);
  archive::EntryWriter image(folder_, folder_.new_name(plan_.up_to, first == 0 ? kind : "spill"));
  while (!fronts.empty()) {
    auto front = fronts.extract(fronts.begin());
    BRAID_TRY(advance(front.key().second));
    if (!fronts.empty() && fronts.begin()->first.first == front.key().first) continue;
    const state::StateWrite entry{std::move(front.key().first), std::move(front.mapped())};
    BRAID_ASSIGN(const bool keeps, first == 0 ? is_kept(entry) : Result<bool>(true));
    if (keeps) BRAID_TRY(image.add(entry));
  }
  return first == 0 ? image.finish_sorted() : image.finish();
}

Status ImageWriter::finish(archive::Manifest& next) {
  if (new_keys_ != nullptr) {
    BRAID_ASSIGN(key_files_.emplace_back(), new_keys_->finish());
    BRAID_TRY(merge_small_key_files());
    BRAID_TRY(
        archive::read_entries(folder_, key_files_.back(), [this](auto&) { return plan_.go_on(); }));
  }
  next.keys = key_files_;
  BRAID_ASSIGN(next.image, merge(0));
  return Unit{};
}

}  // namespace braid::maintenance
