// SPDX-License-Identifier: Apache-2.0
#include "txn/write/restricted_write.h"

#include <string>
#include <utility>

#include "braid/caller.h"
#include "storage/table/row_filter.h"
#include "txn/history/visible_domains.h"

namespace braid::write {

Status check_restricted_write(const history::Store& store, const Caller* caller, Method method,
                              std::span<const DomainRequest> operations) {
  if (caller == nullptr || caller->rows == nullptr || method == Method::review) return Unit{};
  for (const DomainRequest& request : operations)
    BRAID_TRY(history::check_domain_change(store, caller, request));
  const bool is_filtered = method == Method::load || method == Method::mutate ||
                           method == Method::apply || method == Method::commit;
  if (is_filtered || traits_of(method).writes == Writes::branches) return Unit{};
  return history::require_all_rows(caller, "run `" + std::string(traits_of(method).surface) + "`");
}

commit::BuildFunction restricted_build(commit::BuildFunction build,
                                       std::shared_ptr<const table::RowFilter> filter) {
  return [inner = std::move(build), rules = std::move(filter)](const table::Image& image) {
    const auto reads = std::make_shared<table::VisibilityReads>();
    Result<table::BuiltChanges> built = inner(image.restricted(rules, reads));
    if (built) reads->append_to(built->footprint, image.branch());
    return built;
  };
}

}  // namespace braid::write
