// Package debian has the files of the Debian package, and their tests.
//
//	../release.sh --> odradek ---------.
//	odradek.service, server.properties +--nfpm.yaml--> odradek_VERSION_ARCH.deb
//	postinst, prerm, postrm -----------'
package debian
