package accuracy

import (
	"cmp"
	"net/netip"
	"strconv"
	"testing"

	"fengsui/analyze/alert"
	"fengsui/analyze/builtin"
	"fengsui/analyze/builtin/catalog"
	"fengsui/analyze/correlate"
	"fengsui/analyze/dnswatch"
	"fengsui/analyze/engine"
	"fengsui/analyze/scenario"
	"fengsui/analyze/signature"
	"fengsui/internal/testenv"
	"fengsui/node/siem/behavior"
)

// The captures must be found by what the intruder does to the other host, whatever controls the intruder's own host.
func TestDomainAttacksAreFoundByTechnique(t *testing.T) {
	testenv.System(t, "the captures beside the repository")
	const otrf, petitPotam = "recordings-network/otrf-", "recordings-network/corelight-petitpotam-PatchedDCAuthenticatedTryWith"
	const intruder = "172.18.39.5"
	set := catalog.Select(func(d *builtin.Detection) bool { return d.Category != "attack-framework" })
	rules, refused := signature.Compile([]signature.Source{{Name: catalog.Source, Text: set.Signatures}}, signature.Options{})
	if len(refused) > 0 {
		t.Fatal(refused)
	}
	for _, c := range []struct{ file, detection, attacker string }{
		{otrf + "covenant_sharpwmi_create_dcerpc_wmi.pcap", "wmi-execution", intruder},
		{otrf + "empire_wmi_dcerpc_wmi_IWbemServices_ExecMethod.pcap", "wmi-execution", intruder},
		{otrf + "empire_msbuild_dcerpc_wmi_smb.pcap", "wmi-execution", intruder},
		{otrf + "covenant_wmi_remote_event_subscription_ActiveScriptEventConsumers.pcap", "wmi-subscription", intruder},
		{otrf + "covenant_wmi_wbemcomn_dll_hijack.pcap", "admin-share-write", intruder},
		{otrf + "covenant_sharpsc_create_dcerpc_smb_svcctl.pcap", "9105002", intruder},
		{otrf + "covenant_sharpsc_start_dcerpc_smb_svcctl.pcap", "service-control", intruder},
		{otrf + "covenant_sc_query_dcerpc_smb_svcctl.pcap", "service-probe", intruder},
		{otrf + "empire_find_localadmin_smb_svcctl_OpenSCManager.pcap", "service-probe", intruder},
		{otrf + "empire_psremoting_stager.pcap", "winrm-session", intruder},
		{otrf + "empire_shell_samr_EnumDomainUsers.pcap", "account-enumeration", intruder},
		{otrf + "covenant_getdomaingroup_ldap_searchrequest_domain_admins.pcap", "directory-privilege-search", intruder},
		{otrf + "mimikatz_CVE-2020-1472_Unauthenticated_NetrServerAuthenticate2.pcap", "netlogon-repeats", intruder},
		{otrf + "aadinternals_export_adfsdatabaseconfig_remotely.pcapng", "adfs-export", "192.168.2.6"},
		{petitPotam + "AllVulnerableRPCFunctions.pcapng", "coerced-login", "192.168.0.15"},
		{petitPotam + "RpcEncryptFileSrv.pcapng", "coerced-login", "192.168.0.15"},
		{"recordings-network/malcolm-EternalSafety-eternalromance-success-2008r2.pcap", "9104007", "10.99.99.8"},
		{"pcaps/otrf-empire_smbexec_dcerpc_smb_svcctl.pcap", "9105001", intruder},
		{"pcaps/otrf-purplesharp_ad_playbook_I.pcap", "winrm-session", intruder},
		{"pcaps/otrf-covenant_dcsync_dcerpc_drsuapi_DsGetNCChanges.pcap", "9106002", intruder},
	} {
		found := false
		emit := func(a *alert.Alert) {
			id := cmp.Or(a.Rule, strconv.FormatUint(uint64(a.SID), 10))
			if id != c.detection || a.Level() > alert.Medium {
				return
			}
			found = true
			attacker := a.End(correlate.RolesOf(a, nil).Attacker).Addr()
			if attacker.String() != c.attacker {
				t.Errorf("%s: %s names %s as the attacker, want %s", c.file, id, attacker, c.attacker)
			}
		}
		site := scenario.Site{Inside: netip.Addr.IsPrivate}
		evaluator := scenario.NewDetector(set.Scenarios, site, must(dnswatch.Shipped()), &scenario.Memory{}).NewJudge(emit)
		packets := engine.New(&engine.Ruleset{Detectors: []engine.Detector{signature.NewDetector(rules, &signature.Shared{})}})
		if err := behavior.Play(t.Context(), testenv.Data(t, c.file), sink(evaluator.Event), packets.NewWorker(emit)); err != nil {
			t.Fatal(err)
		}
		if !found {
			t.Errorf("%s: no alert of %s", c.file, c.detection)
		}
	}
}
