// SPDX-License-Identifier: Apache-2.0
// Reads the configuration map of a call. As in GDS, the case of its keys does not matter.
//
// The getters return their default for a missing or invalid value, and finish() reports the first
// problem. It also refuses each key that nothing has asked for, since it might change the result.
// Layer: gds. Threads: one.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/value.h"
#include "query/datum/datum.h"

namespace braid::gds {

class Config {
 public:
  /// `given` is a map or null. `owner` names it in messages.
  Config(datum::Datum given, std::string owner);

  /// Null if it is missing. The caller may then call note().
  datum::Datum take(std::string_view key);
  /// Adds a value to effective().
  void note(std::string_view key, Value value);
  /// Reports that the value is not `expected`, as in "a list of nodes".
  void refuse(std::string_view key, std::string_view expected);
  void fail(Error error);

  bool flag(std::string_view key, bool otherwise = false);
  std::int64_t integer(std::string_view key, std::int64_t otherwise, std::int64_t least);
  double number(std::string_view key, double otherwise, double least, double most);
  std::optional<std::string> text(std::string_view key);
  std::string required_text(std::string_view key);
  /// A string or a list of strings.
  std::vector<std::string> names(std::string_view key, std::vector<std::string> otherwise);
  /// The position of the value among `choices`, which are in upper case. The first is the default.
  std::size_t choice(std::string_view key, std::initializer_list<std::string_view> choices);
  /// Accepts the keys that tune GDS's own execution: concurrency, jobId and so on.
  void ignore_tuning();

  Status finish() const;
  /// With the defaults.
  const Value::Object& effective() const { return effective_; }

 private:
  datum::Datum given_;
  std::string owner_;
  std::vector<std::string> known_;
  Value::Object effective_;
  Status status_ = Unit{};
};

/// The strings of a string or a list. Nothing for another value, or if one of them is empty.
std::optional<std::vector<std::string>> strings_in(const datum::Datum& value);
template <class Texts>
Value texts_value(const Texts& texts) {
  return Value::List(texts.begin(), texts.end());
}

}  // namespace braid::gds
