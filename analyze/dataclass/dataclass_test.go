package dataclass

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"fengsui/analyze/personal"
	"fengsui/analyze/personal/personaltest"
)

// column fills one with values in which $I and the like stand for those of one person after the other.
func column(name, form string) Column {
	c, r := Column{Name: name}, rand.New(rand.NewPCG(3, 4))
	for i := range 200 {
		p := personaltest.Nth(i)
		c.Values = append(c.Values, strings.NewReplacer("$I", p.Identity, "$P", p.Phone, "$C", p.Card, "$N", p.Name,
			"$A", p.Address, "$E", p.Email,
			"$M", personal.Mask(p.Identity), "$R", personaltest.Digits(r, 11), "$4", fmt.Sprintf("%04d", i%50*199),
			"$#", fmt.Sprint(1000+i)).Replace(form))
	}
	return c
}

func TestColumnsAreJudgedByValuesBeforeNames(t *testing.T) {
	for _, c := range []struct{ name, values, want string }{
		{"AAC002", "$I", "identity both"},
		{"order_no", "$I", "identity values"},
		{"phone", "$I", "identity values"},
		{"sfzh", "$M", "identity protected"},
		{"sfzh", "", "identity name"},
		{"contactMobile2", "+86 $P", "phone both"},
		{"c7", "$P", "phone values"},
		{"of_one_town", "1392217$4", "phone values"},
		{"c8", "$C", "card values"},
		{"c9", "$N", "name values"},
		{"c10", "$A", "address values"},
		{"住 址", "解放路$#号", "address both"},
		{"民\u3000族", "汉族", "background name"},
		{"DLMM", "a$#", "secret name"},
		{"故障诊断", "断网", " "},
		{"c11", "$E", "email values"},
		{"remark", "来电人反映噪音，手机$P", "phone text"},
		{"extra", `{"idCard": "$I"}`, "identity text"},
		{"出院诊断", "高血压", "health name"},
		{"password", "$2b$10$abcdefghijklmnopqrstu$#", "secret protected"},

		{"c1", "$R", " "},
		{"phone", "$R", " "},
		{"sfzh", "44010619800101$#", " "},
		{"bank_card", "62220$R", " "},
		{"id", "1350001$#", " "},
		{"c2", "1350001$#", " "},
		{"order_no", "$C", " "},
		{"name", "事项$#", " "},
		{"ip_address", "10.0.0.1", " "},
		{"office_address", "$A", " "},
		{"password_changed_at", "2024-01-01", " "},
		{"template", "", " "},
	} {
		if l := Builtin().Classify(column(c.name, c.values)); l.Class+" "+l.Basis != c.want {
			t.Errorf("%+v: got %+v", c, l)
		}
	}
}

const local = `
classes:
  - {id: file-number, name_zh: 档案号, category: government, grade: 3, pattern: '^DA\d{4}$', telling: true, phrases: [干部人事档案]}
  - {id: phone, category: personal, grade: 2, form: phone}
apis: {passwords: [kouLing]}
`

func TestADocumentAddsAndReplaces(t *testing.T) {
	s, err := Builtin().With([]byte(local))
	if err != nil {
		t.Fatal(err)
	}
	if s.Classify(column("x", "DA$#")).Class != "file-number" || s.Class("phone").Grade != 2 ||
		Builtin().Class("phone").Grade != 3 || !s.APIs.Passwords.MatchEnd(NameOf("kou_ling")) {
		t.Errorf("%+v", s)
	}
	text := s.NewText()
	fmt.Fprint(text, strings.Repeat(" ", 40000)+"干部人")
	fmt.Fprint(text, "事档案 联系电话 13922174605")
	if labels := text.Labels(); len(labels) != 1 || labels[0].Class != "file-number" {
		t.Errorf("%+v", labels)
	}
}

func TestBadDocumentsAreRefused(t *testing.T) {
	for keys, want := range map[string]string{
		"grade: 3, pattern: '.+', telling: true": "everything",
		"grade: 3, columns: ['*']":               "everything",
		"grade: 3, phrases: [的]":                 "everything",
		"grade: 5":                               "1 to 4",
		"grade: 3, pattern: '('":                 "missing closing",
		"grade: 3, colums: [a]":                  "colums",
		"grade: &a 3, name: *a":                  "aliases",
	} {
		if _, err := Builtin().With([]byte("classes: [{id: a, category: personal, " + keys +
			"}]")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", keys, err)
		}
	}
}

func FuzzWith(f *testing.F) {
	f.Add(local, "DA1234")
	f.Fuzz(func(_ *testing.T, document, value string) {
		if s, err := Builtin().With([]byte(document)); err == nil {
			s.Classify(Column{Name: value, Values: []string{value}})
		}
	})
}
