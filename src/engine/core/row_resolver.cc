// SPDX-License-Identifier: Apache-2.0
#include "engine/core/row_resolver.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/quoting.h"
#include "base/util/references.h"
#include "base/util/utf8.h"
#include "base/value/value_text.h"
#include "engine/core/label_keys.h"
#include "storage/index/secondary.h"
#include "storage/manifest/commit_meta.h"
#include "storage/table/effects.h"
#include "storage/table/named_constraints.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/record.h"
#include "txn/history/branches.h"
#include "txn/history/feed.h"

namespace braid::engine {
namespace {

constexpr std::size_t kAmbiguousRowsListed = 10;

/// Tells how rows fit one name.
class NameMatcher {
 public:
  /// Both outlive this object.
  NameMatcher(const LabelKeys& keys, const RowName& name)
      : keys_(keys),
        name_(name),
        readings_(keys.readings_of(name.id)),
        ids_(keys.spaced_ids(name.id)) {
    ids_.insert(name.id);
  }

  const std::vector<LabelKeys::Reading>& readings() const { return readings_; }
  /// The ids that can fit without a key.
  const std::set<std::string>& ids() const { return ids_; }

  FoundRow match(const std::string& id, std::span<const std::string> labels,
                 const Value::Object& properties) const {
    return {.fit = fit_of(id, labels, properties),
            .id = id,
            .labels = fmt::format("{}", fmt::join(labels, ":")),
            .has_other_label = !keys_.fits(labels)};
  }
  FoundRow match(const table::RowImage& row) const {
    return match(row.id, table::labels_or_type(row), table::schemaless_properties(row));
  }
  /// A deletion has no labels, and cleanup may have left nothing else of the row. An inferred ID
  /// space still tells the label.
  FoundRow match_deleted(const std::string& id) const {
    if (id == name_.id || !id.starts_with('~') || !ids_.contains(id)) return {};
    return {RowFit::kSpacedId, id, name_.type};
  }

 private:
  RowFit fit_of(const std::string& id, std::span<const std::string> labels,
                const Value::Object& properties) const {
    if (!keys_.fits(labels)) return RowFit::kNone;
    for (const std::string& tuple : keys_.tuples_of(properties)) {
      if (std::ranges::count(readings_, tuple, &LabelKeys::Reading::tuple) > 0) return RowFit::kKey;
    }
    if (id == name_.id) return RowFit::kLabelAndId;
    return ids_.contains(id) ? RowFit::kSpacedId : RowFit::kNone;
  }

  const LabelKeys& keys_;
  const RowName& name_;
  std::vector<LabelKeys::Reading> readings_;
  std::set<std::string> ids_;
};

/// Until a row fits, `best` has the name's id, and tells whether a row of another label has it.
void keep_better_row(FoundRow& best, FoundRow other) {
  const bool has_only_the_id =
      best.fit == RowFit::kNone && other.has_other_label && other.id == best.id;
  if (other.fit < best.fit || has_only_the_id) best = std::move(other);
}

/// Finds the best row of one schemaless image.
class ImageSearch {
 public:
  ImageSearch(const history::Store& store, const table::Image& image, const RowName& name)
      : store_(store),
        image_(image),
        name_(name),
        type_(schemaless_table(image.schema(), name.is_edge)),
        keys_(name.type, name.is_edge),
        best_{.id = name.id} {
    keys_.add(image.schema());
  }

  Result<FoundRow> run() {
    const NameMatcher matcher(keys_, name_);
    BRAID_TRY(examine(matcher, name_.id));
    if (best_.fit == RowFit::kKey) return best_;
    for (const std::string& id : matcher.ids()) BRAID_TRY(examine(matcher, id));
    for (const LabelKeys::Reading& reading : matcher.readings())
      BRAID_TRY(reading.key->unique ? find_unique(matcher, reading) : find_equal(matcher, reading));
    if (holders_.size() > 1) return ambiguous_name(name_, holders_);
    return best_;
  }

 private:
  Status examine(const NameMatcher& matcher, const std::string& id) {
    BRAID_TRY(store_.step_row());
    BRAID_ASSIGN(const auto stored, image_.row(type_.id, id));
    if (!stored) return Unit{};
    FoundRow found = matcher.match(stored->row);
    if (found.fit == RowFit::kKey && std::ranges::count(holders_, id, &FoundRow::id) == 0)
      holders_.push_back(found);
    keep_better_row(best_, std::move(found));
    return Unit{};
  }

  Status find_unique(const NameMatcher& matcher, const LabelKeys::Reading& reading) {
    const std::vector<schema::Member>& members = type_.uniques[*reading.key->unique];
    const std::vector<std::string>& names = reading.key->properties;
    table::RowImage row;
    row.values.resize(type_.properties.size());
    for (const schema::Member& member : members) {
      const auto at = std::ranges::find(names, member.name) - names.begin();
      table::assign_member(row.values, member,
                           member.kind == schema::Member::Kind::label
                               ? Value(true)
                               : reading.values[static_cast<std::size_t>(at)]);
    }
    const std::optional<std::string> tuple = table::unique_tuple(type_, members, row);
    if (!tuple) return Unit{};
    BRAID_ASSIGN(const auto holder, image_.unique_holder(type_.id, *reading.key->unique, *tuple));
    return holder ? examine(matcher, *holder) : Unit{};
  }

  // The id of a row that a statement created does not show its planned key.
  Status find_equal(const NameMatcher& matcher, const LabelKeys::Reading& reading) {
    const index::Lookup lookup{.table = type_.id,
                               .properties = {reading.key->properties.front()},
                               .equal = {reading.values.front()}};
    BRAID_ASSIGN(const auto cursor, index::open(image_, lookup, store_.fragments.indexes()));
    while (holders_.size() <= kAmbiguousRowsListed) {
      BRAID_ASSIGN(const auto next, cursor->next());
      if (!next) break;
      BRAID_TRY(examine(matcher, next->id));
    }
    return Unit{};
  }

  const history::Store& store_;
  const table::Image& image_;
  const RowName& name_;
  const schema::RecordType& type_;
  LabelKeys keys_;
  FoundRow best_;
  /// The rows that have the key.
  std::vector<FoundRow> holders_;
};

/// Compares the stored versions of the nodes, or of the edges, with many names in one pass.
class VersionSearch {
 public:
  using Found = std::vector<std::map<std::string, FoundRow>>;

  VersionSearch(const history::Store& store, const manifest::Root& root, bool is_edge, Found& found)
      : store_(store),
        root_(root),
        is_edge_(is_edge),
        schema_(root.catalogs->at(manifest::kFirstCatalog)->schema()),
        type_(schema_, &schemaless_table(*schema_, is_edge)),
        found_(found) {}

  /// `number` is the place of the name's result. The name outlives this object.
  void add(std::span<const schema::Schema* const> schemas, const RowName& name,
           std::size_t number) {
    const auto [at, is_new] = labels_.try_emplace(name.type, name.type, is_edge_);
    Label& label = at->second;
    if (is_new) {
      for (const schema::Schema* const schema : schemas) label.keys.add(*schema);
    }
    const NameMatcher& matcher = matchers_.try_emplace(number, label.keys, name).first->second;
    for (const std::string& id : matcher.ids()) by_id_.emplace(id, number);
    for (const LabelKeys::Reading& reading : matcher.readings())
      label.by_tuple.emplace(reading.tuple, number);
    has_keys_ = has_keys_ || !matcher.readings().empty();
  }

  Status run() {
    if (matchers_.empty()) return Unit{};
    BRAID_TRY(store_.log.read(
        store_.log.first(), root_.position, [&](const log::Record& record) -> Status {
          BRAID_TRY(store_.step_commit());
          return visit_logged_rows(root_, record, [&](TableId table, const table::RowImage& row) {
            if (table == type_->id) examine(row, record.position);
          });
        }));
    std::set<std::string> seen;
    for (const table::PinnedFragment& file : root_.layers->all()) {
      if (file.pin->table == type_->id && seen.insert(file.pin->object).second)
        BRAID_TRY(search_file(file));
    }
    return Unit{};
  }

 private:
  struct Label {
    Label(const std::string& label, bool is_edge) : keys(label, is_edge) {}
    LabelKeys keys;
    std::multimap<std::string, std::size_t> by_tuple;
  };

  Status search_file(const table::PinnedFragment& file) {
    BRAID_ASSIGN(const auto rows, store_.fragments.uncached_fragment(*file.pin, type_, is_edge_));
    const auto take = [&](const Result<table::FragmentRow>& stored) -> Status {
      if (!stored) return stored.error();
      examine(stored->row, stored->stamp.value_or(file.position));
      return store_.step_row();
    };
    if (!has_keys_) {
      for (const auto& [id, number] : by_id_) {
        if (!file.pin->may_have(id)) continue;
        BRAID_ASSIGN(const auto place, rows->find(id));
        if (place) BRAID_TRY(take(rows->read(*place)));
      }
      return Unit{};
    }
    table::FragmentCursor cursor(rows);
    BRAID_TRY(cursor.seek(""));
    while (cursor.valid()) {
      BRAID_TRY(take(cursor.row()));
      BRAID_TRY(cursor.next());
    }
    return Unit{};
  }

  void examine(const table::RowImage& row, Position position) {
    const bool is_deletion = std::ranges::all_of(row.values, &Value::is_null);
    const auto compare = [&](auto numbers) {
      for (auto at = numbers.first; at != numbers.second; ++at) {
        const NameMatcher& matcher = matchers_.at(at->second);
        FoundRow version = is_deletion ? matcher.match_deleted(row.id) : matcher.match(row);
        if (version.fit == RowFit::kNone && !version.has_other_label) continue;
        version.position = position;
        FoundRow& best = found_[at->second][row.id];
        const bool has_other_label = best.has_other_label || version.has_other_label;
        if (version.fit < best.fit || (version.fit == best.fit && position > best.position))
          best = std::move(version);
        best.has_other_label = has_other_label;
      }
    };
    compare(by_id_.equal_range(row.id));
    if (!has_keys_ || is_deletion) return;
    const std::vector<std::string> labels = table::labels_or_type(row);
    for (const auto& [name, label] : labels_) {
      if (!label.keys.fits(labels)) continue;
      for (const std::string& tuple : label.keys.tuples_of(table::schemaless_properties(row)))
        compare(label.by_tuple.equal_range(tuple));
    }
  }

  const history::Store& store_;
  const manifest::Root& root_;
  const bool is_edge_;
  const std::shared_ptr<const schema::Schema> schema_;
  const std::shared_ptr<const schema::RecordType> type_;
  Found& found_;
  std::map<std::string, Label> labels_;
  std::map<std::size_t, NameMatcher> matchers_;
  std::multimap<std::string, std::size_t> by_id_;
  bool has_keys_ = false;
};

/// The best fit of the versions that a commit's history shows the caller of one id.
Result<FoundRow> best_past_version(const history::Store& store, const manifest::Root& root,
                                   const manifest::CommitRef& at, const NameMatcher& matcher,
                                   const RowName& row) {
  BRAID_ASSIGN(const RowHistory past,
               history::row_history(store, root, row, {.revision = at.id.to_string()}));
  FoundRow best{.id = row.id};
  for (const RowHistory::Entry& entry : past.entries) {
    for (const auto* const state : {&entry.change.after, &entry.change.before}) {
      if (!*state) continue;
      const auto labels = row.is_edge ? std::span(&entry.change.type, 1) : (*state)->labels;
      keep_better_row(best, matcher.match(row.id, labels, (*state)->properties));
    }
  }
  if (!past.entries.empty()) keep_better_row(best, matcher.match_deleted(row.id));
  return best;
}

/// A text of the user or the graph, cut so that a message fits into an HTTP header.
std::string shortened_name(std::string_view text) { return base::excerpt(text, 60); }

Result<FoundRow> refuse_other_label(const RowName& name, FoundRow row) {
  if (row.fit != RowFit::kNone || !row.has_other_label) return row;
  const std::string_view noun = name.is_edge ? "type" : "label";
  return Error(ErrorCode::not_found,
               fmt::format(
                   "there is no {} \"{}\"; the {} with this id has {}", shortened_name(name.type),
                   shortened_name(name.id), name.is_edge ? "edge" : "node",
                   row.labels.empty() ? "no label"
                                      : fmt::format("the {} {}", noun, shortened_name(row.labels))))
      .with("type", name.type)
      .with("id", name.id)
      .with("remedy", fmt::format("check the {} and the key, or select by the id alone with "
                                  "{} <= '{}'> <= '{}'>"_refs,
                                  noun, name.is_edge ? "<edge>"_refs : "<node>"_refs, kAnyLabel,
                                  base::hint_name(name.id, "ID")));
}

}  // namespace

Result<FoundRow> resolve_row(const history::Store& store,
                             std::span<const table::Image* const> images, const RowName& name) {
  FoundRow best{.id = name.id};
  for (const table::Image* const image : images) {
    if (!image->schema().is_schemaless() || best.fit == RowFit::kKey) continue;
    BRAID_ASSIGN(FoundRow found, ImageSearch(store, *image, name).run());
    keep_better_row(best, std::move(found));
  }
  return refuse_other_label(name, std::move(best));
}

Result<FoundRow> resolve_past_row(const history::Store& store, const manifest::Root& root,
                                  const history::Revision& at, const RowName& name) {
  FoundRow best{.id = name.id};
  LabelKeys keys(name.type, name.is_edge);
  if (!at || keys.is_any()) return best;
  BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store, at->position));
  const schema::Schema* const schema = &root.catalogs->schema_at(links.meta.catalog);
  if (!schema->is_schemaless()) return best;
  if (const auto view = history::view_of(store, root, at)) {
    BRAID_ASSIGN(best, ImageSearch(store, view->image, name).run());
  } else if (view.error().code() != ErrorCode::history_reclaimed) {
    return view.error();
  }
  if (best.fit != RowFit::kNone) return best;

  keys.add(*schema);
  const NameMatcher matcher(keys, name);
  const auto consider = [&](const std::string& id) -> Status {
    BRAID_ASSIGN(FoundRow found,
                 best_past_version(store, root, *at, matcher, {name.type, id, name.is_edge}));
    keep_better_row(best, std::move(found));
    return Unit{};
  };
  for (const std::string& id : matcher.ids()) BRAID_TRY(consider(id));
  if (best.fit != RowFit::kNone || matcher.readings().empty())
    return refuse_other_label(name, std::move(best));
  // The stored versions only suggest ids. They may be hidden, or belong to another branch.
  BRAID_ASSIGN(const auto stored, find_stored_rows(store, root, {&schema, 1}, {&name, 1}));
  std::set<std::pair<Position, std::string>, std::greater<>> holders;
  for (const auto& [id, row] : stored.front()) {
    if (row.fit == RowFit::kKey) holders.emplace(row.position, id);
  }
  for (const auto& [position, id] : holders) {
    if (best.fit != RowFit::kKey) BRAID_TRY(consider(id));
  }
  return refuse_other_label(name, std::move(best));
}

Result<std::vector<std::map<std::string, FoundRow>>> find_stored_rows(
    const history::Store& store, const manifest::Root& root,
    std::span<const schema::Schema* const> schemas, std::span<const RowName> names) {
  VersionSearch::Found found(names.size());
  for (const bool is_edge : {false, true}) {
    VersionSearch search(store, root, is_edge, found);
    for (std::size_t i = 0; i < names.size(); ++i) {
      if (names[i].is_edge == is_edge) search.add(schemas, names[i], i);
    }
    BRAID_TRY(search.run());
  }
  return found;
}

Error ambiguous_name(const RowName& name, std::span<const FoundRow> rows) {
  const std::string_view field = name.is_edge ? "<edge>"_refs : "<node>"_refs;
  Value::List ids;
  std::vector<std::string> choices;
  for (const FoundRow& row : rows.first(std::min(rows.size(), kAmbiguousRowsListed))) {
    ids.emplace_back(row.id);
    choices.push_back(fmt::format("{} <= '{}'> <= '{}'> for the {} with this {}"_refs, field,
                                  kAnyLabel, base::hint_name(row.id, "ID"),
                                  row.labels.empty() ? "row" : row.labels,
                                  row.id == name.id ? "id" : "key"));
  }
  std::string list;
  columnar::append_json(list, std::move(ids));
  return Error(ErrorCode::bad_request,
               fmt::format("{} \"{}\" names more than one {}", shortened_name(name.type),
                           shortened_name(name.id), name.is_edge ? "edge" : "node"))
      .with("type", name.type)
      .with("id", name.id)
      .with("ids", list)
      .with("remedy", fmt::format("select by the id alone: {}", fmt::join(choices, ", or ")));
}

Result<const schema::Schema*> schema_of_changes(const manifest::Root& root,
                                                const log::Record& record) {
  const auto* const bound = record.section(state::number_of(state::SectionTag::bound));
  // The change set of a confirmed bulk write has no rows.
  if (bound == nullptr) return &root.catalogs->schema_at(manifest::kFirstCatalog);
  BRAID_ASSIGN(const manifest::CommitMeta meta, manifest::decode_commit_meta(*bound));
  if (root.catalogs->has(meta.catalog)) return &root.catalogs->schema_at(meta.catalog);
  return Error(ErrorCode::corrupt, "a commit names a schema that does not exist")
      .with("position", record.position.value);
}

Status visit_logged_rows(const manifest::Root& root, const log::Record& record,
                         const RowVersionVisitor& visit) {
  const auto* const body = record.section(state::number_of(state::SectionTag::changes));
  if (body == nullptr || body->empty() || commit::is_reduced(record, state::SectionTag::changes) ||
      record.type == state::number_of(state::RecordType::intent_confirmed))
    return Unit{};
  BRAID_ASSIGN(const schema::Schema* const schema, schema_of_changes(root, record));
  BRAID_ASSIGN(const table::ChangeSet changes, table::decode_change_set(*body, *schema));
  for (const table::TableChanges& changed : changes.tables) {
    for (const table::RowChange& change : changed.rows) visit(changed.table, change.row);
  }
  return Unit{};
}

}  // namespace braid::engine
