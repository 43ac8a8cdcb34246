package user

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"math"
	"math/rand/v2"
)

// Dimensions of a CAPTCHA image. Each digit is seven rows of five dots, and each dot is captchaScale pixels wide and
// high.
const (
	captchaDigits = 5
	captchaWidth  = 160
	captchaHeight = 56
	captchaScale  = 5
)

// glyphs holds bitmaps of the digits 2 to 9, which cannot be confused with letters. Each row is five bits. The array is
// read-only.
var glyphs = [8][7]uint8{
	{0b01110, 0b10001, 0b00001, 0b00110, 0b01000, 0b10000, 0b11111},
	{0b01110, 0b10001, 0b00001, 0b00110, 0b00001, 0b10001, 0b01110},
	{0b00010, 0b00110, 0b01010, 0b10010, 0b11111, 0b00010, 0b00010},
	{0b11111, 0b10000, 0b11110, 0b00001, 0b00001, 0b10001, 0b01110},
	{0b00110, 0b01000, 0b10000, 0b11110, 0b10001, 0b10001, 0b01110},
	{0b11111, 0b00001, 0b00010, 0b00100, 0b00100, 0b01000, 0b01000},
	{0b01110, 0b10001, 0b10001, 0b01110, 0b10001, 0b10001, 0b01110},
	{0b01110, 0b10001, 0b10001, 0b01111, 0b00001, 0b00010, 0b01100},
}

// drawCaptcha returns a random CAPTCHA text and its PNG image. The digits are slanted, follow a wave and are crossed by
// lines, which defeats only the simplest programs.
func drawCaptcha() (text string, pngData []byte) {
	img := image.NewGray(image.Rect(0, 0, captchaWidth, captchaHeight))
	for i := range img.Pix {
		img.Pix[i] = 0xff // white
	}
	// wave shifts a point up or down along a sine wave with a random phase and an amplitude of 2 to 5 pixels.
	phase := rand.Float64() * 2 * math.Pi
	amplitude := 2 + rand.Float64()*3
	wave := func(x, y float64) (int, int) { return int(x), int(y + amplitude*math.Sin(phase+x/14)) }
	const (
		glyphRows    = 7
		glyphColumns = 5
		leftmostDot  = 0b10000
		middleY      = glyphRows * captchaScale / 2 // a digit is slanted around this line
		marginLeft   = 10
		marginTop    = 9
		digitPitch   = 29 // pixels from one digit to the next
		jitter       = 5  // each digit is moved by a random number of pixels below this
	)
	digitColor, lineColor := color.Gray{Y: 0x3c}, color.Gray{Y: 0x50}
	for i := range captchaDigits {
		n := rand.IntN(len(glyphs))
		text += string(rune('2' + n))
		slant := rand.Float64()*0.5 - 0.25
		left := float64(marginLeft + i*digitPitch + rand.IntN(jitter))
		top := float64(marginTop + rand.IntN(jitter))
		for y := range glyphRows * captchaScale {
			for x := range glyphColumns * captchaScale {
				row, column := y/captchaScale, x/captchaScale
				if glyphs[n][row]&(leftmostDot>>column) != 0 {
					px, py := wave(left+float64(x)+slant*float64(y-middleY), top+float64(y))
					img.SetGray(px, py, digitColor)
				}
			}
		}
	}
	// Draw three wavy lines across the digits.
	for range 3 {
		intercept := float64(rand.IntN(captchaHeight))
		slope := rand.Float64()*0.6 - 0.3
		for x := range captchaWidth {
			px, py := wave(float64(x), intercept+slope*float64(x))
			img.SetGray(px, py, lineColor)
			img.SetGray(px, py+1, lineColor)
		}
	}
	var out bytes.Buffer
	if err := png.Encode(&out, img); err != nil {
		panic("user: a picture in memory: " + err.Error())
	}
	return text, out.Bytes()
}
