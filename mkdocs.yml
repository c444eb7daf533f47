# SPDX-License-Identifier: Apache-2.0
# `mkdocs build` writes the manual to build/manual. It works with the packages of Debian 12 and 13.
# The hooks collect the pages, and take the navigation from docs/README.md.
site_name: Braid
site_dir: build/manual
strict: true
use_directory_urls: false  # a file: URL must name a file
hooks: [tools/manual/hooks.py]
watch: [docs, README.md]

theme:
  name: material
  font: false  # the theme's fonts are on another host
  features: [navigation.top]
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: indigo
      toggle: {icon: material/weather-night, name: Use the dark theme}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: indigo
      toggle: {icon: material/weather-sunny, name: Use the light theme}
extra:
  generator: false
extra_css: [manual.css]

plugins:
  - search:
      separator: '[\s\-.,:/()\[\]]+'

markdown_extensions:
  - toc: {permalink: true, toc_depth: 3}
  - sane_lists
  - pymdownx.highlight: {guess_lang: false}
  - pymdownx.superfences
