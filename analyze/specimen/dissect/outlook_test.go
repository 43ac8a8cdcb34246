package dissect

import (
	"testing"

	"fengsui/analyze/document/unpack"
)

func TestOutlookPropertiesMakeAMail(t *testing.T) {
	for want, properties := range map[string]map[string]string{
		"mail-fraud":   {propertyHeader: "From: a@qinghe-gov.cn\r\nContent-Type: text/html\r\n\r\n", propertyText: "收款账户已变更"},
		"mail-program": {propertySenderAddress: "a@trade.example", propertyAttachmentName: "发票.exe"},
		"":             {propertySenderAddress: "a@trade.example", propertyAttachmentName: "发票.pdf"},
		"mail-phishing": {
			propertySenderName: "管理员", propertySenderSMTP: "a@trade.example", propertySubject: "邮箱即将停用",
			propertyHTML: `<a href="http://a.example.net/">处理</a>`,
		},
	} {
		message := outlookMail{}
		for id, value := range properties {
			message.addStream("__substg1.0_"+id+"001e", []byte(value))
		}
		var p Part
		p.addMailSigns(message.formatMIME())
		if got := p.MailFact(); got != want {
			t.Errorf("%v: got %q, want %q", properties, got, want)
		}
	}
}

func FuzzOutlookMail(f *testing.F) {
	f.Add("007d001f", []byte("F\x00:\x00"))
	f.Add("3707001e", []byte("a.zip"))
	f.Fuzz(func(t *testing.T, tag string, data []byte) {
		message := outlookMail{}
		message.addStream("__substg1.0_"+tag, data)
		if text := message.formatMIME(); len(data) < 500 && !unpack.IsMail(text) {
			t.Errorf("got %q, want a mail", text)
		}
	})
}
