package apexkv

import (
	"errors"
	"fmt"
	"strings"
)

// Test for these with errors.Is.
var (
	// ErrNotFound is the answer of a read for an absent key.
	ErrNotFound = errors.New("apexkv: the key is absent")

	// ErrLocked is the answer of TryLock if others hold or want the lock for too long.
	ErrLocked = errors.New("apexkv: somebody else holds the lock")

	// ErrInvalid says that an argument is invalid. The client has sent nothing.
	ErrInvalid = errors.New("apexkv: invalid argument")

	// ErrFenced matches the FailedError of a write whose token does not hold the lock, or whose lease has ended. Do not
	// send the write again: somebody else may have taken over.
	ErrFenced = errors.New("apexkv: fenced")

	// ErrClosed matches the error of a request that ended because its client or watch was closed.
	ErrClosed = errors.New("apexkv: closed")
)

// A FailedError says that a request was not applied, and never will be. It is safe to send it again.
type FailedError struct {
	Message string // "WORD: sentence"
	cause   error
}

func (e *FailedError) Error() string { return "apexkv: failed: " + e.Message }

// Unwrap returns ErrFenced, ErrClosed, the error of the request's context, or nil.
func (e *FailedError) Unwrap() error { return e.cause }

// An UnknownOutcomeError says that a write may have been applied, may be applied later, or may never be. Send it again
// only if applying it twice does no harm.
type UnknownOutcomeError struct {
	Message string // "WORD: sentence"
	cause   error
}

func (e *UnknownOutcomeError) Error() string { return "apexkv: outcome unknown: " + e.Message }

// Unwrap returns ErrClosed, the error of the request's context, or nil.
func (e *UnknownOutcomeError) Unwrap() error { return e.cause }

// A HistoryGoneError says that a watch cannot go on, because no node that answers has the changes that it needs. Begin a
// new watch from now, and then read the keys again.
type HistoryGoneError struct {
	Message string // "HISTORY_GONE: sentence"
	Group   uint64 // whose changes are missing
	Floor   uint64 // the version after which that group still had a history
}

func (e *HistoryGoneError) Error() string { return "apexkv: " + e.Message }

func historyGone(group, floor uint64, format string, args ...any) error {
	why := fmt.Sprintf(format, args...)
	return &HistoryGoneError{"HISTORY_GONE: " + why + "; begin a new watch, and then read the keys again", group, floor}
}

func invalid(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrInvalid, fmt.Sprintf(format, args...))
}

func closed(what string) *FailedError {
	return &FailedError{"CLOSED: this " + what + " was closed", ErrClosed}
}

func firstWord(message string) string {
	word, _, _ := strings.Cut(message, ":")
	return word
}

func firstError(errs ...error) error {
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}

func checkKey(key string) error {
	return checkLength("a key", key, maxKeyBytes)
}

func checkLength(what, text string, mostBytes int) error {
	if len(text) < 1 || len(text) > mostBytes {
		return invalid("%s has 1 to %d bytes, not %d", what, mostBytes, len(text))
	}
	return nil
}

func checkBound(bound string) error {
	if len(bound) > maxKeyBytes {
		return invalid("a prefix or bound has at most %d bytes, not %d", maxKeyBytes, len(bound))
	}
	return nil
}

func checkValue(value string) error {
	if len(value) > maxValueBytes {
		return invalid("a value has at most %d bytes, not %d", maxValueBytes, len(value))
	}
	return nil
}
