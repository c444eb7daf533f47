// SPDX-License-Identifier: Apache-2.0
// copy_graph()
#include "braid/backup.h"
#include "engine/admin/transfer/destination.h"
#include "engine/admin/transfer/graph_source.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"

namespace braid {

Result<CopyReport> engine::transfer::copy_graph_as(const Graph& source,
                                                   const std::optional<std::string>& original,
                                                   std::string_view destination,
                                                   const CopyOptions& options) {
  CopyReport report;
  GraphCore* core = nullptr;
  const auto copy = [&](Capture& capture) -> Status {
    core = &capture.core;
    if (original) capture.source.set_original(*original);
    Selection selection{capture.point, capture.files, capture.loose};
    BRAID_TRY(add_fragment_chunks(capture.source, selection.files));
    BRAID_ASSIGN(report, fill_graph(capture.source, selection, destination, options));
    return Unit{};
  };
  BRAID_TRY(with_capture(source, OnDamage::kFail, copy));
  return guarded([&]() -> Result<CopyReport> {
    BRAID_TRY(prepare_graph(destination, options));
    // A source that cannot be read any more counts as changed.
    const Result<bool> is_behind = core->awaits_recovery();
    report.source_changed =
        !is_behind || *is_behind || core->log().tail().last != report.point.position;
    return report;
  });
}

Result<CopyReport> copy_graph(const Graph& source, std::string_view destination,
                              const CopyOptions& options) {
  return engine::transfer::copy_graph_as(source, std::nullopt, destination, options);
}

}  // namespace braid
