// SPDX-License-Identifier: Apache-2.0
// braid restore --cluster
#include "clients/cli/groups.h"
#include "engine/operations/groups/backup.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "server/cluster/backups.h"

namespace braid::cli::restore_cluster_group {
namespace {

Status run_restore(ops::Call& call) {
  const Arguments& arguments = call.arguments();
  if (!arguments.has(ops::backup_group::kWholeCluster))
    return ops::find_operation(ops::all_operations(), {"restore"})->run(call);
  const RestoreOptions how = ops::backup_group::restore_options(call);
  BRAID_ASSIGN(const auto graphs,
               cluster::restore_cluster(arguments.text(ops::backup_group::kLocation),
                                        arguments.text(ops::backup_group::kDestination), how));
  QueryResult result{{"graph", "commit", "position", "lost"}, {}};
  bool is_whole = true;
  for (const auto& [name, report] : graphs) {
    result.rows.push_back({name.empty() ? std::string("catalog") : name,
                           ops::commit_value(report.point.commit), report.point.position.value,
                           Value::List(report.lost.begin(), report.lost.end())});
    ops::backup_group::note_skipped(call, report.skipped);
    is_whole = is_whole && report.skipped.empty() && report.lost.empty();
  }
  if (!is_whole) call.set_failure(ErrorCode::corrupt);
  return call.reply_rows(result);
}

}  // namespace

void declare(Commands& commands) { position_of(commands, "restore")->run = run_restore; }

}  // namespace braid::cli::restore_cluster_group
