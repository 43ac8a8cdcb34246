package report

import (
	"cmp"
	"slices"

	"fengsui/node/soc/stats"
)

// translateCategories gives categories their Chinese names, and joins those that then have the same name.
func translateCategories(categories []stats.Value) (list []stats.Value) {
	names := categoryNames()
	for _, category := range categories {
		category.Name = cmp.Or(names[category.Name], category.Name)
		i := slices.IndexFunc(list, func(v stats.Value) bool { return v.Name == category.Name })
		if i < 0 {
			list = append(list, category)
		} else {
			list[i].Count += category.Count
		}
	}
	slices.SortStableFunc(list, func(a, b stats.Value) int { return cmp.Compare(b.Count, a.Count) })
	return list
}

// categoryNames maps rule categories to the Chinese names that the console uses. Any other category is printed as its
// rule gives it.
func categoryNames() map[string]string {
	return map[string]string{
		"Not Suspicious Traffic":                                      "无可疑",
		"Unknown Traffic":                                             "未知流量",
		"Potentially Bad Traffic":                                     "可疑流量",
		"Attempted Information Leak":                                  "试图窃取信息",
		"Information Leak":                                            "信息泄露",
		"Large Scale Information Leak":                                "大量信息泄露",
		"Attempted Denial of Service":                                 "试图拒绝服务",
		"Denial of Service":                                           "拒绝服务",
		"Detection of a Denial of Service Attack":                     "拒绝服务",
		"Attempted User Privilege Gain":                               "试图取得用户权限",
		"Unsuccessful User Privilege Gain":                            "取得用户权限未遂",
		"Successful User Privilege Gain":                              "已取得用户权限",
		"Attempted Administrator Privilege Gain":                      "试图取得管理权限",
		"Successful Administrator Privilege Gain":                     "已取得管理权限",
		"Decode of an RPC Query":                                      "RPC 查询",
		"Executable code was detected":                                "出现可执行代码",
		"A suspicious string was detected":                            "可疑字符串",
		"A suspicious filename was detected":                          "可疑文件名",
		"An attempted login using a suspicious username was detected": "可疑用户名登录",
		"A system call was detected":                                  "出现系统调用",
		"A TCP connection was detected":                               "TCP 连接",
		"A Network Trojan was detected":                               "病毒/木马",
		"A client was using an unusual port":                          "反常端口",
		"Detection of a Network Scan":                                 "扫描探测",
		"Detection of a non-standard protocol or event":               "非标准协议",
		"Generic Protocol Command Decode":                             "协议异常",
		"access to a potentially vulnerable web application":          "访问漏洞页面",
		"Web Application Attack":                                      "网页应用攻击",
		"Misc activity":                                               "其他活动",
		"Misc Attack":                                                 "其他攻击",
		"Generic ICMP event":                                          "ICMP",
		"Inappropriate Content was Detected":                          "不当内容",
		"Potential Corporate Privacy Violation":                       "违反策略",
		"Attempt to login by a default username and password":         "默认口令登录",
		"Sensitive Data":                                              "敏感数据",
		"Known malicious file or file based exploit":                  "恶意文件",
		"Malware Command and Control Activity Detected":               "木马远程控制",
		"Known client side exploit attempt":                           "客户端漏洞",
		"Targeted Malicious Activity was Detected":                    "定向攻击",
		"Exploit Kit Activity Detected":                               "漏洞利用工具包",
		"Device Retrieving External IP Address Detected":              "查询外网地址",
		"Domain Observed Used for C2 Detected":                        "远程控制域名",
		"Possibly Unwanted Program Detected":                          "不受欢迎的程序",
		"Successful Credential Theft Detected":                        "口令失窃",
		"Possible Social Engineering Attempted":                       "社会工程",
		"Crypto Currency Mining Activity Detected":                    "挖矿",
		"Threat Intelligence Indicator":                               "命中情报",
		"Threat Intelligence Match":                                   "命中情报",
		"Asset change":                                                "资产变动",
		"Cloud management":                                            "云管理操作",
		"Cloud security finding":                                      "云安全告警",
		"business":                                                    "业务行为",
		"data-security":                                               "数据安全",
		"scenario":                                                    "行为场景",
		"webserver":                                                   "网站日志",
		"proxy":                                                       "代理日志",
		"firewall":                                                    "防火墙日志",
		"dns":                                                         "域名日志",
		"process_creation":                                            "启动程序",
		"Intelligence report forged":                                  "上报的情报被伪造",
		"Intelligence source silent":                                  "情报来源停更",
		"Host security":                                               "主机安全",
		"Intelligence source suppressed":                              "情报来源被抑制",
		"Log sender names too many hosts":                             "日志发送方指认主机过多",
		"Log source silent":                                           "日志源中断",
		"Malicious File":                                              "恶意文件",
		"Rule update failed":                                          "规则更新失败",
		"Capture impaired":                                            "流量采集异常",
		"Capture restored":                                            "流量采集恢复",
		"Sensor overloaded":                                           "探针过载",
		"Stored events lost":                                          "已存事件丢失",
	}
}
