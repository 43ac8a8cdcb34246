package scenario

import (
	"cmp"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"
)

// chineseFieldNames holds the Chinese names of the fields that scenarios commonly measure. It is read-only.
var chineseFieldNames = map[string]string{
	"destination.domain":       "目的域名",
	"destination.ip":           "目的地址",
	"destination.port":         "目的端口",
	"dns.question.name":        "查询域名",
	"domain":                   "域名",
	"fengsui.db.name":          "数据库名",
	"fengsui.db.rows":          "返回行数",
	"fengsui.db.statement":     "数据库语句",
	"fengsui.krb5.cname":       "Kerberos 账户",
	"fengsui.krb5.sname":       "Kerberos 服务",
	"fengsui.smb.ntlmssp.user": "NTLM 账户",
	"fengsui.snmp.community":   "SNMP 团体名",
	"file":                     "文件名",
	"file.name":                "文件名",
	"file.path":                "文件路径",
	"host.name":                "主机名",
	"hour":                     "时段",
	"http.response.body.bytes": "应答大小",
	"place":                    "地点",
	"process.name":             "进程名",
	"resolved":                 "解析到的网段",
	"route":                    "网址路径",
	"server":                   "服务器",
	"source.bytes":             "发送字节数",
	"source.ip":                "源地址",
	"source.port":              "源端口",
	"target":                   "目标",
	"url.domain":               "网站域名",
	"url.path":                 "网址路径",
	"url.query":                "网址参数",
	"user.name":                "账号",
	"user_agent.original":      "客户端标识",
}

// translateArguments returns the arguments of a reason with durations and field names in Chinese.
func translateArguments(args []any) []any {
	translated := make([]any, len(args))
	for i, arg := range args {
		switch value := arg.(type) {
		case time.Duration:
			translated[i] = formatChineseDuration(value)
		case field:
			translated[i] = padField(value)
		default:
			translated[i] = arg
		}
	}
	return translated
}

// formatChineseDuration formats whole seconds, as in "1 分 43 秒".
func formatChineseDuration(d time.Duration) string {
	hours := int(d / time.Hour)
	minutes := int(d % time.Hour / time.Minute)
	seconds := int(d % time.Minute / time.Second)
	var parts []string
	if hours > 0 {
		parts = append(parts, fmt.Sprintf("%d 小时", hours))
	}
	switch {
	case minutes > 0 && seconds > 0:
		parts = append(parts, fmt.Sprintf("%d 分", minutes))
	case minutes > 0:
		parts = append(parts, fmt.Sprintf("%d 分钟", minutes))
	}
	if seconds > 0 || len(parts) == 0 {
		parts = append(parts, fmt.Sprintf("%d 秒", seconds))
	}
	return strings.Join(parts, " ")
}

// padField returns a field's Chinese name with a space at each end that is Latin, for use between Chinese words.
func padField(f field) string {
	name := cmp.Or(chineseFieldNames[f.name], f.name)
	if isLatin(name[0]) {
		name = " " + name
	}
	if isLatin(name[len(name)-1]) {
		name += " "
	}
	return name
}

func isLatin(c byte) bool { return c < utf8.RuneSelf }
