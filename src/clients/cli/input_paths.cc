// SPDX-License-Identifier: Apache-2.0
// Expands the patterns and directories among a command's input files.

#include <algorithm>
#include <cstddef>
#include <map>
#include <string_view>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <fnmatch.h>

#include "clients/cli/context.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/text/text.h"
#include "formats/input/ascii.h"
#include "formats/input/tabular/partitions.h"

namespace braid::cli {
namespace {

using Paths = std::vector<std::string>;

bool is_path_pattern(std::string_view path) {
  return path.find_first_of("*?[") != std::string_view::npos;
}

bool has_data_suffix(std::string_view name) {
  const std::size_t dot = name.rfind('.');
  if (dot == std::string_view::npos) return false;
  const std::string_view suffix = name.substr(dot + 1);
  if (load::ascii::is_one_of(suffix, {"gz", "zst", "bz2", "xz"}))
    return has_data_suffix(name.substr(0, dot));
  return load::ascii::is_one_of(suffix, {"csv", "tsv", "psv", "json", "jsonl", "ndjson", "parquet",
                                         "arrow", "arrows", "feather"});
}

/// Adds a file, or the data files in a directory and its partitions.
Status add_path(const Context& context, const std::string& path, Paths& out) {
  env::FileSystem& files = context.console().files();
  if (const auto info = files.stat(path); !info || !info->is_directory) {
    out.push_back(path);
    return Unit{};
  }
  BRAID_ASSIGN(const Paths names, files.list(path));
  Paths ignored;
  for (const std::string& name : names) {
    if (name.starts_with('.') || name.starts_with('_')) continue;
    const std::string entry = path.ends_with('/') ? path + name : env::join(path, name);
    const auto info = files.stat(entry);
    if (has_data_suffix(name) || (tabular::is_partition_name(name) && info && info->is_directory)) {
      BRAID_TRY(add_path(context, entry, out));
    } else {
      ignored.push_back(name);
    }
  }
  if (!ignored.empty() && !ops::wants_json(context.arguments()))
    context.note(ops::printable(fmt::format("not read in {}: {}", path, fmt::join(ignored, ", "))));
  return Unit{};
}

/// `prefix` is empty or ends in a slash.
Status add_matches(const Context& context, const std::string& prefix, std::string_view pattern,
                   Paths& out) {
  env::FileSystem& files = context.console().files();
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
      if (info || is_path_pattern(part)) BRAID_TRY(add_path(context, path, out));
    } else if (info && info->is_directory) {
      BRAID_TRY(add_matches(context, path + '/', pattern.substr(slash + 1), out));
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

Result<Paths> Context::expand_inputs(Paths names) const {
  Paths all;
  for (const std::string& name : names) {
    Paths found;
    if (name == ops::kStandardInput) {
      found.push_back(name);
    } else if (is_path_pattern(name) && !files().stat(name)) {
      BRAID_TRY(add_matches(*this, "", name, found));
    } else {
      BRAID_TRY(add_path(*this, name, found));
    }
    if (found.empty()) {
      return Error(ErrorCode::not_found, fmt::format("no data files were found at {}", name))
          .with("file", name)
          .with("remedy",
                "name the files, or a directory with .csv, .tsv, .json, .jsonl, .parquet or .arrow "
                "files");
    }
    // Neo4j's edge files refer to ids that its node files define.
    std::stable_partition(found.begin(), found.end(), [](const std::string& path) {
      return path.find("node", path.rfind('/') + 1) != std::string::npos;
    });
    all.insert(all.end(), found.begin(), found.end());
  }
  return with_parts_in_order(all);
}

}  // namespace braid::cli
