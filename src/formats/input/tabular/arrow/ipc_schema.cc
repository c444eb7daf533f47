// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/ipc_schema.h"

#include <bit>
#include <optional>
#include <utility>

#include <wire_generated.h>

#include "base/columns/arrow/ipc_frame.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/arrow/batch_source.h"

namespace braid::tabular::arrow {
namespace wire = columnar::arrow::wire;
namespace {

constexpr int kDecimalScaleMax = 128;
constexpr std::size_t kTypeNameCharactersMax = 16;
constexpr std::size_t kZoneCharactersMax = 64;
/// Fields can share their bytes in a flatbuffer, so its size does not limit theirs.
constexpr std::size_t kSchemaBytesMax = 32U << 20U;

std::string_view view_of(const flatbuffers::String* text) {
  return text != nullptr ? std::string_view(text->c_str(), text->size()) : "";
}

std::optional<Field> sized_field(Kind kind, int bits, int bits_min, int bits_max) {
  const auto size = static_cast<std::uint32_t>(bits);
  if (bits < bits_min || bits > bits_max || !std::has_single_bit(size)) return std::nullopt;
  return Field{.kind = kind, .width = size / 8};
}

std::optional<Field> integer_field(const wire::Int& type) {
  return sized_field(type.is_signed() ? Kind::kSigned : Kind::kUnsigned, type.bit_width(), 8, 64);
}

/// For an enumeration of three members, each twice as wide as the one before.
std::optional<Field> doubling_field(Kind kind, int member, std::uint32_t first_width) {
  if (member < 0 || member > 2) return std::nullopt;
  return Field{.kind = kind, .width = first_width << member};
}

std::optional<Field> temporal_field(Kind kind, wire::TimeUnit unit, int bits = 64) {
  auto field = sized_field(kind, bits, 32, 64);
  if (!field || unit < wire::TimeUnit::MIN || unit > wire::TimeUnit::MAX) return std::nullopt;
  field->unit_ns = kSecondNs;
  for (int i = 0; i < static_cast<int>(unit); ++i) field->unit_ns /= 1000;
  return field;
}

std::optional<Field> decimal_field(const wire::Decimal& type) {
  auto field = sized_field(Kind::kDecimal, type.bit_width(), 32, 256);
  if (!field || type.scale() < -kDecimalScaleMax || type.scale() > kDecimalScaleMax)
    return std::nullopt;
  field->precision = type.precision();
  field->scale = type.scale();
  return field;
}

Field variable_field(Kind kind, Layout layout, std::uint32_t width) {
  return {.kind = kind, .width = width, .layout = layout};
}

std::optional<Field> parameterized_type(const wire::Field& field) {
  if (const auto* type = field.type_as_Int()) {
    // Polars has 128-bit integers.
    if (type->bit_width() != 128) return integer_field(*type);
    if (type->is_signed()) return Field{.kind = Kind::kDecimal, .width = 16, .precision = 39};
    return Field{.buffer_count = 2, .type_name = "unsigned 128-bit integer"};
  }
  if (const auto* type = field.type_as_FloatingPoint())
    return doubling_field(Kind::kFloat, static_cast<int>(type->precision()), 2);
  if (const auto* type = field.type_as_Interval())
    return doubling_field(Kind::kInterval, static_cast<int>(type->unit()), 4);
  if (const auto* type = field.type_as_Decimal()) return decimal_field(*type);
  if (const auto* type = field.type_as_Date()) {
    if (type->unit() == wire::DateUnit::DAY)
      return Field{.kind = Kind::kDate, .width = 4, .unit_ns = kDayNs};
    return temporal_field(Kind::kDate, wire::TimeUnit::MILLISECOND);
  }
  if (const auto* type = field.type_as_Time())
    return temporal_field(Kind::kTime, type->unit(), type->bit_width());
  if (const auto* type = field.type_as_Timestamp()) {
    auto timestamp = temporal_field(Kind::kTimestamp, type->unit());
    if (timestamp) timestamp->zone = base::excerpt(view_of(type->timezone()), kZoneCharactersMax);
    return timestamp;
  }
  if (const auto* type = field.type_as_Duration())
    return temporal_field(Kind::kDuration, type->unit());
  if (const auto* type = field.type_as_FixedSizeBinary();
      type != nullptr && type->byte_width() >= 0)
    return Field{.kind = Kind::kBinary, .width = static_cast<std::uint32_t>(type->byte_width())};
  if (const auto* type = field.type_as_FixedSizeList(); type != nullptr && type->list_size() >= 0)
    return Field{.kind = Kind::kList, .list_size = static_cast<std::uint32_t>(type->list_size())};
  if (const auto* type = field.type_as_Union())
    return Field{.buffer_count = type->mode() == wire::UnionMode::Dense ? 2U : 1U,
                 .type_name = "union"};
  return std::nullopt;
}

std::optional<Field> storage_type(const wire::Field& field) {
  switch (field.type_type()) {
    case wire::Type::Null: return Field{.kind = Kind::kNull};
    case wire::Type::Bool: return Field{.kind = Kind::kBool};
    case wire::Type::Struct_: return Field{.kind = Kind::kStruct};
    case wire::Type::RunEndEncoded: return Field{.kind = Kind::kRunEnds};
    case wire::Type::Utf8: return variable_field(Kind::kString, Layout::kOffsets, 4);
    case wire::Type::LargeUtf8: return variable_field(Kind::kString, Layout::kOffsets, 8);
    case wire::Type::Utf8View: return variable_field(Kind::kString, Layout::kViews, 16);
    case wire::Type::Binary: return variable_field(Kind::kBinary, Layout::kOffsets, 4);
    case wire::Type::LargeBinary: return variable_field(Kind::kBinary, Layout::kOffsets, 8);
    case wire::Type::BinaryView: return variable_field(Kind::kBinary, Layout::kViews, 16);
    case wire::Type::List: return variable_field(Kind::kList, Layout::kOffsets, 4);
    case wire::Type::LargeList: return variable_field(Kind::kList, Layout::kOffsets, 8);
    case wire::Type::ListView: return variable_field(Kind::kList, Layout::kViews, 4);
    case wire::Type::LargeListView: return variable_field(Kind::kList, Layout::kViews, 8);
    case wire::Type::Map: return variable_field(Kind::kMap, Layout::kOffsets, 4);
    default: return parameterized_type(field);
  }
}

void apply_annotation(std::string_view key, std::string_view value, Field& field) {
  const bool is_text = field.kind == Kind::kString;
  if (key == "braid.type" && is_text && value.starts_with("Json")) field.kind = Kind::kJson;
  if (key == "braid.extended_json" && is_text) {
    field.kind = Kind::kJson;
    field.extended_type = base::excerpt(value, kTypeNameCharactersMax);
  }
  if (key != "ARROW:extension:name") return;
  if (value == "arrow.json" && is_text) field.kind = Kind::kJson;
  if (value == "arrow.bool8" && field.kind == Kind::kSigned && field.width == 1)
    field.kind = Kind::kBool;
  if (value == "arrow.uuid" && field.kind == Kind::kBinary && field.layout == Layout::kFixed &&
      field.width == 16)
    field.kind = Kind::kUuid;
  // Its integers would be mistaken for the value.
  if (value == "pandas.period" && field.kind == Kind::kSigned)
    field = {.buffer_count = 2, .type_name = "pandas period"};
}

bool has_valid_children(const Field& field) {
  const std::vector<Field>& children = field.children;
  switch (field.kind) {
    case Kind::kUnsupported:
    case Kind::kStruct: return true;
    case Kind::kList: return children.size() == 1;
    case Kind::kMap:
      return children.size() == 1 && children[0].kind == Kind::kStruct &&
             children[0].children.size() == 2;
    case Kind::kRunEnds: return children.size() == 2 && children[0].kind == Kind::kSigned;
    default: return children.empty();
  }
}

Result<Field> read_field(const wire::Field& encoded, std::size_t& schema_bytes) {
  const std::string name(view_of(encoded.name()));
  schema_bytes += sizeof(Field) + name.size();
  if (schema_bytes > kSchemaBytesMax)
    return Error(ErrorCode::resource_limit, "the Arrow schema is larger than the limit of 32 MiB");
  if (base::utf8_end(name) != name.size())
    return invalid_file("Arrow", "a column name is not valid UTF-8");
  const auto invalid = [&] {
    return invalid_file("Arrow", "the type of `" + name + "` is unknown or damaged");
  };
  auto stored = storage_type(encoded);
  if (!stored) return invalid();
  Field field = *std::move(stored);
  if (encoded.custom_metadata() != nullptr) {
    for (const wire::KeyValue* pair : *encoded.custom_metadata())
      apply_annotation(view_of(pair->key()), view_of(pair->value()), field);
  }
  field.name = name;
  if (encoded.children() != nullptr) {
    for (const wire::Field* child : *encoded.children()) {
      BRAID_ASSIGN(field.children.emplace_back(), read_field(*child, schema_bytes));
    }
  }
  if (!has_valid_children(field)) return invalid();
  const wire::DictionaryEncoding* const encoding = encoded.dictionary();
  if (encoding == nullptr) return field;
  const auto index = encoding->index_type() != nullptr ? integer_field(*encoding->index_type())
                                                       : Field{.kind = Kind::kSigned, .width = 4};
  if (!index) return invalid();
  Field dictionary = {.kind = Kind::kDictionary,
                      .width = index->width,
                      .dictionary_id = encoding->id(),
                      .name = name};
  dictionary.children.push_back(*index);
  dictionary.children.push_back(std::move(field));
  return dictionary;
}

}  // namespace

Result<std::vector<Field>> read_schema(const wire::Schema* schema) {
  if (schema == nullptr) return invalid_file("Arrow", "it has no schema");
  if (schema->endianness() != wire::Endianness::Little)
    return Error(ErrorCode::unsupported,
                 "big-endian Arrow files cannot be loaded; convert the file to Parquet");
  std::vector<Field> fields;
  if (schema->fields() == nullptr) return fields;
  std::size_t schema_bytes = 0;
  for (const wire::Field* field : *schema->fields()) {
    BRAID_ASSIGN(fields.emplace_back(), read_field(*field, schema_bytes));
  }
  return fields;
}

Result<std::vector<Field>> read_schema_message(std::string_view bytes) {
  BRAID_ASSIGN(const auto view, columnar::arrow::read_message({bytes, nullptr}, 0));
  return read_schema(view.message != nullptr ? view.message->header_as_Schema() : nullptr);
}

}  // namespace braid::tabular::arrow
