package alert

// Level is the product's severity, worst first, as GB/T 20986 grades incidents.
type Level uint8

// Levels. Numbers are written to records: do not change them.
const (
	Critical Level = 1
	High     Level = 2
	Medium   Level = 3
	Low      Level = 4
)

// String returns the level's name.
func (l Level) String() string {
	switch l {
	case Critical:
		return "critical"
	case High:
		return "high"
	case Medium:
		return "medium"
	}
	return "low"
}

// Level maps the alert to the product's severity. ET rules carry the metadata signature_severity (Critical, Major,
// Minor, Informational), which takes precedence over the rule's priority.
func (a *Alert) Level() Level {
	if a.Grade != 0 {
		return a.Grade
	}
	for _, word := range a.Metadata["signature_severity"] {
		switch word {
		case "Critical":
			return Critical
		case "Major":
			return High
		case "Minor":
			return Medium
		case "Informational":
			return Low
		}
	}
	switch {
	case a.Severity <= 1:
		return High
	case a.Severity == 2:
		return Medium
	}
	return Low
}
