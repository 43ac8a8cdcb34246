package driver

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
)

const appliance = `
via: http
headers: {x-token: "${token}"}
open:
  - {send: POST /login, body: '{"password": ${secret|json}}', keep: {token: $.token}}
acts:
  block:
    find: [{send: GET /zone, keep: {zone: 'zone (.*)'}}]
    do: [send: "PUT /${zone}/${address}"]
    check: {send: GET /list, present: "${address}"}
    undo: [send: "DELETE /${zone}/${address}"]
`

var job = Job{Act: "block", Target: netip.MustParseAddr("203.0.113.9")}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func wantError(t *testing.T, err error, text string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want %q", err, text)
	}
}

func TestMistakesInAProfileAreFoundWhenItIsRead(t *testing.T) {
	for _, c := range [][3]string{
		{"via: http", "via: telnet", "telnet"},
		{"via: http", "via: shell", "prompt"},
		{"via: http", "via: &a http", "anchors"},
		{"undo:", "redo:", "redo"},
		{"block:", "reboot:", "block and isolate"},
		{"DELETE /${zone}", "DELETE /${zones}", "${zones}: this name is not defined"},
		{`present: "`, `present: "(`, "missing closing )"},
		{"zone (.*)", "zone", "one group"},
		{"|json", "|xml", "formats"},
		{"    do:", "    lease: 5m\n    do:", "${seconds}"},
	} {
		_, err := Read([]byte(strings.Replace(appliance, c[0], c[1], 1)))
		wantError(t, err, c[2])
	}
}

func TestAnApplianceIsKnownByItsCertificateAndSecretsStayOffTheRecord(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch body, _ := io.ReadAll(r.Body); {
		case string(body) == `{"password": "hu\"sh"}`:
			_, _ = io.WriteString(w, `{"token": "t0ken"}`)
		case r.Header.Get("X-Token") != "t0ken":
			http.Redirect(w, r, "https://elsewhere.invalid", http.StatusTemporaryRedirect)
		default:
			_, _ = io.WriteString(w, `t0ken of "hu\"sh": 203.0.113.99`)
		}
	}))
	defer server.Close()
	d := &Device{
		Profile: must(Read([]byte(appliance))),
		Access:  Access{Address: server.URL, Secret: "wrong", Fingerprint: "SHA256:other"},
	}
	_, err := d.Open(t.Context(), nil)
	d.Fingerprint = fingerprint(server.Certificate())
	wantError(t, err, d.Fingerprint)
	_, err = d.Open(t.Context(), nil)
	wantError(t, err, "status 307")

	var said string
	d.Secret = `hu"sh`
	s := must(d.Open(t.Context(), func(e Exchange) { said += e.Answer }))
	defer s.Close(t.Context())
	if holds := must(s.IsInForce(t.Context(), job)); holds || said != `*** of "***": 203.0.113.99` {
		t.Errorf("holds: %v, by %s", holds, said)
	}
}

func TestAHostileDevice(t *testing.T) {
	p := must(Read([]byte(appliance)))
	p.Via, p.Open = ViaAgent, nil
	for why, answer := range map[string]string{
		"not safe":      "zone a;reboot",
		"returned 2":    "zone a\nzone b",
		"names no zone": "\xff",
		"longer than":   strings.Repeat("x", answerBytesMax+1),
		"no answer":     "",
	} {
		synctest.Test(t, func(t *testing.T) {
			d := &Device{Profile: p, Agents: func(ctx context.Context, _ []string) (string, error) {
				if answer == "" {
					<-ctx.Done()
				}
				return answer, ctx.Err()
			}}
			_, err := must(d.Open(t.Context(), func(Exchange) {})).Find(t.Context(), job)
			wantError(t, err, why)
		})
	}
}

func FuzzProfile(f *testing.F) {
	for name, text := range BuiltinProfiles() {
		if _, err := Read([]byte(text)); err != nil {
			f.Errorf("%s: %v", name, err)
		}
		f.Add(text, `{"ports": [{"id": 1, "security_groups": ["a"]}]}`)
	}
	f.Fuzz(func(t *testing.T, text, answer string) {
		p, err := Read([]byte(text))
		if err != nil {
			return
		}
		p.Via, p.Open = ViaAgent, nil
		d := &Device{Profile: p, Agents: func(context.Context, []string) (string, error) { return answer, nil }}
		s, j := must(d.Open(t.Context(), func(Exchange) {})), job
		for j.Act = range p.Acts {
			j.SavedValues, _ = s.Find(t.Context(), j)
			for _, kept := range j.SavedValues {
				if strings.ContainsAny(fmt.Sprint(kept), ";'\"`$\n") {
					t.Errorf("kept %q", kept)
				}
			}
			_, _ = s.IsInForce(t.Context(), j)
		}
	})
}

func TestAnAddressIsNotFoundInALongerOne(t *testing.T) {
	for answer, want := range map[string]bool{
		"deny 2001:db8::1:5":             false,
		"deny 2400:2001:db8::1":          false,
		"2001:db8::1:5, 2001:db8::1/128": true,
		"2001:db8::1: denied":            true,
	} {
		if got, err := (Check{Present: "${address}"}).evaluate(Values{"address": {"2001:db8::1"}}, answer,
			nil); err != nil || got != want {
			t.Errorf("%q: %v, %v", answer, got, err)
		}
	}
}
