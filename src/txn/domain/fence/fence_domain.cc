// SPDX-License-Identifier: Apache-2.0
// The domain `fence`: the log of cleared fences. The sequencer works out what a clear removes, and
// passes that to the handler in place of the arguments (txn/commit/fences.h).
#include <string>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "txn/commit/fences.h"
#include "txn/domain/arguments.h"
#include "txn/domain/registry.h"

namespace braid::domain {
namespace {

class FenceHandler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return commit::kFenceDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::control_plane; }

  Status validate(const DomainRequest& request) const override {
    if (request.operation != "clear") return unknown_operation(request);
    constexpr auto kTarget = Parameter::Type::kText;
    return check_arguments(request, {{"branch", kTarget, commit::kBatchTextBytesMax},
                                     {"domain", kTarget, kScopeBytesMax},
                                     {"scope", kTarget, kScopeBytesMax}});
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& /*context*/) const override {
    if (!commit::decode_fence_clear(request.arguments))
      return Error(ErrorCode::denied, "a transaction cannot clear a fence; use \"fence clear\"");
    return commit::Decision{request.arguments, request.arguments};
  }

  Status apply(std::string_view /*scope*/, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    BRAID_ASSIGN(const commit::FenceClear clear, commit::decode_fence_clear(effect));
    std::string key;
    base::put_big_endian(key, ~clear.position.value);
    base::ByteWriter value;
    columnar::put_fields(value, effect);
    writes.put(commit::kFenceLogScope, key, value.view());
    if (!clear.branch.empty())
      writes.put(commit::kClearedBranchesScope, std::to_string(clear.incarnation.value), "");
    return Unit{};
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& /*view*/) const override {
    return unknown_operation(request).with("remedy", "use cleared_fences()");
  }
};

}  // namespace

const commit::DomainHandler* fence_handler() {
  static const FenceHandler handler;
  return &handler;
}

}  // namespace braid::domain
