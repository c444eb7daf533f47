// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/summary.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/warnings.h"
#include "engine/api/errors.h"
#include "formats/json/json.h"
#include "query/plan/printer.h"

namespace braid::bolt {
namespace {

/// Drivers read a plan recursively. The operators beyond this depth become one, with all their
/// text.
constexpr std::size_t kPlanDepthMax = 60;

std::string plan_text(std::span<const algebra::PlanStep> steps, std::size_t level) {
  return fmt::format("{}", fmt::join(algebra::print(steps, level), "\n"));
}

Value::Object plan_operator(const algebra::PlanStep& step, Value::List children) {
  Value::Object arguments = json::object({{"Details", api::valid_utf8(step.text)}});
  if (step.estimated_rows) {
    const auto rounded = base::parse_number<double>(fmt::format("{:.3g}", *step.estimated_rows));
    if (rounded) json::set(arguments, "EstimatedRows", *rounded);
  }
  Value::Object node = json::object({{"operatorType", step.name}});
  json::set(node, "identifiers", Value::List(step.identifiers.begin(), step.identifiers.end()));
  if (step.rows) json::set(node, "rows", static_cast<std::int64_t>(*step.rows));
  json::set(node, "args", std::move(arguments));
  json::set(node, "children", std::move(children));
  return node;
}

/// The children of the last step are the steps before it, and its nested steps.
Value::Object plan_subtree(std::span<const algebra::PlanStep> steps, std::size_t level,
                           std::size_t depth) {
  if (steps.empty()) return plan_operator({"command", "command", {}, {}, {}}, {});
  const algebra::PlanStep* last = &steps.back();
  if (depth == kPlanDepthMax) {
    while (!last->nested.empty()) last = &last->nested.back();
    const std::string text = "operators \n" + plan_text(steps, level);
    return plan_operator(
        {"operators", text, last->estimated_rows, last->rows, {}, steps.back().identifiers}, {});
  }
  Value::List children;
  if (steps.size() > 1)
    children.emplace_back(plan_subtree(steps.first(steps.size() - 1), level, depth + 1));
  if (!last->nested.empty())
    children.emplace_back(plan_subtree(last->nested, level + 1, depth + 1));
  return plan_operator(*last, std::move(children));
}

Value::Object gql_status(const char* code, std::string description) {
  Value::Object status;
  status.names = {"gql_status", "status_description"};
  status.values.reserve(status.names.size());
  status.values.emplace_back(code);
  status.values.emplace_back(std::move(description));
  return status;
}

Value::Object notification(const Warning& warning, bool has_statuses) {
  const std::string text = api::valid_utf8(warning);
  const std::string category(category_of(warning));
  const auto* const row = base::find_warning(warning.code());
  const std::string_view name = row == nullptr ? "" : row->neo4j.name;
  Value::Object out = has_statuses ? gql_status("01000", "warn: " + text) : Value::Object();
  json::set(out, has_statuses ? "neo4j_code" : "code",
            name.empty() ? "Braid.ClientNotification.Statement.Warning"
                         : fmt::format("Neo.ClientNotification.{}", name));
  json::set(out, "title", std::string(row == nullptr ? "" : row->summary));
  json::set(out, "description", text);
  if (has_statuses) {
    json::set(out, "diagnostic_record",
              json::object({{"_severity", "WARNING"},
                            {"_classification", category},
                            {"code", std::string(warning.code())},
                            {"class", std::string(name_of(warning.warning_class()))}}));
  } else {
    json::set(out, "severity", "WARNING");
    json::set(out, "category", category);
  }
  return out;
}

}  // namespace

std::string_view category_of(const Warning& warning) {
  const auto* const row = base::find_warning(warning.code());
  return (row == nullptr ? base::warning_codes::Neo4j() : row->neo4j).category;
}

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

Value plan_tree(std::span<const algebra::PlanStep> steps) {
  Value::Object root = plan_subtree(steps, 0, 0);
  Value::Object arguments = json::member<Value::Object>(root, "args");
  json::set(arguments, "string-representation", api::valid_utf8(plan_text(steps, 0)));
  json::set(root, "args", std::move(arguments));
  return root;
}

void add_statuses(Value::Object& summary, packstream::ProtocolVersion version,
                  Completion completion, std::span<const Warning> warnings) {
  const bool has_statuses = version >= packstream::ProtocolVersion{5, 6};
  Value::List list;
  // In the order of precedence that GQL gives them.
  if (has_statuses && completion == Completion::kWithoutRows)
    list.emplace_back(gql_status("02000", "note: no data"));
  for (const Warning& warning : warnings) list.emplace_back(notification(warning, has_statuses));
  if (has_statuses && completion == Completion::kWithRows)
    list.emplace_back(gql_status("00000", "note: successful completion"));
  if (has_statuses && completion == Completion::kWithoutColumns)
    list.emplace_back(gql_status("00001", "note: successful completion - omitted result"));
  if (!list.empty())
    json::set(summary, has_statuses ? "statuses" : "notifications", std::move(list));
}

}  // namespace braid::bolt
