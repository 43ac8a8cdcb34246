package scenario

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"fengsui/capture/event"
)

const (
	pcToServer = "source.ip=10.0.0.1 destination.ip=10.0.0.2 "
	serverToPC = "source.ip=10.0.0.2 destination.ip=10.0.0.1 "
	rpcCall    = pcToServer + "fengsui.rpc.operation="
)

func detectorFor(t *testing.T, all []*Scenario, name string, memory *Memory) *Detector {
	t.Helper()
	list := slices.DeleteFunc(slices.Clone(all), func(s *Scenario) bool { return s.Name != name })
	if len(list) != 1 {
		t.Fatalf("no scenario %s", name)
	}
	return detector(t, list, memory)
}

// The near miss of each case is its last event with one part replaced.
func TestDomainScenariosAndTheirNearMisses(t *testing.T) {
	const (
		search = pcToServer + "fengsui.ldap.request.search_request."
		dump   = search + "scope=2 fengsui.ldap.request.search_request.base_object=DC=corp " +
			"fengsui.ldap.request.search_request.filter="
		modify    = pcToServer + "fengsui.ldap.request.modify_request.attributes="
		post      = pcToServer + "http.request.method=POST http.response.status_code=200 url.path="
		write     = pcToServer + "fengsui.smb.command=SMB2_COMMAND_WRITE file.path="
		challenge = "fengsui.smb.ntlmssp.challenge=8f1a"
		shares    = "source.ip=10.0.0.1 fengsui.rpc.operation=srvsvc.NetrShareEnum destination.ip=10.0.1."
		logon     = pcToServer + "fengsui.krb5.msg_type=KRB_AS_REQ fengsui.krb5.cname=user"
		ticket    = pcToServer + "fengsui.krb5.msg_type=KRB_TGS_REQ fengsui.krb5.sname=MSSQLSvc/db"
		unbound   = pcToServer + "fengsui.dcerpc.opnum=15 fengsui.dcerpc.res.stub_data_size=16"
		connect   = pcToServer + "fengsui.smb.command=SMB2_COMMAND_TREE_CONNECT fengsui.smb.share="
		refused   = pcToServer + "network.protocol=krb5 fengsui.login.result=wrong_password user.name=user"
		excel     = pcToServer + "fengsui.dcerpc.request=REQUEST fengsui.dcerpc.interfaces.uuid=000208d5-0000-0000-c000-000000000046"

		outward      = "source.ip=10.0.0.1 destination.ip=45.0.0.2 "
		industrial   = "fengsui.tunnel.inner=iec104"
		handler      = post + "/uploads/index.php url.query="
		npm          = "source.ip=45.0.0.1 destination.ip=10.0.0.2 http.response.status_code=404 user_agent.original=npm/10 url.path=/word"
		unboundReset = pcToServer + "fengsui.smb.dcerpc.opnum=58 fengsui.smb.dcerpc.req.stub_data_size=557 " +
			"fengsui.smb.dcerpc.res.stub_data_size=4"
	)
	shipped := read(t, AllShipped)
	for _, c := range []struct {
		name                    string
		before                  []*event.Event
		last, part, replacement string
	}{
		{"wmi-execution", nil, rpcCall + "IWbemServices.ExecMethod", "Method", "Query"},
		{"wmi-execution", nil, pcToServer + "fengsui.dcerpc.opnum=24 fengsui.dcerpc.object=a", "object", "endpoint"},
		{"wmi-subscription", nil, rpcCall + "IWbemServices.PutInstance", "PutInstance", "GetObject"},
		{"dcom-execution", nil, rpcCall + "IDispatch.Invoke", "Invoke", "GetIDsOfNames"},
		{"service-control", nil, rpcCall + "svcctl.RStartServiceW", "RStartService", "ROpenSCManager"},
		{"task-control", nil, rpcCall + "ITaskSchedulerService.SchRpcRun", "Run", "EnumTasks"},
		{"winrm-session", nil, post + "/wsman", "/wsman", "/wsman/subscriptions/1"},
		{"winrm-session", nil, post + "/wsman", "200", "401"},
		{"registry-write", nil, rpcCall + "winreg.BaseRegSetValue", "Set", "Query"},
		{"admin-share-write", nil, write + `\\pc\C$\Windows\Tasks\a.xml`, `Windows\Tasks`, `Users\li`},
		{"admin-share-write", nil, write + `\\pc\D$\a.ps1`, "D$", "public"},
		{"desktop-shadowing", nil, rpcCall + "SessEnvPublicRpc.RpcShadow2", "SessEnvPublicRpc", "other"},
		{"account-enumeration", nil, rpcCall + "samr.SamrGetMembersInAlias", "MembersInAlias", "AliasMembership"},
		{"session-enumeration", nil, rpcCall + "wkssvc.NetrWkstaUserEnum", "UserEnum", "GetInfo"},
		{"service-probe", nil, rpcCall + "svcctl.ROpenSCManager2", "svcctl.ROpenSCManager2", "spoolss.RpcOpenPrinterEx"},
		{"share-sweep", series(5, 0, shares+"#"), shares + "9", "1.9", "1.1"},
		{"directory-privilege-search", nil, search + "filter=(&(cn=*)(servicePrincipalName=*))", "Name=*", "Name=cifs/a"},
		{"directory-privilege-search", nil, search + "filter=(userAccountControl:1.2.840.113556.1.4.803:=524288)", "524288", "2"},
		{"directory-password-search", nil, search + "attributes=ms-mcs-admpwd", "pwd", "pwdexpirationtime"},
		{"directory-dump", nil, dump + "(&(objectCategory=person)(objectClass=user))", "user)", "user)(cn=li)"},
		{"account-change", nil, modify + "member fengsui.ldap.request.modify_request.object=CN=Administrators,DC=a", "Administrators", "Sales"},
		{"delegation-change", nil, modify + "msDS-KeyCredentialLink", "msDS-KeyCredentialLink", "telephoneNumber"},
		{"adfs-export", nil, post + "/adfs/services/policystoretransfer", "policystoretransfer", "trust/mex"},
		{"coerced-login", series(1, 0, pcToServer+"fengsui.smb.encrypted=true"), serverToPC + "fengsui.smb.ntlmssp.user=DC1$", "DC1$", "li"},
		{"coerced-login", series(1, 0, rpcCall+"efsrpc.EfsRpcOpenFileRaw"), serverToPC + "fengsui.smb.ntlmssp.user=DC1$", "0.1", "0.3"},
		{"ntlm-relay", series(1, 0, pcToServer+challenge), "source.ip=10.0.0.3 destination.ip=10.0.0.1 " + challenge, "8f1a", "77c0"},
		{"ntlm-relay", series(1, 0, pcToServer+challenge), "source.ip=10.0.0.3 destination.ip=10.0.0.1 " + challenge, "0.1", "0.2"},
		{"netlogon-repeats", series(11, 0, unbound), unbound, "=16", "=24"},
		{"netlogon-password-set", series(12, 0, unbound), rpcCall + "netlogon.NetrServerPasswordSet2", "0.1", "0.3"},
		{"share-burst", series(2, 0, shares+"#"), shares + "9", "1.9", "1.1"},
		{"share-probe", series(1, 0, shares+"#"), connect + `\\pc\ADMIN$`, "ADMIN$", "public"},
		{"endpoint-enumeration", nil, rpcCall + "epmapper.ept_lookup fengsui.dcerpc.rpc_version=5.0", "5.0", "4.0"},
		{"registry-read", nil, rpcCall + "winreg.BaseRegQueryValue", "QueryValue", "OpenKey"},
		{"dcom-execution", nil, excel, "000208d5", "00000131"},
		{"directory-privilege-search", nil, search + "filter=(servicePrincipalName=*/*)", "*/*", "*/db1"},
		{"directory-privilege-search", nil, search + "filter=(servicePrincipalName=MSSQL*)", "MSSQL*", "MSSQLSvc/db1*"},
		{"kerberos-spraying", series(3, 0, refused+"#"), refused + "9", "user9", "user1"},
		{"kerberos-spraying", series(3, 0, refused+"#"), refused + "9", "wrong_password", "other_failure"},
		{"account-modification", nil, rpcCall + "samr.SamrSetInformationUser2 fengsui.dcerpc.req.stub_data_size=59", "59", "28"},
		{"account-modification", nil, unboundReset, "557", "600"},
		{"remote-driven-inside", nil, pcToServer + "fengsui.tunnel.sign=driven destination.port=2404", "driven", "driven " + industrial},
		{"remote-driven-inside", nil, pcToServer + "fengsui.tunnel.sign=driven destination.port=80 destination.domain=lan", "lan", "qq.com"},
		{"remote-driven", nil, outward + industrial + " fengsui.tunnel.sign=driven destination.port=443", "443", "2404"},
		{"reverse-tunnel", nil, outward + "fengsui.tunnel.sign=reversed fengsui.tunnel.inner=ssh destination.port=4334", "45.", "10."},
		{"web-shell-commands", series(1, 0, handler+"c=whoami"), handler + "c=ipconfig", "c=ipconfig", "f=ipconfig.txt"},
		{"web-scan", series(24, 0, npm+"#"), npm + "x", "45.", "10."},
		{"kerberos-enumeration", series(14, 0, logon+"#"), logon + "99", "99", "1"},
		{"service-ticket-sweep", series(7, 0, ticket+"#"), ticket + "99", "MSSQLSvc", "cifs"},
	} {
		match := append(slices.Clone(c.before), at(0, c.last))
		if play(detectorFor(t, shipped, c.name, &Memory{}), match...) == "" {
			t.Errorf("%s misses %s", c.name, c.last)
		}
		nearMiss := strings.Replace(c.last, c.part, c.replacement, 1)
		if play(detectorFor(t, shipped, c.name, &Memory{}), append(slices.Clone(c.before), at(0, nearMiss))...) != "" {
			t.Errorf("%s fires on %s", c.name, nearMiss)
		}
	}
}

func TestAManagementServerMakesOneFindingADayUntilItIsUsual(t *testing.T) {
	const call = "fengsui.rpc.operation=IWbemServices.ExecMethod source.ip=%s destination.ip=10.1.0.%d"
	const finding = "[destination.ip 10.1.0.1 is not yet usual]"
	shipped, memory := read(t, AllShipped), &Memory{}
	for today, want := range []string{finding, finding, "", ""} {
		var calls []*event.Event
		for pc := 1; pc <= 200; pc++ {
			calls = append(calls, at(today*day+pc, fmt.Sprintf(call, "10.0.0.20", pc)))
		}
		if got := play(detectorFor(t, shipped, "wmi-execution", memory), calls...); got != want {
			t.Errorf("day %d: got %q, want %q", today+1, got, want)
		}
		// The node restarts every night.
		saved, err := memory.Save()
		if err != nil {
			t.Fatal(err)
		}
		memory = &Memory{}
		if err := memory.Restore(saved); err != nil {
			t.Fatal(err)
		}
	}
	newTarget := at(4*day, fmt.Sprintf(call, "10.0.0.20", 201))
	newSource := at(4*day, fmt.Sprintf(call, "10.0.0.21", 1))
	want := "[destination.ip 10.1.0.201 is not yet usual]" + finding
	if got := play(detectorFor(t, shipped, "wmi-execution", memory), newTarget, newSource); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestReplicationIsExcusedByHistory(t *testing.T) {
	const call = rpcCall + "drsuapi.DRSGetNCChanges"
	d := detectorFor(t, read(t, AllShipped), "replication-new-source", &Memory{})
	if got := play(d, series(9, day, call)...); got != "" {
		t.Errorf("the usual partner: got %q, want no alert", got)
	}
	if play(d, at(9*day, strings.Replace(call, "0.1", "0.7", 1))) == "" {
		t.Error("a new source: got no alert, want one")
	}
}
