// SPDX-License-Identifier: Apache-2.0
#include "txn/load/planned_targets.h"

#include <algorithm>
#include <utility>

#include "storage/table/plan_binder.h"

namespace braid::write {

Result<bool> TargetColumn::add_loaded(const RowFields& node, const std::string& id,
                                      table::WriteMode mode) {
  const auto is_absent = [&](const std::string& name) { return node.find(name) == nullptr; };
  if (mode == table::WriteMode::merge && std::ranges::any_of(columns_.key, is_absent)) return false;
  const bool appends = mode == table::WriteMode::append;
  if (!appends) BRAID_TRY(map_.set({{}, id, kRestated}));
  const std::string value = node.key(columns_);
  if (value.empty()) return !appends;
  BRAID_ASSIGN(const std::uint64_t known, map_.get({{}, value, kLoaded}));
  Holder holder = id == value ? kValue : (id == kind_.prefix + value ? kPrefixedValue : kOther);
  if (known == kOther && holder == kOther) {
    BRAID_ASSIGN(const auto other, map_.get_text({{}, value, kOtherId}));
    if (other != id) holder = kSeveral;
  }
  if (known != kNone && known != holder) holder = kSeveral;
  if (holder == kOther) BRAID_TRY(map_.set_text({{}, value, kOtherId}, id));
  BRAID_TRY(map_.set({{}, value, kLoaded}, holder));
  if (appends) return true;
  BRAID_ASSIGN(const std::vector<std::string> before, ids_before(value));
  return std::ranges::count(before, id) == 0;
}

Result<std::string> TargetColumn::id_after(const std::string& value,
                                           std::vector<std::string> kept) const {
  BRAID_ASSIGN(const std::uint64_t holder, map_.get({{}, value, kLoaded}));
  if (holder == kSeveral) return table::ambiguous_key(columns_, value);
  std::vector<std::string> ids;
  if (holder == kValue || holder == kPrefixedValue)
    ids.push_back(holder == kValue ? value : kind_.prefix + value);
  if (holder == kOther) {
    BRAID_ASSIGN(const auto other, map_.get_text({{}, value, kOtherId}));
    ids.push_back(other.value_or(""));
  }
  for (std::string& id : kept) {
    BRAID_ASSIGN(const bool is_restated, map_.contains({{}, id, kRestated}));
    if (!is_restated && std::ranges::count(ids, id) == 0) ids.push_back(std::move(id));
  }
  return ids.empty() ? std::string() : first_holder(kind_, columns_, value, std::move(ids));
}

Result<std::string> first_holder(const NodeKind& kind, const schema::KeyColumns& columns,
                                 const std::string& key, std::vector<std::string> ids) {
  if (ids.size() == 1) return std::move(ids.front());
  for (std::string& id : table::ids_of_key(kind, key)) {
    if (columns.key == kind.key && std::ranges::count(ids, id) > 0) return std::move(id);
  }
  return table::ambiguous_key(columns, key);
}

}  // namespace braid::write
