// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/summary.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "engine/api/errors.h"
#include "formats/json/json.h"

namespace braid::bolt {
namespace {

/// Drivers read a plan recursively. The operators beyond this depth become one, with all their
/// text.
constexpr std::size_t kPlanDepthMax = 60;

/// The number in the word before the last `suffix`.
std::optional<double> number_before(std::string_view line, std::string_view suffix) {
  const std::size_t end = line.rfind(suffix);
  if (end == std::string_view::npos) return std::nullopt;
  line = line.substr(0, end);
  return net::parse_number<double>(line.substr(line.rfind(' ') + 1));
}

Value::Object plan_operator(std::string_view line, bool is_profile, Value::List children) {
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  Value::Object arguments = json::object({{"Details", api::valid_utf8(std::string(line))}});
  const auto estimate = line.ends_with(')') ? number_before(line, " rows)") : std::nullopt;
  if (estimate) json::set(arguments, "EstimatedRows", *estimate);
  Value::Object node = json::object({{"operatorType", std::string(line.substr(0, line.find(' ')))},
                                     {"identifiers", Value::List()}});
  if (is_profile) {
    const auto rows = number_before(line, estimate ? " rows in " : " rows");
    json::set(node, "rows", static_cast<std::int64_t>(rows.value_or(0)));
  }
  json::set(node, "args", std::move(arguments));
  json::set(node, "children", std::move(children));
  return node;
}

/// A line takes the rows of the one above it, and is followed by its nested lines, indented.
Value::Object plan_subtree(std::span<const std::string> lines, bool is_profile, std::size_t depth) {
  if (depth == kPlanDepthMax)
    return plan_operator(fmt::format("operators \n{}", fmt::join(lines, "\n")), is_profile, {});
  const std::size_t indent = lines.front().find_first_not_of(' ');
  std::size_t last = lines.size() - 1;
  while (lines[last].find_first_not_of(' ') > indent) --last;
  Value::List children;
  for (const auto part : {lines.first(last), lines.subspan(last + 1)}) {
    if (!part.empty()) children.emplace_back(plan_subtree(part, is_profile, depth + 1));
  }
  return plan_operator(lines[last], is_profile, std::move(children));
}

/// A warning that begins with "line N" counts the line that the adapter has added.
std::string warning_text(std::string text, const Statement& statement) {
  constexpr std::string_view kLine = "line ";
  if (statement.prefix_bytes != 0 && text.starts_with(kLine)) {
    const std::size_t digits = text.find(',') - kLine.size();
    if (const auto line = net::parse_number<int>(text.substr(kLine.size(), digits)))
      text.replace(kLine.size(), digits, std::to_string(*line - 1));
  }
  return api::valid_utf8(std::move(text));
}

Value::Object gql_status(const char* code, std::string description) {
  Value::Object status;
  status.names = {"gql_status", "status_description"};
  status.values.reserve(status.names.size());
  status.values.emplace_back(code);
  status.values.emplace_back(std::move(description));
  return status;
}

Value::Object notification(const std::string& text, bool has_statuses) {
  Value::Object out = has_statuses ? gql_status("01000", "warn: " + text) : Value::Object();
  json::set(out, has_statuses ? "neo4j_code" : "code",
            "Braid.ClientNotification.Statement.Warning");
  json::set(out, "title", "The statement has a warning.");
  json::set(out, "description", text);
  if (has_statuses) {
    json::set(out, "diagnostic_record",
              json::object({{"_severity", "WARNING"}, {"_classification", "GENERIC"}}));
  } else {
    json::set(out, "severity", "WARNING");
    json::set(out, "category", "GENERIC");
  }
  return out;
}

}  // namespace

void add_counts(Value::Object& summary, const StatementCounts& counts) {
  if (counts == StatementCounts{}) return;
  const std::pair<const char*, std::uint64_t> named[] = {
      {"nodes-created", counts.nodes_created},
      {"nodes-deleted", counts.nodes_deleted},
      {"relationships-created", counts.edges_created},
      {"relationships-deleted", counts.edges_deleted},
      {"properties-set", counts.properties_set},
      {"labels-added", counts.labels_added},
      {"labels-removed", counts.labels_removed},
      {"indexes-added", counts.indexes_added},
      {"indexes-removed", counts.indexes_removed},
      {"constraints-added", counts.constraints_added},
      {"constraints-removed", counts.constraints_removed}};
  Value::Object stats = json::object({{"contains-updates", true}});
  for (const auto& [name, count] : named) {
    if (count != 0) json::set(stats, name, count);
  }
  json::set(summary, "stats", std::move(stats));
}

Value plan_tree(std::span<const std::string> lines, bool is_profile) {
  Value::Object root =
      lines.empty() ? plan_operator("command", is_profile, {}) : plan_subtree(lines, is_profile, 0);
  Value::Object arguments = json::member<Value::Object>(root, "args");
  json::set(arguments, "string-representation",
            api::valid_utf8(fmt::format("{}", fmt::join(lines, "\n"))));
  json::set(root, "args", std::move(arguments));
  return root;
}

void add_statuses(Value::Object& summary, packstream::ProtocolVersion version,
                  Completion completion, const Statement& statement,
                  std::span<const std::string> warnings) {
  const bool has_statuses = version >= packstream::ProtocolVersion{5, 6};
  Value::List list;
  // In the order of precedence that GQL gives them.
  if (has_statuses && completion == Completion::kWithoutRows)
    list.emplace_back(gql_status("02000", "note: no data"));
  for (const std::string& warning : warnings)
    list.emplace_back(notification(warning_text(warning, statement), has_statuses));
  if (has_statuses && completion == Completion::kWithRows)
    list.emplace_back(gql_status("00000", "note: successful completion"));
  if (has_statuses && completion == Completion::kWithoutColumns)
    list.emplace_back(gql_status("00001", "note: successful completion - omitted result"));
  if (!list.empty())
    json::set(summary, has_statuses ? "statuses" : "notifications", std::move(list));
}

}  // namespace braid::bolt
