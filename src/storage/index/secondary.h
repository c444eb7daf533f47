// SPDX-License-Identifier: Apache-2.0
// Secondary indexes: equality, range, prefix and ordered reads of one table of a snapshot.
//
// A cursor returns every live row that matches, once, in index order. It may also return a few
// rows that do not match, so the caller rechecks its predicate.
// Layer: index. Threads: the functions from any thread; a Cursor belongs to one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "braid/ids.h"
#include "braid/result.h"
#include "braid/value.h"
#include "storage/table/image.h"

namespace braid::index {

/// The open indexes of a graph (index_store.h); see FragmentStore::indexes().
class IndexStore;

/// Values may have any type. Numbers of different types compare by value. In a schemaless graph,
/// datetimes compare by instant, and one without a zone is in UTC.
struct Lookup {
  TableId table;
  /// Schemaless only: finds the nodes with the label, or the edges with the type, in `equal[0]`.
  bool by_label = false;
  /// Typed: the members of one of indexed_tuples(), or its leading members. Schemaless: any one
  /// property; rows that lack it are never returned.
  std::vector<std::string> properties = {};
  /// Values of the leading properties. In a typed graph, null finds the rows without a value.
  std::vector<Value> equal = {};
  /// Inclusive bounds on the next property. They exclude null and values of other types.
  std::optional<Value> low = {};
  std::optional<Value> high = {};
  /// The next property is a string that starts with this.
  std::optional<std::string> prefix = {};
  /// Rows are ordered by the next property. The order of ties is unspecified.
  bool descending = false;
  /// Whether rows in which the next property is null are returned first, in either direction.
  bool nulls_first = false;
  /// Schemaless only: rows without this label or edge type may be left out.
  std::string label = {};
  /// Typed only: if the schema has no such index, one is built for these properties on demand.
  bool may_add_index = false;
};

/// The indexes of a type of a typed graph, as positions in `type.properties`.
std::vector<std::vector<std::size_t>> indexed_tuples(const schema::RecordType& type);

struct Match {
  std::string id;
  table::RowPointer pointer;
};

class Cursor {
 public:
  virtual ~Cursor() = default;
  /// nullopt after the last row. Errors: those of the image.
  virtual Result<std::optional<Match>> next() = 0;
  /// The number of index entries read so far, including those of replaced rows.
  virtual std::uint64_t entries_read() const = 0;
};

/// `image` and `store` must outlive the cursor. `bad_request` if no index fits the lookup.
Result<std::unique_ptr<Cursor>> open(const table::Image& image, const Lookup& lookup,
                                     IndexStore& store);

/// The approximate number of rows that the lookup returns. The cost does not depend on it.
Result<std::uint64_t> estimate(const table::Image& image, const Lookup& lookup, IndexStore& store);

/// Implements table::FragmentSource::search().
Status search(const table::Image& image, const table::ValueSearch& wanted, IndexStore& store);

/// The labels or edge types of a schemaless table, or its property names.
struct NameSet {
  TableId table;
  bool of_properties = false;
};
// These two include hidden rows, and read about one row for each name.
Result<bool> has_name(const table::Image& image, NameSet set, const std::string& name,
                      IndexStore& store);
/// Ascending.
Result<std::vector<std::string>> names_in_use(const table::Image& image, NameSet set,
                                              IndexStore& store, std::size_t count_max = SIZE_MAX);

}  // namespace braid::index
