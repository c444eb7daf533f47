// SPDX-License-Identifier: Apache-2.0
#include "storage/table/written_rows.h"

#include <algorithm>
#include <iterator>
#include <tuple>
#include <utility>

#include "storage/state/keys.h"
#include "storage/state/range.h"
#include "storage/table/effects.h"
#include "storage/table/erased_rows.h"

namespace braid::table {
namespace {

// Reading a log record costs about as much as scanning this many keys.
constexpr std::uint64_t kKeysPerRecord = 16;
// A scan may pass this many keys outside its range, however few the records are.
constexpr std::uint64_t kSkippedKeysMin = 256;
// The latest change sets are in memory, so this many are read without trying a scan.
constexpr std::uint64_t kRecentRecords = 64;

/// Collects the writes to one table, one range of a branch at a time.
class WriteCollector {
 public:
  struct Options {
    std::string_view first_id = {};
    /// Whether WrittenRow::first must be exact.
    bool needs_first = true;
    /// In keys. More work is `resource_limit`.
    std::uint64_t work_max = UINT64_MAX;
  };

  WriteCollector(const Image& image, TableId table, const MayGoOn& may_go_on, Options options)
      : image_(image), table_(table), may_go_on_(may_go_on), options_(options) {}

  Status add_lineage(Position after) {
    return image_.for_each_step(
        table_, [&](const LineageStep& step, std::size_t ordinal, const LayersAt& layers) {
          Position start = layers.folded_up_to;
          if (ordinal + 1 < image_.lineage().size())
            start = std::max(start, image_.lineage()[ordinal + 1].up_to);
          return add_range(step, std::max(start, after), after > start);
        });
  }

  Status add_range(const LineageStep& step, Position after, bool is_recent) {
    if (step.up_to <= after) return Unit{};
    step_ = step;
    after_ = after;
    const std::size_t before = rows_.size();
    const auto records = std::min<std::uint64_t>(step.up_to.value - after.value, UINT32_MAX);
    if (!is_recent || records > kRecentRecords) {
      BRAID_ASSIGN(const bool is_complete, scan(kSkippedKeysMin + kKeysPerRecord * records));
      if (is_complete) return Unit{};
      rows_.resize(before);
    }
    BRAID_ASSIGN(const bool is_read, read_records());
    if (is_read) return Unit{};
    rows_.resize(before);
    BRAID_TRY(scan(UINT64_MAX));
    return Unit{};
  }

  /// One entry for each id.
  std::vector<WrittenRow> by_id() && {
    const auto key = [](const WrittenRow& row) { return std::tie(row.id, row.stamp); };
    if (!std::ranges::is_sorted(rows_, {}, key)) std::ranges::sort(rows_, {}, key);
    std::size_t kept = 0;
    for (WrittenRow& row : rows_) {
      if (kept > 0 && rows_[kept - 1].id == row.id) {
        rows_[kept - 1].stamp = row.stamp;
        rows_[kept - 1].place = row.place;
      } else if (&rows_[kept++] != &row) {
        rows_[kept - 1] = std::move(row);
      }
    }
    rows_.resize(kept);
    return std::move(rows_);
  }

  std::vector<WrittenRow> by_first_write() && {
    std::vector<WrittenRow> rows = std::move(*this).by_id();
    const auto key = [](const WrittenRow& row) { return std::tie(row.first, row.id); };
    if (!std::ranges::is_sorted(rows, {}, key)) std::ranges::sort(rows, {}, key);
    return rows;
  }

 private:
  /// The row whose versions a scan is passing, newest first.
  struct ScannedRow {
    std::string prefix;
    int versions = 0;
    /// Whether a version up to the end of the range was met, and one inside the range.
    bool is_settled = false;
    bool is_listed = false;
  };

  Status count_work(std::uint64_t keys) {
    work_ += keys;
    if (work_ > options_.work_max)
      return Error(ErrorCode::resource_limit, "the table has too many unflushed rows");
    if (work_ < next_poll_) return Unit{};
    next_poll_ = work_ + kRowsBetweenAsking;
    return may_go_on_();
  }

  /// False if a record is unreadable. It may belong to another branch, so that is no error.
  Result<bool> read_records() {
    for (Position at = after_.next(); at <= step_.up_to; at = at.next()) {
      const auto changes = image_.changes().find_changes(at);
      const std::size_t before = rows_.size();
      if (!changes || (*changes != nullptr && !add_change_set(**changes, at))) return false;
      BRAID_TRY(count_work(kKeysPerRecord + rows_.size() - before));
      if (rows_.size() == before) continue;
      BRAID_ASSIGN(const auto own,
                   image_.view().get(state::row_key(table_, step_.branch, rows_.back().id, at)));
      if (!own) rows_.resize(before);  // a record of another branch
    }
    return true;
  }

  // Needs no schema: each row has a length, and begins with its kind, previous stamp and id.
  bool add_change_set(std::string_view changes, Position at) {
    base::ByteReader reader(changes);
    for (std::uint64_t tables = reader.varint(); tables > 0 && !reader.failed(); --tables) {
      const TableId table{reader.varint()};
      if (table > table_ || (table != table_ && tables == 1)) break;  // T2
      for (std::uint64_t rows = reader.varint(); rows > 0 && !reader.failed(); --rows) {
        const std::string_view bytes = reader.bytes();
        if (table != table_ || is_erased_row(bytes)) continue;
        base::ByteReader row(bytes);
        const bool is_removed = row.u8() == static_cast<std::uint8_t>(ChangeKind::remove);
        row.varint();
        const std::string_view id = row.bytes();
        if (row.failed()) return false;
        if (id < options_.first_id) continue;
        rows_.push_back({std::string(id), at, at, {}});
        if (!is_removed) rows_.back().place = {reader.offset() - bytes.size(), bytes.size()};
      }
    }
    return !reader.failed();
  }

  Status add_version(std::string_view key, std::string_view value, ScannedRow& row) {
    BRAID_ASSIGN(state::RowKey version, state::decode_row_key(key));
    BRAID_ASSIGN(const auto place, decode_row_value(value));
    row.is_settled = version.position <= step_.up_to;
    if (row.is_settled && version.position > after_) {
      if (!std::exchange(row.is_listed, true))
        rows_.push_back({std::move(version.id), {}, version.position, place});
      rows_.back().first = version.position;
    }
    return count_work(1);
  }

  /// Where a scan resumes, to pass the many versions of a row that is written often.
  Result<std::optional<std::string>> skip_versions(ScannedRow& row) {
    row.versions = 0;
    if (!row.is_settled) return std::optional(row.prefix + state::version_suffix(step_.up_to));
    if (row.is_listed && options_.needs_first) {
      BRAID_ASSIGN(const auto key, image_.view().key_before(
                                       row.prefix + state::version_suffix(after_), row.prefix));
      BRAID_ASSIGN(const state::RowKey oldest, state::decode_row_key(key.value_or("")));
      rows_.back().first = oldest.position;
    }
    return std::optional<std::string>(state::range_end(row.prefix));
  }

  /// False if it gave up. The state store keeps the keys of flushed rows until `cleanup`.
  Result<bool> scan(std::uint64_t skipped_max) {
    // About what a seek costs, which without a cache is a block of each of the store's files.
    const int versions_max = image_.view().is_cached() ? 16 : 256;
    const std::string prefix = state::row_prefix(table_, step_.branch);
    std::optional<std::string> from =
        options_.first_id.empty()
            ? prefix
            : state::row_version_prefix(table_, step_.branch, options_.first_id);
    ScannedRow row;
    std::uint64_t skipped = 0;
    Status status = Unit{};
    const auto visit = [&](std::string_view key, std::string_view value) {
      const std::string_view row_prefix = state::version_prefix_of(key).value_or(key);
      if (row_prefix != row.prefix) row = {std::string(row_prefix)};
      status = add_version(key, value, row);
      skipped += row.is_listed ? 0 : 1;
      return status.ok() && skipped <= skipped_max && ++row.versions <= versions_max;
    };
    while (from) {
      BRAID_TRY(image_.view().scan(*from, prefix, visit));
      BRAID_TRY(status);
      if (row.versions <= versions_max) break;
      BRAID_ASSIGN(from, skip_versions(row));
    }
    return skipped <= skipped_max;
  }

  const Image& image_;
  const TableId table_;
  const MayGoOn& may_go_on_;
  const Options options_;
  /// The current range.
  LineageStep step_;
  Position after_;
  std::uint64_t work_ = 0;
  std::uint64_t next_poll_ = 0;
  std::vector<WrittenRow> rows_;
};

}  // namespace

Result<std::vector<WrittenRow>> rows_written_after(const Image& image, TableId table,
                                                   Position after, const MayGoOn& may_go_on) {
  WriteCollector collector(image, table, may_go_on, {});
  BRAID_TRY(collector.add_lineage(after));
  return std::move(collector).by_first_write();
}

Result<std::vector<WrittenRow>> rows_written_on(const Image& image, TableId table,
                                                const LineageStep& step, Position after,
                                                const MayGoOn& may_go_on) {
  WriteCollector collector(image, table, may_go_on, {});
  BRAID_TRY(collector.add_range(step, after, after != Position{}));
  return std::move(collector).by_first_write();
}

Result<std::vector<WrittenRow>> unflushed_rows(const Image& image, TableId table,
                                               std::string_view first_id) {
  const MayGoOn always = go_on;
  WriteCollector collector(image, table, always, {.first_id = first_id, .needs_first = false});
  BRAID_TRY(collector.add_lineage({}));
  return std::move(collector).by_id();
}

bool has_few_unflushed_rows(const Image& image, TableId table, std::uint64_t rows_max) {
  const MayGoOn always = go_on;
  return WriteCollector(image, table, always, {.needs_first = false, .work_max = rows_max})
      .add_lineage({})
      .ok();
}

}  // namespace braid::table
