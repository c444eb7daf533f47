// SPDX-License-Identifier: Apache-2.0
// Which column of a fragment is what (docs/formats/fragments.md). Within table only.
#pragma once

#include <cstddef>
#include <string_view>

#include "base/columns/arrow/data_type.h"
#include "storage/schema/schema.h"
#include "storage/table/fragment.h"

namespace braid::table {

inline constexpr std::size_t kIdColumn = 0;
inline constexpr std::size_t kSourceColumn = 1;  // of edges
inline constexpr std::size_t kTargetColumn = 2;
/// How many columns stand before the first property.
constexpr std::size_t leading_columns(bool is_edge) { return is_edge ? 3 : 1; }

inline constexpr std::string_view kPreviousField = "_previous";
inline constexpr std::string_view kStampField = "_stamp";
inline constexpr std::string_view kRemovedField = "_removed";

/// Metadata of the footer.
inline constexpr std::string_view kFragmentFormatKey = "braid.fragment";
inline constexpr std::string_view kFragmentFormat = "1";
/// Of one that has rows that are removed: who does not know of them must not take them for rows.
inline constexpr std::string_view kRemovingFragmentFormat = "2";
/// Appended to either format if the columns are packed. kFragmentColumnsKey then locates them.
inline constexpr std::string_view kPackedFormatSuffix = "+packed";
/// Follows that if the documents of a schemaless table are stored as columns.
inline constexpr std::string_view kShreddedFormatSuffix = "+shredded";
/// Follows those if columns have references, which kFragmentReferencesKey then lists.
inline constexpr std::string_view kReferringFormatSuffix = "+large";
inline constexpr std::string_view kFragmentReferencesKey = "braid.large";
inline constexpr std::string_view kFragmentLabelsKey = "braid.labels";
inline constexpr std::string_view kFragmentColumnsKey = "braid.columns";
inline constexpr std::string_view kFragmentStatisticsKey = "braid.statistics";
/// Appended to either format if values are stored as chunks, which kFragmentBlobsKey then lists.
inline constexpr std::string_view kChunkedFormatSuffix = "+blobs";
inline constexpr std::string_view kFragmentBlobsKey = "braid.blobs";
inline constexpr std::string_view kFragmentRowsKey = "braid.rows";
inline constexpr std::string_view kFragmentSumsKey = "braid.sums";

/// `corrupt` unless the format and the list agree on whether there are chunked values.
Result<ChunkedCells> chunked_cells_of(const columnar::arrow::Metadata& footer);

/// The type of a vector column under FragmentOptions::with_compact_vectors.
columnar::arrow::DataType compact_vector_type();

/// Appends a value to the builder of a column of fragment_schema().
Status append_property(columnar::arrow::ArrayBuilder& builder, const columnar::PropertyType& type,
                       const Value& value);

columnar::arrow::Schema fragment_schema(const schema::RecordType& type, bool is_edge,
                                        const FragmentOptions& options);

}  // namespace braid::table
