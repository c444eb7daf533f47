// SPDX-License-Identifier: Apache-2.0
// Runs a procedure that is written as a function, and gives it access to the graph.
// Layer: apoc. Threads: one.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "query/apoc/procedures.h"
#include "query/runtime/context.h"

namespace braid::apoc {

using algebra::Direction;
using datum::Datum;
using datum::invalid_argument;
using datum::Type;
using runtime::Element;
using runtime::Hop;
using Names = std::vector<std::string>;

inline Datum node_value(Element node) { return Datum::packed(Type::node, node); }
inline Datum edge_value(Element edge) { return Datum::packed(Type::edge, edge); }
inline Datum text_value(std::string_view text) { return Datum::string(std::string(text)); }
template <class Texts>
Datum text_list(const Texts& texts) {
  Datum::List out;
  for (const auto& text : texts) out.push_back(text_value(text));
  return Datum::list(std::move(out));
}

/// The elements of a list; none for null, and itself for any other value.
std::span<const Datum> items_of(const Datum& value);
/// Of items_of(), which must be strings that are not empty.
Result<Names> names_in(const Datum& value);
/// `config` is a map or null. Type::null admits any type. A missing option is null.
Result<Datum> option(const Datum& config, std::string_view name, Type type = Type::null);
Result<bool> flag(const Datum& config, std::string_view name, bool otherwise);
/// `unsupported` for any other option, since ignoring it could change the result.
Status check_options(const Datum& config, std::initializer_list<std::string_view> known);

class Routine final : public runtime::ProcedureCursor {
 public:
  using Body = std::function<Status(Routine&)>;

  Routine(runtime::Context& context, Body body)
      : graph(context.graph),
        budget(context.budget),
        memory(context.budget),
        context_(context),
        body_(std::move(body)) {}

  Status start(const Datum::List& arguments) override;
  Result<bool> next(Datum::List& row) override;

  const Datum& operator[](std::size_t i) const { return (*arguments_)[i]; }
  /// Requires: the procedure is declared to write.
  runtime::GraphWriter& writer() { return *context_.writer; }
  runtime::Context& context() { return context_; }
  const runtime::Source& source() const { return context_.source; }
  const runtime::Request& request() const { return context_.request; }
  Status emit(Datum::List row);

  /// The nodes or edges among items_of(), which may also be element ids. Skips nulls.
  Result<std::vector<Element>> elements_in(const Datum& value, Type type);
  Result<Names> labels(Element element);
  /// An empty type stands for all.
  Status append_hops(Element node, const std::string& type, Direction direction,
                     std::vector<Hop>& out);
  /// Removes repeated edges. The order does not depend on how the graph is stored.
  void sort_hops(std::vector<Hop>& hops);
  /// Adds all node tables to the read set.
  Status for_each_node(const std::function<Status(Element)>& visit);

  runtime::GraphView& graph;
  datum::Budget& budget;
  /// Until the next call.
  datum::Reservation memory;
  /// If the body sets it, it produces rows on demand, and returns false after the last.
  std::function<Result<bool>(Datum::List&)> stream;

 private:
  Result<Element> find(const Datum& element_id, Type type);

  runtime::Context& context_;
  Body body_;
  const Datum::List* arguments_ = nullptr;
  std::deque<Datum::List> rows_;
  /// A reader refers to the names in its key.
  std::map<std::pair<Names, Direction>, std::optional<runtime::EdgeReader>> readers_;
};

/// A procedure without results returns its input row.
runtime::BuiltInProcedure define(algebra::ProcedureSignature signature, Routine::Body body);

}  // namespace braid::apoc
