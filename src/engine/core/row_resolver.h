// SPDX-License-Identifier: Apache-2.0
// Decides which row of a schemaless graph a label and a text name
// (docs/user/data/schemaless.md#naming-a-row). A name in a typed graph is returned as it is.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "braid/history.h"
#include "braid/warning.h"
#include "storage/table/image.h"
#include "txn/history/ancestry.h"

namespace braid::engine {

/// How a row fits a name, the best first.
enum class RowFit : std::uint8_t {
  kKey,         ///< it has the label, and the text is its key
  kLabelAndId,  ///< it has the label, and the text is its id
  kSpacedId,    ///< it has the label, and its id is the text in an ID space of the label
  kNone,
};

struct FoundRow {
  RowFit fit = RowFit::kNone;
  std::string id = {};
  /// The labels or the edge type, joined by ":".
  std::string labels = {};
  /// Only find_stored_rows() sets it, to the position of the newest version with this fit.
  Position position = {};
  /// A version with this id lacks the name's label.
  bool has_other_label = false;
};

/// Returns the best row of the images, and of equally good ones the first. Without any, the id is
/// the name's. Hidden rows count as absent. `bad_request` if the text is a key of several rows in
/// one image, and the id of none of them; `not_found` if it is only the id of a row that lacks the
/// label.
Result<FoundRow> resolve_row(const history::Store& store,
                             std::span<const table::Image* const> images, const RowName& name);
/// The same at a commit. If no row there fits with its label, it also considers the versions in the
/// commit's first-parent history.
Result<FoundRow> resolve_past_row(const history::Store& store, const manifest::Root& root,
                                  const history::Revision& at, const RowName& name);

/// For each name, the rows of which any stored version on any branch fits it, by id. The row whose
/// id is the text is listed even if it does not fit. It includes hidden rows, and uses the keys of
/// all `schemas`. Requires: these are schemaless, and not empty.
Result<std::vector<std::map<std::string, FoundRow>>> find_stored_rows(
    const history::Store& store, const manifest::Root& root,
    std::span<const schema::Schema* const> schemas, std::span<const RowName> names);

/// `bad_request` {type, id, ids}. Its remedy gives a name for each row.
Error ambiguous_name(const RowName& name, std::span<const FoundRow> rows);

/// The schema that a record's change set was written under.
Result<const schema::Schema*> schema_of_changes(const manifest::Root& root,
                                                const log::Record& record);

using RowVersionVisitor = std::function<void(TableId table, const table::RowImage& row)>;
/// Visits the row versions that a log record holds itself, not those in its data files.
Status visit_logged_rows(const manifest::Root& root, const log::Record& record,
                         const RowVersionVisitor& visit);

}  // namespace braid::engine
