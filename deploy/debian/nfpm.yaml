# The Debian package. deploy/release.sh sets the variables, and runs nfpm in the repository's root.
name: odradek
version: ${VERSION}
arch: ${ARCH}
section: net
maintainer: ${MAINTAINER}
license: Apache-2.0
description: |-
  Kafka-compatible message broker
  One static binary with the broker and Kafka's command line tools.
depends: [passwd]
contents:
  - {src: "${BINARY}", dst: /usr/bin/odradek, expand: true, file_info: {mode: 0755}}
  - {src: deploy/debian/odradek.service, dst: /usr/lib/systemd/system/odradek.service, file_info: {mode: 0644}}
  - {src: deploy/debian/server.properties, dst: /etc/odradek/server.properties, type: config, file_info: {mode: 0644}}
  - {src: docs/evaluate/*.md, dst: /usr/share/doc/odradek/evaluate/, file_info: {mode: 0644}}
  - {src: docs/develop/*.md, dst: /usr/share/doc/odradek/develop/, file_info: {mode: 0644}}
  - {src: docs/operate/*.md, dst: /usr/share/doc/odradek/operate/, file_info: {mode: 0644}}
  - {src: docs/reference/*.md, dst: /usr/share/doc/odradek/reference/, file_info: {mode: 0644}}
  - {src: docs/internals/*.md, dst: /usr/share/doc/odradek/internals/, file_info: {mode: 0644}}
  - {src: docs/README.md, dst: /usr/share/doc/odradek/README.md, file_info: {mode: 0644}}
  - {src: LICENSE, dst: /usr/share/doc/odradek/copyright, file_info: {mode: 0644}}
  - {src: NOTICE, dst: /usr/share/doc/odradek/NOTICE, file_info: {mode: 0644}}
scripts:
  postinstall: deploy/debian/postinst
  preremove: deploy/debian/prerm
  postremove: deploy/debian/postrm
