// SPDX-License-Identifier: Apache-2.0
#include "engine/local/options.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "engine/statements/language.h"

namespace braid::local {
namespace {

Error bad_option(std::string_view name, std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("the option \"{}\" {}", name, problem))
      .with("option", std::string(name));
}

Status set_language(Options& out, std::string_view value) {
  out.language = engine::language_named(value);
  if (!out.language) return bad_option("lang", "must be cypher, gq, sql, graphql or sparql");
  out.statement.language = *out.language;
  return Unit{};
}

Status set_fence(WriteOptions& out, std::string_view value) {
  const std::size_t colon = value.find(':');
  const auto epoch = base::parse_number<std::uint64_t>(value.substr(0, colon));
  const auto token = base::parse_number<std::uint64_t>(value.substr(colon + 1));
  if (colon == std::string_view::npos || !epoch || !token)
    return bad_option("fence", "must be EPOCH:TOKEN, such as 1:17");
  out.fence = Fence{*epoch, *token};
  return Unit{};
}

Status set_number(Options& out, std::string_view name, std::string_view value) {
  const auto number = base::parse_number<std::uint64_t>(value);
  const std::uint64_t max = name.ends_with("_ms") ? INT32_MAX : INT64_MAX;
  if (!number || *number > max) return bad_option(name, fmt::format("must be from 0 to {}", max));
  if (name == "timeout_ms") out.statement.time_ms_max = *number;
  if (name == "max_memory_bytes") out.statement.memory_bytes_max = *number;
  if (name == "if_version") out.statement.if_version = Version{*number};
  if (name == "wait_ms") out.wait_ms = static_cast<std::uint32_t>(*number);
  return Unit{};
}

}  // namespace

Status Options::set(std::string_view name, std::string_view value) {
  if (base::utf8_end(value) != value.size()) return bad_option(name, "must be UTF-8");
  const std::pair<std::string_view, std::string*> texts[] = {{"branch", &statement.branch},
                                                             {"snapshot", &at},
                                                             {"name", &statement.name},
                                                             {"key", &statement.key},
                                                             {"actor", &statement.actor},
                                                             {"purpose", &statement.purpose},
                                                             {"token", &token},
                                                             {"ca_file", &ca_file}};
  for (const auto& [known, member] : texts) {
    if (name != known) continue;
    *member = value;
    return Unit{};
  }
  const std::pair<std::string_view, bool*> flags[] = {
      {"all", &statement.all}, {"read_only", &read_only}, {"if_not_exists", &if_not_exists}};
  for (const auto& [known, member] : flags) {
    if (name != known) continue;
    if (value != "true" && value != "false") return bad_option(name, "must be true or false");
    *member = value == "true";
    return Unit{};
  }
  if (name == "lang") return set_language(*this, value);
  if (name == "fence") return set_fence(statement, value);
  if (name == "timeout_ms" || name == "max_memory_bytes" || name == "if_version" ||
      name == "wait_ms")
    return set_number(*this, name, value);
  if (name != "if_commit") return bad_option(name, "is unknown");
  const auto id = Ulid::parse(value);
  if (!id) return bad_option(name, "must be a commit id of 26 characters");
  statement.if_commit = CommitId{*id};
  return Unit{};
}

Status Options::check_writable() const {
  if (at.empty()) return Unit{};
  return bad_option("snapshot", "applies only to queries; create a branch to change that state");
}

}  // namespace braid::local
