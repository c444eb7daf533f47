// SPDX-License-Identifier: Apache-2.0
#include "storage/table/node_finder.h"

#include <algorithm>
#include <utility>

#include "base/env/cap.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/value/json_reader.h"
#include "storage/table/conflict_terms.h"
#include "storage/table/endpoint_ids.h"

namespace braid::table {
namespace {

/// Whether one scan of a table is faster than so many lookups.
bool is_scan_faster(std::uint64_t lookups, std::uint64_t stored_rows) {
  constexpr std::uint64_t kRowsPerLookup = 12;
  constexpr std::uint64_t kUnflushedRows = 16'384;
  return lookups * kRowsPerLookup > stored_rows + kUnflushedRows;
}

/// The same columns in another version of the schema, in which they may have other names.
schema::KeyColumns columns_under(const schema::Schema& schema, schema::KeyColumns columns) {
  const schema::NodeType& given = *columns.type;
  columns.type = schema.node_type(given.id);
  if (columns.type == nullptr) columns.type = schema.node_type(given.name);
  if (columns.type == nullptr || columns.type->is_schemaless != given.is_schemaless) return {};
  if (given.is_schemaless) return columns;
  columns.label = columns.type->name;
  for (std::string& name : columns.key) {
    const schema::Property* const property = given.property(name);
    const schema::Property* own = property ? columns.type->property(property->id) : nullptr;
    if (own == nullptr) own = columns.type->property(name);
    if (own == nullptr) return {};
    name = own->name;
  }
  return columns;
}

/// The inverse of joined_key(). The result is empty if the text is no such key.
std::vector<std::string> members_of_key(const std::string& key, std::size_t count) {
  if (count == 1) return {key};
  const auto json = columnar::read_json(key, {2});
  const auto* const list = json ? json->as<Value::List>() : nullptr;
  std::vector<std::string> members;
  if (list == nullptr || list->size() != count) return members;
  for (const Value& each : *list) members.push_back(key_text_of(&each));
  return members;
}

}  // namespace

void NodeFinder::Asked::add(const std::string& key, std::span<const std::string> ids) {
  constexpr env::Cap kListedMax{4'096, 2, env::Beyond::kSpills};
  is_wide = is_wide || keys.size() + found.size() + ids.size() > kListedMax();
  if (is_wide) return;
  keys.insert(key);
  for (const std::string& id : ids) found[id].insert(key);
}

bool NodeFinder::Asked::is_changed_by(const RowImage& row) const {
  const RowFields node(*columns.type, row);
  std::set<std::string> own;
  if (node.has_label(columns.label)) {
    for (std::string& key : node.keys(columns)) {
      if (keys.contains(key)) own.insert(std::move(key));
    }
  }
  const auto earlier = found.find(row.id);
  return earlier == found.end() ? !own.empty() : own != earlier->second;
}

Status NodeFinder::step() {
  constexpr std::uint64_t kStepsBetweenPolls = 256;
  return ++steps_ % kStepsBetweenPolls == 0 && limits_.poll ? limits_.poll() : Unit{};
}

Result<NodeFinder::Search*> NodeFinder::search_of(const schema::KeyColumns& columns) {
  for (Search& search : searches_) {
    if (search.given.label == columns.label && search.given.key == columns.key) return &search;
  }
  Search search{columns, std::make_shared<Asked>(Asked{columns_under(image_.schema(), columns)}),
                static_cast<std::uint32_t>(searches_.size())};
  if (const schema::NodeType* const type = search.asked->columns.type) {
    BRAID_ASSIGN(const bool is_empty, image_.never_written(type->id));
    BRAID_ASSIGN(const auto fragments, image_.fragments(type->id));
    std::uint64_t rows = 0;
    for (const PinnedFragment& fragment : fragments) rows += fragment.pin->summary.rows;
    if (!is_empty) search.stored_rows = rows;
  }
  return &searches_.emplace_back(std::move(search));
}

Result<bool> NodeFinder::look_up(const schema::KeyColumns& columns, const std::string* key,
                                 const Visitor& visit) {
  const schema::NodeType& type = *columns.type;
  if (image_.fragment_source() == nullptr || (key == nullptr && !type.is_schemaless)) return false;
  ValueSearch search{type.id, columns.label, {}, {}, [&](const StoredRow& stored) -> Status {
                       BRAID_TRY(step());
                       const bool has_label = RowFields(type, stored.row).has_label(columns.label);
                       return has_label ? visit(stored.row) : Unit{};
                     }};
  if (key == nullptr) return image_.fragment_source()->search(image_, search);
  search.properties = columns.key;
  const std::vector<std::string> members = members_of_key(*key, columns.key.size());
  if (members.empty()) return true;
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (type.is_schemaless) {
      search.values.push_back(values_written_as(members[i]));
      continue;
    }
    const columnar::PropertyType& held = type.property(columns.key[i])->type;
    const columnar::ScalarKind kind = held.kind;
    if (kind == columnar::ScalarKind::json || kind == columnar::ScalarKind::blob ||
        held.shape == columnar::Shape::list || held.shape == columnar::Shape::vector)
      return false;
    Value value = kind == columnar::ScalarKind::string ? Value(members[i])
                                                       : parse_key_member(kind, members[i]);
    if (value.is_null()) return true;
    search.values.push_back({std::move(value)});
  }
  return image_.fragment_source()->search(image_, search);
}

Status NodeFinder::scan(const schema::KeyColumns& columns, const Visitor& visit) {
  return image_.scan(columns.type->id, [&](const StoredRow& stored) -> Status {
    BRAID_TRY(step());
    return RowFields(*columns.type, stored.row).has_label(columns.label) ? visit(stored.row)
                                                                         : Unit{};
  });
}

Status NodeFinder::scan_keys(Search& search) {
  constexpr std::size_t kIdBytesMax = 1'024;
  const schema::KeyColumns& columns = search.asked->columns;
  search.is_scanned = true;
  return scan(columns, [&](const RowImage& row) -> Status {
    const std::string key = RowFields(*columns.type, row).key(columns);
    if (key.empty()) return Unit{};
    BRAID_ASSIGN(const auto known, scanned_.get_text({{}, key, search.number}));
    if (known && known->size() > kIdBytesMax + (2 * row.id.size())) return Unit{};
    base::ByteWriter ids;
    if (known) ids.raw(*known);
    ids.bytes(row.id);
    return scanned_.set_text({{}, key, search.number}, ids.view());
  });
}

Result<std::vector<std::string>> NodeFinder::find(const schema::KeyColumns& columns,
                                                  const std::string& key) {
  constexpr std::uint64_t kForgottenLookups = 16;  // a small write needs no map
  BRAID_ASSIGN(Search* const search, search_of(columns));
  const schema::KeyColumns& own = search->asked->columns;
  std::vector<std::string> ids;
  if (search->stored_rows && !search->is_scanned) {
    // Many rows name the same node, so a lookup that has found one is remembered.
    const SpillMap::Key answer{own.type->id, key, search->number};
    BRAID_ASSIGN(auto known, scanned_.get_text(answer));
    if (known) return std::vector{*std::move(known)};
    const auto add = [&](const RowImage& row) -> Status {
      if (RowFields(*own.type, row).key(own) == key && std::ranges::count(ids, row.id) == 0)
        ids.push_back(row.id);
      return Unit{};
    };
    BRAID_ASSIGN(const bool is_found, is_scan_faster(++lookups_, *search->stored_rows)
                                          ? Result<bool>(false)
                                          : look_up(own, &key, add));
    if (!is_found) BRAID_TRY(scan_keys(*search));
    if (is_found && ids.size() == 1 && lookups_ > kForgottenLookups)
      BRAID_TRY(scanned_.set_text(answer, ids.front()));
  }
  if (search->is_scanned) {
    BRAID_ASSIGN(const auto known, scanned_.get_text({{}, key, search->number}));
    base::ByteReader in(known ? std::string_view(*known) : std::string_view());
    while (in.remaining() > 0 && !in.failed()) ids.emplace_back(in.bytes());
  }
  search->asked->add(key, ids);
  return ids;
}

Result<std::set<std::string>> NodeFinder::find_referring(const schema::KeyColumns& columns,
                                                         const std::set<std::string>& keys) {
  BRAID_ASSIGN(Search* const search, search_of(columns));
  Asked& asked = *search->asked;
  std::set<std::string> ids;
  for (const std::string& key : keys) asked.add(key, {});
  if (!search->stored_rows || keys.empty()) return ids;
  const auto add = [&](const RowImage& row) -> Status {
    for (const std::string& key : RowFields(*asked.columns.type, row).keys(asked.columns)) {
      if (!keys.contains(key)) continue;
      ids.insert(row.id);
      asked.add(key, {&row.id, 1});
    }
    return Unit{};
  };
  bool is_found = !is_scan_faster(keys.size(), *search->stored_rows);
  if (is_found && columns.may_be_list) {
    BRAID_ASSIGN(is_found, look_up(asked.columns, nullptr, add));
  }
  for (auto key = keys.begin(); is_found && !columns.may_be_list && key != keys.end(); ++key) {
    BRAID_ASSIGN(is_found, look_up(asked.columns, &*key, add));
  }
  if (!is_found) BRAID_TRY(scan(asked.columns, add));
  return ids;
}

void NodeFinder::add_reads(Footprint& footprint) const {
  for (const Search& search : searches_) {
    const schema::KeyColumns& columns = search.asked->columns;
    if (columns.type == nullptr) continue;
    Predicate& read = footprint.predicates.emplace_back(Predicate{columns.type->id, nullptr});
    if (columns.type->is_schemaless) read.terms.push_back({label_term(read.table, columns.label)});
    if (search.asked->is_wide) continue;
    read.may_mean = [asked = search.asked](std::span<const RowImage> rows) {
      return std::ranges::any_of(rows, [&](const auto& row) { return asked->is_changed_by(row); });
    };
  }
}

std::vector<std::string> ids_of_key(const schema::NodeKind& kind, const std::string& key) {
  if (kind.type->is_keyed()) return {node_id_of_key(*kind.type, key).value_or(key)};
  std::vector<std::string> ids = {key, kind.prefix + key};
  if (kind.is_prefixed) std::swap(ids[0], ids[1]);
  return ids;
}

std::vector<std::string> ids_of_key(const schema::Reference& reference, const std::string& key) {
  const bool is_code =
      key.size() > 1 && (key[0] == '+' || (key[0] == '0' && base::is_digit(key[1])));
  if (reference.has_guessed_key && is_code) return {};
  return ids_of_key(*reference.target, key);
}

}  // namespace braid::table
