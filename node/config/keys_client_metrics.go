package config

// clientMetricsKeys are the keys of a client metrics subscription (KIP-714).
var clientMetricsKeys = sortedKeys([]Key{
	{"interval.ms", integer, new("300000"), nil, 0, "How often clients push metrics."},
	{"match", list, new(""), noEmptyElements, 0, "Which clients are meant, as parameter=pattern."},
	{"metrics", list, new(""), noEmptyElements, 0,
		"Prefixes of the metrics that are wanted; none if empty, * for all."},
})
