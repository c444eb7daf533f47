// SPDX-License-Identifier: Apache-2.0
// From written expressions to typed ones. What names mean depends on where an expression stands:
// that is said by who derives from this. Internal to the layer.
// Layer: gq.
// Threads: one thread at a time.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "base/util/similar_name.h"
#include "braid/result.h"
#include "query/lang/gq/ir/query.h"
#include "query/lang/gq/syntax.h"
#include "storage/schema/schema.h"

namespace braid::gq {

/// A type_error with the detail `code` (T1, T2, …).
Error type_fault(std::string_view code, const SourceSpan& span, std::string message);
/// The same, of a name that `names` lack: with a `remedy`, if one of them may be meant, as it is
/// `written` here.
template <class Names, class Written = std::identity>
Error unknown_name(std::string_view code, const syntax::Name& name, std::string message,
                   const Names& names, const Written& written = {}) {
  const auto name_of = [](const auto& item) { return std::string_view(item.name); };
  return base::suggesting(type_fault(code, name.span, std::move(message)), name.text, names,
                          name_of, written);
}
/// What typing says, under `code` where no other code says it better.
Error typing_fault(const Error& error, std::string_view code, const SourceSpan& span);
Error unsupported(std::string construct, const SourceSpan& span);

/// The property `name` of a variable. Errors: `code` if none of its types has the property, or if
/// they disagree on its type.
Result<ir::Expression> property_named(const std::vector<ir::Variable>& variables, std::size_t index,
                                      const syntax::Name& name, std::string_view code,
                                      const schema::Schema& schema);

/// The parameters of a query, found by name.
class ParameterTable {
 public:
  /// Errors: T24 for a Blob, unless the query is a mutation.
  static Result<ParameterTable> make(const std::vector<syntax::Parameter>& declared,
                                     bool is_mutation);
  const std::vector<ir::Parameter>& all() const { return all_; }
  std::optional<std::size_t> find(std::string_view name) const;

 private:
  std::vector<ir::Parameter> all_;
  std::unordered_map<std::string, std::size_t> by_name_;
};

class ExpressionLowerer {
 public:
  ExpressionLowerer(const ExpressionLowerer&) = delete;
  ExpressionLowerer& operator=(const ExpressionLowerer&) = delete;
  virtual ~ExpressionLowerer() = default;

  Result<ir::Expression> lower(const syntax::Expression& written);
  /// The same, for a place that wants Bool.
  Result<ir::Expression> lower_condition(const syntax::Expression& written);

 protected:
  /// `parameters` must outlive this.
  explicit ExpressionLowerer(const ParameterTable& parameters) : parameters_(parameters) {}

  const ParameterTable& parameters() const { return parameters_; }

  /// `$x`, `$x.name` or `$x.@name`, where $x is no parameter by itself.
  virtual Result<ir::Expression> lower_variable(const syntax::Expression& written) = 0;
  virtual Result<ir::Expression> lower_word(const syntax::Expression& written) = 0;
  virtual Result<ir::Expression> lower_aggregate(const syntax::Expression& written,
                                                 ir::AggregateFunction function) = 0;
  /// `exists { … }` or an aggregate block.
  virtual Result<ir::Expression> lower_subquery(const syntax::Expression& written) = 0;
  virtual Status check_search_place(const syntax::Expression& call) const {
    return unsupported(call.name.text + "() in a mutation", call.name.span)
        .with("remedy", "find the rows with a query first, or use Cypher");
  }
  /// Whether `value` is a sum of integers, or an integer computed from one.
  virtual bool is_integer_sum(const ir::Expression& /*value*/) const { return false; }

 private:
  Result<ir::Expression> lower_any(const syntax::Expression& written);
  Result<ir::Expression> lower_call(const syntax::Expression& written);
  Result<ir::Expression> lower_operator(const syntax::Expression& written);
  /// A sum or difference whose operand number `side` is an interval.
  Result<ir::Expression> lower_interval(const syntax::Expression& written, std::size_t side);
  Result<ir::Expression> make_operator(ir::Operator op, std::vector<ir::Expression> operands) const;
  Result<std::vector<ir::Expression>> lower_operands(const syntax::Expression& written);

  const ParameterTable& parameters_;
};

}  // namespace braid::gq
