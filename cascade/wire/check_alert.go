package wire

import "fmt"

// Check implements Checker. Relays never call it, because they treat payloads as opaque.
func (a *Alert) Check() error {
	err := firstError(
		checkLen("id", a.GetId(), IDBytes),
		checkName("detector", a.GetDetector()),
		checkIP("src_ip", a.GetSrcIp()),
		checkIP("dest_ip", a.GetDestIp()),
		checkMax("src_port", int(a.GetSrcPort()), 65535),
		checkMax("dest_port", int(a.GetDestPort()), 65535),
		checkMax("vlan", len(a.GetVlan()), 8),
		checkMax("metadata", len(a.GetMetadata()), AlertLabelsMax),
		checkMax("references", len(a.GetReferences()), AlertLabelsMax),
		checkMax("techniques", len(a.GetTechniques()), AlertLabelsMax),
		checkMax("events", len(a.GetEvents()), AlertEventsMax),
		checkSiteOrEmpty("origin", a.GetOrigin()),
	)
	if err != nil {
		return err
	}
	// Folds is set in an alert that summarizes the repeats of another alert. It holds that alert's ID.
	if n := len(a.Folds); n != 0 && n != IDBytes {
		return malformed("folds", "%d bytes, want 0 or %d", n, IDBytes)
	}
	return nil
}

func checkIP(field string, ip []byte) error {
	switch len(ip) {
	case 0, 4, 16:
		return nil
	}
	return &Error{Code: CodeMalformed, Text: fmt.Sprintf("%s: %d bytes, want 4 or 16", field, len(ip))}
}
