// SPDX-License-Identifier: Apache-2.0
// The model's schemas, rows and statements in Braid's languages.
#include <algorithm>

#include "txn/property/model.h"

namespace braid::model {
namespace {

using Op = Condition::Operator;

std::string kind_text(Kind kind) {
  switch (kind) {
    case Kind::i64: return "I64";
    case Kind::u32: return "U32";
    case Kind::boolean: return "Bool";
    case Kind::text: return "String";
    case Kind::word: break;
  }
  std::string text = "enum(";
  for (const std::string& word : kWords) text += (word == kWords.front() ? "" : ", ") + word;
  return text + ")";
}

std::string constraint_text(const Type& type, const std::string& name, const Members& members) {
  std::string text = "  @" + name + "(";
  for (const std::size_t member : members) {
    if (text.back() != '(') text += ", ";
    text += member == kFrom ? "@src" : member == kTo ? "@dst" : type.properties[member].name;
  }
  return text + ")\n";
}

/// `name: value` in braces, or quotes around the names for JSON.
class Fields {
 public:
  explicit Fields(bool is_json) : is_json_(is_json) {}
  void add(const std::string& name, const std::string& value) {
    if (!text_.empty()) text_ += is_json_ ? "," : ", ";
    text_ += is_json_ ? quoted(name) + ":" + value : name + ": " + value;
  }
  std::string text() const { return is_json_ ? "{" + text_ + "}" : "{ " + text_ + " }"; }
  bool empty() const { return text_.empty(); }

 private:
  bool is_json_;
  std::string text_;
};

std::string line_of(const Type& type, const std::string& from, const std::string& to,
                    const std::string& data) {
  std::string text = (type.is_edge ? "{\"edge\":" : "{\"type\":") + quoted(type.name);
  if (type.is_edge) text += ",\"from\":" + quoted(from) + ",\"to\":" + quoted(to);
  return text + data + "}\n";
}

std::string text_of(const Type& type, const Condition& condition) {
  const auto part = [&](std::size_t i) { return "(" + text_of(type, condition.parts[i]) + ")"; };
  const std::string name = type.properties.empty() ? "" : type.properties[condition.property].name;
  const std::string constant = model::text_of(condition.constant);
  switch (condition.op) {
    case Op::equal: return name + " = " + constant;
    case Op::differs: return name + " != " + constant;
    case Op::less: return name + " < " + constant;
    case Op::at_least: return name + " >= " + constant;
    case Op::is_null: return name + " is null";
    case Op::has_id: return "id = " + constant;
    case Op::leaves: return "from = " + constant;
    case Op::reaches: return "to = " + constant;
    case Op::both: return part(0) + " and " + part(1);
    case Op::either: return part(0) + " or " + part(1);
    case Op::negated: return "not " + part(0);
  }
  return "";
}

std::string text_of(const Type& type, const Expression& expression) {
  if (!expression.property) return model::text_of(expression.constant);
  const std::string& name = type.properties[*expression.property].name;
  return is_null(expression.constant) ? name : name + " + " + model::text_of(expression.constant);
}

std::string statement_text(const Type& type, const Statement& statement) {
  Fields pairs(false);
  const std::string where = statement.where ? " where " + text_of(type, *statement.where) : "";
  if (statement.kind == Statement::Kind::remove) return "delete " + type.name + where;
  if (statement.kind == Statement::Kind::update) {
    for (const auto& [index, expression] : statement.assigned) {
      pairs.add(type.properties[index].name, text_of(type, expression));
    }
    return "update " + type.name + " set " + pairs.text() + where;
  }
  if (statement.row.id) pairs.add("id", quoted(*statement.row.id));
  for (const auto& [index, cell] : statement.row.cells) {
    pairs.add(type.properties[index].name, model::text_of(cell));
  }
  if (type.is_edge) pairs.add("to", quoted(statement.row.to));
  if (type.is_edge) pairs.add("from", quoted(statement.row.from));
  return "insert " + type.name + " " + pairs.text();
}

}  // namespace

std::string quoted(const std::string& text) {
  std::string out = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') out += '\\';
    out += c;
  }
  return out + "\"";
}

std::string text_of(const Cell& cell) {
  if (const auto* number = std::get_if<std::int64_t>(&cell)) return std::to_string(*number);
  if (const auto* truth = std::get_if<bool>(&cell)) return *truth ? "true" : "false";
  if (const auto* text = std::get_if<std::string>(&cell)) return quoted(*text);
  return "null";
}

std::string schema_text(const Schema& schema) {
  std::string text;
  for (const Type& type : schema) {
    text += (type.is_edge ? "edge " : "node ") + type.name;
    if (type.is_edge) text += ": " + schema[type.from].name + " -> " + schema[type.to].name;
    if (type.edges_min != 0 || type.edges_max) {
      text += " @card(" + std::to_string(type.edges_min) + ".." +
              (type.edges_max ? std::to_string(*type.edges_max) : "") + ")";
    }
    text += " {\n";
    for (const Property& property : type.properties) {
      text += "  " + property.name + ": " + kind_text(property.kind);
      if (property.is_nullable) text += "?";
      if (property.range) {
        text += " @range(" + std::to_string(property.range->first) + ".." +
                std::to_string(property.range->second) + ")";
      }
      text += "\n";
    }
    // The order in which a key names its members does not matter.
    const Members key(type.key.rbegin(), type.key.rend());
    if (!key.empty()) text += constraint_text(type, "key", key);
    for (const Members& unique : type.uniques) text += constraint_text(type, "unique", unique);
    text += "}\n";
  }
  return text;
}

std::string rows_text(const Schema& schema, const std::vector<NewRow>& rows) {
  std::string text;
  for (const NewRow& row : rows) {
    const Type& type = schema[row.type];
    Fields data(true);
    for (const auto& [index, cell] : row.cells) {
      data.add(type.properties[index].name, text_of(cell));
    }
    if (row.id) data.add("id", quoted(*row.id));
    text += line_of(type, row.from, row.to, ",\"data\":" + data.text());
  }
  return text;
}

std::string mutation_text(const Schema& schema, const std::vector<Statement>& statements) {
  std::string text = "query change() {\n";
  for (const Statement& statement : statements) {
    text += "  " + statement_text(schema[statement.row.type], statement) + "\n";
  }
  return text + "}";
}

std::string export_text(const Schema& schema, const Graph& graph) {
  std::map<std::pair<bool, std::string>, std::size_t> by_name;  // nodes first
  for (std::size_t i = 0; i < schema.size(); ++i) {
    by_name[{schema[i].is_edge, schema[i].name}] = i;
  }
  std::string text;
  for (const auto& [name, index] : by_name) {
    const Type& type = schema[index];
    for (const auto& [id, row] : graph[index]) {
      Fields data(true);
      // A node also has its id unless the members of its key are in the order of their names.
      const auto name_of = [&](std::size_t member) { return type.properties[member].name; };
      std::vector<std::size_t> key(type.key.begin(), type.key.end());
      std::ranges::sort(key);
      if (key.empty() || (!type.is_edge && !std::ranges::is_sorted(key, {}, name_of)))
        data.add("id", quoted(id));
      for (std::size_t i = 0; i < row.cells.size(); ++i) {
        if (!is_null(row.cells[i])) data.add(type.properties[i].name, text_of(row.cells[i]));
      }
      text += line_of(type, row.from, row.to, data.empty() ? "" : ",\"data\":" + data.text());
    }
  }
  return text;
}

}  // namespace braid::model
