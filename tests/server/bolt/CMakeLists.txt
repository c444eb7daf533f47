# SPDX-License-Identifier: Apache-2.0
# Each *_test.py drives a real `braid serve --bolt`. Exit status 77 means that it was skipped.
if(TARGET braid)
  file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
  foreach(script IN LISTS scripts)
    string(REGEX REPLACE ".*/(.*)_test\\.py" "bolt.\\1" name ${script})
    add_test(NAME ${name} COMMAND Python3::Interpreter ${script})
    set_tests_properties(${name} PROPERTIES LABELS "process;bolt" TIMEOUT 900 SKIP_RETURN_CODE 77
      ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR};PYTHONDONTWRITEBYTECODE=1")
  endforeach()
  braid_label_tests(bolt sanitize wire)
  braid_label_tests(bolt threads wire wire_guards sessions kill contention)
  braid_label_tests(bolt clients copy)
  braid_label_tests(bolt engine history_procedures procedures requests)
endif()
