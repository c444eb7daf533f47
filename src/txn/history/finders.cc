// SPDX-License-Identifier: Apache-2.0
#include "txn/history/finders.h"

#include <algorithm>
#include <set>

#include "base/env/cap.h"
#include "storage/table/row_hash.h"
#include "storage/table/row_marker.h"
#include "txn/history/history.h"
#include "txn/history/shown_rows.h"

namespace braid::history {
namespace {

bool finds_value(const table::RowUse& use, const BlamedValue& value) {
  const std::string& name = value.property;
  const auto* const label = name == kLabelField ? value.value.as<std::string>() : nullptr;
  if (name == kFromField || name == kToField || name == kEdgeTypeField)
    return use.has(table::RowUse::kFound);
  return use.cell(label != nullptr ? table::label_cell(*label) : table::property_cell(name))
      .has(table::RowUse::kSame);
}

}  // namespace

Result<TracedCommit> Finders::write_at(Position position) {
  constexpr env::Cap kWritesMax{4'096, 2, env::Beyond::kSpills};
  if (const auto known = writes_.find(position); known != writes_.end()) return known->second;
  if (writes_.size() == kWritesMax()) writes_.clear();
  const Store& store = index_.store();
  BRAID_TRY(store.step_commit());
  BRAID_ASSIGN(log::Record record, log::read_one(store.log, position));
  BRAID_ASSIGN(commit::CommitRecord decoded, commit::decode_commit(record, store.graph));
  CommitInfo info;
  if (decoded.meta) {
    info = to_info(store, index_.root(), {std::move(record), std::move(decoded)});
  } else {
    info.position = position;
    info.principal = decoded.batch.context.principal;
    info.actor = signer_of(store, info.principal);
    info.purpose = decoded.batch.context.purpose.value_or("");
    info.authored_ms = info.committed_ms = decoded.batch.created_at_ms;
  }
  return writes_[position] = std::make_shared<const CommitInfo>(std::move(info));
}

Result<std::vector<Finders::Found>> Finders::findings_of(TableId table, const std::string& id) {
  const std::uint64_t row =
      table::row_mark_hash(table::content_hash_salt(index_.store().graph), id);
  BRAID_ASSIGN(auto marks, reach_.marks(table::MarkKind::kFinding, table, row));
  BRAID_ASSIGN(const auto of_any_row, reach_.marks(table::MarkKind::kFinding, table, 0));
  marks.insert(marks.end(), of_any_row.begin(), of_any_row.end());
  std::ranges::sort(marks, {}, [](const table::Mark& mark) { return mark.origin.position; });
  std::vector<Found> findings;
  for (table::Mark& mark : marks) {
    if (omitted_ && omitted_->has(mark.origin)) continue;
    BRAID_ASSIGN(table::Finding finding, table::Finding::decode(mark.detail));
    findings.push_back({std::move(mark), std::move(finding)});
  }
  return findings;
}

// A finding is about this value if its record follows the commit that brought the value.
Status Finders::add_to(BlamedValue& value, const std::vector<Found>& findings) {
  if (value.commit == nullptr) return Unit{};
  const TracedCommit setter = value.commit;
  if (set_at_.position != setter->position) {
    BRAID_ASSIGN(const manifest::CommitMeta meta, meta_at(index_.store().log, setter->position));
    set_at_ = {meta.branch, setter->position};
  }
  const CommitPlace set_at = set_at_;
  const bool is_reverted = omitted_ && omitted_->has(set_at);
  const std::uint32_t own = table::finder_of(setter->principal, setter->purpose);
  std::set<std::uint32_t> listed;
  if (!is_reverted) {
    listed.insert(own);
    value.finders.push_back(setter);
  }
  for (const auto& [mark, finding] : findings) {
    if (listed.contains(finding.finder) || !finds_value(finding.use, value)) continue;
    Lineage lineage{mark.place};
    const auto step = std::ranges::find(reach_.lineage(), mark.place.branch, &CommitPlace::branch);
    if (mark.place.branch != manifest::kMainIncarnation) {
      lineage.insert(lineage.end(),
                     step == reach_.lineage().end() ? reach_.lineage().begin() : step + 1,
                     reach_.lineage().end());
    }
    BRAID_ASSIGN(const bool follows, index_.contains(lineage, set_at));
    if (!follows) continue;
    if (mark.row == 0) {  // the write has found too many rows to list them
      value.is_complete = false;
      continue;
    }
    BRAID_ASSIGN(TracedCommit write, write_at(mark.origin.position));
    // An idle repetition of the reverted commit is reverted with it.
    if (finding.finder == own && write->id == CommitId{} && mark.origin.branch == set_at.branch)
      continue;
    listed.insert(finding.finder);
    if (value.finders.empty()) {
      value.commit = write;
      BRAID_ASSIGN(value.merge, mark.origin == mark.place || is_inherited(mark)
                                    ? TracedCommit()
                                    : write_at(mark.place.position));
      if (value.merge != nullptr && value.merge->id == CommitId{}) value.merge = nullptr;
    }
    value.finders.push_back(std::move(write));
  }
  return Unit{};
}

Status Finders::add(schema::TypeRef type, const std::string& id, std::vector<BlamedValue>& values) {
  if (!omitted_) {
    BRAID_ASSIGN(omitted_, reach_.omissions());
  }
  BRAID_ASSIGN(const std::vector<Found> findings, findings_of(type->id, id));
  for (BlamedValue& value : values) BRAID_TRY(add_to(value, findings));
  return Unit{};
}

}  // namespace braid::history
