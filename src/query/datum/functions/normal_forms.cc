// SPDX-License-Identifier: Apache-2.0
// Unicode normalization: normalize() and IS NORMALIZED.
#include <algorithm>
#include <array>
#include <vector>

#include <utf8proc.h>

#include "base/util/utf8.h"
#include "query/datum/functions/registry.h"
#include "query/datum/text.h"

namespace braid::functions {
namespace {

using CodePoints = std::vector<utf8proc_int32_t>;

int combining_class(utf8proc_int32_t point) {
  return utf8proc_get_property(point)->combining_class;
}

/// utf8proc_decompose() takes quadratic time for a long run of combining marks.
Result<CodePoints> decomposed(std::string_view text, bool is_compatible, datum::Budget& budget) {
  constexpr std::size_t kExpansionMax = 18;   // guaranteed by Unicode
  constexpr std::size_t kBytesPerPoint = 12;  // with the growth of the vector and the result
  // NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): the options are flags
  constexpr auto kCompatible = static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT);
  CodePoints points;
  while (!text.empty()) {
    BRAID_TRY(budget.step());
    BRAID_TRY(budget.admit(points.size() * kBytesPerPoint));
    const base::CodePoint next = base::decode_utf8(text);
    text.remove_prefix(std::max<std::size_t>(next.size, 1));
    std::array<utf8proc_int32_t, kExpansionMax> parts{};
    const auto count = utf8proc_decompose_char(
        static_cast<utf8proc_int32_t>(next.value), parts.data(), std::ssize(parts),
        is_compatible ? kCompatible : UTF8PROC_DECOMPOSE, nullptr);
    points.insert(points.end(), parts.begin(),
                  parts.begin() + std::clamp<std::ptrdiff_t>(count, 0, std::ssize(parts)));
  }
  for (auto start = points.begin(); start != points.end();) {
    const auto end = std::ranges::find(start + 1, points.end(), 0, combining_class);
    if (end - start > 1) std::ranges::stable_sort(start, end, {}, combining_class);
    start = end;
  }
  return points;
}

/// The parser gives the form as NFC, NFD, NFKC or NFKD.
Result<Datum> in_normal_form(const Call& call) {
  if (datum::is_ascii(call[0].text())) return call[0];
  const std::string_view form = call.size > 1 ? call[1].text() : "NFC";
  BRAID_ASSIGN(CodePoints points,
               decomposed(call[0].text(), form.starts_with("NFK"), call.budget()));
  if (form.ends_with('C')) {
    // NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): the options are flags
    constexpr auto kCompose = static_cast<utf8proc_option_t>(UTF8PROC_COMPOSE | UTF8PROC_STABLE);
    points.resize(static_cast<std::size_t>(
        utf8proc_normalize_utf32(points.data(), std::ssize(points), kCompose)));
  }
  std::string out;
  for (const utf8proc_int32_t point : points) base::append_utf8(out, static_cast<char32_t>(point));
  return Datum::string(std::move(out));
}

Result<Datum> is_in_normal_form(const Call& call) {
  if (!call[0].is(Type::string)) return Datum();
  BRAID_ASSIGN(const Datum normal, in_normal_form(call));
  return Datum::boolean(normal.text() == call[0].text());
}

}  // namespace

void add_normal_forms(Registry& registry) {
  registry.scalar("normalize", {kString, kString}, kString, in_normal_form, {.optional = 1});
  registry.scalar("is normalized", {kAnyType, kString}, kBoolean, is_in_normal_form,
                  {.can_fail = false, .is_operator = true});
}

}  // namespace braid::functions
