// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/inner_run.h"

#include <utility>

#include <fmt/format.h>

#include "query/runtime/pipeline.h"

namespace braid::runtime {
namespace {

/// Each level may use as much of the stack as a statement of its own.
constexpr std::size_t kInnerDepthMax = 4;

/// Sets aside all state of a context that depends on the plan or on its parameters.
class InnerFrame {
 public:
  InnerFrame(Context& context, const algebra::Statement& plan, std::span<const Datum> parameters)
      : context_(context),
        evaluator_(context, parameters),
        has_integer_ids_(plan.has_integer_ids),
        takes_integer_ids_(plan.has_integer_ids || context.takes_integer_ids),
        has_effects_(plan.effect != algebra::Effect::none) {
    ++context_.inner_depth;
    exchange();
  }
  ~InnerFrame() {
    --context_.inner_depth;
    exchange();
  }
  InnerFrame(const InnerFrame&) = delete;
  InnerFrame& operator=(const InnerFrame&) = delete;

 private:
  void exchange() {
    context_.dynamic_plans.swap(dynamic_plans_);
    context_.measured.swap(measured_);
    context_.join_tables.swap(join_tables_);
    context_.evaluator.swap(evaluator_);
    std::swap(context_.has_integer_ids, has_integer_ids_);
    std::swap(context_.takes_integer_ids, takes_integer_ids_);
    std::swap(context_.has_effects, has_effects_);
    // An error at the commit has a position in the outermost statement.
    if (context_.writer) context_.writer->fix_span(context_.inner_depth > 0);
  }

  Context& context_;
  decltype(Context::dynamic_plans) dynamic_plans_;
  decltype(Context::measured) measured_;
  decltype(Context::join_tables) join_tables_;
  Evaluator evaluator_;
  bool has_integer_ids_;
  bool takes_integer_ids_;
  bool has_effects_;
};

}  // namespace

Status run_inner(Context& context, const algebra::Statement& plan,
                 std::span<const Datum> parameters,
                 const std::function<Status(Datum::List)>& take) {
  if (context.inner_depth == kInnerDepthMax) {
    return Error(ErrorCode::resource_limit,
                 fmt::format("statements are nested more than {} deep", kInnerDepthMax))
        .with("resource", "query_depth")
        .with("limit", kInnerDepthMax)
        .with("remedy", "write the inner statements inside CALL { }");
  }
  const InnerFrame frame(context, plan, parameters);
  BRAID_TRY(context.evaluator.check_parameters(plan.relation));
  Pipeline pipeline(context, plan.relation);
  pipeline.start({1});
  while (true) {
    BRAID_ASSIGN(const Batch batch, pipeline.next());
    if (batch.size == 0) return Unit{};
    for (std::size_t row = 0; row < batch.size && !plan.outputs.empty(); ++row) {
      Datum::List values;
      values.reserve(plan.outputs.size());
      for (const algebra::Statement::Output& output : plan.outputs)
        values.push_back((*batch.column(output.slot))[row]);
      BRAID_TRY(take(std::move(values)));
    }
  }
}

}  // namespace braid::runtime
