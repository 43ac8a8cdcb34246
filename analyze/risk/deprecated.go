package risk

// Surveyed is the earlier name of [Scanned].
//
// Deprecated: Use [Scanned].
const Surveyed = Scanned

// Weak is the earlier name of [Vulnerable].
//
// Deprecated: Use [Vulnerable].
const Weak = Vulnerable

// Fallen is the earlier name of [Compromised].
//
// Deprecated: Use [Compromised].
const Fallen = Compromised

// Unanswered is the earlier name of [AlertUnclaimed].
//
// Deprecated: Use [AlertUnclaimed].
const Unanswered = AlertUnclaimed

// Untended is the earlier name of [VulnUnticketed].
//
// Deprecated: Use [VulnUnticketed].
const Untended = VulnUnticketed

// Threat is the earlier name of [Marks.ThreatGrade].
//
// Deprecated: Use [Marks.ThreatGrade].
func (m Marks) Threat() int {
	return m.ThreatGrade()
}

// Chooser is the earlier name of [Selector].
//
// Deprecated: Use [Selector].
func Chooser(name string) (selects func(Marks) bool, known bool) {
	return Selector(name)
}
