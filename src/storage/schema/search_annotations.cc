// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/search_annotations.h"

#include <algorithm>
#include <string>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "storage/schema/text_analyzers.h"

namespace braid::schema {
namespace {

/// The word or string in `@name(...)`; nothing if there is no such annotation.
Result<std::optional<std::string_view>> word_argument(std::span<const Annotation> annotations,
                                                      std::string_view name,
                                                      std::string_view if_absent) {
  for (const Annotation& annotation : annotations) {
    if (annotation.name.text != name) continue;
    if (annotation.argument.index() == 0) return std::optional(if_absent);
    const auto* const word = std::get_if<Annotation::Identifier>(&annotation.argument);
    const std::string* const text =
        word != nullptr ? &word->text
                        : std::get_if<std::string>(std::get_if<Literal>(&annotation.argument));
    if (text == nullptr || !annotation.named_arguments.empty())
      return Error(ErrorCode::type_error, fmt::format("@{} takes one name", name));
    return std::optional<std::string_view>(*text);
  }
  return std::optional<std::string_view>();
}

}  // namespace

Result<Metric> metric_named(std::string_view name) {
  if (name == "l2") return Metric::l2;
  if (name == "cosine") return Metric::cosine;
  if (name == "dot") return Metric::dot;
  return Error(ErrorCode::type_error,
               fmt::format(R"(there is no distance "{}"; use "l2", "cosine" or "dot")", name));
}

Result<std::optional<std::string_view>> declared_language(std::span<const Annotation> annotations) {
  BRAID_ASSIGN(const auto name, word_argument(annotations, "fulltext", kDefaultLanguage));
  if (!name) return name;
  const auto languages = search_languages();
  const auto known = std::ranges::find(languages, *name);
  if (known != languages.end()) return std::optional(*known);
  return Error(ErrorCode::type_error, fmt::format("@fulltext has no language \"{}\"; use one of {}",
                                                  *name, fmt::join(languages, ", ")));
}

Result<std::string_view> language_of_analyzer(std::string_view analyzer) {
  std::vector<std::string_view> names;
  for (const TextAnalyzer& each : text_analyzers()) {
    if (each.name == analyzer) return std::string_view(each.language);
    names.push_back(each.name);
  }
  return Error(ErrorCode::type_error, fmt::format("there is no analyzer \"{}\"; use one of {}",
                                                  analyzer, fmt::join(names, ", ")));
}

Result<Metric> declared_metric(std::span<const Annotation> annotations) {
  BRAID_ASSIGN(const auto name, word_argument(annotations, "distance", ""));
  return metric_named(name.value_or("l2"));
}

Status check_search_annotation(const Annotation& annotation, const TypeExpression& type) {
  if (annotation.name.text == "distance") {
    BRAID_TRY(declared_metric({&annotation, 1}));
    const bool has_floats =
        type.kind == columnar::ScalarKind::f32 || type.kind == columnar::ScalarKind::f64;
    if (type.shape == columnar::Shape::vector ||
        (type.shape == columnar::Shape::list && (has_floats || columnar::is_integer(type.kind))))
      return Unit{};
    return Error(ErrorCode::type_error, "@distance has no effect here; it applies to a Vector");
  }
  BRAID_TRY(declared_language({&annotation, 1}));
  if (type.kind == columnar::ScalarKind::string) return Unit{};
  return Error(ErrorCode::type_error, "@fulltext has no effect here; it applies to a String");
}

}  // namespace braid::schema
