// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/schemaless/derived_views.h"

#include <set>

#include "base/util/coding.h"
#include "query/runtime/integer_id_index.h"
#include "query/runtime/negative_rows.h"
#include "query/runtime/schemaless/label_sample.h"
#include "query/runtime/schemaless/value_index.h"
#include "storage/index/edge_census.h"
#include "storage/index/edge_selection.h"
#include "storage/index/edges_by_type.h"
#include "storage/schema/evolution.h"

namespace braid::exec {
namespace {

// Both maps start again when they are full.
constexpr std::size_t kDerivedPerImageMax = 1024;
constexpr std::size_t kDerivedDemandsMax = 16'384;

// The name of a key holds all that is needed to build the view.
void write_view_names(base::ByteWriter& out, std::span<const std::string> names) {
  out.varint(names.size());
  for (const std::string& name : names) out.bytes(name);
}

void write_label_test(base::ByteWriter& out, const index::LabelTest& test) {
  out.varint(test.size());
  for (const std::vector<std::string>& labels : test) write_view_names(out, labels);
}

std::vector<std::string> read_view_names(base::ByteReader& in) {
  std::vector<std::string> names(in.varint());
  for (std::string& name : names) name = in.bytes();
  return names;
}

index::LabelTest read_label_test(base::ByteReader& in) {
  index::LabelTest test(in.varint());
  for (std::vector<std::string>& labels : test) labels = read_view_names(in);
  return test;
}

/// Null unless the edges of all these types are stored apart, and are intact.
Result<std::shared_ptr<const index::TopologyBase>> stored_edges_of(
    const std::vector<std::string>& types, const index::EdgesByType& stored,
    const std::shared_ptr<const index::TopologyBase>& whole, const table::MayGoOn& may_go_on) {
  std::vector<std::shared_ptr<const index::FragmentTopology>> parts;
  for (const std::string& name : std::set(types.begin(), types.end())) {
    const index::EdgesByType::Type* const type = stored.find({&name, 1});
    if (type != nullptr && type->file.empty()) return whole;
    if (type == nullptr || parts.emplace_back(stored.lists_of(*type)) == nullptr)
      return std::shared_ptr<const index::TopologyBase>();
  }
  index::TopologyBase base{parts.front(), whole->rows};
  if (parts.size() > 1) {
    BRAID_ASSIGN(base.lists, index::merged_lists(parts, may_go_on));
  }
  return std::make_shared<const index::TopologyBase>(std::move(base));
}

}  // namespace

ViewCache::Key DerivedViews::labelled_rows(TableId table, const index::LabelTest& labels) {
  base::ByteWriter name;
  write_label_test(name, labels);
  return {ViewCache::Kind::kLabelledRows, table, nullptr, std::move(name).take()};
}

ViewCache::Key DerivedViews::selected_edges(TableId table, std::span<const std::string> types,
                                            state::Direction direction,
                                            const index::LabelTest& far_labels) {
  base::ByteWriter name;
  write_view_names(name, types);
  write_label_test(name, far_labels);
  name.u8(!far_labels.empty() && direction == state::Direction::kIn ? 1 : 0);
  return {ViewCache::Kind::kSelectedEdges, table, nullptr, std::move(name).take()};
}

ViewCache::Key DerivedViews::value_index(TableId table, const index::LabelTest& labels,
                                         std::string_view property) {
  base::ByteWriter name;
  write_label_test(name, labels);
  name.bytes(property);
  return {ViewCache::Kind::kValueIndex, table, nullptr, std::move(name).take()};
}

ViewCache::Key DerivedViews::label_sample(TableId table, std::string_view label) {
  base::ByteWriter name;
  name.bytes(label);
  return {ViewCache::Kind::kLabelSample, table, nullptr, std::move(name).take()};
}

ViewCache::Key DerivedViews::row_census(const table::Image& image, TableId table,
                                        std::string_view label,
                                        std::optional<std::string_view> inside) {
  base::ByteWriter name;
  name.bytes(label);
  if (inside) name.bytes(*inside);
  return {ViewCache::Kind::kRowCensus, table,
          image.may_hide(table) ? image.filter().get() : nullptr, std::move(name).take()};
}

ViewCache::Key DerivedViews::edge_census(const table::Image& image,
                                         const index::NameFilter& targets) {
  base::ByteWriter name;
  for (const auto* const set : {&targets.included, &targets.excluded})
    write_view_names(name, std::vector(set->begin(), set->end()));
  return {ViewCache::Kind::kEdgeCensus, image.schema().edge_types().front().id,
          image.filter().get(), std::move(name).take()};
}

DerivedViews::View DerivedViews::cached(const Key& key) const {
  ImageViews& views = source_.views;
  const env::Lock lock(views.mutex_);
  const auto found = views.derived_.find(key);
  return found == views.derived_.end() ? nullptr : found->second.lock();
}

DerivedViews::View DerivedViews::similar(const Key& key, const base::Hash128& origin) const {
  ViewCache& cache = source_.views.views_.cache_;
  if (View earlier = cache.find(key, origin, source_.image.lineage()).view) return earlier;
  for (const ViewCache::Version& version : cache.versions(key)) {
    if (version.origin == origin) return version.view;
  }
  return nullptr;
}

Views::DerivedDemand DerivedViews::note_demand(const Key& key, double work, bool is_built) const {
  const std::uint64_t hash = base::xxh3_128(key.name).low + 16 * std::uint64_t{key.table.value} +
                             static_cast<std::uint64_t>(key.kind);
  Views& all = source_.views.views_;
  const env::Lock lock(all.work_mutex_);
  if (all.derived_demands_.size() > kDerivedDemandsMax) all.derived_demands_.clear();
  Views::DerivedDemand& demand = all.derived_demands_[hash];
  demand = {is_built ? 0 : demand.work + work, is_built || demand.was_built};
  return demand;
}

bool DerivedViews::build_in_background(const Key& key) const {
  Views& all = source_.views.views_;
  std::shared_ptr<ImageViews> views = source_.views.weak_from_this().lock();
  if (views == nullptr) views = std::make_shared<ImageViews>(all);
  return all.build_beside(key.table, [&all, views, key, image = source_.image,
                                      &indexes = source_.indexes, keeps = source_.keeps_image] {
    const runtime::Source source{image, *views, indexes, keeps};
    const DerivedViews builder(source, [&all] { return all.may_go_on(); });
    // Statements continue without the view, and report the error if they meet it.
    if (!builder.derive(key)) builder.note_demand(key, 0, true);
  });
}

Result<DerivedViews::View> DerivedViews::get_if_due(const Key& key, double work, double new_work,
                                                    const std::function<double()>& cost) const {
  if (View view = cached(key)) return view;
  const Views::DerivedDemand demand = note_demand(key, new_work, false);
  if (demand.was_built) {
    BRAID_ASSIGN(const base::Hash128 origin, ImageViews::origin(source_.image, key));
    if (similar(key, origin) != nullptr) return derive(key);
  }
  const double worth = cost();
  if (work >= worth) return derive(key);
  if (demand.work < worth) return View();
  // A write does not wait for a view that only others gain by, unless it is one of a few batches
  // that have together paid for it.
  constexpr double kBatchesMax = 16;
  if (source_.keeps_image == nullptr ? kBatchesMax * work < worth : build_in_background(key))
    return View();
  return derive(key);
}

Result<DerivedViews::View> DerivedViews::derive(const Key& key) const {
  if (View view = cached(key)) return view;
  ImageViews& views = source_.views;
  const table::Image& image = source_.image;
  BRAID_ASSIGN(const base::Hash128 origin, ImageViews::origin(image, key));
  const auto build = [&](ImageViews& at_fork, const table::Image& fork) -> Status {
    if (key.filter != nullptr) return Unit{};  // the fork has no row rules
    const runtime::Source source{fork, at_fork, source_.indexes};
    BRAID_TRY(DerivedViews(source, may_go_on_).derive(key));
    return Unit{};
  };
  BRAID_ASSIGN(const ViewCache::Ancestor found, views.ancestor(image, key, origin, build));
  BRAID_ASSIGN(ViewCache::Version made,
               make(key, {found.view, found.view != nullptr ? found.view : similar(key, origin)}));
  made.origin = origin;
  made.delta_bytes += 8 * key.name.size();
  if (table::is_cacheable(image)) views.views_.add(key, image, made, found);
  if (found.view == nullptr) note_demand(key, 0, true);
  const env::Lock lock(views.mutex_);
  if (views.derived_.size() > kDerivedPerImageMax) views.derived_.clear();
  views.derived_[key] = made.view;
  return made.view;
}

Result<ViewCache::Version> DerivedViews::make(const Key& key, const Relatives& relatives) const {
  if (key.kind == ViewCache::Kind::kLabelledRows) return make_labelled_rows(key, relatives);
  if (key.kind == ViewCache::Kind::kSelectedEdges) return make_selected_edges(key, relatives);
  if (key.kind == ViewCache::Kind::kValueIndex) return make_value_index(key, relatives);
  if (key.kind == ViewCache::Kind::kRowCensus) return make_row_census(key, relatives);
  if (key.kind == ViewCache::Kind::kEdgeCensus) return make_edge_census(key, relatives);
  if (key.kind == ViewCache::Kind::kIntegerIds) {
    BRAID_ASSIGN(const auto all, source_.views.all_rows(source_.image, key.table, may_go_on_));
    const auto earlier = std::static_pointer_cast<const IntegerIdIndex>(relatives.similar);
    BRAID_ASSIGN(const auto made, IntegerIdIndex::of(all, key.name, earlier, may_go_on_));
    return ViewCache::Version{
        made, {}, all->written_at(), made->stored(), made->stored_bytes(), made->unflushed_bytes()};
  }
  if (key.kind == ViewCache::Kind::kNegativeRows) {
    BRAID_ASSIGN(const auto all, source_.views.all_rows(source_.image, key.table, may_go_on_));
    const auto* const earlier = static_cast<const NegativeRows*>(relatives.similar.get());
    BRAID_ASSIGN(auto made, NegativeRows::of(all, *source_.image.schema().edge_type(key.table),
                                             key.name, earlier, may_go_on_));
    const std::size_t bytes = sizeof(table::RowNumber) * made.rows.capacity();
    made.charge.resize(bytes);
    return ViewCache::Version{.view = std::make_shared<const NegativeRows>(std::move(made)),
                              .written_at = all->written_at(),
                              .delta_bytes = bytes + (all->memory_bytes() / 256)};
  }
  auto sample = std::static_pointer_cast<const LabelSample>(relatives.similar);
  if (sample == nullptr) {
    const std::string label(base::ByteReader(key.name).bytes());
    BRAID_ASSIGN(sample, LabelSample::of(source_.image.whole(), key.table, label, source_.indexes));
  }
  return ViewCache::Version{sample, {}, {}, sample.get(), sample->memory_bytes};
}

Result<ViewCache::Version> DerivedViews::make_labelled_rows(const Key& key,
                                                            const Relatives& relatives) const {
  using index::LabelledRows;
  BRAID_ASSIGN(const auto all, source_.views.all_rows(source_.image, key.table, may_go_on_));
  auto rows = std::static_pointer_cast<const LabelledRows>(relatives.similar);
  if (rows == nullptr) {
    base::ByteReader name(key.name);
    BRAID_ASSIGN(auto bitmap,
                 LabelledRows::bitmap_of(source_.image.whole(), *all->base(), read_label_test(name),
                                         source_.indexes, may_go_on_));
    rows = std::make_shared<const LabelledRows>(std::move(bitmap), all->base());
  }
  BRAID_ASSIGN(rows, LabelledRows::after(rows, all, may_go_on_));
  return ViewCache::Version{rows,
                            {},
                            all->written_at(),
                            rows->stored().get(),
                            rows->stored()->memory_bytes(),
                            all->memory_bytes() / 256};
}

Result<ViewCache::Version> DerivedViews::make_selected_edges(const Key& key,
                                                             const Relatives& relatives) const {
  using index::Topology;
  const schema::Schema& schema = source_.image.schema();
  const schema::EdgeType& edge = *schema.edge_type(key.table);
  BRAID_ASSIGN(const auto whole, source_.views.all_edges(source_.image, edge, may_go_on_));
  base::ByteReader name(key.name);
  const std::vector<std::string> types = read_view_names(name);
  const index::LabelTest labels = read_label_test(name);
  index::EdgeSelection selection;
  if (!types.empty()) {
    index::LabelTest any_type;
    for (const std::string& type : types) any_type.push_back({type});
    BRAID_ASSIGN(selection.edges, get<index::LabelledRows>(labelled_rows(key.table, any_type)));
  }
  if (!labels.empty()) {
    auto& ends = name.u8() != 0 ? selection.sources : selection.targets;
    BRAID_ASSIGN(ends, get<index::LabelledRows>(labelled_rows(schema.to_type(edge).id, labels)));
  }
  auto made = std::static_pointer_cast<const Topology>(relatives.earlier);
  if (made != nullptr) {
    BRAID_ASSIGN(made, whole->selected_after(made, selection, may_go_on_));
  }
  if (made == nullptr) {
    auto like = std::static_pointer_cast<const Topology>(relatives.similar);
    std::shared_ptr<const index::TopologyBase> arrays = like != nullptr ? like->base() : nullptr;
    const index::EdgesByType* const stored = whole->stored().by_type();
    const index::EdgesByType::Type* const type = stored != nullptr ? stored->find(types) : nullptr;
    if (like == nullptr) like = whole;
    if (arrays == nullptr && !types.empty() && !labels.empty()) {
      // Most types lead to one label, and then both views share their arrays.
      BRAID_ASSIGN(like, get<Topology>(selected_edges(key.table, types, {}, {})));
      if (type != nullptr && like->base()->rows == whole->base()->rows &&
          index::passes(labels, type->labels[selection.sources != nullptr ? 0 : 1]))
        arrays = like->base();
    } else if (arrays == nullptr && stored != nullptr && !types.empty()) {
      BRAID_ASSIGN(arrays, stored_edges_of(types, *stored, whole->base(), may_go_on_));
    }
    if (arrays == nullptr) {
      BRAID_ASSIGN(arrays, selection.filter(like->base(), may_go_on_));
    }
    BRAID_ASSIGN(made, whole->selected(selection, *like, std::move(arrays), may_go_on_));
  }
  const Position written_at =
      std::max(whole->tables().edges->written_at(), whole->tables().sources->written_at());
  return ViewCache::Version{
      made, {}, written_at, made->base().get(), made->base()->memory_bytes(), made->memory_bytes()};
}

Result<ViewCache::Version> DerivedViews::make_value_index(const Key& key,
                                                          const Relatives& relatives) const {
  base::ByteReader name(key.name);
  BRAID_ASSIGN(const auto rows,
               get<index::LabelledRows>(labelled_rows(key.table, read_label_test(name))));
  auto made = std::static_pointer_cast<const ValueIndex>(relatives.similar);
  if (made == nullptr) {
    BRAID_ASSIGN(made, ValueIndex::of_fragments(*rows, name.bytes(), may_go_on_));
  }
  BRAID_ASSIGN(made, ValueIndex::after(made, rows, may_go_on_));
  return ViewCache::Version{made,
                            {},
                            rows->all().written_at(),
                            made->stored(),
                            made->stored_bytes(),
                            made->unflushed_bytes()};
}

// A census is derived by comparing the visible rows, so it is right even if its relative was made
// under a filter that is gone and had the same address.
Result<ViewCache::Version> DerivedViews::make_row_census(const Key& key,
                                                         const Relatives& relatives) const {
  using index::RowCensus;
  BRAID_ASSIGN(const auto rows, source_.views.rows(source_.image, key.table, may_go_on_));
  base::ByteReader name(key.name);
  const std::string label(name.bytes());
  const auto inside = name.remaining() > 0 ? std::optional(name.bytes()) : std::nullopt;
  BRAID_ASSIGN(const auto made,
               RowCensus::of({source_.image, source_.indexes, may_go_on_}, key.table, label, rows,
                             std::static_pointer_cast<const RowCensus>(relatives.similar), inside));
  return ViewCache::Version{.view = made,
                            .written_at = rows->written_at(),
                            .delta_bytes = made->charge.bytes() + (rows->memory_bytes() / 256)};
}

Result<ViewCache::Version> DerivedViews::make_edge_census(const Key& key,
                                                          const Relatives& relatives) const {
  using index::EdgeCensus;
  const table::Image& image = source_.image;
  base::ByteReader name(key.name);
  index::NameFilter targets;
  for (auto* const set : {&targets.included, &targets.excluded}) {
    for (std::string& each : read_view_names(name)) set->insert(std::move(each));
  }
  index::CountedGraph graph;
  Position written_at;
  for (const schema::TypeRef type : schema::types_of(image.schema())) {
    BRAID_ASSIGN(graph.rows.emplace_back(), source_.views.rows(image, type->id, may_go_on_));
    written_at = std::max(written_at, graph.rows.back()->written_at());
    if (!type.is_edge) continue;
    BRAID_ASSIGN(graph.topologies.emplace_back(),
                 source_.views.topology(image, *type.edge(), may_go_on_));
  }
  const auto base = graph.topologies.front()->base();
  BRAID_ASSIGN(const auto made,
               EdgeCensus::of({image, source_.indexes, may_go_on_}, targets, std::move(graph),
                              std::static_pointer_cast<const EdgeCensus>(relatives.similar)));
  return ViewCache::Version{
      made, {}, written_at, base.get(), base->memory_bytes(), made->charge.bytes()};
}

}  // namespace braid::exec
