package wef

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/sha1"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"fengsui/capture/logs/logstest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

const bookmark = `<BookmarkList><Bookmark Channel="Security" RecordId="42" IsCurrent="true"/></BookmarkList>`

// sent is a host's message, with an event of each computer.
func sent(action string, computers ...string) []byte {
	text := `<s:Envelope ` + namespaces + `><s:Header><a:Action s:mustUnderstand="true">` + action +
		`</a:Action><a:MessageID>uuid:1</a:MessageID><p:OperationID>uuid:2</p:OperationID>` +
		`<w:Bookmark>` + bookmark + `</w:Bookmark><w:AckRequested/></s:Header><s:Body><w:Events>`
	for _, c := range computers {
		text += "<w:Event><![CDATA[<Event><System><EventID>4625</EventID><Computer>" + c +
			"</Computer></System><EventData><Data Name='x'>张\x04</Data></EventData></Event>]]></w:Event>"
	}
	return must(unicode.UTF16(unicode.LittleEndian,
		unicode.UseBOM).NewEncoder().Bytes([]byte(text + "</w:Events></s:Body></s:Envelope>")))
}

func TestAHostSubscribesAndDelivers(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	form := &x509.Certificate{DNSNames: []string{"pc1.example.org"}, NotAfter: time.Now().Add(time.Hour)}
	der := must(x509.CreateCertificate(rand.Reader, form, form, key.Public(), key))
	proof, c, in := []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, New(), logstest.New(t)
	c.Listen, c.Clients, in.Secured = "127.0.0.1:0", t.TempDir()+"/ca.pem", &tls.Config{Certificates: proof}
	must(0, os.WriteFile(c.Clients, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600))
	in.Start(c)
	post := func(body []byte, status int, wants ...string) {
		t.Helper()
		client := http.Client{
			Timeout: time.Minute,
			Transport: &http.Transport{
				DisableKeepAlives: true,
				TLSClientConfig:   &tls.Config{Certificates: proof, InsecureSkipVerify: true},
			},
		}
		res, err := client.Post("https://"+in.WaitForAddr()+"/wsman/SubscriptionManager/WEC",
			"application/soap+xml;charset=UTF-16", bytes.NewReader(body))
		if err != nil && status == 0 {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		defer res.Body.Close()
		answer := must(io.ReadAll(res.Body))
		if _, err := parse(answer); res.StatusCode != status || len(wants) > 0 && err != nil {
			t.Fatalf("%s, want %d: %v", res.Status, status, err)
		}
		for _, want := range wants {
			if text := strings.ReplaceAll(string(answer), "\x00", ""); !strings.Contains(text, want) {
				t.Errorf("no %s in %s", want, text)
			}
		}
	}
	post(nil, 200)
	post(sent(actionEnumerate), 200, `<Select Path="Security">*</Select>`, fmt.Sprintf("%X", sha1.Sum(der)),
		"https://"+in.WaitForAddr()+"/wsman/subscriptions/")
	in.SetFull(true)
	if post(sent(actionEvents, "PC1"), 503); len(in.Positions()) > 0 {
		t.Error("the bookmark has moved past what was not stored")
	}
	in.SetFull(false)
	post(sent(actionEvents, "PC1.example.org", "dc.example.org", "pc1.other.org"), 200, actionAck,
		"<a:RelatesTo>uuid:1<")
	in.Committed(3)
	post(sent(actionHeartbeat), 200, actionAck)
	post(sent(actionEnumerate), 200, bookmark)
	post([]byte("<broken"), 400)
	proof = nil
	post(sent(actionEvents, "PC1"), 0)
	if lines := in.Lines(3); len(lines) != 3 || !strings.Contains(lines[0], "张") ||
		!slices.Equal(in.Faults(), []string{"pc1.example.org: computer 2", "pc1.example.org: envelope 1"}) {
		t.Errorf("%q, %q", lines, in.Faults())
	}
	for i, line := range in.Lines(3) {
		if got, want := strings.Contains(line, tagOtherComputer), i > 0; got != want {
			t.Errorf("%s: got tagged %t, want %t", line, got, want)
		}
	}
}

func TestAReplyDoesNotAnnounceRobustConnections(t *testing.T) {
	got := reply(must(parse(sent(actionHeartbeat))), actionAck, "")
	if strings.Contains(got, "OperationID") || strings.Contains(got, "SequenceId") {
		t.Errorf("got %s, want no OperationID and no SequenceId", got)
	}
}

func FuzzParse(f *testing.F) {
	f.Add(sent(actionEvents, "pc1"))
	f.Fuzz(func(_ *testing.T, body []byte) {
		e, _ := parse(body)
		for _, text := range e.Events {
			isFromHost(text, "pc1")
		}
	})
}
