// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_request.h"

#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "base/util/coding.h"
#include "braid/input.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/partitions.h"

namespace braid::write {
namespace {

std::string encode_input_options(const InputOptions& input) {
  base::ByteWriter out;
  for (const std::string* text :
       {&input.type, &input.from_column, &input.to_column, &input.from_type, &input.to_type,
        &input.id_column, &input.csv.encoding}) {
    out.bytes(*text);
  }
  for (const auto* list : {&input.skip, &input.csv.columns, &input.values.null_values}) {
    out.varint(list->size());
    for (const std::string& text : *list) out.bytes(text);
  }
  out.varint(input.rename.size());
  for (const auto& [column, property] : input.rename) {
    out.bytes(column);
    out.bytes(property);
  }
  const auto bytes = [&](auto... values) { (out.u8(static_cast<std::uint8_t>(values)), ...); };
  bytes(input.format, input.csv.delimiter, input.csv.has_header.has_value(),
        input.csv.has_header.value_or(false), input.csv.skip_lines.has_value(),
        input.values.decimal_mark, input.values.date_order, input.values.time_unit,
        input.values.truncate_times, input.values.list_delimiter, input.values.ids);
  out.u32(input.csv.skip_lines.value_or(0));
  out.u32(input.values.years_from);
  bytes(input.create_nodes, input.foreign_key, input.values.spaces, input.skip_dangling,
        input.csv.has_quotes.has_value(), input.csv.has_quotes.value_or(false), input.total_row,
        input.after_gap, input.skip_hyperedges, input.values.is_extended_json);
  out.bytes(input.json_rows);
  out.bytes(input.table);
  for (const auto& [columns, type] : input.references) {
    out.bytes(columns);
    out.bytes(type);
  }
  return std::move(out).take();
}

/// The name without its directory and its compression suffix.
std::string_view plain_file_name(std::string_view path) {
  for (const std::string_view suffix : {".gz", ".zst", ".bz2", ".xz"}) {
    if (path.ends_with(suffix)) path.remove_suffix(suffix.size());
  }
  return path.substr(path.rfind('/') + 1);
}

}  // namespace

LoadRequest::LoadRequest(const std::vector<LoadSource>& sources, const LoadOptions& options)
    : options_(options) {
  base::ByteWriter settings;
  base::ByteWriter names;
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const InputOptions* const input = sources[i].options.get();
    if (input == nullptr || input->type.empty()) {
      names.bytes(plain_file_name(sources[i].name));
      // The type of Person/part-0.csv comes from its directory.
      for (const std::string& word : tabular::file_words(sources[i].name)) names.bytes(word);
    }
    for (const tabular::Partition& partition : tabular::partitions_of(sources[i].name)) {
      names.varint(i);
      names.bytes(partition.column);
      names.bytes(partition.value);
    }
    if (input == nullptr) continue;
    const std::string encoded = encode_input_options(*input);
    if (encoded == encode_input_options({})) continue;
    settings.varint(i);
    settings.bytes(encoded);
  }
  settings_ = std::move(settings).take();
  file_names_ = std::move(names).take();
}

base::Digest LoadRequest::digest(bool with_file_names) const {
  base::ByteWriter header;
  header.u8(static_cast<std::uint8_t>(options_.mode));
  if (!options_.from.empty()) header.bytes(options_.from);
  const base::Digest plain =
      base::sha256({options_.from.empty() ? "load\n" : "load from\n", header.view(), contents_});
  if (settings_.empty() && !with_file_names && !options_.skip_bad_rows && !options_.allow_empty)
    return plain;
  base::ByteWriter more;
  more.u8(
      static_cast<std::uint8_t>((options_.skip_bad_rows ? 1 : 0) + (options_.allow_empty ? 2 : 0)));
  more.bytes(settings_);
  if (with_file_names) more.bytes(file_names_);
  return base::sha256({"load with options\n", base::as_view(plain), more.view()});
}

}  // namespace braid::write
