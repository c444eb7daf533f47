// SPDX-License-Identifier: Apache-2.0
#include "engine/core/sources.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/references.h"
#include "engine/core/graph_calls.h"
#include "engine/core/merges.h"
#include "formats/input/tabular/mapping/names.h"
#include "storage/schema/load_declaration.h"
#include "storage/table/row_hash.h"
#include "txn/load/refresh.h"
#include "txn/load/source_outcomes.h"
#include "txn/load/source_readings.h"

namespace braid::engine {
namespace {

/// Calls `work(core, schema, sources)`.
template <class Value, class Work>
Result<Value> with_sources(const Permit& permit, std::string_view branch, const Work& work) {
  return permit.run({need::read(branch), need::all_rows()}, [&](GraphCore& core) -> Result<Value> {
    BRAID_ASSIGN(auto root, core.root());
    const history::Store store = history::with_budget(core.store(), permit.caller().get());
    BRAID_ASSIGN(const auto target, merge::head_view(store, std::move(root), branch));
    BRAID_ASSIGN(write::Suppliers all, merge::sources_of(store, target));
    BRAID_ASSIGN(all.outcomes,
                 write::latest_outcomes(*target.root, target.branch.incarnation, all));
    return work(core, target.image.schema(), all);
  });
}

/// A source from before format 15 has only the ids of its tables and the hashes of its labels.
std::vector<std::string> types_of(const write::Supplier& supplier, const schema::Schema& schema,
                                  std::uint64_t salt) {
  std::set<std::string> names = supplier.source.types;
  for (const auto& entry : supplier.columns) {
    const schema::RecordType* const type = table::type_of(schema, entry.first.table);
    if (!supplier.source.name.empty() || type == nullptr) continue;
    if (!type->is_schemaless) names.insert(type->name);
    for (const schema::NamedDeclaration& plan : schema::plan_of(schema)) {
      if (table::row_mark_hash(salt, plan.labels.front()) == entry.first.label)
        names.insert(plan.labels.front());
    }
  }
  return {names.begin(), names.end()};
}

/// Gives the spellings of columns as the option that replaces them, and adds the columns if they
/// differ.
void add_shown_options(const SourceOptions& options, SourceOptions& shown) {
  const auto add = [&](tabular::Option option) {
    if (std::ranges::count(shown, option) == 0) shown.push_back(std::move(option));
  };
  std::map<std::string, std::map<std::string, std::vector<std::string>>> spellings;
  for (const tabular::Option& each : options) {
    if (const auto names =
            each.first == tabular::kSpelling ? tabular::name_pair_of(each.second) : std::nullopt) {
      spellings[std::string(tabular::matter_of(each))][names->second].push_back(names->first);
    } else if (!tabular::is_one_of(
                   each.first, {tabular::kHeaderNames, tabular::kSignedColumn, tabular::kWasUtf8,
                                tabular::kBothMarks, tabular::kDelimiters, tabular::kSetByUser}) &&
               each != tabular::Option("delimiter", ",")) {
      add(each);
    }
  }
  for (const auto& [matter, words] : spellings) {
    const std::string_view general = tabular::option_in(options, matter);
    for (const auto& [word, columns] : words) {
      const bool is_for_all = general == word || (general.empty() && words.size() == 1);
      add({matter,
           is_for_all ? word : fmt::format("{} for {}", word, tabular::join_words(columns, ", "))});
    }
  }
}

/// A source without sections is read as the plan of its type says.
SourceOptions shown_options(const write::Source& source, const write::Reading& reading,
                            const schema::Schema& schema) {
  const auto stored = tabular::StoredOptions::of(reading.options);
  SourceOptions shown = tabular::other_options(stored.head);
  for (const tabular::TableOptions& table : stored.tables)
    add_shown_options(stored.completed(table.options), shown);
  if (!stored.tables.empty()) return shown;
  const schema::NamedDeclaration* plan = nullptr;
  for (const bool is_edge : {true, false}) {
    if (plan == nullptr && source.types.size() == 1)
      plan = schema::find_plan(schema.document().named, is_edge, *source.types.begin());
  }
  add_shown_options(
      tabular::options_without_section(stored, tabular::options_in_plan(plan, reading.location)),
      shown);
  return shown;
}

/// The reading options wait in the head until a load has applied them to each table.
SourceOptions changed_options(const SourceOptions& options, const SourceChange& change) {
  auto stored = tabular::StoredOptions::of(options);
  // An empty section keeps the reading clauses of the plan from applying.
  if (change.resets) stored = {.tables = {{}}};
  SourceOptions added = change.options;
  for (const auto& [name, value] : change.options) {
    tabular::erase_option(stored.head, name);
    const tabular::Option flag(tabular::kSetByUser, name);
    const bool names_columns = name.ends_with("_column") || name == "reference";
    if ((tabular::is_reading_option({name, value}) || names_columns) &&
        std::ranges::count(added, flag) == 0)
      added.push_back(flag);
    for (tabular::TableOptions& table : stored.tables) {
      if (!tabular::is_reading_option({name, value})) tabular::erase_option(table.options, name);
    }
  }
  stored.head = tabular::overlaid(std::move(stored.head), added);
  return stored.list();
}

base::Digest digest_of(const SourceChange& change) {
  base::ByteWriter out;
  for (const std::string* const text : {&change.name, &change.location, &change.directory})
    out.bytes(*text);
  for (const bool flag : {change.drops, change.resets, change.allows_loss.has_value(),
                          change.allows_loss.value_or(false)})
    out.u8(flag ? 1 : 0);
  for (const auto& [name, value] : change.options) {
    out.bytes(name);
    out.bytes(value);
  }
  return base::sha256({"source\n", out.view()});
}

Status apply_change(const SourceChange& change, const GraphCore& core, const std::string& actor,
                    write::Suppliers& all) {
  const std::optional<std::uint64_t> id = write::source_named(all, change.name);
  if (!id) return no_source(change.name);
  write::Source& source = all.by_id.at(*id).source;
  if (change.drops) {
    source.drop();
    return Unit{};
  }
  if (change.location.empty() && source.readings.empty() && !change.options.empty()) {
    return Error(ErrorCode::bad_request, "a source without a location has no options")
        .with("remedy", "add <location PATH>"_refs);
  }
  source.allows_loss = change.allows_loss.value_or(source.allows_loss);
  for (write::Reading& reading : source.readings)
    reading.options = changed_options(reading.options, change);
  if (change.location.empty()) return Unit{};
  write::Reading moved = write::reading_at(change.location, change.directory, core.folder());
  moved.options = !source.readings.empty() && !source.readings.front().is_frame()
                      ? source.readings.front().options
                      : changed_options({}, change);
  write::update_source(all, *id,
                       {.name = change.name,
                        .readings = {std::move(moved)},
                        .principals = {commit::principal_of(core.store().graph, actor)},
                        .types = source.types,
                        .header = source.header,
                        .has_one_type = source.has_one_type},
                       /*is_whole=*/true);
  return Unit{};
}

}  // namespace

Error no_source(std::string_view name) {
  return Error(ErrorCode::not_found, fmt::format(R"(the branch has no source "{}")", name))
      .with("source", std::string(name))
      .with("remedy", "\"<@source list>\" shows the names"_refs);
}

Result<std::vector<SourceInfo>> list_sources(const Graph& graph, std::string_view branch,
                                             const std::string& actor) {
  const Permit permit(graph);
  WriteOptions who;
  who.actor = actor;
  const auto list = [&](const GraphCore& core, const schema::Schema& schema,
                        const write::Suppliers& all) {
    const std::string principal =
        commit::principal_of(core.store().graph, (*permit.options(who)).actor);
    std::vector<SourceInfo> infos;
    for (const auto& [id, supplier] : all.by_id) {
      const write::Source& source = supplier.source;
      if (source.is_dropped) continue;
      SourceInfo info{write::name_of(id, supplier),
                      {},
                      types_of(supplier, schema, table::content_hash_salt(core.store().graph)),
                      supplier.rows,
                      source.allows_loss,
                      source.principals.contains(principal)};
      for (const write::Reading& reading : source.readings) {
        const bool is_file = !reading.is_frame();
        info.inputs.push_back(
            {is_file ? reading.location : "", is_file ? write::path_of(reading, core.folder()) : "",
             shown_options(source, reading, schema), tabular::other_options(reading.options)});
      }
      if (const auto found = all.outcomes.find(id); found != all.outcomes.end()) {
        const write::SourceOutcome& last = found->second;
        info.read_ms = last.time_ms;
        info.read_by = core.store().names.find(last.principal).value_or(last.principal);
        info.changes = last.changes;
        info.refusal = last.refusal;
      }
      infos.push_back(std::move(info));
    }
    std::ranges::sort(infos, {}, &SourceInfo::name);
    return infos;
  };
  return with_sources<std::vector<SourceInfo>>(permit, branch, list);
}

Result<std::vector<StoredInput>> stored_inputs(const Graph& graph, std::string_view branch,
                                               const std::vector<RefreshedInput>& inputs,
                                               bool is_retry) {
  const auto complete = [&](const GraphCore& core, const schema::Schema& schema,
                            const write::Suppliers& all) {
    const auto find = [&](const write::StatedInput& stated) {
      return write::find_source(all, {stated.source, {stated.reading}}, /*is_refresh=*/true);
    };
    std::vector<StoredInput> found;
    for (const auto& [input, previous] : inputs) {
      StoredInput& own =
          found.emplace_back(StoredInput{input.options->origin.value_or(InputOrigin())});
      InputOrigin& origin = own.origin;
      const write::StatedInput stated = write::stated_input(input, core.folder());
      std::optional<std::uint64_t> id = find(stated);
      if (!id && previous && origin.source.empty()) {
        id = find(write::stated_input(*previous, core.folder()));
        if (id) origin.source = write::name_of(*id, all.by_id.at(*id));
      }
      if (!id) continue;
      const write::Source& source = all.by_id.at(*id).source;
      write::Reading reading = stated.reading;
      reading.options = origin.options;
      const tabular::StoredOptions stored = write::options_of(source, reading);
      SourceOptions read = tabular::reading_options(origin.options);
      if (is_retry && !tabular::has_option(stored.head, tabular::kSetByUser))
        read = tabular::overlaid(tabular::reading_options(stored.head), read);
      origin.options = write::row_options_for(source, reading);
      origin.options.insert(origin.options.end(), read.begin(), read.end());
      own.source = write::name_of(*id, all.by_id.at(*id));
      own.is_in_place = !reading.is_frame() && std::ranges::count(source.readings, reading.location,
                                                                  &write::Reading::location) > 0;
      own.options = shown_options(source, {reading.kind, reading.location, stored.list()}, schema);
    }
    return found;
  };
  return with_sources<std::vector<StoredInput>>(Permit(graph), branch, complete);
}

Result<std::shared_ptr<const tabular::KnownSources>> sources_for_inference(
    const Graph& graph, const LoadOptions& load) {
  using Known = std::shared_ptr<const tabular::KnownSources>;
  if (load.mode == LoadMode::kRefresh) {
    const auto all = [](const GraphCore& core, const schema::Schema& /*schema*/,
                        const write::Suppliers& sources) {
      const std::string no_name;
      return write::known_sources(std::make_shared<const write::Suppliers>(sources), core.folder(),
                                  &no_name);
    };
    return with_sources<Known>(Permit(graph), load.branch, all);
  }
  return Permit(graph).run(
      {need::change(load.branch, "load")}, [&](GraphCore& core) -> Result<Known> {
        BRAID_ASSIGN(const write::Writer* const writer, core.writer());
        BRAID_ASSIGN(const write::BranchSources sources, write::sources_for_load(*writer, load));
        return write::known_sources(sources.all, core.folder(), nullptr);
      });
}

Result<Receipt> change_source(Graph& graph, const SourceChange& change,
                              const WriteOptions& options) {
  const Permit permit(graph);
  const auto work = [&](GraphCore& core) -> Result<Receipt> {
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    const LoadOptions own{*permit.options(options)};
    const ProgressFunction no_stages;
    const env::Lock no_cleanup_or_refresh(core.pin_mutex());
    merge::Refresh refresh(*writer, core.revision_mutex(), own, no_stages);
    const auto run = [&]() -> Result<MergeResult> {
      BRAID_ASSIGN(auto answer, refresh.answer(digest_of(change)));
      if (answer) return *std::move(answer);
      BRAID_TRY(refresh.prepare(change.name, [&](write::Suppliers& all) {
        return apply_change(change, core, own.actor, all);
      }));
      return run_merge(core, own.branch, [&](const write::Writer&, merge::RevisionLock& lock) {
        return refresh.commit(own.branch, lock);
      });
    };
    const Result<MergeResult> result = run();
    static_cast<void>(refresh.release().ok());  // the next refresh repeats it
    BRAID_TRY(result);
    static_cast<void>(refresh.record_success(/*is_proposal=*/false).ok());  // it is committed
    return result->receipt.value_or(Receipt());
  };
  return permit.run(
      {need::change(options.branch, "load"), need::read(options.branch), need::all_rows()}, work);
}

}  // namespace braid::engine
