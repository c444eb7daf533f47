// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/file_replacements.h"

#include <algorithm>
#include <utility>

#include "storage/state/keys.h"

namespace braid::engine {
namespace {

Result<std::optional<table::Pin>> copy_remaining_rows(const fragments::FragmentStore& store,
                                                      const AffectedFile& file,
                                                      table::FoldSink& sink) {
  if (file.ordinals.size() == file.pin->summary.rows) return std::optional<table::Pin>();
  BRAID_TRY(store.check_whole(*file.pin));  // the copy must not give damage a valid digest
  BRAID_ASSIGN(const auto rows, store.fragment(*file.pin, file.type, file.is_edge));
  table::FragmentCursor cursor(rows);
  BRAID_TRY(cursor.seek(""));
  BRAID_ASSIGN(const std::optional<Position> stamp, cursor.stamp());
  table::FragmentOptions options;
  options.with_stamps = stamp.has_value();  // only flushed files have stamps
  options.with_previous = !options.with_stamps;
  options.with_removed = rows->has_removed();
  BRAID_ASSIGN(const auto target, sink.begin_fragment(file.type, file.is_edge, options));
  while (cursor.valid()) {
    if (!std::ranges::binary_search(file.ordinals, cursor.ordinal())) {
      BRAID_ASSIGN(const table::FragmentRow row, cursor.row());
      BRAID_TRY(target->append(row));
    }
    BRAID_TRY(cursor.next());
  }
  BRAID_ASSIGN(table::Pin pin, target->finish());
  return std::optional(std::move(pin));
}

Result<std::shared_ptr<const table::DeletesPin>> renumber_deletes(
    const table::DeletionVector& deletes, const std::vector<std::uint32_t>& erased,
    table::FoldSink& sink) {
  std::vector<std::uint32_t> ordinals;
  for (const std::uint32_t ordinal : deletes.ordinals()) {
    const auto next = std::ranges::lower_bound(erased, ordinal);
    if (next == erased.end() || *next != ordinal)
      ordinals.push_back(ordinal - static_cast<std::uint32_t>(next - erased.begin()));
  }
  if (ordinals.empty()) return std::shared_ptr<const table::DeletesPin>();
  BRAID_ASSIGN(table::DeletesPin pin, sink.put_deletes(*table::DeletionVector::of(ordinals)));
  return std::make_shared<const table::DeletesPin>(std::move(pin));
}

}  // namespace

Result<FileReplacements> FileReplacements::write(fragments::FragmentStore& store,
                                                 const Ulid& operation, const table::Layers& layers,
                                                 const ErasedEntity& entity) {
  FileReplacements made;
  fragments::FoldFiles sink(store, operation);
  const std::vector<table::PinnedFragment> all = layers.all();
  for (const table::PinnedFragment& pinned : all) made.files_[pinned.pin->object] = *pinned.pin;
  for (const AffectedFile& file : entity.files) {
    BRAID_ASSIGN(made.files_[file.pin->object], copy_remaining_rows(store, file, sink));
    for (const table::PinnedFragment& pinned : all) {
      if (pinned.pin->object != file.pin->object || pinned.deletes == nullptr ||
          made.deletes_.contains(pinned.deletes->object))
        continue;
      BRAID_ASSIGN(const auto deletes, store.deletes(pinned));
      BRAID_ASSIGN(made.deletes_[pinned.deletes->object],
                   renumber_deletes(*deletes, file.ordinals, sink));
    }
  }
  return made;
}

std::optional<table::Pin> FileReplacements::replace(const table::Pin& pin) const {
  const auto found = files_.find(pin.object);
  if (found != files_.end()) return found->second;
  // Cleanup has deleted the file, but its first or last id may be an erased one.
  table::Pin deleted = pin;
  deleted.summary.first_id.clear();
  deleted.summary.last_id = "\xff";
  return deleted;
}

std::vector<table::Pin> FileReplacements::replace(const std::vector<table::Pin>& pins) const {
  std::vector<table::Pin> replaced;
  for (const table::Pin& pin : pins) {
    if (auto kept = replace(pin)) replaced.push_back(*std::move(kept));
  }
  return replaced;
}

std::shared_ptr<const table::Fold> FileReplacements::replace(const table::Fold& fold) const {
  table::Fold replaced{fold.table, fold.branch, fold.up_to, {}};
  for (table::PinnedFragment fragment : fold.fragments) {
    std::optional<table::Pin> pin = replace(*fragment.pin);
    if (!pin) continue;
    if (fragment.deletes != nullptr && pin->object != fragment.pin->object)
      fragment.deletes = deletes_.at(fragment.deletes->object);
    if (fragment.deletes != nullptr && fragment.deletes->rows == pin->summary.rows) continue;
    fragment.pin = std::make_shared<const table::Pin>(*std::move(pin));
    replaced.fragments.push_back(std::move(fragment));
  }
  return std::make_shared<const table::Fold>(std::move(replaced));
}

std::shared_ptr<table::Layers> FileReplacements::replace(
    const table::Layers& layers, std::vector<state::StateWrite>& writes) const {
  auto replaced = std::make_shared<table::Layers>();
  for (const auto& [key, files] : layers.tables()) {
    const auto [table, branch] = key;
    for (const table::PinnedFragment& pinned : files->pinned) {
      const std::optional<table::Pin> pin = replace(*pinned.pin);
      if (pin) replaced->add(pinned.position, branch, *pin, pinned.ordinal);
      if (pin == *pinned.pin) continue;
      writes.push_back({state::pin_key({table, branch, pinned.position, pinned.ordinal}),
                        pin ? std::optional(table::encode_pins({*pin})) : std::nullopt});
    }
    for (const auto& old : files->folds) {
      const table::StoredFold fold = files->stored(replace(*old));
      replaced->add(fold);
      std::string stored = fold.encode();
      if (stored != files->stored(old).encode())
        writes.push_back({state::fold_key({table, branch, old->up_to}), std::move(stored)});
    }
  }
  return replaced;
}

}  // namespace braid::engine
