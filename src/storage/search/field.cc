// SPDX-License-Identifier: Apache-2.0
#include "storage/search/field.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/schema/schemaless.h"
#include "storage/schema/text_analyzers.h"
#include "storage/search/analyzer.h"

namespace braid::search {
namespace {

constexpr std::uint8_t kVectorSegmentLayout = 2;

bool has_own_index(const schema::RecordType& type, std::size_t property) {
  return std::ranges::any_of(
      std::span(type.indexes).first(type.indexes.size() - type.named_index_count),
      [&](const std::vector<schema::Member>& members) {
        return members.size() == 1 && members[0] == schema::Member{.property = property};
      });
}

/// The properties that the index holds for searches of this kind.
std::span<const std::string> searched_properties(Kind kind, const schema::NamedDeclaration& index) {
  using Declared = schema::NamedDeclaration::Kind;
  if (index.kind != (kind == Kind::text ? Declared::fulltext : Declared::vector)) return {};
  return std::span(index.properties).first(kind == Kind::text ? index.properties.size() : 1);
}

/// The analyzer that an index chose, as the language of `@fulltext` if there is such a language.
std::string_view label_language(const schema::RecordType& type, std::string_view label,
                                std::string_view property) {
  for (const auto& index : covering_indexes(Kind::text, type, label, property)) {
    if (index->analyzer == schema::kDefaultAnalyzer) continue;
    const auto languages = schema::search_languages();
    const auto same = std::ranges::find(languages, index->analyzer);
    if (same != languages.end()) return *same;
    if (const auto own = schema::language_of_analyzer(index->analyzer)) return *own;
  }
  return schema::kDefaultLanguage;
}

// A text field has the identity of an index with the same analysis and label, and shares its files.
Field schemaless_field(Kind kind, const schema::RecordType& type, std::string_view label,
                       std::string_view property) {
  Field field{.kind = kind,
              .property = schema::kPropertiesProperty,
              .member = std::string(property),
              .has_any_length = true};
  base::ByteWriter identity;
  identity.u64(type.properties[field.property].id.value);
  if (kind == Kind::text) {
    field.language = label_language(type, label, property);
    identity.u32(Analyzer::version());
    identity.bytes(field.language);
  } else {
    identity.u8(UINT8_MAX);  // in place of the metric of an index
  }
  identity.bytes(property);
  if (!label.empty()) identity.bytes(field.labels.emplace_back(label));
  field.identity = base::xxh3_128(identity.view()).low;
  return field;
}

}  // namespace

std::string_view name_of(Kind kind) { return kind == Kind::text ? "text" : "vector"; }

bool is_searchable(Kind kind, const columnar::PropertyType& type) {
  using columnar::ScalarKind;
  if (kind == Kind::text) return type.kind == ScalarKind::string;
  const bool is_number = columnar::is_integer(type.kind) || type.kind == ScalarKind::f32 ||
                         type.kind == ScalarKind::f64;
  return type.shape == columnar::Shape::vector ||
         (type.shape == columnar::Shape::list && is_number);
}

Result<Field> field_of(Kind kind, const schema::RecordType& type, std::size_t property) {
  const schema::Property& declared = type.properties[property];
  if (!is_searchable(kind, declared.type)) {
    return Error(ErrorCode::type_error,
                 fmt::format("{} search needs a {}, but {}.{} has the type {}", name_of(kind),
                             kind == Kind::text ? "String" : "Vector or a list of numbers",
                             type.name, declared.name, columnar::to_string(declared.type)));
  }
  Field field{kind, property, has_own_index(type, property)};
  field.has_any_length = declared.type.shape == columnar::Shape::list;
  field.is_indexed = field.is_indexed && !field.has_any_length;
  base::ByteWriter identity;
  identity.u64(declared.id.value);
  if (kind == Kind::text) {
    BRAID_ASSIGN(const auto language,
                 schema::declared_language(declared.notes.unknown_annotations));
    field.is_indexed = language || (field.is_indexed && declared.type.enum_values.empty());
    field.language = language.value_or(schema::kDefaultLanguage);
    identity.u32(Analyzer::version());
    identity.raw(field.language);
  } else {
    BRAID_ASSIGN(field.metric, schema::declared_metric(declared.notes.unknown_annotations));
    field.dimensions = declared.type.vector_size;
    identity.u8(static_cast<std::uint8_t>(field.metric));
    identity.u8(kVectorSegmentLayout);
  }
  field.identity = base::xxh3_128(identity.view()).low;
  return field;
}

Result<std::optional<Field>> field_named(Kind kind, const schema::RecordType& type,
                                         std::string_view label, std::string_view property) {
  if (type.is_schemaless) return std::optional(schemaless_field(kind, type, label, property));
  const auto position = type.property_index(property);
  if (!position) return std::optional<Field>();
  BRAID_ASSIGN(Field field, field_of(kind, type, *position));
  return std::optional(std::move(field));
}

std::vector<std::shared_ptr<const schema::NamedDeclaration>> covering_indexes(
    Kind kind, const schema::RecordType& type, std::string_view label, std::string_view property) {
  std::vector<std::shared_ptr<const schema::NamedDeclaration>> out;
  for (const auto& index : type.named) {
    if (std::ranges::count(searched_properties(kind, *index), property) > 0 &&
        (!type.is_schemaless || std::ranges::count(index->labels, label) > 0))
      out.push_back(index);
  }
  return out;
}

std::optional<Field> field_of(const std::shared_ptr<const schema::NamedDeclaration>& index,
                              const schema::RecordType& type, std::size_t number) {
  const std::string& name = index->properties[number];
  const auto position =
      type.is_schemaless ? schema::kPropertiesProperty : type.property_index(name);
  if (!position) return std::nullopt;
  Field field{.property = *position, .is_indexed = true, .index = index, .has_any_length = true};
  base::ByteWriter identity;
  identity.u64(type.properties[*position].id.value);
  if (index->kind == schema::NamedDeclaration::Kind::vector) {
    field.kind = Kind::vector;
    field.metric = index->metric;
    const columnar::PropertyType& declared = type.properties[*position].type;
    field.dimensions =
        declared.shape == columnar::Shape::vector ? declared.vector_size : index->dimensions;
    identity.u8(static_cast<std::uint8_t>(field.metric));
    identity.u8(kVectorSegmentLayout);
    identity.u64(field.dimensions);
  } else {
    const auto language = schema::language_of_analyzer(index->analyzer);
    if (!language) return std::nullopt;
    field.language = *language;
    identity.u32(Analyzer::version());
    identity.bytes(field.language);
  }
  if (type.is_schemaless) {
    field.member = name;
    field.labels = index->labels;
    identity.bytes(name);
    for (const std::string& label : index->labels) identity.bytes(label);
  }
  field.identity = base::xxh3_128(identity.view()).low;
  return field;
}

std::vector<Field> indexed_fields(Kind kind, const schema::RecordType& type) {
  std::vector<Field> fields;
  for (std::size_t i = 0; i < type.properties.size() && !type.is_schemaless; ++i) {
    const Result<Field> field = field_of(kind, type, i);
    if (field && field->is_indexed) fields.push_back(*field);
  }
  for (const auto& index : type.named) {
    for (std::size_t i = 0; i < searched_properties(kind, *index).size(); ++i) {
      if (auto field = field_of(index, type, i)) fields.push_back(*std::move(field));
      if (kind != Kind::text || !type.is_schemaless || index->is_edge) continue;
      for (const std::string& label : index->labels) {
        Field field = schemaless_field(kind, type, label, index->properties[i]);
        if (std::ranges::count(fields, field.identity, &Field::identity) == 0)
          fields.push_back(std::move(field));
      }
    }
  }
  return fields;
}

Blocks blocks_of(const table::FragmentRows& rows, std::size_t fragment) {
  const auto range = std::ranges::equal_range(rows.blocks(), static_cast<std::uint32_t>(fragment),
                                              {}, &table::RowBlock::fragment);
  return {range.begin(), range.end()};
}

Result<const columnar::arrow::Array*> column_of(const table::RowBlock& block, const Field& field) {
  return block.values(field.property);
}

const float* vector_at(const columnar::arrow::Array* column, std::size_t row, const Field& field) {
  if (column == nullptr || column->is_null(row)) return nullptr;
  const columnar::arrow::ListRange range = column->list(row);
  if (range.size != field.dimensions) return nullptr;
  return column->child().values<float>().data() + range.begin;
}

}  // namespace braid::search
