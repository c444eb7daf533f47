// SPDX-License-Identifier: Apache-2.0
#include "txn/revise/table_sample.h"

#include <set>
#include <string>

#include "storage/index/state_entries.h"
#include "storage/state/keys.h"
#include "storage/table/fragment.h"

namespace braid::merge {
namespace {

/// The ids that the files and the unflushed rows of a table have, including those of removed rows.
class SampledIds {
 public:
  SampledIds(const table::Image& image, TableId table, std::uint64_t ids_max)
      : image_(image), table_(table), ids_max_(ids_max) {}

  Status read() {
    BRAID_ASSIGN(const auto files, image_.fragments(table_));
    for (const table::PinnedFragment& file : files) BRAID_TRY(add_file(file));
    return image_.for_each_step(
        table_, [&](const table::LineageStep& step, std::size_t, const table::LayersAt& layers) {
          return add_unflushed({step.branch, layers.folded_up_to, step.up_to});
        });
  }

  const std::set<std::string>& ids() const { return ids_; }
  bool has_all() const { return has_all_; }

 private:
  bool add(std::string_view id) {
    has_all_ = has_all_ && (ids_.size() < ids_max_ || ids_.contains(std::string(id)));
    if (has_all_) ids_.emplace(id);
    return has_all_;
  }

  Status add_file(const table::PinnedFragment& file) {
    if (!has_all_) return Unit{};
    BRAID_ASSIGN(auto fragment, image_.open(file));
    table::FragmentCursor cursor(std::move(fragment));
    BRAID_TRY(cursor.seek({}));
    while (cursor.valid() && add(cursor.id())) BRAID_TRY(cursor.next());
    return Unit{};
  }

  Status add_unflushed(const index::LogWindow& window) {
    if (window.is_empty()) return Unit{};
    index::StateEntries entries(image_.view(), state::row_prefix(table_, window.branch), window, {},
                                /*descending=*/false);
    while (has_all_) {
      BRAID_ASSIGN(const auto* const entry, entries.next());
      if (entry == nullptr) break;
      add(entry->id);
    }
    return Unit{};
  }

  const table::Image& image_;
  TableId table_;
  std::uint64_t ids_max_;
  std::set<std::string> ids_;
  bool has_all_ = true;
};

/// Hidden rows must not decide which rows are in the sample, or whether it is complete.
Result<bool> visit_first_visible(const table::Image& image, TableId table, std::uint64_t rows_max,
                                 const std::function<Status(const table::RowImage&)>& visit) {
  std::uint64_t rows = 0;
  const auto take = [&](const table::StoredRow& stored) -> Result<base::Visit> {
    if (++rows > rows_max) return base::Visit::kStop;
    BRAID_TRY(visit(stored.row));
    return base::Visit::kContinue;
  };
  BRAID_ASSIGN(const bool has_more, image.scan_until(table, take));
  return !has_more;
}

}  // namespace

Result<bool> visit_sample(const table::Image& image, TableId table, std::uint64_t rows_max,
                          const std::function<Status(const table::RowImage&)>& visit) {
  if (image.may_hide(table)) return visit_first_visible(image, table, rows_max, visit);
  SampledIds sample(image, table, rows_max);
  BRAID_TRY(sample.read());
  for (const std::string& id : sample.ids()) {
    BRAID_ASSIGN(const auto stored, image.row(table, id));
    if (stored) BRAID_TRY(visit(stored->row));
  }
  return sample.has_all();
}

}  // namespace braid::merge
