package vuln

// Weakness is the earlier name of [Vulnerability].
//
// Deprecated: Use [Vulnerability].
type Weakness = Vulnerability

// Stands is the earlier name of [Status.NeedsFix].
//
// Deprecated: Use [Status.NeedsFix].
func (s Status) Stands() bool {
	return s.NeedsFix()
}
