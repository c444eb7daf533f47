// SPDX-License-Identifier: Apache-2.0
// Result<T>: a value or an Error. A dropped result does not compile. Layer: base.
#pragma once

#include <memory>
#include <type_traits>
#include <utility>
#include <variant>

#include "braid/error.h"

namespace braid {

namespace detail {
/// Ends the process: a caller used a Result without looking. That is a bug of the caller.
[[noreturn]] void result_misused(const char* what, const Error* error);
}  // namespace detail

/// Either a T or the Error that prevented it.
template <class T>
class [[nodiscard]] Result {
 public:
  using value_type = T;

  Result(T value) : value_(std::move(value)), is_ok_(true) {}
  /// Cold: what only errors come by stands apart from the code that runs every time.
  [[gnu::cold]] Result(Error error) : error_(std::move(error)), is_ok_(false) {}
  template <class U>
    requires(std::is_convertible_v<U &&, T> && !std::is_same_v<std::remove_cvref_t<U>, T> &&
             !std::is_same_v<std::remove_cvref_t<U>, Error> &&
             !std::is_same_v<std::remove_cvref_t<U>, Result>)
  Result(U&& value) : is_ok_(true) {
    std::construct_at(std::addressof(value_), std::forward<U>(value));
  }

  Result(const Result& other)
    requires std::is_copy_constructible_v<T>
  {
    construct(other);
  }
  Result(Result&& other) noexcept(std::is_nothrow_move_constructible_v<T>) {
    construct(std::move(other));
  }
  Result& operator=(const Result& other)
    requires std::is_copy_constructible_v<T>
  {
    return *this = Result(other);
  }
  Result& operator=(Result&& other) noexcept {
    if (this == &other) return *this;
    destroy();
    construct(std::move(other));
    return *this;
  }
  ~Result() { destroy(); }

  bool ok() const { return is_ok_; }
  explicit operator bool() const { return ok(); }

  /// Requires: ok().
  T& operator*() & { return *operator->(); }
  const T& operator*() const& { return *operator->(); }
  T&& operator*() && { return std::move(*operator->()); }
  T* operator->() {
    if (!is_ok_) detail::result_misused("value of a failure", &error_);
    return std::addressof(value_);
  }
  const T* operator->() const {
    if (!is_ok_) detail::result_misused("value of a failure", &error_);
    return std::addressof(value_);
  }

  /// Requires: !ok().
  const Error& error() const& {
    if (is_ok_) detail::result_misused("error() of a success", nullptr);
    return error_;
  }
  Error error() && {
    if (is_ok_) detail::result_misused("error() of a success", nullptr);
    return std::move(error_);
  }

 private:
  template <class Other>
  void construct(Other&& other) {
    is_ok_ = other.is_ok_;
    if (is_ok_) {
      std::construct_at(std::addressof(value_), std::forward<Other>(other).value_);
    } else {
      error_ = std::forward<Other>(other).error_;
    }
  }
  void destroy() {
    if (is_ok_) value_.~T();
  }

  // Not a std::variant: instantiating one for every T takes a quarter of the time to compile. The
  // error is outside the union because GCC 12 otherwise warns that it may be uninitialized.
  union {
    T value_;
  };
  Error error_{nullptr};
  bool is_ok_;
};

/// The value of an operation that only succeeds or fails.
struct Unit {
  friend bool operator==(const Unit&, const Unit&) = default;
};
using Status = Result<Unit>;

}  // namespace braid

#define BRAID_CONCAT_INNER(a, b) a##b
#define BRAID_CONCAT(a, b) BRAID_CONCAT_INNER(a, b)

/// Returns the error of `expr` from the enclosing function, if it has one.
#define BRAID_TRY(expr) BRAID_TRY_INNER(BRAID_CONCAT(braid_status_, __LINE__), expr)
#define BRAID_TRY_INNER(temporary, expr)                 \
  do {                                                   \
    auto temporary = (expr);                             \
    if (!temporary) return std::move(temporary).error(); \
  } while (false)

/// Declares or assigns `target` from the value of `expr`, or returns its error:
/// BRAID_ASSIGN(const auto file, open(path));
#define BRAID_ASSIGN(target, expr) \
  BRAID_ASSIGN_INNER(BRAID_CONCAT(braid_result_, __LINE__), target, expr)
#define BRAID_ASSIGN_INNER(temporary, target, expr)    \
  auto temporary = (expr);                             \
  if (!temporary) return std::move(temporary).error(); \
  target = *std::move(temporary)
