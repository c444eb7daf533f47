# SPDX-License-Identifier: Apache-2.0
# check_llama_server.py is not registered: it installs about 1 GB.
add_executable(embedding_driver driver.cc)
target_link_libraries(embedding_driver PRIVATE braid_engine Threads::Threads)
braid_python_tests(embedding currency index library loads models protocol providers refusals
  search writes
  LABELS process embedding)
braid_label_tests(embedding engine)
set_property(TEST embedding.library APPEND PROPERTY
  ENVIRONMENT BRAID_EMBEDDING_DRIVER=$<TARGET_FILE:embedding_driver>)
