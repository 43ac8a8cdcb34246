package guidance

// topic is the guidance that an analyst sees for a broad kind of detection rule, such as exploits or scans. Rules are
// assigned to a topic by their classtype or category.
//
// The literals below give the three fields in order: the topic's name, the meaning of an alert, and advice on how to
// respond. Each Text holds the Chinese wording, and then the English.
type topic struct{ name, meaning, advice Text }

var (
	exploit = topic{
		Text{"漏洞利用", "Exploit attempt"},
		Text{
			"流量符合某个已知漏洞的利用特征。命中只说明攻击已发起，是否成功取决于受害主机是否存在该漏洞。",
			"The traffic looks like an exploit of a known vulnerability. It succeeds only if the victim has that vulnerability.",
		},
		Text{
			"核对受害主机是否运行受影响的软件和版本，查看响应及其随后的外连。存在漏洞的，先限制访问再安装补丁；有成功迹象的，隔离主机并转为安全事件。",
			"Check whether the victim runs the affected version, and look at the response and at its later " +
				"connections. If it is vulnerable, restrict access and patch it. On signs of success, isolate it and open an incident.",
		},
	}
	webAttack = topic{
		Text{"Web 攻击", "Web attack"},
		Text{
			"请求中含有 SQL 注入、跨站脚本、目录穿越、命令执行等针对 Web 应用的攻击载荷。",
			"A request carries a payload against a web application, such as SQL injection, cross-site scripting, path traversal or command execution.",
		},
		Text{
			"查看请求与响应：响应含有数据库报错、文件内容或命令输出的，按攻击成功处置。封禁持续攻击的外部地址，并请应用的责任单位修复相应参数。",
			"Read the request and the response: database errors, file contents or command output mean success. " +
				"Block an outside address that persists, and have the application's owner fix the parameter.",
		},
	}
	specificWebApp = topic{
		Text{"特定 Web 应用漏洞攻击", "Attack on a specific web application"},
		Text{
			"请求针对告警名称所指 Web 产品的已知漏洞。扫描器常不区分目标批量发送此类请求。",
			"A request aims at a known vulnerability of the web product that the title names. Scanners send these to any server.",
		},
		Text{
			"先确认受害主机是否部署了该产品：未部署的可办结；已部署的，核对版本和响应内容，升级到已修复的版本，并排查是否被植入网页后门。",
			"First check whether the victim runs that product, and close the alert if not. If it does, check version and response, upgrade it, and look for web shells.",
		},
	}
	webProbe = topic{
		Text{"敏感 Web 路径访问", "Access to a sensitive web path"},
		Text{
			"有人访问了管理页面、示例程序或已知存在风险的脚本，可能是探测，也可能是正常运维。",
			"Somebody requested an admin page, a sample or a script with known risks. It may be probing or maintenance.",
		},
		Text{
			"确认来源是否为运维人员，并查看状态码。页面确实可访问的，删除该页面或限制访问来源。",
			"Check whether the source is an administrator, and look at the status. If the page exists, remove it or restrict who may reach it.",
		},
	}
	attackSuccess = topic{
		Text{"攻击成功迹象", "Sign of a successful attack"},
		Text{
			"主机的响应中出现命令输出、系统文件、数据库报错、后门页面或恶意脚本，通常见于攻击得手之后。",
			"A response holds command output, a system file, a database error, a web shell or a malicious script, as is usual after an attack has worked.",
		},
		Text{
			"优先处置。查看响应及引起它的请求；确认属实的，隔离受害主机、留存证据、更换其上的口令，并转为安全事件。",
			"Handle it first. Read the response and the request that caused it. If it is real, isolate the victim, keep the evidence, change its passwords and open an incident.",
		},
	}
	shellcode = topic{
		Text{"可执行攻击代码", "Shellcode"},
		Text{
			"流量中出现常用于溢出攻击的机器码片段。压缩包、图片等二进制文件也可能偶然命中。",
			"The traffic holds machine code that is typical of overflow exploits. Archives, images and other binary files can match by chance.",
		},
		Text{
			"查看命中内容所在的会话：属于正常文件传输的，标为误报；发往服务端口的，检查该服务是否崩溃、重启或产生异常进程。",
			"Look at the session. Mark an ordinary file transfer as a false positive. If it went to a service, check that for crashes, restarts and new processes.",
		},
	}
	malware = topic{
		Text{"恶意程序活动", "Malware activity"},
		Text{
			"流量符合木马、蠕虫等恶意程序的下载或通信特征，内网主机可能已被感染。",
			"The traffic looks like the download or the communication of a trojan, a worm or other malware. An internal host may be infected.",
		},
		Text{
			"定位内网主机及发起连接的进程，查杀并留存样本。确认感染的，隔离主机、封禁外部地址，并排查有相同告警的其他主机。",
			"Find the internal host and the process, scan it and keep a sample. If it is infected, isolate it, " +
				"block the outside address, and check other hosts with the same alert.",
		},
	}
	commandAndControl = topic{
		Text{"远程控制通信", "Command and control"},
		Text{
			"内网主机与已知的控制服务器或域名通信，可能已被远程控制。",
			"An internal host talks to a known control server or domain, and may be under remote control.",
		},
		Text{
			"隔离主机并封禁控制端地址，查明进程、启动项和入侵途径，更换该主机用过的口令。来源是 DNS 服务器或代理的，先从其日志找出真正的主机。",
			"Isolate the host and block the server. Find the process, its persistence and the way in, and " +
				"change the passwords used there. If the source is a DNS server or a proxy, find the real host in its log first.",
		},
	}
	targeted = topic{
		Text{"定向攻击", "Targeted attack"},
		Text{
			"流量符合已公开的定向攻击（APT）组织所用的工具或基础设施特征。",
			"The traffic matches tools or infrastructure of a known targeted (APT) campaign.",
		},
		Text{
			"先留存证据，不要急于重装。核实后隔离主机、转为安全事件并按预案上报，同时查询历史流量以确定起始时间和影响范围。",
			"Keep the evidence before anything is reinstalled. Once confirmed, isolate the host, open an incident and report it. Search earlier traffic for its start and extent.",
		},
	}
	mobile = topic{
		Text{"移动终端恶意程序", "Mobile malware"},
		Text{
			"流量符合手机或平板上恶意应用的通信特征。",
			"The traffic looks like that of a malicious app on a phone or tablet.",
		},
		Text{
			"通过无线接入或 DHCP 记录找到终端及使用人，将其断开办公网络，卸载该应用，并更换在该终端上登录过的账号口令。",
			"Find the device and its user in the Wi-Fi or DHCP records. Take it off the network, remove the app, and change the passwords used on it.",
		},
	}
	clientAttack = topic{
		Text{"针对终端的漏洞利用", "Attack on a client"},
		Text{
			"终端访问的网页或下载的文件含有攻击浏览器、插件或办公软件的内容，或属于挂马、虚假更新的跳转链。",
			"A page or file that a client fetched attacks the browser, a plug-in or office software, or belongs to an exploit kit or a fake update.",
		},
		Text{
			"检查该终端随后是否下载或运行了程序、是否出现异常外连；查杀并更新相关软件，封禁恶意站点。",
			"Check whether the client then downloaded or ran a program, or made unusual connections. Scan it, update its software and block the site.",
		},
	}
	phishing = topic{
		Text{"网络钓鱼", "Phishing"},
		Text{
			"终端访问了仿冒登录页面、诈骗页面或相关域名。",
			"A client visited a fake login page, a scam page or a domain of one.",
		},
		Text{
			"向使用人核实链接来源及是否填写过信息；已填写的，立即更换口令。封禁该站点，并排查收到同一邮件或消息的其他人员。",
			"Ask the user where the link came from and whether they entered anything; if so, change the password at once. Block the site and find who else got the message.",
		},
	}
	credentials = topic{
		Text{"账号口令被窃取", "Credential theft"},
		Text{
			"终端疑似已向钓鱼页面或攻击者提交了账号口令。",
			"A client appears to have sent credentials to a phishing page or an attacker.",
		},
		Text{
			"立即更换相关口令并注销已有会话，启用双因素认证，核查该账号此后的登录记录。",
			"Change the password at once, end the account's sessions, enable two-factor authentication, and review its logins since then.",
		},
	}
	login = topic{
		Text{"可疑登录", "Suspicious login"},
		Text{
			"出现登录失败，或使用默认口令、可疑用户名的登录尝试，可能是口令猜测。",
			"A login failed, or used a default password or a suspicious name. It may be password guessing.",
		},
		Text{
			"核查该来源随后是否登录成功。更换默认口令和弱口令，限制管理端口的访问来源，封禁持续尝试的外部地址。",
			"Check whether that source then logged in. Change default and weak passwords, restrict the management ports, and block an outside address that persists.",
		},
	}
	scan = topic{
		Text{"扫描探测", "Scanning"},
		Text{
			"来源正在探测端口、服务、版本或漏洞，通常是攻击前的信息收集。",
			"The source probes ports, services, versions or vulnerabilities, which often precedes an attack.",
		},
		Text{
			"确认是否为已授权的扫描，是则标为误报并抑制该来源。来源在内网的，排查其是否失陷；在外网的，关注其后续告警，并关闭不必要的端口。",
			"If the scan is authorised, mark it as a false positive and suppress that source. Check an " +
				"internal source for compromise. For an outside one, watch its later alerts and close unneeded ports.",
		},
	}
	leak = topic{
		Text{"信息泄露", "Information leak"},
		Text{
			"流量中出现配置、账号列表、个人信息等不应对外提供的内容。",
			"The traffic holds configuration, account lists, personal data or other content that should not be given out.",
		},
		Text{
			"查看证据，确认泄露的内容和接收方。关闭泄露途径，更换其中的口令和密钥；涉及个人信息或重要数据的，按预案上报。",
			"Read the evidence to see what went to whom. Close the leak and change any passwords and keys in it. Report it if personal or important data is involved.",
		},
	}
	denialOfService = topic{
		Text{"拒绝服务", "Denial of service"},
		Text{
			"流量可能使服务崩溃或耗尽资源，或正利用本单位主机进行反射放大。",
			"The traffic may crash or exhaust a service, or uses a host of the site for amplification.",
		},
		Text{
			"检查服务可用性和带宽，限速或关闭被利用的服务。UDP 来源地址可能是伪造的，封禁前请核实；流量过大的，联系运营商清洗。",
			"Check the service and the bandwidth, and rate-limit or close the abused service. UDP sources may " +
				"be forged, so verify before blocking. Ask the carrier to filter a large flood.",
		},
	}
	mining = topic{
		Text{"挖矿活动", "Cryptocurrency mining"},
		Text{
			"主机连接矿池或加载挖矿程序。服务器挖矿通常意味着已被入侵。",
			"A host connects to a mining pool or loads a miner. On a server this usually means a break-in.",
		},
		Text{
			"留存样本后清除挖矿进程及其计划任务、启动项，封禁矿池地址，查明并修复入侵途径。",
			"Keep a sample, then remove the miner with its scheduled tasks and autostart entries. Block the pool, and find and fix the way in.",
		},
	}
	unwanted = topic{
		Text{"广告或捆绑软件", "Unwanted software"},
		Text{
			"终端上的广告软件、浏览器插件或捆绑软件正在联网，可能收集信息或下载其他程序。",
			"Adware, a browser add-on or bundled software is online. It may collect data or download more programs.",
		},
		Text{
			"通知使用人卸载并查杀，检查软件来源。一般无需隔离主机。",
			"Have the user remove it and scan the host, and check where it came from. Isolation is rarely needed.",
		},
	}
	policy = topic{
		Text{"可能违规的网络行为", "Possible policy violation"},
		Text{
			"出现远程控制工具、代理、P2P、聊天、游戏、明文口令等可能违反管理规定的行为，本身不是攻击。",
			"Remote access tools, proxies, P2P, chat, games, clear-text passwords or the like may break the site's rules. This is no attack in itself.",
		},
		Text{
			"向使用人核实用途，对照本单位规定：不允许的，通知整改；允许的，标为误报并抑制。",
			"Ask the user what it is for. If the site's rules forbid it, have it stopped. Otherwise mark it as a false positive and suppress it.",
		},
	}
	addressCheck = topic{
		Text{"查询出口地址", "External address lookup"},
		Text{
			"主机向公共服务查询本网的出口地址。正常软件和恶意程序都会这样做。",
			"A host asks a public service for the network's outside address. Ordinary software and malware both do that.",
		},
		Text{
			"单独出现时一般无需处置。出现在服务器上或伴有其他告警的，查明发起查询的进程。",
			"Alone it rarely needs action. On a server, or beside other alerts, find the process that asked.",
		},
	}
	fingerprint = topic{
		Text{"可疑客户端特征", "Suspicious client"},
		Text{
			"User-Agent 或 TLS 指纹与恶意程序、攻击工具相同。正常软件也可能具有相同特征。",
			"The User-Agent or TLS fingerprint is that of malware or an attack tool. Ordinary software can share it.",
		},
		Text{
			"结合目的地址和该主机的其他告警研判，查明发起连接的进程，不要仅凭这一条告警封禁。",
			"Judge it with the destination and the host's other alerts, and find the process. Do not block on this alert alone.",
		},
	}
	industrial = topic{
		Text{"工控系统可疑操作", "Industrial control activity"},
		Text{
			"出现针对工控设备或工控软件的漏洞利用或敏感操作。",
			"An exploit or a sensitive operation aims at an industrial device or its software.",
		},
		Text{
			"立即向设备责任人核实是否为计划内操作。封禁或隔离可能影响生产，须先与其商定。",
			"Ask the device's owner at once whether it was planned. Blocking or isolating may stop production, so agree on it first.",
		},
	}
	protocol = topic{
		Text{"协议异常或敏感操作", "Unusual protocol use"},
		Text{
			"流量不符合协议规范、使用了非常用端口，或调用了共享、RPC 等敏感功能，也常见于正常的管理操作。",
			"The traffic breaks a protocol's rules, uses an unusual port, or calls shares, RPC or other sensitive functions. Administration often does too.",
		},
		Text{
			"确认两端是否应当有此通信。来自外网或无关终端的，限制该端口并排查来源；属于正常业务的，标为误报并抑制。",
			"Check whether the two ends should talk this way. If not, restrict the port and examine the source. If so, mark it as a false positive and suppress it.",
		},
	}
	suspicious = topic{
		Text{"可疑流量", "Suspicious traffic"},
		Text{
			"流量具有攻击中常见的特征，但正常业务也可能如此，仅作为排查线索。",
			"The traffic has a trait that is common in attacks and also occurs in ordinary use. It is a lead, not proof.",
		},
		Text{
			"查看命中内容，并结合同一主机前后的告警研判。无其他异常的可办结；反复误报的可抑制。",
			"Read what matched, and look at the host's alerts before and after. Close it if nothing else is wrong, and suppress it if it keeps being false.",
		},
	}
	informational = topic{
		Text{"提示信息", "Informational"},
		Text{
			"规则记录了值得留意的网络行为，如访问动态域名、网盘或下载程序，本身不表示攻击。",
			"The rule notes something worth knowing, such as a dynamic domain, a file-sharing service or a downloaded program. It is no attack in itself.",
		},
		Text{
			"一般无需单独处置，可作为研判同一主机其他告警的背景。数量过多的，可抑制或停用该规则。",
			"It rarely needs action alone; use it as context for the host's other alerts. Suppress or disable the rule if it is noisy.",
		},
	}
	unclassified = topic{
		Text{"未分类规则", "Unclassified rule"},
		Text{
			"流量命中了一条未注明已知类别的规则，含义请参见告警名称和规则原文。",
			"The traffic matched a rule of no known class. Its title and text say what it looks for.",
		},
		Text{
			"查看命中内容和参考资料，向相关主机的责任人核实是否为正常业务。",
			"Read what matched and the references, and ask the host's owner whether it is ordinary use.",
		},
	}
)
