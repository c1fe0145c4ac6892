using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>A second, small cluster with everything that the shared one does not have: static pods, dual stack and nftables. The commands
/// are those that operators of real clusters type first.</summary>
public sealed class KubeadmTests : IAsyncLifetime
{
    private const string Etcd = "kubectl exec etcd-control-plane-1 -n kube-system --";
    private const string Etcdctl = "ETCDCTL_API=3 etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/kubernetes/pki/etcd/ca.crt "
        + "--cert=/etc/kubernetes/pki/etcd/server.crt --key=/etc/kubernetes/pki/etcd/server.key --command-timeout=1m --dial-timeout=1m";

    private static readonly string Mk = LocalClusterFixture.Root + "/mk";
    private static readonly ClusterPaths Paths = new("/var/lib/mk-e2e-kubeadm");
    private readonly Dictionary<string, string> _environment = new() { ["MK_STATE"] = Paths.Root, ["KUBECONFIG"] = Paths.AdminKubeconfig };

    public async ValueTask InitializeAsync()
    {
        if (Directory.Exists(Paths.Root)) await DisposeAsync();
        (await Shell.RunAsync($"{Mk} up --layout kubeadm --dual-stack --proxy-mode nftables --stores 1 --nodes 1 --console-port 0 "
            + $"{LocalClusterFixture.Networks} "
            + "--cloud-controller-managers 0", _environment, Shell.BuildTimeout)).MustSucceed();
        _environment["MK_NO_BUILD"] = "1";
    }

    public async ValueTask DisposeAsync() => await RunAsync($"{Mk} down --wipe");

    [Fact]
    public async Task Operators_find_what_they_expect()
    {
        await Task.WhenAll(TheControlPlaneIsPodsAsync(), AStaticPodIsShownWithoutItsLabelsAsync(), ServicesHaveBothFamiliesAsync(),
            RunAsync(NodeFolderCheck.Script), WorkersCannotConnectToTheStoreAsync());
        await NodesCanBeExaminedWithoutTheApiAsync();
        await ANodeShutsDownInOrderAsync();
    }

    private async Task TheControlPlaneIsPodsAsync()
    {
        await UntilAsync(
            "kubectl get pods -n kube-system -o wide | grep -E 'apiserver|scheduler|controller|etcd' | grep -c '1/1 *Running'", "4");
        (await RunAsync("kubectl get nodes -l node-role.kubernetes.io/control-plane -o jsonpath='{.items[*].spec.taints}'"))
            .MustSay("""{"effect":"NoSchedule","key":"node-role.kubernetes.io/control-plane"}""");
        (await RunAsync($"{Etcd} sh -c '{Etcdctl} endpoint health && {Etcdctl} member list -w table' && {Etcd} df -h /var/lib/etcd"))
            .MustSay("is healthy").MustSay("https://10.89.0.211:2380").MustSay("/var/lib/etcd");
    }

    private async Task ServicesHaveBothFamiliesAsync()
    {
        await RunAsync($$$"""
            kubectl apply -f {{{LocalClusterFixture.Root}}}/deploy/examples/web.yaml &&
                kubectl rollout status deployment/web --timeout=300s &&
            kubectl patch service web -p '{"spec": {"ipFamilyPolicy": "RequireDualStack"}}'
            """);
        var address = (await RunAsync("kubectl get service web -o jsonpath='{.spec.clusterIPs[1]}'")).Output;
        foreach (var host in new[] { $"[{address}]", "[fd00:10:89::211]:30080", "10.89.0.211:30080" })
            await UntilAsync($"curl -s --noproxy '*' -m 5 'http://{host}/'", " from web-");
        await UntilAsync($"{Mk} trace deployment/web --all", "into the kernel with nftables");
        await UntilAsync("kubectl exec deployment/web -- nslookup -type=aaaa web.default.svc.cluster.local", address);
    }

    private async Task WorkersCannotConnectToTheStoreAsync() =>
        (await RunAsync($"{Mk} ssh node-1 -- 'for port in 6443 2379 2380; do busybox nc 10.89.0.211 $port -e true; printf $?; done'"))
            .MustSay("011");

    private async Task AStaticPodIsShownWithoutItsLabelsAsync()
    {
        const string Manifest = "/etc/kubernetes/manifests/own.yaml";
        // The shutdown of the node would wait for the rest of the usual 30 seconds.
        const string Grace = """--overrides='{"spec":{"terminationGracePeriodSeconds":1}}'""";
        await RunAsync(
            $"kubectl run own --image=busybox:1.35 {Grace} --dry-run=client -o yaml -- sleep 1000 | {Mk} ssh node-1 -- tee {Manifest}");
        await UntilAsync("kubectl get pods -l '!run' --field-selector status.phase=Running", "own-node-1");
        (await RunAsync("kubectl get pod own-node-1 -o jsonpath='{.metadata.annotations}'")).MustSay("mk.dev/mirror-pods=true");
        await RunAsync($"{Mk} ssh node-1 -- rm {Manifest}");
    }

    private async Task NodesCanBeExaminedWithoutTheApiAsync()
    {
        const string Manifest = "/etc/kubernetes/manifests/kube-apiserver.yaml";
        var ssh = $"{Mk} ssh control-plane-1 --";
        await RunAsync($"{ssh} sed -i s/--secure-port/--secure-prot/ {Manifest}");
        await UntilAsync($"{ssh} 'crictl logs $(crictl ps -a -q --name apiserver | head -1)'", "secure-prot");
        (await Shell.RunAsync("kubectl get nodes --request-timeout=5s", _environment)).MustFail();
        (await RunAsync($"{ssh} 'crictl ps; systemctl status kubelet'")).MustSay("etcd-control-plane-1").MustSay("active (running)");
        await RunAsync($"{ssh} sed -i s/--secure-prot/--secure-port/ {Manifest}");
        await UntilAsync("kubectl get lease -n kube-system", "kube-scheduler");
    }

    private async Task ANodeShutsDownInOrderAsync()
    {
        await UntilAsync("kubectl exec deployment/web -- echo reachable", "reachable");
        await RunAsync($"{Mk} shutdown node-1");
        (await RunAsync("kubectl describe node node-1")).MustSay("node is shutting down");
        (await RunAsync("kubectl get pods -o jsonpath='{.items[*].status.message}'")).MustSay("in response to imminent node shutdown");
    }

    /// <summary>The cluster is gone after the test, so a failure shows what the load balancer and the kubelet saw of the API server.
    /// </summary>
    private async Task<ToolResult> RunAsync(string script) => (await Shell.RunAsync(
        $"({script}\n) || {{ date; tail -n 12 {Paths.Log("haproxy")} {Paths.Log("kubelet-control-plane-1")}; exit 1; }} >&2",
        _environment)).MustSucceed();

    private Task UntilAsync(string script, string text) => Shell.UntilAsync($"`{script}` says \"{text}\"", async () =>
    {
        var result = await Shell.RunAsync(script, _environment);
        return (result.Output.Contains(text, StringComparison.Ordinal), result.Output + result.Error);
    });
}
