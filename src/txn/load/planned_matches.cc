// SPDX-License-Identifier: Apache-2.0
// Rows without a key may repeat, so each stored row stands for one loaded row at most. Rows with
// all values equal are paired first, and then those that agree in the columns of `match`.
//
// A refresh matches every row without a key: edges by their endpoints and nodes by all columns,
// unless the plan says otherwise. It prefers the rows that the same inputs have supplied. Other
// stored rows, and those that only its target has, wait in *second* queues. If the user has named
// the columns of `match`, it sets aside the different rows that share them, unless all are stored.
//
// If a column was widened to String, each comparison is repeated *loosely* for the rows that are
// left, with its texts read as the values that they once were.
#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/env/cap.h"
#include "formats/input/tabular/mapping/hints.h"
#include "storage/table/label_scan.h"
#include "txn/load/matched_times.h"
#include "txn/load/matched_type.h"
#include "txn/load/planned_rows.h"
#include "txn/load/refresh_load.h"
#include "txn/load/widened_columns.h"

namespace braid::write {
namespace {

class RowMatcher {
 public:
  RowMatcher(PlannedRows& load, const table::Image& image, const WidenedColumns& widened)
      : load_(load),
        image_(image),
        widened_(widened),
        map_(load.limits.seed, load.limits.map_bytes),
        knows_tables_(!load.rows.has_unknown_endpoints()) {}

  Status run() {
    BRAID_ASSIGN(const bool is_needed, find_types());
    if (!is_needed) return Unit{};
    BRAID_TRY(load_.limits.progress.begin("matching rows"));
    BRAID_TRY(for_each_row(&RowMatcher::survey));
    if (row_count_ == 0) return Unit{};
    for (auto& [name, type] : types_) {
      if (type.match.empty()) type.match = type.columns;
      if (load_.refresh != nullptr) type.omit_dropped_columns();
      type.plan = schema::find_plan(load_.plan, name.first, type.label);
    }
    if (load_.mode != table::WriteMode::append) {
      for (const schema::RecordType* const table : scanned_) {
        BRAID_TRY(scan_whole_rows(image_, scan_of(*table), [&](const table::StoredRow& stored) {
          return add_stored(*table, stored.row);
        }));
      }
      BRAID_TRY(for_each_row(&RowMatcher::pair_equal));
      BRAID_TRY(if_widened(&RowMatcher::pair_loosely));
      if (load_.refresh != nullptr && has_unpaired_) BRAID_TRY(add_rows_of_target());
      const auto is_named = [this](const auto& entry) { return has_named_key(entry.second); };
      if (has_unpaired_ && std::ranges::any_of(types_, is_named))
        BRAID_TRY(for_each_row(&RowMatcher::note_key));
      BRAID_TRY(if_widened(&RowMatcher::pair_matching));
    }
    BRAID_TRY(load_.rows.rewrite(SIZE_MAX, [&](std::span<table::RowWrite> group) -> Status {
      for (table::RowWrite& row : group)
        BRAID_TRY(visit(row, load_.rows.current_file(), &RowMatcher::identify));
      return Unit{};
    }));
    for (const auto& [name, type] : types_) BRAID_TRY(checks_.report(type));
    return Unit{};
  }

 private:
  /// For more rows, one scan is faster than reading the edges of each source.
  static constexpr env::Cap kLookupsMax{16'384, 2, env::Beyond::kSpills};
  /// The uses of the map. A queue has the ids of the stored rows with one text.
  enum Space : std::uint8_t {
    kQueueSize,
    kQueueNext,
    kQueueItem,
    kTaken,
    kPaired,
    kSource,
    kTargetSource,
    kNumber,
    kFirstOfKey,
    kKeyFlags
  };
  /// What is known of the loaded rows of one source that have one key.
  static constexpr std::uint64_t kAreSeveral = 1, kDiffer = 2, kHasUnpaired = 4, kIsKept = 8;

  using Type = MatchedType;
  using Step = Status (RowMatcher::*)(table::RowWrite&, Type&);

  Result<bool> find_types() {
    bool is_needed = false;
    for (const schema::RecordType* const table : load_.rows.types()) {
      const bool is_edge = image_.schema().edge_type(table->id) != nullptr;
      for (const schema::NamedDeclaration& plan : load_.plan) {
        const std::string& label = plan.labels.front();
        const auto columns = schema::arguments_of(&plan, "match");
        if (columns.empty() || plan.is_edge != is_edge || table->is_keyed() ||
            schema::find_clause(&plan, "key") != nullptr ||
            (!table->is_schemaless && table->name != label))
          continue;
        types_.try_emplace({is_edge, label}, Type{label, properties_of(*table, columns)});
        BRAID_ASSIGN(const bool is_first, load_.is_first_load(image_, table->id));
        is_needed = is_needed || !is_first;
      }
    }
    const auto lacks_key = [](const schema::RecordType* table) { return !table->is_keyed(); };
    if (load_.refresh != nullptr) return std::ranges::any_of(load_.rows.types(), lacks_key);
    return is_needed && !load_.tables.empty();
  }

  Type* type_of(const RowFields& row, bool is_edge) {
    if (const auto found = types_.find({is_edge, row.label()}); found != types_.end())
      return &found->second;
    for (auto& [name, type] : types_) {
      if (!is_edge && !name.first && row.has_label(type.label)) return &type;
    }
    return nullptr;
  }

  /// It has all rows of the table that add_stored() takes.
  table::LabelScan scan_of(const schema::RecordType& table) const {
    table::LabelScan scan{.table = table.id, .may_go_on = [this] { return load_.limits.go_on(); }};
    const bool is_edge = image_.schema().edge_type(table.id) != nullptr;
    for (const auto& [name, type] : types_) {
      if (table.is_schemaless && name.first == is_edge && !type.columns.empty())
        scan.labels.push_back(type.label);
    }
    return scan;
  }

  Type* add_unplanned_type(const table::RowWrite& row) {
    const std::string& label = *labels_.emplace(RowFields(row).label()).first;
    if (const auto* const plan = schema::find_plan(load_.plan, row.is_edge, label);
        row.id && schema::find_clause(plan, "key") != nullptr)
      return nullptr;
    Type& type = types_.try_emplace({row.is_edge, label}, Type{label, {}}).first->second;
    if (row.is_edge)
      type.match.assign(std::begin(schema::kPlanEndpoints), std::end(schema::kPlanEndpoints));
    return &type;
  }

  Status visit(table::RowWrite& row, std::size_t file, Step step) {
    BRAID_TRY(load_.limits.poll(row.ordinal));
    PlannedTable* table = load_.table_in(file);
    if (table == nullptr && load_.refresh != nullptr) table = &records_[file];
    if (table == nullptr || row.type->is_keyed()) return Unit{};
    Type* type = type_of(RowFields(row), row.is_edge);
    if (type == nullptr && load_.refresh != nullptr &&
        (!row.id || load_.has_placeholder_ids(*table)))
      type = add_unplanned_type(row);
    if (type == nullptr) return Unit{};
    // On a later attempt, the ids are those of the earlier one.
    if (!table->has_matched_ids && row.id && !load_.has_placeholder_ids(*table))
      table->has_own_ids = true;
    if (table->has_own_ids && row.id) return Unit{};
    if (step == &RowMatcher::identify) {
      table->has_matched_ids = true;
      if (type->is_matched_by_values(row.is_edge)) load_.places[file].has_no_key = true;
    }
    if (type->file.empty()) type->file = table->name;
    file_ = file;
    return (this->*step)(row, *type);
  }

  Status for_each_row(Step step) {
    const auto each = [&](table::RowWrite& row, table::UnknownEndpoints) {
      return visit(row, load_.rows.file_of(row.ordinal), step);
    };
    BRAID_TRY(load_.rows.for_each(false, each));
    return load_.rows.for_each(true, each);
  }

  Status if_widened(Step step) {
    return has_unpaired_ && !widened_.empty() ? for_each_row(step) : Unit{};
  }

  std::span<const schema::EdgeType> tables_of(const table::RowWrite& edge) const {
    return image_.schema().tables_of(*image_.schema().edge_type(edge.type->id));
  }

  Status survey(table::RowWrite& row, Type& type) {
    if (type.columns.empty() && row.is_edge)
      type.columns.assign(std::begin(schema::kPlanEndpoints), std::end(schema::kPlanEndpoints));
    for (std::string& name : RowFields(row).names()) {
      if (std::ranges::count(type.columns, name) == 0) type.columns.push_back(std::move(name));
    }
    ++row_count_;
    if (!row.is_edge) {
      scanned_.insert(row.type);
    } else if (row_count_ > kLookupsMax() || type.match.front() != schema::kPlanEndpoints[0]) {
      for (const schema::EdgeType& table : tables_of(row)) scanned_.insert(&table);
    }
    return Unit{};
  }

  std::string prefix_of(const RowFields& row, const Type& type, bool is_whole) const {
    std::string text = (is_whole ? "=" : "~") + type.label + '\n';
    const schema::Schema& schema = image_.schema();
    const schema::EdgeType* const edge = schema.edge_type(row.type().id);
    if (edge != nullptr && edge->table_count > 1 && knows_tables_)
      text += schema.from_type(*edge).name + '>' + schema.to_type(*edge).name;
    return text + (edge == nullptr ? "\n" : ">");
  }

  std::string text_of(const RowFields& row, const Type& type, bool is_whole,
                      DateOrder assumed = DateOrder::kDetect) const {
    std::string text = prefix_of(row, type, is_whole);
    const std::vector<std::string>& columns = is_whole ? type.columns : type.match;
    if (!row.type().is_schemaless) return text + row.text_of(columns);
    for (const std::string& column : columns) {
      const auto instant = instant_in(row.find(column), type.plan, column, assumed);
      text += instant ? fmt::format("t{};", *instant) : 'v' + row.text_of({&column, 1});
    }
    return text;
  }

  std::string loose_text_of(const RowFields& row, const Type& type, bool is_whole,
                            WidenedColumns::Origin origin = WidenedColumns::Origin::kFile) const {
    return '%' + prefix_of(row, type, is_whole) +
           widened_.text_of(row, is_whole ? type.columns : type.match, origin);
  }

  static std::string second(const std::string& text) { return '2' + text; }

  Status enqueue(const std::string& own, bool is_first, const std::string& id) {
    const std::string text = is_first ? own : second(own);
    BRAID_ASSIGN(const std::uint64_t size, map_.get({{}, text, kQueueSize}));
    BRAID_TRY(map_.set({{}, text, kQueueSize}, size + 1));
    return map_.set_text({{}, std::to_string(size) + text, kQueueItem}, id);
  }

  Status add_stored(const schema::RecordType& table, const table::RowImage& stored,
                    bool is_of_target = false) {
    BRAID_TRY(load_.limits.poll(++stored_count_));
    const RowFields row(table, stored);
    Type* const type = type_of(row, !stored.src.empty());
    if (type == nullptr || type->columns.empty()) return Unit{};
    ++type->stored;
    const RefreshLoad* const refresh = load_.refresh;
    const bool is_own =
        refresh == nullptr || (!is_of_target && refresh->is_supplied(table, stored));
    bool is_first = is_own;
    if (is_own && refresh != nullptr && refresh->is_from_loads()) {
      BRAID_ASSIGN(is_first, refresh->is_in_target(table.id, stored.id));
    }
    if (is_of_target) {
      BRAID_ASSIGN(const auto known, image_.find(table.id, stored.id));
      if (known) return Unit{};
    }
    for (const bool is_whole : {true, false}) {
      if (!is_whole && !is_own && !is_of_target) break;  // it is a row of another file
      BRAID_TRY(enqueue(text_of(row, *type, is_whole), is_first, stored.id));
      if (!widened_.has(table)) continue;
      BRAID_TRY(enqueue(loose_text_of(row, *type, is_whole, WidenedColumns::Origin::kGraph),
                        is_first, stored.id));
    }
    return Unit{};
  }

  Status add_rows_of_target() {
    const table::Image& target = load_.refresh->target();
    for (const schema::RecordType* const scanned : scanned_) {
      const schema::RecordType* const table = table::type_of(target.schema(), scanned->id);
      if (table == nullptr) continue;
      BRAID_TRY(scan_whole_rows(target, scan_of(*table), [&](const table::StoredRow& stored) {
        return add_stored(*table, stored.row, true);
      }));
    }
    BRAID_TRY(for_each_row(&RowMatcher::pair_second));
    return if_widened(&RowMatcher::pair_second_loosely);
  }

  /// The id of a stored row that no other loaded row has taken.
  Result<std::optional<std::string>> take(const table::RowWrite& row, const std::string& text) {
    BRAID_ASSIGN(std::uint64_t next, map_.get({{}, text, kQueueNext}));
    for (;;) {
      BRAID_ASSIGN(auto id, map_.get_text({{}, std::to_string(next) + text, kQueueItem}));
      if (!id) return id;
      BRAID_TRY(map_.set({{}, text, kQueueNext}, ++next));
      BRAID_ASSIGN(const bool is_taken, map_.contains({row.type->id, *id, kTaken}));
      if (is_taken) continue;
      BRAID_TRY(map_.set({row.type->id, *id, kTaken}));
      return id;
    }
  }

  Status add_edges_of_source(const table::RowWrite& row, bool of_target) {
    const table::Image& image = of_target ? load_.refresh->target() : image_;
    const Space space = of_target ? kTargetSource : kSource;
    for (const schema::EdgeType& each : tables_of(row)) {
      const schema::RecordType* const table = table::type_of(image.schema(), each.id);
      if (table == nullptr || scanned_.contains(&each)) continue;
      BRAID_ASSIGN(const bool is_known, map_.contains({each.id, row.src, space}));
      if (is_known) continue;
      BRAID_TRY(map_.set({each.id, row.src, space}));
      const auto add = [&](const table::AdjacentEdge& edge) -> Status {
        BRAID_ASSIGN(const table::StoredRow stored, image.read(each.id, edge.pointer));
        return add_stored(*table, stored.row, of_target);
      };
      BRAID_TRY(image.edges(each.id, row.src, state::Direction::kOut, add));
    }
    return Unit{};
  }

  Result<bool> is_paired(const table::RowWrite& row) {
    return map_.contains({{}, std::to_string(row.ordinal), kPaired});
  }

  Status pair(const table::RowWrite& row, const std::string& text, std::uint64_t& count) {
    BRAID_ASSIGN(const auto id, take(row, text));
    has_unpaired_ = has_unpaired_ || !id;
    if (!id) return Unit{};
    ++count;
    return map_.set_text({{}, std::to_string(row.ordinal), kPaired}, *id);
  }

  Status pair_equal(table::RowWrite& row, Type& type) {
    if (row.is_edge) BRAID_TRY(add_edges_of_source(row, false));
    return pair(row, text_of(RowFields(row), type, true), type.equal);
  }

  Status pair_loosely(table::RowWrite& row, Type& type) {
    BRAID_ASSIGN(const bool is_done, is_paired(row));
    if (is_done || !widened_.has(*row.type)) return Unit{};
    return pair(row, loose_text_of(RowFields(row), type, true), type.equal);
  }

  Status pair_second(table::RowWrite& row, Type& type) {
    BRAID_ASSIGN(const bool is_done, is_paired(row));
    if (is_done) return Unit{};
    if (row.is_edge) BRAID_TRY(add_edges_of_source(row, true));
    return pair(row, second(text_of(RowFields(row), type, true)), type.equal);
  }

  Status pair_second_loosely(table::RowWrite& row, Type& type) {
    BRAID_ASSIGN(const bool is_done, is_paired(row));
    if (is_done || !widened_.has(*row.type)) return Unit{};
    return pair(row, second(loose_text_of(RowFields(row), type, true)), type.equal);
  }

  /// So that identify() gives no row's exact match to one that matches it only loosely.
  Status pair_matching(table::RowWrite& row, Type& type) {
    BRAID_ASSIGN(const bool is_done, is_paired(row));
    if (is_done || !widened_.has(*row.type) || type.missing_column()) return Unit{};
    return pair(row, text_of(RowFields(row), type, false), type.updated);
  }

  bool has_named_key(const Type& type) const {
    return load_.refresh != nullptr && schema::find_clause(type.plan, "confirmed") != nullptr &&
           !type.missing_column();
  }

  std::string match_text_of(const table::RowWrite& row, const Type& type) const {
    const RowFields fields(row);
    return widened_.has(*row.type) ? loose_text_of(fields, type, false)
                                   : text_of(fields, type, false);
  }

  std::string key_in_source(const table::RowWrite& row, const Type& type) const {
    return std::to_string(load_.refresh->source_of(file_)) + match_text_of(row, type);
  }

  Status note_key(table::RowWrite& row, Type& type) {
    if (!has_named_key(type)) return Unit{};
    const std::string key = key_in_source(row, type);
    const std::string whole = text_of(RowFields(row), type, true);
    BRAID_ASSIGN(const auto first, map_.get_text({{}, key, kFirstOfKey}));
    if (!first) BRAID_TRY(map_.set_text({{}, key, kFirstOfKey}, whole));
    BRAID_ASSIGN(std::uint64_t flags, map_.get({{}, key, kKeyFlags}));
    BRAID_ASSIGN(const bool is_done, is_paired(row));
    if (first) flags |= *first == whole ? kAreSeveral : kAreSeveral | kDiffer;
    if (!is_done) flags |= kHasUnpaired;
    return flags == 0 ? Unit{} : map_.set({{}, key, kKeyFlags}, flags);
  }

  Status identify(table::RowWrite& row, Type& type) {
    if (!has_unpaired_ || !has_named_key(type)) return give_id(row, type, false);
    const std::string key = key_in_source(row, type);
    BRAID_ASSIGN(const std::uint64_t flags, map_.get({{}, key, kKeyFlags}));
    BRAID_TRY(give_id(row, type, (flags & kAreSeveral) == 0));
    if ((flags & kDiffer) == 0 || (flags & kHasUnpaired) == 0) return Unit{};
    if ((flags & kIsKept) == 0) {
      BRAID_TRY(map_.set({{}, key, kKeyFlags}, flags | kIsKept));
      BRAID_TRY(keep_queue(row.type->id, match_text_of(row, type)));
    }
    return load_.refresh->set_aside(row.type->id, row.id.value_or(""));
  }

  /// Sets aside all stored rows that have the text.
  Status keep_queue(TableId table, const std::string& text) {
    for (std::uint64_t place = 0;; ++place) {
      BRAID_ASSIGN(const auto id, map_.get_text({{}, std::to_string(place) + text, kQueueItem}));
      if (!id) return Unit{};
      BRAID_TRY(load_.refresh->set_aside(table, *id));
    }
  }

  /// If `is_alone`, no other loaded row has its key. It is then a new row if several stored rows
  /// could be its earlier version.
  Status give_id(table::RowWrite& row, Type& type, bool is_alone) {
    BRAID_ASSIGN(row.id, map_.get_text({{}, std::to_string(row.ordinal), kPaired}));
    const PlannedTable* const file = load_.table_in(load_.rows.current_file());
    const bool confirms = file != nullptr && file->confirms_endpoints;
    if (row.id) return confirms ? checks_.check_confirmed(row, type) : Unit{};
    const RowFields fields(row);
    const std::string text = match_text_of(row, type);
    // Columns that no row has would make all rows match each other.
    if (!type.missing_column()) {
      BRAID_ASSIGN(row.id, take(row, text));
    }
    if (row.id && is_alone) {
      BRAID_ASSIGN(const auto rival, take(row, text));
      if (rival) row.id.reset();
    }
    if (!row.id && load_.refresh != nullptr && !type.missing_column()) {
      BRAID_ASSIGN(row.id, take(row, second(text)));
    }
    ++(row.id ? type.updated : type.added);
    if (row.id) return checks_.check_confirmed(row, type);
    if (load_.mode == table::WriteMode::merge && load_.refresh == nullptr && type.stored > 0) {
      BRAID_TRY(check_renamed_column(fields, type));
      BRAID_TRY(check_date_orders(fields, type, text));
    }
    const std::string seed = prefix_of(fields, type, false) + fields.text_of(type.match);
    BRAID_ASSIGN(std::uint64_t number, map_.get({{}, seed, kNumber}));
    BRAID_ASSIGN(row.id, id_of_pattern(row, type, number));
    if (!row.id) {
      BRAID_ASSIGN(row.id, table::unused_id(seed, number, id_test(image_, row.type->id)));
    }
    return map_.set({{}, seed, kNumber}, number);
  }

  /// The id that MERGE derives for an edge with the columns of `match`, so that a load and a
  /// statement on two branches make one edge.
  Result<std::optional<std::string>> id_of_pattern(const table::RowWrite& row, const Type& type,
                                                   std::uint64_t& attempt) {
    if (!load_.id_basis || !row.is_edge || type.match.front() != schema::kPlanEndpoints[0] ||
        image_.is_restricted() || (!knows_tables_ && tables_of(row).size() > 1))
      return std::optional<std::string>();
    const schema::Schema& schema = image_.schema();
    if (!patterns_) patterns_.emplace(schema, *load_.id_basis);
    table::PatternIds::Properties properties;
    for (const std::string& name : type.match) {
      const Value* const value = RowFields(row).find(name);
      if (value != nullptr && !value->is_null()) properties.emplace_back(name, *value);
    }
    const schema::EdgeType& edges = *schema.edge_type(row.type->id);
    const std::vector<std::string> labels{type.label};
    std::string encoding = ">";
    patterns_->append_row(encoding, {}, edges, edges.is_schemaless ? &labels : nullptr, properties);
    patterns_->append_bound_node(encoding, schema.from_type(edges), row.src);
    patterns_->append_bound_node(encoding, schema.to_type(edges), row.dst);
    while (attempt < table::PatternIds::kAttempts) {
      std::string id = patterns_->id_of(encoding, attempt++, 1).text();
      BRAID_ASSIGN(const auto stored, image_.find(edges.id, id));
      if (!stored) return std::optional(std::move(id));
    }
    return std::optional<std::string>();
  }

  /// Fails if the row has a stored version, were one of its columns the one that it lacks.
  Status check_renamed_column(const RowFields& row, const Type& type) {
    const std::optional<std::string> missing = type.missing_column();
    if (!missing) return Unit{};
    for (const std::string& name : type.columns) {
      if (std::ranges::count(type.match, name) > 0 || key_text_of(row.find(name)).empty()) continue;
      Type renamed{.label = type.label, .match = type.match, .plan = type.plan};
      std::ranges::replace(renamed.match, *missing, name);
      BRAID_ASSIGN(const bool is_stored,
                   map_.contains({{}, text_of(row, renamed, false), kQueueSize}));
      if (!is_stored) continue;
      return Error(ErrorCode::type_error,
                   "the table lacks a column by which a row finds its stored version")
          .with("file", type.file)
          .with("column", *missing)
          .with("remedy", fmt::format("pass {}, or use <mode append>"_refs,
                                      tabular::rename_hint(name, *missing)));
    }
    return Unit{};
  }

  /// Fails if the row has a stored version in one of the readings of a date such as 02/01/2026.
  Status check_date_orders(const RowFields& row, const Type& type, const std::string& text) {
    if (!row.type().is_schemaless || text.find_first_of("/-") == std::string::npos) return Unit{};
    for (const DateOrder order : {DateOrder::kDayFirst, DateOrder::kMonthFirst}) {
      const std::string other = text_of(row, type, false, order);
      if (other == text) break;
      BRAID_ASSIGN(const bool is_stored, map_.contains({{}, other, kQueueSize}));
      if (!is_stored) continue;
      return Error(
                 ErrorCode::type_error,
                 "a row cannot be matched, because the day or the month of its date may come first")
          .with("file", type.file)
          .with("remedy", "write the dates as YYYY-MM-DD, or pass <date_order>"_refs);
    }
    return Unit{};
  }

  PlannedRows& load_;
  const table::Image& image_;
  const WidenedColumns& widened_;
  table::SpillMap map_;
  const bool knows_tables_;
  /// By whether they are edges, and by label.
  std::map<std::pair<bool, std::string_view>, Type> types_;
  std::set<const schema::RecordType*> scanned_;
  std::uint64_t row_count_ = 0;
  std::uint64_t stored_count_ = 0;
  bool has_unpaired_ = false;
  /// The file of the row that is visited.
  std::size_t file_ = 0;
  std::optional<table::PatternIds> patterns_;
  MatchChecks checks_{load_, image_};
  /// Only of a refresh: the labels without a plan, and the files of Braid's own records.
  std::set<std::string> labels_;
  std::map<std::size_t, PlannedTable> records_;
};

}  // namespace

Status match_rows(PlannedRows& load, const table::Image& image) {
  const WidenedColumns widened(load, image);
  BRAID_TRY(RowMatcher(load, image, widened).run());
  return load.refresh == nullptr ? Unit{} : widened.keep_edited_cells(load, image);
}

}  // namespace braid::write
