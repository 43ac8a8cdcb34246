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

// Evidence is what the origin has kept of an alert, and what the asking site reads in it.
type Evidence struct {
	api.AlertEvidence
	SM3        string                 `json:"sm3,omitempty" doc:"of the capture"`
	Transcript *transcript.Transcript `json:"transcript,omitempty" doc:"the capture as text; never show it as HTML"`
}

// Read adds the digest and the transcript to evidence that has packets.
func Read(ctx context.Context, a *api.Alert, stored api.AlertEvidence) (e Evidence, err error) {
	if e.AlertEvidence = stored; len(stored.Capture) == 0 {
		return e, nil
	}
	endpoint := func(ip string, port uint16) netip.AddrPort {
		addr, _ := netip.ParseAddr(ip) // without it the largest flow is taken
		return netip.AddrPortFrom(addr, port)
	}
	raised := transcript.Alert{Source: endpoint(a.SrcIP, a.SrcPort), Destination: endpoint(a.DestIP, a.DestPort), Time: a.Time}
	for _, h := range stored.Hits {
		raised.Hits = append(raised.Hits, transcript.Hit{Buffer: h.Buffer, Data: h.Data, From: h.From, To: h.To})
	}
	if payload := quotedPayload(a); payload != "" {
		raised.Hits = append(raised.Hits, transcript.Hit{Buffer: "url_decode", Data: []byte(payload), To: len(payload)})
	}
	e.SM3 = fmt.Sprintf("%x", gmcrypto.SM3(stored.Capture))
	e.Transcript, err = transcript.Build(ctx, stored.Capture, raised)
	return e, err
}

// quotedPayload is the payload that the detector of web attacks quotes in place of a match, up to where it may have been masked or cut.
func quotedPayload(a *api.Alert) string {
	for _, explanation := range a.Metadata["why"] {
		if payload, found := strings.CutPrefix(explanation, alert.PayloadPrefix); found && a.Detector == webattack.Name {
			for _, marker := range [...]string{"…", "**", "·"} {
				payload, _, _ = strings.Cut(payload, marker)
			}
			return payload
		}
	}
	return ""
}
