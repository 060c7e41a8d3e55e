// Package wholebatch decodes all records of a batch at once, for tests, the simulator and commands. A node must not
// use it: a small batch can need gigabytes this way. It uses record.Read, with a budget.
package wholebatch
