// SPDX-License-Identifier: Apache-2.0
#include "maintenance/horizon_folds.h"

#include <optional>
#include <utility>

#include "state/keys.h"
#include "table/row_hash.h"

namespace braid::maintenance {

HorizonFolds::HorizonFolds(const history::Store& store, const manifest::Root& root,
                           const manifest::Branch& branch, TableId table, const Horizons& horizons)
    : store_(store),
      root_(root),
      branch_(branch),
      table_(table),
      horizon_(horizons.at(branch.incarnation)) {
  for (const manifest::Fork& fork : branch.forks) {
    const auto layers = root.layers->tables().find({table, fork.branch});
    if (layers == root.layers->tables().end()) continue;
    const auto horizon = horizons.find(fork.branch);
    Position floor;
    for (const auto& fold : layers->second->folds) {
      if (horizon != horizons.end() && fold->up_to <= horizon->second) floor = fold->up_to;
    }
    for (const table::PinnedFragment& pinned : layers->second->pinned) {
      if (pinned.position > floor) retained_.insert(pinned.pin->object);
    }
    for (const auto& fold : layers->second->folds) {
      if (fold->up_to < floor) continue;
      for (const table::PinnedFragment& pinned : fold->fragments)
        retained_.insert(pinned.pin->object);
    }
  }
}

const schema::RecordType* HorizonFolds::type_at(Position position) const {
  return table::type_of(root_.catalogs->at(branch_.catalog)->as_of(position).catalog->schema(),
                        table_);
}

Result<bool> HorizonFolds::has_unflushed_rows(const table::LayersAt& layers) const {
  if (!layers.pinned.empty()) return true;
  if (layers.folded_up_to == horizon_ || horizon_.value < branch_.incarnation.value) return false;
  bool found = false;
  const std::string prefix = state::row_prefix(table_, branch_.incarnation);
  BRAID_TRY(
      root_.view().uncached().scan(prefix, prefix, [&](std::string_view key, std::string_view) {
        const Position written =
            state::position_of_suffix(key.substr(key.size() - state::kVersionSuffixBytes));
        found = written > layers.folded_up_to && written <= horizon_;
        return !found;
      }));
  return found;
}

std::vector<std::string> HorizonFolds::expired_in(const FoldPointer& fold) const {
  std::vector<std::string> objects;
  if (fold == nullptr) return objects;
  for (const table::PinnedFragment& pinned : fold->fragments) {
    if (pinned.position > horizon_ || retained_.contains(pinned.pin->object)) continue;
    const schema::RecordType* const written = type_at(pinned.position);
    if (pinned.deletes != nullptr ||
        (written != nullptr && table::drops_values(*written, type_at(horizon_))))
      objects.push_back(pinned.pin->object);
  }
  return objects;
}

Result<HorizonFolds::FoldPointer> HorizonFolds::refold(const FoldPointer& base, Position up_to,
                                                       table::FoldOptions options,
                                                       table::FoldSink& sink) const {
  if (type_at(up_to) == nullptr)
    return std::make_shared<const table::Fold>(table::Fold{table_, branch_.incarnation, up_to, {}});
  const auto root = std::make_shared<manifest::Root>(root_);
  if (base != nullptr) root->layers = root->layers->with(base);
  manifest::Branch then = branch_;
  then.catalog = root->catalogs->at(branch_.catalog)->as_of(up_to).position;
  options.rewritten = expired_in(base);
  BRAID_ASSIGN(auto built, table::build_fold(history::image_of(store_, root, then, up_to), table_,
                                             options, sink));
  if (!built) return Error(ErrorCode::internal, "a table with expired rows gave no fold");
  return std::make_shared<const table::Fold>(*std::move(built));
}

Result<HorizonFolds::Folds> HorizonFolds::build(const table::FoldOptions& options,
                                                table::FoldSink& sink) {
  Folds folds;
  const auto stored = root_.layers->tables().find({table_, branch_.incarnation});
  const bool has_layers = stored != root_.layers->tables().end();
  if (has_layers && horizon_ < stored->second->floor) return folds;
  BRAID_ASSIGN(const table::LayersAt layers,
               root_.layers->at(table_, branch_.incarnation, horizon_));
  FoldPointer base = layers.fold;
  BRAID_ASSIGN(const bool has_rows, has_unflushed_rows(layers));
  if (has_rows) {
    BRAID_ASSIGN(base, refold(base, horizon_, options, sink));
  }
  // The flush has found the rows that are dead.
  if (!expired_in(base).empty()) {
    BRAID_ASSIGN(base, refold(base, horizon_, options, sink));
  }
  if (base != layers.fold) folds.push_back(base);
  if (base != nullptr) {
    for (const table::PinnedFragment& pinned : base->fragments)
      retained_.insert(pinned.pin->object);
  }
  if (!has_layers) return folds;
  // A published fold removes the later ones, so those that stay are published again. One between
  // the first and the last only speeds up reads of the past, and is not worth a copy.
  for (const FoldPointer& later : stored->second->folds) {
    if (later->up_to <= horizon_) continue;
    if (expired_in(later).empty()) {
      if (!folds.empty()) folds.push_back(later);
    } else if (folds.empty() || later == stored->second->folds.back()) {
      BRAID_ASSIGN(folds.emplace_back(), refold(later, later->up_to, options, sink));
    }
  }
  // The record must fit into a commit group.
  constexpr std::size_t kRecordBytesMax = std::size_t{512} << 10;
  if (folds.size() > 2 && table::encode_folds(folds).size() > kRecordBytesMax)
    folds = {folds.front(), folds.back()};
  return folds;
}

}  // namespace braid::maintenance
