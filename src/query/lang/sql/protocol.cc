// SPDX-License-Identifier: Apache-2.0
#include "query/lang/sql/protocol.h"

#include <algorithm>
#include <utility>

#include "base/value/document.h"

namespace braid::sql {
namespace {

std::size_t padding_after(std::size_t size) { return (8 - size % 8) % 8; }

/// A document in a column of a batch of rows, with room for lists and structs around it.
constexpr std::size_t kFlatDepthMax = columnar::kDocumentDepthMax + columnar::kFieldDepthMax;

/// In pre-order. An object among the parts describes a list, an object or a tagged string.
bool append_parts(const Value& value, std::size_t depth, Value::List& parts) {
  if (depth > kFlatDepthMax) return false;
  const Value::List* children = value.as<Value::List>();
  if (const auto* const object = value.as<Value::Object>()) {
    if (object->names.size() != object->values.size()) return false;
    children = &object->values;
    parts.emplace_back(
        make_fields({{"names", Value::List(object->names.begin(), object->names.end())}}));
  } else if (children != nullptr) {
    parts.emplace_back(make_fields({{"size", std::uint64_t{children->size()}}}));
  } else if (const auto* const vector = value.as<Value::Vector>()) {
    parts.emplace_back(make_fields({{"size", std::uint64_t{vector->size()}}}));
    parts.insert(parts.end(), vector->begin(), vector->end());
  } else if (value.tag() != Value::Tag::kNone) {
    parts.emplace_back(
        make_fields({{"tag", static_cast<std::uint64_t>(value.tag())}, {"text", value}}));
  } else {
    parts.push_back(value);
  }
  return children == nullptr || std::ranges::all_of(*children, [&](const Value& child) {
           return append_parts(child, depth + 1, parts);
         });
}

Value take_part(const Value::List& parts, std::size_t& next, std::size_t depth) {
  if (next == parts.size()) return {};
  const Value& part = parts[next++];
  if (!part.is<Message>() || depth > kFlatDepthMax) return part;
  const Message& described = *part.as<Message>();
  if (const std::uint64_t tag = field<std::uint64_t>(described, "tag"); tag != 0)
    return Value::tagged(static_cast<Value::Tag>(tag), field(described, "text"));
  if (const auto* const size = field_value(described, "size").as<std::uint64_t>()) {
    Value::List list;
    while (list.size() < *size && next < parts.size())
      list.push_back(take_part(parts, next, depth + 1));
    return list;
  }
  Value::Object object;
  for (const Value& name : field<Value::List>(described, "names"))
    set_field(object, value_as<std::string>(name), take_part(parts, next, depth + 1));
  return object;
}

}  // namespace

const Value& field_value(const Message& message, std::string_view name) {
  static const Value kNull;
  const Value* const found = columnar::find_field(message, name);
  return found == nullptr ? kNull : *found;
}

void set_field(Message& message, std::string_view name, Value value) {
  message.names.emplace_back(name);
  message.values.push_back(std::move(value));
}

std::string encode(const Message& message) {
  base::ByteWriter writer;
  columnar::put_fields(writer, message);
  return std::move(writer).take();
}

Result<Message> decode(std::string_view bytes) {
  base::ByteReader reader(bytes);
  Message message = columnar::read_fields(reader);
  BRAID_TRY(reader.finish("SQL data"));
  return message;
}

Result<Value::List> flatten(const Value& value) {
  Value::List parts;
  if (append_parts(value, 0, parts)) return parts;
  return Error(ErrorCode::bad_request,
               "a value is nested too deeply, or an object lacks a value for a name")
      .with("limit", columnar::kDocumentDepthMax);
}

Value unflatten(const Value::List& parts) {
  std::size_t next = 0;
  return take_part(parts, next, 0);
}

void write_number(env::Channel& channel, std::uint64_t number) {
  channel.write({reinterpret_cast<const char*>(&number), sizeof number});
}

void write_section(env::Channel& channel, std::string_view bytes) {
  write_number(channel, bytes.size());
  channel.write(bytes);
  channel.write(std::string(padding_after(bytes.size()), '\0'));
}

std::string_view read_section(base::ByteReader& reader) {
  const std::string_view bytes = reader.raw(reader.u64());
  reader.raw(padding_after(bytes.size()));
  return bytes;
}

}  // namespace braid::sql
