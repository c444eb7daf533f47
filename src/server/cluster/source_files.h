// SPDX-License-Identifier: Apache-2.0
// The files that a configuration names: on disk, or sent with a deployment.
// Layer: cluster. Threads: one at a time.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::cluster {

struct SourceFile {
  /// Empty if there is no file.
  std::string path = {};
  std::string text = {};
  /// Of a file of queries: the one query to take. Empty: all of them.
  std::string query = {};
  friend bool operator==(const SourceFile&, const SourceFile&) = default;

  /// Puts the path and the error's position before its message.
  Error locate(const Error& error) const;
};

Value encode_file(const SourceFile& file);
SourceFile decode_file(const Value::Object& members);

class SourceFiles {
 public:
  /// Paths are relative to `directory`, unless it is empty.
  static SourceFiles on_disk(std::string directory = {});
  /// From the result of bundle(). It never reads the disk.
  static Result<SourceFiles> from_bundle(const Value::Object& bundle);

  /// UTF-8 text, without a byte order mark.
  Result<SourceFile> read(const std::string& path);
  /// The file, or the `.gq` and `.cypher` files of the directory.
  Result<std::vector<SourceFile>> read_queries(const std::string& path);
  /// The text of each file that was read, by path. A directory's path ends in a slash.
  Value::Object bundle() const;

 private:
  std::string disk_path(const std::string& path) const;

  std::optional<std::string> directory_;
  std::map<std::string, std::string> texts_;
  std::size_t read_bytes_ = 0;
};

}  // namespace braid::cluster
