// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/stored_names.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/hash.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/header_index.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/plan_index.h"

namespace braid::tabular {
namespace {

std::uint64_t hash_of_column(const Column& column) {
  return column.name.empty() ? 0 : base::xxh3_128(column.name, 0).low;
}

/// The columns that an option names. Those of a composite key have commas between them.
std::vector<std::string> columns_named_by(const Option& option, const HeaderIndex& index) {
  const auto& [name, value] = option;
  if (is_one_of(name, {"skip_column", "from_column", "to_column"})) return {value};
  if (!is_one_of(name, {"rename", "reference", "id_column"})) return {};
  const std::string text = name == "id_column" ? value : name_pair_of(value).value_or(option).first;
  if (name == "rename" || index.named(text) != kNoColumn) return {text};
  return names_in(text);
}

Option with_columns(Option option, const std::vector<std::string>& columns) {
  const std::string text = join_words(columns, ",");
  const auto names =
      is_one_of(option.first, {"rename", "reference"}) ? name_pair_of(option.second) : std::nullopt;
  option.second = names ? pair_text(text, names->second) : text;
  return option;
}

/// The column that a stored option names. A name from a schema's text, or from Braid 0.2.0, may be
/// a number, or lack the punctuation of its column.
std::size_t find_stored_column(const StoredReading& stored, const Option& option,
                               const HeaderIndex& index, const std::string& name) {
  if (std::ranges::count(stored.confirmed, option) > 0) return index.of_option(name);
  const std::size_t at = index.alike(name);
  return at != kNoColumn || stored.is_exact || has_sign(name) ? at : index.of_option(name);
}

/// A number stands for a column only as long as the header is the one that it was given for.
Status check_stored_numbers(const StoredReading& stored, const Columns& columns,
                            const HeaderIndex& index, const InputOptions& options) {
  if (!stored.head || stored.header == 0 || stored.header == header_hash(columns)) return Unit{};
  OptionList used = stored.is_exact ? OptionList() : stored.table.options;
  for (const Option& each : other_options(*stored.head)) {
    if (options.origin && std::ranges::count(options.origin->options, each) > 0)
      used.push_back(each);
  }
  for (const Option& each : used) {
    if (std::ranges::count(*stored.head, Option(kSetByUser, each.first)) > 0) continue;
    for (const std::string& name : columns_named_by(each, index)) {
      if (!base::is_digits(name) || index.named(name) != kNoColumn) continue;
      const std::string value = with_columns(each, {"COLUMN"}).second;
      return Error(ErrorCode::bad_request,
                   fmt::format("a stored option gives the column {} by its number, and the columns "
                               "have changed",
                               name))
          .with("reason", "stored_option")
          .with("remedy", fmt::format("pass <{} '{}'> with the name of that column, or with its "
                                      "number after a #"_refs,
                                      each.first, value));
    }
  }
  return Unit{};
}

/// A property that was declared as text since then takes the column as text.
std::string stored_target(const std::string& target, const PropertyIndex& properties,
                          const schema::RecordType* type) {
  const HeaderField field = parse_header_field(target);
  if (field.declared.empty()) return target;
  const std::optional<std::size_t> property = properties.find(field.name);
  const bool is_text =
      property && type->properties[*property].type.kind == columnar::ScalarKind::string;
  return is_text && field.declared != "string" ? field.name : target;
}

/// Whether the header is the last one of the source, perhaps with one more column.
bool has_stored_header(const StoredReading& stored, const Columns& columns) {
  const std::uint64_t hash = header_hash(columns);
  return stored.header == 0 || stored.header == hash ||
         std::ranges::any_of(columns, [&](const Column& each) {
           return stored.header == hash - hash_of_column(each);
         });
}

Error other_column_error(const HeaderField& field, const std::string& earlier,
                         const schema::RecordType& type, const std::string& property) {
  const std::string filled = fmt::format("{}.{}", type.name, property);
  return column_error(
      ErrorCode::type_error,
      earlier.empty() ? "the columns have changed, and this one may not be that of " + filled
                      : fmt::format("{} has the column \"{}\", which is another one", filled,
                                    excerpt_of(earlier)),
      field.column,
      fmt::format("if it is the same column, pass {}; otherwise pass {}, and add that property "
                  "with <infer> or in the schema"_refs,
                  rename_hint(field.column, property), rename_hint(field.column, property + "_2")));
}

}  // namespace

std::uint64_t header_hash(const Columns& columns) {
  std::uint64_t hash = 0;
  for (const Column& column : columns) hash += hash_of_column(column);
  return hash;
}

Status add_stored_columns(const StoredReading& stored, const Columns& columns,
                          const schema::RecordType* type, InputOptions& options) {
  if (stored.table.options.empty() && !stored.head) return Unit{};
  const std::vector<HeaderField> fields = written_fields(columns);
  const HeaderIndex index(fields);
  BRAID_TRY(check_stored_numbers(stored, columns, index, options));
  const PropertyIndex properties(type);
  std::set<std::size_t> decided;
  for (const auto& [name, target] : options.rename) decided.insert(index.of_option(name));
  for (const std::string& name : options.skip) decided.insert(index.of_option(name));
  for (const Option& each : stored.table.options) {
    const bool is_skipped = each.first == "skip_column";
    if (!is_skipped && each.first != "rename") continue;
    auto [name, target] =
        is_skipped ? Option(each.second, "") : name_pair_of(each.second).value_or(each);
    const std::size_t at = find_stored_column(stored, each, index, name);
    // A later object of JSON may have the member, but the name must not find another column.
    if (at == kNoColumn ? index.of_option(name) != kNoColumn : decided.contains(at)) continue;
    if (at != kNoColumn) name = index.exact_name(at);
    if (is_skipped) {
      options.skip.push_back(std::move(name));
    } else if (target != ":TYPE" || options.type.empty() || stored.head) {
      options.rename.emplace_back(std::move(name), stored_target(target, properties, type));
    }
  }
  return Unit{};
}

Result<std::vector<std::string>> signed_columns(const StoredReading& stored, const Columns& columns,
                                                const TableHeader& header,
                                                const schema::RecordType& type) {
  const PropertyIndex properties(&type);
  std::vector<std::string> names;
  for (const HeaderField& field : header.fields) {
    if (field.name.empty() || field.role == ColumnRole::kIgnored || type.property_index(field.name))
      continue;
    const std::optional<std::size_t> index = properties.find(field.name);
    if (!index) continue;
    const schema::Property& property = type.properties[*index];
    const std::string key = column_key(field.name);
    if (key == column_key(property.name) || key == column_key(property.notes.description)) continue;
    std::vector<std::string> earlier = {property.notes.description};
    for (const auto& [name, value] : stored.table.options) {
      if (name == kSignedColumn) earlier.push_back(value);
    }
    std::erase_if(earlier, [&](const std::string& each) {
      return match_key(each) != field.key || !(has_sign(each) || has_sign(field.name));
    });
    const bool is_known = std::ranges::count(earlier, key, column_key) > 0;
    if (!is_known && !earlier.empty())
      return other_column_error(field, earlier.back(), type, property.name);
    if (!has_sign(field.name)) continue;
    if (!is_known && !has_stored_header(stored, columns))
      return other_column_error(field, {}, type, property.name);
    names.push_back(field.name);
  }
  return names;
}

OptionList with_exact_columns(const OptionList& options, const Columns& columns, bool incomplete) {
  if (options.empty()) return {};
  const std::vector<HeaderField> fields = written_fields(columns);
  const HeaderIndex index(fields);
  OptionList out;
  for (const Option& each : options) {
    std::vector<std::string> names = columns_named_by(each, index);
    bool is_found = true;
    for (std::string& name : names) {
      const std::size_t at = index.of_option(name);
      is_found = is_found && (at != kNoColumn || name == "index");
      if (at == kNoColumn) continue;
      const std::string exact = index.exact_name(at);
      const bool is_number = index.named(name) == kNoColumn && base::is_digits(name);
      // The other options may name a property that a rename gives, and "#3" asks for the place.
      const bool is_kept = name.starts_with('#') ? exact == fields[at].column
                                                 : !is_number && !is_reading_option(each);
      if (!is_kept && (names.size() == 1 || exact.find(',') == std::string::npos)) name = exact;
    }
    if (is_found || incomplete || each.first != "rename")
      out.push_back(names.empty() || !is_found ? each : with_columns(each, names));
  }
  return out;
}

OptionList with_stored_columns(const StoredReading& stored, const Columns& columns) {
  OptionList out = stored.table.options;
  if (out.empty()) return out;
  const std::vector<HeaderField> fields = written_fields(columns);
  const HeaderIndex index(fields);
  for (Option& each : out) {
    const std::vector<std::string> names = columns_named_by(each, index);
    if (names.empty()) continue;
    const std::string& name = names.front();
    const bool is_confirmed = std::ranges::count(stored.confirmed, each) > 0;
    const std::size_t at = find_stored_column(stored, each, index, name);
    if (at == kNoColumn || (!is_confirmed && stored.is_exact)) continue;
    const std::string exact = index.exact_name(at);
    if (!name.starts_with('#') || exact != fields[at].column) each = with_columns(each, {exact});
  }
  return out;
}

}  // namespace braid::tabular
