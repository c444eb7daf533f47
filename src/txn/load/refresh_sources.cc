// SPDX-License-Identifier: Apache-2.0
// Finds the source of each input of a refresh, and refuses an input that may be a new copy of a
// source under another name.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "txn/load/loaded_inputs.h"
#include "txn/load/refresh_load.h"

namespace braid::write {

class RefreshLoad::SourceChoice {
 public:
  SourceChoice(RefreshLoad& refresh, const PlannedRows& load, GroupedInputs grouped)
      : refresh_(refresh),
        all_(refresh.state_.suppliers),
        load_(load),
        inputs_(std::move(grouped.inputs)),
        input_of_file_(std::move(grouped.input_of_file)),
        ids_(inputs_.size()) {}

  Status run() {
    for (std::size_t input = 0; input < inputs_.size(); ++input) {
      ids_[input] = find_source(all_, inputs_[input].source, /*is_refresh=*/true);
      if (ids_[input]) taken_.insert(*ids_[input]);
    }
    for (std::size_t file = 0; file < load_.places.size(); ++file) BRAID_TRY(take_over(file));
    for (std::size_t input = 0; input < inputs_.size(); ++input)
      BRAID_TRY(ids_[input] ? check_whole(input) : check_new(inputs_[input]));
    std::set<std::uint64_t> updated;
    std::vector<std::uint64_t> ids;
    for (std::size_t input = 0; input < inputs_.size(); ++input) {
      Source& source = inputs_[input].source;
      const std::uint64_t id =
          ids_[input] ? *ids_[input] : add_source(all_, refresh_.salt_, source);
      if (!ids_[input]) all_.by_id.at(id).source.is_incomplete = refresh_.state_.has_lost_loads;
      source.principals = {refresh_.settings_.principal};
      update_source(all_, id, source, updated.insert(id).second);
      ids.push_back(id);
    }
    for (const std::size_t input : input_of_file_) refresh_.source_of_file_.push_back(ids[input]);
    refresh_.known_ids_ = std::move(taken_);
    return Unit{};
  }

 private:
  /// Whether the file's source takes the place of this one. An earlier release has stored only
  /// the hashes of each path. A directory or a pattern includes the sources of its single files.
  bool is_taken_over(const Supplier& other, const InputPlace& place, const Supplier& input) const {
    const StatedInput& stated = place.stated;
    if (!other.source.name.empty()) {
      const std::vector<Reading>& readings = other.source.readings;
      return input.source.name.empty() && stated.file != stated.reading.location &&
             readings.size() == 1 && !readings.front().is_frame() &&
             readings.front().location == stated.file && share_a_type(other, input);
    }
    const bool is_named = !input.source.name.empty();
    const InputName name = InputName::of(refresh_.salt_, is_named ? input.source.name : place.path);
    return other.name == name ||
           (!is_named && !stated.reading.is_frame() &&
            is_inside(stated.file, stated.reading.location) && other.name.folder == name.folder);
  }

  Status take_over(std::size_t file) {
    const std::size_t input = input_of_file_[file];
    const InputPlace& place = load_.places[file];
    for (const auto& [id, other] : all_.by_id) {
      if (other.source.is_dropped || !is_taken_over(other, place, inputs_[input])) continue;
      if (taken_.insert(id).second) {
        if (ids_[input]) refresh_.absorbed_.insert(id);
        if (!ids_[input]) ids_[input] = id;
      } else if (!other.source.name.empty() && id != ids_[input] &&
                 !refresh_.absorbed_.contains(id)) {
        const std::string& location = place.stated.reading.location;
        return Error(ErrorCode::bad_request,
                     fmt::format(R"(the file is the source "{}", and also one of those at {})",
                                 other.source.name, location))
            .with("file", load_.rows.files()[file])
            .with("remedy", fmt::format("refresh {} alone, which then includes it", location));
      }
    }
    return Unit{};
  }

  /// A source is compared as a whole, so the rows of a file that is left out would be deleted.
  Status check_whole(std::size_t input) const {
    const Source& source = all_.by_id.at(*ids_[input]).source;
    if (!inputs_[input].source.name.empty() || source.readings.size() < 2) return Unit{};
    for (const Reading& reading : source.readings) {
      const auto has_it = [&](const InputPlace& place) {
        return place.stated.reading.location == reading.location;
      };
      if (reading.is_frame() || std::ranges::any_of(load_.places, has_it)) continue;
      return Error(ErrorCode::bad_request,
                   fmt::format(R"(the source "{}" also has {})", source.name, reading.location))
          .with("reason", "unknown_source")
          .with("source", source.name)
          .with("remedy", fmt::format("give all its files, or add <source '{}'> to replace them "
                                      "with these"_refs,
                                      source.name));
    }
    return Unit{};
  }

  static bool is_part_of(const Reading& input, const Supplier& other) {
    return std::ranges::any_of(other.source.readings, [&](const Reading& stored) {
      const bool is_one_table =
          input.location == stored.location && option_in(stored.options, "table").empty();
      return !stored.is_frame() && (is_one_table || is_inside(input.location, stored.location));
    });
  }

  Status check_new(const Supplier& input) const {
    if (input.source.is_nameless()) {
      return Error(ErrorCode::bad_request, "a refresh needs a name for an input that is not a file")
          .with("remedy", "pass <type> or <source>"_refs);
    }
    if (!input.source.name.empty() || input.rows == 0) return Unit{};
    const Reading& reading = input.source.readings.front();
    const bool has_stated_type = !option_in(reading.options, "type").empty() ||
                                 !option_in(reading.options, "table_name").empty();
    std::optional<std::uint64_t> nearest;
    int nearest_rank = 0;
    for (const auto& [id, other] : all_.by_id) {
      if (taken_.contains(id) || other.source.is_dropped || other.rows == 0) continue;
      const bool has_header =
          input.source.header != 0 && other.source.header == input.source.header;
      int rank = has_header && !has_stated_type ? 1 : 0;
      if (share_a_type(other, input)) rank = is_part_of(reading, other) ? 4 : (has_header ? 3 : 2);
      // Its folder may have moved.
      if (rank > 1 && other.name.file == InputName::of(refresh_.salt_, reading.location).file)
        rank += 2;
      if (rank > nearest_rank) nearest = id;
      nearest_rank = std::max(nearest_rank, rank);
    }
    return nearest ? Status(unknown_source(reading, *nearest, nearest_rank > 1)) : Unit{};
  }

  Error unknown_source(const Reading& input, std::uint64_t id, bool has_type) const {
    const Supplier& other = all_.by_id.at(id);
    const std::string name = name_of(id, other);
    const Reading stored = other.source.readings.empty() ? Reading() : other.source.readings[0];
    const std::string where = stored.is_frame() ? "that source" : stored.location;
    const auto refusal = [&](std::string message, std::string remedy) {
      return Error(ErrorCode::bad_request, std::move(message))
          .with("reason", "unknown_source")
          .with("source", name)
          .with("remedy", std::move(remedy));
    };
    if (has_type && is_part_of(input, other)) {
      return refusal(fmt::format(R"(the input is only a part of the source "{}")", name),
                     fmt::format("refresh {} as a whole", where));
    }
    return refusal(fmt::format(R"({} belongs to no source, but the source "{}" has the same {})",
                               input.location, name, has_type ? "type" : "columns"),
                   fmt::format("add <source '{}'> if it replaces {}, or <source NAME> with a new "
                               "name if it has further rows"_refs,
                               name, where));
  }

  RefreshLoad& refresh_;
  Suppliers& all_;
  const PlannedRows& load_;
  std::vector<Supplier> inputs_;
  std::vector<std::size_t> input_of_file_;
  /// The stored source of each input, if it has one.
  std::vector<std::optional<std::uint64_t>> ids_;
  std::set<std::uint64_t> taken_;
};

Status RefreshLoad::choose_sources(const PlannedRows& load) {
  BRAID_ASSIGN(GroupedInputs grouped, grouped_inputs(load, salt_, settings_.source));
  return SourceChoice(*this, load, std::move(grouped)).run();
}

}  // namespace braid::write
