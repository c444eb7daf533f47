// SPDX-License-Identifier: Apache-2.0
#include "txn/load/matched_type.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/quoting.h"
#include "txn/load/suppliers.h"

namespace braid::write {

// A table may have gained columns since, and no inferred key has more than four.
bool MatchedType::is_matched_by_values(bool is_edge) const {
  const std::size_t ends = is_edge ? std::size(schema::kPlanEndpoints) : 0;
  if (match.size() >= columns.size()) return match.size() > ends;
  return match.size() > ends + 4 && schema::find_clause(plan, "confirmed") == nullptr;
}

void MatchedType::omit_dropped_columns() {
  std::vector<std::string> kept = match;
  std::erase_if(kept,
                [&](const std::string& name) { return std::ranges::count(columns, name) == 0; });
  if (4 * kept.size() >= 3 * match.size()) match = std::move(kept);
}

std::optional<std::string> MatchedType::missing_column() const {
  for (const std::string& name : match) {
    if (std::ranges::count(columns, name) == 0) return name;
  }
  return std::nullopt;
}

Result<bool> MatchChecks::is_only_source(std::size_t file, const MatchedType& type) {
  if (!load_.sources) return false;
  BRAID_ASSIGN(const Suppliers all, load_.sources());
  const StatedInput& stated = load_.places[file].stated;
  const Source input{.name = stated.source, .readings = {stated.reading}, .types = {type.label}};
  const std::optional<std::uint64_t> own = find_source(all, input, /*is_refresh=*/false);
  return std::ranges::none_of(all.by_id, [&](const auto& entry) {
    return entry.first != own && entry.second.source.types.contains(type.label);
  });
}

Status MatchChecks::check_confirmed(const table::RowWrite& row, const MatchedType& type) {
  const std::size_t file = load_.rows.current_file();
  if (!row.is_edge || load_.refresh != nullptr || load_.mode == table::WriteMode::overwrite ||
      !std::ranges::equal(type.match, schema::kPlanEndpoints) ||
      schema::find_clause(type.plan, "confirmed") != nullptr || cleared_.contains(file))
    return Unit{};
  if (load_.table_in(file)->confirms_endpoints) {
    load_.confirmed_edges.insert(type.label);
    return Unit{};
  }
  BRAID_ASSIGN(const auto stored, image_.row(row.type->id, *row.id));
  bool loses_value = false;
  const auto compare = [&](const std::string& name, const Value& value) {
    const Value* const given = RowFields(row).find(name);
    loses_value = loses_value || (given != nullptr && key_text_of(given) != key_text_of(&value));
  };
  if (stored) RowFields(*row.type, stored->row).for_each_value(compare);
  if (!loses_value) return Unit{};
  BRAID_ASSIGN(const bool is_own, is_only_source(file, type));
  cleared_.insert(file);
  if (is_own) return Unit{};
  const auto column_of = [&](const char* word, const char* usual) {
    const auto arguments = schema::arguments_of(type.plan, word);
    return arguments.empty() ? usual : arguments.front();
  };
  return Error(ErrorCode::key_conflict,
               fmt::format("a row would overwrite a {} edge of another source, with which it "
                           "shares only its endpoints",
                           type.label))
      .with("file", load_.table_in(file)->name)
      .with("remedy",
            fmt::format("use <mode append> for further edges; if two nodes have only one such "
                        "edge, confirm that once with <id_column '{}'>"_refs,
                        base::hint_name(column_of("from", "from") + ',' + column_of("to", "to"),
                                        "FROM,TO")));
}

Status MatchChecks::report(const MatchedType& type) {
  if (load_.mode == table::WriteMode::overwrite || load_.refresh != nullptr) return Unit{};
  if (type.updated > 0 && type.added >= type.equal) {
    return load_.warn({"matched_rows",
                       fmt::format("{} of the rows update a stored {} with the same {}; if they "
                                   "are further rows, they need <mode append>"_refs,
                                   type.updated, type.label, fmt::join(type.match, ", ")),
                       type.file});
  }
  const bool has_values = type.match.back() != schema::kPlanEndpoints[1];
  if (!has_values || (type.columns.size() > type.match.size() && !type.missing_column()) ||
      type.added == 0 || type.equal == 0 || type.stored == type.equal)
    return Unit{};
  return load_.warn({"matched_rows",
                     fmt::format("{} has no key, so a changed row is added beside its earlier "
                                 "version; <mode overwrite> replaces the table"_refs,
                                 type.label),
                     type.file});
}

}  // namespace braid::write
