// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/file_replacements.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "storage/state/keys.h"
#include "storage/table/piece_writer.h"

namespace braid::engine {
namespace {

/// The size of each table on the branch where it is largest.
std::map<TableId, std::uint64_t> largest_table_bytes(const table::Layers& layers) {
  std::map<TableId, std::uint64_t> sizes;
  for (const auto& [key, files] : layers.tables()) {
    const auto head = layers.at(key.first, key.second, table::kNoLimit);
    if (!head) continue;
    const std::uint64_t folded = head->fold == nullptr ? 0 : table::bytes_of(head->fold->fragments);
    sizes[key.first] = std::max(sizes[key.first], folded + table::bytes_of(head->pinned));
  }
  return sizes;
}

}  // namespace

Result<FileReplacements> FileReplacements::write(fragments::FragmentStore& store,
                                                 const Ulid& operation, const table::Layers& layers,
                                                 const ErasedEntity& entity) {
  FileReplacements made;
  fragments::FoldFiles sink(store, operation);
  std::map<TableId, std::uint64_t> sizes = largest_table_bytes(layers);
  for (const AffectedFile& file : entity.files) {
    BRAID_ASSIGN(auto copy, table::RewrittenFragment::write(
                                store,
                                {*file.pin, file.type, file.is_edge, file.ordinals, std::nullopt,
                                 sizes[file.pin->table], entity.value_files},
                                sink));
    made.copies_.emplace(file.pin->object, std::move(copy));
  }
  for (const table::PinnedFragment& pinned : layers.all()) {
    made.retained_.insert(pinned.pin->object);
    if (const auto copy = made.copies_.find(pinned.pin->object); copy != made.copies_.end())
      BRAID_TRY(copy->second.renumber_deletes(store, pinned, sink));
  }
  return made;
}

std::vector<table::Pin> FileReplacements::replace(const std::vector<table::Pin>& pins) const {
  std::vector<table::Pin> replaced;
  for (const table::Pin& pin : pins) {
    if (const auto copy = copies_.find(pin.object); copy != copies_.end()) {
      for (const auto& piece : copy->second.pieces()) replaced.push_back(*piece);
      continue;
    }
    table::Pin& kept = replaced.emplace_back(pin);
    if (retained_.contains(pin.object)) continue;
    // Cleanup has deleted the file, but its first or last id may be an erased one.
    kept.summary.first_id.clear();
    kept.summary.last_id = "\xff";
  }
  return replaced;
}

std::shared_ptr<const table::Fold> FileReplacements::replace(const table::Fold& fold) const {
  table::Fold replaced{fold.table, fold.branch, fold.up_to, {}};
  for (const table::PinnedFragment& fragment : fold.fragments) {
    if (const auto copy = copies_.find(fragment.pin->object); copy != copies_.end()) {
      copy->second.append_pieces(fragment, fragment.position, replaced.fragments);
    } else {
      replaced.fragments.push_back(fragment);
    }
  }
  return std::make_shared<const table::Fold>(std::move(replaced));
}

std::vector<table::PinnedFragment> FileReplacements::replace(
    const std::vector<table::PinnedFragment>& pinned) const {
  std::map<Position, std::uint32_t> last_ordinals;
  for (const table::PinnedFragment& file : pinned)
    last_ordinals[file.position] = std::max(last_ordinals[file.position], file.ordinal);
  std::vector<table::PinnedFragment> replaced;
  for (const table::PinnedFragment& file : pinned) {
    const auto copy = copies_.find(file.pin->object);
    if (copy == copies_.end()) {
      replaced.push_back(file);
      continue;
    }
    for (const auto& piece : copy->second.pieces()) {
      const bool is_first = piece == copy->second.pieces().front();
      replaced.push_back({file.position, piece, nullptr,
                          is_first ? file.ordinal : ++last_ordinals[file.position]});
    }
  }
  std::ranges::stable_sort(replaced, {}, [](const table::PinnedFragment& file) {
    return std::pair(file.position, file.ordinal);
  });
  return replaced;
}

std::shared_ptr<table::Layers> FileReplacements::replace(
    const table::Layers& layers, std::vector<state::StateWrite>& writes) const {
  auto replaced = std::make_shared<table::Layers>();
  for (const auto& [key, files] : layers.tables()) {
    const auto [table, branch] = key;
    for (const table::PinnedFragment& old : files->pinned) {
      const auto copy = copies_.find(old.pin->object);
      if (copy != copies_.end() && copy->second.pieces().empty())
        writes.push_back(
            {state::pin_key({table, branch, old.position, old.ordinal}), std::nullopt});
    }
    for (const table::PinnedFragment& file : replace(files->pinned)) {
      replaced->add(file.position, branch, *file.pin, file.ordinal);
      if (retained_.contains(file.pin->object)) continue;
      writes.push_back({state::pin_key({table, branch, file.position, file.ordinal}),
                        table::encode_pins({*file.pin})});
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
