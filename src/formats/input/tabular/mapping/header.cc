// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/header.h"

#include <algorithm>
#include <map>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/json_text.h"
#include "formats/input/tabular/exported_columns.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/header_index.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/row_ids.h"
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
constexpr NamedRole kGremlinRoles[] = {{"~id", ColumnRole::kId},
                                       {"~label", ColumnRole::kLabel},
                                       {"~from", ColumnRole::kFrom},
                                       {"~to", ColumnRole::kTo}};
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

std::size_t column_for_option(const std::vector<HeaderField>& fields, const std::string& name) {
  return HeaderIndex(fields).of_option(name);
}

bool names_both_endpoints(const InputOptions& options) {
  const auto is_renamed_to = [&](ColumnRole role) {
    return std::ranges::any_of(options.rename, [role](const auto& pair) {
      return parse_header_field(pair.second).role == role;
    });
  };
  return (!options.from_column.empty() || is_renamed_to(ColumnRole::kFrom)) &&
         (!options.to_column.empty() || is_renamed_to(ColumnRole::kTo));
}

/// The format of Amazon Neptune's bulk loader for Gremlin.
void recognise_gremlin_columns(TableHeader& header) {
  const auto has = [&](std::string_view name) {
    return std::ranges::count(header.fields, name, &HeaderField::column) > 0;
  };
  const bool is_edge = has("~from") && has("~to");
  if (!is_edge && !has("~id")) return;
  for (HeaderField& field : header.fields) {
    for (const auto& [name, role] : kGremlinRoles) {
      if (field.column == name) field = {.role = role, .column = field.column};
    }
    if (is_edge && field.column == "~label") field.role = ColumnRole::kEdgeType;
    // Its Date may have a time, so the values decide.
    if (field.declared == "date") field.declared = field.is_list ? "datetime" : "";
    for (std::size_t at = 0; (at = field.name.find("\\:", at)) != std::string::npos;)
      field.name.erase(at, 1);
  }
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

/// In an export with a column for each property, no other name has a special meaning.
bool recognise_exported_columns(TableHeader& header, const Columns& columns,
                                const InputOptions& options) {
  const auto roles = find_exported_columns(columns);
  if (!roles) return false;
  for (std::size_t i = 0; i < columns.size(); ++i) {
    if (!columns[i].name.empty())
      header.fields[i] = {.column = columns[i].name, .name = columns[i].name};
  }
  const auto assign = [&](std::optional<std::size_t> column, ColumnRole role) {
    if (column) header.fields[*column] = {.role = role, .column = columns[*column].name};
  };
  const auto unless_chosen = [](const std::string& option, ColumnRole role) {
    return option.empty() ? role : ColumnRole::kIgnored;
  };
  assign(roles->id, unless_chosen(options.id_column, ColumnRole::kId));
  assign(roles->from, unless_chosen(options.from_column, ColumnRole::kFrom));
  assign(roles->to, unless_chosen(options.to_column, ColumnRole::kTo));
  assign(roles->names, roles->from ? ColumnRole::kEdgeType : ColumnRole::kLabel);
  assign(roles->notes, ColumnRole::kIgnored);
  return true;
}

/// Renames of one column add up, so that an id can have both a type and an ID space.
void rename_field(HeaderField& field, const std::string& target, bool was_renamed) {
  HeaderField renamed = parse_header_field(target);
  renamed.column = field.column;
  const bool keeps_suffix = field.role == ColumnRole::kProperty || field.role == ColumnRole::kId;
  if (renamed.name == target && keeps_suffix) {
    field.name = target;
    field.is_unnamed = field.is_index = false;
    return;
  }
  if (renamed.role == ColumnRole::kProperty && field.role == ColumnRole::kId) {
    renamed.space = field.space;
    if (was_renamed) renamed.role = ColumnRole::kId;
  } else if (renamed.role == ColumnRole::kId && !field.is_list) {
    renamed.declared = field.declared;
  }
  renamed.is_requested = renamed.role == ColumnRole::kProperty && !renamed.declared.empty();
  if (renamed.crs.empty()) renamed.crs = field.crs;
  renamed.scope = field.scope;
  field = std::move(renamed);
}

/// The column and ID space that the options give to one endpoint.
struct ChosenEndpoint {
  std::size_t column = kNoColumn;
  std::optional<std::string> space;
};

void share_endpoint_column(TableHeader& header, const ChosenEndpoint& from,
                           const ChosenEndpoint& to, const std::string& own_space) {
  HeaderField& field = header.fields[from.column];
  const std::string space = from.space || to.space ? own_space : field.space;
  field.role = ColumnRole::kFrom;
  field.space = from.space.value_or(space);
  header.shared_to_space = to.space.value_or(space);
  header.to = to.column;
}

void apply_column_options(TableHeader& header, const InputOptions& options) {
  const std::vector<HeaderField> original = header.fields;
  const HeaderIndex index(original);
  for (HeaderField& field : header.fields) {
    if (options.foreign_key) field.role = ColumnRole::kIgnored;
  }
  ChosenEndpoint from;
  ChosenEndpoint to;
  std::vector<bool> is_renamed(original.size());
  for (const auto& [name, target] : options.rename) {
    const std::size_t at = index.of_option(name);
    if (at == kNoColumn) continue;
    HeaderField& field = header.fields[at];
    rename_field(field, target, is_renamed[at]);
    is_renamed[at] = true;
    if (field.role == ColumnRole::kFrom) from = {at, field.space};
    if (field.role == ColumnRole::kTo) to = {at, field.space};
  }
  for (const std::string& name : options.skip) {
    const std::size_t at = index.of_option(name);
    if (at != kNoColumn) header.fields[at].role = ColumnRole::kIgnored;
  }
  const auto choose = [&](const std::string& name, ColumnRole role) {
    std::size_t at = column_for_option(header.fields, name);
    if (at == kNoColumn) at = index.of_option(name);
    if (at == kNoColumn) return at;
    HeaderField& field = header.fields[at];
    if (field.role == ColumnRole::kIgnored && role == ColumnRole::kId) field.name.clear();
    field.role = role;
    return at;
  };
  choose(options.id_column, ColumnRole::kId);
  if (!options.from_column.empty()) from.column = choose(options.from_column, ColumnRole::kFrom);
  if (!options.to_column.empty()) to.column = choose(options.to_column, ColumnRole::kTo);
  if (from.column != kNoColumn && from.column == to.column)
    share_endpoint_column(header, from, to, original[from.column].space);
}

/// Whether the column counts the rows of the chunk from 0 or 1, or is empty.
bool only_counts_rows(Chunk& chunk, std::size_t column) {
  if (chunk.is_json() || !chunk.rewind()) return false;
  bool from_zero = true;
  bool from_one = true;
  bool is_empty = true;
  std::string buffer;
  Row row;
  for (std::uint64_t count = 0; from_zero || from_one || is_empty; ++count) {
    // An error recurs when the rows are loaded.
    if (const Result<bool> has_row = chunk.next(row); !has_row || !*has_row) break;
    if (row.fault) continue;
    const std::string_view text = cell_text(row.cells[column], buffer);
    from_zero = from_zero && text == std::to_string(count);
    from_one = from_one && text == std::to_string(count + 1);
    is_empty = is_empty && text.empty();
  }
  chunk.rewind();
  return from_zero || from_one || is_empty;
}

/// Names the unnamed index of a data frame. Returns its column if it only numbers the rows.
std::size_t recognise_index_columns(TableHeader& header, Chunk& chunk,
                                    const InputOptions& options) {
  std::vector<HeaderField>& fields = header.fields;
  std::size_t counter = kNoColumn;
  const auto exported = find_exported_columns(chunk.columns());
  for (std::size_t i = 0; i < fields.size() && !header.is_headerless; ++i) {
    HeaderField& field = fields[i];
    if (exported && exported->encloses(i)) continue;
    const bool is_first = i == 0 && !header.is_json;
    field.is_index = (is_first && (field.is_unnamed || field.name == "Unnamed: 0")) ||
                     field.name == "__index_level_0__";
    if (!field.is_index || column_for_option(fields, options.id_column) == i) continue;
    if (counter == kNoColumn && only_counts_rows(chunk, i)) {
      counter = i;
      continue;
    }
    field.is_unnamed = false;
    if (column_for_option(fields, "index") == kNoColumn) field.name = "index";
  }
  return counter;
}

void skip_row_counter(HeaderField& field, load::Warnings& warnings) {
  if (!field.is_index || field.role != ColumnRole::kProperty) return;
  field.role = ColumnRole::kIgnored;
  warnings.add({.kind = "index_column",
                .message = "skipped an unnamed column that looks like a data frame's index; load "
                           "it with <rename>, or confirm with <skip_column>"_refs,
                .column = field.column});
}

/// An edge has no labels, and a node has no edge type.
void warn_of_misplaced_role(const TableHeader& header, load::Warnings& warnings) {
  std::size_t column = header.edge_type;
  if (header.has_endpoints()) {
    column = header.labels.empty() ? kNoColumn : header.labels.front();
  } else if (header.id == kNoColumn) {
    return;
  }
  if (column == kNoColumn || header.is_mixed || header.is_json) return;
  warnings.add({.kind = "unused_column",
                .message = "a :LABEL column applies only to nodes, and a :TYPE column only to "
                           "edges; load it with <rename>, or confirm with <skip_column>"_refs,
                .column = header.fields[column].column});
}

/// The value of `crs` in settings such as `{crs:WGS-84}`.
std::string crs_in_settings(std::string_view settings) {
  for (const std::string_view setting : base::split_at(base::trim(settings, "{}"), ',')) {
    const std::size_t colon = setting.find(':');
    if (colon != std::string_view::npos && match_key(setting.substr(0, colon)) == "crs")
      return std::string(base::trim(setting.substr(colon + 1), " '\""));
  }
  return {};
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
  columnar::JsonCursor cursor(text);
  columnar::JsonToken token;
  if (!text.starts_with('[') || !cursor.value(token)) return false;
  const std::size_t before = out.size();
  for (bool first = true;; first = false) {
    const auto step = cursor.element(first);
    if (step == columnar::JsonCursor::Step::end) return true;
    if (step == columnar::JsonCursor::Step::fault || !cursor.value(token) ||
        token.kind != columnar::JsonToken::Kind::string)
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
    if (without_apostrophe(text) == name) return {.role = role, .column = plain.column};
  }
  const auto take_suffix = [&text](char open, char close) {
    const std::size_t at = text.rfind(open);
    if (!text.ends_with(close) || at == std::string_view::npos) return std::string_view();
    return std::exchange(text, text.substr(0, at)).substr(at);
  };
  text = base::trim_blanks(text);
  std::string settings(take_suffix('{', '}'));
  std::string_view space = take_suffix('(', ')');
  settings += take_suffix('{', '}');
  field.is_list = take_suffix('[', ']') == "[]";
  if (field.is_list && space.empty()) space = take_suffix('(', ')');
  const std::size_t colon = text.rfind(':');
  if (colon == std::string_view::npos || text.substr(0, colon).ends_with('\\')) return plain;
  field.name = base::trim_blanks(text.substr(0, colon));
  std::string suffix = base::lower_case(text.substr(colon + 1));
  if (suffix == "bool") suffix = "boolean";
  for (const auto& [name, role] : kNeo4jRoles) {
    // `rdf:type` and `dc:id` are ordinary names.
    if (suffix != name || (!field.name.empty() && text.ends_with(name))) continue;
    field.role = role;
    if (!space.empty()) field.space = space.substr(1, space.size() - 2);
    return field;
  }
  // Neptune writes a cardinality in place of the ID space.
  if (field.name.empty() || !is_one_of(base::lower_case(space), {"", "(single)", "(set)"}) ||
      !is_one_of(suffix,
                 {"int", "long", "short", "byte", "float", "double", "boolean", "char", "string",
                  "point", "date", "time", "localtime", "datetime", "localdatetime", "duration"}))
    return plain;
  field.declared = suffix;
  field.crs = crs_in_settings(settings);
  field.has_time_zone = match_key(settings).find("timezone") != std::string::npos;
  return field;
}

Result<TableHeader> TableHeader::of(Chunk& chunk, const InputOptions& options,
                                    load::Warnings& warnings) {
  TableHeader header;
  if (options.foreign_key && !names_both_endpoints(options)) return missing_endpoints_error();
  header.is_foreign_key = options.foreign_key;
  header.is_json = chunk.is_json();
  header.is_headerless = !header.is_json;
  header.list_delimiter = options.values.list_delimiter;
  const Columns& columns = chunk.columns();
  const bool has_row_ids =
      !columns.empty() && columns.back().name == kRowIdColumn && names_row_ids(options);
  for (const Column& column : columns) {
    HeaderField& field = header.fields.emplace_back(parse_header_field(column.name));
    if (has_row_ids && &column == &columns.back()) break;
    field.is_unnamed = column.name.empty();
    header.is_headerless = header.is_headerless && field.is_unnamed;
    if (field.is_unnamed)
      field.column = field.name = "column_" + std::to_string(header.fields.size());
  }
  if (!recognise_exported_columns(header, columns, options)) {
    recognise_apoc_columns(header);
    recognise_gremlin_columns(header);
  }
  const std::size_t counter = recognise_index_columns(header, chunk, options);
  apply_column_options(header, options);
  if (counter != kNoColumn) skip_row_counter(header.fields[counter], warnings);
  if (has_row_ids) {
    HeaderField& field = header.fields.back();
    field.name.clear();
    if (field.role == ColumnRole::kProperty) field.role = ColumnRole::kIgnored;
  }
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
          field.column, "use <skip_column> or <rename> for one of the two"_refs);
    }
    header.assign(i, field.role);
  }
  warn_of_misplaced_role(header, warnings);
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
  if (has_endpoints()) return true;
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
    return missing("<from_column>"_refs, options.from_column);
  if (is_edge && !options.to_column.empty() && to == kNoColumn)
    return missing("<to_column>"_refs, options.to_column);
  if (!is_edge && !options.id_column.empty() && id == kNoColumn)
    return missing("<id_column>"_refs, options.id_column);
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
      out.emplace_back(base::trim_blanks(label));
      text.remove_prefix(std::min(label.size() + 1, text.size()));
    }
  }
  std::erase(out, "");
}

std::vector<HeaderField> written_fields(const Columns& columns) {
  std::vector<HeaderField> fields;
  for (const Column& column : columns) {
    HeaderField& field = fields.emplace_back(parse_header_field(column.name));
    field.is_unnamed = column.name.empty();
    if (field.is_unnamed) field.column = field.name = "column_" + std::to_string(fields.size());
  }
  return fields;
}

std::vector<bool> has_columns_for_options(const Columns& columns,
                                          std::span<const std::string> names) {
  const std::vector<HeaderField> fields = written_fields(columns);
  // The index of a data frame gets this name.
  const bool may_have_index =
      !columns.empty() && (columns[0].name.empty() || columns[0].name.starts_with("Unnamed: "));
  const HeaderIndex index(fields);
  std::vector<bool> found;
  found.reserve(names.size());
  for (const std::string& name : names)
    found.push_back(index.of_option(name) != kNoColumn || (may_have_index && name == "index"));
  return found;
}

}  // namespace braid::tabular
