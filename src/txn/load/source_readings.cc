// SPDX-License-Identifier: Apache-2.0
#include "txn/load/source_readings.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "base/env/cache.h"
#include "base/util/ascii.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/commit/clone_state.h"
#include "txn/history/side_marks.h"
#include "txn/load/adopted_loads.h"
#include "txn/write/branch_operation.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

/// The sources of a branch at one of its commits.
struct SourcesAtCommit {
  manifest::CommitRef commit;
  /// Those of SourceVersions.
  std::vector<Position> versions;
  Position last_undo;
  std::shared_ptr<const Suppliers> all;
};
using SourceCache = env::Cache<std::pair<std::string, BranchIncarnation>, SourcesAtCommit>;

/// Its entries are checked against the history, so a graph that is restored finds none of them.
SourceCache& source_cache() {
  static SourceCache cache;
  return cache;
}

/// Enters only the loads after `known`. Nothing if other commits since then have changed sources.
Result<std::optional<Suppliers>> continued_sources(const history::Store& store,
                                                   const history::CommitView& head,
                                                   const merge::SourceVersions& versions,
                                                   const SourcesAtCommit& known) {
  if (known.versions != versions.to_supersede || known.last_undo != versions.last_undo ||
      known.commit.position > head.branch.head->position)
    return std::optional<Suppliers>();
  const Result<history::CommitLinks> links = history::links_at(store, known.commit.position);
  if (!links || links->meta.id != known.commit.id) return std::optional<Suppliers>();
  const merge::SourceVersions seen{.current = {{.loads = {known.commit.position}}}};
  BRAID_ASSIGN(merge::BasePlan plan, merge::plan_base(store, head, seen));
  Suppliers all = *known.all;
  merge::enter_loads(store, std::move(plan.loads), all);
  return std::optional(std::move(all));
}

Result<std::shared_ptr<const Suppliers>> cached_sources(const history::Store& store,
                                                        const history::CommitView& head,
                                                        const merge::SourceVersions& versions) {
  const std::pair key(store.graph.to_string(), head.branch.incarnation);
  const bool is_cached = head.branch.incarnation != BranchIncarnation{};
  std::optional<SourcesAtCommit> known;
  if (is_cached) {
    SourceCache::Access cache(source_cache());
    if (const auto found = cache.find(key); found != cache.end()) known = cache.use(found);
  }
  std::optional<Suppliers> all;
  if (known) {
    BRAID_ASSIGN(all, continued_sources(store, head, versions, *known));
  }
  if (!all) {
    BRAID_ASSIGN(all, merge::sources_of(store, head));
  }
  const env::CacheCost cost{.bytes = 4 * all->encode().size()};
  auto shared = std::make_shared<const Suppliers>(*std::move(all));
  if (!is_cached) return shared;
  SourceCache::Access cache(source_cache());
  if (const auto found = cache.find(key); found != cache.end()) cache.erase(found);
  cache.add(key, {*head.branch.head, versions.to_supersede, versions.last_undo, shared}, cost);
  return shared;
}

/// Those of the origin at the last download, with the clone's loads since.
Result<std::shared_ptr<const Suppliers>> sources_in_clone(const history::Store& store,
                                                          const history::CommitView& head,
                                                          const commit::CloneState& clone) {
  BRAID_ASSIGN(Suppliers all, Suppliers::decode(clone.sources));
  BRAID_ASSIGN(const history::Revision shared,
               history::find_by_prefix(*head.root, clone.shared.to_string()));
  const Position seen = shared.value_or(manifest::CommitRef()).position;
  BRAID_ASSIGN(merge::BasePlan plan,
               merge::plan_base(store, head, {.current = {{.loads = {seen}}}}));
  merge::enter_loads(store, std::move(plan.loads), all);
  return std::make_shared<const Suppliers>(std::move(all));
}

std::optional<std::uint64_t> source_of_input(const Suppliers& all, const StatedInput& input,
                                             const std::string* refreshed) {
  const std::string& name =
      input.source.empty() && refreshed != nullptr ? *refreshed : input.source;
  return find_source(all, {name, {input.reading}}, refreshed != nullptr);
}

tabular::KnownSource known_source(const Source& source, tabular::StoredOptions options,
                                  const std::string& location) {
  // Records and the tables of a set show no way to read a table, unless they have options.
  const bool has_say = source.has_one_type || !tabular::reading_options(options.head).empty();
  return {std::move(options), location, has_say ? source.types : std::set<std::string>()};
}

}  // namespace

bool has_stored_options(const Source& source) {
  return std::ranges::any_of(source.readings, [](const Reading& each) {
    return each.options.size() > tabular::other_options(each.options).size();
  });
}

Result<BranchSources> sources_with_options(const history::Store& store,
                                           const history::CommitView& head) {
  BranchSources found;
  if (!head.branch.head) return found;
  const history::AncestryIndex index(store, *head.root);
  BRAID_ASSIGN(const auto marks,
               history::SideMarks::of(index, history::lineage_of(head.branch), {}));
  BRAID_ASSIGN(found.is_marked, marks.has_commit_with(table::MarkKind::kSupplied));
  BRAID_ASSIGN(const auto clone, commit::read_clone_state(*head.root));
  if (clone && !clone->sources.empty()) {
    BRAID_ASSIGN(found.all, sources_in_clone(store, head, *clone));
    return found;
  }
  if (!found.is_marked && head.root->branch(manifest::kSourceBranch) == nullptr) return found;
  BRAID_ASSIGN(const merge::SourceVersions versions, merge::source_versions(store, head));
  bool has_any = found.is_marked;
  for (std::size_t i = 0; !has_any && i < versions.current.size(); ++i) {
    BRAID_ASSIGN(const SupplyState state,
                 merge::state_of_base(index, {.current = {versions.current[i]}}, {}, false));
    has_any = std::ranges::any_of(state.suppliers.by_id, [](const auto& entry) {
      return has_stored_options(entry.second.source);
    });
  }
  if (!has_any) return found;
  BRAID_ASSIGN(found.all, cached_sources(store, head, versions));
  return found;
}

Result<std::string> sources_for_clone(const history::Store& store,
                                      const history::CommitView& head) {
  BRAID_ASSIGN(const BranchSources found, sources_with_options(store, head));
  if (found.all == nullptr) return std::string();
  Suppliers sent;
  for (const auto& [id, each] : found.all->by_id) {
    if (each.source.is_dropped) continue;
    Supplier& own = sent.by_id[id] = {.name = each.name, .source = each.source};
    own.source.principals.clear();
  }
  return sent.encode();
}

Result<BranchSources> sources_for_load(const Writer& writer, const LoadOptions& options) {
  BRAID_ASSIGN(const auto root, writer.root());
  BRAID_ASSIGN(const manifest::Branch branch, target_of(writer, *root, options));
  const history::Store& store = writer.store();
  return sources_with_options(store, {root, branch, history::image_of(store, root, branch)});
}

std::shared_ptr<const tabular::KnownSources> known_sources(std::shared_ptr<const Suppliers> all,
                                                           const std::string& folder,
                                                           const std::string* refreshed) {
  if (all == nullptr) return nullptr;
  tabular::KnownSources known;
  for (const auto& entry : all->by_id) {
    const Source& source = entry.second.source;
    for (const Reading& each : source.readings)
      known.all.push_back(
          known_source(source, tabular::StoredOptions::of(each.options), each.location));
  }
  const auto name = refreshed == nullptr ? std::nullopt : std::optional(*refreshed);
  known.find = [all = std::move(all), folder,
                name](const InputOptions& options) -> std::optional<tabular::KnownSource> {
    const StatedInput input =
        stated_input(options.origin.value_or(InputOrigin()), options.directory, folder);
    const auto id = source_of_input(*all, input, name ? &*name : nullptr);
    if (!id) return std::nullopt;
    const Source& source = all->by_id.at(*id).source;
    // Frames do not continue the options of files, nor files those of frames.
    if (std::ranges::count(source.readings, input.reading.is_frame(), &Reading::is_frame) == 0)
      return std::nullopt;
    tabular::KnownSource own =
        known_source(source, options_of(source, input.reading), input.reading.location);
    const bool is_one_file = input.reading.is_frame() || input.file == input.reading.location;
    if (is_one_file && source.has_one_type && source.readings.size() == 1)
      own.header = source.header;
    return own;
  };
  return std::make_shared<const tabular::KnownSources>(std::move(known));
}

LoadSource with_row_options(LoadSource input, const Suppliers& all, const std::string& folder,
                            const std::string& stated_source) {
  if (input.options != nullptr && input.options->origin) return input;
  const StatedInput stated = stated_input(input, folder);
  const auto id = source_of_input(all, stated, &stated_source);
  if (!id) return input;
  const SourceOptions stored = tabular::without_replaced(
      row_options_for(all.by_id.at(*id).source, stated.reading), stated.reading.options);
  if (stored.empty()) return input;
  InputOptions options = input.options != nullptr ? *input.options : InputOptions();
  options.origin = tabular::origin_of(input);
  for (const tabular::Option& each : stored) {
    tabular::apply_option(each, options);
    options.origin->options.push_back(each);
  }
  return input.with(std::move(options));
}

void add_read_spellings(PlannedRows& load) {
  std::map<std::string, std::vector<tabular::OptionList>> by_type;
  for (const InputPlace& place : load.places) {
    const tabular::TableOptions& table = place.stated.learned.table;
    if (!table.options.empty()) by_type[table.type].push_back(table.options);
  }
  for (std::size_t i = load.plan.size(); !by_type.empty() && i-- > 0;) {
    const auto tables = by_type.find(load.plan[i].labels.front());
    if (tables == by_type.end()) continue;
    schema::NamedDeclaration plan = load.plan[i];
    std::erase_if(plan.clauses, [](const schema::LoadClause& each) {
      return base::is_one_of(each.word, {"decimal_mark", "date_order", "spelling", "rename"});
    });
    for (const auto& [name, value] : tabular::agreed_options(tables->second)) {
      if (name == "decimal_mark" || name == "date_order") schema::add_clause(plan, {name, {value}});
      if (name != tabular::kSpelling && name != "rename") continue;
      if (const auto names = tabular::name_pair_of(value))
        schema::add_clause(plan, {name, {names->first, names->second}});
    }
    load.plan.erase(i);
    load.plan.push_back(std::move(plan));
  }
}

}  // namespace braid::write
