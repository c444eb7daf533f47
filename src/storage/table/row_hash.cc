// SPDX-License-Identifier: Apache-2.0
#include "storage/table/row_hash.h"

#include <algorithm>

#include "base/util/assert.h"
#include "base/value/document.h"
#include "base/value/large_value.h"
#include "base/value/value_codec.h"
#include "storage/schema/schemaless.h"
#include "storage/table/conflict_terms.h"
#include "storage/table/row_view.h"

namespace braid::table {
std::uint64_t content_hash_salt(const GraphId& graph) {
  const base::Digest digest = base::sha256({"braid content hash 1\n", graph.to_string()});
  base::ByteReader reader(base::as_view(digest));
  return reader.u64();
}

bool hashes_digests(const schema::RecordType& type) {
  return type.is_schemaless && type.properties[schema::kPropertiesProperty].id <
                                   type.properties[schema::kLabelsProperty].id;
}

void RowHash::begin(const schema::RecordType& type) {
  if (type_ == &type) return;
  add_open_to(sums_);
  open_ = {};
  type_ = &type;
}

void RowHash::add_open_to(columnar::ContentHash& sums) const {
  if (type_ == nullptr) return;
  sums.add({type_->id, {}}, open_[0]);
  for (std::size_t i = 0; i < type_->properties.size() && i + 1 < kSumsMax; ++i) {
    sums.add({type_->id, type_->properties[i].id}, open_[i + 1]);
  }
}

void RowHash::add(RowHash&& other) {
  other.add_open_to(other.sums_);
  other.open_ = {};
  sums_ += std::move(other.sums_);
  labels_.merge(other.labels_);
  other.recent_labels_ = {};
}

void RowHash::note_label(TableId table, std::string_view name) {
  for (const auto& [known_table, known] : recent_labels_) {
    if (known_table == table && known == name) return;
  }
  std::swap(recent_labels_[0], recent_labels_[1]);
  recent_labels_[0] = {table, std::string(name)};
  labels_.insert(label_term(table, name));
}

void RowHash::note_labels(TableId table, const Value& labels) {
  if (const auto* const name = labels.as<std::string>()) {
    note_label(table, *name);
  } else if (const auto* const list = labels.as<Value::List>()) {
    for (const Value& label : *list) note_labels(table, label);
  }
}

void RowHash::begin_row(const schema::RecordType& type, bool is_edge, std::string_view id,
                        std::string_view src, std::string_view dst) {
  if (is_edge) {
    identity_.set_edge(id, src, dst);
  } else {
    identity_.set_node(id);
  }
  begin(type);
  if (!type.properties.empty()) cells_.begin_row({salt_, type.id}, identity_);
}

void RowHash::add_cell(std::size_t property, const base::Hash128& change) {
  if (property + 1 < kSumsMax) {
    open_[property + 1] += change;
  } else {
    sums_.add({type_->id, type_->properties[property].id}, change);
  }
}

base::Hash128 RowHash::hash_cell(std::size_t property, const Value& value) {
  const schema::Property& declared = type_->properties[property];
  BRAID_ASSERT(!columnar::is_reference(value));
  if (const auto* const object = value.as<Value::Object>();
      object != nullptr && hashes_digests(*type_) &&
      std::ranges::any_of(object->values, columnar::may_be_large)) {
    const std::string stored = columnar::encode_stored_document(value);
    std::string scratch;
    return cells_.hash_text(declared.id, columnar::encoding_with_digests(stored, scratch));
  }
  if (declared.type.kind != columnar::ScalarKind::json || value.is_null())
    return cells_.hash(declared.id, value);
  return cells_.hash_text(declared.id, columnar::encode_document(value, document_));
}

void RowHash::note_edit(const schema::RecordType& type, bool is_edge, const RowImage& row,
                        std::size_t property, bool is_after) {
  if (!is_after) begin_row(type, is_edge, row.id, row.src, row.dst);
  if (type.is_schemaless && (!is_after || property == schema::kLabelsProperty))
    note_labels(type.id, row.values[schema::kLabelsProperty]);
  base::Hash128 change;
  const base::Hash128 cell = hash_cell(property, row.values[property]);
  add_cell(property, is_after ? change += cell : change -= cell);
}

void RowHash::insert(const schema::RecordType& type, bool is_edge, const RowView& row) {
  begin_row(type, is_edge, row.id, row.src, row.dst);
  open_[0] += columnar::row_hash({salt_, type.id}, identity_);
  if (type.is_schemaless) {
    const CellView& cell = row.cells[schema::kLabelsProperty];
    if (cell.kind == CellView::Kind::kText) note_label(type.id, cell.bytes);
    if (cell.kind == CellView::Kind::kValue) note_labels(type.id, cell.value);
  }
  for (std::size_t i = 0; i < row.cells.size(); ++i) {
    const CellView& cell = row.cells[i];
    if (cell.is_null) continue;
    const PropertyId property = type.properties[i].id;
    switch (cell.kind) {
      case CellView::Kind::kText: add_cell(i, cells_.hash_text(property, cell.bytes)); break;
      case CellView::Kind::kDocument: {
        std::string scratch;
        const bool has_digests =
            cell.bytes.size() > columnar::kLargeValueBytes && hashes_digests(type);
        add_cell(i, cells_.hash_text(
                        property, has_digests ? columnar::encoding_with_digests(cell.bytes, scratch)
                                              : columnar::plain_encoding(cell.bytes, scratch)));
        break;
      }
      case CellView::Kind::kInt32:
      case CellView::Kind::kInt64: add_cell(i, cells_.hash_integer(property, cell.integer)); break;
      case CellView::Kind::kValue: add_cell(i, hash_cell(i, cell.value));
    }
  }
}

void RowHash::replace(const schema::RecordType& type, bool is_edge, const RowImage* before,
                      const RowImage* after) {
  BRAID_ASSERT(before != nullptr || after != nullptr);
  if (before != nullptr && after != nullptr &&
      (before->src != after->src || before->dst != after->dst)) {
    // The endpoints are part of the identity that every cell is hashed with.
    replace(type, is_edge, before, nullptr);
    return replace(type, is_edge, nullptr, after);
  }
  for (const RowImage* const version : {before, after}) {
    if (type.is_schemaless && version != nullptr)
      note_labels(type.id, version->values[schema::kLabelsProperty]);
  }
  const columnar::HashScope scope{salt_, type.id};
  const RowImage& row = before != nullptr ? *before : *after;
  begin_row(type, is_edge, row.id, row.src, row.dst);
  if (before == nullptr) open_[0] += columnar::row_hash(scope, identity_);
  if (after == nullptr) open_[0] -= columnar::row_hash(scope, identity_);
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    const Value* old_value = before != nullptr ? &before->values[i] : nullptr;
    const Value* new_value = after != nullptr ? &after->values[i] : nullptr;
    const bool same = old_value != nullptr && new_value != nullptr &&
                      columnar::same_value(*old_value, *new_value);
    if (same) continue;
    base::Hash128 change;
    if (new_value != nullptr) change += hash_cell(i, *new_value);
    if (old_value != nullptr) change -= hash_cell(i, *old_value);
    add_cell(i, change);
  }
}

void RowHash::drop(const schema::RecordType& type, bool is_edge, const RowImage& row,
                   const schema::RecordType* after) {
  if (after == nullptr) return replace(type, is_edge, &row, nullptr);
  RowImage kept = row;
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    if (after->property(type.properties[i].id) == nullptr) kept.values[i] = Value();
  }
  replace(type, is_edge, &row, &kept);
}

bool drops_values(const schema::RecordType& before, const schema::RecordType* after) {
  return after == nullptr ||
         std::ranges::any_of(before.properties, [&](const schema::Property& property) {
           return after->property(property.id) == nullptr;
         });
}

std::vector<HashPart> RowHash::parts() const {
  columnar::ContentHash sums = sums_;
  add_open_to(sums);
  std::vector<HashPart> out;
  out.reserve(sums.parts().size());
  for (const auto& [part, sum] : sums.parts()) out.push_back({part.table, part.property, sum});
  return out;
}

}  // namespace braid::table
