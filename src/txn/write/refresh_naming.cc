// SPDX-License-Identifier: Apache-2.0
// Finds the earlier inputs of which those of a refresh are newer copies. A known path decides at
// once. Otherwise the rows decide: a copy has the same file name, and repeats most of the rows.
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
    for (auto& [name, group] : groups_) {
      if (!is_known(group)) {
        BRAID_TRY(count_shared_rows(group));
        BRAID_TRY(choose(name, group));
      }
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
    group.is_frame = refresh_.settings_.source.empty() && is_frame_name(input.path);
    const PlannedTable* const table = load_.table_in(file);
    group.lacks_keys = group.lacks_keys || (table != nullptr && table->has_matched_ids);
    for (std::size_t block = 0; block < load_.rows.block_count(); ++block) {
      if (load_.rows.file_of_block(block) != file) continue;
      group.blocks.push_back(block);
      for (const LoadRows::TypeRows& part : load_.rows.types_in(block)) group.rows += part.rows;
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

  /// The keys of a dictionary name its frames as paths do. A single frame has only its type.
  bool is_known(const Group& group) const {
    const Settings& settings = refresh_.settings_;
    if (group.rows == 0 || suppliers_.by_id.empty()) return true;
    if (settings.is_previous || !group.exact) return false;
    return !group.is_frame || settings.follows_previous ||
           (groups_.size() > 1 && namesakes(group).size() == 1);
  }

  Status count_shared_rows(Group& group) {
    constexpr std::uint64_t kSampleRows = 4'096;
    std::uint64_t fewest = refresh_.settings_.is_previous ? 0 : group.rows;
    for (const std::uint64_t id : namesakes(group))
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

  /// The suppliers that the group continues, the likeliest first.
  std::vector<std::uint64_t> predecessors(Group& group) const {
    std::vector<std::uint64_t> ids = namesakes(group);
    const auto is_most = [&](std::uint64_t id, std::uint64_t shared) {
      return 2 * shared + (id == group.exact ? 1 : 0) >
             std::min(suppliers_.by_id.at(id).rows, group.rows);
    };
    std::ranges::stable_sort(ids, std::greater(),
                             [&](std::uint64_t id) { return group.shared[id].all; });
    std::vector<std::uint64_t> found;
    if (group.exact && !group.is_frame) found.push_back(*group.exact);
    const bool may_join = group.is_frame || group.files > 1;
    for (const std::uint64_t id : ids) {
      if (found.empty() ? is_most(id, group.shared[id].all)
                        : may_join && is_most(id, group.shared[id].certain))
        found.push_back(id);
    }
    if (const auto twin = twin_of(group); twin && refresh_.settings_.is_previous)
      found.push_back(*twin);
    return found;
  }

  Status choose(const InputName& name, Group& group) {
    const std::vector<std::uint64_t> ids = predecessors(group);
    if (ids.empty() && !refresh_.settings_.is_previous) BRAID_TRY(report_new(group));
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
            .with("remedy", fmt::format("pass <source '{}'> to replace the earlier rows, or "
                                        "another <source> to keep them"_refs,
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
};

void RefreshLoad::name_inputs(const PlannedRows& load) {
  for (const std::string& path : load.rows.files()) {
    const InputName name = InputName::of(salt_, settings_.source.empty() ? path : settings_.source);
    inputs_.push_back({path, name});
    if (const auto id = state_.suppliers.find(name)) known_ids_.insert(*id);
  }
}

Status RefreshLoad::choose_suppliers(PlannedRows& load, const table::Image& image) {
  return Naming(*this, load, image).run();
}

}  // namespace braid::write
