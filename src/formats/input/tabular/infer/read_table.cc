// SPDX-License-Identifier: Apache-2.0
// Adds the rows of one table to a survey.
#include <algorithm>
#include <array>
#include <span>
#include <unordered_set>

#include "base/util/ascii.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/csv/splitter.h"
#include "formats/input/tabular/exported_columns.h"
#include "formats/input/tabular/infer/cell_profiles.h"
#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/infer/keys.h"
#include "formats/input/tabular/infer/stored_columns.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/header_index.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "formats/input/tabular/row_ids.h"
#include "formats/input/tabular/row_mapper.h"
#include "formats/input/tabular/written_number.h"

namespace braid::tabular::infer {
namespace {

/// Reads the rows of the last table into the survey.
class InputSurveyor {
 public:
  /// `known_names`: the names of the other inputs, which may be node types.
  InputSurveyor(Survey& survey, const InferOptions& infer, bool is_csv,
                std::vector<std::string> known_names, load::Warnings& warnings)
      : survey_(survey),
        index_(survey.tables.size() - 1),
        table_(survey.tables.back()),
        file_(table_.name),
        options_(table_.has_records ? InputOptions{.values = table_.options.values}
                                    : table_.options),
        has_records_(table_.has_records),
        is_csv_(is_csv),
        skips_bad_rows_(infer.skip_bad_rows),
        known_names_(std::move(known_names)),
        warnings_(warnings) {}

  Status read(Chunk& chunk, const TableSource& source) {
    columns_ = &chunk.columns();
    if (header_.fields.empty() && !has_records_) {
      BRAID_ASSIGN(plan_,
                   survey_.context.plan.add_column_options(file_, chunk, options_, warnings_));
      table_.options = options_;
      if (table_.key_columns.empty())
        table_.key_columns = composite_id_columns(chunk, options_, plan_);
      if (!table_.key_columns.empty()) {
        table_.info.primary_key = table_.key_columns;
        options_.id_column.clear();
      }
    }
    if (!table_.is_opaque && (header_.fields.empty() || chunk.is_json()))
      BRAID_TRY(read_header(chunk));
    const std::unique_ptr<Chunk> twin = can_profile_apart() ? chunk.twin() : nullptr;
    is_profiled_apart_ = twin != nullptr;
    const bool is_edge = twin != nullptr && target_->type->is_edge;
    std::array<Status, 2> done{Unit{}, Unit{}};
    survey_.context.crew.run(twin != nullptr ? 2 : 1, [&](std::size_t task) {
      done.at(task) = task == 0 ? add_rows(chunk, source)
                                : profile_rows(*twin, header_, is_edge, target_->columns);
    });
    for (const Status& each : done) BRAID_TRY(each);
    for (const auto& [name, target] : targets_) {
      for (ColumnSurvey* column : target.columns) {
        if (column != nullptr) stop_tracking_floats(*column);
      }
    }
    return Unit{};
  }

 private:
  static constexpr std::size_t kTypesMax = 1'024;
  /// Later columns are compared with others only if their names suggest it.
  static constexpr std::size_t kLeadingColumns = 32;

  struct Target {
    TypeSurvey* type = nullptr;
    /// For each column of the chunk; nullptr until it is needed.
    std::vector<ColumnSurvey*> columns;
    std::unordered_set<const ColumnSurvey*> bound;
    /// An unnamed column continues none of the type's columns before this one.
    std::size_t next_position = 0;
    std::optional<StoredColumns> stored;
  };

  /// Whether all rows go to the same columns, and add_rows() calls nothing of the caller's.
  bool can_profile_apart() const {
    if (table_.is_opaque || target_ == nullptr || header_.has_row_types() ||
        (skips_bad_rows_ && survey_.context.bad_row))
      return false;
    for (std::size_t i = 0; i < header_.fields.size(); ++i) {
      if (header_.fields[i].holds_property(target_->type->is_edge) &&
          target_->columns[i] == nullptr)
        return false;
    }
    return table_.rows > 0;  // a small file needs no second thread
  }

  Status add_rows(Chunk& chunk, const TableSource& source) {
    for (;;) {
      BRAID_ASSIGN(const bool has_row, chunk.next(row_));
      if (!has_row) break;
      if (row_.fault && !skips_bad_rows_ && !table_.is_opaque) {
        return row_.fault->with(
            "note", survey_.context.may_skip_rows
                        ? "<rejects> loads the other rows"_refs
                        : "correct the row; <dry_run> with <rejects> collects all bad rows"_refs);
      }
      if (row_.fault && survey_.context.bad_row)
        BRAID_TRY(survey_.context.bad_row(
            {*row_.fault, table_.source, chunk.text_of(row_), source.header()}));
      if (row_.fault || header_.skips(row_)) continue;
      ++table_.rows;
      if (table_.is_opaque) continue;
      if (const Status added = add_row(); !added) return added.error().with("line", row_.line);
    }
    return Unit{};
  }

  bool is_node_name(std::span<const std::string> words) const {
    const std::string name = join_words(words);
    return std::any_of(known_names_.begin(), known_names_.end(),
                       [&](const std::string& known) { return is_same_type_name(name, known); });
  }

  /// Returns true for a name such as Person_knows_Person.
  bool read_file_name() {
    const std::vector<std::string> all = file_words(file_);
    const std::span<const std::string> words = all;
    const std::string stem = file_stem(file_);
    name_ = name_words(stem) == all ? stem : join_words(words);
    if (!table_.info.name.empty() && !stem.empty()) name_ = stem;
    if (!table_.info.name.empty()) return false;
    for (std::size_t begin = 1; begin + 1 < words.size(); ++begin) {
      if (!is_node_name(words.first(begin))) continue;
      for (std::size_t end = begin + 1; end < words.size(); ++end) {
        if (!is_node_name(words.subspan(end))) continue;
        name_ = join_words(words.subspan(begin, end - begin));
        stated_ = {join_words(words.first(begin)), join_words(words.subspan(end))};
        return true;
      }
    }
    return false;
  }

  /// Takes the first two columns whose names end in "id", or else the first two.
  void guess_endpoints() {
    std::vector<std::size_t> all;
    std::vector<std::size_t> ids;
    for (std::size_t i = 0; i < header_.fields.size(); ++i) {
      const HeaderField& field = header_.fields[i];
      if (field.role != ColumnRole::kProperty || field.key == "id") continue;
      all.push_back(i);
      if (field.key.ends_with("id")) ids.push_back(i);
    }
    if (all.size() == 1 && header_.find("id") == 0) all.insert(all.begin(), 0);
    if (ids.size() < 2) ids = all;
    if (ids.size() < 2) return;
    const auto names = [&](std::size_t at, std::size_t side) {
      return header_.fields[ids[at]].key.starts_with(singular_of(match_key(stated_[side])));
    };
    if (direction_of(header_.fields[ids[0]].name, header_.fields[ids[1]].name) < 0)
      std::swap(ids[0], ids[1]);
    if (!names(0, 0) && names(0, 1) && names(1, 0)) std::swap(ids[0], ids[1]);
    header_.assign(ids[0], ColumnRole::kFrom);
    header_.assign(ids[1], ColumnRole::kTo);
  }

  /// How an option names the column.
  std::string spelling_of(std::size_t index) const {
    if (index == kNoColumn) return {};
    const std::string& name = header_.fields[index].column;
    return fields_.named(name) == index ? name : '#' + std::to_string(index + 1);
  }

  void name_numbered_columns() {
    std::set<std::string> names(options_.skip.begin(), options_.skip.end());
    for (const auto& [name, property] : options_.rename) names.insert(name);
    if (names.empty()) return;
    for (const HeaderField& field : header_.fields) names.erase(field.column);
    for (std::size_t i = 0; i < header_.fields.size(); ++i) {
      if (const std::string number = std::to_string(i + 1); names.contains(number))
        table_.numbered_columns.try_emplace(number, spelling_of(i));
    }
  }

  void describe_table() {
    fields_ = HeaderIndex(header_.fields);
    if (header_.fields.empty()) return;
    name_numbered_columns();
    for (std::size_t i = 0; is_csv_ && i < columns_->size(); ++i)
      table_.header.push_back((*columns_)[i].name);
    for (std::size_t i = 0; !is_csv_ && !header_.is_json && i < columns_->size(); ++i) {
      if ((*columns_)[i].name != kRowIdColumn) table_.found.header.push_back((*columns_)[i].name);
    }
    table_.id_column = spelling_of(header_.id != kNoColumn ? header_.id : header_.identity);
    table_.states_ids = !table_.id_column.empty() && options_.id_column.empty();
    table_.endpoint_columns = {spelling_of(header_.from), spelling_of(header_.to)};
    table_.has_row_types = header_.has_row_types();
    table_.is_headerless = header_.is_headerless;
    for (const load::Warning& warning : warnings_.all()) {
      if (warning.kind == "index_column" && header_.fields.front().role == ColumnRole::kIgnored)
        table_.index_column = spelling_of(0);
    }
  }

  /// Whether this table can hold more rows of a type that another file's name gave.
  bool continues(const TypeSurvey& type) const {
    if (type.tables.contains(index_)) return true;
    const TableSurvey& first = survey_.table_of(type);
    const bool are_opposite = first.role != table_.role && first.role != FileRole::kNone &&
                              table_.role != FileRole::kNone;
    if (first.source == table_.source || are_opposite || is_graph_table(file_) ||
        (first.name == file_ && first.options.json_rows != options_.json_rows))
      return false;
    if (type.is_edge || header_.is_headerless || first.is_headerless)
      return first.role == table_.role || type.is_edge;
    std::unordered_set<std::string_view> keys;
    for (const HeaderField& field : header_.fields) keys.insert(field.key);
    const auto shared = std::ranges::count_if(
        type.columns, [&](const ColumnSurvey& column) { return keys.contains(column.field.key); });
    return first.role == table_.role
               ? shared * 2 >= std::min(std::ssize(type.columns), std::ssize(header_.fields))
               : shared == std::ssize(type.columns);
  }

  /// The ids in an export may fit other types too.
  void state_exported_endpoints() {
    const InputPlan& plan = survey_.context.plan;
    if (plan.graph == nullptr || plan.graph->is_schemaless() ||
        !is_exported_table(*columns_, file_, options_, plan))
      return;
    is_export_ = true;
    const schema::Schema& graph = *plan.graph;
    const auto [node, edge, from, to] =
        options_.type.empty() ? types_of_file(graph, file_) : find_types(graph, options_.type);
    if (node == nullptr && edge != nullptr && edge->table_count == 1)
      stated_ = {graph.from_type(*edge).name, graph.to_type(*edge).name};
  }

  /// The values of a column are needed if it has a role, or to tell which types have it.
  void check_unread_columns() {
    for (std::size_t i = 0; i < header_.fields.size(); ++i) {
      const HeaderField& field = header_.fields[i];
      if ((*columns_)[i].is_unread && field.role != ColumnRole::kIgnored &&
          (may_have_role(field) || header_.has_row_types()))
        survey_.revisions.doubt_declared_types();
    }
  }

  Status read_header(Chunk& chunk) {
    BRAID_ASSIGN(header_, TableHeader::of(chunk, options_, warnings_));
    targets_.clear();
    repeated_names_.reset();
    target_ = nullptr;
    if (header_.is_schemaless_export() ||
        (survey_.is_schemaless && find_exported_columns(*columns_))) {
      survey_.is_schemaless = table_.is_opaque = true;
      return Unit{};
    }
    const bool names_endpoints = read_file_name() && !header_.is_mixed && header_.id == kNoColumn;
    state_exported_endpoints();
    if (!options_.from_type.empty()) stated_[0] = options_.from_type;
    if (!options_.to_type.empty()) stated_[1] = options_.to_type;
    const bool is_generic = options_.type.empty() && is_generic_file_name(file_);
    // A type named after the file would capture the rows whose `type` column names another.
    if (is_generic && !header_.has_row_types() && header_.find("type") != kNoColumn &&
        header_.find_type_columns())
      name_.clear();
    const std::string_view space = header_.space_of(header_.id);
    is_forced_ = !header_.is_mixed && (!options_.type.empty() || is_same_type_name(name_, space));
    if (is_generic && !space.empty()) name_ = space;
    if (!options_.type.empty()) name_ = options_.type;
    const bool is_edge =
        names_endpoints || !options_.from_column.empty() || !options_.to_column.empty() ||
        !options_.from_type.empty() || !options_.to_type.empty() ||
        std::min({header_.from, header_.to, header_.from_type, header_.edge_type}) != kNoColumn;
    BRAID_TRY(header_.check_options(options_, is_edge));
    if (is_edge && !header_.find_endpoints() && header_.from == header_.to) guess_endpoints();
    if (is_edge && !header_.has_endpoints()) return missing_endpoints_error();
    describe_table();
    check_unread_columns();
    if (header_.has_row_types() || header_.fields.empty()) return Unit{};
    BRAID_TRY(select(name_, is_edge, options_.type.empty()));
    for (std::size_t i = 0; i < header_.fields.size(); ++i) {
      const HeaderField& field = header_.fields[i];
      if (field.holds_property(is_edge) && (!field.is_unnamed || header_.is_headerless))
        BRAID_TRY(bind(i));
    }
    if (is_edge && header_.from_type == kNoColumn) link_for(stated_);
    return Unit{};
  }

  Status select(const std::string& name, bool is_edge, bool is_named_by_file) {
    if (name.empty()) return missing_type_error();
    target_ = &targets_[{is_edge, name}];
    if (target_->type != nullptr) return Unit{};
    target_->columns.resize(header_.fields.size());
    auto& types = survey_.types;
    const auto found = std::find_if(types.begin(), types.end(), [&](const TypeSurvey& type) {
      if (type.is_edge != is_edge) return false;
      if (has_records_ && type.has_records && !is_edge) return type.source_name == name;
      const bool has_name = !is_edge && (is_named_by_file || type.is_named_by_file)
                                ? type.is_called(name)
                                : match_key(type.source_name) == match_key(name);
      return has_name && (!is_named_by_file || !type.is_named_by_file || continues(type));
    });
    const bool is_new = found == types.end();
    if (is_new && types.size() == kTypesMax) {
      if (survey_.is_schemaless && header_.has_row_types()) {  // the rows keep their own names
        const auto any = std::ranges::find_if(
            types, [&](const TypeSurvey& type) { return type.is_edge == is_edge; });
        if (any != types.end()) {
          any->tables.insert(index_);
          target_->type = &*any;
          return Unit{};
        }
      }
      return Error(ErrorCode::resource_limit, "the files have too many different types")
          .with("limit", kTypesMax)
          .with("remedy", "give the rows one type with <type>, or use a schemaless graph"_refs);
    }
    TypeSurvey& type = is_new ? types.emplace_back() : *found;
    if (!is_new && !is_named_by_file && !type.is_named_by_file && type.source_name != name &&
        header_.has_row_types() && !has_records_) {
      survey_.require_schemaless("the types " + excerpt_of(type.source_name) + " and " +
                                     excerpt_of(name) + " would have one name in a schema",
                                 file_);
    }
    if (is_new || (type.is_named_by_file && !is_named_by_file)) {
      type.source_name = name;
      type.file = file_;
      type.is_named_by_file = is_named_by_file;
      type.is_edge = is_edge;
    }
    if (is_edge || header_.has_row_types() || header_.id != kNoColumn ||
        !table_.key_columns.empty())
      type.is_undecided = false;
    if (plan_ != nullptr) type.plan = plan_;
    if (is_new) {
      for (const Tuple& tuple : survey_.revisions.tuples[types.size() - 1]) type.tuples[tuple];
      // The likeliest ones, which may save reading the files again.
      if (header_.fields.size() > 2 && header_.find("id") == kNoColumn) {
        type.tuples[is_edge ? Tuple() : Tuple{0, 1}];
        if (!is_edge && names_period(header_.fields[2].key))
          type.tuples.insert({{{0, 2}, {}}, {{0, 1, 2}, {}}});
      }
    }
    type.has_records = type.has_records || has_records_;
    if (header_.id != kNoColumn) type.spaces.emplace(header_.space_of(header_.id));
    type.tables.insert(index_);
    target_->type = &type;
    return Unit{};
  }

  ColumnSurvey* existing_column(std::size_t index) {
    const HeaderField& field = header_.fields[index];
    TypeSurvey& type = *target_->type;
    const auto is_free = [&](const ColumnSurvey& column) {
      return !has_records_ && column.file != file_ && !target_->bound.contains(&column);
    };
    if (header_.is_headerless && field.is_unnamed) {
      std::size_t& at = target_->next_position;
      while (at < type.columns.size() && !is_free(type.columns[at])) ++at;
      return at < type.columns.size() ? &type.columns[at] : nullptr;
    }
    if (const auto same = type.column_by_name.find(field.name); same != type.column_by_name.end())
      return &type.columns[same->second];
    for (const std::size_t at : type.columns_by_key[field.key]) {
      if (!is_free(type.columns[at]) ||
          column_key(type.columns[at].field.name) != column_key(field.name))
        continue;
      const std::size_t own = fields_.property(type.columns[at].field.name);
      if (own == kNoColumn || own == index) return &type.columns[at];
    }
    return nullptr;
  }

  Status bind(std::size_t index) {
    const HeaderField& field = header_.fields[index];
    const Column& read = (*columns_)[index];
    TypeSurvey& type = *target_->type;
    ColumnSurvey* column = existing_column(index);
    if (column == nullptr) {
      if (type.columns.size() == csv::kColumnsMax) {
        return Error(ErrorCode::resource_limit, "a type has too many different columns")
            .with("limit", csv::kColumnsMax);
      }
      type.column_by_name.try_emplace(field.name, type.columns.size());
      type.columns_by_key[field.key].push_back(type.columns.size());
      column = &type.columns.emplace_back();
      column->field = field;
      column->file = file_;
      if (!target_->stored) target_->stored.emplace(survey_.context.plan, plan_, type);
      target_->stored->compare(*column);
      const bool may_identify = type.columns.size() <= kLeadingColumns ||
                                key_name_rank(type, field) > 0 || is_id_name(field.name) ||
                                !table_.info.primary_key.empty() || is_endpoint_name(field.key);
      const bool has_ids =
          type.is_edge || (table_.states_ids && header_.id != kNoColumn && !has_records_);
      column->is_tracked = has_ids ? field.key == "id" || index == header_.id : may_identify;
      if (!survey_.revisions.doubts_declared_types) {
        column->profile.trust_declared_type();
        if (read.type && is_bulky(*read.type) && !may_have_role(field))
          column->is_passed_over = std::exchange(column->is_tracked, false);
      }
    } else if (target_->bound.contains(column)) {
      return column_error(ErrorCode::type_error, "two columns have the same name", field.column,
                          repeated_column_hint(index, field.name));
    }
    column->profile.declare(field, read);
    if (column->is_passed_over && !(read.type && is_bulky(*read.type)))
      survey_.revisions.doubt_declared_types();
    column->spellings[index_] = spelling_of(index);
    if (read.is_unread) column->is_unread = true;
    if (is_export_ && !read.type) column->is_exported = true;
    target_->columns[index] = column;
    target_->bound.insert(column);
    return Unit{};
  }

  LinkSurvey& link_for(const std::array<std::string, 2>& types) {
    const auto [entry, is_new] =
        target_->type->links.try_emplace({index_, types[0] + '>' + types[1]});
    for (std::size_t side = 0; is_new && side < 2; ++side) {
      const HeaderField& field = header_.fields[side == 0 ? header_.from : header_.to];
      entry->second[side] = {
          types[side], std::string(header_.endpoint_space(side == 0)), field.column, file_, {}};
    }
    return entry->second;
  }

  void add_id(std::size_t column, ValueSet& set) {
    if (column != kNoColumn && !header_.lacks(row_.cells[column]))
      set.add(cell_id(row_.cells[column], buffer_));
  }

  static void add_tuple(std::span<const std::uint64_t> hashes, ValueSet& set) {
    set.add({reinterpret_cast<const char*>(hashes.data()), hashes.size_bytes()});
  }

  /// A sample is enough, and a column of vectors has very many.
  static void add_elements(std::string_view text, ColumnSurvey& column) {
    constexpr std::uint64_t kElementsMax = 16'384;
    if (column.elements.count() >= kElementsMax) return;
    const auto* const mark =
        std::ranges::find_if(text, [](char c) { return c == ';' || c == '|'; });
    const bool has_commas = text.starts_with('[') || text.find(',') != std::string_view::npos;
    if (mark == text.end() && !has_commas) return;
    const char own = mark == text.end() || text.starts_with('[') ? ',' : *mark;
    if (column.separator == 0 || (column.separator == ',' && own != ',')) column.separator = own;
    for (const std::string_view key : split_keys(text, column.separator)) column.elements.add(key);
  }

  Status select_by_row() {
    const bool is_edge = header_.is_edge_row(row_);
    header_.names_of(row_, is_edge, names_);
    if (has_records_ &&
        (row_.cells[header_.id].kind == Cell::Kind::kJson ||
         (!is_edge && row_.cells[header_.labels.front()].kind != Cell::Kind::kString))) {
      survey_.is_schemaless = table_.is_opaque = true;
      return Unit{};
    }
    if (repeated_names_ && repeated_names_->first == is_edge && repeated_names_->second == names_)
      return Unit{};
    repeated_names_.emplace(is_edge, names_);
    if (names_.empty() || is_forced_) {
      BRAID_TRY(select(name_, is_edge, options_.type.empty()));
      std::erase_if(names_,
                    [&](const std::string& name) { return target_->type->is_called(name); });
    } else {
      BRAID_TRY(select(names_.front(), is_edge, false));
      std::erase(names_, std::string(names_.front()));
      if (!is_edge && !names_.empty() && !survey_.is_schemaless) {
        survey_.require_schemaless(
            "some nodes have several labels; <type> gives them one type, and stores the other "
            "labels in a property"_refs,
            file_);
      }
    }
    if (is_edge || names_.empty()) return Unit{};
    repeated_names_.reset();
    if (table_.further_labels.size() < kTypesMax)
      table_.further_labels.insert(names_.begin(), names_.end());
    ++target_->type->labelled_rows;
    target_->type->labels_max = std::max(target_->type->labels_max, names_.size());
    return Unit{};
  }

  Status add_row() {
    if (header_.has_row_types()) BRAID_TRY(select_by_row());
    if (table_.is_opaque) return Unit{};
    if (target_ == nullptr) BRAID_TRY(select(name_, false, options_.type.empty()));
    TypeSurvey& type = *target_->type;
    ++type.rows;
    const bool has_id = header_.id != kNoColumn && !header_.lacks(row_.cells[header_.id]);
    if (!type.is_edge || type.ids.count() == 0)
      add_id(has_id ? header_.id : header_.identity, type.ids);
    if (type.is_edge) {
      std::array<std::string, 2> types = stated_;
      if (header_.from_type != kNoColumn)
        types[0] = cell_text(row_.cells[header_.from_type], buffer_);
      if (header_.to_type != kNoColumn) types[1] = cell_text(row_.cells[header_.to_type], buffer_);
      LinkSurvey& link = link_for(types);
      add_id(header_.from, link[0].values);
      add_id(header_.to, link[1].values);
      if (const auto pairs = type.tuples.find({}); pairs != type.tuples.end())
        add_tuple(std::array{link[0].values.last(), link[1].values.last()}, pairs->second);
    }
    for (std::size_t i = 0; i < header_.fields.size(); ++i) {
      const Cell& cell = row_.cells[i];
      if (cell.kind == Cell::Kind::kAbsent || !header_.fields[i].holds_property(type.is_edge))
        continue;
      const bool is_null = header_.lacks(cell);
      if (target_->columns[i] == nullptr && (!is_null || header_.is_json)) BRAID_TRY(bind(i));
      if (is_null) continue;
      ColumnSurvey& column = *target_->columns[i];
      if (!is_profiled_apart_)
        profile_cell(cell, header_.fields[i], (*columns_)[i], row_.line, column);
      if (column.is_tracked && has_fraction(cell)) {
        stop_tracking(column);
        column.elements = {};
      }
      if (!column.is_tracked) continue;
      const std::string_view id = cell_id(cell, buffer_);
      if (cell.kind == Cell::Kind::kValue && cell.value.is<double>() && id == "NaN") continue;
      column.values.add(id);
      column.last_row = type.rows;
      add_elements(id, column);
      if (&column == &type.columns.front()) {
        first_value_ = id;
      } else if (id == first_value_) {
        ++column.copies;
      }
    }
    for (auto& [tuple, values] : type.tuples) {
      hashes_.clear();
      for (const std::size_t i : tuple) {
        if (i < type.columns.size() && type.columns[i].last_row == type.rows)
          hashes_.push_back(type.columns[i].values.last());
      }
      if (!tuple.empty() && hashes_.size() == tuple.size()) add_tuple(hashes_, values);
    }
    return Unit{};
  }

  Survey& survey_;
  std::size_t index_;
  TableSurvey& table_;
  std::string file_;
  InputOptions options_;
  bool has_records_;
  bool is_csv_;
  bool skips_bad_rows_;
  std::vector<std::string> known_names_;
  load::Warnings& warnings_;
  const schema::NamedDeclaration* plan_ = nullptr;
  TableHeader header_;
  /// Of `header_`, from the time when its roles are settled.
  HeaderIndex fields_;
  const Columns* columns_ = nullptr;
  /// The type of rows that name none, or of all rows if `is_forced_`.
  std::string name_;
  bool is_forced_ = false;
  bool is_export_ = false;
  /// profile_rows() has the cells of the current chunk.
  bool is_profiled_apart_ = false;
  std::array<std::string, 2> stated_;
  std::map<std::pair<bool, std::string>, Target> targets_;
  Target* target_ = nullptr;
  Row row_;
  std::vector<std::string> names_;
  /// The names of the last row that had only its type's, and whether that was an edge.
  std::optional<std::pair<bool, std::vector<std::string>>> repeated_names_;
  std::string buffer_;
  std::vector<std::uint64_t> hashes_;
  std::string first_value_;
};

}  // namespace

Status survey_table(TableSource& table, const InferOptions& options, std::vector<std::string> names,
                    load::Warnings& warnings, const std::function<Status()>& after_chunk,
                    Survey& survey) {
  InputSurveyor surveyor(survey, options, table.delimiter() != 0, std::move(names), warnings);
  for (;;) {
    BRAID_ASSIGN(const std::unique_ptr<Chunk> chunk, table.next());
    if (chunk == nullptr) return Unit{};
    BRAID_TRY(surveyor.read(*chunk, table));
    BRAID_TRY(after_chunk());
  }
}

}  // namespace braid::tabular::infer
