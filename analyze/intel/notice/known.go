package notice

import (
	"slices"
	"strings"
	"sync"

	"golang.org/x/net/publicsuffix"
)

func makeSet(words string) func() map[string]bool {
	return sync.OnceValue(func() map[string]bool {
		set := map[string]bool{}
		for word := range strings.FieldsSeq(words) {
			set[word] = true
		}
		return set
	})
}

var (
	// privateEndings are in use although the public DNS lacks them. Botnets use those of OpenNIC and Emercoin.
	privateEndings = makeSet("example test invalid local lan internal onion bit i2p dyn geek libre pirate parody indy cyb bazar emc")
	// usualEndings rarely end anything but a domain.
	usualEndings = makeSet("com net org cn top xyz ru info biz cc vip club online site icu edu gov example onion")
	// cheapEndings are top-level domains that vendors and authorities hardly use.
	cheapEndings = makeSet("top xyz icu vip cc club online site shop buzz cyou sbs cfd pw tk ga cf gq su win fun onion")
	// ambiguousEndings are top-level domains that more often end the name of a file, a method or a field.
	ambiguousEndings = makeSet(`zip mov sh py pl so md rs ps pm ml cab java pub app one run call open read save show
		next data name id map new now post build search target style host user
		do sc mk am ac cs tf mm bot prod dev zone page date
		download stream email link services security properties windows office center global lib ai tab as is in it to at`)
	fileEndings = makeSet(`exe dll sys bat cmd vbs vbe ps1 lnk scr msi jar apk elf bin dat tmp doc docx docm xls xlsx
		xlsm ppt pptx pdf rtf txt csv rar gz 7z tar
		js jsp php asp aspx htm html hta iso img png jpg gif log ini xml json zip sh py pl so`)

	// popularDomains belong to vendors, services and sources that ordinary users need. Only a URL there can be hostile.
	popularDomains = makeSet(`baidu.com qq.com tencent.com weixin.com qpic.cn qlogo.cn aliyun.com alibaba.com taobao.com
		alipay.com dingtalk.com feishu.cn jd.com sina.com sina.com.cn weibo.com sohu.com sogou.com 163.com 126.com
		youdao.com bilibili.com zhihu.com douyin.com csdn.net cnblogs.com gitee.com wps.cn wps.com kdocs.cn huawei.com
		huaweicloud.com mi.com h3c.com ruijie.com.cn hikvision.com dahuatech.com weaver.com.cn seeyon.com yonyou.com
		kingdee.com tongda2000.com landray.com.cn oray.com todesk.com 12306.cn 12377.cn xinhuanet.com people.com.cn cctv.com
		cert.org.cn cnvd.org.cn cnnvd.org.cn cverc.org.cn nvdb.org.cn 360.cn 360.com 360.net qhimg.com qianxin.com
		antiy.cn antiy.com nsfocus.com nsfocus.net nsfocus.com.cn sangfor.com sangfor.com.cn venustech.com.cn topsec.com.cn
		dbappsecurity.com.cn huorong.cn rising.com.cn threatbook.com threatbook.cn freebuf.com anquanke.com seebug.org
		google.com gstatic.com gmail.com youtube.com android.com microsoft.com windows.com windowsupdate.com office.com
		office365.com microsoftonline.com live.com outlook.com hotmail.com msn.com bing.com aka.ms msftncsi.com
		msftconnecttest.com apple.com icloud.com amazon.com adobe.com oracle.com java.com ibm.com intel.com cisco.com
		vmware.com broadcom.com citrix.com fortinet.com fortiguard.com ivanti.com f5.com atlassian.com apache.org nginx.org
		spring.io redhat.com ubuntu.com debian.org kernel.org openssl.org mozilla.org python.org pypi.org npmjs.com
		npmjs.org nodejs.org php.net docker.com w3.org digicert.com cloudflare.com wikipedia.org archive.org yahoo.com
		facebook.com instagram.com twitter.com x.com linkedin.com reddit.com whatsapp.com zoom.us slack.com paypal.com
		medium.com github.com githubusercontent.com gitlab.com bitbucket.org pastebin.com dropbox.com mega.nz mediafire.com
		telegram.org t.me discord.com discord.gg discordapp.com steamcommunity.com bit.ly t.co t.cn tinyurl.com proton.me
		protonmail.com mail.ru yandex.ru yandex.com torproject.org anydesk.com teamviewer.com ipify.org ip-api.com
		ipinfo.io icanhazip.com ifconfig.me ident.me ipapi.co myexternalip.com wtfismyip.com ip138.com ipip.net
		ip.sb cip.cc telegra.ph
		checkip.amazonaws.com checkip.dyndns.org google storage.googleapis.com www.googleapis.com s3.amazonaws.com
		virustotal.com any.run tria.ge abuse.ch urlscan.io shodan.io hybrid-analysis.com joesandbox.com mitre.org cve.org
		first.org sans.edu paloaltonetworks.com talosintelligence.com mandiant.com crowdstrike.com sentinelone.com
		kaspersky.com securelist.com eset.com welivesecurity.com trendmicro.com sophos.com symantec.com mcafee.com
		checkpoint.com proofpoint.com zscaler.com malwarebytes.com bleepingcomputer.com thehackernews.com
		malware-traffic-analysis.net asp.net vb.net ado.net`)
	// hostingDomains give names to their customers. Such a name can be hostile, but the domain itself cannot.
	hostingDomains = makeSet(`aliyuncs.com myqcloud.com myhuaweicloud.com bcebos.com amazonaws.com googleapis.com
		googleusercontent.com windows.net azure.com sharepoint.com wordpress.com weebly.com 3322.org f3322.net
		p-e.kr n-e.kr o-r.kr r-e.kr kro.kr 8866.org 2288.org 7766.org 9966.org vicp.net vicp.cc gicp.net eicp.net xicp.net
		oicp.net kozow.com anondns.net mooo.com linkpc.net publicvm.com ydns.eu dynv6.net ddnsfree.com nip.io sslip.io`)
	// sharingHosts are popular, but their pages are the files of their users, which may be payloads.
	sharingHosts = makeSet(`drive.google.com docs.google.com onedrive.live.com dropbox.com dl.dropbox.com mega.nz
		mediafire.com pastebin.com cdn.discordapp.com note.youdao.com pan.baidu.com filebin.net tmpfiles.org transfer.sh
		file.io gofile.io files.catbox.moe wetransfer.com temp.sh paste.ee cowtransfer.com wenshushu.cn`)
	// webmailDomains are the popular domains at which anybody can have a mailbox.
	webmailDomains = makeSet(`qq.com 163.com 126.com sina.com sohu.com aliyun.com gmail.com outlook.com hotmail.com live.com
		msn.com icloud.com yahoo.com proton.me protonmail.com mail.ru yandex.ru yandex.com`)
	publicResolvers = makeSet(`8.8.8.8 8.8.4.4 1.1.1.1 1.0.0.1 9.9.9.9 114.114.114.114 114.114.115.115 223.5.5.5 223.6.6.6
		119.29.29.29 180.76.76.76 1.2.4.8 208.67.222.222 208.67.220.220`)
)

func isFileEnding(ending string) bool { return fileEndings()[strings.ToLower(ending)] }

func isTopLevelDomain(label string) bool {
	if len(label) < 2 || len(label) > 24 || !isLetter(label[0]) {
		return false
	}
	label = strings.ToLower(label)
	if usualEndings()[label] || privateEndings()[label] {
		return true
	}
	_, isOfRegistry := publicsuffix.PublicSuffix("a." + label)
	return isOfRegistry
}

// isPopular reports whether blocking a host would cut off a service that ordinary users need.
func isPopular(host string) bool {
	if publicResolvers()[host] || hostingDomains()[host] || strings.HasSuffix(host, ".gov.cn") {
		return true
	}
	if sharingHosts()[strings.TrimPrefix(host, "www.")] {
		return true
	}
	// A region's endpoint serves all of its customers.
	if label, domain, _ := strings.Cut(host, "."); hostingDomains()[domain] && strings.HasPrefix(label, "oss-") {
		return true
	}
	for name := host; name != ""; _, name, _ = strings.Cut(name, ".") {
		if popularDomains()[name] {
			return true
		}
	}
	return false
}

// findSite returns the name that the owner of a host has registered or rented.
func findSite(host string) string {
	site, err := publicsuffix.EffectiveTLDPlusOne(host)
	if err != nil || isAddress(host) || hostingDomains()[site] {
		return host
	}
	return site
}

// isRented reports whether a name lies below a domain that gives names to its customers.
func isRented(host string) bool {
	suffix, isOfRegistry := publicsuffix.PublicSuffix(host)
	site, err := publicsuffix.EffectiveTLDPlusOne(host)
	return err == nil && (!isOfRegistry && strings.Contains(suffix, ".") || hostingDomains()[site])
}

// isInstitution reports whether a name belongs to an authority or a school, which a notice cites or names as a victim.
func isInstitution(host string) bool {
	return slices.ContainsFunc([]string{".gov", ".gov.cn", ".edu.cn", ".ac.cn"}, func(ending string) bool {
		return strings.HasSuffix(host, ending)
	})
}
