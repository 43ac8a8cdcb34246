package printdoc

func (p *pdfRenderer) plot(data *plot) {
	if data.isRanking() {
		p.drawRanking(data)
	} else {
		p.drawStackedColumns(data)
	}
}

func (p *pdfRenderer) drawRanking(data *plot) {
	s := plotLabelStyle
	p.ensureSpace(padding + float64(len(data.values))*s.leading + textLine)
	p.y += padding
	data.eachRank(func(label, count string, width float64, colour uint32) {
		p.line(label, 0, p.y, rankLabelWidth, s)
		p.box(rankLabelWidth, p.y+(s.leading-rankBarHeight)/2, width, rankBarHeight, colour)
		p.line(count, rankLabelWidth+width+padding, p.y, 0, s)
		p.y += s.leading
	})
}

func (p *pdfRenderer) drawStackedColumns(data *plot) {
	s := plotLabelStyle
	p.ensureSpace(padding + chartHeight + 3*s.leading + textLine)
	p.y += padding
	p.drawLegend(data.series)
	slotWidth := areaWidth / float64(len(data.values))
	baseline := p.y + s.leading + chartHeight
	data.eachSegment(func(bar int, bottom, top float64, colour uint32) {
		// A column fills the middle three quarters of its slot.
		x := (float64(bar) + 0.125) * slotWidth
		p.box(x, baseline-top*chartHeight, 0.75*slotWidth, (top-bottom)*chartHeight, colour)
	})
	p.box(0, baseline, areaWidth, 0.5, 0)
	drawLabel := func(text string, bar int, y float64) {
		width := s.width(text)
		x := (float64(bar)+0.5)*slotWidth - width/2
		p.line(text, max(0, min(x, areaWidth-width)), y, width, s)
	}
	const labelsMax = 12
	peak, fullScale := data.totals.peak()
	for i, bar := range data.totals.Bars {
		if i == peak || bar.Value > 0 && len(data.values) <= labelsMax {
			drawLabel(Count(bar.Value), i, baseline-chartHeight*float64(bar.Value)/fullScale-s.leading)
		}
	}
	labelStep := (len(data.values) + labelsMax - 1) / labelsMax
	for i := 0; i < len(data.values); i += labelStep {
		drawLabel(data.totals.Bars[i].Label, i, baseline)
	}
	p.y = baseline + s.leading
}

func (p *pdfRenderer) drawLegend(series []string) {
	const swatchSize = 7
	s := plotLabelStyle
	x := 0.0
	for i, name := range series {
		p.box(x, p.y+(s.leading-swatchSize)/2, swatchSize, swatchSize, seriesColours[i])
		x += swatchSize + padding
		p.line(name, x, p.y, 0, s)
		x += s.width(name) + 3*padding
	}
	p.y += s.leading
}
