// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/integer_ids.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include <fmt/format.h>

#include "query/runtime/graph/changed_rows.h"
#include "query/runtime/graph/virtual_edges.h"
#include "query/runtime/schemaless/lazy_view.h"

namespace braid::runtime {
namespace {

/// JavaScript sends its numbers as floats.
std::optional<std::int64_t> as_integer_id(const Datum& value) {
  if (!value.is_number()) return std::nullopt;
  const double number = value.as_real();
  if (std::trunc(number) != number || number < 0 || number >= 0x1p53) return std::nullopt;
  return static_cast<std::int64_t>(number);
}

}  // namespace

Status IntegerIds::append(std::size_t position, std::int64_t id, std::vector<Element>& out) {
  ReadContext& context = graph_.context();
  TableReader& reader = graph_.table_at(position);
  BRAID_ASSIGN(const table::NumberedRows* const rows, reader.numbered());
  Table& known = tables_[position];
  if (known.stored == nullptr) {
    const exec::ViewCache::Key key{exec::ViewCache::Kind::kIntegerIds, reader.type().id, nullptr,
                                   GraphView::element_id_prefix(reader)};
    BRAID_ASSIGN(known.stored, derived_views(context).get<exec::IntegerIdIndex>(key));
  }
  const auto consider = [&](Element row) {
    if (graph_.integer_id(row) == id && !graph_.changes().is_deleted(row)) out.push_back(row);
  };
  known.stored->for_each(id, [&](table::RowNumber row) {
    if (row < rows->end() && rows->is_live(row)) consider(reader.element_of(row));
  });
  if (const TableChanges* const changed = graph_.changes().of_table(position)) {
    const auto add = [&](Element row, const Draft& draft) -> Status {
      if (draft.is_new && draft.pattern == 0)
        known.created.set(draft.number, static_cast<std::uint64_t>(graph_.integer_id(row)));
      return Unit{};
    };
    BRAID_TRY(replay_changes(*changed, known.log_size, context.budget, add));
    known.created.for_each(static_cast<std::uint64_t>(id),
                           [&](HashChains::Item item) { consider(changed->rows[item].first); });
  }
  return context.budget.step(4);
}

Result<std::vector<Element>> IntegerIds::in_all_tables(Type type, std::int64_t id) {
  const std::size_t nodes = graph_.schema().node_types().size();
  const std::size_t end = nodes + (type == Type::node ? 0 : graph_.schema().edge_types().size());
  std::vector<Element> found;
  for (std::size_t position = type == Type::node ? 0 : nodes; position < end; ++position)
    BRAID_TRY(append(position, id, found));
  return found;
}

Status IntegerIds::find(std::size_t table, const Datum& id, std::vector<Element>& out) {
  const std::optional<std::int64_t> wanted = as_integer_id(id);
  if (!wanted) return Unit{};
  ReadContext& context = graph_.context();
  ++context.counters.keys_looked_up;
  const std::size_t before = out.size();
  BRAID_TRY(append(table, *wanted, out));
  TableReader& reader = graph_.table_at(table);
  if (!context.reads || context.reads->covers(reader.type().id)) return Unit{};
  for (const Element row : std::span(out).subspan(before)) {
    if (!graph_.changes().is_new(row)) reader.note_read(row);
  }
  if (out.size() > before) return Unit{};
  // Unless the id names a row of another type, any row that is inserted here may have it.
  BRAID_ASSIGN(const auto others,
               in_all_tables(reader.edge_type() == nullptr ? Type::node : Type::edge, *wanted));
  if (others.empty()) context.reads->add_table(reader.type().id);
  return Unit{};
}

Result<Element> IntegerIds::resolve(Type type, const Datum& id) {
  BRAID_ASSIGN(const auto found, in_all_tables(type, as_integer_id(id).value_or(-1)));
  if (found.empty()) {
    return datum::invalid_argument(
        fmt::format("no {} has the id {}; pass the element itself, or its elementId()",
                    name_of(type), id.as_real()));
  }
  const Element row = found.front();
  if (found.size() > 1) BRAID_TRY(check_unique(Datum::packed(type, row), false));
  if (!graph_.changes().is_new(row)) graph_.table_of(row).note_read(row);
  return row;
}

Status IntegerIds::check_unique(const Datum& element, bool in_own_table) {
  if (is_virtual(graph_, element.bits())) return Unit{};
  const std::int64_t id = graph_.integer_id(element.bits());
  std::vector<Element> found;
  if (in_own_table) {
    BRAID_TRY(append(table_position(element.bits()), id, found));
  } else {
    BRAID_ASSIGN(found, in_all_tables(element.type(), id));
  }
  if (found.size() < 2) return Unit{};
  const Datum one = graph_.element_id(found[0]);
  const Datum two = graph_.element_id(found[1]);
  // A key that the statement has created again is reported when the changes are staged.
  if (found.size() == 2 && one.text() == two.text()) return Unit{};
  return datum::fault(
             "SemanticError", "AmbiguousId",
             fmt::format("this id selects both {} and {}, because an integer id is a hash",
                         std::min(one.text(), two.text()), std::max(one.text(), two.text())))
      .with("id", std::to_string(id))
      .with("remedy", "select by elementId()");
}

}  // namespace braid::runtime
