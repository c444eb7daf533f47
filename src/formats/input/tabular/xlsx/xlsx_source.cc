// SPDX-License-Identifier: Apache-2.0
// Reads the sheets of an xlsx workbook as tables (docs/inputs/xlsx.md).
#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "formats/input/tabular/input_file.h"
#include "formats/input/tabular/open_input.h"
#include "formats/input/tabular/value_rows.h"
#include "formats/input/tabular/xlsx/sheet_reader.h"
#include "formats/input/tabular/xlsx/sheet_table.h"

namespace braid::tabular {
namespace xlsx {
namespace {

/// Whether a program chose the name, such as Sheet1 in any of the common languages.
bool has_default_name(const Sheet& sheet) {
  const std::string word = sheet.name.substr(0, sheet.name.find_last_not_of("0123456789 ") + 1);
  if (base::is_one_of(word, {"sheet", "worksheet"})) return !sheet.is_hidden;
  return !sheet.is_hidden && word != sheet.name &&
         base::is_one_of(word, {"tabelle", "feuil", "feuille", "hoja", "foglio", "planilha",
                                "folha", "blad", "ark", "arkusz", "taul", "list", "munka", "sayfa",
                                "Лист", "工作表", "シート", "시트"});
}

/// Removes the sheets that are not tables.
Status choose_sheets(const Package& package, const Input& input, Workbook& book,
                     load::Warnings& warnings) {
  const std::string& wanted = input.options.table;
  std::vector<std::string> hidden;
  for (Sheet& sheet : std::exchange(book.sheets, {})) {
    BRAID_ASSIGN(auto xml, package.read(sheet.part));
    SheetRow row;
    const Result<bool> has_row = SheetReader(std::move(xml), book, input).next(row);
    if (has_row && !*has_row) continue;  // an error recurs if the sheet is loaded
    if (sheet.is_hidden && !base::same_name(sheet.name, wanted)) {
      hidden.push_back(sheet.name);
    } else {
      book.sheets.push_back(std::move(sheet));
    }
  }
  if (hidden.empty() || !wanted.empty()) return Unit{};
  const std::string message =
      "hidden sheets were left out: " + quoted_names(hidden) + "; load one with <table>"_refs;
  if (book.sheets.empty()) return Error(ErrorCode::bad_request, "no table is left: " + message);
  warnings.add({"skipped_table", message, input.name});
  return Unit{};
}

class WorkbookTables final : public TableSet {
 public:
  WorkbookTables(std::unique_ptr<Input> input, env::FileHandle file, Package package, Workbook book,
                 load::Warnings& warnings)
      : input_(std::move(input)),
        file_(std::move(file)),
        package_(std::move(package)),
        book_(std::move(book)),
        warnings_(warnings) {
    const bool has_one_default = std::ranges::count_if(book_.sheets, has_default_name) == 1;
    for (const Sheet& sheet : book_.sheets) {
      tables_.push_back({sheet.name, has_one_default && has_default_name(sheet)
                                         ? input_->name
                                         : table_source_name(input_->name, sheet.name)});
    }
  }

  const std::vector<TableInfo>& tables() const override { return tables_; }

  Result<std::unique_ptr<TableSource>> open(std::size_t index) override {
    return open_sheet(
        {package_, book_, book_.sheets[index], tables_[index].source_name, *input_, warnings_});
  }

 private:
  std::unique_ptr<Input> input_;
  env::FileHandle file_;
  Package package_;
  Workbook book_;
  load::Warnings& warnings_;
  std::vector<TableInfo> tables_;
};

}  // namespace
}  // namespace xlsx

Result<std::unique_ptr<TableSet>> open_xlsx(env::Env& env, Input input, load::Warnings& warnings) {
  auto held = std::make_unique<Input>(std::move(input));
  BRAID_ASSIGN(env::FileHandle file, seekable_file(env, *held));
  BRAID_ASSIGN(xlsx::Package package, xlsx::Package::open(file, *held));
  BRAID_ASSIGN(xlsx::Workbook book, xlsx::read_workbook(package, *held));
  BRAID_TRY(xlsx::choose_sheets(package, *held, book, warnings));
  return std::make_unique<xlsx::WorkbookTables>(std::move(held), std::move(file),
                                                std::move(package), std::move(book), warnings);
}

}  // namespace braid::tabular
