package vuln

// Weakness is the earlier name of [Vulnerability].
//
// Deprecated: Use [Vulnerability].
type Weakness = Vulnerability
