// SPDX-License-Identifier: Apache-2.0
// The rows of a query as an Arrow or Parquet file.
// Threads: any.
#pragma once

#include "engine/statements/result_types.h"

namespace braid::engine {

Status write_arrow_result(const TypedResult& answer, const ExportSink& sink);
Status write_parquet_result(TypedResult answer, const ExportSink& sink);

}  // namespace braid::engine
