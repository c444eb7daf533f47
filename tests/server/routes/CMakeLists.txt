# SPDX-License-Identifier: Apache-2.0
# Each *_test.py drives a real `braid serve`.
if(TARGET braid)
  braid_python_tests(server LABELS process server MAY_SKIP)
  braid_label_tests(server sanitize api_data api_history api_omnigraph cluster graphql jwt mcp protocol
    mcp_stateless mcp_tasks signature sparql_protocol sql transactions)
  braid_label_tests(server extended rdf_suites)
  braid_label_tests(server clients client progress)
  braid_label_tests(server engine clones given_options merge_checks procedures protection protection_tools queue_decisions
    transaction_loads)
  braid_label_tests(server formats rdf_suites)
  braid_label_tests(server query graphql sparql_protocol sql)
  braid_label_tests(server txn diff_summary fences full_disk merge_queue restart retention)
  braid_label_tests(server threads admission api_data api_history clones cluster feed_cursor graphql jwt mcp protocol
    merge_queue policy_binding requests restart retention signature sparql_protocol sql token transactions)
endif()
