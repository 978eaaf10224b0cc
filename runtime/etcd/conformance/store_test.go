package conformance

import (
	"context"
	"errors"
	"math/bits"
	"strconv"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/client/v3/kubernetes"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apiserver/pkg/apis/example"
	examplev1 "k8s.io/apiserver/pkg/apis/example/v1"
	"k8s.io/apiserver/pkg/storage"
	"k8s.io/apiserver/pkg/storage/etcd3"
	suite "k8s.io/apiserver/pkg/storage/testing"
	"k8s.io/apiserver/pkg/storage/value"
	"k8s.io/utils/clock"
)

const valuePrefix = "test!"

var pods = schema.GroupResource{Resource: "pods"}

var podOfKey = suite.PodReverseKeyFunc("/pods", true)

// store is kube-apiserver's storage layer, with the hooks that the suite needs.
type store struct {
	storage.Interface
	client      *kubernetes.Client
	codec       runtime.Codec
	lists       *suite.KubernetesRecorder
	reads       *suite.KVRecorder
	prefix      *suite.PrefixTransformer
	transformer atomic.Pointer[value.Transformer]
	failing     atomic.Bool
	compactions int64
}

func newStore(t *testing.T, client *kubernetes.Client) *store {
	scheme := runtime.NewScheme()
	metav1.AddToGroupVersion(scheme, metav1.SchemeGroupVersion)
	require.NoError(t, errors.Join(example.AddToScheme(scheme), examplev1.AddToScheme(scheme)))
	s := &store{
		client: client,
		codec:  serializer.NewCodecFactory(scheme).LegacyCodec(examplev1.SchemeGroupVersion),
		lists:  suite.NewKubernetesRecorder(client.Kubernetes),
		prefix: suite.NewPrefixTransformer([]byte(valuePrefix), false),
	}
	s.reads = suite.NewKVRecorder(client.KV, s.lists)
	client.KV, client.Kubernetes = s.reads, s.lists
	s.transformer.Store(new(value.Transformer(s.prefix)))
	s.open(t, podOfKey)
	return s
}

// open replaces the storage layer. Its watches without previous values get names from reverseKey.
func (s *store) open(t *testing.T, reverseKey storage.ReverseKeyFunc) {
	compactor := etcd3.NewCompactor(s.client.Client, 0, clock.RealClock{}, nil)
	t.Cleanup(compactor.Stop)
	leases := etcd3.NewDefaultLeaseManagerConfig()
	leases.ReuseDurationSeconds = 1
	versioner := storage.APIObjectVersioner{}
	inner, err := etcd3.New(s.client, compactor, s.codec,
		func() runtime.Object { return &example.Pod{} }, func() runtime.Object { return &example.PodList{} },
		reverseKey, "", "/pods/", pods, s, leases, etcd3.NewDefaultDecoder(s.codec, versioner), versioner)
	require.NoError(t, err)
	t.Cleanup(inner.Close)
	s.Interface = inner
}

func (s *store) TransformFromStorage(ctx context.Context, data []byte, key value.Context) ([]byte, bool, error) {
	if s.failing.Load() {
		return nil, false, errors.New("bits flipped")
	}
	return (*s.transformer.Load()).TransformFromStorage(ctx, data, key)
}

func (s *store) TransformToStorage(ctx context.Context, data []byte, key value.Context) ([]byte, error) {
	return (*s.transformer.Load()).TransformToStorage(ctx, data, key)
}

func (s *store) UpdateTransformer(modify suite.TransformerModifier) func() {
	before := s.transformer.Swap(new(modify(*s.transformer.Load())))
	return func() { s.transformer.Store(before) }
}

func (s *store) UnderlyingStorage() storage.Interface { return s.Interface }

func (s *store) UpdatePrefixTransformer(modify suite.PrefixTransformerModifier) func() {
	return s.UpdateTransformer(func(value.Transformer) value.Transformer {
		return modify(suite.NewPrefixTransformer([]byte(valuePrefix), false))
	})
}

// corruption returns an error of the unexported type that marks a corrupt object.
func corruption(ctx context.Context) error {
	var broken store
	broken.failing.Store(true)
	_, _, err := etcd3.WithCorruptObjErrorHandlingTransformer(&broken).TransformFromStorage(ctx, nil, nil)
	return err
}

func (s *store) raiseRevision(ctx context.Context, t *testing.T) int64 {
	response, err := s.client.KV.Put(ctx, "unrelated", "")
	require.NoError(t, err)
	return response.Header.Revision
}

func (s *store) compact(ctx context.Context, t *testing.T, resourceVersion string) {
	revision, err := strconv.ParseInt(resourceVersion, 10, 64)
	require.NoError(t, err)
	s.compactions, _, _, err = etcd3.Compact(ctx, s.client.Client, s.compactions, revision)
	require.NoError(t, err)
	await(t, func() bool { return s.CompactRevision() == revision })
}

func (s *store) checkKey(ctx context.Context, t *testing.T, key string) {
	response, err := s.client.KV.Get(ctx, key)
	require.NoError(t, err)
	require.Len(t, response.Kvs, 1)
	pod, err := runtime.Decode(s.codec, response.Kvs[0].Value[len(valuePrefix):])
	require.NoError(t, err)
	require.Empty(t, pod.(*example.Pod).ResourceVersion)
}

// checkCalls expects one Range, and one more each time a filtered list doubles its page size.
func (s *store) checkCalls(t *testing.T, pageSize, objects uint64) {
	require.Equal(t, objects, s.prefix.GetReadsAndReset())
	calls := 1
	if pageSize > 0 {
		calls = bits.Len64((objects-1+pageSize-1)/pageSize + 1)
	}
	require.EqualValues(t, calls, s.reads.GetReadsAndReset()+s.reads.GetStreamReadsAndReset())
}
