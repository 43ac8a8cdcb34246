package render

import (
	"strconv"
	"strings"

	"fengsui/node/infra/printdoc"
	"fengsui/node/soc/cases"
	"fengsui/node/soc/stats"
)

const minuteLayout = "2006-01-02 15:04"

// annex returns the assets, the attack path, the cleanups and the retests that follow an investigation report. They
// reflect the current state of the case, and are not signed.
func annex(doc *cases.Document) (blocks []printdoc.Block) {
	if len(doc.Assets) > 0 {
		assets := &printdoc.Table{Columns: []string{"地址", "资产名称", "业务系统", "部署位置"}}
		for _, a := range doc.Assets {
			assets.Rows = append(assets.Rows, []string{a.Address, a.Name, a.System, a.Place})
		}
		blocks = append(blocks, printdoc.Block{Heading: "附件：涉及资产"}, printdoc.Block{Table: assets})
	}
	if len(doc.Path) > 0 {
		// The columns are the step's number, time, source, target and technique.
		steps := &printdoc.Table{Columns: []string{"序号", "时间", "来源", "目标", "手法"}}
		for i, hop := range doc.Path {
			steps.Rows = append(steps.Rows, []string{
				strconv.Itoa(i + 1),
				hop.At.In(stats.Beijing()).Format(minuteLayout),
				cases.Host{Address: hop.Source, Name: hop.SourceAsset}.Label().ZH,
				cases.Host{Address: hop.Target, Name: hop.Asset}.Label().ZH,
				hop.Description,
			})
		}
		blocks = append(blocks, printdoc.Block{Heading: "附件：攻击路径"}, printdoc.Block{Text: formatAttackPath(doc.Path)},
			printdoc.Block{Table: steps})
	}
	if len(doc.Cleanups) > 0 {
		cleanups := &printdoc.Table{Columns: []string{"时间", "清理的文件和内容"}}
		for _, c := range doc.Cleanups {
			cleanups.Rows = append(cleanups.Rows, []string{c.At.In(stats.Beijing()).Format(minuteLayout), c.Text})
		}
		blocks = append(blocks, printdoc.Block{Heading: "附件：清理记录"}, printdoc.Block{Table: cleanups})
	}
	if len(doc.Vulnerabilities) > 0 {
		// The columns are the vulnerability, the time of the retest, its result and a note.
		retests := &printdoc.Table{Columns: []string{"漏洞", "复测时间", "结果", "说明"}}
		for _, v := range doc.Vulnerabilities {
			retestedAt := ""
			result := "未复测" // not retested
			if !v.Retested.IsZero() {
				retestedAt = v.Retested.In(stats.Beijing()).Format(minuteLayout)
				result = "未通过" // failed
				if v.Passed {
					result = "通过" // passed
				}
			}
			retests.Rows = append(retests.Rows, []string{v.Name, retestedAt, result, v.Text})
		}
		blocks = append(blocks, printdoc.Block{Heading: "附件：漏洞复测"}, printdoc.Block{Table: retests})
	}
	return blocks
}

// formatAttackPath draws the path with an arrow for each step. A step that begins where the previous one ended
// continues on the same line.
func formatAttackPath(path []cases.Hop) string {
	var b strings.Builder
	for i, hop := range path {
		if i == 0 || path[i-1].Target != hop.Source {
			b.WriteString("\n" + hop.Source)
		}
		b.WriteString(" —" + strconv.Itoa(i+1) + "→ " + hop.Target)
	}
	return strings.TrimSpace(b.String())
}
