// SPDX-License-Identifier: Apache-2.0
// Decides whether a cell fits a type that inference has guessed. A declared type converts more: it
// reads 007 as 7, and "yes" as true.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/value_reader.h"
#include "formats/input/warnings.h"
#include "storage/schema/load_declaration.h"

namespace braid::tabular {

/// Whether `value`, which read_cell() has made of the cell for this type, says the same.
bool keeps_cell(const Cell& cell, const HeaderField& field, const Column& column,
                const columnar::PropertyType& type, const Value& value);
/// Whether only a wider type holds the cell. A number or date whose decimal mark or order is in
/// doubt needs an option instead.
bool needs_wider_type(const Cell& cell, const HeaderField& field, const Column& column,
                      const columnar::PropertyType& type);
/// The narrowest type for the values of both. It is never nullable.
columnar::PropertyType wider_type(const columnar::PropertyType& one,
                                  const columnar::PropertyType& other);
/// `subject` is like "Customer.zip".
load::ValueProblem misfit_problem(const std::string& subject, const columnar::PropertyType& type);

/// For values that are not text, if schema::guess_of() the property is kEmpty.
load::ValueProblem empty_guess_problem(const PlanIndex& plan, const schema::RecordType& type,
                                       std::size_t property, const HeaderField& field);
/// Fails if an option asks for another type where inference has chosen text. `plan` may be null.
Status check_stated_type(const schema::NamedDeclaration* plan, const schema::RecordType& type,
                         std::size_t property, const HeaderField& field);

/// A spreadsheet shows a date that has lost its format as the days since 1900. Empty for any other
/// value, or if the column is not named like a date.
load::Warning date_serial_warning(const Cell& cell, const HeaderField& field, std::uint64_t line);

/// Whether inference may add properties to the type.
bool is_inferred(const schema::NamedList& plan, bool is_edge, const std::string& type);
/// Whether it may add types to the schema.
bool has_inferred_types(const schema::NamedList& plan);
/// Whether inference could have written the type. Releases before format 12 did not record that.
bool resembles_inferred(const schema::RecordType& type);

}  // namespace braid::tabular
