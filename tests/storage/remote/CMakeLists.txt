# SPDX-License-Identifier: Apache-2.0
# Each *_test.py uses real storage servers (services.py). Exit status 77 means that it was skipped.
if(TARGET braid)
  file(GLOB scripts CONFIGURE_DEPENDS *_test.py)
  foreach(script IN LISTS scripts)
    string(REGEX REPLACE ".*/(.*)_test\\.py" "storage.\\1" name ${script})
    add_test(NAME ${name} COMMAND Python3::Interpreter ${script})
    set_tests_properties(${name} PROPERTIES LABELS "process;storage" TIMEOUT 900 SKIP_RETURN_CODE 77
      ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;BRAID_SOURCE_DIR=${PROJECT_SOURCE_DIR};PYTHONDONTWRITEBYTECODE=1")
  endforeach()
endif()

if(TARGET braid)
  braid_label_tests(storage threads credentials graph stored_files)
  braid_label_tests(storage txn erase graph local_files stored_files)
endif()

add_executable(store_driver store_driver.cc without_md5.cc)
target_include_directories(store_driver PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(store_driver PRIVATE braid_remote OpenSSL::Crypto)
foreach(name IN ITEMS storage.stores storage.store_faults storage.credentials storage.stored_files)
  if(TEST ${name})
    set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT "BRAID_STORE_DRIVER=$<TARGET_FILE:store_driver>")
  endif()
endforeach()
