// SPDX-License-Identifier: Apache-2.0
// Exports a graph to files, from this process, a holder or a server.
// Threads: any that holds the GIL.
#pragma once

#include "blocking.h"
#include "engine/local/file_export.h"
#include "engine/local/holder.h"
#include "values.h"

namespace braid::python {

inline py::tuple exported_files(const local::ExportedFiles& files) {
  py::list paths;
  for (const std::string& path : files.paths) paths.append(py::bytes(path));
  return py::make_tuple(paths, ToPython()(files.notes));
}

/// None if the answer was lost or abandoned.
inline py::object export_from_holder(const local::FileExport& wanted, local::Guest& guest,
                                     const Cancellation& interrupted, const Cancellation& closed) {
  const auto poll = [interrupted, closed]() -> Status {
    if (!interrupted.is_cancelled() && !closed.is_cancelled()) return Unit{};
    return Error(ErrorCode::unavailable, "the call was abandoned");
  };
  auto files = without_gil([&]() -> Result<local::ExportedFiles> {
    BRAID_TRY(guest.send({.path = "commands/export",
                          .headers = {{"content-type", std::string(local::kFramesType)}},
                          .body = LoadSource::from_text("", wanted.request()),
                          .poll = poll}));
    return wanted.receive([&](char* out, std::size_t size) -> Result<std::size_t> {
      BRAID_TRY(poll());
      return guest.read(out, size);
    });
  });
  if (!files && files.error().code() == ErrorCode::unavailable) return py::none();
  return exported_files(unwrap(std::move(files)));
}

/// `read(size)` returns bytes of the response. It releases the GIL while it waits.
inline py::tuple receive_export(const local::FileExport& wanted, const py::function& read) {
  return exported_files(unwrap(wanted.receive([&](char* out, std::size_t size) {
    const py::bytes piece = read(size);
    return Result<std::size_t>(std::string_view(piece).copy(out, size));
  })));
}

inline void bind_export(py::module_& scope) {
  using local::FileExport;
  py::class_<FileExport>(scope, "Export")
      .def(py::init([](const std::string& output, const py::dict& fields) {
        const Value given = to_value(fields);
        return unwrap(FileExport::of(output, *given.as<Value::Object>()));
      }))
      .def("request", [](const FileExport& self) { return py::bytes(self.request()); })
      .def("receive", receive_export)
      .def("ask", export_from_holder)
      .def("run", [](const FileExport& self, capi::Connection& graph, const Cancellation& token) {
        return exported_files(unwrap(without_gil([&] { return graph.export_files(self, token); })));
      });
}

}  // namespace braid::python
