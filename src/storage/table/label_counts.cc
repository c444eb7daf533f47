// SPDX-License-Identifier: Apache-2.0
#include "storage/table/label_counts.h"

#include "base/columns/packed/coded_lists.h"
#include "base/env/cap.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "storage/table/fragment.h"

namespace braid::table {
namespace {

// Opening a fragment decodes them all.
constexpr env::Cap kCountedLabelsMax{128, 2, env::Beyond::kSpills};
constexpr std::size_t kCountedLabelBytesMax = 4096;

/// Two of the bits 1 to 63, and bit 0. They are stored (docs/formats/records.md).
std::uint64_t bits_of_label(std::string_view label) {
  const base::Hash128 hash = base::xxh3_128(label);
  return 1U | (std::uint64_t{2} << (hash.low % 63)) | (std::uint64_t{2} << (hash.high % 63));
}

}  // namespace

std::optional<LabelCounts> LabelCounts::decode(std::string_view bytes, std::uint64_t rows) {
  LabelCounts out;
  base::ByteReader in(bytes);
  while (in.remaining() > 0) {
    const std::string_view label = in.bytes();
    const LabelCount count{in.varint(), in.varint(), in.varint()};
    if (count.first >= count.end || count.end > rows || count.rows > count.end - count.first)
      in.fail();
    out.counts_.emplace(label, count);
  }
  return in.failed() ? std::nullopt : std::optional(std::move(out));
}

std::optional<std::string> LabelCounts::encode() const {
  if (counts_.size() > kCountedLabelsMax() || name_bytes_ > kCountedLabelBytesMax)
    return std::nullopt;
  base::ByteWriter out;
  for (const auto& [label, count] : counts_) {
    out.bytes(label);
    for (const std::uint64_t number : {count.rows, count.first, count.end}) out.varint(number);
  }
  return std::move(out).take();
}

void LabelCounts::add(const columnar::arrow::Array& column) {
  const bool is_list = column.type().id() == columnar::arrow::TypeId::list;
  const auto is_same = [&](std::size_t left, std::size_t right) {
    if (column.is_null(left) || column.is_null(right)) return false;
    return is_list ? columnar::packed::is_same_list(column, left, right)
                   : column.bytes(left) == column.bytes(right);
  };
  for (std::size_t first = 0, end = 0; first < column.length(); first = end) {
    for (++end; end < column.length() && is_same(first, end);) ++end;
    if (column.is_null(first)) continue;
    const auto range = is_list ? column.list(first) : columnar::arrow::ListRange{first, 1};
    for (std::size_t i = range.begin; i < range.begin + range.size; ++i)
      add_run((is_list ? column.child() : column).bytes(i), rows_ + first, rows_ + end);
  }
  rows_ += column.length();
}

void LabelCounts::add_run(std::string_view label, std::uint64_t first, std::uint64_t end) {
  auto found = counts_.find(label);
  if (found == counts_.end()) {
    if (counts_.size() > kCountedLabelsMax() || name_bytes_ > kCountedLabelBytesMax) return;
    name_bytes_ += label.size();
    found = counts_.emplace(label, LabelCount{0, first}).first;
  }
  found->second.rows += end - first;
  found->second.end = end;
}

LabelCount LabelCounts::of(std::string_view label) const {
  const auto found = counts_.find(label);
  return found == counts_.end() ? LabelCount{} : found->second;
}

std::uint64_t LabelCounts::bits() const {
  std::uint64_t all = 1;
  for (const auto& entry : counts_) all |= bits_of_label(entry.first);
  return all;
}

bool FragmentSummary::may_have_label(std::string_view label) const {
  return label_bits == 0 || (bits_of_label(label) & ~label_bits) == 0;
}

}  // namespace braid::table
