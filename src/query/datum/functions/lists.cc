// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <utility>

#include "query/datum/functions/registry.h"
#include "query/datum/functions/unicode.h"
#include "query/datum/kernel.h"
#include "query/datum/sequence.h"

namespace braid::functions {
namespace {

Result<Datum> size_of(const Call& call) {
  if (call[0].is(Type::string)) return Datum::integer(count_characters(call[0].text()));
  if (call[0].is(Type::bytes)) return Datum::natural(call[0].text().size());
  return Datum::natural(call[0].size() / (call[0].is(Type::path) ? 2 : 1));
}

std::optional<Column> size_kernel(Columns arguments, std::size_t /*rows*/, TextBuilder& /*texts*/) {
  return measure_texts(Type::integer, *arguments[0], [](std::string_view text) {
    return datum::is_ascii(text) ? std::ssize(text) : count_characters(text);
  });
}

Result<Datum> is_empty(const Call& call) {
  if (call[0].is(Type::string)) return Datum::boolean(call[0].text().empty());
  return Datum::boolean(call[0].is(Type::map) ? call[0].entries().empty() : call[0].size() == 0);
}

Result<Datum> first_element(const Call& call) {
  return call[0].size() == 0 ? Datum() : call[0].element(0);
}
Result<Datum> last_element(const Call& call) {
  return call[0].size() == 0 ? Datum() : call[0].element(call[0].size() - 1);
}

Result<Datum> slice(const Call& call, std::int64_t from, std::int64_t to) {
  const std::int64_t size = std::ssize(call[0].elements());
  from = std::clamp<std::int64_t>(from < 0 ? from + size : from, 0, size);
  to = std::clamp(to < 0 ? to + size : to, from, size);
  return slice_of(call[0], static_cast<std::size_t>(from), static_cast<std::size_t>(to),
                  call.budget(), call.run);
}
Result<Datum> slice_between(const Call& call) {
  return slice(call, clamped(call[1]), clamped(call[2]));
}
Result<Datum> slice_from(const Call& call) { return slice(call, clamped(call[1]), INT64_MAX); }
Result<Datum> slice_to(const Call& call) { return slice(call, 0, clamped(call[1])); }
Result<Datum> tail(const Call& call) { return slice(call, 1, INT64_MAX); }

Datum reversed_text(std::string_view text, TextBuilder& texts) {
  return texts.make(text.size(), [text](char* out) {
    if (datum::is_ascii(text)) {
      std::reverse_copy(text.begin(), text.end(), out);
      return;
    }
    for (std::string_view rest = text; !rest.empty();
         rest.remove_suffix(last_character(rest).size()))
      out = datum::copy_text(last_character(rest), out);
  });
}

std::optional<Column> reverse_kernel(Columns arguments, std::size_t /*rows*/, TextBuilder& texts) {
  return map_texts(*arguments[0],
                   [&](const Datum& text) { return reversed_text(text.text(), texts); });
}

Result<Datum> reversed(const Call& call) {
  if (call[0].is(Type::list)) {
    const std::span<const Datum> list = call[0].elements();
    BRAID_TRY(call.budget().admit(list.size(), sizeof(Datum)));
    return Datum::list(Datum::List(list.rbegin(), list.rend()));
  }
  return reversed_text(call[0].text(), call.texts);
}

Result<Datum> integer_range(const Call& call) {
  for (std::size_t i = 0; i < call.size; ++i) {
    if (call[i].is(Type::natural)) return integer_overflow(call.label);
    if (call[i].is(Type::integer)) continue;
    return datum::fault("ArgumentError", "InvalidArgumentType",
                        wrong_type(call.label, "Integers", call[i]).message());
  }
  const std::int64_t step = call.size == 3 ? call[2].bits() : 1;
  if (step == 0) return temporal::out_of_range("the step of range() must not be 0");
  Wide next = call[0].bits();
  const auto count = static_cast<std::uint64_t>(
      std::clamp<Wide>((call[1].bits() - next + step) / step, 0, INT64_MAX));
  BRAID_TRY(call.budget().admit(count, sizeof(Datum)));
  Datum::List out;
  out.reserve(count);
  for (; out.size() < count; next += step) {
    BRAID_TRY(call.budget().step());
    out.push_back(Datum::integer(static_cast<std::int64_t>(next)));
  }
  return Datum::list(std::move(out));
}

template <std::size_t First>
Result<Datum> path_elements(const Call& call) {
  const std::span<const Datum> path = call[0].elements();
  Datum::List out;
  out.reserve(path.size() / 2 + 1);
  for (std::size_t i = First; i < path.size(); i += 2) out.push_back(path[i]);
  return Datum::list(std::move(out));
}

}  // namespace

void add_lists(Registry& registry) {
  constexpr TypeSet kPath = type_set(Type::path);
  registry.scalar("size", {kList | kString | type_set(Type::bytes)}, kInteger, size_of,
                  {.kernel = size_kernel});
  registry.scalar("length", {kPath | kList | kString}, kInteger, size_of, {.kernel = size_kernel});
  registry.scalar("char_length", {kString}, kInteger, size_of, {.kernel = size_kernel});
  registry.scalar("character_length", {kString}, kInteger, size_of, {.kernel = size_kernel});
  registry.scalar("isEmpty", {kList | kMap | kString}, kBoolean, is_empty);
  registry.scalar("head", {kList}, kAnyType, first_element);
  registry.scalar("last", {kList}, kAnyType, last_element);
  registry.scalar("tail", {kList}, kList, tail);
  registry.scalar("reverse", {kList | kString}, kList | kString, reversed,
                  {.kernel = reverse_kernel});
  // openCypher reports wrong arguments of range() at run time, as an ArgumentError.
  registry.scalar("range", {kAnyType, kAnyType, kAnyType}, kList, integer_range, {.optional = 1});
  registry.scalar("nodes", {kPath}, kList, path_elements<0>);
  registry.scalar("relationships", {kPath}, kList, path_elements<1>);
  registry.scalar("[..]", {kList, kInteger, kInteger}, kList, slice_between, {.is_operator = true});
  registry.scalar("[from..]", {kList, kInteger}, kList, slice_from, {.is_operator = true});
  registry.scalar("[..to]", {kList, kInteger}, kList, slice_to, {.is_operator = true});
}

}  // namespace braid::functions
