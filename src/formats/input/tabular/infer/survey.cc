// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/survey.h"

#include <algorithm>
#include <span>

#include "base/env/env.h"
#include "base/util/warnings.h"
#include "formats/input/decompress.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/json/json_source.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/row_ids.h"
#include "formats/input/tabular/row_mapper.h"

namespace braid::tabular::infer {
namespace {

std::vector<ValueSet*> value_sets_of(Survey& survey) {
  std::vector<ValueSet*> sets;
  for (TypeSurvey& type : survey.types) {
    sets.push_back(&type.ids);
    for (ColumnSurvey& column : type.columns)
      sets.insert(sets.end(), {&column.values, &column.elements});
    for (auto& [tuple, values] : type.tuples) sets.push_back(&values);
    for (auto& [name, link] : type.links)
      sets.insert(sets.end(), {&link[0].values, &link[1].values});
  }
  return sets;
}

class SourceSurveyor {
 public:
  SourceSurveyor(std::span<const LoadSource> sources, const InferOptions& options, Survey& survey)
      : options_(options), survey_(survey), opener_(env::real_env()) {
    opener_.announce(sources);
    for (const LoadSource& source : sources) {
      InputOptions& own =
          survey.proposal.options.emplace_back(source.options ? *source.options : InputOptions());
      if (!own.origin) survey.revisions.without_origin.insert(survey.proposal.options.size() - 1);
      own.origin = origin_of(source);
      // It may name a column of any type.
      if (!own.references.empty()) survey.revisions.doubts_declared_types = true;
      names_.insert(own.type.empty() ? join_words(file_words(source.name)) : own.type);
    }
  }

  Status read(std::size_t index, LoadSource source) {
    if (!source.read) return Error(ErrorCode::bad_request, "the source has no read function");
    BRAID_ASSIGN(Input input, input_of(std::move(source)));
    load::count_decoder_memory(input.bytes, survey_.context.hold);
    BRAID_TRY(choose_reading(input, survey_.context.plan));
    found_ = {};
    input.found = &found_;
    ValueOptions& values = survey_.proposal.options[index].values;
    values = input.options.values;
    // As an option, the stored order would no longer yield to the file.
    if (input.planned.date_order != DateOrder::kDetect) values.date_order = DateOrder::kDetect;
    input.elements_max = options_.memory_bytes / load::kElementPeakBytes;
    input.memory_bytes = set_bytes_max();
    // A schema depends on the nulls in lists. Bad rows and the ids of rows have all their values.
    input.skips_bulky_values = options_.is_schemaless && !survey_.revisions.doubts_declared_types &&
                               !options_.skip_bad_rows && !names_row_ids(input.options);
    input.record_bytes_max = std::clamp<std::uint64_t>(
        options_.memory_bytes / 4, kLoadMemoryBytesMin / 4, input.record_bytes_max);
    input.poll = [this] { return report(); };
    input.bytes = [this, next = std::move(input.bytes)](char* out,
                                                        std::size_t size) -> Result<std::size_t> {
      BRAID_ASSIGN(const std::size_t count, next(out, size));
      progress_.bytes_read += count;
      BRAID_TRY(report());
      return count;
    };
    input.has_node = [this](const std::string& id, bool /*is_unlabelled*/) {
      ValueSet one;
      one.add(id);
      one.compact();
      return std::ranges::any_of(survey_.context.stored.by_label, [&](const auto& each) {
        return one.share_in(each.second.ids) > 0;
      });
    };
    load::Warnings warnings;
    return opener_.for_each_table(std::move(input), warnings, [&](InputTable& table) {
      const Status done = read_table(index, table, warnings);
      return done ? done : naming_file(done.error(), table.name);
    });
  }
  Status check_options() const { return opener_.check_options(); }
  const LoadProgress& progress() const { return progress_; }

 private:
  /// Sets are copied as they grow.
  std::uint64_t set_bytes_max() const { return options_.memory_bytes / 3; }
  Status report() const {
    return options_.progress ? options_.progress(progress_) : Status(Unit{});
  }

  Status read_table(std::size_t index, InputTable& input, load::Warnings& warnings) {
    TableSurvey& table = survey_.tables.emplace_back();
    table.source = index;
    table.name = input.name;
    table.found = found_;
    if (input.info != nullptr) table.info = *input.info;
    const auto revised = survey_.revisions.options.find({index, table.info.name});
    table.options = revised == survey_.revisions.options.end() ? survey_.proposal.options[index]
                                                               : revised->second;
    const std::string& member = table.options.json_rows;
    std::tie(table.role, table.family) =
        role_of_file(member.empty() ? table.name : table.name + '/' + member);
    table.has_records = input.table == nullptr;
    Input records{table.name, std::move(input.records), {.values = table.options.values}};
    records.memory_bytes = set_bytes_max();
    const std::unique_ptr<TableSource> rows =
        table.has_records ? records_as_table(records) : std::move(input.table);
    std::vector<std::string> names(names_.begin(), names_.end());
    for (const TypeSurvey& type : survey_.types) {
      if (!type.is_edge) names.push_back(type.source_name);
    }
    const auto after_chunk = [&, before = progress_.rows_parsed]() -> Status {
      const std::uint64_t bytes = limit_value_sets(value_sets_of(survey_), set_bytes_max());
      if (bytes > held_bytes_)
        BRAID_TRY(survey_.context.hold(bytes - std::exchange(held_bytes_, bytes)));
      progress_.rows_parsed = before + table.rows;
      return report();
    };
    BRAID_TRY(survey_table(*rows, options_, std::move(names), warnings, after_chunk, survey_));
    for (const load::Warning& warning : warnings.all()) {
      load::Warning& kept = survey_.input_warnings.emplace_back(warning);
      if (kept.file.empty()) kept.file = table.name;
    }
    return Unit{};
  }

  const InferOptions& options_;
  Survey& survey_;
  InputOpener opener_;
  std::set<std::string> names_;
  Findings found_;
  LoadProgress progress_;
  std::uint64_t held_bytes_ = 0;
};

}  // namespace

std::string TypeSurvey::valid_name() const {
  return is_named_by_file && !is_edge ? node_type_name_of(source_name) : type_name_of(source_name);
}

bool TypeSurvey::is_called(std::string_view text) const {
  return is_same_type_name(source_name, text) || is_same_type_name(short_name, text);
}

Status Survey::poll() const {
  if (polled_ && report) polled_ = report();
  return polled_;
}

void Survey::warn(base::WarningCode kind, std::string message, const std::string& file,
                  const std::string& column) {
  for (; indexed_warnings_ < warnings.size(); ++indexed_warnings_) {
    const load::Warning& known = warnings[indexed_warnings_];
    warned_.emplace(base::with_marker(known.message, base::kMarker), known.file, known.column);
  }
  if (!warned_.contains({message, file, column}))
    warnings.push_back({kind, std::move(message), file, 0, column});
}

InputOptions& Survey::revise(std::size_t table) {
  revisions.is_pending = true;
  const TableSurvey& own = tables[table];
  revisions.first_options.try_emplace({own.source, own.info.name}, list_options(own.options));
  return revisions.options.try_emplace({own.source, own.info.name}, own.options).first->second;
}

void Survey::require_schemaless(const std::string& reason, const std::string& file) {
  if (!std::exchange(is_schemaless, true))
    warn("schemaless", "the graph is schemaless, because " + reason, file);
}

Status survey_sources(std::vector<LoadSource> sources, const InferOptions& options,
                      Survey& survey) {
  SourceSurveyor surveyor(sources, options, survey);
  for (std::size_t i = 0; i < sources.size(); ++i) {
    const std::string file = sources[i].name;
    const Status read = surveyor.read(i, std::move(sources[i]));
    if (!read) return naming_file(read.error(), file);
  }
  BRAID_TRY(surveyor.check_options());
  if (options.progress)
    survey.report = [&options, progress = surveyor.progress()] {
      return options.progress(progress);
    };
  bool is_sampled = false;
  for (ValueSet* set : value_sets_of(survey)) {
    set->compact();
    is_sampled = is_sampled || set->is_sampled();
  }
  for (TypeSurvey& type : survey.types) {
    for (ColumnSurvey& column : type.columns) {
      if (column.profile.lacks_evidence()) survey.revisions.doubt_declared_types();
      column.values.remove("");
      for (const std::string& word : column.profile.null_words()) column.values.remove(word);
    }
  }
  if (is_sampled) {
    survey.warnings.push_back({"sampled",
                               "keys and endpoints were determined from a sample; raise "
                               "<memory> to check all values"_refs});
  }
  return Unit{};
}

}  // namespace braid::tabular::infer
