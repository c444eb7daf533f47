# SPDX-License-Identifier: Apache-2.0
# The tests skip themselves if MinIO or PostgreSQL is not installed.
if(TARGET braid)
  set(options LABELS process failover MAY_SKIP)
  braid_python_tests(failover checker forwarding replication review
    s3_writer request_counts costs ${options})
  braid_python_test(failover.faults run ${options} ARGS --loopback --seconds 0 --lease-ms 1000
    --cleanup-interval 3s --faults kill-writer pause-writer restart-storage)
  braid_python_test(failover.plants run ${options} ARGS --loopback --seconds 0 --rate 10
    --backend postgresql --faults --plant cache new-key early-ack false-refusal)
  braid_label_tests(failover threads faults forwarding replication s3_writer)
  braid_label_tests(failover server)
  braid_label_tests(failover extended plants)
  set_tests_properties(failover.costs PROPERTIES TIMEOUT 2400)
endif()
