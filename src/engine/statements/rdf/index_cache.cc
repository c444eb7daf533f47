// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/rdf/index_cache.h"

#include <tuple>
#include <utility>
#include <vector>

#include "engine/statements/rdf/changed_rows.h"
#include "storage/table/table_version.h"

namespace braid::engine {

struct CachedRdfIndex {
  /// What the quads depend on apart from commits: the schema, the row rules and the last erasure.
  using Scope = std::tuple<Position, std::shared_ptr<const table::RowFilter>, Position>;
  static Scope scope_of(const table::Image& image) {
    const table::SchemaVersion* const version = image.schema_version();
    return {version == nullptr ? Position{} : version->position, image.filter(), image.erased_at()};
  }

  CachedRdfIndex(const table::Image& image, Lineage steps, rdf::QuadIndexPointer quads,
                 rdf::RowIds staged = {})
      : scope(scope_of(image)),
        lineage(steps.begin(), steps.end()),
        index(std::move(quads)),
        stale(std::move(staged)) {}

  Position erased_at() const { return std::get<2>(scope); }

  Scope scope;
  std::vector<table::LineageStep> lineage;
  rdf::QuadIndexPointer index;
  /// The rows in which `index` differs from the snapshot, because a transaction has built it.
  rdf::RowIds stale;
  /// Keeps each local query from listing the same large change again.
  mutable std::atomic<bool> has_failed_cheaply{false};
};

namespace {

/// Beyond this many changed rows, an index is not derived.
std::uint64_t changed_rows_max(const CachedRdfIndex& source, rdf::IndexEffort effort) {
  constexpr std::uint64_t kCheapRowsMax = 1'024;
  constexpr std::uint64_t kScannedRowsPerLookup = 4;
  if (effort == rdf::IndexEffort::kAny)
    return kCheapRowsMax + (source.index->runs().front()->rows.size() / kScannedRowsPerLookup);
  return effort == rdf::IndexEffort::kCheap && !source.has_failed_cheaply ? kCheapRowsMax : 0;
}

Result<rdf::RowIds> rows_to_reindex(const CachedRdfIndex& source, const table::Image& image,
                                    ChangedRows& committed, datum::Budget& budget) {
  const Position shared = table::shared_up_to(source.lineage, image.lineage());
  BRAID_ASSIGN(rdf::RowIds ids, staged_row_ids(image, shared, budget));
  BRAID_TRY(committed.add(source.lineage, shared, ids));
  BRAID_TRY(committed.add(image.lineage(), shared, ids));
  for (const auto& [table, stale] : source.stale) ids[table].insert(stale.begin(), stale.end());
  return ids;
}

}  // namespace

Result<rdf::FoundIndex> RdfIndexCache::get(const history::Store& store, const rdf::Mapping& mapping,
                                           rdf::IndexEffort effort, datum::Budget& budget) {
  const table::Image& image = mapping.image();
  const Lineage lineage = image.lineage();
  const auto root = store.roots.get();  // keeps cleanup away from the writes that are listed
  const bool uses_cache =
      table::is_cacheable(image) && image.erased_at() == root->layers->erased_at();
  const Entry source = uses_cache ? nearest(*root, image) : nullptr;
  rdf::FoundIndex found;
  if (source) {
    ChangedRows committed(store, *root, image, changed_rows_max(*source, effort), budget);
    // If the changes cannot be listed, the scan below reports any error that matters.
    if (auto changed = rows_to_reindex(*source, image, committed, budget)) {
      for (const auto& of_table : *changed) rows_indexed_ += of_table.second.size();
      BRAID_ASSIGN(found.index,
                   rdf::derive_index(*source->index, *std::move(changed), mapping, budget));
    }
  }
  if (!found.index && effort == rdf::IndexEffort::kCheap) {
    if (source) source->has_failed_cheaply = true;
    return found;
  }
  if (!found.index || (effort == rdf::IndexEffort::kInRowOrder && found.index->runs().size() > 1)) {
    BRAID_TRY(budget.poll());
    BRAID_ASSIGN(found.index, rdf::build_index(mapping, budget));
    if (!found.index) return found;
    found.built_bytes = found.index->runs().front()->size_bytes();
    rows_indexed_ += found.index->runs().front()->rows.size();
  }
  if (!uses_cache) return found;
  if (is_staged(lineage.front()) && (!source || source->lineage.front().branch != image.branch())) {
    // The transaction's own entry serves no other request, so its snapshot gets one too.
    BRAID_ASSIGN(rdf::RowIds staged, staged_row_ids(image, {}, budget));
    add(std::make_shared<CachedRdfIndex>(image, lineage.subspan(1), found.index, std::move(staged)),
        source);
  }
  const bool is_cached = source && source->lineage.front().branch == image.branch() &&
                         source->lineage.front().up_to == lineage.front().up_to &&
                         source->stale.empty() && found.built_bytes == 0;
  if (!is_cached) add(std::make_shared<CachedRdfIndex>(image, lineage, found.index), source);
  return found;
}

void RdfIndexCache::clear() { entries_.clear(); }

RdfIndexCache::Entry RdfIndexCache::nearest(const manifest::Root& root, const table::Image& image) {
  const CachedRdfIndex::Scope scope = CachedRdfIndex::scope_of(image);
  auto entries = entries_.access();
  entries.erase_if([&](const auto& entry) { return entry.value->erased_at() < image.erased_at(); });
  auto best = entries.end();
  std::tuple<Position, std::uint64_t, bool> best_rank;
  for (auto at = entries.begin(); at != entries.end(); ++at) {
    const Lineage lineage = at->value->lineage;
    const bool is_same_branch = lineage.front().branch == image.branch();
    if (at->value->scope != scope || (is_staged(lineage.front()) && !is_same_branch)) continue;
    const Position shared = table::shared_up_to(lineage, image.lineage());
    // The longest common history, and then the fewest records after it.
    const std::tuple rank(shared, UINT64_MAX - lineage.front().up_to.value, is_same_branch);
    if (best != entries.end() && rank <= best_rank) continue;
    if (has_unreachable_writes(root, lineage, shared)) continue;
    best = at;
    best_rank = rank;
  }
  return best == entries.end() ? nullptr : entries.use(best);
}

void RdfIndexCache::add(const Entry& added, const Entry& source) {
  constexpr std::size_t kTransactionsMax = 8;
  const table::LineageStep& head = added->lineage.front();
  env::CacheCost cost;
  for (const auto& run : added->index->runs())
    cost.shared.emplace_back(run.get(), run->size_bytes());
  auto entries = entries_.access();
  std::size_t transactions = is_staged(head) ? 1 : 0;
  entries.erase_if([&](const auto& entry) {
    const table::LineageStep& own = entry.value->lineage.front();
    return (entry.value == source && own.branch == head.branch && own.up_to <= head.up_to) ||
           (is_staged(own) && ++transactions > kTransactionsMax);
  });
  entries.add(head.branch, added, std::move(cost));
}

}  // namespace braid::engine
