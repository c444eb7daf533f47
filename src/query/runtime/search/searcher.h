// SPDX-License-Identifier: Apache-2.0
// Evaluates the text and vector searches of one statement on its snapshot.
// Layer: runtime. Threads: one.
#pragma once

#include <deque>
#include <list>
#include <map>
#include <memory>
#include <tuple>

#include "query/runtime/context.h"
#include "query/runtime/search/indexed_table.h"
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

  explicit Searcher(Context& context) : context_(context) {}
  /// That of the statement, which is created on first use.
  static Searcher& of(Context& context);

  /// Of text_match, text_score or vector_distance.
  Result<Column> evaluate(const Expression& expression, std::span<const ColumnPointer> operands,
                          std::size_t rows);

  // `arguments`: the operands of those expressions after the first.
  Result<std::shared_ptr<const Matches>> matches(TableReader& table, std::string_view property,
                                                 const Datum::List& arguments);
  Result<std::unique_ptr<search::NearestRows>> nearest(TableReader& table,
                                                       std::string_view property,
                                                       const Datum::List& arguments);
  /// Of a named index of the schema, with the statement's changes so far.
  Result<std::deque<IndexedTable>*> tables_of(const schema::NamedDeclaration& index);

 private:
  struct VectorQuery {
    search::Field field;
    /// Empty for null.
    std::vector<float> vector = {};
  };
  /// Gives the value of an expression for a row of one table.
  using Scorer = std::function<Result<Datum>(table::RowNumber)>;
  using TextKey = std::tuple<TableId, std::size_t, search::TextQuery>;

  /// Nothing if the table lacks the property. Numbers the table's rows.
  Result<std::optional<search::Field>> open(search::Kind kind, TableReader& table,
                                            std::string_view property);
  Result<VectorQuery> vector_query(TableReader& table, std::string_view property,
                                   const Datum::List& arguments);
  Result<std::vector<float>> embed(const TableReader& table, const search::Field& field,
                                   std::string_view text);
  Result<Scorer> scorer(const Expression& expression, TableReader& table,
                        const Datum::List& arguments);

  Context& context_;
  /// The most recent first.
  std::list<std::pair<TextKey, std::shared_ptr<const Matches>>> matches_;
  /// By model, dimensions and text.
  std::map<std::tuple<std::string, std::size_t, std::string>, std::vector<float>> embedded_;
  std::map<std::string, std::deque<IndexedTable>> indexes_;
};

}  // namespace braid::runtime
