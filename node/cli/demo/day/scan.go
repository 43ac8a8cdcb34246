package day

import "fmt"

// vulnerabilities holds rows of a Nessus CSV report, each with an index into hosts().
var vulnerabilities = []struct {
	host int
	row  string
}{
	{0, "80,Critical,CVE-2021-44228,Apache Log4j 远程执行代码,升级到 2.17.1"},
	{0, "80,Low,,应答头暴露了版本号,不在 Server 头中写版本"},
	{1, "80,Critical,CVE-2018-20062,ThinkPHP 远程执行命令,升级到 5.0.24"},
	{1, "443,Medium,CVE-2016-2183,TLS 允许 3DES,停用 3DES"},
	{2, "8080,Critical,CVE-2021-44228,Apache Log4j 远程执行代码,升级到 2.17.1"},
	{3, "22,Medium,CVE-2018-15473,OpenSSH 用户名可被枚举,升级到 7.8"},
	{3, "7002,Critical,CVE-2020-14882,WebLogic 控制台绕过认证,安装 2020 年 10 月及以后的补丁"},
	{4, "445,High,CVE-2017-0144,SMBv1 远程执行代码（永恒之蓝）,安装 MS17-010，停用 SMBv1"},
	{5, "22,Low,CVE-2008-5161,SSH 启用了 CBC 模式,停用 CBC 模式"},
}

// Scan returns a simulated vulnerability scan report for the site. A site whose network, 10.N.0.0/16, has an odd N has
// fixed every second vulnerability.
func (s *Site) Scan() []byte {
	table := []byte("Plugin ID,Host,Port,Risk,CVE,Name,Solution\n")
	for i, f := range vulnerabilities {
		if s.network%2 == 0 || i%2 == 1 {
			table = fmt.Appendf(table, "%d,%s,%s\n", i+1, s.addr(hosts()[f.host]), f.row)
		}
	}
	return table
}
