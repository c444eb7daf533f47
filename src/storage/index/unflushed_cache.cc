// SPDX-License-Identifier: Apache-2.0
#include "storage/index/unflushed_cache.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "storage/state/keys.h"
#include "storage/state/memory_state.h"
#include "storage/table/effects.h"
#include "storage/table/large_values.h"
#include "storage/table/written_rows.h"

namespace braid::index {
namespace {

// However few the entries are, this many records or replaced entries cause no new scan.
constexpr std::size_t kRescanSlack = 1024;

// Computes the entries of one index from the rows in the log.
class EntryCollector {
 public:
  EntryCollector(const table::Image& image, const schema::RecordType& type,
                 const table::IndexDefinition& index)
      : image_(image), type_(type), index_(index) {}

  Result<UnflushedEntries> advance(UnflushedEntries known, Position up_to) {
    const Position covered = std::exchange(known.window.up_to, up_to);
    const bool is_extended =
        known.entries != nullptr &&
        up_to.value - covered.value <= known.entries->entries() + kRescanSlack &&
        known.entries->entries() <= 2 * known.scanned_entries + kRescanSlack;
    // A record of another branch may not decode under this schema. The scan reports real damage.
    if (is_extended && read_records({known.window.branch, covered, up_to}).ok()) {
      known.entries = known.entries->with({covered.next(), up_to}, writes_);
      return known;
    }
    BRAID_TRY(scan(known.window));
    known.entries = state::Overlay::empty()->with({up_to, up_to}, writes_);
    known.scanned_at = up_to;
    known.scanned_entries = writes_.size();
    return known;
  }

 private:
  Status scan(const LogWindow& window) {
    writes_.clear();
    BRAID_ASSIGN(auto written, table::rows_written_on(image_, type_.id,
                                                      {window.branch, window.up_to}, window.after));
    std::ranges::sort(written, {}, &table::WrittenRow::stamp);  // reads each record once
    for (const table::WrittenRow& row : written) {
      if (row.place) BRAID_TRY(add_version({window.branch, row.stamp}, *row.place));
    }
    return Unit{};
  }

  Status read_records(const LogWindow& window) {
    writes_.clear();
    const table::SchemaVersion* const version = image_.schema_version();
    for (Position at = window.after.next(); at <= window.up_to; at = at.next()) {
      BRAID_ASSIGN(const auto encoded, image_.changes().find_changes(at));
      if (encoded == nullptr) continue;
      const schema::Schema& schema =
          version == nullptr ? image_.schema() : version->as_of(at).catalog->schema();
      BRAID_ASSIGN(const table::ChangeSet changes, table::decode_change_set(*encoded, schema));
      for (const table::TableChanges& changed : changes.tables) {
        if (changed.table != type_.id) continue;
        for (const table::RowChange& change : changed.rows)
          BRAID_TRY(add_row(change.row.id, {window.branch, at}));
      }
    }
    return Unit{};
  }

  // Adds nothing if the record removed the row or belongs to another branch.
  Status add_row(std::string_view id, table::RecordPlace record) {
    BRAID_ASSIGN(const auto value,
                 image_.view().get(state::row_key(type_.id, record.branch, id, record.position)));
    if (!value) return Unit{};
    BRAID_ASSIGN(const auto place, table::decode_row_value(*value));
    return place ? add_version(record, *place) : Unit{};
  }

  Status add_version(table::RecordPlace record, table::RowPlace place) {
    BRAID_ASSIGN(const table::StoredRow stored,
                 table::indexed_row(image_, type_.id, {record.position, place}, index_));
    table::append_index_entries(index_, type_.id, stored.row, record, writes_);
    return Unit{};
  }

  const table::Image& image_;
  const schema::RecordType& type_;
  const table::IndexDefinition& index_;
  std::vector<state::StateWrite> writes_;
};

bool have_same_start(const UnflushedEntries& left, const UnflushedEntries& right) {
  return left.table == right.table && left.index == right.index &&
         left.window.branch == right.window.branch && left.window.after == right.window.after;
}

}  // namespace

UnflushedCache::UnflushedCache() : empty_state_(std::make_shared<state::MemoryState>(GraphId{})) {}

Result<state::StateView> UnflushedCache::entries(const table::Image& image,
                                                 const schema::RecordType& type,
                                                 const table::IndexDefinition& index,
                                                 const LogWindow& window) {
  // Entries from before an erasure belong to another identity.
  UnflushedEntries known = find({type.id, index.id + image.erased_at().value, window, {}});
  const auto lacks = [&](Position position) {
    return known.entries == nullptr || known.window.up_to < position;
  };
  if (!lacks(window.up_to)) return state::StateView(known.entries, empty_state_);
  EntryCollector collector(image, type, index);
  const Position durable = std::min(window.up_to, image.changes().durable_up_to());
  if (durable > window.after && lacks(durable)) {
    BRAID_ASSIGN(UnflushedEntries updated, collector.advance(known, durable));
    replace(known, updated);
    known = std::move(updated);
  }
  if (lacks(window.up_to)) {
    BRAID_ASSIGN(known, collector.advance(known, window.up_to));
  }
  return state::StateView(known.entries, empty_state_);
}

UnflushedEntries UnflushedCache::find(const UnflushedEntries& wanted) {
  auto cached = cached_.access();
  auto best = cached.end();
  for (auto at = cached.begin(); at != cached.end(); ++at) {
    const UnflushedEntries& known = at->value;
    if (!have_same_start(known, wanted) || known.scanned_at > wanted.window.up_to) continue;
    if (best == cached.end() || known.window.up_to > best->value.window.up_to) best = at;
  }
  return best == cached.end() ? wanted : cached.use(best);
}

void UnflushedCache::replace(const UnflushedEntries& old, const UnflushedEntries& updated) {
  auto cached = cached_.access();
  cached.erase_if([&](const auto& entry) {
    const UnflushedEntries& other = entry.value;
    return have_same_start(other, old) && other.scanned_at == old.scanned_at;
  });
  cached.add(updated.table, updated, {updated.entries->bytes()});
}

}  // namespace braid::index
