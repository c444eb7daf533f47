// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/domain.h"

#include <algorithm>
#include <string>

#include "base/util/utf8.h"
#include "base/value/fields.h"
#include "storage/state/keys.h"

namespace braid::commit {

const DomainHandler* DomainSet::find(std::string_view name) const {
  for (const DomainHandler* const handler : handlers_) {
    if (handler->name() == name) return handler;
  }
  return nullptr;
}

Result<const DomainHandler*> DomainSet::requested(std::string_view name) const {
  if (const DomainHandler* const handler = find(name)) return handler;
  std::string known;
  for (const DomainHandler* const handler : handlers_) {
    known.append(known.empty() ? "" : ", ").append(handler->name());
  }
  return Error(ErrorCode::unsupported, "this version has no domain with this name")
      .with("domain", std::string(name))
      .with("expected", known);
}

Result<const DomainHandler*> DomainSet::stored(std::string_view name) const {
  if (const DomainHandler* const handler = find(name)) return handler;
  return Error(ErrorCode::format_mismatch,  // C23
               "the graph holds data of a domain that this version does not know")
      .with("domain", std::string(name))
      .with("remedy", "open the graph with the newer version of Braid that wrote it");
}

Status DomainSet::check_state(const state::StateView& view) const {
  Status status = Unit{};
  const std::string prefix = state::domain_head_prefix();
  BRAID_TRY(view.scan(prefix, prefix, [&](std::string_view key, std::string_view) {
    const Result<std::string> name = state::decode_domain_head_key(key);
    const Result<const DomainHandler*> handler = name ? stored(*name) : name.error();
    if (!handler) status = handler.error();
    return status.ok();
  }));
  return status;
}

Status check_request(const DomainRequest& request) {
  const std::string& scope = request.scope;
  if (scope.size() > kScopeBytesMax) {
    return Error(ErrorCode::resource_limit, "the name of the scope (namespace) is too long")
        .with("resource", "scope_bytes")
        .with("limit", kScopeBytesMax)
        .with("actual", scope.size());
  }
  const bool has_control =
      std::ranges::any_of(scope, [](unsigned char c) { return c < 0x20 || c == 0x7F; });
  if (scope.empty() || has_control || base::utf8_end(scope) != scope.size()) {
    return Error(
               ErrorCode::bad_request,
               "the name of a scope (namespace) must be non-empty UTF-8 without control characters")
        .with("field", "scope");
  }
  return columnar::check_fields(request.arguments);
}

}  // namespace braid::commit
