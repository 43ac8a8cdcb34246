scenario: account-enumeration
title: Accounts or groups were listed by a host that does not usually do so
title_zh: 非常用管理来源列举账户或组成员
stage: discovery
techniques: [T1087.002, T1069.002]
by: [source.ip]
quiet: 24h
steps:
# A logon looks up one user and that user's groups, and lists nothing.
- match:
    fengsui.rpc.operation|startswith:
    - samr.SamrEnumerateUsers
    - samr.SamrEnumerateGroups
    - samr.SamrEnumerateAliases
    - samr.SamrQueryDisplayInformation
    - samr.SamrGetMembersIn
    - lsarpc.LsarEnumerateAccounts
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: session-enumeration
title: Logged-on users were listed by a host that does not usually do so
title_zh: 非常用管理来源列举会话或已登录用户
stage: discovery
techniques: [T1033, T1049]
by: [source.ip]
quiet: 24h
steps:
- match:
    fengsui.rpc.operation:
    - srvsvc.NetrSessionEnum
    - srvsvc.NetrConnectionEnum
    - wkssvc.NetrWkstaUserEnum
    - winreg.OpenUsers
    - TermSrvEnumeration.RpcGetEnumResult
    - TermSrvEnumeration.RpcGetEnumResultEx
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: service-probe
title: The service manager was opened by a host that does not usually do so
title_zh: 非常用管理来源打开服务管理器（查询服务或试探管理员权限）
stage: discovery
techniques: [T1007, T1069.001]
by: [source.ip]
quiet: 24h
steps:
- match: {fengsui.rpc.operation|startswith: svcctl.ROpenSCManager}
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: share-sweep
title: A host listed the shares of many others
title_zh: 批量列举多台主机的共享
stage: discovery
techniques: [T1135]
by: [source.ip]
quiet: 24h
steps:
- match: {fengsui.rpc.operation|startswith: srvsvc.NetrShareEnum}
  bucket: {holds: 6, leak: 15s, distinct: destination.ip}
---
scenario: share-burst
title: A host listed the shares of several others at once
title_zh: 瞬间列举数台主机的共享
stage: discovery
techniques: [T1135]
by: [source.ip]
quiet: 24h
steps:
- match: {fengsui.rpc.operation|startswith: srvsvc.NetrShareEnum}
  bucket: {holds: 3, leak: 1s, distinct: destination.ip}
---
scenario: share-probe
title: Hidden shares were listed and tried by a host that does not usually do so
title_zh: 非常用管理来源列举共享后试探管理共享
stage: discovery
techniques: [T1135]
by: [source.ip]
within: 10s
quiet: 24h
steps:
- match: {fengsui.rpc.operation|startswith: srvsvc.NetrShareEnum}
# Explorer hides these shares. Tools try every share in the list, to see which they may read or write.
- match:
    fengsui.smb.command: [SMB2_COMMAND_TREE_CONNECT, SMB1_COMMAND_TREE_CONNECT_ANDX]
    fengsui.smb.share|endswith: ['\ADMIN$', '\C$']
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: endpoint-enumeration
title: RPC endpoints were listed by a host that does not usually do so
title_zh: 非常用管理来源列举 RPC 端点
stage: discovery
techniques: [T1046, T1007]
by: [source.ip]
quiet: 24h
steps:
# A client asks for the one interface that it needs, with ept_map.
- match:
    listed: {fengsui.rpc.operation: [epmapper.ept_lookup, mgmt.inq_if_ids]}
    profinet: {fengsui.dcerpc.rpc_version: '4.0'} # finds its devices in this way, over UDP
    condition: listed and not profinet
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: registry-read
title: The registry was read by a host that does not usually do so
title_zh: 非常用管理来源远程读取注册表
stage: discovery
techniques: [T1012]
by: [source.ip]
quiet: 24h
steps:
- match: {fengsui.rpc.operation: [winreg.BaseRegQueryValue, winreg.BaseRegEnumKey, winreg.BaseRegEnumValue]}
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: directory-privilege-search
title: Privileged accounts were searched for by a host that does not usually do so
title_zh: 非常用来源在目录中查找特权账户或可利用的配置
stage: discovery
techniques: [T1069.002, T1087.002, T1482]
by: [source.ip]
quiet: 24h
steps:
- match:
    admins:
    - fengsui.ldap.request.search_request.filter|re|i: '(name|cn|memberof[^=]*)=(cn=)?\*?((domain|enterprise|schema) admins|dnsadmins)'
    - fengsui.ldap.request.search_request.filter|re|i: '=cn=administrators,cn=builtin,|\(admincount>?=1\)|\(primarygroupid=512\)'
    # The numbers are the flags for delegation, for no pre-authentication and for no password.
    weak:
      fengsui.ldap.request.search_request.filter|re|i: '\.803:=(524288|16777216|4194304|32)\)|\((msds-allowedto(delegateto|actonbehalf\w+)|sidhistory)=\*\)'
    # A service is named with its host. A pattern such as */* or MSSQL* lists the accounts of many.
    services: {fengsui.ldap.request.search_request.filter|re|i: '(^|[^!])\(serviceprincipalname=(\*|[\w*]+/?\*)\)'}
    trusts: {fengsui.ldap.request.search_request.filter|re|i: '^(\(&)?\(objectclass=trusteddomain\)+$'}
    # Windows itself asks for certificate templates by objectCategory.
    templates: {fengsui.ldap.request.search_request.filter|re|i: '\(objectclass=pkicertificatetemplate\)|\(mspki-certificate-name-flag:'}
    condition: admins or weak or services or trusts or templates
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: directory-password-search
title: Stored passwords were searched for by a host that does not usually do so
title_zh: 非常用来源在目录中读取口令或密钥
stage: credentials
techniques: [T1552, T1555]
by: [source.ip]
quiet: 24h
steps:
- match:
    # A managed computer reads only the time at which its password expires.
    read:
      fengsui.ldap.request.search_request.attributes:
      - ms-Mcs-AdmPwd
      - msLAPS-Password
      - msLAPS-EncryptedPassword
      - msDS-ManagedPassword
      - msFVE-RecoveryPassword
    searched:
      fengsui.ldap.request.search_request.filter|re|i: '\((ms-mcs-admpwd\w*|mslaps-\w+|(unix)?userpassword)=\*\)|\((description|info|comment)=\*(pass|pwd)'
    federation:
      fengsui.ldap.request.search_request.base_object|contains: CN=ADFS,CN=Microsoft,CN=Program Data
      fengsui.ldap.request.search_request.attributes: thumbnailPhoto
    condition: read or searched or federation
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: directory-dump
title: The directory was listed by a host that does not usually do so
title_zh: 非常用来源导出目录中的全部用户、计算机或组
stage: discovery
techniques: [T1087.002, T1018]
by: [source.ip]
quiet: 24h
steps:
- match:
    domain: {fengsui.ldap.request.search_request.scope: 2, fengsui.ldap.request.search_request.base_object|startswith: DC=}
    # The filter names classes of objects and nothing else, except that it may leave out unused accounts.
    classes:
      fengsui.ldap.request.search_request.filter|re|i: '^([(&|!)]|(samaccounttype|objectcategory|objectclass)=\w+|(operatingsystem|dnshostname)=\*|useraccountcontrol:[\d.]+:=2\))+$'
    accounts:
      fengsui.ldap.request.search_request.filter|re|i: 'samaccounttype=|objectcategory=(user|person|computer|group|grouppolicycontainer)\)|objectclass=(user|computer)\)'
    permissions: {fengsui.ldap.request.search_request.attributes: nTSecurityDescriptor, fengsui.ldap.response_count|gte: 50}
    condition: domain and ((classes and accounts) or permissions)
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: account-change
title: A member or a right was added by a host that does not usually do so
title_zh: 非常用管理来源添加账户、组成员或权限
stage: foothold
techniques: [T1098, T1136]
by: [source.ip]
quiet: 24h
steps:
- match:
  - fengsui.rpc.operation|startswith: [samr.SamrAdd, samr.SamrCreateUserInDomain, lsarpc.LsarAddAccountRights]
  - fengsui.ldap.request.modify_request.attributes: member
    fengsui.ldap.request.modify_request.object|re|i: '^cn=[^,]*(admin|operators|remote )[^,]*,'
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: account-modification
title: An account's password or settings were set by a host that does not usually do so
title_zh: 非常用管理来源通过 SAMR 设置账户口令或属性
stage: foothold
techniques: [T1098]
by: [source.ip]
quiet: 24h
steps:
# The sizes also show when a call is encrypted. A hash needs 56 bytes, and a password, which signature 9106043 reports,
# over 535. A computer that joins the domain sets only its password and its flags, which are shorter than a hash.
- match:
    set: {fengsui.rpc.operation|startswith: samr.SamrSetInformationUser}
    hash:
    - {fengsui.dcerpc.req.stub_data_size|gte: 56, fengsui.dcerpc.req.stub_data_size|lte: 535}
    - {fengsui.smb.dcerpc.req.stub_data_size|gte: 56, fengsui.smb.dcerpc.req.stub_data_size|lte: 535}
    # If the bind was not seen, a call is known by its number and by the sizes of the request and the answer.
    unbound:
    - {fengsui.dcerpc.interfaces.uuid|exists: false, fengsui.dcerpc.res.stub_data_size: 4}
    - {fengsui.smb.dcerpc.interfaces.uuid|exists: false, fengsui.smb.dcerpc.res.stub_data_size: 4}
    reset:
    # These set a hash or a password alone, in NDR or NDR64.
    - {fengsui.dcerpc.opnum: [37, 58], fengsui.dcerpc.req.stub_data_size: &resetSizes [57, 59, 67, 539, 541, 549, 555, 557, 565]}
    - {fengsui.smb.dcerpc.opnum: [37, 58], fengsui.smb.dcerpc.req.stub_data_size: *resetSizes}
    # These set a password together with all other attributes.
    - {fengsui.dcerpc.opnum: [37, 58], fengsui.dcerpc.req.stub_data_size|gte: 720, fengsui.dcerpc.req.stub_data_size|lte: 1100}
    - {fengsui.smb.dcerpc.opnum: [37, 58], fengsui.smb.dcerpc.req.stub_data_size|gte: 720, fengsui.smb.dcerpc.req.stub_data_size|lte: 1100}
    # These change a password with two to six hashes.
    - {fengsui.dcerpc.opnum: 38, fengsui.dcerpc.req.stub_data_size: &changeSizes [92, 108, 124, 128, 140, 144, 156, 160, 176, 192]}
    - {fengsui.smb.dcerpc.opnum: 38, fengsui.smb.dcerpc.req.stub_data_size: *changeSizes}
    condition: (set and hash) or (unbound and reset)
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: replication-new-source
title: A controller was asked to replicate by a host that has never done so
title_zh: 新的来源向域控制器请求复制
level: high
stage: credentials
techniques: [T1003.006]
by: [destination.ip]
quiet: 24h
steps:
# The signatures take a client for a controller by the name in its ticket, for which any account may ask.
- match: {fengsui.rpc.operation: drsuapi.DRSGetNCChanges}
  habit: {of: source.ip}
---
scenario: delegation-change
title: Delegation or permissions were changed by a host that does not usually do so
title_zh: 非常用管理来源修改委派、登录密钥或目录权限
level: high
stage: foothold
techniques: [T1098, T1222.001]
by: [source.ip]
quiet: 24h
steps:
- match:
    fengsui.ldap.request.modify_request.attributes:
    - msDS-AllowedToActOnBehalfOfOtherIdentity
    - msDS-AllowedToDelegateTo
    - msDS-KeyCredentialLink
    - msDS-ManagedAccountPrecededByLink
    - altSecurityIdentities
    - nTSecurityDescriptor
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: adfs-export
title: The configuration of AD FS was exported by a host that does not usually do so
title_zh: 非常用来源导出 AD FS 配置
stage: credentials
techniques: [T1552.004]
by: [source.ip]
quiet: 24h
steps:
- match: {http.request.method: POST, url.path|startswith: /adfs/services/policystoretransfer, http.response.status_code: 200}
  habit: {of: destination.ip, learn_days: 0, remember: 1024}
---
scenario: coerced-login
title: A server logged in to the host that had just called it
title_zh: 服务器被调用后立即以机器账户回连（强制认证）
level: high
stage: credentials
techniques: [T1187]
by: [source.ip, destination.ip]
within: 10s
quiet: 24h
steps:
# Encrypted SMB 3 hides the call, but not the login that it causes.
- match:
  - fengsui.smb.encrypted: true
  - fengsui.rpc.operation|startswith: [efsrpc., netdfs., FileServerVssAgent., eventlog.ElfrOpenBELW, spoolss.RpcRemoteFindFirst]
# Members of a domain that know each other by name use Kerberos instead.
- by: [destination.ip, source.ip]
  match: {fengsui.smb.ntlmssp.user|endswith: $}
  habit: {of: fengsui.smb.ntlmssp.user, learn_days: 0}
---
scenario: ntlm-relay
title: A host passed one server's NTLM challenge on to another host
title_zh: NTLM 中继：主机把服务器的质询转给了另一台主机
level: high
stage: credentials
techniques: [T1557.001]
by: [source.ip, fengsui.smb.ntlmssp.challenge]
within: 10s
steps:
- match: {fengsui.smb.ntlmssp.challenge|exists: true}
- by: [destination.ip, fengsui.smb.ntlmssp.challenge]
  match: {fengsui.smb.ntlmssp.challenge|exists: true}
---
scenario: netlogon-repeats
title: A host keeps trying to open a secure channel (Zerologon)
title_zh: 反复尝试建立 Netlogon 安全通道（Zerologon）
level: high
stage: movement
techniques: [T1210, T1068]
by: [source.ip, destination.ip]
steps:
- match: &authenticate
  - fengsui.rpc.operation|startswith: netlogon.NetrServerAuthenticate
  # If the bind was not seen, the functions are known by their numbers and the fixed sizes of their answers.
  - {fengsui.dcerpc.interfaces.uuid|exists: false, fengsui.dcerpc.opnum: 15, fengsui.dcerpc.res.stub_data_size: 16}
  - {fengsui.dcerpc.interfaces.uuid|exists: false, fengsui.dcerpc.opnum: 26, fengsui.dcerpc.res.stub_data_size: 20}
  bucket: {holds: 12, leak: 3s}
---
scenario: netlogon-password-set
title: A machine password was set after many tries to open a secure channel (Zerologon)
title_zh: 反复尝试建立安全通道后设置机器口令（Zerologon）
level: critical
stage: movement
techniques: [T1210, T1098]
by: [source.ip, destination.ip]
within: 5m
steps:
- match: *authenticate
  bucket: {holds: 12, leak: 3s}
# This works when the arguments are encrypted. So is the status then, and the outcome stays unknown.
- match:
  - fengsui.rpc.operation: netlogon.NetrServerPasswordSet2
  - {fengsui.dcerpc.interfaces.uuid|exists: false, fengsui.dcerpc.opnum: 30, fengsui.dcerpc.res.stub_data_size: 16}
---
scenario: kerberos-spraying
title: Kerberos refused the passwords of several accounts at once
title_zh: Kerberos 口令喷洒
stage: credentials
techniques: [T1110.003]
by: [source.ip]
steps:
# In a small domain, a spray ends before it has tried the ten accounts that password-spraying waits for.
# Its list of names is a guess too, so unknown and disabled accounts count.
- match: &kerberosRefusal
  - {network.protocol: krb5, fengsui.login.result: [wrong_password, unknown_user]}
  - {fengsui.krb5.failed_request: KRB_AS_REQ, fengsui.krb5.error_code|contains: CLIENT_REVOKED}
  - {winlog.event_id: [4768, 4771], event.reason|startswith: [wrong password, unknown account, account disabled]}
  bucket: {holds: 4, leak: 5s, distinct: user.name}
---
scenario: kerberos-sprayed
title: Kerberos issued a ticket after it had refused several accounts
title_zh: Kerberos 口令喷洒后登录成功
level: high
stage: execution
techniques: [T1110.003, T1078.002]
by: [source.ip]
within: 2m
steps:
- match: *kerberosRefusal
  bucket: {holds: 4, leak: 5s, distinct: user.name}
- match: &kerberosTicket
    issued:
    - {network.protocol: krb5, fengsui.login.result: success}
    - {winlog.event_id: 4768, event.outcome: success}
    machine: {user.name|endswith: $}
    condition: issued and not machine
---
# Tools pause between accounts. A busy gateway can look the same, so the level is lower than that of kerberos-sprayed.
scenario: kerberos-slow-spray
title: Kerberos issued a ticket after it had refused five accounts within minutes
title_zh: Kerberos 在数分钟内拒绝五个账户后签发票据
stage: credentials
techniques: [T1110.003]
by: [source.ip]
within: 2m
quiet: 24h
steps:
- match: *kerberosRefusal
  bucket: {holds: 5, leak: 2m, distinct: user.name}
- match: *kerberosTicket
---
scenario: kerberos-enumeration
title: A host asked for the tickets of many accounts
title_zh: 通过 Kerberos 批量试探账户
stage: discovery
techniques: [T1087.002, T1558.004]
by: [source.ip]
quiet: 24h
steps:
- match: {fengsui.krb5.msg_type: KRB_AS_REQ}
  bucket: {holds: 15, leak: 1s, distinct: fengsui.krb5.cname}
---
scenario: service-ticket-sweep
title: A host asked for the tickets of many application services
title_zh: 批量申请应用服务的票据（Kerberoasting）
stage: credentials
techniques: [T1558.003]
by: [source.ip]
quiet: 24h
steps:
- match:
    request: {fengsui.krb5.msg_type: KRB_TGS_REQ}
    # These services run under machine accounts, whose passwords cannot be cracked.
    machine:
      fengsui.krb5.sname|re|i: '^(krbtgt|cifs|host|restrictedkrbhost|ldap|gc|dns|rpcss|rpc|http|wsman|termsrv|nfs|e3514235-[^/]+)/|\$(@|$)'
    condition: request and not machine
  bucket: {holds: 8, leak: 5s, distinct: fengsui.krb5.sname}
