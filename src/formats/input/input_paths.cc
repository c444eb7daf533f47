// SPDX-License-Identifier: Apache-2.0
#include "formats/input/input_paths.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include "base/util/ascii.h"
#include "formats/input/tabular/exported_columns.h"
#include "formats/input/tabular/partitions.h"

namespace braid::load {
namespace {

using Paths = std::vector<std::string>;

bool is_path_pattern(std::string_view path) {
  return path.find_first_of("*?[") != std::string_view::npos;
}

/// The suffix before that of a compression.
std::string_view content_suffix(std::string_view name) {
  const std::size_t dot = name.rfind('.');
  if (dot == std::string_view::npos) return {};
  const std::string_view suffix = name.substr(dot + 1);
  const bool is_compressed = base::is_one_of(suffix, {"gz", "zst", "bz2", "xz"});
  return is_compressed ? content_suffix(name.substr(0, dot)) : suffix;
}

bool has_data_suffix(std::string_view name) {
  return !base::same_name(name, "thumbs.db") &&
         base::is_one_of(content_suffix(name),
                         {"csv",     "tsv",   "psv",    "tab",     "json",    "jsonl", "ndjson",
                          "parquet", "arrow", "arrows", "feather", "graphml", "gexf",  "gml",
                          "mtx",     "xlsx",  "sqlite", "sqlite3", "db",      "edges", "edgelist"});
}

bool may_be_text_data(std::string_view name) {
  if (!base::is_one_of(content_suffix(name), {"dat", "txt"})) return false;
  if (base::is_one_of(name.substr(0, name.find('.')), {"notice", "citation", "changelog"}))
    return false;
  while (!name.empty()) {
    const std::string_view word = name.substr(0, name.find_first_of("._- "));
    if (base::is_one_of(word, {"readme", "license", "licence", "copying"})) return false;
    name.remove_prefix(std::min(word.size() + 1, name.size()));
  }
  return true;
}

/// Whether the header or footer has the names that find_exported_columns() looks for.
bool has_exported_columns(env::FileSystem& files, const std::string& path) {
  constexpr std::uint64_t kSchemaBytesMax = std::uint64_t{1} << 20U;
  const bool is_parquet = path.ends_with(".parquet");
  if (!is_parquet && !path.ends_with(".csv") && !path.ends_with(".arrow")) return false;
  const auto info = files.stat(path);
  if (!info || info->is_directory || info->size_bytes == 0) return false;
  const auto file = files.open(path, env::OpenMode::kRead);
  std::string text(std::min(info->size_bytes, kSchemaBytesMax), '\0');
  if (!file ||
      !(*file)->read_at(is_parquet ? info->size_bytes - text.size() : 0, text.data(), text.size()))
    return false;
  bool has_notes = false;
  bool has_names = text.find("@labels") != std::string::npos;
  for (auto at = text.find("@type"); at != std::string::npos; at = text.find("@type", at + 1))
    (std::string_view(text).substr(at).starts_with("@types") ? has_notes : has_names) = true;
  return has_notes && has_names;
}

/// Adds a file, or the data files in a directory and its partitions.
Status add_path(env::FileSystem& files, const std::string& path, InputPaths& out) {
  const auto is_directory = [&](const std::string& entry) {
    const auto info = files.stat(entry);
    return info && info->is_directory;
  };
  if (!is_directory(path)) {
    out.files.push_back(path);
    return Unit{};
  }
  const std::string prefix = path.ends_with('/') ? path : path + '/';
  BRAID_ASSIGN(Paths names, files.list(path));
  // Excel keeps a lock file ~$NAME beside an open workbook.
  std::erase_if(names, [&](const std::string& name) {
    if (!name.starts_with('_') && !name.starts_with("~$")) return name.starts_with('.');
    return !files.stat(prefix + tabular::table_marker_name(name)) &&
           !has_exported_columns(files, prefix + name);
  });
  const auto is_data = [&](const std::string& name) {
    return has_data_suffix(name) ||
           (tabular::is_partition_name(name) && is_directory(prefix + name));
  };
  const bool has_data = std::ranges::any_of(names, is_data);
  Paths ignored;
  for (const std::string& name : names) {
    if (has_data ? is_data(name) : may_be_text_data(name)) {
      BRAID_TRY(add_path(files, prefix + name, out));
    } else {
      ignored.push_back(name);
    }
  }
  if (!ignored.empty())
    out.notes.push_back(fmt::format("not read in {}: {}", path, fmt::join(ignored, ", ")));
  return Unit{};
}

/// `prefix` is empty or ends in a slash.
Status add_matches(env::FileSystem& files, const std::string& prefix, std::string_view pattern,
                   InputPaths& out) {
  const std::size_t slash = pattern.find('/');
  const std::string part(pattern.substr(0, slash));
  Paths names = {part};
  if (is_path_pattern(part)) {
    BRAID_ASSIGN(names, files.list(prefix.empty() ? "." : prefix));
    std::erase_if(names, [&](const std::string& name) {
      return name != part && fnmatch(part.c_str(), name.c_str(), FNM_PERIOD) != 0;
    });
  }
  for (const std::string& name : names) {
    const std::string path = prefix + name;
    const auto info = files.stat(path.empty() ? "/" : path);
    if (!info && info.error().code() != ErrorCode::not_found) return info.error();
    if (slash == std::string_view::npos) {
      if (info || is_path_pattern(part)) BRAID_TRY(add_path(files, path, out));
    } else if (info && info->is_directory) {
      BRAID_TRY(add_matches(files, path + '/', pattern.substr(slash + 1), out));
    }
  }
  return Unit{};
}

Paths with_parts_in_order(const Paths& paths) {
  std::map<std::string, std::size_t> tables;
  std::multimap<std::tuple<std::size_t, std::size_t, std::string>, std::string> sorted;
  for (const std::string& path : paths) {
    const std::string stem = path.substr(0, path.find('.', path.rfind('/') + 1));
    const std::size_t end = stem.find_last_not_of("0123456789_-") + 1;
    const std::size_t table = tables.try_emplace(stem.substr(0, end), tables.size()).first->second;
    sorted.insert({{table, stem.size(), stem}, path});
  }
  Paths out;
  out.reserve(sorted.size());
  for (auto& [key, path] : sorted) out.push_back(std::move(path));
  return out;
}

}  // namespace

Paths data_files_among(const Paths& names) {
  Paths found;
  std::ranges::copy_if(names, std::back_inserter(found), [](const std::string& name) {
    if (name.starts_with('.') || name.starts_with("~$")) return false;
    // Such a file is read only if an export wrote it.
    if (name.starts_with('_'))
      return name.ends_with(".csv") || name.ends_with(".arrow") || name.ends_with(".parquet");
    return has_data_suffix(name) ||
           (tabular::is_partition_name(name) && name.find('.') == std::string::npos);
  });
  return found;
}

Result<InputPaths> expand_input_paths(env::FileSystem& files, const Paths& names) {
  InputPaths all;
  for (const std::string& name : names) {
    const std::ptrdiff_t first = std::ssize(all.files);
    if (name == "-") {
      all.files.push_back(name);
    } else if (is_path_pattern(name) && !files.stat(name)) {
      BRAID_TRY(add_matches(files, "", name, all));
    } else {
      BRAID_TRY(add_path(files, name, all));
    }
    if (std::ssize(all.files) == first) {
      return Error(ErrorCode::not_found, fmt::format("no data files were found at {}", name))
          .with("file", name)
          .with("remedy",
                "name the files, or a directory with files such as .csv, .json, .parquet or "
                ".graphml");
    }
    for (auto file = all.files.begin() + first; file != all.files.end() && name != "-"; ++file)
      all.locations.try_emplace(*file, name);
    // Neo4j's edge files refer to ids that its node files define.
    std::stable_partition(all.files.begin() + first, all.files.end(), [](const std::string& path) {
      return path.find("node", path.rfind('/') + 1) != std::string::npos;
    });
  }
  all.files = with_parts_in_order(all.files);
  return all;
}

}  // namespace braid::load
