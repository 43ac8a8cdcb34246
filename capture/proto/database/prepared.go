package database

// PreparedMax is the number of statements that a [Prepared] holds.
const PreparedMax = 256

// TooManyStatements is the anomaly of a transaction that has pushed a statement out of a [Prepared].
const TooManyStatements = "too_many_statements"

// Prepared holds the texts of a connection's prepared statements, by their name or number. When it is full, a new
// statement replaces the one that was used least recently. The zero value is ready to use.
type Prepared[K comparable] struct {
	statements map[K]preparedText
	useCount   uint64
}

type preparedText struct {
	text    []byte
	lastUse uint64 // the value of useCount
}

// Put stores a statement, and reports whether another was evicted for it.
func (p *Prepared[K]) Put(key K, text []byte) (evicted bool) {
	if p.statements == nil {
		p.statements = map[K]preparedText{}
	}
	_, isKnown := p.statements[key]
	evicted = !isKnown && len(p.statements) >= PreparedMax
	if evicted {
		p.evictOldest()
	}
	p.useCount++
	p.statements[key] = preparedText{text: text, lastUse: p.useCount}
	return evicted
}

// Get returns the text of a statement, or nil if it is not known. That counts as a use.
func (p *Prepared[K]) Get(key K) []byte {
	statement, isKnown := p.statements[key]
	if isKnown {
		p.useCount++
		statement.lastUse = p.useCount
		p.statements[key] = statement
	}
	return statement.text
}

// Delete removes a statement.
func (p *Prepared[K]) Delete(key K) { delete(p.statements, key) }

// Len returns the number of statements.
func (p *Prepared[K]) Len() int { return len(p.statements) }

func (p *Prepared[K]) evictOldest() {
	var oldest K
	oldestUse := p.useCount
	for key, statement := range p.statements {
		if statement.lastUse <= oldestUse {
			oldest = key
			oldestUse = statement.lastUse
		}
	}
	delete(p.statements, oldest)
}
