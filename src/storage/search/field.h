// SPDX-License-Identifier: Apache-2.0
// A property that is searched, and its values in one fragment.
// Layer: search. Threads: values.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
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
/// Whether a typed property can be searched.
bool is_searchable(Kind kind, const columnar::PropertyType& type);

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
  /// In a schemaless table: the name of the property, and the labels or edge types of which a row
  /// needs one. Without any, all rows count.
  std::optional<std::string> member = std::nullopt;
  std::vector<std::string> labels = {};
  /// Whether the schema leaves the length of its vectors open. A value that is not a list of
  /// `dimensions` finite numbers then counts as null; zero dimensions admit every length.
  bool has_any_length = false;
};

/// `type_error` if the property has another type, or a wrong annotation.
Result<Field> field_of(Kind kind, const schema::RecordType& type, std::size_t property);
/// The property of the rows with a label; an empty label stands for all rows. A typed table ignores
/// the label, and gives nothing if it lacks the property.
Result<std::optional<Field>> field_named(Kind kind, const schema::RecordType& type,
                                         std::string_view label, std::string_view property);
/// The named indexes that hold the property of all those rows.
std::vector<std::shared_ptr<const schema::NamedDeclaration>> covering_indexes(
    Kind kind, const schema::RecordType& type, std::string_view label, std::string_view property);
/// One of the properties of a full-text or vector index. Nothing if the table lacks it.
std::optional<Field> field_of(const std::shared_ptr<const schema::NamedDeclaration>& index,
                              const schema::RecordType& type, std::size_t number);
/// A full-text index on schemaless nodes has two sets of fields. Its own are analysed and counted
/// as in Neo4j. Those of field_named() rank each label as a typed graph ranks a type.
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
