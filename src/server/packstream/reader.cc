// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <bit>
#include <numeric>
#include <utility>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "base/value/float_list.h"
#include "query/datum/budget.h"
#include "server/packstream/structures.h"

namespace braid::packstream {
namespace {

/// A repeated key keeps its first place and gets its last value.
void merge_repeated_keys(Value::Object& map) {
  constexpr std::size_t kComparedKeysMax = 8;
  std::vector<std::string>& names = map.names;
  const auto is_unique = [&](const auto& name) { return std::ranges::count(names, name) == 1; };
  if (names.size() <= kComparedKeysMax && std::ranges::all_of(names, is_unique)) return;
  // Sorted and not hashed, because the sender chooses the keys.
  std::vector<std::size_t> order(names.size());
  std::iota(order.begin(), order.end(), std::size_t{0});
  std::ranges::sort(order, {},
                    [&](std::size_t i) { return std::pair(std::string_view(names[i]), i); });
  std::vector<bool> is_repeat(names.size());
  for (std::size_t i = order.size() - 1; i > 0; --i) {
    if (names[order[i]] != names[order[i - 1]]) continue;
    map.values[order[i - 1]] = std::move(map.values[order[i]]);
    is_repeat[order[i]] = true;
  }
  std::size_t kept = 0;
  for (std::size_t i = 0; i < names.size(); ++i) {
    if (is_repeat[i]) continue;
    if (kept != i) {
      names[kept] = std::move(names[i]);
      map.values[kept] = std::move(map.values[i]);
    }
    ++kept;
  }
  names.resize(kept);
  map.values.resize(kept);
}

class MessageReader {
 public:
  MessageReader(std::string_view bytes, Dialect dialect, const Hold& hold)
      : bytes_(bytes), dialect_(dialect), hold_(hold) {}

  Result<Message> read() {
    BRAID_ASSIGN(const std::string_view head, take(2));
    const auto marker = static_cast<std::uint8_t>(head[0]);
    if ((marker & 0xF0U) != kStructure) return malformed("a message must be a structure", 0);
    Message message{static_cast<Signature>(head[1])};
    BRAID_TRY(read_values(marker & 0x0FU, 0, message.fields));
    if (at_ != bytes_.size()) return malformed("bytes follow the last field", at_);
    return message;
  }

 private:
  static constexpr std::uint64_t kHoldStepBytes = 64U << 10U;
  /// Space for more values than this is allocated only as they are read.
  static constexpr std::size_t kReservedValuesMax = 16;

  static Error malformed(std::string_view cause, std::size_t byte) {
    return Error(ErrorCode::parse_error,
                 fmt::format("the message is not valid PackStream at byte {}: {}", byte, cause))
        .with("byte", byte);
  }

  /// Counts twice: a growing list is moved, and a statement copies its parameters.
  Status hold(std::uint64_t bytes) {
    unreported_bytes_ += 2 * bytes;
    if (unreported_bytes_ < kHoldStepBytes || !hold_) return Unit{};
    return hold_(std::exchange(unreported_bytes_, 0));
  }

  Result<std::string_view> take(std::size_t size) {
    if (size > bytes_.size() - at_) return malformed("it ends inside a value", bytes_.size());
    return bytes_.substr(std::exchange(at_, at_ + size), size);
  }

  Status read_values(std::size_t count, std::size_t depth, Value::List& out) {
    out.reserve(std::min(count, kReservedValuesMax));
    for (std::size_t i = 0; i < count; ++i) {
      BRAID_ASSIGN(Value value, read_value(depth));
      out.push_back(std::move(value));
    }
    return Unit{};
  }

  Result<Value> read_value(std::size_t depth) {
    if (depth > datum::kDatumDepthMax) {
      return Error(ErrorCode::resource_limit, "lists and maps are nested too deeply; flatten them")
          .with("resource", "query_value_depth")
          .with("limit", datum::kDatumDepthMax);
    }
    BRAID_TRY(hold(sizeof(Value)));
    BRAID_ASSIGN(const std::string_view first, take(1));
    if (signed_of(first) >= kTinyIntegerMin) return Value(signed_of(first));
    const auto marker = static_cast<std::uint8_t>(first[0]);
    switch (marker & 0xF0U) {
      case kTinyString: return read_text(marker & 0x0FU, false);
      case kTinyList: return read_list(marker & 0x0FU, depth);
      case kTinyMap: return read_map(marker & 0x0FU, depth);
      case kStructure: return read_structure(marker & 0x0FU, depth);
      default: break;
    }
    const unsigned family = marker & 0xFCU;
    if (family < kBytes || family > kMap || (marker & 3U) == 3) return read_scalar(marker);
    BRAID_ASSIGN(const std::string_view size, take(std::size_t{1} << (marker & 3U)));
    if (family == kList) return read_list(unsigned_of(size), depth);
    if (family == kMap) return read_map(unsigned_of(size), depth);
    return read_text(unsigned_of(size), family == kBytes);
  }

  Result<Value> read_scalar(std::uint8_t marker) {
    if (marker == kNull) return Value();
    if (marker == kFalse || marker == kTrue) return Value(marker == kTrue);
    if (marker == kFloat64) {
      BRAID_ASSIGN(const std::string_view bits, take(8));
      return Value(std::bit_cast<double>(unsigned_of(bits)));
    }
    if (marker == kUuid && dialect_.version >= ProtocolVersion{6, 1}) {
      return Error(ErrorCode::type_error, "Braid has no UUID type; send it as a string")
          .with("byte", at_ - 1);
    }
    if ((marker & 0xFCU) != kInteger)
      return malformed(fmt::format("the marker 0x{:02X} is reserved", marker), at_ - 1);
    BRAID_ASSIGN(const std::string_view bits, take(std::size_t{1} << (marker & 3U)));
    return Value(signed_of(bits));
  }

  Result<Value> read_text(std::size_t size, bool is_binary) {
    BRAID_ASSIGN(const std::string_view text, take(size));
    BRAID_TRY(hold(size));
    if (is_binary) return Value(Blob{std::string(text)});
    const bool is_ascii =
        std::ranges::all_of(text, [](char byte) { return static_cast<std::uint8_t>(byte) < 0x80; });
    if (const std::size_t end = is_ascii ? size : base::utf8_end(text); end != size)
      return malformed("a string is not UTF-8; send binary data as bytes", at_ - size + end);
    return Value(std::string(text));
  }

  Result<Value> read_list(std::size_t size, std::size_t depth) {
    Value::List list;
    BRAID_TRY(read_values(size, depth + 1, list));
    return columnar::list_value(std::move(list));
  }

  Result<Value> read_map(std::size_t size, std::size_t depth) {
    Value::Object map;
    map.names.reserve(std::min(size, kReservedValuesMax));
    map.values.reserve(map.names.capacity());
    for (std::size_t i = 0; i < size; ++i) {
      const std::size_t start = at_;
      BRAID_ASSIGN(const Value key, read_value(depth + 1));
      const auto* const name = key.as<std::string>();
      if (name == nullptr || key.tag() != Value::Tag::kNone)
        return malformed("the key of a map must be a string", start);
      BRAID_ASSIGN(Value value, read_value(depth + 1));
      map.names.push_back(*name);
      map.values.push_back(std::move(value));
    }
    merge_repeated_keys(map);
    return Value(std::move(map));
  }

  Result<Value> read_structure(std::size_t size, std::size_t depth) {
    const std::size_t start = at_ - 1;
    BRAID_ASSIGN(const std::string_view tag, take(1));
    Value::List fields;
    BRAID_TRY(read_values(size, depth + 1, fields));
    Result<Value> value =
        structure_value(static_cast<Structure>(tag[0]), fields, dialect_,
                        [this](std::uint64_t count) { return hold(count * sizeof(Value)); });
    if (!value) return value.error().with("byte", start);
    return value;
  }

  std::string_view bytes_;
  Dialect dialect_;
  const Hold& hold_;
  std::size_t at_ = 0;
  std::uint64_t unreported_bytes_ = 0;
};

}  // namespace

Result<Message> read_message(std::string_view bytes, Dialect dialect, const Hold& hold) {
  return MessageReader(bytes, dialect, hold).read();
}

bool join_chunks(std::string_view& input, std::string& message) {
  while (input.size() >= 2) {
    const std::size_t size = unsigned_of(input.substr(0, 2));
    if (input.size() < 2 + size) break;
    message.append(input.substr(2, size));
    input.remove_prefix(2 + size);
    if (size == 0 && !message.empty()) return true;
  }
  return false;
}

}  // namespace braid::packstream
