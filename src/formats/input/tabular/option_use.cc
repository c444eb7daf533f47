// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/option_use.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "base/value/value_text.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/value_rows.h"
#include "formats/input/tabular/wrapped_chunks.h"

namespace braid::tabular {
namespace {

/// Skipping a column of the plan says that this copy of the table may lack it.
std::set<std::string_view> names_in_plans(const InputPlan& plans) {
  std::set<std::string_view> names;
  for (const schema::NamedDeclaration& plan : plans.declarations) {
    for (const schema::LoadClause& clause : plan.clauses)
      names.insert(clause.arguments.begin(), clause.arguments.end());
  }
  return names;
}

Error option_without_effect(const std::string& option, const std::string& file) {
  return Error(ErrorCode::bad_request,
               fmt::format("{} has no effect on records in Braid's own format", option))
      .with("file", file)
      .with("remedy", "remove the option, or edit the records");
}

}  // namespace

class OptionUse::WatchedTable final : public WrappedTable {
 public:
  WatchedTable(std::unique_ptr<TableSource> table, std::string file, std::vector<Option> options,
               OptionUse& owner)
      : WrappedTable(std::move(table)),
        file_(std::move(file)),
        options_(std::move(options)),
        owner_(owner) {}

  std::unique_ptr<Chunk> wrap(std::unique_ptr<Chunk> chunk) override {
    std::erase_if(options_, [&](const Option& option) { return owner_.uses_[option].is_used; });
    if (!options_.empty() && !chunk->columns().empty()) find_columns(chunk->columns());
    // Only the chunks of JSON differ in their columns.
    if (!chunk->is_json()) options_.clear();
    return chunk;
  }

 private:
  void find_columns(const Columns& columns) {
    std::vector<std::string> wanted;
    wanted.reserve(options_.size());
    for (const Option& option : options_) wanted.push_back(option.second);
    const std::vector<bool> is_found = has_columns_for_options(columns, wanted);
    std::string listed;
    for (std::size_t i = 0; i < options_.size(); ++i) {
      Use& use = owner_.uses_[options_[i]];
      use.is_used = is_found[i];
      if (use.is_used || use.miss) continue;
      if (listed.empty()) listed = list_of(columns);
      use.miss = missing_column(options_[i], listed);
    }
  }

  static std::string list_of(const Columns& columns) {
    std::vector<std::string> names;
    names.reserve(columns.size());
    for (const Column& column : columns)
      names.push_back(column.name.empty() ? std::to_string(names.size() + 1) : column.name);
    return quoted_names(names);
  }

  Error missing_column(const Option& option, const std::string& columns) const {
    return Error(ErrorCode::bad_request,
                 fmt::format("{} names the column `{}`, which no input has; the columns are {}",
                             option.first, excerpt_of(option.second), columns))
        .with("file", file_)
        .with("field", option.second)
        .with("remedy", "correct the name, or remove the option");
  }

  std::string file_;
  std::vector<Option> options_;
  OptionUse& owner_;
};

class OptionUse::WatchedRecords {
 public:
  WatchedRecords(load::ByteSource records, std::string file, std::vector<Option> options,
                 OptionUse& owner)
      : records_(std::move(records)),
        file_(std::move(file)),
        options_(std::move(options)),
        owner_(owner) {}

  Result<std::size_t> read(char* out, std::size_t size) {
    BRAID_ASSIGN(const std::size_t got, records_(out, size));
    text_.append(out, got);
    // An empty file is read as records too, and for an overwrite its type matters.
    if (text_.find('{') == std::string::npos && !has_records_) {
      text_.clear();
      return got;
    }
    has_records_ = true;
    std::size_t kept = 0;
    for (const Option& option : options_) {
      Use& use = owner_.uses_[option];
      if (!use.miss) use.miss = option_without_effect(option.first, file_);
      if (option.first == "<type>"_refs) continue;
      std::string member;
      columnar::append_json_string(member, option.second);
      member += ':';
      if (text_.find(member) != std::string::npos)
        return option_without_effect(option.first, file_).with("field", option.second);
      kept = std::max(kept, member.size());
    }
    text_.erase(0, text_.size() - std::min(kept, text_.size()));
    return got;
  }

 private:
  load::ByteSource records_;
  std::string file_;
  std::vector<Option> options_;
  OptionUse& owner_;
  /// The latest bytes, after enough of the earlier ones to find a name that a read has cut.
  std::string text_;
  bool has_records_ = false;
};

std::vector<Option> OptionUse::column_options(const InputOptions& options) {
  std::vector<Option> all;
  all.reserve(options.rename.size() + options.skip.size());
  for (const auto& [name, target] : options.rename) all.emplace_back("<rename>"_refs, name);
  for (const std::string& name : options.skip) all.emplace_back("<skip_column>"_refs, name);
  return all;
}

std::unique_ptr<TableSource> OptionUse::watch(std::unique_ptr<TableSource> table,
                                              const std::string& file, const InputOptions& options,
                                              const InputPlan* plans) {
  if (!options.type.empty()) uses_[{"<type>"_refs, options.type}].is_used = true;
  if (plans != nullptr && !options.skip.empty()) {
    const std::set<std::string_view> planned = names_in_plans(*plans);
    for (const std::string& name : options.skip) {
      if (planned.contains(name)) uses_[{"<skip_column>"_refs, name}].is_used = true;
    }
  }
  std::vector<Option> all = column_options(options);
  if (all.empty()) return table;
  // Inference passes the stored options on, and this copy of the table may lack their columns.
  const StoredReading stored =
      plans == nullptr ? StoredReading() : plans->stored_for(file, options);
  InputOptions earlier;
  for (const auto& each : without_replaced(stored.table.options, stored.confirmed))
    apply_option(each, earlier);
  for (const Option& option : column_options(earlier)) uses_[option].is_used = true;
  return std::make_unique<WatchedTable>(std::move(table), file, std::move(all), *this);
}

load::ByteSource OptionUse::watch(load::ByteSource records, const std::string& file,
                                  const InputOptions& options) {
  std::vector<Option> all = column_options(options);
  if (!options.type.empty()) all.emplace_back("<type>"_refs, options.type);
  if (all.empty()) return records;
  return [self = std::make_shared<WatchedRecords>(std::move(records), file, std::move(all), *this)](
             char* out, std::size_t size) { return self->read(out, size); };
}

Status OptionUse::check() const {
  for (const auto& [option, use] : uses_) {
    if (!use.is_used && use.miss) return *use.miss;
  }
  return Unit{};
}

}  // namespace braid::tabular
