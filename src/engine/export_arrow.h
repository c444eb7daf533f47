// SPDX-License-Identifier: Apache-2.0
// Arrow export of types whose exported columns differ from their stored ones. Json becomes text,
// and an edge type with several tables gets the columns `@from_type` and `@to_type`.
// Threads: any.
#pragma once

#include <string_view>

#include "columnar/arrow/ipc_writer.h"
#include "table/image.h"

namespace braid::engine {

bool needs_converted_export(const schema::Schema& schema, const schema::RecordType& type);

/// Writes all rows of the type that the table `type` belongs to.
Status export_converted(const table::Image& image, const schema::RecordType& type,
                        columnar::arrow::Sink& sink);

/// Writes the nodes with this label or the edges of this type. `bad_request` if there are both.
Status export_schemaless(const table::Image& image, std::string_view name,
                         columnar::arrow::Sink& sink);

}  // namespace braid::engine
