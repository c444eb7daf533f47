// SPDX-License-Identifier: Apache-2.0
// Operations: export.
#include "braid/export.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "braid/rdf.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/text/text.h"
#include "query/lang/sparql/rdf/formats.h"
#include "storage/schema/schema.h"

namespace braid::ops::export_group {
namespace {

constexpr Field kType{.name = "type",
                      .placeholder = "NAME",
                      .help = "Export only this node or edge type; repeatable (default: all)",
                      .repeats = true};
/// By ExportFormat, and then by RdfSyntax.
constexpr std::string_view kFileFormats[] = {"jsonl",   "csv",    "csv-excel", "arrow",  "parquet",
                                             "graphml", "turtle", "ntriples",  "nquads", "trig"};
constexpr Field kFileFormat{
    .name = "format",
    .placeholder = "FORMAT",
    .help =
        "jsonl, csv, csv-excel, arrow, parquet, graphml, turtle, ntriples, nquads or trig "
        "(default: the extension of <output>, or jsonl)"_refs,
    .choices = kFileFormats};
constexpr Field kOutput{
    .name = "output",
    .placeholder = "PATH",
    .help = "The file to write, or a directory for one file per type (default: standard output)",
    .is_local = true};
constexpr Field kColumns = flag_field(
    "columns", "Give a schemaless graph a table per label or type, and a column per property");
constexpr Field kRdfGraph{.name = "rdf_graph",
                          .placeholder = "IRI",
                          .help = "Export only the triples of this named graph, or of \"default\""};
constexpr Field kLossy =
    flag_field("lossy", "Leave out or replace what RDF or GraphML cannot hold, instead of failing");

std::optional<RdfSyntax> rdf_syntax_of(const Arguments& arguments) {
  if (!arguments.has(kFileFormat)) return rdf::syntax_of_path(arguments.text(kOutput));
  return rdf::find_format<RdfSyntax>(rdf::kSyntaxNames, arguments.text(kFileFormat));
}

std::optional<ExportFormat> file_format_named(std::string_view name) {
  const auto* const found = std::ranges::find(kFileFormats, name);
  if (found >= std::end(kFileFormats) - std::size(rdf::kSyntaxNames)) return std::nullopt;
  return static_cast<ExportFormat>(found - std::begin(kFileFormats));
}

std::optional<ExportFormat> format_of_extension(const Arguments& arguments) {
  const std::string path = base::lower_case(arguments.text(kOutput));
  const std::size_t dot = path.rfind('.');
  return dot == std::string::npos ? std::nullopt : file_format_named(path.substr(dot + 1));
}

ExportFormat file_format_of(const Arguments& arguments) {
  return file_format_named(arguments.text(kFileFormat))
      .value_or(format_of_extension(arguments).value_or(ExportFormat::kJsonl));
}

bool has_path(const Arguments& arguments) {
  return arguments.has(kOutput) && arguments.text(kOutput) != "-";
}

bool needs_directory(const Arguments& arguments) {
  return is_table_format(file_format_of(arguments)) && arguments.texts(kType).size() != 1;
}

base::MarkedText check_output(const Arguments& arguments) {
  for (const std::string_view extension : {".gz", ".zst", ".zip", ".tsv", ".xlsx"}) {
    if (arguments.text(kOutput).ends_with(extension))
      return fmt::format("export does not write {} files; see <format>"_refs, extension);
  }
  if (arguments.has(kColumns) && !is_table_format(file_format_of(arguments)))
    return "<columns> requires a table format, such as <format csv>"_refs;
  if (rdf_syntax_of(arguments)) {
    if (arguments.text(kOutput).ends_with('/'))
      return "RDF is one file; give <output> its name"_refs;
    return arguments.has(kType) ? "<type> cannot be used with RDF; use a CONSTRUCT query"_refs : "";
  }
  if (arguments.has(kRdfGraph))
    return "<rdf_graph> requires an RDF format, such as <format turtle>"_refs;
  if (!needs_directory(arguments) || (has_path(arguments) && !format_of_extension(arguments)))
    return {};
  return fmt::format("<format {}> requires exactly one <type>, or <output> with a directory"_refs,
                     kFileFormats[static_cast<std::size_t>(file_format_of(arguments))]);
}

/// Escapes control characters, which a terminal would act on. `lines` are whole rows.
Status reply_csv_lines(Call& call, std::string_view lines) {
  while (!lines.empty()) {
    const std::string_view line = lines.substr(0, lines.find("\r\n"));
    BRAID_TRY(call.reply_bytes(printable(line) + "\n"));
    lines.remove_prefix(std::min(line.size() + 2, lines.size()));
  }
  return Unit{};
}

Status write_rdf(Call& call, const Snapshot& snapshot, RdfSyntax syntax) {
  const Arguments& arguments = call.arguments();
  RdfExportOptions selected{.syntax = syntax, .lossy = arguments.has(kLossy)};
  if (arguments.has(kRdfGraph))
    selected.graph = arguments.text(kRdfGraph) == "default" ? "" : arguments.text(kRdfGraph);
  const auto produce = [&](const ExportSink& sink) { return export_rdf(snapshot, selected, sink); };
  if (!has_path(arguments)) return produce(call.output_sink());
  BRAID_ASSIGN(engine::OutputTarget* const files, call.output_files());
  BRAID_TRY(files->write(arguments.text(kOutput), produce));
  return files->publish();
}

Result<ExportReport> write_export(Call& call, const Snapshot& snapshot) {
  const Arguments& arguments = call.arguments();
  if (const auto syntax = rdf_syntax_of(arguments)) {
    BRAID_TRY(write_rdf(call, snapshot, *syntax));
    return ExportReport();
  }
  const ExportFormat format = file_format_of(arguments);
  const ExportOptions selected{arguments.texts(kType), arguments.has(kColumns),
                               arguments.has(kLossy)};
  if (has_path(arguments)) {
    const std::string path = arguments.text(kOutput);
    BRAID_ASSIGN(engine::OutputTarget* const files, call.output_files());
    const bool is_directory =
        needs_directory(arguments) || path.ends_with('/') || files->is_directory(path);
    return engine::export_to(*files, snapshot, format, selected, path, is_directory);
  }
  ExportSink sink = call.output_sink();
  if (format == ExportFormat::kArrow || format == ExportFormat::kParquet) {
    BRAID_TRY(call.check_binary_output(arguments.text(kFileFormat)));
  } else if (is_table_format(format) && call.is_terminal()) {
    sink = [&call](std::string_view lines) { return reply_csv_lines(call, lines); };
  }
  return export_stream(snapshot, format, selected, sink);
}

Status run_export(Call& call) {
  OpenOptions open;
  open.up_to = up_to_of(call.arguments());
  BRAID_ASSIGN(const Graph graph, call.open_for_reading(open));
  BRAID_ASSIGN(const Snapshot snapshot, read_snapshot(graph, call.arguments()));
  BRAID_ASSIGN(const ExportReport written, write_export(call, snapshot));
  BRAID_TRY(call.flush());
  for (const Warning& warning : written.warnings) call.note(warning);
  return Unit{};
}

}  // namespace

void declare(Operations& table) {
  using enum Action;
  table.push_back(
      {.name = "export",
       .summary = "Export rows as JSON Lines, CSV, Arrow, Parquet, GraphML or RDF",
       .examples = {"braid export shop.braid > shop.jsonl",
                    "braid export shop.braid --type Person --format arrow > person.arrow",
                    "braid export shop.braid --format csv --output tables"},
       .fields = fields(kGraph, kType, kFileFormat, kOutput, kColumns, kRdfGraph, kLossy,
                        kReadFields, kUpTo),
       .access = {{kExport, kRead}},
       .check = check_output,
       .run = run_export,
       .not_in = not_in_mcp_or_cypher("it is a stream of any size"),
       .output = Operation::Output::kRecords});
}

}  // namespace braid::ops::export_group
