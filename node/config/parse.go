package config

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Setting is a property with its value. Line is its first line in the file, from 1; 0 if it does
// not come from a file.
type Setting struct {
	Key, Value string
	Line       int
}

// Parse parses the properties format of Java (java.util.Properties.load) in UTF-8. A property can
// continue over several lines:
//
//	# a comment; also a line that begins with !
//	key = value        the key ends at the first =, : or blank that is not escaped
//	key value
//	key = begin \      a \ at the end continues on the next line, without its leading blanks
//	      end
//	a\ b\=c = x        \ removes the special meaning of a character; \t \n \r \f are
//	d = \u00e9         control characters, and \u is followed by four hexadecimal digits
//
// The only possible error is a \u without four digits. It contains the line.
func Parse(text string) ([]Setting, error) {
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n")
	var settings []Setting
	for i := 0; i < len(lines); {
		first := i
		whole, next := joinContinued(lines, i)
		i = next
		if whole == "" {
			continue
		}
		rawKey, rawValue := splitSetting(whole)
		key, err := unescape(rawKey)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", first+1, err)
		}
		value, err := unescape(rawValue)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", first+1, err)
		}
		settings = append(settings, Setting{key, value, first + 1})
	}
	return settings, nil
}

const blanks = " \t\f"

// joinContinued returns line i with its continuation lines, and the index of the line after them.
// The result is "" for a comment.
func joinContinued(lines []string, i int) (whole string, next int) {
	var b strings.Builder
	for ; i < len(lines); i++ {
		line := strings.TrimLeft(lines[i], blanks)
		if b.Len() == 0 && line != "" && (line[0] == '#' || line[0] == '!') {
			return "", i + 1
		}
		if !isContinued(line) {
			b.WriteString(line)
			return b.String(), i + 1
		}
		b.WriteString(line[:len(line)-1])
	}
	return b.String(), i
}

// isContinued reports whether a line ends with a \ that is not escaped itself.
func isContinued(line string) bool {
	return (len(line)-len(strings.TrimRight(line, `\`)))%2 == 1
}

// splitSetting splits a line into key and value, which are still escaped.
func splitSetting(line string) (key, value string) {
	end := 0
	for end < len(line) && !strings.ContainsRune("=:"+blanks, rune(line[end])) {
		if line[end] == '\\' {
			end++
		}
		end++
	}
	end = min(end, len(line))
	value = strings.TrimLeft(line[end:], blanks)
	if value != "" && (value[0] == '=' || value[0] == ':') {
		value = strings.TrimLeft(value[1:], blanks)
	}
	return line[:end], value
}

// unescape replaces escape sequences.
func unescape(s string) (string, error) {
	if !strings.Contains(s, `\`) {
		return s, nil
	}
	var b []byte
	for i := 0; i < len(s); i++ {
		if s[i] != '\\' || i+1 == len(s) {
			b = append(b, s[i])
			continue
		}
		i++
		if s[i] != 'u' {
			b = append(b, controlCharacter(s[i]))
			continue
		}
		r, size, err := unicodeEscape(s[i+1:])
		if err != nil {
			return "", err
		}
		b = utf8.AppendRune(b, r)
		i += size
	}
	return string(b), nil
}

// controlCharacter returns the character for the letter after a \.
func controlCharacter(c byte) byte {
	switch c {
	case 't':
		return '\t'
	case 'n':
		return '\n'
	case 'r':
		return '\r'
	case 'f':
		return '\f'
	}
	return c
}

// unicodeEscape parses the digits after \u. Two escapes can form one character, as in
// \ud83d\ude00.
func unicodeEscape(s string) (r rune, size int, err error) {
	r, err = fourDigits(s)
	if err != nil || !utf16.IsSurrogate(r) {
		return r, 4, err
	}
	if strings.HasPrefix(s[4:], `\u`) {
		low, err := fourDigits(s[6:])
		if pair := utf16.DecodeRune(r, low); err == nil && pair != utf8.RuneError {
			return pair, 10, nil
		}
	}
	return utf8.RuneError, 4, nil
}

// fourDigits decodes the four hexadecimal digits at the start of s, which follow \u.
func fourDigits(s string) (rune, error) {
	if len(s) < 4 {
		return 0, fmt.Errorf(`\u%s: four hexadecimal digits are needed`, s)
	}
	n, err := strconv.ParseUint(s[:4], 16, 16)
	if err != nil {
		return 0, fmt.Errorf(`\u%s: four hexadecimal digits are needed`, s[:4])
	}
	return rune(n), nil
}
