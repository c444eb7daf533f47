// SPDX-License-Identifier: Apache-2.0
#include "server/routes/request.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/value/value_text.h"

namespace braid::api {
namespace {

constexpr std::pair<std::string_view, Language> kLanguageNames[] = {{"gq", Language::kGq},
                                                                    {"cypher", Language::kCypher},
                                                                    {"sql", Language::kSql},
                                                                    {"graphql", Language::kGraphql},
                                                                    {"sparql", Language::kSparql}};

}  // namespace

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

Result<Snapshot> requested_snapshot(Call& call) {
  ReadAt at;
  at.branch = call.text("branch", "main");
  if (call.field("snapshot") == nullptr) return call.graph().read(at.branch);
  if (call.is_omnigraph() && call.field("branch") != nullptr)
    return bad_field("snapshot", "cannot be combined with \"branch\"");
  const std::string text = call.text("snapshot");
  if (text.empty()) return bad_field("snapshot", "is empty; name a revision or a time");
  if (const auto time = columnar::parse_date_time(text)) {
    at.time_ms = time->ms;
  } else {
    at.revision = text;
  }
  return call.graph().read(at);
}

Parameters requested_parameters(const Call& call) {
  Parameters out;
  if (const Value* const given = call.field("params")) {
    const Value::Object& members = *given->as<Value::Object>();
    for (std::size_t i = 0; i < members.names.size(); ++i)
      out.emplace(members.names[i], members.values[i]);
  }
  return out;
}

shape::Field language_field() {
  shape::Field field = shape::text("lang", "The language of the statement; gq by default");
  for (const auto& each : kLanguageNames) field.choices.emplace_back(each.first);
  return field;
}

Language requested_language(const Call& call) {
  const std::string given = call.text("lang");
  for (const auto& [name, language] : kLanguageNames) {
    if (name == given) return language;
  }
  return Language::kGq;
}

Result<WriteOptions> requested_write(Call& call, CommitHeader header) {
  constexpr std::string_view kHeader = "Omnigraph-If-Graph-Commit";
  BRAID_ASSIGN(WriteOptions options, call.write_options());
  const std::string* const expected = call.header("omnigraph-if-graph-commit");
  if (header == CommitHeader::kRefused) {
    if (expected == nullptr) return options;
    return bad_field(kHeader, "applies only to the if-graph-commit routes; use Braid-If-Commit");
  }
  const auto id = Ulid::parse(expected == nullptr ? "" : *expected);
  if (!id) return bad_field(kHeader, "must be sent as a header that holds a commit id");
  if (options.if_commit && options.if_commit->ulid != *id)
    return bad_field(kHeader, "differs from Braid-If-Commit; send only one");
  if (id->is_zero()) {  // the head of a branch without commits
    options.if_version = Version{};
  } else {
    options.if_commit = CommitId{*id};
  }
  return options;
}

Result<MutateOptions> requested_mutation(Call& call, CommitHeader header) {
  BRAID_ASSIGN(WriteOptions common, requested_write(call, header));
  MutateOptions options{std::move(common)};
  options.name = call.text("name");
  options.language = requested_language(call);
  options.all = call.flag("all");
  options.replace_on_insert = call.is_omnigraph();
  BRAID_ASSIGN(options.time_ms_max, count_field(call, "timeout_ms", 0, INT32_MAX));
  BRAID_ASSIGN(options.memory_bytes_max,
               count_field(call, "max_memory_bytes", 0, default_query_memory_bytes()));
  return options;
}

}  // namespace braid::api
