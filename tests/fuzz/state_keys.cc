// SPDX-License-Identifier: Apache-2.0
// Any bytes as a state key or value: refused, or decoded and encoded again to the same bytes (S5).
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "storage/state/keys.h"
#include "support/state_key_check.h"

namespace braid::state {
namespace {

void require(bool condition) {
  if (!condition) std::abort();
}

void check_versioned(std::string_view key, std::string_view prefix, Position position) {
  require(key.starts_with(prefix));
  require(is_version_prefix(prefix));
  require(version_prefix_of(key) == prefix);
  require(key.substr(prefix.size()) == version_suffix(position));
}

template <class T, class Encode>
bool encodes_again(std::string_view key, const Result<T>& decoded, const Encode& encode) {
  if (!decoded) return false;
  require(encode(*decoded) == key);
  return true;
}

bool is_mark_key(std::string_view key) {
  const auto mark = decode_mark_key(key);
  if (!mark) return false;
  require(key.starts_with(mark_prefix(mark->table, mark->branch)));
  check_versioned(key, key.substr(0, key.size() - sizeof(Position)), mark->position);
  return true;
}

bool is_row_key(std::string_view key) {
  const auto row = decode_row_key(key);
  if (!row) return false;
  require(row_key(row->table, row->branch, row->id, row->position) == key);
  check_versioned(key, row_version_prefix(row->table, row->branch, row->id), row->position);
  return true;
}

bool is_unique_key(std::string_view key) {
  const auto unique = decode_unique_key(key);
  if (!unique) return false;
  const auto& [table, branch, constraint, tuple, position] = *unique;
  require(unique_key(table, branch, constraint, tuple, position) == key);
  check_versioned(key, unique_version_prefix(table, branch, constraint, tuple), position);
  return true;
}

bool is_adjacency_key(std::string_view key, Direction direction) {
  const auto edge = decode_adjacency_key(key);
  if (!edge || edge->direction != direction) return false;
  const EdgeEndsView ends{.endpoint = edge->endpoint, .edge = edge->edge};
  require(adjacency_key(direction, edge->edge_table, edge->branch, ends, edge->position) == key);
  check_versioned(key, adjacency_version_prefix(direction, edge->edge_table, edge->branch, ends),
                  edge->position);
  return true;
}

bool is_domain_entry_key(std::string_view key) {
  const auto entry = decode_domain_entry_key(key);
  if (!entry) return false;
  check_versioned(key, domain_version_prefix(entry->domain, entry->scope, entry->key),
                  entry->position);
  return true;
}

/// Whether the family's decoder takes the key; then its encoder made it. A family without a case
/// does not compile.
bool is_key_of(KeyFamily family, std::string_view key) {
  switch (family) {
    case KeyFamily::meta:
      return key == kStampKey || key == kAppliedKey || key == kCoveredKey || key == kBulkCountKey ||
             key == kBulkSumKey;
    case KeyFamily::branch: return encodes_again(key, decode_branch_key(key), branch_key);
    case KeyFamily::commit: return encodes_again(key, decode_commit_key(key), commit_key);
    case KeyFamily::idempotency:
      return encodes_again(key, decode_idempotency_key(key), idempotency_key);
    case KeyFamily::pin: return encodes_again(key, decode_pin_key(key), pin_key);
    case KeyFamily::fold: return encodes_again(key, decode_fold_key(key), fold_key);
    case KeyFamily::intent: return encodes_again(key, decode_intent_key(key), intent_key);
    case KeyFamily::recovery: return encodes_again(key, decode_recovery_key(key), recovery_key);
    case KeyFamily::index: return encodes_again(key, decode_index_key(key), index_key);
    case KeyFamily::row: return is_row_key(key);
    case KeyFamily::mark: return is_mark_key(key);
    case KeyFamily::unique: return is_unique_key(key);
    case KeyFamily::out_adjacency: return is_adjacency_key(key, Direction::kOut);
    case KeyFamily::in_adjacency: return is_adjacency_key(key, Direction::kIn);
    case KeyFamily::erasure: return key.size() == 1 && key_family_of(key.front()) == family;
    case KeyFamily::catalog: return encodes_again(key, decode_catalog_key(key), catalog_key);
    case KeyFamily::domain_entry: return is_domain_entry_key(key);
    case KeyFamily::domain_head:
      return encodes_again(key, decode_domain_head_key(key), domain_head_key);
    case KeyFamily::event: return decode_event_key(key).ok();
    case KeyFamily::scope_head:  // has no decoder: these keys are only looked up
      return !key.empty() && key_family_of(key.front()) == family && check_key(key).ok();
  }
  std::abort();
}

void check_keys(std::string_view key) {
  std::size_t families = 0;  // that take the key: its own, or none
  for (int first = 0; first < 256; ++first) {
    const auto family = key_family_of(static_cast<char>(first));
    if (family && is_key_of(*family, key)) ++families;
  }
  require(families == (check_key(key).ok() ? 1 : 0));
}

void check_values(std::string_view value) {
  if (const auto stamp = decode_stamp_value(value)) require(stamp_value(*stamp) == value);
  if (const auto applied = decode_applied_value(value)) require(applied_value(*applied) == value);
  if (const auto position = decode_position_value(value)) {
    require(position_value(*position) == value);
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  check_keys(bytes);
  check_values(bytes);
  return 0;
}

}  // namespace braid::state
