// SPDX-License-Identifier: Apache-2.0
// A clone and its origin draw their own ids for types and properties. A write that changes the
// schema therefore says what each of them continues, and the receiver draws ids for the rest.
// Layer: clone. Threads: pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "storage/schema/catalog.h"
#include "storage/schema/evolution.h"

namespace braid::clones {

/// A table whose stored rows stay valid under a later schema.
struct Continued {
  /// The position in types_of() of the earlier schema. It is absent for a new table.
  std::optional<std::size_t> type = {};
  schema::Pairing properties = {};
};

enum class Match : std::uint8_t {
  kById,    ///< both schemas are of one graph
  kByName,  ///< all rows are sent, so any choice is correct
};

/// Returns one entry for each of types_of(after). A table is new if it could not read its stored
/// values, or if its key would give other ids.
std::vector<Continued> continuation_of(const schema::Schema& before, const schema::Schema& after,
                                       Match match);

/// Returns `sent` under the ids of `own`, whose types have the positions that `continued` names.
/// New ids begin at `next_id`, and keep their order. The result is `own` if nothing changes.
Result<std::shared_ptr<const schema::Catalog>> continued_catalog(
    const std::shared_ptr<const schema::Catalog>& own, const schema::Catalog& sent,
    const std::vector<Continued>& continued, std::uint64_t next_id);

/// Returns the id of each type, followed by those of its properties.
std::vector<std::uint64_t> schema_ids(const schema::Schema& schema);

}  // namespace braid::clones
