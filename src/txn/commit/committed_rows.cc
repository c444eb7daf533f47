// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/committed_rows.h"

#include "storage/state/registry.h"

namespace braid::commit {

Result<table::ChangeSet> inline_rows_of(const log::Record& record, const schema::Schema& schema) {
  BRAID_ASSIGN(const std::string* body,
               section_of(record, state::number_of(state::SectionTag::changes)));
  return table::decode_change_set(*body, schema);
}

Result<std::shared_ptr<const table::Fragment>> open_pinned(
    const table::Pin& pin, const std::shared_ptr<const schema::Schema>& schema,
    const table::FragmentSource& fragments) {
  const schema::RecordType* const type = table::type_of(*schema, pin.table);
  if (type == nullptr) return Error(ErrorCode::corrupt, "a pin of an unknown type");
  return fragments.fragment(pin, {schema, type}, schema->edge_type(pin.table) != nullptr);
}

}  // namespace braid::commit
