// SPDX-License-Identifier: Apache-2.0
#include "query/gds/config.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/util/similar_name.h"
#include "base/value/fields.h"
#include "query/apoc/routine.h"

namespace braid::gds {

using datum::Datum;
using datum::Type;

std::optional<std::vector<std::string>> strings_in(const Datum& value) {
  Result<apoc::Names> names = apoc::names_in(value);
  return names ? std::optional(*std::move(names)) : std::nullopt;
}

Config::Config(Datum given, std::string owner)
    : given_(std::move(given)), owner_(std::move(owner)) {
  if (given_.is(Type::map)) return;
  if (!given_.is_null()) fail(datum::wrong_type(owner_, "a Map", given_));
  given_ = Datum::map({});
}

Datum Config::take(std::string_view key) {
  known_.emplace_back(key);
  Datum found;
  for (const auto& [name, value] : given_.entries()) {
    if (value.is_null() || name.size() != key.size() ||
        base::lower_case(name) != base::lower_case(key))
      continue;
    if (!found.is_null()) refuse(key, "given in one spelling only");
    found = value;
  }
  return found;
}

void Config::note(std::string_view key, Value value) {
  columnar::append_field(effective_, key, std::move(value));
}

void Config::refuse(std::string_view key, std::string_view expected) {
  fail(datum::invalid_argument(
           fmt::format("the option `{}` of {} must be {}", key, owner_, expected))
           .with("option", std::string(key)));
}

void Config::fail(Error error) {
  if (status_) status_ = std::move(error);
}

bool Config::flag(std::string_view key, bool otherwise) {
  const Datum value = take(key);
  if (!value.is_null() && !value.is(Type::boolean)) refuse(key, "true or false");
  const bool result = value.is(Type::boolean) ? value.is_true() : otherwise;
  note(key, result);
  return result;
}

std::int64_t Config::integer(std::string_view key, std::int64_t otherwise, std::int64_t least) {
  const Datum value = take(key);
  std::optional<std::int64_t> given;
  if (value.is(Type::integer)) given = value.bits();
  // JavaScript's driver sends every plain number as a float.
  if (value.is(Type::real) && std::trunc(value.as_real()) == value.as_real())
    given = static_cast<std::int64_t>(std::clamp(value.as_real(), -0x1p62, 0x1p62));
  const bool is_valid = given && *given >= least;
  if (!is_valid && !value.is_null())
    refuse(key,
           least == INT64_MIN ? "an integer" : fmt::format("an integer of at least {}", least));
  note(key, is_valid ? *given : otherwise);
  return is_valid ? *given : otherwise;
}

double Config::number(std::string_view key, double otherwise, double least, double most) {
  const Datum value = take(key);
  const bool is_valid = value.is_number() && value.as_real() >= least && value.as_real() <= most;
  if (!is_valid && !value.is_null())
    refuse(key, fmt::format("a number from {} to {}", least, most));
  note(key, is_valid ? value.as_real() : otherwise);
  return is_valid ? value.as_real() : otherwise;
}

std::optional<std::string> Config::text(std::string_view key) {
  const Datum value = take(key);
  const bool is_valid = value.is(Type::string) && !value.text().empty();
  if (!is_valid && !value.is_null()) refuse(key, "a string that is not empty");
  note(key, is_valid ? Value(std::string(value.text())) : Value());
  return is_valid ? std::optional(std::string(value.text())) : std::nullopt;
}

std::string Config::required_text(std::string_view key) {
  std::optional<std::string> value = text(key);
  if (!value) refuse(key, "given");
  return value.value_or("");
}

std::vector<std::string> Config::names(std::string_view key, std::vector<std::string> otherwise) {
  const Datum value = take(key);
  if (auto given = strings_in(value); !given) {
    refuse(key, "a string or a list of strings");
  } else if (!value.is_null()) {
    otherwise = *std::move(given);
  }
  note(key, texts_value(otherwise));
  return otherwise;
}

std::size_t Config::choice(std::string_view key, std::initializer_list<std::string_view> choices) {
  const Datum value = take(key);
  const auto* found = choices.begin();
  if (!value.is_null())
    found =
        std::ranges::find(choices, base::upper_case(value.is(Type::string) ? value.text() : ""));
  if (found == choices.end()) {
    refuse(key, fmt::format("one of {}", fmt::join(choices, ", ")));
    found = choices.begin();
  }
  note(key, std::string(*found));
  return static_cast<std::size_t>(found - choices.begin());
}

void Config::ignore_tuning() {
  integer("concurrency", 4, 1);
  text("jobId");
  flag("logProgress", true);
  flag("sudo");
  for (const char* const key : {"readConcurrency", "writeConcurrency"}) take(key);
}

Status Config::finish() const {
  std::set<std::string> known;
  for (const std::string& key : known_) known.insert(base::lower_case(key));
  for (const auto& [name, value] : given_.entries()) {
    if (value.is_null() || known.contains(base::lower_case(name))) continue;
    const std::string similar = base::did_you_mean(name, known_, std::identity{});
    return Error(ErrorCode::unsupported,
                 fmt::format("{} does not support the option `{}`", owner_, name))
        .with("option", name)
        .with("remedy",
              similar.empty() ? fmt::format("use only {}", fmt::join(known_, ", ")) : similar);
  }
  return status_;
}

}  // namespace braid::gds
