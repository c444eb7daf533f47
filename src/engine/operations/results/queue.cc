// SPDX-License-Identifier: Apache-2.0
// The results of outbox, work and broker.
#include "engine/operations/results/shapes.h"

namespace braid::ops::returns {
namespace queue_shapes {
namespace {

using enum Form;

constexpr Member kConsumerName{"consumer", kText, "The consumer has this name."};
constexpr Member kEventSequence{"sequence", kInteger, "The event has this number."};
constexpr Member kEventCommit{"commit", kText, "This commit wrote the event."};
constexpr Member kEventOperation{"operation", kText,
                                 "This operation, such as load, merge or put, caused the event."};
constexpr Member kCursor{"cursor", kInteger,
                         "The consumer has processed the events up to this one."};

constexpr Member kEvent[] = {
    kEventSequence,
    {"previous", kInteger,
     "The previous event of the same branch or domain has this number, or 0 if there is none."},
    {"kind", kText,
     "The kind is engine.projection.rebuild for a commit to a branch, and a name such as kv.put "
     "for a domain."},
    kEventOperation,
    kEventCommit,
    {"position", kInteger, "The commit has this position in the log."},
    {"time", kTime, "The commit was made at this time."},
    {"branch", nullable(kText),
     "The commit changed this branch; it is null for an event of a domain."},
    {"version_scope", kText, "The version scope is graph or non_graph."},
    {"version", kInteger, "The branch has this version; it is 0 for an event of a domain."},
    {"domain", nullable(kText),
     "The event belongs to this domain; it is null for an event of the graph."},
    {"scope", nullable(kText), "The operation changed this scope of the domain."},
    {"schema", maybe(kObjects),
     "If changes are requested, these are the commit's changes to the schema.", kSchemaChange},
    {"rows", maybe(kObjects),
     "If changes are requested, these are the rows that the commit changed.", kRowDiff},
    {"effect", maybe(kObject),
     "If changes are requested, this is what the domain operation changed."}};

constexpr Member kBatch[] = {
    kConsumerName,
    {"epoch", nullable(kInteger), "The lease has this epoch, which an acknowledgement must give."},
    {"lease_until", nullable(kTime), "The lease ends at this time."},
    {"attempt", nullable(kInteger), "The first event has been claimed this many times."},
    {"digest", nullable(kText), "This hash covers all events of the batch."},
    {"dead_letter", nullable(kInteger), "The claim made this event a dead letter, if any."},
    kReplayed,
    {"events", kObjects, "These events are leased, in commit order.", kEvent}};

constexpr Member kCursorMoved[] = {with(kDomainReceipt), kCursor};
constexpr Member kAcknowledged[] = {with(kMutationReceipt), kCursor};

constexpr Member kConsumerRow[] = {
    kConsumerName,
    {"branch", nullable(kText), "It reads only this branch, if any."},
    {"domain", nullable(kText), "It reads this domain; it is null if it reads the graph."},
    kCursor,
    {"latest", nullable(kInteger),
     "This is the newest event that it can read; it is null if its branch was deleted."},
    {"epoch", kInteger, "Its latest lease has this epoch."},
    {"lease_until", nullable(kTime), "Its lease ends at this time; it is null if none is valid."},
    {"attempts", kInteger, "The event after the cursor has been claimed this many times."},
    {"dead_letters", kInteger, "It has this many dead letters."},
    {"reason", nullable(kText), "Its last attempt failed for this reason, if any."}};

constexpr Member kDeadEvent[] = {
    kEventSequence,
    kEventCommit,
    kEventOperation,
    {"attempts", kInteger, "The event was claimed this many times."},
    {"failed_at", kTime, "It became a dead letter at this time."},
    {"reason", nullable(kText), "Its last attempt failed for this reason, if any."}};

constexpr Member kSubmitted[] = {maybe_with(kWorkReceipt),
                                 {"submitted", maybe(kInteger),
                                  "If the items needed several commits, this many were submitted."},
                                 {"commits", maybe(kInteger), "They needed this many commits."}};

constexpr Member kClaimed[] = {
    with(kDomainReceipt),
    {"outcome", kText,
     "The outcome is claimed, empty, or catching_up if another claim may find an item at once."},
    {"id", nullable(kText), "The item has this id."},
    {"queue", nullable(kText), "The item is in this queue."},
    {"payload", nullable(kText), "This text refers to the work."},
    {"attempt", nullable(kInteger), "This is the number of the attempt, counted from 1."},
    {"epoch", nullable(kInteger),
     "The lease has this epoch, which later writes to the item must give."},
    {"lease_until", nullable(kTime), "The lease ends at this time."},
    kChangedItems};

constexpr Member kPruned[] = {{"pruned", kInteger, "This many items were removed."}};

constexpr Member kItemShown[] = {
    with(kWorkItem),
    {"result", nullable(kText), "This text refers to the result, if any."},
    with(kItemLease),
    {"deadline", nullable(kTime), "The item is not started after this time, if any."},
    {"depends_on", kTexts, "The item waits for the items with these ids."},
    {"pending_dependencies", kInteger, "This many of them have not ended."},
    {"run_anyway", kFlag, "If true, the item runs even if a dependency ends without success."},
    {"resource_class", nullable(kText), "The item needs this kind of worker, if any."},
    {"fairness_group", nullable(kText), "The item belongs to this group, if any."},
    {"max_attempts", kInteger, "The item becomes a dead letter after this many failed attempts."},
    {"backoff_ms", kInteger, "The first retry waits at most this many milliseconds."},
    {"max_backoff_ms", kInteger, "Any retry waits at most this many milliseconds."},
    {"created", kTime, "The item was submitted at this time."},
    {"updated", kTime, "The item last changed at this time."}};

constexpr Member kQueueName{"queue", kText, "The queue has this name."};

constexpr Member kWorkStats[] = {
    {"tenant", kText, "The queue belongs to this tenant."},
    kQueueName,
    {"submitted", kInteger, "This many items wait for their dependencies."},
    {"ready", kInteger, "This many items wait for a worker or for a delay to end."},
    {"leased", kInteger, "This many items are claimed."},
    {"running", kInteger, "This many items are claimed and have had their lease renewed."},
    {"succeeded", kInteger, "This many items have succeeded."},
    {"failed", kInteger, "This many items have failed."},
    {"cancelled", kInteger, "This many items were cancelled."},
    {"dead_letter", kInteger, "This many items are dead letters."},
    {"expired", kInteger, "This many leased or running items have an expired lease."}};

constexpr Member kHeldAttempt[] = {
    kItemId,
    {"epoch", kInteger, "The lease has this epoch."},
    {"queue", kText, "The item is in this queue."},
    {"payload", kText, "This text refers to the work."},
    kItemAttempt,
    {"branch", kText, "The attempt writes to this branch."},
    {"outcome", kInteger, "The outcome is 0 for succeeded, 1 for retry and 2 for failed."},
    {"reason", kText, "The attempt failed for this reason, which may be empty."},
    {"deferred", kFlag, "If true, the item is released without using up the attempt."}};

constexpr Member kEndedAttempt[] = {
    kItemId,
    kItemAttempt,
    {"state", kInteger,
     "The item's state has this index, from 0 for submitted to 7 for dead_letter."},
    {"reason", kText, "The attempt ended for this reason, which may be empty."}};

constexpr Member kWorkerStep[] = {
    {"stopping", kFlag, "If true, the worker claims no further item."},
    {"answer", kFlag,
     "If true, the queue is drained, the lease is renewed or a commit is due, depending on the "
     "step."},
    {"attempt", maybe(kObject), "The worker holds this attempt.", kHeldAttempt},
    {"report", maybe(kObject), "The step ended this attempt.", kEndedAttempt}};

constexpr Member kPublished[] = {
    with(kMutationReceipt),
    {"id", nullable(kInteger),
     "The message has this id; it is null if no queue subscribes to the topic."},
    {"queues", kInteger, "This many queues received the message."}};

constexpr Member kConsumed[] = {
    with(kDomainReceipt),
    {"lease_until", nullable(kTime), "The leases end at this time; it is null without messages."},
    {"dead_lettered", kInteger,
     "This many messages had no attempts left, and became dead letters."},
    {"messages", kObjects, "These messages are leased.", kMessage}};

constexpr Member kMessageId{"id", kInteger, "The message has this id."};
constexpr Member kAcked[] = {with(kMutationReceipt), kMessageId};
constexpr Member kNacked[] = {with(kMutationReceipt),
                              kMessageId,
                              {"dead_letter", kFlag, "If true, the message is now a dead letter."}};
constexpr Member kRenewed[] = {
    with(kMutationReceipt), kMessageId, {"lease_until", kTime, "The lease now ends at this time."}};
constexpr Member kSubscribed[] = {
    with(kMutationReceipt),
    {"subscriptions", kInteger, "This many queues now subscribe to the topic."}};

constexpr Member kMaxAttempts{
    "max_attempts", kInteger,
    "A message becomes a dead letter after this many failed deliveries, or never if it is 0."};
constexpr Member kConfigured[] = {with(kMutationReceipt), kMaxAttempts};

constexpr Member kMessagesChanged[] = {
    with(kMutationReceipt),
    {"messages", kInteger, "The write affected this many messages."},
    {"more", kFlag,
     "If true, more messages remain than one commit can take, so the operation must be repeated."}};

constexpr Member kSubscription[] = {{"topic", kText, "The topic has this name."},
                                    {"queue", kText, "This queue receives its messages."}};

constexpr Member kBrokerStats[] = {
    kQueueName,
    {"ready", kInteger, "This many messages can be consumed now."},
    {"delayed", kInteger, "This many messages wait for a delay to end."},
    {"leased", kInteger, "This many messages are leased."},
    {"dead", kInteger, "This many messages are dead letters."},
    {"published", kInteger, "The queue has received this many messages in total."},
    {"acked", kInteger, "This many messages have been acknowledged in total."},
    kMaxAttempts};

constexpr std::string_view kCursorHelp =
    "Returns the receipt of the write, with the consumer's cursor.";
constexpr std::string_view kItemHelp =
    "Returns the receipt of the commit, with the state of the item afterwards.";
constexpr std::string_view kCommitted = "Returns the receipt of the commit.";
constexpr std::string_view kBulkHelp =
    "Returns the receipt of the commit, with the number of messages.";

constexpr Declaration kDeclared[] = {
    {"outbox claim", kOne,
     "Returns an object with the leased events. Without events there is no lease, and its four "
     "members are null.",
     kBatch},
    {"outbox ack", kOne, kCursorHelp, kAcknowledged},
    {"outbox release", kOne, kCursorHelp, kCursorMoved},
    {"outbox delete", kOne, kCursorHelp, kCursorMoved},
    {"outbox status", kRows, "Returns one row for each consumer.", kConsumerRow},
    {"outbox rewind", kOne, kCursorHelp, kCursorMoved},
    {"outbox dead-letters", kRows,
     "Returns one row for each event that the consumer failed to process.", kDeadEvent},
    {"work submit", kOne,
     "Returns the receipt of the commit, with the state of the item if there is only one. If the "
     "items need several commits, it returns only the members submitted, commits and replayed.",
     kSubmitted},
    {"work claim", kOne,
     "Returns the receipt of the claim, with the leased item. The item's members are null unless "
     "the outcome is claimed.",
     kClaimed},
    {"work renew", kOne, kItemHelp, kWorkReceipt},
    {"work finish", kOne, kItemHelp, kWorkReceipt},
    {"work defer", kOne, kItemHelp, kWorkReceipt},
    {"work cancel", kOne, kItemHelp, kWorkReceipt},
    {"work prune", kOne, "Returns an object that counts the removed items.", kPruned},
    {"work list", kRows, "Returns one row for each item, in order of submission.", kWorkItem},
    {"work show", kOne, "Returns an object for the item.", kItemShown},
    {"work stats", kRows, "Returns one row for each queue.", kWorkStats},
    {"work step", kOne, "Returns the state of the worker, which it sends with its next step.",
     kWorkerStep},
    {"broker publish", kOne, "Returns the receipt of the commit, with the id of the message.",
     kPublished},
    {"broker consume", kOne,
     "Returns the receipt of the commit, with the leased messages. In a format other than JSON, it "
     "returns only the messages, as rows.",
     kConsumed},
    {"broker ack", kOne, kCommitted, kAcked},
    {"broker nack", kOne, kCommitted, kNacked},
    {"broker renew", kOne, kCommitted, kRenewed},
    {"broker subscribe", kOne, kCommitted, kSubscribed},
    {"broker unsubscribe", kOne, kCommitted, kSubscribed},
    {"broker subscriptions", kRows, "Returns one row for each subscription.", kSubscription},
    {"broker configure", kOne, kCommitted, kConfigured},
    {"broker stats", kRows, "Returns one row for each queue.", kBrokerStats},
    {"broker dead-letters", kRows, "Returns one row for each dead letter of the queue.", kMessage},
    {"broker requeue", kOne, kBulkHelp, kMessagesChanged},
    {"broker discard", kOne, kBulkHelp, kMessagesChanged},
    {"broker purge", kOne, kBulkHelp, kMessagesChanged}};

}  // namespace
}  // namespace queue_shapes

std::span<const Declaration> queue_results() { return queue_shapes::kDeclared; }

}  // namespace braid::ops::returns
