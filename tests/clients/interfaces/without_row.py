# SPDX-License-Identifier: Apache-2.0
"""What the interfaces offer besides the table of operations, and why."""

COMMANDS_WITHOUT_ROW = {
    "they run until they are stopped": ["serve", "studio", "mcp", "shell", "work run"],
    "they edit or check configuration files": ["policy", "identity", "cluster", "queries"],
    "it runs `source inputs` and `load` on the files of the client": ["refresh"],
    "it is short for `branch merge`": ["merge"],
    "they describe the program": ["version", "completion", "manual", "help"],
    "they open several graphs; a server has the endpoints multi_graph and multi_graph_recover": [
        "transaction run", "transaction recover"],
}
ENDPOINTS_WITHOUT_ROW = {
    "standard protocols, which run queries, mutations and loads": [
        "graphql", "graphql_get", "sparql_get", "sparql_post", "rdf_put", "rdf_post", "rdf_delete"],
    "stored queries belong to a server's configuration": [
        "queries", "queries_invoke", "queries_invoke_if_graph_commit"],
    "it commits several operations at once": ["transaction"],
    "they keep state between requests; the libraries have transaction objects": [
        f"transactions_{step}"
        for step in ("begin", "run", "stage", "load_file", "command_load", "changes", "commit",
                     "rollback")],
    "they concern several graphs, or the server's list of them": [
        "multi_graph", "multi_graph_recover", "graphs_delete"],
    "they carry the streams of clone, pull and push": ["clones_fetch", "clones_exchange"],
    "it carries the messages of `braid mcp`": ["mcp_session"],
}
PROCEDURES_WITHOUT_ROW = {
    "they are forms of diff, branch merge and request show": [
        "branch diff", "branch preview-merge", "request comments"],
}


def listed(reasons):
    return {name for names in reasons.values() for name in names}
