// SPDX-License-Identifier: Apache-2.0
// The ids of a source are collected in groups. A large group is sorted and joined with the stored
// nodes, which clears every id whose node is in a fragment and has the label. Each remaining id is
// looked up, in the order of the input.
#include "txn/load/load_implied_labels.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "base/util/ascii.h"
#include "base/util/text_order.h"
#include "formats/input/tabular/mapping/cells.h"
#include "storage/table/row_cursor.h"
#include "storage/table/schemaless_row.h"

namespace braid::write {
namespace {

class ImpliedLabelCheck {
 public:
  ImpliedLabelCheck(const LoadRows& rows, const table::Image& image, const table::Image* exempt)
      : rows_(rows), image_(image), exempt_(exempt), nodes_(image.schema().node_types().front()) {}

  Status add_block(std::size_t index) {
    constexpr env::Cap kGroupBytesMax{std::size_t{8} << 20U, 200, env::Beyond::kSpills};
    constexpr std::size_t kBytesPerId = 48;
    if (rows_.file_of_block(index) != file_ ||
        ids_.size() + (kBytesPerId * entries_.size()) >= kGroupBytesMax())
      BRAID_TRY(check_group());
    file_ = rows_.file_of_block(index);
    BRAID_ASSIGN(const LoadRows::BlockRows block, rows_.block(index));
    for (std::size_t i = 0; i < block.packed->size(); ++i) {
      const table::PackedRow row = block.packed->row(i);
      if (row.is_edge || !row.id) continue;
      if (entries_.empty()) read_labels(row);
      entries_.push_back({block.first_ordinal + i, ids_.append(*row.id).size()});
    }
    return Unit{};
  }

  Status check_group() {
    constexpr env::Cap kJoinedIdsMin{4'096, 2, env::Beyond::kSpills};
    std::vector<bool> is_cleared(entries_.size());
    if (entries_.size() >= kJoinedIdsMin()) BRAID_TRY(join(is_cleared));
    for (std::size_t i = 0; i < entries_.size(); ++i) {
      if (!is_cleared[i]) BRAID_TRY(look_up(id_at(i), entries_[i].ordinal));
    }
    entries_.clear();
    ids_.clear();
    return Unit{};
  }

 private:
  struct Entry {
    std::size_t ordinal = 0;
    std::size_t id_end = 0;
  };

  std::string_view id_at(std::size_t entry) const {
    const std::size_t begin = entry == 0 ? 0 : entries_[entry - 1].id_end;
    return {ids_.data() + begin, entries_[entry].id_end - begin};
  }

  /// All rows of a source have the same labels.
  void read_labels(const table::PackedRow& row) {
    table::RowWrite node;
    row.read(nodes_, node);
    given_.values.assign(nodes_.properties.size(), Value());
    for (auto& [index, value] : node.assigned) given_.values[index] = std::move(value);
  }

  Status join(std::vector<bool>& is_cleared) {
    if (!stored_) {
      BRAID_ASSIGN(stored_, table::TableParts::of(image_, nodes_.id));
    }
    const std::vector<std::string> given = table::labels_or_type(given_);
    table::RowCursor cursor(image_, *stored_);
    std::vector<std::string_view> labels;
    const auto id_of = [this](std::size_t entry) { return id_at(entry); };
    for (const std::size_t entry : base::order_of_texts(entries_.size(), id_of)) {
      BRAID_TRY(cursor.seek(id_at(entry)));
      is_cleared[entry] = !cursor.valid() || cursor.id() != id_at(entry);
      if (is_cleared[entry]) continue;
      const auto* const row = std::get_if<table::FragmentPointer>(&cursor.pointer().place);
      if (row == nullptr) continue;
      labels.clear();
      BRAID_TRY(row->fragment->labels(row->place, labels));
      is_cleared[entry] = std::ranges::find_first_of(labels, given) != labels.end();
    }
    return Unit{};
  }

  Status look_up(std::string_view id, std::size_t ordinal) const {
    BRAID_ASSIGN(const auto stored, image_.row(nodes_.id, id));
    if (!stored) return Unit{};
    const std::vector<std::string> labels = table::labels_or_type(stored->row);
    if (labels.empty() || table::has_label_or_type(given_, labels)) return Unit{};
    if (exempt_ != nullptr) {
      BRAID_ASSIGN(const auto known, exempt_->find(nodes_.id, id));
      if (known) return Unit{};
    }
    const std::string label = table::shown_type_name(nodes_, given_);
    return rows_.locate(
        Error(ErrorCode::key_conflict,
              fmt::format("the id \"{}\" of this {} belongs to a node labelled {}",
                          tabular::excerpt_of(id), label, labels.front()))
            .with("row", ordinal)
            .with("remedy",
                  fmt::format(
                      "all labels share one set of ids; give this table an ID space, as in <rename "
                      "'id=id:ID({})'>, or add a :LABEL column if these are the same nodes"_refs,
                      base::is_identifier(label) ? label : "NAME")));
  }

  const LoadRows& rows_;
  const table::Image& image_;
  const table::Image* const exempt_;
  const schema::NodeType& nodes_;
  std::optional<table::TableParts> stored_;
  // The group: its source, a row with its labels, and its ids.
  std::size_t file_ = 0;
  table::RowImage given_;
  std::vector<Entry> entries_;
  std::string ids_;
};

}  // namespace

Status check_implied_labels(const LoadRows& rows, const table::Image& image,
                            const std::set<std::size_t>& sources, const table::Image* exempt) {
  ImpliedLabelCheck check(rows, image, exempt);
  for (std::size_t block = 0; block < rows.block_count(); ++block) {
    if (sources.contains(rows.file_of_block(block))) BRAID_TRY(check.add_block(block));
  }
  return check.check_group();
}

}  // namespace braid::write
