package logread

import (
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

func TestPowerShellRecords(t *testing.T) {
	r, now := New(builtin(t), &Memory{}), time.Date(2026, 12, 17, 0, 0, 0, 0, time.UTC)
	read := func(line string) string {
		var e event.Event
		r.Line(&logs.Sender{}, []byte(line), now, &e)
		e.Remove(event.EventOriginal)
		return string(e.AppendJSON(nil))
	}
	const head = `{"Id":4776,"LogName":"Security","ProviderName":"Microsoft-Windows-Security-Auditing","MachineName":"dc1",`
	const text = `"Message":"Validated.\r\n\r\nLogon Account:\tbo\r\nSource Workstation:\tPC7\r\nError Code:\t0xc000006a"}`
	xml := read(`<Event><System><Provider Name="Microsoft-Windows-Security-Auditing"/><EventID>4776</EventID><TimeCreated SystemTime="2026-12-03T07:04:05Z"/>` +
		`<Channel>Security</Channel><Computer>dc1</Computer></System><EventData><Data Name="TargetUserName">bo</Data><Data Name="Workstation">PC7</Data>` +
		`<Data Name="Status">0xc000006a</Data></EventData></Event>`)
	if !strings.Contains(xml, `"event.outcome":"failure"`) {
		t.Fatal(xml)
	}
	for _, line := range []string{
		head + `"TimeCreated":"\/Date(1796281445000)\/",` + text,
		head +
			`"TimeCreated":{"value":"\/Date(1796281445000+0800)\/"},"Properties":["System.Diagnostics.Eventing.Reader.EventProperty"],` +
			text,
		head + `"TimeCreated":"2026-12-03 15:04:05",` + text,
		head +
			`"TimeCreated":"2026-12-03T15:04:05+08:00","Message":null,"Properties":[{"Value":"NTLM"},{"Value":"bo"},{"Value":"PC7"},{"Value":-1073741718}]}`,
		`{"EventID":4776,"MachineName":"dc1","Source":"Microsoft-Windows-Security-Auditing","TimeGenerated":"\/Date(1796281445000)\/",` +
			`"ReplacementStrings":["NTLM","bo","PC7","0xc000006a"]}`,
	} {
		got := read(line)
		for want := range strings.SplitSeq(strings.Trim(xml, "{}"), ",") {
			if !strings.Contains(got, want) {
				t.Errorf("%s lacks %s: %s", line, want, got)
			}
		}
	}
	script := `{"Id":4104,"LogName":"Microsoft-Windows-PowerShell/Operational","ProviderName":"Microsoft-Windows-PowerShell",` +
		`"Message":"Creating Scriptblock text (1 of 1):\r\nGet-Date\r\n\r\nScriptBlock ID: 7\r\nPath: "}`
	if got := read(script); !strings.Contains(got, `:"Get-Date"`) {
		t.Errorf("no script: %s", got)
	}
	for _, line := range []string{
		`{"Id":7,"MachineName":"web1","Message":"paid"}`,
		`{"Id":"a7","ProviderName":"bank","TimeCreated":"2026-12-03T15:04:05Z"}`,
	} {
		if got := read(line); strings.Contains(got, "winlog") {
			t.Errorf("%s is no Windows event: %s", line, got)
		}
	}
}
