# SPDX-License-Identifier: Apache-2.0
# Proofs are checked by tools/braid-verify-proof, which has no code in common with what made them.
braid_test(audit LAYERS engine LABELS unit
  ENVIRONMENT BRAID_PYTHON=${Python3_EXECUTABLE} PYTHONDONTWRITEBYTECODE=1)
if(TARGET braid)
  add_test(NAME audit.verifier
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/verifier_test.py)
  add_test(NAME audit.transactions
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/transactions_test.py)
  add_test(NAME audit.revisions
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/revisions_test.py)
  set_tests_properties(audit.verifier audit.transactions audit.revisions PROPERTIES LABELS process
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
endif()
