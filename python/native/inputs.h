// SPDX-License-Identifier: Apache-2.0
// What a load needs of the engine: its inputs as sources, its fields, and command frames.
// Threads: any that holds the GIL. A source can be read by any thread that does not.
#pragma once

#include <cxxabi.h>

#include "base/env/real.h"
#include "blocking.h"
#include "engine/api/command_request.h"
#include "engine/local/frames.h"
#include "engine/local/local_routes.h"
#include "engine/operations/table.h"
#include "formats/input/input_paths.h"
#include "formats/input/tabular/sqlite/journals.h"
#include "values.h"

namespace braid::python {

inline Result<std::size_t> call_reader(py::handle read, char* out, std::size_t size) {
  PyObject* const piece = PyObject_CallFunction(read.ptr(), "n", static_cast<Py_ssize_t>(size));
  Result<std::size_t> count = Error(ErrorCode::bad_request, "the input has raised an exception");
  Py_buffer view = {};
  if (piece != nullptr && PyObject_GetBuffer(piece, &view, PyBUF_SIMPLE) == 0) {
    count = std::string_view(static_cast<const char*>(view.buf), static_cast<std::size_t>(view.len))
                .copy(out, size);
    PyBuffer_Release(&view);
  }
  PyErr_Clear();
  Py_XDECREF(piece);
  return count;
}

/// `read(size)` returns at most that many bytes, and keeps its own exception. It must outlive the
/// result.
inline local::ReadBytes bytes_from(py::handle read) {
  if (read.is_none()) return {};
  return [read](char* out, std::size_t size) -> Result<std::size_t> {
    try {
      const PyGILState_STATE state = PyGILState_Ensure();
      Result<std::size_t> count = call_reader(read, out, size);
      PyGILState_Release(state);
      return count;
    } catch (const abi::__forced_unwind&) {
      for (;;) ::pause();  // as in ~WithoutGil()
    }
  };
}

/// `take(bytes)` must outlive the result. Its exceptions are ignored.
inline std::function<void(std::string_view)> bytes_to(py::handle take) {
  if (take.is_none()) return {};
  return [take](std::string_view bytes) {
    try {
      const PyGILState_STATE state = PyGILState_Ensure();
      PyObject* const piece =
          PyBytes_FromStringAndSize(bytes.data(), static_cast<Py_ssize_t>(bytes.size()));
      if (piece != nullptr) Py_DecRef(PyObject_CallOneArg(take.ptr(), piece));
      PyErr_Clear();
      Py_DecRef(piece);
      PyGILState_Release(state);
    } catch (const abi::__forced_unwind&) {
      for (;;) ::pause();  // as in ~WithoutGil()
    }
  };
}

/// The result must not outlive `bytes`.
inline local::ReadBytes bytes_in(std::string_view bytes) {
  return [bytes](char* out, std::size_t size) mutable -> Result<std::size_t> {
    const std::size_t count = bytes.copy(out, size);
    bytes.remove_prefix(count);
    return count;
  };
}

/// `inputs` maps each name to a path or to a reader. The result must not outlive the arguments.
inline local::RouteRequest framed_request(const std::string& path, const py::bytes& frames,
                                          const py::dict& inputs) {
  local::RouteRequest request{
      .path = path, .body = {"", bytes_in(frames)}, .wants_references = true};
  for (const auto& [name, content] : inputs) {
    LoadSource source = PyBytes_Check(content.ptr())
                            ? LoadSource::from_file(content.cast<std::string>())
                            : LoadSource{"", bytes_from(content)};
    source.name = view_of(name);
    request.inputs.push_back(std::move(source));
  }
  return request;
}

inline std::vector<std::string> strings_in(const py::iterable& items) {
  std::vector<std::string> strings;
  for (const py::handle item : items) strings.push_back(item.cast<std::string>());
  return strings;
}

inline py::list list_of_bytes(const std::vector<std::string>& strings) {
  py::list items;
  for (const std::string& text : strings) items.append(py::bytes(text));
  return items;
}

/// The kind and the parts of each frame. An error becomes one part, in the JSON of the HTTP API.
inline py::list response_frames(const py::bytes& response) {
  using local::FrameKind;
  const local::ReadBytes read = bytes_in(response);
  py::list frames;
  for (bool has_ended = false; !has_ended;) {
    local::Frame frame = unwrap(local::read_frame(read));
    has_ended = frame.kind == FrameKind::kEnd;
    const std::size_t error_part = has_ended ? 1 : 3;
    if ((has_ended || frame.kind == FrameKind::kBadRow) && frame.parts.size() > error_part) {
      frame.parts[error_part] = local::error_json(local::error_in(frame, error_part));
      frame.parts.resize(error_part + 1);
    }
    frames.append(py::make_tuple(static_cast<char>(frame.kind), list_of_bytes(frame.parts)));
  }
  return frames;
}

/// For each field: its spelling, whether it is a flag, and whether each input can have its own.
inline py::dict command_fields(const std::string& name) {
  py::dict fields;
  for (const ops::Operation& row : ops::all_operations()) {
    if (row.name != name) continue;
    for (const ops::Field& field : row.fields) {
      if (field.is_local && !field.is_file() && row.name != "init") continue;
      fields[py::str(field.name)] = py::make_tuple(field.spelled(), field.is_flag(),
                                                   api::file_setting(row, field.name) != nullptr);
    }
  }
  return fields;
}

inline void bind_inputs(py::module_& scope) {
  scope.attr("frames_type") = local::kFramesType;
  scope.def("make_frame", [](char kind, const py::iterable& parts) {
    std::string frame;
    local::append_frame(frame, static_cast<local::FrameKind>(kind), strings_in(parts));
    return py::bytes(frame);
  });
  scope.def("response_frames", response_frames);
  scope.def("command_fields", command_fields);
  scope.def("check_upload", [](const std::string& path) {
    unwrap(tabular::sqlite::check_journals(env::posix_file_system(), path));
  });
  scope.def("expand_paths", [](const py::iterable& given) {
    const std::vector<std::string> names = strings_in(given);
    const load::InputPaths found = unwrap(
        without_gil([&] { return load::expand_input_paths(env::posix_file_system(), names); }));
    std::vector<std::string> locations;
    for (const std::string& file : found.files)
      locations.push_back(file == "-" ? file : found.locations.at(file));
    return py::make_tuple(list_of_bytes(found.files), list_of_bytes(locations),
                          list_of_bytes(found.notes));
  });
}

}  // namespace braid::python
