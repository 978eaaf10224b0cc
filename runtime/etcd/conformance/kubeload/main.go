// Kubeload simulates the kubelets of a cluster, and keeps replacing its Pods. `.ci/etcd soak` runs it.
//
// It logs "steady" once all Pods run. After SIGTERM it waits until they all run again. Then it prints the storage key
// of each object that it wrote, with the revision of the last acknowledged write, or 0 after a deletion.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"os/signal"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	apps "k8s.io/api/apps/v1"
	coordination "k8s.io/api/coordination/v1"
	core "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	meta "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/workqueue"
)

const (
	podsPerDeployment = 100
	podWorkers        = 8
	heartbeatInterval = 30 * time.Second
	replaceInterval   = 500 * time.Millisecond
	stallTimeout      = 5 * time.Minute

	// A node keeps at least 512 MiB of its WAL. One large object is rewritten, so that the run passes that size early.
	bulkBytes    = 250 << 10
	bulkInterval = 300 * time.Millisecond
)

var (
	nodeCount = flag.Int("nodes", 1000, "the number of Nodes")
	podCount  = flag.Int("pods", 10_000, "the number of Pods")

	background = context.Background()
	api        *kubernetes.Clientset
	ledger     sync.Map

	writes, retries, deletions atomic.Int64
)

func main() {
	flag.Parse()
	config := must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")))
	config.QPS, config.ContentType = -1, runtime.ContentTypeProtobuf
	api = kubernetes.NewForConfigOrDie(config)

	for i := range *nodeCount {
		go heartbeat(registerNode(fmt.Sprint("node-", i)), heartbeatInterval)
	}
	go heartbeat(createLease(meta.ObjectMeta{
		Namespace: "default", Name: "bulk", Annotations: map[string]string{"bulk": strings.Repeat("x", bulkBytes)},
	}), bulkInterval)
	pods := runPods()
	for i := 0; i < *podCount; i += podsPerDeployment {
		deploy(fmt.Sprint("app-", i), min(podsPerDeployment, *podCount-i))
	}
	awaitPods(pods)
	terminated, stop := signal.NotifyContext(background, syscall.SIGTERM)
	defer stop()
	log.Print("steady")
	for ticks := time.Tick(replaceInterval); terminated.Err() == nil; <-ticks {
		all := pods.List()
		if pod := all[rand.N(len(all))].(*core.Pod); isRunning(pod) {
			deletePod(pod)
		}
	}
	awaitPods(pods)
	for key, revision := range ledger.Range {
		fmt.Println(key, revision)
	}
	log.Printf("%d writes were acknowledged, %d requests retried, and %d Pods replaced",
		writes.Load(), retries.Load(), deletions.Load())
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func acknowledge(key, revision string) {
	writes.Add(1)
	ledger.Store("/registry/"+key, revision)
}

// retry repeats a request until its outcome is definite. If it was repeated, an earlier attempt may have been applied.
func retry(request func() error) (repeated bool, err error) {
	for deadline := time.Now().Add(stallTimeout); time.Now().Before(deadline); repeated = true {
		err = request()
		if err == nil || errors.IsConflict(err) || errors.IsAlreadyExists(err) || errors.IsNotFound(err) {
			return repeated, err
		}
		retries.Add(1)
		log.Print("retrying: ", err)
		time.Sleep(time.Second)
	}
	panic(err)
}

type collection[T any] interface {
	Create(context.Context, T, meta.CreateOptions) (T, error)
	Get(context.Context, string, meta.GetOptions) (T, error)
}

func create[T meta.Object](objects collection[T], object T) (stored T) {
	must(retry(func() (err error) {
		if stored, err = objects.Create(background, object, meta.CreateOptions{}); errors.IsAlreadyExists(err) {
			stored, err = objects.Get(background, object.GetName(), meta.GetOptions{})
		}
		return err
	}))
	return stored
}

func registerNode(name string) *coordination.Lease {
	node := create(api.CoreV1().Nodes(), &core.Node{
		ObjectMeta: meta.ObjectMeta{Name: name},
		Status: core.NodeStatus{
			Capacity:   core.ResourceList{core.ResourcePods: resource.MustParse("110")},
			Conditions: []core.NodeCondition{{Type: core.NodeReady, Status: core.ConditionTrue}},
		},
	})
	acknowledge("minions/"+name, node.ResourceVersion)
	return createLease(meta.ObjectMeta{Namespace: core.NamespaceNodeLease, Name: name})
}

func createLease(object meta.ObjectMeta) *coordination.Lease {
	return create(api.CoordinationV1().Leases(object.Namespace), &coordination.Lease{ObjectMeta: object})
}

// heartbeat is the Lease's only writer. Each renewal is a compare-and-swap, so it verifies the previous renewal.
func heartbeat(lease *coordination.Lease, interval time.Duration) {
	leases := api.CoordinationV1().Leases(lease.Namespace)
	time.Sleep(rand.N(interval))
	for ticks := time.Tick(interval); ; <-ticks {
		lease.Spec.RenewTime = &meta.MicroTime{Time: time.Now().Truncate(time.Microsecond)}
		var stored *coordination.Lease
		_, err := retry(func() (err error) {
			if stored, err = leases.Update(background, lease, meta.UpdateOptions{}); errors.IsConflict(err) {
				stored, err = leases.Get(background, lease.Name, meta.GetOptions{})
			}
			return err
		})
		if err != nil || stored.UID != lease.UID || !stored.Spec.RenewTime.Equal(lease.Spec.RenewTime) {
			log.Fatalf("a renewal was lost: wrote %v, but found %v (%v)", lease, stored, err)
		}
		lease = stored
		acknowledge("leases/"+lease.Namespace+"/"+lease.Name, lease.ResourceVersion)
	}
}

func deploy(name string, replicas int) {
	labels := map[string]string{"app": name}
	deployment := create(api.AppsV1().Deployments("default"), &apps.Deployment{
		ObjectMeta: meta.ObjectMeta{Name: name},
		Spec: apps.DeploymentSpec{
			Replicas: new(int32(replicas)),
			Selector: &meta.LabelSelector{MatchLabels: labels},
			Template: core.PodTemplateSpec{
				ObjectMeta: meta.ObjectMeta{Labels: labels},
				Spec:       core.PodSpec{Containers: []core.Container{{Name: "app", Image: "none.invalid/app"}}},
			},
		},
	})
	acknowledge("deployments/default/"+name, deployment.ResourceVersion)
}

// runPods starts each scheduled Pod, and completes each graceful deletion. It returns the watch's cache of Pods.
func runPods() cache.Store {
	queue := workqueue.NewTyped[*core.Pod]()
	pods, informer := cache.NewInformerWithOptions(cache.InformerOptions{
		ListerWatcher: cache.NewListWatchFromClient(api.CoreV1().RESTClient(), "pods", "default",
			fields.OneTermNotEqualSelector("spec.nodeName", "")),
		ObjectType: &core.Pod{},
		Handler: cache.ResourceEventHandlerFuncs{
			AddFunc:    func(pod any) { queue.Add(pod.(*core.Pod)) },
			UpdateFunc: func(_, pod any) { queue.Add(pod.(*core.Pod)) },
		},
	})
	go informer.RunWithContext(background)
	for range podWorkers {
		go func() {
			for {
				pod, _ := queue.Get()
				if pod.DeletionTimestamp != nil {
					deletePod(pod)
				} else if !isRunning(pod) {
					startPod(pod.DeepCopy())
				}
				queue.Done(pod)
			}
		}()
	}
	return pods
}

// podState orders the writes to one Pod, so that the ledger has the last write.
type podState struct {
	sync.Mutex
	deleted atomic.Bool
}

var podStates sync.Map

func stateOf(pod *core.Pod) *podState {
	state, _ := podStates.LoadOrStore(pod.UID, &podState{})
	return state.(*podState)
}

func isRunning(pod *core.Pod) bool {
	return pod.Status.Phase == core.PodRunning && pod.DeletionTimestamp == nil && !stateOf(pod).deleted.Load()
}

// startPod ignores a conflict, because the watch then delivers the newer version.
func startPod(pod *core.Pod) {
	state := stateOf(pod)
	state.Lock()
	defer state.Unlock()
	pod.Status.Phase = core.PodRunning
	pod.Status.Conditions = append(pod.Status.Conditions, core.PodCondition{Type: core.PodReady, Status: core.ConditionTrue})
	retry(func() error {
		stored, err := api.CoreV1().Pods("default").UpdateStatus(background, pod, meta.UpdateOptions{})
		if err == nil {
			acknowledge("pods/default/"+pod.Name, stored.ResourceVersion)
		}
		return err
	})
}

func deletePod(pod *core.Pod) {
	state := stateOf(pod)
	state.Lock()
	defer state.Unlock()
	if state.deleted.Swap(true) {
		return
	}
	repeated, err := retry(func() error {
		return api.CoreV1().Pods("default").Delete(background, pod.Name, *meta.NewDeleteOptions(0))
	})
	if err != nil && !repeated && pod.DeletionTimestamp == nil {
		log.Fatal("a Pod was lost: ", err)
	}
	deletions.Add(1)
	acknowledge("pods/default/"+pod.Name, "0")
}

func awaitPods(pods cache.Store) {
	for most, progressed := 0, time.Now(); time.Since(progressed) < stallTimeout; time.Sleep(5 * time.Second) {
		all, running := pods.List(), 0
		for _, pod := range all {
			if isRunning(pod.(*core.Pod)) {
				running++
			}
		}
		log.Printf("%d Pods are scheduled, and %d run", len(all), running)
		if running == *podCount && len(all) == running {
			return
		}
		if running > most {
			most, progressed = running, time.Now()
		}
	}
	log.Fatalf("expected %d running Pods", *podCount)
}
