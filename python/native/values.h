// SPDX-License-Identifier: Apache-2.0
// Converts values and errors between the engine and Python. braid/_values.py handles the types that
// are not built into Python.
// Threads: any that holds the GIL.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string>
#include <type_traits>
#include <utility>

#include <pybind11/pybind11.h>
// It needs Python.h, which pybind11 includes.
#include <datetime.h>

#include "base/temporal/calendar.h"
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "clients/capi/arrow_stream.h"
#include "clients/capi/connection.h"
#include "query/datum/convert.h"
#include "base/value/float_list.h"
#include <memory>
#include "base/value/fields.h"
#include "base/value/value_codec.h"

namespace braid::python {

namespace py = pybind11;

/// Functions and classes of the package. They are never released.
struct Hooks {
  py::handle make_error;
  py::handle simplify;
  py::handle from_tagged;
  py::handle node_class;
  py::handle edge_class;
};
inline Hooks hooks;

[[noreturn]] inline void raise_error(const Error& error) {
  const py::object exception =
      hooks.make_error(py::bytes(local::error_json(base::with_marker(error, api::own_marker()))));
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

/// The numbers of a contiguous NumPy array of one dimension, if they are F32 or F64. A subclass may
/// mean more than its buffer says, as a masked array does.
inline std::optional<Value> array_floats(py::handle given) {
  if (std::string_view(Py_TYPE(given.ptr())->tp_name) != "numpy.ndarray") return std::nullopt;
  Py_buffer buffer;
  if (PyObject_GetBuffer(given.ptr(), &buffer, PyBUF_ND | PyBUF_FORMAT) != 0) {
    PyErr_Clear();
    return std::nullopt;
  }
  const std::unique_ptr<Py_buffer, decltype(&PyBuffer_Release)> held(&buffer, PyBuffer_Release);
  const std::string_view format = buffer.format;
  if (buffer.ndim != 1 || (format != "f" && format != "d")) return std::nullopt;
  using enum columnar::FloatSpan::Layout;
  return columnar::float_list(
      {{static_cast<const char*>(buffer.buf), static_cast<std::size_t>(buffer.len)},
       format == "f" ? kSingles : kDoubles});
}

/// The numbers of a long list or tuple that has only floats.
inline std::optional<Value> sequence_floats(PyObject* given) {
  const std::span items(PySequence_Fast_ITEMS(given), static_cast<std::size_t>(Py_SIZE(given)));
  if (items.size() < columnar::kPackedFloatsMin || !PyFloat_Check(items[0])) return std::nullopt;
  std::vector<double> numbers;
  numbers.reserve(items.size());
  for (PyObject* const item : items) {
    if (!PyFloat_Check(item)) return std::nullopt;
    numbers.push_back(PyFloat_AS_DOUBLE(item));
  }
  return columnar::float_list(columnar::FloatSpan(std::span<const double>(numbers)));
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
  if (auto floats = array_floats(given)) return *std::move(floats);
  if (PyList_Check(raw) || PyTuple_Check(raw)) {
    const bool is_plain = PyList_CheckExact(raw) || PyTuple_CheckExact(raw);
    if (auto floats = is_plain ? sequence_floats(raw) : std::nullopt) return *std::move(floats);
    Value::List list;
    list.reserve(static_cast<std::size_t>(Py_SIZE(raw)));
    for (const py::handle item : held) list.push_back(to_value(item, depth + 1));
    return list;
  }
  if (PyDict_Check(raw)) {
    Value::Object object;
    object.names.reserve(static_cast<std::size_t>(PyDict_Size(raw)));
    object.values.reserve(object.names.capacity());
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

/// Takes the result of a function of Python's C API.
inline py::object checked(PyObject* made) {
  if (made == nullptr) throw py::error_already_set();
  return py::reinterpret_steal<py::object>(made);
}

/// A date, or with `ms` since midnight a datetime in UTC. None beyond Python's years.
inline py::object calendar_object(std::int64_t days, std::optional<int> ms) {
  if (PyDateTimeAPI == nullptr) PyDateTime_IMPORT;
  if (PyDateTimeAPI == nullptr) throw py::error_already_set();
  const temporal::CivilDate date = temporal::civil_date(days);
  if (date.year < 1 || date.year > 9999) return py::none();
  const auto year = static_cast<int>(date.year);
  const auto month = static_cast<int>(date.month);
  const auto day = static_cast<int>(date.day);
  if (!ms) return checked(PyDate_FromDate(year, month, day));
  return checked(PyDateTimeAPI->DateTime_FromDateAndTime(
      year, month, day, *ms / 3'600'000, *ms / 60'000 % 60, *ms / 1000 % 60, *ms % 1000 * 1000,
      PyDateTime_TimeZone_UTC, PyDateTimeAPI->DateTimeType));
}

/// The members that come before the properties of a node or edge. The first is the id.
inline std::size_t header_members(Value::Tag tag) { return tag == Value::Tag::kEdge ? 4 : 2; }

/// A Node or Edge from `header(i)` and its properties. The constructor of a frozen dataclass would
/// take longer than all the rest.
template <class Header>
py::object element_object(Value::Tag tag, const Header& header, const py::object& properties) {
  const auto name = [](const char* text) {
    return checked(PyUnicode_InternFromString(text)).release();
  };
  static const std::array kNodeFields = {name("id"), name("labels"), name("properties")};
  static const std::array kEdgeFields = {name("id"), name("type"), name("source"), name("target"),
                                         name("properties")};
  const bool is_edge = tag == Value::Tag::kEdge;
  auto* const type =
      reinterpret_cast<PyTypeObject*>((is_edge ? hooks.edge_class : hooks.node_class).ptr());
  py::object out = checked(type->tp_alloc(type, 0));
  for (std::size_t i = 0; i <= header_members(tag); ++i) {
    const py::object field = i < header_members(tag) ? header(i) : properties;
    if (PyObject_GenericSetAttr(out.ptr(), (is_edge ? kEdgeFields[i] : kNodeFields[i]).ptr(),
                                field.ptr()) != 0)
      throw py::error_already_set();
  }
  return out;
}

inline py::object header_object(const Value& member) {
  const py::object plain = to_python(member);
  return member.is<Value::List>() ? py::tuple(plain) : plain;
}

/// Whether it is a node or edge with the usual header, and without escaped property names.
inline bool is_plain_element(const Value& value) {
  const auto* const object = value.as<Value::Object>();
  const std::size_t header = header_members(value.tag());
  if (object == nullptr || object->names.size() < header) return false;
  const std::span<const std::string> names = object->names;
  const auto starts_with = [&](std::initializer_list<std::string_view> usual) {
    return std::ranges::equal(names.first(header), usual);
  };
  return (value.tag() == Value::Tag::kNode ? starts_with({"@id", "@labels"})
                                           : starts_with({"@id", "@type", "@src", "@dst"})) &&
         std::ranges::none_of(names.subspan(header),
                              [](const std::string& name) { return name.starts_with('@'); });
}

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
  py::object operator()(Date value) const { return calendar_object(value.days, std::nullopt); }
  py::object operator()(DateTime value) const {
    constexpr std::int64_t kDayMs = temporal::kDayNs / temporal::kMillisecondNs;
    return calendar_object(temporal::floor_div(value.ms, kDayMs),
                           static_cast<int>(temporal::floor_mod(value.ms, kDayMs)));
  }
  template <class T>
  py::object operator()(const std::vector<T>& items) const {
    py::list list;
    for (const T& item : items) list.append(to_python(item));
    return list;
  }
  py::object operator()(const Value::Vector& vector) const {
    return (*this)(columnar::FloatSpan(std::span(vector)));
  }
  py::object operator()(const columnar::FloatSpan& floats) const {
    py::list list(floats.size());
    floats.for_each([&list](std::size_t at, double number) {
      PyList_SET_ITEM(list.ptr(), static_cast<Py_ssize_t>(at), py::float_(number).release().ptr());
    });
    return list;
  }
  py::object operator()(const Value::Object& object, std::size_t first = 0) const {
    py::dict members;
    for (std::size_t i = first; i < object.names.size(); ++i) {
      const bool is_second_version = i > first && object.names[i - 1] == "before";
      members[py::str(object.names[i])] =
          is_second_version ? later_version(object.values[i], object.values[i - 1], members["before"])
                            : to_python(object.values[i]);
    }
    return members;
  }

  /// Converts the properties of a row after a change. A vector that it had before is a copy of that
  /// list in `made`, so the two share their floats.
  static py::object later_version(const Value& later, const Value& earlier, const py::object& made) {
    const auto* const is = later.as<Value::Object>();
    const auto* const was = earlier.as<Value::Object>();
    if (is == nullptr || was == nullptr || later.tag() != Value::Tag::kNone || !PyDict_Check(made.ptr()))
      return to_python(later);
    py::dict members;
    for (std::size_t i = 0; i < is->names.size(); ++i) {
      const Value& value = is->values[i];
      const py::str name(is->names[i]);
      const bool is_vector = value.packed() != nullptr || value.is<Value::Vector>();
      const Value* const twin = is_vector ? columnar::find_field(*was, is->names[i]) : nullptr;
      members[name] = twin != nullptr && columnar::same_value(*twin, value)
                          ? checked(PySequence_List(py::object(made[name]).ptr()))
                          : to_python(value);
    }
    return members;
  }
};

inline py::object to_python(const Value& value) {
  if (const auto floats = columnar::floats_of(value)) return ToPython()(*floats);
  if (is_plain_element(value)) {
    const Value::Object& object = *value.as<Value::Object>();
    return element_object(
        value.tag(), [&](std::size_t i) { return header_object(object.values[i]); },
        ToPython()(object, header_members(value.tag())));
  }
  py::object plain = std::visit(ToPython(), value.variant());
  if (value.tag() != Value::Tag::kNone)
    return hooks.from_tagged(static_cast<int>(value.tag()), plain);
  if (!plain.is_none() || value.is_null()) return plain;
  // A date beyond Python's years.
  const Value::Tag tag = value.is<Date>() ? Value::Tag::kDate : Value::Tag::kZonedDateTime;
  return hooks.from_tagged(static_cast<int>(tag), capi::text_of(value));
}

}  // namespace braid::python
