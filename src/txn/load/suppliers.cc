// SPDX-License-Identifier: Apache-2.0
#include "txn/load/suppliers.h"

#include <algorithm>
#include <charconv>
#include <iterator>

#include "base/env/name_tree.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "formats/input/tabular/stored_options.h"
#include "storage/table/marks.h"
#include "storage/table/schemaless_row.h"
#include "txn/history/source_trace.h"

namespace braid::write {
namespace {

constexpr std::string_view kUnnamedTracePrefix = "inputs=";

std::string_view without_format(std::string_view file) {
  for (const std::string_view suffix :
       {".gz", ".zst", ".bz2", ".xz", ".csv", ".tsv", ".psv", ".txt", ".json", ".jsonl", ".ndjson",
        ".parquet", ".pq", ".arrow", ".arrows", ".feather", ".ipc"}) {
    if (file.ends_with(suffix)) file.remove_suffix(suffix.size());
  }
  return file;
}

void put_kind(base::ByteWriter& out, const RowKind& kind) {
  out.varint(kind.table.value);
  out.varint(kind.label);
}

RowKind read_kind(base::ByteReader& in) {
  const TableId table{in.varint()};
  return {table, in.varint()};
}

template <class Numbers>
void put_numbers(base::ByteWriter& out, const Numbers& numbers) {
  out.varint(numbers.size());
  for (const std::uint64_t number : numbers) out.varint(number);
}

std::vector<std::uint64_t> read_ascending(base::ByteReader& in) {
  std::vector<std::uint64_t> numbers;
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    const std::uint64_t number = in.varint();
    if (!numbers.empty() && number <= numbers.back()) in.fail();
    numbers.push_back(number);
  }
  return numbers;
}

void put_supplier(base::ByteWriter& out, const Supplier& supplier) {
  out.u64(supplier.name.file);
  out.u64(supplier.name.folder);
  out.varint(supplier.rows);
  out.varint(supplier.created_nodes);
  out.varint(supplier.columns.size());
  for (const auto& [kind, columns] : supplier.columns) {
    put_kind(out, kind);
    put_numbers(out, columns);
  }
}

Supplier read_supplier(base::ByteReader& in) {
  Supplier supplier;
  supplier.name.file = in.u64();
  supplier.name.folder = in.u64();
  supplier.rows = in.varint();
  supplier.created_nodes = in.varint();
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    const RowKind kind = read_kind(in);
    const std::vector<std::uint64_t> columns = read_ascending(in);
    supplier.columns[kind] = {columns.begin(), columns.end()};
  }
  return supplier;
}

void put_source(base::ByteWriter& out, const Source& source) {
  out.bytes(source.name);
  out.varint(source.readings.size());
  for (const Reading& reading : source.readings) {
    out.u8(static_cast<std::uint8_t>(reading.kind));
    out.bytes(reading.location);
    out.varint(reading.options.size());
    for (const auto& [name, value] : reading.options) {
      out.bytes(name);
      out.bytes(value);
    }
  }
  for (const auto* const texts : {&source.principals, &source.types}) {
    out.varint(texts->size());
    for (const std::string& text : *texts) out.bytes(text);
  }
  out.u64(source.header);
  for (const bool flag :
       {source.has_one_type, source.allows_loss, source.is_incomplete, source.is_dropped})
    out.u8(flag ? 1 : 0);
}

Source read_source(base::ByteReader& in) {
  Source source{std::string(in.bytes())};
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    Reading& reading = source.readings.emplace_back();
    reading.kind = static_cast<Reading::Kind>(in.u8());
    if (reading.kind > Reading::Kind::kBesideGraph) in.fail();
    reading.location = in.bytes();
    for (std::uint64_t options = in.varint(); options > 0 && !in.failed(); --options) {
      const std::string_view name = in.bytes();
      reading.options.emplace_back(name, in.bytes());
    }
  }
  for (auto* const texts : {&source.principals, &source.types}) {
    for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left)
      texts->emplace(in.bytes());
  }
  source.header = in.u64();
  for (bool* const flag :
       {&source.has_one_type, &source.allows_loss, &source.is_incomplete, &source.is_dropped})
    *flag = in.u8() != 0;
  return source;
}

std::string_view without_leading_dots(std::string_view path) {
  while (path.starts_with("./")) path.remove_prefix(2);
  return path;
}

bool has_equal_claims(const SupplierIds* one, const SupplierIds* other) {
  return one == nullptr || other == nullptr ? one == other : *one == *other;
}

}  // namespace

std::string whole_path(const std::string& directory, const std::string& name) {
  if (directory.empty() || tabular::is_frame_name(name)) return name;
  return env::normal_path(name.starts_with('/') ? name : directory + '/' + name);
}

std::vector<RowKind> kinds_of(std::uint64_t salt, const schema::RecordType& type,
                              const table::RowImage& row) {
  if (!type.is_schemaless) return {{type.id}};
  std::vector<RowKind> kinds;
  for (const std::string& label : table::labels_or_type(row))
    kinds.push_back({type.id, table::row_mark_hash(salt, label)});
  if (kinds.empty()) kinds.push_back({type.id, table::row_mark_hash(salt, "")});
  return kinds;
}

InputName InputName::of(std::uint64_t salt, std::string_view path) {
  path = without_leading_dots(path);
  const std::size_t begin = path.rfind('/') + 1;
  return {table::row_mark_hash(salt, without_format(base::lower_case(path.substr(begin)))),
          table::row_mark_hash(salt, path.substr(0, begin))};
}

SupplierIds united(const SupplierIds& one, const SupplierIds& other) {
  SupplierIds all;
  std::ranges::set_union(one, other, std::back_inserter(all));
  return all;
}

std::string encode_supplier_ids(const SupplierIds& ids) {
  base::ByteWriter out;
  put_numbers(out, ids);
  return std::move(out).take();
}

Result<SupplierIds> decode_supplier_ids(std::string_view bytes) {
  base::ByteReader in(bytes);
  SupplierIds ids = read_ascending(in);
  BRAID_TRY(in.finish("a list of suppliers"));
  return ids;
}

std::optional<std::uint64_t> Suppliers::find(const InputName& name) const {
  for (const auto& [id, supplier] : by_id) {
    if (supplier.name == name) return id;
  }
  return std::nullopt;
}

std::uint64_t Suppliers::id_of(const InputName& name) {
  if (const auto known = find(name)) return *known;
  auto id = static_cast<std::uint32_t>(name.file ^ (name.folder >> 1U));
  while (id == kUnknownSupplier || by_id.contains(id)) ++id;
  by_id[id].name = name;
  return id;
}

SupplierIds Suppliers::default_of(const std::vector<RowKind>& kinds) const {
  SupplierIds all;
  for (const RowKind& kind : kinds) {
    auto found = defaults.find(kind);
    if (found == defaults.end()) found = defaults.find({kind.table});
    if (found != defaults.end()) all = united(all, found->second);
  }
  return all;
}

bool Suppliers::is_default_unsure(const std::vector<RowKind>& kinds) const {
  return std::ranges::any_of(kinds,
                             [&](const RowKind& kind) { return default_of({kind}).size() > 1; });
}

void SourceOutcome::put(base::ByteWriter& out) const {
  out.varint(static_cast<std::uint64_t>(time_ms));
  for (const std::string* const text : {&principal, &changes, &refusal}) out.bytes(*text);
}

SourceOutcome SourceOutcome::read(base::ByteReader& in) {
  SourceOutcome outcome{static_cast<std::int64_t>(in.varint())};
  for (std::string* const text : {&outcome.principal, &outcome.changes, &outcome.refusal})
    *text = in.bytes();
  return outcome;
}

std::string Suppliers::encode() const {
  base::ByteWriter out;
  out.varint(by_id.size());
  for (const auto& [id, supplier] : by_id) {
    out.varint(id);
    put_supplier(out, supplier);
  }
  out.varint(defaults.size());
  for (const auto& [kind, ids] : defaults) {
    put_kind(out, kind);
    put_numbers(out, ids);
  }
  for (const auto& entry : by_id) out.u8(entry.second.is_terminated ? 1 : 0);
  for (const auto& entry : by_id) put_source(out, entry.second.source);
  for (const auto& [id, outcome] : outcomes) {
    if (is_gone(id)) continue;
    out.varint(id);
    outcome.put(out);
  }
  return std::move(out).take();
}

Result<Suppliers> Suppliers::decode(std::string_view bytes) {
  base::ByteReader in(bytes);
  Suppliers all;
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    const std::uint64_t id = in.varint();
    all.by_id[id] = read_supplier(in);
  }
  for (std::uint64_t left = in.varint(); left > 0 && !in.failed(); --left) {
    const RowKind kind = read_kind(in);
    all.defaults[kind] = read_ascending(in);
  }
  if (in.remaining() > 0) {
    for (auto& entry : all.by_id) entry.second.is_terminated = in.u8() != 0;
  }
  if (in.remaining() > 0) {
    for (auto& entry : all.by_id) entry.second.source = read_source(in);
  }
  while (in.remaining() > 0 && !in.failed()) {
    const std::uint64_t id = in.varint();
    all.outcomes[id] = SourceOutcome::read(in);
  }
  BRAID_TRY(in.finish("the inputs of a refresh"));
  return all;
}

const SupplierIds* find_claim(const Claims& claims, TableId table, std::uint64_t row) {
  const auto rows = claims.find(table);
  if (rows == claims.end()) return nullptr;
  const auto found = rows->second.find(row);
  return found == rows->second.end() ? nullptr : &found->second;
}

void SupplyState::add_change(const SupplyState& from, const SupplyState& to, bool prevails) {
  const std::map<std::uint64_t, Supplier>& earlier = from.suppliers.by_id;
  for (const auto& [id, supplier] : to.suppliers.by_id) {
    const auto was = earlier.find(id);
    Supplier& own = suppliers.by_id.try_emplace(id, supplier).first->second;
    // A source that was dropped meanwhile has lost its rows.
    if (own.source.is_dropped && was != earlier.end() && !was->second.source.is_dropped) continue;
    if (was == earlier.end() ? prevails
                             : was->second != supplier && (prevails || was->second == own))
      own = supplier;
  }
  for (auto& [id, own] : suppliers.by_id) {
    const auto was = earlier.find(id);
    if (was != earlier.end() && was->second == own && !to.suppliers.by_id.contains(id)) {
      own.rows = 0;
      own.source.drop();
    }
  }
  for (const auto& [id, outcome] : to.suppliers.outcomes) {
    if (SourceOutcome& own = suppliers.outcomes[id]; outcome.time_ms > own.time_ms) own = outcome;
  }
  for (const auto& [kind, ids] : to.suppliers.defaults)
    suppliers.defaults[kind] = united(suppliers.defaults[kind], ids);
  const auto apply_claim = [&](TableId table, std::uint64_t row) {
    const SupplierIds* const was = find_claim(from.claims, table, row);
    const SupplierIds* const is = find_claim(to.claims, table, row);
    if (has_equal_claims(was, is) ||
        !(prevails || has_equal_claims(was, find_claim(claims, table, row))))
      return;
    claims[table].erase(row);
    if (is != nullptr) claims[table].emplace(row, *is);
  };
  for (const Claims* const side : {&from.claims, &to.claims}) {
    for (const auto& [table, rows] : *side) {
      for (const auto& entry : rows) apply_claim(table, entry.first);
    }
  }
}

std::string LoadTrace::encode() const {
  base::ByteWriter out;
  out.u8(static_cast<std::uint8_t>(mode));
  for (const Supplier& input : inputs) {
    put_supplier(out, input);
    out.u8(input.is_terminated ? 1 : 0);
    put_source(out, input.source);
  }
  return base::hex(out.view());
}

std::optional<LoadTrace> LoadTrace::decode(std::string_view text) {
  const bool has_names = text.starts_with(history::kSourceTracePrefix);
  if (!has_names && !text.starts_with(kUnnamedTracePrefix)) return std::nullopt;
  text = text.substr(0, text.find_first_of(";\n")).substr(text.find('=') + 1);
  std::string bytes;
  for (; text.size() >= 2; text.remove_prefix(2)) {
    std::uint8_t byte = 0;
    const std::string_view digits = text.substr(0, 2);
    if (std::from_chars(digits.begin(), digits.end(), byte, 16).ptr != digits.end())
      return std::nullopt;
    bytes += static_cast<char>(byte);
  }
  base::ByteReader in(bytes);
  LoadTrace trace{has_names ? static_cast<Mode>(in.u8()) : Mode::kUnnamed};
  if (trace.mode > Mode::kOverwrite) in.fail();
  while (in.remaining() > 0 && !in.failed()) {
    Supplier& input = trace.inputs.emplace_back(read_supplier(in));
    if (!has_names) continue;
    input.is_terminated = in.u8() != 0;
    input.source = read_source(in);
    if (input.source.readings.empty()) in.fail();
  }
  return text.empty() && !in.failed() ? std::optional(std::move(trace)) : std::nullopt;
}

}  // namespace braid::write
