// SPDX-License-Identifier: Apache-2.0
#include "storage/manifest/catalogs.h"

#include <algorithm>
#include <utility>

#include "base/util/assert.h"
#include "storage/schema/evolution.h"
#include "storage/table/change_set.h"

namespace braid::manifest {

Catalogs::Catalogs(schema::Catalog first) : next_id_(first.next_id()) {
  versions_[kFirstCatalog] = std::make_shared<const table::SchemaVersion>(table::SchemaVersion{
      kFirstCatalog, std::make_shared<const schema::Catalog>(std::move(first)), nullptr});
}

void Catalogs::add(Position position, std::shared_ptr<const schema::Catalog> catalog,
                   Position previous) {
  BRAID_ASSERT(position > newest());
  next_id_ = std::max(next_id_, catalog->next_id());
  Names renamed;
  for (const schema::TypeRef type : schema::types_of(catalog->schema())) {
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
  versions_[position] = std::make_shared<const table::SchemaVersion>(
      table::SchemaVersion{position, std::move(catalog), at(previous)});
}

const std::shared_ptr<const table::SchemaVersion>& Catalogs::at(Position position) const {
  const auto found = versions_.find(position);
  BRAID_ASSERT(found != versions_.end());
  return found->second;
}

}  // namespace braid::manifest
