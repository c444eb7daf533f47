// SPDX-License-Identifier: Apache-2.0
#include "txn/load/schema_of_load.h"

#include <algorithm>
#include <iterator>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/random.h"
#include "base/util/references.h"
#include "storage/fragments/run_file.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/parser.h"
#include "storage/schema/printer.h"
#include "storage/state/keys.h"
#include "storage/table/effects.h"
#include "txn/history/diff_candidates.h"
#include "txn/history/visible_domains.h"
#include "txn/merge/interface_merge.h"
#include "txn/merge/revision_commit.h"
#include "txn/merge/temporary_fragments.h"
#include "txn/migration/migration.h"
#include "txn/migration/schema_successor.h"
#include "txn/write/sorted_uniques.h"
#include "txn/write/working_memory.h"

namespace braid::merge {
namespace {

/// Above the ordinals of the load's own files.
constexpr std::size_t kFirstMigratedFile = 1'000'000'000;

Error more_than_widening(const std::string& what) {
  return Error(ErrorCode::bad_request, "a load can only add to the schema and widen it; " + what)
      .with("field", "schema")
      .with("remedy", "make this change with `<@schema apply>` first"_refs);
}

std::string text_without_plan(schema::Document document) {
  for (std::size_t i = document.named.size(); i-- > 0;) {
    if (document.named[i].is_plan()) document.named.erase(i);
  }
  return schema::print(document);
}

Status check_base_schema(const std::string& text, const schema::Catalog& stored) {
  if (text.empty() || text == stored.text()) return Unit{};
  BRAID_ASSIGN(schema::Document base, schema::parse(text));
  if (text_without_plan(std::move(base)) == text_without_plan(stored.schema().document()))
    return Unit{};
  return write::overtaken_load_schema();
}

bool adds_or_widens(const SchemaChange& change, const schema::Schema& later) {
  using Kind = SchemaChange::Kind;
  if (change.before.starts_with("load ") || change.after.starts_with("load ")) return true;
  if (change.before.starts_with("@key") && change.after.empty()) return true;  // see keeps_ids()
  if (change.kind == Kind::kAlter)
    return change.before.empty() && change.after.starts_with("@index");
  if (change.property.empty()) return change.kind == Kind::kAdd;
  if (change.kind == Kind::kDrop || change.kind == Kind::kRename) return false;
  const schema::RecordType* type = later.node_type(change.type);
  if (change.is_edge) type = later.edge_type(change.type);
  const columnar::PropertyType& is = type->property(change.property)->type;
  if (change.kind == Kind::kAdd) return is.nullable;
  if (change.after != to_string(is)) return false;  // a constraint
  // Any other type needs a property without values, which next_catalog() checks.
  return change.kind == Kind::kRelax || (is.shape != columnar::Shape::enumeration &&
                                         (is.nullable || !change.before.ends_with('?')));
}

/// `later` continues the ids of `earlier`.
Status check_only_grows(const schema::Schema& earlier, const schema::Schema& later) {
  if (earlier.is_schemaless() != later.is_schemaless())
    return more_than_widening("it cannot convert between a schemaless and a typed graph");
  for (const SchemaChange& change : schema::list_changes(earlier, later)) {
    if (adds_or_widens(change, later)) continue;
    const auto shown = [](const std::string& text) { return text.empty() ? "nothing" : text; };
    return more_than_widening(fmt::format("{}{}{} would change from {} to {}", change.type,
                                          change.property.empty() ? "" : ".", change.property,
                                          shown(change.before), shown(change.after)))
        .with("type", change.type);
  }
  for (const schema::TypeRef type : schema::types_of(later)) {
    const schema::RecordType* const was = table::type_of(earlier, type->id);
    if (was != nullptr && !schema::keeps_ids(*was, *type.record, later)) {
      return more_than_widening("the new key of " + type->name +
                                " would change the ids of its rows")
          .with("type", type->name);
    }
  }
  const Interfaces kept = interfaces_of(later);
  for (const auto& entry : interfaces_of(earlier)) {
    if (!kept.contains(entry.first))
      return more_than_widening("the interface " + entry.first + " would be dropped");
  }
  return Unit{};
}

/// The branch's declarations, and the plans of `given` for other types and for those that lose
/// their `@key`. Its other plans may be old.
schema::NamedList with_new_plans(const schema::Schema& stored, const schema::Schema& given) {
  schema::NamedList named = stored.document().named;
  for (const schema::NamedDeclaration& each : given.document().named) {
    const schema::NodeType* const was = each.is_plan() ? stored.node_type(each.labels[0]) : nullptr;
    const schema::NodeType* const is = was == nullptr ? nullptr : given.node_type(was->id);
    const bool loses_key = is != nullptr && was->is_keyed() && !is->is_keyed() && !each.is_edge;
    const auto earlier = std::ranges::find(named, each.name, &schema::NamedDeclaration::name);
    if (loses_key && earlier != named.end()) named.erase(earlier.index());
    if (each.is_plan() && (loses_key || stored.named(each.name) == nullptr)) named.push_back(each);
  }
  return named;
}

/// The ids that the files of a load have, asked for in ascending order within each table.
class LoadedIds {
 public:
  /// All outlive it.
  LoadedIds(const history::Store& store, const std::vector<table::Pin>& pins,
            const std::shared_ptr<const schema::Catalog>& catalog)
      : store_(store), pins_(pins), catalog_(catalog) {}

  Result<bool> contains(TableId table, const std::string& id) {
    if (table != table_) BRAID_TRY(open(table));
    if (next_ && next_->first < id) {
      BRAID_TRY(ids_.skip_to(id));
      BRAID_ASSIGN(next_, ids_.next());
    }
    return next_ && next_->first == id;
  }

 private:
  Status open(TableId table) {
    table_ = table;
    ids_ = history::IdMerge();
    const schema::Schema& types = catalog_->schema();
    for (const table::Pin& pin : pins_) {
      if (pin.table != table) continue;
      BRAID_ASSIGN(auto fragment,
                   store_.fragments.uncached_fragment(pin, {catalog_, table::type_of(types, table)},
                                                      types.edge_type(table) != nullptr));
      BRAID_TRY(ids_.add(0, std::move(fragment)));
    }
    BRAID_ASSIGN(next_, ids_.next());
    return Unit{};
  }

  const history::Store& store_;
  const std::vector<table::Pin>& pins_;
  const std::shared_ptr<const schema::Catalog>& catalog_;
  TableId table_;
  history::IdMerge ids_;
  std::optional<history::IdMerge::Entry> next_;
};

/// A branch at one root, with the result of a migration that is not committed.
class MigratedBranch {
 public:
  MigratedBranch(const history::Store& store, std::shared_ptr<const manifest::Root> root,
                 const manifest::Branch& branch, std::shared_ptr<const schema::Catalog> catalog)
      : store_(store),
        root_(std::move(root)),
        branch_(branch),
        catalog_(std::move(catalog)),
        migration_(store, history::image_of(store, root_, branch), catalog_),
        files_(store.fragments, env::make_ulid(store.env.clock, store.env.random)),
        layers_(root_->layers) {}

  /// Call it once, first.
  Status prepare() {
    SchemaPlan plan;
    BRAID_ASSIGN(const ViolationList violations, migration_.check(plan, 1));
    // A concurrent commit has filled a property that was empty.
    if (!plan.dropped_data.empty()) return write::overtaken_load_schema();
    if (violations.count > 0) {
      const Violation& first = violations.first.front();
      return Error(ErrorCode::constraint_violation,
                   "a stored row does not fit the load's schema: " + first.message)
          .with("constraint", first.constraint)
          .with("type", first.type_name())
          .with("id", first.id)
          .with("violations", violations.count)
          .with("remedy", "update or delete this row, or give the property another type");
    }
    if (migration_.tables_written().empty()) return Unit{};
    const std::uint64_t bytes = std::min(std::uint64_t{8} << 20U, write::working_bytes(store_) / 8);
    auto uniques = std::make_shared<env::RecordSorter>(
        env::RecordSorter::Limits{bytes, bytes},
        fragments::spill_to(store_.fragments, env::make_ulid(store_.env.clock, store_.env.random)));
    env::RecordSorter::Writer entries(*uniques);
    for (const TableId table : migration_.tables_written()) BRAID_TRY(replace(table, entries));
    BRAID_TRY(entries.flush());
    BRAID_TRY(uniques->finish([this] { return store_.poll(); }));
    uniques_ = write::sorted_unique_entries(std::move(uniques));
    return Unit{};
  }

  bool is_at(const manifest::Root& root, const manifest::Branch& branch) const {
    return !is_written_ && root.position == root_->position &&
           branch.incarnation == branch_.incarnation;
  }
  /// A migration has only one second pass.
  void note_written() { is_written_ = true; }
  Migration& migration() { return migration_; }
  BranchIncarnation branch() const { return branch_.incarnation; }

  /// As if the next record were the migration.
  table::Image image() const {
    const Position next = root_->position.next();
    std::vector<table::LineageStep> lineage = root_->lineage(branch_);
    state::StateView view = root_->view();
    if (uniques_ != nullptr) {
      lineage.front().up_to = next;
      view = {root_->overlay->with({next, next}, {}, {{next, uniques_}}), root_->state};
    }
    table::Image made(std::move(view), std::move(lineage),
                      std::make_shared<const table::SchemaVersion>(
                          next, catalog_, root_->catalogs->at(branch_.catalog)),
                      store_.changes, {layers_, &files_});
    made.set_has_branches(root_->branches.has_several());
    return made;
  }

 private:
  /// Gives the table a fold with its migrated rows, and adds their unique entries.
  Status replace(TableId table, env::RecordSorter::Writer& entries) {
    const std::shared_ptr<const schema::RecordType> type(catalog_,
                                                         table::type_of(catalog_->schema(), table));
    const bool is_edge = catalog_->schema().edge_type(table) != nullptr;
    const std::uint64_t file_bytes_max =
        std::min(std::uint64_t{64} << 20U, write::working_bytes(store_) / 8);
    auto fold = std::make_shared<table::Fold>(table::Fold{table, branch(), root_->position, {}});
    std::unique_ptr<table::FragmentTarget> file;
    std::uint64_t file_bytes = 0;
    const auto close = [&]() -> Status {
      if (file == nullptr) return Unit{};
      BRAID_ASSIGN(table::Pin pin, std::exchange(file, nullptr)->finish());
      fold->fragments.push_back({fold->up_to, std::make_shared<const table::Pin>(std::move(pin))});
      file_bytes = 0;
      return Unit{};
    };
    BRAID_TRY(migration_.scan_migrated(table, [&](table::StoredRow stored) -> Status {
      for (const std::uint32_t i : table::uniques_for(*type, stored.row)) {
        if (const auto tuple = table::unique_tuple(*type, type->uniques[i], stored.row)) {
          BRAID_TRY(entries.add(
              {state::unique_version_prefix(table, branch(), i, *tuple), 0, stored.row.id}));
        }
      }
      if (file == nullptr) {
        BRAID_ASSIGN(file, files_.begin(type, is_edge, {.with_stamps = true}));
      }
      file_bytes += stored_bytes(stored.row);
      BRAID_TRY(file->append({std::move(stored.row), {}, stored.stamp}));
      return file_bytes < file_bytes_max ? Status(Unit{}) : close();
    }));
    BRAID_TRY(close());
    layers_ = layers_->with(std::move(fold));
    return Unit{};
  }

  const history::Store& store_;
  const std::shared_ptr<const manifest::Root> root_;
  const manifest::Branch branch_;
  const std::shared_ptr<const schema::Catalog> catalog_;
  Migration migration_;
  TemporaryFragments files_;
  std::shared_ptr<const table::Layers> layers_;
  /// Null if no row is written.
  std::shared_ptr<state::BulkEntries> uniques_;
  bool is_written_ = false;
};

class GrownSchema final : public write::LoadSchema {
 public:
  GrownSchema(const write::Writer& writer, history::Store store, const history::CommitView& target,
              std::shared_ptr<const schema::Catalog> catalog)
      : writer_(writer),
        store_(std::move(store)),
        replaced_(target.branch.catalog),
        first_id_(target.root->catalogs->next_id()),
        catalog_(std::move(catalog)) {}

  const std::shared_ptr<const schema::Catalog>& catalog() const override { return catalog_; }
  bool has_free_ids(const manifest::Root& root) const override {
    return catalog_->next_id() == first_id_ || root.catalogs->next_id() == first_id_;
  }

  Result<table::Image> image(const std::shared_ptr<const manifest::Root>& root,
                             const manifest::Branch& branch) override {
    if (branch.catalog != replaced_ || !has_free_ids(*root)) return write::overtaken_load_schema();
    if (latest_ == nullptr || !latest_->is_at(*root, branch)) {
      latest_ = std::make_shared<MigratedBranch>(store_, root, branch, catalog_);
      if (first_ == nullptr) first_ = latest_;
      BRAID_TRY(latest_->prepare());
    }
    return latest_->image();
  }

  bool writes_rows() const override { return !latest_->migration().tables_written().empty(); }

  Status add_rows(const Ulid& operation, write::StagedPieces& staged) override {
    const auto loaded = std::make_shared<LoadedIds>(store_, staged.pins, catalog_);
    Migration& migration = latest_->migration();
    latest_->note_written();
    migration.share_commit(
        [loaded](TableId table, const std::string& id) { return loaded->contains(table, id); });
    BRAID_ASSIGN(WrittenMerge written,
                 migration.write_files(writer_, operation, kFirstMigratedFile));
    migration.share_commit(nullptr);
    std::ranges::move(written.pins, std::back_inserter(staged.pins));
    std::ranges::stable_sort(staged.pins, {}, &table::Pin::table);
    for (const manifest::TableCounts& counts : written.tables) {
      auto at =
          std::ranges::lower_bound(staged.tables, counts.table, {}, &manifest::TableCounts::table);
      if (at == staged.tables.end() || at->table != counts.table)
        at = staged.tables.insert(at, manifest::TableCounts{counts.table});
      at->updated += counts.updated;
    }
    columnar::ContentHash hash;
    std::vector<table::HashPart>& parts = staged.built.changes.hash_parts;
    for (const auto* const list : {&parts, &written.rows.built.changes.hash_parts}) {
      for (const table::HashPart& part : *list) hash.add({part.table, part.property}, part.delta);
    }
    parts.clear();
    for (const auto& [part, delta] : hash.parts())
      parts.push_back({part.table, part.property, delta});
    staged.rows = nullptr;
    BRAID_ASSIGN(
        staged.unique_entries,
        write::sort_unique_entries(store_, staged.pins, {catalog_, &catalog_->schema()},
                                   latest_->branch(), [this] { return writer_.check_open(); }));
    return Unit{};
  }

  void add_reads(table::Footprint& footprint) const override {
    std::vector<TableId>& tables = footprint.tables;
    std::ranges::copy(latest_->migration().tables_read(), std::back_inserter(tables));
    // A predicate would be given rows of the previous schema.
    for (const table::Predicate& predicate : footprint.predicates)
      tables.push_back(predicate.table);
    footprint.predicates.clear();
    std::ranges::sort(tables);
    tables.erase(std::unique(tables.begin(), tables.end()), tables.end());
  }

 private:
  const write::Writer& writer_;
  const history::Store store_;
  /// The record with the branch's catalog, and the graph's next id at that time.
  const Position replaced_;
  const std::uint64_t first_id_;
  const std::shared_ptr<const schema::Catalog> catalog_;
  std::shared_ptr<MigratedBranch> first_;
  std::shared_ptr<MigratedBranch> latest_;
};

}  // namespace

Result<std::unique_ptr<write::LoadSchema>> open_load_schema(
    const write::Writer& writer, const LoadOptions& options,
    const std::shared_ptr<const manifest::Root>& root, const manifest::Branch& branch) {
  std::unique_ptr<write::LoadSchema> opened;
  if (options.schema.empty()) return opened;
  BRAID_TRY(history::require_all_rows(options.caller.get(), "change the schema in a load"));
  history::Store store = history::with_budget(writer.store(), options.caller.get());
  const history::CommitView target{root, branch, history::image_of(store, root, branch)};
  const schema::Catalog& stored = *target.version().catalog;
  BRAID_TRY(check_base_schema(options.base_schema, stored));
  BRAID_ASSIGN(const schema::Catalog given,
               schema::make_catalog(options.schema, {&stored, root->catalogs->next_id()}));
  BRAID_TRY(check_only_grows(stored.schema(), given.schema()));
  schema::Document document = given.schema().document();
  document.named = with_new_plans(stored.schema(), given.schema());
  const std::string text = schema::print(document);
  if (text == stored.text()) return opened;
  BRAID_TRY(writer.authorise(write::Method::apply_schema, options));
  const auto catalog = next_catalog(store, target, text);
  if (!catalog && catalog.error().code() == ErrorCode::unsupported)
    return more_than_widening(std::string(catalog.error().message()));
  if (!catalog) return catalog.error();
  BRAID_TRY(check_callers_schema(options.caller.get(), stored, **catalog));
  opened = std::make_unique<GrownSchema>(writer, std::move(store), target, *catalog);
  return opened;
}

}  // namespace braid::merge
