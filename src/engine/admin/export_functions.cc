// SPDX-License-Identifier: Apache-2.0
// The functions of braid/export.h.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "braid/export.h"
#include "engine/admin/export.h"
#include "engine/admin/output_files.h"
#include "engine/admin/result_files.h"
#include "engine/core/access/permit.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/label_table.h"
#include "engine/statements/query_run.h"
#include "engine/statements/result_types.h"
#include "formats/input/input_paths.h"
#include "formats/input/tabular/exported_columns.h"
#include "formats/input/tabular/parquet/parquet_writer.h"
#include "formats/output/writers.h"
#include "txn/write/callers_function.h"

namespace braid::engine {
namespace {

/// By ExportFormat.
constexpr std::string_view kExportExtensions[] = {".jsonl", ".csv",     ".csv",
                                                  ".arrow", ".parquet", ".graphml"};

class ExportRun {
 public:
  ExportRun(const SnapshotCore& snapshot, ExportFormat format, const ExportOptions& options)
      : snapshot_(snapshot), format_(format), options_(options) {}

  Result<ExportReport> to_sink(const ExportSink& sink) {
    BRAID_TRY(write_single_file(sink));
    return report_;
  }

  Result<ExportReport> to_file(OutputTarget& files, const std::string& path) {
    BRAID_TRY(
        files.write(path, [this](const ExportSink& sink) { return write_single_file(sink); }));
    BRAID_TRY(files.publish());
    report_.files.push_back(path);
    return report_;
  }

  Result<ExportReport> to_directory(OutputTarget& files, std::string directory) {
    while (directory.size() > 1 && directory.ends_with('/')) directory.pop_back();
    BRAID_TRY(files.create_directory(directory));
    if (!is_table_format(format_)) {
      BRAID_TRY(check_other_files(files, directory, {"graph" + extension()}));
      return to_file(files, env::join(directory, "graph" + extension()));
    }
    BRAID_ASSIGN(const auto tables, selected_tables());
    const std::vector<std::string> names = file_names(tables);
    BRAID_TRY(check_other_files(files, directory, names));
    for (std::size_t i = 0; i < tables.size(); ++i) {
      const output::ExportTable& rows = tables[i];
      report_.files.push_back(env::join(directory, names[i]));
      BRAID_TRY(files.write(report_.files.back(),
                            [&](const ExportSink& sink) { return write_table(rows, sink); }));
      if (is_spread() || !names[i].starts_with('_')) continue;
      BRAID_TRY(files.write(env::join(directory, tabular::table_marker_name(names[i])),
                            [](const ExportSink&) { return Status(Unit{}); }));
    }
    BRAID_TRY(files.publish());
    return report_;
  }

 private:
  bool is_spread() const { return options_.columns && snapshot_.image().schema().is_schemaless(); }

  std::string extension() const {
    return std::string(kExportExtensions[static_cast<std::size_t>(format_)]);
  }

  Result<std::vector<output::ExportTable>> selected_tables() {
    return is_spread() ? spread_tables() : output::ExportTable::select(snapshot_.image(), options_);
  }

  std::vector<std::string> file_names(const std::vector<output::ExportTable>& tables) const {
    std::vector<std::string> names;
    for (const output::ExportTable& rows : tables) {
      std::string stem = rows.file_stem();
      if (is_spread() && std::ranges::count(tables, stem, &output::ExportTable::file_stem) > 1)
        stem += rows.is_edge() ? ".edges" : ".nodes";
      names.push_back(stem + extension());
    }
    return names;
  }

  Result<std::vector<output::ExportTable>> spread_tables() {
    const table::Image& image = snapshot_.image();
    const auto is_wanted = [this](const std::string& name) {
      return std::ranges::count(options_.types, name) > 0;
    };
    table::MayGoOn may_go_on = snapshot_.permit().interruption();
    if (!may_go_on) may_go_on = table::go_on;
    BRAID_ASSIGN(const auto found, options_.types.empty()
                                       ? all_label_tables(snapshot_.source(), may_go_on)
                                       : label_tables(snapshot_.source(), is_wanted, may_go_on));
    for (const std::string& name : options_.types) {
      if (std::ranges::count(found, name, &LabelTable::name) == 0)
        return Error(ErrorCode::bad_request, "no row has this label or type").with("type", name);
    }
    std::vector<output::ExportTable> tables;
    for (const LabelTable& rows : found) {
      std::vector<output::ExportTable::Column> columns;
      columns.reserve(rows.columns.size());
      for (const LabelTable::Column& each : rows.columns) {
        columns.push_back({.name = each.name, .type = each.type, .has_gaps = each.has_gaps});
        if (!each.is_plain) columns.back().cell = std::bind_front(&LabelTable::Column::cell, each);
      }
      tables.emplace_back(image, *rows.type, std::vector{rows.name}).spread(std::move(columns));
    }
    return tables;
  }

  Status write_single_file(const ExportSink& sink) {
    if (format_ == ExportFormat::kJsonl) return export_jsonl(snapshot_, options_, sink);
    if (format_ == ExportFormat::kGraphml)
      return output::write_graphml(snapshot_.image(), options_,
                                   snapshot_.permit().interruptible(sink));
    if (options_.types.size() != 1) {
      return Error(ErrorCode::bad_request, "a file of this format holds exactly one type")
          .with("remedy", "name one type, or export to a directory");
    }
    if (is_spread()) {
      BRAID_ASSIGN(const auto tables, spread_tables());
      if (tables.size() == 1) return write_table(tables.front(), sink);  // else named() fails
    }
    BRAID_ASSIGN(const auto rows,
                 output::ExportTable::named(snapshot_.image(), options_.types.front()));
    return write_table(rows, sink);
  }

  Status write_table(const output::ExportTable& rows, const ExportSink& output) {
    const ExportSink sink = snapshot_.permit().interruptible(output);
    if (format_ == ExportFormat::kArrow) return output::write_arrow(rows, sink);
    if (format_ == ExportFormat::kParquet) return output::write_parquet(rows, sink);
    return output::write_csv(rows, format_ == ExportFormat::kCsvExcel, sink, report_.warnings);
  }

  /// A load of the directory would add the rows of any data file besides `own`.
  Status check_other_files(OutputTarget& files, const std::string& directory,
                           const std::vector<std::string>& own) const {
    BRAID_ASSIGN(const std::vector<std::string> names, files.list(directory));
    std::vector<std::string> others = load::data_files_among(names);
    const auto accept = [&](const std::vector<std::string>& accepted) {
      std::erase_if(others,
                    [&](const auto& name) { return std::ranges::count(accepted, name) > 0; });
    };
    accept(own);
    // The types of a graph may be exported one at a time.
    if (!others.empty() && !options_.types.empty() && is_table_format(format_)) {
      ExportOptions all = options_;
      all.types.clear();
      BRAID_ASSIGN(const auto tables, ExportRun(snapshot_, format_, all).selected_tables());
      accept(file_names(tables));
    }
    if (others.empty()) return Unit{};
    return Error(
               ErrorCode::bad_request,
               fmt::format("{} has data files that are not part of this export, such as {}, and a "
                           "load of the directory would add their rows",
                           directory, others.front()))
        .with("path", env::join(directory, others.front()))
        .with("remedy", "export to a new directory, or remove those files");
  }

  const SnapshotCore& snapshot_;
  const ExportFormat format_;
  const ExportOptions& options_;
  ExportReport report_;
};

}  // namespace

Status write_parquet_result(TypedResult answer, const ExportSink& sink) {
  const std::vector<columnar::PropertyType> types = choose_column_types(answer);
  std::vector<tabular::ParquetColumn> columns;
  columns.reserve(types.size());
  for (std::size_t i = 0; i < types.size(); ++i)
    columns.push_back({answer.result.columns[i], types[i]});
  BRAID_ASSIGN(const auto writer, tabular::ParquetWriter::open(std::move(columns), sink));
  for (std::vector<Value>& row : answer.result.rows) {
    for (std::size_t i = 0; i < types.size(); ++i) row[i] = as_column_type(types[i], row[i]);
    BRAID_TRY(writer->add(row));
  }
  return writer->finish();
}

std::string original_of(const Snapshot& snapshot) {
  const auto core = authorised_core(snapshot, Action::kExport);
  return core ? (*core)->core()->path() : kUnknownOriginal;
}

Result<ExportReport> export_to(OutputTarget& target, const Snapshot& snapshot, ExportFormat format,
                               const ExportOptions& options, std::string_view path,
                               bool is_directory) {
  BRAID_ASSIGN(const auto* const core, authorised_core(snapshot, Action::kExport));
  return guarded([&] {
    ExportRun run(*core, format, options);
    return is_directory ? run.to_directory(target, std::string(path))
                        : run.to_file(target, std::string(path));
  });
}

}  // namespace braid::engine

namespace braid {

Result<ExportReport> export_stream(const Snapshot& snapshot, ExportFormat format,
                                   const ExportOptions& options, const ExportSink& sink) {
  BRAID_ASSIGN(const auto* const core, engine::authorised_core(snapshot, Action::kExport));
  return engine::guarded(
      [&] { return engine::ExportRun(*core, format, options).to_sink(write::catching(sink)); });
}

Result<ExportReport> export_file(const Snapshot& snapshot, ExportFormat format,
                                 const ExportOptions& options, std::string_view path) {
  engine::OutputFiles files(env::real_env(), engine::original_of(snapshot));
  return engine::export_to(files, snapshot, format, options, path, false);
}

Result<ExportReport> export_directory(const Snapshot& snapshot, ExportFormat format,
                                      const ExportOptions& options, std::string_view directory) {
  engine::OutputFiles files(env::real_env(), engine::original_of(snapshot));
  return engine::export_to(files, snapshot, format, options, directory, true);
}

Status query_parquet(const Snapshot& snapshot, std::string_view text, const Parameters& parameters,
                     const QueryOptions& options, const ExportSink& sink) {
  return engine::guarded([&]() -> Status {
    BRAID_ASSIGN(const auto* const readable, engine::authorised_core(snapshot, Action::kRead));
    BRAID_ASSIGN(const auto run,
                 engine::QueryRun::start(*readable, {text, options.name, options.language},
                                         parameters, options));
    BRAID_ASSIGN(engine::TypedResult answer, run->collect_with_types());
    return engine::write_parquet_result(std::move(answer), write::catching(sink));
  });
}

}  // namespace braid
