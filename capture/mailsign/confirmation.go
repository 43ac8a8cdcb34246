package mailsign

import (
	"strings"

	"fengsui/internal/lazyregexp"
)

// These patterns and lists are read-only.
var (
	expiryWord = lazyregexp.New(`过期|到期|失效|expir`)
	// upToToken matches a text up to its last mention of a link, a code or a confirmation.
	upToToken = lazyregexp.New(`(?s)^.*(?:链接|验证码|校验码|动态码|激活码|确认码|动态密码|邀请|按钮|注册|[本此]邮件|邮箱验证|` +
		`(?:验证|绑定|确认|激活|重置)[您你]?的?(?:电子|注册)?(?:邮箱|账号|帐号|账户|密码)|` +
		`\b(?:link|url|code|passcode|token|invitation|button|registration|request|one-time password|` +
		`(?:confirm|verify|activate|reset) your (?:e-?mail|account|password)))`)
	// addressConfirmation matches a mention of the mailbox as the address of an account elsewhere.
	addressConfirmation = lazyregexp.New(`(?:验证|绑定|确认|注册)[您你]?的?邮箱|(?:confirm|verify) your e-?mail`)
	closureWords        = splitWords("停用|关闭|冻结|注销|suspend|deactivat|clos|terminat")
	adviceOnAnomaly     = lazyregexp.New(`[如若]果?(?:有|发现).{0,4}异常|if you (?:notice|see) (?:any\w* )?unusual`)
	givenCode           = lazyregexp.New(`(?m)^[0-9]{4,8}$|(?:验证码|code)[^/]{0,60}\b[0-9]{4,8}\b|\b[0-9]{4,8}\b[^0-9\n]{0,20}(?:验证码|code)`)
)

// removeConfirmationWords returns a normalized text without the words that make a confirmation look like a lure: the
// expiry of its own link or code, advice in case of misuse, and the name of a code that it gives.
func removeConfirmationWords(text string) string {
	text = adviceOnAnomaly.ReplaceAllString(text, "")
	var out strings.Builder
	copied := 0
	for _, span := range expiryWord.FindAllStringIndex(text, maxOccurrences) {
		before := text[max(span[0]-2*nearBytes, 0):span[0]]
		token := upToToken.FindString(before)
		between := before[len(token):]
		isThreat := mailboxWords.occurIn(between) || accountWords.occurIn(between) ||
			splitWords("否则|以免|otherwise| or ").occurIn(between)
		if token != "" && !isThreat {
			out.WriteString(text[copied:span[0]])
			copied = span[1]
		}
	}
	out.WriteString(text[copied:])
	if givenCode.MatchString(text) {
		return strings.NewReplacer("验证码", "", "verification code", "", "动态密码", "").Replace(out.String())
	}
	return out.String()
}
