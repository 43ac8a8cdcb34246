package accuracy

import (
	"fmt"

	"fengsui/capture/event"
)

const controller, secondController, manager, fileServer = "10.0.0.10", "10.0.0.11", "10.0.0.20", "10.0.0.12"

func (o *office) call(from, to string, operations ...string) {
	for _, operation := range operations {
		o.add("dcerpc", from, to, 49667, event.RPCOperation, operation)
		o.wait(0.1)
	}
}

func (o *office) searchDirectory(from, filter string, attributes ...string) {
	o.add("ldap", from, controller, 389, event.LDAPRequestSearchRequestBaseObject, "DC=corp,DC=test",
		event.LDAPRequestSearchRequestScope, 2, event.LDAPRequestSearchRequestFilter, filter,
		event.LDAPRequestSearchRequestAttributes, attributes)
}

func (o *office) writeFile(from, to, path string) {
	o.add("smb", from, to, 445, event.SMBCommand, "SMB2_COMMAND_WRITE", event.FilePath, path)
}

func (o *office) openPipe(from, to, name string) {
	o.add("smb", from, to, 445, event.SMBCommand, "SMB2_COMMAND_CREATE", event.SMBFilename, name)
}

func (o *office) postToWindows(from, to, path string) {
	o.add("http", from, to, 5985, event.HTTPRequestMethod, "POST", event.URLPath, path, event.HTTPResponseStatusCode, 200)
}

func (o *office) askForTicket(from, kind, client, service string) {
	o.add("krb5", from, controller, 88, event.KRB5MsgType, kind, event.KRB5Cname, client, event.KRB5Sname, service)
}

// useDomain makes a day's ordinary traffic of one PC in a Windows domain. It draws no random numbers, so that the
// rest of the day does not depend on it.
func (o *office) useDomain(n int) {
	me, user := desk(n), person(n)
	o.at(8 + float64(n%60)/60)
	o.call(me, controller, "netlogon.NetrServerReqChallenge", "netlogon.NetrServerAuthenticate3", "drsuapi.DRSCrackNames",
		"lsarpc.LsarLookupNames", "samr.SamrLookupNamesInDomain", "samr.SamrGetGroupsForUser")
	o.askForTicket(me, "KRB_AS_REQ", user, "krbtgt/CORP.TEST")
	for _, service := range []string{"ldap/dc1", "cifs/dc1", "cifs/files", "host/print", "HTTP/portal", "MSSQLSvc/db:1433"} {
		o.askForTicket(me, "KRB_TGS_REQ", "", service)
	}
	o.searchDirectory(me, "(&(objectCategory=person)(objectClass=user)(sAMAccountName="+user+"))", "memberOf")
	o.searchDirectory(me, "(|(distinguishedName=OU=Desks,DC=corp,DC=test))", "gPLink", "nTSecurityDescriptor")
	o.searchDirectory(me, "(objectCategory=pKICertificateTemplate)", "msPKI-Certificate-Name-Flag")
	o.searchDirectory(me, "(objectClass=*)", "ms-Mcs-AdmPwdExpirationTime")
	o.add("smb", me, controller, 445, event.SMBEncrypted, "true")
	o.add("smb", me, fileServer, 445, event.SMBNtlmsspChallenge, fmt.Sprintf("%016x", n))
	o.add("smb", me, fileServer, 445, event.SMBNtlmsspUser, fmt.Sprintf("PC%d$", n))
	o.call(me, fileServer, "srvsvc.NetrShareEnum", "srvsvc.NetrShareGetInfo", "wkssvc.NetrWkstaGetInfo",
		"spoolss.RpcOpenPrinterEx", "spoolss.RpcRemoteFindFirstPrinterChangeNotificationEx")
	o.writeFile(me, fileServer, `\\files\public\tools\setup.exe`)
	o.postToWindows(me, manager, "/wsman/subscriptions/7A1C/1")

	// The management server takes inventory of every PC, and updates its agent there.
	o.at(10 + float64(n)/600)
	o.call(manager, me, "IWbemServices.ExecQuery", "IWbemServices.ExecMethod", "wkssvc.NetrWkstaUserEnum",
		"svcctl.ROpenSCManagerW", "svcctl.RStartServiceW")
	o.writeFile(manager, me, `\\pc\ADMIN$\agent\update.exe`)
	if n == 0 {
		o.call(secondController, controller, "drsuapi.DRSGetNCChanges")
		o.searchDirectory(portal, "(&(objectCategory=person)(objectClass=user))", "mail")
	}
}

// domainCalls lists the calls by which the attacks of a scenario are made, one for each try in turn.
var domainCalls = map[string][]string{
	"wmi-execution":     {"IWbemServices.ExecMethod", "IWbemServices.ExecMethodAsync"},
	"wmi-subscription":  {"IWbemServices.PutInstance", "IWbemServices.PutInstanceAsync", "IWbemServices.PutClass"},
	"dcom-execution":    {"IDispatch.Invoke"},
	"service-control":   {"svcctl.RStartServiceW", "svcctl.RChangeServiceConfigA", "svcctl.RChangeServiceConfig2W"},
	"task-control":      {"ITaskSchedulerService.SchRpcRun", "ITaskSchedulerService.SchRpcEnableTask"},
	"registry-write":    {"winreg.BaseRegSetValue", "winreg.BaseRegRestoreKey", "winreg.BaseRegDeleteValue"},
	"registry-read":     {"winreg.BaseRegQueryValue", "winreg.BaseRegEnumKey", "winreg.BaseRegEnumValue"},
	"desktop-shadowing": {"SessEnvPublicRpc.RpcShadow2"},
	"account-enumeration": {
		"samr.SamrEnumerateUsersInDomain", "samr.SamrQueryDisplayInformation3", "samr.SamrGetMembersInAlias",
		"lsarpc.LsarEnumerateAccountsWithUserRight", "samr.SamrLookupNamesInDomain",
	},
	"endpoint-enumeration": {"epmapper.ept_lookup", "mgmt.inq_if_ids"},
	"session-enumeration":  {"srvsvc.NetrSessionEnum", "wkssvc.NetrWkstaUserEnum", "winreg.OpenUsers"},
	"service-probe":        {"svcctl.ROpenSCManagerW", "svcctl.ROpenSCManagerA", "svcctl.ROpenSCManager2"},
	"account-change":       {"samr.SamrAddMemberToGroup", "samr.SamrAddMemberToAlias", "lsarpc.LsarAddAccountRights"},
}

// domainFilters is like domainCalls, for searches of the directory.
var domainFilters = map[string][]string{
	"directory-privilege-search": {
		"(&(objectCategory=group)(name=Domain Admins))", "(adminCount=1)", "(&(objectClass=user)(servicePrincipalName=*))",
		"(userAccountControl:1.2.840.113556.1.4.803:=4194304)", "(msDS-AllowedToDelegateTo=*)", "(objectClass=trustedDomain)",
		"(objectclass=pkicertificatetemplate)", "(memberOf:1.2.840.113556.1.4.1941:=CN=Enterprise Admins,CN=Users,DC=corp)",
		"(primaryGroupID=512)", "(name=*adm*)",
	},
	"directory-password-search": {
		"(ms-Mcs-AdmPwd=*)", "(&(objectCategory=computer)(msLAPS-EncryptedPassword=*))", "(description=*pass*)", "(userPassword=*)",
	},
	"directory-dump": {
		"(samAccountType=805306368)", "(objectCategory=computer)", "(&(objectCategory=person)(objectClass=user))",
		"(|(samAccountType=268435456)(samAccountType=536870912))", "(sAMAccountName=a*)",
	},
}

// attackDomain makes try n of an attack within a Windows domain.
func (o *office) attackDomain(name string, n int) {
	me, target, slow := desk(n), desk(100+n), float64(int(1)<<n)
	pick := func(list ...string) string { return list[n%len(list)] }
	if calls := domainCalls[name]; calls != nil {
		o.call(me, target, pick(calls...))
	}
	if filters := domainFilters[name]; filters != nil {
		o.searchDirectory(me, pick(filters...))
	}
	switch name {
	case "winrm-session":
		o.postToWindows(me, target, pick("/wsman", "/WSMAN", "/wsman/"))
	case "admin-share-write":
		o.writeFile(me, target, pick(`\\pc\ADMIN$\a.tmp`, `\\pc\C$\Windows\Tasks\a.xml`, `\\pc\d$\tools\a.ps1`,
			`\Windows\Temp\a.bat`, `\\pc\C$\Users\li\a.dat`))
	case "share-sweep":
		o.every(slow/10, 20, func(i int) { o.call(me, desk(20+i), "srvsvc.NetrShareEnum") })
	case "share-burst":
		o.every(slow/200, 4, func(i int) { o.call(me, desk(20+i), "srvsvc.NetrShareEnum") })
	case "share-probe":
		o.call(me, target, "srvsvc.NetrShareEnum")
		o.wait(slow / 20)
		o.add("smb", me, target, 445, event.SMBCommand, "SMB2_COMMAND_TREE_CONNECT", event.SMBShare, pick(`\\pc\ADMIN$`, `\\pc\c$`))
	case "netlogon-password-set":
		o.every(slow/50, 40, func(int) { o.call(me, controller, "netlogon.NetrServerAuthenticate3") })
		o.call(me, controller, "netlogon.NetrServerPasswordSet2")
	case "kerberos-spraying":
		o.every(slow/50, 6, func(i int) {
			o.add("krb5", me, controller, 88, event.NetworkProtocol, "krb5", event.LoginResult, "wrong_password", event.UserName, person(i))
		})
	case "kerberos-sprayed":
		o.sprayKerberos(me, slow/50)
	case "kerberos-slow-spray":
		// The quick sprays have raised this scenario too, so it is quiet about their hosts.
		o.sprayKerberos(desk(tries+n), slow/4)
	case "account-modification":
		o.add("dcerpc", me, controller, 49667, event.RPCOperation, "samr.SamrSetInformationUser2", event.DCERPCReqStubDataSize, 59)
	case "replication-new-source":
		o.every(24*3600, 9, func(int) { o.call(secondController, target, "drsuapi.DRSGetNCChanges") })
		o.call(me, target, "drsuapi.DRSGetNCChanges")
	case "tool-pipe":
		o.openPipe(me, target, pick("msagent_4f", "ntsvcs_a1", "lsadump", "msf-pipe", "updates"))
	case "remote-shell-pipe":
		o.openPipe(me, target, pick("PSEXESVC", "svc-PC1-7-stdin", "ahexec"))
	case "delegation-change":
		o.add("ldap", me, controller, 389, event.LDAPRequestModifyRequestAttributes,
			pick("msDS-AllowedToActOnBehalfOfOtherIdentity", "msDS-KeyCredentialLink", "ntsecuritydescriptor"))
	case "adfs-export":
		o.postToWindows(me, portal, "/adfs/services/policystoretransfer")
	case "coerced-login":
		o.call(me, controller, pick("efsrpc.EfsRpcOpenFileRaw", "netdfs.NetrDfsRemoveStdRoot", "eventlog.ElfrOpenBELW"))
		o.wait(slow / 20)
		o.add("smb", controller, me, 445, event.SMBNtlmsspUser, "DC1$")
	case "ntlm-relay":
		o.add("smb", me, fileServer, 445, event.SMBNtlmsspChallenge, "8f1a334c9b6e7d02")
		o.wait(slow / 100)
		o.add("smb", target, me, 445, event.SMBNtlmsspChallenge, "8f1a334c9b6e7d02")
	case "netlogon-repeats":
		o.every(slow/50, 40, func(int) { o.call(me, controller, "netlogon.NetrServerAuthenticate3") })
	case "kerberos-enumeration":
		o.every(slow/200, 60, func(i int) { o.askForTicket(me, "KRB_AS_REQ", person(i), "krbtgt/CORP.TEST") })
	case "service-ticket-sweep":
		o.every(slow/50, 20, func(i int) { o.askForTicket(me, "KRB_TGS_REQ", "", fmt.Sprint("MSSQLSvc/db", i)) })
	}
}

// sprayKerberos tries six accounts with a pause of some seconds, and guesses the last one's password.
func (o *office) sprayKerberos(from string, pause float64) {
	results := []string{"unknown_user", "wrong_password", "unknown_user", "unknown_user", "wrong_password", "success"}
	o.every(pause, len(results), func(i int) {
		o.add("krb5", from, controller, 88, event.NetworkProtocol, "krb5", event.LoginResult, results[i], event.UserName, person(i))
	})
}
