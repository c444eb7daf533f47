# SPDX-License-Identifier: Apache-2.0
braid_test(domain_suite LAYERS engine LABELS unit)
braid_label_tests(domain_suite threads cross_modal kv outbox work)
