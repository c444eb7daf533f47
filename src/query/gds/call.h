// SPDX-License-Identifier: Apache-2.0
// One call of a procedure, and how the families of procedures are listed.
// Layer: gds. Threads: one.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/value/fields.h"
#include "query/apoc/routine.h"
#include "query/gds/config.h"
#include "query/gds/session.h"

namespace braid::gds {

using algebra::Effect;
using Signature = algebra::ProcedureSignature;
using Fields = std::vector<Signature::Field>;
using columnar::append_field;
using columnar::make_fields;

/// A function that is assigned to `routine.stream` may refer to the members, but not to the Call.
struct Call {
  apoc::Routine& routine;
  Session& session;
  const Signature& signature;

  const Datum& operator[](std::size_t argument) const { return routine[argument]; }
  /// A string argument that must not be null.
  Result<std::string> text(std::size_t argument) const;
  /// A string or a list of strings; `otherwise` for null.
  Result<std::vector<std::string>> names(std::size_t argument,
                                         std::vector<std::string> otherwise) const;
  /// The one that the first argument names.
  Result<Projection::Pointer> projection() const;
  /// Its last argument, with the keys of Config::ignore_tuning().
  Config config() const;
  /// Returns the row whose results are the fields with their names.
  Status emit(const Value::Object& fields) const;
};

/// Measures the milliseconds that a call reports.
class Stopwatch {
 public:
  explicit Stopwatch(const Session& session)
      : clock_(session.context().request.clock), began_ns_(clock_.steady_ns()) {}
  /// Rounded up.
  std::int64_t elapsed_ms() const { return (clock_.steady_ns() - began_ns_ + 999'999) / 1'000'000; }

 private:
  const env::Clock& clock_;
  std::int64_t began_ns_;
};

struct Registry {
  void add(Signature signature, std::function<Status(const Call&)> body);

  ScopeFinder find_scope = nullptr;
  BuiltIns built_ins = nullptr;
  std::vector<runtime::BuiltInProcedure> procedures = {};
};

inline const Signature::Field kGraphName = {"graphName", Type::string};
inline const Signature::Field kConfiguration = {"configuration", Type::map};

void add_native_projection(Registry& registry);
void add_row_projections(Registry& registry);
void add_catalog_procedures(Registry& registry);
void add_system_procedures(Registry& registry);
void add_to_undirected(Registry& registry);
void add_data_procedures(Registry& registry);
void add_algorithm_modes(Registry& registry);
void add_all_pairs(Registry& registry);
void add_triangle_listing(Registry& registry);

}  // namespace braid::gds
