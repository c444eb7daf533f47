// SPDX-License-Identifier: Apache-2.0
#include "query/lang/gq/aggregate_functions.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <utility>
#include <vector>

#include "query/datum/compare.h"
#include "query/datum/functions/scaled_sum.h"
#include "query/lang/gq/ir/type_predicates.h"
#include "query/lang/gq/row_function.h"

namespace braid::gq {
namespace {

using columnar::ScalarKind;
using datum::Column;
using datum::Datum;
using datum::Type;
using Groups = std::span<const std::uint32_t>;

__extension__ using WideInteger = __int128;

/// An accumulator with one `State` for each group.
template <class State>
class GroupStates : public datum::Accumulator {
 public:
  explicit GroupStates(datum::Budget& budget) : memory_(budget) {}

 protected:
  Status grow(std::size_t group_count) {
    if (group_count <= states_.size()) return Unit{};
    BRAID_TRY(memory_.grow((group_count - states_.size()) * sizeof(State)));
    states_.resize(group_count);
    return Unit{};
  }
  std::vector<State>& states() { return states_; }
  datum::Reservation& memory() { return memory_; }

 private:
  std::vector<State> states_;
  datum::Reservation memory_;
};

/// Integers are added exactly, and floats by Neumaier's compensated summation.
struct Total {
  WideInteger whole = 0;
  std::uint64_t count = 0;
  double real = 0;
  double lost = 0;
  /// Of `real` and `lost`.
  double scale = 1;

  void add_real(double value) {
    if (std::isinf(real + value) && scale == 1) {
      scale = functions::kOverflowScale;
      real *= scale;
      lost *= scale;
    }
    value *= scale;
    const double next = real + value;
    lost += std::fabs(real) >= std::fabs(value) ? (real - next) + value : (value - next) + real;
    real = next;
  }
  void add(Type type, std::int64_t bits) {
    ++count;
    if (type == Type::real) {
      add_real(std::bit_cast<double>(bits));
    } else {
      whole += type == Type::integer ? WideInteger{bits} : static_cast<std::uint64_t>(bits);
    }
  }
  double scaled_sum() const { return std::isfinite(real) ? real + lost : real; }
  double sum() const { return scaled_sum() / scale; }
  double average() const {
    constexpr WideInteger kExactMax = WideInteger{1} << 53U;
    if (whole >= -kExactMax && whole <= kExactMax) {
      return functions::mean_of(static_cast<double>(whole) * scale + scaled_sum(), scale,
                                static_cast<std::int64_t>(count));
    }
    // A double would round the total before the division. Quotient and remainder are exact.
    const WideInteger quotient = whole / count;
    const auto fraction = static_cast<long double>(whole % count) / count;
    return static_cast<double>(static_cast<long double>(quotient) + fraction);
  }
};

class Sum final : public GroupStates<Total> {
 public:
  Sum(datum::Budget& budget, ScalarKind kind, bool is_average)
      : GroupStates(budget), kind_(kind), is_average_(is_average) {}

  Status add(Arguments arguments, Groups groups, std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    const Column& values = *arguments[0];
    Total* const totals = states().data();
    if (!values.is_packed() || values.is_constant()) {
      for (std::size_t row = 0; row < groups.size(); ++row) {
        const Datum value = values[row];
        totals[groups[row]].add(value.type(), value.bits());
      }
      return Unit{};
    }
    const Type type = values.packed_type();
    const auto bits = values.bits().first(groups.size());
    if (group_count == 1 && type == Type::integer) {
      WideInteger sum = 0;
      for (const std::int64_t value : bits) sum += value;
      totals->whole += sum;
      totals->count += bits.size();
    } else {
      for (std::size_t row = 0; row < bits.size(); ++row) totals[groups[row]].add(type, bits[row]);
    }
    return Unit{};
  }

  Result<Column> finish(std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    Column out;
    for (const Total& total : states()) {
      BRAID_ASSIGN(Datum value, result_of(total));
      out.push_back(std::move(value));
    }
    return out;
  }

  bool can_merge(Type type) const override { return type == Type::integer; }
  Status merge(Accumulator& other, Groups groups, std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    const std::vector<Total>& theirs = static_cast<Sum&>(other).states();
    for (std::size_t i = 0; i < theirs.size(); ++i) {
      states()[groups[i]].whole += theirs[i].whole;
      states()[groups[i]].count += theirs[i].count;
    }
    return Unit{};
  }

 private:
  // X3: only the total must fit, not the partial sums.
  Result<Datum> result_of(const Total& total) const {
    if (total.count == 0) return Datum();
    if (kind_ == ScalarKind::f64) return Datum::real(is_average_ ? total.average() : total.sum());
    const auto natural = static_cast<std::uint64_t>(total.whole);
    const auto integer = static_cast<std::int64_t>(total.whole);
    if (kind_ == ScalarKind::u64 && total.whole == natural) return Datum::natural(natural);
    if (kind_ == ScalarKind::i64 && total.whole == integer) return Datum::integer(integer);
    const std::string type(columnar::name_of(kind_));
    return ir::fault("range", "the sum is beyond the range of " + type)
        .with("expected", type)
        .with("remedy", "for an approximate total, sum floats: sum(x * 1.0)");
  }

  ScalarKind kind_;
  bool is_average_;
};

/// NaN is greater than every number.
class Extreme final : public GroupStates<Datum> {
 public:
  Extreme(datum::Budget& budget, bool is_maximum) : GroupStates(budget), is_maximum_(is_maximum) {}

  Status add(Arguments arguments, Groups groups, std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    const Column& values = *arguments[0];
    Datum* const best = states().data();
    const std::size_t stride = values.stride();
    if (!values.is_packed()) {
      for (std::size_t row = 0; row < groups.size(); ++row) {
        offer(values.datums()[row * stride], best[groups[row]]);
      }
      return Unit{};
    }
    const Type type = values.packed_type();
    const std::int64_t* const bits = values.bits().data();
    for (std::size_t row = 0; row < groups.size(); ++row) {
      Datum& current = best[groups[row]];
      const std::int64_t value = bits[row * stride];
      if (!current.is(type)) {
        offer(Datum::packed(type, value), current);
      } else if (is_maximum_ ? is_less(type, current.bits(), value)
                             : is_less(type, value, current.bits())) {
        current = Datum::packed(type, value);
      }
    }
    return Unit{};
  }

  Result<Column> finish(std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    Column out;
    for (Datum& best : states()) out.push_back(std::move(best));
    return out;
  }

  bool can_merge(Type type) const override { return type != Type::real; }
  Status merge(Accumulator& other, Groups groups, std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    const std::vector<Datum>& theirs = static_cast<Extreme&>(other).states();
    for (std::size_t i = 0; i < theirs.size(); ++i) {
      if (!theirs[i].is_null()) offer(theirs[i], states()[groups[i]]);
    }
    return Unit{};
  }

 private:
  static bool is_less(Type type, std::int64_t a, std::int64_t b) {
    if (type != Type::real) return a < b;
    const auto left = std::bit_cast<double>(a);
    const auto right = std::bit_cast<double>(b);
    return left < right || (std::isnan(right) && !std::isnan(left));
  }
  void offer(const Datum& value, Datum& best) const {
    if (best.is_null() ||
        std::is_lt(is_maximum_ ? datum::order(best, value) : datum::order(value, best))) {
      best = value;
    }
  }

  bool is_maximum_;
};

class SortedCollect final : public GroupStates<Datum::List> {
 public:
  explicit SortedCollect(datum::Budget& budget) : GroupStates(budget), budget_(budget) {}

  Status add(Arguments arguments, Groups groups, std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    BRAID_TRY(memory().grow(2 * groups.size() * sizeof(Datum)));  // with spare capacity
    for (std::size_t row = 0; row < groups.size(); ++row) {
      states()[groups[row]].push_back((*arguments[0])[row]);
    }
    return Unit{};
  }

  Result<Column> finish(std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    memory().clear();
    Column out;
    for (Datum::List& elements : states()) {
      std::sort(elements.begin(), elements.end(),  // X3
                [](const Datum& a, const Datum& b) { return std::is_lt(datum::order(a, b)); });
      Datum list = Datum::list(std::move(elements));
      BRAID_TRY(list.charge(budget_));
      out.push_back(std::move(list));
    }
    return out;
  }

 private:
  datum::Budget& budget_;
};

}  // namespace

std::shared_ptr<const datum::AggregateFunction> aggregate_function_of(
    const ir::Aggregate& aggregate) {
  using enum ir::AggregateFunction;
  const ir::AggregateFunction function = aggregate.function;
  if (function == count) return nullptr;
  auto out = std::make_shared<datum::AggregateFunction>();
  out->name = ir::name_of(function);
  out->ignores_duplicates = function == minimum || function == maximum;
  out->start = [function, kind = aggregate.type.value.kind](
                   datum::Budget& budget) -> std::unique_ptr<datum::Accumulator> {
    if (function == collect) return std::make_unique<SortedCollect>(budget);
    if (function == minimum || function == maximum) {
      return std::make_unique<Extreme>(budget, function == maximum);
    }
    return std::make_unique<Sum>(budget, kind, function == average);
  };
  return out;
}

}  // namespace braid::gq
