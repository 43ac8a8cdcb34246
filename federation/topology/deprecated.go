package topology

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
