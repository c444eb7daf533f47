// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/object_log.h"

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/crew.h"
#include "base/util/ascii.h"
#include "storage/remote/store/requests.h"

namespace braid::store {
namespace {

constexpr std::string_view kLogPrefix = "log/";
constexpr std::size_t kLogReadThreads = 16;
constexpr std::size_t kLogPageKeys = 1000;

/// Begins at `slot` and continues with the earlier slots.
Listing listing_from(Slot slot, std::size_t count_max) {
  Listing listing{std::string(kLogPrefix), "", count_max};
  if (slot < kLastSlot) {
    listing.start_after = key_of_slot(slot.step == UINT32_MAX ? Slot{slot.position + 1, 0}
                                                              : Slot{slot.position, slot.step + 1});
  }
  return listing;
}

class ObjectLog final : public LogStore {
 public:
  ObjectLog(std::shared_ptr<ObjectStore> objects, env::Workers& workers)
      : objects_(std::move(objects)), workers_(workers) {}

  Result<bool> put_if_absent(Slot slot, std::string_view bytes) override {
    return objects_->put_if_absent(key_of_slot(slot), bytes);
  }

  Result<std::optional<std::string>> get(Slot slot) override {
    return objects_->get(key_of_slot(slot));
  }

  Result<bool> contains(Slot slot) override {
    BRAID_ASSIGN(const auto size, objects_->size(key_of_slot(slot)));
    return size.has_value();
  }

  Result<std::optional<Slot>> last_up_to(Slot slot) override {
    Listing listing = listing_from(slot, 1);
    while (true) {
      BRAID_ASSIGN(const auto page, objects_->list(listing));
      if (page.empty()) return std::nullopt;
      for (const ObjectInfo& object : page)
        if (const auto found = slot_of_key(object.key)) return found;
      listing = {listing.prefix, page.back().key, kLogPageKeys};  // past another program's files
    }
  }

  Result<std::vector<SlotEntry>> read(Slot first, Slot last) override {
    BRAID_ASSIGN(const auto listed, list_between(first, last));
    return get_all(listed);
  }

  // Only the last entry at a position can have records.
  Result<std::vector<SlotEntry>> read_records(Slot first, Slot last) override {
    BRAID_ASSIGN(const auto listed, list_between(first, last));
    std::vector<Listed> last_ones;
    for (const Listed& entry : listed) {
      if (!last_ones.empty() && last_ones.back().slot.position == entry.slot.position)
        last_ones.pop_back();
      last_ones.push_back(entry);
    }
    return get_all(last_ones);
  }

  bool reads_singly() const override { return true; }

  Status remove_before(Slot end, const std::vector<Slot>& kept) override {
    BRAID_ASSIGN(const auto listed, list_between({}, end));
    std::vector<std::string> keys;
    for (const Listed& entry : listed) {
      if (entry.slot == end || std::ranges::find(kept, entry.slot) != kept.end()) continue;
      keys.push_back(key_of_slot(entry.slot));
      if (keys.size() == kRemoveBatchKeys) BRAID_TRY(objects_->remove_all(std::exchange(keys, {})));
    }
    return objects_->remove_all(keys);
  }

 private:
  struct Listed {
    Slot slot;
    std::uint64_t size_bytes = 0;
  };

  Result<std::vector<SlotEntry>> get_all(const std::vector<Listed>& listed) {
    std::size_t count = 0;
    for (std::uint64_t bytes = 0; count < listed.size() && bytes < kLogReadBytes; ++count)
      bytes += listed[count].size_bytes;
    std::vector<std::optional<std::string>> fetched(count);
    std::vector<Status> outcomes(count, Unit{});
    std::atomic<bool> has_failed = false;
    const auto fetch = [&](std::size_t i) -> Status {
      BRAID_ASSIGN(fetched[i], get(listed[i].slot));
      return Unit{};
    };
    env::Crew(workers_, kLogReadThreads).run(count, [&](std::size_t i) {
      if (!has_failed) outcomes[i] = fetch(i);
      if (!outcomes[i]) has_failed = true;
    });
    std::vector<SlotEntry> entries;
    for (std::size_t i = 0; i < count; ++i) {
      BRAID_TRY(outcomes[i]);
      if (auto& bytes = fetched[i]) entries.push_back({listed[i].slot, std::move(*bytes)});
    }
    return entries;
  }

  /// Oldest first. A listing has no end key, so the pages start small and grow.
  Result<std::vector<Listed>> list_between(Slot first, Slot last) {
    std::vector<Listed> listed;
    Listing listing =
        listing_from(last, std::min<std::uint64_t>(last.position - first.position, 60) + 4);
    const std::string end_key = key_of_slot(first);
    while (first <= last) {
      BRAID_ASSIGN(const auto page, objects_->list(listing));
      for (const ObjectInfo& object : page) {
        const auto slot = slot_of_key(object.key);
        if (slot && *slot >= first) listed.push_back({*slot, object.size_bytes});
      }
      if (page.size() < listing.count_max || page.back().key >= end_key) break;
      listing = {listing.prefix, page.back().key, std::min(listing.count_max * 4, kLogPageKeys)};
    }
    std::ranges::reverse(listed);
    return listed;
  }

  const std::shared_ptr<ObjectStore> objects_;
  env::Workers& workers_;
};

}  // namespace

std::string key_of_slot(Slot slot) {
  const std::uint64_t position = ~slot.position;
  const std::uint32_t step = ~slot.step;
  // Most entries have step 0, and need no directories of their own.
  const std::string suffix = slot.step == 0 ? "z"
                                            : fmt::format("s/{:04x}/{:02x}/{:02x}", step >> 16,
                                                          (step >> 8) & 0xff, step & 0xff);
  return fmt::format("{}{:010x}/{:02x}/{:02x}/{:02x}.{}", kLogPrefix, position >> 24,
                     (position >> 16) & 0xff, (position >> 8) & 0xff, position & 0xff, suffix);
}

std::optional<Slot> slot_of_key(std::string_view key) {
  std::string digits;
  for (const char c : key)
    if ((c >= '0' && c <= '9') || (c >= 'a' && c <= 'f')) digits += c;
  digits.resize(24, 'f');
  const Slot slot{~base::parse_number<std::uint64_t>(digits.substr(0, 16), 16).value_or(0),
                  static_cast<std::uint32_t>(
                      ~base::parse_number<std::uint64_t>(digits.substr(16), 16).value_or(0))};
  if (slot > kLastSlot || key_of_slot(slot) != key) return std::nullopt;
  return slot;
}

std::shared_ptr<LogStore> make_object_log(std::shared_ptr<ObjectStore> objects,
                                          env::Workers& workers) {
  return std::make_shared<ObjectLog>(std::move(objects), workers);
}

}  // namespace braid::store
