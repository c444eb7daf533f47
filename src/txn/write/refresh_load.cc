// SPDX-License-Identifier: Apache-2.0
#include "txn/write/refresh_load.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "storage/schema/schemaless.h"
#include "storage/table/marks.h"
#include "storage/table/row_hash.h"
#include "storage/table/schemaless_row.h"

namespace braid::write {
namespace {

constexpr std::uint64_t kRowEntryBytes = 96;

/// With the labels of a schemaless row, but without values.
table::RowImage labels_of(const table::RowWrite& row) {
  table::RowImage image;
  if (!row.type->is_schemaless) return image;
  image.values.resize(row.type->properties.size());
  for (const auto& [index, value] : row.assigned) {
    if (index == schema::kLabelsProperty) image.values[index] = value;
  }
  return image;
}

Value& assigned_value(table::RowWrite& row, std::size_t property, Value initial) {
  for (auto& [index, value] : row.assigned) {
    if (index == property) return value;
  }
  return row.assigned.emplace_back(property, std::move(initial)).second;
}

/// Empty if the row has no valid key, which its builder reports.
std::string final_id_of(const table::RowWrite& row) {
  if (!row.type->is_keyed()) return row.id.value_or(row.fresh_id);
  Result<std::string> id = table::id_of(row);
  return id ? *std::move(id) : std::string();
}

RowKind kind_of_created(std::uint64_t salt, const schema::RecordType& type,
                        const std::string& label) {
  return {type.id,
          type.is_schemaless ? table::row_mark_hash(salt, label.empty() ? "Node" : label) : 0};
}

bool has_id(const SupplierIds& ids, std::uint64_t id) {
  return std::ranges::binary_search(ids, id);
}

}  // namespace

/// One pass over the loaded rows notes their inputs, and one over the stored rows of the same types
/// settles the suppliers of each.
class RefreshLoad::Survey {
 public:
  Survey(RefreshLoad& refresh, PlannedRows& load, const table::Image& image)
      : refresh_(refresh),
        suppliers_(refresh.state_.suppliers),
        load_(load),
        image_(image),
        memory_(std::move(refresh.memory_)) {}

  Status run() {
    BRAID_TRY(load_.limits.progress.begin("comparing"));
    BRAID_TRY(follow_moved_inputs());
    BRAID_TRY(for_each_row(&Survey::note_loaded));
    BRAID_TRY(choose_released_kinds());
    for (const TableId table : tables_) {
      const schema::RecordType& type = *table::type_of(image_.schema(), table);
      BRAID_TRY(image_.scan(table, [&](const table::StoredRow& stored) -> Status {
        BRAID_TRY(load_.limits.poll(++scanned_));
        return settle_stored(type, stored.row);
      }));
    }
    for (const auto& [table, rows] : loaded_) {
      for (const auto& [row, entry] : rows) {
        if (!entry.is_stored && entry.kinds != nullptr)
          BRAID_TRY(claim(table, row, *entry.kinds, *entry.inputs));
      }
    }
    if (!refresh_.leaving_.empty()) BRAID_TRY(for_each_row(&Survey::check_endpoints));
    if (has_foreign_values_) BRAID_TRY(keep_foreign_values());
    for (auto& [id, input] : named_) store_supplier(id, input);
    refresh_.memory_ = std::move(memory_);
    if (unknown_rows_ == 0) return Unit{};
    return load_.warn(
        {"unknown_source",
         fmt::format("{} loaded rows are not in the input, but stay, because Braid "
                     "does not know their file; <previous> names its earlier copy"_refs,
                     unknown_rows_)});
  }

 private:
  struct Loaded {
    const SupplierIds* inputs = nullptr;
    /// Null if it is only the endpoint of an input that creates nodes.
    const std::vector<RowKind>* kinds = nullptr;
    bool is_stored = false;
    bool has_foreign_values = false;
    bool is_leaving = false;
  };
  struct Named {
    Supplier now = {};
    /// Its rows of these kinds are exactly the loaded ones.
    std::set<RowKind> released = {};
    /// Standard input and the like, whose name does not tell one table from another.
    bool is_nameless = false;
  };
  using RowStep = Status (Survey::*)(table::RowWrite&, std::size_t file);

  Status for_each_row(RowStep step) {
    const auto each = [&](table::RowWrite& row, table::UnknownEndpoints) -> Status {
      BRAID_TRY(load_.limits.poll(row.ordinal));
      const std::size_t file = load_.rows.file_of(row.ordinal);
      return file < refresh_.inputs_.size() ? (this->*step)(row, file) : Unit{};
    };
    BRAID_TRY(load_.rows.for_each(false, each));
    return load_.rows.for_each(true, each);
  }

  bool may_have_moved(const Input& input, std::uint64_t id) const {
    return !input.id && !refresh_.known_ids_.contains(id) &&
           suppliers_.by_id.at(id).name.file == input.name.file;
  }

  Status count_shared_rows(table::RowWrite& row, std::size_t file) {
    const Input& input = refresh_.inputs_[file];
    if (input.id) return Unit{};
    ++row_counts_[input.name];
    BRAID_ASSIGN(const auto stored, image_.row(row.type->id, final_id_of(row)));
    if (!stored) return Unit{};
    for (const std::uint64_t id : refresh_.suppliers_of(*row.type, stored->row)) {
      if (id != kUnknownSupplier && may_have_moved(input, id)) ++shared_rows_[{input.name, id}];
    }
    return Unit{};
  }

  /// `february/orders.csv` is a newer copy of `january/orders.csv` if it repeats most of its rows.
  Status follow_moved_inputs() {
    const bool has_candidates = std::ranges::any_of(refresh_.inputs_, [&](const Input& input) {
      return std::ranges::any_of(
          suppliers_.by_id, [&](const auto& each) { return may_have_moved(input, each.first); });
    });
    if (has_candidates) BRAID_TRY(for_each_row(&Survey::count_shared_rows));
    for (const auto& [pair, shared] : shared_rows_) {
      const auto& [name, id] = pair;
      Supplier& earlier = suppliers_.by_id.at(id);
      if (2 * shared > std::min(earlier.rows, row_counts_[name]) && !suppliers_.find(name) &&
          refresh_.known_ids_.insert(id).second)
        earlier.name = name;
    }
    for (Input& input : refresh_.inputs_) {
      if (!input.id) input.id = suppliers_.id_of(input.name);
      Named& named = named_[*input.id];
      named.now.name = input.name;
      named.is_nameless = input.path.starts_with('<') || input.path == "standard input" ||
                          !refresh_.settings_.source.empty();
      ids_by_file_.push_back(&*id_lists_.insert({*input.id}).first);
    }
    return Unit{};
  }

  void note_kind(Named& input, const RowKind& kind, std::uint64_t id) {
    if (!input.now.columns.try_emplace(kind).second) return;
    if (!suppliers_.defaults.contains({kind.table}))
      suppliers_.defaults.try_emplace(kind, SupplierIds{id});
  }

  Result<Loaded*> enter(TableId table, const std::string& id, std::size_t file) {
    const auto [entry, is_new] = loaded_[table].try_emplace(refresh_.hash_of(id));
    Loaded& loaded = entry->second;
    const SupplierIds* const own = ids_by_file_[file];
    if (is_new) BRAID_TRY(memory_.grow(kRowEntryBytes));
    loaded.inputs = is_new || loaded.inputs == own
                        ? own
                        : &*id_lists_.insert(united(*loaded.inputs, *own)).first;
    return &loaded;
  }

  Status note_loaded(table::RowWrite& row, std::size_t file) {
    const std::uint64_t id = ids_by_file_[file]->front();
    Named& input = named_.at(id);
    ++input.now.rows;
    const std::vector<RowKind>& kinds =
        *kind_lists_.insert(kinds_of(refresh_.salt_, *row.type, labels_of(row))).first;
    for (const RowKind& kind : kinds) {
      note_kind(input, kind, id);
      std::set<std::uint64_t>& columns = input.now.columns[kind];
      for (const auto& [index, value] : row.assigned) {
        if (!row.type->is_schemaless) {
          columns.insert(row.type->properties[index].id.value);
        } else if (const auto* const properties = value.as<Value::Object>()) {
          for (const std::string& name : properties->names) columns.insert(refresh_.hash_of(name));
        }
      }
    }
    BRAID_ASSIGN(Loaded* const loaded, enter(row.type->id, final_id_of(row), file));
    loaded->kinds = &kinds;
    const PlannedTable* const table = load_.table_in(file);
    if (!row.is_edge || table == nullptr || !table->options.create_nodes) return Unit{};
    const schema::Schema& schema = image_.schema();
    const schema::EdgeType& edge = *schema.edge_type(row.type->id);
    for (const bool is_source : {true, false}) {
      const schema::NodeType& type = is_source ? schema.from_type(edge) : schema.to_type(edge);
      const std::string& label = is_source ? table->options.from_type : table->options.to_type;
      note_kind(input, kind_of_created(refresh_.salt_, type, label), id);
      BRAID_TRY(enter(type.id, is_source ? row.src : row.dst, file));
    }
    return Unit{};
  }

  /// An input also gives up its earlier kinds, unless its name now stands for another table.
  Status choose_released_kinds() {
    for (auto& [id, input] : named_) {
      const Supplier& earlier = suppliers_.by_id.at(id);
      const auto is_earlier = [&](const auto& each) {
        return earlier.columns.contains(each.first) || earlier.columns.contains({each.first.table});
      };
      const bool is_emptied = input.now.rows == 0 && refresh_.settings_.allow_empty;
      const bool continues = is_emptied || std::ranges::any_of(input.now.columns, is_earlier);
      for (const auto& each : input.now.columns) input.released.insert(each.first);
      for (const auto& each : earlier.columns) {
        if (continues && !input.is_nameless) input.released.insert(each.first);
      }
      for (const RowKind& kind : input.released) {
        if (table::type_of(image_.schema(), kind.table) != nullptr) tables_.insert(kind.table);
      }
    }
    for (const Input& input : refresh_.inputs_) {
      const Named& named = named_.at(*input.id);
      if (!named.released.empty()) continue;
      BRAID_TRY(
          load_.warn({"empty_table",
                      refresh_.settings_.allow_empty
                          ? "the table has no rows and has supplied none, so it deletes nothing"
                          : "the table has no rows, so it deletes nothing; <allow_empty> "
                            "deletes the rows that it has supplied"_refs,
                      input.path}));
    }
    for (const schema::NamedDeclaration& plan : load_.plan) {
      for (const auto& [word, arguments] : plan.clauses) {
        if (word == "reference") references_.insert(refresh_.hash_of(arguments.front()));
      }
    }
    return Unit{};
  }

  /// The edges of a foreign key belong to its column, and not to an input with "any" edges.
  bool releases(const Named& input, const std::vector<RowKind>& kinds) const {
    return std::ranges::any_of(kinds, [&](const RowKind& kind) {
      return input.released.contains(kind) ||
             (input.released.contains({kind.table}) && !references_.contains(kind.label));
    });
  }

  Status claim(TableId table, std::uint64_t row, const std::vector<RowKind>& kinds,
               const SupplierIds& ids) {
    Claims& claims = refresh_.state_.claims;
    if (ids == suppliers_.default_of(kinds)) {
      if (const auto rows = claims.find(table); rows != claims.end()) rows->second.erase(row);
      return Unit{};
    }
    return claims[table].insert_or_assign(row, ids).second ? memory_.grow(kRowEntryBytes) : Unit{};
  }

  Status settle_stored(const schema::RecordType& type, const table::RowImage& row) {
    const std::uint64_t hash = refresh_.hash_of(row.id);
    const std::vector<RowKind> kinds = kinds_of(refresh_.salt_, type, row);
    const SupplierIds* const claimed = find_claim(refresh_.state_.claims, type.id, hash);
    const SupplierIds before = claimed != nullptr ? *claimed : suppliers_.default_of(kinds);
    SupplierIds after = before;
    std::erase_if(after, [&](std::uint64_t id) {
      return named_.contains(id) && releases(named_.at(id), kinds);
    });
    auto& rows = loaded_[type.id];
    if (const auto found = rows.find(hash); found != rows.end()) {
      Loaded& loaded = found->second;
      loaded.is_stored = true;
      // The inputs of one load share a default, but no row.
      if (claimed == nullptr && after != before) after.clear();
      std::erase(after, kUnknownSupplier);
      for (const std::uint64_t id : *loaded.inputs) {
        if (loaded.kinds != nullptr || releases(named_.at(id), kinds)) after = united(after, {id});
      }
      if (loaded.kinds != nullptr && !foreign_values(type, row, *loaded.inputs).empty())
        loaded.has_foreign_values = has_foreign_values_ = true;
    } else if (after.empty() && !before.empty()) {
      rows[hash].is_leaving = true;
      refresh_.leaving_[type.id].push_back(row.id);
      BRAID_TRY(memory_.grow(2 * kRowEntryBytes + row.id.size()));
      return claim(type.id, hash, kinds, suppliers_.default_of(kinds));
    } else if (has_id(after, kUnknownSupplier) && is_released(kinds)) {
      ++unknown_rows_;
    }
    return after == before ? Unit{} : claim(type.id, hash, kinds, after);
  }

  bool is_released(const std::vector<RowKind>& kinds) const {
    return std::ranges::any_of(named_,
                               [&](const auto& each) { return releases(each.second, kinds); });
  }

  /// The columns and labels of a stored row that other inputs have supplied.
  struct Foreign {
    /// Positions in the row's values, or in its schemaless properties.
    std::vector<std::size_t> columns;
    std::vector<std::string> labels;
    bool empty() const { return columns.empty() && labels.empty(); }
  };

  Foreign foreign_values(const schema::RecordType& type, const table::RowImage& stored,
                         const SupplierIds& inputs) const {
    const std::vector<RowKind> kinds = kinds_of(refresh_.salt_, type, stored);
    std::vector<const std::set<std::uint64_t>*> own;
    Foreign foreign;
    for (std::size_t i = 0; i < kinds.size(); ++i) {
      const std::size_t known = own.size();
      for (const std::uint64_t id : inputs) {
        for (const Supplier* const version :
             {&named_.at(id).now, &std::as_const(suppliers_).by_id.at(id)}) {
          auto found = version->columns.find(kinds[i]);
          if (found == version->columns.end()) found = version->columns.find({type.id});
          if (found != version->columns.end()) own.push_back(&found->second);
        }
      }
      if (own.size() > known || !type.is_schemaless) continue;
      const std::vector<std::string> labels = table::labels_or_type(stored);
      if (i < labels.size()) foreign.labels.push_back(labels[i]);
    }
    const auto is_own = [&](std::uint64_t column) {
      return std::ranges::any_of(own, [&](const auto* columns) {
        return columns->contains(column) || columns->contains(Supplier::kAllColumns);
      });
    };
    if (type.is_schemaless) {
      const std::vector<std::string>& names = table::schemaless_properties(stored).names;
      for (std::size_t i = 0; i < names.size(); ++i) {
        if (!is_own(refresh_.hash_of(names[i]))) foreign.columns.push_back(i);
      }
      return foreign;
    }
    for (std::size_t i = 0; i < stored.values.size(); ++i) {
      if (!stored.values[i].is_null() &&
          (embed_of(type, i) != nullptr || !is_own(type.properties[i].id.value)))
        foreign.columns.push_back(i);
    }
    return foreign;
  }

  const schema::Embed* embed_of(const schema::RecordType& type, std::size_t property) const {
    if (image_.schema().edge_type(type.id) != nullptr) return nullptr;
    return image_.schema().node_type(type.name)->embed_of(property);
  }

  Status keep_foreign_values_of(table::RowWrite& row) {
    const std::string id = final_id_of(row);
    const auto& rows = loaded_[row.type->id];
    const auto loaded = rows.find(refresh_.hash_of(id));
    if (loaded == rows.end() || !loaded->second.has_foreign_values) return Unit{};
    BRAID_ASSIGN(const auto stored, image_.row(row.type->id, id));
    if (!stored) return Unit{};
    const Foreign foreign = foreign_values(*row.type, stored->row, *loaded->second.inputs);
    if (!row.type->is_schemaless) {
      std::vector<std::pair<std::size_t, const schema::Embed*>> vectors;
      for (const std::size_t column : foreign.columns) {
        if (const schema::Embed* const embed = embed_of(*row.type, column)) {
          vectors.emplace_back(column, embed);
        } else {
          assigned_value(row, column, stored->row.values[column]);
        }
      }
      // A vector stays as long as its text does.
      for (const auto& [column, embed] : vectors) {
        if (assigned_value(row, embed->source, {}) == stored->row.values[embed->source])
          assigned_value(row, column, stored->row.values[column]);
      }
      return Unit{};
    }
    const Value::Object& earlier = table::schemaless_properties(stored->row);
    Value& properties = assigned_value(row, schema::kPropertiesProperty, Value::Object());
    Value::Object all = *properties.as<Value::Object>();
    for (const std::size_t column : foreign.columns) {
      const auto place = std::ranges::lower_bound(all.names, earlier.names[column]);
      all.values.insert(all.values.begin() + (place - all.names.begin()), earlier.values[column]);
      all.names.insert(place, earlier.names[column]);
    }
    properties = std::move(all);
    if (row.is_edge || foreign.labels.empty()) return Unit{};
    Value& labels = assigned_value(row, schema::kLabelsProperty, Value::List());
    std::set<std::string> names(foreign.labels.begin(), foreign.labels.end());
    for (const Value& label : *labels.as<Value::List>()) names.insert(*label.as<std::string>());
    labels = Value::List(names.begin(), names.end());
    return Unit{};
  }

  Status keep_foreign_values() {
    return load_.rows.rewrite(SIZE_MAX, [&](std::span<table::RowWrite> group) -> Status {
      for (table::RowWrite& row : group) {
        BRAID_TRY(load_.limits.poll(row.ordinal));
        BRAID_TRY(keep_foreign_values_of(row));
      }
      return Unit{};
    });
  }

  Status check_endpoints(table::RowWrite& row, std::size_t /*file*/) {
    if (!row.is_edge) return Unit{};
    const schema::Schema& schema = image_.schema();
    const schema::EdgeType& edge = *schema.edge_type(row.type->id);
    for (const bool is_source : {true, false}) {
      const std::string& id = is_source ? row.src : row.dst;
      const auto& rows = loaded_[(is_source ? schema.from_type(edge) : schema.to_type(edge)).id];
      const auto found = rows.find(refresh_.hash_of(id));
      if (found == rows.end() || !found->second.is_leaving) continue;
      return Error(ErrorCode::constraint_violation,
                   fmt::format("the edge refers to the node \"{}\", which has left its file", id))
          .with("constraint", "endpoint")
          .with("row", row.ordinal)
          .with("remedy", "remove the edge, or put the node back");
    }
    return Unit{};
  }

  void store_supplier(std::uint64_t id, Named& input) {
    Supplier& supplier = suppliers_.by_id.at(id);
    if (input.released.empty()) return;
    std::erase_if(supplier.columns,
                  [&](const auto& each) { return input.released.contains(each.first); });
    supplier.columns.merge(input.now.columns);
    supplier.name = input.now.name;
    supplier.rows = input.now.rows;
  }

  RefreshLoad& refresh_;
  Suppliers& suppliers_;
  PlannedRows& load_;
  const table::Image& image_;
  history::Charge memory_;
  std::map<InputName, std::uint64_t> row_counts_;
  std::map<std::pair<InputName, std::uint64_t>, std::uint64_t> shared_rows_;
  std::map<std::uint64_t, Named> named_;
  /// These two hold each distinct list once.
  std::set<SupplierIds> id_lists_;
  std::set<std::vector<RowKind>> kind_lists_;
  std::vector<const SupplierIds*> ids_by_file_;
  /// As Claims. It also has the rows that leave.
  std::map<TableId, std::unordered_map<std::uint64_t, Loaded>> loaded_;
  std::set<TableId> tables_;
  /// The hashes of the plan's edge types for foreign keys.
  std::set<std::uint64_t> references_;
  std::size_t scanned_ = 0;
  std::uint64_t unknown_rows_ = 0;
  bool has_foreign_values_ = false;
};

RefreshLoad::RefreshLoad(const history::Store& store, const table::Image& target,
                         SupplyState& state, Settings settings)
    : target_(target),
      state_(state),
      settings_(std::move(settings)),
      salt_(table::content_hash_salt(store.graph)),
      memory_(store) {}

std::uint64_t RefreshLoad::hash_of(std::string_view text) const {
  return table::row_mark_hash(salt_, text);
}

void RefreshLoad::name_inputs(const PlannedRows& load) {
  for (const std::string& path : load.rows.files()) {
    Input& input = inputs_.emplace_back(
        Input{path, InputName::of(salt_, settings_.source.empty() ? path : settings_.source), {}});
    input.id = state_.suppliers.find(input.name);
    for (const auto& [now, earlier] : settings_.earlier_names) {
      if (!input.id && (path == now || path.starts_with(now + '/')))
        input.id = state_.suppliers.find(InputName::of(salt_, earlier + path.substr(now.size())));
    }
    if (input.id) known_ids_.insert(*input.id);
  }
}

Result<bool> RefreshLoad::is_in_target(TableId table, std::string_view id) const {
  if (table::type_of(target_.schema(), table) == nullptr) return false;
  BRAID_ASSIGN(const auto found, target_.find(table, id));
  return found.has_value();
}

Result<std::optional<std::string>> RefreshLoad::find_in_target(const PlannedRows& load,
                                                               const NodeKind& kind,
                                                               const std::string& key) {
  if (!target_kinds_) target_kinds_.emplace(target_.schema(), load.plan);
  if (!target_keys_) target_keys_.emplace(target_, load.limits);
  const NodeKind* const own = target_kinds_->find(kind.label);
  if (own == nullptr) return std::optional<std::string>();
  BRAID_ASSIGN(std::vector<std::string> ids, target_keys_->ids_of(*own, key));
  for (std::string& id : ids) {
    BRAID_ASSIGN(const bool is_stored, is_stored_as(target_, *own, id));
    if (is_stored) return std::optional(std::move(id));
  }
  return std::optional<std::string>();
}

SupplierIds RefreshLoad::suppliers_of(const schema::RecordType& type,
                                      const table::RowImage& stored) const {
  const SupplierIds* const claimed = find_claim(state_.claims, type.id, hash_of(stored.id));
  return claimed != nullptr ? *claimed : state_.suppliers.default_of(kinds_of(salt_, type, stored));
}

bool RefreshLoad::is_supplied(const schema::RecordType& type, const table::RowImage& stored) const {
  return std::ranges::any_of(suppliers_of(type, stored),
                             [&](std::uint64_t id) { return known_ids_.contains(id); });
}

Status RefreshLoad::survey(PlannedRows& load, const table::Image& image) {
  return std::exchange(is_surveyed_, true) ? Unit{} : Survey(*this, load, image).run();
}

Status RefreshLoad::borrow(PlannedRows& load, const schema::NodeType& type, const std::string& id,
                           load::BlockBuilder& nodes) {
  const schema::RecordType* const own = table::type_of(target_.schema(), type.id);
  if (own == nullptr) return Unit{};
  BRAID_ASSIGN(auto stored, target_.row(type.id, id));
  if (!stored) return Unit{};
  table::RowImage row = table::convert_row(std::move(stored->row), *own, type);
  load::LoadRow node;
  node.node_type = &type;
  node.id = id;
  if (type.is_schemaless) {
    node.assigned.emplace_back(schema::kLabelsProperty, Value::List());
    node.assigned.emplace_back(schema::kPropertiesProperty, Value::Object());
  }
  // A default would otherwise disagree with the target's value.
  for (std::size_t i = 0; i < row.values.size() && !type.is_schemaless; ++i) {
    const schema::Property& property = type.properties[i];
    if (!property.type.nullable || !property.default_value.is_null())
      node.assigned.emplace_back(i, std::move(row.values[i]));
  }
  nodes.add(node, std::nullopt);
  state_.claims[type.id][hash_of(id)] = {};
  borrowed_[type.id].push_back(id);
  if (!borrowing_file_) {
    load.rows.begin_file("the graph");
    borrowing_file_ = load.rows.current_file();
  }
  return memory_.grow(3 * kRowEntryBytes + 2 * id.size());
}

Status RefreshLoad::borrow_endpoints(PlannedRows& load, const table::Image& image) {
  LoadRows& rows = load.rows;
  if (rows.size(true) == 0) return Unit{};
  table::SpillMap seen(load.limits.seed, load.limits.map_bytes);
  BRAID_TRY(rows.for_each(false, [&](table::RowWrite& node, table::UnknownEndpoints) {
    return seen.set({node.type->id, final_id_of(node)});
  }));
  load::BlockBuilder nodes;
  const auto add = [&](const schema::NodeType& type, const std::string& id) -> Status {
    BRAID_ASSIGN(const bool is_seen, seen.contains({type.id, id}));
    if (is_seen) return Unit{};
    BRAID_TRY(seen.set({type.id, id}));
    BRAID_ASSIGN(const auto stored, image.find(type.id, id));
    return stored ? Unit{} : borrow(load, type, id, nodes);
  };
  BRAID_TRY(
      rows.for_each(true, [&](table::RowWrite& row, table::UnknownEndpoints unknown) -> Status {
        BRAID_TRY(load.limits.poll(row.ordinal));
        if (unknown.any()) return Unit{};
        const schema::EdgeType& edge = *image.schema().edge_type(row.type->id);
        BRAID_TRY(add(image.schema().from_type(edge), row.src));
        return add(image.schema().to_type(edge), row.dst);
      }));
  if (!borrowing_file_) return Unit{};
  rows.resume_file(*borrowing_file_);
  return rows.add(std::move(nodes).take(), env::Crew());
}

Result<std::vector<Supplier>> inputs_of(const PlannedRows& load, std::uint64_t salt) {
  const LoadRows& rows = load.rows;
  std::map<InputName, Supplier> inputs;
  std::set<std::pair<std::size_t, TableId>> seen;
  for (std::size_t block = 0; block < rows.block_count(); ++block) {
    const std::size_t file = rows.file_of_block(block);
    Supplier& input = inputs[InputName::of(salt, rows.files()[file])];
    const auto table = load.tables.find(file);
    for (const LoadRows::TypeRows& part : rows.types_in(block)) {
      input.rows += part.rows;
      const schema::RecordType& type = *part.type;
      if (!seen.emplace(file, type.id).second) continue;
      if (!type.is_schemaless || table == load.tables.end() || !table->second.has_one_label) {
        input.columns[{type.id}];
      } else if (const InputOptions& options = table->second.options;
                 options.create_nodes && !part.is_edge &&
                 std::ranges::count(seen, file, &std::pair<std::size_t, TableId>::first) > 1) {
        input.columns[kind_of_created(salt, type, options.from_type)];
        input.columns[kind_of_created(salt, type, options.to_type)];
      } else {
        BRAID_ASSIGN(const LoadRows::BlockRows packed, rows.block(block));
        std::size_t first = 0;
        while (&packed.packed->type(first) != &type) ++first;
        table::RowWrite row;
        packed.packed->read(first, row);
        input.columns[kinds_of(salt, type, labels_of(row)).front()];
      }
    }
  }
  std::vector<Supplier> all;
  for (auto& [name, input] : inputs) {
    input.name = name;
    all.push_back(std::move(input));
  }
  return all;
}

}  // namespace braid::write
