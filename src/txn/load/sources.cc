// SPDX-License-Identifier: Apache-2.0
#include "txn/load/sources.h"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/env/name_tree.h"
#include "braid/input.h"
#include "formats/input/tabular/mapping/names.h"
#include "storage/table/marks.h"

namespace braid::write {
namespace {

constexpr std::string_view kUnnamedPrefix = "unnamed-";

std::string relative_location(const std::string& path, const std::string& folder) {
  const std::vector<std::string_view> own = env::names_of(path);
  const std::vector<std::string_view> base = env::names_of(folder);
  const auto [own_rest, base_rest] = std::ranges::mismatch(own, base);
  std::vector<std::string_view> names(static_cast<std::size_t>(base.end() - base_rest), "..");
  names.insert(names.end(), own_rest, own.end());
  return names.empty() ? "." : fmt::to_string(fmt::join(names, "/"));
}

std::string frame_name(const InputOrigin& origin) {
  std::string_view name = option_in(origin.options, "table_name");
  if (name.empty()) name = origin.name;
  while (name.starts_with("./")) name.remove_prefix(2);
  const std::string_view type = option_in(origin.options, "type");
  const bool is_nameless = name.starts_with('<') || tabular::file_stem(name).empty();
  return std::string(is_nameless && !type.empty() ? type : name);
}

bool is_same_place(const Reading& one, const Reading& other) {
  return one.is_frame() == other.is_frame() && one.location == other.location &&
         option_in(one.options, "table") == option_in(other.options, "table");
}

bool have_common_member(const std::set<std::string>& one, const std::set<std::string>& other) {
  return std::ranges::any_of(one, [&](const std::string& each) { return other.contains(each); });
}

/// The readings of the source that the input continues.
std::vector<tabular::StoredOptions> earlier_options(const Source& source, const Reading& input) {
  const auto is_here = [&](const Reading& each) { return is_same_place(each, input); };
  const bool has_moved = std::ranges::none_of(source.readings, is_here);
  std::vector<tabular::StoredOptions> found;
  for (const Reading& each : source.readings) {
    if (has_moved ? each.is_frame() == input.is_frame() : is_here(each))
      found.push_back(tabular::StoredOptions::of(each.options));
  }
  return found;
}

/// What the source stores after it was read as the input says.
SourceOptions updated_options(const Source& source, const Reading& input) {
  tabular::StoredOptions stored = options_of(source, input);
  tabular::StoredOptions loaded = tabular::StoredOptions::of(input.options);
  SourceOptions read = tabular::overlaid(tabular::reading_options(stored.head),
                                         tabular::reading_options(loaded.head));
  std::erase_if(read, [&](const tabular::Option& each) {
    const tabular::Option applied(tabular::kApplied, each.first + '=' + each.second);
    return each.first == tabular::kApplied || std::ranges::count(loaded.head, applied) > 0;
  });
  stored.head = row_options_for(source, input);
  stored.head.insert(stored.head.end(), read.begin(), read.end());
  if (!loaded.tables.empty()) stored.tables = std::move(loaded.tables);
  return stored.list();
}

std::string unused_name(const Suppliers& all, const Source& input) {
  const Reading reading = input.readings.empty() ? Reading() : input.readings.front();
  std::vector<std::string_view> names = env::names_of(reading.location);
  // A pattern is named after its last plain directory.
  names.erase(std::ranges::find_if(names,
                                   [](std::string_view each) {
                                     return each.find_first_of("*?[") != std::string_view::npos;
                                   }),
              names.end());
  std::string name = input.name;
  if (name.empty() && reading.is_frame()) name = reading.location;
  if (name.empty()) name = option_in(reading.options, "table");
  if (name.empty() && !names.empty()) name = tabular::file_stem(names.back());
  if (name.empty() || name.starts_with(kUnnamedPrefix)) name = "files";
  if (!source_named(all, name)) return name;
  if (!reading.is_frame() && names.size() > 1) {
    std::string longer = fmt::format("{}/{}", names[names.size() - 2], name);
    if (!source_named(all, longer)) return longer;
  }
  for (std::size_t number = 2;; ++number) {
    std::string numbered = fmt::format("{}-{}", name, number);
    if (!source_named(all, numbered)) return numbered;
  }
}

}  // namespace

Reading reading_at(const std::string& path, const std::string& directory,
                   const std::string& folder) {
  const bool is_absolute = path.starts_with('/');
  if (!folder.empty() && (is_absolute || !directory.empty())) {
    return {Reading::Kind::kBesideGraph,
            relative_location(is_absolute ? path : directory + '/' + path, folder)};
  }
  std::string_view typed = path;
  while (typed.starts_with("./") && typed.size() > 2) typed.remove_prefix(2);
  while (typed.ends_with('/') && typed.size() > 1) typed.remove_suffix(1);
  return {Reading::Kind::kAsTyped, std::string(typed)};
}

StatedInput stated_input(const LoadSource& input, const std::string& folder) {
  return stated_input(tabular::origin_of(input),
                      input.options != nullptr ? input.options->directory : "", folder);
}

StatedInput stated_input(InputOrigin origin, const std::string& directory,
                         const std::string& folder) {
  StatedInput stated{origin.source};
  if (origin.location.empty()) {
    stated.reading = {Reading::Kind::kFrame, frame_name(origin)};
    // Python chooses it anew for each frame.
    tabular::erase_option(origin.options, "extended_json");
  } else {
    stated.reading = reading_at(origin.location, directory, folder);
    stated.file = reading_at(origin.name, directory, folder).location;
  }
  stated.reading.options = std::move(origin.options);
  return stated;
}

std::string path_of(const Reading& reading, const std::string& folder) {
  if (reading.kind != Reading::Kind::kBesideGraph || folder.empty()) return reading.location;
  return env::normal_path(folder + '/' + reading.location);
}

bool is_inside(std::string_view file, std::string_view directory) {
  if (directory == ".") return !file.starts_with("../") && !file.starts_with('/');
  return file.starts_with(directory) && file.substr(directory.size()).starts_with('/');
}

tabular::StoredOptions options_of(const Source& source, const Reading& input) {
  std::vector<tabular::StoredOptions> found = earlier_options(source, input);
  const auto are_alike = [&] {
    return std::ranges::all_of(found, [&](const auto& each) { return each.head == found[0].head; });
  };
  // A file that is read in several ways has options for each.
  if (!are_alike()) {
    std::erase_if(found, [&](const tabular::StoredOptions& each) {
      return !std::ranges::is_permutation(tabular::other_options(each.head),
                                          tabular::other_options(input.options));
    });
  }
  if (found.empty() || !are_alike()) return {};
  tabular::StoredOptions all{found.front().head};
  for (const tabular::StoredOptions& each : found)
    all.tables.insert(all.tables.end(), each.tables.begin(), each.tables.end());
  if (found.size() > 1) all.compact();
  return all;
}

SourceOptions row_options_for(const Source& source, const Reading& input) {
  SourceOptions options = tabular::overlaid(tabular::other_options(options_of(source, input).head),
                                            tabular::other_options(input.options));
  const bool has_moved = std::ranges::none_of(
      source.readings, [&](const Reading& each) { return is_same_place(each, input); });
  // The new name of a file must not give its rows another type.
  if (has_moved && source.has_one_type && source.types.size() == 1 &&
      option_in(options, "type").empty() && option_in(options, "table_name").empty())
    options.emplace(options.begin(), "type", *source.types.begin());
  return options;
}

std::string name_of(std::uint64_t id, const Supplier& supplier) {
  return supplier.source.name.empty() ? fmt::format("{}{:08x}", kUnnamedPrefix, id)
                                      : supplier.source.name;
}

std::optional<std::uint64_t> source_named(const Suppliers& all, std::string_view name) {
  for (const auto& [id, supplier] : all.by_id) {
    const Source& source = supplier.source;
    if (!source.is_dropped &&
        (source.name.empty() ? name_of(id, supplier) == name : source.name == name))
      return id;
  }
  return std::nullopt;
}

std::optional<std::uint64_t> find_source(const Suppliers& all, const Source& input,
                                         bool is_refresh) {
  if (!input.name.empty()) return source_named(all, input.name);
  const Reading& reading = input.readings.front();
  std::set<std::string> types = input.types;
  const std::string_view stated_type = option_in(reading.options, "type");
  if (types.empty() && !stated_type.empty()) types.emplace(stated_type);
  // One file may also give rows of another type, such as the edges of a foreign key.
  std::vector<std::uint64_t> likely;
  for (const auto& [id, supplier] : all.by_id) {
    for (const Reading& stored : supplier.source.readings) {
      if (!is_same_place(stored, reading)) continue;
      if (reading.is_frame() || option_in(stored.options, "type") == stated_type) return id;
      if ((types.empty() || have_common_member(types, supplier.source.types)) &&
          std::ranges::count(likely, id) == 0)
        likely.push_back(id);
    }
  }
  if (reading.is_frame() && is_refresh) return source_named(all, reading.location);
  return likely.size() == 1 ? std::optional(likely.front()) : std::nullopt;
}

bool share_a_type(const Supplier& one, const Supplier& other) {
  if (!one.source.types.empty() && !other.source.types.empty())
    return have_common_member(one.source.types, other.source.types);
  return std::ranges::any_of(one.columns,
                             [&](const auto& each) { return other.columns.contains(each.first); });
}

// The id follows from the name or the location, so that two branches give one source the same.
std::uint64_t add_source(Suppliers& all, std::uint64_t salt, const Source& input) {
  const Reading& reading = input.readings.front();
  const std::string key = !input.name.empty()
                              ? '=' + input.name
                              : fmt::format("{}{}\n{}", reading.is_frame() ? '=' : '/',
                                            reading.location, option_in(reading.options, "table"));
  InputName name{table::row_mark_hash(salt, key)};
  while (all.find(name)) ++name.file;
  return all.id_of(name);
}

void update_source(Suppliers& all, std::uint64_t id, const Source& input, bool is_whole) {
  Source& source = all.by_id.at(id).source;
  std::vector<Reading> readings;
  for (Reading reading : input.readings) {
    if (reading.is_frame() && !input.name.empty()) reading.location = input.name;
    reading.options = updated_options(source, reading);
    if (std::ranges::count(readings, reading) == 0) readings.push_back(std::move(reading));
  }
  const auto is_among = [](const std::vector<Reading>& list) {
    return [&list](const Reading& reading) {
      return std::ranges::any_of(list,
                                 [&](const Reading& each) { return is_same_place(each, reading); });
    };
  };
  const bool has_new_place = !std::ranges::all_of(readings, is_among(source.readings));
  // A location has one source for each type.
  for (auto& [other, supplier] : all.by_id) {
    if (has_new_place && other != id && !input.name.empty() &&
        have_common_member(supplier.source.types, input.types))
      std::erase_if(supplier.source.readings, is_among(readings));
  }
  if (source.name.empty()) {
    Source named = input;
    if (named.name.starts_with(kUnnamedPrefix)) named.name.clear();
    source.name = unused_name(all, named);
  }
  if (is_whole) source.readings.clear();
  std::erase_if(source.readings, is_among(readings));
  const bool has_other_places = !source.readings.empty();
  source.readings.insert(source.readings.end(), readings.begin(), readings.end());
  // An actor vouches only for the locations that it has given itself.
  if (has_new_place && has_other_places) {
    std::erase_if(source.principals,
                  [&](const auto& by) { return !input.principals.contains(by); });
  } else if (!has_other_places) {
    if (has_new_place) source.principals.clear();
    source.principals.insert(input.principals.begin(), input.principals.end());
  }
  if (input.types.empty()) return;
  if (is_whole) source.types.clear();
  source.has_one_type = input.has_one_type && (source.types.empty() || source.has_one_type);
  source.types.insert(input.types.begin(), input.types.end());
  source.header = input.header;
}

void make_names_unique(Suppliers& all) {
  std::set<std::string> names;
  for (auto& entry : all.by_id) {
    Source& source = entry.second.source;
    if (source.is_dropped || source.name.empty() || names.insert(source.name).second) continue;
    source.name = unused_name(all, source);
    names.insert(source.name);
  }
}

}  // namespace braid::write
