// SPDX-License-Identifier: Apache-2.0
#include "txn/history/visible_domains.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "braid/caller.h"
#include "txn/history/branches.h"
#include "txn/history/series_owner.h"

namespace braid::history {
namespace {

// All branches share a series, so `main` decides. On a branch of its own, a caller could create a
// node with the key of a hidden one.
Result<bool> is_series_visible(const Store& store, const Caller* caller, const std::string* node) {
  if (node == nullptr || node->empty()) return true;
  const auto root = store.roots.get();
  BRAID_ASSIGN(const auto* const branch, find_branch(*root, manifest::kMainBranch));
  const table::Image image = image_seen_by(store, caller, root, *branch);
  BRAID_ASSIGN(const auto owner, series_owner(image, *node));
  if (!owner) return false;
  BRAID_ASSIGN(const auto found, image.find(owner->table, owner->id));
  return found.has_value() || !image.may_hide(owner->table);
}

const std::string* series_node_of(const DomainRequest& request) {
  return columnar::find_field_as<std::string>(request.arguments, "node");
}

}  // namespace

Status require_all_rows(const Caller* caller, std::string_view what) {
  if (caller == nullptr || caller->rows == nullptr) return Unit{};
  return Error(ErrorCode::denied, fmt::format("an actor with row rules cannot {}", what))
      .with("reason", "row_rules")
      .with("remedy", "use an actor that may see all rows");
}

bool is_independent_of_rows(std::string_view domain) {
  return domain == "kv" || domain == "blob" || domain == "broker" || domain == "work" ||
         domain == "sql";
}

Status check_domain_change(const Store& store, const Caller* caller, const DomainRequest& request) {
  if (caller == nullptr || caller->rows == nullptr || is_independent_of_rows(request.domain))
    return Unit{};
  if (request.domain == "cross_modal") return Unit{};  // the manifest of its own transaction
  if (request.domain != "series")
    return require_all_rows(caller, "change the domain " + request.domain);
  BRAID_ASSIGN(const bool is_visible, is_series_visible(store, caller, series_node_of(request)));
  if (is_visible) return Unit{};
  return require_all_rows(caller, "change a series unless it sees the node on the branch main");
}

Result<QueryResult> filter_domain_read(const Store& store, const Caller* caller,
                                       const DomainRequest& request, Result<QueryResult> result) {
  if (caller == nullptr || caller->rows == nullptr || is_independent_of_rows(request.domain))
    return result;
  if (request.domain != "series")
    return require_all_rows(caller, "read the domain " + request.domain).error();
  if (!result) return result;
  if (request.operation != "list") {
    BRAID_ASSIGN(const bool is_visible, is_series_visible(store, caller, series_node_of(request)));
    if (!is_visible) result->rows.clear();
    return result;
  }
  for (std::vector<Value>& row : std::exchange(result->rows, {})) {
    BRAID_ASSIGN(const bool is_visible, is_series_visible(store, caller, row[1].as<std::string>()));
    if (is_visible) result->rows.push_back(std::move(row));
  }
  return result;
}

}  // namespace braid::history
