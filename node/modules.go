package node

import (
	"fengsui/federation/fsm"
	"fengsui/gmcrypto/identity"
	"fengsui/node/api"
	"fengsui/node/feature/agent/agentmod"
	"fengsui/node/feature/appaudit/appauditmod"
	"fengsui/node/feature/assets/assetsmod"
	"fengsui/node/feature/cloud/cloudmod"
	"fengsui/node/feature/datasec/datasecmod"
	"fengsui/node/feature/doctor/doctormod"
	"fengsui/node/feature/filescan/filescanmod"
	"fengsui/node/feature/handback/handbackmod"
	"fengsui/node/feature/honeypot/honeypotmod"
	"fengsui/node/feature/hosts/hostsmod"
	"fengsui/node/feature/response/responsemod"
	"fengsui/node/feature/storecatalog/storecatalogmod"
	"fengsui/node/feature/threatintel/threatintelmod"
	"fengsui/node/feature/updates/updatesmod"
	"fengsui/node/feature/vulnmgmt/vulnmgmtmod"
	"fengsui/node/feature/website/websitemod"
	"fengsui/node/module"
	"fengsui/node/siem/collector/collectormod"
	"fengsui/node/siem/detection/detectionmod"
	"fengsui/node/siem/enrich/enrichmod"
	"fengsui/node/siem/eventsmod"
	"fengsui/node/siem/forward/forwardmod"
	"fengsui/node/siem/masking/maskingmod"
	"fengsui/node/siem/records/recordsmod"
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
	"fengsui/node/site/tree/treemod"
	"fengsui/node/soc/cases/casesmod"
	"fengsui/node/soc/dashboard/dashboardmod"
	"fengsui/node/soc/dispatch/dispatchmod"
	"fengsui/node/soc/exchange/exchangemod"
	"fengsui/node/soc/plan/planmod"
	"fengsui/node/soc/report/reportmod"
	"fengsui/node/soc/triage/triagemod"
)

// assemble creates a node's modules, in the order in which they open: site, siem, soc, features.
func assemble(opt Options) *Node {
	n := &Node{opt: opt}
	n.mesh = add(n, mesh.New(tables, mesh.Options{Raft: n.opt.Raft, Retry: n.opt.LedgerRetry, Socket: n.opt.Socket}))
	n.storage = add(n, storagemod.New(n.mesh))
	n.damage = add(n, damagemod.New(n.mesh, n.storage))
	add(n, clockmod.New(n.mesh))
	n.tree = add(n, tree.New(n.mesh))
	add(n, treemod.New(n.tree))
	n.platforms = add(n, thirdpartymod.New(n.mesh, n.tree))
	n.policy = add(n, policymod.New(n.tree))
	backups := add(n, backupmod.New(n.mesh, n.storage, n.tree))
	add(n, upgrademod.New(n.mesh, n.tree))
	add(n, availabilitymod.New())

	masks := add(n, maskingmod.New(n.platforms, n.policy))
	n.records = add(n, recordsmod.New(n.tree, masks, n.platforms))
	add(n, accounts{n})
	n.settings = add(n, settingsmod.New())
	addresses := add(n, enrichmod.New())
	n.events = add(n, eventsmod.New(n.mesh, masks, n.records))
	n.detection = add(n, detectionmod.New(n.mesh, n.tree, n.policy, n.settings, addresses))
	n.sensor = add(n, sensormod.New(n.tree, n.policy, masks, n.settings, addresses, n.events, n.detection))
	n.collector = add(n,
		collectormod.New(n.mesh, n.policy, masks, n.settings, addresses, n.events, n.detection, n.sensor))
	search := add(n, searchmod.New(n.tree, n.policy, masks, n.records, n.events))
	n.forward = add(n, forwardmod.New(masks, n.records, n.events))

	dispatch := add(n, dispatchmod.New(masks, n.records, addresses))
	triage := add(n, triagemod.New(n.mesh, n.tree, n.policy, masks, n.records, addresses, n.events, n.detection,
		n.sensor, dispatch))
	cases := add(n, casesmod.New(n.tree, n.policy, masks, n.records, dispatch, triage))
	add(n, planmod.New())
	add(n, exchangemod.New(cases))
	reports := add(n, reportmod.New(n.tree, dispatch, triage, cases))
	add(n, dashboardmod.New(n.tree, n.policy, n.records, dispatch))

	intel := add(n, threatintelmod.New(n.tree, n.policy, n.events, n.detection, dispatch, masks, n.records,
		triage, cases))
	add(n, updatesmod.New(n.tree, n.policy, intel))
	assets := add(n, assetsmod.New(n.policy, addresses, n.events, n.detection, dispatch, triage, cases))
	vulns := add(n, vulnmgmtmod.New(n.policy, addresses, n.detection, dispatch, triage, cases, intel, assets))
	reports.Hooks.Risk = vulns
	add(n, cloudmod.New(n.records, addresses, n.events, n.detection, n.collector, dispatch, assets))
	add(n, websitemod.New(n.tree, n.policy, addresses, intel, vulns))
	files := add(n, filescanmod.New(n.policy, n.sensor))
	data := add(n, datasecmod.New(n.policy, n.detection, triage, vulns))
	add(n, appauditmod.New(n.policy, masks, n.records, n.detection, search, dispatch, cases, assets, data))
	add(n, agentmod.New())
	hosts := add(n, hostsmod.New(n.mesh, n.tree, n.collector, assets, vulns, files))
	add(n, responsemod.New(n.tree, n.policy, n.records, dispatch, triage, cases, hosts))
	add(n, honeypotmod.New(n.mesh, dispatch, cases))
	add(n, handbackmod.New(n.tree, backups, n.records, dispatch, assets, hosts))
	n.doctor = add(n, doctormod.New(n.mesh, n.storage, n.tree, n.policy, n.records, addresses, n.detection, n.sensor,
		n.collector, dispatch, intel, n.events, status{n}))
	add(n, storecatalogmod.New(n.records, search, cases, intel, assets, vulns, n.doctor))
	return n
}

func add[M module.Module](n *Node, m M) M {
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
func tables(site identity.Site) []fsm.Spec { return module.Tables(site, Specs()) }
