package webattack

import (
	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/evidence"
	"fengsui/analyze/webattack/syntax"
)

type text = builtin.Text

type detection struct {
	id, category           string
	level                  alert.Level // level of an attempt whose outcome is unknown
	techniques             []string
	title, meaning, advice text
}

// detections describes each class of attack. An entry lists the rule ID, the category, the level, the ATT&CK
// techniques, and the title, meaning and advice.
var detections = [syntax.Classes]detection{
	syntax.SQL: {
		"web-sql-injection", "injection", alert.Medium,
		[]string{"T1190"},
		text{ZH: "SQL 注入攻击", EN: "SQL injection"},
		text{
			ZH: "请求中带有 SQL 片段，试图改变应用的数据库查询，以绕过登录、窃取或篡改数据。",
			EN: "A request carries SQL that would change the application's query, to get past a login or to read or alter data.",
		},
		text{
			ZH: "封禁来源地址。若疑似成功，请查数据库日志确认被读取的数据，并要求开发单位把该参数改为参数化查询。",
			EN: "Block the source. If it likely succeeded, look in the database's log for what was read, and have the developer bind this parameter.",
		},
	},
	syntax.XSS: {
		"web-xss", "injection", alert.Medium,
		[]string{"T1189", "T1059.007"},
		text{ZH: "跨站脚本（XSS）攻击", EN: "Cross-site scripting (XSS)"},
		text{
			ZH: "请求中带有脚本。若网页原样输出，脚本会在访问者的浏览器中运行，可盗用其登录状态。",
			EN: "A request carries script. If a page shows it unescaped, it runs in visitors' browsers and can take over their sessions.",
		},
		text{
			ZH: "检查该内容是否已被保存或原样显示，删除它，并要求开发单位对输出做转义。来源也可能是点击了恶意链接的用户，封禁前请先核实。",
			EN: "See whether it was stored or is shown unescaped, remove it, and have the output escaped. Check " +
				"the source before blocking it: it may be a user who followed a link.",
		},
	},
	syntax.Traversal: {
		"web-path-traversal", "file-access", alert.Medium,
		[]string{"T1190", "T1083"},
		text{ZH: "目录穿越或文件包含攻击", EN: "Path traversal or file inclusion"},
		text{
			ZH: "请求试图读取或包含网站目录之外的文件，如口令文件、配置文件或远程脚本。",
			EN: "A request tries to read or include a file outside the site's directory, such as a password file, a configuration file or a remote script.",
		},
		text{
			ZH: "封禁来源地址。若疑似成功，请更换被读取文件中的口令和密钥，并升级或修复该应用。",
			EN: "Block the source. If it likely succeeded, change the passwords and keys in the files that were read, and update or fix the application.",
		},
	},
	syntax.Command: {
		"web-command-injection", "code-execution", alert.High,
		[]string{"T1190", "T1059"},
		text{ZH: "命令注入攻击", EN: "Command injection"},
		text{
			ZH: "请求中带有操作系统命令，试图让 Web 服务器执行。",
			EN: "A request carries a command for the web server's operating system.",
		},
		text{
			ZH: "封禁来源地址。若疑似成功，请隔离服务器，排查新增的进程、文件、账号和外连，再修复该应用。",
			EN: "Block the source. If it likely succeeded, isolate the server, look for new processes, files, accounts and outbound connections, and fix the application.",
		},
	},
	syntax.JNDI: {
		"web-jndi-injection", "code-execution", alert.High,
		[]string{"T1190"},
		text{ZH: "JNDI 注入攻击（Log4Shell）", EN: "JNDI injection (Log4Shell)"},
		text{
			ZH: "请求中带有 JNDI 查找表达式。存在漏洞的 Log4j 在记录日志时会连接攻击者的服务器并加载代码。",
			EN: "A request carries a JNDI lookup. A vulnerable Log4j that logs it connects to the attacker's server and loads code.",
		},
		text{
			ZH: "检查服务器随后是否解析或连接了表达式中的地址；若有，按已失陷处置。将 Log4j 升级到 2.17.1 或更高版本，并限制服务器主动外连。",
			EN: "See whether the server then resolved or connected to the address in the lookup; if so, treat it " +
				"as compromised. Update Log4j to 2.17.1 or later, and limit outbound connections.",
		},
	},
	syntax.Expression: {
		"web-expression-injection", "code-execution", alert.High,
		[]string{"T1190", "T1059"},
		text{ZH: "表达式或模板注入攻击", EN: "Expression or template injection"},
		text{
			ZH: "请求中带有 OGNL、SpEL、EL 或模板引擎（Jinja、FreeMarker、Velocity 等）的表达式，一旦被求值即可执行任意代码。",
			EN: "A request carries an expression of OGNL, SpEL, EL or a template engine (Jinja, FreeMarker, Velocity and others), which runs code if it is evaluated.",
		},
		text{
			ZH: "封禁来源地址，升级 Struts2、Spring 等框架。若疑似成功，请隔离服务器并排查 WebShell。",
			EN: "Block the source and update frameworks such as Struts 2 and Spring. If it likely succeeded, isolate the server and look for web shells.",
		},
	},
	syntax.Code: {
		"web-code-injection", "code-execution", alert.High,
		[]string{"T1190", "T1059"},
		text{ZH: "代码注入攻击", EN: "Code injection"},
		text{
			ZH: "请求中带有 PHP、ASP、Python 或 Node.js 代码，试图让应用执行；也可能是在操作已植入的 WebShell。",
			EN: "A request carries PHP, ASP, Python or Node.js code for the application to run. It may also be a command for a web shell that is there already.",
		},
		text{
			ZH: "封禁来源地址，确认被请求的文件是否属于该应用。若不属于或疑似成功，请隔离服务器并保留该文件取证。",
			EN: "Block the source, and check that the requested file belongs to the application. If not, or if it " +
				"likely succeeded, isolate the server and keep the file as evidence.",
		},
	},
	syntax.Deserialization: {
		"web-deserialization", "code-execution", alert.High,
		[]string{"T1190"},
		text{ZH: "反序列化攻击", EN: "Deserialization attack"},
		text{
			ZH: "请求中带有精心构造的对象（Java、.NET、PHP、Python，或 Fastjson、Jackson 的类型标记），应用读取时即可能执行代码。",
			EN: "A request carries a crafted object (Java, .NET, PHP, Python, or a type hint for Fastjson or Jackson) that can run code when the application reads it.",
		},
		text{
			ZH: "封禁来源地址，检查服务器随后的外连和新进程，升级相关中间件和组件，关闭 autoType。",
			EN: "Block the source, look for outbound connections and new processes on the server, update its middleware and libraries, and switch auto types off.",
		},
	},
	syntax.XXE: {
		"web-xxe", "file-access", alert.Medium,
		[]string{"T1190"},
		text{ZH: "XML 外部实体（XXE）攻击", EN: "XML external entity (XXE) attack"},
		text{
			ZH: "请求中的 XML 试图让解析器读取本地文件、访问其他地址或耗尽内存。",
			EN: "XML in a request tries to make the parser read local files, call other addresses or use up its memory.",
		},
		text{
			ZH: "封禁来源地址，要求开发单位在 XML 解析器中禁用 DTD 和外部实体。若疑似成功，请更换被读取文件中的口令。",
			EN: "Block the source, and have DTDs and external entities switched off in the XML parser. If it likely succeeded, change the passwords in the files that were read.",
		},
	},
	syntax.Upload: {
		"web-shell-upload", "web-shell", alert.High,
		[]string{"T1505.003", "T1190"},
		text{ZH: "WebShell 上传", EN: "Web shell upload"},
		text{
			ZH: "请求上传了服务端脚本，或用文件名、图片加以伪装。攻击者可借此长期控制服务器。",
			EN: "A request uploads server-side script, perhaps disguised by its name or as a picture. With it an attacker keeps control of the server.",
		},
		text{
			ZH: "在服务器上查找该文件，留存后删除，并在访问日志中查看谁请求过它。禁止上传目录执行脚本。",
			EN: "Find the file on the server, keep a copy and remove it, and see in the access log who asked for it. Forbid running scripts in upload directories.",
		},
	},
	syntax.Smuggling: {
		"web-request-smuggling", "protocol", alert.Medium,
		[]string{"T1190"},
		text{ZH: "HTTP 请求走私", EN: "HTTP request smuggling"},
		text{
			ZH: "请求对自身长度的说明相互矛盾。代理和后端理解不一致时，攻击者可夹带请求绕过访问控制。",
			EN: "A request contradicts itself about its length. If a proxy and the server behind it disagree, a hidden request gets past access control.",
		},
		text{
			ZH: "升级反向代理和 Web 服务器，使其拒绝此类请求。若来源是本单位的程序，请修正该程序。",
			EN: "Update the reverse proxy and the web server so that they refuse such requests. If the source is a program of your own, correct it.",
		},
	},
}

// shellTraffic describes the use of a web shell that is found by behaviour, not by the syntax of a request.
var shellTraffic = detection{
	id:         "web-shell-traffic",
	category:   "web-shell",
	level:      alert.High,
	techniques: []string{"T1505.003"},
	title:      text{ZH: "WebShell 加密通信", EN: "Encrypted web shell traffic"},
	meaning: text{
		ZH: "客户端与服务器上的某个地址往返传递加密或编码的数据，其方式不像网页或普通接口，而像冰蝎、哥斯拉、蚁剑等工具在操作 WebShell 或内存马。",
		EN: "A client exchanges encrypted or encoded data with one path of a server. It behaves unlike a page or an " +
			"ordinary API, and like Behinder, Godzilla or AntSword driving a web shell in a file or in memory.",
	},
	advice: text{
		ZH: "向应用负责人核实该地址是否属于业务系统。若不属于，请隔离服务器，留存并清除该脚本；没有对应文件的，先导出内存再重启中间件。随后从访问日志中查找植入途径。",
		EN: "Ask the application's owner whether the path belongs to it. If not, isolate the server, keep a copy of the " +
			"script and remove it. If there is no such file, dump the application server's memory and restart it. " +
			"Then find the way in from the access log.",
	},
}

// shellTrafficProof states how strongly an alert of shellTraffic shows that a host is compromised. It is stronger than
// the proof of an upload, because the web shell has answered.
//
// The text of a proof names the kind of threat, and then gives a strength for each role. "victim:" applies to the
// attacked host unless the attack is known to have failed, and "success:" applies to it only if the attack succeeded.
// "attacker:" applies to an attacker among the site's own hosts.
var shellTrafficProof = evidence.MustParseProof("web_shell victim:suspicious success:conclusive attacker:suspicious")

// proofByCategory holds the proof for each category of attack. Only code that has run on the server is conclusive: an
// injection that returns data shows just a leak, and an uploaded file may never be used.
var proofByCategory = map[string]evidence.Proof{
	"code-execution": evidence.MustParseProof("exploit success:conclusive attacker:suspicious"),
	"web-shell":      evidence.MustParseProof("web_shell success:suspicious attacker:suspicious"),
	"file-access":    evidence.MustParseProof("exploit success:suspicious attacker:suspicious"),
	"injection":      evidence.MustParseProof("attacking attacker:suspicious"),
	"protocol":       evidence.MustParseProof("attacking attacker:suspicious"),
}

// Detections describes the kinds of attack that the detector finds.
func Detections() []builtin.Detection {
	var list []builtin.Detection
	for _, d := range detections {
		list = append(list, d.describe(proofByCategory[d.category]))
	}
	return append(list, shellTraffic.describe(shellTrafficProof))
}

func (d *detection) describe(proof evidence.Proof) builtin.Detection {
	return builtin.Detection{
		Part:       builtin.Web,
		Category:   d.category,
		ID:         d.id,
		Level:      d.level,
		Title:      d.title,
		Meaning:    d.meaning,
		Advice:     d.advice,
		Techniques: append([]string(nil), d.techniques...),
		Proves:     proof,
	}
}
