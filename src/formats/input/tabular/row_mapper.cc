// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/row_mapper.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/exported_columns.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/input_mapper.h"
#include "formats/input/tabular/mapping/stored_names.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "formats/input/tabular/sqlite/journals.h"
#include "storage/schema/load_declaration.h"

namespace braid::tabular {
namespace {

/// `edge` is null for a node type.
bool are_exported_from(const Columns& columns, const schema::RecordType& type,
                       const schema::EdgeType* edge) {
  std::vector<std::string> names = {"id"};
  if (edge != nullptr) names.insert(names.end(), {"src", "dst"});
  for (std::string& name : names) {
    if (type.property_index(name)) name.insert(0, 1, '@');
  }
  for (const schema::Property& property : type.properties) names.push_back(property.name);
  if (edge != nullptr && edge->table_count > 1)
    names.insert(names.end(), {"@from_type", "@to_type"});
  return std::ranges::equal(columns, names, [](const Column& column, const std::string& name) {
    return without_apostrophe(column.name) == name || column.name == '@' + name;
  });
}

/// Whether the plan and the stored options show that the files of a type do not begin with the
/// column `id` of an export. `plan` may be null.
bool has_other_sources(const schema::NamedDeclaration* plan, const StoredReading& stored) {
  bool is_shown = plan == nullptr;
  for (const auto& [name, value] : stored.table.options) {
    if (stored.head || value == "id" || value.starts_with("id=")) return false;
    is_shown = is_shown || name == "no_header" || name == "columns" ||
               (name == "delimiter" && value != ",");
  }
  for (std::size_t i = 0; plan != nullptr && i < plan->clauses.size(); ++i) {
    const auto& [word, arguments] = plan->clauses[i];
    const std::string first = arguments.empty() ? "" : arguments.front();
    if (first == "id") return false;
    // Inference makes a property of a node's `id`.
    is_shown = is_shown || word == "match" || (word == "inferred" && !plan->is_edge) ||
               (word == "from" && first != "src");
  }
  return is_shown;
}

enum class TableOrigin : std::uint8_t { kSource, kSourceOrExport, kExport };

TableOrigin origin_of_table(const Columns& columns, const std::string& file,
                            const InputOptions& options, const InputPlan& plan) {
  if (find_exported_columns(columns)) return TableOrigin::kExport;
  TableOrigin origin = TableOrigin::kSource;
  if (plan.graph == nullptr || columns.empty() || !columns.front().name.ends_with("id"))
    return origin;
  const auto compare = [&](const schema::RecordType& type, const schema::EdgeType* edge) {
    if (!are_exported_from(columns, type, edge)) return;
    const auto* const own = schema::find_plan(plan.declarations, edge != nullptr, type.name);
    const bool is_certain = type.is_schemaless || columns.front().name != "id" ||
                            has_other_sources(own, plan.stored_for(file, options));
    origin = is_certain ? TableOrigin::kExport : TableOrigin::kSourceOrExport;
  };
  const schema::Schema& graph = *plan.graph;
  // Another type's source may have the same columns.
  NamedTypes types;
  if (graph.is_schemaless()) {
    types = {&graph.node_types().front(), &graph.edge_types().front()};
  } else {
    types = options.type.empty() ? types_of_file(graph, file) : find_types(graph, options.type);
  }
  if (types.node != nullptr) compare(*types.node, nullptr);
  if (types.edge != nullptr) compare(*types.edge, types.edge);
  return origin;
}

bool has_graph_suffix(const std::string& file) {
  const std::string name = base::lower_case(file.substr(file.rfind('/') + 1));
  return std::ranges::any_of(
      std::array{".graphml", ".gexf", ".gml", ".mtx"},
      [&](const char* suffix) { return name.find(suffix) != std::string::npos; });
}

/// The names in the first row, if it begins like the header of a CSV export.
Result<Columns> peek_exported_header(Lookahead& head) {
  constexpr std::size_t kHeaderBytesMax = std::size_t{1} << 20U;
  BRAID_TRY(head.fill(base::kByteOrderMark.size()));
  Columns columns(1);
  bool is_quoted = false;
  for (std::size_t at = base::mark_bytes(head.text()); at < kHeaderBytesMax; ++at) {
    BRAID_TRY(head.fill(at + 1));
    if (at >= head.text().size()) break;
    const char c = head.text()[at];
    if (c == '"') {
      is_quoted = !is_quoted;
    } else if (!is_quoted && (c == '\r' || c == '\n')) {
      return columns;
    } else if (!is_quoted && c == ',') {
      columns.emplace_back();
    } else if (columns.size() > 1 || std::string_view("'@id").find(c) != std::string_view::npos) {
      columns.back().name += c;
    } else {
      break;
    }
  }
  return Columns();
}

}  // namespace

bool is_exported_table(const Columns& columns, const std::string& file, const InputOptions& options,
                       const InputPlan& plan) {
  return origin_of_table(columns, file, options, plan) == TableOrigin::kExport;
}

Status choose_reading(Input& input, const InputPlan& plan) {
  Lookahead head(std::move(input.bytes));
  BRAID_ASSIGN(const Columns columns, peek_exported_header(head));
  const TableOrigin origin = origin_of_table(columns, input.name, input.options, plan);
  input.has_apostrophes =
      origin != TableOrigin::kSource && head.text().starts_with(base::kByteOrderMark);
  BRAID_TRY(head.fill(sqlite::kMagic.size()));
  const bool is_set =
      head.text().starts_with("PK\x03\x04") || head.text().starts_with(sqlite::kMagic);
  input.bytes = std::move(head).into_source();
  if (is_set) {  // each of its tables has its own options
    input.plans = plan.declarations.empty() && plan.sources == nullptr ? nullptr : &plan;
  } else if (origin == TableOrigin::kExport) {
    plan.add_reading(input, /*is_export=*/true);
    // Every row of an export is data, and its quotes enclose values.
    if (!input.options.csv.has_quotes) input.options.csv.has_quotes = true;
    if (input.options.total_row == RowChoice::kDetect) input.options.total_row = RowChoice::kKeep;
  } else if (!plan.add_reading(input) && has_graph_suffix(input.name)) {
    // A graph file is read before its tables exist, so it follows the plan of its nodes.
    Input nodes{.name = input.name + "/nodes", .bytes = {}, .options = input.options};
    plan.add_reading(nodes);
    input.planned.csv.encoding = nodes.planned.csv.encoding;
    input.options.skip_hyperedges = nodes.options.skip_hyperedges;
  }
  return Unit{};
}

struct RowMapper::State {
  std::unique_ptr<InputMapper> mapper;
  std::string file;
  bool is_schemaless = false;
  InputPlan plan;
  Input planned;
  /// The current table as it was opened, and what it has shown.
  Input opened;
  Findings found;
  ReadColumns read;
};

RowMapper::RowMapper(const schema::Schema& schema, IdPrefixTest has_ids, schema::NamedList plan,
                     KnownValues known)
    : state_(std::make_unique<State>()) {
  state_->plan = {&schema, std::move(plan)};
  state_->is_schemaless = schema.is_schemaless();
  state_->mapper = schema.is_schemaless()
                       ? make_schemaless_mapper(schema, std::move(has_ids), std::move(known))
                       : make_typed_mapper(schema, state_->plan.declarations, known.units);
}

RowMapper::~RowMapper() = default;

void RowMapper::use_sources(std::shared_ptr<const KnownSources> sources) {
  state_->plan.sources = std::move(sources);
}

Status RowMapper::begin(Input& input) {
  state_->file = input.name;
  // The tables of a set come here again, when the input is already open.
  if (input.bytes && !input.is_schemaless.has_value()) {
    state_->found = {};
    input.found = &state_->found;
    BRAID_TRY(choose_reading(input, state_->plan));
  } else {
    state_->plan.add_reading(input);
  }
  input.is_schemaless = state_->is_schemaless;
  state_->planned = {.name = input.name,
                     .bytes = {},
                     .options = input.options,
                     .memory_bytes = input.memory_bytes};
  state_->opened = {
      .name = input.name, .bytes = {}, .options = input.options, .planned = input.planned};
  const Status begun = state_->mapper->begin(input);
  return begun ? begun : naming_file(begun.error(), state_->file);
}

const Input& RowMapper::planned() const { return state_->planned; }

Result<bool> RowMapper::prepare(Chunk& first, load::Warnings& warnings) {
  Input& input = state_->planned;
  const bool had_id = !input.options.id_column.empty();
  const auto plan = state_->plan.add_column_options(input.name, first, input.options, warnings);
  if (!plan) return naming_file(plan.error(), input.name);
  input.plan = *plan;
  const Status keyed = state_->plan.drop_composite_id(input.name, first, input.options);
  if (!keyed) return naming_file(keyed.error(), input.name);
  const StoredReading& stored = state_->opened.planned.stored;
  state_->read = {first.columns(), first.is_json()};
  if (const schema::RecordType* const type = state_->plan.type_of(input.name, input.options)) {
    load::Warnings repeated_later;
    const Result<TableHeader> header = TableHeader::of(first, input.options, repeated_later);
    auto names = header ? signed_columns(stored, first.columns(), *header, *type)
                        : std::vector<std::string>();
    if (!names) return naming_file(names.error(), input.name);
    state_->read.with_signs = *std::move(names);
  }
  if (input.plan != nullptr || had_id || !stored.table.options.empty())
    BRAID_TRY(state_->mapper->begin(input));
  const Result<bool> is_parallel = state_->mapper->prepare(first, warnings);
  if (is_parallel) return *is_parallel;
  Error error = naming_file(is_parallel.error(), state_->file);
  // JSON has no header, so the first row is at fault.
  Row row;
  if (!first.is_json() || !first.next(row)) return error;
  return row.fault ? *row.fault : error.with("line", row.line).with("byte", row.byte);
}

Status RowMapper::map(Chunk& chunk, const MappedRows& out, load::Warnings& warnings) {
  const Status mapped = state_->mapper->map(chunk, out, warnings);
  return mapped ? mapped : naming_file(mapped.error(), state_->file);
}

LearnedReading RowMapper::finish(load::Warnings& warnings) {
  // The tables of a file share its encoding.
  const Findings found = std::exchange(state_->found, {.is_utf8 = state_->found.is_utf8});
  return learn_reading(state_->opened, found, std::exchange(state_->read, {}), warnings);
}

bool RowMapper::has_implied_label() const { return state_->mapper->has_implied_label(); }

std::vector<table::EmptiedType> RowMapper::stated_types() { return state_->mapper->stated_types(); }

std::vector<std::string> RowMapper::unchecked_columns() const {
  return state_->mapper->unchecked_columns();
}

}  // namespace braid::tabular
