// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/annotation_rules.h"

#include <algorithm>
#include <array>
#include <limits>
#include <string>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/similar_name.h"
#include "base/value/number.h"

namespace braid::schema {
namespace {

using columnar::ScalarKind;

constexpr std::array<std::string_view, 3> kOnTypes = {"description", "instruction", "rename_from"};
constexpr std::array<std::string_view, 9> kOnProperties = {
    "key",   "unique",      "index",       "range",      "check",
    "embed", "description", "instruction", "rename_from"};

/// The one text that @description and its like take.
Result<std::string> text_argument(const Annotation& annotation) {
  const auto* literal = std::get_if<Literal>(&annotation.argument);
  const auto* text = literal == nullptr ? nullptr : std::get_if<std::string>(literal);
  if (text == nullptr || !annotation.named_arguments.empty()) {
    return type_error(annotation.name.place,
                      fmt::format("@{0} takes one string: @{0}(\"…\")", annotation.name.text));
  }
  if (text->empty()) {
    return type_error(annotation.argument_place,
                      fmt::format("the text of @{} is empty; write one or leave the annotation out",
                                  annotation.name.text));
  }
  return *text;
}

Status set_once(std::string& out, const Annotation& annotation) {
  BRAID_ASSIGN(std::string text, text_argument(annotation));
  if (!out.empty()) {
    return type_error(annotation.name.place,
                      fmt::format("@{} stands here twice; keep one", annotation.name.text));
  }
  out = std::move(text);
  return Unit{};
}

Status set_former_name(std::string& out, const Annotation& annotation, Annotated annotated) {
  std::string text;
  if (const auto* name = std::get_if<Annotation::Identifier>(&annotation.argument);
      name != nullptr && annotation.named_arguments.empty()) {
    text = name->text;
  } else {
    BRAID_ASSIGN(text, text_argument(annotation));
  }
  if (!out.empty()) {
    return type_error(annotation.name.place, "@rename_from stands here twice; keep one");
  }
  if (!base::is_identifier(text)) {
    return type_error(annotation.argument_place,
                      annotated == Annotated::type
                          ? "@rename_from of a type takes a type's name, such as \"Person\""
                          : "@rename_from of a property takes a property's name, such as \"age\"");
  }
  out = std::move(text);
  return Unit{};
}

Error out_of_range(ScalarKind kind) {
  return Error(
      ErrorCode::type_error,
      fmt::format("a bound is outside of what {} holds; widen the property's type or leave "
                  "that side open",
                  name_of(kind)));
}

Result<RangeLimit> whole_limit(const SignedNumber& number, ScalarKind kind) {
  const auto* magnitude = std::get_if<std::uint64_t>(&number.magnitude);
  if (magnitude == nullptr) {
    return Error(
        ErrorCode::type_error,
        fmt::format("the bounds of a property of type {} are whole numbers", name_of(kind)));
  }
  const bool narrow = kind == ScalarKind::i32 || kind == ScalarKind::u32;
  if (kind == ScalarKind::u32 || kind == ScalarKind::u64) {
    const std::uint64_t highest = narrow ? std::numeric_limits<std::uint32_t>::max()
                                         : std::numeric_limits<std::uint64_t>::max();
    if (number.negative || *magnitude > highest) return out_of_range(kind);
    return RangeLimit(*magnitude);
  }
  const std::uint64_t highest =
      narrow ? static_cast<std::uint64_t>(std::numeric_limits<std::int32_t>::max())
             : static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max());
  if (*magnitude > highest + (number.negative ? 1 : 0)) return out_of_range(kind);
  // Two's complement: the negation is right for -2^63 too.
  const std::uint64_t bits = number.negative ? ~*magnitude + 1 : *magnitude;
  return RangeLimit(static_cast<std::int64_t>(bits));
}

}  // namespace

Error type_error(const Place& place, std::string message) {
  return Error(ErrorCode::type_error, std::move(message)).at(place.span);
}

bool is_known_on_type(std::string_view name) {
  return std::find(kOnTypes.begin(), kOnTypes.end(), name) != kOnTypes.end();
}

bool is_known_on_property(std::string_view name) {
  return name == "=" ||
         std::find(kOnProperties.begin(), kOnProperties.end(), name) != kOnProperties.end();
}

namespace {

template <class Names>
std::optional<std::string_view> similar_of(std::string_view name, const Names& known) {
  return base::similar_name(name, known, [](std::string_view one) { return one; });
}

}  // namespace

std::optional<std::string_view> similar_on_type(std::string_view name) {
  return similar_of(name, kOnTypes);
}

std::optional<std::string_view> similar_on_property(std::string_view name) {
  return similar_of(name, kOnProperties);
}

Result<Notes> notes_of(const std::vector<Annotation>& annotations, Annotated annotated) {
  Notes out;
  for (const Annotation& annotation : annotations) {
    const std::string_view name = annotation.name.text;
    if (name == "description") {
      BRAID_TRY(set_once(out.description, annotation));
    } else if (name == "instruction") {
      BRAID_TRY(set_once(out.instruction, annotation));
    } else if (name == "rename_from") {
      BRAID_TRY(set_former_name(out.rename_from, annotation, annotated));
    } else if (annotated == Annotated::type && name == "embed") {
      return type_error(annotation.name.place, "@embed stands after a Vector property");
    } else if (!is_known_on_property(name)) {
      out.unknown_annotations.push_back(annotation);
    }
  }
  return out;
}

Result<RangeLimit> range_limit(const SignedNumber& number, ScalarKind kind) {
  if (columnar::is_integer(kind)) return whole_limit(number, kind);
  const double magnitude =
      std::visit([](auto value) { return static_cast<double>(value); }, number.magnitude);
  const double value = number.negative ? -magnitude : magnitude;
  if (kind == ScalarKind::f64) return RangeLimit(value);
  const auto nearest = columnar::nearest_f32(value);
  if (!nearest) return out_of_range(kind);
  return RangeLimit(double{*nearest});
}

}  // namespace braid::schema
