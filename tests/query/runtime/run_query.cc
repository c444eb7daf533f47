// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/run_query.h"

#include <memory>
#include <utility>

#include "query/lang/gq/lower.h"
#include "query/runtime/planning.h"
#include "storage/index/index_store.h"

namespace braid::query_test {

Result<Answer> run_query(const ir::ReadQuery& query, const std::vector<Value>& parameters,
                         runtime::Request request, const table::Image& image, exec::Views& views) {
  const auto image_views = views.of_image({});
  index::IndexStore indexes;
  const runtime::Source source{image, *image_views, indexes, std::make_shared<int>(0)};
  BRAID_ASSIGN(const algebra::Statement plan,
               runtime::make_plan(gq::lower(query, image.schema()), source, request.options,
                                  datum::Budget(request.clock, request.limits)));
  BRAID_ASSIGN(request.parameters, gq::parameter_datums(parameters));
  runtime::Execution execution(plan, source, request);
  Answer out;
  BRAID_ASSIGN(out.rows, execution.collect());
  if (!request.wants_profile) return out;
  for (const std::string& line : algebra::print(execution.profile())) out.profile += line + "\n";
  return out;
}

}  // namespace braid::query_test
