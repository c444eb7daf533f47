// SPDX-License-Identifier: Apache-2.0
// Converts values and errors between the engine and Python. braid/_values.py handles the types that
// are not built into Python.
// Threads: any that holds the GIL.
#pragma once

#include <string>
#include <type_traits>
#include <utility>

#include <pybind11/pybind11.h>

#include "base/value/document.h"
#include "base/value/document_text.h"
#include "clients/capi/arrow_stream.h"
#include "clients/capi/connection.h"
#include "query/datum/convert.h"

namespace braid::python {

namespace py = pybind11;

/// Functions of the package. They are never released.
struct Hooks {
  py::handle make_error;
  py::handle simplify;
  py::handle from_tagged;
  py::handle from_days;
  py::handle from_ms;
};
inline Hooks hooks;

[[noreturn]] inline void raise_error(const Error& error) {
  const py::object exception = hooks.make_error(py::bytes(local::error_json(error)));
  PyErr_SetObject(py::type::handle_of(exception).ptr(), exception.ptr());
  throw py::error_already_set();
}

template <class T>
T unwrap(Result<T> result) {
  if (!result) raise_error(result.error());
  return *std::move(result);
}

/// Valid while the string exists.
inline std::string_view view_of(py::handle text) {
  if (!PyUnicode_Check(text.ptr())) {
    raise_error({ErrorCode::type_error,
                 std::string("expected a str, but got ") + Py_TYPE(text.ptr())->tp_name});
  }
  Py_ssize_t size = 0;
  const char* const data = PyUnicode_AsUTF8AndSize(text.ptr(), &size);
  if (data != nullptr) return {data, static_cast<std::size_t>(size)};
  PyErr_Clear();
  raise_error(
      {ErrorCode::type_error, "a str contains a lone surrogate; pass binary data as bytes"});
}

inline Value integer_value(py::handle number) {
  int overflow = 0;
  const std::int64_t small = PyLong_AsLongLongAndOverflow(number.ptr(), &overflow);
  if (overflow == 0) return small;
  const std::uint64_t large = PyLong_AsUnsignedLongLong(number.ptr());
  if (PyErr_Occurred() == nullptr) return large;
  PyErr_Clear();
  raise_error({ErrorCode::type_error, "an integer does not fit in 64 bits; pass a float or a str"});
}

inline Value to_value(py::handle given, std::size_t depth = 0) {
  PyObject* const raw = given.ptr();
  if (given.is_none()) return {};
  if (PyBool_Check(raw)) return raw == Py_True;
  if (PyLong_Check(raw)) return integer_value(given);
  if (PyUnicode_Check(raw)) return std::string(view_of(given));
  if (PyFloat_Check(raw)) return PyFloat_AS_DOUBLE(raw);
  if (PyBytes_Check(raw)) return Blob{given.cast<std::string>()};
  if (depth > columnar::kDocumentDepthMax)
    raise_error({ErrorCode::resource_limit, "a value contains itself or has more than 128 levels"});
  // A hook can run any code, which may change the container.
  const auto held = py::reinterpret_borrow<py::object>(given);
  if (PyList_Check(raw) || PyTuple_Check(raw)) {
    Value::List list;
    for (const py::handle item : held) list.push_back(to_value(item, depth + 1));
    return list;
  }
  if (PyDict_Check(raw)) {
    Value::Object object;
    for (const auto& [name, member] : py::reinterpret_borrow<py::dict>(held)) {
      object.names.emplace_back(view_of(name));
      object.values.push_back(to_value(member, depth + 1));
    }
    return object;
  }
  const auto [tag, content] = hooks.simplify(held).cast<std::pair<std::uint8_t, py::object>>();
  if (tag == 0) return to_value(content, depth + 1);
  return unwrap(columnar::canonical_temporal(static_cast<Value::Tag>(tag), view_of(content)));
}

inline Parameters to_parameters(py::handle given) {
  Parameters out;
  if (given.is_none()) return out;
  if (!PyDict_Check(given.ptr()) && !py::hasattr(given, "keys"))
    raise_error({ErrorCode::type_error, "the parameters must be a mapping from names to values"});
  for (const auto& [name, value] : py::dict(py::reinterpret_borrow<py::object>(given))) {
    Value& slot = out[std::string(view_of(name))];
    slot = to_value(value);
  }
  return out;
}

inline py::object to_python(const Value& value);

struct ToPython {
  py::object operator()(Null /*null*/) const { return py::none(); }
  py::object operator()(bool value) const { return py::bool_(value); }
  py::object operator()(std::integral auto value) const { return py::int_(value); }
  py::object operator()(double value) const { return py::float_(value); }
  py::object operator()(float value) const {
    return py::float_(datum::widen(value, datum::F32As::decimal));
  }
  py::object operator()(const std::string& value) const { return py::str(value); }
  py::object operator()(const Blob& value) const { return py::bytes(value.bytes); }
  py::object operator()(Date value) const { return hooks.from_days(value.days); }
  py::object operator()(DateTime value) const { return hooks.from_ms(value.ms); }
  template <class T>
  py::object operator()(const std::vector<T>& items) const {
    py::list list;
    for (const T& item : items) list.append(to_python(item));
    return list;
  }
  py::object operator()(const Value::Object& object) const {
    py::dict members;
    for (std::size_t i = 0; i < object.names.size(); ++i)
      members[py::str(object.names[i])] = to_python(object.values[i]);
    return members;
  }
};

inline py::object to_python(const Value& value) {
  py::object plain = std::visit(ToPython(), value.variant());
  if (value.tag() != Value::Tag::kNone)
    return hooks.from_tagged(static_cast<int>(value.tag()), plain);
  if (!plain.is_none() || value.is_null()) return plain;
  // A date beyond Python's years.
  const Value::Tag tag = value.is<Date>() ? Value::Tag::kDate : Value::Tag::kZonedDateTime;
  return hooks.from_tagged(static_cast<int>(tag), capi::text_of(value));
}

}  // namespace braid::python
