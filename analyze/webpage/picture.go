package webpage

import (
	"bytes"
	"image"
	"image/color"
	_ "image/gif" // the formats of banners
	_ "image/jpeg"
	_ "image/png"
)

// Grid is the brightness of an image, sampled on a 24 by 24 grid. Colour is ignored, because Chinese websites turn grey
// on days of mourning, which must not count as a change.
type Grid []byte

// GridOf returns the Grid of an image file. It returns nil if the file is not an image, is as small as an icon, or is
// too large to decode.
func GridOf(file []byte) Grid {
	const cellsPerSide, samplesPerCellSide, minWidth, pixelsMax = 24, 6, 200, 4 << 20
	// A progressive JPEG consists of scans. A scan may take only a dozen bytes, yet it makes the decoder pass over the
	// whole image, so their number is limited.
	const jpegScanMarker, scansMax = "\xff\xda", 100
	config, format, err := image.DecodeConfig(bytes.NewReader(file))
	if err != nil || config.Width < minWidth || config.Height > pixelsMax/config.Width {
		return nil
	}
	if format == "jpeg" && bytes.Count(file, []byte(jpegScanMarker)) > scansMax {
		return nil
	}
	img, _, err := image.Decode(bytes.NewReader(file))
	if err != nil {
		return nil
	}
	// Each cell is the mean brightness of evenly spaced sample points within it.
	grid := make(Grid, cellsPerSide*cellsPerSide)
	for cell := range grid {
		sum := 0
		for i := range samplesPerCellSide * samplesPerCellSide {
			column, row := cell%cellsPerSide, cell/cellsPerSide
			x := column*samplesPerCellSide + i%samplesPerCellSide
			y := row*samplesPerCellSide + i/samplesPerCellSide
			const points = cellsPerSide * samplesPerCellSide // sample points along one side of the image
			pixel := img.At(x*config.Width/points, y*config.Height/points)
			grey, _, _, _ := color.GrayModel.Convert(pixel).RGBA()
			sum += int(grey >> 8) // from 16 bits to 8
		}
		grid[cell] = byte(sum / (samplesPerCellSide * samplesPerCellSide))
	}
	return grid
}

// PercentDifferent returns the percentage of grid squares that are much brighter or darker in other. It returns 0 if
// either grid is missing.
func (g Grid) PercentDifferent(other Grid) int {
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
