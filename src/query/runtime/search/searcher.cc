// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/search/searcher.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include <fmt/format.h>

namespace braid::runtime {
namespace {

constexpr std::size_t kCachedSearchesMax = 16;

Result<search::TextQuery> text_query_of(const Datum::List& arguments) {
  const Datum& text = arguments[0];
  const Datum& mode = arguments[1];
  const Datum& edits = arguments[2];
  search::TextQuery query;
  if (!text.is_null()) {
    if (!text.is(Type::string)) return datum::wrong_type("a text search", "a String", text);
    query.text = text.text();
  }
  if (!mode.is_null()) {
    if (!mode.is(Type::string)) return datum::wrong_type("the search mode", "a String", mode);
    BRAID_ASSIGN(query.mode, search::text_mode_named(mode.text()));
  }
  if (edits.is_null()) return query;
  if (!edits.is(Type::integer) || edits.bits() < 0 || edits.bits() > search::kEditsMax) {
    return Error(ErrorCode::type_error,
                 fmt::format("the number of edits must be from 0 to {}", search::kEditsMax));
  }
  query.edits = static_cast<std::size_t>(edits.bits());
  return query;
}

/// Cheap; it may return false for equal values.
bool is_same_argument(const Column& column, std::size_t row, const Datum& known) {
  if (column.is_constant()) return true;
  const Datum value = column[row];
  if (value.type() != known.type()) return false;
  if (value.is(Type::string)) return value.text() == known.text();
  if (value.is(Type::list))
    return value.elements().data() == known.elements().data() &&
           value.elements().size() == known.elements().size();
  return value.is_packed() && value.bits() == known.bits();
}

}  // namespace

Result<std::vector<float>> query_vector_of(const Datum& list) {
  if (!list.is(Type::list))
    return datum::wrong_type("a vector search", "a List of numbers or a String", list);
  std::vector<float> out;
  out.reserve(list.elements().size());
  for (const Datum& element : list.elements()) {
    if (!element.is_number()) return datum::wrong_type("a query vector", "numbers", element);
    if (!(std::abs(element.as_real()) <= double{std::numeric_limits<float>::max()})) {
      return Error(ErrorCode::type_error,
                   fmt::format("element {} of the query vector is not a finite F32", out.size()));
    }
    out.push_back(static_cast<float>(element.as_real()));
  }
  return out;
}

Searcher& Searcher::of(Context& context) {
  if (context.searcher == nullptr) context.searcher = std::make_shared<Searcher>(context);
  return *context.searcher;
}

Result<std::deque<IndexedTable>*> Searcher::tables_of(const schema::NamedDeclaration& index) {
  if (context_.source.segments == nullptr)
    return Error(ErrorCode::unsupported, "this statement cannot search an index");
  std::deque<IndexedTable>& tables = indexes_[index.name];
  const auto add = [&](const schema::RecordType& type) {
    for (const auto& each : type.named) {
      if (each->name == index.name)
        tables.emplace_back(context_, context_.graph.table(type.id), each);
    }
  };
  if (tables.empty()) {
    std::ranges::for_each(context_.graph.schema().node_types(), add);
    std::ranges::for_each(context_.graph.schema().edge_types(), add);
  }
  for (IndexedTable& table : tables) BRAID_TRY(table.refresh());
  return &tables;
}

Result<std::optional<search::Field>> Searcher::open(search::Kind kind, TableReader& table,
                                                    std::string_view property) {
  if (table.type().is_schemaless || context_.source.segments == nullptr)
    return Error(ErrorCode::unsupported, "text and vector search need a graph with a schema");
  if (context_.graph.changes().of_table(table_position(table.first())) != nullptr) {
    return Error(ErrorCode::unsupported,
                 "a statement cannot search " + table.type().name + " after changing it")
        .with("remedy", "search before the change, or in the next statement");
  }
  BRAID_TRY(table.numbered());
  if (auto& reads = context_.graph.context().reads) reads->add_table(table.type().id);
  const auto position = table.type().property_index(property);
  if (!position) return std::optional<search::Field>();
  BRAID_ASSIGN(const search::Field field, search::field_of(kind, table.type(), *position));
  return std::optional(field);
}

Result<std::shared_ptr<const Searcher::Matches>> Searcher::matches(TableReader& table,
                                                                   std::string_view property,
                                                                   const Datum::List& arguments) {
  BRAID_ASSIGN(const search::TextQuery query, text_query_of(arguments));
  BRAID_ASSIGN(const auto field, open(search::Kind::text, table, property));
  if (!field) return std::make_shared<const Matches>(context_.budget);
  TextKey key(table.type().id, field->property, query);
  for (const auto& [known, found] : matches_) {
    if (known == key) return found;
  }
  const search::MayGoOn poll = [this] { return context_.budget.poll(); };
  const Source& source = context_.source;
  BRAID_ASSIGN(const auto view, source.segments->text(table.shared_rows(), *field, poll));
  auto found = std::make_shared<Matches>(context_.budget);
  BRAID_ASSIGN(found->hits, search::find_text(*view, query, poll));
  BRAID_TRY(found->memory.grow(found->hits.size() * sizeof(search::Hit)));
  if (matches_.size() == kCachedSearchesMax) matches_.pop_back();
  return matches_.emplace_front(std::move(key), std::move(found)).second;
}

Result<std::vector<float>> Searcher::embed(const TableReader& table, const search::Field& field,
                                           std::string_view text) {
  if (!context_.request.embed) {
    return Error(ErrorCode::bad_request, "a vector search for a text needs an embedding endpoint")
        .with("remedy", "pass a vector, or set BRAID_EMBED_URL (OpenOptions::embedding)");
  }
  const schema::NodeType* const type = context_.graph.schema().node_type(table.type().id);
  const schema::Embed* const declared = type == nullptr ? nullptr : type->embed_of(field.property);
  const std::string model = declared == nullptr ? "" : declared->model;
  std::vector<float>& vector = embedded_[{model, field.dimensions, std::string(text)}];
  if (vector.empty()) {
    BRAID_TRY(context_.budget.hold(text.size() + field.dimensions * sizeof(float)));
    BRAID_ASSIGN(vector, context_.request.embed(text, model, field.dimensions));
  }
  return vector;
}

Result<Searcher::VectorQuery> Searcher::vector_query(TableReader& table, std::string_view property,
                                                     const Datum::List& arguments) {
  BRAID_ASSIGN(const auto field, open(search::Kind::vector, table, property));
  VectorQuery query{field.value_or(search::Field())};
  const Datum& target = arguments[0];
  if (!field || target.is_null()) return query;
  if (const Datum& name = arguments[1]; !name.is_null()) {
    if (!name.is(Type::string)) return datum::wrong_type("the distance", "a String", name);
    BRAID_ASSIGN(query.field.metric, schema::metric_named(name.text()));
  }
  if (query.field.metric != field->metric || context_.request.is_search_exact)
    query.field.is_indexed = false;
  BRAID_ASSIGN(query.vector, target.is(Type::string) ? embed(table, *field, target.text())
                                                     : query_vector_of(target));
  if (query.vector.size() == field->dimensions) return query;
  return Error(ErrorCode::type_error,
               fmt::format("{}.{} has {} dimensions, but the query vector has {}",
                           table.type().name, property, field->dimensions, query.vector.size()));
}

Result<std::unique_ptr<search::NearestRows>> Searcher::nearest(TableReader& table,
                                                               std::string_view property,
                                                               const Datum::List& arguments) {
  BRAID_ASSIGN(VectorQuery query, vector_query(table, property, arguments));
  const table::NumberedRows& rows = *table.shared_rows();
  search::VectorIndex index;
  if (!query.vector.empty()) {
    const search::MayGoOn poll = [this] { return context_.budget.poll(); };
    BRAID_ASSIGN(index, context_.source.segments->vectors(table.shared_rows(), query.field, poll));
  }
  return std::make_unique<search::NearestRows>(rows, query.field, std::move(query.vector),
                                               std::move(index));
}

Result<Searcher::Scorer> Searcher::scorer(const Expression& expression, TableReader& table,
                                          const Datum::List& arguments) {
  if (expression.kind != Expression::Kind::vector_distance) {
    BRAID_ASSIGN(const auto found, matches(table, expression.names[0], arguments));
    return Scorer([found, kind = expression.kind](table::RowNumber row) {
      const auto hit = std::ranges::lower_bound(found->hits, row, {}, &search::Hit::row);
      const bool is_match = hit != found->hits.end() && hit->row == row;
      if (kind == Expression::Kind::text_match) return Datum::boolean(is_match);
      return Datum::real(is_match ? double{hit->value} : 0);
    });
  }
  BRAID_ASSIGN(VectorQuery query, vector_query(table, expression.names[0], arguments));
  return Scorer([vectors = search::VectorReader(*table.shared_rows(), query.field),
                 distance = search::Distance(query.field.metric, query.field.dimensions),
                 target = std::move(query.vector)](table::RowNumber row) mutable -> Result<Datum> {
    if (target.empty()) return Datum();
    BRAID_ASSIGN(const float* const vector, vectors.at(row));
    return vector == nullptr ? Datum() : Datum::real(double{distance(target.data(), vector)});
  });
}

Result<Column> Searcher::evaluate(const Expression& expression,
                                  std::span<const ColumnPointer> operands, std::size_t rows) {
  Datum::List arguments(operands.size() - 1);
  std::map<const TableReader*, Scorer> scorers;
  return build_column(rows, context_.budget, [&](std::size_t row) -> Result<Datum> {
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      if (row > 0 && is_same_argument(*operands[i + 1], row, arguments[i])) continue;
      arguments[i] = (*operands[i + 1])[row];
      scorers.clear();
    }
    const Datum element = (*operands[0])[row];
    if (element.is_null()) return Datum();
    if (!element.is_element())
      return datum::wrong_type("a search", "a property of a Node or Relationship", element);
    TableReader& table = context_.graph.table_of(element.bits());
    Scorer& score = scorers[&table];
    if (!score) {
      BRAID_ASSIGN(score, scorer(expression, table, arguments));
    }
    return score(table.number_of(element.bits()));
  });
}

}  // namespace braid::runtime
