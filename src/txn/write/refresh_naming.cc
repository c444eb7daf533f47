// SPDX-License-Identifier: Apache-2.0
// Finds the earlier inputs of which those of a refresh are newer copies. A known path decides at
// once. Otherwise the rows decide: a copy has the same file name, and repeats most of the rows.
// The files of a directory also take the place of those that have left it, if they repeat them.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "txn/write/loaded_inputs.h"
#include "txn/write/refresh_load.h"

namespace braid::write {

class RefreshLoad::Naming {
 public:
  Naming(RefreshLoad& refresh, PlannedRows& load, const table::Image& image)
      : refresh_(refresh), suppliers_(refresh.state_.suppliers), load_(load), image_(image) {}

  Status run() {
    for (std::size_t file = 0; file < refresh_.inputs_.size(); ++file) add_input(file);
    add_blocks();
    find_vanished();
    for (auto& [name, group] : groups_) {
      if (!is_known(group) || !vanished_.empty()) BRAID_TRY(count_shared_rows(group));
    }
    BRAID_TRY(settle_vanished());
    for (auto& [name, group] : groups_) {
      if (!is_known(group)) BRAID_TRY(choose(name, group));
      taken_.insert(suppliers_.id_of(name));
    }
    return Unit{};
  }

 private:
  /// Counts of the rows that an input shares with a supplier.
  struct Shared {
    std::uint64_t all = 0;
    /// Without those that may be another supplier's.
    std::uint64_t certain = 0;
    std::uint64_t equal = 0;
  };
  /// The inputs that have one name.
  struct Group {
    std::string path;
    std::size_t files = 0;
    /// InputName::file of their paths.
    std::set<std::uint64_t> file_names;
    std::optional<std::uint64_t> exact;
    std::vector<std::size_t> blocks;
    std::uint64_t rows = 0;
    bool is_frame = false;
    bool lacks_keys = false;
    std::map<std::uint64_t, Shared> shared;
  };

  void add_input(std::size_t file) {
    const Input& input = refresh_.inputs_[file];
    Group& group = groups_[input.name];
    group.path = input.path;
    ++group.files;
    group.file_names.insert(InputName::of(refresh_.salt_, input.path).file);
    group.exact = suppliers_.find(input.name);
    if (group.exact) taken_.insert(*group.exact);
    if (const InputPlace& place = load_.places[file]; place.is_listed)
      listed_[InputName::of(refresh_.salt_, place.path).folder] = input.path;
    group.is_frame = refresh_.settings_.source.empty() && is_frame_name(input.path);
    const PlannedTable* const table = load_.table_in(file);
    group.lacks_keys = group.lacks_keys || (table != nullptr && table->has_matched_ids);
  }

  void add_blocks() {
    std::size_t ordinal = 0;
    for (std::size_t block = 0; block < load_.rows.block_count() && ordinal < load_.stated_rows;
         ++block) {
      const std::size_t file = load_.rows.file_of_block(block);
      if (file >= refresh_.inputs_.size()) break;
      Group& group = groups_.at(refresh_.inputs_[file].name);
      group.blocks.push_back(block);
      for (const LoadRows::TypeRows& part : load_.rows.types_in(block)) {
        group.rows += part.rows;
        ordinal += part.rows;
      }
    }
  }

  /// The suppliers with its file name that no other input continues.
  std::vector<std::uint64_t> namesakes(const Group& group) const {
    std::vector<std::uint64_t> ids;
    for (const auto& [id, supplier] : suppliers_.by_id) {
      if (supplier.rows > 0 &&
          (id == group.exact ||
           (!taken_.contains(id) && group.file_names.contains(supplier.name.file))))
        ids.push_back(id);
    }
    return ids;
  }

  void find_vanished() {
    if (refresh_.settings_.is_previous) return;
    std::set<InputName> present;
    for (const InputPlace& place : load_.places)
      present.insert(InputName::of(refresh_.salt_, place.path));
    for (const auto& [id, supplier] : suppliers_.by_id) {
      if (supplier.rows > 0 && listed_.contains(supplier.name.folder) &&
          !present.contains(supplier.name) && !taken_.contains(id))
        vanished_.push_back(id);
    }
  }

  /// A directory may also be an inbox, from which each month's file is moved away.
  Status settle_vanished() {
    std::map<std::uint64_t, std::uint64_t> kept_by_folder;
    for (const std::uint64_t id : vanished_) {
      const Supplier& supplier = suppliers_.by_id.at(id);
      std::uint64_t shared = 0;
      for (auto& [name, group] : groups_) shared += group.shared[id].all;
      if (2 * shared > supplier.rows) {
        taken_.insert(id);
        refresh_.absorbed_.insert(id);
      } else {
        kept_by_folder[supplier.name.folder] += supplier.rows;
      }
    }
    for (const auto& [folder, rows] : kept_by_folder) {
      const std::string& file = listed_.at(folder);
      BRAID_TRY(load_.warn(
          {"unknown_source",
           fmt::format("files that have left this directory supplied {} of the rows, and those "
                       "stay; to delete them, refresh each such file without rows, with "
                       "<allow_empty>"_refs,
                       rows),
           file.substr(0, file.rfind('/'))}));
    }
    return Unit{};
  }

  bool is_known(const Group& group) const {
    const Settings& settings = refresh_.settings_;
    if (group.rows == 0 || suppliers_.by_id.empty()) return true;
    return !settings.is_previous && group.exact && (!group.is_frame || settings.follows_previous);
  }

  Status count_shared_rows(Group& group) {
    constexpr std::uint64_t kSampleRows = 4'096;
    std::uint64_t fewest = refresh_.settings_.is_previous ? 0 : group.rows;
    for (const std::uint64_t id : united(namesakes(group), vanished_))
      fewest = std::min(fewest, suppliers_.by_id.at(id).rows);
    const std::uint64_t stride = fewest / kSampleRows + 1;
    table::RowWrite row;
    std::size_t next = 0;
    for (const std::size_t block : group.blocks) {
      BRAID_TRY(load_.limits.go_on());
      BRAID_ASSIGN(const LoadRows::BlockRows rows, load_.rows.block(block));
      for (; next < rows.packed->size(); next += stride) {
        rows.packed->read(next, row);
        BRAID_TRY(count_row(row, stride, group));
      }
      next -= rows.packed->size();
    }
    return Unit{};
  }

  Status count_row(const table::RowWrite& row, std::uint64_t weight, Group& group) const {
    BRAID_ASSIGN(const auto stored, image_.row(row.type->id, final_id_of(row)));
    if (!stored) return Unit{};
    const std::vector<std::string> names = RowFields(row).names();
    const bool is_equal =
        RowFields(row).text_of(names) == RowFields(*row.type, stored->row).text_of(names);
    const bool is_certain = find_claim(refresh_.state_.claims, row.type->id,
                                       refresh_.hash_of(stored->row.id)) != nullptr ||
                            !suppliers_.is_default_unsure(kinds_of(refresh_.salt_, row));
    for (const std::uint64_t id : refresh_.suppliers_of(*row.type, stored->row)) {
      if (!suppliers_.by_id.contains(id)) continue;
      Shared& shared = group.shared[id];
      shared.all += weight;
      shared.certain += is_certain ? weight : 0;
      shared.equal += is_equal ? weight : 0;
    }
    return Unit{};
  }

  /// The one supplier that has exactly the rows of a previous file, whatever its name.
  std::optional<std::uint64_t> twin_of(const Group& group) const {
    std::vector<std::uint64_t> twins;
    for (const auto& [id, shared] : group.shared) {
      if (shared.certain != group.rows || suppliers_.by_id.at(id).rows != group.rows) continue;
      if (id == group.exact) return id;
      if (!taken_.contains(id) && shared.equal > 0) twins.push_back(id);
    }
    return twins.size() == 1 ? std::optional(twins.front()) : std::nullopt;
  }

  /// A few rows that are carried over from the last month do not make a copy.
  bool repeats(const Group& group, std::uint64_t id, std::uint64_t shared) const {
    const std::uint64_t earlier = suppliers_.by_id.at(id).rows;
    if (!group.is_frame) return 2 * shared > earlier;
    if (4 * shared < earlier) return false;
    // The keys of a dictionary name its tables. A single frame has only its type.
    if (id == group.exact) return groups_.size() > 1 || 2 * shared >= std::min(earlier, group.rows);
    return 2 * shared > std::min(earlier, group.rows);
  }

  /// The suppliers that the group continues, the likeliest first.
  std::vector<std::uint64_t> predecessors(Group& group) const {
    std::vector<std::uint64_t> ids = namesakes(group);
    std::ranges::stable_sort(ids, std::greater(),
                             [&](std::uint64_t id) { return group.shared[id].all; });
    std::vector<std::uint64_t> found;
    if (group.exact && !group.is_frame) found.push_back(*group.exact);
    const bool may_join = group.is_frame || group.files > 1;
    for (const std::uint64_t id : ids) {
      if (found.empty() ? repeats(group, id, group.shared[id].all)
                        : may_join && repeats(group, id, group.shared[id].certain))
        found.push_back(id);
    }
    if (const auto twin = twin_of(group); twin && refresh_.settings_.is_previous)
      found.push_back(*twin);
    return found;
  }

  Status choose(const InputName& name, Group& group) {
    const std::vector<std::uint64_t> ids = predecessors(group);
    if (!refresh_.settings_.is_previous)
      BRAID_TRY(ids.empty() ? report_new(group) : report_copy(group, ids.front()));
    if (group.exact && (!ids.empty() || suppliers_.by_id.at(*group.exact).rows > 0))
      suppliers_.set_aside(*group.exact);
    for (const std::uint64_t id : ids) {
      taken_.insert(id);
      if (id == ids.front()) {
        suppliers_.by_id.at(id).name = name;
      } else {
        refresh_.absorbed_.insert(id);
      }
    }
    return Unit{};
  }

  /// Only the rows have shown that a file continues the supplier `id`.
  Status report_copy(Group& group, std::uint64_t id) {
    if (group.is_frame || !refresh_.settings_.source.empty() ||
        group.shared[id].all >= suppliers_.by_id.at(id).rows)
      return Unit{};
    return load_.warn({"assumed_source",
                       "this counts as a newer copy of a file with the same name in another "
                       "directory, so the rows that it lacks are deleted; <source> tells "
                       "which files replace each other"_refs,
                       group.path});
  }

  /// The group counts as a new input, which its user may not expect.
  Status report_new(const Group& group) {
    const std::vector<std::uint64_t> same = namesakes(group);
    bool resembles = false;
    for (const auto& [id, shared] : group.shared) {
      const Supplier& earlier = suppliers_.by_id.at(id);
      const bool is_namesake = std::ranges::count(same, id) > 0;
      if (group.is_frame && id == group.exact && (shared.all > 0 || group.lacks_keys)) {
        return Error(ErrorCode::bad_request,
                     "the table repeats few rows of the last one with this name, so it could be "
                     "a newer copy or a further table")
            .with("file", group.path)
            .with("remedy", fmt::format("refresh it alone, with <source '{}'> to replace the "
                                        "earlier rows, or with another <source> to keep them"_refs,
                                        group.path));
      }
      if (is_namesake ? group.is_frame || shared.all > 0
                      : !taken_.contains(id) && 2 * shared.all >= earlier.rows)
        resembles = resembles || shared.all < earlier.rows;
    }
    if (!resembles) return Unit{};
    return load_.warn({"unknown_source",
                       "this counts as a new input, so it deletes no rows; if it replaces an "
                       "earlier one, repeat the refresh and name that with <previous>"_refs,
                       group.path});
  }

  RefreshLoad& refresh_;
  Suppliers& suppliers_;
  PlannedRows& load_;
  const table::Image& image_;
  std::map<InputName, Group> groups_;
  std::set<std::uint64_t> taken_;
  /// The folders of which the load has all files, each with the path of one.
  std::map<std::uint64_t, std::string> listed_;
  /// The suppliers that have left them.
  SupplierIds vanished_;
};

void RefreshLoad::name_inputs(const PlannedRows& load) {
  for (std::size_t file = 0; file < load.places.size(); ++file) {
    const InputName name =
        InputName::of(salt_, settings_.source.empty() ? load.places[file].path : settings_.source);
    inputs_.push_back({load.rows.files()[file], name});
    if (const auto id = state_.suppliers.find(name)) known_ids_.insert(*id);
  }
}

Status RefreshLoad::choose_suppliers(PlannedRows& load, const table::Image& image) {
  return Naming(*this, load, image).run();
}

}  // namespace braid::write
