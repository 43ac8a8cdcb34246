package forensics

import (
	"context"
	"fmt"
	"net/netip"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/webattack"
	"fengsui/gmcrypto"
	"fengsui/node/api"
	"fengsui/node/siem/forensics/transcript"
)

// Evidence is the data that was stored for an alert by the site that raised it. The site that requests the evidence
// adds a digest and a transcript of the captured packets.
type Evidence struct {
	api.AlertEvidence
	SM3        string                 `json:"sm3,omitempty" doc:"of the capture"`
	Transcript *transcript.Transcript `json:"transcript,omitempty" doc:"the capture as text; never show it as HTML"`
}

// Read adds the digest and the transcript to evidence that has packets.
func Read(ctx context.Context, a *api.Alert, stored api.AlertEvidence) (e Evidence, err error) {
	e.AlertEvidence = stored
	if len(stored.Capture) == 0 {
		return e, nil
	}
	endpoint := func(ip string, port uint16) netip.AddrPort {
		addr, _ := netip.ParseAddr(ip) // without an address, the largest flow is used
		return netip.AddrPortFrom(addr, port)
	}
	raised := transcript.Alert{
		Source:      endpoint(a.SrcIP, a.SrcPort),
		Destination: endpoint(a.DestIP, a.DestPort),
		Time:        a.Time,
	}
	for _, h := range stored.Hits {
		raised.Hits = append(raised.Hits, transcript.Hit{Buffer: h.Buffer, Data: h.Data, From: h.From, To: h.To})
	}
	// A hit is data that a rule matched. The buffer name "url_decode" makes the transcript also search for the payload
	// in the percent-decoded traffic.
	if payload := quotedPayload(a); payload != "" {
		raised.Hits = append(raised.Hits, transcript.Hit{Buffer: "url_decode", Data: []byte(payload), To: len(payload)})
	}
	e.SM3 = fmt.Sprintf("%x", gmcrypto.SM3(stored.Capture))
	e.Transcript, err = transcript.Build(ctx, stored.Capture, raised)
	return e, err
}

// quotedPayload returns the attack payload that is quoted in an alert of the web attack detector, which reports no
// match positions. It returns only the part before the first alteration, so that the result can be found in the
// capture.
func quotedPayload(a *api.Alert) string {
	for _, explanation := range a.Metadata["why"] {
		if payload, found := strings.CutPrefix(explanation,
			alert.PayloadPrefix); found && a.Detector == webattack.Name {
			// These markers stand for truncation, masked digits and an unprintable character.
			for _, marker := range [...]string{"…", "**", "·"} {
				payload, _, _ = strings.Cut(payload, marker)
			}
			return payload
		}
	}
	return ""
}
