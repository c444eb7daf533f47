// SPDX-License-Identifier: Apache-2.0
// Scans the visible rows of a schemaless table that have some labels or edge types, in the order of
// their ids. It rebuilds no row of another label, and a visitor reads only the parts that it needs.
//
// Few and scattered rows are found in the secondary index. Otherwise, the scan walks through the id
// ranges that the label counts of the fragments give (label_counts.h).
// Layer: table. Threads: one.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/table/row_numbers.h"

namespace braid::table {

struct LabelScan {
  TableId table;
  /// A row needs one of them, and the empty name stands for a node without labels. If there are
  /// none, the scan has all rows. A typed table requires that.
  std::vector<std::string> labels = {};
  /// Lower ids are skipped.
  std::string first_id = {};
  MayGoOn may_go_on = go_on;
};

/// The views that it gives last until the visitor returns.
class ScannedRow {
 public:
  std::string_view id() const { return id_; }
  /// If true, the table has no row between the previous visited one and this one.
  bool is_adjacent() const { return is_adjacent_; }
  /// Call it last.
  Result<StoredRow> take();

  // These three require a schemaless table.
  std::span<const std::string_view> labels() const { return labels_; }
  /// Of an edge.
  Result<std::string_view> end_id(bool is_source);
  /// Replaces `out` by all properties, in the order of their names.
  Status members(std::vector<columnar::NamedView>& out);

 private:
  friend class LabelScanner;
  Status decode();
  /// The fragment to read properties from.
  Result<const Fragment*> source_of(const std::shared_ptr<const Fragment>& shared);

  const Image* image_ = nullptr;
  TableId table_;
  std::string_view id_;
  const RowPointer* pointer_ = nullptr;
  bool is_adjacent_ = false;
  std::vector<std::string_view> labels_;
  /// Always set for a schemaless row that is in no fragment.
  std::optional<StoredRow> decoded_;
  std::array<std::string, 2> ends_;
  std::string document_;
  /// A fragment keeps the texts that it has decoded. So once members() has given many bytes, it
  /// reads private copies of the fragments, and drops them again after as many.
  std::uint64_t member_bytes_ = 0;
  bool has_copies_ = false;
  std::map<std::shared_ptr<const Fragment>, std::shared_ptr<const Fragment>> copies_;
};

Status scan_labels(const Image& image, const LabelScan& scan,
                   const std::function<Status(ScannedRow&)>& visit);
/// The same for a visitor that needs whole rows.
Status scan_whole_rows(const Image& image, const LabelScan& scan,
                       const std::function<Status(const StoredRow&)>& visit);

}  // namespace braid::table
