package sigma_test

import (
	"testing"

	"github.com/valyala/fastjson"

	"fengsui/analyze/sigma"
	"fengsui/analyze/sigma/rule"
	"fengsui/capture/event"
	"fengsui/capture/windows"
)

func TestSecurity4688IsProcessCreation(t *testing.T) {
	const (
		old  = `"NewProcessName":"C:\\net.exe","NewProcessId":"0x20","ProcessId":"0x4","SubjectUserSid":"S-1-5-18","SubjectUserName":"PC$"`
		full = old + `,"ParentProcessName":"C:\\cmd.exe","CommandLine":"net user","MandatoryLabel":"S-1-16-16384"`
	)
	for _, c := range []struct {
		data, other, condition string
		want                   bool
	}{
		{
			full,
			`{ParentImage|endswith: cmd.exe, IntegrityLevel: System, User|contains: AUTHORI, ProcessId: 32, ParentProcessId: 4}`,
			"image and other",
			true,
		},
		{full, `{OriginalFileName: net.exe}`, "image or other", true},
		{full, `{OriginalFileName: net.exe}`, "image and not other", false},
		{full, `{OriginalFileName: null}`, "image and other", false},
		{full, `{ParentCommandLine: x, ParentImage: y}`, "image and not other", true},
		{full, `{CommandLine: x}`, "image and not other", true},
		{old, `{CommandLine: x}`, "image and not other", false},
		{old, `{ParentImage: x}`, "image and not other", false},
	} {
		text := "title: t\nlogsource: {product: windows, category: process_creation}\ndetection:\n  image: {Image|endswith: net.exe}\n  other: " +
			c.other +
			"\n  condition: " + c.condition + "\n"
		set, refused := sigma.Compile([]sigma.File{{Name: "t.yml", Text: []byte(text)}}, rule.Options{})
		if len(refused) > 0 {
			t.Fatal(refused[0])
		}
		var e event.Event
		windows.Object(&e, fastjson.MustParse(`{"EventID":4688,"Channel":"Security",`+c.data+`}`))
		got := false
		set.NewEvaluator().Evaluate(&e, func(*sigma.Rule) { got = true })
		if got != c.want {
			t.Errorf("%s with %s on %s: %t", c.condition, c.other, c.data, got)
		}
	}
}
