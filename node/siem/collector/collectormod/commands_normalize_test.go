package collectormod

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"fengsui/capture/event"
	"fengsui/node/module/command"
	"fengsui/node/siem/offline/logreader"
)

// The collector's tests compare its inputs with the same offline reader.
func TestNormalizeTestReadsLikeSigma(t *testing.T) {
	forms := []string{
		"2020-12-03T15:04:05+08:00 jump sshd[9]: message repeated 2 times: [ Failed password for \xd0\xbb\xce\xb0 from 192.0.2.%d port 4 ssh2]",
		`{"log":"192.0.2.%d - - [03/Dec/2020:15:04:05 +0800] \"GET /a?b HTTP/1.1\" 200 5 \"-\" \"ua\"\n","stream":"stdout"}`,
		"#Fields: date time c-ip cs-uri-stem\n2020-12-03 07:04:05 192.0.2.%d /a",
		`2020-12-03T15:04:05+08:00 waf CEF:0|A\|B|P|1|7|x|8|src=192.0.2.%d`,
	}
	var text, got, want strings.Builder
	for i := range 1000 {
		fmt.Fprintf(&text, forms[i%len(forms)]+"\n", i/len(forms))
	}
	path := filepath.Join(t.TempDir(), "a.log")
	if err := os.WriteFile(path, []byte(text.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := logreader.ReadLogs(path, func(e *event.Event) { want.Write(append(e.AppendJSON(nil), '\n')) }); err != nil {
		t.Fatal(err)
	}
	if err := runNormalizeTest(t.Context(), command.Env{Stdin: strings.NewReader(text.String()), Stdout: &got},
		[]string{"auto", "--json"}); err != nil {
		t.Fatal(err)
	}
	if got.String() != want.String() || strings.Count(got.String(), "\n") != 1000 {
		t.Errorf("got\n%.2000s\nwant\n%.2000s", &got, &want)
	}
}
