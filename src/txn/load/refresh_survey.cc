// SPDX-License-Identifier: Apache-2.0
// One pass over the loaded rows notes their inputs and their content. One pass over the stored rows
// of the same types or labels then settles the suppliers of each. Rows that are unchanged leave the
// load, so that its later steps cost what has changed.
#include "txn/load/refresh_survey.h"

#include <algorithm>
#include <deque>
#include <utility>

#include <fmt/format.h>

#include "storage/schema/schemaless.h"
#include "storage/table/label_scan.h"
#include "txn/load/edges_at.h"
#include "txn/load/input_doubts.h"
#include "txn/load/loaded_inputs.h"
#include "txn/load/refresh_load.h"
#include "txn/load/shared_rows.h"
#include "txn/load/supplied_values.h"

namespace braid::write {

class RefreshLoad::Survey {
 public:
  Survey(RefreshLoad& refresh, PlannedRows& load, const table::Image& image)
      : refresh_(refresh),
        suppliers_(refresh.state_.suppliers),
        load_(load),
        image_(image),
        memory_(refresh.memory_),
        numbers_(load.limits.seed, load.limits.map_bytes),
        is_unchanged_(load.rows.size()) {}

  Status run() {
    name_inputs();
    for (const bool of_edges : {false, true})
      BRAID_TRY(for_each_row(of_edges, &Survey::note_loaded));
    if (has_repeated_keys_) BRAID_TRY(reject_repeated_keys(load_, test(&Entry::is_set_aside)));
    BRAID_TRY(choose_released_kinds());
    for (const TableId table : tables_) {
      const schema::RecordType& type = *table::type_of(image_.schema(), table);
      const auto is_wanted = [this](const RowKind& kind) { return is_released({kind}); };
      BRAID_ASSIGN(auto labels, refresh_.labels_to_scan(image_, type, entries_.size(), is_wanted));
      BRAID_TRY(refresh_.learn_columns(load_, image_, type, labels, is_wanted));
      if (labels) labels_.emplace(table, *std::move(labels));
      BRAID_TRY(scan(type, &Survey::settle_stored));
    }
    const auto is_open = [](const Entry& entry) { return !entry.is_stored && !entry.is_leaving; };
    for (const bool of_edges : {false, true}) {
      if (!labels_.empty() && std::ranges::any_of(entries_, is_open))
        BRAID_TRY(for_each_row(of_edges, &Survey::settle_unscanned));
    }
    if (!refresh_.settings_.is_previous) BRAID_TRY(settle_keyless());
    for (const Entry& entry : entries_) {
      if (entry.is_stored || entry.kinds == nullptr) continue;
      if (entry.is_set_aside) doubts_.add_unapplied(ids_by_file_[entry.file]->front());
      if (!entry.is_set_aside)
        BRAID_TRY(claim(entry.kinds->front().table, entry.row, *entry.kinds, *entry.inputs));
    }
    BRAID_TRY(settle_created_nodes());
    // A doubt explains a missing node better than its edges do.
    const Status has_endpoints =
        has_leaving_nodes_ ? reject_orphan_edges(load_, image_.schema(), test(&Entry::is_leaving))
                           : Unit{};
    BRAID_TRY(rewrite_rows());
    if (!refresh_.settings_.is_previous) BRAID_TRY(check_doubts());
    BRAID_TRY(has_endpoints);
    BRAID_TRY(refresh_.report_kept_rows(load_, kept_rows()));
    BRAID_TRY(refresh_.report_shared_rows(load_, shared_rows_));
    for (auto& [id, input] : named_) store_supplier(id, input);
    return Unit{};
  }

 private:
  using Entry = SurveyedRow;
  using Named = SurveyedInput;
  using RowStep = Status (Survey::*)(table::RowWrite&, std::size_t file);
  using StoredStep = Status (Survey::*)(const schema::RecordType&, const table::RowImage&);

  Status for_each_row(bool of_edges, RowStep step) {
    const auto each = [&](table::RowWrite& row, table::UnknownEndpoints) -> Status {
      BRAID_TRY(load_.limits.poll(row.ordinal));
      const std::size_t file = load_.rows.file_of(row.ordinal);
      if (file >= ids_by_file_.size() || load_.bad_rows.is_rejected(row.ordinal)) return Unit{};
      return (this->*step)(row, file);
    };
    return load_.rows.for_each(of_edges, each);
  }

  Status scan(const schema::RecordType& type, StoredStep step) {
    table::LabelScan wanted{.table = type.id, .may_go_on = [this] { return load_.limits.go_on(); }};
    last_ = {};
    if (labels_.contains(type.id)) {
      wanted.labels = labels_.at(type.id);
      if (wanted.labels.empty()) return Unit{};
    }
    std::size_t count = 0;
    return table::scan_whole_rows(image_, wanted, [&](const table::StoredRow& stored) -> Status {
      BRAID_TRY(load_.limits.poll(++count));
      return visit_stored(type, stored.row, step);
    });
  }

  Status visit_stored(const schema::RecordType& type, const table::RowImage& row, StoredStep step) {
    if (!is_like_last(type, type.is_schemaless ? &row.values[schema::kLabelsProperty] : nullptr)) {
      last_.kinds = &*kind_lists_.insert(kinds_of(refresh_.salt_, type, row)).first;
      last_.default_ids = suppliers_.default_of(*last_.kinds);
      last_.is_released = is_released(*last_.kinds);
    }
    return (this->*step)(type, row);
  }

  /// A loaded row, or an endpoint that it creates, may be stored under other labels.
  Status settle_unscanned(table::RowWrite& row, std::size_t /*file*/) {
    const auto settle = [this](const schema::RecordType& type, const std::string& id) -> Status {
      BRAID_ASSIGN(const Entry* const entry,
                   labels_.contains(type.id) ? find(type.id, id) : nullptr);
      if (entry == nullptr || entry->is_stored || entry->is_leaving) return Unit{};
      BRAID_ASSIGN(const auto stored, image_.row(type.id, id));
      return stored ? visit_stored(type, stored->row, &Survey::settle_stored) : Unit{};
    };
    if (row.is_edge) {
      BRAID_TRY(settle(image_.schema().node_types().front(), row.src));
      BRAID_TRY(settle(image_.schema().node_types().front(), row.dst));
    }
    return settle(*row.type, final_id_of(row));
  }

  /// If not, the caller completes `last_`.
  bool is_like_last(const schema::RecordType& type, const Value* labels) {
    if (last_.type == &type &&
        (labels == nullptr ? last_.labels.is_null() : *labels == last_.labels))
      return true;
    last_.type = &type;
    last_.labels = labels == nullptr ? Value() : *labels;
    return false;
  }

  void name_inputs() {
    files_.resize(refresh_.source_of_file_.size());
    for (const std::uint64_t id : refresh_.source_of_file_) {
      named_.try_emplace(id);
      doubts_.add_file(id);
      ids_by_file_.push_back(&*id_lists_.insert({id}).first);
    }
    for (const std::uint64_t id : refresh_.absorbed_) named_.try_emplace(id);
  }

  std::set<std::uint64_t>& note_kind(Named& input, const RowKind& kind, std::uint64_t id) {
    const auto [columns, is_new] = input.now.columns.try_emplace(kind);
    if (is_new && suppliers_.default_of({kind}).empty()) suppliers_.defaults[kind] = {id};
    return columns->second;
  }

  /// Null if there is none.
  Result<Entry*> find(TableId table, std::string_view id) {
    BRAID_ASSIGN(const std::uint64_t number, numbers_.get({table, id}));
    return number == 0 ? nullptr : &entries_[number - 1];
  }

  /// Tells whether a row has an entry whose flag has this value.
  RowTest test(bool Entry::* flag, bool value = true) {
    return [this, flag, value](TableId table, std::string_view id) -> Result<bool> {
      BRAID_ASSIGN(const Entry* const entry, find(table, id));
      return entry != nullptr && entry->*flag == value;
    };
  }

  Result<Entry*> enter(TableId table, std::string_view id, const SupplierIds* inputs) {
    BRAID_ASSIGN(Entry* const known, find(table, id));
    if (known == nullptr) {
      BRAID_TRY(memory_.grow(sizeof(Entry)));
      BRAID_TRY(numbers_.set({table, id}, entries_.size() + 1));
      return &entries_.emplace_back(Entry{.row = refresh_.hash_of(id), .inputs = inputs});
    }
    if (known->inputs != inputs)
      known->inputs = &*id_lists_.insert(united(*known->inputs, *inputs)).first;
    return known;
  }

  Status note_loaded(table::RowWrite& row, std::size_t file) {
    const std::uint64_t id = ids_by_file_[file]->front();
    Named& input = named_.at(id);
    const std::string row_id = final_id_of(row);
    if (row_id.empty()) {  // it is rejected later
      if (load_.bad_rows.skips()) doubts_.add_unidentified(id);
      return Unit{};
    }
    const Value* labels = nullptr;
    for (const auto& [index, value] : row.assigned) {
      if (row.type->is_schemaless && index == schema::kLabelsProperty) labels = &value;
    }
    if (!is_like_last(*row.type, labels))
      last_.kinds = &*kind_lists_.insert(kinds_of(refresh_.salt_, row)).first;
    for (const RowKind& kind : *last_.kinds) {
      const auto [columns, is_new] = files_[file].columns.try_emplace(kind);
      const std::size_t known = columns->second.size();
      add_columns(refresh_.salt_, row, columns->second);
      if (!is_new && columns->second.size() == known) continue;
      note_kind(input, kind, id).insert(columns->second.begin(), columns->second.end());
      doubts_.add_columns(file, row);
    }
    BRAID_ASSIGN(Entry* const entry, enter(row.type->id, row_id, ids_by_file_[file]));
    const std::uint64_t content = content_of(row);
    if (refresh_.set_aside_.contains({row.type->id, entry->row}))
      entry->is_set_aside = has_repeated_keys_ = true;
    if (entry->kinds == last_.kinds && ids_by_file_[entry->file] == ids_by_file_[file]) {
      is_unchanged_[row.ordinal] = true;
      if (content != entry->content) entry->is_set_aside = has_repeated_keys_ = true;
      return Unit{};
    }
    if (row.ordinal < load_.stated_rows) {
      ++input.now.rows;
      doubts_.versions_of(id).add_loaded(last_.kinds->front(), !load_.places[file].has_no_key);
    }
    entry->is_repeated = std::exchange(entry->kinds, last_.kinds) != nullptr;
    if (entry->is_repeated && ids_by_file_[entry->file] != ids_by_file_[file])
      combined_.add(entry->ordinal, row.ordinal);
    entry->content = content;
    entry->ordinal = row.ordinal;
    entry->file = static_cast<std::uint32_t>(file);
    const PlannedTable* const table = row.is_edge ? load_.table_in(file) : nullptr;
    if (table == nullptr || !table->options.create_nodes) return Unit{};
    input.creates_nodes = true;
    const schema::Schema& schema = image_.schema();
    const schema::EdgeType& edge = *schema.edge_type(row.type->id);
    for (const bool is_source : {true, false}) {
      const schema::NodeType& type = is_source ? schema.from_type(edge) : schema.to_type(edge);
      const std::string& label = is_source ? table->options.from_type : table->options.to_type;
      note_kind(input, kind_of_created(refresh_.salt_, type, label), id);
      BRAID_TRY(enter(type.id, is_source ? row.src : row.dst, ids_by_file_[file]));
    }
    return Unit{};
  }

  Status choose_released_kinds() {
    for (auto& [id, input] : named_) {
      for (const Supplier* const version : {&input.now, &suppliers_.by_id.at(id)}) {
        for (const auto& each : version->columns) input.released.insert(each.first);
      }
      for (const RowKind& kind : input.released) {
        if (table::type_of(image_.schema(), kind.table) != nullptr) tables_.insert(kind.table);
      }
    }
    for (std::size_t file = 0; file < files_.size(); ++file) {
      if (!named_.at(ids_by_file_[file]->front()).released.empty()) continue;
      BRAID_TRY(load_.warn({"empty_table",
                            "the table has no rows and has supplied none, so it deletes nothing",
                            load_.rows.files()[file]}));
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

  bool is_released(const std::vector<RowKind>& kinds) const {
    return std::ranges::any_of(named_,
                               [&](const auto& each) { return releases(each.second, kinds); });
  }

  RowSuppliers row_suppliers(const SupplierIds& before, const SupplierIds& inputs) const {
    RowSuppliers all;
    for (const std::uint64_t id : inputs) all.now.push_back(&named_.at(id).now);
    for (const std::uint64_t id : before) {
      if (!suppliers_.is_gone(id))
        (named_.contains(id) ? all.earlier : all.others).push_back(&suppliers_.by_id.at(id));
    }
    return all;
  }

  /// One file of a source may lack a column that the others have.
  RowSuppliers row_suppliers(const SupplierIds& before, const Entry& entry) const {
    RowSuppliers all = row_suppliers(before, *entry.inputs);
    if (!entry.is_repeated && entry.inputs == ids_by_file_[entry.file])
      all.now = {&files_[entry.file]};
    return all;
  }

  Status settle_stored(const schema::RecordType& type, const table::RowImage& row) {
    const std::vector<RowKind>& kinds = *last_.kinds;
    BRAID_ASSIGN(Entry* const entry, find(type.id, row.id));
    if (entry == nullptr && !last_.is_released) return Unit{};
    const std::uint64_t hash = entry != nullptr ? entry->row : refresh_.hash_of(row.id);
    if (entry == nullptr && refresh_.set_aside_.contains({type.id, hash})) return Unit{};
    const SupplierIds* const claimed = find_claim(refresh_.state_.claims, type.id, hash);
    const SupplierIds& before = claimed != nullptr ? *claimed : last_.default_ids;
    const std::uint64_t content = content_of(type, row);
    const bool is_same = entry != nullptr && note_stored(*entry, type, row, content);
    if (!is_repeating_) stored_hash_ += (hash | 1U) * content + hash;
    const bool is_plain = is_same && (entry->is_set_aside || before == *entry->inputs);
    const bool has_unsure_default =
        !is_plain && claimed == nullptr && suppliers_.is_default_unsure(kinds);
    if (!is_repeating_) compare(type, row, entry, has_unsure_default ? nullptr : &before, is_same);
    if (is_plain) return Unit{};
    SupplierIds after = before;
    std::erase_if(after, [&](std::uint64_t id) {
      return named_.contains(id) && releases(named_.at(id), kinds) &&
             (entry != nullptr || !doubts_.keeps_rows(id));
    });
    const bool is_unsure = has_unsure_default && after != before;
    if (entry != nullptr) {
      // The inputs of one load share a default, but no row.
      if (is_unsure) after.clear();
      return settle_loaded(*entry, type, row, is_unsure ? *entry->inputs : before,
                           std::move(after));
    }
    if (!after.empty() && after.front() == kUnknownSupplier) ++unknown_rows_;
    if (after == before) return Unit{};
    if (after.empty()) {
      const auto creates = [&](std::uint64_t id) { return named_.at(id).creates_nodes; };
      if (!row.src.empty() || !std::ranges::all_of(before, creates)) return leave(type, row.id);
      unnamed_nodes_.emplace_back(&type, row.id);
      return memory_.grow(kRowEntryBytes + row.id.size());
    }
    if (is_unsure) {
      for (auto& [id, input] : named_) input.is_unsure |= std::ranges::binary_search(before, id);
      return Unit{};
    }
    const RowSuppliers suppliers = row_suppliers(before, SupplierIds());
    auto rest = SuppliedValues(refresh_.salt_, image_.schema(), type, row, suppliers).remainder();
    if (rest && !suppliers.others.empty()) {
      const std::size_t bytes = remainders_.size_bytes();
      remainders_.add(*rest, std::nullopt);
      BRAID_TRY(memory_.grow(remainders_.size_bytes() - bytes));
    }
    return claim(type.id, hash, kinds, after);
  }

  /// Gives the stored row to the inputs that had it. `known` is null if those are not recorded.
  void compare(const schema::RecordType& type, const table::RowImage& row, const Entry* entry,
               const SupplierIds* known, bool is_same) {
    using enum VersionDoubts::Fate;
    const bool is_loaded = entry != nullptr && entry->kinds != nullptr;
    const SupplierIds& possible = last_.default_ids;
    const auto is_named = [&](std::uint64_t id) { return named_.contains(id); };
    if (known == nullptr && !is_loaded && !std::ranges::all_of(possible, is_named)) return;
    const SupplierIds& before = known != nullptr ? *known : is_loaded ? *entry->inputs : possible;
    for (const std::uint64_t id : before) {
      const auto found = named_.find(id);
      if (found == named_.end() || !releases(found->second, *last_.kinds)) continue;
      const Named& input = found->second;
      if (input.creates_nodes && row.src.empty()) continue;
      // A row that has passed to another input is not gone.
      const bool is_gone = !is_loaded || (!std::ranges::binary_search(*entry->inputs, id) &&
                                          std::ranges::includes(before, *entry->inputs));
      const VersionDoubts::Fate fate = is_same ? kSame : kChanged;
      doubts_.versions_of(id).add_stored({last_.kinds->front(), row.id, {type, row}},
                                         is_gone ? kGone : fate);
      const auto keyless = is_gone ? doubts_.keyless_file_of(id) : std::nullopt;
      if (keyless && input.now.columns.contains(last_.kinds->front())) {
        const SuppliedValues values(refresh_.salt_, image_.schema(), type, row,
                                    row_suppliers(before, SupplierIds{id}));
        doubts_.add_dropped(*keyless, values, before, type, row);
        if (!is_loaded) doubts_.add_lost(id, type, row);
      }
    }
  }

  /// Returns whether the load leaves the row as it is.
  bool note_stored(Entry& entry, const schema::RecordType& type, const table::RowImage& row,
                   std::uint64_t content) {
    entry.is_stored = true;
    if (entry.kinds == nullptr) return true;
    for (const std::uint64_t id : *entry.inputs) ++named_.at(id).stored_rows;
    if (entry.is_set_aside) return true;
    if (entry.is_repeated || entry.content != content) return false;
    // Edges that are stated take the place of those of a foreign key.
    is_unchanged_[entry.ordinal] =
        row.src.empty() || !references_.contains(type.is_schemaless ? entry.kinds->front().label
                                                                    : refresh_.hash_of(type.name));
    return true;
  }

  Status settle_loaded(Entry& entry, const schema::RecordType& type, const table::RowImage& row,
                       const SupplierIds& before, SupplierIds after) {
    std::erase_if(after, [&](std::uint64_t id) { return suppliers_.is_gone(id); });
    if (!after.empty() && after == before) note_shared(entry, type);
    for (const std::uint64_t id : *entry.inputs) {
      if (entry.kinds != nullptr || releases(named_.at(id), *last_.kinds))
        after = united(after, {id});
    }
    if (entry.kinds == nullptr) return claim(type.id, entry.row, *last_.kinds, after);
    const RowSuppliers suppliers = row_suppliers(before, entry);
    const SuppliedValues values(refresh_.salt_, image_.schema(), type, row, suppliers);
    doubts_.add_dropped(entry.file, values, before, type, row);
    if (values.has_kept()) {
      entry.earlier = &*id_lists_.insert(before).first;
      has_kept_values_ = true;
    }
    if (entry.kinds == last_.kinds) return claim(type.id, entry.row, *entry.kinds, after);
    // The row gets other labels, and so perhaps another default.
    refresh_.state_.claims[type.id][entry.row] = std::move(after);
    return memory_.grow(kRowEntryBytes);
  }

  /// The row was only that of other inputs until now.
  void note_shared(const Entry& entry, const schema::RecordType& type) {
    if (entry.kinds == nullptr || type.is_keyed()) return;
    const PlannedTable* const table = load_.table_in(entry.file);
    if (table != nullptr && table->has_matched_ids) ++shared_rows_[entry.file];
  }

  Status leave(const schema::RecordType& type, const std::string& id) {
    BRAID_ASSIGN(Entry* const entry, enter(type.id, id, &*id_lists_.emplace().first));
    entry->is_leaving = true;
    has_leaving_nodes_ = has_leaving_nodes_ || image_.schema().edge_type(type.id) == nullptr;
    refresh_.leaving_[type.id].push_back(id);
    refresh_.state_.claims[type.id].erase(entry->row);
    return memory_.grow(kRowEntryBytes + id.size());
  }

  /// An accepted doubt deletes the rows that bad rows would have kept.
  Status settle_keyless() {
    BRAID_ASSIGN(const auto deleted,
                 doubts_.judge_lost(image_, refresh_.target_, test(&Entry::is_stored, false)));
    is_repeating_ = true;
    for (const LostRows* const lost : deleted) {
      last_ = {};
      for (const std::string& id : lost->ids) {
        BRAID_ASSIGN(const auto stored, image_.row(lost->type->id, id));
        if (stored) BRAID_TRY(visit_stored(*lost->type, stored->row, &Survey::settle_stored));
      }
    }
    return Unit{};
  }

  /// A node that an edge list has created stays as long as the edges of another input need it.
  Status settle_created_nodes() {
    for (const auto& [type, id] : unnamed_nodes_) {
      BRAID_TRY(load_.limits.go_on());
      SupplierIds ids;
      const auto add = [&](const schema::EdgeType& edges,
                           const table::AdjacentEdge& edge) -> Status {
        BRAID_ASSIGN(const Entry* const entry, find(edges.id, edge.id));
        if (entry != nullptr) return Unit{};
        BRAID_ASSIGN(const table::StoredRow stored, image_.read(edges.id, edge.pointer));
        ids = united(ids, refresh_.suppliers_of(edges, stored.row));
        return Unit{};
      };
      BRAID_TRY(for_each_edge_at(image_, type->id, id, add));
      if (ids.empty()) {
        BRAID_TRY(leave(*type, id));
      } else {
        refresh_.state_.claims[type->id][refresh_.hash_of(id)] = std::move(ids);
      }
    }
    return Unit{};
  }

  Status add_kept_values(table::RowWrite& row) {
    const std::string id = final_id_of(row);
    BRAID_ASSIGN(const Entry* const entry, find(row.type->id, id));
    if (entry == nullptr || entry->earlier == nullptr) return Unit{};
    BRAID_ASSIGN(const auto stored, image_.row(row.type->id, id));
    if (!stored) return Unit{};
    const RowSuppliers suppliers = row_suppliers(*entry->earlier, *entry);
    SuppliedValues(refresh_.salt_, image_.schema(), *row.type, stored->row, suppliers)
        .add_kept(row);
    return Unit{};
  }

  Status rewrite_rows() {
    BRAID_TRY(combined_.combine(load_, memory_, is_unchanged_));
    if (load_.bad_rows.needs_ordinals()) {
      load_.bad_rows.leave_out(is_unchanged_);
    } else if (std::find(is_unchanged_.begin(), is_unchanged_.end(), true) != is_unchanged_.end()) {
      BRAID_TRY(load_.rows.remove(is_unchanged_));
    }
    if (has_kept_values_) {
      BRAID_TRY(load_.rows.rewrite(SIZE_MAX, [&](std::span<table::RowWrite> group) -> Status {
        for (table::RowWrite& row : group) BRAID_TRY(add_kept_values(row));
        return load_.limits.go_on();
      }));
    }
    return refresh_.add_own_rows(load_, std::move(remainders_));
  }

  std::uint64_t kept_rows() const {
    std::uint64_t count = unknown_rows_;
    for (const auto& [id, input] : named_) {
      const std::uint64_t earlier = suppliers_.by_id.at(id).rows;
      if (input.is_unsure && earlier > input.stored_rows) count += earlier - input.stored_rows;
    }
    return count;
  }

  Status compare_changed(table::RowWrite& row, std::size_t file) {
    doubts_.versions_of(ids_by_file_[file]->front())
        .add_changed({kinds_of(refresh_.salt_, row).front(), final_id_of(row), RowFields(row)});
    return Unit{};
  }

  Status recount(const schema::RecordType& type, const table::RowImage& row) {
    for (const std::uint64_t id : refresh_.suppliers_of(type, row))
      doubts_.versions_of(id).recount({last_.kinds->front(), row.id, {type, row}});
    return Unit{};
  }

  /// Call it once the unchanged rows have left the load.
  Status check_doubts() {
    for (const bool of_edges : {false, true})
      BRAID_TRY(for_each_row(of_edges, &Survey::compare_changed));
    if (doubts_.needs_recount()) {
      for (const TableId table : tables_)
        BRAID_TRY(scan(*table::type_of(image_.schema(), table), &Survey::recount));
    }
    std::vector<Doubt> doubts;
    for (const auto& [id, input] : named_) {
      doubts_.list(id, suppliers_.by_id.at(id), refresh_.target_.schema(), image_.schema(), doubts);
    }
    refresh_.stored_hash_ = stored_hash_;
    BRAID_TRY(refresh_.judge(load_, doubts));
    return doubts_.report_kept();
  }

  void store_supplier(std::uint64_t id, Named& input) {
    Supplier& supplier = suppliers_.by_id.at(id);
    const RowCounts counts = doubts_.counts_of(id);
    if (doubts_.keeps_rows(id)) input.now.columns.merge(supplier.columns);
    supplier.columns = std::move(input.now.columns);
    supplier.rows =
        counts.bad == 0 ? input.now.rows : counts.stored + counts.added - counts.removed;
    if (!refresh_.absorbed_.contains(id)) refresh_.counts_[id] = counts;
    supplier.is_terminated = doubts_.is_terminated(id);
    supplier.source.is_incomplete = false;
    if (refresh_.absorbed_.contains(id)) supplier.source.drop();
  }

  RefreshLoad& refresh_;
  Suppliers& suppliers_;
  PlannedRows& load_;
  const table::Image& image_;
  history::Charge& memory_;
  std::map<std::uint64_t, Named> named_;
  /// These two hold each distinct list once.
  std::set<SupplierIds> id_lists_;
  std::set<std::vector<RowKind>> kind_lists_;
  std::vector<const SupplierIds*> ids_by_file_;
  /// The columns of each file.
  std::vector<Supplier> files_;
  std::deque<Entry> entries_;
  /// The place of a row in `entries_`, from 1.
  table::SpillMap numbers_;
  /// By ordinal.
  std::vector<bool> is_unchanged_;
  InputDoubts doubts_{load_, refresh_.salt_};
  SharedRows combined_;
  SurveyedLabels last_;
  std::set<TableId> tables_;
  /// The labels with released rows, of each table whose other rows are not scanned.
  std::map<TableId, std::vector<std::string>> labels_;
  /// The hashes of the plan's edge types for foreign keys.
  std::set<std::uint64_t> references_;
  /// The nodes that their edge lists no longer name.
  std::vector<std::pair<const schema::RecordType*, std::string>> unnamed_nodes_;
  /// By file: the rows without a key that it now shares with another input.
  std::map<std::size_t, std::uint64_t> shared_rows_;
  load::BlockBuilder remainders_;
  std::uint64_t unknown_rows_ = 0;
  /// A hash of the stored rows, which does not depend on their order.
  std::uint64_t stored_hash_ = 0;
  bool has_kept_values_ = false;
  bool has_leaving_nodes_ = false;
  bool has_repeated_keys_ = false;
  /// The stored rows have been compared already.
  bool is_repeating_ = false;
};

Status RefreshLoad::survey(PlannedRows& load, const table::Image& image) {
  BRAID_TRY(load.limits.progress.begin("comparing"));
  BRAID_TRY(keep_changes_of_others(load, image));
  BRAID_TRY(Survey(*this, load, image).run());
  return keep_equal_numbers(load, image);
}

}  // namespace braid::write
