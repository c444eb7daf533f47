// SPDX-License-Identifier: Apache-2.0
// Derives the views of one image from cached ones, and decides when a statement should use them.
#include <algorithm>
#include <cmath>
#include <set>

#include "query/runtime/views.h"
#include "storage/index/edges_by_type.h"
#include "storage/index/shared_topology.h"
#include "storage/schema/evolution.h"
#include "storage/table/written_rows.h"

namespace braid::exec {
namespace {

using ViewKind = ViewCache::Kind;

// How many times faster than a full build a view is opened from its files, and is patched from one
// of other fragments or filtered by row rules.
constexpr double kStoredViewSpeedup = 16384;
constexpr double kPatchedViewSpeedup = 32;
// Opening any view costs about this many lookups. A read of edges does not wait for so many,
// because it would then look up each neighbour.
constexpr double kViewLookupsMin = 16;
constexpr double kUnflushedRowsPerLookup = 2;
// Deriving a view over this many records is always worth it.
constexpr std::uint64_t kNearRecords = 256;
// Each fork at which a view is built takes a few frames of the stack.
constexpr int kForksUpMax = 16;

/// Opens the fragments of the three tables, and the stored topology.
env::ReadAhead::Reads reads_of_topology(const table::Image& image, const schema::EdgeType& edge) {
  env::ReadAhead::Reads reads;
  const schema::Schema& schema = image.schema();
  for (const TableId table :
       std::set{edge.id, schema.from_type(edge).id, schema.to_type(edge).id}) {
    reads.emplace_back([&image, table]() -> Status {
      BRAID_ASSIGN(const auto fragments, table::FragmentRows::ordered_fragments(image, table));
      BRAID_TRY(image.open_all(fragments));
      return Unit{};
    });
  }
  reads.emplace_back([&image, &edge]() -> Status {
    const auto key = index::stored_topology_key(image, edge);
    if (!key) return Unit{};
    const auto file = index::TopologyFile::open(
        image.fragment_source()->topology_file(*key->owner, key->identity.low), *key);
    if (file && image.schema().is_schemaless()) index::EdgesByType::open(file->appendix(), *key);
    return Unit{};
  });
  return reads;
}

}  // namespace

Result<base::Hash128> ImageViews::origin(const table::Image& image, const ViewCache::Key& key) {
  const schema::Schema& schema = image.schema();
  const schema::EdgeType* const edge = schema.edge_type(key.table);
  BRAID_ASSIGN(base::Hash128 sum, table::origin_of(image, key.table));
  if (edge == nullptr ||
      (key.kind != ViewKind::kTopology && key.kind != ViewKind::kVisibleRows &&
       key.kind != ViewKind::kSelectedEdges && key.kind != ViewKind::kEdgeCensus))
    return sum;
  std::vector<TableId> others{schema.from_type(*edge).id, schema.to_type(*edge).id};
  if (key.kind == ViewKind::kEdgeCensus && !schema.is_schemaless()) {
    for (const schema::TypeRef type : schema::types_of(schema)) others.push_back(type->id);
  }
  for (const TableId other : others) {
    BRAID_ASSIGN(const base::Hash128 part, table::origin_of(image, other));
    sum = {31 * sum.low + part.low, 31 * sum.high + part.high};
  }
  return sum;
}

// The first view of a branch or transaction is derived from the one at its fork, which is cached
// for the parent, and so on up the lineage. Its siblings, and the parent itself, then share that
// work. So the view of main advances even if only transactions on short-lived branches read it.
Result<ViewCache::Ancestor> ImageViews::ancestor(const table::Image& image,
                                                 const ViewCache::Key& key,
                                                 const base::Hash128& wanted,
                                                 const BuildView& build) {
  ViewCache::Ancestor found = views_.cache_.find(key, wanted, image.lineage());
  const std::size_t fork = ViewCache::own_step(image.lineage()) + 1;
  if (found.is_own || fork == image.lineage().size() || forks_up_ == kForksUpMax) return found;
  const Position forked_at = image.lineage()[fork].up_to;
  const table::SchemaVersion* const schema = image.schema_version();
  if ((found.view != nullptr && found.shared == forked_at) ||
      (schema != nullptr && schema->position > forked_at))
    return found;
  const table::Image parent = image.ancestor(fork);
  const auto parents = origin(parent, key);
  if (!parents || *parents != wanted || !table::is_cacheable(parent)) return found;
  ImageViews at_fork(views_);
  at_fork.forks_up_ = forks_up_ + 1;
  BRAID_TRY(build(at_fork, parent));
  return views_.cache_.find(key, wanted, image.lineage());
}

// Two queries may derive the same view at once. They agree on the numbers (X1), as these follow
// from the image.
Result<table::NumberedRows::Pointer> ImageViews::all_rows(const table::Image& image, TableId table,
                                                          const table::MayGoOn& may_go_on) {
  if (auto known = get(table, &TableViews::all_rows)) return known;
  const ViewCache::Key key{ViewKind::kRows, table};
  BRAID_ASSIGN(const base::Hash128 wanted, origin(image, key));
  const auto build = [&](ImageViews& views, const table::Image& fork) -> Status {
    BRAID_TRY(views.all_rows(fork, table, may_go_on));
    return Unit{};
  };
  BRAID_ASSIGN(const ViewCache::Ancestor found, ancestor(image, key, wanted, std::cref(build)));
  auto made = std::static_pointer_cast<const table::NumberedRows>(found.view);
  if (made != nullptr) {
    BRAID_ASSIGN(made, table::NumberedRows::after(made, found.shared, image, table, may_go_on));
  } else {
    BRAID_ASSIGN(auto base, views_.fragment_rows(image, table, may_go_on));
    BRAID_ASSIGN(made, table::NumberedRows::of(image, table, std::move(base), may_go_on));
  }
  made = keep(table, &TableViews::all_rows, std::move(made));
  if (table::is_cacheable(image)) {
    views_.add(key, image,
               {made, wanted, made->written_at(), made->base().get(),
                Views::bytes_of(*made->base()), made->memory_bytes()},
               found);
  }
  return made;
}

Result<index::Topology::Pointer> ImageViews::all_edges(const table::Image& image,
                                                       const schema::EdgeType& edge,
                                                       const table::MayGoOn& may_go_on) {
  if (auto known = get(edge.id, &TableViews::all_edges)) return known;
  const env::ReadAhead ahead([&] { return reads_of_topology(image.whole(), edge); });
  index::Topology::Tables tables;
  BRAID_ASSIGN(tables.edges, all_rows(image, edge.id, may_go_on));
  BRAID_ASSIGN(tables.sources, all_rows(image, image.schema().from_type(edge).id, may_go_on));
  BRAID_ASSIGN(tables.targets, all_rows(image, image.schema().to_type(edge).id, may_go_on));
  const ViewCache::Key key{ViewKind::kTopology, edge.id};
  BRAID_ASSIGN(const base::Hash128 wanted, origin(image, key));
  const auto build = [&](ImageViews& views, const table::Image& fork) -> Status {
    BRAID_TRY(views.all_edges(fork, *fork.schema().edge_type(edge.id), may_go_on));
    return Unit{};
  };
  BRAID_ASSIGN(const ViewCache::Ancestor found, ancestor(image, key, wanted, std::cref(build)));
  auto made = std::static_pointer_cast<const index::Topology>(found.view);
  if (made != nullptr) {
    BRAID_ASSIGN(made, index::Topology::after(made, tables, may_go_on));
  }
  if (made == nullptr) {
    BRAID_ASSIGN(made, views_.new_topology(image.whole(), edge, tables, may_go_on));
  }
  made = keep(edge.id, &TableViews::all_edges, std::move(made));
  if (table::is_cacheable(image)) {
    const Position written_at = std::max(
        {tables.edges->written_at(), tables.sources->written_at(), tables.targets->written_at()});
    views_.add(key, image,
               {made, wanted, written_at, made->base().get(), made->base()->memory_bytes(),
                made->memory_bytes()},
               found);
  }
  return made;
}

Result<table::NumberedRows::Pointer> ImageViews::rows(const table::Image& image, TableId table,
                                                      const table::MayGoOn& may_go_on) {
  if (auto known = cached_rows(table)) return known;
  BRAID_ASSIGN(auto made, image.may_hide(table) ? visible_rows(image, table, may_go_on)
                                                : all_rows(image, table, may_go_on));
  return keep(table, &TableViews::rows, std::move(made));
}

Result<index::Topology::Pointer> ImageViews::topology(const table::Image& image,
                                                      const schema::EdgeType& edge,
                                                      const table::MayGoOn& may_go_on) {
  if (auto known = cached_topology(edge.id)) return known;
  BRAID_ASSIGN(auto made, all_edges(image, edge, may_go_on));
  BRAID_TRY(rows(image, image.schema().from_type(edge).id, may_go_on));
  BRAID_TRY(rows(image, image.schema().to_type(edge).id, may_go_on));
  BRAID_ASSIGN(auto visible, rows(image, edge.id, may_go_on));
  if (image.may_hide(edge.id)) made = made->restricted(std::move(visible));
  return keep(edge.id, &TableViews::topology, std::move(made));
}

std::optional<std::uint64_t> ImageViews::known_row_count(const table::Image& image, TableId table) {
  if (const auto own = get(table, &TableViews::all_rows)) return own->count();
  const ViewCache::Key key{ViewKind::kRows, table};
  const auto wanted = origin(image, key);
  const auto view = wanted ? views_.cache_.find(key, *wanted, image.lineage()).view : nullptr;
  if (view == nullptr) return std::nullopt;
  return static_cast<const table::NumberedRows*>(view.get())->count();
}

// Catching up with the latest image costs each change once for all readers, so it always pays.
bool ImageViews::is_derivable(const LookUps& look_ups, const table::Image& image) {
  const bool is_edge = image.schema().edge_type(look_ups.table) != nullptr;
  ViewCache::Key key{is_edge ? ViewKind::kTopology : ViewKind::kRows, look_ups.table};
  if (image.may_hide(look_ups.table)) {
    // A node that has become hidden or visible makes it a pass over the table.
    const bool are_few = look_ups.count < kViewLookupsMin &&
                         (!is_edge || look_ups.count * kStoredViewSpeedup < look_ups.worth);
    if (visibility_reads(image) != nullptr || are_few) return false;
    key = {ViewKind::kVisibleRows, look_ups.table, image.filter().get()};
  }
  const auto wanted = origin(image, key);
  if (!wanted) return false;
  const ViewCache::Ancestor found = views_.cache_.find(key, *wanted, image.lineage());
  return found.view != nullptr &&
         (image.lineage().front().up_to.value <= found.shared.value + kNearRecords ||
          (!found.has_later && table::is_cacheable(image)));
}

bool ImageViews::is_quick_to_open(const LookUps& look_ups, const table::Image& image) {
  const auto pays = [&](double speedup) { return look_ups.count * speedup >= look_ups.worth; };
  if (!look_ups.are_slow && !pays(kStoredViewSpeedup)) return false;
  const schema::Schema& schema = image.schema();
  const schema::EdgeType* const edge = schema.edge_type(look_ups.table);
  if (image.may_hide(look_ups.table) &&
      (edge == nullptr || visibility_reads(image) != nullptr || !pays(kPatchedViewSpeedup)))
    return false;
  const auto has_few_unflushed = [&](TableId table) {
    if (known_row_count(image, table)) return true;
    const auto rows_max =
        static_cast<std::uint64_t>((kViewLookupsMin + look_ups.count) * kUnflushedRowsPerLookup);
    const auto unmerged = table::FragmentRows::unmerged_rows(image, table);
    return unmerged && *unmerged <= rows_max &&
           table::has_few_unflushed_rows(image, table, rows_max);
  };
  if (edge == nullptr) return has_few_unflushed(look_ups.table);
  const bool may_patch = pays(kPatchedViewSpeedup) &&
                         !views_.cache_.versions({ViewKind::kTopologyBase, edge->id}).empty();
  return (may_patch || index::FragmentTopology::is_stored(image, *edge)) &&
         has_few_unflushed(edge->id) && has_few_unflushed(schema.from_type(*edge).id) &&
         has_few_unflushed(schema.to_type(*edge).id);
}

bool ImageViews::are_many(const LookUps& look_ups, const table::Image& image,
                          const std::shared_ptr<const void>& keeps_image) {
  const TableId table = look_ups.table;
  const bool is_edge = image.schema().edge_type(table) != nullptr;
  if (is_edge ? cached_topology(table) != nullptr : cached_rows(table) != nullptr) return true;
  const bool are_several = look_ups.count >= kViewLookupsMin || (is_edge && keeps_image != nullptr);
  if (look_ups.count >= look_ups.worth || is_derivable(look_ups, image) ||
      (are_several && is_quick_to_open(look_ups, image)))
    return true;
  if (keeps_image == nullptr) {  // a write does not wait for a view that only others gain by
    // Unless each edge needs a test of its ends, a write gains too little from the view.
    const bool is_overdue = is_edge && image.may_hide(table) &&
                            views_.count_look_ups(table, look_ups.count) >= look_ups.worth;
    const env::Lock lock(mutex_);
    tables_[table].is_overdue = is_overdue;
    return (tables_[table].look_ups += look_ups.count) >= look_ups.worth;
  }
  const double total = views_.count_look_ups(table, look_ups.count);
  const bool has_doubled = std::ilogb(total + 1) != std::ilogb(total + 1 - look_ups.count);
  const bool is_due =
      total >= look_ups.worth || (has_doubled && total >= kViewLookupsMin &&
                                  is_quick_to_open({table, total, look_ups.worth}, image));
  return is_due && !make_beside(table, image, keeps_image);
}

std::vector<TableId> ImageViews::overdue() {
  const env::Lock lock(mutex_);
  std::vector<TableId> out;
  for (const auto& [table, views] : tables_) {
    if (views.is_overdue && views.topology == nullptr) out.push_back(table);
  }
  return out;
}

bool ImageViews::make_beside(TableId table, const table::Image& image,
                             const std::shared_ptr<const void>& keeps_image) {
  if (keeps_image == nullptr) return false;
  // The result serves later images, even if no query reads this one any more.
  std::shared_ptr<ImageViews> self = weak_from_this().lock();
  if (self == nullptr) self = std::make_shared<ImageViews>(views_);
  return views_.build_beside(table, [self, image, keeps_image, table] {
    const schema::EdgeType* const edge = image.schema().edge_type(table);
    const auto may_go_on = [&all = self->views_] { return all.may_go_on(); };
    // If it fails, lookups continue, and report the error if they meet it.
    static_cast<void>(edge != nullptr ? self->topology(image, *edge, may_go_on).ok()
                                      : self->rows(image, table, may_go_on).ok());
  });
}

}  // namespace braid::exec
