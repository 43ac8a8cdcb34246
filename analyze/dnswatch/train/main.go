// Command train builds the model that detects algorithmically generated domain names; run it with `make model`.
// Features are computed by the same code that later scores names, and only the boosting is left to XGBoost. Training
// never uses the test partition of the corpus, or the malware families that are held out for evaluation.
package main

import (
	"bytes"
	"compress/gzip"
	_ "embed"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"slices"
	"strings"

	"fengsui/analyze/dnswatch"
	"fengsui/analyze/dnswatch/corpus"
	"fengsui/analyze/ml"
)

//go:embed boost.py
var script string

const (
	// folds is the number of parts into which trainingRows splits the names.
	folds = 8
	// maxFamilyWeight caps the total weight of a malware family's names, so that a large family does not dominate. A
	// benign name has the weight 1.
	maxFamilyWeight = 400
	syntheticNames  = 1500 // per generation method
	// The thresholds are calibrated for these false-positive rates: one for a single name, and one for a batch, which
	// is the names that one host queries. They are lower than the documented rate of 0.5 %, because that rate must also
	// hold for names outside the calibration set.
	nameFalsePositiveRate, batchFalsePositiveRate = 0.0035, 0.001
)

func main() {
	names := flag.String("names", "", "labelled names, see ../corpus/README.md")
	words := flag.String("words", "/usr/share/dict/american-english", "one a line")
	python := flag.String("python", "/usr/bin/python3", "one that has XGBoost")
	out := flag.String("out", "names.json.gz", "the model")
	flag.Parse()
	if err := train(*names, *words, *python, *out); err != nil {
		fmt.Fprintln(os.Stderr, "train:", err)
		os.Exit(1)
	}
}

func train(namesFile, wordsFile, python, out string) error {
	data, err := corpus.Read(namesFile)
	if err != nil {
		return err
	}
	if len(data.Train) == 0 || len(data.Calibrate) == 0 {
		return fmt.Errorf("%s has too few names with the label benign", namesFile)
	}
	words, err := readWords(wordsFile)
	if err != nil {
		return err
	}
	// The corpus splits the benign names into partitions: Train for training, and Calibrate for setting the thresholds.
	// Despite its similar name, Trained holds malicious names: those of the malware families that are used for
	// training, keyed by family.
	benign := distinctLabels(data.Train.All())
	families := syntheticFamilies(slices.Concat(benign, distinctLabels(data.Trained.All())))
	for _, family := range data.Trained.Sources() {
		families = append(families, distinctLabels(data.Trained[family]))
	}
	model := &dnswatch.Model{Spelling: dnswatch.Learn(slices.Concat(benign, words))}
	model.Forest, err = boost(python, trainingRows(benign, words, families))
	if err != nil {
		return err
	}
	// NameAbove and BatchAbove are the scores above which one name, or a batch of names, counts as generated.
	model.NameAbove = corpus.Threshold(corpus.Scores(data.Calibrate.All(), model.ScoreName), nameFalsePositiveRate)
	model.BatchAbove = corpus.Threshold(data.Calibrate.Batches(model.ScoreName), batchFalsePositiveRate)
	fmt.Printf("%d ordinary labels, %d families; generated above %.2f, a batch above %.2f\n", len(benign),
		len(data.Trained), model.NameAbove, model.BatchAbove)
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	if err := errors.Join(json.NewEncoder(w).Encode(model), w.Close()); err != nil {
		return err
	}
	return os.WriteFile(out, packed.Bytes(), 0o600)
}

// readWords reads every third word, so that English does not outweigh pinyin. Adjacent dictionary entries are mostly
// forms of one word.
func readWords(path string) (words []dnswatch.Name, err error) {
	text, err := os.ReadFile(path)
	for i, word := range strings.Fields(strings.ToLower(string(text))) {
		if i%3 == 0 {
			words = append(words, dnswatch.Name{Label: strings.TrimSuffix(word, "'s")})
		}
	}
	return words, err
}

// distinctLabels keeps one name for each registered DNS label, such as "example" in example.com. It chooses among the
// names at random, because always taking the first would favour one suffix. The seed is fixed, so that training is
// reproducible.
func distinctLabels(names []string) (list []dnswatch.Name) {
	seen := map[string]bool{}
	for _, i := range rand.New(rand.NewPCG(1, 1)).Perm(len(names)) {
		if n := dnswatch.Split(names[i]); n.IsScorable() && !seen[n.Label] {
			seen[n.Label] = true
			list = append(list, n)
		}
	}
	return list
}

// syntheticFamilies generates artificial malware families with simple random methods. Their names have all lengths, and
// take their suffixes from the names in others. The real families do not cover every length and suffix. Without these
// additions, the decision trees would learn the missing combinations as harmless.
func syntheticFamilies(others []dnswatch.Name) (families [][]dnswatch.Name) {
	const vowels, consonants, digits = "aeiouy", "bcdfghjklmnpqrstvwxz", "0123456789"
	rng := rand.New(rand.NewPCG(1, 1))
	// Each method takes its characters from its alphabets in turn, so the last one alternates consonants and vowels.
	for _, alphabets := range [][]string{
		{vowels + consonants}, {vowels + consonants + digits}, {"abcdef" + digits}, {consonants, vowels},
	} {
		family := make([]dnswatch.Name, syntheticNames)
		for i := range family {
			// Labels have 7 to 32 characters, and short ones are more frequent.
			label := make([]byte, 7+rng.IntN(1+rng.IntN(26)))
			for k := range label {
				alphabet := alphabets[(i+k)%len(alphabets)]
				label[k] = alphabet[rng.IntN(len(alphabet))]
			}
			family[i] = dnswatch.Name{Label: string(label), Suffix: others[rng.IntN(len(others))].Suffix}
		}
		// Each method yields two families, and so gets twice the weight that one family may have.
		families = slices.AppendSeq(families, slices.Chunk(family, syntheticNames/2))
	}
	return families
}

// trainingRows returns one row for each name: its class, its weight and its features.
//
// Features are measured with a Spelling, an n-gram model of benign names. In production, a Spelling has not seen the
// names that it measures. To reproduce that, the names are split into folds. Each fold is measured with a Spelling that
// was learnt from the words and the other folds.
func trainingRows(benign, words []dnswatch.Name, families [][]dnswatch.Name) (rows [][]float32) {
	for fold := range folds {
		learnFrom := slices.Clone(words)
		for i, n := range benign {
			if i%folds != fold {
				learnFrom = append(learnFrom, n)
			}
		}
		spelling := dnswatch.Learn(learnFrom)
		add := func(names []dnswatch.Name, class, weight float32) {
			for i := fold; i < len(names); i += folds {
				features := spelling.Measure(names[i])
				rows = append(rows, append([]float32{class, weight}, features[:]...))
			}
		}
		// The class is 0 for a benign name and 1 for a generated one. The last argument is the weight of each name.
		add(benign, 0, 1)
		for _, family := range families {
			add(family, 1, min(1, maxFamilyWeight/float32(len(family))))
		}
	}
	return rows
}

// boost trains the trees with XGBoost, and checks that package ml computes the same scores from them.
func boost(python string, rows [][]float32) (ml.Forest, error) {
	var result struct {
		ml.Forest
		Scores []float64
	}
	in, err := json.Marshal(rows)
	if err != nil {
		return ml.Forest{}, err
	}
	cmd := exec.Command(python, "-c", script)
	cmd.Stdin = bytes.NewReader(in)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return ml.Forest{}, fmt.Errorf("run XGBoost (Debian: python3-xgboost): %w", err)
	}
	for _, f := range dnswatch.Features {
		result.Features = append(result.Features, f.Name)
	}
	if err := errors.Join(json.Unmarshal(out, &result), result.Check()); err != nil {
		return ml.Forest{}, err
	}
	for i, theirs := range result.Scores {
		// The features of a row follow its class and weight.
		if ours := result.Score(rows[i][2:]); math.Abs(ours-theirs) > 1e-3 {
			return ml.Forest{}, fmt.Errorf("row %d scores %g here and %g in XGBoost", i, ours, theirs)
		}
	}
	return result.Forest, nil
}
