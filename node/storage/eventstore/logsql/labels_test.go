package logsql

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestEveryLabelFindsItsOwnField(t *testing.T) {
	for line := range strings.Lines(labelsFile) {
		field, labels, _ := strings.Cut(strings.TrimSpace(line), " ")
		if field == "#" {
			continue
		}
		if field == "@timestamp" {
			field = "_time"
		}
		for label := range strings.SplitSeq(labels, " | ") {
			for _, typed := range []string{label + ":1", labelKey(label) + "：1"} {
				if got := ReplaceLabels(typed); got != field+":1" {
					t.Errorf("%s: got %q, want %q", typed, got, field+":1")
				}
			}
		}
	}
}

func TestLabelsAreReplacedOnlyWhereTheyNameFields(t *testing.T) {
	for typed, want := range map[string]string{
		"!源地址=1 (目的端口>2 or -用户名：张三)":                  "!source.ip=1 (destination.port>2 or -user.name:张三)",
		"a dns 查询域名：b 时间:5m":                          "a dns.question.name:b _time:5m",
		"消息：失败 | filter 消息:结果 结果":                     "message:失败 | filter _msg:结果 结果",
		"* | stats by (源地址,时间:1h) sum(发送) n":          "* | stats by (source.ip,_time:1h) sum(source.bytes) n",
		"* | stats count() if (结果:原因 动作) n":           "* | stats count() if (event.outcome:原因 动作) n",
		"* | stats by (进程) count() 次数 | sort by (次数)": "* | stats by (process.executable) count() 次数 | sort by (次数)",
		`* | extract "u=<用户名>" from 原始日志 | top (用户名)`: `* | extract "u=<用户名>" from event.original | top (用户名)`,
	} {
		if got := ReplaceLabels(typed); got != want {
			t.Errorf("%s: got %q, want %q", typed, got, want)
		}
	}
	for _, text := range []string{
		"源地址", "用户名 密码", "用户名：", `"用户名":a`, "“a 用户名：b”", "message:用户名:a", "message:(a 用户名：b)",
		"用户名：admin，源地址：1", "失败，用户名：admin", "own.用户名:a", "a-用户名:b", "新用户名:a", "* | format 结果 as a",
	} {
		if got := ReplaceLabels(text); got != text {
			t.Errorf("%s: got %q, want no change", text, got)
		}
	}
}

func TestLabelledQueriesMatchAndAreSentWithoutLabels(t *testing.T) {
	row := lineRow("用户admin登录失败")
	for typed, want := range map[string]bool{
		"源地址:192.168.10.7": true, "源地址：192.168.0.0/16": true, "源地址＝192.168.10.7": true,
		"源地址： 192.168.10.7": true, "源端口：in（1，4711）": true, "源端口：＞1024　级别：高危": true,
		"消息：“登录失败”": true, "目的地址：2001:db8::5": true, "（源端口：1 or 标签=night）": true,
		"源端口！＝4711": false, "！源端口：4711": false, "源地址：10.0.0.1": false,
	} {
		x := Expand(typed)
		filter, err := ParseFilter(x.Text, now())
		if x.Err != nil || err != nil || filter.Match(row) != want || len(x.UnknownFields) > 1 {
			t.Errorf("%s: got %q (%v, %v), want a match: %t", typed, x.Text, x.Err, err, want)
		}
		if input := OriginalInput(x.Text); ReplaceLabels(input) != input {
			t.Errorf("%s: got the input %q, want one without Chinese names of fields", typed, input)
		}
	}
	x := Expand("* ｜ stats by （源地址，目的端口） count（） n")
	fields := PipeFields(x.Text)
	if want := []string{"destination.port", "source.ip"}; x.Err != nil || !slices.Equal(fields, want) {
		t.Errorf("got the fields %q in %q (%v), want %q", fields, x.Text, x.Err, want)
	}
}

func TestMistakesAfterLabelsKeepTheirColumns(t *testing.T) {
	var got *Error
	if err := Expand("源地址=1 (b").Err; !errors.As(err, &got) || got.Column != 7 {
		t.Errorf("got %v, want an error in column 7", err)
	}
	if got := NearestField("原地址"); got != "source.ip" {
		t.Errorf("got the nearest field %q, want source.ip", got)
	}
}

func TestTheNameOfASendersOwnFieldIsQuoted(t *testing.T) {
	isOwnField := func(name string) bool { return name == "用户名" }
	for typed, want := range map[string]string{
		"用户名:admin 源地址:10.0.0.7":         `"用户名":admin 源地址:10.0.0.7`,
		"-用户名：(a or b)":                  `-"用户名":(a or b)`,
		"* | stats by (用户名,源地址) count()": `* | stats by ("用户名",源地址) count()`,
		"用户名 密码":                         "用户名 密码",
	} {
		if got := QuoteLabels(typed, isOwnField); got != want {
			t.Errorf("%s: got %q, want %q", typed, got, want)
		}
	}
}
