// SPDX-License-Identifier: Apache-2.0
// Describes the procedures db.*, dbms.*, search.* and series.*.
#include "query/lang/cypher/help/entries.h"

namespace braid::cypher {
namespace {

constexpr HelpNote kLuceneQueryNote = {"queryString", "A query in Lucene's syntax."};
constexpr HelpNote kFullTextOptionsNote = {"options",
                                           "The keys are `skip`, `limit` and `analyzer`."};
constexpr HelpNote kContinuesNote = {"continues",
                                     "If it is true, the rows go on beyond the requested number of "
                                     "neighbors, until a later `LIMIT` ends them.",
                                     "false"};
constexpr HelpNote kStoredVectorNote = {"vector", "A list of one or more finite numbers."};
constexpr HelpNote kSearchLabelNote = {"label", "A string literal."};
constexpr HelpNote kSearchQueryNote = {"query",
                                       "A vector, or a text whose embedding Braid computes."};
constexpr HelpNote kSeriesOwnerNote = {"node",
                                       "The node that the series belongs to. For a series without "
                                       "a node, leave it out and begin with the name."};
constexpr HelpNote kSeriesFromNote = {
    "from", "The first time to include, as a datetime, a date or an ISO 8601 string."};
constexpr HelpNote kSeriesToNote = {"to", "The first time to exclude, in the same forms."};
constexpr HelpNote kIgnoredWaitNote = {"timeOutSeconds", "It has no effect."};

constexpr HelpEntry kCoreProcedureEntries[] = {
    {"db.labels() :: (label :: STRING)",
     "Lists the labels that the nodes of a schemaless graph have, or that the schema of a typed "
     "graph declares."},
    {"db.relationshipTypes() :: (relationshipType :: STRING)",
     "Lists the relationship types that occur in a schemaless graph, or that the schema of a typed "
     "graph declares."},
    {"db.propertyKeys() :: (propertyKey :: STRING)",
     "Lists the property names that occur in a schemaless graph, or that the schema of a typed "
     "graph declares."},
    {"db.schema.visualization",
     "Summarizes the graph as one node for each label, and one relationship for each type between "
     "two labels, with their counts."},
    {"db.schema.nodeTypeProperties",
     "Lists the properties of the nodes with each combination of labels, with their types and "
     "whether every such node has them."},
    {"db.schema.relTypeProperties",
     "Lists the properties of the relationships of each type, with their types and whether every "
     "such relationship has them."},
    {"db.indexes", "Lists the named indexes with all the columns of `SHOW INDEXES YIELD *`."},
    {"db.constraints",
     "Lists the named constraints with all the columns of `SHOW CONSTRAINTS YIELD *`."},
    {"db.awaitIndex",
     "Fails with `not_found` unless the index exists. It never waits, because an index is usable "
     "as soon as it is created.",
     {kIgnoredWaitNote}},
    {"db.awaitIndexes",
     "Returns at once, because an index is usable as soon as it is created.",
     {kIgnoredWaitNote}},
    {"db.resampleIndex",
     "Fails with `not_found` unless the index exists, and otherwise does nothing. It exists for "
     "Neo4j's clients."},
    {"db.resampleOutdatedIndexes", "Does nothing. It exists for Neo4j's clients."},
    {"db.index.fulltext.queryNodes",
     "Searches a full-text index of nodes, and returns the matches with the highest score first.",
     {kLuceneQueryNote, kFullTextOptionsNote}},
    {"db.index.fulltext.queryRelationships",
     "Searches a full-text index of relationships, and returns the matches with the highest score "
     "first.",
     {kLuceneQueryNote, kFullTextOptionsNote}},
    {"db.index.fulltext.listAvailableAnalyzers",
     "Lists the analyzers that a full-text index can use, with their stop words."},
    {"db.index.fulltext.awaitEventuallyConsistentIndexRefresh",
     "Returns at once, because a search always includes the last commit."},
    {"db.index.vector.queryNodes",
     "Finds the nodes of a vector index that are nearest to a vector. Each has a score from 0 to "
     "1, and the highest comes first.",
     {kContinuesNote}},
    {"db.index.vector.queryRelationships",
     "Finds the relationships of a vector index that are nearest to a vector. Each has a score "
     "from 0 to 1, and the highest comes first.",
     {kContinuesNote}},
    {"db.create.setNodeVectorProperty(node :: NODE, key :: STRING, vector :: LIST<ANY>)",
     "Sets a property of a node to a vector, with its numbers rounded to 32-bit floats.",
     {kStoredVectorNote}},
    {"db.create.setRelationshipVectorProperty(relationship :: RELATIONSHIP, key :: STRING, vector "
     ":: LIST<ANY>)",
     "Sets a property of a relationship to a vector, with its numbers rounded to 32-bit floats.",
     {kStoredVectorNote}},
    {"db.create.setVectorProperty(node :: NODE, key :: STRING, vector :: LIST<ANY>) :: (node :: "
     "NODE)",
     "Sets a property of a node as `db.create.setNodeVectorProperty` does, and returns the node.",
     {kStoredVectorNote}},
    {"db.info",
     "Returns the id, the name and the creation time of the graph. On a branch other than `main`, "
     "the name is `graph/branch`."},
    {"db.ping", "Returns true, so that a client can check that the graph answers."},
    {"dbms.components",
     "Returns the version of Neo4j that Braid is compatible with, and in a second row the version "
     "of Braid. A server can be configured to omit the second row."},
    {"dbms.info",
     "Returns the name `system`. The id and the creation date are null, because a server has "
     "neither."},
    {"dbms.showCurrentUser",
     "Returns the caller's actor as `username`, and the groups of its identity as `roles`."},
    {"dbms.clientConfig",
     "Lists the settings that Neo4j's tools ask for: the name of the default graph, and that "
     "telemetry is off."},
    {"dbms.listConfig",
     "Lists those settings of `dbms.clientConfig` whose names contain a text, in any letter case."},
    {"dbms.functions() :: (name :: STRING, category :: STRING, description :: STRING, signature :: "
     "STRING, isBuiltIn :: BOOLEAN, argumentDescription :: LIST<MAP>, returnDescription :: STRING, "
     "aggregating :: BOOLEAN, rolesExecution :: LIST<STRING>, rolesBoostedExecution :: "
     "LIST<STRING>, isDeprecated :: BOOLEAN, deprecatedBy :: STRING)",
     "Lists the functions with all the columns of `SHOW FUNCTIONS YIELD *`."},
    {"dbms.procedures() :: (name :: STRING, description :: STRING, mode :: STRING, worksOnSystem "
     ":: BOOLEAN, signature :: STRING, argumentDescription :: LIST<MAP>, returnDescription :: "
     "LIST<MAP>, admin :: BOOLEAN, rolesExecution :: LIST<STRING>, rolesBoostedExecution :: "
     "LIST<STRING>, isDeprecated :: BOOLEAN, deprecatedBy :: STRING, option :: MAP)",
     "Lists the procedures with all the columns of `SHOW PROCEDURES YIELD *`."},
    {"search.text(label :: STRING, property :: STRING | LIST<STRING>, text :: STRING, options = {} "
     ":: MAP) :: (node :: NODE, score :: FLOAT)",
     "Finds the nodes of a label whose text properties match a search text, and returns those with "
     "the highest BM25 score first.",
     {kSearchLabelNote,
      {"property", "A string literal, or a list of them, whose scores are added."},
      {"options", "A map literal. The keys are `limit`, `among`, `mode` and `edits`."}}},
    {"search.vector(label :: STRING, property :: STRING, query :: STRING | LIST<ANY>, options = {} "
     ":: MAP) :: (node :: NODE, distance :: FLOAT)",
     "Ranks the nodes of a label by the distance of a vector property from a query, nearest first. "
     "Without the option `limit`, it ranks all nodes exactly.",
     {kSearchLabelNote,
      {"property", "A string literal."},
      kSearchQueryNote,
      {"options",
       "A map literal. The keys are `limit`, `among`, `distance`, `width` and `partial`."}}},
    {"search.hybrid(label :: STRING, textProperty :: STRING | LIST<STRING>, text :: STRING, "
     "vectorProperty :: STRING, query :: STRING | LIST<ANY>, options = {} :: MAP) :: (node :: "
     "NODE, score :: FLOAT)",
     "Runs a text search and a vector search on the nodes of a label, and combines both rankings "
     "by reciprocal rank fusion. The best node comes first.",
     {kSearchLabelNote,
      {"textProperty", "A string literal, or a list of them."},
      {"vectorProperty", "A string literal."},
      kSearchQueryNote,
      {"options",
       "A map literal. The keys are `limit`, `among`, `mode`, `edits`, `distance`, `width`, "
       "`partial`, `k` "
       "and `candidates`."}}},
    {"series.range",
     "Returns the points of a time series in the order of their times.",
     {kSeriesOwnerNote,
      {"name", "The name of the series, which is always required."},
      kSeriesFromNote,
      kSeriesToNote}},
    {"series.windows",
     "Groups the points of a time series into windows of equal width, and returns the aggregates "
     "of each window that has points.",
     {kSeriesOwnerNote,
      {"width", "A duration without months, in whole milliseconds, which is always required."},
      kSeriesFromNote,
      kSeriesToNote,
      {"origin", "A time at which a window begins. Null stands for 1970-01-01T00:00Z."}}},
};

}  // namespace

HelpEntries core_procedure_entries() { return kCoreProcedureEntries; }

}  // namespace braid::cypher
