# SPDX-License-Identifier: Apache-2.0
"""The operations that no step of the test of laws runs, each with the reason."""

REASONS = {
    "It handles data that belongs to no row, which neither row rules nor an erasure reach. A "
    "statement that it commits takes the path of `kv put`": """
        kv get, kv delete, kv cas, kv scan, kv namespaces, blob put, blob get, blob ref, blob unref,
        blob stat, blob list, broker publish, broker consume, broker ack, broker nack, broker renew,
        broker subscribe, broker unsubscribe, broker subscriptions, broker configure, broker stats,
        broker dead-letters, broker requeue, broker discard, broker purge, work submit, work claim,
        work renew, work finish, work defer, work cancel, work prune, work list, work show,
        work stats, work step, outbox ack, job cancel, job claim, job renew, job fail""",
    "It reads or changes only names, positions and counts": """
        activity list, activity cancel, fence list, fence clear, fence log, outbox status,
        projection list, projection status, projection disable, projection audit, job delete,
        transaction list, transaction settle, backups list, backups ranges, backups check,
        backups prune""",
    "It opens no graph": "schema infer, lint",
    "It is `job run` for a job that has failed": "job resume",
    "It is denied under row rules, and tests/clients/cli/job_removal_test.py erases its rows":
        "job stream, job publish",
    "It is denied under row rules, and tests/engine/erase erases its rows": "projection closure",
    "It needs an embedding model, and writes through the path of a statement": "embed",
}
EXCUSED = {name.strip(): reason for reason, names in REASONS.items() for name in names.split(",")}
