// SPDX-License-Identifier: Apache-2.0
#include "storage/state/state_view.h"

#include "base/util/assert.h"
#include "base/util/coding.h"
#include "storage/state/keys.h"
#include "storage/state/range.h"

namespace braid::state {
namespace {

Result<std::optional<VersionedEntry>> newest_bulk_entry(const Overlay& overlay,
                                                        std::string_view version_prefix,
                                                        Position at) {
  std::optional<VersionedEntry> newest;
  if (!version_prefix.starts_with(static_cast<char>(KeyFamily::unique))) return newest;
  for (const Overlay::Bulk& held : overlay.bulk()) {
    BRAID_ASSIGN(auto entry, held.write.entries->find(version_prefix));
    if (!entry) continue;
    const Position position = entry->position.value_or(held.write.position);
    if (position <= at && (!newest || position > newest->position))
      newest = {position, std::move(entry->value)};
  }
  return newest;
}

}  // namespace

using FoundEntry = std::optional<std::pair<std::string, std::string>>;

Result<std::optional<std::string>> StateView::get(std::string_view key) const {
  if (const auto hit = overlay_->get(key)) {  // first: what leaves it is in the state already (S4)
    if (!hit->value) return std::optional<std::string>();
    return std::optional<std::string>(*hit->value);
  }
  return state_->get(key);
}

Result<FoundEntry> StateView::seek(std::string_view from, std::string_view prefix) const {
  BRAID_ASSIGN(FoundEntry in_state, state_->seek(from, prefix));
  // The first entry decides, unless it is a removal.
  const auto first = overlay_->seek(from, prefix);
  if (!first || (in_state && in_state->first < first->key)) return in_state;
  if (first->value) return FoundEntry({std::string(first->key), std::string(*first->value)});
  for (Overlay::Cursor cursor(*overlay_, from, prefix); cursor.valid(); cursor.next()) {
    const OverlayEntryView& entry = cursor.entry();
    if (in_state && in_state->first < entry.key) return in_state;
    if (entry.value) return FoundEntry({std::string(entry.key), std::string(*entry.value)});
    if (in_state && in_state->first == entry.key) {  // removed above: look on behind it
      BRAID_ASSIGN(in_state, state_->seek(key_after(entry.key), prefix));
    }
  }
  return in_state;
}

Result<std::optional<std::string>> StateView::key_before(std::string_view end,
                                                         std::string_view prefix) const {
  for (;;) {
    BRAID_ASSIGN(auto stored, state_->key_before(end, prefix));
    const auto buffered = overlay_->seek_before(end, prefix);
    if (!buffered || (stored && *stored > buffered->key)) return stored;
    if (buffered->value) return std::optional<std::string>(buffered->key);
    end = buffered->key;  // removed
  }
}

StateView StateView::uncached() const {
  StateView view = *this;
  view.is_cached_ = false;
  return view;
}

Status StateView::scan_state(std::string_view from, std::string_view prefix,
                             const EntryVisitor& visit) const {
  return is_cached_ ? state_->scan(from, prefix, visit)
                    : state_->scan_uncached(from, prefix, visit);
}

Status StateView::scan(std::string_view from, std::string_view prefix,
                       const EntryVisitor& visit) const {
  if (overlay_->is_empty()) return scan_state(from, prefix, visit);
  Overlay::Cursor cursor(*overlay_, from, prefix);
  bool stopped = false;
  // An entry that the state has already taken from the overlay is met twice, and told once (S4).
  // Passes on what the overlay has, removals skipped, while `more` says so.
  const auto emit_overlay = [&](auto more) {
    for (; !stopped && cursor.valid() && more(); cursor.next()) {
      const OverlayEntryView& entry = cursor.entry();
      if (entry.value) stopped = !visit(entry.key, *entry.value);
    }
  };
  const auto on_state_entry = [&](std::string_view key, std::string_view value) {
    emit_overlay([&] { return cursor.entry().key < key; });
    const bool hidden = cursor.valid() && cursor.entry().key == key;
    if (hidden) {
      emit_overlay([&] { return cursor.entry().key == key; });
    } else if (!stopped) {
      stopped = !visit(key, value);
    }
    return !stopped;
  };
  BRAID_TRY(scan_state(from, prefix, on_state_entry));
  emit_overlay([] { return true; });
  return Unit{};
}

Result<std::optional<VersionedEntry>> newest_at(const StateView& view,
                                                std::string_view version_prefix, Position at) {
  BRAID_ASSERT(is_version_prefix(version_prefix));
  // Before the state is read, because bulk entries are released as soon as they are applied (S4).
  BRAID_ASSIGN(auto in_bulk, newest_bulk_entry(view.overlay(), version_prefix, at));
  std::string from(version_prefix);
  from += version_suffix(at);  // whatever was written since stands before it (S3)
  BRAID_ASSIGN(FoundEntry found, view.seek(from, version_prefix));
  if (!found) return in_bulk;
  const std::string_view suffix = std::string_view(found->first).substr(version_prefix.size());
  if (suffix.size() != kVersionSuffixBytes) {
    return Error(ErrorCode::corrupt, "a state key has no position at its end")
        .with("key", base::hex(std::string_view(found->first).substr(0, 64)));
  }
  if (in_bulk && in_bulk->position > position_of_suffix(suffix)) return in_bulk;
  return std::optional<VersionedEntry>(
      {.position = position_of_suffix(suffix), .value = std::move(found->second)});
}

}  // namespace braid::state
