package accuracy

import (
	"fmt"

	"fengsui/capture/event"
)

// attackMail is like attack, for mails as a gateway logs them and for logins to mailboxes.
func (o *office) attackMail(name string, n int) {
	foe, slow := o.anywhere(), float64(n+1)
	receive := func(from, subject string, more ...any) {
		fields := []any{event.EmailFromAddress, from, event.EmailToAddress, person(n) + "@qinghe.gov.cn", event.EmailSubject, subject}
		o.add("smtp", foe, gateway, 25, append(fields, more...)...)
	}
	logIn := func(protocol, from, user string) {
		o.add(protocol, from, gateway, 25, event.UserName, user, event.LoginResult, "success", event.SMTPReplyCode, 250)
	}
	talk := func(from, to string) {
		o.add("smtp", foe, desk(n), 25, event.SMTPReplyCode, 250)
		o.wait(slow * 60)
		o.add("flow", from, to, 8800+n, event.FlowTCPFlagsClient, "APS", event.FlowTCPFlagsServer, "APS")
	}
	switch name {
	case "mail-server-new-port":
		talk(foe, desk(n))
	case "mail-server-new-connection":
		talk(desk(n), foe)
	case "mail-phishing":
		receive("管理员 <a@notice.example>", "邮箱即将停用", event.EmailURL, "login.example.top/a")
	case "mail-fraud":
		receive("a@qinghe-gov.cn", "收款账户变更")
	case "mail-program":
		receive("a@notice.example", "电子发票", event.EmailAttachmentsFileName, "发票.pdf.exe")
	case "mail-spam":
		receive("a@163.com", "代开各类票据")
	case "mailbox-sends-from-elsewhere":
		o.every(24*3600, 8, func(int) { logIn("smtp", desk(n), fmt.Sprint("sender", n)) })
		logIn("smtp", foe, fmt.Sprint("sender", n))
	case "mailbox-mass-mailing":
		o.every(slow*2, 100, func(int) { logIn("smtp", foe, fmt.Sprint("mailer", n)) })
	case "mailbox-many-opened":
		o.every(slow*10, 20, func(i int) { logIn("imap", foe, fmt.Sprint("reader", i)) })
	}
}
