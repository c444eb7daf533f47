// SPDX-License-Identifier: Apache-2.0
// What the engine knows without a graph: the syntax of statements, and the fields of operations.
// Threads: any that holds the GIL.
#pragma once

#include "engine/api/call.h"
#include "engine/operations/table.h"
#include "engine/statements/language.h"
#include "engine/statements/script.h"
#include "values.h"

namespace braid::python {

/// False after a syntax error, which the graph reports when it gets the text.
inline bool script_writes(py::handle text, py::handle language, py::handle name) {
  const auto script = engine::Script::of(
      {view_of(text), view_of(name), engine::language_named(view_of(language))}, {});
  for (std::size_t i = 0; script && i < script->size(); ++i) {
    if (const Result<bool> writes = script->writes(i); writes && *writes) return true;
  }
  return false;
}

/// The offset in UTF-8 and the text of each statement of a Cypher script.
inline py::list split_cypher(py::handle given) {
  const std::string_view text = view_of(given);
  const engine::Script script = unwrap(engine::Script::of({text, {}, Language::kCypher}, {}));
  py::list statements;
  for (std::size_t i = 0; i < script.size(); ++i) {
    const std::string_view own = script.statement(i).text;
    statements.append(py::make_tuple(own.data() - text.data(), own));
  }
  return statements;
}

/// For each operation that a library can run, its fields: whether each is a flag, and its choices.
inline py::dict operation_fields() {
  py::dict operations;
  for (const ops::Operation& row : ops::all_operations()) {
    if (row.run == nullptr || !row.not_in.libraries.empty()) continue;
    py::dict fields;
    for (const ops::Field& field : row.fields) {
      py::list choices;
      for (const std::string_view choice : field.choices) choices.append(choice);
      fields[py::str(field.name)] = py::make_tuple(field.is_flag(), choices);
    }
    operations[py::str(row.name)] = fields;
  }
  return operations;
}

inline py::tuple reference_tuple(const base::Reference& found) {
  py::list fields;
  for (const base::Reference& field : found.fields) fields.append(reference_tuple(field));
  return py::make_tuple(found.is_operation, found.name, found.value, fields, found.text,
                        found.has_words);
}

/// `speller(text so far, reference)` returns the text with the reference.
inline std::string spell_references(const std::string& marked, const py::function& speller) {
  const auto append = [&](const base::Reference& found, std::string& out) {
    out = speller(out, reference_tuple(found)).cast<std::string>();
  };
  return base::spell(marked, append, api::own_marker());
}

}  // namespace braid::python
