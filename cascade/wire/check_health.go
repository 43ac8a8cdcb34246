package wire

// Limits on the health report that a site sends to its parent.
const (
	HealthBytesMax        = 4 << 10
	HealthProblemsMax     = 10
	ProblemDetailBytesMax = 200
	ProblemArgsMax        = 8
	HealthSettingsMax     = 32
	// HeldStreamsMax limits the alert streams for which a site's answer to a query says how many records it holds.
	HeldStreamsMax = 32
)

// Check implements Checker. SiteBytesMax, the size limit of a site code, also serves as the limit for short status
// words here and in SiteProblem.
func (h *SiteHealth) Check() error {
	if h == nil {
		return malformed("health", "missing")
	}
	return firstError(sanitizeField("enforcement", &h.Enforcement, SiteBytesMax),
		sanitizeField("carrier", &h.Carrier, SiteBytesMax),
		checkMax("problems", len(h.Problems), HealthProblemsMax), checkEach("problems", h.Problems),
		checkMax("settings", len(h.Settings), HealthSettingsMax), checkEach("settings", h.Settings))
}

// Check implements Checker.
func (s *NodeSetting) Check() error {
	if s == nil {
		return malformed("setting", "missing")
	}
	return firstError(checkName("key", s.Key), sanitizeField("value", &s.Value, NameBytesMax))
}

// Check implements Checker.
func (p *SiteProblem) Check() error {
	if p == nil {
		return malformed("problem", "missing")
	}
	for i := range p.Args {
		if err := sanitizeField("args", &p.Args[i], ProblemDetailBytesMax); err != nil {
			return err
		}
	}
	return firstError(
		sanitizeField("code", &p.Code, NameBytesMax), checkMax("args", len(p.Args), ProblemArgsMax),
		checkName("id", p.Id), sanitizeField("level", &p.Level, SiteBytesMax),
		sanitizeField("node", &p.Node, NameBytesMax), sanitizeField("detail", &p.Detail, ProblemDetailBytesMax),
	)
}
