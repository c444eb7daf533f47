// SPDX-License-Identifier: Apache-2.0
// The authoritative data of a graph, wherever it is read from: an open graph, a backup or a
// damaged directory. It is an archive, the log records after it, and the files that they name.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/memory_file_system.h"
#include "braid/backup.h"
#include "storage/archive/block_file.h"
#include "storage/directory/graph_directory.h"
#include "storage/table/layers.h"

namespace braid::engine::transfer {

/// Immutable files by their path in the graph, each with its SHA-256.
using FileSet = std::map<std::string, base::Digest>;
using DataFile = FileSet::value_type;
/// The small files that no record names, such as actor names, with their content.
using LooseFiles = std::map<std::string, std::string>;
using ByteSink = std::function<Status(std::string_view)>;

/// The last commit up to some record.
struct LastCommit {
  std::optional<CommitId> id;
  /// A branch has been deleted since, so the graph may no longer contain the commit.
  bool is_superseded = false;

  /// Moves over the next record. Returns whether that is a commit.
  bool advance(const log::Record& record);
};

/// What precedes the log records of a source.
struct Origin {
  backend::FormatStamp stamp;
  /// Empty unless the log was truncated.
  archive::Manifest archived;
  /// The truncation record that names the archive. A graph cannot end before it.
  Position archive_record;
  LastCommit last_commit;

  /// The record before the first one.
  log::LogTail start() const;
};

class Source {
 public:
  virtual ~Source() = default;

  virtual const Origin& origin() const = 0;
  /// The location whose permissions limit those of a copy (base/env/permissions.h).
  virtual const std::string& original() const = 0;
  /// Visits the records from the origin up to `last`.
  virtual Status read_records(Position last, const log::RecordVisitor& visit) = 0;
  /// `corrupt` {file} if it is missing or, after the last piece, if it has another digest. A
  /// damaged key file of the archive is derived from the archived records.
  Status read_file(const DataFile& file, const ByteSink& sink);
  /// The same, of the file as it is stored.
  virtual Status read_stored(const DataFile& file, const ByteSink& sink) = 0;
  /// Whether read_file() can be expected to succeed.
  virtual Result<bool> has(const DataFile& file) = 0;
  /// The blob chunks that a fragment names. Other files name none.
  virtual Result<std::vector<base::Digest>> chunks_of(const DataFile& file) = 0;
};

/// The archive of a source, one file at a time in memory.
class FetchedArchive {
 public:
  explicit FetchedArchive(Source& source) : source_(source) {}

  /// The file is in the returned folder until the next call.
  Result<archive::Folder> fetch(const archive::FileRef& wanted);
  Status read(Position first, Position last, const log::RecordVisitor& visit);

 private:
  Source& source_;
  env::MemoryFileSystem files_;
  env::Env env_{files_, env::real_env().clock, env::real_env().random, env::real_env().workers};
  std::string name_;
};

DataFile chunk_file(const base::Digest& digest);
DataFile archive_file(const archive::FileRef& file);
/// The fragment and its deletion vector, without its chunks.
FileSet files_of(const table::PinnedFragment& fragment);
/// The archive and the fragments, without their chunks.
FileSet files_of(const Origin& origin, const table::Layers& layers);
void add_chunks(FileSet& files, const std::vector<base::Digest>& chunks);
/// Adds the chunks that the fragments among `files` name.
Status add_fragment_chunks(Source& source, FileSet& files);

/// Whether the error says that stored data is missing or altered.
bool is_damage(const Error& error);
/// Appends the error unless an equal one is listed.
void add_once(std::vector<Error>& errors, const Error& error);
/// `corrupt` {file, expected, actual} unless the file has this digest.
Status check_file_digest(const DataFile& file, const base::Digest& actual);

}  // namespace braid::engine::transfer
