// SPDX-License-Identifier: Apache-2.0
// Decodes a state key of any family.
// Threads: pure; any thread.
#pragma once

#include <optional>
#include <string_view>

#include "base/util/coding.h"
#include "storage/state/key_reader.h"
#include "storage/state/keys.h"

namespace braid::state {

template <class T>
Status status_of(const Result<T>& result) {
  if (!result) return result.error();
  return Unit{};
}

inline Status check_scope_head_key(std::string_view key) {
  KeyReader reader(key);
  reader.family(KeyFamily::scope_head);
  reader.skip_id();
  reader.skip_id();
  return reader.finish("a scope head key");
}

/// Unit if the key is exactly what the encoder of its family makes; `corrupt` otherwise (S5).
inline Status check_key(std::string_view key) {
  const auto family = key.empty() ? std::nullopt : key_family_of(key.front());
  if (!family) {
    return Error(ErrorCode::corrupt, "a state key of no known family")
        .with("key", base::hex(key.substr(0, 64)));
  }
  switch (*family) {
    case KeyFamily::branch: return status_of(decode_branch_key(key));
    case KeyFamily::commit: return status_of(decode_commit_key(key));
    case KeyFamily::idempotency: return status_of(decode_idempotency_key(key));
    case KeyFamily::meta:
      if (key == kStampKey || key == kAppliedKey || key == kCoveredKey) return Unit{};
      if (key == kBulkCountKey || key == kBulkSumKey) return Unit{};
      break;
    case KeyFamily::erasure:
      if (key.size() == 1) return Unit{};
      return Error(ErrorCode::corrupt, "the erasure key of the state has extra bytes");
    case KeyFamily::catalog: return status_of(decode_catalog_key(key));
    case KeyFamily::domain_entry: return status_of(decode_domain_entry_key(key));
    case KeyFamily::domain_head: return status_of(decode_domain_head_key(key));
    case KeyFamily::scope_head: return check_scope_head_key(key);
    case KeyFamily::event: return status_of(decode_event_key(key));
    case KeyFamily::fold: return status_of(decode_fold_key(key));
    case KeyFamily::intent: return status_of(decode_intent_key(key));
    case KeyFamily::pin: return status_of(decode_pin_key(key));
    case KeyFamily::recovery: return status_of(decode_recovery_key(key));
    case KeyFamily::row: return status_of(decode_row_key(key));
    case KeyFamily::mark: return status_of(decode_mark_key(key));
    case KeyFamily::index: return status_of(decode_index_key(key));
    case KeyFamily::unique: return status_of(decode_unique_key(key));
    case KeyFamily::in_adjacency:
    case KeyFamily::out_adjacency: return status_of(decode_adjacency_key(key));
  }
  return Error(ErrorCode::corrupt, "an unknown meta key").with("key", base::hex(key.substr(0, 64)));
}

}  // namespace braid::state
