// SPDX-License-Identifier: Apache-2.0
#include "storage/table/statistics.h"

#include <cmath>
#include <utility>

#include "base/util/coding.h"
#include "base/value/convert.h"
#include "base/value/value_codec.h"

namespace braid::table {
namespace {

using SketchRegisters = decltype(DistinctSketch::registers);

void write_property_statistics(const PropertyStatistics& property, columnar::ScalarKind kind,
                               base::ByteWriter& out) {
  columnar::PropertyType type;
  type.kind = kind;
  out.u8(static_cast<std::uint8_t>(kind));
  out.array(property.sketch.registers);
  out.varint(property.sample.size());
  for (const Value& value : property.sample) columnar::encode_value(out, type, value);
  for (const Zone& zone : property.zones) {
    out.varint(zone.nulls);
    out.u8(zone.min.is_null() ? 0 : 1);
    if (zone.min.is_null()) continue;
    columnar::encode_value(out, type, zone.min);
    columnar::encode_value(out, type, zone.max);
  }
}

Result<PropertyStatistics> read_property_statistics(std::string_view bytes,
                                                    const columnar::PropertyType& declared,
                                                    std::size_t batches) {
  base::ByteReader in(bytes);
  columnar::PropertyType stored;
  stored.kind = static_cast<columnar::ScalarKind>(in.u8());
  if (!columnar::is_readable_as(stored, declared)) in.fail();
  const auto read_value = [&] {
    if (in.failed()) return Value();
    Result<Value> value = columnar::decode_value(in, stored);
    return value ? columnar::convert_exactly(*std::move(value), declared.kind) : Value();
  };
  PropertyStatistics out;
  out.sketch.registers = in.array<SketchRegisters>();
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
    out.sample.push_back(read_value());
  out.zones.resize(batches);
  for (Zone& zone : out.zones) {
    zone.nulls = static_cast<std::uint32_t>(in.varint());
    out.nulls += zone.nulls;
    if (in.u8() == 0) continue;
    zone.min = read_value();
    zone.max = read_value();
  }
  BRAID_TRY(in.finish("the statistics of a property"));
  return out;
}

}  // namespace

void DistinctSketch::merge(const DistinctSketch& other) {
  for (std::size_t i = 0; i < registers.size(); ++i)
    registers[i] = std::max(registers[i], other.registers[i]);
}

double DistinctSketch::estimate() const {
  const auto size = static_cast<double>(registers.size());
  double sum = 0;
  double empty = 0;
  for (const std::uint8_t rank : registers) {
    sum += 1 / static_cast<double>(std::uint64_t{1} << (rank & 63U));
    empty += rank == 0 ? 1 : 0;
  }
  const double raw = 0.7213 / (1 + 1.079 / size) * size * size / sum;
  return std::round(raw <= 2.5 * size && empty > 0 ? size * std::log(size / empty) : raw);
}

std::string encode_statistics(const FragmentStatistics& statistics,
                              const schema::RecordType& type) {
  base::ByteWriter out;
  out.varint(statistics.rows);
  for (const DegreeStatistics* const degrees : {&statistics.out, &statistics.in}) {
    out.varint(degrees->nodes);
    if (degrees->nodes == 0) continue;
    out.varint(degrees->degree_max);
    out.varint(degrees->degree_squares);
    out.array(degrees->sketch.registers);
  }
  for (std::size_t i = 0; i < type.properties.size(); ++i) {
    const std::optional<PropertyStatistics>& property = statistics.properties[i];
    if (!property) continue;
    base::ByteWriter body;
    write_property_statistics(*property, type.properties[i].type.kind, body);
    out.varint(type.properties[i].id.value);
    out.bytes(body.view());
  }
  return std::move(out).take();
}

Result<FragmentStatistics> decode_statistics(std::string_view bytes, const schema::RecordType& type,
                                             std::size_t batches) {
  base::ByteReader in(bytes);
  FragmentStatistics out;
  out.rows = in.varint();
  for (DegreeStatistics* const degrees : {&out.out, &out.in}) {
    degrees->nodes = in.varint();
    if (degrees->nodes == 0) continue;
    degrees->degree_max = in.varint();
    degrees->degree_squares = in.varint();
    degrees->sketch.registers = in.array<SketchRegisters>();
  }
  out.properties.resize(type.properties.size());
  while (in.remaining() > 0) {
    const auto index = type.property_index(PropertyId{in.varint()});
    const std::string_view body = in.bytes();
    if (!index) continue;  // the property was dropped
    BRAID_ASSIGN(PropertyStatistics property,
                 read_property_statistics(body, type.properties[*index].type, batches));
    if (property.nulls > out.rows) in.fail();
    property.distinct =
        std::min(property.sketch.estimate(), static_cast<double>(out.rows - property.nulls));
    out.properties[*index] = std::move(property);
  }
  BRAID_TRY(in.finish("the statistics of a fragment"));
  return out;
}

}  // namespace braid::table
