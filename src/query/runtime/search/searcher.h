// SPDX-License-Identifier: Apache-2.0
// Evaluates the text and vector searches of one statement on its snapshot.
// Layer: runtime. Threads: one.
#pragma once

#include <deque>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "query/runtime/context.h"
#include "query/runtime/search/indexed_table.h"
#include "query/runtime/search/missing_vectors.h"
#include "storage/search/segment_cache.h"

namespace braid::runtime {

Result<std::vector<float>> query_vector_of(const Datum& list);

class Searcher {
 public:
  struct Matches {
    explicit Matches(datum::Budget& budget) : memory(budget) {}
    /// Sorted by row.
    std::vector<search::Hit> hits;
    datum::Reservation memory;
  };

  /// In a schemaless table, only the rows with the label count, unless that is empty.
  struct Target {
    TableReader& table;
    std::string label;
    /// One for a vector search. A text search adds up the scores of all.
    std::vector<std::string> properties;
  };

  explicit Searcher(Context& context) : context_(context) {}
  /// That of the statement, which is created on first use.
  static Searcher& of(Context& context);

  /// Of text_match, text_score or vector_distance.
  Result<Column> evaluate(const Expression& expression, std::span<const ColumnPointer> operands,
                          std::size_t rows);

  // `arguments`: the operands of those expressions after the first.
  Result<std::shared_ptr<const Matches>> matches(const Target& target,
                                                 const Datum::List& arguments);
  Result<std::unique_ptr<search::NearestRows>> nearest(const Target& target,
                                                       const Datum::List& arguments);
  /// Of a named index of the schema, with the statement's changes so far.
  Result<std::deque<IndexedTable>*> tables_of(const schema::NamedDeclaration& index);

 private:
  struct VectorQuery {
    search::Field field;
    /// Empty for null.
    std::vector<float> vector = {};
    /// The same vectors in a named index that has the distance of the search.
    std::optional<search::Field> named = std::nullopt;
    /// Zero: the default of each index.
    std::uint64_t width = 0;
    bool is_partial = false;
  };
  /// Gives the value of an expression for a row of one table.
  using Scorer = std::function<Result<Datum>(table::RowNumber)>;
  using TextKey = std::tuple<TableId, std::string, std::vector<std::string>, search::TextQuery>;

  /// Nothing if the table lacks the property. Numbers the table's rows.
  Result<std::optional<search::Field>> open(search::Kind kind, const Target& target,
                                            std::string_view property);
  search::MayGoOn poller() const;
  Result<VectorQuery> vector_query(const Target& target, const Datum::List& arguments);
  /// VectorReader::first_length(), computed once.
  Result<std::size_t> first_length(const Target& target, const search::Field& field);
  /// Empty if the length is neither declared nor known from a stored vector.
  Result<std::vector<float>> embed(const Target& target, const search::Field& field,
                                   std::size_t dimensions, std::string_view text);
  /// compute_missing_vectors(), called once.
  Result<const MissingVectors*> missing_vectors(const Target& target, const search::Field& field);
  /// Empty unless the row has a text that waits for its vector.
  Result<std::span<const float>> missing_vector(const Target& target, const search::Field& field,
                                                table::RowNumber row);
  Result<Scorer> distance_scorer(const Target& target, const Datum::List& arguments);
  Result<Scorer> scorer(const Expression& expression, TableReader& table,
                        const Datum::List& arguments);

  Context& context_;
  /// The most recent first.
  std::list<std::pair<TextKey, std::shared_ptr<const Matches>>> matches_;
  /// By model, dimensions and text.
  std::map<std::tuple<std::string, std::size_t, std::string>, std::vector<float>> embedded_;
  /// By table, Field::identity and Field::dimensions.
  std::map<std::tuple<TableId, std::uint64_t, std::size_t>, std::size_t> first_lengths_;
  /// By table, and the sum of Field::identity and Field::dimensions.
  std::map<std::pair<TableId, std::uint64_t>, MissingVectors> missing_;
  std::map<std::string, std::deque<IndexedTable>> indexes_;
};

}  // namespace braid::runtime
