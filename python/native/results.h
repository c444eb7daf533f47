// SPDX-License-Identifier: Apache-2.0
// Converts the rows and columns of a result to Python objects.
// Threads: any that holds the GIL.
#pragma once

#include <algorithm>
#include <vector>

#include "blocking.h"
#include "engine/api/response.h"
#include "engine/api/typed_json.h"
#include "formats/json/json.h"
#include "values.h"

namespace braid::python {

/// Converts the cells of one part, without a Value for each where it can.
class CellReader {
 public:
  explicit CellReader(const capi::Table::Part& part) : part_(part) {
    const auto* const common = part.element.as<Value::Object>();
    if (common == nullptr) return;
    labels_ = header_object(common->values[capi::Table::Part::kLabelsMember]);
    for (const capi::Table::Part& member : part.members) members_.emplace_back(member);
    for (const std::string& name : common->names) names_.emplace_back(name);
    for (std::size_t i = header_members(part.element.tag()); i < names_.size(); ++i) {
      if (!part.members[i].array || part.members[i].array->null_count() > 0) break;
      if (!leading_properties_) leading_properties_ = py::dict();
      leading_properties_[names_[i]] = py::none();
    }
  }

  py::object operator[](std::size_t row) const {
    if (!part_.values.empty()) return to_python(part_.values[row]);
    if (part_.array ? part_.array->is_null(row) : part_.is_null(row)) return py::none();
    if (!part_.array) return element_at(row);
    switch (part_.type.kind) {
      case columnar::ScalarKind::i64: return py::int_(part_.array->values<std::int64_t>()[row]);
      case columnar::ScalarKind::f64: return py::float_(part_.array->values<double>()[row]);
      case columnar::ScalarKind::string: return py::str(part_.array->bytes(row));
      default: return to_python(part_[row]);
    }
  }

 private:
  py::object element_at(std::size_t row) const {
    const Value::Tag tag = part_.element.tag();
    const py::dict properties =
        checked(leading_properties_ ? PyDict_Copy(leading_properties_.ptr()) : PyDict_New());
    for (std::size_t i = header_members(tag); i < members_.size(); ++i) {
      if (const py::object value = members_[i][row]; !value.is_none())
        properties[names_[i]] = value;
    }
    const auto header = [&](std::size_t i) {
      return i == capi::Table::Part::kLabelsMember ? labels_ : members_[i][row];
    };
    return element_object(tag, header, properties);
  }

  const capi::Table::Part& part_;
  // Of nodes and edges.
  std::vector<CellReader> members_;
  std::vector<py::str> names_;
  py::object labels_;
  /// A dict with the first properties, which no row lacks. Copying it is quicker than inserting
  /// them.
  py::object leading_properties_;
};

/// Appends the rows from `begin` up to `end` of a chunk, as instances of a tuple class.
inline void append_rows(const capi::Table::Chunk& chunk, std::size_t begin, std::size_t end,
                        PyTypeObject* type, py::list& out) {
  const std::vector<CellReader> readers(chunk.parts.begin(), chunk.parts.end());
  const bool has_only_scalars =
      type->tp_dictoffset == 0 && std::ranges::all_of(chunk.parts, [](const auto& part) {
        return part.values.empty() && part.members.empty();
      });
  for (std::size_t row = begin; row < end; ++row) {
    const py::tuple cells(readers.size());
    for (std::size_t column = 0; column < readers.size(); ++column)
      cells[column] = readers[column][row];
    const py::object made =
        checked(PyTuple_Type.tp_new(type, py::make_tuple(cells).ptr(), nullptr));
    // Such a row is in no cycle. The garbage collector finds that out only for plain tuples.
    if (has_only_scalars && type != &PyTuple_Type) PyObject_GC_UnTrack(made.ptr());
    out.append(made);
  }
}

inline py::list table_rows(const capi::Table& table, std::size_t begin, std::size_t end,
                           const py::type& row_class) {
  auto* const type = reinterpret_cast<PyTypeObject*>(row_class.ptr());
  if (PyType_IsSubtype(type, &PyTuple_Type) == 0) throw py::type_error("expected a tuple class");
  py::list rows;
  auto chunk = std::ranges::partition_point(
      table.chunks, [&](const auto& each) { return each.first_row + each.rows <= begin; });
  for (; chunk != table.chunks.end() && chunk->first_row < end; ++chunk) {
    append_rows(*chunk, begin - std::min(begin, chunk->first_row),
                std::min(end - chunk->first_row, chunk->rows), type, rows);
  }
  return rows;
}

/// The state for pickle: each chunk as a server would send it. An empty table has one piece too.
inline py::list table_pieces(const capi::Table& table) {
  py::list pieces;
  for (std::size_t i = 0; i < std::max<std::size_t>(table.chunks.size(), 1); ++i) {
    check_signals();
    pieces.append(py::bytes(without_gil([&] {
      engine::TypedResult rows{{}, table.declared};
      rows.result.columns = table.columns;
      for (std::size_t row = 0; i < table.chunks.size() && row < table.chunks[i].rows; ++row) {
        Value::List& cells = rows.result.rows.emplace_back();
        for (const capi::Table::Part& part : table.chunks[i].parts) cells.push_back(part[row]);
      }
      return api::with_typed_rows(json::object({{"warnings", api::text_list(table.warnings)}}),
                                  rows);
    })));
  }
  return pieces;
}

inline std::shared_ptr<capi::Table> table_of_pieces(const py::list& pieces) {
  std::shared_ptr<capi::Table> whole;
  for (const py::handle piece : pieces) {
    const auto text = piece.cast<std::string>();
    capi::Table next =
        capi::Table::of(unwrap(without_gil([&] { return api::parse_typed_rows(text); })));
    std::vector<capi::Table::Chunk> chunks = std::exchange(next.chunks, {});
    if (!whole) whole = std::make_shared<capi::Table>(next);
    if (next.columns != whole->columns) throw py::value_error("the pieces have different columns");
    for (capi::Table::Chunk& chunk : chunks) {
      chunk.first_row = whole->size();
      whole->chunks.push_back(std::move(chunk));
    }
  }
  return whole;
}

}  // namespace braid::python
