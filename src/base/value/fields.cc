// SPDX-License-Identifier: Apache-2.0
#include "base/value/fields.h"

#include <algorithm>
#include <bit>
#include <cstdint>
#include <span>
#include <string>
#include <variant>

namespace braid::columnar {
namespace {

// These numbers are stored.
enum class FieldTag : std::uint8_t {
  null = 0,
  no = 1,
  yes = 2,
  i32 = 3,
  i64 = 4,
  u32 = 5,
  u64 = 6,
  f32 = 7,
  f64 = 8,
  text = 9,
  blob = 10,
  date = 11,
  date_time = 12,
  list = 13,
  vector = 14,
  object = 15,
  tagged = 16,  // only in cells
};

constexpr int kCellDepthMax = 256;

class FieldWriter {
 public:
  explicit FieldWriter(base::ByteWriter& out, bool keeps_tags = false)
      : out_(out), keeps_tags_(keeps_tags) {}

  void put(const Value& value) {
    if (keeps_tags_ && value.tag() != Value::Tag::kNone)
      tagged(FieldTag::tagged).u8(static_cast<std::uint8_t>(value.tag()));
    std::visit(*this, value.variant());
  }

  void members(const Value::Object& object) {
    out_.varint(object.names.size());
    for (std::size_t i = 0; i < object.names.size(); ++i) {
      out_.bytes(object.names[i]);
      put(object.values[i]);
    }
  }

  void operator()(Null /*unused*/) { tagged(FieldTag::null); }
  void operator()(bool value) { tagged(value ? FieldTag::yes : FieldTag::no); }
  void operator()(std::int32_t value) {
    tagged(FieldTag::i32).u32(static_cast<std::uint32_t>(value));
  }
  void operator()(std::int64_t value) {
    tagged(FieldTag::i64).u64(static_cast<std::uint64_t>(value));
  }
  void operator()(std::uint32_t value) { tagged(FieldTag::u32).u32(value); }
  void operator()(std::uint64_t value) { tagged(FieldTag::u64).u64(value); }
  void operator()(float value) { tagged(FieldTag::f32).u32(std::bit_cast<std::uint32_t>(value)); }
  void operator()(double value) { tagged(FieldTag::f64).u64(std::bit_cast<std::uint64_t>(value)); }
  void operator()(const std::string& value) { tagged(FieldTag::text).bytes(value); }
  void operator()(const Blob& value) { tagged(FieldTag::blob).bytes(value.bytes); }
  void operator()(Date value) {
    tagged(FieldTag::date).u32(static_cast<std::uint32_t>(value.days));
  }
  void operator()(DateTime value) {
    tagged(FieldTag::date_time).u64(static_cast<std::uint64_t>(value.ms));
  }
  void operator()(const Value::List& list) {
    tagged(FieldTag::list).varint(list.size());
    for (const Value& member : list) put(member);
  }
  void operator()(const Value::Vector& vector) {
    tagged(FieldTag::vector).varint(vector.size());
    for (const float member : vector) out_.u32(std::bit_cast<std::uint32_t>(member));
  }
  void operator()(const Value::Object& object) {
    tagged(FieldTag::object);
    members(object);
  }

 private:
  base::ByteWriter& tagged(FieldTag tag) {
    out_.u8(static_cast<std::uint8_t>(tag));
    return out_;
  }

  base::ByteWriter& out_;
  bool keeps_tags_;
};

Value read_field_value(base::ByteReader& in, int depth, bool is_cell);

Value::Object read_field_members(base::ByteReader& in, int depth, bool is_cell) {
  Value::Object object;
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    object.names.emplace_back(in.bytes());
    object.values.push_back(read_field_value(in, depth + 1, is_cell));
  }
  return object;
}

Value read_tagged_cell(base::ByteReader& in, int depth) {
  const auto tag = static_cast<Value::Tag>(in.u8());
  const bool is_element = tag >= Value::Tag::kNode && tag <= Value::Tag::kPath;
  const auto kind = static_cast<FieldTag>(in.u8());
  if (tag == Value::Tag::kNone || tag > Value::Tag::kPoint ||
      kind != (is_element ? FieldTag::object : FieldTag::text))
    in.fail();
  if (in.failed()) return {};
  return Value::tagged(
      tag, is_element ? Value(read_field_members(in, depth, true)) : std::string(in.bytes()));
}

Value read_field_value(base::ByteReader& in, int depth, bool is_cell) {
  if (depth > (is_cell ? kCellDepthMax : kFieldDepthMax)) in.fail();
  if (in.failed()) return {};
  switch (static_cast<FieldTag>(in.u8())) {
    case FieldTag::null: return {};
    case FieldTag::no: return false;
    case FieldTag::yes: return true;
    case FieldTag::i32: return static_cast<std::int32_t>(in.u32());
    case FieldTag::i64: return static_cast<std::int64_t>(in.u64());
    case FieldTag::u32: return in.u32();
    case FieldTag::u64: return in.u64();
    case FieldTag::f32: return std::bit_cast<float>(in.u32());
    case FieldTag::f64: return std::bit_cast<double>(in.u64());
    case FieldTag::text: return std::string(in.bytes());
    case FieldTag::blob: return Blob{std::string(in.bytes())};
    case FieldTag::date: return Date{static_cast<std::int32_t>(in.u32())};
    case FieldTag::date_time: return DateTime{static_cast<std::int64_t>(in.u64())};
    case FieldTag::list: {
      Value::List list;
      for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
        list.push_back(read_field_value(in, depth + 1, is_cell));
      }
      return list;
    }
    case FieldTag::vector: {
      Value::Vector vector;
      for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
        vector.push_back(std::bit_cast<float>(in.u32()));
      }
      return vector;
    }
    case FieldTag::object: return read_field_members(in, depth, is_cell);
    case FieldTag::tagged:
      if (is_cell) return read_tagged_cell(in, depth);
      break;
  }
  in.fail();
  return {};
}

bool are_encodable(std::span<const Value> values, int depth_left) {
  return std::all_of(values.begin(), values.end(), [depth_left](const Value& value) {
    if (depth_left == 0) return false;
    if (const auto* const list = value.as<Value::List>())
      return are_encodable(*list, depth_left - 1);
    const auto* const object = value.as<Value::Object>();
    return object == nullptr || (object->names.size() == object->values.size() &&
                                 are_encodable(object->values, depth_left - 1));
  });
}

}  // namespace

Value::Object make_fields(std::initializer_list<std::pair<std::string_view, Value>> fields) {
  Value::Object object;
  object.names.reserve(fields.size());
  object.values.reserve(fields.size());
  for (const auto& [name, value] : fields) {
    object.names.emplace_back(name);
    object.values.push_back(value);
  }
  return object;
}

void append_field(Value::Object& fields, std::string_view name, Value value) {
  fields.names.emplace_back(name);
  fields.values.push_back(std::move(value));
}

const Value* find_field(const Value::Object& fields, std::string_view name) {
  const auto i =
      static_cast<std::size_t>(std::ranges::find(fields.names, name) - fields.names.begin());
  return i < fields.names.size() && i < fields.values.size() ? &fields.values[i] : nullptr;
}

Status check_fields(const Value::Object& fields) {
  if (fields.names.size() == fields.values.size() && are_encodable(fields.values, kFieldDepthMax))
    return Unit{};
  return Error(ErrorCode::bad_request,
               "the arguments are nested too deeply, or an object lacks a value for a name")
      .with("limit", kFieldDepthMax);
}

void put_fields(base::ByteWriter& writer, const Value::Object& fields) {
  FieldWriter(writer).members(fields);
}

Value::Object read_fields(base::ByteReader& reader) { return read_field_members(reader, 0, false); }

bool put_cell(base::ByteWriter& writer, const Value& cell) {
  if (!are_encodable({&cell, 1}, kCellDepthMax)) return false;
  FieldWriter(writer, true).put(cell);
  return true;
}

Value read_cell(base::ByteReader& reader) { return read_field_value(reader, 1, true); }

}  // namespace braid::columnar
