// SPDX-License-Identifier: Apache-2.0
#include "txn/history/last_versions.h"

#include <algorithm>
#include <utility>

#include "base/util/coding.h"
#include "storage/table/row_naming.h"
#include "storage/table/schema_version.h"

namespace braid::history {

std::string LastVersion::encode() const {
  base::ByteWriter writer;
  writer.varint(kept.value);
  writer.varint(changed.size());
  for (const table::CellName cell : changed) writer.u32(cell);
  return std::move(writer).take();
}

std::optional<LastVersion> LastVersion::decode(std::string_view detail) {
  base::ByteReader reader(detail);
  LastVersion last{Position{reader.varint()}};
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left)
    last.changed.push_back(reader.u32());
  if (!reader.finish("mark of a removed row")) return std::nullopt;
  return last;
}

LastVersions::LastVersions(const Store& store, const manifest::Root& root,
                           const table::Floor& floor)
    : store_(store), root_(std::shared_ptr<const manifest::Root>(), &root), table_(floor.table) {
  if (floor.branch != manifest::kMainIncarnation || floor.after == Position{}) return;
  main_ = *root.branch(floor.branch);
  const table::SchemaVersion& present = *root.catalogs->at(main_.catalog);
  const schema::Schema& earlier = present.as_of(floor.after).catalog->schema();
  const table::SchemaVersion& later = present.as_of(floor.position);
  const schema::RecordType* const type = table::type_of(later.catalog->schema(), table_);
  if (type == nullptr || table::type_of(earlier, table_) == nullptr ||
      std::ranges::count(schema::list_changes(earlier, later.catalog->schema()), type->name,
                         &SchemaChange::type) > 0)
    return;
  main_.catalog = later.position;
  kept_.emplace(image_of(store, root_, main_, floor.after));
}

Result<std::string> LastVersions::detail(std::string_view id, Position deletion) const {
  if (!kept_) return std::string();
  BRAID_ASSIGN(const auto kept, kept_->find(table_, id));
  if (!kept) return std::string();
  const table::Image before = image_of(store_, root_, main_, Position{deletion.value - 1});
  BRAID_ASSIGN(const auto last, before.find(table_, id));
  if (!last) return std::string();
  LastVersion version{kept->stamp};
  if (last->stamp != kept->stamp) {
    BRAID_ASSIGN(const table::StoredRow was, kept_->read(table_, *kept));
    BRAID_ASSIGN(const table::StoredRow is, before.read(table_, *last));
    const schema::Schema& schema = before.schema();
    version.changed =
        table::RowNaming({table::type_of(schema, table_), schema.edge_type(table_) != nullptr})
            .differences(&was.row, &is.row);
  }
  return version.encode();
}

}  // namespace braid::history
