// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/graph/graph_builder.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/warnings.h"
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/json/json_chunk.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::graph {
namespace {

using columnar::ScalarKind;

class GraphTables final : public TableSet {
 public:
  void add(const std::string& file, const std::string& name, std::unique_ptr<TableSource> rows,
           std::optional<bool> is_undirected = {}) {
    tables_.push_back(
        {.name = name, .source_name = file + '/' + name, .is_undirected = is_undirected});
    sources_.push_back(std::move(rows));
  }

  const std::vector<TableInfo>& tables() const override { return tables_; }
  Result<std::unique_ptr<TableSource>> open(std::size_t index) override {
    return std::move(sources_[index]);
  }

 private:
  std::vector<TableInfo> tables_;
  std::vector<std::unique_ptr<TableSource>> sources_;
};

/// Whether a header with this text gives a property of this name.
bool names_property(const std::string& header, const std::string& name) {
  const HeaderField field = parse_header_field(header);
  return !name.empty() && field.role == ColumnRole::kProperty && field.name == name;
}

/// The type as a suffix in Neo4j's headers; empty if there is none.
std::string header_suffix_of(const std::optional<columnar::PropertyType>& type) {
  if (type == type_of_kind(ScalarKind::string)) return ":string";
  if (type == type_of_kind(ScalarKind::i64)) return ":long";
  if (type == type_of_kind(ScalarKind::f64)) return ":double";
  return type == type_of_kind(ScalarKind::boolean) ? ":boolean" : "";
}

std::string attributes_as_json(const std::vector<Attribute>& attributes) {
  std::string text = "{";
  for (const Attribute& attribute : attributes) {
    if (text.size() > 1) text += ',';
    columnar::append_json_string(text, attribute.name);
    text += ':';
    columnar::append_extended_json(text, attribute.value);
  }
  return text + '}';
}

}  // namespace

std::string id_text(const Value& id) {
  if (const auto* text = id.as<std::string>()) return *text;
  std::string text;
  if (!id.is_null()) columnar::append_json(text, id);
  return text;
}

columnar::PropertyType type_of_kind(ScalarKind kind, bool is_list) {
  columnar::PropertyType type;
  type.kind = kind;
  if (is_list) type.shape = columnar::Shape::list;
  return type;
}

Error GraphBuilder::error(Place place, std::string message, std::string remedy,
                          ErrorCode code) const {
  return Error(code, std::move(message))
      .with("file", input_.name)
      .with("line", place.line)
      .with("byte", place.byte)
      .with("remedy", std::move(remedy));
}

void GraphBuilder::reject(Element& element, std::string message, std::string remedy,
                          ErrorCode code) const {
  if (!element.fault)
    element.fault = error(element.place, std::move(message), std::move(remedy), code);
}

void GraphBuilder::warn(base::WarningCode kind, base::MarkedText message, std::uint64_t line,
                        std::string column) {
  warnings_.add({kind, std::move(message), input_.name, line, std::move(column)});
}

void GraphBuilder::leave_out(std::string_view what, std::uint64_t line) {
  constexpr std::size_t kListedMax = 40;
  if (left_out_.empty()) left_out_line_ = line;
  const std::string name = excerpt_of(what);
  ++left_out_[left_out_.size() < kListedMax || left_out_.contains(name) ? name : "other items"];
}

Status GraphBuilder::reserve_bytes(Place place, std::uint64_t bytes) {
  reserved_bytes_ += bytes;
  if (reserved_bytes_ <= input_.memory_bytes) return Unit{};
  return error(place, "the ids in the file and its current element do not fit in memory",
               "raise <memory>"_refs, ErrorCode::resource_limit)
      .with("limit", input_.memory_bytes);
}

Status GraphBuilder::reserve(Element& element, std::uint64_t text_bytes, std::uint64_t count) {
  const std::uint64_t bytes = text_bytes + count * load::kElementPeakBytes;
  element.reserved_bytes += bytes;
  return reserve_bytes(element.place, bytes);
}

Result<Value> GraphBuilder::parse(Element& element, const std::string& name, std::string_view text,
                                  columnar::PropertyType type) {
  BRAID_TRY(reserve(element, name.size() + text.size()));
  if (type == columnar::PropertyType()) return Value(std::string(text));
  text = base::trim(text);
  Column column{.name = name, .values = input_.options.values};
  char& delimiter = column.values.list_delimiter;
  if (type.shape != columnar::Shape::scalar || type.kind == ScalarKind::json) {
    if (delimiter == ';' && text.find('|') != std::string_view::npos) delimiter = '|';
    const auto count = std::ranges::count_if(text, [&](char c) {
      return c == ',' || c == delimiter || (c == ' ' && columnar::is_numeric(type.kind));
    });
    BRAID_TRY(reserve(element, 0, static_cast<std::uint64_t>(count)));
  }
  if (std::ranges::count(column.values.null_values, text) > 0) return Value();
  type.nullable = true;
  const Cell cell{.kind = Cell::Kind::kQuoted, .text = text};
  Value value;
  load::Warnings doubts;
  const auto problem = read_cell(cell, column, type, element.place.line, doubts, value);
  for (const load::Warning& each : doubts.all()) warn(each.kind, each.message, each.line, name);
  if (!problem) return columnar::canonical_document(value);
  if (!element.fault) {
    const Row row{{}, element.place.line, element.place.byte, {}};
    element.fault = cell_error(input_.name, row, name, cell, *problem);
  }
  return Value(std::string(text));
}

Status GraphBuilder::set(Element& element, const std::string& name, std::string_view text,
                         const columnar::PropertyType& type) {
  // A skipped column cannot make a row bad.
  const bool is_skipped = std::ranges::count(input_.options.skip, name) > 0;
  BRAID_ASSIGN(Value value,
               parse(element, name, text, is_skipped ? columnar::PropertyType() : type));
  element.attributes.push_back({name, std::move(value), type});
  return Unit{};
}

Result<GraphBuilder::KnownId*> GraphBuilder::remember(const Value& id, Place place) {
  constexpr std::size_t kEntryBytes = 96;
  const auto [entry, is_new] =
      node_ids_.try_emplace(id_text(id), KnownId{place, id.is<std::int64_t>()});
  if (is_new) BRAID_TRY(reserve_bytes(place, kEntryBytes + entry->first.size()));
  return &entry->second;
}

Status GraphBuilder::check_ids(Element& element) {
  for (Value* id : {&element.id, &element.from, &element.to}) {
    if (!id->is_null() && !id->is<std::int64_t>() && !id->is<std::string>()) *id = id_text(*id);
    if (const auto* text = id->as<std::string>(); text != nullptr && text->empty()) *id = Value();
  }
  if (element.is_edge) {
    if (element.from.is_null() || element.to.is_null())
      reject(element, "the edge lacks an endpoint", "give it a source and a target");
    if (!traits_.checks_ids || element.fault) return Unit{};
    BRAID_TRY(remember(element.from, element.place));
    BRAID_TRY(remember(element.to, element.place));
    if (element.id.is_null()) return Unit{};
    edge_id_hashes_.push_back(std::hash<std::string>()(id_text(element.id)));
    return reserve_bytes(element.place, 2 * sizeof(std::size_t));
  }
  if (element.id.is_null()) reject(element, "the node has no id", "give every node an id");
  if (!traits_.checks_ids || element.id.is_null()) return Unit{};
  BRAID_ASSIGN(KnownId* const known, remember(element.id, element.place));
  if (std::exchange(known->is_declared, true)) {
    reject(element, "an earlier node has the id \"" + excerpt_of(id_text(element.id)) + '"',
           "give each node its own id, or keep only the first with <rejects>"_refs,
           ErrorCode::key_conflict);
  }
  return Unit{};
}

Result<std::size_t> GraphBuilder::column_named(Part& part, const std::string& name, Place place) {
  const auto [entry, is_new] = part.by_name.try_emplace(name, part.columns.size());
  if (!is_new) return entry->second;
  if (part.columns.size() == kJsonColumnsMax) {
    return error(place, "the file has too many different attributes",
                 "put the attributes that vary into one value", ErrorCode::resource_limit)
        .with("limit", kJsonColumnsMax);
  }
  BRAID_TRY(reserve_bytes(place, 2 * name.size()));
  part.columns.push_back({name});
  return entry->second;
}

Status GraphBuilder::put_attributes(Part& part, const Element& element) {
  const std::uint64_t row = part.rows.row_count();
  for (std::size_t i = 0; i < element.attributes.size(); ++i) {
    const auto& [name, value, type] = element.attributes[i];
    BRAID_ASSIGN(const std::size_t first, column_named(part, name, element.place));
    if (value.is_null() || (part.columns[first].row == row &&
                            element.attributes[part.columns[first].position].value == value))
      continue;
    std::size_t index = first;
    while (part.columns[index].row == row) {
      const std::string other = fmt::format("{}_{}", name, ++part.columns[first].repeats);
      BRAID_ASSIGN(index, column_named(part, other, element.place));
    }
    AttributeColumn& column = part.columns[index];
    if (index != first) {
      warn("renamed_attribute",
           "an element has several attributes of this name; the second was loaded as " +
               excerpt_of(column.name),
           element.place.line, excerpt_of(name));
    }
    column.row = row;
    column.position = i;
    column.repeats = 1;
    part.rows.put(kAttributes + index, value);
    if (!std::exchange(column.has_values, true)) column.type = type;
    if (column.type != type) column.type.reset();
    if (type != columnar::PropertyType()) column.has_documents = true;
  }
  return Unit{};
}

Status GraphBuilder::add(Element element) {
  constexpr std::uint64_t kPolledRows = 1'024;
  constexpr std::uint64_t kLargeElementBytes = 16'384;  // defaults can make a short tag large
  Part& part = parts_[element.is_edge ? 1 : 0];
  if (part.rows.row_count() % kPolledRows == 0 || element.reserved_bytes > kLargeElementBytes)
    BRAID_TRY(input_.poll());
  BRAID_TRY(check_ids(element));
  part.rows.begin_row(element.place, element.fault);
  if (!element.id.is_null()) {
    part.rows.put(kId, element.id);
    part.has_ids = true;
    part.has_text_ids = part.has_text_ids || element.id.is<std::string>();
  }
  std::erase(element.labels, "");
  if (!element.labels.empty()) {
    part.has_labels = true;
    part.rows.put(kLabels, element.is_edge
                               ? Value(element.labels.front())
                               : Value(Value::List(element.labels.begin(), element.labels.end())));
  }
  if (!element.from.is_null()) part.rows.put(kFrom, id_text(element.from));
  if (!element.to.is_null()) part.rows.put(kTo, id_text(element.to));
  if (!element.from_type.empty()) part.rows.put(kFromType, element.from_type);
  if (!element.to_type.empty()) part.rows.put(kToType, element.to_type);
  if (element.is_edge && element.is_directed) {
    part.rows.put(kDirected, *element.is_directed);
    ++stated_directions_[*element.is_directed ? 1 : 0];
  }
  if (traits_.layout == GraphTraits::Layout::kSchemalessExport) {
    part.rows.put(kAttributes, attributes_as_json(element.attributes));
  } else {
    BRAID_TRY(put_attributes(part, element));
  }
  release(element);
  return part.rows.end_row();
}

Status GraphBuilder::add_missing_nodes() {
  std::vector<std::size_t> declared;
  for (const auto& [id, known] : node_ids_) {
    if (known.is_declared) declared.push_back(std::hash<std::string>()(id));
  }
  const bool is_unlabelled = !declared.empty() && !parts_[0].has_labels;
  std::ranges::sort(declared);
  if (input_.node_hashes != nullptr) *input_.node_hashes = std::move(declared);
  if (input_.options.table == "edges") return Unit{};
  std::vector<std::pair<std::uint64_t, std::string_view>> missing;
  for (const auto& [id, known] : node_ids_) {
    if (known.is_declared) continue;
    BRAID_TRY(input_.poll());
    BRAID_ASSIGN(const bool exists, input_.has_node(id, is_unlabelled));
    if (!exists) missing.emplace_back(known.place.byte, id);
  }
  if (missing.empty()) return Unit{};
  std::ranges::sort(missing);
  warn("missing_nodes",
       fmt::format("edges refer to nodes that the file does not declare, such as \"{}\"; they "
                   "were added without attributes ({} in all); if another graph file has them, "
                   "load both files together",
                   excerpt_of(missing.front().second), missing.size()),
       node_ids_.at(std::string(missing.front().second)).place.line);
  for (const auto& [byte, text] : missing) {
    const std::string id(text);
    const KnownId& known = node_ids_.at(id);
    const auto number = base::leading_number<std::int64_t>(id);
    BRAID_TRY(add({.place = known.place, .id = known.is_integer ? Value(number) : Value(id)}));
  }
  return Unit{};
}

SlotColumn GraphBuilder::column_for(std::size_t slot, std::string name, ScalarKind kind) const {
  return {slot,
          {.name = std::move(name), .type = type_of_kind(kind), .values = input_.options.values}};
}

std::string GraphBuilder::claim_name(Part& part, std::string name) {
  while (!part.by_name.try_emplace(name).second) name += '_';
  return name;
}

bool GraphBuilder::has_attribute_like(const Part& part, std::string_view name) {
  return std::ranges::any_of(part.columns, [key = match_key(name)](const AttributeColumn& column) {
    return match_key(column.name) == key;
  });
}

void GraphBuilder::append_attribute_columns(Part& part, std::vector<SlotColumn>& columns) {
  for (std::size_t i = 0; i < part.columns.size(); ++i) {
    const AttributeColumn& attribute = part.columns[i];
    std::string header = attribute.name;
    if (!names_property(header, attribute.name)) header += header_suffix_of(attribute.type);
    if (!names_property(header, attribute.name)) {
      header = claim_name(part, attribute.name + '_');
      warn("renamed_attribute",
           "the name is reserved, so the attribute was loaded as " + excerpt_of(header) +
               "; choose another name with <rename>"_refs,
           0, excerpt_of(attribute.name));
    }
    SlotColumn& added = columns.emplace_back(column_for(kAttributes + i, std::move(header)));
    added.column.type = attribute.type;
    added.has_documents = attribute.has_documents;
  }
}

std::vector<SlotColumn> GraphBuilder::node_columns() {
  if (traits_.layout == GraphTraits::Layout::kSchemalessExport)
    return {column_for(kId, "id"), column_for(kLabels, "labels"),
            column_for(kAttributes, "properties")};
  Part& part = parts_[0];
  std::string id = has_attribute_like(part, traits_.id_name) ? ":ID" : traits_.id_name + ":ID";
  if (traits_.layout == GraphTraits::Layout::kTypedExport) id = "@id";
  std::vector<SlotColumn> columns = {
      column_for(kId, std::move(id),
                 part.has_ids && !part.has_text_ids ? ScalarKind::i64 : ScalarKind::string)};
  if (part.has_labels) columns.push_back(column_for(kLabels, ":LABEL"));
  append_attribute_columns(part, columns);
  return columns;
}

std::uint64_t GraphBuilder::undirected_count() const {
  return traits_.is_directed ? stated_directions_[0]
                             : parts_[1].rows.row_count() - stated_directions_[1];
}

std::vector<SlotColumn> GraphBuilder::edge_columns() {
  Part& part = parts_[1];
  const std::uint64_t count = part.rows.row_count();
  const std::uint64_t undirected = undirected_count();
  if (undirected > 0 && undirected < count && !input_.options.is_undirected) {
    warn("undirected_edges",
         fmt::format("{} of {} edges are undirected, and have the property directed: false; "
                     "algorithms follow each edge from its source, unless you pass "
                     "<undirected yes>"_refs,
                     undirected, count));
  }
  if (traits_.layout == GraphTraits::Layout::kSchemalessExport)
    return {column_for(kId, "id"), column_for(kFrom, "src"), column_for(kTo, "dst"),
            column_for(kLabels, "type"), column_for(kAttributes, "properties")};
  std::vector<SlotColumn> columns = {column_for(kFrom, ":START_ID"), column_for(kTo, ":END_ID")};
  // With this column, a schema needs no type for a table without rows.
  if (part.has_labels || (count == 0 && input_.is_schemaless == false))
    columns.emplace_back(column_for(kLabels, ":TYPE")).fallback = "Edge";
  if (traits_.layout == GraphTraits::Layout::kTypedExport && count > 0) {
    columns.push_back(column_for(kFromType, "@from_type"));
    columns.push_back(column_for(kToType, "@to_type"));
  }
  std::ranges::sort(edge_id_hashes_);
  const bool ids_repeat = std::ranges::adjacent_find(edge_id_hashes_) != edge_id_hashes_.end();
  if (part.has_ids && !ids_repeat) {
    columns.push_back(column_for(kId, "@id"));
  } else if (has_attribute_like(part, "id") || has_attribute_like(part, traits_.id_name)) {
    // An empty column keeps the mappers from taking that attribute for the id of the edge.
    columns.push_back(column_for(kAttributes + part.columns.size(), "@id"));
  }
  if (ids_repeat) {
    const std::string name = claim_name(part, "edge_id");
    columns.push_back(
        column_for(kId, name, part.has_text_ids ? ScalarKind::string : ScalarKind::i64));
    warn("repeated_edge_ids",
         "several edges have the same id, so the ids were loaded as the property " + name);
  }
  if (undirected > 0 && undirected < count) {
    columns.push_back(column_for(kDirected, claim_name(part, "directed"), ScalarKind::boolean));
    columns.back().fallback = traits_.is_directed;
  }
  append_attribute_columns(part, columns);
  return columns;
}

void GraphBuilder::apply_default_weight(std::vector<SlotColumn>& columns) const {
  const Part& part = parts_[1];
  for (SlotColumn& each : columns) {
    if (each.column.name == traits_.weight_name) each.fallback = 1.0;
  }
  const auto is_weight = [](const auto& names) {
    return match_key(parse_header_field(names.second).name) == "weight";
  };
  if (traits_.weight_name != "weight" || has_attribute_like(part, "weight") ||
      std::ranges::any_of(input_.options.rename, is_weight))
    return;
  columns.push_back(column_for(kAttributes + part.columns.size(), "weight", ScalarKind::f64));
  columns.back().fallback = 1.0;
  columns.back().is_optional = input_.is_schemaless == false;
}

Result<std::unique_ptr<TableSet>> GraphBuilder::finish(const char* suffix) {
  BRAID_TRY(add_missing_nodes());
  std::vector<std::string> items;
  for (const auto& [what, count] : left_out_)
    items.push_back(count == 1 ? what : fmt::format("{} ({} times)", what, count));
  if (!items.empty()) warn("left_out", "not loaded: " + join_words(items, ", "), left_out_line_);
  std::vector<SlotColumn> nodes = node_columns();
  std::vector<SlotColumn> edges = edge_columns();
  apply_default_weight(edges);
  const std::string file = input_.name + (is_graph_table(input_.name + "/nodes") ? "" : suffix);
  // An empty table would stand for a type beside that of the file which has the rows.
  const bool has_all = is_empty() || !input_.options.table.empty();
  const bool is_type_unwanted =
      input_.is_inferred_with_others || (parts_[0].has_labels && !input_.is_schemaless.has_value());
  // An export with directed and undirected types has each edge as it is stored.
  const bool is_export = traits_.layout == GraphTraits::Layout::kSchemalessExport ||
                         traits_.layout == GraphTraits::Layout::kTypedExport;
  std::optional<bool> is_undirected;
  if (undirected_count() == 0 ? !is_export : undirected_count() == parts_[1].rows.row_count())
    is_undirected = undirected_count() > 0;
  auto tables = std::make_unique<GraphTables>();
  if (has_all || parts_[0].rows.row_count() > 0)
    tables->add(file, "nodes", std::move(parts_[0].rows).into_source(std::move(nodes), input_));
  if (has_all || parts_[1].rows.row_count() > 0 || !is_type_unwanted)
    tables->add(file, "edges", std::move(parts_[1].rows).into_source(std::move(edges), input_),
                is_undirected);
  return std::unique_ptr<TableSet>(std::move(tables));
}

}  // namespace braid::tabular::graph
