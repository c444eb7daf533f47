// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/arguments.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "engine/operations/words.h"
#include "formats/json/json.h"

namespace braid::ops {
namespace {

Status check_one_value(const Field& field, const std::string& value) {
  if (!field.choices.empty() && std::ranges::count(field.choices, value) == 0)
    return invalid_field(field.reference(), fmt::format("\"{}\" is not one of its values: {}",
                                                        value, fmt::join(field.choices, ", ")));
  const std::string problem = field.check == nullptr ? "" : field.check(value);
  if (problem.empty()) return Unit{};
  return invalid_field(field.reference(), problem);
}

}  // namespace

Error invalid_field(std::string_view spelled, std::string_view problem) {
  return Error(ErrorCode::bad_request, fmt::format("{}: {}", spelled, problem))
      .with("option", std::string(spelled));
}

std::string Arguments::text(const Field& field) const {
  std::vector<std::string> all = texts(field);
  return all.empty() ? std::string(field.default_value) : std::move(all.back());
}

std::vector<std::string> Arguments::texts(const Field& field) const {
  if (const Value* const typed = value(field)) return {json::to_exact_text(*typed)};
  const auto found = values_.find(field.name);
  return found == values_.end() ? std::vector<std::string>() : found->second.words;
}

std::optional<std::uint64_t> Arguments::number(const Field& field) const {
  return count_of(text(field));
}

const Value* Arguments::value(const Field& field) const {
  const auto found = values_.find(field.name);
  if (found == values_.end()) return nullptr;
  const std::optional<Value>& typed = found->second.value;
  return typed ? &*typed : nullptr;
}

void Arguments::set(const Field& field, std::vector<std::string> values) {
  values_.insert_or_assign(std::string(field.name), Given{.words = std::move(values)});
}

void Arguments::set_value(const Field& field, Value value) {
  values_.insert_or_assign(std::string(field.name), Given{.value = std::move(value)});
}

Status Arguments::check_values() const {
  for (const Field& field : operation_->fields) {
    if (!has(field) && field.is_required) return invalid_field(field.reference(), "it is required");
    if (!has(field) || field.is_flag() || value(field) != nullptr) continue;
    const std::vector<std::string> given = texts(field);
    const bool is_list = field.repeats || field.is_file_list;
    if (given.empty() || std::ssize(given) % field.value_count != 0 ||
        (!is_list && std::ssize(given) != field.value_count))
      return invalid_field(field.reference(), "it has the wrong number of values");
    for (const std::string& word : given) BRAID_TRY(check_one_value(field, word));
  }
  for (const FileGroup& group : file_groups) {
    for (const FileGroup::Setting& setting : group.settings) {
      const Field& field = *operation_->find(setting.name);
      if (!field.is_flag()) BRAID_TRY(check_one_value(field, setting.value));
    }
  }
  return Unit{};
}

Status Arguments::check_together() const {
  for (const Field& field : operation_->fields) {
    if (!has(field)) continue;
    if (!field.needs.empty() && !has({.name = field.needs}))
      return invalid_field(field.reference(),
                           "it requires " + operation_->named(field.needs).reference());
    if (has({.name = field.excludes}))
      return invalid_field(field.reference(),
                           "it excludes " + operation_->named(field.excludes).reference());
  }
  const base::MarkedText problem = operation_->check == nullptr ? "" : operation_->check(*this);
  if (problem.empty()) return Unit{};
  return Error(ErrorCode::bad_request, base::with_marker(problem, base::kMarker));
}

}  // namespace braid::ops
