// Package fixedseed stands for the one that fixes the seed.
package fixedseed
