// SPDX-License-Identifier: Apache-2.0
#include "query/lang/graphql/lower.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"

namespace braid::graphql {
namespace {

constexpr std::size_t kConditionsMax = 10'000;

void append_joined(std::string& out, std::string_view separator, std::string_view part) {
  out.append(out.empty() ? "" : separator).append(part);
}

/// Whether the filter continues after an `_id`, or would if its variable had a value.
bool continues_after_id(const Value& where) {
  const auto* const members = where.as<Value::Object>();
  if (members == nullptr) return false;
  const auto* const id = columnar::find_field_as<Value::Object>(*members, "_id");
  if (id != nullptr && (id->names.empty() || columnar::find_field(*id, "gt") != nullptr ||
                        columnar::find_field(*id, "lt") != nullptr))
    return true;
  const auto* const parts = columnar::find_field_as<Value::List>(*members, "and");
  return parts != nullptr && std::ranges::any_of(*parts, continues_after_id);
}

/// The Cypher variables of a node, or of an edge and its ends.
struct Row {
  std::string name;
  std::string from = {};
  std::string to = {};
  std::string pattern = {};
  /// A condition that the pattern cannot express, or empty.
  std::string guard = {};

  Row end(const Field& field) const { return {field.role == Role::kFrom ? from : to}; }
  std::string value(const Field& field) const {
    return field.role == Role::kId ? fmt::format("id({})", name)
                                   : fmt::format("{}.{}", name, base::in_backticks(field.stored));
  }
};

class Lowerer {
 public:
  explicit Lowerer(const TypeSystem& types) : types_(types) {}

  Result<Statement> finish(Result<std::string> text) {
    if (!text) return text.error();
    return Statement{*std::move(text), std::move(parameters_)};
  }

  /// `parent` is null for a root field.
  Result<std::string> read(const BoundField& bound, const Row* parent) {
    const Row row = new_row(*bound.field, parent);
    BRAID_ASSIGN(std::string out, match(bound, row));
    if (bound.field->role == Role::kCount)
      return parent != nullptr ? out : out + " RETURN count(*)";
    if (bound.field->role == Role::kList) {
      BRAID_ASSIGN(out, page(bound, row, out));
    }
    BRAID_ASSIGN(const std::string selected, object(bound, row));
    return fmt::format("{} RETURN {} AS item", out, selected);
  }

  Result<std::string> read_written(const BoundField& bound, Value::List written) {
    const Row row = new_row(*bound.field, nullptr);
    BRAID_ASSIGN(const std::string selected, object(bound, row));
    return fmt::format(
        "UNWIND {0} AS written MATCH {1} WHERE id({2}) = written[0] AND elementId({2}) = "
        "written[1] RETURN {3} AS item",
        parameter(std::move(written)), row.pattern, row.name, selected);
  }

  Result<std::string> write(const BoundField& bound, bool allows_all) {
    const Field& field = *bound.field;
    const Row row = new_row(field, nullptr);
    const std::string returned = fmt::format(" RETURN [id({0}), elementId({0})]", row.name);
    if (field.role == Role::kCreate || field.role == Role::kUpsert)
      return insert(bound, row) + returned;
    BRAID_ASSIGN(const std::string found, match(bound, row));
    const bool* const all = bound.argument<bool>("all");
    if (!allows_all && (all == nullptr || !*all)) BRAID_TRY(check_complete(bound));
    if (field.role == Role::kDelete)
      return fmt::format("{} DETACH DELETE {} RETURN count(*)", found, row.name);
    const Type& update = types_.at(find(field.arguments, "set")->type);
    return fmt::format("{} SET {} += {}{} ORDER BY id({})", found, row.name,
                       parameter(properties(*bound.argument<Value::Object>("set"), update)),
                       returned, row.name);
  }

 private:
  /// Requires: the filter has been lowered.
  Status check_complete(const BoundField& bound) const {
    if (!bound.missing_variable.empty()) {
      return Error(ErrorCode::confirmation_required,
                   fmt::format("${} has no value, so `where` lacks a part and may match more rows; "
                               "give it a value or add `all: true`",
                               bound.missing_variable))
          .with("parameter", bound.missing_variable);
    }
    if (!has_empty_filter_) return Unit{};
    return Error(ErrorCode::confirmation_required,
                 "`where` is missing or has an empty or null part, so it may match every row; "
                 "complete it or add `all: true`");
  }

  std::string variable() { return fmt::format("v{}", variable_count_++); }

  std::string parameter(Value value) {
    const std::size_t number = parameters_.size();
    parameters_.emplace(fmt::format("p{}", number), std::move(value));
    return fmt::format("$p{}", number);
  }

  std::string labels(const Field& field) const {
    std::string out;
    for (const std::string& name : field.targets)
      append_joined(out, "|", base::in_backticks(types_.at(name).stored));
    return out;
  }

  std::string has_type(const Row& row, const Type& type) {
    if (!type.shares_label) return fmt::format("{}:{}", row.name, base::in_backticks(type.stored));
    return fmt::format("elementId({}) STARTS WITH {}", row.name, parameter(type.stored + ':'));
  }

  Row new_row(const Field& field, const Row* parent) {
    Row row{variable()};
    if (types_.at(field.subject).is_edge) {
      row.from = parent != nullptr && !field.is_incoming ? parent->name : variable();
      row.to = parent != nullptr && field.is_incoming ? parent->name : variable();
      row.pattern = fmt::format("({})-[{}:{}]->({})", row.from, row.name, labels(field), row.to);
      return row;
    }
    if (parent != nullptr)
      row.pattern = fmt::format("({}){}[:{}]{}", parent->name, field.is_incoming ? "<-" : "-",
                                base::in_backticks(field.stored), field.is_incoming ? "-" : "->");
    row.pattern += fmt::format("({}:{})", row.name, labels(field));
    if (std::ranges::any_of(
            field.targets, [&](const std::string& name) { return types_.at(name).shares_label; })) {
      for (const std::string& name : field.targets)
        append_joined(row.guard, " OR ", has_type(row, types_.at(name)));
    }
    return row;
  }

  Result<std::string> match(const BoundField& bound, const Row& row) {
    std::string tests;
    if (bound.field->role == Role::kLookup) {
      for (const Field& key : bound.field->arguments) {
        const Value* const given = columnar::find_field(bound.arguments, key.name);
        append_joined(
            tests, " AND ",
            fmt::format("{} = {}", row.value(key), parameter(given != nullptr ? *given : Value())));
      }
    } else if (const Value* const where = columnar::find_field(bound.arguments, "where")) {
      BRAID_ASSIGN(tests, filter(*where, types_.at(bound.field->subject).filter, row));
    } else {
      has_empty_filter_ = true;
    }
    return match_text(row, std::move(tests));
  }

  static std::string match_text(const Row& row, std::string tests) {
    if (!row.guard.empty()) append_joined(tests, " AND ", fmt::format("({})", row.guard));
    return fmt::format("MATCH {}{}{}", row.pattern, tests.empty() ? "" : " WHERE ", tests);
  }

  std::string conjunction(const std::string& tests) {
    if (!tests.empty()) return fmt::format("({})", tests);
    has_empty_filter_ = true;
    return "true";
  }

  /// With `property`, the members of `given` are comparisons of that property.
  Result<std::string> filter(const Value& given, std::string_view type, const Row& row,
                             const Field* property = nullptr) {
    if (++condition_count_ > kConditionsMax) return over_limit("conditions", kConditionsMax);
    std::string tests;
    const auto* const members = given.as<Value::Object>();
    for (std::size_t i = 0; members != nullptr && i < members->names.size(); ++i) {
      const Field& field = *find(types_.at(type).fields, members->names[i]);
      const Value& operand = members->values[i];
      if (property != nullptr) {
        if (operand.is_null()) ++null_operand_count_;
        append_joined(
            tests, " AND ",
            fmt::format(fmt::runtime(field.stored), row.value(*property), parameter(operand)));
      } else {
        BRAID_ASSIGN(const std::string test, condition(field, operand, row));
        append_joined(tests, " AND ", test);
      }
    }
    return conjunction(tests);
  }

  Result<std::string> condition(const Field& field, const Value& given, const Row& row) {
    if (given.is_null()) return conjunction("");
    if (field.role == Role::kId || field.role == Role::kProperty)
      return filter(given, field.type, row, &field);
    if (field.role == Role::kFrom || field.role == Role::kTo)
      return filter(given, field.type, row.end(field));
    if (field.role == Role::kList) return exists(field, given, row);
    if (field.name == "not") {
      is_negated_ = !is_negated_;
      BRAID_ASSIGN(const std::string test, filter(given, field.type, row));
      is_negated_ = !is_negated_;
      return fmt::format("NOT {}", test);
    }
    std::string tests;
    for (const Value& each : *given.as<Value::List>()) {
      BRAID_ASSIGN(const std::string test, filter(each, field.type, row));
      append_joined(tests, field.name == "or" ? " OR " : " AND ", test);
    }
    if (!tests.empty() || field.name == "and") return conjunction(tests);
    if (is_negated_) has_empty_filter_ = true;
    return "false";
  }

  Result<std::string> exists(const Field& link, const Value& given, const Row& row) {
    const Row other = new_row(link, &row);
    const std::size_t nulls_before = null_operand_count_;
    std::string test;
    if (given != Value(Value::Object{})) {
      BRAID_ASSIGN(test, filter(given, link.type, other));
    }
    // No neighbour passes a comparison with null, so every row passes the negation.
    if (is_negated_ && null_operand_count_ > nulls_before) has_empty_filter_ = true;
    return fmt::format("EXISTS {{ {} }}", match_text(other, std::move(test)));
  }

  /// Sorts and cuts the rows of `found`, a MATCH clause.
  Result<std::string> page(const BoundField& bound, const Row& row, const std::string& found) {
    std::string_view id_direction = "ASC";  // empty unless `_id` is the first key
    std::string out = fmt::format(" WITH {}", row.name);
    if (!row.from.empty()) out += fmt::format(", {}, {}", row.from, row.to);
    out += " ORDER BY ";
    if (const auto* const keys = bound.argument<Value::List>("orderBy")) {
      const Fields& sortable = types_.at(types_.at(bound.field->subject).order).fields;
      for (const Value& each : *keys) {
        const Value::Object& key = *each.as<Value::Object>();
        if (key.names.size() != 1 || key.values[0].is_null())
          return invalid(
              bound.span,
              "each item of `orderBy` needs exactly one field, as in [{a: ASC}, {b: DESC}]");
        const Field& sorted = *find(sortable, key.names[0]);
        const std::string_view direction = *key.values[0].as<std::string>();
        if (&each == keys->data()) id_direction = sorted.role == Role::kId ? direction : "";
        out += fmt::format("{} {}, ", row.value(sorted), direction);
      }
    }
    out += fmt::format("id({})", row.name);
    const bool may_share_ids =
        bound.objects.size() > 1 || types_.at(bound.field->subject).has_several_tables;
    if (may_share_ids) out += fmt::format(", elementId({})", row.name);
    const auto* const offset = bound.argument<std::int64_t>("offset");
    const auto* const limit = bound.argument<std::int64_t>("limit");
    const Value* const where = columnar::find_field(bound.arguments, "where");
    if (may_share_ids && limit != nullptr && offset == nullptr && !id_direction.empty() &&
        where != nullptr && continues_after_id(*where))
      return through_last_id(found, row, id_direction == "ASC", *limit) + out;
    if (offset != nullptr) out += fmt::format(" SKIP {}", *offset);
    if (limit != nullptr) out += fmt::format(" LIMIT {}", *limit);
    return found + out;
  }

  /// The first `limit` rows by id, and the others with the id of the last, which the next page
  /// would skip. Requires: `found` ends with a conjunction.
  std::string through_last_id(const std::string& found, const Row& row, bool is_ascending,
                              std::int64_t limit) {
    const std::string id = variable();
    const std::string last = variable();
    return fmt::format(
        "{0} WITH id({1}) AS {2} ORDER BY {2} {3} LIMIT {4} WITH {5}({2}) AS {6} {0} AND id({1}) "
        "{7} {6}",
        found, row.name, id, is_ascending ? "ASC" : "DESC", limit, is_ascending ? "max" : "min",
        last, is_ascending ? "<=" : ">=");
  }

  Result<std::string> object(const BoundField& bound, const Row& row) {
    std::string cases;
    for (std::size_t i = 0; i < bound.objects.size(); ++i) {
      std::string values = std::to_string(i);
      for (const BoundField& child : bound.objects[i].fields) {
        BRAID_ASSIGN(const std::string value, expression(child, row));
        append_joined(values, ", ", value);
      }
      if (bound.objects.size() == 1) return fmt::format("[{}]", values);
      cases += fmt::format(" WHEN {} THEN [{}]", has_type(row, *bound.objects[i].type), values);
    }
    return fmt::format("CASE{} END", cases);
  }

  Result<std::string> expression(const BoundField& bound, const Row& row) {
    const Field& field = *bound.field;
    if (field.role == Role::kTypeName) return "null";
    if (field.role == Role::kId || field.role == Role::kProperty) return row.value(field);
    if (field.role == Role::kList || field.role == Role::kCount) {
      BRAID_ASSIGN(const std::string rows, read(bound, &row));
      return fmt::format("{} {{ {} }}", field.role == Role::kList ? "COLLECT" : "COUNT", rows);
    }
    if (bound.objects.size() == 1) return object(bound, row.end(field));
    // The pattern's variable may be known to lack some of the types whose properties are selected.
    const Row end{variable()};
    BRAID_ASSIGN(const std::string selected, object(bound, end));
    return fmt::format("head(COLLECT {{ WITH {}({}) AS {} RETURN {} AS item }})",
                       field.role == Role::kFrom ? "startNode" : "endNode", row.name, end.name,
                       selected);
  }

  static Value::Object properties(const Value::Object& given, const Type& input) {
    Value::Object out;
    for (std::size_t i = 0; i < given.names.size(); ++i) {
      const Field& field = *find(input.fields, given.names[i]);
      if (field.role != Role::kProperty) continue;
      columnar::append_field(out, field.stored, given.values[i]);
    }
    return out;
  }

  /// The elementId() of an edge's end, or null if its type is not a possible one.
  Value endpoint(const Field& end, const std::string& given) const {
    if (end.targets.size() == 1)
      return fmt::format("{}:{}", types_.at(*end.targets.begin()).stored, given);
    const std::size_t colon = given.find(':');
    const std::string type = given.substr(0, colon);
    if (colon == std::string::npos || !end.targets.contains(type)) return {};
    return types_.at(type).stored + given.substr(colon);
  }

  std::string insert(const BoundField& bound, const Row& row) {
    const Field& field = *bound.field;
    if (field.arguments.empty()) return fmt::format("CREATE {}", row.pattern);
    const Type& input = types_.at(field.arguments[0].type);
    std::vector<const Field*> ends;
    std::string matches;
    for (const Field& end : input.fields) {
      if (end.role == Role::kProperty) continue;
      ends.push_back(&end);
      matches += fmt::format(" MATCH ({0}:{1}) WHERE elementId({0}) = given[{2}]",
                             row.end(end).name, labels(end), ends.size());
    }
    Value::List rows;
    for (const Value& each : *bound.argument<Value::List>("input")) {
      const Value::Object& given = *each.as<Value::Object>();
      Value::List parts;
      parts.emplace_back(properties(given, input));
      for (const Field* end : ends)
        parts.emplace_back(endpoint(*end, *columnar::find_field_as<std::string>(given, end->name)));
      rows.emplace_back(std::move(parts));
    }
    std::string key;
    for (const std::string& name : types_.at(field.subject).key)
      append_joined(key, ", ", fmt::format("{0}: given[0].{0}", base::in_backticks(name)));
    std::string pattern = fmt::format("{}:{} {{{}}}", row.name, labels(field), key);
    if (!ends.empty()) pattern = fmt::format("{})-[{}]->({}", row.from, pattern, row.to);
    return fmt::format("UNWIND {} AS given{} {} ({}) SET {} += given[0]",
                       parameter(std::move(rows)), matches,
                       field.role == Role::kCreate ? "CREATE" : "MERGE", pattern, row.name);
  }

  const TypeSystem& types_;
  Parameters parameters_;
  std::size_t variable_count_ = 0;
  std::size_t condition_count_ = 0;
  std::size_t null_operand_count_ = 0;
  bool is_negated_ = false;
  bool has_empty_filter_ = false;
};

}  // namespace

Result<Statement> lower_read(const TypeSystem& types, const BoundField& root) {
  Lowerer lowerer(types);
  return lowerer.finish(lowerer.read(root, nullptr));
}

Result<Statement> lower_write(const TypeSystem& types, const BoundField& root, bool allows_all) {
  Lowerer lowerer(types);
  return lowerer.finish(lowerer.write(root, allows_all));
}

Result<Statement> lower_written(const TypeSystem& types, const BoundField& root,
                                Value::List written) {
  Lowerer lowerer(types);
  return lowerer.finish(lowerer.read_written(root, std::move(written)));
}

}  // namespace braid::graphql
