// SPDX-License-Identifier: Apache-2.0
#include "storage/table/fragment_references.h"

#include <algorithm>

#include "base/columns/arrow/property_column.h"
#include "base/value/value_codec.h"
#include "storage/table/fragment_columns.h"
#include "storage/table/fragment_reads.h"

namespace braid::table {
namespace {

using columnar::DocumentView;

Error bad_reference() { return {ErrorCode::corrupt, "a fragment has a malformed reference"}; }

}  // namespace

Result<std::unique_ptr<const FragmentReferences>> FragmentReferences::decode(
    std::string_view listed, const ChunkedCells& chunked, std::size_t slots,
    const BlobSource* source) {
  auto out = std::make_unique<FragmentReferences>();
  out->source_ = source;
  out->slots_.resize(slots);
  base::ByteReader in(listed);
  for (auto at = chunked.lower_bound({FragmentCell::kValueFiles}); at != chunked.end(); ++at) {
    const auto& [cell, manifest] = *at;
    if (cell.row != out->files_.size()) in.fail();
    out->files_.push_back({{manifest.digest, manifest.size_bytes, cell.column}, in.varint()});
  }
  while (in.remaining() > 0 && !in.failed()) {
    const std::uint64_t slot = in.varint();
    if (slot >= slots) return bad_reference();
    out->slots_[slot] = true;
  }
  BRAID_TRY(in.finish("the list of the references of a fragment"));
  out->open_ = decltype(open_)(out->files_.size());
  return std::unique_ptr<const FragmentReferences>(std::move(out));
}

Result<FragmentReferences::Place> FragmentReferences::place_in(std::string_view reference) const {
  const auto parsed = columnar::parse_reference(reference);
  if (!parsed) return bad_reference();
  base::ByteReader in(parsed->place);
  const Place place{in.varint(), in.varint(), parsed->identity};
  if (in.failed() || place.file >= files_.size()) return bad_reference();
  if (source_ == nullptr)
    return Error(ErrorCode::corrupt, "the fragment was opened without its value files");
  return place;
}

Result<std::string_view> FragmentReferences::encoding(std::string_view reference,
                                                      std::string* scratch) const {
  BRAID_ASSIGN(const Place place, place_in(reference));
  std::atomic<const ValueFile*>& file = open_[place.file];
  if (file == nullptr) {
    BRAID_ASSIGN(auto opened, source_->open_values(files_[place.file].name));
    const env::Lock lock(mutex_);
    if (file == nullptr) file = owned_.emplace_back(std::move(opened)).get();
  }
  return file.load()->value(place.ordinal, scratch);
}

Status FragmentReferences::resolve(Value& value, Reading reading, Position holder,
                                   bool is_vector) const {
  const auto* const stored = columnar::is_reference(value) ? value.as<std::string>() : nullptr;
  if (stored == nullptr) return Unit{};
  if (reading == Reading::kValues) {
    std::string scratch;
    BRAID_ASSIGN(const std::string_view bytes, encoding(*stored, &scratch));
    BRAID_ASSIGN(value, decode_large_value(bytes, is_vector));
    return Unit{};
  }
  BRAID_ASSIGN(const Place place, place_in(*stored));
  value = make_reference(place.identity,
                         {holder, source_, files_[place.file].name, place.ordinal, {}, is_vector});
  return Unit{};
}

std::span<const UsedValueFile> Fragment::value_files() const {
  return references_ == nullptr ? std::span<const UsedValueFile>() : references_->files();
}

bool Fragment::has_references(std::size_t batch, std::size_t property) const {
  const auto& index = columns_.properties[property];
  return index && is_referring(batch, *index);
}

Result<DocumentView> Fragment::resolve(const DocumentView& view) const {
  if (view.kind != DocumentView::Kind::kReference) return view;
  if (references_ == nullptr) return note_damage(bad_reference());
  const Result<std::string_view> encoding = references_->encoding(view.bytes, nullptr);
  if (!encoding) {
    is_damaged_.store(true, std::memory_order_relaxed);
    return encoding.error();
  }
  return columnar::view_document(*encoding);
}

Result<DocumentView> Fragment::document_at(FragmentPlace place, std::size_t property,
                                           Reading reading) const {
  const auto read = [&](const Column& column) -> Result<DocumentView> {
    if (column.is_null(place.row)) return DocumentView{DocumentView::Kind::kNull};
    BRAID_ASSIGN(const std::string_view bytes, column.kept_text(place.row));
    return columnar::view_document(bytes);
  };
  BRAID_ASSIGN(const DocumentView view,
               with_column(place.batch, columns_.properties[property].value_or(0), read,
                           Reading::kReferences));
  return reading == Reading::kValues ? resolve(view) : view;
}

Result<Value> Fragment::value(FragmentPlace place, std::size_t property, Reading reading,
                              Position stamp) const {
  if (!has_references(place.batch, property)) return stored_value(place, property);
  const columnar::PropertyType& type = type_->properties[property].type;
  const bool is_vector = type.shape == columnar::Shape::vector;
  const auto read = [&](const Column& column) -> Result<Value> {
    if (column.is_null(place.row)) return Value();
    std::string scratch;
    BRAID_ASSIGN(const std::string_view bytes, column.text(place.row, scratch));
    return decode_large_value(
        bytes, is_vector && columnar::view_document(bytes).kind != DocumentView::Kind::kReference);
  };
  if (chunks_of(place, property) != nullptr) return stored_value(place, property);
  BRAID_ASSIGN(Value value, with_column(place.batch, columns_.properties[property].value_or(0),
                                        read, Reading::kReferences));
  Status resolved = references_->resolve(value, reading, stamp, is_vector);
  if (auto* const object = const_cast<Value::Object*>(value.as<Value::Object>())) {
    for (std::size_t i = 0; resolved && i < object->values.size(); ++i)
      resolved = references_->resolve(object->values[i], reading, stamp, false);
  }
  if (resolved) return value;
  is_damaged_.store(true, std::memory_order_relaxed);
  return resolved.error();
}

Result<std::optional<std::string_view>> Fragment::bytes_at(FragmentPlace place,
                                                           std::size_t property) const {
  using Found = std::optional<std::string_view>;
  const auto& index = columns_.properties[property];
  if (!index) return Found();
  if (type_->properties[property].type.kind == columnar::ScalarKind::string &&
      is_referring(place.batch, *index)) {
    BRAID_ASSIGN(const columnar::DocumentView text, document_at(place, property));
    return text.kind == columnar::DocumentView::Kind::kNull ? Found() : Found(text.bytes);
  }
  return with_column(place.batch, *index, [&](const Column& column) -> Result<Found> {
    if (column.is_null(place.row)) return Found();
    BRAID_ASSIGN(const std::string_view bytes, column.kept_text(place.row));
    return Found(bytes);
  });
}

Result<std::string_view> Fragment::bytes_at(FragmentPlace place, std::size_t property,
                                            std::string& scratch, Reading reading) const {
  const auto& index = columns_.properties[property];
  if (!index) return std::string_view();
  if (reading == Reading::kValues && is_referring(place.batch, *index)) {
    BRAID_ASSIGN(const Value whole, value(place, property));
    if (whole.is_null()) return std::string_view();
    const bool is_text = type_->properties[property].type.kind == columnar::ScalarKind::string;
    const auto* const text = is_text ? whole.as<std::string>() : nullptr;
    scratch = text != nullptr ? *text : columnar::encode_stored_document(whole);
    return std::string_view(scratch);
  }
  const auto read = [&](const Column& column) -> Result<std::string_view> {
    if (column.is_null(place.row)) return std::string_view();
    return column.text(place.row, scratch);
  };
  return with_column(place.batch, *index, read, Reading::kReferences);
}

Result<columnar::arrow::ArrayPointer> Fragment::with_values(std::size_t batch,
                                                            std::size_t index) const {
  const auto property = static_cast<std::size_t>(
      std::ranges::find(columns_.properties, std::optional(index)) - columns_.properties.begin());
  if (property == columns_.properties.size()) return bad_reference();
  const columnar::PropertyType& type = type_->properties[property].type;
  const auto builder = columnar::arrow::make_builder(file_->schema().fields[index].type);
  BRAID_ASSIGN(const std::size_t rows, batch_rows(batch));
  for (std::size_t row = 0; row < rows; ++row) {
    BRAID_ASSIGN(const Value each, chunks_of({batch, row}, property) != nullptr
                                       ? Value(Blob())
                                       : value({batch, row}, property));
    if (!each.is_null() && !columnar::check_value(type, each) &&
        type.shape != columnar::Shape::enumeration)
      return bad_reference();
    BRAID_TRY(append_property(*builder, type, each));
  }
  return builder->finish();
}

Result<std::string> ReferenceWriter::add(const Value& reference) {
  const ValuePlace place = place_of(reference);
  referred_bytes_ += place.encoding.size() +
                     (place.file.size_bytes / std::max<std::uint64_t>(place.file.count, 1));
  return files_.add(reference);
}

Status ReferenceWriter::append_member(base::ByteWriter& out, std::size_t column,
                                      std::string_view encoded) {
  std::string scratch;
  const auto large = columnar::large_encoding(encoded, scratch);
  if (!large) {
    out.bytes(encoded);
    return Unit{};
  }
  referred_bytes_ += large->size();
  BRAID_ASSIGN(const std::string reference, files_.add(*large, /*needs_head=*/true));
  out.bytes(reference);
  taken_[column];
  return Unit{};
}

Result<std::string> ReferenceWriter::document(std::size_t column, const Value::Object& properties) {
  base::ByteWriter out;
  columnar::begin_object(out);
  for (std::size_t i = 0; i < properties.names.size(); ++i) {
    const Value& value = properties.values[i];
    out.bytes(properties.names[i]);
    if (columnar::is_reference(value)) {
      BRAID_ASSIGN(const std::string reference, add(value));
      out.bytes(reference);
      taken_[column];
    } else {
      BRAID_TRY(append_member(out, column, columnar::encode_stored_document(value)));
    }
  }
  return std::move(out).take();
}

Result<std::string> ReferenceWriter::document(std::size_t column, std::string_view encoded) {
  base::ByteWriter out;
  columnar::begin_object(out);
  Status status = Unit{};
  BRAID_TRY(columnar::for_each_member(encoded, [&](std::string_view name, std::string_view value) {
    out.bytes(name);
    if (status) status = append_member(out, column, value);
  }));
  BRAID_TRY(status);
  return std::move(out).take();
}

Result<std::optional<std::string>> ReferenceWriter::take(std::size_t column, std::size_t row,
                                                         const Value& value) {
  std::string reference;
  if (columnar::is_reference(value)) {
    BRAID_ASSIGN(reference, add(value));
  } else if (const auto large = columnar::large_encoding(value)) {
    referred_bytes_ += large->size();
    BRAID_ASSIGN(reference, files_.add(*large, /*needs_head=*/false));
  } else {
    return std::optional<std::string>();
  }
  std::string digest = base::hex(std::string_view(reference).substr(1, sizeof(std::uint64_t)));
  taken_bytes_ += 2 * reference.size();
  taken_[column].emplace_back(row, std::move(reference));
  return std::optional(std::move(digest));
}

Result<columnar::arrow::ArrayPointer> ReferenceWriter::end_column(
    std::size_t slot, std::size_t column, columnar::arrow::ArrayPointer array,
    const columnar::PropertyType* type) {
  const auto taken = taken_.extract(column);
  if (taken_.empty()) referred_bytes_ = taken_bytes_ = 0;
  if (taken.empty()) return array;
  slots_.push_back(slot);
  if (type == nullptr) return array;
  columnar::arrow::BytesBuilder documents(columnar::arrow::TypeId::binary);
  auto next = taken.mapped().begin();
  for (std::size_t row = 0; row < array->length(); ++row) {
    if (next != taken.mapped().end() && next->first == row) {
      BRAID_TRY(documents.append(next->second));
      ++next;
    } else if (array->is_null(row)) {
      documents.append_null();
    } else {
      BRAID_ASSIGN(const Value document,
                   columnar::canonical_document(columnar::arrow::value_at(*array, *type, row)));
      BRAID_TRY(documents.append(columnar::encode_stored_document(document)));
    }
  }
  return documents.finish();
}

Result<std::optional<std::string>> ReferenceWriter::finish(ChunkedCells& chunked) && {
  BRAID_ASSIGN(const std::vector<UsedValueFile> files, std::move(files_).finish());
  if (files.empty()) return std::optional<std::string>();
  base::ByteWriter listed;
  for (std::size_t i = 0; i < files.size(); ++i) {
    chunked.emplace(FragmentCell{FragmentCell::kValueFiles, i, files[i].name.count},
                    files[i].name.manifest());
    listed.varint(files[i].uses);
  }
  for (const std::size_t slot : slots_) listed.varint(slot);
  return std::optional(std::move(listed).take());
}

}  // namespace braid::table
