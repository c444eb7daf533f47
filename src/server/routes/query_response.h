// SPDX-License-Identifier: Apache-2.0
// Runs a read and sends its rows in the format that the request accepts.
// Layer: routes. Threads: that of the call.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "server/routes/request.h"

namespace braid::api {

struct StatementText {
  std::string_view text;
  /// Selects one query of a .gq text.
  std::string name = {};
  Language language = Language::kGq;
  Parameters parameters = {};
  /// The `query_name` of the response.
  std::string shown_name = {};
};

/// The request fields that reply_with_rows() reads.
shape::Fields read_option_fields();
shape::Fields limit_fields();
shape::Fields read_shape();
std::vector<std::string> row_media_types();

Status reply_with_rows(Call& call, const StatementText& statement);
/// Adds `row_count`, `columns` and `rows`.
void add_rows(Value::Object& body, QueryResult result);

}  // namespace braid::api
