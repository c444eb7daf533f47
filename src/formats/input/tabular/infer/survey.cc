// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/survey.h"

#include <algorithm>
#include <optional>
#include <span>

#include "base/env/env.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/json/json_chunk.h"
#include "formats/input/tabular/json/json_source.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular {
namespace {

bool is_same_type_name(std::string_view left, std::string_view right) {
  const std::string one = match_key(left);
  const std::string other = match_key(right);
  return !one.empty() && (one == other || is_plural_of(one, other) || is_plural_of(other, one));
}

/// Reads the rows of one input into the survey.
class InputSurveyor {
 public:
  /// `known_names`: the names of the other inputs, which may be node types.
  InputSurveyor(Survey& survey, std::size_t index, const Input& input, bool has_records,
                std::vector<std::string> known_names, load::Warnings& warnings)
      : survey_(survey),
        index_(index),
        file_(input.name),
        options_(input.options),
        has_records_(has_records),
        known_names_(std::move(known_names)),
        warnings_(warnings) {}

  Status read(Chunk& chunk) {
    columns_ = &chunk.columns();
    if (header_.fields.empty() || chunk.is_json()) BRAID_TRY(read_header(chunk));
    while (!survey_.is_schemaless) {
      BRAID_ASSIGN(const bool has_row, chunk.next(row_));
      if (!has_row) break;
      if (row_.fault) return *row_.fault;
      if (header_.skips(row_)) continue;
      if (const Status added = add_row(); !added) return added.error().with("line", row_.line);
    }
    return Unit{};
  }

 private:
  static constexpr std::size_t kTypesMax = 1'024;
  static constexpr std::size_t kLeadingColumns = 4;

  struct Target {
    TypeSurvey* type = nullptr;
    /// For each column of the chunk; nullptr until it is needed.
    std::vector<ColumnSurvey*> columns;
  };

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

  Status read_header(Chunk& chunk) {
    BRAID_ASSIGN(header_, TableHeader::of(chunk, options_, warnings_));
    targets_.clear();
    target_ = nullptr;
    survey_.is_schemaless = survey_.is_schemaless || header_.is_schemaless_export();
    const bool names_endpoints = read_file_name() && !header_.is_mixed && header_.id == kNoColumn;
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
      if (!is_edge && (is_named_by_file || type.is_named_by_file)) return type.is_called(name);
      return match_key(type.source_name) == match_key(name);
    });
    const bool is_new = found == types.end();
    if (is_new && types.size() == kTypesMax) {
      return Error(ErrorCode::resource_limit, "the files have too many different types")
          .with("limit", kTypesMax)
          .with("remedy", "give the rows one type with --type, or use a schemaless graph");
    }
    TypeSurvey& type = is_new ? types.emplace_back() : *found;
    if (is_new || (type.is_named_by_file && !is_named_by_file)) {
      type.source_name = name;
      type.file = file_;
      type.is_named_by_file = is_named_by_file;
      type.is_edge = is_edge;
    }
    if (is_edge || header_.has_row_types() || header_.id != kNoColumn) type.is_undecided = false;
    type.has_records = type.has_records || has_records_;
    if (header_.id != kNoColumn) type.spaces.emplace(header_.space_of(header_.id));
    type.inputs.insert(index_);
    target_->type = &type;
    return Unit{};
  }

  ColumnSurvey* existing_column(std::size_t index) const {
    const HeaderField& field = header_.fields[index];
    const auto& bound = target_->columns;
    ColumnSurvey* similar = nullptr;
    for (ColumnSurvey& column : target_->type->columns) {
      const bool is_positional = header_.is_headerless && field.is_unnamed;
      if (column.field.name == field.name && !is_positional) return &column;
      if (similar != nullptr || has_records_ || column.file == file_ ||
          (column.field.key != field.key && !is_positional))
        continue;
      if (std::find(bound.begin(), bound.end(), &column) == bound.end() &&
          (is_positional || header_.find(column.field.name) == kNoColumn ||
           header_.find(column.field.name) == index))
        similar = &column;
    }
    return similar;
  }

  Status bind(std::size_t index) {
    const HeaderField& field = header_.fields[index];
    TypeSurvey& type = *target_->type;
    ColumnSurvey* column = existing_column(index);
    if (column == nullptr) {
      if (type.columns.size() == kJsonColumnsMax) {
        return Error(ErrorCode::resource_limit, "a type has too many different columns")
            .with("limit", kJsonColumnsMax);
      }
      column = &type.columns.emplace_back();
      column->field = field;
      column->file = file_;
      const bool may_identify = type.columns.size() <= kLeadingColumns ||
                                key_name_rank(type, field) > 0 || field.key.ends_with("id") ||
                                is_endpoint_name(field.key);
      const bool has_ids = type.is_edge || (header_.id != kNoColumn && !has_records_);
      column->is_tracked = has_ids ? field.key == "id" || index == header_.id : may_identify;
    } else if (std::count(target_->columns.begin(), target_->columns.end(), column) > 0) {
      return column_error(ErrorCode::type_error, "two columns have the same name", field.column,
                          "use --skip-column or --rename with the number of one of them");
    }
    column->profile.declare(field, (*columns_)[index]);
    target_->columns[index] = column;
    return Unit{};
  }

  LinkSurvey& link_for(const std::array<std::string, 2>& types) {
    const auto [entry, is_new] =
        target_->type->links.try_emplace({index_, types[0] + '>' + types[1]});
    for (std::size_t side = 0; is_new && side < 2; ++side) {
      const HeaderField& field = header_.fields[side == 0 ? header_.from : header_.to];
      entry->second[side] = {types[side], field.space, field.column, file_, {}};
    }
    return entry->second;
  }

  void add_id(std::size_t column, ValueSet& set) {
    if (column != kNoColumn && !header_.lacks(row_.cells[column]))
      set.add(cell_id(row_.cells[column], buffer_));
  }

  Status select_by_row() {
    const bool is_edge = header_.is_edge_row(row_);
    header_.names_of(row_, is_edge, names_);
    if (has_records_ &&
        (row_.cells[header_.id].kind == Cell::Kind::kJson ||
         (!is_edge && row_.cells[header_.labels.front()].kind != Cell::Kind::kString))) {
      survey_.is_schemaless = true;
      return Unit{};
    }
    if (names_.empty() || is_forced_) {
      BRAID_TRY(select(name_, is_edge, options_.type.empty()));
      std::erase_if(names_,
                    [&](const std::string& name) { return target_->type->is_called(name); });
    } else {
      BRAID_TRY(select(names_.front(), is_edge, false));
      std::erase(names_, std::string(names_.front()));
    }
    if (is_edge || names_.empty()) return Unit{};
    ++target_->type->labelled_rows;
    target_->type->labels_max = std::max(target_->type->labels_max, names_.size());
    return Unit{};
  }

  Status add_row() {
    if (header_.has_row_types()) BRAID_TRY(select_by_row());
    if (survey_.is_schemaless) return Unit{};
    if (target_ == nullptr) BRAID_TRY(select(name_, false, options_.type.empty()));
    TypeSurvey& type = *target_->type;
    ++type.rows;
    const bool has_id = header_.id != kNoColumn && !header_.lacks(row_.cells[header_.id]);
    add_id(has_id ? header_.id : header_.identity, type.ids);
    if (type.is_edge) {
      std::array<std::string, 2> types = stated_;
      if (header_.from_type != kNoColumn)
        types[0] = cell_text(row_.cells[header_.from_type], buffer_);
      if (header_.to_type != kNoColumn) types[1] = cell_text(row_.cells[header_.to_type], buffer_);
      LinkSurvey& link = link_for(types);
      add_id(header_.from, link[0].values);
      add_id(header_.to, link[1].values);
    }
    for (std::size_t i = 0; i < header_.fields.size(); ++i) {
      const Cell& cell = row_.cells[i];
      if (cell.kind == Cell::Kind::kAbsent || !header_.fields[i].holds_property(type.is_edge))
        continue;
      const bool is_null = header_.lacks(cell);
      if (target_->columns[i] == nullptr && (!is_null || header_.is_json)) BRAID_TRY(bind(i));
      if (is_null) continue;
      ColumnSurvey& column = *target_->columns[i];
      column.profile.add(cell, header_.fields[i], (*columns_)[i], row_.line);
      if (column.is_tracked) add_id(i, column.values);
    }
    return Unit{};
  }

  Survey& survey_;
  std::size_t index_;
  std::string file_;
  InputOptions options_;
  bool has_records_;
  std::vector<std::string> known_names_;
  load::Warnings& warnings_;
  TableHeader header_;
  const Columns* columns_ = nullptr;
  /// The type of rows that name none, or of all rows if `is_forced_`.
  std::string name_;
  bool is_forced_ = false;
  std::array<std::string, 2> stated_;
  std::map<std::pair<bool, std::string>, Target> targets_;
  Target* target_ = nullptr;
  Row row_;
  std::vector<std::string> names_;
  std::string buffer_;
};

std::vector<ValueSet*> value_sets_of(Survey& survey) {
  std::vector<ValueSet*> sets;
  for (TypeSurvey& type : survey.types) {
    sets.push_back(&type.ids);
    for (ColumnSurvey& column : type.columns) sets.push_back(&column.values);
    for (auto& [name, link] : type.links)
      sets.insert(sets.end(), {&link[0].values, &link[1].values});
  }
  return sets;
}

void limit_value_sets(Survey& survey, std::uint64_t bytes_max) {
  constexpr std::size_t kSampleBytesMin = 4'096;
  const std::vector<ValueSet*> sets = value_sets_of(survey);
  while (!sets.empty()) {
    std::uint64_t bytes = 0;
    ValueSet* largest = sets.front();
    for (ValueSet* set : sets) {
      bytes += set->memory_bytes();
      if (set->memory_bytes() > largest->memory_bytes()) largest = set;
    }
    if (bytes <= bytes_max || largest->memory_bytes() <= kSampleBytesMin) return;
    largest->halve();
  }
}

Status survey_input(Input input, std::size_t index, InputOpener& opener,
                    std::vector<std::string> names, Survey& survey) {
  load::Warnings warnings;
  Input described{.name = input.name, .bytes = {}, .options = input.options};
  described.memory_bytes = input.memory_bytes;
  BRAID_ASSIGN(OpenedInput opened, opener.open(std::move(input), warnings));
  const bool has_records = opened.table == nullptr;
  if (has_records) {
    described.options = {.values = described.options.values};  // a load ignores the others
    described.bytes = std::move(opened.records);
    opened.table = records_as_table(described);
  }
  for (const TypeSurvey& type : survey.types) {
    if (!type.is_edge) names.push_back(type.source_name);
  }
  InputSurveyor surveyor(survey, index, described, has_records, std::move(names), warnings);
  while (!survey.is_schemaless) {
    BRAID_ASSIGN(const std::unique_ptr<Chunk> chunk, opened.table->next());
    if (chunk == nullptr) break;
    BRAID_TRY(surveyor.read(*chunk));
    limit_value_sets(survey, described.memory_bytes);
  }
  for (const LoadWarning& warning : warnings.all())
    survey.proposal.input_warnings.emplace_back(warning).file = described.name;
  return Unit{};
}

}  // namespace

std::string TypeSurvey::valid_name() const {
  return is_named_by_file && !is_edge ? node_type_name_of(source_name) : type_name_of(source_name);
}

bool TypeSurvey::is_called(std::string_view name) const {
  return is_same_type_name(source_name, name);
}

Status survey_sources(std::vector<LoadSource> sources, const InferOptions& options,
                      Survey& survey) {
  InputOpener opener(env::real_env());
  opener.announce(sources);
  std::set<std::string> names;
  for (const LoadSource& source : sources) {
    survey.proposal.options.push_back(source.options ? *source.options : InputOptions());
    const bool has_type = source.options && !source.options->type.empty();
    names.insert(has_type ? source.options->type : join_words(file_words(source.name)));
  }
  for (std::size_t i = 0; i < sources.size() && !survey.is_schemaless; ++i) {
    const std::string file = sources[i].name;
    if (!sources[i].read)
      return Error(ErrorCode::bad_request, "the source has no read function").with("file", file);
    BRAID_ASSIGN(Input input, input_of(std::move(sources[i])));
    input.elements_max = options.memory_bytes / load::kElementPeakBytes;
    input.memory_bytes = options.memory_bytes / 3;  // sets are copied as they grow
    const Status read =
        survey_input(std::move(input), i, opener, {names.begin(), names.end()}, survey);
    if (!read) return naming_file(read.error(), file);
  }
  bool is_sampled = false;
  for (ValueSet* set : value_sets_of(survey)) {
    set->compact();
    is_sampled = is_sampled || set->is_sampled();
  }
  if (is_sampled) {
    survey.proposal.warnings.push_back(
        {"sampled",
         "keys and endpoints were determined from a sample; raise --memory to check all values"});
  }
  return Unit{};
}

}  // namespace braid::tabular
