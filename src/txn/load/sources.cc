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

/// Whether the later option takes the place of the earlier one.
bool replaces_option(const SourceOptions::value_type& later,
                     const SourceOptions::value_type& earlier) {
  const auto matter_of = [](std::string_view name) -> std::string_view {
    if (name == "no_header") return "header";
    return name == "table_name" ? "type" : name;
  };
  const auto& [name, value] = later;
  if (matter_of(name) != matter_of(earlier.first)) return false;
  if (name == "skip_column" || name == "null") return value == earlier.second;
  if (name != "rename" && name != "reference") return true;
  const auto halves = [](std::string_view text) {
    const std::size_t equals = std::min(text.rfind('='), text.size());
    return std::pair(text.substr(0, equals), text.substr(equals));
  };
  const auto [column, target] = halves(value);
  const auto [earlier_column, earlier_target] = halves(earlier.second);
  return column == earlier_column ||
         (name == "rename" && !target.empty() && target == earlier_target);
}

bool is_same_place(const Reading& one, const Reading& other) {
  return one.is_frame() == other.is_frame() && one.location == other.location &&
         option_in(one.options, "table") == option_in(other.options, "table");
}

bool have_common_member(const std::set<std::string>& one, const std::set<std::string>& other) {
  return std::ranges::any_of(one, [&](const std::string& each) { return other.contains(each); });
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
  const InputOptions options = input.options != nullptr ? *input.options : InputOptions();
  InputOrigin origin = options.origin.value_or(InputOrigin());
  if (origin.name.empty()) origin.name = input.name;
  if (!options.origin && !options.type.empty()) origin.options.emplace_back("type", options.type);
  if (!options.origin && !options.table.empty())
    origin.options.emplace_back("table", options.table);
  // A client that gives its directory also says which inputs are files.
  if (origin.location.empty() && (!options.origin || options.directory.empty()) &&
      !is_frame_name(origin.name))
    origin.location = origin.name;
  StatedInput stated{origin.source};
  if (origin.location.empty()) {
    stated.reading = {Reading::Kind::kFrame, frame_name(origin)};
    // Python chooses it anew for each frame.
    std::erase_if(origin.options, [](const auto& each) { return each.first == "extended_json"; });
  } else {
    stated.reading = reading_at(origin.location, options.directory, folder);
    stated.file = reading_at(origin.name, options.directory, folder).location;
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

std::string_view option_in(const SourceOptions& options, std::string_view name) {
  std::string_view last;
  for (const auto& [own, value] : options) {
    if (own == name) last = value;
  }
  return last;
}

SourceOptions options_for(const Source& source, const Reading& input) {
  std::vector<Reading> stored = source.readings;
  const auto is_elsewhere = [&](const Reading& each) { return !is_same_place(each, input); };
  const bool has_moved = std::ranges::all_of(stored, is_elsewhere);
  std::erase_if(stored, [&](const Reading& each) {
    return has_moved ? each.is_frame() != input.is_frame() : is_elsewhere(each);
  });
  SourceOptions options;
  // A file that is read in several ways has no options of its own.
  if (!stored.empty() && std::ranges::all_of(stored, [&](const Reading& each) {
        return each.options == stored.front().options;
      }))
    options = stored.front().options;
  std::erase_if(options, [&](const auto& earlier) {
    return std::ranges::any_of(input.options,
                               [&](const auto& later) { return replaces_option(later, earlier); });
  });
  options.insert(options.end(), input.options.begin(), input.options.end());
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
    reading.options = options_for(source, reading);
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
