// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/table_choice.h"

#include <string>
#include <utility>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/value_rows.h"

namespace braid::tabular {
namespace {

class TableWithSet final : public TableSource {
 public:
  TableWithSet(std::unique_ptr<TableSet> set, std::unique_ptr<TableSource> table)
      : set_(std::move(set)), table_(std::move(table)) {}
  Result<std::unique_ptr<Chunk>> next() override { return table_->next(); }

 private:
  std::unique_ptr<TableSet> set_;
  std::unique_ptr<TableSource> table_;
};

std::string listed_tables(const TableSet& set) {
  std::vector<std::string> names;
  for (const TableInfo& table : set.tables()) names.push_back(table.name);
  return quoted_names(names);
}

const char* single_table_option(const InputOptions& options, bool is_graph) {
  if (!options.type.empty()) return "<type>"_refs;
  if (!options.from_column.empty()) return "<from_column>"_refs;
  if (!options.to_column.empty()) return "<to_column>"_refs;
  if (!options.id_column.empty() && !is_graph) return "<id_column>"_refs;
  if (!options.csv.columns.empty()) return "<columns>"_refs;
  return options.foreign_key ? "<foreign_key>"_refs : nullptr;
}

}  // namespace

Result<std::vector<std::size_t>> choose_tables(const TableSet& set, const InputOptions& options) {
  const std::vector<TableInfo>& tables = set.tables();
  if (tables.empty()) {
    return Error(ErrorCode::parse_error, "the file has no tables, or only empty sheets")
        .with("remedy", "check that the program that wrote it has saved its data");
  }
  std::vector<std::size_t> chosen;
  for (std::size_t i = 0; i < tables.size(); ++i) {
    if (!options.table.empty() && tables[i].name == options.table) return std::vector{i};
    if (options.table.empty() || base::same_name(tables[i].name, options.table))
      chosen.push_back(i);
  }
  const bool is_graph = tables.size() == 2 && is_graph_table(tables.front().source_name);
  const char* const option = single_table_option(options, is_graph);
  if (chosen.size() == 1 || (options.table.empty() && option == nullptr)) return chosen;
  const std::string problem = options.table.empty()
                                  ? std::string(option) + " applies to one table"
                                  : "there is no table " + quoted_names({options.table});
  return Error(ErrorCode::bad_request, problem + "; the file has " + listed_tables(set))
      .with("remedy", "name one of them with <table>"_refs);
}

Result<std::unique_ptr<TableSource>> open_only_table(std::unique_ptr<TableSet> set,
                                                     const InputOptions& options) {
  BRAID_ASSIGN(const auto chosen, choose_tables(*set, {.table = options.table}));
  if (chosen.size() > 1) {
    return Error(ErrorCode::bad_request,
                 "this operation reads one table; the file has " + listed_tables(*set))
        .with("remedy", "save that table in a file of its own");
  }
  BRAID_ASSIGN(auto table, set->open(chosen.front()));
  return std::make_unique<TableWithSet>(std::move(set), std::move(table));
}

}  // namespace braid::tabular
