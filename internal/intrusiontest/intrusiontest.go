// Package intrusiontest writes whole intrusions as logs and captures, with what their stories must say. Nothing is run:
// the records only describe harmless stand-ins.
package intrusiontest

import (
	"encoding/binary"
	"strings"
	"time"

	"fengsui/capture/packettest"
)

// Intrusion is a series of steps on one or more hosts.
type Intrusion struct {
	Name  string
	Steps []Step
	Hosts []Host // all that are compromised
}

// Step is one act of the intruder, or something ordinary that the acts depend on.
type Step struct {
	Name    string // empty for an ordinary step
	log     func(at time.Time) string
	traffic func(*packettest.Capture)
}

// Host is the expected story of a host. Each text must occur in the English answer of the same name.
type Host struct {
	Name, Role                                      string
	WayIn, Accounts, Persistence, Spread, FirstStep string
	// Process must be in its process tree, below Ancestor.
	Ancestor, Process string
}

// Answers returns the expected texts in the order of the five questions.
func (h Host) Answers() []string {
	return []string{h.WayIn, h.Accounts, h.Persistence, h.Spread, h.FirstStep}
}

// All returns the intrusions. They share no host.
func All() []Intrusion { return []Intrusion{WebServer(), Phishing(), Ransomware()} }

const stepInterval = 2 * time.Second

// Write returns the log and the capture of the intrusion, which ends shortly before the time end. It leaves out the step
// with the name without.
func (i Intrusion) Write(end time.Time, without string) (log, pcap []byte) {
	capture := packettest.NewCapture()
	var lines strings.Builder
	for n, step := range i.Steps {
		at := end.Add(time.Duration(n-len(i.Steps)) * stepInterval)
		switch {
		case step.Name != "" && step.Name == without:
		case step.log != nil:
			lines.WriteString(step.log(at))
		default:
			capture.Now = at
			step.traffic(capture)
		}
	}
	return []byte(lines.String()), capture.Pcap(binary.LittleEndian, false)
}
