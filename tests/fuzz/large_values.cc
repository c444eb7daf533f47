// SPDX-License-Identifier: Apache-2.0
// Any bytes as a row of a record with references, as a document with references, and as the list
// of a fragment's references. What decodes has one encoding, and no place in it is followed.
#include "storage/table/large_values.h"

#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "braid/schemaless.h"
#include "storage/schema/catalog.h"
#include "storage/table/fragment_references.h"

namespace braid::table {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

void read_row(std::string_view bytes, const schema::Schema& schema) {
  const schema::RecordType& type = schema.node_types()[0];
  Result<RowChange> change = decode_row_at(bytes, {0, bytes.size()}, type, /*is_edge=*/false);
  if (!change) return;
  const EncodedChangeSet again = encode({{{type.id, {*change}}}, {}}, schema);
  const RowPlace place = again.places.front().front();
  require(again.bytes.substr(place.offset, place.size_bytes) == bytes);
  const bool is_whole = !has_references(change->row);
  require(load_values(change->row).ok() == is_whole);
}

void read_document(std::string_view bytes) {
  std::string scratch;
  columnar::encoding_with_digests(bytes, scratch);
  const Result<Value> value = columnar::decode_stored_document(bytes);
  if (value && columnar::is_reference(*value)) require(!load_value(*value));
}

void read_list(std::string_view bytes) {
  constexpr std::size_t kSlots = 6;
  const ChunkedCells files = {{{FragmentCell::kValueFiles, 0, 1}, ValueFileName{{}, 1}.manifest()}};
  const auto references = FragmentReferences::decode(bytes, files, kSlots, nullptr);
  if (references) require(!(*references)->encoding(bytes, nullptr));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  static const schema::Catalog kWithoutTypes = *schema::make_catalog(kSchemaless);
  static const schema::Catalog kTyped =
      *schema::make_catalog("node Doc { rank: I64?, text: String?, vector: Vector(300)? }");
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  read_row(bytes, kWithoutTypes.schema());
  read_row(bytes, kTyped.schema());
  read_document(bytes);
  read_list(bytes);
  return 0;
}

}  // namespace braid::table
