// SPDX-License-Identifier: Apache-2.0
// Converts values, ids, parameters and columns for requests with OmniGraph's version header
// (docs/user/start/omnigraph.md).
// Layer: omnigraph. Threads: pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "storage/schema/schema.h"

namespace braid::omnigraph {

/// Without null members, and with each DateTime in OmniGraph's form.
Value convert_value(const Value& value);
/// With the members of a composite key sorted by name.
std::string convert_id(const schema::Schema& types, const schema::RecordType& type,
                       const std::string& id);
/// Converts the id of a changed row, and those of its endpoints.
void convert_ids(RowDiff& row, const schema::Schema& types, const schema::RecordType& type);
/// Whole lines of Snapshot::export_jsonl().
Result<std::string> convert_records(const schema::Schema& types, std::string_view lines);

/// Removes the parameters that the .gq query does not declare, and returns its name. A text that
/// does not parse is left for the engine to report.
std::string drop_undeclared(std::string_view text, const std::string& name, Parameters& parameters);

struct ResultColumn {
  std::string name;
  bool is_float = false;
};
/// Empty unless the text is a valid .gq read that returns its own columns.
std::vector<ResultColumn> result_columns(const Snapshot& snapshot, std::string_view text,
                                         const QueryOptions& options);

}  // namespace braid::omnigraph
