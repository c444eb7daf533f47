// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/header.h"

#include <algorithm>
#include <map>
#include <utility>

#include "formats/input/json_text.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"
#include "storage/schema/schema.h"

namespace braid::tabular {
namespace {

using NamedRole = std::pair<std::string_view, ColumnRole>;

constexpr NamedRole kNeo4jRoles[] = {
    {"id", ColumnRole::kId},         {"start_id", ColumnRole::kFrom},
    {"end_id", ColumnRole::kTo},     {"label", ColumnRole::kLabel},
    {"type", ColumnRole::kEdgeType}, {"ignore", ColumnRole::kIgnored}};
constexpr NamedRole kExportRoles[] = {{"@id", ColumnRole::kIdentity},
                                      {"@src", ColumnRole::kFrom},
                                      {"@dst", ColumnRole::kTo},
                                      {"@from_type", ColumnRole::kFromType},
                                      {"@to_type", ColumnRole::kToType}};
constexpr NamedRole kApocRoles[] = {{"_id", ColumnRole::kId},
                                    {"_labels", ColumnRole::kLabel},
                                    {"_start", ColumnRole::kFrom},
                                    {"_end", ColumnRole::kTo},
                                    {"_type", ColumnRole::kEdgeType}};

constexpr std::pair<std::string_view, std::string_view> kEndpointNames[] = {
    {"src", "dst"},
    {"from", "to"},
    {"source", "target"},
    {"src", "dest"},
    {"source", "destination"},
    {"srcid", "dstid"},
    {"fromid", "toid"},
    {"sourceid", "targetid"},
    {"startid", "endid"},
    {"fromnode", "tonode"},
    {"fromnodeid", "tonodeid"},
    {"startnode", "endnode"}};

/// The column that an option names: exactly, by its match key, or by its number.
std::size_t column_for_option(const std::vector<HeaderField>& fields, const std::string& name) {
  if (name.empty()) return kNoColumn;
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (fields[i].column == name || fields[i].name == name) return i;
  }
  const std::string key = match_key(name);
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (match_key(fields[i].name) == key || match_key(fields[i].column) == key ||
        std::to_string(i + 1) == name)
      return i;
  }
  return kNoColumn;
}

void recognise_apoc_columns(TableHeader& header) {
  const auto named = [&](std::string_view name) -> HeaderField* {
    for (HeaderField& field : header.fields) {
      if (field.name == name) return &field;
    }
    return nullptr;
  };
  const bool has_nodes = named("_id") != nullptr && named("_labels") != nullptr;
  const bool has_edges =
      named("_start") != nullptr && named("_end") != nullptr && named("_type") != nullptr;
  if (!has_nodes && !has_edges) return;
  header.is_apoc = true;
  header.is_mixed = has_nodes && has_edges;
  for (const auto& [name, role] : kApocRoles) {
    if (HeaderField* field = named(name)) *field = {.role = role, .column = field->column};
  }
  std::map<std::string_view, HeaderField*> seen;
  for (HeaderField& field : header.fields) {
    if (field.role != ColumnRole::kProperty || !header.is_mixed) continue;
    const auto [first, is_new] = seen.emplace(field.name, &field);
    if (is_new) continue;
    first->second->scope = HeaderField::Scope::kNodes;
    field.scope = HeaderField::Scope::kEdges;
  }
}

void apply_column_options(TableHeader& header, const InputOptions& options,
                          load::Warnings& warnings) {
  const std::vector<HeaderField> original = header.fields;
  const auto locate = [&](const std::string& name, const std::string& option) {
    const std::size_t at = column_for_option(original, name);
    if (at == kNoColumn && !header.is_json) {
      warnings.add({.kind = "unused_option",
                    .message = option + " names a column that this file does not have",
                    .column = name});
    }
    return at;
  };
  for (HeaderField& field : header.fields) {
    if (options.foreign_key) field.role = ColumnRole::kIgnored;
  }
  for (const auto& [name, target] : options.rename) {
    const std::size_t at = locate(name, "--rename");
    if (at == kNoColumn) continue;
    HeaderField& field = header.fields[at];
    HeaderField renamed = parse_header_field(target);
    renamed.column = field.column;
    field.name = target;
    field.is_unnamed = false;
    const bool keeps_suffix = field.role == ColumnRole::kProperty || field.role == ColumnRole::kId;
    if (renamed.name != target || !keeps_suffix) field = std::move(renamed);
  }
  for (const std::string& name : options.skip) {
    const std::size_t at = locate(name, "--skip-column");
    if (at != kNoColumn) header.fields[at].role = ColumnRole::kIgnored;
  }
  const auto choose = [&](const std::string& name, ColumnRole role) {
    const std::size_t at = column_for_option(header.fields, name);
    if (at == kNoColumn) return;
    if (header.fields[at].role == ColumnRole::kIgnored) header.fields[at].name.clear();
    header.fields[at].role = role;
  };
  choose(options.id_column, ColumnRole::kId);
  choose(options.from_column, ColumnRole::kFrom);
  choose(options.to_column, ColumnRole::kTo);
}

void skip_index_columns(TableHeader& header, load::Warnings& warnings) {
  for (HeaderField& field : header.fields) {
    const bool is_first = &field == header.fields.data() && !header.is_json;
    const bool is_index = (is_first && (field.is_unnamed || field.name == "Unnamed: 0")) ||
                          field.name == "__index_level_0__";
    if (!is_index || field.role != ColumnRole::kProperty) continue;
    field.role = ColumnRole::kIgnored;
    warnings.add({.kind = "index_column",
                  .message = "skipped an unnamed column that looks like a data frame's index; load "
                             "it with --rename, or confirm with --skip-column",
                  .column = field.column});
  }
}

std::size_t* slot_of_role(TableHeader& header, ColumnRole role) {
  switch (role) {
    case ColumnRole::kIdentity: return &header.identity;
    case ColumnRole::kId: return &header.id;
    case ColumnRole::kFrom: return &header.from;
    case ColumnRole::kTo: return &header.to;
    case ColumnRole::kEdgeType: return &header.edge_type;
    case ColumnRole::kFromType: return &header.from_type;
    case ColumnRole::kToType: return &header.to_type;
    default: return nullptr;
  }
}

bool append_json_labels(std::string_view text, std::vector<std::string>& out) {
  load::JsonCursor cursor(text);
  load::JsonToken token;
  if (!text.starts_with('[') || !cursor.value(token)) return false;
  const std::size_t before = out.size();
  for (bool first = true;; first = false) {
    const auto step = cursor.element(first);
    if (step == load::JsonCursor::Step::end) return true;
    if (step == load::JsonCursor::Step::fault || !cursor.value(token) ||
        token.kind != load::JsonToken::Kind::string)
      break;
    out.push_back(cursor.string(token));
  }
  out.resize(before);
  return false;
}

}  // namespace

bool is_endpoint_name(std::string_view key) {
  return std::any_of(std::begin(kEndpointNames), std::end(kEndpointNames),
                     [key](const auto& pair) { return key == pair.first || key == pair.second; });
}

HeaderField parse_header_field(std::string_view text) {
  HeaderField plain{.column = std::string(text), .name = std::string(text)};
  HeaderField field{.column = plain.column};
  for (const auto& [name, role] : kExportRoles) {
    if (text == name) return {.role = role, .column = plain.column};
  }
  const auto take_suffix = [&text](char open, char close) {
    const std::size_t at = text.rfind(open);
    if (!text.ends_with(close) || at == std::string_view::npos) return std::string_view();
    return std::exchange(text, text.substr(0, at)).substr(at);
  };
  text = without_blanks(text);
  std::string settings(take_suffix('{', '}'));
  const std::string_view space = take_suffix('(', ')');
  settings += take_suffix('{', '}');
  field.is_list = take_suffix('[', ']') == "[]";
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos) return plain;
  field.name = without_blanks(text.substr(0, colon));
  const std::string suffix = schema::folded_name(text.substr(colon + 1));
  for (const auto& [name, role] : kNeo4jRoles) {
    // `rdf:type` and `dc:id` are ordinary names.
    if (suffix != name || (!field.name.empty() && text.ends_with(name))) continue;
    field.role = role;
    if (!space.empty()) field.space = space.substr(1, space.size() - 2);
    return field;
  }
  if (field.name.empty() || !space.empty() ||
      !is_one_of(suffix,
                 {"int", "long", "short", "byte", "float", "double", "boolean", "char", "string",
                  "point", "date", "time", "localtime", "datetime", "localdatetime", "duration"}))
    return plain;
  field.declared = suffix;
  field.has_time_zone = match_key(settings).find("timezone") != std::string::npos;
  return field;
}

Result<TableHeader> TableHeader::of(Chunk& chunk, const InputOptions& options,
                                    load::Warnings& warnings) {
  TableHeader header;
  if (options.foreign_key && (options.from_column.empty() || options.to_column.empty()))
    return missing_endpoints_error();
  header.is_foreign_key = options.foreign_key;
  header.is_json = chunk.is_json();
  header.is_headerless = !header.is_json;
  header.list_delimiter = options.values.list_delimiter;
  for (const Column& column : chunk.columns()) {
    HeaderField& field = header.fields.emplace_back(parse_header_field(column.name));
    field.is_unnamed = column.name.empty();
    header.is_headerless = header.is_headerless && field.is_unnamed;
    if (field.is_unnamed)
      field.column = field.name = "column_" + std::to_string(header.fields.size());
  }
  recognise_apoc_columns(header);
  apply_column_options(header, options, warnings);
  if (!header.is_headerless) skip_index_columns(header, warnings);
  for (std::size_t i = 0; i < header.fields.size(); ++i) {
    const HeaderField& field = header.fields[i];
    if (field.has_time_zone && field.role == ColumnRole::kProperty) {
      return column_error(ErrorCode::unsupported, "a time zone in the header is not supported",
                          field.column, "write the offset in each value, and remove it here");
    }
    const std::size_t* const slot = slot_of_role(header, field.role);
    if (slot != nullptr && *slot != kNoColumn) {
      return column_error(
          ErrorCode::bad_request,
          "the column has the same role as " + excerpt_of(header.fields[*slot].column),
          field.column, "use --skip-column or --rename for one of the two");
    }
    header.assign(i, field.role);
  }
  return header;
}

std::size_t TableHeader::find(std::string_view key) const {
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (fields[i].role == ColumnRole::kProperty && fields[i].name == key) return i;
  }
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (fields[i].role == ColumnRole::kProperty && fields[i].key == key) return i;
  }
  return kNoColumn;
}

void TableHeader::assign(std::size_t column, ColumnRole role) {
  if (column == kNoColumn) return;
  fields[column].role = role;
  fields[column].key = match_key(fields[column].name);
  if (std::size_t* const slot = slot_of_role(*this, role)) *slot = column;
  if (role == ColumnRole::kLabel) labels.push_back(column);
}

bool TableHeader::find_endpoints() {
  for (const auto& [source, target] : kEndpointNames) {
    const std::size_t first = from == kNoColumn ? find(source) : from;
    const std::size_t second = to == kNoColumn ? find(target) : to;
    if (first == kNoColumn || second == kNoColumn) continue;
    assign(first, ColumnRole::kFrom);
    assign(second, ColumnRole::kTo);
    return true;
  }
  return false;
}

bool TableHeader::find_type_columns() {
  std::size_t column = find("type");
  if (column == kNoColumn) column = find("label");
  if (column == kNoColumn) column = find("labels");
  const std::size_t edge = find("edge");
  if (column == kNoColumn && edge == kNoColumn) return false;
  const bool has_edges = find_endpoints();
  is_mixed = has_edges && edge != kNoColumn && column != kNoColumn;
  if (has_edges) assign(edge == kNoColumn ? column : edge, ColumnRole::kEdgeType);
  if (!has_edges || is_mixed) assign(column, ColumnRole::kLabel);
  return has_row_types();
}

Status TableHeader::check_options(const InputOptions& options, bool is_edge) const {
  const auto missing = [&](const std::string& option, const std::string& name) {
    std::vector<std::string> names;
    names.reserve(fields.size());
    for (const HeaderField& field : fields) names.push_back(field.column);
    return column_error(ErrorCode::bad_request, option + " names a column that does not exist",
                        name, "the columns are " + excerpt_of(join_words(names, ", ")));
  };
  if (is_edge && !options.from_column.empty() && from == kNoColumn)
    return missing("--from-column", options.from_column);
  if (is_edge && !options.to_column.empty() && to == kNoColumn)
    return missing("--to-column", options.to_column);
  if (!is_edge && !options.id_column.empty() && id == kNoColumn)
    return missing("--id-column", options.id_column);
  return Unit{};
}

bool TableHeader::is_schemaless_export() const {
  std::string names;
  for (const HeaderField& field : fields) names += field.name + ',';
  return is_one_of(names, {"id,labels,properties,", "id,src,dst,type,properties,"});
}

std::string_view TableHeader::space_of(std::size_t column) const {
  return column == kNoColumn ? std::string_view() : fields[column].space;
}

bool TableHeader::is_edge_row(const Row& row) const {
  if (!has_endpoints()) return false;
  return !is_mixed || !lacks(row.cells[from]) || !lacks(row.cells[to]) ||
         (edge_type != kNoColumn && !lacks(row.cells[edge_type]));
}

void TableHeader::names_of(const Row& row, bool is_edge, std::vector<std::string>& out) const {
  out.clear();
  std::string buffer;
  if (is_edge && edge_type != kNoColumn) out.emplace_back(cell_text(row.cells[edge_type], buffer));
  for (std::size_t i = 0; !is_edge && i < labels.size(); ++i) {
    std::string_view text = cell_text(row.cells[labels[i]], buffer);
    if (append_json_labels(text, out)) continue;
    const char separator = text.starts_with(':') ? ':' : list_delimiter;
    while (!text.empty()) {
      const std::string_view label = text.substr(0, text.find(separator));
      out.emplace_back(without_blanks(label));
      text.remove_prefix(std::min(label.size() + 1, text.size()));
    }
  }
  std::erase(out, "");
}

}  // namespace braid::tabular
