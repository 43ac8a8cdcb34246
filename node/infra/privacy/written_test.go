package privacy

import (
	"strings"
	"testing"
)

func TestWrittenFormsAreMasked(t *testing.T) {
	masker := NewMasker(rules(t, Builtin).Transforms(Answers, nil))
	for text, want := range map[string]string{
		"联系电话：139-1234-0006":                   "联系电话：139******0006",
		"手机 139 1234 0007":                     "手机 139******0007",
		"手机 139\u00a01234\u00a00007":           "手机 139******0007",
		"电话：１３９１２３４００１２。":                      "电话：139****0012。",
		"tel=+86 139 1234 0008":                "tel=+86 139******0008",
		"银行卡号：6222 0212 3456 7890 128":         "银行卡号：******************* 128",
		"身份证号：110105 19491231 002X":            "身份证号：110*************002X",
		"cache key user_13912340014 login":     "cache key user_139****0014 login",
		"/upload/11010519491231002X_front.jpg": "/upload/110***********002X_front.jpg",
		"/q?tel=139%201234%200009":             "/q?tel=139**********0009",
		"护照号：E12345678 姓名：测试甲":                 "护照号：E*** 姓名：测***",
		`{"realName":"买买提·艾力","name":"王芳"}`:    `{"realName":"买***","name":"王***"}`,
		"初始密码为 Abc@2027x 密码是Winter#27y，请修改":    "初始密码为 *** 密码是***，请修改",
		"口令已重置为：Zx9#kq2!":                      "口令已重置为：***",
		"the password is Hunter#22.":           "the password is ***.",
	} {
		if got := masker.MaskString(0, text); got != want {
			t.Errorf("%s is masked as %s, want %s", text, got, want)
		}
	}
	for _, text := range []string{
		"order E12345678 shipped", "name=门户网站", "the password is incorrect", "用户密码错误 5 次", "密码是 required",
		"sent 13,912,340,001 bytes", "13.112.144.205 - GET /", "2027-0109-1200 ok", "sha1 a13912340014b",
	} {
		if got := masker.MaskString(0, text); got != text {
			t.Errorf("%s is masked as %s, want it unchanged", text, got)
		}
	}
}

func TestWrittenFormsAreMaskedThroughoutALongText(t *testing.T) {
	text := strings.Repeat("姓名：王芳 139-1234-0006 13912340001 ", 20_000)
	if got := NewMasker(rules(t, Builtin).Transforms(Answers, nil)).MaskString(0, text); strings.Contains(got, "1234") {
		t.Error("got a number in a long text, want all masked")
	}
}
