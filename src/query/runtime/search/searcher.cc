// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/search/searcher.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <limits>

#include <fmt/format.h>

#include "query/runtime/search/text_embedder.h"
#include "storage/search/source_text.h"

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

Result<std::uint64_t> search_width_of(const Datum& width) {
  if (width.is_null()) return std::uint64_t{0};
  if (width.is(Type::integer) && width.bits() >= 1) return static_cast<std::uint64_t>(width.bits());
  return Error(ErrorCode::type_error, "the width of a search must be an integer of 1 or more");
}

Error wrong_query_length(const Searcher::Target& target, std::size_t stored, std::size_t given) {
  const schema::RecordType& type = target.table.type();
  const std::string& owner = type.is_schemaless ? target.label : type.name;
  return Error(ErrorCode::type_error,
               fmt::format("{}{}{} has {} dimensions, but the query vector has {}", owner,
                           owner.empty() ? "" : ".", target.properties[0], stored, given))
      .with("remedy", "compute the query vector with the model of the stored vectors");
}

/// Both lists are sorted by row.
void add_text_hits(std::vector<search::Hit>& total, std::vector<search::Hit> more) {
  if (total.empty()) return total.swap(more);
  std::vector<search::Hit> both;
  std::ranges::merge(total, more, std::back_inserter(both), {}, &search::Hit::row,
                     &search::Hit::row);
  total.clear();
  for (const search::Hit& hit : both) {
    if (total.empty() || total.back().row != hit.row) total.push_back({hit.row});
    total.back().value += hit.value;
  }
}

Searcher::Target target_of(const Expression& search, TableReader& table) {
  Searcher::Target out{table, {}, search.names};
  if (out.properties.size() == 1) return out;
  out.label = search.names[1];
  out.properties.erase(out.properties.begin() + 1);
  return out;
}

/// Cheap; it may return false for equal values.
bool is_same_argument(const Column& column, std::size_t row, const Datum& known) {
  if (column.is_constant()) return true;
  const Datum value = column[row];
  if (value.type() != known.type()) return false;
  if (value.is(Type::string)) return value.text() == known.text();
  if (value.is(Type::list)) return value.is_identical(known);
  return value.is_packed() && value.bits() == known.bits();
}

}  // namespace

Result<std::vector<float>> query_vector_of(const Datum& list) {
  if (!list.is(Type::list))
    return datum::wrong_type("a vector search", "a List of numbers or a String", list);
  std::vector<float> out;
  out.reserve(list.size());
  while (out.size() < list.size()) {
    const Datum element = list.element(out.size());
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

search::MayGoOn Searcher::poller() const {
  return [this] { return context_.budget.poll(); };
}

Result<std::optional<search::Field>> Searcher::open(search::Kind kind, const Target& target,
                                                    std::string_view property) {
  TableReader& table = target.table;
  const schema::RecordType& type = table.type();
  if (context_.source.segments == nullptr)
    return Error(ErrorCode::unsupported, "this statement cannot search by text or vector");
  if (context_.graph.changes().of_table(table_position(table.first())) != nullptr) {
    const char* const rows = table.edge_type() == nullptr ? "nodes" : "edges";
    return Error(ErrorCode::unsupported,
                 type.is_schemaless
                     ? fmt::format("a statement cannot search {} after changing one", rows)
                     : "a statement cannot search " + type.name + " after changing it")
        .with("remedy", "search before the change, or in the next statement");
  }
  BRAID_TRY(table.numbered());
  if (auto& reads = context_.graph.context().reads) reads->add_label(type.id, target.label);
  return search::field_named(kind, type, target.label, property);
}

Result<std::shared_ptr<const Searcher::Matches>> Searcher::matches(const Target& target,
                                                                   const Datum::List& arguments) {
  BRAID_ASSIGN(const search::TextQuery query, text_query_of(arguments));
  std::vector<search::Field> fields;
  for (const std::string& property : target.properties) {
    BRAID_ASSIGN(auto field, open(search::Kind::text, target, property));
    if (field) fields.push_back(*std::move(field));
  }
  TextKey key(target.table.type().id, target.label, target.properties, query);
  for (const auto& [known, found] : matches_) {
    if (known == key) return found;
  }
  auto found = std::make_shared<Matches>(context_.budget);
  for (const search::Field& field : fields) {
    BRAID_ASSIGN(const auto view,
                 context_.source.segments->text(target.table.shared_rows(), field, poller()));
    BRAID_ASSIGN(std::vector<search::Hit> hits, search::find_text(*view, query, poller()));
    add_text_hits(found->hits, std::move(hits));
    BRAID_TRY(found->memory.resize(found->hits.size() * sizeof(search::Hit)));
  }
  if (matches_.size() == kCachedSearchesMax) matches_.pop_back();
  return matches_.emplace_front(std::move(key), std::move(found)).second;
}

Result<std::size_t> Searcher::first_length(const Target& target, const search::Field& field) {
  const std::tuple key(target.table.type().id, field.identity, field.dimensions);
  if (const auto known = first_lengths_.find(key); known != first_lengths_.end())
    return known->second;
  BRAID_ASSIGN(const std::size_t length,
               search::VectorReader(*target.table.shared_rows(), field).first_length(poller()));
  return first_lengths_[key] = length;
}

Result<std::vector<float>> Searcher::embed(const Target& target, const search::Field& field,
                                           std::size_t dimensions, std::string_view text) {
  if (context_.request.embedder == nullptr) {
    return Error(ErrorCode::bad_request, "a vector search for a text needs an embedding endpoint")
        .with("remedy", "pass a vector, or set BRAID_EMBED_URL (OpenOptions::embedding)");
  }
  if (dimensions == 0) {
    BRAID_ASSIGN(dimensions, first_length(target, field));
    if (dimensions == 0) return std::vector<float>();
  }
  const schema::NodeType* const type = context_.graph.schema().node_type(target.table.type().id);
  const schema::Embed* declared =
      type == nullptr ? nullptr : type->embed_of(target.label, target.properties[0]);
  // The nodes of this label may also have that of an index.
  if (type != nullptr && declared == nullptr) {
    declared = type->embed_of("", target.properties[0]);
    if (declared != nullptr && declared->dimensions != dimensions) declared = nullptr;
  }
  const std::string model = declared == nullptr ? "" : declared->model;
  std::vector<float>& vector = embedded_[{model, dimensions, std::string(text)}];
  if (vector.empty()) {
    BRAID_TRY(context_.budget.hold(text.size() + (dimensions * sizeof(float))));
    BRAID_ASSIGN(vector, context_.request.embedder->embed_query(text, model, dimensions));
  }
  return vector;
}

Result<Searcher::VectorQuery> Searcher::vector_query(const Target& target,
                                                     const Datum::List& arguments) {
  const std::string& property = target.properties[0];
  BRAID_ASSIGN(const auto field, open(search::Kind::vector, target, property));
  VectorQuery query{field.value_or(search::Field())};
  BRAID_ASSIGN(query.width, search_width_of(arguments[2]));
  query.is_partial = arguments.size() > 3 && arguments[3].is_true();
  const Datum& given = arguments[0];
  if (!field || given.is_null()) return query;
  const schema::RecordType& type = target.table.type();
  const auto indexes = search::covering_indexes(search::Kind::vector, type, target.label, property);
  // A Vector declares its own distance and length. A list has those of its named index.
  const bool follows_index = field->has_any_length && !indexes.empty();
  const std::size_t declared = follows_index ? indexes[0]->dimensions : field->dimensions;
  if (follows_index) query.field.metric = indexes[0]->metric;
  if (const Datum& name = arguments[1]; !name.is_null()) {
    if (!name.is(Type::string)) return datum::wrong_type("the distance", "a String", name);
    BRAID_ASSIGN(query.field.metric, schema::metric_named(name.text()));
  }
  const bool is_exact = context_.request.is_search_exact;
  if (query.field.metric != field->metric || is_exact) query.field.is_indexed = false;
  BRAID_ASSIGN(query.vector, given.is(Type::string) ? embed(target, *field, declared, given.text())
                                                    : query_vector_of(given));
  const std::size_t length = query.vector.size();
  if (declared != 0 && length != declared) return wrong_query_length(target, declared, length);
  if (length == 0 && !given.is(Type::string))
    return Error(ErrorCode::type_error, "the query vector must not be empty");
  query.field.dimensions = length;
  for (const auto& index : indexes) {
    if (is_exact || query.field.is_indexed || index->metric != query.field.metric) continue;
    if (index->dimensions != 0 && index->dimensions != length) continue;
    query.named = search::field_of(index, type, 0);
    if (query.named) query.named->dimensions = length;
  }
  return query;
}

Result<std::unique_ptr<search::NearestRows>> Searcher::nearest(const Target& target,
                                                               const Datum::List& arguments) {
  BRAID_ASSIGN(VectorQuery query, vector_query(target, arguments));
  const auto& rows = target.table.shared_rows();
  search::SegmentCache& segments = *context_.source.segments;
  static const MissingVectors kNone;
  BRAID_ASSIGN(const MissingVectors* const missing, query.vector.empty() || query.is_partial
                                                        ? Result<const MissingVectors*>(&kNone)
                                                        : missing_vectors(target, query.field));
  search::VectorIndex index;
  if (query.named && !query.vector.empty() && rows->base()->end() >= search::kGraphVectorsMin) {
    BRAID_ASSIGN(index, segments.vectors(rows, *query.named, poller()));
  }
  // A named index of the cosine lacks the zero vectors, so it serves only if it has a graph.
  if (query.named && index.stored != nullptr && index.stored->parts.size() > 1) {
    query.field = *std::move(query.named);
  } else if (!query.vector.empty()) {
    BRAID_ASSIGN(index, segments.vectors(rows, query.field, poller()));
  }
  auto found = std::make_unique<search::NearestRows>(*rows, query.field, std::move(query.vector),
                                                     std::move(index), query.width);
  for (const auto& [row, vector] : *missing) found->include(row, vector);
  return found;
}

Result<const MissingVectors*> Searcher::missing_vectors(const Target& target,
                                                        const search::Field& field) {
  const std::pair key(target.table.type().id, field.identity + field.dimensions);
  if (const auto known = missing_.find(key); known != missing_.end()) return &known->second;
  BRAID_ASSIGN(MissingVectors computed, compute_missing_vectors(context_, target.table, field));
  return &(missing_[key] = std::move(computed));
}

Result<std::span<const float>> Searcher::missing_vector(const Target& target,
                                                        const search::Field& field,
                                                        table::RowNumber row) {
  const schema::NodeType* const type = context_.graph.schema().node_type(target.table.type().id);
  if (type == nullptr) return std::span<const float>();
  for (const schema::Embed& embed : type->embeds) {
    // A search that meets no such text does not depend on how many there are elsewhere.
    BRAID_ASSIGN(
        const std::string_view text,
        search::source_text(*target.table.shared_rows(), row, search::source_field(*type, embed)));
    if (text.empty()) continue;
    BRAID_ASSIGN(const MissingVectors* const missing, missing_vectors(target, field));
    const auto found = missing->find(row);
    if (found != missing->end()) return std::span<const float>(found->second);
  }
  return std::span<const float>();
}

Result<Searcher::Scorer> Searcher::distance_scorer(const Target& target,
                                                   const Datum::List& arguments) {
  BRAID_ASSIGN(VectorQuery query, vector_query(target, arguments));
  if (query.vector.empty()) return Scorer([](table::RowNumber) { return Datum(); });
  search::Field all_lengths = query.field;
  if (all_lengths.has_any_length) all_lengths.dimensions = 0;
  const search::Distance distance(query.field.metric, query.field.dimensions);
  search::VectorReader vectors(*target.table.shared_rows(), std::move(all_lengths));
  return Scorer([this, target, distance, query = std::move(query),
                 vectors = std::move(vectors)](table::RowNumber row) mutable -> Result<Datum> {
    BRAID_ASSIGN(std::span<const float> vector, vectors.read(row));
    if (vector.size() != query.vector.size() && !query.is_partial) {
      BRAID_ASSIGN(const auto computed, missing_vector(target, query.field, row));
      if (!computed.empty()) vector = computed;
    }
    if (vector.empty()) return Datum();
    if (vector.size() == query.vector.size())
      return Datum::real(double{distance(query.vector.data(), vector.data())});
    // Lists may differ in length. The query is wrong only if no row has its length.
    BRAID_ASSIGN(const std::size_t found, first_length(target, query.field));
    if (found != 0) return Datum();
    return wrong_query_length(target, vector.size(), query.vector.size());
  });
}

Result<Searcher::Scorer> Searcher::scorer(const Expression& expression, TableReader& table,
                                          const Datum::List& arguments) {
  const Target target = target_of(expression, table);
  if (expression.kind == Expression::Kind::vector_distance)
    return distance_scorer(target, arguments);
  BRAID_ASSIGN(const auto found, matches(target, arguments));
  return Scorer([found, kind = expression.kind](table::RowNumber row) {
    const auto hit = std::ranges::lower_bound(found->hits, row, {}, &search::Hit::row);
    const bool is_match = hit != found->hits.end() && hit->row == row;
    if (kind == Expression::Kind::text_match) return Datum::boolean(is_match);
    return Datum::real(is_match ? double{hit->value} : 0);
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
