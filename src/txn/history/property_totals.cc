// SPDX-License-Identifier: Apache-2.0
#include "txn/history/property_totals.h"

#include "base/value/document.h"
#include "storage/schema/schemaless.h"

namespace braid::history {

Status PropertyTotals::Members::read(const RowColumns& row) {
  std::string_view bytes;
  if (const table::FragmentPointer* const at = row.in_fragment()) {
    BRAID_ASSIGN(bytes, at->fragment->bytes_at(at->place, schema::kPropertiesProperty, scratch,
                                               table::Reading::kReferences));
  } else {
    BRAID_ASSIGN(const Value document,
                 row.value(schema::kPropertiesProperty, table::Reading::kReferences));
    scratch = columnar::encode_stored_document(document);
    bytes = scratch;
  }
  all.clear();
  return columnar::for_each_member(bytes, [this](std::string_view name, std::string_view value) {
    all.emplace_back(name, value);
  });
}

Status PropertyTotals::count(const Key& key, bool had_value, bool has_value) {
  auto found = totals_.find(key);
  if (found == totals_.end()) {
    const auto [is_edge, type, property] = key;
    BRAID_TRY(memory_.grow(2 * (sizeof(review::PropertyChange) + type.size() + property.size())));
    const review::PropertyChange first{std::string(type), is_edge, std::string(property)};
    found = totals_.try_emplace({is_edge, first.type, first.property}, first).first;
  }
  review::PropertyChange& total = found->second;
  ++(!had_value ? total.added : has_value ? total.changed : total.cleared);
  return Unit{};
}

Status PropertyTotals::add(const std::string& type, RowPairs& pairs, const RowColumns& was,
                           const RowColumns& is) {
  const schema::TypeRef declared = pairs.types().after;
  if (!declared->is_schemaless) {
    for (std::size_t i = 0; i < declared->properties.size(); ++i) {
      BRAID_ASSIGN(const bool differs, pairs.differ_in(i, was, is));
      if (!differs) continue;
      const std::optional<std::size_t> earlier = pairs.types().properties[i];
      BRAID_ASSIGN(const bool was_null, earlier ? was.is_null(*earlier) : Result<bool>(true));
      BRAID_ASSIGN(const bool is_null, is.is_null(i));
      BRAID_TRY(count({declared.is_edge, type, declared->properties[i].name}, !was_null, !is_null));
    }
    return Unit{};
  }
  BRAID_TRY(earlier_.read(was));
  BRAID_TRY(later_.read(is));
  auto old = earlier_.all.begin();
  for (const auto& [name, value] : later_.all) {
    for (; old != earlier_.all.end() && old->first < name; ++old)
      BRAID_TRY(count({declared.is_edge, type, old->first}, true, false));
    const bool had_value = old != earlier_.all.end() && old->first == name;
    if (!had_value || !columnar::same_document(old->second, value))
      BRAID_TRY(count({declared.is_edge, type, name}, had_value, true));
    if (had_value) ++old;
  }
  for (; old != earlier_.all.end(); ++old)
    BRAID_TRY(count({declared.is_edge, type, old->first}, true, false));
  return Unit{};
}

std::vector<review::PropertyChange> PropertyTotals::take() && {
  std::vector<review::PropertyChange> all;
  for (auto& [key, total] : totals_) all.push_back(std::move(total));
  return all;
}

}  // namespace braid::history
