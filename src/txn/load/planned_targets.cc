// SPDX-License-Identifier: Apache-2.0
#include "txn/load/planned_targets.h"

#include <fmt/format.h>

#include "formats/input/tabular/mapping/cells.h"

namespace braid::write {

TargetColumn::TargetColumn(const NodeKind& kind, const std::string& column,
                           const StepLimits& limits)
    : kind_(kind),
      property_(properties_of(*kind.type, {&column, 1}).front()),
      limits_(limits),
      map_(limits.seed, limits.map_bytes / 4) {}

Status TargetColumn::add_loaded(const RowFields& node, const std::string& id,
                                table::WriteMode mode) {
  const Value* const stated = node.find(property_);
  if (stated == nullptr && mode == table::WriteMode::merge) return Unit{};
  BRAID_TRY(map_.set({{}, id, kRestated}));
  const std::string value = key_text_of(stated);
  if (value.empty()) return Unit{};
  BRAID_TRY(check_unique(value, id));
  return map_.set_text({{}, value, kLoaded}, id);
}

Status TargetColumn::add_stored(const table::Image& image, bool is_overwritten) {
  std::uint64_t count = 0;
  return image.scan(kind_.type->id, [&](const table::StoredRow& stored) -> Status {
    BRAID_TRY(limits_.poll(++count));
    const RowFields node(*kind_.type, stored.row);
    const std::string value = node.has_label(kind_.label) ? key_text_of(node.find(property_)) : "";
    if (value.empty()) return Unit{};
    BRAID_TRY(map_.set_text({{}, value, kBefore}, stored.row.id));
    BRAID_ASSIGN(const bool is_restated, map_.contains({{}, stored.row.id, kRestated}));
    if (is_restated || is_overwritten) return Unit{};
    BRAID_TRY(check_unique(value, stored.row.id));
    return map_.set_text({{}, value, kKept}, stored.row.id);
  });
}

Result<std::string> TargetColumn::id_before(const std::string& value) const {
  return id_in(kBefore, value);
}

Result<std::string> TargetColumn::id_after(const std::string& value) const {
  Result<std::string> loaded = id_in(kLoaded, value);
  return loaded && loaded->empty() ? id_in(kKept, value) : loaded;
}

Result<std::string> TargetColumn::id_in(Space space, const std::string& value) const {
  BRAID_ASSIGN(const auto id, map_.get_text({{}, value, space}));
  return id.value_or("");
}

Status TargetColumn::check_unique(const std::string& value, const std::string& id) const {
  BRAID_ASSIGN(const std::string other, id_in(kLoaded, value));
  if (other.empty() || other == id) return Unit{};
  return Error(ErrorCode::key_conflict,
               fmt::format("a foreign key refers to {}.{}, but two nodes have the same value",
                           kind_.label, property_))
      .with("field", property_)
      .with("value", tabular::excerpt_of(value))
      .with("remedy", "correct one of the rows, or remove the reference from the plan");
}

}  // namespace braid::write
