package logread

import (
	"strings"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

func TestFTPOfIIS(t *testing.T) {
	r, from, now := New(builtin(t), &Memory{}), &logs.Sender{}, time.Now()
	var e event.Event
	r.Line(from, []byte("#Fields: date time c-ip cs-username cs-method cs-uri-stem sc-status x-session x-fullpath"),
		now, &e)
	for row, want := range map[string]string{
		"- USER li 331 s1 -":              "network,,li,",
		"- PASS *** 530 s1 -":             "authentication,failure,,",
		"li PASS *** 230 s1 /":            "authentication,success,li,",
		"li STOR a.zip 226 s1 /up/a.zip":  "file,success,li,/up/a.zip",
		"li RETR b.zip 550 s1 -":          "file,failure,li,b.zip",
		"- ControlChannelOpened - - s1 -": "network,,,",
	} {
		r.Line(from, []byte("2020-11-12 02:00:06 203.0.113.8 "+row), now, &e)
		got := strings.Join([]string{
			e.Text(event.EventCategory), e.Text(event.EventOutcome), e.Text(event.UserName), e.Text(event.FilePath),
		}, ",")
		if all := string(e.AppendJSON(nil)); got != want || strings.Contains(all, `"http.`) ||
			strings.Contains(all, `"url.`) {
			t.Errorf("%s: %s", row, all)
		}
	}
}
