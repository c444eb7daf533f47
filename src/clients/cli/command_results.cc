// SPDX-License-Identifier: Apache-2.0
// The results of the commands in commands/.
#include "clients/cli/result_help.h"
#include "engine/operations/results/shapes.h"

// This is the namespace of the types and of the shared shapes.
namespace braid::ops::returns::command_shapes {
namespace {

using enum Form;

constexpr Member kNotCopied[] = {
    {"kind", kText, "The item is of this kind, such as constraint, index or setting."},
    {"name", kText, "It has this name."},
    {"reason", kText, "It was not copied for this reason."}};

constexpr Member kBoltCounts[] = {
    {"nodes", kInteger, "This many nodes were copied from a Bolt database."},
    {"edges", kInteger, "This many edges were copied from a Bolt database."},
    {"constraints", kInteger, "This many constraints were copied from a Bolt database."},
    {"indexes", kInteger, "This many indexes were copied from a Bolt database."},
    {"not_copied", kObjects, "These items of a Bolt database were not copied.", kNotCopied}};

constexpr Member kCopiedFromAny[] = {
    kGraphId,
    kLastCommit,
    maybe_with(kTransferCounts),
    {"source_changed", maybe(kFlag), "If true, the source has later changes that the copy lacks."},
    maybe_with(kBoltCounts)};

constexpr Member kDecision[] = {
    {"decision", kText, "The decision is allow or deny."},
    {"rules", kTexts, "These rules made the decision."},
    {"errors", kTexts, "These errors arose while the rules were evaluated."}};

constexpr Member kValid{"valid", kFlag,
                        "The member is always true, because invalid input is an error."};

constexpr Member kPolicyValid[] = {
    kValid,
    {"version", kText, "This hash identifies the policy."},
    {"cedar", maybe(kText), "If it is requested, this is the policy in the Cedar language."},
    {"attributes", maybe(kTexts), "The policy uses these attributes of identities."}};

constexpr Member kFailedCase[] = {with(kDecision), {"id", kText, "The case has this id."}};

constexpr Member kPolicyTested[] = {
    {"passed", kInteger, "This many cases got the expected decision."},
    {"failures", kObjects, "These cases got another decision.", kFailedCase}};

constexpr Member kRowRule[] = {
    {"type", kText, "The rule applies to rows of this type."},
    {"where", kText, "The actor sees the rows that satisfy this condition."}};

constexpr Member kExplained[] = {
    with(kDecision),
    {"row_rules", maybe(kObjects), "These rules limit the rows that the actor sees.", kRowRule},
    {"parameters", maybe(kObject), "The conditions of those rules get these parameters."}};

constexpr Member kCredential[] = {
    {"id", kText, "The credential has this id."},
    {"actor", kText, "It identifies this actor."},
    {"tenant", kText, "The actor belongs to this tenant."},
    {"groups", maybe(kTexts), "The actor belongs to these groups."},
    {"branch", maybe(kText), "The credential has this home branch."},
    {"attributes", maybe(kObject), "The actor has these attributes."},
    {"expires", maybe(kTime), "The credential expires at this time."}};

constexpr Member kTokenAdded[] = {
    with(kCredential), {"token", kText, "This is the token, which cannot be shown again."}};
constexpr Member kKeyAdded[] = {with(kCredential),
                                {"audience", kText, "Signatures must name this audience."}};

constexpr Member kCredentialRow[] = {
    {"id", kText, "The credential or issuer has this id."},
    {"kind", kText, "The kind is token, issuer, or the algorithm of a key."},
    {"actor", kText, "It identifies this actor; an issuer has a claim in angle brackets."},
    {"tenant", kText, "The actor belongs to this tenant."},
    {"groups", nullable(kTexts), "The actor belongs to these groups; it is null for an issuer."},
    {"expires", nullable(kTime), "It expires at this time, if at all."},
    {"state", kText, "It is active, expired or revoked."},
    {"branch", nullable(kText), "It has this home branch, if any."}};

constexpr Member kRevoked[] = {{"revoked", kText, "The credential with this id was revoked."}};

constexpr Member kListening[] = {
    {"url", kText, "The server accepts HTTP requests at this URL."},
    {"bolt", maybe(kText), "The server accepts Bolt connections at this URL."}};

constexpr Member kStudioLink[] = {{"url", kText, "This link opens the studio."}};

constexpr Member kClusterValid[] = {
    kValid, {"graphs", kInteger, "The configuration declares this many graphs."}};

constexpr Member kDeploymentStep[] = {
    {"tenant", kText, "The step concerns this tenant."},
    {"graph_id", kText, "It concerns this graph; the name is empty for the tenant's own settings."},
    {"action", kText, "It takes this action."},
    {"detail", kText, "This text gives details, and may be empty."},
    {"destructive", kFlag, "If true, the step destroys data."}};

constexpr Member kDeploymentPlan[] = {
    {"plan_id", kText, "An approval of the plan must give this id."},
    {"destructive", kFlag, "If true, a step destroys data, so the plan needs an approval."},
    {"steps", kObjects, "The plan has these steps.", kDeploymentStep}};

constexpr Member kDeployment[] = {
    with(kDeploymentPlan),
    {"deployment_id", kText, "The deployment has this id."},
    {"status", kText, "It is applied, applying or failed."},
    {"created_at", maybe(kTime), "It was made at this time."},
    {"actor_id", maybe(kText), "This actor made it."},
    {"commit", maybe(nullable(kText)), "It made this commit in the catalog, if any."},
    {"replayed", maybe(kFlag),
     "If true, this is the result of an earlier request with the same id."},
    {"error", maybe(kText), "It failed with this error."}};

constexpr Member kClusterGraph[] = {
    {"graph_id", kText, "The graph has this name."},
    {"uri", kText, "The server has it at this path."},
    {"state", kText, "It is ready or blocked."},
    {"action", kText, "The action that it needs is none or recover."},
    {"read_available", kFlag, "If true, it can be read."},
    {"write_available", kFlag, "If true, it can be written."},
    {"incarnation", maybe(kText), "This id tells it from earlier graphs of the same name."},
    {"failure", maybe(kText), "It is blocked by this error."},
    {"tenant", kText, "It belongs to this tenant."},
    {"path", maybe(kText), "It is stored at this location, which only an operator sees."}};

constexpr Member kClusterStatus[] = {
    {"graphs", kObjects, "The cluster has these graphs.", kClusterGraph},
    {"deployments", kObjects, "These are the deployments, newest first.", kDeployment}};

constexpr Member kQueryParameter[] = {
    {"name", kText, "The parameter has this name."},
    {"kind", kText, "Its values are of this kind."},
    {"nullable", kFlag, "If true, it may be null."},
    {"item_kind", maybe(kText), "The elements of a list are of this kind."},
    {"vector_dim", maybe(kInteger), "A vector has this many dimensions."}};

constexpr Member kStoredQuery[] = {
    {"name", kText, "The query has this name."},
    {"tool_name", kText, "This is the same as name."},
    {"mutation", kFlag, "If true, it writes."},
    {"description", maybe(kText), "This text says what it does."},
    {"instruction", maybe(kText), "This text tells an agent when to use it."},
    {"params", kObjects, "It takes these parameters.", kQueryParameter}};

constexpr Member kQueriesListed[] = {
    {"queries", kObjects, "These are the stored queries.", kStoredQuery}};
constexpr Member kQueriesValid[] = {kValid,
                                    {"queries", kInteger, "The files have this many queries."}};

constexpr Member kProgramVersion[] = {{"version", kText, "Braid has this version."}};

constexpr Member kGraphReceipt[] = {{"graph", kText, "The receipt is that of this graph."},
                                    kNewCommit,
                                    kNewVersion,
                                    kPosition,
                                    with(kRowCounts)};

constexpr Member kStatementRows[] = {
    {"statement", kInteger, "The statement has this number, counted from 1."},
    {"rows", maybe(kObjects), "It returned these rows."},
    {"rows_unavailable", maybe(kFlag),
     "The member is present and true if this is a replay whose rows are not stored."},
    {"warning", maybe(kText), "This text says why the rows are unavailable."}};

constexpr Member kTransactionCommitted[] = {
    {"transaction", kText, "The transaction has this id."},
    kKeyUsed,
    kReplayed,
    {"graphs", kObjects, "Each graph has one of these receipts.", kGraphReceipt},
    {"results", maybe(kObjects), "These statements returned rows.", kStatementRows},
    {"warnings", maybe(kTexts), "The statements caused these warnings."}};

constexpr Member kRecovered[] = {
    {"transaction", kText, "The transaction has this id."},
    {"state", kText, "It ended in this state, such as committed or rolled_back."}};

constexpr Member kAttemptEnded[] = {kItemId, kItemAttempt, kItemState, kItemReason};

constexpr Declaration kDeclared[] = {
    {"copy", kOne,
     "Returns an object that describes the copy. The copy of a Bolt database has only the "
     "members graph, commit, nodes, edges, constraints, indexes and not_copied.",
     kCopiedFromAny},
    {"restore", kOne,
     "Returns an object that describes the new graph, and then fails if damage was skipped. With "
     "--cluster, it returns one row for each graph instead, with the columns graph (its name), "
     "commit, position and lost.",
     kRestored},
    {"policy validate", kOne, "Returns an object that describes the valid policy.", kPolicyValid},
    {"policy test", kOne,
     "Returns a report of the cases, and then fails if one got another decision than expected.",
     kPolicyTested},
    {"policy explain", kOne, "Returns an object with the decision and its reasons.", kExplained},
    {"identity add-token", kOne, "Returns the new credential with its token.", kTokenAdded},
    {"identity add-key", kOne, "Returns the new credential without its key.", kKeyAdded},
    {"identity list", kRows, "Returns one row for each token, key and issuer.", kCredentialRow},
    {"identity revoke", kOne, "Returns an object that names the credential.", kRevoked},
    {"serve", kOne,
     "Returns an object with its URLs as soon as it listens, unless it only prints the routes or "
     "the OpenAPI document.",
     kListening},
    {"studio", kRecords, "Returns a record for each link that it makes.", kStudioLink},
    {"cluster validate", kOne, "Returns an object that describes the valid configuration.",
     kClusterValid},
    {"cluster plan", kOne, "Returns an object with the steps that a deployment would take.",
     kDeploymentPlan},
    {"cluster apply", kOne, "Returns an object for the applied deployment.", kDeployment},
    {"cluster status", kOne, "Returns an object with the graphs and the deployments.",
     kClusterStatus},
    {"queries list", kOne, "Returns an object with the stored queries.", kQueriesListed},
    {"queries validate", kOne, "Returns an object that counts the valid queries.", kQueriesValid},
    {"mcp", kRecords,
     "Returns the JSON-RPC messages of the Model Context Protocol, one in each line."},
    {"shell", kRecords, "Returns the result of each statement or command that it runs."},
    {"version", kOne, "Returns an object with the version.", kProgramVersion},
    {"completion", kBytes, "Returns the text of a script for the shell."},
    {"manual", kBytes, "Returns the text of the manual page in roff format."},
    {"help", kBytes, "Returns the text of the help."},
    {"transaction run", kOne, "Returns an object with a receipt for each graph.",
     kTransactionCommitted},
    {"transaction recover", kRows,
     "Returns one row for each graph whose unfinished transaction it ended.", kRecovered},
    {"work run", kRecords, "Returns one record for each attempt that ends.", kAttemptEnded}};

}  // namespace
}  // namespace braid::ops::returns::command_shapes

namespace braid::cli {

std::span<const ops::returns::Declaration> command_results() {
  return ops::returns::command_shapes::kDeclared;
}

}  // namespace braid::cli
