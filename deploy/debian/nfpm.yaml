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
  - {src: docs/*.md, dst: /usr/share/doc/odradek/, file_info: {mode: 0644}}
  - {src: LICENSE, dst: /usr/share/doc/odradek/copyright, file_info: {mode: 0644}}
  - {src: NOTICE, dst: /usr/share/doc/odradek/NOTICE, file_info: {mode: 0644}}
scripts:
  postinstall: deploy/debian/postinst
  preremove: deploy/debian/prerm
  postremove: deploy/debian/postrm
