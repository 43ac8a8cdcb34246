package file

import (
	"bytes"
	"fmt"
	"strings"
)

// identifyImage identifies image formats. The descriptions in this file are worded like those of file(1), which rules
// match against. A window is the file's first bytes, with methods that read an integer at an offset: u8 reads one byte,
// le16 and le32 are little-endian, and be16 and be32 are big-endian. Bytes past the end read as zero.
func identifyImage(b []byte) (Type, bool) {
	w := window(b)
	switch {
	case hasPrefix(b, "\x89PNG\r\n\x1a\n"):
		return Type{"image/png", describePNG(w)}, true
	case hasPrefix(b, "\xff\xd8\xff"):
		return Type{"image/jpeg", describeJPEG(w)}, true
	case hasPrefix(b, "GIF87a"), hasPrefix(b, "GIF89a"):
		return Type{"image/gif", fmt.Sprintf("GIF image data, version %s, %d x %d", b[3:6], w.le16(6), w.le16(8))}, true
	// The signatures of bitmaps, icons and cursors are weak, so their header fields must also be plausible.
	case hasPrefix(b, "BM") && isPlausibleBitmap(w):
		return Type{"image/bmp", describeBitmap(w)}, true
	case hasPrefix(b, "\x00\x00\x01\x00") && isPlausibleIconDirectory(w) && w.le16(10) < 2:
		// an icon has 0 or 1 color planes
		return Type{
			"image/vnd.microsoft.icon",
			fmt.Sprintf("MS Windows icon resource - %d icon%s, %dx%d", w.le16(4), pluralSuffix(w.le16(4)),
				iconDimension(w.u8(6)), iconDimension(w.u8(7))),
		}, true
	case hasPrefix(b, "\x00\x00\x02\x00") && isPlausibleIconDirectory(w) && w.le32(14) > 40:
		// the first image must be larger than its 40-byte header
		return Type{
			"image/x-win-bitmap",
			fmt.Sprintf("MS Windows cursor resource - %d icon%s, %dx%d", w.le16(4), pluralSuffix(w.le16(4)),
				iconDimension(w.u8(6)), iconDimension(w.u8(7))),
		}, true
	case hasPrefix(b, "II*\x00"):
		return Type{"image/tiff", "TIFF image data, little-endian"}, true
	case hasPrefix(b, "MM\x00*"):
		return Type{"image/tiff", "TIFF image data, big-endian"}, true
	case hasPrefix(b, "\x00\x00\x00\x0cjP  \r\n\x87\n"):
		return Type{"image/jp2", "JPEG 2000 Part 1 (JP2)"}, true
	case hasPrefix(b, "\x01\x00\x00\x00") && w.hasAt(40, " EMF"):
		return Type{"image/emf", "Windows Enhanced Metafile (EMF) image data version 0x10000"}, true
	}
	return Type{}, false
}

// iconDimension decodes the width or height of an icon, in which 0 stands for 256.
func iconDimension(n int) int {
	if n == 0 {
		return 256
	}
	return n
}

// isPlausibleBitmap checks the reserved field of a BMP file and the size of its second header.
func isPlausibleBitmap(w window) bool {
	reserved, headerSize := w.le32(6), w.le32(14)
	return reserved == 0 && headerSize >= 12 && headerSize < 256
}

// isPlausibleIconDirectory checks the image count of an icon or cursor file, and the reserved byte of its first entry.
func isPlausibleIconDirectory(w window) bool {
	images, reserved := w.le16(4), w.u8(9)
	return images > 0 && images < 256 && reserved == 0
}

// describePNG describes the IHDR chunk. It has the width at offset 16, the height at 20, the bit depth at 24, the color
// type at 25 and the interlace method at 28.
func describePNG(w window) string {
	if !w.hasAt(12, "IHDR") {
		return "PNG image data, CORRUPTED"
	}
	color := map[int]string{
		0: "grayscale",
		2: "/color RGB",
		3: " colormap",
		4: " gray+alpha",
		6: "/color RGBA",
	}[w.u8(25)]
	if w.u8(25) == 0 {
		color = " grayscale"
	}
	interlace := "non-interlaced"
	if w.u8(28) == 1 {
		interlace = "interlaced"
	}
	return fmt.Sprintf("PNG image data, %d x %d, %d-bit%s, %s", w.be32(16), w.be32(20), w.u8(24), color, interlace)
}

// describeJPEG walks the segments to the frame header (ITU-T T.81 annex B).
func describeJPEG(w window) string {
	var s strings.Builder
	s.WriteString("JPEG image data")
	if w.hasAt(6, "JFIF\x00") {
		fmt.Fprintf(&s, ", JFIF standard %d.%02d", w.u8(11), w.u8(12))
	}
	const maxSegments = 64
	at := 2 // after the start-of-image marker
	for range maxSegments {
		if w.u8(at) != 0xff || at+4 > len(w) {
			break
		}
		marker, length := w.u8(at+1), w.be16(at+2)
		// Exif data is in an APP1 segment. As in file(1), the capitalization depends on whether that is the first
		// segment.
		if marker == 0xe1 && w.hasAt(at+4, "Exif\x00") {
			if w.hasAt(6, "Exif\x00") {
				s.WriteString(", Exif standard")
			} else {
				s.WriteString(", Exif Standard")
			}
		}
		// The markers 0xc0 to 0xcf start a frame, except for DHT, JPG and DAC.
		if marker >= 0xc0 && marker <= 0xcf && marker != 0xc4 && marker != 0xc8 && marker != 0xcc {
			if marker == 0xc2 {
				s.WriteString(", progressive")
			} else {
				s.WriteString(", baseline")
			}
			// The frame header has the precision, the height, the width and the number of components, in that order.
			fmt.Fprintf(&s, ", precision %d, %dx%d, components %d", w.u8(at+4), w.be16(at+7), w.be16(at+5), w.u8(at+9))
			break
		}
		if length < 2 {
			break
		}
		at += 2 + length
	}
	return s.String()
}

func describeBitmap(w window) string {
	// The size of the second header identifies the format. The width, the height and the bits per pixel follow it.
	if w.le32(14) == 12 {
		return fmt.Sprintf("PC bitmap, OS/2 1.x format, %d x %d", w.le16(18), w.le16(20))
	}
	return fmt.Sprintf("PC bitmap, Windows 3.x format, %d x %d x %d", w.le32(18), int32(w.le32(22)), w.le16(28))
}

// identifyMedia identifies audio and video formats.
func identifyMedia(b []byte) (Type, bool) {
	w := window(b)
	switch {
	case hasPrefix(b, "RIFF"), hasPrefix(b, "RIFX"):
		return describeRIFF(w), true
	case w.hasAt(4, "ftyp"):
		return describeISOMedia(w), true
	case hasPrefix(b, "ID3"):
		return Type{"audio/mpeg", fmt.Sprintf("Audio file with ID3 version 2.%d.%d", w.u8(3), w.u8(4))}, true
	// MPEG audio has no signature, so the next three cases match the sync bits, version and layer of a frame header.
	case w.be16(0)&0xfffe == 0xfffa && hasMP3Rates(w.u8(2)):
		return Type{"audio/mpeg", "MPEG ADTS, layer III, v1"}, true
	case w.be16(0)&0xfffe == 0xfff2 && hasMP3Rates(w.u8(2)):
		return Type{"audio/mpeg", "MPEG ADTS, layer III, v2"}, true
	case w.be16(0)&0xfff6 == 0xfff0 && hasAACSampleRate(w.u8(2)):
		return Type{"audio/x-hx-aac-adts", "MPEG ADTS, AAC"}, true
	case hasPrefix(b, "OggS"):
		return Type{"application/ogg", "Ogg data"}, true
	case hasPrefix(b, "fLaC"):
		return Type{"audio/flac", "FLAC audio bitstream data"}, true
	case hasPrefix(b, "MThd"):
		return Type{"audio/midi", "Standard MIDI data"}, true
	case hasPrefix(b, "\x1aE\xdf\xa3"):
		if bytes.Contains(b[:min(len(b), 128)], []byte("webm")) {
			return Type{"video/webm", "WebM"}, true
		}
		return Type{"video/x-matroska", "Matroska data"}, true
	case hasPrefix(b, "FLV\x01"):
		return Type{"video/x-flv", "Macromedia Flash Video"}, true
	case hasPrefix(b, "\x30\x26\xb2\x75\x8e\x66\xcf\x11"):
		return Type{"video/x-ms-asf", "Microsoft ASF"}, true
	case hasPrefix(b, "\x00\x00\x01\xba"):
		return Type{"video/mpeg", "MPEG sequence, v2, program multiplex"}, true
	case hasPrefix(b, "\x00\x00\x01\xb3"):
		return Type{"video/mpeg", "MPEG sequence"}, true
	// Each 188-byte packet of a transport stream begins with the sync byte 0x47.
	case w.u8(0) == 0x47 && w.u8(188) == 0x47 && w.u8(376) == 0x47:
		return Type{"video/mp2t", "MPEG transport stream data"}, true
	case hasPrefix(b, ".RMF\x00\x00\x00"):
		return Type{"application/vnd.rn-realmedia", "RealMedia file"}, true
	case hasPrefix(b, "FWS"):
		return Type{
			"application/vnd.adobe.flash.movie", fmt.Sprintf("Macromedia Flash data, version %d", w.u8(3)),
		}, true
	case hasPrefix(b, "CWS"):
		return Type{
			"application/vnd.adobe.flash.movie",
			fmt.Sprintf("Macromedia Flash data (compressed), version %d", w.u8(3)),
		}, true
	case hasPrefix(b, "ZWS"):
		return Type{
			"application/vnd.adobe.flash.movie",
			fmt.Sprintf("Macromedia Flash data (lzma compressed), version %d", w.u8(3)),
		}, true
	case hasPrefix(b, "#!AMR"):
		return Type{"audio/AMR", "Adaptive Multi-Rate Codec (GSM telephony)"}, true
	}
	return Type{}, false
}

// hasMP3Rates reports whether the third byte of an MP3 frame names a bit rate and a sample rate that exist.
func hasMP3Rates(b int) bool {
	bitRate := b >> 4
	sampleRate := b >> 2 & 3
	return bitRate != 0 && bitRate != 15 && sampleRate != 3
}

// hasAACSampleRate reports whether the third byte of an AAC frame names one of the 13 sample rates that exist.
func hasAACSampleRate(b int) bool { return (b>>2)&15 < 13 }

func describeRIFF(w window) Type {
	switch {
	case w.hasAt(8, "WEBP"):
		return Type{"image/webp", "RIFF (little-endian) data, Web/P image"}
	case w.hasAt(8, "AVI "):
		return Type{"video/x-msvideo", "RIFF (little-endian) data, AVI"}
	case w.hasAt(8, "WAVE"):
		return Type{"audio/x-wav", "RIFF (little-endian) data, WAVE audio"}
	case w.hasAt(8, "ACON"):
		return Type{"application/x-navi-animation", "RIFF (little-endian) data, animated cursor"}
	}
	return Type{"application/octet-stream", "RIFF (little-endian) data"}
}

// describeISOMedia reads the brand of an ISO base media file (ISO/IEC 14496-12 4.3).
func describeISOMedia(w window) Type {
	brand := ""
	if len(w) >= 12 {
		brand = string(w[8:12])
	}
	switch {
	case brand == "qt  ":
		return Type{"video/quicktime", "ISO Media, Apple QuickTime movie, Apple QuickTime (.MOV/QT)"}
	case strings.HasPrefix(brand, "M4A"):
		return Type{"audio/x-m4a", "ISO Media, Apple iTunes ALAC/AAC-LC (.M4A) Audio"}
	case strings.HasPrefix(brand, "M4V"):
		return Type{"video/x-m4v", "ISO Media, Apple iTunes Video (.M4V) Video"}
	case strings.HasPrefix(brand, "3gp"):
		return Type{"video/3gpp", "ISO Media, MPEG v4 system, 3GPP"}
	case brand == "avif" || brand == "avis":
		return Type{"image/avif", "ISO Media, AVIF Image"}
	case brand == "heic" || brand == "heix" || brand == "mif1":
		return Type{"image/heic", "ISO Media, HEIF Image HEVC Main or Main Still Picture Profile"}
	case strings.HasPrefix(brand, "iso") || strings.HasPrefix(brand, "mp4") || brand == "avc1":
		return Type{"video/mp4", "ISO Media, MP4 Base Media v1 [" + printable([]byte(brand)) + "]"}
	}
	return Type{"video/mp4", "ISO Media"}
}
