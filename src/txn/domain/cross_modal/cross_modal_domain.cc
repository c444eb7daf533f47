// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/cross_modal/cross_modal_domain.h"

#include <string>

#include "base/value/fields.h"
#include "txn/domain/arguments.h"

namespace braid::domain {
namespace {

constexpr const char* kCrossModal = "cross_modal";

class CrossModalHandler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return kCrossModal; }
  commit::Domain durability_domain() const override { return commit::Domain::cross_modal; }

  Status validate(const DomainRequest& request) const override {
    if (request.operation != "commit") return unknown_operation(request);
    constexpr auto kNumber = Parameter::Type::kCount;
    return check_arguments(request, {{"graph_operations", kNumber},
                                     {"statements", kNumber},
                                     {"vectors", kNumber},
                                     {"blob_references", kNumber},
                                     {"measurements", kNumber},
                                     {"other_operations", kNumber},
                                     {"digest", Parameter::Type::kText, 2 * sizeof(base::Digest)}});
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& /*context*/) const override {
    return commit::Decision{request.arguments, request.arguments};
  }

  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& /*writes*/) const override {
    if (validate({kCrossModal, "commit", std::string(scope), effect})) return Unit{};
    return Error(ErrorCode::corrupt, "the manifest of a cross-modal transaction cannot be read");
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& /*view*/) const override {
    return unknown_operation(request);
  }
};

}  // namespace

DomainRequest manifest_request(BranchIncarnation branch, const ModalityCounts& counts,
                               const base::Digest& digest) {
  return {kCrossModal, "commit", std::to_string(branch.value),
          columnar::make_fields({{"graph_operations", counts.graph_operations},
                                 {"statements", counts.statements},
                                 {"vectors", counts.vectors},
                                 {"blob_references", counts.blob_references},
                                 {"measurements", counts.measurements},
                                 {"other_operations", counts.other_operations},
                                 {"digest", base::hex_of(digest)}})};
}

const commit::DomainHandler* cross_modal_handler() {
  static const CrossModalHandler handler;
  return &handler;
}

}  // namespace braid::domain
