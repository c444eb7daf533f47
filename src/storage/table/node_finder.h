// SPDX-License-Identifier: Apache-2.0
// Finds the stored nodes that have a planned key or a foreign key. A few keys are looked up in the
// secondary indexes, and many in one scan.
// Layer: table.
// Threads: one.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "storage/table/footprint.h"
#include "storage/table/image.h"
#include "storage/table/row_fields.h"
#include "storage/table/spill_map.h"

namespace braid::table {

/// The nodes of a type or label in which each property has one of its `values`.
struct ValueSearch {
  TableId table;
  std::string label;
  std::span<const std::string> properties;
  /// In a typed table, each property has one value.
  std::vector<std::vector<Value>> values;
  std::function<Status(const StoredRow&)> visit;
};

class NodeFinder {
 public:
  struct Limits {
    /// These two are for a SpillMap.
    std::uint64_t seed = 0;
    std::uint64_t map_bytes = std::uint64_t{32} << 20U;
    /// Its error ends a search.
    std::function<Status()> poll = nullptr;
  };
  /// The image outlives it. The columns that it is given may be those of another version of the
  /// schema.
  NodeFinder(const Image& image, Limits limits)
      : image_(image), limits_(std::move(limits)), scanned_(limits_.seed, limits_.map_bytes) {}

  /// Says that about so many calls of find() follow.
  void expect(std::uint64_t lookups) { lookups_ += lookups; }
  /// The ids of the nodes that have the key. Of many nodes, it may return only a few.
  Result<std::vector<std::string>> find(const schema::KeyColumns& columns, const std::string& key);
  /// The ids of all nodes whose foreign key has one of the keys.
  Result<std::set<std::string>> find_referring(const schema::KeyColumns& columns,
                                               const std::set<std::string>& keys);
  /// Makes a concurrent write conflict if it would change one of the answers, except by deleting a
  /// node that was found.
  void add_reads(Footprint& footprint) const;

 private:
  /// What was asked about some columns, and answered.
  struct Asked {
    /// The columns under the schema of the image. The type is null if the image has no such values.
    schema::KeyColumns columns;
    std::set<std::string> keys = {};
    /// The asked keys of each node that was found.
    std::map<std::string, std::set<std::string>> found = {};
    /// There were too many keys to list.
    bool is_wide = false;

    void add(const std::string& key, std::span<const std::string> ids);
    bool is_changed_by(const RowImage& row) const;
  };
  struct Search {
    schema::KeyColumns given;
    std::shared_ptr<Asked> asked;
    /// Its space in `scanned_`.
    std::uint32_t number = 0;
    /// The rows in the files of the table. It is absent if the table never had a row.
    std::optional<std::uint64_t> stored_rows = {};
    bool is_scanned = false;
  };
  using Visitor = std::function<Status(const RowImage&)>;

  Result<Search*> search_of(const schema::KeyColumns& columns);
  Status step();
  /// Visits the nodes that may have the key, or with null all of the label. Returns false if the
  /// indexes cannot do that.
  Result<bool> look_up(const schema::KeyColumns& columns, const std::string* key,
                       const Visitor& visit);
  Status scan(const schema::KeyColumns& columns, const Visitor& visit);
  Status scan_keys(Search& search);

  const Image& image_;
  Limits limits_;
  std::deque<Search> searches_;
  SpillMap scanned_;
  std::uint64_t lookups_ = 0;
  std::uint64_t steps_ = 0;
};

/// The ids that the node with this key may have, if the nodes are named by their `@key` or by their
/// ids. The likelier id comes first.
std::vector<std::string> ids_of_key(const schema::NodeKind& kind, const std::string& key);
/// The same for the target of a foreign key.
std::vector<std::string> ids_of_key(const schema::Reference& reference, const std::string& key);

}  // namespace braid::table
