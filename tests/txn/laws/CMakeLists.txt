# SPDX-License-Identifier: Apache-2.0
if(TARGET braid AND TARGET print_table)
  braid_python_test(laws laws_test.py LABELS process slow txn engine server TIMEOUT 2400
    IMPORTS clients/cli server/routes storage/remote
    ENVIRONMENT BRAID_PRINT_TABLE=$<TARGET_FILE:print_table>)
  braid_python_test(laws_of_sources source_laws_test.py LABELS process slow txn load TIMEOUT 1200
    IMPORTS clients/cli server/routes storage/remote)
endif()
