package webattack

import (
	"strings"

	"golang.org/x/text/encoding/simplifiedchinese"

	"fengsui/analyze/webattack/syntax"
	"fengsui/internal/lazyregexp"
	"fengsui/internal/strutil"
)

const (
	// maxOutputOffset is how far into a response a simple web shell prints its output. Articles quote it further down.
	maxOutputOffset = 1024
	maxPlainCommand = 256 // bytes
	maxShortOutput  = 200 // bytes
)

// commandOutputs are parts of the output of the commands that intruders use for reconnaissance.
var commandOutputs = append([]string{
	// Linux
	") gid=", " GNU/Linux\n", "drwxr-x", "drwxrwx", "-rw-r--r-- ", "<UP,BROADCAST,RUNNING", "Link encap:Ethernet",
	"<LOOPBACK,UP,", "Active Internet connections (", "PID TTY  ", " %CPU %MEM ", "PPID  C STIME",
	// Windows
	`nt authority\`, `iis apppool\`, "Windows IP Configuration", "Volume Serial Number is", "    <DIR>     ",
	`User accounts for \\`, "OS Name:      ", "========================= ========", "Proto  Local Address  ",
	"is not recognized as an internal or external command",
	// PHP
	"<title>phpinfo()", " - phpinfo()</title>",
}, inUTF8AndGBK(
	"Windows IP 配置", "卷的序列号是", " 的用户帐户\r", "OS 名称:  ", "协议  本地地址  ", "不是内部或外部命令，也不是", "激活Internet连接 (",
)...)

// inUTF8AndGBK returns each text in both encodings. The programs of a Chinese Windows print GBK.
func inUTF8AndGBK(texts ...string) (both []string) {
	for _, t := range texts {
		gbk, err := simplifiedchinese.GBK.NewEncoder().String(t)
		if err != nil {
			panic(err) // the texts are constants
		}
		both = append(both, t, gbk)
	}
	return both
}

var formPlainCommand = syntax.Form{EN: "a command for the operating system", ZH: "系统命令"}

// isSurveyCommand reports whether a value begins with one of the reconnaissance commands whose output commandOutputs or
// shortOutputs recognize.
func isSurveyCommand(value string) bool {
	const longestName = len("systeminfo")
	if len(value) > maxPlainCommand {
		return false
	}
	name, _, _ := strings.Cut(firstBytes(value, longestName+1), " ")
	switch name {
	case "whoami", "id", "pwd", "ls", "dir", "uname", "ps", "ifconfig", "ipconfig", "netstat", "systeminfo", "tasklist":
		return true
	}
	return strings.HasPrefix(value, "net user") || strings.HasPrefix(value, "ip a")
}

// fieldSelectors are parts of the names of parameters that select a field or an operation, and so often have the value
// "id" or "dir". Most omit their first letter, so that "ort" matches both sort and Sort.
var fieldSelectors = []string{"ort", "rder", "ield", "olumn", "idx", "rop", "ype", "action", "key", "Key"}

// checkPlainCommand records a hit for a value that is nothing but a command. A simple web shell takes such values, but
// so do searches. The hit is therefore Doubtful: it counts only if the response begins with the command's output.
func (s *scanner) checkPlainCommand(value string) {
	if s.part == partPath || s.part == partFile || !isSurveyCommand(value) || syntax.IsFreeTextName(s.name) {
		return
	}
	// These words are so common in JSON, XML and field selectors that checking the responses would be costly. s.layers
	// lists the encodings around the value, outermost first.
	isCommonWord := value == "id" || value == "ls" || value == "dir" || value == "pwd"
	inDocument := len(s.layers) > 0 && (s.layers[0] == layerJSON || s.layers[0] == layerXML)
	if isCommonWord && (inDocument || strutil.ContainsAny(s.name, fieldSelectors...)) {
		return
	}
	s.recordHit(syntax.Hit{Class: syntax.Command, Form: formPlainCommand, Doubtful: true}, value)
}

// shortOutputs matches the whole output of commands that print too little to be recognized inside a page.
var shortOutputs = [...]struct {
	command string
	output  *lazyregexp.Regexp
}{
	{"whoami", lazyregexp.New(
		`^(?:root|www(?:-data)?|apache2?|nginx|httpd?|tomcat\d*|nobody|daemon|weblogic|oracle|[\w-]+\\[\w$.-]+)$`)},
	{"pwd", lazyregexp.New(`^/(?:var|usr|opt|home|www|srv|app|data|root|tmp)(?:/[\w.-]+)*$`)},
	{"uname", lazyregexp.New(`^Linux(?: \S+ \d+\.\d+.*)?$`)},
}

// findShortOutputCommands returns a bit set of the entries of shortOutputs whose command occurs in value.
func findShortOutputCommands(value string) (set uint8) {
	for i := range shortOutputs {
		if strings.Contains(value, shortOutputs[i].command) {
			set |= 1 << i
		}
	}
	return set
}

// isShortOutput reports whether body is the output of one of the commands in set.
func isShortOutput(body string, set uint8) bool {
	if set == 0 || len(body) > maxShortOutput {
		return false
	}
	body = strings.TrimPrefix(body, "GIF89a") // a script that was uploaded as an image prints the image's header
	body = strings.TrimPrefix(strings.TrimSpace(body), "<pre>")
	body = strings.TrimSpace(strings.TrimSuffix(body, "</pre>"))
	// PHP's system() prints the output and also returns its last line, which many scripts print again.
	line, _, _ := strings.Cut(body, "\n")
	for i := range shortOutputs {
		if set&(1<<i) != 0 && shortOutputs[i].output.MatchString(strings.TrimSpace(line)) {
			return true
		}
	}
	return false
}

// decodeOutput decodes a response that is mostly Base64 or hex, and returns "" for any other. A web shell may put a
// marker of unknown length before the data, so the data is decoded at every alignment and the results are concatenated.
func decodeOutput(body string) string {
	sample := firstBytes(body, opaqueSampleBytes)
	run, isEncoded := longestEncodedRun(sample)
	if !isEncoded || 2*len(run) < len(sample) {
		return ""
	}
	var decoded []byte
	if leadingHexBytes(run) == len(run) {
		for offset := range 2 {
			for i := offset; i+2 <= len(run); i += 2 {
				decoded = append(decoded, byte(parseHex(run, i, 2)))
			}
		}
		return string(decoded)
	}
	for offset := range 4 {
		decoded = appendBase64Loosely(decoded, run[offset:])
	}
	return string(decoded)
}

// appendBase64Loosely decodes Base64, and skips the characters that are not part of it.
func appendBase64Loosely(dst []byte, s string) []byte {
	bits, bitCount := 0, 0
	for i := range len(s) {
		value := base64Values[s[i]]
		if value < 0 {
			continue
		}
		bits = (bits<<6)&0xffff | int(value)
		bitCount += 6
		if bitCount >= 8 {
			bitCount -= 8
			dst = append(dst, byte(bits>>bitCount))
		}
	}
	return dst
}
