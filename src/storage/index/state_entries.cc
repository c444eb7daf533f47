// SPDX-License-Identifier: Apache-2.0
#include "storage/index/state_entries.h"

#include <algorithm>
#include <utility>

#include "storage/state/keys.h"
#include "storage/state/range.h"

namespace braid::index {
namespace {

constexpr std::size_t kChunkKeysMax = 256;
// Beyond this many versions of one entry, a new seek is faster than stepping over them.
constexpr std::size_t kSkippedVersionsMax = 16;

std::string_view without_position(std::string_view key) {
  return key.substr(0, key.size() - state::kVersionSuffixBytes);
}

}  // namespace

StateEntries::StateEntries(state::StateView view, std::string prefix, const LogWindow& window,
                           const KeyRange& range, bool descending)
    : view_(std::move(view)),
      prefix_(std::move(prefix)),
      window_(window),
      rest_{state::with_id(prefix_, range.begin), state::with_id(prefix_, range.end)},
      descending_(descending) {}

Result<const StateEntries::Entry*> StateEntries::next() {
  if (returned_ == buffered_.size()) {
    buffered_.clear();
    returned_ = 0;
    if (rest_.begin < rest_.end) BRAID_TRY(descending_ ? read_backward() : read_forward());
  }
  const Entry* const entry = buffered_.empty() ? nullptr : &buffered_[returned_++];
  return entry;
}

void StateEntries::skip(const KeyRange& keys) {
  while (returned_ < buffered_.size() && keys.contains(buffered_[returned_].versions)) ++returned_;
  if (descending_) {
    rest_.end = std::min(rest_.end, keys.begin);
  } else if (rest_.begin < keys.end) {
    rest_.begin = keys.end;
    chunk_keys_ = kFirstChunkKeys;
  }
}

Status StateEntries::read_forward() {
  std::vector<std::string> keys;
  std::size_t skipped = 0;
  bool has_more = false;
  BRAID_TRY(view_.scan(rest_.begin, prefix_, [&](std::string_view key, std::string_view) {
    if (key >= rest_.end) return false;
    if (keys.empty() || without_position(key) != without_position(keys.back())) {
      keys.emplace_back(key);
      skipped = 0;
    }
    has_more = keys.size() == chunk_keys_ || ++skipped > kSkippedVersionsMax;
    return !has_more;
  }));
  rest_.begin = has_more ? *state::range_end(without_position(keys.back())) : rest_.end;
  for (std::string& key : keys) BRAID_TRY(buffer(std::move(key), true));
  chunk_keys_ = std::min(4 * chunk_keys_, kChunkKeysMax);
  return Unit{};
}

Status StateEntries::read_backward() {
  BRAID_ASSIGN(const auto key, view_.key_before(rest_.end, prefix_));
  if (!key || *key < rest_.begin) return Unit{};
  rest_.end = without_position(*key);
  return buffer(*key, false);
}

Status StateEntries::buffer(std::string key, bool is_newest) {
  Entry entry;
  if (state::table_of_row_key(key)) {
    BRAID_ASSIGN(const state::RowKey row, state::decode_row_key(key));
    entry = {row.id, row.id, row.position};
  } else {
    BRAID_ASSIGN(state::IndexKey indexed, state::decode_index_key(key));
    entry = {std::move(indexed.values), std::move(indexed.id), indexed.position};
  }
  if (!is_newest || entry.position > window_.up_to) {
    BRAID_ASSIGN(const auto version, state::newest_at(view_, without_position(key), window_.up_to));
    entry.position = version ? version->position : Position{};
  }
  if (entry.position <= window_.after) entry.position = {};
  key.resize(without_position(key).size());
  entry.versions = std::move(key);
  buffered_.push_back(std::move(entry));
  return Unit{};
}

}  // namespace braid::index
