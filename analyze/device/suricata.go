package device

import (
	"cmp"
	"slices"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/correlate"
	"fengsui/capture/event"
	"fengsui/capture/zone"
)

// describeSignature fills in r, the alert that is being built from a log event, if that event is a Suricata alert in
// EVE JSON. It derives the class, the metadata, the victim and the outcome in the same way as for this program's own
// signatures. It returns false if the JSON cannot be parsed, for example because the line was truncated.
func (r *report) describeSignature() bool {
	line := r.event.Text(event.EventOriginal)
	start, end := strings.IndexByte(line, '{'), strings.LastIndexByte(line, '}')
	if start < 0 || end < start {
		return false
	}
	signature, err := alert.ParseEVE([]byte(line[start : end+1]))
	if err != nil {
		return false
	}
	for key, values := range signature.Metadata {
		if !isOwnLabel(key) {
			r.Metadata[key] = values
		}
	}
	// RolesOf decides which end is the victim, and r.isOwn reports whether an address belongs to the site. RolesOf
	// uses the rule's message only for a signature alert, so it gets the parsed alert instead of r.
	roles := correlate.RolesOf(signature, r.isOwn)
	r.Target = roles.Victim
	r.Outcome = cmp.Or(r.Outcome, roles.Outcome)
	r.Client = cmp.Or(signature.Client, correlate.ClientByPorts(signature))
	r.Status = signature.Status
	r.Class = cleanText(signature.Class, titleBytesMax)
	r.Grade = signature.Level()
	r.Rule = r.ruleName(r.Msg)
	r.Msg = cmp.Or(r.Msg, r.Rule)
	return true
}

// isOwnLabel reports whether only this site may set a metadata key.
func isOwnLabel(key string) bool {
	zoneLabels := []string{zone.LabelSource, zone.LabelDestination, zone.LabelClass, zone.LabelWay}
	return strings.HasPrefix(key, "fengsui_") || slices.Contains(zoneLabels, key)
}
