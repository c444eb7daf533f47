// SPDX-License-Identifier: Apache-2.0
// The nodes and edges that a statement sees: a snapshot with the statement's own changes on top.
// It hides the difference between typed and schemaless graphs.
// Layer: runtime. Threads: one.
#pragma once

#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "query/runtime/graph/changes.h"
#include "query/runtime/graph/table_reader.h"

namespace braid::runtime {

class IntegerIds;
class LabelReader;
class MemberReader;
class PropertyReader;

/// What a caller needs of a property. With kPresence, only the nulls of the result have a meaning.
enum class Wanted : std::uint8_t { kValues, kPresence };

class GraphView {
 public:
  explicit GraphView(ReadContext context);

  const schema::Schema& schema() const { return context_.source.image.schema(); }
  ReadContext& context() { return context_; }
  Changes& changes() { return changes_; }

  /// Node types come first.
  TableReader& table_at(std::size_t position) {
    auto& reader = tables_[position];
    if (reader == nullptr) reader = std::make_unique<TableReader>(position, context_);
    return *reader;
  }
  TableReader& table_of(Element element) { return table_at(table_position(element)); }
  TableReader& table(TableId id);

  /// Gives each row the Element that it has in `other`. This view may then read only the tables
  /// that are numbered there.
  void share_numbering(const GraphView& other);

  /// An error if the statement has deleted it. The functions below read it as it was before.
  Status check_exists(Element element) const;

  /// `corrupt` if an id that was read has failed its checksum.
  Status damage() const;

  Datum id(Element element);
  /// The text that element_id() puts before the ids of a table.
  static std::string element_id_prefix(const TableReader& table);
  Datum element_id(Element element);
  std::int64_t integer_id(Element element);
  IntegerIds& integer_ids();
  Result<Datum> property(Element element, std::string_view name);
  /// `elements`: a packed column of nodes or edges. Checks that they exist.
  Result<Column> property(const Column& elements, std::string_view name,
                          Wanted wanted = Wanted::kValues);
  /// Adds the reads that download a property of these elements, or all of their properties. It adds
  /// none for a scan, which fragments notice by themselves, or if the column has no elements.
  void plan_reads(const Column& elements, std::optional<std::string_view> name,
                  env::ReadAhead::Reads& reads);
  /// Those that are not null.
  Result<Datum::Map> properties(Element element);
  /// The labels of a node, or the type of an edge. They are valid until the next call or change.
  Result<std::span<const std::string_view>> labels(Element element);
  Result<bool> has_label(Element element, std::string_view label);
  /// Of a schemaless table. It lasts as long as the view.
  LabelReader& label_reader(TableReader& table, const std::vector<std::vector<std::string>>& test);
  Result<Element> end_of(Element edge, bool is_source);
  /// The id of end_of(), without looking that node up.
  Result<Datum> end_id(Element edge, bool is_source);
  /// As a client gets it.
  Result<Value> to_value(const Datum& value);
  /// `has_element_ids`: its id, and those of its ends, are as element_id() gives them.
  Result<Value> element_value(Element element, bool has_element_ids = false);

 private:
  /// Nothing if the rows must be read singly.
  Result<std::optional<Column>> read_in_bulk(const Column& elements, std::string_view name,
                                             Wanted wanted = Wanted::kValues);
  /// The same with the statement's changes. Records the reads.
  Result<std::optional<Column>> read_with_changes(const Column& elements, std::string_view name);

  ReadContext context_;
  std::vector<std::unique_ptr<TableReader>> tables_;
  std::map<std::pair<std::size_t, std::string>, std::shared_ptr<PropertyReader>> property_readers_;
  std::map<std::pair<std::size_t, std::string>, std::shared_ptr<MemberReader>> member_readers_;
  /// For nodes, and for edges.
  std::array<std::map<std::vector<std::vector<std::string>>, std::shared_ptr<LabelReader>>, 2>
      label_readers_;
  std::shared_ptr<IntegerIds> integer_ids_;
  Changes changes_;
  std::vector<std::string_view> labels_;
};

}  // namespace braid::runtime
