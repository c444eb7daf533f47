// SPDX-License-Identifier: Apache-2.0
// A property that is searched, and its values in one fragment.
// Layer: search. Threads: values.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "storage/schema/search_annotations.h"
#include "storage/table/numbered_rows.h"

namespace braid::search {

using schema::Metric;
using table::MayGoOn;
using table::RowNumber;

enum class Kind : std::uint8_t { text, vector };
std::string_view name_of(Kind kind);

struct Field {
  Kind kind = Kind::text;
  /// Its position in the type.
  std::size_t property = 0;
  /// Whether the schema asks for index files.
  bool is_indexed = false;
  std::string_view language = {};
  Metric metric = Metric::l2;
  std::size_t dimensions = 0;
  /// Changes whenever the same fragment needs a different index.
  std::uint64_t identity = 0;
  /// The named index that it belongs to, if any. Zero dimensions then stand for the most common
  /// length in each fragment.
  std::shared_ptr<const schema::NamedDeclaration> index = nullptr;
  /// In a schemaless table: which of that index's properties it is.
  const std::string* member = nullptr;
};

/// `type_error` if the property has another type, or a wrong annotation.
Result<Field> field_of(Kind kind, const schema::RecordType& type, std::size_t property);
/// One of the properties of a full-text or vector index. Nothing if the table lacks it.
std::optional<Field> field_of(const std::shared_ptr<const schema::NamedDeclaration>& index,
                              const schema::RecordType& type, std::size_t number);
std::vector<Field> indexed_fields(Kind kind, const schema::RecordType& type);

/// A row with its score or distance.
struct Hit {
  RowNumber row = 0;
  float value = 0;
};

using Blocks = std::span<const table::RowBlock>;
/// The batches of one fragment.
Blocks blocks_of(const table::FragmentRows& rows, std::size_t fragment);
/// Verifies the column's checksum. Returns nullptr if the fragment predates the property.
Result<const columnar::arrow::Array*> column_of(const table::RowBlock& block, const Field& field);
/// Returns nullptr for a null vector.
const float* vector_at(const columnar::arrow::Array* column, std::size_t row, const Field& field);

}  // namespace braid::search
