package tools

// Kafka's tools announce a deprecated option in one of these ways, on standard output.
const (
	hasBeenDeprecated = "Option --%s has been deprecated and will be removed in a future version. Use --%s instead.\n"
	isDeprecated      = "Option --%s is deprecated and will be removed in a future version. Use --%s instead.\n"
	warningDeprecated = "Warning: --%s is deprecated and will be removed in a future version. Use --%s instead.\n"
	shortDeprecated   = "Warning: --%s is deprecated. Use --%s instead.\n"
)

// replaceDeprecated gives the values of a deprecated option to its successor, and prints the notice.
func (c *call) replaceDeprecated(notice, old, successor string) {
	if c.Has(old) {
		c.printf(notice, old, successor)
		c.Set(successor, c.All(old)...)
	}
}

// notTogether returns a usage error if both options were given.
func (c *call) notTogether(first, second string) error {
	return usageIf(c.Count(first, second) == 2, "Options --%s and --%s cannot be specified together.", first, second)
}
