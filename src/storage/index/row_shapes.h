// SPDX-License-Identifier: Apache-2.0
// Reads the shapes of rows (shape_file.h), in a schemaless table or a typed one.
// Layer: index. Threads: values; a ShapeReader belongs to one thread.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/index/value_shape.h"
#include "storage/table/numbered_rows.h"

namespace braid::index {

class IndexStore;

/// The image whose rows are read. It may have row rules.
struct ShapeSource {
  const table::Image& image;
  IndexStore& store;
  const table::MayGoOn& may_go_on;
};

/// Tells which rows of fragments have the same shape.
struct RowShapes {
  /// `rows` are of a table of the image.
  static Result<RowShapes> of(const ShapeSource& source, const table::FragmentRows& rows,
                              std::size_t fragment);
  /// The same for all fragments, of which no two share a shape.
  static Result<RowShapes> of(const ShapeSource& source, const table::FragmentRows& rows);

  /// From the first row on, for live rows and others. The numbers are below `count`.
  env::LargeVector<std::uint32_t> of_rows;
  std::uint32_t count = 0;
};

/// The path of a part of a value is a sequence of steps, each written by ByteWriter::bytes(). The
/// step to a member is followed by its name.
inline constexpr std::string_view kElementStep = "[";
inline constexpr std::string_view kMemberStep = ".";

/// Reads single live rows. Each result lasts until the next call of the same function.
class ShapeReader {
 public:
  using Names = std::vector<std::string>;
  using Properties = std::vector<std::pair<std::string_view, ValueShape>>;

  /// With `inside`, properties() returns the parts of that schemaless property, named by their
  /// paths. It omits the elements that the shape of their list describes.
  ShapeReader(const schema::Schema& schema, TableId table, const table::NumberedRows& rows,
              std::optional<std::string_view> inside = {});

  const table::NumberedRows& rows() const { return rows_; }
  /// The sorted labels of a node, or the type of an edge.
  Result<const Names*> labels(table::RowNumber row);
  /// Those that are not null.
  Result<const Properties*> properties(table::RowNumber row);

 private:
  Status read_typed(table::RowNumber row);
  Status read_inside(table::RowNumber row);
  Status add_part(const std::string& path, const Value& value);

  const schema::RecordType& type_;
  const table::NumberedRows& rows_;
  std::optional<std::string_view> inside_;
  std::set<std::string> paths_;
  Names labels_;
  Properties properties_;
  std::vector<std::string_view> label_views_;
  std::vector<columnar::NamedView> members_;
};

}  // namespace braid::index
