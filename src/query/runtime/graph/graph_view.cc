// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/graph_view.h"

#include <algorithm>

#include "base/value/integer_id.h"
#include "query/plan/names.h"
#include "query/runtime/graph/derived_ids.h"
#include "query/runtime/graph/integer_ids.h"
#include "query/runtime/graph/property_reader.h"
#include "query/runtime/graph/virtual_edges.h"
#include "query/runtime/schemaless/label_reader.h"
#include "query/runtime/schemaless/member_reader.h"
#include "storage/schema/schemaless.h"

namespace braid::runtime {

GraphView::GraphView(ReadContext context)
    : context_(std::move(context)), tables_(virtual_table_position(schema()) + 1) {}

TableReader& GraphView::table(TableId id) {
  if (const schema::NodeType* const node = schema().node_type(id)) {
    return table_at(node->position);
  }
  return table_at(schema().node_types().size() +
                  static_cast<std::size_t>(schema().edge_type(id) - schema().edge_types().data()));
}

void GraphView::share_numbering(const GraphView& other) {
  for (std::size_t position = 0; position < tables_.size(); ++position) {
    if (other.tables_[position] != nullptr)
      table_at(position).share_numbering(*other.tables_[position]);
  }
}

Status GraphView::check_exists(Element element) const {
  if (!changes_.is_deleted(element)) return Unit{};
  return datum::fault("EntityNotFound", "DeletedEntityAccess",
                      "the statement has deleted this node or relationship; use it before DELETE");
}

Status GraphView::damage() const {
  for (const auto& reader : tables_) {
    if (reader != nullptr && reader->shared_rows() != nullptr)
      BRAID_TRY(reader->shared_rows()->base()->damage());
  }
  return Unit{};
}

Datum GraphView::id(Element element) {
  const Draft* const draft = changes_.find(element);
  if (draft == nullptr || !draft->is_new) return Datum::view(table_of(element).id(element));
  if (draft->pattern != 0) changes_.derived_ids->settle(draft->pattern);
  return Datum::string(draft->id);
}

std::string GraphView::element_id_prefix(const TableReader& table) {
  if (table.type().is_schemaless) return {};
  return (table.edge_type() == nullptr ? table.type().name : table.edge_type()->table_name) + ":";
}

Datum GraphView::element_id(Element element) {
  return Datum::string(element_id_prefix(table_of(element)).append(id(element).text()));
}

std::int64_t GraphView::integer_id(Element element) {
  if (table_of(element).type().is_schemaless) return columnar::integer_id(id(element).text());
  return columnar::integer_id(element_id_prefix(table_of(element)).append(id(element).text()));
}

IntegerIds& GraphView::integer_ids() {
  if (integer_ids_ == nullptr) integer_ids_ = std::make_shared<IntegerIds>(*this);
  return *integer_ids_;
}

Result<Datum> GraphView::property(Element element, std::string_view name) {
  if (const Draft* const draft = changes_.find(element)) {
    if (const auto at = draft->assigned.find(name); at != draft->assigned.end()) return at->second;
    if (draft->is_new) return Datum();
  }
  TableReader& reader = table_of(element);
  BRAID_ASSIGN(const StoredRow row, reader.row(element));
  return row.property(reader.type(), name, context_.f32_as, &context_.budget);
}

Result<std::optional<Column>> GraphView::read_in_bulk(const Column& elements, std::string_view name,
                                                      Wanted wanted) {
  const Element sample =
      elements.nulls().empty() ? elements.bits()[0] : std::ranges::max(elements.bits());
  const std::pair key(table_position(sample), std::string(name));
  if (!schema().is_schemaless()) {
    auto& reader = property_readers_[key];
    if (reader == nullptr) reader = std::make_shared<PropertyReader>(*this, name, sample);
    return reader->read(elements, wanted);
  }
  if (table_of(sample).shared_rows() == nullptr) return std::nullopt;
  auto& reader = member_readers_[key];
  if (reader == nullptr) reader = std::make_shared<MemberReader>(*this, table_of(sample), name);
  BRAID_ASSIGN(Column values, reader->read(elements, wanted));
  return std::optional(std::move(values));
}

Result<std::optional<Column>> GraphView::read_with_changes(const Column& elements,
                                                           std::string_view name) {
  const std::span<const Element> bits = elements.bits();
  std::vector<std::size_t> changed;
  for (std::size_t i = 0; i < bits.size(); ++i) {
    if (elements.is_null(i)) continue;
    if (changes_.overrides(bits[i], name)) {
      changed.push_back(i);
    } else {
      table_of(bits[i]).note_read(bits[i]);
    }
  }
  if (changed.empty()) return read_in_bulk(elements, name);
  if (2 * changed.size() > bits.size()) return std::nullopt;
  std::vector<Element> unchanged(bits.begin(), bits.end());
  std::vector<std::uint8_t> nulls(elements.nulls().begin(), elements.nulls().end());
  nulls.resize(bits.size());
  for (const std::size_t i : changed) std::tie(unchanged[i], nulls[i]) = std::pair(0, 1);
  const Column others(elements.packed_type(), std::move(unchanged), std::move(nulls));
  BRAID_ASSIGN(const std::optional<Column> stored, read_in_bulk(others, name));
  if (!stored) return std::nullopt;
  Column values;
  for (std::size_t i = 0; i < bits.size(); ++i) {
    Datum value = (*stored)[i];
    if (others.is_null(i) != elements.is_null(i)) {
      BRAID_TRY(check_exists(bits[i]));
      BRAID_ASSIGN(value, property(bits[i], name));
      BRAID_TRY(value.charge(context_.budget));
    }
    values.push_back(std::move(value));
  }
  return std::optional(std::move(values));
}

void GraphView::plan_reads(const Column& elements, std::optional<std::string_view> name,
                           env::ReadAhead::Reads& reads) {
  const Type type = elements.packed_type();
  if ((type != Type::node && type != Type::edge) || elements.is_sequence()) return;
  for (std::size_t i = 0; i < elements.bits().size(); ++i) {
    if (elements.is_null(i)) continue;
    const TableReader* const reader = tables_[table_position(elements.bits()[i])].get();
    if (reader == nullptr) continue;
    std::optional<std::size_t> position;
    if (name) {
      position = reader->type().is_schemaless ? schema::kPropertiesProperty
                                              : reader->type().property_index(*name);
    }
    if (position || !name)
      reader->plan_read(elements.bits()[i], position, reads, name.value_or(""));
  }
}

Result<Column> GraphView::property(const Column& elements, std::string_view name, Wanted wanted) {
  const std::pair cells(&elements, name);
  const env::ReadAhead ahead([this, &cells] {
    env::ReadAhead::Reads reads;
    plan_reads(*cells.first, cells.second, reads);
    return reads;
  });
  const std::span<const Element> bits = elements.bits();
  const bool is_by_position = changes_.empty() && !schema().is_schemaless();
  constexpr std::size_t kManyRows = 32;
  if (bits.size() >= std::min(kManyRows, context_.options.batch_rows)) {
    BRAID_ASSIGN(std::optional<Column> values, context_.reads || !changes_.empty()
                                                   ? read_with_changes(elements, name)
                                                   : read_in_bulk(elements, name, wanted));
    if (values) return *std::move(values);
  }
  TableReader* reader = nullptr;
  std::optional<std::size_t> position;
  Column out;
  for (std::size_t i = 0; i < bits.size(); ++i) {
    Datum value;
    if (!elements.is_null(i) && !is_by_position) {
      BRAID_TRY(check_exists(bits[i]));
      BRAID_ASSIGN(value, property(bits[i], name));
    } else if (!elements.is_null(i)) {
      if (reader != &table_of(bits[i])) {
        reader = &table_of(bits[i]);
        position = reader->type().property_index(name);
      }
      if (position) {
        BRAID_ASSIGN(const StoredRow row, reader->row(bits[i]));
        BRAID_ASSIGN(value,
                     row.property_at(reader->type(), *position, context_.f32_as, &context_.budget));
      }
    }
    BRAID_TRY(value.charge(context_.budget));
    out.push_back(std::move(value));
    if (i == 0) out.reserve(bits.size());
  }
  return out;
}

Result<Datum::Map> GraphView::properties(Element element) {
  Datum::Map out;
  if (!changes_.is_new(element)) {
    TableReader& reader = table_of(element);
    BRAID_ASSIGN(const StoredRow row, reader.row(element));
    BRAID_ASSIGN(out, row.properties(reader.type(), context_.f32_as, &context_.budget));
  }
  const Draft* const draft = changes_.find(element);
  if (draft == nullptr) return out;
  std::erase_if(out, [&](const auto& entry) { return draft->assigned.contains(entry.first); });
  for (const auto& [name, value] : draft->assigned) {
    if (!value.is_null()) out.emplace_back(name, value);
  }
  const schema::RecordType& type = table_of(element).type();
  std::sort(out.begin(), out.end(), [&](const auto& left, const auto& right) {
    if (type.is_schemaless) return left.first < right.first;
    return type.property_index(left.first) < type.property_index(right.first);
  });
  return out;
}

Result<std::span<const std::string_view>> GraphView::labels(Element element) {
  labels_.clear();
  TableReader& reader = table_of(element);
  const bool is_edge = reader.edge_type() != nullptr;
  if (const Draft* const draft = changes_.find(element); draft && draft->labels) {
    labels_.assign(draft->labels->begin(), draft->labels->end());
  } else if (reader.type().is_schemaless) {
    BRAID_ASSIGN(const StoredRow row, reader.row(element));
    BRAID_TRY(row.labels(labels_));
  } else if (is_edge) {
    labels_.push_back(algebra::declared_name(*reader.edge_type()));
  } else {
    const schema::NodeType& type = schema().node_types()[table_position(element)];
    labels_.emplace_back(type.name);
    labels_.insert(labels_.end(), type.interfaces.begin(), type.interfaces.end());
  }
  return std::span<const std::string_view>(labels_);
}

Result<bool> GraphView::has_label(Element element, std::string_view label) {
  BRAID_ASSIGN(const auto all, labels(element));
  if (std::find(all.begin(), all.end(), label) != all.end()) return true;
  const schema::EdgeType* const edge = table_of(element).edge_type();
  if (edge == nullptr || edge->is_schemaless) return false;
  const auto named = algebra::edge_tables(schema(), label);
  return std::find(named.begin(), named.end(), edge) != named.end();
}

LabelReader& GraphView::label_reader(TableReader& table, const index::LabelTest& test) {
  auto& reader = label_readers_[table.edge_type() == nullptr ? 0 : 1][test];
  if (reader == nullptr) reader = std::make_shared<LabelReader>(*this, table, test);
  return *reader;
}

Result<Element> GraphView::end_of(Element edge, bool is_source) {
  if (const Draft* const draft = changes_.find(edge); draft && draft->is_new) {
    return is_source ? draft->source : draft->target;
  }
  TableReader& reader = table_of(edge);
  BRAID_ASSIGN(const StoredRow row, reader.row(edge));
  BRAID_ASSIGN(const std::string_view end, row.end_id(is_source));
  return table_at(is_source ? reader.edge_type()->from : reader.edge_type()->to)
      .adopt(end, nullptr);
}

Result<Datum> GraphView::end_id(Element edge, bool is_source) {
  if (const Draft* const draft = changes_.find(edge); draft && draft->is_new)
    return id(is_source ? draft->source : draft->target);
  BRAID_ASSIGN(const StoredRow row, table_of(edge).row(edge));
  BRAID_ASSIGN(const std::string_view end, row.end_id(is_source));
  return Datum::view(end);
}

Result<Value> GraphView::to_value(const Datum& value) {
  if (value.is_element()) return element_value(value.bits());
  return datum::to_value(value, [this](const Datum& each) { return element_value(each.bits()); });
}

Result<Value> GraphView::element_value(Element element, bool has_element_ids) {
  const schema::EdgeType* const edge = table_of(element).edge_type();
  const bool is_edge = edge != nullptr;
  const auto shown = [&](std::size_t table, const Datum& row_id) {
    if (!has_element_ids) return std::string(row_id.text());
    std::string text = element_id_prefix(table_at(table));
    text += row_id.text();
    return text;
  };
  BRAID_ASSIGN(Datum::Map entries, properties(element));
  Value::Object object;
  object.names.reserve(entries.size() + (is_edge ? 4 : 2));
  object.values.reserve(object.names.capacity());
  const auto add = [&object](auto name, auto value) {
    object.names.emplace_back(std::move(name));
    object.values.emplace_back(std::move(value));
  };
  add("@id", shown(table_position(element), id(element)));
  BRAID_ASSIGN(const auto names, labels(element));
  Value::List list;
  for (const std::string_view name : names) list.emplace_back(std::string(name));
  if (is_edge) {
    add("@type", list.empty() ? Value() : std::move(list.front()));
    for (const bool is_source : {true, false}) {
      BRAID_ASSIGN(const Datum end, end_id(element, is_source));
      std::size_t table = is_source ? edge->from : edge->to;
      if (is_virtual(*this, element)) table = table_position(*end_of(element, is_source));
      add(is_source ? "@src" : "@dst", shown(table, end));
    }
  } else {
    add("@labels", std::move(list));
  }
  for (auto& [name, entry] : entries) {
    if (name.starts_with('@')) name.insert(name.begin(), '@');
    if (entry.is(Type::string)) {
      add(std::move(name), std::string(entry.text()));
    } else if (entry.is(Type::integer)) {
      add(std::move(name), entry.bits());
    } else {
      BRAID_ASSIGN(Value value, to_value(entry));
      add(std::move(name), std::move(value));
    }
  }
  return Value::tagged(is_edge ? Value::Tag::kEdge : Value::Tag::kNode, std::move(object));
}

}  // namespace braid::runtime
