// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <type_traits>
#include <utility>

#include "base/assert.h"
#include "exec/aggregate.h"
#include "exec/operators.h"

namespace braid::exec {
namespace {

/// Sums of any number of 64-bit integers fit.
__extension__ typedef __int128 WideInteger;

class Count final : public Accumulator {
 public:
  void add_group() override { counts_.push_back(0); }
  void add(const Vector&, std::size_t, std::uint32_t group, std::uint64_t times) override {
    counts_[group] += static_cast<std::int64_t>(times);
  }
  void add_all(const Vector& values, std::size_t rows, std::uint32_t group) override {
    if (!values.may_have_nulls()) {
      counts_[group] += static_cast<std::int64_t>(rows);
      return;
    }
    for (std::size_t row = 0; row < rows; ++row) counts_[group] += values.is_null(row) ? 0 : 1;
  }
  Vector finish() override {
    Vector out(Form::integer, 0);
    out.column<std::int64_t>() = std::move(counts_);
    return out;
  }

 private:
  std::vector<std::int64_t> counts_;
};

/// Of integers exactly; of floats with what each addition loses kept apart (Neumaier,
/// Rundungsfehler- analyse einiger Verfahren zur Summation endlicher Summen, ZAMM 54, 1974).
class Sum final : public Accumulator {
 public:
  Sum(Form result, bool is_average) : result_(result), is_average_(is_average) {}

  void add_group() override { totals_.emplace_back(); }
  void add(const Vector& values, std::size_t row, std::uint32_t group,
           std::uint64_t times) override {
    Total& total = totals_[group];
    const std::size_t at = row * values.stride();
    const WideInteger many = times;
    total.count += times;
    switch (values.form()) {
      case Form::integer: total.whole += many * values.data<std::int64_t>()[at]; break;
      case Form::natural: total.whole += many * values.data<std::uint64_t>()[at]; break;
      case Form::real: total.add(values.data<double>()[at] * static_cast<double>(times)); break;
      default: BRAID_ASSERT(false);
    }
  }
  void add_all(const Vector& values, std::size_t rows, std::uint32_t group) override {
    const bool is_plain =
        values.form() == Form::integer && !values.is_constant() && !values.may_have_nulls();
    if (!is_plain) return Accumulator::add_all(values, rows, group);
    const std::int64_t* const numbers = values.data<std::int64_t>();
    WideInteger sum = 0;
    for (std::size_t row = 0; row < rows; ++row) sum += numbers[row];
    totals_[group].whole += sum;
    totals_[group].count += rows;
  }
  // X3: only the total must fit, not the partial sums, which depend on the order of the rows.
  Status check_range() const override {
    const bool is_natural = result_ == Form::natural;
    const auto fits = [is_natural](const Total& total) {
      return is_natural ? total.whole == static_cast<std::uint64_t>(total.whole)
                        : total.whole == static_cast<std::int64_t>(total.whole);
    };
    if (result_ == Form::real || std::ranges::all_of(totals_, fits)) return Unit{};
    const std::string type = is_natural ? "U64" : "I64";
    return value_fault("range", "the sum is beyond the range of " + type)
        .with("expected", type)
        .with("remedy", "for an approximate total, sum floats: sum(x * 1.0)");
  }
  Vector finish() override {
    Vector out(result_, totals_.size());
    for (std::size_t group = 0; group < totals_.size(); ++group) {
      const Total& total = totals_[group];
      if (total.count == 0) {
        out.set_null(group);
      } else if (result_ == Form::integer) {
        out.data<std::int64_t>()[group] = static_cast<std::int64_t>(total.whole);
      } else if (result_ == Form::natural) {
        out.data<std::uint64_t>()[group] = static_cast<std::uint64_t>(total.whole);
      } else {
        out.data<double>()[group] = is_average_ ? total.average() : total.sum();
      }
    }
    return out;
  }

 private:
  struct Total {
    std::uint64_t count = 0;
    WideInteger whole = 0;
    double real = 0;
    double lost = 0;

    void add(double value) {
      const double next = real + value;
      lost += std::fabs(real) >= std::fabs(value) ? (real - next) + value : (value - next) + real;
      real = next;
    }
    /// Of what is not finite, the plain sum says what it is.
    double sum() const { return std::isfinite(real) ? real + lost : real; }
    double average() const {
      constexpr WideInteger kExactMax = WideInteger{1} << 53;
      if (whole >= -kExactMax && whole <= kExactMax) {
        return (static_cast<double>(whole) + sum()) / static_cast<double>(count);
      }
      // A double would round the total before the division. Quotient and remainder are exact.
      const WideInteger quotient = whole / count;
      const auto fraction = static_cast<long double>(whole % count) / count;
      return static_cast<double>(static_cast<long double>(quotient) + fraction);
    }
  };
  Form result_;
  bool is_average_;
  std::vector<Total> totals_;
};

/// The least or greatest in the order of results: NaN is greater than every number.
template <class T>
class Extreme final : public Accumulator {
  using Kept = std::conditional_t<std::is_same_v<T, std::string_view>, std::string, T>;

 public:
  Extreme(Form form, bool is_greatest) : form_(form), is_greatest_(is_greatest) {}

  void add_group() override {
    best_.emplace_back();
    is_there_.push_back(false);
  }
  bool keeps_values() const override { return std::is_same_v<Kept, std::string>; }
  std::uint64_t bytes_to_add(const Vector& values, std::size_t row, std::uint32_t group,
                             std::uint64_t) const override {
    if constexpr (std::is_same_v<Kept, std::string>) {
      const T value = values.data<T>()[row * values.stride()];
      // A text keeps the room of the longest before it.
      const std::size_t room_bytes = best_[group].capacity();
      if (value.size() > room_bytes && is_better(value, group)) return value.size() - room_bytes;
    }
    return 0;
  }
  void add(const Vector& values, std::size_t row, std::uint32_t group, std::uint64_t) override {
    const T value = values.data<T>()[row * values.stride()];
    if (!is_better(value, group)) return;
    if constexpr (std::is_same_v<Kept, std::string>) {
      // Anew: a string that grows in place takes more room than bytes_to_add() asked for.
      if (value.size() > best_[group].capacity()) Kept().swap(best_[group]);
    }
    best_[group] = value;
    is_there_[group] = true;
  }
  Vector finish() override {
    Vector out(form_, best_.size());
    for (std::size_t group = 0; group < best_.size(); ++group) {
      if (!is_there_[group]) {
        out.set_null(group);
      } else if constexpr (std::is_same_v<T, std::string_view>) {
        out.data<T>()[group] = out.keep(std::move(best_[group]));
      } else {
        out.data<T>()[group] = best_[group];
      }
    }
    return out;
  }

 private:
  bool is_better(const T& value, std::uint32_t group) const {
    const T best(best_[group]);
    return !is_there_[group] || (is_greatest_ ? is_less(best, value) : is_less(value, best));
  }
  static bool is_less(const T& a, const T& b) {
    if constexpr (std::is_same_v<T, double>) {
      if (std::isnan(a) || std::isnan(b)) return !std::isnan(a) && std::isnan(b);
    }
    return a < b;
  }

  Form form_;
  bool is_greatest_;
  std::vector<Kept> best_;
  std::vector<bool> is_there_;
};

class Collect final : public Accumulator {
 public:
  explicit Collect(ir::ExpressionType element) : element_(std::move(element)) {}

  void add_group() override { lists_.emplace_back(); }
  bool keeps_values() const override { return true; }
  std::uint64_t bytes_to_add(const Vector& values, std::size_t row, std::uint32_t,
                             std::uint64_t times) const override {
    std::uint64_t bytes = 2 * sizeof(Value);  // a list has room for as many again
    if (values.form() == Form::text) {
      bytes += values.data<std::string_view>()[row * values.stride()].size();
    }
    return times > kBytesMax / bytes ? kBytesMax : bytes * times;
  }
  void add(const Vector& values, std::size_t row, std::uint32_t group,
           std::uint64_t times) override {
    lists_[group].insert(lists_[group].end(), times, value_at(values, row, element_));
  }
  Vector finish() override {  // X3: sorted
    Vector out(Form::general, lists_.size());
    for (std::size_t group = 0; group < lists_.size(); ++group) {
      std::sort(lists_[group].begin(), lists_[group].end(),
                [](const Value& a, const Value& b) { return total_order(a, b) < 0; });
      out.data<SharedValue>()[group] = Value(std::move(lists_[group]));
    }
    return out;
  }

 private:
  ir::ExpressionType element_;
  std::vector<Value::List> lists_;
};

std::unique_ptr<Accumulator> make_extreme(Form form, bool is_greatest) {
  switch (form) {
    case Form::boolean: return std::make_unique<Extreme<std::uint8_t>>(form, is_greatest);
    case Form::integer: return std::make_unique<Extreme<std::int64_t>>(form, is_greatest);
    case Form::natural: return std::make_unique<Extreme<std::uint64_t>>(form, is_greatest);
    case Form::real: return std::make_unique<Extreme<double>>(form, is_greatest);
    case Form::text: return std::make_unique<Extreme<std::string_view>>(form, is_greatest);
    // Of null alone: nothing is ever added.
    case Form::general: return std::make_unique<Extreme<std::uint8_t>>(form, is_greatest);
    case Form::row: break;
  }
  BRAID_ASSERT(false);
  return nullptr;
}

}  // namespace

std::uint64_t Accumulator::bytes_to_add(const Vector&, std::size_t, std::uint32_t,
                                        std::uint64_t) const {
  return 0;
}

void Accumulator::add_all(const Vector& values, std::size_t rows, std::uint32_t group) {
  for (std::size_t row = 0; row < rows; ++row) {
    if (!values.is_null(row)) add(values, row, group, 1);
  }
}

std::unique_ptr<Accumulator> make_accumulator(const ir::Aggregate& aggregate) {
  using Function = ir::AggregateFunction;
  const ir::ExpressionType& argument = aggregate.argument.type;
  switch (aggregate.function) {
    case Function::count: return std::make_unique<Count>();
    case Function::sum: return std::make_unique<Sum>(form_of(aggregate.type), false);
    case Function::average: return std::make_unique<Sum>(Form::real, true);
    case Function::minimum: return make_extreme(form_of(argument), false);
    case Function::maximum: return make_extreme(form_of(argument), true);
    case Function::collect: return std::make_unique<Collect>(argument);
  }
  BRAID_ASSERT(false);
  return nullptr;
}

}  // namespace braid::exec
