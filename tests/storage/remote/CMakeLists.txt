# SPDX-License-Identifier: Apache-2.0
# Each *_test.py uses real storage servers (services.py).
if(TARGET braid)
  braid_python_tests(storage LABELS process storage MAY_SKIP)
  braid_label_tests(storage threads credentials full_cache graph ranged_reads stored_files)
  braid_label_tests(storage txn erase graph local_files stored_files)
  set_tests_properties(storage.ranged_reads PROPERTIES TIMEOUT 2400)
endif()

add_executable(store_driver store_driver.cc without_md5.cc)
target_include_directories(store_driver PRIVATE ${PROJECT_SOURCE_DIR}/src)
target_link_libraries(store_driver PRIVATE braid_remote OpenSSL::Crypto)
foreach(name IN ITEMS storage.stores storage.store_faults storage.credentials storage.stored_files
    storage.encryption)
  if(TEST ${name})
    set_property(TEST ${name} APPEND PROPERTY ENVIRONMENT "BRAID_STORE_DRIVER=$<TARGET_FILE:store_driver>")
  endif()
endforeach()
