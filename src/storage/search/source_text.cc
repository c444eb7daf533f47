// SPDX-License-Identifier: Apache-2.0
#include "storage/search/source_text.h"

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/value/document.h"
#include "base/value/float_list.h"
#include "storage/search/field_values.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/schemaless_row.h"

namespace braid::search {
namespace {

std::string_view text_in(const table::RowImage& row, const Field& text) {
  const Value* const value = field_value(row, text);
  const std::string* const found = value == nullptr ? nullptr : table::embeddable_text(*value);
  return found == nullptr ? std::string_view() : *found;
}

Result<std::string_view> text_in(const table::RowBlock& block, const BlockValues& values,
                                 std::size_t row, const Field& text) {
  Texts texts;
  BRAID_TRY(values.read_texts(row, texts));
  if (texts.size() != 1) return std::string_view();
  if (!text.member) return texts.front();
  BRAID_ASSIGN(const auto member, block.source->member({block.batch, row}, *text.member));
  return member.kind == columnar::DocumentView::Kind::kString ? texts.front() : std::string_view();
}

}  // namespace

Field source_field(const schema::NodeType& type, const schema::Embed& embed) {
  Field field{.property = embed.source};
  base::ByteWriter identity;
  identity.u64(type.properties[embed.source].id.value);
  if (type.is_schemaless) {
    field.member = embed.text_field;
    field.labels = embed.index->labels;
    identity.bytes(embed.text_field);
    for (const std::string& label : field.labels) identity.bytes(label);
  }
  field.identity = base::xxh3_128(identity.view()).low;
  return field;
}

Result<std::string_view> source_text(const table::NumberedRows& rows, RowNumber row,
                                     const Field& text) {
  BRAID_ASSIGN(const table::RowImage* const image, rows.whole_delta(row));
  if (image != nullptr) return text_in(*image, text);
  const table::RowBlock& block = rows.base()->block_of(row);
  BRAID_ASSIGN(const BlockValues values, BlockValues::of(block, text));
  return text_in(block, values, row - block.first, text);
}

bool lacks_vector(const table::RowImage& row, const Field& vector, const Field& text) {
  if (text_in(row, text).empty() ||
      (!vector.labels.empty() && !table::has_label_or_type(row, vector.labels)))
    return false;
  const Value* const value = field_value(row, vector);
  if (value == nullptr) return true;
  if (const auto floats = columnar::floats_of(*value)) return floats->size() != vector.dimensions;
  const auto* const list = value->as<Value::List>();
  return list != nullptr ? list->size() != vector.dimensions : !value->is<Value::Vector>();
}

Result<std::vector<std::uint32_t>> rows_lacking_vectors(Blocks blocks, const VectorSegment& present,
                                                        const Field& vector, const Field& text,
                                                        const MayGoOn& may_go_on) {
  std::vector<std::uint32_t> rows;
  auto next = present.rows.begin();
  for (const table::RowBlock& block : blocks) {
    BRAID_TRY(may_go_on());
    BRAID_ASSIGN(const BlockValues vectors, BlockValues::of(block, vector));
    BRAID_ASSIGN(const BlockValues texts, BlockValues::of(block, text));
    for (std::size_t i = 0; i < block.rows; ++i) {
      const auto row = static_cast<std::uint32_t>(block.first - blocks.front().first + i);
      if (next != present.rows.end() && *next == row) {
        ++next;
      } else if (vectors.has_label(i)) {
        BRAID_ASSIGN(const std::string_view found, text_in(block, texts, i, text));
        if (!found.empty()) rows.push_back(row);
      }
    }
  }
  return rows;
}

}  // namespace braid::search
