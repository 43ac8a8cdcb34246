package i18n

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

const sample = `
# a comment
msgid "%s is not below %s"
msgstr "%[1]s 不是 %[2]s 的下级"

msgid "line %d: %w"
msgstr "第 %d 行：%w"

msgid "no user %q at "
"%s"
msgstr "%[2]s 没有用户 %[1]q"

msgid "the disk is full"
msgstr "磁盘已满"

msgid "%d%% done"
msgstr "已完成 %d%%"

msgid "no room: make some"
msgstr "没有空间：请清理"

msgid "missing %s here"
msgstr "没有 %s"

msgctxt "alert"
msgid "tcp"
msgstr "传输控制协议"

msgctxt "alert"
msgid "over %s: %s"
msgstr "经由%v：%s"

msgctxt "alert"
msgid "source %s"
msgstr "源地址 %s"
`

func sampleIndex(t testing.TB) *index {
	entries, err := parsePO("sample.po", sample)
	if err != nil {
		t.Fatal(err)
	}
	return newIndex(entries)
}

func TestFinishedMessagesAreTranslated(t *testing.T) {
	c := sampleIndex(t)
	for text, want := range map[string]string{
		"110101 is not below 440000":             "110101 不是 440000 的下级",
		"line 7: 110101 is not below 440000":     "第 7 行：110101 不是 440000 的下级",
		"a.csv: line 7: the disk is full":        "a.csv：第 7 行：磁盘已满",
		"a.csv: 110101 is not below 440000":      "a.csv：110101 不是 440000 的下级",
		`no user "the disk is full" at 440106`:   `440106 没有用户 "the disk is full"`,
		`unknown "a: the disk is full; b" field`: `unknown "a: the disk is full; b" field`,
		"the disk is full; 40% done":             "磁盘已满；已完成 40%",
		"line seven: unknown":                    "line seven: unknown",
		"the disk is full (no room: make some)":  "磁盘已满（没有空间：请清理）",
		"no room: make some; the disk is full":   "没有空间：请清理；磁盘已满",
		"a: missing x here; b: missing y here":   "a：没有 x；b：没有 y",
		"line 1: x\nline 2: the disk is full":    "第 1 行：x\n第 2 行：磁盘已满",
		"unknown (a: b); c":                      "unknown (a: b); c",
		"source x":                               "source x",
	} {
		if got := c.translate(text, 0); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestPhrasesKeepToTheirContext(t *testing.T) {
	c := sampleIndex(t)
	for text, want := range map[string]string{
		"source the disk is full":      "源地址 the disk is full",
		"over tcp, udp and tcp: tcp":   "经由传输控制协议、udp、传输控制协议：tcp",
		"the disk is full":             "the disk is full",
		"unknown: tcp; source unknown": "unknown: tcp; source unknown",
	} {
		if got := c.phrase("alert", text, 0); got != want {
			t.Errorf("%s\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestParametersSurviveTranslation(t *testing.T) {
	c, r := sampleIndex(t), rand.New(rand.NewPCG(1, 2))
	pieces := []string{`"`, `\`, ": ", "; ", "%s", "张三", " at ", "the disk is full", "\n", "$1"}
	for range 2000 {
		var name string
		for range r.IntN(6) {
			name += pieces[r.IntN(len(pieces))]
		}
		if got, want := c.translate(fmt.Sprintf("line 3: no user %q at 440106", name), 0),
			fmt.Sprintf("第 3 行：440106 没有用户 %q", name); got != want {
			t.Fatalf("got %s, want %s", got, want)
		}
	}
}

func TestPrinter(t *testing.T) {
	cause := errors.New("no such file or directory")
	if got := (Printer{}).Sprintf("want %s", cause); got != "want no such file or directory" {
		t.Errorf("English: %s", got)
	}
	zh := Printer{Language: Chinese}
	if got := zh.Sprintf("want %s", cause); got != "需要文件或目录不存在" {
		t.Errorf("Chinese: %s", got)
	}
	if got := zh.Message(`invalid: 距离 takes a number, not "x"`); got != `无效：距离 须为数字，不能是 "x"` {
		t.Errorf("the refusal of a case: %s", got)
	}
	text := "read yes: no such file or directory"
	if got := zh.Message(text); got != "读取 yes 失败：文件或目录不存在" {
		t.Errorf("Message: %s", got)
	}
	if m, _ := Match(text); m.ID != "read %s: %w" || !slices.Equal(m.Params, []string{"yes", cause.Error()}) {
		t.Errorf("Match: %+v", m)
	}
	for name, want := range map[string]Language{
		"zh_CN.UTF-8": Chinese,
		"ZH-cn":       Chinese,
		"en_US":       English,
		"C.UTF-8":     "",
		"":            "",
	} {
		if got, ok := Parse(name); ok != (want != "") || ok && got != want {
			t.Errorf("Parse(%q) = %s, %v", name, got, ok)
		}
	}
}

func TestBadCatalogueNamesItsLine(t *testing.T) {
	for text, want := range map[string]string{
		"msgid \"a\"\nmsgid \"b\"": "x.po:2",
		"\nmsgstr \"a\"":           "x.po:2",
		"msgid a":                  "x.po:1",
		`"a"`:                      "x.po:1",
		`msgid "a"`:                "no msgstr",
	} {
		if _, err := parsePO("x.po", text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %s", text, err, want)
		}
	}
}

// argumentsOf says of each argument whether it is printed as a number, in quotes, or as it is.
func argumentsOf(format string) map[int]byte {
	_, verbs := splitFormat(format)
	kinds := map[int]byte{}
	for _, v := range verbs {
		if kinds[v.arg] = v.letter; strings.IndexByte("svw", v.letter) >= 0 {
			kinds[v.arg] = 's'
		}
	}
	return kinds
}

func TestCatalogueIsConsistent(t *testing.T) {
	entries, err := Entries()
	if err != nil || len(entries) == 0 {
		t.Fatal(len(entries), err)
	}
	seen := map[key]string{}
	for _, e := range entries {
		if first, twice := seen[key{e.Context, e.ID}]; twice {
			t.Errorf("%s: %q is translated at %s too", e.Position, e.ID, first)
		}
		seen[key{e.Context, e.ID}] = e.Position
		if e.Text == "" || !maps.Equal(argumentsOf(e.ID), argumentsOf(e.Text)) {
			t.Errorf("%s: %q does not have the verbs of %q", e.Position, e.Text, e.ID)
		}
	}
}

func FuzzMessage(f *testing.F) {
	f.Add("line 7: a.csv: 110101 is not below 440000; the disk is full")
	c := sampleIndex(f)
	f.Fuzz(func(t *testing.T, text string) {
		if got := c.translate(text, 0); got != text && !strings.ContainsAny(got, "的第没磁已") {
			t.Fatalf("%q became %q without a translation", text, got)
		}
	})
}

func TestDurationsAreWrittenInChinese(t *testing.T) {
	for d, want := range map[time.Duration]string{
		49 * time.Millisecond:        "49ms",
		time.Hour:                    "1 小时",
		26*time.Hour + 5*time.Minute: "26 小时 5 分钟",
		90 * time.Second:             "1 分钟 30 秒",
	} {
		if got := (Printer{Language: Chinese}).Sprintf("%s", d); got != want {
			t.Errorf("%s: %s, want %s", d, got, want)
		}
		if got := (Printer{}).Sprintf("%s", d); got != d.String() {
			t.Errorf("%s in English: %s", d, got)
		}
	}
}
