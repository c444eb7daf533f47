// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/request_digest.h"

#include <algorithm>
#include <optional>

#include "base/util/coding.h"
#include "base/value/float_list.h"
#include "base/value/value_text.h"
#include "engine/statements/front_end.h"
#include "engine/statements/parameter_notation.h"
#include "engine/statements/script.h"
#include "engine/statements/script_scanner.h"

namespace braid::engine {
namespace {

// JSON does not tell 1 from 1.0, or a date from its text, but an untyped parameter does.
void put_types(base::ByteWriter& writer, const Value& value) {
  const bool is_float = value.is<double>() || value.is<float>();
  writer.u8(is_float ? 1 : value.is<Date>() || value.is<DateTime>() ? 2 : value.is<Blob>() ? 3 : 0);
  writer.u8(static_cast<std::uint8_t>(value.tag()));
  const auto* const object = value.as<Value::Object>();
  if (const auto* const parts = object != nullptr ? &object->values : value.as<Value::List>()) {
    for (const Value& part : *parts) put_types(writer, part);
  }
}

/// Replaces each list of floats that can be packed by the digest of its numbers, so that they are
/// not printed. Nothing if the value has no such list.
std::optional<Value> with_digested_floats(const Value& value) {
  if (const auto floats = columnar::floats_of(value))
    return Value::tagged(Value::Tag::kPath, base::hex_of(base::sha256(floats->bytes())));
  if (const auto* const vector = value.as<Value::Vector>())
    return with_digested_floats(columnar::float_list(columnar::FloatSpan(std::span(*vector))));
  const auto* const object = value.as<Value::Object>();
  const auto* const parts = object != nullptr ? &object->values : value.as<Value::List>();
  if (parts == nullptr) return std::nullopt;
  if (object == nullptr && parts->size() >= columnar::kPackedFloatsMin &&
      parts->front().is<double>()) {
    if (const Value packed = columnar::list_value(*parts); columnar::floats_of(packed))
      return with_digested_floats(packed);
  }
  Value::List changed;
  for (std::size_t i = 0; i < parts->size(); ++i) {
    std::optional<Value> part = with_digested_floats((*parts)[i]);
    if (!part) continue;
    if (changed.empty()) changed = *parts;
    changed[i] = *std::move(part);
  }
  if (changed.empty()) return std::nullopt;
  if (object == nullptr) return Value(std::move(changed));
  return Value::tagged(value.tag(), Value::Object{object->names, std::move(changed)});
}

/// Trims the statement inside the query that Script puts around bare .gq.
void trim_bare_gq(QueryText& query, std::string& storage) {
  const std::string_view text = *query.digested;
  if (!text.starts_with(kBareGqHead) || !text.ends_with("\n}")) return;
  const std::string_view head = text.substr(0, text.find('\n') + 1);
  if (!head.ends_with(") {\n") || head.find_first_of("/\"\r") != std::string_view::npos) return;
  std::string_view body = text.substr(head.size());
  body.remove_suffix(std::min<std::size_t>(body.size(), 2));
  const std::string_view inner = trimmed(body, Language::kGq);
  if (inner.size() != body.size())
    query.digested = storage.append(head).append(inner).append("\n}");
}

}  // namespace

// `all` is consent and no part of it: who was asked for that at the first attempt sends the retry
// without.
base::Digest statement_digest(const QueryText& query, const Parameters& parameters) {
  constexpr std::string_view kPrefixes[] = {"mutate\n", "cypher\n", "sql\n", "graphql\n",
                                            "sparql\n"};
  base::ByteWriter writer;
  writer.bytes(query.digested.value_or(query.text));
  writer.bytes(query.name);
  writer.u8(static_cast<std::uint8_t>(query.place));
  writer.varint(parameters.size() - parameters.count(kNotationParameter));
  for (const auto& [name, given] : parameters) {
    if (name == kNotationParameter) continue;  // a retry may use another interface
    const std::optional<Value> digested =
        query.language == Language::kGq ? std::nullopt : with_digested_floats(given);
    const Value& value = digested ? *digested : given;
    std::string json;
    columnar::append_json(json, value);
    writer.bytes(name);
    writer.bytes(json);
    if (query.language != Language::kGq) put_types(writer, value);
  }
  return base::sha256({kPrefixes[static_cast<std::size_t>(query.language)], writer.view()});
}

QueryText identified(QueryText query, std::string& storage) {
  query.digested = trimmed(query.text, query.language);
  if (query.language == Language::kGq) trim_bare_gq(query, storage);
  if (has_scripts(query.language) && query.place == QueryText::Place::kUnknown)
    query.place = QueryText::Place::kLastWrite;
  return query;
}

bool is_other_request(const Error& error) {
  const std::string* const differs = error.detail("differs");
  return error.code() == ErrorCode::idempotency_conflict && differs != nullptr &&
         *differs == "request";
}

}  // namespace braid::engine
