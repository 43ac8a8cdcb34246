package damagemod

import (
	"fengsui/node/api"
	"fengsui/node/storage/datadir"
)

// lostKeysRemedy is the advice for a node that has lost its keys.
const lostKeysRemedy = "put the file back from a copy of this directory; or set the node up anew in an empty directory: " +
	"in a site of several nodes with `fengsui node replace` at another node, in a site of one with `fengsui node restore`"

// lossTexts describes the data that a kind of file held, and how to get it back. For an unlisted kind, such as
// datadir.KindIntact, it says that no data was lost and advises checking the disk.
func lossTexts(kind string) (lost, remedy api.Wording) {
	// Each entry has the lost data in Chinese and English, and then the remedy in Chinese and English.
	w, ok := map[string][4]string{
		kindKeys: {
			"本节点的密钥或证书", "a key or certificate of this node",
			"从本站点的其他节点或本目录的副本复制该文件，然后重启节点",
			"copy the file from another node of the site or from a copy of this directory, and restart the node",
		},
		kindSettings: {
			"本节点的设置", "settings of this node",
			"检查采集网卡、日志输入和内置检测，缺少的重新添加", "check interfaces, log inputs and built-in detection, and add what is missing",
		},
		kindLedger: {
			"本节点的记录库副本", "this node's copy of the ledger",
			"节点会用剩余文件或从主节点自动重建；多数节点都已损坏时，在完好的节点上执行 fengsui node recover；日志和状态都已丢失的单节点站点执行 fengsui node restore",
			"the node rebuilds it from its other files or from the leader; if most nodes are damaged, run fengsui node recover on a good one; " +
				"a single node that has lost both log and state needs fengsui node restore",
		},
		kindSpool: {
			"等待入库的告警", "alerts that waited for the ledger",
			"损坏位置之前的告警仍会写入；其余无副本，可回放该时段的抓包文件",
			"those before the damage are still delivered; the others have no copy: replay a capture of that time, if there is one",
		},
		kindArchive: {
			"已归档的记录", "archived records",
			"节点会从其他节点或 backup.dir 取回；否则从任一备份的 segments/ 复制同名文件",
			"the node fetches them from another node or from backup.dir; otherwise copy the file of that name from segments/ of a backup",
		},
		kindObservations: {
			"观测数据：漏洞、发现的资产、主机和网站状态", "observations: vulnerabilities, found assets, states of hosts and websites",
			"本站点的其他节点、上级和下级会补回各自保存的部分；其余需从备份恢复，或重新导入扫描结果",
			"the site's other nodes, the parent and the children send back what they hold; for the rest restore a backup, or import the scans again",
		},
		kindIntel: {
			"威胁情报库的一部分", "a part of the threat intelligence library",
			"节点会从其他节点或上级取回；否则用 fengsui intel sources 找到该来源并重新导入",
			"the node fetches it from another node or the parent; otherwise find the source with fengsui intel sources and import it again",
		},
		kindJournal: {
			"尚未写入事件存储的事件", "events that had not reached the event store yet",
			"可读的部分仍会写入，其余在 fengsui node status 中计为 missed；请重新发送该时段的日志",
			"what can be read is still stored, and fengsui node status counts the rest as missed; send the logs of that time again",
		},
		kindManifest: {
			"证明事件未被改动的签名", "the signature that proves events unchanged",
			"事件本身仍在；执行 fengsui store verify", "the events themselves are still there; run fengsui store verify",
		},
		kindStore: {
			"事件存储中某一天的事件", "stored events of one day",
			"用 fengsui store restore 从事件存储的备份恢复",
			"bring them back from a backup of the store with fengsui store restore",
		},
		kindGaps: {
			"丢弃过事件的时段", "the periods of which events were dropped",
			"若已无法读出，涉及此前时间的检索均标为不完整", "if it cannot be read, all searches of the time before are partial",
		},
		kindPosition: {
			"日志输入或转发的读取位置", "the read position of a log input or of forwarding",
			"读取会重新开始；请检查这段时间的事件是否重复或缺失", "reading begins anew: check the events of that time for repeats and gaps",
		},
		kindBaseline: {
			"已学习的基线和地址首次出现的时间", "learnt baselines, and when addresses were first seen",
			"节点会重新学习，期间行为检测不够准确", "the node learns them again; until then behaviour detection is less exact",
		},
		kindEvidence: {
			"一条告警的取证数据包", "the packets kept for one alert",
			"无副本；告警本身仍在", "there is no other copy; the alert itself is kept",
		},
		kindEvidenceIndex: {
			"取证数据包的级别和所属告警组", "the levels and alert groups of kept packets",
			"数据包仍可读取；存储已满时按中危告警对待", "the packets can still be read; when room is short they count as medium",
		},
		kindBackups: {
			"下级站点备份的一部分", "a part of a child site's backup",
			"在该下级站点执行 fengsui node backup", "run fengsui node backup at that site",
		},
		kindRelease: {
			"升级包中的程序；节点改为运行已安装的版本", "the program of an upgrade bundle; the node runs the installed version instead",
			"用 fengsui upgrade 重新升级", "upgrade again with fengsui upgrade",
		},
		datadir.KindInventory: {
			"数据目录的文件清单，以及此前报告的损失", "the list of this directory's files, and the losses reported before",
			"清单已重建，但无法得知同时被删除的文件；请核对漏洞、资产和告警",
			"it is made anew, but files deleted with it go unnoticed: check vulnerabilities, assets and alerts",
		},
	}[kind]
	if !ok {
		w = [4]string{"未丢失数据", "no data", "请检查磁盘", "check the disk"}
	}
	return api.Wording{ZH: w[0], EN: w[1]}, api.Wording{ZH: w[2], EN: w[3]}
}

// describe converts losses to their API form, with descriptions and remedies.
func describe(list []datadir.Loss) []api.FileLoss {
	out := make([]api.FileLoss, 0, len(list))
	for _, l := range list {
		f := api.FileLoss{
			File:     l.File,
			Kind:     l.Kind,
			Problem:  l.Problem,
			Found:    l.Found,
			MovedTo:  l.MovedTo,
			Refilled: l.Restored,
			More:     l.UnlistedCount,
		}
		f.Lost, f.Remedy = lossTexts(l.Kind)
		switch {
		// The content has been restored, so the only remaining advice is to check the disk.
		case !l.Restored.IsZero():
			_, f.Remedy = lossTexts(datadir.KindIntact)
		// The file is in use, and can be repaired only at the next start.
		case l.NeedsRestart:
			f.Remedy = api.Wording{
				ZH: "文件正在使用，请重启节点；" + f.Remedy.ZH,
				EN: "the file is in use: restart the node; " + f.Remedy.EN,
			}
		}
		out = append(out, f)
	}
	return out
}
