// SPDX-License-Identifier: Apache-2.0
// Decides which file a URL of LOAD CSV names, and whether the caller may read it.
#include <utility>

#include "base/env/env.h"
#include "base/env/file_below.h"
#include "base/util/ascii.h"
#include "base/util/percent.h"
#include "base/util/references.h"
#include "base/util/utf8.h"
#include "engine/statements/import/load_csv.h"
#include "storage/schema/schema.h"

namespace braid::engine {
namespace {

Result<std::string> path_of_import_url(std::string_view url) {
  const std::string lower = base::lower_case(url);
  const bool is_url = lower.starts_with("file:");
  if (lower.starts_with("file://localhost/") || lower.starts_with("file:///")) {
    url.remove_prefix(url.find('/', std::string_view("file://").size()));
  } else if (url.find("://") != std::string_view::npos) {
    return Error(ErrorCode::unsupported, "LOAD CSV reads only local files")
        .with("remedy", "download the file, and name it as in 'file:///people.csv'");
  } else if (is_url) {
    url.remove_prefix(url.find(':') + 1);
  }
  std::string path = is_url ? base::percent_decode(url) : std::string(url);
  constexpr std::size_t kPathBytesMax = 4096;
  if (path.size() > kPathBytesMax || path.find('\0') != std::string::npos ||
      base::utf8_end(path) != path.size())
    return Error(ErrorCode::bad_request, "the URL is not a valid file name");
  return path;
}

/// Scripts for Neo4j write 'file:///people.csv' for a file in the import directory, so a path that
/// does not exist is tried from the working directory.
Result<std::string> unconfined_import_path(const std::string& path) {
  env::FileSystem& files = env::real_env().files;
  Result<std::string> found = files.canonical(path);
  if (found || found.error().code() != ErrorCode::not_found) return found;
  if (Result<std::string> relative = files.canonical("./" + path)) return relative;
  return Error(ErrorCode::not_found, "there is no such file")
      .with("file", path)
      .with("remedy", "give its absolute path, or its path from the working directory");
}

}  // namespace

Result<LoadSource> open_import_file(const std::string& directory, const Caller* caller,
                                    std::string_view url) {
  BRAID_ASSIGN(std::string path, path_of_import_url(url));
  if (caller != nullptr && caller->rows != nullptr)
    return Error(ErrorCode::denied,
                 "LOAD CSV is not allowed under row rules, which cannot filter a file");
  if (directory.empty() || (caller != nullptr && !caller->may_import)) {
    return Error(ErrorCode::denied, "LOAD CSV has no directory that it may read")
        .with("remedy",
              "start the server with <serve.import_dir>, or run the statement in the program that "
              "has the graph open, with BRAID_IMPORT_DIR set before it opens the graph"_refs);
  }
  if (directory == "/") {
    BRAID_ASSIGN(path, unconfined_import_path(path));
    if (base::utf8_end(path) != path.size())
      return Error(ErrorCode::bad_request, "the path of the file is not UTF-8; rename it");
  }
  if (!path.starts_with('/')) path.insert(path.begin(), '/');
  Result<env::FileReader> read = env::read_file_below(directory, path);
  if (!read && read.error().code() == ErrorCode::not_found) {
    return Error(ErrorCode::not_found, "the import directory has no such file")
        .with("file", path)
        .with("remedy",
              "give its path below the server's <serve.import_dir>, or below BRAID_IMPORT_DIR if "
              "no server has the graph open"_refs);
  }
  if (!read) return read.error();
  return LoadSource{std::move(path), *std::move(read)};
}

}  // namespace braid::engine
