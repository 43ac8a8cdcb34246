package wire

import (
	"fmt"
	"slices"
	"strings"
)

// These are short names for the generated constants of Class. A class is a category of the records that a site uploads
// to its parent.
const (
	ClassAlert          = Class_CLASS_ALERT
	ClassIncident       = Class_CLASS_INCIDENT
	ClassWarning        = Class_CLASS_WARNING
	ClassTicket         = Class_CLASS_TICKET
	ClassIntel          = Class_CLASS_INTEL
	ClassReport         = Class_CLASS_REPORT
	ClassStatistics     = Class_CLASS_STATISTICS
	ClassKnowledge      = Class_CLASS_KNOWLEDGE
	ClassPosture        = Class_CLASS_POSTURE
	ClassAuthentication = Class_CLASS_AUTHENTICATION
	ClassAlertLog       = Class_CLASS_ALERT_LOG
	ClassAudit          = Class_CLASS_AUDIT
	ClassAsset          = Class_CLASS_ASSET
	ClassAlarm          = Class_CLASS_ALARM
)

// byPriority lists the classes, the most urgent first. The order may change, but the class numbers must not.
var byPriority = [...]Class{
	ClassWarning, ClassIncident, ClassTicket, ClassAlarm, ClassAlert, ClassAudit, ClassAuthentication,
	ClassIntel, ClassPosture, ClassReport, ClassStatistics, ClassKnowledge, ClassAsset, ClassAlertLog,
}

// ClassesByPriority returns the classes known here, the most urgent first.
func ClassesByPriority() []Class { return slices.Clone(byPriority[:]) }

// Rank returns the class's index in ClassesByPriority. An unknown class from a newer site ranks after all known ones.
func (c Class) Rank() int {
	if i := slices.Index(byPriority[:], c); i >= 0 {
		return i
	}
	return len(byPriority)
}

// Urgent reports whether records of the class are sent to a site further up while the parent is unreachable. That
// applies to warnings, incidents, tickets and alarms. Alarms are the alerts of the two highest severities.
func (c Class) Urgent() bool { return c.Rank() <= ClassAlarm.Rank() }

// Valid reports whether c is a possible class number, known here or not. A class is stored in one byte.
func (c Class) Valid() bool { return c > 0 && c <= 255 }

// Word returns the name of the class for display and in the query language.
func (c Class) Word() string {
	if name, known := strings.CutPrefix(c.String(), "CLASS_"); known && c != 0 {
		return strings.ToLower(name)
	}
	return fmt.Sprintf("class-%d", int32(c))
}

// History reports whether the class legally counts as history or log data, which must be retained for six months
// (T/DSAG 003-2025 §6.2 c). Unknown classes count as history.
func (c Class) History() bool {
	switch c {
	case ClassIntel, ClassKnowledge, ClassPosture, ClassStatistics, ClassAsset:
		return false
	}
	return true
}
