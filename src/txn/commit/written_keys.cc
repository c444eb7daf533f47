// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/written_keys.h"

#include "base/env/cap.h"
#include "storage/state/keys.h"

namespace braid::commit {
namespace {

// More versions of a node's edges are not looked at: it counts as touched.
constexpr env::Cap kVersionsMax{1'024, 2, env::Beyond::kConflicts};

Result<bool> has_edges_after(const state::StateView& view, std::string_view node, Position since) {
  std::size_t seen = 0;
  bool found = false;
  BRAID_TRY(view.scan(node, node, [&](std::string_view key, std::string_view) {
    found = ++seen > kVersionsMax() ||
            state::position_of_suffix(key.substr(key.size() - state::kVersionSuffixBytes)) > since;
    return !found;
  }));
  return found;
}

}  // namespace

Result<bool> was_written(const state::StateView& view, std::string_view key, Position since,
                         Position up_to) {
  if (state::endpoint_prefix_of(key) == key) return has_edges_after(view, key, since);
  if (!state::is_version_prefix(key)) return true;
  BRAID_ASSIGN(const auto newest, state::newest_at(view, key, up_to));
  return newest && newest->position > since;
}

}  // namespace braid::commit
