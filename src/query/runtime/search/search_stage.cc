// SPDX-License-Identifier: Apache-2.0
// IndexLookup by text or by vector.
#include <algorithm>

#include "query/runtime/search/searcher.h"
#include "query/runtime/stages/stage.h"

namespace braid::runtime {
namespace {

class SearchStage final : public RowExpander {
 public:
  SearchStage(Context& context, const Operator& op)
      : RowExpander(context, op),
        lookup_(details<algebra::IndexLookup>()),
        table_(context.graph.table(lookup_.table)),
        memory_(context.budget) {
    starts_small_ = true;
  }

 private:
  Status prepare() override {
    found_.clear();
    BRAID_ASSIGN(arguments_, context_.evaluator.evaluate(lookup_.equal, input_));
    return Unit{};
  }

  Status start(std::size_t row) override {
    Datum::List arguments;
    for (const ColumnPointer& column : arguments_) arguments.push_back((*column)[row]);
    SourceSpan span = lookup_.equal[0].span;  // extended over all arguments
    for (const Expression& each : lookup_.equal) {
      if (each.span.byte > span.byte) span.length = each.span.byte + each.span.length - span.byte;
    }
    return located(open(arguments), span);
  }

  Status open(const Datum::List& arguments) {
    Searcher& searcher = Searcher::of(context_);
    const Searcher::Target target{table_, lookup_.label, lookup_.properties};
    if (lookup_.by == algebra::IndexLookup::By::vector) {
      BRAID_ASSIGN(nearest_, searcher.nearest(target, arguments));
      return Unit{};
    }
    BRAID_ASSIGN(const auto matches, searcher.matches(target, arguments));
    hits_.assign(matches->hits.rbegin(), matches->hits.rend());
    if (lookup_.is_ordered) std::ranges::make_heap(hits_, {}, &search::Hit::value);
    return memory_.resize(hits_.size() * sizeof(search::Hit));
  }

  Result<table::RowNumber> next_row() {
    if (nearest_ != nullptr) return nearest_->next([this] { return context_.budget.poll(); });
    if (hits_.empty()) return table::kNoRow;
    if (lookup_.is_ordered) std::ranges::pop_heap(hits_, {}, &search::Hit::value);
    const table::RowNumber row = hits_.back().row;
    hits_.pop_back();
    return row;
  }

  Result<std::size_t> produce(std::size_t room) override {
    std::size_t made = 0;
    for (; made < room; ++made) {
      BRAID_ASSIGN(const table::RowNumber row, next_row());
      if (row == table::kNoRow) break;
      found_.push_back(table_.element_of(row));
    }
    if (nearest_ != nullptr) BRAID_TRY(memory_.resize(nearest_->memory_bytes()));
    return made;
  }

  void attach(Batch& out) override {
    const Type type = table_.edge_type() == nullptr ? Type::node : Type::edge;
    out.set(lookup_.slot, Column(type, std::exchange(found_, {})));
  }

  const algebra::IndexLookup& lookup_;
  TableReader& table_;
  datum::Reservation memory_;
  std::vector<ColumnPointer> arguments_;
  /// The text matches that are left: a heap if the order matters.
  std::vector<search::Hit> hits_;
  std::unique_ptr<search::NearestRows> nearest_;
  std::vector<Element> found_;
};

}  // namespace

StagePointer make_search(Context& context, const Operator& op) {
  return std::make_unique<SearchStage>(context, op);
}

}  // namespace braid::runtime
