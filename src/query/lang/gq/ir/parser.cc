// SPDX-License-Identifier: Apache-2.0
#include <charconv>
#include <limits>
#include <optional>
#include <string>
#include <system_error>
#include <unordered_map>
#include <utility>

#include <fmt/format.h>

#include "base/value/base64.h"
#include "base/value/value_text.h"
#include "query/lang/gq/ir/text_form.h"
#include "query/lang/gq/ir/text_reader.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/ir/typing.h"
#include "query/lang/gq/ir/variables.h"
#include "query/lang/gq/ir/verify.h"

namespace braid::ir {
namespace {

using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;
using TokenKind = TextReader::Kind;

const std::unordered_map<std::string_view, Operator>& operators_by_spelling() {
  static const std::unordered_map<std::string_view, Operator> operators = {
#define BRAID_IR_ENTRY(name, spelling) {spelling, Operator::name},
      BRAID_IR_LEAVES(BRAID_IR_ENTRY) BRAID_IR_OPERATORS(BRAID_IR_ENTRY)
#undef BRAID_IR_ENTRY
  };
  return operators;
}

/// The whole text as a number.
template <class Number>
std::optional<Value> number(std::string_view text) {
  Number out{};
  const char* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, out);
  if (read.ec != std::errc{} || read.ptr != end) return std::nullopt;
  return Value(out);
}

template <class T>
std::optional<Value> value_or_nothing(Result<T> result) {
  if (!result) return std::nullopt;
  return Value(*std::move(result));
}

std::optional<Value> scalar(ScalarKind kind, const std::string& text) {
  switch (kind) {
    case ScalarKind::i32: return number<std::int32_t>(text);
    case ScalarKind::u32: return number<std::uint32_t>(text);
    case ScalarKind::i64: return number<std::int64_t>(text);
    case ScalarKind::u64: return number<std::uint64_t>(text);
    case ScalarKind::f32: return number<float>(text);
    case ScalarKind::f64: return number<double>(text);
    case ScalarKind::date: return value_or_nothing(columnar::parse_date(text));
    case ScalarKind::date_time: return value_or_nothing(columnar::parse_date_time(text));
    case ScalarKind::blob: {
      auto bytes = columnar::parse_base64(text);
      return bytes ? std::optional(Value(Blob{*std::move(bytes)})) : std::nullopt;
    }
    case ScalarKind::string:
    case ScalarKind::json:
    case ScalarKind::boolean: break;
  }
  return std::nullopt;
}

class Parser {
 public:
  Parser(TextReader reader, const schema::Schema& schema)
      : reader_(std::move(reader)), schema_(schema) {}

  Result<AnyQuery> run();

 private:
  Result<ReadQuery> read();
  Status results(ReadQuery& query);
  Result<Mutation> mutation();
  Result<Statement> statement(Statement::Kind kind);

  Status parameters(std::vector<Parameter>& out);
  Result<PropertyType> type();
  Result<ScalarKind> kind();
  Result<Variable> declared();
  void name_variables();
  Result<std::size_t> reference();
  Result<std::size_t> property_of(const Variable& variable);

  Result<Pattern> pattern(std::size_t depth);
  Result<Step> step();
  Status group(ReadQuery& query);
  Result<Tables> tables(bool of_nodes);
  Result<Aggregate> aggregate_call(std::size_t depth);
  Result<Expression> whole_expression() { return expression(1); }
  Result<Expression> expression(std::size_t depth);
  Result<Expression> leaf(Operator op, std::size_t depth);
  Result<Expression> result_leaf(Operator op);
  Result<Expression> atom();
  Result<std::optional<Expression>> literal_of_kind();
  Result<Expression> last_expression();
  Status optional_part(std::string_view word, std::optional<Expression>& out);
  Status check_depth(std::size_t depth) const;

  TextReader reader_;
  const schema::Schema& schema_;
  const std::vector<Parameter>* parameters_ = nullptr;
  std::vector<Variable> variables_;
  std::unordered_map<std::string, std::size_t> references_;
  /// What keys, aggregates and columns stand for; nullptr in a mutation.
  const ReadQuery* query_ = nullptr;
};

Result<AnyQuery> Parser::run() {
  const bool is_read = reader_.is_part("read");
  AnyQuery out;
  if (is_read) {
    BRAID_ASSIGN(out, read());
  } else {
    BRAID_ASSIGN(out, mutation());
  }
  BRAID_TRY(reader_.expect_close());
  if (!reader_.is(TokenKind::end)) return reader_.unexpected("the end of the text");
  return out;
}

/// What follows of a part with one expression, and its end.
Result<Expression> Parser::last_expression() {
  BRAID_ASSIGN(Expression out, whole_expression());
  BRAID_TRY(reader_.expect_close());
  return out;
}

Status Parser::optional_part(std::string_view word, std::optional<Expression>& out) {
  if (!reader_.take_part(word)) return Unit{};
  BRAID_ASSIGN(out, last_expression());
  return Unit{};
}

Result<ReadQuery> Parser::read() {
  BRAID_TRY(reader_.expect_part("read"));
  ReadQuery out;
  query_ = &out;
  BRAID_ASSIGN(out.name, reader_.expect(TokenKind::string, "a name"));
  BRAID_TRY(parameters(out.parameters));
  parameters_ = &out.parameters;
  if (reader_.take_part("variables")) {
    while (!reader_.is(TokenKind::close)) {
      BRAID_ASSIGN(Variable each, declared());
      variables_.push_back(std::move(each));
    }
    reader_.take();
  }
  name_variables();
  out.variables = variables_;
  BRAID_TRY(reader_.expect_part("match"));
  BRAID_ASSIGN(out.match, pattern(0));
  BRAID_TRY(results(out));
  return out;
}

Status Parser::results(ReadQuery& query) {
  if (reader_.take_part("group")) BRAID_TRY(group(query));
  BRAID_TRY(reader_.expect_part("columns"));
  while (!reader_.is(TokenKind::close)) {
    if (!reader_.is(TokenKind::open)) return reader_.unexpected("a column");
    reader_.take();
    Column column;
    BRAID_ASSIGN(column.name, reader_.expect(TokenKind::string, "a name"));
    BRAID_ASSIGN(column.value, last_expression());
    query.columns.push_back(std::move(column));
  }
  reader_.take();
  if (reader_.take_part("distinct")) {
    query.distinct = true;
    BRAID_TRY(reader_.expect_close());
  }
  if (reader_.take_part("order")) {
    while (!reader_.is(TokenKind::close)) {
      Order order;
      order.descending = reader_.is_part("desc");
      BRAID_TRY(reader_.expect_part(order.descending ? "desc" : "asc"));
      BRAID_ASSIGN(order.value, last_expression());
      query.order.push_back(std::move(order));
    }
    reader_.take();
  }
  BRAID_TRY(optional_part("offset", query.offset));
  return optional_part("limit", query.limit);
}

Result<Aggregate> Parser::aggregate_call(std::size_t depth) {
  const auto function = aggregate_named(reader_.peek(1).text);
  if (!function || !reader_.take_part(name_of(*function))) {
    return reader_.unexpected("an aggregate");
  }
  const bool distinct = reader_.take_part("distinct");
  if (distinct) BRAID_TRY(reader_.expect_close());
  BRAID_ASSIGN(Expression argument, expression(depth));
  BRAID_TRY(reader_.expect_close());
  return aggregate(*function, distinct, std::move(argument));
}

Result<Tables> Parser::tables(bool of_nodes) {
  Tables out;
  for (; reader_.is(TokenKind::atom); reader_.take()) {
    const schema::RecordType* type = schema_.edge_type(reader_.peek().text);
    if (of_nodes) type = schema_.node_type(reader_.peek().text);
    if (type == nullptr) break;
    out.push_back(type->id);
  }
  if (out.empty()) return reader_.unexpected(of_nodes ? "a node type" : "an edge type");
  return out;
}

Status Parser::group(ReadQuery& query) {
  query.grouped = true;
  while (reader_.take_part("key")) {
    BRAID_ASSIGN(Expression key, last_expression());
    query.keys.push_back(std::move(key));
  }
  while (!reader_.is(TokenKind::close)) {
    BRAID_ASSIGN(Aggregate made, aggregate_call(1));
    query.aggregates.push_back(std::move(made));
  }
  reader_.take();
  return Unit{};
}

Status Parser::parameters(std::vector<Parameter>& out) {
  if (!reader_.take_part("parameters")) return Unit{};
  while (!reader_.is(TokenKind::close)) {
    if (!reader_.is(TokenKind::open)) return reader_.unexpected("a parameter");
    reader_.take();
    Parameter parameter;
    BRAID_ASSIGN(parameter.name, reader_.expect(TokenKind::string, "a name"));
    BRAID_ASSIGN(parameter.type, type());
    BRAID_TRY(reader_.expect_close());
    out.push_back(std::move(parameter));
  }
  reader_.take();
  return Unit{};
}

Result<ScalarKind> Parser::kind() {
  const auto kind = columnar::scalar_kind_named(reader_.peek().text);
  if (!reader_.is(TokenKind::atom) || !kind) return reader_.unexpected("a type");
  reader_.take();
  return *kind;
}

Result<PropertyType> Parser::type() {
  PropertyType out;
  if (!reader_.is(TokenKind::open)) {
    BRAID_ASSIGN(out.kind, kind());
    return out;
  }
  if (!reader_.is_part("nullable")) {
    if (reader_.take_part("list")) {
      out.shape = Shape::list;
      BRAID_ASSIGN(out.kind, kind());
    } else if (reader_.take_part("vector")) {
      out.shape = Shape::vector;
      out.kind = ScalarKind::f32;
      BRAID_ASSIGN(const std::uint64_t size, reader_.expect_number());
      out.vector_size = static_cast<std::uint32_t>(size & 0x7FFF'FFFFU);
      if (out.vector_size != size || size == 0) return reader_.unexpected("a smaller size before");
    } else {
      BRAID_TRY(reader_.expect_part("enum"));
      out.shape = Shape::enumeration;
      while (reader_.is(TokenKind::string)) out.enum_values.push_back(reader_.take().text);
    }
  } else {
    BRAID_TRY(reader_.expect_part("nullable"));
    if (reader_.is_part("nullable")) return reader_.unexpected("a type");
    BRAID_ASSIGN(out, type());
    out.nullable = true;
  }
  BRAID_TRY(reader_.expect_close());
  return out;
}

Result<Variable> Parser::declared() {
  if (!reader_.is(TokenKind::open)) return reader_.unexpected("a variable");
  reader_.take();
  Variable out;
  BRAID_ASSIGN(out.name, reader_.expect(TokenKind::string, "a name"));
  const std::string& kind = reader_.peek().text;
  if (kind != "node" && kind != "edge" && kind != "path")
    return reader_.unexpected("node, edge or path");
  if (kind != "node") out.kind = kind == "edge" ? Variable::Kind::edge : Variable::Kind::path;
  reader_.take();
  BRAID_ASSIGN(const Tables types, tables(out.kind == Variable::Kind::node));
  set_tables(out, types);
  BRAID_TRY(reader_.expect_close());
  return out;
}

void Parser::name_variables() {
  references_.clear();
  for (std::size_t i = 0; i < variables_.size(); ++i) {
    references_.emplace("$" + variables_[i].name, i);
    references_.insert_or_assign("$" + std::to_string(i), i);
  }
}

Result<std::size_t> Parser::reference() {
  const auto found = references_.find(reader_.peek().text);
  if (!reader_.is(TokenKind::atom) || found == references_.end()) {
    return reader_.unexpected("a variable that is listed");
  }
  reader_.take();
  return found->second;
}

Result<std::size_t> Parser::property_of(const Variable& variable) {
  const auto index = find_property(schema_, variable, reader_.peek().text);
  if (!reader_.is(TokenKind::atom) || !index) return reader_.unexpected("a property of the type");
  reader_.take();
  return *index;
}

Status Parser::check_depth(std::size_t depth) const {
  // A literal list is one deep, and printed as two.
  const Status fit = ir::check_depth(depth == 0 ? 0 : depth - 1);
  if (fit) return fit;
  return fit.error().at(reader_.peek().span);
}

Result<Pattern> Parser::pattern(std::size_t depth) {
  BRAID_TRY(check_depth(depth));
  Pattern out;
  if (reader_.take_part("nodes")) {
    while (!reader_.is(TokenKind::close)) {
      BRAID_ASSIGN(const std::size_t node, reference());
      out.nodes.push_back(node);
    }
    reader_.take();
  }
  while (!reader_.is(TokenKind::close)) {
    if (reader_.take_part("step")) {
      BRAID_ASSIGN(const Step each, step());
      out.steps.push_back(each);
    } else if (reader_.take_part("filter")) {
      BRAID_ASSIGN(Expression filter, expression(depth + 1));
      BRAID_TRY(reader_.expect_close());
      out.filters.push_back(std::move(filter));
    } else {
      const bool is_optional = reader_.is_part("optional");
      BRAID_TRY(reader_.expect_part(is_optional ? "optional" : "absent"));
      BRAID_ASSIGN(Pattern inner, pattern(depth + 1));
      (is_optional ? out.optional : out.absent).push_back(std::move(inner));
    }
  }
  reader_.take();
  return out;
}

Result<Step> Parser::step() {
  Step out;
  BRAID_ASSIGN(out.from, reference());
  BRAID_ASSIGN(const Tables types, tables(false));
  set_tables(out, types);
  BRAID_ASSIGN(out.to, reference());
  if (reader_.take_part("undirected")) {
    out.undirected = true;
    BRAID_TRY(reader_.expect_close());
  }
  if (reader_.take_part("hops")) {
    for (std::uint32_t* hops : {&out.hops_min, &out.hops_max}) {
      BRAID_ASSIGN(const std::uint64_t read, reader_.expect_number());
      if (read > std::numeric_limits<std::uint32_t>::max()) {
        return reader_.unexpected("a smaller number before");
      }
      *hops = static_cast<std::uint32_t>(read);
    }
    BRAID_TRY(reader_.expect_close());
  }
  if (reader_.take_part("edge")) {
    BRAID_ASSIGN(out.edge, reference());
    BRAID_TRY(reader_.expect_close());
  }
  if (reader_.take_part("path")) {
    BRAID_ASSIGN(out.path, reference());
    BRAID_TRY(reader_.expect_close());
  }
  out.is_path_reversed = reader_.take_part("reversed");
  if (out.is_path_reversed) BRAID_TRY(reader_.expect_close());
  BRAID_TRY(reader_.expect_close());
  return out;
}

Result<Expression> Parser::atom() {
  const bool is_string = reader_.is(TokenKind::string);
  const std::string& text = reader_.peek().text;
  std::optional<Value> value;
  if (is_string) value = Value(text);
  if (!is_string && text == "null") value = Value();
  if (!is_string && (text == "true" || text == "false")) value = Value(text == "true");
  if (!value) value = number<std::int64_t>(text);
  if (!value) return reader_.unexpected("a value");
  reader_.take();
  return literal(*std::move(value));
}

/// `(Kind text)` or `(Vector numbers)`; nothing if neither comes next.
Result<std::optional<Expression>> Parser::literal_of_kind() {
  if (reader_.take_part("Vector")) {
    Value::Vector out;
    while (reader_.is(TokenKind::atom)) {
      const auto element = number<float>(reader_.peek().text);
      if (!element) return reader_.unexpected("a number");
      out.push_back(*element->as<float>());
      reader_.take();
    }
    BRAID_TRY(reader_.expect_close());
    return std::optional(literal(std::move(out)));
  }
  const auto kind = columnar::scalar_kind_named(reader_.peek(1).text);
  if (!kind) return std::optional<Expression>();
  reader_.take();
  reader_.take();
  auto value = scalar(*kind, reader_.peek().text);
  if (!value) return reader_.unexpected(fmt::format("a {}", columnar::name_of(*kind)));
  reader_.take();
  BRAID_TRY(reader_.expect_close());
  return std::optional(literal(*std::move(value)));
}

Result<Expression> Parser::expression(std::size_t depth) {
  BRAID_TRY(check_depth(depth));
  if (!reader_.is(TokenKind::open)) return atom();
  BRAID_ASSIGN(std::optional<Expression> value, literal_of_kind());
  if (value) return *std::move(value);
  const auto found = operators_by_spelling().find(reader_.peek(1).text);
  if (reader_.peek(1).kind != TokenKind::atom || found == operators_by_spelling().end()) {
    return reader_.unexpected("an operator");
  }
  reader_.take();
  reader_.take();
  if (found->second <= Operator::exists) return leaf(found->second, depth);
  std::vector<Expression> operands;
  while (!reader_.is(TokenKind::close)) {
    BRAID_ASSIGN(Expression operand, expression(depth + 1));
    operands.push_back(std::move(operand));
  }
  reader_.take();
  return make(found->second, std::move(operands));
}

Result<Expression> Parser::leaf(Operator op, std::size_t depth) {
  std::optional<Expression> out;
  if (op == Operator::literal) return reader_.unexpected("a value by itself");
  if (op == Operator::exists) {
    BRAID_TRY(reader_.expect_part("match"));
    BRAID_ASSIGN(Pattern block, pattern(depth));
    BRAID_ASSIGN(out, exists(std::move(block)));
  } else if (op == Operator::block) {
    BRAID_TRY(reader_.expect_part("match"));
    BRAID_ASSIGN(Pattern inner, pattern(depth));
    BRAID_ASSIGN(Aggregate total, aggregate_call(depth + 1));
    BRAID_ASSIGN(out, block(std::make_shared<const Pattern>(std::move(inner)), std::move(total)));
  } else if (op == Operator::now) {
    out = now();
  } else if (op == Operator::parameter) {
    std::size_t index = 0;
    while (index < parameters_->size() && (*parameters_)[index].name != reader_.peek().text) {
      ++index;
    }
    if (!reader_.is(TokenKind::string) || index == parameters_->size()) {
      return reader_.unexpected("a parameter that is listed");
    }
    reader_.take();
    out = parameter(*parameters_, index);
  } else if (op == Operator::group_key || op == Operator::aggregate || op == Operator::output) {
    BRAID_ASSIGN(out, result_leaf(op));
  } else {
    BRAID_ASSIGN(const std::size_t index, reference());
    const bool is_end = op == Operator::source_id || op == Operator::target_id;
    if (is_end && variables_[index].kind != Variable::Kind::edge) {
      return reader_.unexpected("an edge before");
    }
    if (op == Operator::property) {
      BRAID_ASSIGN(const std::size_t position, property_of(variables_[index]));
      out = property(variables_, index, position, schema_);
    } else {
      out = variable(variables_, index, op);
    }
  }
  BRAID_TRY(reader_.expect_close());
  return *std::move(out);
}

Result<Expression> Parser::result_leaf(Operator op) {
  const SourceSpan place = reader_.peek().span;
  BRAID_ASSIGN(const std::uint64_t index, reader_.expect_number());
  if (query_ != nullptr && op == Operator::group_key && index < query_->keys.size()) {
    return result(op, index, query_->keys[index].type);
  }
  if (query_ != nullptr && op == Operator::aggregate && index < query_->aggregates.size()) {
    return result(op, index, query_->aggregates[index].type);
  }
  if (query_ != nullptr && op == Operator::output && index < query_->columns.size()) {
    return result(op, index, query_->columns[index].value.type);
  }
  return reader_.unexpected("the number of one that is listed before").at(place);
}

Result<Mutation> Parser::mutation() {
  BRAID_TRY(reader_.expect_part("mutation"));
  Mutation out;
  BRAID_ASSIGN(out.name, reader_.expect(TokenKind::string, "a name"));
  BRAID_TRY(parameters(out.parameters));
  parameters_ = &out.parameters;
  while (!reader_.is(TokenKind::close)) {
    Statement::Kind kind = Statement::Kind::insert;
    std::string_view word = "insert";
    if (reader_.is_part("update")) {
      kind = Statement::Kind::update;
      word = "update";
    } else if (reader_.is_part("remove")) {
      kind = Statement::Kind::remove;
      word = "remove";
    }
    BRAID_TRY(reader_.expect_part(word));
    BRAID_ASSIGN(Statement each, statement(kind));
    out.statements.push_back(std::move(each));
  }
  return out;
}

Result<Statement> Parser::statement(Statement::Kind kind) {
  Statement out;
  out.kind = kind;
  BRAID_ASSIGN(out.row, declared());
  variables_ = {out.row};
  name_variables();
  BRAID_TRY(optional_part("id", out.id));
  BRAID_TRY(optional_part("from", out.from));
  BRAID_TRY(optional_part("to", out.to));
  while (reader_.take_part("set")) {
    Assignment assignment;
    BRAID_ASSIGN(assignment.property, property_of(out.row));
    BRAID_ASSIGN(assignment.value, last_expression());
    out.assignments.push_back(std::move(assignment));
  }
  BRAID_TRY(optional_part("where", out.where));
  BRAID_TRY(reader_.expect_close());
  return out;
}

}  // namespace

Result<AnyQuery> parse(std::string_view text, const schema::Schema& schema) {
  BRAID_ASSIGN(TextReader reader, TextReader::make(text));
  BRAID_ASSIGN(AnyQuery out, Parser(std::move(reader), schema).run());
  if (const auto* read = std::get_if<ReadQuery>(&out)) {
    BRAID_TRY(verify(*read, schema));
  } else {
    BRAID_TRY(verify(std::get<Mutation>(out), schema));
  }
  return out;
}

}  // namespace braid::ir
