// SPDX-License-Identifier: Apache-2.0
#include "storage/table/schema_version.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/value/convert.h"
#include "storage/table/index_definition.h"

namespace braid::table {

SchemaVersion::SchemaVersion(Position at, std::shared_ptr<const schema::Catalog> stored,
                             std::shared_ptr<const SchemaVersion> parent)
    : position(at), catalog(std::move(stored)), previous(std::move(parent)) {
  if (previous == nullptr) return;
  const SchemaVersion& far = *previous->jump_;
  const bool are_equal = previous->depth_ - far.depth_ == far.depth_ - far.jump_->depth_;
  jump_ = are_equal ? far.jump_ : previous.get();
  depth_ = previous->depth_ + 1;
  unindexed_ = previous->unindexed_;
  const auto note_new_indexes = [&](const schema::RecordType& type) {
    const schema::RecordType* const was = type_of(previous->catalog->schema(), type.id);
    if (was == nullptr || was == &type) return;
    std::vector<IndexDefinition> earlier = indexes_of(*was);
    std::erase_if(earlier, [](const IndexDefinition& index) { return !index.is_in_state(); });
    for (const IndexDefinition& index : indexes_of(type)) {
      if (index.is_in_state() && std::ranges::count(earlier, index.id, &IndexDefinition::id) == 0)
        unindexed_.put(index.id, Position{position.value - 1});
    }
  };
  std::ranges::for_each(catalog->schema().node_types(), note_new_indexes);
  std::ranges::for_each(catalog->schema().edge_types(), note_new_indexes);
}

// Without recursion, because a chain can have any length.
SchemaVersion::~SchemaVersion() {
  while (previous.use_count() == 1) previous = std::shared_ptr(previous->previous);
}

bool SchemaVersion::only_adds() const {
  if (!keeps_types()) return false;
  const schema::NamedList& was = previous->catalog->schema().document().named;
  const schema::NamedList& is = catalog->schema().document().named;
  return is.size() == was.size() + 1 && (was.empty() || &is[was.size() - 1] == &was.back());
}

Position SchemaVersion::unindexed_up_to(std::uint64_t index) const {
  const Position* const found = unindexed_.find(index);
  return found == nullptr ? Position{} : *found;
}

const SchemaVersion& SchemaVersion::as_of(Position at) const {
  const SchemaVersion* version = this;
  while (version->position > at && version->previous != nullptr)
    version = version->jump_->position > at ? version->jump_ : version->previous.get();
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
