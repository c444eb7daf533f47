// SPDX-License-Identifier: Apache-2.0
// The parts of `copy` and `restore` that the command line's extensions of them share.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <vector>

#include "braid/backup.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"

namespace braid::ops::backup_group {

inline constexpr Field kDestination = argument_field(
    "destination", "The new graph: a directory, an s3:// URL or a postgresql:// URL");
inline constexpr Field kLocation{.name = "location",
                                 .help = "The directory or s3:// URL of the backups",
                                 .is_required = true,
                                 .is_positional = true,
                                 .spelling = "BACKUP"};
inline constexpr Field kWholeCluster{
    .name = "cluster",
    .type = FieldType::kFlag,
    .help =
        "Restore a cluster from the destination of serve <serve.backup_to> into a directory"_refs,
    .is_local = true};

CopyOptions copy_options(const Call& call);
RestoreOptions restore_options(const Call& call);
void note_skipped(const Call& call, const std::vector<Error>& skipped);

}  // namespace braid::ops::backup_group
