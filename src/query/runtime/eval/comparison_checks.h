// SPDX-License-Identifier: Apache-2.0
// Applies algebra::ComparisonWatch during one run of a statement, including its inner statements.
//
// It keeps one sample of each type that an operand has had. A comparison is settled as soon as two
// samples can match. For the others, finish() also looks at the stored values of the properties
// that the operands come from, so the outcome does not depend on which rows the plan has read.
// Layer: runtime. Threads: one.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "query/plan/comparison_watch.h"
#include "query/runtime/batch.h"
#include "storage/index/secondary.h"

namespace braid::runtime {

struct Context;
struct ReadContext;

/// Calls `is_last` with the property of the visible stored rows that have the labels, until it
/// returns true. It may omit the rows that `by_value` does not find. The indexes of the label and
/// of the property are read in turn, so the shorter one bounds the work. It records no read.
Status visit_stored(const ReadContext& context, const algebra::StoredOrigin& origin,
                    index::Lookup by_value, const std::function<bool(const Datum&)>& is_last);

class ComparisonChecks {
 public:
  /// `is_write`: otherwise it applies only Demand::each.
  ComparisonChecks(Context& context, bool is_write);

  bool is_write() const { return is_write_; }
  /// For some values of an operand that has a watch.
  Status note(const algebra::Expression& operand, const Column& values);
  /// For a literal or a parameter, which has been checked before.
  void note(const algebra::Expression& operand, const Datum& value);
  /// Has the comparison judged even if it is never evaluated, by the stored values alone.
  void include(const algebra::Expression& operand) { site_of(operand); }
  /// `type_error` if a comparison has met values, and can never match. It adds nothing to the read
  /// set. More values may follow.
  Status finish();

 private:
  struct Side {
    /// They own their contents, and have few of them.
    std::vector<Datum> samples;
    bool is_evaluated = false;
    /// Rows often share a long list.
    Datum last;
    /// For Demand::some_written.
    bool has_passed = false;
    std::optional<Error> failure;
  };
  struct Site {
    std::shared_ptr<const algebra::ComparisonWatch> watch;
    bool is_inner = false;
    bool is_settled = false;
    std::array<Side, 2> sides = {};
    /// A value equals a placeholder of the other side, so it is no sample.
    bool meets_placeholder = false;
    /// Set by fault_of().
    algebra::Alternative::Tie tie = algebra::Alternative::Tie::given_value;
  };

  /// Null if there is no memory for it.
  Site* site_of(const algebra::Expression& operand);
  static void add_samples(Site& site, std::size_t side, const Datum& value, bool is_list);
  /// Adds the first stored value of each origin. False if they have none.
  Result<bool> add_first_stored(Site& site, std::size_t side);
  /// Looks for a stored value that settles the comparison.
  Status add_matching_stored(Site& site, std::size_t side);
  /// Finds a given value such as '2' among others that match, where only integers are stored.
  Result<std::optional<Error>> misspelt_member(const Site& site, std::size_t side);
  /// Why the comparison can never match, if that is so.
  Result<std::optional<Error>> fault_of(Site& site);

  Context& context_;
  const bool is_write_;
  /// In the order in which they were first evaluated.
  std::deque<Site> sites_;
  std::unordered_map<const algebra::ComparisonWatch*, Site*> by_watch_;
  datum::Reservation memory_;
  Status has_memory_ = Unit{};
};

}  // namespace braid::runtime
