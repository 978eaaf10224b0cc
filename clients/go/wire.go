package apexkv

import (
	"encoding/binary"
	"errors"
	"io"
)

// Frames of the client protocol: docs/reference/wire-protocol.md describes each field.

const (
	magic           = 0xA9ECBD10
	headerBytes     = 16 // magic u32, command u8, flags u8, sender u16, payload bytes u32, sequence u32
	maxKeyBytes     = 4096
	maxValueBytes   = 1 << 20
	maxPayloadBytes = 2 << 20

	longRequestBytes = 4096 // a longer request has flagProgress

	flagProgress = 1 // send ansProgress while my request arrives
	flagFurther  = 1 // of an answer: its request has had an answer before
	flagDirect   = 2 // redirect me rather than forward my request, and answer in any order
)

type command byte

const (
	cmdGet          command = 0x01
	cmdPut          command = 0x02
	cmdDel          command = 0x03
	cmdPing         command = 0x04
	cmdMetrics      command = 0x05
	cmdDescribe     command = 0x20
	cmdOpenSession  command = 0x21
	cmdCommand      command = 0x22
	cmdCloseSession command = 0x23
	cmdCAS          command = 0x24
	cmdGetItem      command = 0x25
	cmdReadIndex    command = 0x26
	cmdTransact     command = 0x40
	cmdScan         command = 0x41
	cmdWatch        command = 0x42
	cmdWatchMore    command = 0x43
	cmdUnwatch      command = 0x44
	cmdInKeyspace   command = 0x45
	cmdAuth         command = 0x49
)

const (
	ansOK          = 0x10
	ansValue       = 0x11
	ansNotFound    = 0x12
	ansError       = 0x13
	ansRedirect    = 0x14
	ansPong        = 0x15
	ansMetrics     = 0x16
	ansCASFailed   = 0x17
	ansItem        = 0x18
	ansResults     = 0x19
	ansPage        = 0x1A
	ansChanges     = 0x1B
	ansHistoryGone = 0x1C
	ansStamped     = 0x1D
	ansDescription = 0x30
	ansSession     = 0x31
	ansIndex       = 0x32
	ansProgress    = 0x3E
)

var errNoFrame = errors.New("it sent bytes that are not a frame of this protocol")

// An answer is one frame from a node. Reading its fields uses its payload up.
type answer struct {
	code      byte
	isFurther bool
	sender    uint32
	sequence  uint32
	reader
}

func readAnswer(from io.Reader) (*answer, error) {
	var header [headerBytes]byte
	if _, err := io.ReadFull(from, header[:]); err != nil {
		return nil, err
	}
	length := binary.BigEndian.Uint32(header[8:])
	if binary.BigEndian.Uint32(header[:]) != magic || length > maxPayloadBytes {
		return nil, errNoFrame
	}
	a := &answer{
		code:      header[4],
		isFurther: header[5]&flagFurther != 0,
		sender:    uint32(binary.BigEndian.Uint16(header[6:])),
		sequence:  binary.BigEndian.Uint32(header[12:]),
		reader:    reader{data: make([]byte, length)},
	}
	_, err := io.ReadFull(from, a.data)
	return a, err
}

// fields are the bytes of a request. Each method appends one field.
type fields []byte

func (f fields) u8(value byte) fields    { return append(f, value) }
func (f fields) u32(value uint32) fields { return binary.BigEndian.AppendUint32(f, value) }
func (f fields) u64(value uint64) fields { return binary.BigEndian.AppendUint64(f, value) }
func (f fields) str(value string) fields { return append(f.u32(uint32(len(value))), value...) }

func (f fields) frame(cmd command, flags byte, sequence uint32, payload fields) fields {
	header := append(f.u32(magic), byte(cmd), flags, 0, 0).u32(uint32(len(payload))).u32(sequence)
	return append(header, payload...)
}

// A reader takes fields off data. Once one is missing, short stays true and all further ones are zero.
type reader struct {
	data  []byte
	short bool
}

func (r *reader) take(bytes uint32) []byte {
	if r.short || uint64(bytes) > uint64(len(r.data)) {
		r.short = true
		return nil
	}
	taken := r.data[:bytes]
	r.data = r.data[bytes:]
	return taken
}

func (r *reader) number(bytes uint32) (value uint64) {
	for _, b := range r.take(bytes) {
		value = value<<8 | uint64(b)
	}
	return value
}

func (r *reader) u8() byte    { return byte(r.number(1)) }
func (r *reader) u32() uint32 { return uint32(r.number(4)) }
func (r *reader) u64() uint64 { return r.number(8) }
func (r *reader) str() string { return string(r.take(r.u32())) }

func (r *reader) item() Item {
	return Item{Version: r.u64(), Created: r.u64(), Value: r.str()}
}

// isDone says whether the fields that were read were exactly the data.
func (r *reader) isDone() bool { return !r.short && len(r.data) == 0 }

// row reads the first fields of a row; a later server may have added others.
func (r *reader) row(read func(row *reader)) {
	row := reader{data: r.take(r.u32())}
	read(&row)
	r.short = r.short || row.short
}

func (r *reader) table(read func(row *reader)) {
	for count := r.u32(); count > 0 && !r.short; count-- {
		r.row(read)
	}
}
