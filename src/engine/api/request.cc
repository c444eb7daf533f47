// SPDX-License-Identifier: Apache-2.0
#include "engine/api/request.h"

#include <utility>

#include <fmt/format.h>

#include "engine/operations/query_input.h"
#include "engine/operations/words.h"
#include "engine/statements/language.h"
#include "formats/json/json.h"

namespace braid::api {

Error bad_field(std::string_view name, std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("\"{}\" {}", name, problem))
      .with("field", std::string(name));
}

Result<std::uint64_t> count_field(const Call& call, std::string_view name, std::uint64_t fallback,
                                  std::uint64_t max) {
  if (call.field(name) == nullptr) return fallback;
  const std::int64_t given = call.integer(name).value_or(0);
  if (given < 1 || std::cmp_greater(given, max))
    return bad_field(name, fmt::format("must be from 1 to {}", max));
  return static_cast<std::uint64_t>(given);
}

Parameters requested_parameters(const Call& call) {
  return ops::parameters_of(json::member<Value::Object>(call.fields(), "params"));
}

Result<ReadAt> requested_state(const Call& call) {
  ReadAt at;
  at.branch = call.branch();
  if (call.field("snapshot") == nullptr) return at;
  const std::string given = call.text("snapshot");
  if (given.empty()) return bad_field("snapshot", "is empty; name a revision or a time");
  // As a revision, a text in the form of a commit id can also name an old branch or tag.
  if (!ops::read_at(given, at) || at.commit) {
    at.commit.reset();
    at.revision = given;
  }
  return at;
}

shape::Field language_field() {
  shape::Field field = shape::text("lang", "The language of the statement; detected by default");
  field.choices.assign(std::begin(engine::kLanguageNames), std::end(engine::kLanguageNames));
  return field;
}

Language requested_language(const Call& call) {
  if (const auto named = engine::language_named(call.text("lang"))) return *named;
  const Value* const query = call.field("query");
  const std::string* const text = query == nullptr ? nullptr : query->as<std::string>();
  return text == nullptr ? Language::kGq : engine::detect_language(*text, Language::kGq);
}

Result<MutateOptions> requested_mutation(Call& call, std::optional<Language> detected) {
  BRAID_ASSIGN(WriteOptions common, call.write_options());
  MutateOptions options{std::move(common)};
  options.name = call.text("name");
  options.language = detected ? *detected : requested_language(call);
  options.all = call.flag("all");
  options.given_vectors = call.flag("given_vectors");
  options.replace_on_insert = call.presets().replace_on_insert;
  BRAID_ASSIGN(options.time_ms_max, count_field(call, "timeout_ms", 0, INT32_MAX));
  BRAID_ASSIGN(options.memory_bytes_max,
               count_field(call, "max_memory_bytes", 0, default_query_memory_bytes()));
  return options;
}

}  // namespace braid::api
