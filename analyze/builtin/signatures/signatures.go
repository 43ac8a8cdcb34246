package signatures

import (
	"embed"
	"fmt"
	"slices"
	"strings"
	"sync"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/correlate"
)

//go:embed rules/*.txt
var files embed.FS

// allEntries returns all entries of the embedded files. An entry is either a detection or a helper rule, which raises
// no alert and only sets a flowbit for detections. The files are compiled in and covered by tests, so a parse error is
// a bug and panics.
var allEntries = sync.OnceValue(func() []entry {
	all, err := readAll(files)
	if err != nil {
		panic(err)
	}
	return all
})

// Detections lists the built-in detections in the order of their sids (signature IDs).
func Detections() []builtin.Detection {
	var all []builtin.Detection
	for _, e := range allEntries() {
		if !e.helper {
			d := e.Detection
			d.Techniques = slices.Clone(d.Techniques)
			all = append(all, d)
		}
	}
	return all
}

// Rules returns the rule text, one rule per line, with the helper rules first. It omits each detection for whose ID
// isDisabled returns true. isDisabled may be nil.
func Rules(isDisabled func(id string) bool) string {
	var detections, helpers strings.Builder
	for _, e := range allEntries() {
		if !e.helper && (isDisabled == nil || !isDisabled(e.ID)) {
			e.write(&detections)
		}
	}
	text := detections.String()
	for _, e := range allEntries() {
		// Include a helper only if an enabled detection tests its flowbit. The search text matches both "isset,NAME;"
		// and "isnotset,NAME;".
		if e.helper && strings.Contains(text, "set,"+e.flowbit+";") {
			e.write(&helpers)
		}
	}
	return helpers.String() + text
}

var severities = map[alert.Level]string{
	alert.Critical: "Critical",
	alert.High:     "Major",
	alert.Medium:   "Minor",
	alert.Low:      "Informational",
}

func (e *entry) write(b *strings.Builder) {
	if e.helper {
		fmt.Fprintf(b, "alert %s (msg:\"Sets %s\"; %s noalert; sid:%s; rev:%s;)\n", e.header, e.flowbit, e.options,
			e.ID, e.rev)
		return
	}
	// Map the levels, 1 (Critical) to 4 (Low), to Suricata's priorities 1 to 3, for EVE consumers that ignore
	// signature_severity. The two most severe levels share priority 1.
	priority := max(1, int(e.Level)-1)
	fmt.Fprintf(b, "alert %s (msg:\"%s\"; %s target:%s; classtype:%s; priority:%d; ", e.header, e.Title.EN, e.options,
		e.target, e.class, priority)
	for _, cve := range e.cves {
		fmt.Fprintf(b, "reference:cve,%s; ", strings.TrimPrefix(cve, "CVE-"))
	}
	fmt.Fprintf(b, "metadata:title_zh %s, %s %s, %s %s, signature_severity %s",
		e.Title.ZH, correlate.LabelTechnique, e.Techniques[0], correlate.LabelStage, e.stage, severities[e.Level])
	for _, cve := range e.cves {
		fmt.Fprintf(b, ", cve %s", cve)
	}
	if e.outcome != "" {
		fmt.Fprintf(b, ", outcome %s", e.outcome)
	}
	fmt.Fprintf(b, "; sid:%s; rev:%s;)\n", e.ID, e.rev)
}
