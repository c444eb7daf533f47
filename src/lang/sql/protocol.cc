// SPDX-License-Identifier: Apache-2.0
#include "lang/sql/protocol.h"

#include <algorithm>
#include <utility>

namespace braid::sql {
namespace {

std::size_t padding_after(std::size_t size) { return (8 - size % 8) % 8; }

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

bool same_name(std::string_view left, std::string_view right) {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
  return std::ranges::equal(left, right, {}, lower, lower);
}

}  // namespace braid::sql
