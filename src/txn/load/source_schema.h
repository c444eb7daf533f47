// SPDX-License-Identifier: Apache-2.0
// The schema of the source branch of refreshes. It is the target's, with the same ids, but without
// constraints and indexes: the inputs alone need not satisfy what people have declared.
// Threads: pure functions.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "storage/schema/catalog.h"

namespace braid::merge {

Result<std::shared_ptr<const schema::Catalog>> source_catalog(
    const std::shared_ptr<const schema::Catalog>& target, std::uint64_t next_id);
Result<std::string> source_schema_text(std::string_view target);

/// Whether rows that were stored under `before` keep their ids and values under `after`.
bool keeps_rows(const schema::Schema& before, const schema::Schema& after);

}  // namespace braid::merge
