// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/change_source.h"

#include <algorithm>

#include "storage/state/registry.h"
#include "txn/commit/record.h"

namespace braid::commit {

void LogChangeSource::remember(Position position,
                               std::shared_ptr<const std::string> changes) const {
  const std::size_t bytes = changes->capacity() + kEntryBytes;
  cache_.put(position, std::move(changes), bytes);
}

void LogChangeSource::clear() const { cache_.clear(); }

Result<std::shared_ptr<const std::string>> LogChangeSource::changes_at(Position position) const {
  if (auto changes = cache_.get(position)) return changes;
  BRAID_ASSIGN(const log::Record record, log::read_one(log_, position));
  BRAID_ASSIGN(const std::string* body,
               section_of(record, state::number_of(state::SectionTag::changes)));
  auto changes = std::make_shared<const std::string>(*body);
  remember(position, changes);
  return std::shared_ptr<const std::string>(std::move(changes));
}

Result<std::shared_ptr<const std::string>> LogChangeSource::find_changes(Position position) const {
  if (auto changes = cache_.get(position)) return changes;
  BRAID_ASSIGN(log::Record record, log::read_one(log_, position));
  for (log::Section& section : record.sections) {
    if (section.tag == state::number_of(state::SectionTag::changes) && !section.reduced)
      return std::make_shared<const std::string>(std::move(section.body));
  }
  return std::shared_ptr<const std::string>();
}

std::shared_ptr<const std::string> GroupChangeSource::pending_at(Position position) const {
  const auto pending =
      std::lower_bound(pending_.begin(), pending_.end(), position,
                       [](const Pending& left, Position right) { return left.position < right; });
  if (pending != pending_.end() && pending->position == position) return pending->changes;
  return previous_ != nullptr ? previous_->pending_at(position) : nullptr;
}

Result<std::shared_ptr<const std::string>> GroupChangeSource::changes_at(Position position) const {
  if (auto changes = pending_at(position)) return changes;
  return log_.changes_at(position);
}

Result<std::shared_ptr<const std::string>> GroupChangeSource::find_changes(
    Position position) const {
  auto changes = pending_at(position);
  if (changes != nullptr || position > log_.durable_up_to()) return changes;
  return log_.find_changes(position);
}

Position GroupChangeSource::durable_up_to() const {
  const Position durable = previous_ != nullptr ? previous_->durable_up_to() : log_.durable_up_to();
  if (pending_.empty()) return durable;
  return std::min(durable, Position{pending_.front().position.value - 1});
}

}  // namespace braid::commit
