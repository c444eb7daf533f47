# SPDX-License-Identifier: Apache-2.0
# check_llama_server.py is not registered: it installs about 1 GB.
add_executable(embedding_driver driver.cc)
target_link_libraries(embedding_driver PRIVATE braid_engine Threads::Threads)
foreach(name IN ITEMS library loads protocol providers refusals search writes)
  add_test(NAME embedding.${name}
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(embedding.${name} PROPERTIES LABELS "process;embedding" TIMEOUT 900
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
endforeach()
braid_label_tests(embedding engine)
set_property(TEST embedding.library APPEND PROPERTY
  ENVIRONMENT BRAID_EMBEDDING_DRIVER=$<TARGET_FILE:embedding_driver>)
