// SPDX-License-Identifier: Apache-2.0
// The messages between Braid and its SQL worker process (README.md). They are never stored.
// Layer: sql. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/env/channel.h"
#include "base/util/coding.h"
#include "base/value/fields.h"

namespace braid::sql {

using Message = Value::Object;
using columnar::make_fields;

/// Besides one for each thread: the control channel, and one that all threads share.
inline constexpr std::size_t kFixedChannels = 2;

/// The value, or an empty one if it has another type.
template <class T>
const T& value_as(const Value& value) {
  static const T kEmpty{};
  return value.is<T>() ? *value.as<T>() : kEmpty;
}
/// Null if there is no such field.
const Value& field_value(const Message& message, std::string_view name);
template <class T = std::string>
const T& field(const Message& message, std::string_view name) {
  return value_as<T>(field_value(message, name));
}
void set_field(Message& message, std::string_view name, Value value);

std::string encode(const Message& message);
/// Errors: `corrupt`.
Result<Message> decode(std::string_view bytes);

/// A message drops the tags of temporal values, and has few levels. The flat form of a value keeps
/// the tags and has two levels; a vector becomes a list. Errors: `bad_request` for a value that is
/// deeper than any document.
Result<Value::List> flatten(const Value& value);
Value unflatten(const Value::List& parts);

/// How a column of a scan is sent. Each has the sections that are listed. `validity` is a bitmap,
/// or empty if there are no nulls.
enum class Encoding : std::uint8_t {
  kFixed,       ///< validity, values
  kText,        ///< validity, 32-bit offsets, bytes
  kDictionary,  ///< validity, offsets and bytes of the entries, entry numbers of 1, 2 or 4 bytes
  kValues,      ///< a message with the list `values`
};

/// Numbers and sections keep a message aligned to 8 bytes.
void write_number(env::Channel& channel, std::uint64_t number);
void write_section(env::Channel& channel, std::string_view bytes);
std::string_view read_section(base::ByteReader& reader);

}  // namespace braid::sql
