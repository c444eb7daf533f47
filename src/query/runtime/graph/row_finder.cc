// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/row_finder.h"

#include <algorithm>
#include <cmath>

#include "base/value/number.h"
#include "base/value/value_text.h"
#include "query/runtime/graph/changed_rows.h"
#include "query/runtime/planning.h"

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
    return index::Lookup{all.table, false, {all.properties[member]}, {all.equal[member]}};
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
  const double stored = estimated_rows(source, lookup_.table);
  // So many rows are scanned and filtered in the time that the index takes for one.
  const double speedup = table_.type().is_schemaless ? 10 : 200;
  if (std::min(found, stored) < kFoundRowsMin || found * speedup < stored) return Unit{};
  stop();
  BRAID_ASSIGN(scanned_, table_.numbered());
  next_row_ = 0;
  member_.reset();
  return Unit{};
}

std::size_t RowFinder::scan(std::size_t room, std::vector<Element>& out) {
  std::size_t made = 0;
  for (; made < room && next_row_ < scanned_->end(); ++next_row_) {
    if (!scanned_->is_live(next_row_)) continue;
    out.push_back(table_.element_of(next_row_));
    ++made;
  }
  graph_.context().counters.rows_scanned += made;
  return made;
}

Status RowFinder::start(const Probe& probe) {
  stop();
  ReadContext& context = graph_.context();
  BRAID_TRY(context.budget.step(16));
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
  std::optional<index::Lookup> request = to_lookup(lookup_, probe);
  if (!request) return Unit{};
  if (table_.type().is_schemaless && probe.equal.size() > 1) {
    BRAID_ASSIGN(request, most_selective(*request));
  }
  ++context.counters.keys_looked_up;
  BRAID_ASSIGN(cursor_, index::open(context.source.image, *request, context.source.indexes));
  if (!context.reads) return lookup_.is_ordered ? Unit{} : scan_if_cheaper(*request);
  std::vector<std::string> fixed = lookup_.properties;
  fixed.resize(std::min(fixed.size(), probe.equal.size()));
  if (probe.equal.empty()) {
    context.reads->add_table(lookup_.table);
  } else {
    context.reads->add_search(lookup_.table, fixed, probe.equal);
  }
  BRAID_TRY(find_changed(graph_, table_position(table_.first()), fixed,
                         std::span(probe.equal).first(fixed.size()), waiting_));
  std::ranges::reverse(waiting_);
  return Unit{};
}

Result<Element> RowFinder::next() {
  if (!ahead_.empty()) {
    const index::Match match = std::move(ahead_.back());
    ahead_.pop_back();
    ++rows_read_;
    return table_.adopt(match.id, &match.pointer);
  }
  while (cursor_ != nullptr) {
    BRAID_ASSIGN(const auto match, cursor_->next());
    if (!match) break;
    ++rows_read_;
    BRAID_TRY(graph_.context().budget.step(8));
    if (auto& reads = graph_.context().reads) reads->add_row(lookup_.table, match->id);
    BRAID_ASSIGN(const Element row, table_.adopt(match->id, &match->pointer));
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
