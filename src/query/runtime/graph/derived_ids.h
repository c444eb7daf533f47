// SPDX-License-Identifier: Apache-2.0
// Gives the rows that MERGE creates ids that follow from its pattern, so that the same MERGE on two
// branches creates the same rows (docs/formats/derived-ids.md).
//
// A pattern is *settled* as late as possible: when one of its ids is read, or at staging. If its
// rows no longer match it by then, they keep their generated ids, because a second MERGE would not
// have found them.
// Layer: runtime. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <utility>
#include <vector>

#include "query/runtime/graph/graph_view.h"

namespace braid::runtime {

class DerivedIds {
 public:
  /// Computes the id of an edge with a key again, after its endpoints have got theirs.
  using Rekey = std::function<Status(Element, Draft&)>;
  DerivedIds(GraphView& graph, const IdBasis& basis, Rekey rekey);

  // The rows of one pattern are added as they are created, each followed by its properties.
  void add_row(Element element, bool is_undirected);
  /// `name` is a key of the row's Draft::assigned.
  void add_property(std::string_view name);
  void end_pattern();
  /// Whether the row belongs to the pattern that has not ended yet.
  bool is_open(const Draft& draft) const { return draft.pattern >= starts_.size(); }

  /// Makes the ids of a Draft::pattern final. An error is kept for settle_all().
  void settle(std::uint32_t pattern);
  Status settle_all();

 private:
  struct Row {
    Element element = kNoElement;
    Draft* draft = nullptr;
    const std::vector<std::string>* labels = nullptr;
    bool has_keyed_type = false;
    bool is_undirected = false;
    /// Its range in `properties_`.
    std::size_t first = 0;
    std::size_t count = 0;

    bool is_keyed() const { return has_keyed_type || draft->has_planned_id; }
    bool is_edge() const { return draft->source != kNoElement; }
  };
  using Property = std::pair<std::string_view, Datum>;
  /// A pattern as it is read from one end.
  struct Encoding {
    std::string bytes;
    std::vector<const Row*> rows;
  };
  /// The committed rows of one table that the statement has deleted, as of a position in its log.
  struct Deleted {
    std::size_t log_size = 0;
    std::unordered_map<std::string, const Draft*> by_id;
  };

  std::span<const Row> rows_of(std::uint32_t pattern) const;
  std::span<Property> properties_of(const Row& row);
  /// An unsettled pattern that has created an endpoint of this one, or 0.
  std::uint32_t dependency_of(std::uint32_t pattern) const;
  bool may_recur(const Row& row);
  Status encode_row(const Row& row, char kind, Encoding& out);
  Status encode_node(Element node, std::span<const Row> rows, Encoding& out);
  Status encode(std::span<const Row> rows, bool is_reversed, Encoding& out);
  Result<bool> matches(const Row& row, const table::RowImage& stored);
  /// Whether the statement has deleted the committed row with this id, and not passed the id on.
  Result<bool> is_freed(const Row& row, const std::string& id);
  Result<bool> is_taken(const Row& row, const std::string& id);
  /// Whether a row that an earlier pattern has created still has an id with this hash.
  bool is_held(std::uint64_t hash) const;
  Status assign_ids(const Encoding& encoding, std::uint32_t pattern);
  Status derive(std::span<const Row> rows);

  GraphView& graph_;
  table::PatternIds patterns_;
  table::PatternIds::Properties values_;
  /// In a transaction, the rows from before it.
  std::optional<table::Image> snapshot_;
  const Rekey rekey_;
  std::vector<Row> rows_;
  std::vector<Property> properties_;
  /// Where each pattern starts in `rows_`. The last one is open.
  std::vector<std::size_t> starts_ = {0};
  bool is_open_id_read_ = false;
  /// The pattern that last got ids, by the first bytes of their hash.
  std::unordered_map<std::uint64_t, std::uint32_t> holders_;
  /// By the position of the table.
  std::map<std::size_t, Deleted> deleted_;
  Encoding forward_;
  Encoding backward_;
  std::vector<std::string> ids_;
  Status status_ = Unit{};
};

}  // namespace braid::runtime
