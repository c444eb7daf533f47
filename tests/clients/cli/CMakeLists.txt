# SPDX-License-Identifier: Apache-2.0
# Runs the program itself: $BRAID_BINARY.
if(TARGET braid)
  braid_test(cli_program JOIN txn SOURCES cli_test.cc cli_errors_test.cc shell_test.cc program.cc LABELS process
    ENVIRONMENT BRAID_BINARY=$<TARGET_FILE:braid>)
  add_dependencies(${test_program} braid)
  braid_python_tests(cli terminal kv outbox shell_session omnigraph
    truncation truncation_model truncation_kill retention retention_model fork_files
    damage erase erase_kill erase_model algorithms packed_storage
    erase_keys erase_series job_removal conversion defaults import_kill load_csv
    work work_kill fleet languages rdf foreign_keys help hints
    branch_statement cypher_commands cypher_functions merge schema_change history
    blame blame_model returned_rows empty_overwrite merge_kill undo_kill refresh_kill marks
    series broker schemaless json_property projection blob edge_pairs spill protect)
  braid_python_tests(cli erase_forms copy_modes)
  braid_label_tests(cli engine erase_forms copy_modes)
  braid_label_tests(cli txn erase_forms)
  braid_python_tests(cli job job_stream MAY_SKIP)
  braid_python_tests(cli caps LABELS txn)
  if(CMAKE_SYSTEM_NAME STREQUAL "Linux" AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    if(BRAID_SANITIZE)  # the injector itself is not instrumented
      add_executable(cli_striker ${PROJECT_SOURCE_DIR}/tests/certification/striker.cc)
    else()
      add_executable(cli_striker $<TARGET_OBJECTS:striker>)
      target_link_libraries(cli_striker PRIVATE braid_options)
    endif()
    set_property(TEST cli.erase_kill cli.import_kill cli.truncation_kill cli.returned_rows cli.merge_kill cli.marks
      cli.undo_kill cli.refresh_kill APPEND PROPERTY ENVIRONMENT BRAID_STRIKER=$<TARGET_FILE:cli_striker>)
  endif()
  braid_label_tests(cli extended fleet)
  braid_label_tests(cli storage blob damage fork_files packed_storage truncation truncation_kill)
  braid_label_tests(cli formats foreign_keys load_csv omnigraph rdf series)
  braid_label_tests(cli txn blame blame_model blob broker conversion damage defaults edge_pairs
    erase erase_keys erase_kill erase_model erase_series history import_kill marks job job_removal
    job_stream
    json_property kv merge outbox projection retention retention_model schema_change schemaless
    series truncation truncation_kill truncation_model undo_kill refresh_kill work work_kill)
  braid_label_tests(cli query algorithms cypher_functions languages load_csv rdf spill)
  braid_label_tests(cli engine protect branch_statement conversion erase erase_keys foreign_keys history
    import_kill job job_stream languages load_csv work)
  if(NOT BRAID_DUCKDB_FOUND)
    set_tests_properties(cli.languages PROPERTIES DISABLED ON)
  endif()
  if(NOT BRAID_SANITIZE)  # half a million records: minutes under a sanitizer
    braid_python_tests(cli merge_debian LABELS process slow extended txn MAY_SKIP)
  endif()
endif()
if(TARGET braid-sql)
  braid_python_tests(cli sql ENVIRONMENT BRAID_SQL_WORKER=$<TARGET_FILE:braid-sql>)
  braid_label_tests(cli query sql)
endif()
add_library(nfs_locks MODULE nfs_locks.cc)
# tools/ctest_targets finds the files in bin/ that have the name of their target.
set_target_properties(nfs_locks PROPERTIES PREFIX "" SUFFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
if(TARGET braid AND NOT BRAID_SANITIZE)  # they preload a library and measure memory
  braid_python_tests(cli capped_compaction large_writes readers resources
    ENVIRONMENT BRAID_NFS_LOCKS=$<TARGET_FILE:nfs_locks>)
  braid_label_tests(cli base readers)
  braid_label_tests(cli extended capped_compaction)
  braid_label_tests(cli storage capped_compaction large_writes readers resources)
  braid_label_tests(cli formats resources)
  braid_label_tests(cli txn large_writes readers)
endif()
