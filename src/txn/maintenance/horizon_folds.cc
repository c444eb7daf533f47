// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/horizon_folds.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/env/cap.h"
#include "storage/fragments/chunk_store.h"
#include "storage/state/keys.h"
#include "storage/table/piece_writer.h"
#include "storage/table/row_hash.h"
#include "storage/table/value_usage.h"
#include "txn/history/history.h"

namespace braid::maintenance {
namespace {

bool span_has_file(const table::Layers::Table& layers, Span span, const std::string& object) {
  const auto is_it = [&](const table::PinnedFragment& file) { return file.pin->object == object; };
  const auto base = layers.fold_at(span.first);
  const Position start = base == nullptr ? Position{} : base->up_to;
  for (const table::PinnedFragment& pinned : layers.pinned) {
    if (start < pinned.position && pinned.position <= span.last && is_it(pinned)) return true;
  }
  for (auto fold = std::ranges::lower_bound(layers.folds, start, {}, &table::Fold::up_to);
       fold != layers.folds.end() && (*fold)->up_to <= span.last; ++fold) {
    if (std::ranges::any_of((*fold)->fragments, is_it)) return true;
  }
  return false;
}

Result<std::vector<std::uint32_t>> deleted_ordinals(const table::FragmentSource& source,
                                                    const table::PinnedFragment& file) {
  if (file.deletes == nullptr) return std::vector<std::uint32_t>();
  BRAID_ASSIGN(const auto deletes, source.deletes(file));
  return deletes->ordinals();
}

/// Old versions share their files: a compaction for each of them would copy the same rows.
table::FoldOptions for_old_version(table::FoldOptions options) {
  constexpr env::Cap kCopiedRowsMax{1'024, 2, env::Beyond::kSpills};
  options.live_percent_min = 0;
  options.small_rows = std::min(options.small_rows, kCopiedRowsMax());
  return options;
}

std::vector<HorizonFolds::Folds> split_into_records(const HorizonFolds::Folds& folds) {
  constexpr env::Cap kRecordBytesMax{std::size_t{512} << 10, 200,
                                     env::Beyond::kSpills};  // it must fit a commit group
  std::vector<HorizonFolds::Folds> records;
  std::size_t record_bytes = 0;
  for (const auto& fold : folds) {
    const std::size_t bytes = table::encode_folds({fold}).size();
    if (records.empty() || record_bytes + bytes > kRecordBytesMax()) {
      records.emplace_back();
      record_bytes = 0;
    }
    records.back().push_back(fold);
    record_bytes += bytes;
  }
  return records;
}

}  // namespace

HorizonFolds::HorizonFolds(const history::Store& store, const manifest::Root& root,
                           const manifest::Branch& branch, TableId table, const KeptVersions& kept,
                           table::FoldSink& sink)
    : store_(store),
      root_(root),
      branch_(branch),
      table_(table),
      layers_(root.layers->of(table, branch.incarnation)),
      kept_(kept),
      spans_(kept.at(branch.incarnation)),
      sink_(sink) {}

bool HorizonFolds::is_kept_by_ancestor(const table::PinnedFragment& file) const {
  return std::ranges::any_of(branch_.forks, [&](const manifest::Fork& fork) {
    const auto spans = kept_.find(fork.branch);
    const table::Layers::Table& layers = root_.layers->of(table_, fork.branch);
    return spans != kept_.end() && std::ranges::any_of(spans->second, [&](const Span& span) {
             return span.last >= file.position && span_has_file(layers, span, file.pin->object);
           });
  });
}

const schema::RecordType* HorizonFolds::type_at(Position position) const {
  return table::type_of(root_.catalogs->at(branch_.catalog)->as_of(position).catalog->schema(),
                        table_);
}

Result<bool> HorizonFolds::has_rows(Position after, Position up_to) {
  const auto pinned =
      std::ranges::upper_bound(layers_.pinned, after, {}, &table::PinnedFragment::position);
  if (pinned != layers_.pinned.end() && pinned->position <= up_to) return true;
  if (!written_) {
    std::set<Position>& written = written_.emplace();
    const std::string prefix = state::row_prefix(table_, branch_.incarnation);
    const Position last = spans_.back().first;
    BRAID_TRY(root_.view().uncached().scan(prefix, prefix, [&](std::string_view key, auto) {
      const Position at =
          state::position_of_suffix(key.substr(key.size() - state::kVersionSuffixBytes));
      if (at <= after || at > last) return true;
      written.insert(at);
      return up_to < last;  // for the last span, one row answers
    }));
  }
  const auto first = written_->upper_bound(after);
  return first != written_->end() && *first <= up_to;
}

Result<bool> HorizonFolds::may_have_lost_rows(Position after, Position up_to) const {
  if (root_.layers->erased_at() <= std::max(after, Position{branch_.incarnation.value}))  // C11
    return false;
  // One fold that changes no file costs less than reading the commits of `main` in each cleanup.
  if (branch_.forks.empty()) return true;
  while (up_to > after && up_to.value > branch_.incarnation.value) {
    BRAID_ASSIGN(const manifest::CommitMeta meta, history::meta_at(store_.log, up_to));
    if (std::ranges::count(meta.tables, table_, &manifest::TableCounts::table) > 0) return true;
    up_to = meta.parents.empty() ? Position{} : meta.parents.front().position;
  }
  return false;
}

Result<bool> HorizonFolds::needs_flush(const FoldPointer& base, Position after, Position start) {
  const auto was_written = [&](Position since) -> Result<bool> {
    BRAID_ASSIGN(const bool has_any, has_rows(since, start));
    return has_any ? Result<bool>(true) : may_have_lost_rows(since, start);
  };
  if (base == nullptr) return was_written({});
  if (base->up_to == start) return false;
  const schema::RecordType* const folded = type_at(base->up_to);
  if (folded == nullptr) return false;
  if (table::drops_values(*folded, type_at(start))) return true;
  if (base->up_to > after) {
    // If the commit wrote no rows, no other table makes the versions before it expire.
    BRAID_ASSIGN(const manifest::CommitMeta meta, history::meta_at(store_.log, start));
    if (meta.tables.empty()) return true;
  }
  return was_written(base->up_to);
}

Result<HorizonFolds::FoldPointer> HorizonFolds::flush(const FoldPointer& base, Position up_to,
                                                      const table::FoldOptions& options) const {
  table::Fold fold{table_, branch_.incarnation, up_to, {}};
  if (type_at(up_to) == nullptr) return std::make_shared<const table::Fold>(std::move(fold));
  const auto root = std::make_shared<manifest::Root>(root_);
  if (base != nullptr) root->layers = root->layers->with(base);
  manifest::Branch then = branch_;
  then.catalog = root->catalogs->at(branch_.catalog)->as_of(up_to).position;
  BRAID_ASSIGN(auto built, table::build_fold(history::image_of(store_, root, then, up_to), table_,
                                             options, sink_));
  if (built) return std::make_shared<const table::Fold>(*std::move(built));
  // No row is newer than the nearest fold of the lineage, if there is one.
  FoldPointer nearest = base;
  for (auto fork = branch_.forks.begin(); nearest == nullptr && fork != branch_.forks.end(); ++fork)
    nearest = root_.layers->of(table_, fork->branch).fold_at(fork->position);
  if (nearest != nullptr) fold.fragments = nearest->fragments;
  return std::make_shared<const table::Fold>(std::move(fold));
}

bool HorizonFolds::has_expired_data(const table::Fold& fold,
                                    const table::PinnedFragment& file) const {
  // The version that wrote the file shows all of its rows.
  const auto span = std::ranges::lower_bound(spans_, file.position, {}, &Span::last);
  if (span != spans_.end() && span->first < file.position &&
      file.position.value > branch_.incarnation.value)
    return false;
  const schema::RecordType* const written = type_at(file.position);
  return file.deletes != nullptr ||
         (written != nullptr && table::drops_values(*written, type_at(fold.up_to)));
}

Result<std::shared_ptr<const table::Fragment>> HorizonFolds::open(const table::PinnedFragment& file,
                                                                  Position position) const {
  const auto schema = root_.catalogs->at(branch_.catalog)->as_of(position).schema();
  const schema::RecordType* const type = table::type_of(*schema, table_);
  if (type == nullptr) return std::shared_ptr<const table::Fragment>();
  return store_.fragments.fragment(*file.pin, {schema, type}, schema->edge_type(table_) != nullptr);
}

Status HorizonFolds::find_replaced_values(const Folds& kept) {
  BRAID_ASSIGN(const bool has_values, store_.fragments.chunks().has_files());
  if (!has_values) return Unit{};
  table::ValueUsage usage;
  std::set<std::string_view> seen;
  const auto add = [&](const table::PinnedFragment& file, const table::Fold* expiring) -> Status {
    if (!seen.insert(file.pin->object).second) return Unit{};
    const Position position = expiring != nullptr ? expiring->up_to : file.position;
    BRAID_ASSIGN(const auto rows, open(file, position));
    if (rows == nullptr || rows->value_files().empty()) return Unit{};
    if (expiring == nullptr) return usage.add(*rows, *type_at(position), {});
    BRAID_ASSIGN(const auto dead, deleted_ordinals(store_.fragments, file));
    return usage.add(*rows, *type_at(position), dead);
  };
  for (const FoldPointer& fold : kept) {
    for (const table::PinnedFragment& file : fold->fragments)
      BRAID_TRY(add(file, expired_.at(file.pin->object) ? fold.get() : nullptr));
  }
  for (const table::PinnedFragment& file : layers_.pinned) {
    const auto span = std::ranges::lower_bound(spans_, file.position, {}, &Span::last);
    if (span != spans_.end() && span->first < file.position) BRAID_TRY(add(file, nullptr));
  }
  for (const manifest::Fork& fork : branch_.forks) {
    const auto forked = root_.layers->at(table_, fork.branch, fork.position);
    if (!forked) continue;  // that version has expired
    for (const table::PinnedFragment& file : forked->pinned) BRAID_TRY(add(file, nullptr));
    for (std::size_t i = 0; forked->fold != nullptr && i < forked->fold->fragments.size(); ++i)
      BRAID_TRY(add(forked->fold->fragments[i], nullptr));
  }
  replaced_values_ = usage.partly_used(value_files_max_);
  return Unit{};
}

Result<bool> HorizonFolds::is_replaced(const table::Fold& fold, const table::PinnedFragment& file,
                                       bool is_published) {
  if (expired_.at(file.pin->object)) return true;
  if (replaced_values_.empty() || !is_published || is_kept_by_ancestor(file)) return false;
  BRAID_ASSIGN(const auto rows, open(file, fold.up_to));
  return rows != nullptr && table::names_any(*rows, replaced_values_);
}

Result<HorizonFolds::Replacement> HorizonFolds::rewrite(const table::Fold& fold,
                                                        const table::PinnedFragment& file) const {
  const auto schema = root_.catalogs->at(branch_.catalog)->as_of(fold.up_to).schema();
  const std::shared_ptr<const schema::RecordType> type(schema, table::type_of(*schema, table_));
  if (type == nullptr) return Error(ErrorCode::corrupt, "a fold of a dropped table has rows");
  const bool is_edge = schema->edge_type(table_) != nullptr;
  BRAID_ASSIGN(std::vector<std::uint32_t> dead, deleted_ordinals(store_.fragments, file));
  BRAID_ASSIGN(auto copy, table::RewrittenFragment::write(
                              store_.fragments,
                              {*file.pin, type, is_edge, std::move(dead), file.position,
                               table::bytes_of(fold.fragments), replaced_values_},
                              sink_));
  return Replacement{fold.up_to, std::move(copy)};
}

Result<HorizonFolds::FoldPointer> HorizonFolds::with_replacements(const table::Fold& fold) {
  table::Fold replaced{fold.table, fold.branch, fold.up_to, {}};
  for (const table::PinnedFragment& old : fold.fragments) {
    const auto found = replacements_.find(old.pin->object);
    if (found == replacements_.end()) {
      replaced.fragments.push_back(old);
      continue;
    }
    auto& [position, copy] = found->second;
    BRAID_ASSIGN(const std::vector<std::uint32_t> dead, deleted_ordinals(store_.fragments, old));
    if (!std::ranges::includes(dead, copy.dropped())) {  // T15
      return Error(ErrorCode::corrupt, "a fold has a row that an earlier fold has deleted")
          .with("object", old.pin->object);
    }
    BRAID_TRY(copy.renumber_deletes(store_.fragments, old, sink_));
    copy.append_pieces(old, position, replaced.fragments);
  }
  return std::make_shared<const table::Fold>(std::move(replaced));
}

Result<std::vector<HorizonFolds::Folds>> HorizonFolds::build(const table::FoldOptions& options,
                                                             std::size_t value_files_max) {
  value_files_max_ = value_files_max;
  // The folds that kept versions read, ascending, and those at which a span starts.
  Folds kept;
  std::set<Position> starts;
  Position after;
  for (const Span& span : spans_) {
    FoldPointer base = layers_.fold_at(span.first);
    if (!kept.empty() && (base == nullptr || base->up_to < kept.back()->up_to)) base = kept.back();
    if (span.first != Position{}) {
      BRAID_ASSIGN(const bool is_needed, needs_flush(base, after, span.first));
      if (is_needed) {
        const bool is_old = span.last != table::kNoLimit;
        BRAID_ASSIGN(base, flush(base, span.first, is_old ? for_old_version(options) : options));
      }
    }
    if (base != nullptr) {
      starts.insert(base->up_to);
      if (kept.empty() || kept.back()->up_to < base->up_to) kept.push_back(base);
    }
    std::ranges::copy_if(layers_.folds, std::back_inserter(kept), [&](const FoldPointer& fold) {
      return span.first < fold->up_to && fold->up_to <= span.last;
    });
    after = span.last;
  }
  return replace_files(kept, starts);
}

Result<std::vector<HorizonFolds::Folds>> HorizonFolds::replace_files(
    const Folds& kept, const std::set<Position>& starts) {
  for (const FoldPointer& fold : kept) {
    for (const table::PinnedFragment& file : fold->fragments) {
      if (!expired_.contains(file.pin->object))
        expired_[file.pin->object] = has_expired_data(*fold, file) && !is_kept_by_ancestor(file);
    }
  }
  BRAID_TRY(find_replaced_values(kept));
  // A published fold removes the later ones, so all after the first that changes are published.
  Folds published;
  for (const FoldPointer& fold : kept) {
    bool has_replaced = false;
    for (const table::PinnedFragment& file : fold->fragments) {
      if (!replacements_.contains(file.pin->object)) {
        BRAID_ASSIGN(const bool is_due,
                     is_replaced(*fold, file, starts.contains(fold->up_to) || fold == kept.back()));
        if (!is_due) continue;
        BRAID_ASSIGN(Replacement replacement, rewrite(*fold, file));
        replacements_.emplace(file.pin->object, std::move(replacement));
      }
      has_replaced = true;
    }
    if (!has_replaced) {
      if (!published.empty() || fold != layers_.fold_at(fold->up_to)) published.push_back(fold);
    } else if (published.empty() || starts.contains(fold->up_to) || fold == kept.back()) {
      // The others only speed up reads of the past, and are not worth new deletion vectors.
      BRAID_ASSIGN(published.emplace_back(), with_replacements(*fold));
    }
  }
  return split_into_records(published);
}

}  // namespace braid::maintenance
