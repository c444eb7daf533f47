# SPDX-License-Identifier: Apache-2.0
# The checks of tools/ are tested on small trees with planted faults, the scripts that count and
# choose tests on small reports.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
foreach(name IN ITEMS checks lint scripts tiers)
  add_test(NAME tools.${name}
    COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/${name}_test.py)
  set_tests_properties(tools.${name} PROPERTIES LABELS tools TIMEOUT 300
    ENVIRONMENT "BRAID_BUILD_DIR=${PROJECT_BINARY_DIR};PYTHONDONTWRITEBYTECODE=1")
endforeach()
