package textextract

import (
	"path"
	"strings"
)

// IsDocumentName reports whether a file name has the extension of a document, an archive or a scan.
func IsDocumentName(name string) bool {
	const extensions = " doc docx docm dot dotx wps wpt rtf odt uof uot xls xlsx xlsm xlsb xlt et ett ods uos csv tsv dbf " +
		"mdb accdb ppt pptx dps odp pdf ofd xps ceb cebx caj gd sep" +
		" txt eml msg mht zip zipx rar 7z tar tgz gz bz2 xz zst cab iso arj lzh z01 001 gpg pgp enc jpg jpeg png tif tiff bmp emf wmf "
	ext := strings.ToLower(path.Ext(name))
	return len(ext) > 1 && strings.Contains(extensions, " "+ext[1:]+" ")
}
