// SPDX-License-Identifier: Apache-2.0
// The large values of rows in memory (docs/formats/large-values.md).
//
// A row is normally read whole. A reader that asks for Reading::kReferences gets a reference in
// place of each large value that is stored outside the row. A writer passes those references on, so
// an update of `rank` neither reads the row's embedding nor stores it again.
//
// A reference in a record stands for the value that the same cell of the replaced row has, which
// `verify` checks. It never stands for a value that a typed index or a constraint reads, because
// replay has only the record.
// Layer: table. Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/value/large_value.h"
#include "storage/table/blob_manifest.h"
#include "storage/table/change_set.h"

namespace braid::table {

class Image;
struct IndexDefinition;
struct RowPointer;
struct StoredRow;

/// Where the value of a reference is. A reference that was decoded from a record has only `holder`.
struct ValuePlace {
  /// The stamp of a version of the row that has the value, or a reference to an earlier one.
  Position holder = {};
  /// If it is set, the value is at `ordinal` in `file`.
  const BlobSource* source = nullptr;
  ValueFileName file = {};
  std::uint64_t ordinal = 0;
  /// Otherwise the reference may carry the value's canonical encoding.
  std::string_view encoding = {};
  bool is_vector = false;
};

/// Returns columnar::Reference::identity of the value with this canonical encoding.
Result<std::string> identity_of(std::string_view encoding, bool needs_head);
Value make_reference(std::string_view identity, const ValuePlace& place);
/// It points into the reference. Requires: columnar::is_reference().
ValuePlace place_of(const Value& reference);
Error unplaced_reference();

/// Whether the large values of a typed property get references. Other types would read as other
/// documents after they are widened.
bool may_have_references(const columnar::PropertyType& type);
/// Returns the value of a property from its encoding as a document.
Result<Value> decode_large_value(std::string_view encoding, bool is_vector);
/// Reads the value of a reference. Errors: those of its file.
Result<Value> load_value(const Value& reference);

/// A typed property, or a member of the properties of a schemaless row.
struct LargeCell {
  std::size_t column = 0;
  /// Empty in a typed row. It points into the row.
  std::string_view member = {};
};
/// Returns null if the row lacks the member.
const Value* value_in(const schema::RecordType& type, const RowImage& row, const LargeCell& cell);
/// Calls `visit(cell, value)` for each value that may be large or is a reference, and returns its
/// first error. `Row` is RowImage, and may be const.
template <class Row, class Visit>
Status for_each_large(const schema::RecordType& type, Row& row, const Visit& visit);

bool has_references(const RowImage& row);
/// Replaces each reference by its value.
Status load_values(RowImage& row);
/// The same for one column of a row.
Status load_values(Value& column);
/// The same for two versions of a row. It reads a value that both have only once.
Status load_values(const schema::RecordType& type, RowImage& one, RowImage& other);
/// Loads the values that a MutationBuilder needs for an edit of another property.
Status load_checked_values(const schema::Schema& schema, const schema::RecordType& type,
                           RowImage& row);

/// Reads a row for a writer that keeps the image's schema. Only the values that a load or a merge
/// just compares and copies stay references.
Result<std::optional<StoredRow>> brief_row(const Image& image, TableId table, std::string_view id);
Result<StoredRow> brief_row(const Image& image, TableId table, const RowPointer& pointer);
/// Reads a row with the values that the keys of the index need.
Result<StoredRow> indexed_row(const Image& image, TableId table, const RowPointer& pointer,
                              const IndexDefinition& index);
/// For a row that is laid over `stored`: a large value that both have becomes the reference in
/// `given`. The other values of `stored` whose cells `given` has are loaded.
Status share_equal_values(const schema::RecordType& type, RowImage& stored, RowImage& given);
/// Loads the values that RowHash::replace() needs. One of the rows may be null.
Status load_hashed_values(const schema::RecordType& type, RowImage* before, RowImage* after);

/// Prepares rows for a record. Each large value of an update that equals that of the row in `image`
/// becomes a reference, and each other reference is loaded. `schema` is that of the changes.
Status refer_to_replaced_rows(const Image& image, const schema::Schema& schema, ChangeSet& changes);

template <class Row, class Visit>
Status for_each_large(const schema::RecordType& type, Row& row, const Visit& visit) {
  using Held = std::conditional_t<std::is_const_v<Row>, const Value, Value>;
  for (std::size_t column = 0; column < row.values.size(); ++column) {
    Held& value = row.values[column];
    if (!type.is_schemaless) {
      if (columnar::may_be_large(value) && may_have_references(type.properties[column].type))
        BRAID_TRY(visit(LargeCell{column}, value));
    } else if (const auto* const object = value.template as<Value::Object>()) {
      for (std::size_t i = 0; i < object->names.size(); ++i) {
        if (columnar::may_be_large(object->values[i]))
          BRAID_TRY(
              visit(LargeCell{column, object->names[i]}, const_cast<Held&>(object->values[i])));
      }
    }
  }
  return Unit{};
}

}  // namespace braid::table
