// Package attic is not in the plan.
package attic // want package: node/attic
