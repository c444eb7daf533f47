// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/common_fields.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include "braid/storage.h"
#include "engine/operations/operation.h"
#include "engine/operations/words.h"

namespace braid::ops {
namespace {

std::string expect_value(bool is_valid, std::string_view value, std::string_view expected) {
  return is_valid ? "" : fmt::format("\"{}\" is not {}", value, expected);
}

std::string check_number_from(std::uint64_t minimum, std::string_view value) {
  return expect_value(count_of(value) >= minimum, value,
                      fmt::format("an integer from {} to {}", minimum, UINT64_MAX));
}

}  // namespace

std::string check_number(std::string_view value) { return check_number_from(0, value); }

std::string check_positive_number(std::string_view value) { return check_number_from(1, value); }

std::string check_seconds(std::string_view value) {
  return expect_value(seconds_of(value).has_value(), value,
                      fmt::format("a number of seconds from 0 to {}", kSecondsMax));
}

std::string check_duration(std::string_view value) {
  return expect_value(duration_of(value).has_value(), value,
                      "a duration such as 30d, 12h, 45m or 10s");
}

std::string check_memory_size_from(std::uint64_t bytes_min, std::string_view value) {
  return expect_value(memory_of(value) >= bytes_min, value,
                      fmt::format("a size of at least {}M, such as 512M or 4G", bytes_min >> 20U));
}

std::string check_memory_size(std::string_view value) {
  return check_memory_size_from(std::uint64_t{1} << 20U, value);
}

std::string check_commit(std::string_view value) {
  return expect_value(Ulid::parse(value).has_value(), value, "a commit id");
}

std::string check_revision_or_time(std::string_view value) {
  ReadAt at;
  return expect_value(read_at(value, at), value, "a revision or a time in UTC");
}

std::string check_fence(std::string_view value) {
  return expect_value(fence_of(value).has_value(), value,
                      "EPOCH:TOKEN with an epoch of at least 1, such as 1:17");
}

std::string graph_of(const Arguments& arguments) { return arguments.text(kGraphArgument); }

std::string printable_graph_of(const Arguments& arguments) {
  return printable_location(graph_of(arguments));
}

bool is_server_url(std::string_view location) {
  return location.starts_with("http://") || location.starts_with("https://");
}

bool has_url_scheme(std::string_view location) {
  return location.find("://") != std::string_view::npos;
}

Format format_of(const Arguments& arguments) {
  if (arguments.has(kJson)) return Format::json;
  const Field* const field = arguments.operation().find(kFormat.name);
  if (field == nullptr || !field->is_row_format) return Format::table;
  return format_named(arguments.text(*field)).value_or(Format::table);
}

bool wants_json(const Arguments& arguments) {
  const Format format = format_of(arguments);
  return format == Format::json || format == Format::jsonl;
}

ReadAt read_at_of(const Arguments& arguments) {
  ReadAt at;
  at.branch = arguments.text(kBranch);
  if (arguments.has(kAt)) read_at(arguments.text(kAt), at);
  return at;
}

Result<Snapshot> read_snapshot(const Graph& graph, const Arguments& arguments) {
  ReadAt at = read_at_of(arguments);
  if (at.time_ms) {
    BRAID_ASSIGN(const std::vector<TagInfo> tags, graph.tags());
    const auto tag = std::ranges::find(tags, arguments.text(kAt), &TagInfo::name);
    if (tag != tags.end()) {
      at.time_ms.reset();
      at.revision = tag->name;
    }
  }
  return graph.read(at);
}

Position up_to_of(const Arguments& arguments) {
  return Position{arguments.number(kUpTo).value_or(0)};
}

WriteOptions write_options_of(const Arguments& arguments) {
  WriteOptions write;
  write.branch = arguments.text(kBranch);
  write.key = arguments.text(kKey);
  write.actor = arguments.text(kActor);
  write.purpose = arguments.text(kPurpose);
  write.fence = fence_of(arguments.text(kFence));
  if (const auto commit = Ulid::parse(arguments.text(kIfCommit)))
    write.if_commit = CommitId{*commit};
  if (const auto version = arguments.number(kIfVersion)) write.if_version = Version{*version};
  write.resolved = arguments.resolved;
  return write;
}

std::map<std::string_view, std::string> fields_of(const WriteOptions& options) {
  std::map<std::string_view, std::string> out;
  if (!options.key.empty()) out["idempotency_key"] = options.key;
  if (!options.purpose.empty()) out["purpose"] = options.purpose;
  if (options.if_commit) out["if_commit"] = options.if_commit->to_string();
  if (options.if_version) out["if_version"] = std::to_string(options.if_version->value);
  if (const auto& fence = options.fence)
    out["fence"] = fmt::format("{}:{}", fence->epoch, fence->token);
  return out;
}

std::optional<std::uint32_t> milliseconds_of(const Arguments& arguments, const Field& field) {
  const auto seconds = seconds_of(arguments.text(field));
  if (!seconds) return std::nullopt;
  return static_cast<std::uint32_t>(std::llround(*seconds * 1000));
}

std::uint64_t duration_ms(const Arguments& arguments, const Field& field) {
  return static_cast<std::uint64_t>(duration_of(arguments.text(field)).value_or(0));
}

RowName named_row(const Arguments& arguments) {
  const bool is_edge = arguments.has(kOneEdge);
  const std::vector<std::string> name = arguments.texts(is_edge ? kOneEdge : kOneNode);
  return {name[0], name[1], is_edge};
}

base::MarkedText check_row_is_named(const Arguments& arguments) {
  if (arguments.has(kOneNode) || arguments.has(kOneEdge)) return {};
  return "name a row with <node TYPE ID> or <edge TYPE ID>"_refs;
}

Status append_named_rows(const Arguments& arguments, const Field& node, const Field& edge,
                         std::vector<RowName>& rows) {
  for (const bool is_edge : {false, true}) {
    const std::vector<std::string> words = arguments.texts(is_edge ? edge : node);
    // The parser takes any two words, so a missing id would swallow --dry-run.
    const auto is_option = [&](const std::string& word) {
      return word.starts_with("--") && arguments.operation().find_spelled(word) != nullptr;
    };
    if (words.size() % 2 != 0 || std::ranges::any_of(words, is_option))
      return Error(ErrorCode::bad_request, "<node> and <edge> each take a type and an id"_refs);
    for (std::size_t i = 0; i < words.size(); i += 2)
      rows.push_back({words[i], words[i + 1], is_edge});
  }
  return Unit{};
}

}  // namespace braid::ops
