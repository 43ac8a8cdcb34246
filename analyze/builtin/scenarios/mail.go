package scenarios

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
)

// mailDescriptions describes, by ID, the scenarios about mails and mailboxes. To get a mail proves nothing about a host.
var mailDescriptions = map[string]description{
	"mail-phishing": {
		category: "mail", proves: nothing,
		meaning: builtin.Text{
			ZH: "邮件的发件人、链接和内容中有多个相互独立的钓鱼迹象。收到邮件不代表有人上当。",
			EN: "The sender, links and text of a mail show several independent signs of phishing. " +
				"That does not show that anybody fell for it.",
		},
		advice: builtin.Text{
			ZH: "按发件人和主题查找全部收件人，撤回邮件并封禁链接。已点击、扫码或填写信息的，立即重置口令并联系银行。",
			EN: "Find all recipients by sender and subject, withdraw the mail and block its links. " +
				"Whoever has entered anything must change the password and call the bank.",
		},
	},
	"mail-fraud": {
		category: "mail", proves: nothing,
		meaning: builtin.Text{
			ZH: "可疑发件人要求转账、变更收款账户或支付赎金。",
			EN: "A doubtful sender asks for a transfer, a change of bank account or a ransom.",
		},
		advice: builtin.Text{
			ZH: "通知收件人和财务部门暂停付款，用已知的电话号码核实。已付款的，立即联系银行并报警。",
			EN: "Have the recipient and the finance office hold the payment, and check by a telephone number that " +
				"you already know. If money was paid, call the bank and the police at once.",
		},
	},
	"mail-program": {
		category: "mail", proves: nothing,
		meaning: builtin.Text{
			ZH: "邮件以发票、通知等名义，诱导收件人运行附件、压缩包或链接中的程序。",
			EN: "A mail offers an invoice or a notice, and delivers a program: attached, in an archive or by a link.",
		},
		advice: builtin.Text{
			ZH: "撤回邮件，询问收件人是否打开过。已打开的，隔离其主机并排查。",
			EN: "Withdraw the mail, and ask its recipients whether they opened it. If so, isolate and examine their hosts.",
		},
	},
	"mail-spam": {
		category: "mail", proves: nothing, noAttack: true,
		meaning: builtin.Text{
			ZH: "邮件已被过滤系统标记为垃圾邮件，或是来源可疑的垃圾广告。",
			EN: "A filter has marked the mail as spam, or it is an advertisement from a doubtful sender.",
		},
		advice: builtin.Text{
			ZH: "在邮件网关上拦截该发件人。若发件人是本单位账号，重置其口令。",
			EN: "Block the sender at the mail gateway. If it is one of your accounts, reset its password.",
		},
	},
	"mailbox-sends-from-elsewhere": {
		category: "mail", victim: alert.SideDestination, advice: askTheOwner, proves: nothing,
		meaning: builtin.Text{
			ZH: "邮箱账号从此前没有出现过的地区或网段登录 SMTP 服务。",
			EN: "The account logged in to SMTP from a region or network where it had not been seen.",
		},
	},
	"mailbox-mass-mailing": {
		category: "mail", victim: alert.SideDestination, advice: askTheOwner, proves: nothing,
		meaning: builtin.Text{
			ZH: "邮箱账号从不常用的外部地址登录，并在短时间内大量发信。被盗邮箱常被这样用来发送钓鱼邮件。",
			EN: "The account logged in from an unusual address outside, and sent many mails in a short time. " +
				"Stolen mailboxes spread phishing in this way.",
		},
	},
	"mailbox-many-opened": {
		category: "mail", victim: alert.SideDestination, proves: nothing,
		meaning: builtin.Text{
			ZH: "同一外部地址在短时间内成功登录了多个邮箱，可能在用窃取的口令批量收取邮件。",
			EN: "One outside address logged in to many mailboxes in a short time. It may be collecting mail with stolen passwords.",
		},
		advice: builtin.Text{
			ZH: "核实该地址是否为下属单位的出口，是则添加抑制。否则封禁该地址，重置这些邮箱的口令，并检查其转发规则。",
			EN: "If the address is that of a branch office, suppress the alert. Otherwise block it, reset the " +
				"passwords of these mailboxes, and check their forwarding rules.",
		},
	},
	"mail-server-new-port": {
		category: "mail", victim: alert.SideDestination, proves: nothing, advice: checkMailServer,
		meaning: builtin.Text{
			ZH: "外部地址与邮件服务器在邮件、网页和 DNS 以外的端口上交换了数据，此前很少出现。",
			EN: "An outside address exchanged data with a mail server on an unusual port that is not for mail, the web or DNS.",
		},
	},
	"mail-server-new-connection": {
		category: "mail", victim: alert.SideSource, proves: nothing, advice: checkMailServer,
		meaning: builtin.Text{
			ZH: "邮件服务器主动连接外部地址的邮件、网页和 DNS 以外的端口，此前很少出现。",
			EN: "A mail server connected to an outside address, on an unusual port that is not for mail, the web or DNS.",
		},
	},
}

var checkMailServer = builtin.Text{
	ZH: "在邮件服务器上查明是哪个进程使用该端口。不是业务所需的，在防火墙上关闭该端口，并排查服务器。",
	EN: "Find the process that uses the port on the mail server. If it is not needed, close the port at the firewall and examine the server.",
}
