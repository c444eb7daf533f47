// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/passed_rows.h"

#include <map>
#include <utility>

#include "base/util/coding.h"
#include "query/runtime/graph/virtual_edges.h"
#include "storage/table/change_set.h"

namespace braid::runtime {
namespace {

Status put_passed_element(Element element, GraphView& graph, base::ByteWriter& out) {
  if (is_virtual(graph, element)) return virtual_edge_error("passed to another transaction");
  const TableReader& table = graph.table_of(element);
  out.varint(table.type().id.value);
  out.bytes(graph.id(element).text());
  if (table.edge_type() == nullptr) return Unit{};
  BRAID_ASSIGN(const auto type, graph.labels(element));
  out.bytes(type.front());
  for (const bool is_source : {true, false}) {
    BRAID_ASSIGN(const Datum end, graph.end_id(element, is_source));
    out.bytes(end.text());
  }
  return Unit{};
}

Status put_passed(const Datum& value, GraphView* graph, base::ByteWriter& out) {
  out.u8(static_cast<std::uint8_t>(value.type()));
  if (graph != nullptr) {
    BRAID_TRY(graph->context().budget.step());
    if (value.is_element()) return put_passed_element(value.bits(), *graph, out);
  }
  if (value.has_text()) {
    out.bytes(value.text());
  } else if (value.is(Type::list) || value.is(Type::path)) {
    out.varint(value.elements().size());
    for (const Datum& element : value.elements()) BRAID_TRY(put_passed(element, graph, out));
  } else if (value.is(Type::map)) {
    out.varint(value.entries().size());
    for (const auto& [name, member] : value.entries()) {
      out.bytes(name);
      BRAID_TRY(put_passed(member, graph, out));
    }
  } else if (value.is_packed()) {
    out.u8(static_cast<std::uint8_t>(Value::Tag::kNone));
    out.varint(static_cast<std::uint64_t>(value.bits()));
  } else {
    BRAID_ASSIGN(const Value tagged, datum::to_value(value, {}));
    if (!tagged.is<std::string>()) return Error(ErrorCode::internal, "a value has no text form");
    out.u8(static_cast<std::uint8_t>(tagged.tag()));
    out.bytes(*tagged.as<std::string>());
  }
  return Unit{};
}

class PassedRowsCursor final : public ProcedureCursor {
 public:
  PassedRowsCursor(const PassedRows& rows, Context& context)
      : rows_(rows), graph_(context.graph), memory_(context.budget) {}

  Status start(const Datum::List& /*arguments*/) override {
    // Later operators expect no change while they read, so all deletions are entered first.
    for (base::ByteReader all(rows_.bytes()); all.remaining() > 0;) BRAID_TRY(take_cell(all));
    in_.emplace(rows_.bytes());
    taken_ = 0;
    return Unit{};
  }

  Result<bool> next(Datum::List& row) override {
    if (taken_ == rows_.size()) return false;
    ++taken_;
    for (Datum& cell : row) {
      BRAID_ASSIGN(cell, take_cell(*in_));
    }
    return true;
  }

 private:
  Result<Datum> take_cell(base::ByteReader& in) {
    base::ByteReader cell(in.bytes());
    return cell.remaining() == 0 ? Datum() : take(cell);
  }

  Result<Datum> take(base::ByteReader& in) {
    BRAID_TRY(graph_.context().budget.step());
    const auto type = static_cast<Type>(in.u8());
    if (type == Type::string || type == Type::bytes) return Datum::view(in.bytes(), type);
    if (type == Type::node || type == Type::edge) {
      BRAID_ASSIGN(const Element element, take_element(in));
      return Datum::packed(type, element);
    }
    if (type == Type::list || type == Type::path) {
      Datum::List elements(in.varint());
      for (Datum& element : elements) {
        BRAID_ASSIGN(element, take(in));
      }
      return type == Type::list ? Datum::list(std::move(elements))
                                : Datum::path(std::move(elements));
    }
    if (type == Type::map) {
      Datum::Map entries(in.varint());
      for (auto& [name, member] : entries) {
        name = in.bytes();
        BRAID_ASSIGN(member, take(in));
      }
      return Datum::map(std::move(entries));
    }
    const auto tag = static_cast<Value::Tag>(in.u8());
    if (tag == Value::Tag::kNone)
      return Datum::packed(type, static_cast<std::int64_t>(in.varint()));
    return datum::from_value(Value::tagged(tag, std::string(in.bytes())));
  }

  Result<Element> take_element(base::ByteReader& in) {
    const TableId id{in.varint()};
    if (table::type_of(graph_.schema(), id) == nullptr)
      return Error(ErrorCode::precondition_failed, "a type was dropped while the statement ran");
    TableReader& table = graph_.table(id);
    BRAID_ASSIGN(const Element element, find(table, in.bytes()));
    if (table.edge_type() == nullptr) return element;
    const std::string_view type = in.bytes();
    const std::string_view source = in.bytes();
    const std::string_view target = in.bytes();
    if (!graph_.changes().is_new(element)) return element;
    Draft& draft = graph_.changes().draft_of(element);
    draft.labels = intern({std::string(type)});
    BRAID_ASSIGN(draft.source, find(graph_.table_at(table.edge_type()->from), source));
    BRAID_ASSIGN(draft.target, find(graph_.table_at(table.edge_type()->to), target));
    return element;
  }

  /// A missing row becomes one that the statement has created and deleted, which commits nothing.
  Result<Element> find(TableReader& table, std::string_view id) {
    if (const auto known = missing_.find({&table, id}); known != missing_.end())
      return known->second;
    BRAID_ASSIGN(Element element, table.find(id));
    if (element != kNoElement) return element;
    BRAID_TRY(memory_.grow(2 * sizeof(Draft) + id.size()));
    BRAID_ASSIGN(element, table.allocate());
    Changes& changes = graph_.changes();
    Draft& draft = changes.draft_of(element);
    draft.is_new = draft.is_deleted = draft.is_detached = true;
    draft.id = id;
    if (table.type().is_schemaless) draft.labels = intern({});
    ++changes.version;
    return missing_[{&table, id}] = element;
  }

  const std::vector<std::string>* intern(std::vector<std::string> labels) {
    return &*graph_.changes().label_sets.insert(std::move(labels)).first;
  }

  const PassedRows& rows_;
  GraphView& graph_;
  datum::Reservation memory_;
  std::optional<base::ByteReader> in_;
  std::size_t taken_ = 0;
  std::map<std::pair<const TableReader*, std::string_view>, Element> missing_;
};

}  // namespace

Result<PassedRows::Cell> PassedRows::encode(const Datum& value, GraphView* graph) {
  if (value.is_null()) return Cell();
  if (graph != nullptr) BRAID_TRY(graph->context().budget.check_room(value.total_bytes()));
  base::ByteWriter out;
  BRAID_TRY(put_passed(value, graph, out));
  return std::move(out).take();
}

void PassedRows::add(const Row& row) {
  base::ByteWriter out;
  for (const Cell& cell : row) out.bytes(cell);
  bytes_ += out.view();
  ++size_;
}

std::unique_ptr<ProcedureCursor> PassedRows::open(Context& context) const {
  return std::make_unique<PassedRowsCursor>(*this, context);
}

}  // namespace braid::runtime
