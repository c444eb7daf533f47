// SPDX-License-Identifier: Apache-2.0
#include "storage/table/schema_version.h"

#include <utility>
#include <vector>

#include "base/value/convert.h"

namespace braid::table {

const SchemaVersion& SchemaVersion::as_of(Position at) const {
  const SchemaVersion* version = this;
  while (version->position > at && version->previous != nullptr) version = version->previous.get();
  return *version;
}

RowImage convert_row(RowImage row, const schema::RecordType& from, const schema::RecordType& to) {
  if (from.layout() == to.layout()) return row;
  std::vector<Value> values(to.properties.size());
  for (std::size_t i = 0; i < values.size(); ++i) {  // T19
    const schema::Property& property = to.properties[i];
    if (const auto index = from.property_index(property.id)) {
      values[i] = columnar::convert_exactly(std::move(row.values[*index]), property.type.kind);
    }
  }
  row.values = std::move(values);
  return row;
}

}  // namespace braid::table
