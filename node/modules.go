package node

import (
	"fengsui/federation/fsm"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/agent/agentmod"
	"fengsui/node/feature/appaudit/appauditmod"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/cloud/cloudmod"
	"fengsui/node/feature/compromise/compromisemod"
	"fengsui/node/feature/datasec/datasecmod"
	"fengsui/node/feature/doctor/doctormod"
	"fengsui/node/feature/filescan/filescanmod"
	"fengsui/node/feature/handback/handbackmod"
	"fengsui/node/feature/honeypot/honeypotmod"
	"fengsui/node/feature/hosts/hostsmod"
	"fengsui/node/feature/inuse/inusemod"
	"fengsui/node/feature/notices/noticesmod"
	"fengsui/node/feature/platformdata/platformdatamod"
	"fengsui/node/feature/remotemgmt/remotemgmtmod"
	"fengsui/node/feature/response/responsemod"
	"fengsui/node/feature/retrohunt/retrohuntmod"
	"fengsui/node/feature/sitetable/sitetablemod"
	"fengsui/node/feature/storecatalog/storecatalogmod"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/feature/updates/updatesmod"
	"fengsui/node/feature/upstream/upstreammod"
	"fengsui/node/feature/vulnmgmt/vulnmgmtmod"
	"fengsui/node/feature/website/websitemod"
	"fengsui/node/module"
	"fengsui/node/siem/blocking/blockingmod"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/siem/detection/alerting/alertingmod"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/forward/forwardmod"
	"fengsui/node/siem/hunting/huntingmod"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records/recordsmod"
	"fengsui/node/siem/relays/relaysmod"
	"fengsui/node/siem/search/searchmod"
	"fengsui/node/siem/sensor/sensormod"
	"fengsui/node/siem/settings/settingsmod"
	"fengsui/node/site/availability/availabilitymod"
	"fengsui/node/site/backup/backupmod"
	"fengsui/node/site/clockmod"
	"fengsui/node/site/damagemod"
	"fengsui/node/site/mesh"
	"fengsui/node/site/policy/policymod"
	"fengsui/node/site/rollingupgrade/upgrademod"
	"fengsui/node/site/storagemod"
	"fengsui/node/site/thirdparty/thirdpartymod"
	"fengsui/node/site/tree"
	"fengsui/node/site/tree/foldermod"
	"fengsui/node/site/tree/treemod"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/compromise/verdictmod"
	"fengsui/node/soc/dashboard/dashboardmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/exchange/exchangemod"
	"fengsui/node/soc/plan/planmod"
	"fengsui/node/soc/regionmap/regionmapmod"
	"fengsui/node/soc/report/reportmod"
	"fengsui/node/soc/triage/triagemod"
	"fengsui/node/soc/worklist/worklistmod"
)

// assemble creates a node's modules, in the order in which they open. The arguments of each constructor are the earlier
// modules that it depends on.
func assemble(opt Options) *Node {
	n := &Node{opt: opt}
	// The site layer: replication, storage, and the links to other sites. n.damage watches for damaged files, and
	// n.platforms connects other vendors' platforms.
	n.mesh = addModule(n,
		mesh.New(opt.listTables, mesh.Options{Raft: n.opt.Raft, Retry: n.opt.LedgerRetry, Socket: n.opt.Socket}))
	n.storage = addModule(n, storagemod.New(n.mesh))
	n.damage = addModule(n, damagemod.New(n.mesh, n.storage))
	addModule(n, clockmod.New(n.mesh))
	n.tree = addModule(n, tree.New(n.mesh))
	addModule(n, treemod.New(n.tree))
	addModule(n, foldermod.New(n.tree))
	n.platforms = addModule(n, thirdpartymod.New(n.mesh, n.tree))
	n.policy = addModule(n, policymod.New(n.tree))
	n.backups = addModule(n, backupmod.New(n.mesh, n.storage, n.tree))
	addModule(n, upgrademod.New(n.mesh, n.tree))
	availability := addModule(n, availabilitymod.New())

	// The SIEM layer: collection, detection, storage and search of events. The accounts module is among them.
	masking := addModule(n, maskingmod.New(n.platforms, n.policy))
	n.records = addModule(n, recordsmod.New(n.tree, masking, n.platforms))
	addModule(n, accounts{n})
	n.settings = addModule(n, settingsmod.New())
	enrichment := addModule(n, enrichmod.New())
	n.events = addModule(n, eventsmod.New(n.mesh, masking, n.records))
	n.detection = addModule(n, detectionmod.New(n.tree, n.policy, n.settings, enrichment))
	blocking := addModule(n, blockingmod.New(n.mesh, n.tree, n.policy, n.settings, enrichment, masking))
	blocking.Firewall = n.opt.Firewall
	relays := addModule(n, relaysmod.New(n.tree, enrichment, n.detection))
	n.alerting = addModule(n, alertingmod.New(masking, enrichment, n.detection))
	n.sensor = addModule(n, sensormod.New(n.policy, n.settings, enrichment, n.events, n.detection, n.alerting, n.backups))
	n.collector = addModule(n,
		collectormod.New(n.mesh, n.policy, masking, n.settings, enrichment, n.events, n.detection, n.alerting, n.sensor))
	search := addModule(n, searchmod.New(n.tree, n.policy, masking, n.records, n.events))
	addModule(n, huntingmod.New(search))
	n.forward = addModule(n, forwardmod.New(masking, n.records, n.events))

	// The security operations (SOC) layer: notification, triage, cases and reports.
	dispatch := addModule(n, dispatchmod.New(masking, n.records, enrichment))
	triage := addModule(n,
		triagemod.New(n.mesh, n.tree, n.policy, masking, n.records, enrichment, n.events, n.detection,
			blocking, n.sensor, dispatch))
	triage.HistoryBytes = opt.HistoryBytes
	relays.Hooks.SurveyScanner = triage.SurveyScanner
	relays.Hooks.MarkScannerAlerts = triage.MarkScannerAlerts
	relays.Hooks.ReopenScannerAlerts = triage.ReopenScannerAlerts
	verdicts := addModule(n, verdictmod.New(n.tree, masking, n.records, enrichment, blocking, search, dispatch, triage))
	relays.Hooks.ListClaimants = verdicts.ListClaimants
	cases := addModule(n, casesmod.New(n.tree, n.policy, masking, n.records, dispatch, triage, verdicts))
	addModule(n, planmod.New())
	addModule(n, regionmapmod.New())
	addModule(n, exchangemod.New(cases))
	reports := addModule(n, reportmod.New(n.tree, n.records, blocking, search, dispatch, triage, verdicts, cases))
	search.Hooks.DailyTotals = reports
	addModule(n, dashboardmod.New(n.tree, n.policy, n.records, dispatch, reports))
	work := addModule(n, worklistmod.New(n.tree, n.policy, blocking, triage, verdicts, cases, reports))

	// The features, which build on the layers above.
	intel := addModule(n, threatintelmod.New(n.tree, n.policy, n.events, n.detection, dispatch, masking, n.records,
		triage, cases))
	addModule(n, updatesmod.New(n.tree, n.policy, intel))
	assets := addModule(n, assetsmod.New(n.policy, enrichment, n.events, n.detection, search, dispatch, triage, verdicts, cases))
	assets.FillOnboarding(n.collector.ListLiveSenders)
	n.detection.CountIntelWith(func() int { return intel.Service.CountInForce() })
	addModule(n,
		compromisemod.New(n.policy, masking, n.detection, blocking, dispatch, triage, verdicts, cases, intel, work))
	hunts := addModule(n, retrohuntmod.New(n.tree, n.policy, masking, enrichment, n.detection, search, triage, intel, verdicts))
	vulns := addModule(n,
		vulnmgmtmod.New(n.policy, enrichment, n.detection, dispatch, triage, cases, intel, assets, verdicts, n.tree))
	notices := addModule(n, noticesmod.New(n.tree, blocking, search, verdicts, cases, intel, hunts, vulns))
	work.Hooks.IsReplyOutdated = notices.IsReplyOutdated
	// The report module is created earlier, so it receives these dependencies through hooks.
	reports.Hooks.Risk = vulns
	reports.Hooks.EachTimeInService = availability.EachTimeInService
	clouds := addModule(n, cloudmod.New(n.records, enrichment, n.events, n.detection, n.collector, dispatch, assets))
	websites := addModule(n, websitemod.New(n.tree, n.policy, enrichment, n.alerting, n.sensor, intel, vulns))
	cases.MeasureFactsWith(websites.MeasureFacts)
	fileScan := addModule(n, filescanmod.New(n.policy, n.sensor))
	dataSecurity := addModule(n, datasecmod.New(n.policy, n.detection, triage, assets, vulns))
	business := addModule(n, appauditmod.New(n.policy, masking, n.records, n.detection, search, dispatch, cases, assets,
		dataSecurity))
	addModule(n, agentmod.New())
	hosts := addModule(n, hostsmod.New(n.mesh, n.tree, n.collector, blocking, assets, vulns, fileScan, verdicts))
	devices := addModule(n, responsemod.New(n.tree, n.policy, n.records, blocking, dispatch, triage, cases, hosts,
		assets))
	reports.Hooks.BlocksOnDevices = devices.BlocksOnDevices
	honeypots := addModule(n, honeypotmod.New(n.mesh, dispatch, cases))
	platformData := addModule(n, platformdatamod.New(masking, cases, reports, intel, vulns))
	addModule(n, upstreammod.New(n.policy, n.records, search, cases, platformData))
	// This module recovers lost data from the parent site, and returns such data to child sites.
	addModule(n, handbackmod.New(n.tree, n.backups, n.records, dispatch, assets, hosts, n.policy, intel))
	remote := addModule(n, remotemgmtmod.New(n.tree, n.policy, n.settings, blocking, n.sensor, dispatch, nodeStatusAPI{n}))
	addModule(n, sitetablemod.New(n.tree, n.policy, triage))
	n.doctor = addModule(n,
		doctormod.New(n.mesh, n.storage, n.tree, n.policy, n.records, enrichment, n.detection, blocking, n.sensor,
			n.collector, dispatch, intel, n.events, nodeStatusAPI{n}))
	reports.Hooks.ListFeeds = n.doctor.ListFeeds
	remote.Hooks.Diagnose = n.doctor.Diagnose
	addModule(n, storecatalogmod.New(n.settings, n.events, n.sensor, n.records, search, cases, intel, assets, vulns, n.doctor))
	addModule(n, inusemod.New(inusemod.Sources{
		Tree: n.tree, Relays: relays, Cases: cases, Intel: intel, Assets: assets, Vulns: vulns, Clouds: clouds,
		Websites: websites, Files: fileScan, Data: dataSecurity, Business: business, Hosts: hosts, Honeypots: honeypots,
	}))
	return n
}

// addModule appends m to the node's modules. It returns m, so that later modules can depend on it.
func addModule[M module.Module](n *Node, m M) M {
	n.modules = append(n.modules, m)
	return m
}

func (n *Node) specs() []module.Spec {
	specs := make([]module.Spec, len(n.modules))
	for i, m := range n.modules {
		specs[i] = m.Spec()
	}
	return specs
}

func (n *Node) routes(r *api.Router) {
	for _, s := range n.specs() {
		if s.Routes != nil {
			s.Routes(r)
		}
	}
}

// Specs describes the modules without opening any.
func Specs() []module.Spec { return assemble(Options{}).specs() }

// Routes declares the routes of all modules, for the OpenAPI document. The modules are not opened, so the routes cannot
// be called.
func Routes(r *api.Router) { assemble(Options{}).routes(r) }

// tables lists every table of a site's replicated state.
func tables(site identity.Site) []fsm.Spec { return Options{}.listTables(site) }

func (opt Options) listTables(site identity.Site) []fsm.Spec {
	return module.Tables(site, assemble(opt).specs())
}
