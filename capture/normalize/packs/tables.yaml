# Tables that every pack can name. Keys are compared without regard to case, "a|b" are alternatives, * stands for any text, and lines are tried
# in their order after the exact ones. A pack may have its own table of the same name.

# A vendor's judgement in words.
risk:
  critical|urgent|emergent|emergency|fatal|severe|very high|very-high|严重|危急|紧急|特急|致命|超危|极高: 危急
  high|major|important|serious|高|高危|高级|高风险|高威胁|高危险|重要: 高危
  medium|middle|mid|moderate|medium risk|warning|warn|中|中危|中级|中风险|中威胁|中等|一般: 中危
  low|minor|notice|低|低危|低级|低风险|低威胁|轻微|提示: 低危
  none|info|information|informational|safe|无|信息|正常|安全: none
  "*critical*|*严重*|*危急*|*紧急*": 危急
  "*high*|*高*": 高危
  "*medium*|*middle*|*中*": 中危
  "*low*|*低*": 低危

# Levels of syslog, in words or numbers.
level:
  0|1|emergency|emerg|emergent|panic|fatal|ftl|fatl|f|alert|alarm|致命|紧急: 危急
  2|critical|crit|crt|severe|严重: 高危
  3|4|error|err|erro|eror|e|warning|warn|wrn|w|错误|警告|告警: 中危
  5|notice|notification|注意|通知: 低危
  6|7|info|information|informational|debug|debugging|trace|verbose: none

# Whether the device let it pass.
verdict:
  not blocked|unblocked|no action|未阻断|未拦截|未处理: allowed
  accept|accepted|permit|permitted|pass|passed|allow|allowed|alert|alarm|log|log-only|logged|logging|monitor|detect|detected|record|report|forward|built|trust: allowed
  允许|放行|通过|告警|报警|记录|被记录|仅记录|日志|检测|监控|审计|仅告警: allowed
  deny|denied|forbid|forbidden|drop|dropped|block|blocked|reject|rejected|reset|discard|discarded|refuse|refused|quarantine|quarantined|prevent|prevented|kill|killed|clean|cleaned|delete|deleted: denied
  拒绝|丢弃|阻断|阻止|拦截|禁止|重置|重置连接|断开|隔离|封禁|封锁|已阻止|已拦截|已阻断|清除|删除: denied
  "*未阻断*|*未拦截*|*未阻止*": allowed
  "*deny*|*denied*|*drop*|*block*|*reject*|*reset*|*discard*|*quarantine*": denied
  "*拒绝*|*丢弃*|*阻断*|*阻止*|*拦截*|*禁止*|*重置*|*隔离*|*封*": denied
  "*accept*|*permit*|*pass*|*allow*|*alert*|*允许*|*放行*|*告警*|*记录*": allowed

outcome:
  success|succeeded|successful|successfully|succeed|ok|pass|passed|accepted|true|yes|成功|正常|通过: success
  failure|failed|fail|failures|error|false|no|denied|rejected|invalid|失败|错误|异常|拒绝: failure
  "*unsuccess*|*not success*|*fail*|*denied*|*invalid*|*incorrect*|*error*|*失败*|*未成功*|*错误*|*不正确*|*拒绝*": failure
  "*success*|*succeed*|*accepted*|*成功*": success

# How an attack ended in the judgement of a security device, for fengsui.alert.outcome.
attack_result:
  "*未成功*|*不成功*|*失败*|*unsuccess*|*not success*|*fail*": failed
  "*未失陷*|*企图*|*尝试*|*attempt*": attempt
  "*成功*|*失陷*|*沦陷*|*已被*控制*|*已被*入侵*|*已被*攻陷*|*success*|*succeed*|*compromised*": likely_succeeded

# What an antivirus product did about a threat, for event.type. A removal that failed leaves the threat in place.
cleanup:
  "*未*|*失败*|*忽略*|*信任*|*放行*|*允许*|*恢复*|*待*|*fail*|*ignore*|*trust*|*allow*|*restore*": allowed
  "*隔离*|*清除*|*删除*|*查杀*|*修复*|*已处理*|*已处置*|*处理成功*|*处置成功*|*阻*|*拦截*|*封*|*quarantin*|*clean*|*delet*|*remov*|*kill*|*block*": denied

transport:
  6|tcp|ipproto_tcp|tcp6|ipv4/tcp|ipv6/tcp: tcp
  17|udp|ipproto_udp|udp6|ipv4/udp|ipv6/udp: udp
  1|icmp|ipproto_icmp|icmpv4|ipv4/icmp: icmp
  58|icmpv6|icmp6|ipv6-icmp|ipv6/icmpv6: ipv6-icmp
  2|igmp: igmp
  47|gre: gre
  50|esp: esp
  51|ah: ah
  89|ospf: ospf
  132|sctp: sctp

# Names of application protocols; those of transport are none.
application:
  http|http1|http/1.1|ipv4/http|网页浏览: http
  https|ssl|tls: https
  smtp: smtp
  pop3|pop: pop3
  imap: imap
  ftp|ftp-data: ftp
  tftp: tftp
  sftp: sftp
  dns|domain: dns
  ssh|ssh2: ssh
  telnet: telnet
  smb|cifs|microsoft-ds|netbios-ssn: smb
  rdp|ms-wbt-server: rdp
  vnc: vnc
  snmp: snmp
  ldap: ldap
  ntp: ntp
  mysql: mysql
  oracle|tns: oracle
  mssql|sqlserver|tds: mssql
  postgresql|postgres: postgresql
  redis: redis
  mongodb: mongodb

# The category that the name of a record tells. Attacks come first: "SQL injection in login form" is no login. An empty value tells none.
category:
  "*signature update*|*pattern update*|*database update*|*definition*|*virus update*|*malware update*|*scan start*|*scan complet*|*scan finish*|*病毒库*": ""
  "*inject*|*sql-inj*|*sql_inj*|*sqli *|*sqli|*xss*|*cross-site*|*cross site*|*traversal*|*command exec*|*code exec*|*file inclusion*|*buffer overflow*|*注入*|*跨站*": intrusion_detection
  "*malware*|*virus*|*trojan*|*ransom*|*backdoor*|*webshell*|*web shell*|*rootkit*|*spyware*|*coinminer*|worm*|* worm*|*eicar*|*病毒*|*木马*|*后门*|*勒索*|*蠕虫*|*恶意软件*": malware
  "*intrusion*|*attack*|*exploit*|*brute*|*threat*|*violation*|*infection*|*botnet*|*callback*|*port scan*|*portscan*|*攻击*|*入侵*|*暴力破解*": intrusion_detection
  "*login*|*logon*|*logout*|*logoff*|*authenticat*|auth|auth *|auth_*|* auth|*_auth|*登录*|*认证*": authentication
  "ips|ips *|ips-*|ips_*|* ips|* ips *|ids|waf|waf *|appfw*|*anomaly*": intrusion_detection
  "url*|* url*|*_url*|web|web *|* web *|http*|* http*": web
  "*traffic*|flow*|*netflow*|* flow*|*connection*|*network*": network

# Names of records that report an attack or malware, for event.kind.
finding:
  "*signature update*|*pattern update*|*database update*|*definition*|*virus update*|*malware update*|*scan start*|*scan complet*|*scan finish*|*病毒库*": ""
  "*inject*|*sql-inj*|*sql_inj*|*sqli *|*sqli|*xss*|*cross-site*|*cross site*|*traversal*|*command exec*|*code exec*|*file inclusion*|*buffer overflow*|*注入*|*跨站*": alert
  "*malware*|*virus*|*trojan*|*ransom*|*backdoor*|*webshell*|*web shell*|*rootkit*|*spyware*|*coinminer*|worm*|* worm*|*eicar*|*病毒*|*木马*|*后门*|*勒索*|*蠕虫*|*恶意软件*": alert
  "*intrusion*|*attack*|*exploit*|*brute*|*threat*|*violation*|*infection*|*botnet*|*callback*|*port scan*|*portscan*|*攻击*|*入侵*|*暴力破解*": alert
