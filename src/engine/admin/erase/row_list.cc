// SPDX-License-Identifier: Apache-2.0
// Reads the rows to erase from a table (docs/user/administration/erasure.md#many-rows).
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "base/value/value_text.h"
#include "engine/admin/erase/erased_entity.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/written_key.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/open_input.h"
#include "storage/schema/load_declaration.h"

namespace braid::engine {
namespace {

/// In a schemaless graph, those of the key that the load plan gives the nodes with `label`.
std::vector<std::string> key_members(const NamedType::Version& version, std::string_view label) {
  const schema::RecordType& type = *version.type;
  if (type.is_schemaless && !label.empty()) {
    const auto* const plan = schema::find_plan(version.schema->document().named, false, label);
    const auto columns = schema::arguments_of(plan, "key");
    return {columns.begin(), columns.end()};
  }
  std::vector<std::string> members;
  members.reserve(type.key.size());
  for (const schema::Member& member : type.key) members.push_back(key_member_name(type, member));
  return members;
}

class RowListReader {
 public:
  RowListReader(const manifest::Root& root, RowName given)
      : root_(root), given_(std::move(given)) {}

  Result<std::vector<RowName>> read(env::Env& env, LoadSource source) {
    std::vector<std::string> known = {"id", "@id", "type", "@type", "edge"};
    if (!given_.type.empty()) {
      BRAID_ASSIGN(const NamedType* const type, named_type(given_));
      for (const schema::Property& property : type->versions().front().type->properties)
        known.push_back(property.name);
      for (std::string& member : key_members(type->versions().front(), given_.type))
        known.push_back(std::move(member));
    }
    BRAID_ASSIGN(tabular::Input input, tabular::input_of(std::move(source)));
    const std::string file = input.name;
    input.options.type = "rows";  // JSON objects are then read as flat rows
    input.known_columns = [known] { return known; };
    tabular::InputOpener opener(env);
    BRAID_ASSIGN(const tabular::OpenedInput opened, opener.open(std::move(input), warnings_));
    if (opened.table == nullptr && opened.records) {
      return Error(ErrorCode::bad_request, "erase reads a table of keys, not records with \"data\"")
          .with("file", file)
          .with("remedy",
                R"(write each row as {"type": "Person", "id": "ann"}, or export one type as CSV)");
    }
    std::vector<RowName> rows;
    while (opened.table != nullptr) {
      BRAID_ASSIGN(const std::unique_ptr<tabular::Chunk> chunk, opened.table->next());
      if (chunk == nullptr) break;
      BRAID_TRY(read_chunk(*chunk, file, rows));
    }
    // An empty pipe usually means that the program before it has failed.
    if (!rows.empty()) return rows;
    return Error(ErrorCode::bad_request, "the file lists no rows to erase")
        .with("file", file)
        .with("remedy", "give a header line, such as \"id\", and then one key on each line");
  }

 private:
  Status read_chunk(tabular::Chunk& chunk, const std::string& file, std::vector<RowName>& rows) {
    for (;;) {
      BRAID_ASSIGN(const bool has_row, chunk.next(row_));
      if (!has_row) return Unit{};
      if (row_.fault) return *row_.fault;
      columns_ = &chunk.columns();
      Result<RowName> name = convert_row();
      if (!name) return name.error().with("file", file).with("line", row_.line);
      rows.push_back(*std::move(name));
    }
  }

  Result<const NamedType*> named_type(const RowName& name) {
    const auto [found, is_new] = types_.try_emplace({name.type, name.is_edge});
    if (is_new) {
      BRAID_ASSIGN(found->second, NamedType::find(root_, name.type, name.is_edge));
    }
    return &found->second;
  }

  /// Nothing if the row has no such column, or no value in it. The case of the column's name is
  /// ignored, unless that is the name of a property of `type`.
  std::optional<std::string> text_in(std::string_view column,
                                     const schema::RecordType* type = nullptr) {
    const columnar::PropertyType string_type;
    for (std::size_t i = 0; i < row_.cells.size(); ++i) {
      const tabular::Cell& cell = row_.cells[i];
      const std::string& name = (*columns_)[i].name;
      const bool is_property = type != nullptr && type->property(name) != nullptr;
      if (cell.kind == tabular::Cell::Kind::kAbsent ||
          (is_property ? name != column : !base::same_name(name, column)))
        continue;
      Value value;
      if (!tabular::read_cell(cell, (*columns_)[i], string_type, row_.line, warnings_, value))
        return *value.as<std::string>();
    }
    return std::nullopt;
  }

  /// From the columns that are named like the members of the key.
  std::optional<std::string> key_in(const schema::RecordType& type,
                                    std::span<const std::string> members) {
    Value::Object key;
    for (const std::string& name : members) {
      std::optional<std::string> text = text_in(name, &type);
      if (!text || members.size() == 1) return text;
      key.names.push_back(name);
      key.values.emplace_back(*std::move(text));
    }
    if (key.names.empty()) return std::nullopt;
    std::string json;
    columnar::append_json(json, std::move(key));
    return json;
  }

  Result<std::string> find_key(const NamedType& named, const RowName& name) {
    if (auto id = text_in("@id")) return *std::move(id);
    for (const NamedType::Version& version : named.versions()) {
      if (auto key = key_in(*version.type, key_members(version, {}))) return *std::move(key);
    }
    const schema::RecordType& type = *named.versions().front().type;
    // An ordinary property named `id` could hold the key of another row.
    const bool takes_id = type.property("id") == nullptr;
    if (auto id = takes_id ? text_in("id", &type) : std::nullopt) return *std::move(id);
    const std::vector<std::string> members =
        key_members(named.versions().front(), name.is_edge ? "" : name.type);
    if (auto key = key_in(type, members)) return *std::move(key);
    return Error(ErrorCode::bad_request, "the row has no key")
        .with("remedy", fmt::format("give a header line, and a value in the column {}{}{}",
                                    takes_id ? "id" : "@id", members.empty() ? "" : ", or in ",
                                    fmt::join(members, " and ")));
  }

  Result<RowName> find_type() {
    const std::optional<std::string> tagged = text_in("@type");
    if (!given_.type.empty()) {
      BRAID_ASSIGN(const NamedType* const named, named_type(given_));
      // The key of a row of another type must not select a row of this one.
      const schema::RecordType& type = *named->versions().front().type;
      for (const char* const column : {"@type", "type", "edge"}) {
        if (type.is_schemaless || type.property(column) != nullptr ||
            text_in(column, &type).value_or(given_.type) == given_.type)
          continue;
        return Error(ErrorCode::bad_request,
                     fmt::format("the column {} names another type than {}", column, given_.type))
            .with("remedy", "omit <type> and <edge_type>, or remove the column"_refs);
      }
      return given_;
    }
    const std::optional<std::string> node = tagged ? tagged : text_in("type");
    const std::optional<std::string> edge = text_in("edge");
    if (node.has_value() != edge.has_value()) return RowName{node ? *node : *edge, {}, !node};
    return Error(ErrorCode::bad_request, "the row needs either a node type or an edge type")
        .with("remedy",
              "pass <type> or <edge_type>, or give a value in the column type or edge"_refs);
  }

  Result<RowName> convert_row() {
    BRAID_ASSIGN(RowName name, find_type());
    BRAID_ASSIGN(const NamedType* const type, named_type(name));
    BRAID_ASSIGN(name.id, find_key(*type, name));
    BRAID_TRY(type->rows_of(name.id));
    return name;
  }

  const manifest::Root& root_;
  const RowName given_;
  std::map<std::pair<std::string, bool>, NamedType> types_;
  load::Warnings warnings_;
  tabular::Row row_;
  const tabular::Columns* columns_ = nullptr;
};

}  // namespace

Result<std::vector<RowName>> read_row_list(const Graph& graph, LoadSource source,
                                           const std::string& type, bool is_edge) {
  const auto read = [&](GraphCore& core) -> Result<std::vector<RowName>> {
    BRAID_ASSIGN(const auto root, core.root());
    return RowListReader(*root, {type, {}, is_edge}).read(core.env(), std::move(source));
  };
  return Permit(graph).run({need::action({Action::kAdmin})}, read);
}

}  // namespace braid::engine
