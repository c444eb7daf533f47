// SPDX-License-Identifier: Apache-2.0
// The backups of all graphs of a server below one destination, and the restore of a cluster from
// them (docs/formats/backup.md).
// Layer: cluster. Threads: any.
#pragma once

#include <string>
#include <vector>

#include "braid/backup.h"
#include "server/cluster/cluster.h"
#include "server/cluster/retention_record.h"

namespace braid::cluster {

struct PlacedBackup {
  /// Relative to the destination.
  std::string place;
  BackupReport report;
};

/// Backs up to TENANT/NAME. If that holds another graph, or a history that this one does not
/// continue, the backups go to a place beside it.
Result<PlacedBackup> back_up_served(const std::string& destination, const GraphStatus& status,
                                    const Graph& graph);
Result<PlacedBackup> back_up_catalog(const std::string& destination, const Graph& catalog);
/// Whether the destination has the manifest of that backup, in one of the places of the graph. A
/// status without a name means the catalog.
Result<bool> has_backup(const std::string& destination, const GraphStatus& status,
                        const BackupMark& backup);

struct RestoredGraph {
  /// TENANT/NAME, or empty for the catalog.
  std::string name;
  /// If the graph is left out, only `skipped` and `lost` are set.
  CopyReport report;
};

/// Creates the data of a cluster in `directory` from the newest backups, in one atomic step.
/// `source` is a destination of the functions above, or the place of one catalog in it.
/// `already_exists` if the directory has a cluster's data; `corrupt` if a graph has no whole
/// backup, unless RestoreOptions::skip_damaged is set.
Result<std::vector<RestoredGraph>> restore_cluster(const std::string& source,
                                                   const std::string& directory,
                                                   const RestoreOptions& options);

}  // namespace braid::cluster
