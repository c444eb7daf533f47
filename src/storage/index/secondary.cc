// SPDX-License-Identifier: Apache-2.0
#include "storage/index/secondary.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include "base/util/assert.h"
#include "storage/index/entry_source.h"
#include "storage/index/key_range.h"
#include "storage/index/unique_lookup.h"
#include "storage/state/range.h"
#include "storage/table/node_finder.h"
#include "storage/table/schemaless_row.h"

namespace braid::index {
namespace {

class SingleRowCursor final : public Cursor {
 public:
  explicit SingleRowCursor(std::optional<Match> row) : row_(std::move(row)) {}
  Result<std::optional<Match>> next() override { return std::exchange(row_, std::nullopt); }
  std::uint64_t entries_read() const override { return 1; }

 private:
  std::optional<Match> row_;
};

// Merges the sources of each range in turn.
class MergingCursor final : public Cursor {
 public:
  MergingCursor(IndexRead read, std::vector<KeyRange> ranges)
      : read_(std::move(read)), ranges_(std::move(ranges)), is_later_{read_.descending} {}

  Result<std::optional<Match>> next() override {
    while (ties_.empty()) {
      if (heap_.empty()) {
        if (ranges_opened_ == ranges_.size()) return std::optional<Match>();
        BRAID_TRY(open_next_range());
      } else if (read_.definition.has_files() &&
                 heap_.front()->key().size() == table::kIndexKeyBytesMax) {
        BRAID_TRY(sort_truncated_ties());
      } else {
        BRAID_ASSIGN(auto row, pop());
        if (row) return row;
      }
    }
    std::optional<Match> row = std::move(ties_.back().row);
    ties_.pop_back();
    return row;
  }

  std::uint64_t entries_read() const override { return entries_read_; }

  /// In place of next(), for one range. It may be truncated. Empty if there is none.
  Result<std::string> first_live_key() {
    BRAID_TRY(open_next_range());
    while (!heap_.empty()) {
      std::string key(heap_.front()->key());
      BRAID_ASSIGN(const auto row, pop());
      if (row) return key;
    }
    return std::string();
  }

 private:
  struct Tie {
    std::string key;
    Match row;
  };
  struct IsLater {
    bool descending = false;
    bool operator()(std::string_view left, std::string_view right) const {
      return descending ? left < right : left > right;
    }
    bool operator()(const EntrySource* left, const EntrySource* right) const {
      return (*this)(left->key(), right->key());
    }
    bool operator()(const Tie& left, const Tie& right) const {
      return (*this)(left.key, right.key);
    }
  };

  Status open_next_range() {
    const KeyRange range = stored_range(read_.definition, ranges_[ranges_opened_++]);
    BRAID_ASSIGN(sources_, open_sources(read_, range, true));
    for (const auto& source : sources_) BRAID_TRY(push_next_entry(*source));
    return Unit{};
  }

  Status push_next_entry(EntrySource& source) {
    BRAID_ASSIGN(const bool has_entry, source.advance());
    if (!has_entry) return Unit{};
    ++entries_read_;
    heap_.push_back(&source);
    std::push_heap(heap_.begin(), heap_.end(), is_later_);
    return Unit{};
  }

  // Takes the first entry, and returns its row if that is live.
  Result<std::optional<Match>> pop() {
    EntrySource& source = *heap_.front();
    std::pop_heap(heap_.begin(), heap_.end(), is_later_);
    heap_.pop_back();
    BRAID_ASSIGN(auto row, source.live_row());
    BRAID_TRY(push_next_entry(source));
    return row;
  }

  // Takes all entries with the first stored key, and filters and orders them by complete keys.
  Status sort_truncated_ties() {
    const std::string truncated(heap_.front()->key());
    const KeyRange& range = ranges_[ranges_opened_ - 1];
    while (!heap_.empty() && heap_.front()->key() == truncated) {
      BRAID_ASSIGN(const auto row, pop());
      if (!row) continue;
      BRAID_ASSIGN(const table::StoredRow stored, read_.image.read(read_.type.id, row->pointer));
      const auto keep_if_in_range = [&](std::string_view head, std::string_view tail) {
        std::string key = std::string(head).append(tail);
        if (range.contains(key)) ties_.push_back({std::move(key), *row});
      };
      table::for_each_key(read_.definition, stored.row.values, std::string::npos, keep_if_in_range);
    }
    std::sort(ties_.begin(), ties_.end(), is_later_);
    return Unit{};
  }

  IndexRead read_;
  const std::vector<KeyRange> ranges_;
  const IsLater is_later_;
  std::size_t ranges_opened_ = 0;
  EntrySources sources_;
  /// The sources that stand on an entry.
  std::vector<EntrySource*> heap_;
  /// The next row to return is the last one.
  std::vector<Tie> ties_;
  std::uint64_t entries_read_ = 0;
};

// Skips the rows that row-level security hides.
class VisibleRowCursor final : public Cursor {
 public:
  VisibleRowCursor(std::unique_ptr<Cursor> all, table::Image image, TableId table)
      : all_(std::move(all)), image_(std::move(image)), table_(table) {}

  Result<std::optional<Match>> next() override {
    while (true) {
      BRAID_ASSIGN(auto row, all_->next());
      if (!row) return row;
      BRAID_ASSIGN(const bool is_visible, image_.is_visible(table_, row->id, row->pointer));
      if (is_visible) return row;
    }
  }
  std::uint64_t entries_read() const override { return all_->entries_read(); }

 private:
  std::unique_ptr<Cursor> all_;
  table::Image image_;
  TableId table_;
};

// The keys of strings and numbers are prefixes of no other key.
bool is_exact_lookup(const schema::RecordType& type, const table::IndexDefinition& definition,
                     const Lookup& lookup) {
  const auto is_plain = [](const Value& value) {
    return value.tag() == Value::Tag::kNone &&
           (value.is<std::string>() || value.is<std::int64_t>() || value.is<double>());
  };
  return lookup.equal.size() == (type.is_schemaless ? 1 : definition.properties.size()) &&
         std::ranges::all_of(lookup.equal, is_plain);
}

Result<IndexRead> begin_read(const table::Image& image, const Lookup& lookup, IndexStore& store) {
  const schema::RecordType* const type = table::type_of(image.schema(), lookup.table);
  BRAID_ASSERT(type != nullptr);
  BRAID_ASSIGN(table::IndexDefinition definition, choose_index(*type, lookup));
  BRAID_ASSIGN(TableParts parts, TableParts::of(image.whole(), lookup.table));
  const bool is_exact = is_exact_lookup(*type, definition, lookup);
  return IndexRead{
      image.whole(),     store,    *type,       std::move(definition), std::move(parts),
      lookup.descending, is_exact, lookup.label};
}

KeyRange range_of_name(NameSet set, std::string_view name) {
  const std::string key =
      set.of_properties ? table::property_key_prefix(name) : table::label_key(name);
  return {key, *state::range_end(key)};
}

/// Nothing if the name is truncated or has an escaped byte.
std::optional<std::string> name_in_key(std::string_view key, NameSet set) {
  const std::size_t begin = range_of_name(set, "").begin.find('\0');
  std::string name(key.substr(begin, key.find('\0') - begin));
  if (!key.starts_with(range_of_name(set, name).begin)) return std::nullopt;
  return name;
}

}  // namespace

std::vector<std::vector<std::size_t>> indexed_tuples(const schema::RecordType& type) {
  std::vector<std::vector<std::size_t>> tuples;
  if (type.is_schemaless) return tuples;
  for (table::IndexDefinition& index : table::indexes_of(type))
    tuples.push_back(std::move(index.properties));
  return tuples;
}

Result<std::unique_ptr<Cursor>> open(const table::Image& image, const Lookup& lookup,
                                     IndexStore& store) {
  BRAID_ASSIGN(IndexRead read, begin_read(image, lookup, store));
  if (const auto unique = as_unique_lookup(read.type, lookup)) {
    BRAID_ASSIGN(auto row, find_unique(image, lookup.table, *unique));
    return std::unique_ptr<Cursor>(std::make_unique<SingleRowCursor>(std::move(row)));
  }
  std::vector<KeyRange> ranges = ranges_of(read.type, read.definition, lookup);
  std::unique_ptr<Cursor> cursor =
      std::make_unique<MergingCursor>(std::move(read), std::move(ranges));
  if (image.may_hide(lookup.table))
    cursor = std::make_unique<VisibleRowCursor>(std::move(cursor), image, lookup.table);
  return cursor;
}

Result<std::uint64_t> estimate(const table::Image& image, const Lookup& lookup, IndexStore& store) {
  BRAID_ASSIGN(IndexRead read, begin_read(image, lookup, store));
  if (as_unique_lookup(read.type, lookup)) return std::uint64_t{1};
  read.descending = false;  // the faster direction
  constexpr std::size_t kSampledSourcesMax = 6;
  std::uint64_t total = 0;
  if (const auto* const label =
          lookup.by_label ? lookup.equal.front().as<std::string>() : nullptr) {
    BRAID_ASSIGN(total, read.parts.take_counted(*label, store));
  }
  for (const KeyRange& range : ranges_of(read.type, read.definition, lookup)) {
    BRAID_ASSIGN(const EntrySources sources,
                 open_sources(read, stored_range(read.definition, range)));
    for (const auto& source : sources) {
      BRAID_ASSIGN(const std::uint64_t rows,
                   source->estimate(sources.size() <= kSampledSourcesMax));
      total += rows;
    }
  }
  return total;
}

Status search(const table::Image& image, const table::ValueSearch& wanted, IndexStore& store) {
  std::vector<Lookup> lookups;
  if (wanted.properties.empty()) {
    lookups.push_back({wanted.table, true, {}, {wanted.label}});
  } else if (!image.schema().is_schemaless()) {
    Lookup& only = lookups.emplace_back(Lookup{.table = wanted.table, .may_add_index = true});
    only.properties.assign(wanted.properties.begin(), wanted.properties.end());
    for (const std::vector<Value>& values : wanted.values) only.equal.push_back(values.front());
  }
  // A schemaless index has single properties, so the one with the fewest rows is read.
  std::uint64_t fewest = UINT64_MAX;
  for (std::size_t i = 0; i < wanted.properties.size() && image.schema().is_schemaless(); ++i) {
    std::vector<Lookup> own;
    std::uint64_t rows = 0;
    for (const Value& value : wanted.values[i]) {
      own.push_back({wanted.table, false, {wanted.properties[i]}, {value}});
      own.back().label = wanted.label;
      if (wanted.properties.size() == 1) continue;
      BRAID_ASSIGN(const std::uint64_t count, estimate(image, own.back(), store));
      rows += count;
    }
    if (rows < fewest) lookups = std::move(own);
    fewest = std::min(fewest, rows);
  }
  for (const Lookup& lookup : lookups) {
    BRAID_ASSIGN(const auto cursor, open(image, lookup, store));
    for (;;) {
      BRAID_ASSIGN(const auto match, cursor->next());
      if (!match) break;
      BRAID_ASSIGN(const table::StoredRow stored, image.read(wanted.table, match->pointer));
      BRAID_TRY(wanted.visit(stored));
    }
  }
  return Unit{};
}

Result<bool> has_name(const table::Image& image, NameSet set, const std::string& name,
                      IndexStore& store) {
  BRAID_ASSIGN(IndexRead read, begin_read(image, {set.table, false, {name}}, store));
  if (!set.of_properties) read.label = name;
  // A cursor would sort all rows that share a truncated key.
  return has_live_entry(read, stored_range(read.definition, range_of_name(set, name)));
}

Result<std::vector<std::string>> names_in_use(const table::Image& image, NameSet set,
                                              IndexStore& store, std::size_t count_max) {
  BRAID_ASSIGN(const IndexRead read, begin_read(image, {set.table, false, {""}}, store));
  std::vector<std::string> names;
  KeyRange rest{range_of_name(set, "").begin, range_of_name(set, "\xFF").end};
  while (names.size() < count_max) {
    BRAID_ASSIGN(const std::string key, MergingCursor(read, {rest}).first_live_key());
    if (key.empty()) break;
    if (auto name = name_in_key(key, set)) {
      rest.begin = range_of_name(set, names.emplace_back(*std::move(name))).end;
      continue;
    }
    BRAID_ASSIGN(const auto match, MergingCursor(read, {rest}).next());
    if (!match) break;
    BRAID_ASSIGN(const table::StoredRow stored, read.image.read(set.table, match->pointer));
    const auto own = set.of_properties ? table::schemaless_properties(stored.row).names
                                       : table::labels_or_type(stored.row);
    const auto next = names.empty() ? own.begin() : std::ranges::upper_bound(own, names.back());
    if (next == own.end()) break;
    rest.begin = range_of_name(set, names.emplace_back(*next)).end;
  }
  return names;
}

}  // namespace braid::index
