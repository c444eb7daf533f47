// SPDX-License-Identifier: Apache-2.0
#include "storage/table/value_usage.h"

#include <algorithm>

#include "storage/table/large_values.h"
#include "storage/table/value_file.h"

namespace braid::table {

Status ValueUsage::add(const Fragment& fragment, const schema::RecordType& type,
                       std::span<const std::uint32_t> dropped) {
  // A fragment refers to no value twice, so the counts of its footer tell if it uses whole files.
  bool uses_all = dropped.empty() && !fragment.has_dropped_columns();
  for (const UsedValueFile& file : fragment.value_files()) {
    used_[file.name].resize(file.name.count);
    uses_all = uses_all && file.uses == file.name.count;
  }
  if (uses_all || fragment.value_files().empty()) {
    for (const UsedValueFile& file : fragment.value_files())
      used_[file.name].assign(file.name.count, true);
    return Unit{};
  }
  const auto note = [this](const LargeCell& /*cell*/, const Value& value) -> Status {
    const ValuePlace place = columnar::is_reference(value) ? place_of(value) : ValuePlace();
    if (place.ordinal < place.file.count) used_[place.file][place.ordinal] = true;
    return Unit{};
  };
  for (std::uint32_t ordinal = 0; ordinal < fragment.rows(); ++ordinal) {
    if (std::ranges::binary_search(dropped, ordinal)) continue;
    BRAID_ASSIGN(const FragmentPlace place, fragment.place_of(ordinal));
    RowImage row{{}, {}, {}, std::vector<Value>(type.properties.size())};
    for (std::size_t i = 0; i < row.values.size(); ++i) {
      if (!fragment.has_references(place.batch, i) || fragment.chunks_of(place, i) != nullptr)
        continue;
      BRAID_ASSIGN(row.values[i], fragment.value(place, i, Reading::kReferences));
    }
    BRAID_TRY(for_each_large(type, row, note));
  }
  return Unit{};
}

std::set<ValueFileName> ValueUsage::partly_used(std::size_t count_max) const {
  std::multimap<std::uint64_t, ValueFileName> by_used_bytes;
  for (const auto& [name, used] : used_) {
    const auto count = static_cast<std::uint64_t>(std::ranges::count(used, true));
    if (count < used.size()) by_used_bytes.emplace(name.size_bytes * count / used.size(), name);
  }
  std::set<ValueFileName> files;
  for (const auto& [bytes, name] : by_used_bytes) {
    if (files.size() < count_max) files.insert(name);
  }
  return files;
}

bool names_any(const Fragment& fragment, const std::set<ValueFileName>& files) {
  return std::ranges::any_of(fragment.value_files(),
                             [&](const UsedValueFile& file) { return files.contains(file.name); });
}

}  // namespace braid::table
