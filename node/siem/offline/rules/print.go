package rules

import (
	"fmt"
	"io"
	"strings"
	"time"

	"fengsui/analyze/signature"
	"fengsui/node/infra/terminal/localize"
)

// printer writes, in human-readable form, the explanation of why a rule did or did not match. An attempt summarizes the
// evaluations of the rule on one direction of a flow, or on one side of a transaction. A step is one of the rule's
// conditions, and its field What is the keyword as written in the rule.
type printer struct{ w io.Writer }

func (p *printer) line(format string, args ...any) { fmt.Fprintln(p.w, p.sprintf(format, args...)) }

func (p *printer) sprintf(format string, args ...any) string {
	return localize.Sprintf(p.w, format, args...)
}

func (p *printer) message(text string) string { return localize.Message(p.w, text) }

func (p *printer) explanation(explanation *signature.Explanation, maxAttempts int) {
	p.line("%s", p.verdict(explanation))
	m := &explanation.Meta
	p.line("")
	p.line("rule %d:%d:%d  %s", m.GID, m.SID, m.Rev, m.Msg)
	p.line("     %s:%d", m.File, m.Line)
	const ruleIndent, ruleWidth = 5, 150
	p.wrap(explanation.Rule, ruleIndent, ruleWidth)
	for i := range explanation.Attempts[:min(len(explanation.Attempts), maxAttempts)] {
		p.line("")
		p.attempt(i+1, &explanation.Attempts[i])
	}
	// Overlooked counts further attempts that the explanation does not list.
	notPrinted := uint64(max(len(explanation.Attempts)-maxAttempts, 0))
	if more := notPrinted + explanation.Overlooked; more > 0 {
		p.line("")
		p.line("%d further attempts got no further than these; --attempts N shows more", more)
	}
	// Misfits are the reasons why packets did not match the rule's header.
	if len(explanation.Misfits) > 0 {
		p.line("")
		p.line("not tried, because the header does not fit:")
		for i, mismatch := range explanation.Misfits {
			const maxReasons = 10
			if i == maxReasons {
				p.line("          … and %d other reasons", len(explanation.Misfits)-i)
				break
			}
			p.line("%8d  %s", mismatch.Packets, p.message(mismatch.Reason))
		}
	}
}

// verdict summarizes the explanation in one line.
func (p *printer) verdict(explanation *signature.Explanation) string {
	m := &explanation.Meta
	id := p.sprintf("rule %d:%d", m.GID, m.SID)
	switch {
	case explanation.Alerts > 0 && explanation.Alerts == explanation.Matches:
		return p.sprintf("MATCHED: %s alerted %s in %d packets", id, p.times(explanation.Alerts), explanation.Packets)
	case explanation.Alerts > 0:
		return p.sprintf("MATCHED: %s matched %s in %d packets and alerted %s", id, p.times(explanation.Matches),
			explanation.Packets,
			p.times(explanation.Alerts))
	case explanation.Matches > 0:
		return p.sprintf("MATCHED, NO ALERT: %s matched %s in %d packets; %s", id, p.times(explanation.Matches),
			explanation.Packets,
			p.noAlertReason(explanation))
	case explanation.Packets == 0:
		return localize.T(p.w, "NO PACKETS: the capture is empty")
	// The rule inspects transactions (TxRule), but the capture had none of its protocol: Looked, the number of such
	// requests and responses, is 0. The rule's header rejected no packet either.
	case len(explanation.Attempts) == 0 && explanation.TxRule && explanation.Looked == 0 &&
		len(explanation.Misfits) == 0:
		return p.sprintf("MISSED: %s looks at transactions, and none of its protocol was seen in %d packets", id,
			explanation.Packets)
	case len(explanation.Attempts) == 0:
		if len(explanation.Misfits) == 1 {
			return p.sprintf("MISSED: %s was tried on none of %d packets: %s", id, explanation.Packets,
				p.message(explanation.Misfits[0].Reason))
		}
		return p.sprintf("MISSED: %s was tried on none of %d packets: its header or its buffers fit none of them", id,
			explanation.Packets)
	}
	// The first attempt is the one that got furthest, and its last step is the one that failed.
	a := &explanation.Attempts[0]
	s := a.Steps[len(a.Steps)-1]
	where := s.What
	if s.Buffer != "" {
		where = p.sprintf("%s in %s", where, s.Buffer)
	}
	return p.sprintf("MISSED: %s did not match in %d packets; it got furthest on %s, where it failed at %s: %s", id,
		explanation.Packets, p.packetName(a), where, p.message(s.Detail))
}

func (p *printer) times(n uint64) string {
	if n == 1 {
		return localize.T(p.w, "once")
	}
	return p.sprintf("%d times", n)
}

// noAlertReason explains why a match raised no alert.
func (p *printer) noAlertReason(explanation *signature.Explanation) string {
	for i := range explanation.Attempts {
		if a := &explanation.Attempts[i]; a.Matched && len(a.Steps) > 0 {
			s := a.Steps[len(a.Steps)-1]
			return s.What + ": " + p.message(s.Detail)
		}
	}
	return localize.T(p.w, "see below")
}

// packetName names the packet of an attempt. Packets are numbered from 1, and 0 stands for the evaluation at the end of
// a flow.
func (p *printer) packetName(a *signature.Attempt) string {
	if a.Packet == 0 {
		return localize.T(p.w, "the end of a flow")
	}
	return p.sprintf("packet %d", a.Packet)
}

func (p *printer) attempt(n int, a *signature.Attempt) {
	outcome := "failed"
	switch {
	case a.Alerted:
		outcome = "matched, alerted"
	case a.Matched:
		outcome = "matched, no alert"
	}
	head := p.sprintf("%d. %s  %s  %s %s -> %s", n, p.packetName(a), a.At.UTC().Format(time.RFC3339Nano), a.Proto,
		a.Src, a.Dst)
	if a.Tx != "" {
		head += ", " + a.Tx
	}
	if a.Tried > 1 {
		head += p.sprintf(" (the best of %d tries)", a.Tried)
	}
	p.line("%s: %s", head, localize.T(p.w, outcome))
	buffer := ""
	for i := range a.Steps {
		s := &a.Steps[i]
		if s.Buffer != buffer && s.Buffer != "" {
			p.line("           in %s", s.Buffer)
		}
		buffer = s.Buffer
		p.step(s)
	}
}

func (p *printer) step(s *signature.ExplainStep) {
	status := "  ok  "
	// Held reports whether the step's condition was met.
	if !s.Held {
		status = "FAILED"
	}
	indent := ""
	if s.Buffer != "" {
		indent = "  "
	}
	text := s.What
	if s.Detail != "" {
		text += " -- " + p.message(s.Detail)
	}
	p.line("   %s  %s%s", localize.T(p.w, status), indent, text)
	if len(s.Data) > 0 {
		p.data(s)
	}
}

// data prints the bytes around a step's position as text and in hexadecimal, with the marked bytes in brackets.
func (p *printer) data(s *signature.ExplainStep) {
	const hexMax = 32
	var text, hex strings.Builder
	// Mark is the half-open range of the bytes to highlight.
	markStart, markEnd := s.Mark[0], s.Mark[1]
	marked := markEnd > markStart
	// The text shows all bytes. The hexadecimal line shows hexMax of them, starting at from.
	from := 0
	if markEnd > hexMax {
		const contextBytes = 4 // shown before the marked bytes
		from = max(markStart-contextBytes, 0)
	}
	for i, c := range s.Data {
		firstMarked := marked && i == markStart
		lastMarked := marked && i == markEnd-1
		if firstMarked {
			text.WriteString("»")
		}
		switch {
		case c == '\r':
			text.WriteString(`\r`)
		case c == '\n':
			text.WriteString(`\n`)
		case c >= 0x20 && c < 0x7f:
			text.WriteByte(c)
		default:
			text.WriteByte('.')
		}
		if lastMarked {
			text.WriteString("«")
		}
		if i >= from && i < from+hexMax {
			switch {
			case firstMarked:
				hex.WriteString(" [")
			case marked && i == markEnd:
				hex.WriteString("] ")
			case i > from:
				hex.WriteByte(' ')
			}
			fmt.Fprintf(&hex, "%02x", c)
			// The next byte normally closes the bracket, so close it here if there is none.
			lastShown := i == len(s.Data)-1 || i == from+hexMax-1
			if lastMarked && lastShown {
				hex.WriteByte(']')
			}
		}
	}
	more := ""
	if from+hexMax < len(s.Data) {
		more = " …"
	}
	p.line("             at %-5d %s", s.Offset, text.String())
	p.line("             %8s %s%s", "", strings.TrimSpace(hex.String()), more)
}

// wrap prints a long text on several lines, breaking at spaces where possible.
func (p *printer) wrap(text string, indent, width int) {
	pad := strings.Repeat(" ", indent)
	for len(text) > width {
		at := strings.LastIndexByte(text[:width], ' ')
		// If there is no space in the second half of the line, break in the middle of a word.
		if at <= width/2 {
			at = width
		}
		p.line("%s%s", pad, text[:at])
		text = strings.TrimPrefix(text[at:], " ")
	}
	p.line("%s%s", pad, text)
}
