// SPDX-License-Identifier: Apache-2.0
// One statement's use of a derived view (derived_views.h).
// Layer: runtime. Threads: one.
#pragma once

#include <memory>

#include "query/runtime/graph/table_reader.h"
#include "query/runtime/schemaless/derived_views.h"

namespace braid::runtime {

inline exec::DerivedViews derived_views(ReadContext& context) {
  return {context.source, [&context] { return context.budget.poll(); }};
}

template <class View>
class LazyView {
 public:
  /// Null until it is due.
  std::shared_ptr<const View> view;

  /// Announces work that the view would save. See DerivedViews::get_if_due().
  template <class KeyOf, class CostOf>
  Status expect(std::size_t work, ReadContext& context, const KeyOf& key_of,
                const CostOf& cost_of) {
    // Asking for the view is work too.
    constexpr double kWorkPerRequest = 16;
    if (view != nullptr) return Unit{};
    work_ += (static_cast<double>(work) + (work_ == 0 ? kWorkPerRequest : 0)) *
             context.options.eagerness();
    if (work_ <= 2 * reported_) return Unit{};
    const double new_work = work_ - std::exchange(reported_, work_);
    BRAID_ASSIGN(auto found, derived_views(context).get_if_due(key_of(), work_, new_work, cost_of));
    view = std::static_pointer_cast<const View>(std::move(found));
    return Unit{};
  }

 private:
  double work_ = 0;
  double reported_ = 0;
};

}  // namespace braid::runtime
