// SPDX-License-Identifier: Apache-2.0
#include "txn/load/planned_foreign_key.h"

#include <utility>

#include <fmt/format.h>

namespace braid::write {

Result<std::vector<PlannedReference>> resolve_references(PlannedRows& load,
                                                         const table::Image& image,
                                                         const schema::Bindings& plan,
                                                         table::NodeFinder& stored) {
  for (const schema::Reference& each : plan.unresolved()) {
    if (!load.rows.types().contains(each.owner->type) || !load.given.empty()) continue;
    std::pair ends(each.column.label, each.referred.label);
    if (each.is_reversed) std::swap(ends.first, ends.second);
    BRAID_TRY(
        load.warn({"not_a_foreign_key",
                   fmt::format("the column gives no edges, because the schema lacks it or "
                               "\"edge {}: {} -> {}\"; correct the reference in \"load node {}\"",
                               each.name, ends.first, ends.second, each.column.label),
                   "", 0, each.column.key.front()}));
  }
  std::vector<PlannedReference> references;
  for (const schema::Reference& each : plan.references()) {
    PlannedReference& made = references.emplace_back(PlannedReference{each});
    if (!each.referred.key.empty())
      made.targets =
          std::make_shared<TargetColumn>(*each.target, each.referred, stored, load.limits);
    made.is_new = !image.schema().bindings().has(each);
    BRAID_ASSIGN(made.is_first_load, load.is_first_load(image, each.table->id));
  }
  return references;
}

}  // namespace braid::write
