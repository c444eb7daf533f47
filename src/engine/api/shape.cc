// SPDX-License-Identifier: Apache-2.0
#include "engine/api/shape.h"

#include <utility>

namespace braid::api::shape {

Field text(const char* name, const char* help) { return {name, Field::Type::kString, help}; }
Field integer(const char* name, const char* help) { return {name, Field::Type::kInteger, help}; }
Field number(const char* name, const char* help) { return {name, Field::Type::kNumber, help}; }
Field flag(const char* name, const char* help) { return {name, Field::Type::kBoolean, help}; }
Field any(const char* name, const char* help) { return {name, Field::Type::kAny, help}; }

Field choice(const char* name, std::vector<std::string> choices, const char* help) {
  return {.name = name, .help = help, .choices = std::move(choices)};
}

Field object(const char* name, Fields members, const char* help) {
  return {.name = name, .type = Field::Type::kObject, .help = help, .members = std::move(members)};
}

Field required(Field field) {
  field.is_required = true;
  return field;
}

Field list(Field field) {
  field.is_list = true;
  return field;
}

Field nullable(Field field) {
  field.is_nullable = true;
  return field;
}

Fields join(Fields first, const Fields& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

Field branch() {
  return text("branch", "The branch; by default the caller's home branch, or main");
}

Field snapshot() {
  return text("snapshot",
              "Read an earlier state: a commit, a tag, a revision such as HEAD~2, or a time");
}

Field next_page_token() {
  return text("next_page_token", "The page_token of the next page; absent on the last page");
}

}  // namespace braid::api::shape
