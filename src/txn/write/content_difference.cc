// SPDX-License-Identifier: Apache-2.0
#include "txn/write/content_difference.h"

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/value/value_codec.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/named_constraints.h"
#include "txn/write/operation_rows.h"

namespace braid::write {
namespace {

// The rows that one table is to have.
class WantedRows {
 public:
  WantedRows(const schema::RecordType& type, bool is_edge) : type_(type), is_edge_(is_edge) {
    for (const schema::Property& property : type.properties) value_types_.push_back(&property.type);
  }

  bool has(std::string_view id) const { return by_id_.contains(id); }

  Status add(table::RowWrite write) {
    if (type_.is_schemaless) BRAID_TRY(merge_schemaless(write, nullptr));
    Row wanted{{}, write.ordinal};
    BRAID_TRY(table::make_row(write, wanted.row));
    const bool has_identity = write.id || type_.is_keyed();
    std::string key = has_identity ? wanted.row.id : content_of(wanted.row);
    if (has_identity && has(key)) {
      return Error(ErrorCode::key_conflict,
                   fmt::format("{} \"{}\" occurs twice in the content", type_.name, key))
          .with("type", type_.name)
          .with("id", key);
    }
    (has_identity ? by_id_ : by_content_).emplace(std::move(key), std::move(wanted));
    return Unit{};
  }

  Status write_difference(const table::Image& image, table::MutationBuilder& builder) {
    std::vector<std::string> unwanted;
    const schema::NodeType* const embedding = builder.embedding_type(type_.id);
    BRAID_TRY(image.scan(type_.id, [&](const table::StoredRow& stored) -> Status {
      if (const auto same_id = by_id_.find(stored.row.id); same_id != by_id_.end()) {
        Status updated = update(stored.row, same_id->second, builder);
        by_id_.erase(same_id);
        return updated;
      }
      const Rows::node_type same = take_same_content(stored.row, embedding);
      if (same && embedding != nullptr) return update(stored.row, same.mapped(), builder);
      if (!same) unwanted.push_back(stored.row.id);
      return Unit{};
    }));
    BRAID_TRY(builder.remove_all(type_.id, unwanted));
    for (const Rows* const missing : {&by_id_, &by_content_}) {
      for (const auto& [key, wanted] : *missing) BRAID_TRY(builder.insert(write_of(wanted)));
    }
    return Unit{};
  }

 private:
  struct Row {
    table::RowImage row;
    std::size_t ordinal = 0;
  };
  using Rows = std::multimap<std::string, Row, std::less<>>;

  std::string content_of(const table::RowImage& row) const {
    base::ByteWriter writer;
    writer.bytes(row.src);
    writer.bytes(row.dst);
    columnar::encode_row(writer, value_types_, row.values);
    return std::move(writer).take();
  }

  /// A wanted row that omits its computed vectors also matches a stored row that has them.
  Rows::node_type take_same_content(const table::RowImage& stored,
                                    const schema::NodeType* embedding) {
    if (by_content_.empty()) return {};
    Rows::node_type same = by_content_.extract(content_of(stored));
    if (same || embedding == nullptr) return same;
    table::RowImage without_vectors = stored;
    for (const schema::Embed* const embed : table::embeds_of(*embedding, stored))
      table::assign_member(without_vectors.values, embed->vector(), Value());
    return by_content_.extract(content_of(without_vectors));
  }

  table::RowWrite write_of(const Row& wanted) const {
    const table::RowImage& row = wanted.row;
    table::RowWrite write{&type_, is_edge_, row.id, {}, row.src, row.dst, {}, wanted.ordinal};
    for (std::size_t i = 0; i < row.values.size(); ++i)
      write.assigned.emplace_back(i, row.values[i]);
    return write;
  }

  Status update(const table::RowImage& stored, const Row& wanted,
                table::MutationBuilder& builder) const {
    if (stored == wanted.row && builder.embedding_type(type_.id) == nullptr) return Unit{};
    const table::RowWrite write = write_of(wanted);
    if (write.src != stored.src || write.dst != stored.dst) return table::other_ends(write, stored);
    // An insert of a keyed row is an upsert, and lets a later error name the row's position.
    return type_.is_keyed() ? builder.insert(write)
                            : builder.update(type_.id, stored.id, write.assigned);
  }

  const schema::RecordType& type_;
  bool is_edge_;
  std::vector<const columnar::PropertyType*> value_types_;
  Rows by_id_;
  /// Rows without an id or key. Each keeps one stored row with the same endpoints and values.
  Rows by_content_;
};

}  // namespace

Status apply_difference(const GraphContent& content, std::span<const Ulid> fresh_ids,
                        const table::Image& image, table::MutationBuilder& builder) {
  const schema::Schema& schema = image.schema();
  std::map<TableId, WantedRows> wanted;
  for (const schema::RecordType* const type : all_tables(schema)) {
    wanted.try_emplace(type->id, *type, schema.edge_type(type->id) != nullptr);
    builder.read_table(type->id);
  }
  const NodeExists exists = [&](TableId table, std::string_view id) -> Result<bool> {
    return wanted.at(table).has(id);
  };
  const std::size_t nodes = content.nodes.size();
  for (std::size_t i = 0; i < nodes + content.edges.size(); ++i) {
    auto row = i < nodes ? row_of(schema, content.nodes[i])
                         : row_of(schema, content.edges[i - nodes], exists);
    if (!row) return at_row(row.error(), i);
    row->ordinal = i;
    row->fresh_id = fresh_ids[i].to_string();
    WantedRows& rows = wanted.at(row->type->id);
    if (const Status added = rows.add(*std::move(row)); !added) return at_row(added.error(), i);
  }
  for (auto& [table, rows] : wanted) BRAID_TRY(rows.write_difference(image, builder));
  return Unit{};
}

}  // namespace braid::write
