// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/lint.h"

#include <variant>

#include <fmt/format.h>

#include "storage/schema/annotation_rules.h"
#include "storage/schema/search_annotations.h"

namespace braid::schema {
namespace {

class Linter {
 public:
  void operator()(const InterfaceDeclaration& declaration) {
    of_properties(declaration.name.text, declaration.properties);
  }
  void operator()(const NodeDeclaration& declaration) {
    of_type(declaration.name.text, declaration.annotations);
    of_properties(declaration.name.text, declaration.properties);
  }
  void operator()(const EdgeDeclaration& declaration) {
    std::vector<Annotation> annotations = declaration.annotations;
    std::erase_if(annotations,
                  [](const Annotation& each) { return each.name.text == "transitive"; });
    of_type(declaration.name.text, annotations);
    of_properties(declaration.name.text, declaration.properties);
  }

  std::vector<Finding> take() && { return std::move(findings_); }

 private:
  void of_type(const std::string& type, const std::vector<Annotation>& annotations) {
    for (const Annotation& annotation : annotations) {
      if (!is_known_on_type(annotation.name.text)) unknown(annotation, type, "");
    }
  }

  void of_properties(const std::string& type, const std::vector<PropertyDeclaration>& properties) {
    for (const PropertyDeclaration& property : properties) {
      for (const Annotation& annotation : property.annotations) {
        if (is_known_on_property(annotation.name.text)) continue;
        if (annotation.name.text != "fulltext" && annotation.name.text != "distance") {
          unknown(annotation, type, property.name.text);
        } else if (const Status valid = check_search_annotation(annotation, property.type);
                   !valid) {
          findings_.push_back({Severity::warning, "L203", valid.error().message(),
                               annotation.name.place.span, type, property.name.text});
        }
      }
    }
  }

  void unknown(const Annotation& annotation, const std::string& type, const std::string& property) {
    const std::string& name = annotation.name.text;
    const auto meant = property.empty() ? similar_on_type(name) : similar_on_property(name);
    std::string message = fmt::format(
        "@{} is not an annotation that Braid knows; it is kept and has no effect", name);
    if (meant == "key") message += fmt::format(", so that {} is no key of {}", property, type);
    if (name == "default") message += "; write a default after the type, as in count: I32 = 0";
    if (meant) message += fmt::format("; did you mean @{}?", *meant);
    findings_.push_back({Severity::warning, "L203", std::move(message), annotation.name.place.span,
                         type, property});
  }

  std::vector<Finding> findings_;
};

}  // namespace

std::string_view name_of(Severity severity) {
  return severity == Severity::error ? "error" : "warning";
}

std::vector<Finding> lint(const Schema& schema) {
  Linter linter;
  for (const Declaration& declaration : schema.document().declarations) {
    std::visit(linter, declaration);
  }
  return std::move(linter).take();
}

}  // namespace braid::schema
