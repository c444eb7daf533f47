// SPDX-License-Identifier: Apache-2.0
#include "txn/history/row_pairs.h"

#include <algorithm>
#include <bit>
#include <deque>
#include <utility>

#include "base/env/cap.h"
#include "base/value/convert.h"
#include "base/value/document.h"
#include "base/value/value_codec.h"
#include "storage/schema/schemaless.h"
#include "storage/table/large_values.h"
#include "storage/table/row_filter.h"
#include "storage/table/text_index.h"

namespace braid::history {
namespace {

// Blocks begin small, so that a short page reads little more than it shows.
constexpr std::size_t kPairBlockRowsMin = 8;
constexpr std::size_t kPairBlockRowsMax = 512;
/// Of the rows in records that are decoded for one test of the rules.
constexpr env::Cap kTestedBytesMax{std::uint64_t{1} << 20U, 200, env::Beyond::kSpills};
/// A lookup costs about as much as listing so many unflushed rows.
constexpr std::uint64_t kListedRowsPerLookup = 8;
/// A lookup with a test of the rules costs about as much as scanning so many rows.
constexpr std::uint64_t kScannedRowsPerTest = 64;
/// An estimate for an entry of a list of ids.
constexpr std::uint64_t kListedIdBytes = 96;

/// Counts lookups. True each time that their number has doubled.
bool is_time_to_list(std::uint64_t& lookups, std::uint64_t more = 1) {
  constexpr std::uint64_t kLookupsMin = 128;
  const std::uint64_t before = std::exchange(lookups, lookups + more);
  return lookups >= kLookupsMin && std::bit_floor(lookups) > before;
}

/// Sets `row` to the current row of the run, if that is newer than `newest` (T11).
Status take_if_newer(const IdRun& run, Position pinned, Position& newest, FoundRow& row) {
  const table::Fragment& fragment = *run.fragment();
  BRAID_ASSIGN(const auto stamp, fragment.stamp(run.place()));
  if (stamp.value_or(pinned) <= newest) return Unit{};
  newest = stamp.value_or(pinned);
  bool is_removed = false;
  if (fragment.has_removed()) {
    BRAID_ASSIGN(is_removed, fragment.is_removed(run.place()));
  }
  auto* const held = row ? std::get_if<table::FragmentPointer>(&row->place) : nullptr;
  if (is_removed) {
    row.reset();
  } else if (row && held != nullptr && held->fragment == run.fragment()) {
    row->stamp = newest;  // without the atomic operations of copying the pointer
    held->place = run.place();
  } else {
    row = {newest, table::FragmentPointer{run.fragment(), run.place()}};
  }
  return Unit{};
}

/// The memory for a list that only saves time.
std::uint64_t spare_bytes(const Store& store) {
  return store.budget ? store.budget->bytes_max() / 8 : UINT64_MAX;
}

}  // namespace

Result<RowColumns> RowColumns::of(const table::Image& image, TableId table,
                                  const table::RowPointer& pointer) {
  RowColumns row;
  row.in_fragment_ = std::get_if<table::FragmentPointer>(&pointer.place);
  if (row.in_fragment_ != nullptr) return row;
  BRAID_ASSIGN(table::StoredRow stored, image.read(table, pointer, table::Reading::kReferences));
  row.decoded_ = std::make_unique<const table::RowImage>(std::move(stored.row));
  return row;
}

Result<Value> RowColumns::value(std::size_t property, table::Reading reading) const {
  if (!decoded_) return in_fragment_->fragment->value(in_fragment_->place, property, reading);
  Value stored = decoded_->values[property];
  if (reading == table::Reading::kValues) BRAID_TRY(table::load_values(stored));
  return stored;
}

Result<bool> RowColumns::is_null(std::size_t property) const {
  if (decoded_) return decoded_->values[property].is_null();
  const auto& [fragment, place] = *in_fragment_;
  if (fragment->chunks_of(place, property) != nullptr) return false;
  BRAID_ASSIGN(const Value stored, fragment->value(place, property, table::Reading::kReferences));
  return stored.is_null();
}

Result<std::string_view> RowColumns::end(table::IdColumn which, std::string& scratch) const {
  if (!decoded_) return in_fragment_->fragment->text(in_fragment_->place, which, scratch);
  return std::string_view(which == table::IdColumn::src ? decoded_->src : decoded_->dst);
}

Status RowColumns::labels(std::vector<std::string_view>& out) const {
  if (decoded_) {
    const Value& column = decoded_->values[schema::kLabelsProperty];
    const auto* const list = column.as<Value::List>();
    for (const Value& name : list != nullptr ? std::span(*list) : std::span(&column, 1)) {
      if (const auto* const text = name.as<std::string>()) out.emplace_back(*text);
    }
    return Unit{};
  }
  return in_fragment_->fragment->labels(in_fragment_->place, out);
}

/// Looks nodes up until that has cost as much as listing all the visible ones.
class TableReader::VisibleNodes {
 public:
  VisibleNodes(const Store& store, const table::Image& image, const schema::NodeType& type)
      : store_(store), image_(image), type_(type) {}

  Result<bool> contains(std::string_view id) {
    if (index_) {
      const auto is_it = [&](std::uint32_t offset) { return id_at(offset) == id; };
      return index_->find(table::TextIndex::hash_of(id), is_it).has_value();
    }
    if (may_list_ && is_time_to_list(lookups_)) BRAID_TRY(list_if_cheap());
    BRAID_ASSIGN(const FoundRow node, image_.find(type_.id, id));
    return node.has_value();
  }

 private:
  std::string_view id_at(std::size_t offset) const {
    return base::ByteReader(std::string_view(ids_).substr(offset)).bytes();
  }

  Status list_if_cheap() {
    constexpr std::uint64_t kIndexEntryBytes = 32;
    const std::uint64_t bytes_max = std::min<std::uint64_t>(spare_bytes(store_), INT32_MAX);
    const std::uint64_t rows_max = lookups_ * kScannedRowsPerTest;
    BRAID_ASSIGN(const std::uint64_t rows, rows_in_fragments(image_, type_.id));
    if (rows > rows_max || !table::has_few_unflushed_rows(
                               image_, type_.id, std::min(rows_max, bytes_max / kListedIdBytes)))
      return Unit{};
    may_list_ = false;
    Charge memory(store_);
    base::ByteWriter ids;
    std::size_t count = 0;
    const auto add = [&](std::string_view id, const table::RowPointer&) -> Status {
      if (memory.bytes() > bytes_max) return Unit{};
      ids.bytes(id);
      ++count;
      return memory.grow(kIndexEntryBytes + id.size());
    };
    BRAID_TRY(TableReader(store_, image_, {&type_}).scan(add));
    if (memory.bytes() > bytes_max) return Unit{};
    memory_ = std::move(memory);
    ids_ = std::move(ids).take();
    table::TextIndex& index = index_.emplace(count);
    for (base::ByteReader reader(ids_); reader.remaining() > 0;) {
      const auto offset = static_cast<std::uint32_t>(reader.offset());
      index.find_or_add(table::TextIndex::hash_of(reader.bytes()), offset,
                        [](std::uint32_t) { return false; });
    }
    return Unit{};
  }

  const Store& store_;
  const table::Image& image_;
  const schema::NodeType& type_;
  std::uint64_t lookups_ = 0;
  bool may_list_ = true;
  /// Each after its length. The index has their offsets.
  std::string ids_;
  std::optional<table::TextIndex> index_;
  Charge memory_;
};

TableReader::TableReader(const Store& store, const table::Image& image, schema::TypeRef type)
    : store_(store), image_(image), type_(type), memory_(store) {
  if (!type.is_edge) return;
  const auto visible = [&](const schema::NodeType& nodes) {
    return image.may_hide(nodes.id) ? std::make_shared<VisibleNodes>(store, image, nodes) : nullptr;
  };
  const schema::EdgeType& edges = *type.edge();
  sources_ = visible(image.schema().from_type(edges));
  destinations_ = edges.from == edges.to ? sources_ : visible(image.schema().to_type(edges));
}

TableReader::~TableReader() = default;

Status TableReader::list_parts(std::string_view first_id) {
  has_parts_ = true;
  BRAID_ASSIGN(unflushed_, table::unflushed_rows(image_.whole().uncached(), type_->id, first_id));
  for (const table::WrittenRow& row : unflushed_)
    BRAID_TRY(memory_.grow(sizeof(row) + row.id.size()));
  BRAID_ASSIGN(std::vector<table::PinnedFragment> fragments, image_.fragments(type_->id));
  std::ranges::stable_sort(fragments, std::greater(), &table::PinnedFragment::position);
  for (table::PinnedFragment& pinned : fragments) {
    if (pinned.pin->summary.last_id >= first_id) files_.push_back({std::move(pinned)});
  }
  return Unit{};
}

Status TableReader::add_ids(std::string_view first_id, IdUnion& ids) {
  BRAID_TRY(list_parts(first_id));
  for (const File& file : files_) {
    BRAID_TRY(store_.step_commit());
    BRAID_ASSIGN(auto fragment, image_.open(file.pinned));
    BRAID_TRY(ids.add(std::make_unique<IdRun>(std::move(fragment)), first_id));
  }
  std::vector<std::string_view> listed;
  for (const table::WrittenRow& row : unflushed_) {
    if (row.place) listed.emplace_back(row.id);
  }
  return ids.add(std::make_unique<IdRun>(std::move(listed)), first_id);
}

Status TableReader::find_in_file(File& file, std::span<const std::string> ids,
                                 std::span<FoundRow> rows) {
  const table::FragmentSummary& range = file.pinned.pin->summary;
  if (range.last_id < ids.front() || range.first_id > ids.back()) return Unit{};
  for (std::size_t i = 0; i < ids.size(); ++i) {
    if (stamps_[i] >= file.pinned.position) continue;  // no row is younger than its pin
    if (file.run == nullptr) {
      if (!file.pinned.pin->may_have(ids[i])) continue;
      BRAID_ASSIGN(auto fragment, image_.open(file.pinned));
      BRAID_ASSIGN(file.deletes, image_.deletes_of(file.pinned));
      file.run = std::make_unique<IdRun>(std::move(fragment));
      BRAID_TRY(file.run->seek(ids[i]));
    }
    IdRun& run = *file.run;
    if (!run.valid()) break;
    const int order = run.id().compare(ids[i]);
    if (order > 0) {
      // Doubling steps pass the ids that only other files have.
      for (std::size_t step = 2; i + step < ids.size() && ids[i + step] < run.id(); step *= 2)
        i += step;
      continue;
    }
    if (order < 0) {
      BRAID_TRY(run.advance_to(ids[i]));
      if (!run.valid() || run.id() != ids[i]) continue;
    }
    if (file.deletes == nullptr || !file.deletes->contains(run.ordinal()))
      BRAID_TRY(take_if_newer(run, file.pinned.position, stamps_[i], rows[i]));
    BRAID_TRY(run.next());
  }
  return Unit{};
}

Status TableReader::find_in_parts(std::span<const std::string> ids, std::span<FoundRow> rows) {
  stamps_.assign(ids.size(), Position{});
  for (auto id = ids.begin(); next_unflushed_ < unflushed_.size(); ++next_unflushed_) {
    const table::WrittenRow& written = unflushed_[next_unflushed_];
    if (written.id > ids.back()) break;
    while (*id < written.id) ++id;
    if (*id != written.id) continue;
    const auto i = static_cast<std::size_t>(id - ids.begin());
    stamps_[i] = written.stamp;
    rows[i].reset();
    if (written.place) rows[i] = {written.stamp, *written.place};
  }
  for (File& file : files_) BRAID_TRY(find_in_file(file, ids, rows));
  for (std::size_t i = 0; i < ids.size(); ++i) {
    BRAID_TRY(store_.step_row());
    if (stamps_[i] == Position{}) rows[i].reset();
  }
  return Unit{};
}

Status TableReader::find(std::span<const std::string> ids, std::span<FoundRow> rows) {
  if (ids.empty()) return Unit{};
  if (!has_parts_ && is_time_to_list(lookups_, ids.size())) {
    const std::uint64_t rows_max =
        std::min(lookups_ * kListedRowsPerLookup,
                 spare_bytes(store_) / (kListedIdBytes + ids.front().size()));
    if (table::has_few_unflushed_rows(image_, type_->id, rows_max))
      BRAID_TRY(list_parts(ids.front()));
  }
  if (has_parts_) BRAID_TRY(find_in_parts(ids, rows));
  for (std::size_t i = 0; !has_parts_ && i < ids.size(); ++i) {
    BRAID_TRY(store_.step_row());
    BRAID_ASSIGN(rows[i], image_.whole().find(type_->id, ids[i]));
  }
  for (rows = rows.first(ids.size()); !rows.empty() && image_.may_hide(type_->id);) {
    BRAID_ASSIGN(const std::size_t count, hide_some(rows));
    rows = rows.subspan(count);
  }
  return Unit{};
}

Result<bool> TableReader::has_visible_ends(const RowColumns& edge) {
  for (const auto& [nodes, which] : {std::pair(sources_.get(), table::IdColumn::src),
                                     std::pair(destinations_.get(), table::IdColumn::dst)}) {
    if (nodes == nullptr) continue;
    BRAID_ASSIGN(const std::string_view id, edge.end(which, scratch_));
    BRAID_ASSIGN(const bool is_visible, nodes->contains(id));
    if (!is_visible) return false;
  }
  return true;
}

Result<std::size_t> TableReader::hide_some(std::span<FoundRow> rows) {
  std::vector<std::pair<FoundRow*, RowColumns>> present;
  std::vector<table::RowFilter::Row> tested;
  std::deque<table::RowBlock> blocks;
  present.reserve(rows.size());
  tested.reserve(rows.size());
  std::size_t count = 0;
  for (std::uint64_t bytes = 0; count < rows.size() && bytes < kTestedBytesMax(); ++count) {
    FoundRow& row = rows[count];
    if (!row) continue;
    BRAID_ASSIGN(RowColumns columns, RowColumns::of(image_, type_->id, *row));
    if (const table::FragmentPointer* const at = columns.in_fragment()) {
      if (blocks.empty() || blocks.back().source != at->fragment ||
          blocks.back().batch != at->place.batch) {
        blocks.emplace_back().source = at->fragment;
        blocks.back().batch = at->place.batch;
      }
      tested.push_back({nullptr, &blocks.back(), at->place.row});
    } else {
      bytes += std::get<table::RowPlace>(row->place).size_bytes;
      tested.push_back({columns.decoded_.get()});
    }
    present.emplace_back(&row, std::move(columns));
  }
  if (tested.empty()) return count;
  BRAID_ASSIGN(const std::vector<bool> passed, image_.filter()->test(image_, type_->id, tested));
  for (std::size_t i = 0; i < present.size(); ++i) {
    bool is_visible = passed[i];
    if (is_visible && type_.is_edge) {
      BRAID_ASSIGN(is_visible, has_visible_ends(present[i].second));
    }
    if (!is_visible) present[i].first->reset();
  }
  return count;
}

Status TableReader::scan(
    const std::function<Status(std::string_view, const table::RowPointer&)>& visit) {
  IdUnion stored;
  BRAID_TRY(add_ids({}, stored));
  std::vector<std::string> block(kPairBlockRowsMax);
  std::vector<FoundRow> rows(kPairBlockRowsMax);
  for (;;) {
    BRAID_ASSIGN(const auto ids, stored.fill(block));
    if (ids.empty()) return Unit{};
    BRAID_TRY(find(ids, rows));
    for (std::size_t i = 0; i < ids.size(); ++i) {
      if (const FoundRow& row = rows[i]) BRAID_TRY(visit(ids[i], *row));
    }
  }
}

RowPairs::RowPairs(const Store& store, const table::Image& earlier, const table::Image& later,
                   const PairedTable& table)
    : table_(table), later_(store, later, table.after) {
  if (!table.before) return;
  earlier_ = std::make_unique<TableReader>(store, earlier, table.before);
  const auto is_same = [](const schema::Property& was, const schema::Property& is) {
    return was.id == is.id && was.type.kind == is.type.kind;
  };
  has_same_columns_ =
      table.before->id == table.after->id &&
      std::ranges::equal(table.before->properties, table.after->properties, is_same);
}

Status RowPairs::start(const WrittenRows& written, const std::string& first_id,
                       std::span<const RowChange::Kind> kinds) {
  BRAID_ASSIGN(const bool scans, written.prefers_scan(table_.before, table_.after));
  if (scans) {
    if (earlier_) BRAID_TRY(earlier_->add_ids(first_id, candidates_));
    return later_.add_ids(first_id, candidates_);
  }
  written_ = IdMerge(first_id);
  BRAID_TRY(written.add_candidates(table_.before, table_.after, 0, written_, kinds));
  return written_.for_each_source([&](const auto& set, const auto& fragment) {
    if (set == nullptr) return candidates_.add(std::make_unique<IdRun>(fragment), first_id);
    std::vector<std::string_view> listed(set->ids().lower_bound(first_id), set->ids().end());
    return candidates_.add(std::make_unique<IdRun>(std::move(listed)), first_id);
  });
}

Status RowPairs::read_block() {
  const std::size_t size = std::clamp(2 * ids_.size(), kPairBlockRowsMin, kPairBlockRowsMax);
  ids_.resize(size);
  before_.resize(size);
  after_.resize(size);
  BRAID_ASSIGN(const auto ids, candidates_.fill(ids_));
  current_ = 0;
  count_ = ids.size();
  is_exhausted_ = count_ < size;
  if (earlier_) BRAID_TRY(earlier_->find(ids, before_));
  return later_.find(ids, after_);
}

Result<bool> RowPairs::fill() {
  for (;;) {
    for (; current_ < count_; ++current_) {
      const FoundRow& was = before();
      const FoundRow& is = after();
      if (was && is ? !has_same_columns_ || was->stamp != is->stamp : was || is) return true;
    }
    if (is_exhausted_) return false;
    BRAID_TRY(read_block());
  }
}

Result<bool> RowPairs::differ_in(std::size_t column, const RowColumns& was, const RowColumns& is) {
  if (column >= table_.properties.size()) {
    const auto which =
        column == table_.properties.size() ? table::IdColumn::src : table::IdColumn::dst;
    BRAID_ASSIGN(const std::string_view old_end, was.end(which, earlier_text_));
    BRAID_ASSIGN(const std::string_view new_end, is.end(which, later_text_));
    return old_end != new_end;
  }
  const std::optional<std::size_t> paired = table_.properties[column];
  if (!paired) {
    BRAID_ASSIGN(const bool is_null, is.is_null(column));
    return !is_null;
  }
  const columnar::ScalarKind kind = table_.after->properties[column].type.kind;
  const bool is_same_kind = table_.before->properties[*paired].type.kind == kind;
  const table::FragmentPointer* const from = was.in_fragment();
  const table::FragmentPointer* const to = is.in_fragment();
  if (kind == columnar::ScalarKind::json && is_same_kind && from != nullptr && to != nullptr &&
      !from->fragment->has_references(from->place.batch, *paired) &&
      !to->fragment->has_references(to->place.batch, column)) {
    // The encoding of a document is never empty.
    BRAID_ASSIGN(const auto old_bytes,
                 from->fragment->bytes_at(from->place, *paired, earlier_text_));
    BRAID_ASSIGN(const auto new_bytes, to->fragment->bytes_at(to->place, column, later_text_));
    return !columnar::same_document(old_bytes, new_bytes);
  }
  if (columnar::is_integer(kind) && is_same_kind && from != nullptr && to != nullptr &&
      table_.after->properties[column].type.shape == columnar::Shape::scalar) {
    BRAID_ASSIGN(const auto old_bits, from->fragment->integer_at(from->place, *paired));
    BRAID_ASSIGN(const auto new_bits, to->fragment->integer_at(to->place, column));
    return old_bits != new_bits;
  }
  const Result<Value> old_value = was.value(*paired, table::Reading::kReferences);
  const Result<Value> new_value = is.value(column, table::Reading::kReferences);
  if (!old_value || !new_value) return (old_value ? new_value : old_value).error();
  if (is_same_kind) return !columnar::same_value(*old_value, *new_value);
  return !columnar::same_value(columnar::convert_exactly(*old_value, kind), *new_value);
}

Result<bool> RowPairs::differ(const RowColumns& was, const RowColumns& is) {
  const std::size_t columns = table_.properties.size() + (table_.after.is_edge ? 2 : 0);
  for (std::size_t tried = 0; tried < columns; ++tried) {
    BRAID_ASSIGN(const bool differs, differ_in(likely_column_, was, is));
    if (differs) return true;
    likely_column_ = (likely_column_ + 1) % columns;
  }
  return false;
}

}  // namespace braid::history
