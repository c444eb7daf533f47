// SPDX-License-Identifier: Apache-2.0
// Reads the texts from which vectors are computed. Only a string that is not empty counts.
// Layer: search. Threads: pure functions.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "storage/search/vector_segment.h"

namespace braid::search {

/// The text of `embed`, in the rows that it applies to.
Field source_field(const schema::NodeType& type, const schema::Embed& embed);
/// Of a live row. Empty if it has none.
Result<std::string_view> source_text(const table::NumberedRows& rows, RowNumber row,
                                     const Field& text);

/// Whether the row has a text and the labels of `vector`, but no value of its length.
bool lacks_vector(const table::RowImage& row, const Field& vector, const Field& text);
/// The same for one fragment, whose vectors are `present`. Returns its rows, ascending.
Result<std::vector<std::uint32_t>> rows_lacking_vectors(Blocks blocks, const VectorSegment& present,
                                                        const Field& vector, const Field& text,
                                                        const MayGoOn& may_go_on);

}  // namespace braid::search
