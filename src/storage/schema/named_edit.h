// SPDX-License-Identifier: Apache-2.0
// Creates and drops named declarations, with the rules of Cypher's CREATE and DROP.
// Layer: schema.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "braid/result.h"
#include "braid/warning.h"
#include "storage/schema/schema.h"

namespace braid::schema {

struct NamedEdit {
  enum class Action : std::uint8_t { create, drop_index, drop_constraint, drop_all_indexes };
  Action action = Action::create;
  /// A drop uses only its name.
  NamedDeclaration declaration;
  /// IF EXISTS or IF NOT EXISTS.
  bool is_conditional = false;

  bool creates_range_index() const {
    return action == Action::create && declaration.kind == NamedDeclaration::Kind::range;
  }
};

/// Depends only on the rest of the declaration, so two branches that add the same one agree.
std::string generated_name(NamedDeclaration declaration);

/// Returns warnings. Errors: `already_exists` and `not_found` {name, reason}; `type_error`.
/// Requires: `document` is a copy of that of `base`.
Result<std::vector<Warning>> apply_edits(const Schema& base, Document& document,
                                         std::span<const NamedEdit> edits);

}  // namespace braid::schema
