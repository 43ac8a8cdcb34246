package cmdline

import (
	"encoding/base64"
	"strings"
	"testing"
)

func TestDecodeKeepsTheScriptAsItWas(t *testing.T) {
	encode := func(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }
	widen := func(text string) string { return strings.Join(strings.Split(text, ""), "\x00") + "\x00" }
	const script = "$ProgressPreference = 'SilentlyContinue' # Quiet\nWrite-Host \"A,  b\""
	outer := "iex ([Convert]::FromBase64String('" + encode(script) + "'))"
	for command, want := range map[string]string{
		"powershell -enc " + encode(widen(script)):                    script,
		"cmd /c power^shell -e^c " + encode(widen(script)):            script,
		"powershell -e " + encode(widen(outer)):                       outer + "\n" + script,
		"bash -c {echo," + encode("curl -O A") + "}|{base64,-d}|bash": "curl -O A",
		"cmd /c Who^Ami": "cmd /c WhoAmi",
		"cmd /c whoami":  "",
	} {
		if got := Decode(command); got != want {
			t.Errorf("Decode(%q) = %q, want %q", command, got, want)
		}
	}
}
