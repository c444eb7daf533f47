# SPDX-License-Identifier: Apache-2.0
# Proofs are checked by tools/braid-verify-proof, which has no code in common with what made them.
braid_test(audit LAYERS engine LABELS unit
  ENVIRONMENT BRAID_PYTHON=${Python3_EXECUTABLE} PYTHONDONTWRITEBYTECODE=1)
if(TARGET braid)
  braid_python_tests(audit verifier transactions revisions)
  set_property(TEST audit.verifier audit.transactions audit.revisions PROPERTY TIMEOUT)  # none
endif()
