// SPDX-License-Identifier: Apache-2.0
#include "storage/index/index_entries.h"

#include <algorithm>

namespace braid::index {
namespace {

// The first byte of a compact entry. Below kSameKey, it has the number of bytes that the previous
// key loses, and the number that follow. The largest value of each says that a varint has the rest.
constexpr std::uint64_t kDroppedMax = 7;
constexpr std::uint64_t kAddedMax = 15;
// From kSameKey on, it has the number of rows that lie between the two entries.
constexpr std::uint64_t kSameKey = 0x80;
constexpr std::uint64_t kLongGap = 0xFE;
constexpr std::uint64_t kRunOfRows = 0xFF;

}  // namespace

void EntryWriter::end_run(base::ByteWriter& out) {
  if (run_ == 0) return;
  out.u8(run_ == 1 ? kSameKey : kRunOfRows);
  if (run_ > 1) out.varint(run_);
  run_ = 0;
}

void EntryWriter::append(const CodedEntry& entry, base::ByteWriter& out) {
  if (form_ == IndexForm::kPlain) {
    out.varint(entry.shared);
    out.bytes(entry.rest);
    out.varint(entry.ordinal);
    return;
  }
  const std::uint64_t dropped = key_size_ - entry.shared;
  const bool is_same_key = !is_first_ && dropped == 0 && entry.rest.empty();
  if (is_same_key && entry.ordinal == ordinal_ + 1) {
    ++run_;
  } else if (end_run(out); is_same_key && entry.ordinal > ordinal_) {
    const std::uint64_t gap = entry.ordinal - ordinal_ - 1;
    out.u8(static_cast<std::uint8_t>(std::min(kSameKey + gap, kLongGap)));
    if (kSameKey + gap >= kLongGap) out.varint(gap);
  } else {
    const std::uint64_t added = entry.rest.size();
    out.u8(static_cast<std::uint8_t>((std::min(dropped, kDroppedMax) << 4U) |
                                     std::min(added, kAddedMax)));
    if (dropped >= kDroppedMax) out.varint(dropped - kDroppedMax);
    if (added >= kAddedMax) out.varint(added - kAddedMax);
    out.raw(entry.rest);
    out.varint(entry.ordinal >= ordinal_ ? 2 * (entry.ordinal - ordinal_)
                                         : (2 * (ordinal_ - entry.ordinal)) - 1);
  }
  is_first_ = false;
  key_size_ = entry.shared + entry.rest.size();
  ordinal_ = entry.ordinal;
}

void EntryWriter::end_block(base::ByteWriter& out) {
  end_run(out);
  is_first_ = true;
  key_size_ = ordinal_ = 0;
}

void EntryReader::read_compact(std::uint64_t key_size) {
  const std::uint64_t head = run_ > 0 ? kSameKey : in_.u8();
  if (head >= kSameKey) {
    if (head == kRunOfRows) run_ = in_.varint();
    std::uint64_t gap = head == kLongGap ? in_.varint() : head - kSameKey;
    if (head == kRunOfRows) gap = 0;
    run_ -= run_ > 0 ? 1 : 0;
    entry_ = {key_size, {}, entry_.ordinal + 1 + gap};
    return;
  }
  std::uint64_t dropped = head >> 4U;
  std::uint64_t added = head & kAddedMax;
  if (dropped == kDroppedMax) dropped += in_.varint();
  if (added == kAddedMax) added += in_.varint();
  entry_.shared = key_size - dropped;
  entry_.rest = in_.raw(added);
  const std::uint64_t step = in_.varint();
  entry_.ordinal += step % 2 == 0 ? step / 2 : ~(step / 2);
}

const CodedEntry& EntryReader::next() {
  const std::uint64_t key_size = entry_.shared + entry_.rest.size();
  if (form_ == IndexForm::kPlain) {
    entry_ = {in_.varint(), in_.bytes(), in_.varint()};
  } else {
    read_compact(key_size);
  }
  if (entry_.shared > key_size) in_.fail();
  return entry_;
}

}  // namespace braid::index
