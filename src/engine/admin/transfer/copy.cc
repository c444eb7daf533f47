// SPDX-License-Identifier: Apache-2.0
// copy_graph()
#include "braid/backup.h"
#include "engine/admin/transfer/destination.h"
#include "engine/admin/transfer/graph_source.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"

namespace braid {

Result<CopyReport> copy_graph(const Graph& source, std::string_view destination,
                              const CopyOptions& options) {
  namespace transfer = engine::transfer;
  CopyReport report;
  engine::GraphCore* core = nullptr;
  const auto copy = [&](transfer::Capture& capture) -> Status {
    core = &capture.core;
    transfer::Selection selection{capture.point, capture.files, capture.loose};
    BRAID_TRY(transfer::add_fragment_chunks(capture.source, selection.files));
    BRAID_ASSIGN(report, transfer::fill_graph(capture.source, selection, destination, options));
    return Unit{};
  };
  BRAID_TRY(transfer::with_capture(source, transfer::OnDamage::kFail, copy));
  return engine::guarded([&]() -> Result<CopyReport> {
    BRAID_TRY(transfer::prepare_graph(destination, options));
    // A source that cannot be read any more counts as changed.
    const Result<bool> is_behind = core->awaits_recovery();
    report.source_changed =
        !is_behind || *is_behind || core->log().tail().last != report.point.position;
    return report;
  });
}

}  // namespace braid
