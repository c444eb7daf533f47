# SPDX-License-Identifier: Apache-2.0
# Each *_test.py drives a real `braid serve --bolt`.
if(TARGET braid)
  braid_python_tests(bolt LABELS process bolt MAY_SKIP)
  braid_label_tests(bolt sanitize wire)
  braid_label_tests(bolt threads wire wire_guards sessions kill contention claims list_append gds)
  braid_label_tests(bolt clients copy)
  braid_label_tests(bolt engine history_procedures procedures requests transaction_procedures)
endif()
