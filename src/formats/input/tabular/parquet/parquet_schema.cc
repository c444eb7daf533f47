// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/parquet/parquet_schema.h"
#ifdef BRAID_DUCKDB

#include <algorithm>
#include <set>
#include <span>

#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/value/base64.h"
#include "formats/input/tabular/arrow/batch_source.h"
#include "formats/input/tabular/arrow/ipc_schema.h"
#include "formats/input/tabular/parquet/duckdb_vectors.h"
#include "formats/input/tabular/parquet/spark_schema.h"

namespace braid::tabular::parquet {
namespace {

using arrow::Field;
using arrow::Kind;
using env::duckdb::api;
using env::duckdb::Database;

constexpr std::string_view kParquetMagic = "PAR1";
/// The size of the footer, and the magic.
constexpr std::size_t kTailBytes = 8;
/// DuckDB reads wider decimals as floats.
constexpr std::size_t kDecimalDigitsMax = 38;

/// Applies the file's schema elements, which list a tree in preorder.
Status apply_elements(const Database& database, const std::string& path, FileSchema& schema) {
  BRAID_ASSIGN(const auto elements,
               database.query_text("SELECT name, num_children::VARCHAR, \"precision\"::VARCHAR, "
                                   "logical_type FROM parquet_schema(" +
                                   path + ")"));
  std::size_t position = 1;
  for (Field& field : schema.fields) {
    if (position >= elements.size()) break;
    field.name = elements[position][0];  // DuckDB renames columns that differ only in case
    if (elements[position][3] == "NullType()" && field.children.empty()) field.kind = Kind::kNull;
    for (std::size_t pending = 1; pending > 0 && position < elements.size(); --pending) {
      const std::vector<std::string>& element = elements[position++];
      pending += base::parse_number<std::size_t>(element[1]).value_or(0);
      if (base::parse_number<std::size_t>(element[2]).value_or(0) > kDecimalDigitsMax) {
        field.kind = Kind::kUnsupported;
        field.type_name = "decimal of more than 38 digits";
      }
      const std::string& type = element[3];
      if ((type.starts_with("TimestampType(isAdjustedToUTC=1") || type.starts_with("TimeType(")) &&
          type.find("NanoSeconds") != std::string::npos)
        ++schema.truncated_count;
    }
  }
  return Unit{};
}

/// Parquet has no durations or fixed-size lists. Arrow's writers record them in the metadata.
void apply_arrow_types(std::span<const Field> originals, std::span<Field> fields) {
  if (originals.size() != fields.size()) return;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const Field& original =
        originals[i].kind == Kind::kDictionary ? originals[i].children[1] : originals[i];
    Field& field = fields[i];
    field.name = original.name;
    if (original.kind == Kind::kDuration && field.kind == Kind::kSigned) {
      field.kind = Kind::kDuration;
      field.unit_ns = original.unit_ns;
    } else if (original.kind == Kind::kUnsupported) {
      field = original;
    } else if (original.kind == Kind::kDecimal && field.kind == Kind::kBinary) {
      field.kind = Kind::kUnsupported;
      field.type_name = "128-bit integer";
    } else if (original.kind == field.kind) {
      field.list_size = original.list_size;
      if (!original.zone.empty()) field.zone = original.zone;
      apply_arrow_types(original.children, field.children);
    }
  }
}

}  // namespace

Status check_magic(const env::FileHandle& file) {
  BRAID_ASSIGN(const std::uint64_t size, file.size());
  if (size == 0) return arrow::invalid_file("Parquet", "it is empty");
  BRAID_ASSIGN(const std::string head, file.read_at(0, kParquetMagic.size()));
  if (head == "PARE")
    return Error(ErrorCode::unsupported, "the Parquet file is encrypted; decrypt it first");
  if (head != kParquetMagic) return arrow::invalid_file("Parquet", "it does not begin with PAR1");
  BRAID_ASSIGN(const std::string tail, file.read_at(size - head.size(), head.size()));
  if (size < head.size() + kTailBytes || tail != kParquetMagic)
    return arrow::invalid_file("Parquet", "it is truncated");
  return Unit{};
}

Result<FileSchema> read_file_schema(const Database& database, const env::FileHandle& file) {
  const std::string path = env::duckdb::literal(file.path());
  FileSchema schema;
  BRAID_ASSIGN(const auto rows, database.query("FROM read_parquet(" + path + ") LIMIT 0"));
  for (idx_t i = 0; i < api().column_count(rows->get()); ++i)
    schema.fields.push_back(
        field_of(env::duckdb::LogicalType(api().column_logical_type(rows->get(), i))));
  BRAID_ASSIGN(const auto metadata,
               database.query_text("SELECT key, value FROM parquet_kv_metadata(" + path + ")"));
  for (const std::vector<std::string>& pair : metadata) {
    if (pair[0] == "pandas") schema.pandas_metadata = pair[1];
    if (pair[0] != "ARROW:schema") continue;
    const auto originals = arrow::read_schema_message(columnar::parse_base64(pair[1]).value_or(""));
    if (originals) apply_arrow_types(*originals, schema.fields);
  }
  BRAID_TRY(apply_elements(database, path, schema));
  std::set<std::string> json_names;
  for (const std::vector<std::string>& pair : metadata) {
    if (pair[0] == kSparkSchemaKey) apply_spark_schema(pair[1], schema.fields);
    if (pair[0].starts_with(kJsonKeyPrefix))
      json_names.insert(pair[0].substr(kJsonKeyPrefix.size()));
  }
  for (Field& field : schema.fields) {
    if (json_names.erase(field.name) > 0 && field.kind == Kind::kString) field.kind = Kind::kJson;
  }
  return schema;
}

Result<env::FileHandle> copy_with_exact_types(const env::FileHandle& file, std::size_t count) {
  // In Thrift's compact protocol, such a type is one byte for TIME or TIMESTAMP, one for
  // isAdjustedToUTC, and then the unit. Names have no zero bytes, and the schema precedes all other
  // strings of the footer, so the first matches are types.
  constexpr std::string_view kNanosecondUnit("\x1C\x3C\0\0\0\0", 6);
  constexpr std::string_view kLocalTimestamp = "\x8C\x12";

  BRAID_ASSIGN(env::FileHandle copy, env::FileHandle::temporary());
  BRAID_TRY(env::read_pieces(
      env::real_env().files, file.path(),
      [&](std::uint64_t offset, std::string_view piece) { return copy.write_at(offset, piece); }));
  BRAID_ASSIGN(const std::uint64_t size, copy.size());
  BRAID_ASSIGN(const std::string tail, copy.read_at(size - kTailBytes, kTailBytes));
  const auto footer_size = std::min<std::uint64_t>(base::ByteReader(tail).u32(), size - kTailBytes);
  const std::uint64_t footer_offset = size - kTailBytes - footer_size;
  BRAID_ASSIGN(const std::string footer, copy.read_at(footer_offset, footer_size));
  for (std::size_t position = kLocalTimestamp.size(); count > 0; ++position) {
    position = footer.find(kNanosecondUnit, position);
    if (position == std::string::npos)
      return Error(ErrorCode::unsupported,
                   "the nanosecond timestamps of this file cannot be read exactly; write them as "
                   "microseconds");
    const std::size_t type = position - kLocalTimestamp.size();
    if (std::string_view(footer).substr(type).starts_with(kLocalTimestamp)) continue;
    BRAID_TRY(copy.write_at(footer_offset + type, kLocalTimestamp));
    --count;
  }
  return copy;
}

void restore_times(const std::vector<Field>& originals, std::vector<Field>& fields) {
  for (std::size_t i = 0; i < std::min(originals.size(), fields.size()); ++i) {
    const Kind kind = originals[i].kind;
    if (fields[i].kind == Kind::kTimestamp && (kind == Kind::kTime || kind == Kind::kUtcTime))
      fields[i].kind = Kind::kTime;
    fields[i].zone = originals[i].zone;
    restore_times(originals[i].children, fields[i].children);
  }
}

}  // namespace braid::tabular::parquet
#endif
