package wef

import (
	"bytes"
	"encoding/base64"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/logs/logstest"
	"fengsui/capture/logs/wef/internal/kerberos"
	"fengsui/internal/testenv"
)

const principals = `addprinc -randkey PC1$
ktadd -k pc1.keytab PC1$
addprinc -randkey alice
ktadd -k alice.keytab alice
addprinc -randkey HTTP/soc.example.org
ktadd -k collector.keytab -e aes256-cts:normal HTTP/soc.example.org
addprinc -randkey HOST/soc.example.org
setstr HOST/soc.example.org session_enctypes aes128-cts
ktadd -k collector.keytab -e aes128-cts:normal HOST/soc.example.org
addprinc -randkey HTTP/other.example.org
`

// connection is one connection of a host to the collector.
type connection struct {
	t      *testing.T
	url    string
	client *http.Client
}

func connect(t *testing.T, in *logstest.Intake) connection {
	client := &http.Client{Transport: &http.Transport{MaxConnsPerHost: 1}}
	t.Cleanup(client.CloseIdleConnections)
	return connection{t, "http://" + in.WaitForAddr() + "/wsman/SubscriptionManager/WEC", client}
}

func (c connection) post(authorization string, body []byte, wantStatus int) (http.Header, []byte) {
	c.t.Helper()
	request := must(http.NewRequestWithContext(c.t.Context(), http.MethodPost, c.url, bytes.NewReader(body)))
	if authorization != "" {
		request.Header.Set("Authorization", authorization)
	}
	response, err := c.client.Do(request)
	if err != nil {
		c.t.Fatal(err)
	}
	defer response.Body.Close()
	answer := must(io.ReadAll(response.Body))
	if response.StatusCode != wantStatus || response.ContentLength < 0 {
		c.t.Fatalf("%s with length %d, want %d: %s", response.Status, response.ContentLength, wantStatus, answer)
	}
	return response.Header, answer
}

func authorize(scheme string, gss *initiator) string {
	return scheme + " " + base64.StdEncoding.EncodeToString(gss.call("step", nil))
}

func TestKerberosWithMIT(t *testing.T) {
	realm := startRealm(t, testenv.Unpacked(t, "krb5"), principals)
	config, in := New(), logstest.New(t)
	config.Listen = "127.0.0.1:0"
	config.Keytab = realm.dir + "/collector.keytab"
	in.Start(config)

	for _, c := range []struct{ scheme, service, protocol string }{
		{"Kerberos", "HTTP/soc.example.org", "application/HTTP-Kerberos-session-encrypted"},
		{"Negotiate", "HOST/soc.example.org", "application/HTTP-SPNEGO-session-encrypted"},
	} {
		host, gss := connect(t, in), realm.newInitiator("pc1.keytab", c.scheme, c.service)
		host.post("", nil, http.StatusUnauthorized)
		authorization := authorize(c.scheme, gss)
		header, _ := host.post(authorization, nil, http.StatusOK)
		proof := strings.TrimPrefix(header.Get("WWW-Authenticate"), c.scheme+" ")
		gss.call("step", must(base64.StdEncoding.DecodeString(proof)))
		encrypt := func(verb string, message []byte) []byte {
			_, body := formatMultipart(c.protocol, gss.call(verb, message))
			return body
		}
		exchange := func(body []byte, want string) {
			t.Helper()
			header, answer := host.post("", body, http.StatusOK)
			text := bytes.ReplaceAll(gss.call("unwrap", must(parseMultipart(answer))), []byte{0}, nil)
			if !bytes.Contains(text, []byte(want)) || !strings.Contains(header.Get("Content-Type"), c.protocol) {
				t.Errorf("no %s in %s of type %s", want, text, header.Get("Content-Type"))
			}
		}
		exchange(encrypt("wrap", sent(actionEnumerate)), "secprofile/http/spnego-kerberos")
		events := encrypt("wrap", sent(actionEvents, "PC1.example.org", "dc.example.org"))
		exchange(events, actionAck)
		exchange(encrypt("wrap-unrotated", sent(actionEnumerate)), bookmark)

		host.post("", events, http.StatusBadRequest)
		host.post("", sent(actionEvents, "PC1"), http.StatusBadRequest)
		damaged := encrypt("wrap", sent(actionEvents, "PC1"))
		damaged[len(damaged)/2] ^= 1
		host.post("", damaged, http.StatusBadRequest)
		connect(t, in).post("", events, http.StatusUnauthorized)
		connect(t, in).post(authorization, nil, http.StatusUnauthorized)
		host.post("", encrypt("wrap", sent("http://schemas.microsoft.com/wbem/wsman/1/wsman/End")), http.StatusNoContent)
	}

	for _, authorization := range []string{
		authorize("Kerberos", realm.newInitiator("pc1.keytab", "Kerberos", "HTTP/other.example.org")),
		authorize("Kerberos", realm.newInitiator("alice.keytab", "Kerberos", "HTTP/soc.example.org")),
		"Negotiate " + base64.StdEncoding.EncodeToString([]byte("NTLMSSP\x00")),
	} {
		connect(t, in).post(authorization, nil, http.StatusUnauthorized)
	}
	want := []string{
		"127.0.0.1: Kerberos 2", "127.0.0.1: keytab 1", "127.0.0.1: replay 2",
		"pc1$@example.org: computer 2", "pc1$@example.org: envelope 4", "pc1$@example.org: replay 2",
	}
	if faults := slices.Sorted(slices.Values(in.Faults())); !slices.Equal(faults, want) || len(in.Lines(4)) != 4 {
		t.Errorf("stored %q, counted %q", in.Lines(0), faults)
	}
}

func TestPrincipalSpeaksOnlyForItsComputer(t *testing.T) {
	for _, c := range []struct {
		principal, computer string
		want                bool
	}{
		{"pc1$@example.org", "PC1.example.org", true},
		{"pc1$@example.org", "PC1", true},
		{"pc1$@example.org", "pc10.example.org", false},
		{"pc1$@branch.example.org", "pc1.example.org", false},
		{"finance-office-$@example.org", "finance-office-12.example.org", true},
		{"finance-office-$@example.org", "finance-office-12.other.org", false},
	} {
		if got := isFromHost("<System><Computer>"+c.computer+"</Computer></System>", c.principal); got != c.want {
			t.Errorf("%s for %s: %t", c.principal, c.computer, got)
		}
	}
}

// The sizes are those of Windows' own collector, in OpenWEC's analysis of the protocol.
func TestFramingHasTheSizeOfWindows(t *testing.T) {
	_, body := formatMultipart("application/HTTP-Kerberos-session-encrypted", make([]byte, kerberos.SignatureSize+8672))
	if len(body) != 8974 || !bytes.Contains(body, []byte("charset=UTF-16;Length=8672\r\n--Encrypted Boundary\r\n")) {
		t.Errorf("%d bytes: %.250q", len(body), body)
	}
}

func FuzzMultipart(f *testing.F) {
	f.Add([]byte(binaryHeader + "1234token" + lastBoundary + "\r\n"))
	f.Fuzz(func(t *testing.T, data []byte) {
		_, _ = parseMultipart(data)
		_, body := formatMultipart("protocol", data)
		if token, err := parseMultipart(body); err != nil || !bytes.Equal(token, data) {
			t.Errorf("read back %q: %v", token, err)
		}
	})
}
