// SPDX-License-Identifier: Apache-2.0
#include "support/ir/printer.h"

#include <algorithm>
#include <string>
#include <unordered_map>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/value/base64.h"
#include "base/value/value_text.h"
#include "query/lang/gq/ir/variables.h"

namespace braid::ir {
namespace {

using columnar::PropertyType;
using columnar::Shape;

/// Deeper lines begin there too, so that the text grows with the query only.
constexpr std::size_t kIndentMax = 20;

bool is_identifier(std::string_view name) {
  const auto is_small = [](char c) { return (c >= 'a' && c <= 'z') || c == '_'; };
  const auto is_other = [](char c) { return (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z'); };
  if (name.empty() || !is_small(name.front())) return false;
  for (const char c : name) {
    if (!is_small(c) && !is_other(c)) return false;
  }
  return true;
}

// What the parser reads back as the same query (N4).
class Printer {
 public:
  Printer(const std::vector<Parameter>& parameters, const schema::Schema& schema)
      : parameters_(parameters), schema_(schema) {}

  /// What `$…` stands for from here on.
  void name_variables(const std::vector<Variable>& variables);

  void read(const ReadQuery& query);
  void mutation(const Mutation& mutation);
  void expression(const Expression& expression);
  std::string take() && { return std::move(out_); }

 private:
  void add(std::string_view text) { out_ += text; }
  void line() {
    out_ += '\n';
    out_.append(2 * std::min(depth_, kIndentMax), ' ');
  }
  /// A part on its own line. The caller closes it.
  void open(std::string_view word) {
    line();
    out_ += '(';
    out_ += word;
    ++depth_;
  }
  void close() {
    --depth_;
    out_ += ')';
  }
  void part(std::string_view word, const Expression& value) {
    open(word);
    add(" ");
    expression(value);
    close();
  }

  void string(std::string_view text);
  void value(const Value& value);
  void type(const PropertyType& type);
  void parameters();
  void variable(const Variable& variable);
  void variables();
  void pattern(std::string_view word, const Pattern& pattern);
  void step(const Step& step);
  void tables(const Tables& tables);
  void aggregate(const Aggregate& aggregate);
  void groups(const ReadQuery& query);
  void statement(const Statement& statement);
  const schema::RecordType& type_of(const Variable& variable) const;

  const std::vector<Parameter>& parameters_;
  const std::vector<Variable>* variables_ = nullptr;
  /// `$name` or `$3` for each variable.
  std::vector<std::string> references_;
  const schema::Schema& schema_;
  std::string out_;
  std::size_t depth_ = 0;
};

void Printer::name_variables(const std::vector<Variable>& variables) {
  variables_ = &variables;
  std::unordered_map<std::string_view, std::size_t> uses;
  for (const Variable& variable : variables) ++uses[variable.name];
  references_.clear();
  for (const Variable& variable : variables) {
    const bool by_name = is_identifier(variable.name) && uses[variable.name] == 1;
    references_.push_back("$" + (by_name ? variable.name : std::to_string(references_.size())));
  }
}

const schema::RecordType& Printer::type_of(const Variable& variable) const {
  const schema::RecordType* type = schema_.node_type(variable.table);
  if (variable.kind == Variable::Kind::edge) type = schema_.edge_type(variable.table);
  BRAID_ASSERT(type != nullptr);
  return *type;
}

void Printer::string(std::string_view text) {
  out_ += '"';
  for (const char c : text) {
    if (c == '"' || c == '\\') {
      out_ += '\\';
      out_ += c;
    } else if (c == '\n') {
      out_ += "\\n";
    } else if (static_cast<unsigned char>(c) < ' ' || c == '\x7F') {
      out_ += fmt::format("\\x{:02X}", static_cast<unsigned char>(c));
    } else {
      out_ += c;
    }
  }
  out_ += '"';
}

void Printer::value(const Value& value) {
  struct Visitor {
    Printer& printer;
    void typed(std::string_view type, std::string_view text) const {
      printer.add(fmt::format("({} {})", type, text));
    }
    void operator()(const Null&) const { printer.add("null"); }
    void operator()(bool v) const { printer.add(v ? "true" : "false"); }
    void operator()(std::int32_t v) const { typed("I32", std::to_string(v)); }
    void operator()(std::int64_t v) const { printer.add(std::to_string(v)); }
    void operator()(std::uint32_t v) const { typed("U32", std::to_string(v)); }
    void operator()(std::uint64_t v) const { typed("U64", std::to_string(v)); }
    void operator()(float v) const { typed("F32", columnar::float_text(v)); }
    void operator()(double v) const { typed("F64", columnar::float_text(v)); }
    void operator()(const std::string& v) const { printer.string(v); }
    void operator()(const Blob& v) const {
      std::string text;
      columnar::append_base64(text, v.bytes);
      typed("Blob", '"' + text + '"');
    }
    void operator()(const Date& v) const { typed("Date", columnar::to_text(v)); }
    void operator()(const DateTime& v) const { typed("DateTime", columnar::to_text(v)); }
    void operator()(const Value::Vector& v) const {
      printer.add("(Vector");
      for (const float element : v) printer.add(" " + columnar::float_text(element));
      printer.add(")");
    }
    void operator()(const Value::List& v) const {
      printer.add("(list");
      for (const Value& element : v) {
        printer.add(" ");
        printer.value(element);
      }
      printer.add(")");
    }
    void operator()(const Value::Object&) const { BRAID_ASSERT(false); }  // verify()
  };
  std::visit(Visitor{*this}, value.variant());
}

void Printer::type(const PropertyType& type) {
  if (type.nullable) add("(nullable ");
  switch (type.shape) {
    case Shape::scalar: add(columnar::name_of(type.kind)); break;
    case Shape::list: add(fmt::format("(list {})", columnar::name_of(type.kind))); break;
    case Shape::vector: add(fmt::format("(vector {})", type.vector_size)); break;
    case Shape::enumeration:
      add("(enum");
      for (const std::string& each : type.enum_values) {
        add(" ");
        string(each);
      }
      add(")");
      break;
  }
  if (type.nullable) add(")");
}

void Printer::expression(const Expression& expression) {
  const std::string_view word = spelling_of(expression.op);
  switch (expression.op) {
    case Operator::literal: return value(expression.literal);
    case Operator::parameter:
      add("(parameter ");
      string(parameters_[expression.index].name);
      return add(")");
    case Operator::property: {
      const Variable& owner = (*variables_)[expression.index];
      return add(fmt::format("(property {} {})", references_[expression.index],
                             property_at(schema_, owner, expression.property)->name));
    }
    case Operator::variable:
    case Operator::row_id:
    case Operator::source_id:
    case Operator::target_id:
    case Operator::type_name:
      return add(fmt::format("({} {})", word, references_[expression.index]));
    case Operator::now: return add("(now)");
    case Operator::group_key:
    case Operator::aggregate:
    case Operator::output: return add(fmt::format("({} {})", word, expression.index));
    case Operator::block:
    case Operator::exists:
      add("(");
      add(word);
      ++depth_;
      pattern("match", *expression.pattern);
      if (expression.aggregate != nullptr) aggregate(*expression.aggregate);
      return close();
    default: break;
  }
  add("(");
  add(word);
  for (const Expression& operand : expression.operands) {
    add(" ");
    this->expression(operand);
  }
  add(")");
}

void Printer::parameters() {
  if (parameters_.empty()) return;
  open("parameters");
  for (const Parameter& parameter : parameters_) {
    add(" (");
    string(parameter.name);
    add(" ");
    type(parameter.type);
    add(")");
  }
  close();
}

void Printer::tables(const Tables& tables) {
  for (const TableId table : tables) {
    const schema::EdgeType* const edge = schema_.edge_type(table);
    add(" ");
    add(edge != nullptr ? edge->table_name : schema_.node_type(table)->name);
  }
}

void Printer::variable(const Variable& variable) {
  add(" (");
  string(variable.name);
  if (variable.kind == Variable::Kind::path) {
    add(" path");
  } else {
    add(variable.kind == Variable::Kind::node ? " node" : " edge");
  }
  tables(tables_of(variable));
  add(")");
}

void Printer::variables() {
  if (variables_->empty()) return;
  open("variables");
  for (const Variable& each : *variables_) variable(each);
  close();
}

void Printer::step(const Step& step) {
  open("step");
  add(" " + references_[step.from]);
  tables(tables_of(step));
  add(" " + references_[step.to]);
  if (step.undirected) add(" (undirected)");
  if (step.hops_min != 1 || step.hops_max != 1) {
    add(fmt::format(" (hops {} {})", step.hops_min, step.hops_max));
  }
  if (step.edge) add(fmt::format(" (edge {})", references_[*step.edge]));
  if (step.path) add(fmt::format(" (path {})", references_[*step.path]));
  if (step.is_path_reversed) add(" (reversed)");
  close();
}

void Printer::pattern(std::string_view word, const Pattern& pattern) {
  open(word);
  if (!pattern.nodes.empty()) {
    open("nodes");
    for (const std::size_t node : pattern.nodes) add(" " + references_[node]);
    close();
  }
  for (const Step& each : pattern.steps) step(each);
  for (const Expression& filter : pattern.filters) part("filter", filter);
  for (const Pattern& each : pattern.absent) this->pattern("absent", each);
  for (const Pattern& each : pattern.optional) this->pattern("optional", each);
  close();
}

void Printer::groups(const ReadQuery& query) {
  open("group");
  for (const Expression& key : query.keys) part("key", key);
  for (const Aggregate& each : query.aggregates) aggregate(each);
  close();
}

void Printer::aggregate(const Aggregate& aggregate) {
  open(name_of(aggregate.function));
  add(aggregate.distinct ? " (distinct) " : " ");
  expression(aggregate.argument);
  close();
}

void Printer::read(const ReadQuery& query) {
  name_variables(query.variables);
  add("(read ");
  string(query.name);
  ++depth_;
  parameters();
  variables();
  pattern("match", query.match);
  if (query.grouped) groups(query);
  open("columns");
  for (const Column& column : query.columns) {
    line();
    add("(");
    string(column.name);
    add(" ");
    expression(column.value);
    add(")");
  }
  close();
  if (query.distinct) {
    open("distinct");
    close();
  }
  if (!query.order.empty()) {
    open("order");
    for (const Order& order : query.order) part(order.descending ? "desc" : "asc", order.value);
    close();
  }
  if (query.offset) part("offset", *query.offset);
  if (query.limit) part("limit", *query.limit);
  close();
  add("\n");
}

void Printer::statement(const Statement& statement) {
  const std::vector<Variable> row{statement.row};
  name_variables(row);
  switch (statement.kind) {
    case Statement::Kind::insert: open("insert"); break;
    case Statement::Kind::update: open("update"); break;
    case Statement::Kind::remove: open("remove"); break;
  }
  variable(statement.row);
  if (statement.id) part("id", *statement.id);
  if (statement.from) part("from", *statement.from);
  if (statement.to) part("to", *statement.to);
  for (const Assignment& assignment : statement.assignments) {
    part("set " + type_of(statement.row).properties[assignment.property].name, assignment.value);
  }
  if (statement.where) part("where", *statement.where);
  close();
}

void Printer::mutation(const Mutation& mutation) {
  add("(mutation ");
  string(mutation.name);
  ++depth_;
  parameters();
  for (const Statement& each : mutation.statements) statement(each);
  close();
  add("\n");
}

}  // namespace

std::string print(const AnyQuery& query, const schema::Schema& schema) {
  if (const auto* read = std::get_if<ReadQuery>(&query)) {
    Printer printer(read->parameters, schema);
    printer.read(*read);
    return std::move(printer).take();
  }
  const auto& mutation = std::get<Mutation>(query);
  Printer printer(mutation.parameters, schema);
  printer.mutation(mutation);
  return std::move(printer).take();
}

}  // namespace braid::ir
