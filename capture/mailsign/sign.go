// Package mailsign finds the signs of phishing, fraud and spam in a mail, and weighs them.
//
// The text of a mail never enters an event, so the parser that saw it must look for the signs, and writes them as
// tags. A mail in a log is judged by the fields that the log gives. All functions are safe for concurrent use.
package mailsign

import (
	"slices"
	"strings"

	"fengsui/capture/event"
)

// Signs is a set of signs.
type Signs uint64

// The signs. The table rules says what each means.
const (
	outsider Signs = 1 << iota
	posesAsStaff
	posesAsOffice
	posesAsMinistry
	nameShowsAddress
	lookalikeSender
	forgedEnvelope
	ownSender
	authenticationFailed
	replyElsewhere
	foreignLink
	throwawayLink
	addressLink
	linkTextDiffers
	disguisedLink
	lookalikeLink
	mailboxLure
	accountLure
	subsidyLure
	documentLure
	changedBank
	favourLure
	extortion
	advertising
	asksSecrets
	qrCode
	pressure
	callToAct
	wallet
	webPageFile
	lockedArchive
	programFile
	programLink
	disguisedFile
	spamFlag
	noRecipient
	misleadingLink
	paymentDemand
)

const (
	senderSigns = posesAsStaff | posesAsOffice | posesAsMinistry | nameShowsAddress | lookalikeSender |
		forgedEnvelope | ownSender | authenticationFailed
	linkSigns     = foreignLink | throwawayLink | addressLink | linkTextDiffers | disguisedLink | lookalikeLink | misleadingLink
	programSigns  = lockedArchive | programFile | programLink | disguisedFile
	phishingLures = mailboxLure | accountLure | subsidyLure | documentLure
	fraudLures    = changedBank | favourLure | extortion | paymentDemand
	// deceptions are what an honest notice lacks, however urgent it is. A hosted mail service delivers the site's own
	// mail from outside, so that is none.
	deceptions = outsider | senderSigns&^ownSender | replyElsewhere | linkSigns&^linkTextDiffers |
		programSigns | webPageFile | wallet
	// hooks are the ways in which a mail takes something from its reader.
	hooks = linkSigns&^linkTextDiffers | programSigns | webPageFile | asksSecrets | qrCode | replyElsewhere
)

// rule describes a sign. Signs of one family have one cause, so only the heaviest of them counts.
type rule struct {
	sign   Signs
	tag    string // without tagPrefix; stored in events, so do not change it
	family string
	weight int
	en, zh string
}

const tagPrefix = "mail-"

// rules is read-only.
var rules = []rule{
	{outsider, "outsider", "name", 1, "the sender is an outsider to this matter", "发件人与所述事项无关，来自外部"},
	{posesAsStaff, "poses-as-staff", "name", 2, "an outside sender is named as a leader or a department", "外部发件人以领导或内部部门的名义发信"},
	{posesAsOffice, "poses-as-office", "name", 2, "a sender outside gov.cn is named as a government office", "非政务域名以政府机关的名义发信"},
	{posesAsMinistry, "poses-as-ministry", "name", 3, "a sender outside gov.cn is named as a ministry", "非政务域名以国家部委的名义发信"},
	{nameShowsAddress, "name-shows-address", "name", 3, "the sender's name shows another address", "发件人名称中写的是另一个地址"},
	{lookalikeSender, "lookalike-sender", "domain", 3, "the sender's domain imitates another", "发件域名仿冒其他域名"},
	{forgedEnvelope, "forged-envelope", "domain", 2, "the envelope names an outside sender", "信头为政务或本单位地址，信封发件人却在外部"},
	{ownSender, "own-sender", "domain", 2, "it came from outside in the recipient's own domain", "以收件人所在域名从外部发入，且未登录"},
	{authenticationFailed, "authentication-failed", "check", 2, "the sender failed SPF or DMARC", "发件人未通过 SPF 或 DMARC 验证"},
	{replyElsewhere, "reply-elsewhere", "reply", 2, "replies go to a private or look-alike address", "回复地址是个人邮箱或仿冒域名"},
	{foreignLink, "foreign-link", "link", 2, "a link leads to an unrelated site", "链接指向无关网站"},
	{throwawayLink, "throwaway-link", "link", 2, "a link is shortened, or leads to a throwaway site", "链接为短网址或指向临时网站"},
	{addressLink, "address-link", "link", 2, "a link leads to a bare public address", "链接直接指向公网 IP 地址"},
	{linkTextDiffers, "link-text-differs", "link", 1, "a link's text and target differ", "链接文字与实际地址不一致"},
	{disguisedLink, "disguised-link", "link", 3, "a link shows a trusted site and leads elsewhere", "链接显示为可信网站，实际指向别处"},
	{misleadingLink, "misleading-link", "link", 3, "a link shows one site and leads to another", "链接显示的是一个网站，实际指向另一个"},
	{lookalikeLink, "lookalike-link", "link", 3, "a link's domain imitates another", "链接域名仿冒其他域名"},
	{mailboxLure, "mailbox-lure", "lure", 2, "it says that the mailbox is at risk", "声称邮箱将停用或需要升级、验证"},
	{accountLure, "account-lure", "lure", 2, "it says that an account or a password is at risk", "声称账号异常或密码过期"},
	{subsidyLure, "subsidy-lure", "lure", 2, "it offers a subsidy, pay or a refund", "以补贴、工资或退税为由"},
	{documentLure, "paper-lure", "lure", 2, "it announces an invoice, a summons or a list", "以发票、传票或名单等材料为由"},
	{changedBank, "changed-bank", "lure", 3, "it announces another bank account", "声称收款账户变更"},
	{paymentDemand, "payment-demand", "lure", 2, "it demands a payment", "催促付款"},
	{favourLure, "favour-lure", "lure", 3, "it asks a favour: money or a private chat", "要求代为转账或私下联系"},
	{extortion, "extortion", "lure", 3, "it threatens to publish private material", "以公开隐私相要挟"},
	{advertising, "advertising", "offer", 1, "it advertises what spam sells", "含有垃圾广告的常见内容"},
	{asksSecrets, "asks-secrets", "secrets", 2, "it asks for a password or a bank card", "索要密码、验证码或银行卡信息"},
	{qrCode, "qr-code", "code", 2, "it asks to scan a QR code", "要求扫描二维码"},
	{pressure, "pressure", "pressure", 1, "it presses for haste", "催促限时办理"},
	{callToAct, "call-to-act", "pressure", 1, "it asks to log in, click or pay", "要求登录、点击或付款"},
	{wallet, "wallet", "code", 2, "it names a wallet for cryptocurrency", "给出了虚拟货币钱包地址"},
	{webPageFile, "web-page-file", "file", 2, "an attachment is a web page with a form or a script", "附件是带表单或脚本的网页"},
	{lockedArchive, "locked-archive", "file", 2, "it gives the password of its own archive", "压缩包的密码写在邮件中"},
	{programFile, "program-file", "file", 3, "an attachment is or holds a program", "附件是程序或含有程序"},
	{programLink, "program-link", "file", 3, "a link downloads a program", "链接会下载程序"},
	{disguisedFile, "disguised-file", "disguise", 2, "the program is named like a document", "程序的文件名伪装成文档"},
	{spamFlag, "spam-flag", "filter", 2, "a mail filter has marked it as spam", "已被邮件过滤系统标记为垃圾邮件"},
	{noRecipient, "no-recipient", "recipient", 1, "its header names no recipient", "信头中没有收件人"},
}

// Verdict is the kind of unwanted mail. It is empty for an ordinary mail.
type Verdict string

// The verdicts. Scenarios name them: do not change them.
const (
	Phishing Verdict = "phishing"
	Fraud    Verdict = "fraud"
	Program  Verdict = "program"
	Spam     Verdict = "spam"
)

const (
	// minWeight exceeds the weight of every sign, so that none decides alone.
	minWeight = 5
	// minForgeryWeight is the weight from which a sender counts as forged, and not merely as odd.
	minForgeryWeight = 3
)

func (s Signs) has(signs Signs) bool { return s&signs != 0 }

// when returns s if the condition holds, and otherwise no signs.
func (s Signs) when(condition bool) Signs {
	if condition {
		return s
	}
	return 0
}

func (s Signs) weigh() (sum int) {
	heaviest := map[string]int{}
	for _, r := range rules {
		if s.has(r.sign) && r.weight > heaviest[r.family] {
			sum += r.weight - heaviest[r.family]
			heaviest[r.family] = r.weight
		}
	}
	return sum
}

// Verdict weighs the signs.
func (s Signs) Verdict() Verdict {
	// A colleague's stolen mailbox needs no deception, but no office collects bank cards by QR code.
	isCardTheft := s.has(subsidyLure) && s.has(qrCode) && s.has(asksSecrets|ownSender)
	isHostile := s.weigh() >= minWeight && (s.has(deceptions) || isCardTheft || s.has(ownSender) && s.has(fraudLures))
	isForged := (s & senderSigns).weigh() >= minForgeryWeight
	switch {
	case isHostile && s.has(programSigns) && (isForged || s.has(disguisedFile|phishingLures)):
		return Program
	case isHostile && s.has(fraudLures):
		return Fraud
	case isHostile && s.has(phishingLures) && (isForged || s.has(hooks)):
		return Phishing
	case isHostile && isForged && s.has(hooks&^replyElsewhere):
		return Phishing
	case isHostile && s.has(disguisedLink|lookalikeLink) && s.has(asksSecrets|senderSigns):
		return Phishing
	case isHostile && s.has(forgedEnvelope|authenticationFailed) && s.has(addressLink|throwawayLink) && s.has(callToAct):
		return Phishing
	case s.has(spamFlag), s.has(advertising) && s.has(outsider|noRecipient|senderSigns|linkSigns):
		return Spam
	}
	return ""
}

// FromInside returns the signs that remain if the mail is not known to have come from outside the site.
func (s Signs) FromInside() Signs {
	if s&senderSigns == ownSender {
		s = s.excuseGenuineSender()
	}
	return s &^ ownSender
}

// excuseGenuineSender removes what offices do themselves: government networks use public addresses inside, and staff
// collect forms and lock archives as anybody does.
func (s Signs) excuseGenuineSender() Signs {
	s &^= addressLink | lockedArchive
	return s &^ (throwawayLink | foreignLink).when(!s.has(mailboxLure|asksSecrets))
}

// Explain lists the signs in English and in Chinese. It quotes nothing from the mail.
func (s Signs) Explain() (en, zh string) {
	var english, chinese []string
	for _, r := range rules {
		if s.has(r.sign) {
			english = append(english, r.en)
			chinese = append(chinese, r.zh)
		}
	}
	return strings.Join(english, "; "), strings.Join(chinese, "；")
}

// Mark tags an event with the signs of its mail, unless the mail is ordinary. The event must have the mail's fields.
func Mark(e *event.Event, content Content) {
	signs := Find(e, content)
	if signs.Verdict() == "" {
		return
	}
	tags := listValues(e, event.Tags)
	e.Remove(event.Tags)
	for _, r := range rules {
		if signs.has(r.sign) {
			tags = append(tags, tagPrefix+r.tag)
		}
	}
	e.Strs(event.Tags, tags)
}

// Read returns the signs of an event's mail: those that [Mark] has written, or those that the fields of a log show.
func Read(e *event.Event) (signs Signs) {
	isParsedHere := e.Class == event.ClassTraffic && e.Find(event.EmailBytes) != nil
	if !isParsedHere {
		return Find(e, Content{})
	}
	tags := listValues(e, event.Tags)
	for _, r := range rules {
		signs |= r.sign.when(slices.Contains(tags, tagPrefix+r.tag))
	}
	return signs
}

func listValues(e *event.Event, name event.Name) (values []string) {
	fields := e.Fields()
	for i := range fields {
		if fields[i].Name() == name && fields[i].Type() == event.TypeText {
			values = append(values, decodeText(e.Raw(&fields[i]), ""))
		}
	}
	return values
}
