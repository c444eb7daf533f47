// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/work/item_store.h"

#include <algorithm>
#include <initializer_list>
#include <numeric>
#include <type_traits>
#include <utility>

#include "base/util/coding.h"

namespace braid::work {
namespace {

// The first byte of an entry's key. Schedule has three more.
constexpr const char* kItemEntry = "i";
constexpr const char* kIdEntry = "n";
constexpr const char* kDependenciesEntry = "d";
constexpr const char* kDependantEntry = "w";
constexpr const char* kCountsEntry = "c";
constexpr const char* kPrunedEpochEntry = "p";
constexpr const char* kRelativeDeadlineEntry = "r";
constexpr const char* kTimersEntry = "k";
constexpr const char* kReadyIndex = "R";
constexpr const char* kReadyQueuesIndex = "Q";

// A claim without a queue compares the first items of all queues that have any.
constexpr std::size_t kComparedQueuesMax = 1'000;

std::string ordered_key(std::string key, std::initializer_list<std::uint64_t> numbers) {
  for (const std::uint64_t number : numbers) domain::put_ordered(key, number);
  return key;
}

/// Every index key ends with the number of its item.
std::uint64_t last_number(std::string_view key) {
  std::uint64_t number = 0;
  while (!key.empty()) number = domain::take_ordered(key);
  return number;
}

/// Names the items that a filter matches. The empty string stands for the whole tenant.
std::string selector_of(const std::string& queue, const std::string& resource_class = {},
                        const std::string& group = {}) {
  return resource_class + '\n' + group + '\n' + queue;
}

std::vector<std::string> selectors_of(const Item& item) {
  std::vector<std::string> all = {selector_of(item.queue)};
  if (!item.resource_class.empty()) all.push_back(selector_of(item.queue, item.resource_class));
  if (!item.fairness_group.empty()) all.push_back(selector_of(item.queue, {}, item.fairness_group));
  if (all.size() == 3)
    all.push_back(selector_of(item.queue, item.resource_class, item.fairness_group));
  return all;
}

std::string index_name(Schedule schedule) { return {static_cast<char>(schedule)}; }

/// Pairs of an index and a key.
using IndexKeys = std::vector<std::pair<std::string, std::string>>;

IndexKeys index_keys(const StoredItem& item) {
  IndexKeys keys;
  const auto add = [&](Schedule schedule, std::int64_t time_ms) {
    keys.emplace_back(index_name(schedule),
                      ordered_key({}, {static_cast<std::uint64_t>(time_ms), item.number}));
  };
  if (is_final(item.state)) {
    if (item.notified < item.dependants) add(Schedule::kEnded, 0);
  } else if (item.lease_until_ms != 0) {
    add(Schedule::kLeases, item.lease_until_ms);
  } else if (item.state == State::kReady && item.not_before_ms != 0) {
    add(Schedule::kTimers, item.deadline_ms == 0 ? item.not_before_ms
                                                 : std::min(item.not_before_ms, item.deadline_ms));
  } else if (item.state == State::kReady || item.attempt == 0) {  // a merge has no deadline
    if (item.deadline_ms != 0) add(Schedule::kTimers, item.deadline_ms);
    if (item.state != State::kReady) return keys;
    const std::string order = ordered_key(
        {}, {std::uint64_t{item.priority >= 0}, static_cast<std::uint64_t>(item.priority),
             std::uint64_t{item.deadline_ms == 0}, static_cast<std::uint64_t>(item.deadline_ms),
             item.number});
    for (const std::string& selector : selectors_of(item))
      keys.emplace_back(kReadyIndex + selector, order);
  }
  return keys;
}

/// The stored members, in their stored order.
template <class ItemType, class VisitText, class VisitNumber>
void each_member(ItemType& item, const VisitText& text, const VisitNumber& number) {
  for (auto* const member : {&item.id, &item.queue, &item.resource_class, &item.fairness_group,
                             &item.payload, &item.result, &item.reason})
    text(*member);
  number(item.state);
  number(item.run_anyway);
  for (auto* const member :
       {&item.number, &item.attempt, &item.epoch, &item.max_attempts, &item.backoff_ms,
        &item.max_backoff_ms, &item.pending_dependencies, &item.dependants, &item.notified})
    number(*member);
  for (auto* const member : {&item.priority, &item.deadline_ms, &item.lease_until_ms,
                             &item.not_before_ms, &item.created_ms, &item.updated_ms})
    number(*member);
}

std::string encode_item(const StoredItem& item) {
  base::ByteWriter writer;
  each_member(
      item, [&](const std::string& text) { writer.bytes(text); },
      [&](auto number) { writer.varint(static_cast<std::uint64_t>(number)); });
  return std::move(writer).take();
}

std::uint64_t& count_in(Counts& counts, State state) {
  return counts[static_cast<std::size_t>(state)];
}

}  // namespace

Result<StoredItem> decode_item(std::string_view bytes) {
  base::ByteReader reader(bytes);
  StoredItem item;
  each_member(
      item, [&](std::string& text) { text = reader.bytes(); },
      [&](auto& number) { number = static_cast<std::decay_t<decltype(number)>>(reader.varint()); });
  if (item.state > State::kDeadLetter) reader.fail();
  BRAID_TRY(reader.finish("a work item"));
  return item;
}

Result<StoredItem> ItemStore::get(std::uint64_t number) {
  if (const auto found = items_.find(number); found != items_.end()) return found->second;
  BRAID_ASSIGN(const auto stored, entries_.get(ordered_key(kItemEntry, {number})));
  if (!stored) return Error(ErrorCode::not_found, "there is no work item with this number");
  BRAID_ASSIGN(StoredItem item, decode_item(*stored));
  items_.emplace(number, item);
  return item;
}

Result<StoredItem> ItemStore::find(std::string_view id) {
  BRAID_ASSIGN(const auto number, entries_.get(std::string(kIdEntry).append(id)));
  if (number) return get(last_number(*number));
  return Error(ErrorCode::not_found, "the tenant has no work item with this id")
      .with("tenant", std::string(tenant_))
      .with("id", std::string(id));
}

Status ItemStore::add(StoredItem& item) {
  BRAID_ASSIGN(const auto used, entries_.get(kIdEntry + item.id));
  if (used) {
    return Error(ErrorCode::already_exists, "the tenant already has a work item with this id")
        .with("tenant", std::string(tenant_))
        .with("id", item.id);
  }
  BRAID_ASSIGN(item.number, submitted());
  ++item.number;
  // A pruned item may have had this id, and its tickets must not become valid again.
  BRAID_ASSIGN(item.epoch, pruned_epoch());
  entries_.put(kIdEntry + item.id, ordered_key({}, {item.number}));
  if (item.deadline_after_ms != 0)
    entries_.put(ordered_key(kRelativeDeadlineEntry, {item.number}), {});
  if (item.depends_on.empty()) return Unit{};
  base::ByteWriter writer;
  for (const std::string& id : std::exchange(item.depends_on, {})) writer.bytes(id);
  entries_.put(ordered_key(kDependenciesEntry, {item.number}), std::move(writer).take());
  return Unit{};
}

Result<std::uint64_t> ItemStore::submitted() {
  BRAID_ASSIGN(const Counts* const all, counter({}));
  return std::accumulate(all->begin(), all->end(), std::uint64_t{0});
}

Result<std::uint64_t> ItemStore::pruned_epoch() const {
  BRAID_ASSIGN(const auto stored, entries_.get(kPrunedEpochEntry));
  return stored ? last_number(*stored) : 0;
}

Result<bool> ItemStore::prune(const StoredItem& item) {
  if (!is_final(item.state) || item.notified < item.dependants) return false;
  BRAID_ASSIGN(const auto depends_on, dependencies(item.number));
  for (std::size_t i = 0; item.pending_dependencies > 0 && i < depends_on.size(); ++i) {
    const Result<StoredItem> dependency = find(depends_on[i]);
    if (!dependency && dependency.error().code() != ErrorCode::not_found) return dependency.error();
    if (dependency && dependency->notified < dependency->dependants) return false;
  }
  BRAID_ASSIGN(const std::uint64_t epoch, pruned_epoch());
  if (item.epoch > epoch) entries_.put(kPrunedEpochEntry, ordered_key({}, {item.epoch}));
  // The tenant's counts stay, because the next item's number follows from them.
  for (const std::string& selector : selectors_of(item)) {
    BRAID_ASSIGN(Counts* const current, counter(selector));
    --count_in(*current, item.state);
  }
  if (!depends_on.empty()) entries_.remove(ordered_key(kDependenciesEntry, {item.number}));
  if (item.deadline_ms != 0) entries_.remove(ordered_key(kRelativeDeadlineEntry, {item.number}));
  entries_.remove(kIdEntry + item.id);
  entries_.remove(ordered_key(kItemEntry, {item.number}));
  items_.erase(item.number);
  return true;
}

Result<std::vector<std::string>> ItemStore::dependencies(std::uint64_t number) const {
  BRAID_ASSIGN(const auto stored, entries_.get(ordered_key(kDependenciesEntry, {number})));
  std::vector<std::string> ids;
  if (!stored) return ids;
  base::ByteReader reader(*stored);
  while (reader.remaining() > 0) ids.emplace_back(reader.bytes());
  BRAID_TRY(reader.finish("the dependencies of a work item"));
  return ids;
}

Status ItemStore::add_dependant(StoredItem dependency, std::uint64_t number) {
  entries_.put(ordered_key(kDependantEntry, {dependency.number, dependency.dependants++}),
               ordered_key({}, {number}));
  return save(dependency);
}

Result<StoredItem> ItemStore::take_dependant(StoredItem& dependency) {
  std::string key = ordered_key(kDependantEntry, {dependency.number, dependency.notified++});
  BRAID_ASSIGN(const auto number, entries_.get(key));
  if (!number) return Error(ErrorCode::corrupt, "a dependant of a work item is missing");
  entries_.remove(std::move(key));
  return get(last_number(*number));
}

Status ItemStore::save(const StoredItem& item) {
  const auto found = items_.find(item.number);
  const StoredItem* const before = found == items_.end() ? nullptr : &found->second;
  const IndexKeys old_keys = before == nullptr ? IndexKeys() : index_keys(*before);
  const IndexKeys new_keys = index_keys(item);
  if (old_keys != new_keys) {
    for (const auto& [name, key] : old_keys) BRAID_TRY(index(name).erase(key));
    for (const auto& [name, key] : new_keys) BRAID_TRY(index(name).insert(key));
  }
  if (before == nullptr || before->state != item.state) BRAID_TRY(recount(before, item));
  entries_.put(ordered_key(kItemEntry, {item.number}), encode_item(item));
  items_[item.number] = item;
  return Unit{};
}

Status ItemStore::recount(const StoredItem* before, const StoredItem& item) {
  std::vector<std::string> selectors = selectors_of(item);
  BRAID_ASSIGN(Counts* const of_queue, counter(selectors.front()));
  const bool had_ready = count_in(*of_queue, State::kReady) != 0;
  selectors.emplace_back();
  for (const std::string& selector : selectors) {
    BRAID_ASSIGN(Counts* const current, counter(selector));
    if (before != nullptr) --count_in(*current, before->state);
    ++count_in(*current, item.state);
  }
  if (had_ready == (count_in(*of_queue, State::kReady) != 0)) return Unit{};
  domain::OrderedSet& ready_queues = index(kReadyQueuesIndex);
  return had_ready ? ready_queues.erase(item.queue) : ready_queues.insert(item.queue);
}

domain::OrderedSet& ItemStore::index(const std::string& name) {
  return indexes_.try_emplace(name, entries_, name).first->second;
}

Result<Counts*> ItemStore::counter(const std::string& selector) {
  if (const auto found = counters_.find(selector); found != counters_.end())
    return &found->second.current;
  BRAID_ASSIGN(const auto stored, entries_.get(kCountsEntry + selector));
  Counts read = {};
  if (stored) {
    base::ByteReader reader(*stored);
    for (std::uint64_t& count : read) count = reader.varint();
    BRAID_TRY(reader.finish("the counts of a work queue"));
  }
  return &counters_.emplace(selector, Counter{read, read}).first->second.current;
}

Result<Counts> ItemStore::counts(const ClaimOptions& filter) {
  BRAID_ASSIGN(const Counts* const found,
               counter(selector_of(filter.queue, filter.resource_class, filter.fairness_group)));
  return *found;
}

Result<Counts> ItemStore::totals() {
  BRAID_ASSIGN(const Counts* const found, counter({}));
  return *found;
}

domain::IndexedTimers ItemStore::timers(const commit::DecideContext& context) {
  return {context, tenant_, entries_, kTimersEntry};
}

Status ItemStore::correct_times(StoredItem& item, domain::IndexedTimers& timers) {
  if (is_final(item.state)) return Unit{};
  std::int64_t& due_ms = item.lease_until_ms != 0 ? item.lease_until_ms : item.not_before_ms;
  BRAID_ASSIGN(const auto wait,
               timers.correct(ordered_key(kItemEntry, {item.number}), {due_ms, item.updated_ms}));
  if (wait) {
    due_ms = wait->due_ms;
    item.updated_ms = wait->set_ms;
  }
  // A deadline that was given as a point in time has no such entry, and stays.
  std::string relative = ordered_key(kRelativeDeadlineEntry, {item.number});
  BRAID_ASSIGN(const auto deadline, timers.correct(relative, {item.deadline_ms, item.created_ms}));
  if (deadline) {
    item.deadline_ms = deadline->due_ms;
    item.created_ms = deadline->set_ms;
    entries_.put(std::move(relative), {});
  }
  return wait || deadline ? save(item) : Status(Unit{});
}

Status ItemStore::correct_suspects(domain::IndexedTimers& timers, std::size_t limit) {
  if (!timers.has_more_suspects()) return Unit{};
  const std::array indexes = {&index(index_name(Schedule::kLeases)),
                              &index(index_name(Schedule::kTimers))};
  BRAID_ASSIGN(const auto keys, timers.next_suspects(indexes, limit));
  for (const std::string& key : keys) {
    BRAID_ASSIGN(StoredItem item, get(last_number(key)));
    BRAID_TRY(correct_times(item, timers));
  }
  return Unit{};
}

Result<std::vector<std::uint64_t>> ItemStore::due(Schedule schedule, std::int64_t now_ms,
                                                  std::uint64_t limit) {
  std::vector<std::uint64_t> numbers;
  BRAID_TRY(index(index_name(schedule)).scan({}, [&](std::string_view key) {
    if (static_cast<std::int64_t>(domain::take_ordered(key)) > now_ms) return false;
    numbers.push_back(last_number(key));
    return numbers.size() < limit;
  }));
  return numbers;
}

Result<bool> ItemStore::has_live_leases(std::uint64_t limit, std::int64_t now_ms) {
  BRAID_ASSIGN(Counts* const all, counter({}));
  if (count_in(*all, State::kLeased) + count_in(*all, State::kRunning) < limit) return false;
  BRAID_ASSIGN(const auto expired, due(Schedule::kLeases, now_ms, 1));
  if (expired.empty()) return true;
  std::uint64_t live = 0;
  const std::string from = ordered_key({}, {static_cast<std::uint64_t>(now_ms + 1)});
  BRAID_TRY(index(index_name(Schedule::kLeases)).scan(from, [&](std::string_view) {
    return ++live < limit;
  }));
  return live == limit;
}

Result<std::optional<std::uint64_t>> ItemStore::first_ready(const ClaimOptions& filter) {
  std::vector<std::string> names;
  if (!filter.queue.empty()) {
    names.push_back(filter.queue);
  } else {
    BRAID_TRY(index(kReadyQueuesIndex).scan({}, [&](std::string_view name) {
      names.emplace_back(name);
      return names.size() <= kComparedQueuesMax;
    }));
  }
  if (names.size() > kComparedQueuesMax) {
    return Error(ErrorCode::resource_limit, "too many queues have ready items")
        .with("resource", "queues")
        .with("limit", kComparedQueuesMax)
        .with("remedy", "name the queue to claim from");
  }
  std::string least;
  for (const std::string& queue : names) {
    const std::string selector = selector_of(queue, filter.resource_class, filter.fairness_group);
    BRAID_ASSIGN(const auto first, index(kReadyIndex + selector).first());
    if (first && (least.empty() || *first < least)) least = *first;
  }
  return least.empty() ? std::nullopt : std::optional(last_number(least));
}

Result<Position> ItemStore::written_at(std::uint64_t number) const {
  BRAID_ASSIGN(const auto position, view_.written_at(tenant_, ordered_key(kItemEntry, {number})));
  if (!position) return Error(ErrorCode::not_found, "there is no work item with this number");
  return *position;
}

Result<std::vector<std::string>> ItemStore::queues() const {
  std::vector<std::string> names;
  const std::string prefix = kCountsEntry + selector_of({});
  BRAID_TRY(view_.scan(tenant_, {prefix}, [&](std::string_view key, std::string_view) {
    names.emplace_back(key.substr(prefix.size()));
    return true;
  }));
  return names;
}

Status ItemStore::scan(std::uint64_t after, const std::function<bool(StoredItem&)>& visit) const {
  const std::string start = ordered_key(kItemEntry, {after});
  const auto step = [&](std::string_view, std::string_view value) -> Result<bool> {
    BRAID_ASSIGN(StoredItem item, decode_item(value));
    return visit(item);
  };
  return view_.scan(tenant_, {kItemEntry, start}, step);
}

std::optional<Value::Object> ItemStore::effect(Value::Object summary) {
  for (auto& [name, set] : indexes_) set.flush();
  for (const auto& [selector, one] : counters_) {
    if (one.current == one.stored) continue;
    if (one.current == Counts{}) {
      entries_.remove(kCountsEntry + selector);
      continue;
    }
    base::ByteWriter writer;
    for (const std::uint64_t count : one.current) writer.varint(count);
    entries_.put(kCountsEntry + selector, std::move(writer).take());
  }
  return entries_.effect(std::move(summary));
}

}  // namespace braid::work
