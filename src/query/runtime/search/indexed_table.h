// SPDX-License-Identifier: Apache-2.0
// The part of a named full-text or vector index that lies in one table, as one statement sees it.
// The statement's own changes become unflushed rows of a private copy of the table's numbering.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>
#include <unordered_map>
#include <vector>

#include "query/runtime/context.h"
#include "query/runtime/search/missing_vectors.h"
#include "storage/search/segment_cache.h"

namespace braid::runtime {

class IndexedTable {
 public:
  IndexedTable(Context& context, TableReader& table,
               std::shared_ptr<const schema::NamedDeclaration> index);

  /// Applies the changes since the last call, and adds the index to the read set. The functions
  /// below require it.
  Status refresh();

  const table::NumberedRows::Pointer& rows() const { return rows_; }
  Element element_of(table::RowNumber row) const;
  /// By the position of the property in the index. Null if the table lacks it.
  Result<std::shared_ptr<const search::TextView>> text(std::size_t number);
  /// Null if no vector of the table can have this length. The caller keeps rows() alive.
  Result<std::unique_ptr<search::NearestRows>> nearest(const std::vector<float>& query);

 private:
  struct Property {
    std::optional<search::Field> field;
    std::shared_ptr<const search::TextView> view = nullptr;
  };

  Status apply(Element element, const Draft& draft, table::NumberedRows& rows);
  /// With only the values that the index reads.
  Result<table::RowImage> image_of(Element element);
  search::MayGoOn poller() const;

  Context& context_;
  TableReader& table_;
  const std::shared_ptr<const schema::NamedDeclaration> index_;
  std::vector<Property> properties_;
  table::NumberedRows::Pointer rows_;
  /// With the statement's changes, by the length of the vectors.
  std::map<std::size_t, std::shared_ptr<const search::VectorView>> vector_views_;
  std::optional<MissingVectors> missing_;
  std::size_t log_size_ = 0;
  /// The rows after the committed ones, and their numbers.
  std::vector<Element> created_;
  std::unordered_map<Element, table::RowNumber> numbers_;
  /// The greatest size of each private row.
  std::unordered_map<Element, std::uint64_t> bytes_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
