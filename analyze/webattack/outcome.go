package webattack

import (
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/webattack/syntax"
)

// verdict is how an attack ended, and what shows it.
type verdict struct {
	outcome alert.Outcome
	reason  text
}

const (
	executionClasses = 1<<syntax.Command | 1<<syntax.Expression | 1<<syntax.Code | 1<<syntax.Deserialization | 1<<syntax.JNDI | 1<<syntax.Upload | 1<<syntax.Traversal
	fileReadClasses  = executionClasses | 1<<syntax.XXE | 1<<syntax.SQL
)

// successProofs are what a response holds when an attack has worked.
var successProofs = [...]struct {
	classes syntax.Set
	reason  text
	signs   []string
}{
	{1 << syntax.SQL, text{ZH: "响应中有数据库报错", EN: "the response holds a database error"}, []string{
		"error in your SQL syntax", "XPATH syntax error", "SQLSTATE[", "SQLSyntaxErrorException", "different number of columns", "' in 'order clause'", "' for key 'group_key'",
		"Unclosed quotation mark", "Incorrect syntax near", "Conversion failed when converting", "后的引号不完整", "附近有语法错误", "ORA-009", "ORA-017", "syntax error at or near",
		"unterminated quoted string", "invalid input syntax for", "unrecognized token:", "SQLITE_ERROR", "dm.jdbc.driver.DMException",
	}},
	{fileReadClasses, text{ZH: "响应中有系统口令文件的内容", EN: "the response holds the system's password file"}, []string{"root:x:0:0:", "root:*:0:0:", "root:$6$", "root:$y$", "cm9vdDp4OjA6MD"}},
	{fileReadClasses, text{ZH: "响应中有 Windows 系统文件的内容", EN: "the response holds a system file of Windows"}, []string{"; for 16-bit app support", "[boot loader]"}},
	{1<<syntax.Traversal | 1<<syntax.XXE, text{ZH: "响应中有配置文件、源代码或私钥", EN: "the response holds a configuration file, source code or a private key"}, []string{
		"<web-app", " PRIVATE KEY-----", "<?php", "PD9waHA", "jdbc:mysql://", "jdbc:oracle:", "<connectionStrings", "PATH=/usr/", "repositoryformatversion", "DB_PASSWORD=",
	}},
	{executionClasses, text{ZH: "响应中有系统命令的输出", EN: "the response holds the output of a command"}, []string{
		") gid=", `nt authority\`, `iis apppool\`, "Windows IP Configuration", "Windows IP 配置", "Volume Serial Number is", " GNU/Linux\n", "drwxr-x", "<title>phpinfo()", " - phpinfo()</title>",
	}},
}

// findProofs returns the proofs for a class that a text holds, a bit each.
func findProofs(s string, class syntax.Class) (set uint32) {
	for i := range successProofs {
		if p := &successProofs[i]; p.classes.Has(class) && containsAny(s, p.signs) {
			set |= 1 << i
		}
	}
	return set
}

func containsAny(s string, substrings []string) bool {
	for _, substring := range substrings {
		if strings.Contains(s, substring) {
			return true
		}
	}
	return false
}

// blockPageMarkers are what web application firewalls say, often with status 200.
var blockPageMarkers = []string{"safedog.cn", "网站防火墙", "带有不合法参数", "可能对网站造成安全威胁", "已被网站管理员设置拦截", "The requested URL was rejected"}

// maxAckDelay is how long a server may take to acknowledge a request; only then is its time taken.
const maxAckDelay = 250 * time.Millisecond

// response is what is known of the answer to an attack.
type response struct {
	status   int
	html     bool
	body     string        // the part that has not been looked at
	complete bool          // body is all there is
	latency  time.Duration // from the request to its first byte
}

// evaluateResponse tells what a response says about a finding.
func (f *finding) evaluateResponse(r *response) verdict {
	if set := findProofs(r.body, f.Class) &^ f.proofsInRequest; set != 0 {
		for i := range successProofs {
			if set&(1<<i) != 0 {
				return verdict{alert.OutcomeSucceeded, successProofs[i].reason}
			}
		}
	}
	refused := isRefusalStatus(r.status, f.Class)
	switch {
	case f.Class == syntax.XSS:
		if i := strings.Index(r.body, f.Expect); r.html && !f.Doubtful && len(f.Expect) >= 10 && strings.ContainsAny(f.Expect[:3], `<"'`) && i >= 0 && !strings.HasSuffix(r.body[:i], `\`) {
			return verdict{alert.OutcomeSucceeded, text{ZH: "响应的网页中原样带有该脚本", EN: "the page repeats the script unescaped"}}
		}
	case len(f.Expect) >= 5 && strings.Contains(r.body, f.Expect), f.Expect != "" && r.complete && len(r.body) < 200 && !refused && containsNumber(r.body, f.Expect):
		return verdict{alert.OutcomeSucceeded, text{ZH: "响应中有注入内容的运算结果", EN: "the response holds the result of what was injected"}}
	case f.Delay >= 2*time.Second && r.latency >= f.Delay-maxAckDelay && !refused && !f.Doubtful:
		return verdict{alert.OutcomeSucceeded, text{ZH: "响应按注入的时长延迟", EN: "the response was delayed as long as the request asked"}}
	}
	switch {
	case refused:
		return verdict{alert.OutcomeFailed, text{ZH: "请求被拒绝", EN: "the request was refused"}}
	case r.complete && len(r.body) < 8<<10 && containsAny(r.body, blockPageMarkers):
		return verdict{alert.OutcomeFailed, text{ZH: "响应是防火墙的拦截页面", EN: "the response is a firewall's block page"}}
	}
	return verdict{outcome: alert.OutcomeAttempt}
}

func containsNumber(body, number string) bool {
	for field := range strings.FieldsFuncSeq(body, func(r rune) bool { return r < '0' || r > '9' }) {
		if field == number {
			return true
		}
	}
	return false
}

// isRefusalStatus tells whether a status says that an attack did not reach its aim. A lookup runs when the request is logged, and an object when it is read: an
// application that then answers "not found" or "bad request" has been hit all the same.
func isRefusalStatus(status int, class syntax.Class) bool {
	switch status {
	case 403, 406, 412, 413, 414, 418, 429, 431, 444, 451, 501:
		return true
	case 400, 401:
		return class != syntax.JNDI && class != syntax.Deserialization && class != syntax.XXE
	case 404, 405, 407, 410, 415:
		return class != syntax.JNDI
	}
	return false
}
