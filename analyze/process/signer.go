package process

import (
	"slices"
	"strings"

	"fengsui/analyze/program"
	"fengsui/capture/event"
)

// vendorSigners names the certificates of known vendors. A valid signature alone proves little, because malware is signed
// too. "Microsoft Windows" is absent: intruders copy the system's programs, and no installer is signed so.
var vendorSigners = []string{
	"Microsoft Corporation", "Google LLC", "Mozilla Corporation", "Adobe Inc.", "Oracle America, Inc.", "Oracle Corporation",
	"VMware, Inc.", "Intel Corporation", "NVIDIA Corporation", "Dell Inc", "HP Inc.", "Lenovo",
	"Huawei Technologies Co., Ltd.", "Tencent Technology (Shenzhen) Company Limited", "Beijing Qihu Technology Co., Ltd.",
	"Zhuhai Kingsoft Office Software Co., Ltd.",
}

// noteLoadedImage learns from Sysmon's event 7 whether a process in a folder that users can write to runs a vendor's code.
func (s *shard) noteLoadedImage(r *record, p *process, e *event.Event) {
	if p == nil {
		return
	}
	image := e.Text(event.DllPath)
	isVendorCode := e.TextOf("winlog.event_data.SignatureStatus") == "Valid" &&
		slices.Contains(vendorSigners, e.TextOf("winlog.event_data.Signature"))
	switch {
	// Trojans make a signed program load their library.
	case !isVendorCode:
		p.hasForeignCode = true
		if p.runner == signedRunner {
			p.runner = strayRunner
		}
	case p.hasForeignCode, !strings.EqualFold(image, r.self.executable):
	case isOrdinaryProgram(image, e.Text(event.ProcessPeOriginalFileName)) && !s.hasStrayParent(r, p):
		p.runner = signedRunner
	}
}

// isOrdinaryProgram reports whether a signed program is safe to judge by its signer: it is no interpreter or server, and
// its name begins as the original one does. Downloads often have a version appended.
func isOrdinaryProgram(path, originalName string) bool {
	name := program.Name(originalName)
	kind := program.KindOf(originalName, "")
	isCarrier := slices.Contains(signedCarriers, name)
	return name != "" && strings.HasPrefix(program.Name(path), name) && !isCarrier && (kind == "" || kind == program.Installer)
}

// signedCarriers are vendors' programs that run any code, or dump any process, for their caller.
var signedCarriers = strings.Fields(`procdump createdump sqldumper dump64 dumpminitool adplus tttracer cdb ntsd windbg
	msbuild installutil regasm regsvcs csi dotnet psexec`)

func (s *shard) hasStrayParent(r *record, p *process) bool {
	parent := s.findParent(r.host, p)
	if parent == nil || parent.runner == signedRunner {
		return false
	}
	return parent.runner == strayRunner || isInWritableFolder(parent.executable)
}

func isInWritableFolder(path string) bool {
	folder := program.Describe(path).Folder
	return folder != "" && !folder.IsProtected()
}
