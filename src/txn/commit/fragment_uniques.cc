// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/fragment_uniques.h"

#include <algorithm>
#include <string>

#include "storage/schema/schemaless.h"
#include "storage/state/keys.h"
#include "storage/table/effects.h"
#include "storage/table/row_view.h"

namespace braid::commit {
namespace {

std::uint32_t hash_of_unique_prefix(std::string_view version_prefix) {
  return static_cast<std::uint32_t>(base::xxh3_128(version_prefix).low);
}

}  // namespace

FragmentUniques::FragmentUniques(std::shared_ptr<const table::Fragment> fragment,
                                 const schema::RecordType& type, BranchIncarnation branch)
    : fragment_(std::move(fragment)), type_(type), branch_(branch) {
  for (const auto& members : type.uniques) {
    for (const schema::Member& member : members) {
      if (member.is_endpoint()) {
        has_endpoints_ = true;
      } else if (std::ranges::count(properties_, member.property) == 0) {
        properties_.push_back(member.property);
      }
    }
  }
}

Status FragmentUniques::visit_row(std::uint32_t ordinal, table::RowImage& row,
                                  const Visitor& visit) const {
  BRAID_ASSIGN(const table::FragmentPlace place, fragment_->place_of(ordinal));
  BRAID_ASSIGN(const bool is_removed, fragment_->is_removed(place));
  BRAID_ASSIGN(const auto stamp, fragment_->stamp(place));
  // A flushed fragment also has rows from before the fork, whose entries belong to the parent.
  if (is_removed || (stamp && stamp->value <= branch_.value)) return Unit{};
  row.values.resize(type_.properties.size());
  for (const std::size_t property : properties_) {
    BRAID_ASSIGN(row.values[property], fragment_->value(place, property));
    if (type_.is_schemaless && property == schema::kLabelsProperty &&
        !table::has_unique_label(type_, row.values[property]))
      return Unit{};
  }
  if (has_endpoints_) {
    std::string scratch;
    BRAID_ASSIGN(row.src, fragment_->text(place, table::IdColumn::src, scratch));
    BRAID_ASSIGN(row.dst, fragment_->text(place, table::IdColumn::dst, scratch));
  }
  for (const std::uint32_t i : table::uniques_for(type_, row)) {
    const auto tuple = table::unique_tuple(type_, type_.uniques[i], row);
    if (!tuple) continue;
    BRAID_ASSIGN(std::string id, fragment_->id_at(place));
    BRAID_TRY(
        visit({state::unique_version_prefix(type_.id, branch_, i, *tuple), std::move(id), stamp}));
  }
  return Unit{};
}

Status FragmentUniques::scan(const Visitor& visit) {
  table::RowImage row;
  for (std::uint32_t ordinal = 0; ordinal < fragment_->rows(); ++ordinal)
    BRAID_TRY(visit_row(ordinal, row, visit));
  return Unit{};
}

Result<std::vector<FragmentUniques::Slot>> FragmentUniques::build_index() const {
  std::vector<Slot> slots;
  table::RowImage row;
  std::uint32_t ordinal = 0;
  const Visitor add = [&](const Entry& entry) -> Status {
    slots.emplace_back(hash_of_unique_prefix(entry.version_prefix), ordinal);
    return Unit{};
  };
  for (; ordinal < fragment_->rows(); ++ordinal) BRAID_TRY(visit_row(ordinal, row, add));
  slots.shrink_to_fit();
  std::ranges::sort(slots);
  return slots;
}

Result<std::optional<FragmentUniques::Entry>> FragmentUniques::find(
    std::string_view version_prefix) {
  std::optional<Entry> found;
  if (state::table_of_versioned_key(version_prefix) != std::pair(type_.id, branch_)) return found;
  const env::Lock lock(mutex_);
  if (!index_) {
    BRAID_ASSIGN(index_, build_index());
  }
  const std::uint32_t hash = hash_of_unique_prefix(version_prefix);
  table::RowImage row;
  for (auto slot = std::ranges::lower_bound(*index_, Slot(hash, 0));
       slot != index_->end() && slot->first == hash; ++slot) {
    BRAID_TRY(visit_row(slot->second, row, [&](Entry entry) -> Status {
      if (entry.version_prefix == version_prefix) found = std::move(entry);
      return Unit{};
    }));
  }
  return found;
}

std::uint64_t FragmentUniques::memory_bytes() const {
  // More than the index takes: each lookup visits every fragment, so followers must not keep many.
  constexpr std::uint64_t kRowBytes = 64;
  return kRowBytes * fragment_->rows();
}

}  // namespace braid::commit
