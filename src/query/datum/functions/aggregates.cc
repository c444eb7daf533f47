// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "query/datum/compare.h"
#include "query/datum/functions/registry.h"
#include "query/datum/functions/scaled_sum.h"
#include "query/datum/kernel.h"
#include "query/datum/temporal.h"

namespace braid::functions {
namespace {

using Groups = std::span<const std::uint32_t>;

struct AggregateContext {
  std::string label;
  datum::Budget& budget;
  /// What the states hold outside themselves.
  datum::Reservation memory;
};

/// Keeps one State for each group. A State has add() and finish(). It may also have set_parameter()
/// for a second argument, and a static add_packed() that returns whether it handled the column.
template <class State>
class GroupStates final : public datum::Accumulator {
 public:
  GroupStates(std::string label, TypeSet types, datum::Budget& budget)
      : context_{std::move(label), budget, datum::Reservation(budget)},
        types_(types),
        memory_(budget) {}

  Status add(Columns arguments, Groups groups, std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    if (groups.empty()) return Unit{};
    const Column& values = *arguments[0];
    if constexpr (requires { &State::add_packed; }) {
      if (values.is_packed() && !values.is_constant() &&
          State::add_packed(values.packed_type(), values.bits().first(groups.size()), groups,
                            states_))
        return Unit{};
    }
    Datum scratch;
    for (std::size_t row = 0; row < groups.size(); ++row) {
      const Datum& value = borrow(values, row, scratch);
      if (!is_in(value, types_)) return wrong_type(context_.label, describe(types_), value);
      State& state = states_[groups[row]];
      if constexpr (requires { &State::set_parameter; }) {
        BRAID_TRY(state.set_parameter((*arguments[1])[row], context_));
      }
      BRAID_TRY(state.add(value, context_));
    }
    return Unit{};
  }

  Result<Column> finish(std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    context_.memory.clear();  // the results take over this memory
    Column out;
    out.reserve(group_count);
    for (std::size_t group = 0; group < group_count; ++group) {
      BRAID_ASSIGN(Datum value, states_[group].finish(context_));
      BRAID_TRY(value.charge(context_.budget));
      out.push_back(std::move(value));
    }
    states_ = std::vector<State>();
    memory_.clear();
    return out;
  }

  bool can_merge(Type type) const override {
    if constexpr (requires { &State::merge; }) return State::can_merge(type);
    return false;
  }
  Status merge(Accumulator& other, Groups groups, std::size_t group_count) override {
    BRAID_TRY(grow(group_count));
    if constexpr (requires { &State::merge; }) {
      const std::vector<State>& theirs = static_cast<GroupStates&>(other).states_;
      for (std::size_t i = 0; i < theirs.size(); ++i) states_[groups[i]].merge(theirs[i]);
    }
    return Unit{};
  }

 private:
  Status grow(std::size_t group_count) {
    if (group_count <= states_.size()) return Unit{};
    BRAID_TRY(memory_.resize(group_count * sizeof(State)));
    states_.resize(group_count);
    return Unit{};
  }

  AggregateContext context_;
  TypeSet types_;
  datum::Reservation memory_;
  std::vector<State> states_;
};

/// Integers are added exactly, so only the total can overflow.
struct SumState {
  Wide integers = 0;
  double reals = 0;
  std::int64_t count = 0;
  TypeSet seen = 0;
  /// `reals` has overflowed, and since then is kOverflowScale times the sum.
  bool is_scaled = false;
  std::unique_ptr<temporal::DurationSum> durations;

  void add_reals(std::span<const std::int64_t> values) {
    if (!is_scaled) {
      double total = reals;
      for (const std::int64_t bits : values) total += std::bit_cast<double>(bits);
      is_scaled = !std::isfinite(total);
      reals = is_scaled ? reals * kOverflowScale : total;
      if (!is_scaled) return;
    }
    for (const std::int64_t bits : values) reals += std::bit_cast<double>(bits) * kOverflowScale;
  }

  template <Type PackedType>
  void add_bits(std::span<const std::int64_t> values) {
    if constexpr (PackedType == Type::real) {
      add_reals(values);
    } else {
      Wide total = 0;
      for (const std::int64_t bits : values) total += bits;
      integers += total;
    }
    count += std::ssize(values);
    seen |= type_set(PackedType);
  }

  static bool can_merge(Type type) { return type == Type::integer; }
  void merge(const SumState& other) {
    integers += other.integers;
    count += other.count;
    seen |= other.seen;
  }

  Status add(const Datum& value, AggregateContext& context) {
    ++count;
    seen |= type_set(value.type());
    if (value.is(Type::real)) {
      const std::int64_t bits = value.bits();
      add_reals({&bits, 1});
    } else if (value.is_number()) {
      integers += wide_of(value);
    } else {
      if (!durations) {
        BRAID_TRY(context.memory.grow(sizeof(temporal::DurationSum)));
        durations = std::make_unique<temporal::DurationSum>();
      }
      durations->add(duration_of(value));
    }
    return Unit{};
  }
};

template <bool IsAverage>
struct Sum : SumState {
  template <Type PackedType>
  static void add_column(std::span<const std::int64_t> values, Groups groups,
                         std::span<Sum> states) {
    if (states.size() == 1) return states[0].template add_bits<PackedType>(values);
    for (std::size_t row = 0; row < values.size(); ++row)
      states[groups[row]].template add_bits<PackedType>(values.subspan(row, 1));
  }
  static bool add_packed(Type type, std::span<const std::int64_t> values, Groups groups,
                         std::span<Sum> states) {
    if (type == Type::integer) add_column<Type::integer>(values, groups, states);
    if (type == Type::real) add_column<Type::real>(values, groups, states);
    return type == Type::integer || type == Type::real;
  }

  Result<Datum> finish(const AggregateContext& context) const {
    if (seen == kDuration) return datum::from_temporal(durations->total(IsAverage ? count : 1));
    if (durations)
      return datum::fault("TypeError", "InvalidArgumentType",
                          context.label + " cannot mix numbers and durations");
    const double scale = is_scaled ? kOverflowScale : 1;
    const double total = static_cast<double>(integers) * scale + reals;
    if (IsAverage) return count == 0 ? Datum() : Datum::real(mean_of(total, scale, count));
    if ((seen & kReal) != 0) return Datum::real(total / scale);
    return checked_integer(integers, context.label, (seen & type_set(Type::natural)) != 0);
  }
};

template <bool IsMax>
struct Extreme {
  Datum best;

  /// As datum::order(): NaN is the largest number.
  template <class T>
  static bool is_better(std::int64_t candidate, std::int64_t current) {
    const auto low = std::bit_cast<T>(IsMax ? current : candidate);
    const auto high = std::bit_cast<T>(IsMax ? candidate : current);
    if constexpr (std::is_floating_point_v<T>) return !(low >= high) && !std::isnan(low);
    return low < high;
  }
  template <class T>
  static void add_column(Type type, std::span<const std::int64_t> values, Groups groups,
                         std::span<Extreme> states) {
    if (states.size() == 1) {
      std::int64_t winner = values[0];
      for (const std::int64_t bits : values) winner = is_better<T>(bits, winner) ? bits : winner;
      return states[0].offer(Datum::packed(type, winner));
    }
    for (std::size_t row = 0; row < values.size(); ++row) {
      Extreme& state = states[groups[row]];
      if (!state.best.is(type) || !state.best.is_packed()) {
        state.offer(Datum::packed(type, values[row]));
      } else if (is_better<T>(values[row], state.best.bits())) {
        state.best = Datum::packed(type, values[row]);
      }
    }
  }
  static bool add_packed(Type type, std::span<const std::int64_t> values, Groups groups,
                         std::span<Extreme> states) {
    if (type == Type::real) {
      add_column<double>(type, values, groups, states);
    } else {
      add_column<std::int64_t>(type, values, groups, states);
    }
    return true;
  }

  static bool can_merge(Type type) { return type != Type::real; }  // 0.0 and -0.0 tie
  void merge(const Extreme& other) {
    if (!other.best.is_null()) offer(other.best);
  }

  void offer(const Datum& value) {
    if (best.is_null() || std::is_lt(IsMax ? order(best, value) : order(value, best))) best = value;
  }
  Status add(const Datum& value, AggregateContext& context) {
    if (!value.is(Type::string) || !best.is(Type::string)) {
      offer(value);
    } else if (const auto ordering = datum::order_texts(value.text(), best.text());
               IsMax ? std::is_gt(ordering) : std::is_lt(ordering)) {
      best = value;
    }
    return context.budget.step(value.total_bytes() / sizeof(Datum));
  }
  Result<Datum> finish(const AggregateContext& /*context*/) { return std::move(best); }
};

/// Counts the memory before it is allocated.
Status append_counted(Datum::List& list, const Datum& value, AggregateContext& context) {
  if (list.size() == list.capacity()) {
    const std::size_t more = std::max<std::size_t>(list.size(), 2);
    BRAID_TRY(context.memory.grow(more * sizeof(Datum)));
    list.reserve(list.size() + more);
  }
  list.push_back(value);
  return Unit{};
}

struct Collection {
  Datum::List values;
  std::uint64_t bytes = 0;

  Status add(const Datum& value, AggregateContext& context) {
    bytes += value.total_bytes();
    if (bytes > datum::kDatumBytesMax) return context.budget.admit(bytes);
    return append_counted(values, value, context);
  }
  Result<Datum> finish(const AggregateContext& /*context*/) {
    return Datum::list(std::move(values));
  }
};

/// Welford's algorithm, in a type with room for the square of any double.
template <bool IsSample>
struct Deviation {
  long double count = 0;
  long double mean = 0;
  long double squares = 0;

  Status add(const Datum& value, const AggregateContext& /*context*/) {
    const auto number = static_cast<long double>(value.as_real());
    const long double distance = number - mean;
    mean += distance / ++count;
    squares += distance * (number - mean);
    return Unit{};
  }
  Result<Datum> finish(const AggregateContext& /*context*/) const {
    if (count < 2) return Datum::real(0);
    return Datum::real(static_cast<double>(std::sqrt(squares / (IsSample ? count - 1 : count))));
  }
};

bool sorts_before(const Datum& left, const Datum& right) { return std::is_lt(order(left, right)); }

template <bool Interpolates>
struct Percentile {
  Datum::List values;
  double fraction = 0;

  Status set_parameter(const Datum& value, const AggregateContext& context) {
    if (!value.is_number()) return wrong_type(context.label, "a number as argument 2", value);
    if (!(value.as_real() >= 0 && value.as_real() <= 1)) {
      return temporal::out_of_range(
          fmt::format("argument 2 of {} must be from 0.0 to 1.0, but is {}", context.label,
                      scalar_text(value)));
    }
    if (values.empty()) fraction = value.as_real();
    return Unit{};
  }
  Status add(const Datum& value, AggregateContext& context) {
    return append_counted(values, value, context);
  }
  Result<Datum> finish(const AggregateContext& context) {
    if (values.empty()) return Datum();
    BRAID_TRY(context.budget.step(values.size()));
    const auto count = static_cast<double>(values.size());
    const double position =
        Interpolates ? fraction * (count - 1) : std::max(std::ceil(fraction * count) - 1, 0.0);
    const auto low = values.begin() + static_cast<std::ptrdiff_t>(position);
    std::nth_element(values.begin(), low, values.end(), sorts_before);
    if (!Interpolates) return *low;
    const double weight = position - std::floor(position);
    if (weight == 0) return Datum::real(low->as_real());
    const double high = std::min_element(low + 1, values.end(), sorts_before)->as_real();
    return Datum::real(high == low->as_real() ? high
                                              : low->as_real() * (1 - weight) + high * weight);
  }
};

template <class State>
void add_aggregate(Registry& registry, const char* name, std::initializer_list<TypeSet> arguments,
                   TypeSet result, bool ignores_duplicates = false) {
  const auto start = [name, types = *arguments.begin()](datum::Budget& budget) {
    return std::make_unique<GroupStates<State>>(std::string(name) + "()", types, budget);
  };
  registry.aggregate(arguments, result,
                     {.name = name, .start = start, .ignores_duplicates = ignores_duplicates});
}

}  // namespace

void add_aggregates(Registry& registry) {
  add_aggregate<Sum<false>>(registry, "sum", {kNumber | kDuration}, kNumber | kDuration);
  add_aggregate<Sum<true>>(registry, "avg", {kNumber | kDuration}, kReal | kDuration);
  add_aggregate<Extreme<false>>(registry, "min", {kAnyType}, kAnyType, /*ignores_duplicates=*/true);
  add_aggregate<Extreme<true>>(registry, "max", {kAnyType}, kAnyType, /*ignores_duplicates=*/true);
  add_aggregate<Collection>(registry, "collect", {kAnyType}, kList);
  add_aggregate<Deviation<true>>(registry, "stDev", {kNumber}, kReal);
  add_aggregate<Deviation<false>>(registry, "stDevP", {kNumber}, kReal);
  add_aggregate<Percentile<true>>(registry, "percentileCont", {kNumber, kNumber}, kReal);
  add_aggregate<Percentile<false>>(registry, "percentileDisc", {kNumber, kNumber}, kNumber);
}

}  // namespace braid::functions
