// SPDX-License-Identifier: Apache-2.0
// Turns merged definitions into a catalog that can follow ours.
//
// A type or property keeps our id if its stored values remain readable. Otherwise it takes their
// id, unless our history has used that one, and then a new one (T19). Whatever does not keep our id
// has no stored values on our branch, so the merge writes all of them.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "storage/table/schema_version.h"
#include "txn/merge/interface_merge.h"
#include "txn/merge/type_definition.h"

namespace braid::merge {

struct IdSupply {
  /// The first unused id.
  std::uint64_t next_id = 0;
  /// The schemas before ours, whose ids the result may not use again. May be null.
  const table::SchemaVersion* earlier = nullptr;
};

/// Returns our own catalog if nothing changes. `schema_conflict` if the definitions do not form a
/// valid schema.
Result<std::shared_ptr<const schema::Catalog>> merged_catalog(
    std::vector<TypeSlot> types, const Interfaces& interfaces, schema::NamedList named,
    const Sides<std::shared_ptr<const schema::Catalog>>& catalogs, const IdSupply& supply);

/// The type of `schema` that a merged slot became.
schema::TypeRef type_for(const schema::Schema& schema, const std::vector<TypeSlot>& slots,
                         const TypeSlot& slot);

}  // namespace braid::merge
