// SPDX-License-Identifier: Apache-2.0
// Determines the type of each input of a typed graph, and the roles of its columns.
#include <algorithm>
#include <string>
#include <utility>

#include "formats/input/tabular/mapping/binding.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/mapping/input_mapper.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/mapping/typed_rows.h"

namespace braid::tabular {
namespace {

class TypedMapper final : public InputMapper {
 public:
  TypedMapper(const schema::Schema& schema, const schema::NamedList& plan, Units* units)
      : schema_(schema), plan_(plan), units_(units) {
    ids_.is_read_as_key = std::vector<std::atomic<bool>>(schema.node_types().size());
  }

  Status begin(Input& input) override {
    options_ = input.options;
    file_ = input.name;
    ids_.bytes_max = input.memory_bytes;
    is_name_matched_ = false;
    table_ = {};
    if (!(options_.type + options_.from_type + options_.to_type).empty()) match_file_name();
    if (!options_.type.empty()) {
      const NamedTypes given = find_types(schema_, options_.type);
      if (given.empty()) return unknown_type("<type>"_refs, options_.type);
      // The file name may add the endpoint types, or tell a node type from an edge type.
      const bool agrees = named_.edge != nullptr
                              ? named_.edge == given.edge
                              : named_.node != nullptr && named_.node == given.node;
      if (!agrees) named_ = given;
    }
    BRAID_TRY(find_endpoint_type("<from_type>"_refs, options_.from_type, named_.from));
    BRAID_TRY(find_endpoint_type("<to_type>"_refs, options_.to_type, named_.to));
    input.known_columns = [this] {
      match_file_name();
      return named_.empty() ? std::vector<std::string>() : known_columns();
    };
    return Unit{};
  }

  Result<bool> prepare(Chunk& first, load::Warnings& warnings) override {
    match_file_name();
    if (first.columns().empty()) {  // only faulty or empty JSON objects
      table_ = {};
      return false;
    }
    BRAID_ASSIGN(table_, describe(first, warnings));
    return !table_.records_ids;
  }

  Status map(Chunk& chunk, const MappedRows& out, load::Warnings& warnings) override {
    if (!chunk.is_json()) return map_typed_rows(schema_, table_, ids_, chunk, out, warnings);
    TypedTable table{.file = file_, .header = {}, .types = named_, .plan = &plan_};
    if (!chunk.columns().empty()) {
      BRAID_ASSIGN(table, describe(chunk, warnings));
    }
    if (table.records_ids && !table_.records_ids && !table_.header.fields.empty()) {
      return column_error(ErrorCode::type_error, "the first rows of the file lack this member",
                          table.header.fields[table.header.id].column, "give every node an id");
    }
    return map_typed_rows(schema_, table, ids_, chunk, out, warnings);
  }

  std::vector<table::EmptiedType> stated_types() override {
    match_file_name();
    const NamedTypes& types = table_.header.fields.empty() ? named_ : table_.types;
    std::vector<table::EmptiedType> stated;
    if (types.node != nullptr && !has_edge_options(options_)) stated.push_back({types.node});
    if (types.edge != nullptr) stated.push_back({types.edge});
    return stated;
  }

 private:
  // Deferred, because comparing the name with every type would dominate a load of one record.
  void match_file_name() {
    if (is_name_matched_) return;
    named_ = types_of_file(schema_, file_);
    is_name_matched_ = true;
  }

  Error unknown_type(const std::string& option, const std::string& name) const {
    return Error(ErrorCode::type_error, option + " names a type that the schema does not have")
        .with("type", excerpt_of(name))
        .with("remedy", suggest_type(schema_, name) + growth_remedy());
  }

  std::string growth_remedy() const {
    return has_inferred_types(plan_) ? "; to add a type, pass <infer>"_refs : "";
  }

  Error missing_type() const {
    if (growth_remedy().empty()) return missing_type_error();
    return Error(ErrorCode::type_error, missing_type_error().message())
        .with("remedy", "name the type with <type>"_refs + growth_remedy());
  }

  Status find_endpoint_type(const std::string& option, const std::string& name,
                            const schema::NodeType*& out) const {
    if (name.empty()) return Unit{};
    out = find_node_type(schema_, name);
    if (out == nullptr) return unknown_type(option, name);
    return Unit{};
  }

  std::vector<std::string> known_columns() const {
    std::vector<std::string> names = {"id"};
    const auto add = [&](const schema::RecordType& type) {
      for (const schema::Property& property : type.properties) {
        names.push_back(property.name);
        if (!property.notes.description.empty()) names.push_back(property.notes.description);
      }
    };
    if (named_.node != nullptr) add(*named_.node);
    if (named_.edge != nullptr) {
      add(*named_.edge);
      names.insert(names.end(), {"from", "to", "src", "dst", "source", "target"});
    }
    return names;
  }

  /// Inference calls the types of X-nodes.csv and X-edges.csv Node and Edge.
  NamedTypes types_of_role(const TableHeader& header) const {
    const FileRole role = role_of_file(file_).first;
    NamedTypes types = named_;
    if (role == FileRole::kNodes) types.node = schema_.node_type("Node");
    if (role == FileRole::kEdges) types.edge = schema_.edge_type("Edge");
    const schema::RecordType* type = types.node;
    if (type == nullptr) type = types.edge;
    for (const std::string_view name : {"type", "label", "labels", "edge"}) {
      if (type != nullptr && header.find(name) != kNoColumn &&
          (!type->property_index(name) || schema_.node_types().size() > 1 ||
           schema_.edge_types().size() > 1))
        return named_;  // the rows may name their types
    }
    return types;
  }

  /// Leaves only the node type or only the edge type, unless the table has both kinds of rows.
  Status choose_type(TypedTable& table) const {
    TableHeader& header = table.header;
    NamedTypes& types = table.types;
    if (options_.type.empty()) {
      const schema::NodeType* const owner = find_type_of_ids(schema_, header.space_of(header.id));
      if (types.node == nullptr) types.node = owner;
      // In LDBC's files, the ID space and the file name give the type, and a label its subtype.
      table.is_forced = owner != nullptr && owner == named_.node &&
                        ColumnBinding::of(header, *owner, false).label_property.has_value();
    } else {
      table.is_forced = !header.is_mixed;
    }
    if (types.empty() && !header.has_row_types()) {
      types = types_of_role(header);
      if (types.empty() && !header.find_type_columns()) return missing_type();
    }
    if (header.is_mixed) return Unit{};
    if (types.node != nullptr && types.edge != nullptr && !header.find_endpoints() &&
        ColumnBinding::of(header, *types.node, false).unknown.empty())
      types.edge = nullptr;
    if (types.edge != nullptr) types.node = nullptr;
    if (types.node == nullptr || (header.from == kNoColumn && header.to == kNoColumn))
      return Unit{};
    if (header.edge_type == kNoColumn || table.is_forced) {
      return Error(ErrorCode::type_error,
                   "the rows have endpoints, but " + types.node->name + " is a node type")
          .with("remedy", "name the edge type with <type>"_refs);
    }
    types.node = nullptr;
    return Unit{};
  }

  Status check_stated_types(const TableHeader& header, const ColumnBinding& binding,
                            bool is_edge) const {
    const auto* const plan = schema::find_plan(plan_, is_edge, binding.type->name);
    if (std::ranges::none_of(header.fields, &HeaderField::is_requested)) return Unit{};
    const PlanIndex clauses(plan);
    for (const auto& [column, property] : binding.assignments) {
      const HeaderField& field = header.fields[column];
      if (field.is_requested && clauses.guess_of(*binding.type, property) != schema::Guess::kEmpty)
        BRAID_TRY(check_stated_type(plan, *binding.type, property, field));
    }
    return Unit{};
  }

  Result<TypedTable> describe(Chunk& chunk, load::Warnings& warnings) const {
    BRAID_ASSIGN(TableHeader parsed, TableHeader::of(chunk, options_, warnings));
    TypedTable table{.file = file_, .header = std::move(parsed), .types = named_, .plan = &plan_};
    if (is_without_foreign_key(table.header, options_)) return table;
    table.units = units_;
    table.is_export = !chunk.is_json() && !plan_.empty() &&
                      is_exported_table(chunk.columns(), file_, options_, {&schema_, plan_});
    BRAID_TRY(choose_type(table));
    TableHeader& header = table.header;
    const schema::EdgeType* const edge = header.is_mixed ? nullptr : table.types.edge;
    const schema::RecordType* type = table.types.node;
    if (edge != nullptr) type = edge;
    const bool is_edge = edge != nullptr || header.edge_type != kNoColumn;
    BRAID_TRY(header.check_options(options_, is_edge));
    if (header.is_headerless && type != nullptr)
      BRAID_TRY(name_by_position(header, *type, is_edge));
    if (edge != nullptr) BRAID_TRY(bind_endpoints(header, schema_, *edge, warnings));
    if (is_edge && !header.find_endpoints()) return missing_endpoints_error();
    table.records_ids = header.id != kNoColumn && (!is_edge || header.is_mixed);
    if (type == nullptr || header.has_row_types()) return table;
    const ColumnBinding binding = ColumnBinding::of(header, *type, is_edge);
    BRAID_TRY(check_stated_types(header, binding, is_edge));
    const std::string_view space = header.space_of(header.id);
    if (!binding.translates_ids && (space.empty() || find_type_of_ids(schema_, space) == type))
      table.records_ids = false;
    for (const std::size_t column : binding.unknown) {
      const HeaderField& field = header.fields[column];
      // These are reported at the first row that has a value for them.
      if (header.is_json || field.is_unnamed || field.key == "type") continue;
      const Error error = binding.unknown_column(field, is_inferred(plan_, is_edge, type->name));
      if (!is_edge || options_.from_column.empty() || options_.foreign_key) return error;
      return column_error(error.code(), error.message(), field.column,
                          base::marked_text(error, *error.detail("remedy")) +
                              "; <foreign_key> loads only the endpoints"_refs);
    }
    if (header.is_json || !binding.unknown.empty()) return table;
    for (const schema::Member& member : type->key) {
      if (member.kind != schema::Member::Kind::property || binding.fills(member.property)) continue;
      const std::string& name = type->properties[member.property].name;
      return column_error(ErrorCode::type_error, "no column holds the key of " + type->name, name,
                          "add the column, or use <rename COLUMN="_refs + name + ">"_refs);
    }
    return table;
  }

  const schema::Schema& schema_;
  const schema::NamedList& plan_;
  Units* units_;
  ImportIds ids_;
  InputOptions options_;
  std::string file_;
  NamedTypes named_;
  bool is_name_matched_ = false;
  /// Of the first chunk.
  TypedTable table_;
};

}  // namespace

std::unique_ptr<InputMapper> make_typed_mapper(const schema::Schema& schema,
                                               const schema::NamedList& plan, Units* units) {
  return std::make_unique<TypedMapper>(schema, plan, units);
}

}  // namespace braid::tabular
