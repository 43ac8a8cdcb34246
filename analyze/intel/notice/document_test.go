package notice

import (
	"strings"
	"testing"

	"fengsui/analyze/document/content"
)

// parseText reads ~ as the end of a full line, and text in braces as struck.
func parseText(marked string) (text content.Text) {
	state := content.Visible
	for _, r := range marked {
		switch r {
		case '{':
			state = content.Struck
		case '}':
			state = content.Visible
		case '~':
			text = append(text, content.Run{Text: "\n", State: content.Wrap})
		default:
			if last := len(text) - 1; last >= 0 && text[last].State == state {
				text[last].Text += string(r)
			} else {
				text = append(text, content.Run{Text: string(r), State: state})
			}
		}
	}
	return text
}

func summarizeCell(t *testing.T, cell string) string {
	table := &content.Table{}
	makeRow := func(a, b string) content.Block {
		return content.Block{Table: table, Cells: []content.Cell{{Text: parseText(a)}, {Text: parseText(b)}}}
	}
	document := content.Document{Blocks: []content.Block{makeRow("序号", "恶意~地址"), makeRow("1", cell)}}
	reading, err := Render(document).Read(t.Context(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	var all []string
	for _, c := range reading.Candidates {
		all = append(all, strings.TrimSuffix(c.Value+"="+string(c.Reason), "="))
	}
	return strings.Join(all, " ")
}

func TestTheLinesOfACellGiveItsValues(t *testing.T) {
	for cell, want := range map[string]string{
		"45.33.10.2~3":                    "45.33.10.23",
		"45.33.~10.234~45.33.~10.99":      "45.33.10.234 45.33.10.99",
		"45.33.10.23~SQL注入":               "45.33.10.23",
		"cdn.win-~sync-~srv4520.~xyz":     "cdn.win-sync-srv4520.xyz",
		sha256[:32] + "~" + sha256[32:]:   sha256,
		"mail.evil.cc~tv.top":             "mail.evil.cc=unclear tv.top=unclear mail.evil.cctv.top=unclear",
		"45.33.10.2\n3":                   "45.33.10.23=unclear",
		"45.33.10.2\n45.33.10.3":          "45.33.10.2 45.33.10.3",
		"45.33.10.{7}8":                   "45.33.10.8",
		"{45.33.}~{10.7}45.33.1~0.8":      "45.33.10.8 45.33.10.7=struck",
		"http://bad.top/do~wnload/a.e~xe": "http://bad.top/download/a.exe",
	} {
		if got := summarizeCell(t, cell); got != want {
			t.Errorf("%q: got %s, want %s", cell, got, want)
		}
	}
}

func TestTheSubjectSaysWhoseAValueIs(t *testing.T) {
	checkReadings(t, [][2]string{
		{"C2服务器涉及IP：45.33.10.7、45.33.10.8。", "45.33.10.7 45.33.10.8"},
		{"钓鱼网站涉及域名：pay.bad-one.top", "pay.bad-one.top"},
		{"本次挖矿木马事件涉及IP：59.41.1.7", "59.41.1.7=victim"},
		{"恶意地址：k3v9x2.localto.net\n恶意地址：ctl.dyn", "k3v9x2.localto.net ctl.dyn"},
		{
			"该钓鱼邮件伪造发件人为 admin@czj.example.gov.cn，链接指向 http://pay.bad-one.top/login。",
			"admin@czj.example.gov.cn=victim http://pay.bad-one.top/login",
		},
		{"关联IP地址：104.21.33.7\n恶意IP：151.101.1.5:443", "104.21.33.7=shared 151.101.1.5:443=shared"},
		{"恶意IP：91.157.32.19091.94.68.45", "91.157.32.1909=damaged"},
	})
}

func TestAStatusHoldsForItsWholeRow(t *testing.T) {
	checkReadings(t, [][2]string{
		{
			"源IP\t目的IP\t事件\t状态\n45.33.10.1\t59.255.1.8\tSQL注入\t未解封\n45.33.10.2\t59.255.1.9\tSQL注入\t已解封",
			"45.33.10.1 59.255.1.8=victim 45.33.10.2=harmless 59.255.1.9=harmless",
		},
		{
			"处置建议,恶意IP,恶意域名\n持续观察,45.33.10.2,bad.top\n封禁,45.33.10.1,worse.top",
			"45.33.10.2=harmless bad.top=harmless 45.33.10.1 worse.top",
		},
		{"恶意IP,处置状态\n45.33.10.1,已封禁\n45.33.10.2,已解除", "45.33.10.1 45.33.10.2=harmless"},
	})
}

func TestATimeAtTheStartOfARowIsNoLabel(t *testing.T) {
	checkReadings(t, [][2]string{
		{`"时间","攻击源IP","目的IP"` + "\n" + `"2027-01-08 10:00","45.33.10.1","59.255.1.8"`, "45.33.10.1 59.255.1.8=victim"},
		{"时间,攻击源IP,目的IP\n上午10:00,45.33.10.1,59.255.1.8", "45.33.10.1 59.255.1.8=victim"},
	})
}

func TestAValueEndsWithItsTableOrItsDoubtfulLine(t *testing.T) {
	table := &content.Table{}
	makeRow := func(a, b string) content.Block {
		return content.Block{Table: table, Cells: []content.Cell{{Text: parseText(a)}, {Text: parseText(b)}}}
	}
	makeDoubtful := func(line string) content.Block {
		return content.Block{Text: content.Text{{Text: line, State: content.Doubtful}}}
	}
	document := content.Document{Blocks: []content.Block{
		makeRow("状态", "攻击IP"), makeRow("待封禁", "45.33.10.2"),
		{Text: parseText("1截至发文时仍然活跃。")},
		makeDoubtful("某县财政局 待封禁 59.168."), makeDoubtful("208.24"),
	}}
	reading, err := Render(document).Read(t.Context(), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(reading.Candidates) != 1 || reading.Candidates[0].Value != "45.33.10.2" {
		t.Errorf("got %+v, want only 45.33.10.2", reading.Candidates)
	}
}
