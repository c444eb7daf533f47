// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/planned_reading.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/util/ascii.h"
#include "formats/input/tabular/input_file.h"
#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/value_rows.h"

namespace braid::tabular {
namespace {

class PlannedSet final : public TableSet {
 public:
  PlannedSet(std::unique_ptr<TableSet> set, Input input, SetOpener open,
             std::optional<env::FileHandle> file)
      : file_(std::move(file)),
        input_(std::move(input)),
        open_(std::move(open)),
        set_(std::move(set)) {}

  Status select(load::Warnings& warnings) {
    const InputPlan& plan = *input_.plans;
    std::vector<std::string> names = plan.tables_of(input_.name, input_.options);
    const bool has_type = !input_.options.type.empty();
    if (has_type && set_->tables().size() == 1 && names.size() == 1 &&
        !index_in(*set_, names.front()) && !add_hidden(names.front()))
      names.clear();  // the only table has another name now
    std::vector<std::string> skipped;
    for (const TableInfo& table : set_->tables()) {
      const bool is_wanted = names.empty() || std::ranges::count(names, table.name) > 0 ||
                             (!has_type && plan.knows(table.source_name));
      if (is_wanted) tables_.push_back(table);
      if (!is_wanted && !has_type) skipped.push_back(table.name);
    }
    for (const std::string& name : names) {
      if (std::ranges::count(tables_, name, &TableInfo::name) == 0) BRAID_TRY(add_hidden(name));
    }
    if (!skipped.empty()) {
      warnings.add({"skipped_table",
                    "tables that the plan lacks were left out: " + quoted_names(skipped) +
                        "; load one with <table>"_refs,
                    input_.name});
    }
    return Unit{};
  }

  const std::vector<TableInfo>& tables() const override { return tables_; }

  Result<std::unique_ptr<TableSource>> open(std::size_t index) override {
    const TableInfo& table = tables_[index];
    Input own = input_;
    own.name = table.source_name;
    const bool is_planned = own.plans->add_reading(own);
    if (const auto at = index_in(*set_, table.name); at && !(is_planned && open_))
      return set_->open(*at);
    own.name = input_.name;
    own.options.table = table.name;
    BRAID_ASSIGN(reopened_, open_(std::move(own)));
    const auto at = index_in(*reopened_, table.name);
    if (!at) return missing(table.name);
    return reopened_->open(*at);
  }

 private:
  static std::optional<std::size_t> index_in(const TableSet& set, const std::string& name) {
    const auto found = std::ranges::find(set.tables(), name, &TableInfo::name);
    if (found == set.tables().end()) return std::nullopt;
    return static_cast<std::size_t>(found - set.tables().begin());
  }

  static Error missing(const std::string& name) {
    return Error(ErrorCode::bad_request,
                 "the plan reads the table " + quoted_names({name}) + ", which the file lacks")
        .with("remedy", "name its successor with <table>, and its type with <type>"_refs);
  }

  /// A hidden sheet is listed only if an option names it.
  Status add_hidden(const std::string& name) {
    if (!open_) return missing(name);
    Input own = input_;
    own.options.table = name;
    BRAID_ASSIGN(const std::unique_ptr<TableSet> set, open_(std::move(own)));
    const auto at = index_in(*set, name);
    if (!at) return missing(name);
    tables_.push_back(set->tables()[*at]);
    return Unit{};
  }

  std::optional<env::FileHandle> file_;
  Input input_;
  SetOpener open_;
  std::unique_ptr<TableSet> set_;
  std::unique_ptr<TableSet> reopened_;
  std::vector<TableInfo> tables_;
};

}  // namespace

Result<std::unique_ptr<TableSet>> open_planned_set(env::Env& env, Input input,
                                                   load::Warnings& warnings, SetOpener open) {
  std::optional<env::FileHandle> copy;
  const auto info = env.files.stat(input.path);
  if (input.path.empty() || !info || info->is_special) {
    BRAID_ASSIGN(copy, seekable_file(env, input));
    input.path = copy->path();
  }
  input.planned = {};  // that of a table, which has the name of the file
  BRAID_ASSIGN(std::unique_ptr<TableSet> set, open(input));
  auto planned = std::make_unique<PlannedSet>(std::move(set), std::move(input), std::move(open),
                                              std::move(copy));
  BRAID_TRY(planned->select(warnings));
  return std::unique_ptr<TableSet>(std::move(planned));
}

Result<std::unique_ptr<TableSet>> with_planned_tables(std::unique_ptr<TableSet> set, Input input,
                                                      load::Warnings& warnings) {
  auto planned =
      std::make_unique<PlannedSet>(std::move(set), std::move(input), nullptr, std::nullopt);
  BRAID_TRY(planned->select(warnings));
  return std::unique_ptr<TableSet>(std::move(planned));
}

}  // namespace braid::tabular
