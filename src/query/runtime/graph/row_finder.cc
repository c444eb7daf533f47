// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/row_finder.h"

#include <algorithm>
#include <bit>
#include <cmath>

#include "base/value/number.h"
#include "base/value/value_text.h"
#include "query/runtime/graph/changed_rows.h"
#include "query/runtime/graph/integer_ids.h"
#include "query/runtime/planning.h"
#include "query/runtime/schemaless/label_reader.h"

namespace braid::runtime {
namespace {

using By = algebra::IndexLookup::By;

std::optional<Value> storable(const Datum& value) {
  if (value.is_null()) return std::nullopt;
  auto out = datum::to_value(value, [](const Datum& element) -> Result<Value> {
    return datum::wrong_type("an index", "a property value", element);
  });
  if (!out) return std::nullopt;
  return *std::move(out);
}

/// The value of a property of this type that equals `value`, if there is one.
std::optional<Value> equal_stored(Datum value, const columnar::PropertyType& type,
                                  datum::F32As f32_as) {
  if (value.is(Type::real) && columnar::is_integer(type.kind)) {
    const double number = value.as_real();
    if (std::trunc(number) != number || number < -0x1p63 || number >= 0x1p64) return std::nullopt;
    value = number < 0 ? Datum::integer(static_cast<std::int64_t>(number))
                       : Datum::natural(static_cast<std::uint64_t>(number));
  }
  std::optional<Value> out = storable(value);
  if (out && out->tag() != Value::Tag::kNone) return std::nullopt;
  if (!out || !value.is_number()) return out;
  out = columnar::stored_as(*out, type);
  if (!out || columnar::is_integer(type.kind)) return out;
  const auto rounded = datum::from_value(*out, f32_as);
  return rounded && datum::order(*rounded, value) == 0 ? out : std::nullopt;
}

}  // namespace

std::optional<index::Lookup> to_lookup(const algebra::IndexLookup& lookup, const Probe& probe) {
  index::Lookup out{lookup.table, lookup.by == By::label, lookup.properties};
  out.descending = lookup.descending;
  out.nulls_first = lookup.nulls_first;
  out.label = lookup.label;
  for (const Datum& member : probe.equal) {
    std::optional<Value> value = storable(member);
    if (!value) return std::nullopt;
    out.equal.push_back(*std::move(value));
  }
  if (probe.low) out.low = storable(*probe.low);
  if (probe.high) out.high = storable(*probe.high);
  if (probe.prefix && probe.prefix->is(Type::string)) out.prefix = probe.prefix->text();
  if ((probe.low && !out.low) || (probe.high && !out.high) || (probe.prefix && !out.prefix)) {
    return std::nullopt;
  }
  return out;
}

std::optional<std::string> RowFinder::id_of(const Probe& probe) const {
  if (lookup_.by != By::key) {
    const Datum& id = probe.equal.front();
    const std::string prefix = lookup_.by == By::id ? "" : GraphView::element_id_prefix(table_);
    if (!id.is(Type::string) || !id.text().starts_with(prefix)) return std::nullopt;
    return std::string(id.text().substr(prefix.size()));
  }
  const schema::RecordType& type = table_.type();
  if (probe.equal.size() == 1 && probe.equal[0].is(Type::integer) &&
      type.properties[type.key[0].property].type.kind == columnar::ScalarKind::i64)
    return std::to_string(probe.equal[0].bits());
  std::vector<Value> values(probe.equal.size());
  std::vector<columnar::KeyMember> members;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const columnar::PropertyType& declared = type.properties[type.key[i].property].type;
    auto value = equal_stored(probe.equal[i], declared, graph_.context().f32_as);
    if (!value) return std::nullopt;
    values[i] = *std::move(value);
    members.push_back({&declared, &values[i]});
  }
  auto id = columnar::key_text(members);
  if (!id) return std::nullopt;  // no key has a value of that type
  return *std::move(id);
}

Result<index::Lookup> RowFinder::most_selective(const index::Lookup& all) {
  constexpr std::uint64_t kFewRows = 4;
  const auto only = [&all](std::size_t member) {
    return index::Lookup{.table = all.table,
                         .properties = {all.properties[member]},
                         .equal = {all.equal[member]},
                         .label = all.label};
  };
  if (std::exchange(rows_read_, 0) <= kFewRows && member_) return only(*member_);
  const Source& source = graph_.context().source;
  std::uint64_t fewest = UINT64_MAX;
  for (std::size_t member = 0; member < all.equal.size() && fewest > 1; ++member) {
    BRAID_ASSIGN(const std::uint64_t rows,
                 index::estimate(source.image, only(member), source.indexes));
    if (rows < fewest) member_ = member;
    fewest = std::min(fewest, rows);
  }
  return only(*member_);
}

Status RowFinder::scan_if_cheaper(const index::Lookup& request) {
  // Most lookups end within a few rows, and then need no estimate.
  constexpr std::size_t kRowsAhead = 16;
  constexpr double kFoundRowsMin = 1024;
  while (ahead_.size() < kRowsAhead) {
    BRAID_ASSIGN(auto match, cursor_->next());
    if (!match) break;
    ahead_.push_back(*std::move(match));
  }
  std::reverse(ahead_.begin(), ahead_.end());
  if (ahead_.size() < kRowsAhead) {
    cursor_.reset();
    return Unit{};
  }
  const Source& source = graph_.context().source;
  BRAID_ASSIGN(const std::uint64_t estimate,
               index::estimate(source.image, request, source.indexes));
  const auto found = static_cast<double>(estimate);
  double stored = estimated_rows(source, lookup_.table);
  if (std::min(found, stored) < kFoundRowsMin) return Unit{};
  if (!lookup_.labels.empty() && !source.image.is_restricted()) {
    BRAID_ASSIGN(const index::LabelledRows* const rows, labels().build());
    stored = static_cast<double>(rows->count());
  }
  // So many rows are scanned and filtered in the time that the index takes for one.
  const double speedup = table_.type().is_schemaless ? 50 : 200;
  return found * speedup < stored && lookup_.by != By::label ? Unit{} : start_scan();
}

LabelReader& RowFinder::labels() {
  if (labels_ == nullptr) labels_ = &graph_.label_reader(table_, lookup_.labels);
  return *labels_;
}

Status RowFinder::start_scan() {
  stop();
  if (!lookup_.labels.empty()) {
    BRAID_ASSIGN(labelled_, labels().build());
  }
  BRAID_ASSIGN(scanned_, table_.numbered());
  next_row_ = 0;
  member_.reset();
  if (!graph_.context().reads) return Unit{};
  static_cast<void>(labels().is_covered());
  BRAID_TRY(find_changed(graph_, table_position(table_.first()), {}, {}, waiting_));
  std::ranges::reverse(waiting_);
  return Unit{};
}

std::size_t RowFinder::scan(std::size_t room, std::vector<Element>& out) {
  std::size_t made = 0;
  const table::RowNumber end = scanned_->end();
  const Changes& changes = graph_.changes();
  while (made < room && next_row_ < end) {
    const table::RowNumber first = next_row_;
    const auto count = static_cast<table::RowNumber>(
        std::min<std::size_t>({room - made, end - first, 64 - first % 64}));
    std::uint64_t bits = scanned_->live_word(first / 64);
    if (labelled_ != nullptr) bits &= labelled_->word(first / 64);
    for (bits = (bits >> (first % 64)) & (UINT64_MAX >> (64 - count)); bits != 0;
         bits &= bits - 1) {
      const Element row =
          table_.element_of(first + static_cast<table::RowNumber>(std::countr_zero(bits)));
      if (changes.find(row) != nullptr) continue;
      out.push_back(row);
      ++made;
    }
    next_row_ = labelled_ == nullptr ? first + count : labelled_->next(first + count, end);
  }
  for (; made < room && !waiting_.empty(); ++made, waiting_.pop_back())
    out.push_back(waiting_.back());
  graph_.context().counters.rows_scanned += made;
  return made;
}

Status RowFinder::expect(std::size_t probes) {
  // A limit may end the statement after a few of them.
  constexpr std::size_t kProbesMin = 128;
  const bool is_by_value =
      lookup_.by <= By::key || (lookup_.by == By::properties && table_.type().is_schemaless);
  if (probes < kProbesMin || !is_by_value || lookup_.equal.empty() ||
      graph_.context().source.image.is_restricted())
    return Unit{};
  expected_ = probes;
  return table_.count_lookup(probes);
}

Result<bool> RowFinder::find_in_views(const Probe& probe) {
  // Opening the stored index costs as much as hashing so many rows.
  constexpr std::size_t kWorkPerProbe = 64;
  constexpr std::size_t kFewRows = 4;
  // A cursor over more rows lets a limit stop early.
  constexpr std::size_t kRowsMax = 1024;
  ReadContext& context = graph_.context();
  if (probe.equal.empty() || lookup_.is_ordered || context.is_profiled_with_rules) return false;
  // Only a lookup in the snapshot records the nodes that hide an edge.
  if (context.source.image.is_restricted() && context.reads && table_.edge_type() != nullptr)
    return false;
  BRAID_TRY(table_.count_lookup());
  if (table_.shared_rows() == nullptr) return false;
  if (lookup_.by == By::label) {
    if (lookup_.labels.empty()) return false;
    BRAID_TRY(labels().expect(kWorkPerProbe));
    const index::LabelledRows* const rows = labels().rows();
    if (rows == nullptr || rows->count() > kRowsMax) return false;
    hashed_.clear();
    for (table::RowNumber row = 0; hashed_.size() < rows->count(); row = hashed_.back() + 1)
      hashed_.push_back(rows->next(row, rows->all().end()));
    return true;
  }
  const auto cost_of = [this] {
    // After an error, the statement continues without the bitmap.
    const index::LabelledRows* const rows =
        labels().expect(kWorkPerProbe * probes_) ? labels().rows() : nullptr;
    return 256 +
           static_cast<double>(rows != nullptr ? rows->count() : table_.shared_rows()->count());
  };
  // The keys of a batch are spread over the index, so each has to decode a block of its own.
  constexpr std::size_t kProbesPerBatchKey = 4;
  const std::size_t new_probes =
      std::max<std::size_t>(kProbesPerBatchKey * std::exchange(expected_, 0), 1);
  probes_ += new_probes;
  indexes_.resize(probe.equal.size());
  bool is_found = false;
  bool lacks_view = false;
  for (std::size_t i = 0; i < indexes_.size() && !(is_found && hashed_.size() <= kFewRows); ++i) {
    const std::size_t member = (i + member_.value_or(0)) % indexes_.size();
    if (!exec::ValueIndex::can_find(probe.equal[member])) continue;
    const auto key_of = [&] {
      return exec::DerivedViews::value_index(lookup_.table, lookup_.labels,
                                             lookup_.properties[member]);
    };
    BRAID_TRY(indexes_[member].expect(kWorkPerProbe * new_probes, context, key_of, cost_of));
    const auto& view = indexes_[member].view;
    lacks_view = lacks_view || view == nullptr;
    if (view == nullptr ||
        !view->find(probe.equal[member], is_found ? hashed_.size() : kRowsMax, candidates_))
      continue;
    hashed_.swap(candidates_);
    is_found = true;
    if (hashed_.size() <= kFewRows) member_ = member;
  }
  // The stored index of a property without a view may be more selective.
  return is_found && (hashed_.size() <= kFewRows || !lacks_view);
}

Status RowFinder::start_hashed(const Probe& probe) {
  ReadContext& context = graph_.context();
  if (context.reads) BRAID_TRY(add_changed(probe));
  for (auto number = hashed_.rbegin(); number != hashed_.rend(); ++number) {
    const Element row = table_.element_of(*number);
    if (context.reads && !labels().is_covered()) table_.note_read(row);
    if (graph_.changes().find(row) == nullptr) waiting_.push_back(row);
  }
  return context.budget.step(hashed_.size());
}

Status RowFinder::start(const Probe& probe, bool may_scan) {
  stop();
  ReadContext& context = graph_.context();
  BRAID_TRY(context.budget.step(16));
  if (lookup_.by == By::integer_id)
    return graph_.integer_ids().find(table_position(table_.first()), probe.equal[0], waiting_);
  if (lookup_.by <= By::key) {
    const std::optional<std::string> id = id_of(probe);
    if (!id) return Unit{};
    BRAID_ASSIGN(const Element row, table_.find(*id));
    if (row != kNoElement && graph_.changes().find(row) == nullptr) waiting_.push_back(row);
    if (!context.reads) return Unit{};
    BRAID_TRY(find_changed_by_id(graph_, table_position(table_.first()), *id, waiting_));
    std::ranges::reverse(waiting_);
    return Unit{};
  }
  if (table_.type().is_schemaless) {
    BRAID_ASSIGN(is_hashed_, find_in_views(probe));
    if (is_hashed_ && context.source.image.is_restricted()) {
      std::erase_if(hashed_, [this](auto row) { return !table_.shared_rows()->is_live(row); });
      // Hidden rows decide whether there is a view, and must not decide the order of the matches.
      is_hashed_ = hashed_.size() <= 1;
    }
    if (is_hashed_) return start_hashed(probe);
  }
  std::optional<index::Lookup> request = to_lookup(lookup_, probe);
  if (!request) return Unit{};
  if (table_.type().is_schemaless && probe.equal.size() > 1) {
    BRAID_ASSIGN(request, most_selective(*request));
  }
  ++context.counters.keys_looked_up;
  BRAID_ASSIGN(cursor_, index::open(context.source.image, *request, context.source.indexes));
  if (context.reads) BRAID_TRY(add_changed(probe));
  // A scan must not widen the read set.
  if (!may_scan || lookup_.is_ordered || (context.reads && !labels().is_covered())) return Unit{};
  return scan_if_cheaper(*request);
}

Status RowFinder::add_changed(const Probe& probe) {
  ReadContext& context = graph_.context();
  const std::size_t count = std::min(lookup_.properties.size(), probe.equal.size());
  if (fixed_.size() != count) {
    fixed_ = lookup_.properties;
    fixed_.resize(count);
  }
  const bool is_by_label = lookup_.by == By::label && probe.equal[0].is(Type::string);
  context.reads->add_search(table_.type(),
                            is_by_label ? probe.equal[0].text() : std::string_view(lookup_.label),
                            fixed_, probe.equal);
  BRAID_TRY(find_changed(graph_, table_position(table_.first()), fixed_,
                         std::span(probe.equal).first(count), waiting_));
  std::ranges::reverse(waiting_);
  return Unit{};
}

Result<std::optional<index::Match>> RowFinder::next_match() {
  if (ahead_.empty()) return cursor_->next();
  std::optional match(std::move(ahead_.back()));
  ahead_.pop_back();
  return match;
}

Result<Element> RowFinder::next() {
  while (cursor_ != nullptr || !ahead_.empty()) {
    BRAID_ASSIGN(const auto match, next_match());
    if (!match) break;
    ++rows_read_;
    BRAID_TRY(graph_.context().budget.step(8));
    BRAID_ASSIGN(const Element row, table_.adopt(match->id, &match->pointer));
    if (graph_.context().reads && !lookup_.label.empty()) {
      // The recorded search conflicts with a commit that gives this row the label.
      BRAID_ASSIGN(const auto labels, table_.unrecorded_labels(row));
      if (std::ranges::count(labels, lookup_.label) == 0) continue;
    }
    if (lookup_.by != By::label) table_.note_read(row);
    if (graph_.changes().find(row) == nullptr) return row;
  }
  cursor_.reset();
  if (waiting_.empty()) return kNoElement;
  const Element row = waiting_.back();
  waiting_.pop_back();
  return row;
}

void RowFinder::stop() {
  cursor_.reset();
  ahead_.clear();
  waiting_.clear();
  scanned_ = nullptr;
}

}  // namespace braid::runtime
