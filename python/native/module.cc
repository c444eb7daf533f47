// SPDX-License-Identifier: Apache-2.0
// The extension module braid._braid. braid/_braid.pyi describes it.
#include <algorithm>
#include <cstdio>
#include <cstdlib>

#include "base/env/main_thread.h"
#include "blocking.h"
#include "clients/capi/element_columns.h"
#include "engine/api/domain_operations.h"
#include "engine/api/typed_json.h"
#include "engine/local/holder.h"
#include "engine/operations/progress_meter.h"
#include "engine/statements/language.h"
#include "exports.h"
#include "formats/json/json.h"
#include "inputs.h"
#include "results.h"
#include "syntax.h"
#include "values.h"

namespace braid::python {
namespace {

using capi::Connection;
using capi::Table;
using capi::TransactionId;
using local::Options;
using TablePointer = std::shared_ptr<Table>;

constexpr const char* kStreamCapsule = "arrow_array_stream";

TablePointer share(Table table) { return std::make_shared<Table>(std::move(table)); }

Options to_options(const py::dict& given) {
  Options options;
  for (const auto& [name, value] : given) {
    if (value.is_none()) continue;
    if (PyBool_Check(value.ptr())) {
      unwrap(options.set(view_of(name), value.ptr() == Py_True ? "true" : "false"));
    } else {
      unwrap(options.set(view_of(name), view_of(py::str(value))));
    }
  }
  return options;
}

Options with_token(Options options, const Cancellation& token) {
  options.statement.cancellation = token;
  return options;
}

// pybind11 is slow to convert None to a pointer.
const Cancellation* token_of(py::handle given) {
  if (given.is_none()) return nullptr;
  if (py::isinstance<Cancellation>(given)) return given.cast<const Cancellation*>();
  throw py::type_error("cancel must be a braid.Cancellation");
}

capi::Statement statement_of(py::handle given) {
  return PyUnicode_Check(given.ptr()) ? capi::Statement{view_of(given)}
                                      : given.cast<capi::Statement>();
}

Value::Object object_of(std::string_view json) {
  const Value value = unwrap(without_gil([&] { return json::parse(json); }));
  if (!value.is<Value::Object>()) throw py::type_error("expected a JSON object");
  return *value.as<Value::Object>();
}

void check_column(const Table& table, std::size_t column) {
  if (column >= table.columns.size()) throw py::index_error("column index out of range");
}

py::list table_column(const Table& table, std::size_t column) {
  check_column(table, column);
  py::list values;
  for (const Table::Chunk& chunk : table.chunks) {
    check_signals();
    const CellReader cells(chunk.parts[column]);
    for (std::size_t row = 0; row < chunk.rows; ++row) values.append(cells[row]);
  }
  return values;
}

void release_capsule(PyObject* capsule) {
  const std::unique_ptr<ArrowArrayStream> stream(
      static_cast<ArrowArrayStream*>(PyCapsule_GetPointer(capsule, kStreamCapsule)));
  if (stream->release != nullptr) stream->release(stream.get());
}

py::capsule table_stream(const TablePointer& table, const py::iterable& wanted) {
  std::vector<std::size_t> columns;
  for (const py::handle column : wanted)
    check_column(*table, columns.emplace_back(column.cast<std::size_t>()));
  py::capsule capsule(std::make_unique<ArrowArrayStream>().release(), kStreamCapsule,
                      release_capsule);
  auto* const stream = capsule.get_pointer<ArrowArrayStream>();
  without_gil([&] { capi::export_stream(table, std::move(columns), *stream); });
  return capsule;
}

void bind_table(py::module_& scope) {
  py::class_<Table, TablePointer>(scope, "Table")
      .def("size", &Table::size)
      .def("names", [](const Table& table) { return py::tuple(ToPython()(table.columns)); })
      .def("warnings", [](const Table& table) { return ToPython()(table.warnings); })
      .def("rows", table_rows)
      .def("column", table_column)
      .def("stream", table_stream)
      .def("pieces", table_pieces)
      .def("expanded",
           [](const Table& table) {
             return share(without_gil([&] { return capi::with_element_columns(table); }));
           })
      .def("types", [](const Table& table) {
        const py::tuple names(table.columns.size());
        for (std::size_t column = 0; column < table.columns.size(); ++column)
          names[column] = capi::plain_type_name(table, column);
        return names;
      });
  scope.def("table_of_pieces", table_of_pieces);
  scope.def("parse_rows", [](const py::bytes& json) {
    const std::string_view text = json;
    return share(Table::of(unwrap(without_gil([&] { return api::parse_typed_rows(text); }))));
  });
}

TablePointer run_query(Connection& connection, py::handle text, py::handle params,
                       const py::dict& given, py::handle cancel) {
  const capi::Statement statement = statement_of(text);
  const Parameters parameters = to_parameters(params);
  const Options options = to_options(given);
  return share(unwrap(interruptible(token_of(cancel), [&](const Cancellation& token) {
    return connection.query(statement, parameters, with_token(options, token));
  })));
}

/// The members of braid.Receipt, without those that have their default.
py::dict receipt_members(const Receipt& receipt) {
  py::dict members;
  if (receipt.commit) members["commit"] = receipt.commit->to_string();
  if (receipt.replayed) members["replayed"] = true;
  if (!receipt.results.empty()) members["results"] = to_python(api::domain_results(receipt));
  members["key"] = receipt.key;
  const std::pair<const char*, std::uint64_t> numbers[] = {
      {"version", receipt.version.value},         {"nodes_inserted", receipt.nodes_inserted},
      {"nodes_updated", receipt.nodes_updated},   {"nodes_deleted", receipt.nodes_deleted},
      {"edges_inserted", receipt.edges_inserted}, {"edges_updated", receipt.edges_updated},
      {"edges_deleted", receipt.edges_deleted}};
  for (const auto& [name, number] : numbers) {
    if (number != 0) members[name] = number;
  }
  return members;
}

py::tuple run_mutation(Connection& connection, py::handle text, py::handle params,
                       const py::dict& given, py::handle cancel) {
  const capi::Statement statement = statement_of(text);
  const Parameters parameters = to_parameters(params);
  const Options options = to_options(given);
  capi::Written written = unwrap(interruptible(token_of(cancel), [&](const Cancellation& token) {
    return connection.execute(statement, parameters, with_token(options, token));
  }));
  return py::make_tuple(receipt_members(written.receipt), share(std::move(written.rows)));
}

/// Without `typed_values`, a value that JSON lacks is its text, as it would be for a server.
Value::Object fields_of(const py::dict& given, bool passes_values) {
  const Value fields = to_value(given);
  if (json::member<bool>(*fields.as<Value::Object>(), api::kTypedValues))
    return passes_values ? *fields.as<Value::Object>() : object_of(api::extended_json(fields));
  const Value plain = api::map_scalars(fields, [](const Value& value) {
    return columnar::find_non_json(value) == nullptr ? value
                                                     : unwrap(json::parse(json::to_text(value)));
  });
  return *plain.as<Value::Object>();
}

py::tuple answer_of(const local::RouteResponse& response) {
  return py::make_tuple(response.status, response.media_type, py::bytes(response.body),
                        ToPython()(response.notices));
}

/// None if the answer was lost or abandoned.
py::object ask_holder(local::Guest& guest, const std::string& path, const std::string& fields,
                      const py::dict& given, py::handle read_frames, const py::tuple& tokens,
                      py::handle take_response) {
  local::GuestRequest request{
      .path = path, .fields = fields, .body = {"", bytes_from(read_frames)}};
  request.received = bytes_to(take_response);
  request.headers.emplace_back(api::kMarkerHeader, api::own_marker());
  if (request.body.read) request.headers.emplace_back("content-type", local::kFramesType);
  for (const auto& [name, value] : given) {
    request.options.emplace_back(view_of(name));
    request.options.emplace_back(view_of(py::str(value)));
  }
  std::vector<Cancellation> watched;
  for (const py::handle token : tokens) watched.push_back(*token_of(token));
  request.poll = [watched]() -> Status {
    if (std::ranges::none_of(watched, &Cancellation::is_cancelled)) return Unit{};
    return Error(ErrorCode::unavailable, "the call was abandoned");
  };
  auto answer = without_gil([&] { return guest.exchange(std::move(request)); });
  if (!answer && answer.error().code() == ErrorCode::unavailable) return py::none();
  return answer_of(unwrap(std::move(answer)));
}

/// `transaction` is 0 outside of one.
py::tuple run_command(Connection& connection, const std::string& path, const py::bytes& frames,
                      const py::dict& inputs, const py::dict& given, const Cancellation& token,
                      std::uint64_t transaction, py::handle take_progress) {
  local::RouteRequest request = framed_request(path, frames, inputs);
  request.show_progress = bytes_to(take_progress);
  const Options options = with_token(to_options(given), token);
  return answer_of(unwrap(without_gil([&] {
    if (transaction == 0) return connection.call(std::move(request), options);
    return connection.call(TransactionId{transaction}, std::move(request), options);
  })));
}

py::tuple run_route(Connection& connection, const std::string& path, const py::dict& fields,
                    const py::dict& given, const Cancellation& token, bool passes_values,
                    py::handle take_progress) {
  local::RouteRequest request{path, fields_of(fields, passes_values), {}, passes_values, true};
  request.show_progress = bytes_to(take_progress);
  const Options options = with_token(to_options(given), token);
  local::RouteResponse response =
      unwrap(without_gil([&] { return connection.call(std::move(request), options); }));
  py::object value = py::none();
  if (passes_values)
    value = response.rows ? py::cast(share(Table::of(*std::move(response.rows))))
                          : to_python(response.value);
  return py::make_tuple(response.status, response.media_type, py::bytes(response.body),
                        ToPython()(response.notices), value);
}

using ConnectionClass = py::class_<Connection, std::shared_ptr<Connection>>;

void bind_transactions(ConnectionClass& type) {
  type.def("begin", [](Connection& self, const py::dict& given, const Cancellation& token) {
    const Options options = with_token(to_options(given), token);
    const TransactionId id = unwrap(without_gil([&] { return self.begin(options); }));
    return std::pair(id.value, unwrap(self.is_replay(id)));
  });
  type.def("execute", [](Connection& self, std::uint64_t id, py::handle statement,
                         py::handle params, const Cancellation& token) {
    const std::string_view text = view_of(statement);
    const Parameters parameters = to_parameters(params);
    return share(unwrap(interruptible(&token, [&](const Cancellation&) {
      return self.execute(TransactionId{id}, text, parameters);
    })));
  });
  type.def("stage", [](Connection& self, std::uint64_t id, const py::bytes& json) {
    const Value::Object operation = object_of(json);
    unwrap(without_gil([&] { return self.stage({id}, operation); }));
  });
  type.def("commit", [](Connection& self, std::uint64_t id) {
    return receipt_members(unwrap(without_gil([&] { return self.commit({id}); })));
  });
  type.def("rollback",
           [](Connection& self, std::uint64_t id) { without_gil([&] { self.rollback({id}); }); });
}

void bind_connection(py::module_& scope) {
  const py::class_<capi::Statement> statement(scope, "Statement");
  ConnectionClass type(scope, "Connection");
  type.def("query", run_query).def("mutate", run_mutation).def("call", run_route);
  type.def("close", [](Connection& self) { unwrap(without_gil([&] { return self.close(); })); });
  type.def("close_if_idle", [](Connection& self) {
    return unwrap(without_gil([&] { return self.close_if_idle(); }));
  });
  type.def("share", [](Connection& self, const py::dict& given) {
    return unwrap(self.share(to_options(given)));
  });
  type.def("prepare", [](Connection& self, py::handle source, const py::dict& given) {
    const std::string_view text = view_of(source);
    const Options options = to_options(given);
    return unwrap(without_gil([&] { return self.prepare(text, options); }));
  });
  type.def("run_command", run_command);
  bind_transactions(type);
  scope.def("connect", [](const std::string& location, py::handle text, const py::dict& given) {
    std::optional<std::string> schema;
    if (!text.is_none()) schema = view_of(text);
    const Options options = to_options(given);
    return unwrap(without_gil([&] { return Connection::open(location, schema, options); }));
  });
}

py::bytes json_of(py::handle given, bool is_typed) {
  std::string out;
  (is_typed ? columnar::append_extended_json : columnar::append_plain_json)(out, to_value(given));
  return out;
}

std::string_view language_of(py::handle text) {
  return engine::language_name(engine::detect_language(view_of(text), Language::kCypher));
}

/// Skips the static destructors where they are unsafe, after Python has finalised. In a forked
/// child they would join threads that do not exist, and a daemon thread may still be opening a
/// graph.
void guard_exit() {
  ::on_exit(
      [](int status, void* /*unused*/) {
        if (!capi::is_forked_child() && !capi::has_open_graphs()) return;
        static_cast<void>(std::fflush(nullptr));
        std::_Exit(status);
      },
      nullptr);
}

py::handle find_hook(const char* module_name, const char* name) {
  return py::object(py::module_::import(module_name).attr(name)).release();
}

}  // namespace

PYBIND11_MODULE(_braid, scope) {
  hooks = {find_hook("braid.errors", "from_response"), find_hook("braid._values", "simplify"),
           find_hook("braid._values", "from_tagged"), find_hook("braid._values", "Node"),
           find_hook("braid._values", "Edge")};
  InterruptScope::initialise(
      find_hook("threading", "main_thread")().attr("ident").cast<pthread_t>());
  scope.attr("version") = braid_version();
  py::class_<Cancellation>(scope, "Cancellation", "Cancels the calls that were given it.")
      .def(py::init<>())
      .def("cancel", &Cancellation::cancel, "Cancels those calls, and all later ones.")
      .def_property_readonly("cancelled", &Cancellation::is_cancelled, "Whether it is cancelled.");
  bind_table(scope);
  bind_inputs(scope);
  bind_connection(scope);
  py::class_<local::Guest>(scope, "Guest").def("exchange", ask_holder);
  scope.def("find_holder", [](const std::string& directory) {
    return without_gil([&] { return local::Guest::connect(directory); });
  });
  scope.def("to_json", json_of);
  scope.def("from_json", [](const py::bytes& text) {
    return to_python(unwrap(columnar::from_extended_json(object_of(text))));
  });
  scope.def("language_of", language_of);
  scope.def("writes", script_writes).def("split_cypher", split_cypher);
  scope.def("act_for_main_thread", env::act_for_main_thread);
  scope.def("operation_fields", operation_fields);
  scope.def("spell", spell_references);
  scope.attr("MARKER") = api::own_marker();
  bind_export(scope);
  scope.def("progress_line", [](std::string_view stage, std::uint64_t done, std::uint64_t total,
                                std::int64_t elapsed_ns) {
    return ops::progress_line({stage, Progress::Measure::kRows, done, total}, elapsed_ns);
  });
  scope.def("guard_exit", guard_exit);
}

}  // namespace braid::python
