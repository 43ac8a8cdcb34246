package sample

import (
	"testing"

	"fengsui/capture/event"
)

// The lines are model-written, in two formats that data loss prevention devices send.
func TestLogsOfDataSecurityDevicesGiveUserSourceAndFile(t *testing.T) {
	r := reader(t)
	for _, line := range []string{
		`<132>Dec 17 10:02:11 dlp01 CEF:0|Example|DLP|5.1|2001|Identity numbers sent by mail|8|` +
			`act=blocked suser=liwei src=10.1.5.23 dst=203.0.113.25 fname=roster.xlsx`,
		`<188>date=2026-12-17 time=10:02:11 devname="fw1" devid="FG100F0000000001" logid="0954024576" type="utm" ` +
			`subtype="dlp" eventtype="dlp" level="warning" vd="root" user="liwei" srcip=10.1.5.23 dstip=203.0.113.25 ` +
			`action="block" filename="roster.xlsx"`,
	} {
		var e event.Event
		read(r, line, "", &e)
		got := [3]string{e.Text(event.UserName), e.Text(event.SourceIP), e.TextOf("file.name")}
		if want := [3]string{"liwei", "10.1.5.23", "roster.xlsx"}; got != want {
			t.Errorf("got %q, want %q in %s", got, want, e.AppendJSON(nil))
		}
	}
}
