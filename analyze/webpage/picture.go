package webpage

import (
	"bytes"
	"image"
	"image/color"
	_ "image/gif" // the formats of banners
	_ "image/jpeg"
	_ "image/png"
)

// Grid is the brightness of a picture in 24 by 24 cells. Colour is left out: on days of mourning, pages turn grey.
type Grid []byte

// GridOf is nil for what is no picture, as small as an icon, or too large to unpack.
func GridOf(file []byte) Grid {
	const side, samples, minWidth, pixelsMax = 24, 6, 200, 4 << 20
	const jpegScanMarker, scansMax = "\xff\xda", 100 // a dozen bytes send the decoder over the whole picture once more
	size, format, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || size.Width < minWidth || size.Height > pixelsMax/size.Width || format == "jpeg" && bytes.Count(file, []byte(jpegScanMarker)) > scansMax {
		return nil
	}
	img, _, err := image.Decode(bytes.NewReader(file))
	if err != nil {
		return nil
	}
	grid := make(Grid, side*side)
	for cell := range grid {
		sum := 0
		for i := range samples * samples {
			x, y := cell%side*samples+i%samples, cell/side*samples+i/samples
			grey, _, _, _ := color.GrayModel.Convert(img.At(x*size.Width/(side*samples), y*size.Height/(side*samples))).RGBA()
			sum += int(grey >> 8)
		}
		grid[cell] = byte(sum / (samples * samples))
	}
	return grid
}

// Differs is the share of cells that are much brighter or darker, in per cent; 0 when either picture is missing.
func (g Grid) Differs(other Grid) int {
	const threshold = 48
	if len(g) == 0 || len(g) != len(other) {
		return 0
	}
	n := 0
	for i := range g {
		if max(g[i], other[i])-min(g[i], other[i]) > threshold {
			n++
		}
	}
	return 100 * n / len(g)
}
