// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/settings.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/budget/budget.h"
#include "base/util/ascii.h"
#include "engine/operations/words.h"
#include "formats/json/json.h"
#include "server/bolt/failure.h"
#include "server/bolt/summary.h"
#include "server/http/served_connection.h"
#include "server/pipeline/header_checks.h"

namespace braid::bolt {
namespace {

struct MetadataName {
  const char* name;
  /// The HTTP header with the same meaning.
  const char* header;
  const char* expected;
};
constexpr MetadataName kMetadataNames[] = {
    {"idempotency_key", "idempotency-key", "a string that is not empty"},
    {"purpose", "braid-purpose", "a string"},
    {"if_commit", "braid-if-commit", "a commit id"},
    {"if_version", "braid-if-version", "a version number"},
    {"fence", "braid-fence", "EPOCH:TOKEN, such as '1:17'"}};

/// Other names belong to the application.
Result<WriteOptions> parse_metadata(const Value::Object& metadata) {
  net::Headers headers;
  for (const auto& [name, header, expected] : kMetadataNames) {
    const Value* const value = json::find(metadata, name);
    if (value == nullptr || (std::string_view(name) == "purpose" && *value == Value(""))) continue;
    const bool is_number = value->is<std::int64_t>() || value->is<double>();
    headers.emplace_back(header, is_number ? json::to_text(*value) : json::text_in(metadata, name));
    if (server::parse_write_headers({headers.back()})) continue;
    return Error(ErrorCode::bad_request,
                 fmt::format("`{}` in the transaction's metadata must be {}", name, expected));
  }
  return server::parse_write_headers(headers);
}

/// Such a name would leave a write without its key or its condition.
Status refuse_misspelt_names(const Value::Object& metadata) {
  const auto letters = [](std::string_view name) {
    std::string text = base::lower_case(name);
    std::erase_if(text, [](char letter) { return letter == '_' || letter == '-'; });
    return text;
  };
  for (const MetadataName& known : kMetadataNames) {
    const auto found = std::ranges::find(metadata.names, letters(known.name), letters);
    if (found == metadata.names.end() || json::find(metadata, known.name) != nullptr ||
        *found == known.name)
      continue;
    return Error(ErrorCode::bad_request,
                 fmt::format("`{}` in the transaction's metadata would have no effect", *found))
        .with("remedy", fmt::format("write `{}`, or choose a name that differs more", known.name));
  }
  return Unit{};
}

/// The members that fit the memory that a transaction may use for them.
std::shared_ptr<const Value::Object> shown_metadata(const Value::Object& metadata) {
  constexpr std::uint64_t kShownBytesMax = std::uint64_t{64} << 10U;
  Value::Object shown;
  std::uint64_t left = kShownBytesMax;
  for (std::size_t i = 0; i < metadata.names.size(); ++i) {
    const std::uint64_t bytes = metadata.names[i].size() + base::memory_of(metadata.values[i]);
    if (bytes > left) continue;
    left -= bytes;
    shown.names.push_back(metadata.names[i]);
    shown.values.push_back(metadata.values[i]);
  }
  return std::make_shared<const Value::Object>(std::move(shown));
}

/// A read on any server sees all acknowledged commits, so there is nothing to wait for.
Status check_bookmarks(const Value::List& bookmarks) {
  for (const Value& bookmark : bookmarks) {
    const auto* const text = bookmark.as<std::string>();
    if (text != nullptr && text->starts_with(kBookmarkPrefix) &&
        Ulid::parse(std::string_view(*text).substr(kBookmarkPrefix.size())))
      continue;
    return because("InvalidBookmark", ErrorCode::bad_request,
                   "a bookmark does not come from Braid; leave it out");
  }
  return Unit{};
}

/// A field of another type must not pass for an absent one: a write would go to the wrong branch.
template <class T>
Status check_type(const Value::Object& extra, std::string_view name) {
  const Value* const value = json::find(extra, name);
  if (value == nullptr || value->is<T>()) return Unit{};
  return invalid_request(fmt::format("the field `{}` has the wrong type", name));
}

}  // namespace

Result<Database> Database::parse(const std::string& name) {
  Database database{.name = name, .is_system = name == "system"};
  const std::size_t at = name.find_first_of("/@");  // a branch's name may contain both
  database.graph = name.substr(0, at);
  if (database.graph == "neo4j") database.graph.clear();
  if (at == std::string::npos) return database;
  database.is_past = name[at] == '@';
  database.names_branch = !database.is_past;
  if (database.names_branch) database.at.branch = name.substr(at + 1);
  if (!database.at.branch.empty() &&
      (!database.is_past || ops::read_at(name.substr(at + 1), database.at))) {
    // As a revision, a text in the form of a commit id can also name a branch or tag.
    if (std::exchange(database.at.commit, std::nullopt)) database.at.revision = name.substr(at + 1);
    return database;
  }
  return because("DatabaseNotFound", ErrorCode::not_found, "the database name is malformed")
      .with("remedy", "use GRAPH, GRAPH/BRANCH, GRAPH@COMMIT or GRAPH@TIME");
}

Result<Settings> Settings::parse(const Value::Object& extra, const WarningFilter& filter,
                                 const std::string& purpose) {
  for (const char* const name : {"db", "mode", "imp_user"})
    BRAID_TRY(check_type<std::string>(extra, name));
  BRAID_TRY(check_type<Value::List>(extra, "bookmarks"));
  BRAID_TRY(check_type<Value::Object>(extra, "tx_metadata"));
  BRAID_TRY(check_type<std::int64_t>(extra, "tx_timeout"));
  if (!json::member<std::string>(extra, "imp_user").empty()) {
    return Error(ErrorCode::denied, "impersonation is not supported")
        .with("remedy", "give the session the credentials of that actor");
  }
  BRAID_TRY(check_bookmarks(json::member<Value::List>(extra, "bookmarks")));
  const auto& mode = json::member<std::string>(extra, "mode");
  if (!mode.empty() && mode != "r" && mode != "w") return invalid_request("`mode` must be r or w");
  Settings settings{.is_read_only = mode == "r",
                    .timeout_ms = json::member<std::int64_t>(extra, "tx_timeout"),
                    .filter = filter.with(extra)};
  if (settings.timeout_ms < 0) return invalid_request("`tx_timeout` cannot be negative");
  settings.timeout_ms = std::min<std::int64_t>(settings.timeout_ms, UINT32_MAX);
  if (settings.timeout_ms != 0) settings.began_ms = net::steady_ms();
  BRAID_ASSIGN(settings.database, Database::parse(json::member<std::string>(extra, "db")));
  const auto& metadata = json::member<Value::Object>(extra, "tx_metadata");
  if (!metadata.names.empty()) settings.metadata = shown_metadata(metadata);
  if (!metadata.names.empty() && settings.check_writable()) {
    BRAID_ASSIGN(WriteOptions write, parse_metadata(metadata));
    settings.write = {std::move(write)};
    settings.metadata_names = refuse_misspelt_names(metadata);
  }
  if (!purpose.empty() && settings.write.purpose.empty()) {
    BRAID_ASSIGN(WriteOptions given, server::parse_write_headers({{"braid-purpose", purpose}}));
    settings.write.purpose = std::move(given.purpose);
  }
  settings.write.branch = settings.database.at.branch;
  settings.write.language = Language::kCypher;
  return settings;
}

Status Settings::check_writable() const {
  const char* problem = nullptr;
  if (is_read_only) problem = "writing in read access mode is not allowed; use a write transaction";
  if (database.is_past)
    problem = "a past commit is read-only; write to the database GRAPH or GRAPH/BRANCH";
  if (database.is_system) problem = "the database system is read-only; choose a graph";
  return problem == nullptr ? metadata_names
                            : because("AccessMode", ErrorCode::bad_request, problem);
}

WarningFilter WarningFilter::with(const Value::Object& extra) const {
  WarningFilter filter = *this;
  for (const char* const name :
       {"notifications_disabled_categories", "notifications_disabled_classifications"}) {
    const Value* const given = json::find(extra, name);
    if (given != nullptr && given->is<Value::List>()) filter.disabled = *given->as<Value::List>();
  }
  const auto& severity = json::member<std::string>(extra, "notifications_minimum_severity");
  if (!severity.empty()) filter.is_on = severity != "OFF";
  return filter;
}

bool WarningFilter::allows(const Warning& warning) const {
  return is_on && std::ranges::count(disabled, Value(std::string(category_of(warning)))) == 0;
}

}  // namespace braid::bolt
