package notice

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/internal/chinatime"
)

const (
	md5    = "0f1e2d3c4b5a69788796a5b4c3d2e1f0"
	sha256 = "c41f7e02a1b2c3d4e5f60718293a4b5c" + "6d7e8f90a1b2c3d4e5f60718293a4b5d"
)

// summarize lists the ticked values, and the others as value=reason.
func summarize(t testing.TB, text string) string {
	t.Helper()
	reading, err := Read(text, Options{})
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	var all []string
	for _, c := range reading.Candidates {
		all = append(all, strings.TrimSuffix(c.Value+"="+string(c.Reason), "="))
	}
	return strings.Join(all, " ")
}

func checkReadings(t *testing.T, cases [][2]string) {
	t.Helper()
	for _, c := range cases {
		if got := summarize(t, c[0]); got != c[1] {
			t.Errorf("%q\n got  %s\n want %s", c[0], got, c[1])
		}
	}
}

const trojanNotice = `某省网络与信息安全信息通报中心
网安通〔2027〕5号
关于防范一种远控木马的风险提示

各有关单位：
攻击者以“补贴申报”为诱饵投递木马（版本3.1.0.2）。木马释放update.exe，并回连控制服务器。请于1月8日17:00前完成排查，并于1月9日下午3点前反馈。

一、威胁指标（IOC）
（一）C2地址
192.0.2[.]71:8848、192[.]0[.]2[.]72:443，192.0.2.100-105
（二）恶意域名
*.butie-shenbao[.]xyz；mail.zw-login（.）top
（三）下载链接
hxxps://oss-butie[.]top/2027/setup.zip
（四）样本MD5
0F1E2D3C4B5A69788796A5B4C3D2E1F0

二、处置建议
请在边界封禁上述地址，将杀毒软件升级至13.0.0.1及以上版本。
参考链接：https://www.cert.example/publish/10.html
联系邮箱：duty@cert.example
`

const advisory = `关于某中间件存在远程代码执行漏洞的安全公告
安全公告编号：CNTA-2027-0009

近日，国家信息安全漏洞共享平台（CNVD）收录了该漏洞（CNVD-2027-00321，对应CVE-2027-12345）。

一、漏洞影响范围
Example Server 10.3.6.0、12.1.3.0、14.1.1.0
某办公系统 9.0，补丁版本低于10.58.7.1

二、已发现的攻击源
192.0.2.203（境外）、192.0.2.204（境外）

三、漏洞处置建议
厂商已发布补丁，请尽快升级：
https://www.vendor.example/alerts/jan.html
其他用户请访问 https://service.other.example/tools/tp.html 获取补丁。
`

const incidentNotice = `网络安全事件通报（第2027004期）

经监测，你单位门户网站（www.zwzx.example，IP：198.51.100.41）于2027年1月2日遭境外地址攻击，并被植入后门。有关情况如下：

序号	受害IP	攻击IP	回连域名	发现时间
1	198.51.100.41	192.0.2.130	a1.butie[.]xyz	2027/1/2 03:12
2	198.51.100.42	192。0。2。131	dns.oa-sync[.]cc	2027/1/2 03:40

后门文件SHA256：
c41f7e02a1b2c3d4e5f60718293a4b5c
6d7e8f90a1b2c3d4e5f60718293a4b5d
后门内容：<script>alert(1)</script> =SUM(A1)

请立即处置，并于3个工作日内反馈。
`

func TestWholeNotices(t *testing.T) {
	checkReadings(t, [][2]string{
		{trojanNotice, "3.1.0.2=version 192.0.2.71:8848 192.0.2.72:443 192.0.2.100-192.0.2.105 butie-shenbao.xyz " +
			"mail.zw-login.top https://oss-butie.top/2027/setup.zip " + md5 + " 13.0.0.1=version " +
			"https://www.cert.example/publish/10.html=reference duty@cert.example=contact"},
		{advisory, "10.3.6.0=version 12.1.3.0=version 14.1.1.0=version 10.58.7.1=version 192.0.2.203 192.0.2.204 " +
			"https://www.vendor.example/alerts/jan.html=reference https://service.other.example/tools/tp.html=reference"},
		{incidentNotice, "www.zwzx.example=victim 198.51.100.41=victim 192.0.2.130 a1.butie.xyz 198.51.100.42=victim " +
			"192.0.2.131 dns.oa-sync.cc " + sha256},
	})
}

func TestWordsDecideWhoseAValueIs(t *testing.T) {
	checkReadings(t, [][2]string{
		{
			"恶意链接『http://dl.bad.top/a.exe』请勿点击\n4.IOC\nbad-two.top\n以下为正常域名，请勿封禁：\nwww.example.com\n查杀工具下载：\nhttps://www.example.net/t.exe",
			"http://dl.bad.top/a.exe bad-two.top www.example.com=harmless https://www.example.net/t.exe=reference",
		},
		{"其中一个样本的MD5为" + md5 + "。Linux主机须重点排查。", md5},
		{
			"REFERENCES:\n\n- https://news.example.org/a\n\nINDICATORS:\n\n- bad[.]top",
			"https://news.example.org/a=reference bad.top",
		},
		{"VICTIMS:\n- 59.41.1.7\nC2 SERVERS:\n- 45.33.10.7", "59.41.1.7=victim 45.33.10.7"},
		{"一、受害单位\nIP地址：\n59.41.1.7\n二、其他情况\n45.33.10.7", "59.41.1.7=victim 45.33.10.7"},
		{"你单位主机59.41.1.7与45.33.10.7存在通信。", "59.41.1.7=victim 45.33.10.7"},
		{"监测发现45.33.10.7对59.41.1.7发起SQL注入攻击。", "45.33.10.7 59.41.1.7=victim"},
		{"监测发现，59.41.1.7、59.41.1.8遭到来自45.33.10.7的攻击。", "59.41.1.7=victim 59.41.1.8=victim 45.33.10.7"},
		{"攻击源为45.33.10.7。59.41.1.7、59.41.1.8为监管单位的扫描地址，请勿封禁。", "45.33.10.7 59.41.1.7=harmless 59.41.1.8=harmless"},
		{"钓鱼网站tax-login.top仿冒税务局官网（www.tax.example）。", "tax-login.top www.tax.example=reference"},
		{"木马先访问www.baidu.com，再连接bad.top和8.8.8.8。", "www.baidu.com=popular bad.top 8.8.8.8=popular"},
		{"C2：10.1.2.3、45.33.10.7、duckdns.org、a.duckdns.org", "10.1.2.3=private 45.33.10.7 duckdns.org=broad a.duckdns.org"},
		{
			"木马释放run.sh和发票.exe，调用System.IO，并下载http://45.33.10.7/a.sh。",
			"run.sh=file-name system.io=file-name http://45.33.10.7/a.sh",
		},
		{"样本使用AES密钥" + md5 + "解密。", md5 + "=other-id"},
		{"攻击IP为45.33.*.*和45.33.10.x，恶意域名为ba**.top。", "45.33.0.0/16=damaged 45.33.10.x=damaged ba**.top=damaged"},
		{"木马曾经多次连接过境外的某个45.33.10.*。", "45.33.10.0/24=damaged"},
		{"- SHA256 hash: " + sha256 + "\n- File description: legitimate program, used to load the DLL", sha256 + "=harmless"},
		{
			"TRAFFIC:\n- port 443 - check.example[.]org - not malicious\n- 45.33.10[.]7 port 80 - bad[.]top",
			"check.example.org=harmless 45.33.10.7 bad.top",
		},
		{
			"Victims are sent to bad[.]top, and then to hxxps[:]//github[.]com/a/b.zip.",
			"bad.top https://github.com/a/b.zip",
		},
		{
			"User-Agent: Chrome/120.0.6099.71 Edg/91.0.86.59\nC2: [2001:db8::1]:443, 2001:db8::2",
			"120.0.6099.71=version 91.0.86.59=version [2001:db8::1]:443 2001:db8::2",
		},
		{"TRAFFIC FROM THE INFECTED HOST:\n- 45.33.10[.]7 port 443", "45.33.10.7"},
		{"钓鱼网站bad.top仿冒mail.unit.example，木马与5.8.10.202通信。", "bad.top mail.unit.example=harmless 5.8.10.202"},
		{"攻击者利用Struts 2.3.37.1的漏洞，通过45.33.10.7上传文件。", "2.3.37.1=version 45.33.10.7"},
		{"Ransom notes ask victims to write to help@bad.top.", "help@bad.top"},
		{"| bad[.]top | 45.33.10[.]7 | Registrar.com, Inc. |", "bad.top 45.33.10.7 registrar.com=unsure"},
		{"tool.exe (legitimate program)\t" + md5, md5 + "=harmless"},
		{"网站名称：某馆\n描述：页面加载https://bad.top/t.js，并跳转到www.bad.app。", "https://bad.top/t.js www.bad.app"},
		{"事件名称\t挖矿木马\n涉事IP\t59.41.1.7\n矿池\tbad.top", "59.41.1.7=victim bad.top"},
		{"Appendix A: Targeted domains\nbank.example\nAppendix B: IOCs\nbad.top", "bank.example=victim bad.top"},
		{"受害单位如下：\n一、某局\n59.41.1.7\n二、某院\n59.41.1.8", "59.41.1.7=victim 59.41.1.8=victim"},
		{"该团伙以政府为目标，使用bad.top作为控制服务器，并回连bad.zip。", "bad.top bad.zip"},
		{
			"恶意域名：a**b.top、c**d.top\n2001:db8::9\n89.248.165.20",
			"a**b.top=damaged c**d.top=damaged 2001:db8::9 89.248.165.20",
		},
		{"请到 https://vendor.example/x 获取新版本", "https://vendor.example/x=reference"},
		{"**恶意地址：**bad.top\n\n![](https://pictures.example/a.png)", "bad.top https://pictures.example/a.png=reference"},
		{"恶意ＩＰ：４５．３３．１０．７，４５．３３．１１．０／２４", "45.33.10.7 45.33.11.0/24"},
		{
			"受害网站：www.unit.example\n后门地址：http://www.unit.example/a.jsp",
			"www.unit.example=victim http://www.unit.example/a.jsp=victim",
		},
	})
}

func TestTheFormOfAClauseDecides(t *testing.T) {
	checkReadings(t, [][2]string{
		{"某馆的备份服务器59.41.1.7昨夜停机，此前45.33.10.7多次尝试口令。", "59.41.1.7=victim 45.33.10.7"},
		{"45.33.10.7爆破邮件网关59.41.1.7，接着45.33.10.8也来了。", "45.33.10.7 59.41.1.7=victim 45.33.10.8"},
		{"同事看到终端59.41.1.7很慢。", "59.41.1.7=unsure"},
		{"共有三处失陷，即59.41.1.7、59.41.1.8。", "59.41.1.7=victim 59.41.1.8=victim"},
		{"最后一次来自59.41.1.7，经确认属正常维护。", "59.41.1.7=harmless"},
		{"请登录http://59.41.1.7/form 签收。", "http://59.41.1.7/form=reference"},
		{"请在日志中检索45.33.10.7。", "45.33.10.7"},
		{"木马有两个模块。第二个执行http://bad.example/go 的内容。", "http://bad.example/go"},
		{"木马启动后，每分钟同bad.example保持心跳。", "bad.example"},
		{"木马已被清除。另一个名字是bad.icu。", "bad.icu"},
		{"有人打开了伪装成表格的文件（MD5：" + md5 + "）。", md5},
		{"木马很小，新版本还向bad.example索取挖矿模块。", "bad.example"},
		{"2.1.1.3 通信方式\n木马连接45.33.10.7。", "2.1.1.3=version 45.33.10.7"},
		{"我局发现bad.example冒充办事大厅。", "bad.example"},
		{"木马的配置已解开。里面是bad.example和45.33.10.7。", "bad.example 45.33.10.7"},
		{"木马不止一个。譬如域名bad.example。", "bad.example"},
		{"勒索信写着联系pay@bad.example。", "pay@bad.example"},
		{"请升级到3.1.0.2，其哈希是" + md5, "3.1.0.2=version " + md5 + "=reference"},
		{"恶意域名：1.a[.]example；2、b.example", "a.example b.example"},
	})
}

func TestAnAttackerBelowAHeadingAboutVictims(t *testing.T) {
	checkReadings(t, [][2]string{
		{"一、某校选课平台被攻击\n该平台昨夜遭受45.33.10.7的口令爆破。", "45.33.10.7"},
		{"某插件被植入后门\n启动后向stat.plug-in.org上传用户数据。", "stat.plug-in.org"},
		{"终端10.2.3.44有一条长连接，对端是45.33.10.7:8443。", "10.2.3.44=private 45.33.10.7:8443"},
		{"网站45.33.10.8遭到扫描攻击。", "45.33.10.8=victim"},
	})
}

func TestAdviceEvidenceAndSuffixesAreNotTicked(t *testing.T) {
	checkReadings(t, [][2]string{
		{"建议把DNS改为61.139.2.69。", "61.139.2.69=reference"},
		{"路由器的DNS被改为45.33.10.7。", "45.33.10.7"},
		{"内存镜像的MD5是" + md5 + "。", md5 + "=harmless"},
		{"磁盘镜像中的木马MD5是" + md5 + "。", md5},
		{"恶意域名：mail.abc.p-e.kr、vicp.net", "mail.abc.p-e.kr vicp.net=popular"},
	})
}

func TestSharedFilesAndQuotedSenders(t *testing.T) {
	const file = "https://drive.google.com/uc?id=1abc"
	checkReadings(t, [][2]string{
		{"IOC：\n" + file, file},
		{"参考资料：\n" + file, file + "=reference"},
		{"Return-Path: <pay@bill-desk.com>", "pay@bill-desk.com"},
	})
}

func TestQuotedHeadersAndPlaceholders(t *testing.T) {
	checkReadings(t, [][2]string{
		{"Received: from mx.bulk-post.id (45.33.10.7)", "mx.bulk-post.id 45.33.10.7"},
		{`Sender: "bank-one.com" <pay@bill-desk.com>`, "bank-one.com=unsure pay@bill-desk.com"},
		{"C2: hxxp://bad-one.top/in?pc=[name of the host]", "http://bad-one.top/in?pc="},
		{"- hxxp://bad-one.top/in?to=[victim's address]", "http://bad-one.top/in?to="},
		{"Received: from spool by mx.some-city.cn", "mx.some-city.cn=unsure"},
		{"该木马基于.net平台，回连45.33.10.7。", "45.33.10.7"},
	})
}

func TestTheDefendersOwnValuesAreNotTicked(t *testing.T) {
	checkReadings(t, [][2]string{
		{"45.33.10.7是测评机构的。", "45.33.10.7=harmless"},
		{"流量已引到清洗节点45.33.10.7。", "45.33.10.7=harmless"},
		{"递归DNS：61.139.2.69", "61.139.2.69=harmless"},
		{"靶标：oa.some-city.cn", "oa.some-city.cn=victim"},
		{"厂商推出了7.2.0.3，下载链接https://dl.some-oa.com/7203.zip", "7.2.0.3=version https://dl.some-oa.com/7203.zip=reference"},
		{"恶意插件将密码上报到log.plug-in.cn。", "log.plug-in.cn"},
	})
}

func TestANumberedHeadingIsNoDomain(t *testing.T) {
	checkReadings(t, [][2]string{
		{"二、排查方法\n1.Linux\n查看计划任务。\n2.Windows\n查看注册表。", ""},
		{"排查方法：\n3.1.Java 应用\n4.Office文档\n5.APP", ""},
		{"恶意域名：\n88.top\n12.CC", "88.top 12.cc"},
	})
}

func TestASpaceAfterTheDotOfAName(t *testing.T) {
	checkReadings(t, [][2]string{
		{"木马回连news. bad-one.com。", "news.bad-one.com"},
		{"C2: bad-one[.] com", "bad-one.com"},
		{"恶意域名：bad-one.com. bad-two.top", "bad-one.com bad-two.top"},
		{"It calls a server. bad-two.top is the C2.", "bad-two.top"},
	})
}

func TestFormsAndRowsKeepTheirFields(t *testing.T) {
	checkReadings(t, [][2]string{
		{"单位\tIP\t矿池\n甲\t59.41.1.7\tbad.top", "59.41.1.7=victim bad.top"},
		{"终端IP\t控制端\n59.41.1.7\t45.33.10.7", "59.41.1.7=victim 45.33.10.7"},
		{"钓鱼网站列表\n网站域名\t状态\nbad.example\t在线", "bad.example"},
		{"您的主机59.41.1.7反复查询bad.example。", "59.41.1.7=victim bad.example"},
		{"单位名称\t某馆\nIP\t59.41.1.7\n攻击IP\t45.33.10.7", "59.41.1.7=victim 45.33.10.7"},
		{"仿冒域名 名称 官方域名\na.top 甲 a.example\nb.top 乙 b.example", "a.top a.example=reference b.top b.example=reference"},
		{"记录\n\n源IP：59.41.1.7\n目的IP：45.33.10.7\n类型：木马", "59.41.1.7=victim 45.33.10.7"},
		{"外联目标：45.33.10.7\nDNS服务器：59.41.1.7", "45.33.10.7 59.41.1.7=harmless"},
	})
}

func TestTablesWithinText(t *testing.T) {
	const want = "59.41.1.7=victim 45.33.10.7 59.41.1.8=victim 45.33.10.8"
	checkReadings(t, [][2]string{
		{"一、样本\n文件名\tMD5\na.exe\t" + md5 + "\n二、回连地址\nbad.top\n45.33.10.7:443", md5 + " bad.top 45.33.10.7:443"},
		{"| 受害IP | 攻击IP |\n|---|---|\n| 59.41.1.7 | 45.33.10.7 |\n| 59.41.1.8 | 45.33.10.8 |", want},
		{"<table><tr><th>受害IP</th>\n<th>攻击IP</th></tr>\n<tr><td>59.41.1.7</td>\n<td><p>45.33.10.7</p></td></tr>" +
			"<tr><td>59.41.1.8<td>45.33.10.8</table>", want},
		{"序号,目的IP,源IP\n1,59.41.1.7,45.33.10.7\n2,59.41.1.8,45.33.10.8", want},
		{"下列主机存在木马外联。\n源IP\t目的IP\n59.41.1.7\t45.33.10.7\n59.41.1.8\t45.33.10.8", want},
		{"时间 受害IP 攻击IP\n1/2 03:12 59.41.1.7 45.33.10.7\n1/2 03:13 59.41.1.8 45.33.10.8", want},
		{"序号\n受害IP\n攻击IP\n1\n59.41.1.7\n45.33.10.7\n2\n59.41.1.8\n45.33.10.8", want},
		{"受害IP\t59.41.1.7\n攻击IP\t45.33.10.7", "59.41.1.7=victim 45.33.10.7"},
		{"IP\t研判\n45.33.10.7\t恶意\n59.41.1.7\t误报", "45.33.10.7 59.41.1.7=harmless"},
		{"文件\tSHA256\na.exe\t" + sha256[:32] + " " + sha256[32:], sha256},
		{"文件\tSHA256\na.exe\t" + sha256[:50] + " " + sha256[50:], sha256},
	})
}

func TestWrappedLines(t *testing.T) {
	checkReadings(t, [][2]string{
		{
			"恶意IP：45.33.10.7、45.33.10.1\n25、45.33.10.9\n恶意域名：bad.oss-cn-hangzhou.\naliyuncs.com",
			"45.33.10.7 45.33.10.125 45.33.10.9 bad.oss-cn-hangzhou.aliyuncs.com",
		},
		{"恶意IP：45.33.10.7、45.33.\n\n— 2 —\n某省通报中心\n10.9。", "45.33.10.7 45.33.10.9"},
		{"下载地址为http://bad.top/fi\n第 1 页 共 2 页\nles/a.exe，请封禁。", "http://bad.top/files/a.exe"},
		{"木马藏在https://dl.\nbad.example/a.zip。", "https://dl.bad.example/a.zip"},
		{"案例1\n\n45.33.10.7是控制端。", "45.33.10.7"},
		{"恶意IP：\n45.33.10.1\n25", "45.33.10.1=broken"},
		{"1、45.33.10.1\n2、45.33.10.2", "45.33.10.1 45.33.10.2"},
		{"MD5：\n" + sha256[:32] + "\n" + sha256[32:], sha256[:32] + " " + sha256[32:]},
		{"SHA256：" + sha256[:20] + "\n" + sha256[20:38] + "\n" + sha256[38:56] + "\n" + sha256[56:], sha256},
		{"恶意域名\na.top\nb.top\nc.live\nd.live", "a.top b.top c.live d.live"},
		{"The loader connects to bad[.]top.\nIt then waits for\nworse[.]top to answer.", "bad.top worse.top"},
		{"以下地址请勿\n封禁：\n59.41.1.7", "59.41.1.7=harmless"},
	})
}

func TestParticulars(t *testing.T) {
	for text, want := range map[string]string{
		trojanNotice:   "关于防范一种远控木马的风险提示|网安通〔2027〕5号|某省网络与信息安全信息通报中心|1月9日下午3点前|[]|",
		advisory:       "关于某中间件存在远程代码执行漏洞的安全公告|CNTA-2027-0009|国家信息安全漏洞共享平台||[CNVD-2027-00321 CVE-2027-12345]|",
		incidentNotice: "网络安全事件通报（第2027004期）|第2027004期||3个工作日内|[]|",
		"关于某产品漏洞\n的预警\n内部资料\n涉及cve-2027-\n1234和CNNVD-202701-123。\n某市公安局\n2027年1月4日": "关于某产品漏洞的预警||某市公安局||" +
			"[CVE-2027-1234 CNNVD-202701-123]|tlp:red",
		"关于木马的通报\n省公安厅网安总队 粤公网通〔2027〕7号\n木马回连 59.41.1.7。": "关于木马的通报|粤公网通〔2027〕7号|省公安厅网安总队||[]|",
		"该木马长期潜伏在受害者的计算机中，收集浏览器保存的口令，并窃取内部文件和通讯录。":        "||||[]|",
	} {
		r, err := Read(text, Options{})
		got := fmt.Sprint(r.Title, "|", r.Number, "|", r.Issuer, "|", r.Deadline.Text, "|", r.Vulnerabilities, "|", r.TLP)
		if err != nil || got != want {
			t.Errorf("got  %s, %v\nwant %s", got, err, want)
		}
	}
}

func TestDeadlinesAreResolved(t *testing.T) {
	friday := time.Date(2026, 12, 25, 10, 0, 0, 0, chinatime.Zone())
	for text, want := range map[string]string{
		"1月8日17:00前": "2027-01-08 17:00", "12月28日下午3点前": "2026-12-28 15:00", "2027年2月1日前": "2027-02-01 23:59",
		"3个工作日内": "2026-12-30 23:59", "二十四小时内": "2026-12-26 10:00", "明日12时前": "2026-12-26 12:00", "2月30日前": "", "": "",
	} {
		if at, ok := (Deadline{text}).Resolve(friday); ok != (want != "") || ok && at.Format("2006-01-02 15:04") != want {
			t.Errorf("%s gives %v, %v", text, at, ok)
		}
	}
}

func TestCandidatesHaveTheirPlace(t *testing.T) {
	isOwn := func(host string) bool { return host == "45.33.10.9" }
	r, _ := Read("标题\n\n近期有攻击。攻击源为45.33.10.4-7，\n以及45.33.10.9。请处置。", Options{IsOwn: isOwn})
	const sentence = "攻击源为45.33.10.4-7，以及45.33.10.9。"
	want := []Candidate{{Range, "45.33.10.4-45.33.10.7", sentence, 3, true, ""}, {"ip", "45.33.10.9", sentence, 4, false, Own}}
	if !slices.Equal(r.Candidates, want) || fmt.Sprint(r.Ticked()[0].Observables()) != "[{cidr 45.33.10.4/30}]" {
		t.Errorf("%+v", r.Candidates)
	}
}

func TestEmptyAndOversizedTexts(t *testing.T) {
	for text, want := range map[string]error{" \n\u200b": ErrEmpty, "<p></p>": ErrEmpty, strings.Repeat("a", TextBytesMax+1): ErrTooLarge} {
		if _, err := Read(text, Options{}); !errors.Is(err, want) {
			t.Errorf("%.20q: %v", text, err)
		}
	}
}

func TestRansomNoteNamesTheAttackersMailboxes(t *testing.T) {
	checkReadings(t, [][2]string{
		{
			"Your documents have been encrypted!\nContact us: a@mail.example\nBuy coins here: https://coins.example/buy\n" +
				"本办联系邮箱：b@office.example",
			"a@mail.example https://coins.example/buy=unsure b@office.example=contact",
		},
		{"您的文件已被加密。\n请联系a@mail.example。\n排查结果请反馈至b@office.example。", "a@mail.example b@office.example=contact"},
		{"If your files are encrypted, contact help@vendor.example.", "help@vendor.example=contact"},
	})
}

func TestSharedAndOfficialValuesStayUnticked(t *testing.T) {
	checkReadings(t, [][2]string{
		{"- up.store[.]net - HTTPS traffic (used for file sharing)", "up.store.net=unsure"},
		{"木马回连仿冒网盘的域名pan-store[.]net。", "pan-store.net"},
		{"IOC:\ngofile.io\nhttps://gofile.io/d/a1", "gofile.io=popular https://gofile.io/d/a1"},
		{"信箱\n\nnic@school.edu.cn", "nic@school.edu.cn=contact"},
		{"钓鱼邮件的发件人：li@school.edu.cn", "li@school.edu.cn"},
		{"各单位应封禁上述地址，网关改为59.41.1.7。", "59.41.1.7=reference"},
		{"请注意，DNS被改为45.33.10.7。", "45.33.10.7"},
		{"账号被盗后，被用于访问财务系统59.41.1.7并导出数据。", "59.41.1.7=unsure"},
	})
}

func TestLayoutDoesNotSpoilValues(t *testing.T) {
	checkReadings(t, [][2]string{
		{"IOC\n```text\nv1.bad.top\n```", "v1.bad.top"},
		{"文件名\tSHA-1\na.exe\t" + md5, md5},
		{"C2: http://bad.top/a1–b2", "http://bad.top/a1–b2=damaged"},
		{
			"类型,值,说明,处置建议\nIP,45.33.10.7,远控服务器,封禁\nIP,59.41.1.7,云节点，多家共用,勿封禁\n域名,bad.top,远控,封禁",
			"45.33.10.7 59.41.1.7=harmless bad.top",
		},
	})
}

func TestTheHeaderOfATableIsNoTitle(t *testing.T) {
	reading, err := Read("序号,恶意IP,备注\n1,45.33.10.7,\"C2,境外\"\n", Options{})
	if err != nil || reading.Title != "" {
		t.Errorf("got %q and %v, want no title", reading.Title, err)
	}
}
