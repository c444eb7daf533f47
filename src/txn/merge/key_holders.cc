// SPDX-License-Identifier: Apache-2.0
#include "txn/merge/key_holders.h"

#include <algorithm>
#include <functional>

#include "base/env/cap.h"
#include "storage/index/secondary.h"

namespace braid::merge {
namespace {

bool has_index_on(const schema::RecordType& type, const std::vector<std::string>& properties) {
  return std::ranges::any_of(index::indexed_tuples(type), [&](const auto& columns) {
    const auto name = [&](std::size_t column) { return type.properties[column].name; };
    return std::ranges::mismatch(properties, columns, {}, {}, name).in1 == properties.end();
  });
}

/// The index of a schemaless table has one property, so this takes the rarest value.
Result<index::Lookup> lookup_of_key(const history::Store& store, const table::Image& image,
                                    schema::TypeRef type, const table::DeclaredKey& key,
                                    const std::vector<Value>& values) {
  index::Lookup best{.table = type->id, .properties = key.properties, .equal = values};
  best.may_add_index = !type->is_schemaless;
  std::uint64_t least = UINT64_MAX;
  for (std::size_t i = 0; type->is_schemaless && i < values.size(); ++i) {
    const index::Lookup one{.table = type->id,
                            .properties = {key.properties[i]},
                            .equal = {values[i]},
                            .label = key.label};
    BRAID_ASSIGN(const std::uint64_t rows,
                 values.size() == 1 ? Result<std::uint64_t>(std::uint64_t{0})
                                    : index::estimate(image, one, store.fragments.indexes()));
    if (rows < least) best = one;
    least = std::min(least, rows);
  }
  return best;
}

}  // namespace

Result<const KeyHolders::Unindexed*> KeyHolders::scanned(schema::TypeRef type,
                                                         const table::DeclaredKey& key) {
  constexpr env::Cap kLookupsBeforeScan{16, 2, env::Beyond::kSpills};
  constexpr std::uint64_t kEntryBytes = 96;
  if (type->is_schemaless || has_index_on(*type.record, key.properties))
    return static_cast<const Unindexed*>(nullptr);
  Unindexed& known = unindexed_[{type->id, key.properties}];
  if (++known.lookups < kLookupsBeforeScan()) return static_cast<const Unindexed*>(nullptr);
  if (known.lookups > kLookupsBeforeScan()) return &known;
  BRAID_TRY(image_.scan(type->id, [&](const table::StoredRow& stored) -> Status {
    const auto values = table::key_values(*type.record, key, stored.row);
    if (!values) return store_.step_row();
    known.ids.emplace(std::hash<std::string>()(table::key_bytes(*values)), stored.row.id);
    return memory_.grow(kEntryBytes + stored.row.id.size());
  }));
  return &known;
}

Result<std::vector<table::RowImage>> KeyHolders::find(schema::TypeRef type,
                                                      const table::DeclaredKey& key,
                                                      const std::vector<Value>& values,
                                                      std::size_t count_max) {
  std::vector<table::RowImage> found;
  const auto is_missing = [&](const std::string& name) { return type->property(name) == nullptr; };
  if (!type->is_schemaless && std::ranges::any_of(key.properties, is_missing)) return found;
  const std::string wanted = table::key_bytes(values);
  const auto add = [&](const std::string& id) -> Status {
    BRAID_TRY(store_.step_row());
    BRAID_ASSIGN(auto stored, image_.row(type->id, id));
    const auto own = stored ? table::key_values(*type.record, key, stored->row) : std::nullopt;
    if (stored && own && table::key_bytes(*own) == wanted) found.push_back(std::move(stored->row));
    return Unit{};
  };
  BRAID_ASSIGN(const Unindexed* const all, scanned(type, key));
  if (all != nullptr) {
    for (auto [at, end] = all->ids.equal_range(std::hash<std::string>()(wanted));
         at != end && found.size() < count_max; ++at)
      BRAID_TRY(add(at->second));
    return found;
  }
  BRAID_ASSIGN(const index::Lookup lookup,
               lookup_of_key(store_, image_.whole(), type, key, values));
  BRAID_ASSIGN(const auto cursor, index::open(image_.whole(), lookup, store_.fragments.indexes()));
  while (found.size() < count_max) {
    BRAID_ASSIGN(const auto match, cursor->next());
    if (!match) break;
    BRAID_TRY(add(match->id));
  }
  return found;
}

}  // namespace braid::merge
