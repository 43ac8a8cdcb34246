package webattack

import (
	"strings"
	"time"

	"fengsui/analyze/alert"
	"fengsui/analyze/webattack/syntax"
	"fengsui/internal/strutil"
)

// verdict is the outcome of an attack and the evidence for it.
type verdict struct {
	outcome alert.Outcome
	reason  text
}

const (
	// These are bit sets of the attack classes that can make a server run a command, and of those that can make it
	// reveal a file.
	executionClasses = 1<<syntax.Command | 1<<syntax.Expression | 1<<syntax.Code | 1<<syntax.Deserialization |
		1<<syntax.JNDI | 1<<syntax.Upload | 1<<syntax.Traversal
	fileReadClasses = executionClasses | 1<<syntax.XXE | 1<<syntax.SQL
)

// successProofs lists the strings in a response that show that an attack has succeeded. Each entry has the attack
// classes to which it applies, the reason that the alert gives, and the strings. "cm9vdDp4OjA6MD" and "PD9waHA" are how
// "root:x:0:0:" and "<?php" begin in Base64.
var successProofs = [...]struct {
	classes syntax.Set
	reason  text
	signs   []string
}{
	{1 << syntax.SQL, text{ZH: "响应中有数据库报错", EN: "the response holds a database error"}, []string{
		"error in your SQL syntax", "XPATH syntax error", "SQLSTATE[",
		"SQLSyntaxErrorException", "different number of columns", "' in 'order clause'", "' for key 'group_key'",
		"Unclosed quotation mark",
		"Incorrect syntax near",
		"Conversion failed when converting",
		"后的引号不完整",
		"附近有语法错误",
		"ORA-009",
		"ORA-017",
		"syntax error at or near",
		"unterminated quoted string", "invalid input syntax for",
		"unrecognized token:", "SQLITE_ERROR", "dm.jdbc.driver.DMException",
	}},
	{
		fileReadClasses,
		text{ZH: "响应中有系统口令文件的内容", EN: "the response holds the system's password file"},
		[]string{"root:x:0:0:", "root:*:0:0:", "root:$6$", "root:$y$", "cm9vdDp4OjA6MD"},
	},
	{
		fileReadClasses,
		text{ZH: "响应中有 Windows 系统文件的内容", EN: "the response holds a system file of Windows"},
		[]string{"; for 16-bit app support", "[boot loader]"},
	},
	{1<<syntax.Traversal | 1<<syntax.XXE, text{
		ZH: "响应中有配置文件、源代码或私钥",
		EN: "the response holds a configuration file, source code or a private key",
	}, []string{
		"<web-app", " PRIVATE KEY-----", "<?php", "PD9waHA", "jdbc:mysql://",
		"jdbc:oracle:", "<connectionStrings", "PATH=/usr/", "repositoryformatversion", "DB_PASSWORD=",
	}},
	{executionClasses, reasonCommandOutput, commandOutputs},
}

var reasonCommandOutput = text{ZH: "响应中有系统命令的输出", EN: "the response holds the output of a command"}

// findProofs returns a bit set of the entries of successProofs that apply to class and occur in s.
func findProofs(s string, class syntax.Class) (set uint32) {
	for i := range successProofs {
		if p := &successProofs[i]; p.classes.Has(class) && strutil.ContainsAny(s, p.signs...) {
			set |= 1 << i
		}
	}
	return set
}

// blockPageMarkers are phrases from the block pages of web application firewalls, which often have status 200.
var blockPageMarkers = []string{
	"safedog.cn", "网站防火墙", "带有不合法参数", "可能对网站造成安全威胁", "已被网站管理员设置拦截", "The requested URL was rejected",
}

// maxAckDelay is how long a server may take to acknowledge a request. The request is timestamped only then, so a
// measured latency can be this much too short.
const maxAckDelay = 250 * time.Millisecond

// response holds the known parts of the response to an attack.
type response struct {
	status   int
	html     bool
	body     string        // the part that has not been examined yet
	start    string        // the first maxOutputOffset bytes of the body
	whole    string        // the whole body, once it is complete
	decoded  string        // the decoded body, if it is complete and in Base64 or hex
	complete bool          // body is the entire response body
	latency  time.Duration // from the request to the first byte of the response
}

// evaluateResponse derives the outcome of the finding from the response. A doubtful finding (f.Doubtful) is one that
// harmless requests also produce.
func (f *finding) evaluateResponse(r *response) verdict {
	body := r.body
	// A plain command is a value such as "whoami". A simple web shell takes such values, but so does a search. The
	// output therefore counts only near the start of the response, where a web shell prints it.
	if f.Form == formPlainCommand {
		body = r.start
		// JSON with such output is more likely the result of a search or of a monitoring check.
		if strings.HasPrefix(body, `{"`) || strings.HasPrefix(body, `[{`) {
			return verdict{outcome: alert.OutcomeAttempt}
		}
	}
	// Some commands, such as pwd, print so little that their output is recognized only if it is the whole body.
	if r.complete && r.status == 200 && isShortOutput(r.body, f.shortOutputCommands) {
		return verdict{alert.OutcomeSucceeded, reasonCommandOutput}
	}
	if reason, found := f.findCodeOutput(r); found {
		return verdict{alert.OutcomeSucceeded, reason}
	}
	// Ignore proofs that the request itself contains, because the response may merely echo them.
	if set := (findProofs(body, f.Class) | findProofs(r.decoded, f.Class)) &^ f.proofsInRequest; set != 0 {
		for i := range successProofs {
			if set&(1<<i) != 0 {
				return verdict{alert.OutcomeSucceeded, successProofs[i].reason}
			}
		}
	}
	refused := isRefusalStatus(r.status, f.Class)
	const minProvingDelay = 2 * time.Second
	delayedAsRequested := f.Delay >= minProvingDelay && r.latency >= f.Delay-maxAckDelay
	switch {
	case f.Class == syntax.XSS:
		// f.Expect is the text that a successful attack puts in the response. For XSS, it is the script itself.
		if r.html && !f.Doubtful && repeatsUnescaped(r.body, f.Expect) {
			return verdict{
				alert.OutcomeSucceeded, text{ZH: "响应的网页中原样带有该脚本", EN: "the page repeats the script unescaped"},
			}
		}
	// For the other classes, it is the result of the injected expression or query.
	case r.containsResult(f.Expect, refused):
		return verdict{
			alert.OutcomeSucceeded,
			text{ZH: "响应中有注入内容的运算结果", EN: "the response holds the result of what was injected"},
		}
	// The payload asked the server to wait for f.Delay, and the response took that long. A delay does not confirm a
	// doubtful finding.
	case delayedAsRequested && !refused && !f.Doubtful:
		return verdict{
			alert.OutcomeSucceeded,
			text{ZH: "响应按注入的时长延迟", EN: "the response was delayed as long as the request asked"},
		}
	}
	switch {
	case refused:
		return verdict{alert.OutcomeFailed, text{ZH: "请求被拒绝", EN: "the request was refused"}}
	// Only a complete body of less than 8 KiB can count as a block page.
	case r.complete && len(r.body) < 8<<10 && strutil.ContainsAny(r.body, blockPageMarkers...):
		return verdict{alert.OutcomeFailed, text{ZH: "响应是防火墙的拦截页面", EN: "the response is a firewall's block page"}}
	}
	return verdict{outcome: alert.OutcomeAttempt}
}

// findCodeOutput looks for the answer of a web shell that runs the code in a request. Such an answer has no fixed
// words, so it counts only if the request is certainly code.
func (f *finding) findCodeOutput(r *response) (reason text, found bool) {
	if f.Class != syntax.Code || f.Doubtful || r.status != 200 {
		return text{}, false
	}
	switch {
	case isFramedOutput(r.whole): // output between the delimiters that web shell clients use
		return reasonFramedOutput, true
	case isScriptListing(r.whole): // nothing but the file names of a directory that holds scripts
		return reasonCommandOutput, true
	}
	return text{}, false
}

// repeatsUnescaped reports whether page repeats script with its opening bracket or quote unescaped. A very short
// script, or one without such a character among its first three, proves nothing.
func repeatsUnescaped(page, script string) bool {
	const minScriptBytes = 10
	if len(script) < minScriptBytes || !strings.ContainsAny(script[:3], `<"'`) {
		return false
	}
	i := strings.Index(page, script)
	return i >= 0 && !strings.HasSuffix(page[:i], `\`)
}

// containsResult reports whether the body contains the expected result of an injection. A short result could occur by
// chance, so it counts only as a whole number in a small, complete response to a request that was not refused.
func (r *response) containsResult(result string, refused bool) bool {
	const minDistinctiveBytes, smallBodyBytes = 5, 200
	if len(result) >= minDistinctiveBytes && strings.Contains(r.body, result) {
		return true
	}
	if result == "" || refused {
		return false
	}
	return r.complete && len(r.body) < smallBodyBytes && containsNumber(r.body, result)
}

func containsNumber(body, number string) bool {
	for field := range strings.FieldsFuncSeq(body, func(r rune) bool { return r < '0' || r > '9' }) {
		if field == number {
			return true
		}
	}
	return false
}

// isRefusalStatus reports whether an HTTP status shows that an attack failed. Some attacks take effect before the
// application rejects the request. A JNDI lookup runs when the request is logged, so it may succeed despite "not found"
// or "bad request". A serialized object or an XML entity takes effect when the body is parsed, so it may succeed
// despite "bad request" or "unauthorized".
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
