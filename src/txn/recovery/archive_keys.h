// SPDX-License-Identifier: Apache-2.0
// Derives the archive's key files, an index of commit ids and idempotency keys, from the archived
// records (docs/formats/archive.md).
// Threads: any.
#pragma once

#include <functional>
#include <string>

#include "storage/archive/archived_log.h"
#include "storage/archive/entry_file.h"

namespace braid::recovery {

using RecordRange = std::function<Status(Position first, Position last, const log::RecordVisitor&)>;

/// Visits the entries that the record adds to a key file. It may have been reduced by cleanup.
Status visit_keys_of(const log::Record& record, const GraphId& graph,
                     const archive::EntrySink& visit);

/// Visits the entries of a key file. If it is damaged, they are derived from the records.
Status read_key_file(const archive::ArchivedLog& log, const archive::Manifest& manifest,
                     const archive::FileRef& file, const archive::EntrySink& visit);

/// The original bytes of a key file. `corrupt` if a record is damaged, or if the result has another
/// digest, which another version of Zstandard can cause.
Result<std::string> rebuild_key_file(const GraphId& graph, const archive::Manifest& manifest,
                                     const archive::FileRef& file, const RecordRange& read);

/// Writes each missing or damaged key file again. Errors: as rebuild_key_file(). Requires: the
/// caller is the graph's writer, and no truncation is running.
Status repair_key_files(const archive::ArchivedLog& log);
/// The same, but in shared storage without the large files, which it would have to download.
Status repair_nearby_key_files(const archive::ArchivedLog& log);

}  // namespace braid::recovery
