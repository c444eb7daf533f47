# SPDX-License-Identifier: Apache-2.0
# Exit status 77 means that MinIO or PostgreSQL is not installed.
function(braid_failover_test name script)
  add_test(NAME failover.${name} COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${script} ${ARGN})
  set_tests_properties(failover.${name} PROPERTIES LABELS "process;failover" TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "BRAID_BINARY=$<TARGET_FILE:braid>;PYTHONDONTWRITEBYTECODE=1")
endfunction()

if(TARGET braid)
  braid_failover_test(checker checker_test.py)
  braid_failover_test(forwarding forwarding_test.py)
  braid_failover_test(replication replication_test.py)
  braid_failover_test(review review_test.py)
  braid_failover_test(s3_writer s3_writer_test.py)
  braid_failover_test(request_counts request_counts_test.py)
  braid_failover_test(faults run --loopback --seconds 0 --lease-ms 1000 --cleanup-interval 3s
    --faults kill-writer pause-writer restart-storage)
  braid_failover_test(plants run --loopback --seconds 0 --rate 10 --backend postgresql --faults
    --plant cache new-key early-ack false-refusal)
  braid_label_tests(failover threads faults forwarding replication s3_writer)
  braid_label_tests(failover server)
  braid_label_tests(failover extended plants)
endif()
