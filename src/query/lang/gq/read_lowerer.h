// SPDX-License-Identifier: Apache-2.0
// From a written read to ir::ReadQuery: its pattern, then columns, groups and order. Internal to
// the layer.
// Layer: gq.
// Threads: one thread at a time.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <unordered_map>
#include <vector>

#include "braid/result.h"
#include "query/lang/gq/ir/query.h"
#include "query/lang/gq/ir/substitution.h"
#include "query/lang/gq/pattern_lowerer.h"
#include "query/lang/gq/syntax.h"

namespace braid::gq {

class ReadLowerer : public PatternLowerer {
 public:
  /// `parameters` and `schema` must outlive this.
  ReadLowerer(const ParameterTable& parameters, const schema::Schema& schema);

  /// Only once. Errors: type_error with `code`, unsupported, resource_limit, each with its place.
  Result<ir::ReadQuery> run(const syntax::Read& written);

 protected:
  Result<ir::Expression> lower_word(const syntax::Expression& written) override;
  Result<ir::Expression> lower_aggregate(const syntax::Expression& written,
                                         ir::AggregateFunction function) override;
  Result<ir::Expression> lower_subquery(const syntax::Expression& written) override;
  Status check_search_place(const syntax::Expression& call) const override;
  bool is_integer_sum(const ir::Expression& value) const override;

 private:
  /// Where the expression stands that is being lowered.
  enum class Place : std::uint8_t { match, aggregate, results, order };

  Status add_columns(const std::vector<syntax::Projection>& written);
  Result<ir::Expression> column(const syntax::Expression& written);
  Status add_order(const std::vector<syntax::Order>& written);
  /// Leaves nothing in `value` that depends on one match of a group.
  Status regroup(ir::Expression& value) const;
  Status add_count(const std::optional<syntax::Expression>& written,
                   std::optional<ir::Expression>& count) const;

  ir::ReadQuery out_;
  Place place_ = Place::match;
  ir::Substitution keys_;
  /// What is aggregated, and for each such number, function and `distinct` the aggregate.
  ir::Substitution arguments_;
  std::map<std::tuple<std::size_t, ir::AggregateFunction, bool>, std::size_t> aggregates_;
  std::unordered_map<std::string, std::size_t> columns_;
};

}  // namespace braid::gq
