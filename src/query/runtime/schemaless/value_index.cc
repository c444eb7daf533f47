// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/schemaless/value_index.h"

#include <algorithm>
#include <numeric>

#include "base/value/document.h"
#include "base/value/large_value.h"
#include "query/datum/compare.h"
#include "query/runtime/graph/stored_row.h"
#include "query/runtime/schemaless/member_block.h"
#include "storage/table/schemaless_row.h"

namespace braid::exec {
namespace {

/// 0 for a value that the index leaves out.
std::uint32_t indexed_hash(const datum::Datum& value) {
  if (!ValueIndex::can_find(value)) return 0;
  const std::uint64_t hash = datum::hash_of(value);
  return std::max(static_cast<std::uint32_t>(((hash ^ (hash >> 32U)) * 0x9E3779B97F4A7C15U) >> 32U),
                  1U);
}

/// `arrays` is null if the rows are read singly.
Result<std::uint32_t> indexed_hash(const table::RowBlock& block, const runtime::MemberBlock* arrays,
                                   table::RowNumber row, std::string_view property) {
  if (arrays != nullptr) {
    const runtime::MemberBlock::Found found = arrays->find(row);
    if (found.part == nullptr) return 0U;
    if (found.part->type != runtime::MemberBlock::kUnread) return indexed_hash(found.value());
  }
  BRAID_ASSIGN(const columnar::DocumentView member,
               block.source->member({block.batch, row - block.first}, property));
  using Holds = columnar::DocumentView::Kind;
  if (member.kind == Holds::kList || member.kind == Holds::kObject) return 0U;
  BRAID_ASSIGN(const datum::Datum value, runtime::view_of_document(member, nullptr));
  return indexed_hash(value);
}

Result<std::uint32_t> indexed_hash(const table::RowImage& row, std::string_view property) {
  const Value* const member = columnar::find_member(table::schemaless_properties(row), property);
  if (member == nullptr || member->is<Value::List>() || member->is<Value::Object>()) return 0U;
  if (columnar::is_reference(*member)) {
    const auto kind = columnar::reference_in(*member).kind();
    if (kind == columnar::DocumentView::Kind::kList ||
        kind == columnar::DocumentView::Kind::kObject)
      return 0U;
  }
  BRAID_ASSIGN(const datum::Datum value, runtime::view_of(*member, datum::F32As::exact));
  return indexed_hash(value);
}

}  // namespace

Result<ValueIndex::Pointer> ValueIndex::of_fragments(const index::LabelledRows& rows,
                                                     std::string_view property,
                                                     const table::MayGoOn& may_go_on) {
  auto out = std::make_shared<ValueIndex>();
  out->rows_ = std::make_shared<const index::LabelledRows>(rows.stored(), rows.all().base());
  env::LargeVector<Entry> entries;
  entries.reserve(out->rows_->count());
  std::size_t read = 0;
  for (const table::RowBlock& block : rows.all().base()->blocks()) {
    const table::RowNumber end = block.first + block.rows;
    const table::RowNumber first = out->rows_->next(block.first, end);
    std::optional<runtime::MemberBlock> arrays;
    if (first < end && block.source->is_shredded()) {
      BRAID_ASSIGN(arrays, runtime::MemberBlock::if_due(block, property, block.rows));
    }
    for (auto row = first; row < end; row = out->rows_->next(row + 1, end)) {
      if (++read % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
      BRAID_ASSIGN(const std::uint32_t hash,
                   indexed_hash(block, arrays ? &*arrays : nullptr, row, property));
      if (hash != 0) entries.push_back({hash, row});
    }
  }
  Stored sorted{std::string(property), env::LargeVector<std::uint32_t>(entries.size() + 2),
                env::LargeVector<Entry>(entries.size())};
  for (const Entry& entry : entries) ++sorted.offsets[sorted.bucket_of(entry.hash)];
  std::partial_sum(sorted.offsets.begin(), sorted.offsets.end(), sorted.offsets.begin());
  for (auto entry = entries.rbegin(); entry != entries.rend(); ++entry)
    sorted.entries[--sorted.offsets[sorted.bucket_of(entry->hash)]] = *entry;
  out->stored_ = std::make_shared<const Stored>(std::move(sorted));
  return Pointer(std::move(out));
}

Result<ValueIndex::Pointer> ValueIndex::after(const Pointer& earlier,
                                              index::LabelledRows::Pointer rows,
                                              const table::MayGoOn& may_go_on) {
  if (rows == earlier->rows_) return earlier;
  auto out = std::make_shared<ValueIndex>(*earlier);
  std::size_t read = 0;
  for (const table::RowNumber row : rows->all().changed_since(earlier->rows_->all())) {
    if (++read % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    std::uint32_t hash = 0;
    if (const table::RowImage* const delta =
            rows->contains(row) ? rows->all().delta(row) : nullptr) {
      BRAID_ASSIGN(hash, indexed_hash(*delta, out->stored_->property));
    }
    out->relink(row, hash);
  }
  out->rows_ = std::move(rows);
  return Pointer(std::move(out));
}

void ValueIndex::relink(table::RowNumber row, std::uint32_t hash) {
  const Link old = links_[row];
  if (old.hash == hash) return;
  const auto point = [this](std::uint32_t from, std::uint32_t Link::* member, std::uint32_t to) {
    if (from == 0) return;
    Link link = links_[from - 1];
    link.*member = to;
    links_.set(from - 1, link);
  };
  point(old.previous, &Link::next, old.next);
  point(old.next, &Link::previous, old.previous);
  if (old.hash != 0 && old.previous == 0) heads_.set(old.hash % kUnflushedBuckets, old.next);
  if (old.hash == 0) ++linked_;
  if (hash == 0) return links_.set(row, {});
  const std::uint32_t head = heads_[hash % kUnflushedBuckets];
  links_.set(row, {hash, 0, head});
  point(head, &Link::previous, row + 1);
  heads_.set(hash % kUnflushedBuckets, row + 1);
}

bool ValueIndex::find(const datum::Datum& value, std::size_t rows_max,
                      std::vector<table::RowNumber>& out) const {
  out.clear();
  const std::uint32_t hash = indexed_hash(value);
  const std::size_t bucket = stored_->bucket_of(hash);
  std::size_t seen = stored_->offsets[bucket + 1] - stored_->offsets[bucket];
  if (seen > rows_max) return false;
  for (const Entry& entry : std::span(stored_->entries).subspan(stored_->offsets[bucket], seen)) {
    if (entry.hash == hash && rows_->contains(entry.row) &&
        rows_->all().delta(entry.row) == nullptr)
      out.push_back(entry.row);
  }
  const std::size_t flushed = out.size();
  for (std::uint32_t at = heads_[hash % kUnflushedBuckets]; at != 0;) {
    if (++seen > rows_max) return false;
    const Link& link = links_[at - 1];
    if (link.hash == hash) out.push_back(at - 1);
    at = link.next;
  }
  if (out.size() > flushed) std::ranges::sort(out);
  return true;
}

}  // namespace braid::exec
