// Package image has the files that the Containerfile copies into the image, and the tests of the
// image.
//
//	BusyBox + odradek + root/ --install.sh--> file tree
//
//	/etc/kafka/docker/run --> odradek container --> a node
//
// cmd/odradek/internal/container turns the environment into properties.
package image
