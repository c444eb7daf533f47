// SPDX-License-Identifier: Apache-2.0
#include "query/apoc/routine.h"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/temporal/calendar.h"
#include "base/util/ascii.h"
#include "query/lang/cypher/writing_procedures.h"
#include "query/plan/names.h"
#include "query/runtime/graph/integer_ids.h"
#include "query/runtime/graph/row_finder.h"
#include "query/runtime/pipeline.h"

namespace braid::apoc {
namespace {

std::vector<TableId> tables_holding(const schema::Schema& schema, Type type) {
  std::vector<TableId> out;
  if (type == Type::node) {
    for (const schema::NodeType& each : schema.node_types()) out.push_back(each.id);
  } else {
    for (const schema::EdgeType& each : schema.edge_types()) out.push_back(each.id);
  }
  return out;
}

}  // namespace

std::span<const Datum> items_of(const Datum& value) {
  return value.is(Type::list) ? value.elements() : std::span(&value, value.is_null() ? 0 : 1);
}

Result<Names> names_in(const Datum& value) {
  Names out;
  for (const Datum& item : items_of(value)) {
    if (!item.is(Type::string) || item.text().empty())
      return invalid_argument("a label, type or property name must be a String that is not empty");
    out.emplace_back(item.text());
  }
  return out;
}

Result<Datum> option(const Datum& config, std::string_view name, Type type) {
  if (config.is_null()) return Datum();
  const Datum* found = nullptr;
  for (const auto& [given, value] : config.entries()) {
    if (value.is_null() || base::snake_case(given) != base::snake_case(name)) continue;
    if (found != nullptr)
      return invalid_argument(fmt::format("the option `{}` is given in two spellings", name));
    found = &value;
  }
  if (found == nullptr) return Datum();
  if (type == Type::null || found->is(type)) return *found;
  // JavaScript's driver sends every plain number as a float.
  if (type == Type::integer && found->is(Type::real) && !std::isnan(found->as_real())) {
    return Datum::integer(static_cast<std::int64_t>(std::clamp(found->as_real(), -0x1p62, 0x1p62)));
  }
  return wrong_type(fmt::format("the option `{}`", name), fmt::format("the type {}", name_of(type)),
                    *found);
}

Result<bool> flag(const Datum& config, std::string_view name, bool otherwise) {
  BRAID_ASSIGN(const Datum value, option(config, name, Type::boolean));
  return value.is_null() ? otherwise : value.is_true();
}

Status check_options(const Datum& config, std::initializer_list<std::string_view> known) {
  if (config.is_null()) return Unit{};
  for (const auto& [name, value] : config.entries()) {
    if (value.is_null() || std::ranges::count(known, base::snake_case(name), base::snake_case) > 0)
      continue;
    return Error(ErrorCode::unsupported,
                 fmt::format("the option {} is not supported", temporal::excerpt(name)))
        .with("remedy", fmt::format("use only {}", fmt::join(known, ", ")));
  }
  return Unit{};
}

Status Routine::start(const Datum::List& arguments) {
  arguments_ = &arguments;
  stream = nullptr;
  rows_.clear();
  memory.clear();
  // A procedure may copy its lists of names and nodes.
  for (const Datum& argument : arguments) BRAID_TRY(budget.check_room(2 * argument.total_bytes()));
  return body_(*this);
}

Result<bool> Routine::next(Datum::List& row) {
  if (rows_.empty()) return stream ? stream(row) : false;
  row = std::move(rows_.front());
  rows_.pop_front();
  return true;
}

Status Routine::emit(Datum::List row) {
  std::uint64_t bytes = sizeof(Datum::List);
  for (const Datum& value : row) bytes += value.total_bytes();
  rows_.push_back(std::move(row));
  BRAID_TRY(memory.grow(bytes));
  return budget.step(bytes / sizeof(Datum));
}

Result<Element> Routine::find(const Datum& element_id, Type type) {
  for (const TableId table : tables_holding(graph.schema(), type)) {
    const algebra::IndexLookup lookup{.table = table, .by = algebra::IndexLookup::By::element_id};
    runtime::RowFinder finder(graph, lookup);
    runtime::Probe probe;
    probe.equal = {element_id};
    BRAID_TRY(finder.start(probe));
    BRAID_ASSIGN(const Element found, finder.next());
    if (found != runtime::kNoElement) return found;
  }
  return invalid_argument(
      fmt::format("no {} has the element id {}; pass the element itself, or its elementId()",
                  name_of(type), temporal::excerpt(element_id.text())));
}

Result<std::vector<Element>> Routine::elements_in(const Datum& value, Type type) {
  std::vector<Element> out;
  for (const Datum& item : items_of(value)) {
    if (item.is(type)) {
      out.push_back(item.bits());
    } else if (item.is(Type::string)) {
      BRAID_ASSIGN(out.emplace_back(), find(item, type));
    } else if (item.is_number() && context_.takes_integer_ids) {
      BRAID_ASSIGN(out.emplace_back(), graph.integer_ids().resolve(type, item));
    } else if (!item.is_null()) {
      return wrong_type("the procedure", fmt::format("a {} or an element id", name_of(type)), item);
    }
  }
  return out;
}

Result<Names> Routine::labels(Element element) {
  BRAID_ASSIGN(const auto names, graph.labels(element));
  BRAID_TRY(budget.step(1 + names.size()));
  return Names(names.begin(), names.end());
}

Status Routine::append_hops(Element node, const std::string& type, Direction direction,
                            std::vector<Hop>& out) {
  constexpr std::size_t kReadersMax = 256;
  if (readers_.size() > kReadersMax) readers_.clear();
  auto& [key, reader] =
      *readers_.try_emplace({type.empty() ? Names() : Names{type}, direction}).first;
  if (!reader) {
    std::vector<TableId> tables;
    if (type.empty() || graph.schema().is_schemaless()) {
      tables = tables_holding(graph.schema(), Type::edge);
    } else {
      for (const schema::EdgeType* each : algebra::edge_tables(graph.schema(), type))
        tables.push_back(each->id);
    }
    reader.emplace(graph, tables, direction, key.first);
  }
  BRAID_TRY(reader->expect(1, 0));
  BRAID_TRY(reader->append(node, runtime::kNoElement, out));
  BRAID_TRY(budget.check_room(out.size() * sizeof(Hop)));
  return budget.step(1 + out.size());
}

void Routine::sort_hops(std::vector<Hop>& hops) {
  std::ranges::sort(hops, [this](const Hop& a, const Hop& b) {
    const auto ordering = graph.id(a.edge).text() <=> graph.id(b.edge).text();
    return std::is_eq(ordering) ? a.edge < b.edge : std::is_lt(ordering);
  });
  hops.erase(std::ranges::unique(hops, {}, &Hop::edge).begin(), hops.end());
}

Status Routine::for_each_node(const std::function<Status(Element)>& visit) {
  const algebra::Operator scan{algebra::Scan{0, tables_holding(graph.schema(), Type::node)}};
  runtime::Pipeline all(context_, {&scan, 1});
  all.start({1});
  while (true) {
    BRAID_ASSIGN(const runtime::Batch batch, all.next());
    if (batch.size == 0) return Unit{};
    for (std::size_t row = 0; row < batch.size; ++row)
      BRAID_TRY(visit((*batch.column(0))[row].bits()));
  }
}

runtime::BuiltInProcedure define(algebra::ProcedureSignature signature, Routine::Body body) {
  signature.writes = cypher::is_writing_procedure(signature.name);
  if (signature.results.empty()) {
    body = [inner = std::move(body)](Routine& call) -> Status {
      BRAID_TRY(inner(call));
      return call.emit({});
    };
  }
  return {std::move(signature), [run = std::move(body)](runtime::Context& context) {
            return std::make_unique<Routine>(context, run);
          }};
}

}  // namespace braid::apoc
