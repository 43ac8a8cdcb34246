package topology

import (
	"fengsui/gmcrypto/identity"
)

// ChartBytesMax is the earlier name of [MaxDocumentBytes].
//
// Deprecated: Use [MaxDocumentBytes].
const ChartBytesMax = MaxDocumentBytes

// Chart is the earlier name of [Document].
//
// Deprecated: Use [Document].
type Chart = Document

// Chart is the earlier name of [Lineage.Document].
//
// Deprecated: Use [Lineage.Document].
func (l *Lineage) Chart() *Document {
	return l.Document()
}

// Carried is the earlier name of [Document.EverCarried].
//
// Deprecated: Use [Document.EverCarried].
func (d *Document) Carried(a, b identity.Site) bool {
	return d.EverCarried(a, b)
}

// Wards is the earlier name of [Document.CarriedOutsideCode].
//
// Deprecated: Use [Document.CarriedOutsideCode].
func (d *Document) Wards(site identity.Site) []identity.Site {
	return d.CarriedOutsideCode(site)
}

// Way is the earlier name of [UplinkTarget].
//
// Deprecated: Use [UplinkTarget].
type Way = UplinkTarget

// Ways is the earlier name of [Document.UplinkTargets].
//
// Deprecated: Use [Document.UplinkTargets].
func (d *Document) Ways(site identity.Site) (list []UplinkTarget) {
	return d.UplinkTargets(site)
}

// Settled is the earlier name of [Place.NotMoving].
//
// Deprecated: Use [Place.NotMoving].
func (p Place) Settled() bool {
	return p.NotMoving()
}

// Carried is the earlier name of [Lineage.EverCarried].
//
// Deprecated: Use [Lineage.EverCarried].
func (l *Lineage) Carried(a, b identity.Site) bool {
	return l.EverCarried(a, b)
}
