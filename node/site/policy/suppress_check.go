package policy

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/exception"
)

// Allows reports whether [Suppressions.Gate] would pass the alert on. Unlike Gate, it counts nothing, so it suits
// alerts that are only a test.
func (su *Suppressions) Allows(a *alert.Alert) bool {
	if su.IsScannerAlert != nil && su.IsScannerAlert(a) {
		return false
	}
	return !su.areCausesSuppressed(a) && !su.isSuppressed(a) && su.overrides.Load().Apply(a)
}

// areCausesSuppressed reports whether the alert is derived from others, none of which is raised.
func (su *Suppressions) areCausesSuppressed(derived *alert.Alert) bool {
	causes := exception.ListCauses(derived.Metadata)
	for _, c := range causes {
		cause := alert.Alert{
			Detector: c.Detector, Rule: c.Rule, Entity: c.Entity, Src: derived.Src, Dst: derived.Dst, Metadata: derived.Metadata,
		}
		if !su.isSuppressed(&cause) && su.overrides.Load().Apply(&cause) {
			return false
		}
	}
	return len(causes) > 0
}
