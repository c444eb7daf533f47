# SPDX-License-Identifier: Apache-2.0
braid_test(multi_graph_suite LAYERS engine LABELS unit)
# Each *_test.py drives `braid transaction`. Exit status 77 means that it was skipped.
if(TARGET braid)
  file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
  foreach(script IN LISTS scripts)
    string(REGEX REPLACE ".*/(.*)_test\\.py" "multi_graph.\\1" name ${script})
    add_test(NAME ${name} COMMAND Python3::Interpreter ${script})
    set_tests_properties(${name} PROPERTIES LABELS "process;multi_graph" TIMEOUT 900 SKIP_RETURN_CODE 77
      ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR};PYTHONDONTWRITEBYTECODE=1")
    if(TARGET backup_striker)
      set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT BRAID_STRIKER=$<TARGET_FILE:backup_striker>)
    endif()
  endforeach()
  braid_label_tests(multi_graph txn)
  braid_label_tests(multi_graph server server)
endif()
