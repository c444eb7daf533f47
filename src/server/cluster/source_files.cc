// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/source_files.h"

#include <utility>

#include <fmt/format.h>

#include "base/env/real.h"
#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/json/json.h"

namespace braid::cluster {
namespace {

constexpr std::size_t kSourceBytesMax = std::size_t{16} << 20U;

bool is_query_file(std::string_view file) {
  const std::string name = base::lower_case(file);
  return !name.starts_with('.') && name.find('/') == std::string_view::npos &&
         (name.ends_with(".gq") || name.ends_with(".cypher"));
}

}  // namespace

Error SourceFile::locate(const Error& error) const {
  const auto& span = error.span();
  const std::string place = span ? fmt::format("{}:{}:{}", path, span->line, span->column) : path;
  return {error.code(), place + ": " + error.message(), error.details()};
}

Value encode_file(const SourceFile& file) {
  return json::object({{"path", file.path}, {"text", file.text}, {"query", file.query}});
}

SourceFile decode_file(const Value::Object& members) {
  return {json::member<std::string>(members, "path"), json::member<std::string>(members, "text"),
          json::member<std::string>(members, "query")};
}

SourceFiles SourceFiles::on_disk(std::string directory) {
  SourceFiles files;
  files.directory_ = std::move(directory);
  return files;
}

Result<SourceFiles> SourceFiles::from_bundle(const Value::Object& bundle) {
  SourceFiles files;
  for (std::size_t i = 0; i < bundle.names.size(); ++i) {
    const auto* text = bundle.values[i].as<std::string>();
    if (text == nullptr) {
      return Error(
          ErrorCode::bad_request,
          fmt::format("the file {} must be given as a string with its text", bundle.names[i]));
    }
    files.texts_[bundle.names[i]] = *text;
  }
  return files;
}

std::string SourceFiles::disk_path(const std::string& path) const {
  return directory_ && !directory_->empty() ? env::join(*directory_, path) : path;
}

Result<SourceFile> SourceFiles::read(const std::string& path) {
  if (!texts_.contains(path)) {
    if (!directory_)
      return Error(ErrorCode::bad_request, "the deployment does not include the file " + path);
    BRAID_ASSIGN(texts_[path],
                 env::read_file(env::posix_file_system(), disk_path(path), kSourceBytesMax));
  }
  SourceFile file{path, texts_[path]};
  constexpr std::size_t kFileOverheadBytes = 256;
  read_bytes_ += file.text.size() + path.size() + kFileOverheadBytes;
  if (read_bytes_ > kSourceBytesMax) {
    return Error(ErrorCode::resource_limit, "the files of the configuration exceed 16 MiB")
        .with("limit", kSourceBytesMax);
  }
  if (const std::size_t end = base::utf8_end(file.text); end != file.text.size()) {
    return Error(ErrorCode::parse_error,
                 fmt::format("{} is not valid UTF-8 at byte {}; save it as UTF-8", path, end));
  }
  file.text.erase(0, base::mark_bytes(file.text));
  return file;
}

Result<std::vector<SourceFile>> SourceFiles::read_queries(const std::string& path) {
  const std::string prefix = path.ends_with('/') ? path : path + '/';
  std::vector<std::string> names;
  if (!directory_) {
    for (auto at = texts_.lower_bound(prefix); at != texts_.end() && at->first.starts_with(prefix);
         ++at) {
      names.push_back(at->first.substr(prefix.size()));
    }
  } else if (const auto info = env::posix_file_system().stat(disk_path(path));
             info && info->is_directory) {
    BRAID_ASSIGN(names, env::posix_file_system().list(disk_path(path)));
    texts_.try_emplace(prefix);
  }
  std::vector<SourceFile> out;
  if (names.empty() && !texts_.contains(prefix)) {
    BRAID_ASSIGN(out.emplace_back(), read(path));
  }
  for (const std::string& name : names) {
    if (!is_query_file(name)) continue;
    BRAID_ASSIGN(out.emplace_back(), read(prefix + name));
  }
  return out;
}

Value::Object SourceFiles::bundle() const {
  Value::Object out;
  for (const auto& [path, text] : texts_) {
    out.names.push_back(path);
    out.values.emplace_back(text);
  }
  return out;
}

}  // namespace braid::cluster
