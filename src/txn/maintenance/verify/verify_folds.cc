// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify_folds.h"

#include <iterator>
#include <utility>

#include "storage/index/index_store.h"

namespace braid::verify {

class VerifiedFolds::Comparison {
 public:
  Comparison(VerifiedFolds& folds, Position record, TableId table, const Lineage& lineage)
      : folds_(folds),
        rows_(folds.rows_),
        record_(record),
        table_(table),
        lineage_(lineage),
        is_unknown_(rows_.is_unknown(table, lineage)),
        candidates_(folds.scratch_) {}

  /// Whether the files have exactly the table's rows.
  Result<bool> run(const std::vector<File>& files) {
    std::map<std::string_view, File> base = read_base();
    for (const File& file : files) {
      const auto before = base.find(pin_of(file).object);
      if (before == base.end() || before->second.position != file.position) {
        BRAID_TRY(add_rows(file, true));
        continue;
      }
      BRAID_TRY(add_kept(before->second, file));
      base.erase(before);
    }
    for (const auto& [object, file] : base) BRAID_TRY(add_rows(file, false));
    std::vector<RowVersion> found;
    for (ScratchMap::Cursor at(candidates_, {}); at.valid(); found.clear()) {
      const std::string id(base::ByteReader(at.value()).bytes());
      const std::string key = RowVersions::key_of(table_, id);
      for (; at.starts_with(key); at.next()) {
        base::ByteReader in(at.value());
        in.bytes();
        if (in.remaining() > 0) found.push_back(RowVersion::decode(in.raw(in.remaining())));
      }
      BRAID_TRY(find_kept(id, found));
      BRAID_TRY(compare_row(key, id, found));
    }
    return is_sound_;
  }

 private:
  using Deletes = std::shared_ptr<const table::DeletionVector>;

  const table::Pin& pin_of(const File& file) const { return *rows_.source(file.source).pin; }

  Result<Deletes> deletes_of(const File& file) const {
    if (file.deletes == nullptr) return Deletes();
    return folds_.fragments_.deletes({file.position, rows_.source(file.source).pin, file.deletes});
  }

  /// `version`: empty, or an encoded row of the fold.
  void add(std::string_view id, std::string_view version = {}) {
    base::ByteWriter value;
    value.bytes(id);
    value.raw(version);
    candidates_.put(with_numbers(RowVersions::key_of(table_, id), {version.empty() ? 0 : added_}),
                    value.view());
  }

  /// Returns the files by object, and adds the rows that commits have changed.
  std::map<std::string_view, File> read_base() {
    std::map<std::string_view, File> base;
    for (const manifest::Fork& step : lineage_) {
      Position folded;
      auto at = folds_.files_.lower_bound(std::tuple(table_, step.branch, step.position));
      const auto end = folds_.files_.upper_bound(std::tuple(table_, step.branch, Position{}));
      for (; at != end && folded == Position{}; ++at) {
        for (const File& file : at->second.files) base.emplace(pin_of(file).object, file);
        if (at->second.is_fold) folded = std::get<Position>(at->first);
      }
      const std::string branch = with_numbers(RowVersions::key_of(table_), {step.branch.value});
      const std::string last = with_numbers(branch, {step.position.value + 1});
      for (ScratchMap::Cursor row(folds_.changed_, with_numbers(branch, {folded.value + 1}));
           row.valid() && row.key() < last; row.next())
        add(row.key().substr(last.size()));
      if (folded != Position{}) break;
    }
    return base;
  }

  RowVersion version_of(const File& file, std::optional<Position> stamp,
                        std::uint32_t ordinal) const {
    return {lineage_.front().branch, lineage_.front().position, stamp.value_or(file.position),
            file.source, ordinal};
  }

  Status add_rows(const File& file, bool is_in_fold) {
    ++added_;
    BRAID_ASSIGN(const Deletes deletes, deletes_of(file));
    const RowVersions::Source& from = rows_.source(file.source);
    BRAID_ASSIGN(auto rows,
                 folds_.fragments_.uncached_fragment(*from.pin, from.type, from.is_edge));
    table::FragmentCursor cursor(std::move(rows));
    BRAID_TRY(cursor.seek(""));
    while (cursor.valid() && folds_.scratch_->step()) {
      if (deletes == nullptr || !deletes->contains(cursor.ordinal())) {
        BRAID_ASSIGN(const auto stamp, cursor.stamp());
        add(cursor.id(), is_in_fold ? version_of(file, stamp, cursor.ordinal()).encode() : "");
      }
      BRAID_TRY(cursor.next());
    }
    return Unit{};
  }

  /// Adds the rows that only one of the two deletion vectors has.
  Status add_kept(const File& before, const File& file) {
    BRAID_ASSIGN(const Deletes earlier, deletes_of(before));
    BRAID_ASSIGN(const Deletes later, deletes_of(file));
    kept_.emplace_back(file, later);
    for (const auto& [one, other] : {std::pair(earlier, later), std::pair(later, earlier)}) {
      if (one == nullptr || one == other) continue;
      BRAID_ASSIGN(const auto rows, rows_.open(file.source));
      for (const std::uint32_t ordinal : one->ordinals()) {
        if (other != nullptr && other->contains(ordinal)) continue;
        BRAID_ASSIGN(const table::FragmentPlace place, rows->place_of(ordinal));
        BRAID_ASSIGN(const std::string id, rows->id_at(place));
        add(id);
      }
    }
    return Unit{};
  }

  Status find_kept(const std::string& id, std::vector<RowVersion>& found) {
    for (const auto& [file, deletes] : kept_) {
      if (!pin_of(file).may_have(id)) continue;
      BRAID_ASSIGN(const auto rows, rows_.open(file.source));
      BRAID_ASSIGN(const auto place, rows->find(id));
      if (!place) continue;
      BRAID_ASSIGN(const std::uint32_t ordinal, rows->ordinal_of(*place));
      if (deletes != nullptr && deletes->contains(ordinal)) continue;
      BRAID_ASSIGN(const auto stamp, rows->stamp(*place));
      found.push_back(version_of(file, stamp, ordinal));
    }
    return Unit{};
  }

  Status compare_row(const std::string& key, const std::string& id,
                     const std::vector<RowVersion>& found) {
    const auto report = [&](const char* what) -> Status {
      Error error = Error(ErrorCode::corrupt, what)
                        .with("position", record_.value)
                        .with("table", table_.value)
                        .with("id", id);
      if (found.size() > 1) error = error.with("object", rows_.source(found[1].source).pin->object);
      folds_.note_(error);
      is_sound_ = false;
      return Unit{};
    };
    if (found.size() > 1) return report("a fold has a row twice");
    const RowVersion committed = rows_.find(key, lineage_);
    if (found.empty() && !committed.is_live()) return Unit{};
    const RowVersion folded = found.empty() ? version_of({}, Position{}, 0) : found.front();
    if (folded.stamp > folded.position)
      return report("a fold has a row that is younger than it is");
    if (is_unknown_ && (found.empty() || folded.stamp > committed.stamp)) {
      rows_.put(key, folded);  // an expired commit has changed it
      return Unit{};
    }
    if (found.empty()) return report("a fold lacks a row");
    if (!committed.is_live()) return report("a fold has a row that is not there");
    const schema::RecordType& type = *rows_.source(folded.source).type;
    BRAID_ASSIGN(const table::RowImage expected, rows_.read(committed, type));
    BRAID_ASSIGN(const table::RowImage actual, rows_.read(folded, type));
    if (folded.stamp == committed.stamp && actual == expected) return Unit{};
    return report("a fold has another row than was committed");
  }

  VerifiedFolds& folds_;
  RowVersions& rows_;
  Position record_;
  TableId table_;
  const Lineage& lineage_;
  bool is_unknown_;
  bool is_sound_ = true;
  /// The ids to compare, with their rows in the files that the base lacks.
  ScratchMap candidates_;
  std::uint64_t added_ = 0;
  /// The files that the base has too.
  std::vector<std::pair<File, Deletes>> kept_;
};

Status VerifiedFolds::check_file(const RowVersions::Source& file) {
  const table::Pin& pin = *file.pin;
  if (const auto known = checked_.find(pin.object); known != checked_.end()) return known->second;
  BRAID_TRY(Status(scratch_->poll()));
  Status whole = fragments_.verify(pin, file.type, file.is_edge);
  checked_.emplace(pin.object, whole);
  if (!whole) return whole;
  BRAID_ASSIGN(const auto rows, fragments_.uncached_fragment(pin, file.type, file.is_edge));
  const Status secondary = fragments_.indexes().verify(pin, *rows, *file.type);
  if (!secondary) note_(secondary.error());
  if (!file.is_edge) return Unit{};
  const Status index = fragments_.verify_index(pin, file.type);  // G5
  if (!index) note_(index.error());
  return Unit{};
}

void VerifiedFolds::add_pinned(std::size_t source, const manifest::Fork& commit) {
  files_[{rows_.source(source).type->id, commit.branch, commit.position}].files.push_back(
      {source, commit.position});
}

void VerifiedFolds::add_changed(TableId table, const manifest::Fork& commit,
                                const std::string& id) {
  changed_.put(
      with_numbers(RowVersions::key_of(table), {commit.branch.value, commit.position.value}) + id);
}

Status VerifiedFolds::compare(Position record, const table::Fold& fold, const Lineage& lineage,
                              const std::shared_ptr<const schema::Catalog>& catalog) {
  const schema::RecordType* const type = table::type_of(catalog->schema(), fold.table);
  if (type == nullptr && !fold.fragments.empty()) {
    return Error(ErrorCode::corrupt, "a fold names a table that is not there")
        .with("position", record.value);
  }
  if (type == nullptr) return Unit{};  // it ends the history of a dropped table (T19)
  const bool is_edge = catalog->schema().edge_type(fold.table) != nullptr;
  std::vector<File> files;
  for (const table::PinnedFragment& pinned : fold.fragments) {
    const RowVersions::Source file{pinned.pin, {catalog, type}, is_edge};
    Status whole = check_file(file);
    if (whole && pinned.deletes != nullptr) {
      const auto [known, is_new] = checked_.emplace(pinned.deletes->object, Unit{});
      if (is_new) known->second = fragments_.verify_deletes(pinned);
      whole = known->second;
    }
    if (!whole) note_(whole.error());
    if (whole) files.push_back({rows_.number_of(file), pinned.position, pinned.deletes});
  }
  if (files.size() < fold.fragments.size()) return Unit{};
  BRAID_ASSIGN(const bool is_sound, Comparison(*this, record, fold.table, lineage).run(files));
  // After it has supplied rows, no earlier fold describes the table.
  if (is_sound || rows_.is_unknown(fold.table, lineage))
    files_[{fold.table, fold.branch, fold.up_to}] = {std::move(files), true};
  rows_.set_unknown(fold.table, lineage, false);
  return Unit{};
}

}  // namespace braid::verify
