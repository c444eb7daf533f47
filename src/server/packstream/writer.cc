// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <array>
#include <bit>
#include <cstring>
#include <optional>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>

#include "base/temporal/iso.h"
#include "base/value/fields.h"
#include "base/value/float_list.h"
#include "base/value/integer_id.h"
#include "braid/point.h"
#include "query/datum/convert.h"
#include "server/packstream/markers.h"

namespace braid::packstream {
namespace {

/// The distinct nodes or edges of a path, in the order of their first occurrence.
struct DistinctElements {
  std::vector<const Value*> values;
  std::unordered_map<std::string_view, std::int64_t> indexes;

  std::int64_t index_of(std::string_view id, const Value& value) {
    const auto [entry, is_new] = indexes.try_emplace(id, std::ssize(values));
    if (is_new) values.push_back(&value);
    return entry->second;
  }
};

/// Writes one message. After an error it keeps writing, and finish() discards the bytes.
class MessageWriter {
 public:
  MessageWriter(std::string& out, Signature signature, std::size_t fields, Dialect dialect)
      : out_(out), start_(out.size()), dialect_(dialect) {
    out_.append(2, '\0');
    put_marked<1>(kStructure + fields, static_cast<std::uint8_t>(signature));
  }

  void put_value(const Value& value) {
    switch (value.tag()) {
      case Value::Tag::kNone:
        if (const auto floats = columnar::floats_of(value)) return put(*floats);
        return std::visit([this](const auto& held) { this->put(held); }, value.variant());
      case Value::Tag::kNode: return put_node(value);
      case Value::Tag::kEdge: return put_edge(value);
      case Value::Tag::kPath: return put_path(value);
      case Value::Tag::kPoint: return put_point(value);
      default: return put_temporal(value);
    }
  }

  void put(std::span<const Value> list) {
    put_size(kTinyList, kList, list.size());
    for (const Value& element : list) put_value(element);
  }

  /// Moves the chunks apart, last one first, to make space for their sizes.
  Status finish() {
    if (error_) {
      out_.resize(start_);
      return *error_;
    }
    constexpr std::size_t kChunkBytesMax = 0xFFFF;
    const std::size_t total = out_.size() - start_ - 2;
    const std::size_t chunks = (total + kChunkBytesMax - 1) / kChunkBytesMax;
    out_.append(2 * chunks, '\0');
    for (std::size_t i = chunks; i-- > 0;) {
      const std::size_t size = std::min(kChunkBytesMax, total - i * kChunkBytesMax);
      char* const header = out_.data() + start_ + i * (kChunkBytesMax + 2);
      if (i > 0) std::memmove(header + 2, header + 2 - 2 * i, size);
      header[0] = static_cast<char>(size >> 8U);
      header[1] = static_cast<char>(size);
    }
    return Unit{};
  }

 private:
  void fail(std::string message) {
    if (!error_) error_ = Error(ErrorCode::type_error, std::move(message));
  }
  bool has_element_ids() const { return dialect_.version.major >= 5; }

  template <std::size_t kWidth>
  void put_marked(std::size_t marker, std::uint64_t bits) {
    std::array<char, kWidth + 1> bytes{static_cast<char>(marker)};
    for (std::size_t i = 0; i < kWidth; ++i) bytes[kWidth - i] = static_cast<char>(bits >> (8 * i));
    out_.append(bytes.data(), bytes.size());
  }
  void put_size(std::size_t marker, std::size_t size) {
    if (size <= 0xFF) return put_marked<1>(marker, size);
    if (size <= 0xFFFF) return put_marked<2>(marker + 1, size);
    if (!std::in_range<std::int32_t>(size))
      fail("a value is too large for Bolt; return it in parts");
    put_marked<4>(marker + 2, size);
  }
  void put_size(std::size_t tiny_marker, std::size_t marker, std::size_t size) {
    if (size > 0x0F) return put_size(marker, size);
    out_.push_back(static_cast<char>(tiny_marker + size));
  }
  void begin_structure(Structure tag, std::size_t fields) {
    put_marked<1>(kStructure + fields, static_cast<std::uint8_t>(tag));
  }
  template <class... Fields>
  void put_structure(Structure tag, const Fields&... fields) {
    begin_structure(tag, sizeof...(fields));
    (put(fields), ...);
  }

  void put(Null /*null*/) { out_.push_back(static_cast<char>(kNull)); }
  void put(bool truth) { out_.push_back(static_cast<char>(truth ? kTrue : kFalse)); }
  void put(std::int32_t number) { put(std::int64_t{number}); }
  void put(std::uint32_t number) { put(std::int64_t{number}); }
  void put(std::uint64_t number) {
    if (std::in_range<std::int64_t>(number)) return put(static_cast<std::int64_t>(number));
    fail(fmt::format("{} does not fit Bolt's signed 64-bit integers; convert it with toString()",
                     number));
  }
  void put(std::int64_t number) {
    const auto bits = static_cast<std::uint64_t>(number);
    if (number >= kTinyIntegerMin && number <= 0x7F) return out_.push_back(static_cast<char>(bits));
    if (std::in_range<std::int8_t>(number)) return put_marked<1>(kInteger, bits);
    if (std::in_range<std::int16_t>(number)) return put_marked<2>(kInteger + 1, bits);
    if (std::in_range<std::int32_t>(number)) return put_marked<4>(kInteger + 2, bits);
    put_marked<8>(kInteger + 3, bits);
  }
  void put(double number) { put_marked<8>(kFloat64, std::bit_cast<std::uint64_t>(number)); }
  void put(float number) { put(datum::widen(number, datum::F32As::decimal)); }
  void put(std::string_view text) {
    put_size(kTinyString, kString, text.size());
    out_.append(text);
  }
  void put(const Blob& blob) {
    put_size(kBytes, blob.bytes.size());
    out_.append(blob.bytes);
  }
  void put(Date date) { put_structure(Structure::kDate, date.days); }
  void put(DateTime instant) { put_moment(temporal::from_epoch_ms(instant.ms)); }
  void put(const Value::Vector& vector) { put(columnar::FloatSpan(std::span(vector))); }
  void put(const columnar::FloatSpan& floats) {
    put_size(kTinyList, kList, floats.size());
    floats.for_each([this](std::size_t /*position*/, double number) { put(number); });
  }
  void put(const Value::Object& map) {
    put_size(kTinyMap, kMap, map.names.size());
    for (std::size_t i = 0; i < map.names.size(); ++i) {
      put(map.names[i]);
      put_value(map.values[i]);
    }
  }

  void put_point(const Value& value) {
    const std::optional<PointValue> point = as_point(value);
    if (!point) return fail("a point is malformed");
    const auto srid = static_cast<std::int64_t>(point->system);
    if (!point->has_z()) return put_structure(Structure::kPoint2d, srid, point->x, point->y);
    put_structure(Structure::kPoint3d, srid, point->x, point->y, point->z);
  }

  void put_temporal(const Value& value) {
    const auto* const text = value.as<std::string>();
    if (text == nullptr) return fail("a temporal value is malformed");
    if (value.tag() == Value::Tag::kDuration) {
      const auto amount = temporal::parse_duration(*text);
      if (!amount) return fail(amount.error().message());
      return put_structure(Structure::kDuration, amount->months, amount->days, amount->seconds,
                           amount->nanos);
    }
    const auto moment = temporal::parse_moment(static_cast<temporal::Kind>(value.tag()), *text,
                                               temporal::StatedOffset::trust);
    if (!moment) return fail(moment.error().message());
    put_moment(*moment);
  }

  void put_moment(const temporal::Moment& moment) {
    const temporal::Zone& zone = moment.zone;
    const std::int64_t seconds = moment.epoch_seconds();
    const std::int64_t ns = moment.nanos % temporal::kSecondNs;
    switch (moment.kind) {
      case temporal::Kind::date: return put_structure(Structure::kDate, moment.days);
      case temporal::Kind::local_time: return put_structure(Structure::kLocalTime, moment.nanos);
      case temporal::Kind::time: return put_structure(Structure::kTime, moment.nanos, zone.offset);
      case temporal::Kind::local_date_time:
        return put_structure(Structure::kLocalDateTime, seconds, ns);
      case temporal::Kind::date_time: break;
    }
    if (counts_in_utc(dialect_)) {
      if (!zone.name.empty())
        return put_structure(Structure::kNamedDateTime, seconds, ns, zone.name);
      return put_structure(Structure::kOffsetDateTime, seconds, ns, zone.offset);
    }
    // With only its zone name, the second of two equal local times would be read as the first.
    const auto as_read = temporal::at_local_time(moment.days, moment.nanos, zone);
    if (!zone.name.empty() && as_read && as_read->epoch_seconds() == seconds)
      return put_structure(Structure::kLegacyNamedDateTime, seconds + zone.offset, ns, zone.name);
    put_structure(Structure::kLegacyOffsetDateTime, seconds + zone.offset, ns, zone.offset);
  }

  /// Fails and returns an empty T if the member is missing.
  template <class T>
  const T& member(const Value& element, std::string_view name) {
    const auto* const object = element.as<Value::Object>();
    const T* const found = object == nullptr ? nullptr : columnar::find_field_as<T>(*object, name);
    if (found != nullptr) return *found;
    fail(fmt::format("a node, relationship or path lacks its member {}", name));
    static const T kEmpty;
    return kEmpty;
  }

  void put_properties(const Value& element) {
    const auto* const object = element.as<Value::Object>();
    if (object == nullptr) return;
    const auto is_property = [object](std::size_t i) {
      const std::string& name = object->names[i];
      return (!name.starts_with('@') || name.starts_with("@@")) && !object->values[i].is_null();
    };
    std::size_t count = 0;
    for (std::size_t i = 0; i < object->names.size(); ++i) count += is_property(i) ? 1U : 0U;
    put_size(kTinyMap, kMap, count);
    for (std::size_t i = 0; i < object->names.size(); ++i) {
      if (!is_property(i)) continue;
      const std::string_view name = object->names[i];
      put(name.substr(name.starts_with('@') ? 1 : 0));
      put_value(object->values[i]);
    }
  }

  void put_node(const Value& node) {
    const std::string_view id = member<std::string>(node, "@id");
    begin_structure(Structure::kNode, has_element_ids() ? 4 : 3);
    put(columnar::integer_id(id));
    put(member<Value::List>(node, "@labels"));
    put_properties(node);
    if (has_element_ids()) put(id);
  }

  void put_edge(const Value& edge) {
    const std::array<std::string_view, 3> ids = {member<std::string>(edge, "@id"),
                                                 member<std::string>(edge, "@src"),
                                                 member<std::string>(edge, "@dst")};
    put_edge(edge, Structure::kEdge, ids);
  }

  void put_edge(const Value& edge, Structure tag, std::span<const std::string_view> ids) {
    begin_structure(tag, 2 + ids.size() * (has_element_ids() ? 2 : 1));
    for (const std::string_view id : ids) put(columnar::integer_id(id));
    put(member<std::string>(edge, "@type"));
    put_properties(edge);
    if (!has_element_ids()) return;
    for (const std::string_view id : ids) put(id);
  }

  void put_path(const Value& path) {
    const std::span<const Value> nodes = member<Value::List>(path, "nodes");
    const std::span<const Value> edges = member<Value::List>(path, "edges");
    if (nodes.size() != edges.size() + 1) return fail("a path must have one more node than edges");
    DistinctElements distinct_nodes;
    DistinctElements distinct_edges;
    std::vector<std::int64_t> steps;
    std::string_view node_id = member<std::string>(nodes[0], "@id");
    distinct_nodes.index_of(node_id, nodes[0]);
    for (std::size_t i = 0; i < edges.size(); ++i) {
      const std::int64_t edge =
          1 + distinct_edges.index_of(member<std::string>(edges[i], "@id"), edges[i]);
      steps.push_back(member<std::string>(edges[i], "@src") == node_id ? edge : -edge);
      node_id = member<std::string>(nodes[i + 1], "@id");
      steps.push_back(distinct_nodes.index_of(node_id, nodes[i + 1]));
    }
    begin_structure(Structure::kPath, 3);
    put_size(kTinyList, kList, distinct_nodes.values.size());
    for (const Value* node : distinct_nodes.values) put_node(*node);
    put_size(kTinyList, kList, distinct_edges.values.size());
    for (const Value* edge : distinct_edges.values) {
      const std::string_view id = member<std::string>(*edge, "@id");
      put_edge(*edge, Structure::kEdgeOfPath, {&id, 1});
    }
    put_size(kTinyList, kList, steps.size());
    for (const std::int64_t step : steps) put(step);
  }

  std::string& out_;
  std::size_t start_;
  Dialect dialect_;
  std::optional<Error> error_;
};

}  // namespace

Status write_message(std::string& out, Signature signature, std::span<const Value> fields,
                     Dialect dialect) {
  if (fields.size() > 0x0F) return Error(ErrorCode::type_error, "a message has at most 15 fields");
  MessageWriter writer(out, signature, fields.size(), dialect);
  for (const Value& field : fields) writer.put_value(field);
  return writer.finish();
}

Status write_record(std::string& out, std::span<const Value> row, Dialect dialect) {
  MessageWriter writer(out, Signature::kRecord, 1, dialect);
  writer.put(row);
  return writer.finish();
}

}  // namespace braid::packstream
