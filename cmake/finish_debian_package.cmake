# SPDX-License-Identifier: Apache-2.0
# Applies Debian's conventions to the files that CPack has staged.
if(CPACK_GENERATOR STREQUAL "DEB")
  set(share ${CPACK_TEMPORARY_DIRECTORY}/usr/share)
  execute_process(COMMAND gzip -9n ${share}/man/man1/braid.1 COMMAND_ERROR_IS_FATAL ANY)
  file(RENAME ${share}/doc/braid/NOTICE ${share}/doc/braid/copyright)
  file(READ ${share}/doc/braid/examples/braid.service unit)
  string(REPLACE /usr/local/bin/ /usr/bin/ unit "${unit}")
  file(WRITE ${share}/doc/braid/examples/braid.service "${unit}")
endif()
