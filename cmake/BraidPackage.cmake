# SPDX-License-Identifier: Apache-2.0
# CPack's settings for the Debian package and the tarball. tools/package runs it.
set(CPACK_GENERATOR TGZ)
set(CPACK_VERBATIM_VARIABLES ON)
set(CPACK_PACKAGE_CONTACT "Braid maintainers <maintainers@braid.invalid>"
  CACHE STRING "The Maintainer field of the Debian package")
set(CPACK_PACKAGE_DESCRIPTION "Braid stores a graph with its history, branches and merges, and queries it in
openCypher, SQL, GraphQL and SPARQL. This package has the command-line program
with the HTTP server and the studio, and the C and C++ libraries.")
set(CPACK_PACKAGE_FILE_NAME braid-${PROJECT_VERSION}-linux-${CMAKE_SYSTEM_PROCESSOR})
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_DEFAULT_DIRECTORY_PERMISSIONS
  OWNER_READ OWNER_WRITE OWNER_EXECUTE GROUP_READ GROUP_EXECUTE WORLD_READ WORLD_EXECUTE)
set(CPACK_PRE_BUILD_SCRIPTS ${PROJECT_SOURCE_DIR}/cmake/finish_debian_package.cmake)

set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_COMPRESSION_TYPE zstd)
set(CPACK_DEBIAN_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
# dpkg-shlibdeps cannot see what Braid loads on first use.
set(CPACK_DEBIAN_PACKAGE_DEPENDS "ca-certificates, libcurl4 (>= 7.85), libpq5, tzdata")
# For braid-verify-proof, and for names of time zones such as US/Eastern after Debian 12.
set(CPACK_DEBIAN_PACKAGE_RECOMMENDS "python3, tzdata-legacy")
# For linking with the static C++ library.
string(JOIN ", " CPACK_DEBIAN_PACKAGE_SUGGESTS pkg-config libbz2-dev libcctz-dev libexpat1-dev
  libfmt-dev libicu-dev libisal-dev liblz4-dev liblzma-dev libre2-dev libroaring-dev librocksdb-dev
  libserd-dev libsimdjson-dev libssl-dev libstemmer-dev libutf8proc-dev libxxhash-dev libzstd-dev
  libsqlite3-dev libzip-dev zlib1g-dev)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
include(CPack)
