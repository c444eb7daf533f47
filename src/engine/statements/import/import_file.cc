// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/import/import_file.h"

#include <charconv>
#include <utility>

#include "base/env/env.h"
#include "base/env/file_below.h"
#include "base/env/real.h"
#include "base/util/utf8.h"
#include "storage/schema/schema.h"

namespace braid::engine {
namespace {

Result<std::string> path_of_import_url(std::string_view url) {
  const std::string lower = schema::folded_name(url);
  const bool is_url = lower.starts_with("file:");
  if (lower.starts_with("file://localhost/") || lower.starts_with("file:///")) {
    url.remove_prefix(url.find('/', std::string_view("file://").size()));
  } else if (url.find("://") != std::string_view::npos) {
    return Error(ErrorCode::unsupported, "LOAD CSV reads only local files")
        .with("remedy", "download the file, and name it as in 'file:///people.csv'");
  } else if (is_url) {
    url.remove_prefix(url.find(':') + 1);
  }
  std::string path;
  for (std::size_t at = 0; at < url.size(); ++at) {
    const char* const digits = url.data() + at + 1;
    unsigned char byte = 0;
    const bool is_escape = is_url && url[at] == '%' && at + 2 < url.size() &&
                           std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2;
    path += is_escape ? static_cast<char>(byte) : url[at];
    if (is_escape) at += 2;
  }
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
              "start the server with --import-dir, or run the statement in the program that has "
              "the graph open, with BRAID_IMPORT_DIR set before it opens the graph");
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
              "give its path below the server's --import-dir, or below BRAID_IMPORT_DIR if no "
              "server has the graph open");
  }
  if (!read) return read.error();
  return LoadSource{std::move(path), *std::move(read)};
}

}  // namespace braid::engine
