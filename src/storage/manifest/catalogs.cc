// SPDX-License-Identifier: Apache-2.0
#include "storage/manifest/catalogs.h"

#include <algorithm>
#include <utility>

#include "base/util/assert.h"
#include "storage/schema/evolution.h"
#include "storage/table/change_set.h"

namespace braid::manifest {

Catalogs::Catalogs(schema::Catalog first) : next_id_(first.next_id()) {
  auto catalog = std::make_shared<const schema::Catalog>(std::move(first));
  versions_.emplace_back(kFirstCatalog, std::make_shared<const table::SchemaVersion>(
                                            kFirstCatalog, std::move(catalog), nullptr));
}

void Catalogs::add(Position position, std::shared_ptr<const schema::Catalog> catalog,
                   Position previous) {
  BRAID_ASSERT(position > newest());
  next_id_ = std::max(next_id_, catalog->next_id());
  const auto version =
      std::make_shared<const table::SchemaVersion>(position, std::move(catalog), at(previous));
  versions_.emplace_back(position, version);
  if (version->keeps_types()) return;
  Names renamed;
  for (const schema::TypeRef type : schema::types_of(version->catalog->schema())) {
    const schema::RecordType* const was = table::type_of(schema_at(previous), type->id);
    if (was == nullptr) continue;
    if (was->name != type->name) renamed[was->id.value] = was->name;
    for (const schema::Property& property : type->properties) {
      const schema::Property* const earlier = was->property(property.id);
      if (earlier != nullptr && earlier->name != property.name)
        renamed[property.id.value] = earlier->name;
    }
  }
  if (!renamed.empty()) {
    Names all = first_names_ == nullptr ? Names() : *first_names_;
    all.merge(renamed);
    first_names_ = std::make_shared<const Names>(std::move(all));
  }
}

const Catalogs::Entry& Catalogs::entry_from(Position position) const {
  if (position >= newest()) return versions_.back();
  return versions_[versions_.partition_point(
      [position](const Entry& each) { return each.first < position; })];
}

bool Catalogs::has(Position position) const { return entry_from(position).first == position; }

const std::shared_ptr<const table::SchemaVersion>& Catalogs::at(Position position) const {
  const Entry& found = entry_from(position);
  BRAID_ASSERT(found.first == position);
  return found.second;
}

}  // namespace braid::manifest
