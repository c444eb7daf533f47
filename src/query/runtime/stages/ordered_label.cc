// SPDX-License-Identifier: Apache-2.0
// The nodes of a label in the order of a property. The automatic index has those with a value. A
// scan finds the others, unless the census of the label shows that there are none.
#include "query/runtime/stages/ordered_label.h"

#include "query/runtime/graph/row_finder.h"
#include "query/runtime/pipeline.h"
#include "query/runtime/schemaless/lazy_view.h"
#include "storage/index/census.h"

namespace braid::runtime {
namespace {

algebra::IndexLookup of_values(algebra::IndexLookup lookup) {
  lookup.by = algebra::IndexLookup::By::properties;
  lookup.equal.clear();
  return lookup;
}

class OrderedLabelStage final : public RowExpander {
 public:
  OrderedLabelStage(Context& context, const Operator& op)
      : RowExpander(context, op),
        lookup_(of_values(details<algebra::IndexLookup>())),
        scan_{algebra::Scan{lookup_.slot, {lookup_.table}, lookup_.labels}},
        finder_(context.graph, lookup_) {
    starts_small_ = true;
  }

 private:
  Status prepare() override {
    found_.clear();
    return Unit{};
  }

  Status start(std::size_t /*row*/) override {
    scanned_.reset();
    waiting_.clear();
    has_all_nulls_ = false;
    return finder_.start({});
  }

  Result<bool> has_node_without_value() {
    const auto key =
        exec::DerivedViews::row_census(context_.source.image, lookup_.table, lookup_.label);
    BRAID_ASSIGN(const auto census,
                 derived_views(context_.graph.context()).get<index::RowCensus>(key));
    std::int64_t lacking = 0;
    for (const auto& [labels, group] : census->groups) {
      lacking += group.count;
      const auto shapes = group.properties.find(lookup_.properties.front());
      if (shapes == group.properties.end()) continue;
      for (const auto& [shape, count] : shapes->second) lacking -= count;
    }
    return lacking > 0;
  }

  /// Adds the nodes without a value of the scan's next batch to `waiting_`.
  Status scan_for_nulls() {
    if (scanned_ == nullptr) {
      BRAID_ASSIGN(const bool is_needed, has_node_without_value());
      has_all_nulls_ = !is_needed;
      if (has_all_nulls_) return Unit{};
      scanned_ = std::make_unique<Pipeline>(context_, std::span(&scan_, 1));
      scanned_->start({1});
    }
    BRAID_ASSIGN(const Batch batch, scanned_->next());
    has_all_nulls_ = batch.size == 0;
    if (has_all_nulls_) return Unit{};
    const Column& nodes = *batch.column(lookup_.slot);
    BRAID_ASSIGN(const Column values, context_.graph.property(nodes, lookup_.properties.front()));
    for (std::size_t row = batch.size; row-- > 0;) {
      if (values.is_null(row)) waiting_.push_back(nodes[row].bits());
    }
    return Unit{};
  }

  Result<Element> next_node() {
    if (!lookup_.nulls_first || (has_all_nulls_ && waiting_.empty())) {
      BRAID_ASSIGN(const Element node, finder_.next());
      if (node != kNoElement) return node;
    }
    while (waiting_.empty() && !has_all_nulls_) BRAID_TRY(scan_for_nulls());
    if (waiting_.empty()) return finder_.next();
    const Element node = waiting_.back();
    waiting_.pop_back();
    return node;
  }

  Result<std::size_t> produce(std::size_t room) override {
    for (std::size_t made = 0; made < room; ++made) {
      BRAID_ASSIGN(const Element node, next_node());
      if (node == kNoElement) return made;
      found_.push_back(node);
    }
    return room;
  }

  void attach(Batch& out) override {
    out.set(lookup_.slot, Column(Type::node, std::exchange(found_, {})));
  }

  const algebra::IndexLookup lookup_;
  const Operator scan_;
  RowFinder finder_;
  std::unique_ptr<Pipeline> scanned_;
  /// The nodes without a value that are still to come, in reverse order.
  std::vector<Element> waiting_;
  bool has_all_nulls_ = false;
  std::vector<Element> found_;
};

}  // namespace

StagePointer make_ordered_label(Context& context, const Operator& op) {
  return std::make_unique<OrderedLabelStage>(context, op);
}

}  // namespace braid::runtime
