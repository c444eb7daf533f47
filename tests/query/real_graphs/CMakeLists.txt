# SPDX-License-Identifier: Apache-2.0
# Users' questions to real graphs: $BRAID_BINARY against plain Python. The graphs are no part of the
# source tree: each test skips itself where its graph is absent.
if(TARGET braid)
  braid_python_tests(real_graphs second_brain industry_intel TIMEOUT 600 MAY_SKIP)
  if(NOT BRAID_SANITIZE)  # half a million records: minutes under a sanitizer
    braid_python_tests(real_graphs debian_packages LABELS process slow extended TIMEOUT 600
      MAY_SKIP)
  endif()
endif()
