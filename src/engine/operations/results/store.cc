// SPDX-License-Identifier: Apache-2.0
// The results of kv, blob, series and job.
#include "engine/operations/results/shapes.h"

namespace braid::ops::returns {
namespace store_shapes {
namespace {

using enum Form;

constexpr Member kKeyWritten[] = {
    with(kMutationReceipt), {"existed", kFlag, "If true, the key had a value before the write."}};

constexpr Member kNamespaceRow[] = {{"namespace", kText, "The namespace has this name."}};

constexpr Member kEntry[] = {
    {"key", kText, "The entry has this key."},
    {"value", kAny,
     "The value is a string, or an object with the member base64 if it is not UTF-8."}};

constexpr Member kEntryRead[] = {with(kNamespaceRow), with(kEntry)};

constexpr Member kContent[] = {{"digest", kText, "The bytes have this SHA-256, in hexadecimal."},
                               {"size_bytes", kInteger, "There are this many bytes."}};

constexpr Member kBlobInfo[] = {with(kContent),
                                {"references", kInteger, "The blob has this many references."}};
constexpr Member kBlobWritten[] = {with(kMutationReceipt), with(kBlobInfo)};

constexpr Member kSeriesEffect[] = {
    {"removed", kInteger, "This many stored points were removed."},
    {"points", kInteger, "The series has this many points afterwards."},
    {"more", kFlag, "If true, more points remain to be removed than one commit can take."}};

constexpr Member kSeriesWritten[] = {with(kMutationReceipt), with(kSeriesEffect)};

constexpr Member kAppended[] = {
    with(kMutationReceipt),
    {"time", maybe(kTime), "If no time was given, the point got this one."},
    {"inserted", kInteger, "This many points were new."},
    {"replaced", kInteger, "This many points replaced another value at their time."},
    {"unchanged", kInteger, "This many points left the value at their time as it was."},
    {"expired", kInteger, "This many points were too old for the retention period."},
    with(kSeriesEffect)};

constexpr Member kPointOrWindow[] = {
    {"time", maybe(kTime), "The point has this time."},
    {"value", maybe(kNumber), "The point has this value."},
    {"start", maybe(kTime), "The window starts at this time."},
    {"count", maybe(kInteger), "The window has this many points."},
    {"sum", maybe(kNumber), "Its values have this sum."},
    {"min", maybe(kNumber), "This is its least value."},
    {"max", maybe(kNumber), "This is its greatest value."},
    {"avg", maybe(kNumber), "Its values have this mean."},
    {"first", maybe(kNumber), "Its earliest point has this value."},
    {"last", maybe(kNumber), "Its latest point has this value."}};

constexpr Member kSeriesRow[] = {
    {"series", kText, "The series has this name."},
    {"node", nullable(kText), "It belongs to this node, if any."},
    {"points", kInteger, "It has this many points."},
    {"first", nullable(kTime), "Its earliest point has this time; it is null without points."},
    {"last", nullable(kTime), "Its latest point has this time; it is null without points."},
    {"retention_ms", nullable(kInteger),
     "It keeps points for this many milliseconds; it is null if it keeps them forever."}};

constexpr Member kJobKind[] = {
    {"algorithm", nullable(kText), "A built-in job runs this algorithm."},
    {"external", nullable(kText), "An external job is for the workers that know this name."},
    {"branch", kText, "The job writes its result to this branch."},
    {"updated", kTime, "The job last changed at this time."}};

constexpr Member kJobRow[] = {kJobNumber, kJobState, with(kJobKind), kJobLease};

constexpr Member kJobStatus[] = {
    with(kJobProgress),
    with(kJobKind),
    {"types", kTexts, "The job reads these node types or labels; an empty list stands for all."},
    {"edges", kTexts, "The job reads these edge types; an empty list stands for all."},
    {"write", kTexts, "These node properties receive the result."},
    {"options", kObject, "The algorithm or worker gets these options."},
    {"submitted", kTime, "The job was submitted at this time."},
    {"reason", nullable(kText), "The job failed or was cancelled for this reason, if any."}};

/// A job that has already succeeded has no new receipt.
constexpr Member kJobRun[] = {maybe_with(kDomainReceipt), maybe_with(kGraphEffect),
                              with(kJobProgress)};

constexpr Member kJobDeleted[] = {
    with(kDomainReceipt), with(kJobProgress), {"deleted", kFlag, "The member is always true."}};

constexpr std::string_view kCommitted = "Returns the receipt of the commit.";
constexpr std::string_view kBlobHelp =
    "Returns the receipt of the commit, with the blob as it is afterwards.";
constexpr std::string_view kBytesHelp =
    "Returns the selected bytes, or nothing if it writes them to a file.";
constexpr std::string_view kSeriesHelp =
    "Returns the receipt of the commit, with the counts of points.";
constexpr std::string_view kJobHelp =
    "Returns the receipt of the commit, with the state of the job afterwards.";
constexpr std::string_view kRunHelp =
    "Returns the receipt of the last commit, with the state of the job afterwards.";

constexpr Declaration kDeclared[] = {
    {"kv put", kOne, kCommitted, kKeyWritten},
    {"kv get", kOne,
     "Returns an object with the value, or only the value's bytes if they are requested raw.",
     kEntryRead},
    {"kv delete", kOne, kCommitted, kKeyWritten},
    {"kv cas", kOne, kCommitted, kKeyWritten},
    {"kv scan", kRows, "Returns one row for each key, in key order.", kEntry},
    {"kv namespaces", kRows, "Returns one row for each namespace that has keys.", kNamespaceRow},
    {"blob put", kOne, kBlobHelp, kBlobWritten},
    {"blob get", kBytes, kBytesHelp},
    {"blob ref", kOne, kBlobHelp, kBlobWritten},
    {"blob unref", kOne, kBlobHelp, kBlobWritten},
    {"blob stat", kOne, "Returns an object that describes the blob.", kBlobInfo},
    {"blob list", kRows, "Returns one row for each blob, in digest order.", kBlobInfo},
    {"blob put-property", kOne, kCommitted, kReceipt},
    {"blob get-property", kBytes, kBytesHelp},
    {"blob stat-property", kOne, "Returns an object that describes the value.", kContent},
    {"blob clear-property", kOne, kCommitted, kReceipt},
    {"series append", kOne, "Returns the receipt of each commit, with the counts of points.",
     kAppended},
    {"series range", kRows,
     "Returns one row for each point, or one for each window with the selected aggregates.",
     kPointOrWindow},
    {"series list", kRows, "Returns one row for each series.", kSeriesRow},
    {"series retain", kOne, kSeriesHelp, kSeriesWritten},
    {"series delete", kOne, kSeriesHelp, kSeriesWritten},
    {"job submit", kOne, kRunHelp, kJobRun},
    {"job run", kOne,
     "Returns an object for each job that it runs: the receipt of the last commit, and the state "
     "of the job.",
     kJobRun},
    {"job status", kOne, "Returns an object with the job's definition and state.", kJobStatus},
    {"job list", kRows, "Returns one row for each job, oldest first.", kJobRow},
    {"job cancel", kOne, kJobHelp, kJobReceipt},
    {"job resume", kOne, kRunHelp, kJobRun},
    {"job delete", kOne, "Returns the receipt of the commit, with the last state of the job.",
     kJobDeleted},
    {"job claim", kOne, kJobHelp, kJobReceipt},
    {"job stream", kBytes, "Returns the bytes of an Arrow IPC stream."},
    {"job renew", kOne, kJobHelp, kJobReceipt},
    {"job publish", kOne, kJobHelp, kJobReceipt},
    {"job fail", kOne, kJobHelp, kJobReceipt}};

}  // namespace
}  // namespace store_shapes

std::span<const Declaration> store_results() { return store_shapes::kDeclared; }

}  // namespace braid::ops::returns
