using System.Globalization;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>A node has two runtimes and mounts of its own.</summary>
[Collection(ClusterCollection.Name)]
public sealed class NodeTests(LocalClusterFixture cluster)
{
    private static readonly string Disk = Path.Combine(LocalClusterFixture.Paths.Root, "disk");

    private static readonly string Manifests = $$$"""
        apiVersion: node.k8s.io/v1
        kind: RuntimeClass
        metadata: {name: runc}
        handler: runc
        ---
        apiVersion: v1
        kind: Pod
        metadata: {name: reader}
        spec:
          nodeName: node-1
          runtimeClassName: runc
          terminationGracePeriodSeconds: 0
          hostNetwork: true
          volumes: [{name: disk, hostPath: {path: {{{Disk}}}, type: DirectoryOrCreate}}]
          containers:
          - name: main
            image: busybox:1.35
            command: [sleep, "1000"]
            volumeMounts: [{name: disk, mountPath: /disk, mountPropagation: HostToContainer}]
        """;

    [Fact]
    public async Task A_pod_chooses_runc_and_sees_a_new_disk_but_its_own_mounts_stay_on_its_node()
    {
        await cluster.EnsureHealthyAsync();
        (await cluster.KubectlAsync("apply -f -", Manifests)).MustSucceed();
        (await cluster.KubectlAsync("wait --for=condition=Ready pod/reader --timeout=300s")).MustSucceed();
        var id = (await cluster.KubectlAsync("get pod reader -o jsonpath='{.status.containerStatuses[0].containerID}'")).Output.Split('/')[^1];
        (await cluster.ShellAsync($"runc --root {LocalClusterFixture.Paths.Node(1)}/runc/k8s.io state {id}")).MustSucceed().MustSay("running");

        (await cluster.KubectlAsync("exec reader -- hostname")).MustSucceed().MustSay("node-1");
        (await cluster.MkAsync("ssh node-1 -- uname -n")).MustSucceed().MustSay("node-1");
        (await cluster.MkAsync($"ssh node-1 -- grep {id} /proc/self/mountinfo")).MustSucceed();
        (await cluster.ShellAsync($"grep {id} /proc/self/mountinfo")).MustFail();

        (await cluster.ShellAsync($"mount -t tmpfs new {Disk} && {{ echo seen >{Disk}/file; kubectl exec reader -- cat /disk/file; umount {Disk}; }}"))
            .MustSucceed().MustSay("seen");
        (await cluster.KubectlAsync("delete -f -", Manifests)).MustSucceed();
    }

    [Fact]
    public async Task Each_node_has_the_standard_folders()
    {
        await cluster.EnsureHealthyAsync();
        (await cluster.ShellAsync(NodeFolderCheck.Script)).MustSucceed();
        var own = LocalClusterFixture.Paths.Node(2);
        (await cluster.MkAsync($"ssh node-2 -- test /var/lib/kubelet -ef {own}/kubelet -a /etc/cni/net.d -ef {own}/cni")).MustSucceed();
        (await cluster.ShellAsync($"test /var/lib/kubelet -ef {own}/kubelet")).MustFail();
    }

    /// <summary>Debian has no other shim than that of runc, so a script stands in front of it.</summary>
    [Fact]
    [Alone]
    public async Task A_shim_that_is_installed_later_becomes_a_runtime_handler()
    {
        const string Other = """
            apiVersion: node.k8s.io/v1
            kind: RuntimeClass
            metadata: {name: other}
            handler: other
            ---
            apiVersion: v1
            kind: Pod
            metadata: {name: other}
            spec:
              runtimeClassName: other
              restartPolicy: Never
              containers: [{name: main, image: "busybox:1.35", command: ["true"]}]
            """;
        var shim = Path.Combine(LocalClusterFixture.Paths.Root, "containerd-shim-other-v1");
        await cluster.EnsureHealthyAsync();
        await File.WriteAllTextAsync(shim, $"#!/bin/sh\ntouch {shim}.used\nexec containerd-shim-runc-v2 \"$@\"\n");
        (await cluster.ShellAsync($"chmod +x {shim} && PATH=$PATH:{LocalClusterFixture.Paths.Root} {LocalClusterFixture.Root}/mk up"))
            .MustSucceed();

        (await cluster.KubectlAsync("apply -f -", Other)).MustSucceed();
        await Shell.UntilAsync("the pod has succeeded", async () =>
        {
            var result = await cluster.KubectlAsync("get pod other -o jsonpath={.status.phase}");
            return (result.Output == "Succeeded", result.Output);
        });
        Assert.True(File.Exists(shim + ".used"));
        (await cluster.KubectlAsync("delete -f -", Other)).MustSucceed();
        (await cluster.MkAsync("up")).MustSucceed();
    }

    /// <summary>A process holds up to three IDs: its own, and those of its group and its session.</summary>
    [Fact]
    public async Task The_pods_of_all_nodes_together_cannot_take_all_process_ids()
    {
        await cluster.EnsureHealthyAsync();
        var limits = await NumbersAsync("cat /sys/fs/cgroup/mk/node-*/kubepods/pids.max /sys/fs/cgroup/pids/mk/node-*/kubepods/pids.max");
        Assert.InRange(3 * limits.Sum(), 1, (await NumbersAsync("cat /proc/sys/kernel/pid_max")).Single() * 3 / 4);
    }

    [Fact]
    public async Task A_pod_has_a_part_of_the_process_ids_of_its_node_and_a_namespace_has_all()
    {
        const string Kubepods = "$(ls -d /sys/fs/cgroup/pids/mk/node-1/kubepods /sys/fs/cgroup/mk/node-1/kubepods 2>/dev/null)";
        await cluster.EnsureHealthyAsync();
        (await cluster.KubectlAsync("create namespace forks")).MustSucceed();
        await Shell.UntilAsync("the pod is created", async () =>
        {
            var result = await cluster.KubectlAsync(
                """run idle -n forks --image busybox:1.35 --overrides '{"spec":{"nodeName":"node-1"}}' -- sleep 1000""");
            return (result.ExitCode == 0, result.Error);
        });
        (await cluster.KubectlAsync("wait -n forks --for=condition=Ready pod/idle --timeout=300s")).MustSucceed();

        var limits = await NumbersAsync($"cat {Kubepods}/pids.max {Kubepods}/ns-forks/pids.max {Kubepods}/ns-forks/pod*/pids.max");
        Assert.Equal([limits[0], limits[0], limits[0] * 2 / 3], limits);
        Assert.Equal(2, Assert.Single(await NumbersAsync($"cat {Kubepods}/ns-forks/pids.current")));

        // Lowers the pod's limit to what it uses, because the real one can be tens of thousands.
        Assert.Equal(2, Assert.Single(await NumbersAsync($"echo 2 | tee {Kubepods}/ns-forks/pod*/pids.max")));
        await Shell.UntilAsync("an event names the limit", async () =>
        {
            var events = await cluster.KubectlAsync("get events -n forks --field-selector reason=PodPidLimit");
            return (events.Output.Contains("limit pod-pids", StringComparison.Ordinal), events.Output);
        });

        (await cluster.KubectlAsync("delete pod idle -n forks --grace-period=1")).MustSucceed();
        (await cluster.KubectlAsync("delete namespace forks --wait=false")).MustSucceed();
        await Shell.UntilAsync("the cgroup is removed",
            async () => ((await NumbersAsync($"cat {Kubepods}/ns-forks/pids.max")).Length == 0, ""));
    }

    [Fact]
    public async Task The_lease_of_a_node_belongs_to_it()
    {
        await cluster.EnsureHealthyAsync();
        (await cluster.KubectlAsync(
            "wait -n kube-node-lease lease/node-1 --for=jsonpath='{.metadata.ownerReferences[0].name}'=node-1 --timeout=300s")).MustSucceed();
    }

    /// <summary>Root in a container can mount its cgroups in a user namespace, and then kill every process in them.</summary>
    [Fact]
    public async Task A_container_has_its_own_cgroup_of_version_2()
    {
        await cluster.EnsureHealthyAsync();
        var id = (await cluster.KubectlAsync(
            "get pods -n kube-system -l k8s-app=kube-dns -o jsonpath='{.items[0].status.containerStatuses[0].containerID}'"))
            .MustSucceed().Output.Split('/')[^1];
        (await cluster.ShellAsync($"grep -hs '^0::.*/{id}$' /proc/[0-9]*/cgroup")).MustSay(id);
    }

    [Fact]
    [Alone]
    public async Task A_node_that_is_not_ready_does_not_delay_the_network_and_is_not_awaited_once_it_is_locked_out()
    {
        const string Iptables = "nsenter --net=/run/netns/mk-node-3 iptables -w", Block = "OUTPUT -p tcp --dport 6443 -j REJECT";
        const string Nft = "nsenter --net=/run/netns/mk-switch nft";
        const string Readmit = $"{Iptables} -D {Block}; kubectl -n kube-system delete configmap locked-out-node-3";
        await cluster.EnsureHealthyAsync();
        var cidr = (await cluster.KubectlAsync("get node node-3 -o jsonpath={.spec.podCIDR}")).MustSucceed().Output.Trim();
        var log = Path.Combine(LocalClusterFixture.Paths.Root, "up.txt");
        (await cluster.ShellAsync($"{Iptables} -I {Block}")).MustSucceed();
        try
        {
            (await cluster.MkAsync("kill kubelet-node-3")).MustSucceed();
            (await cluster.ShellAsync($"{Nft} flush ruleset && ip route del {cidr}")).MustSucceed();

            var up = cluster.MkAsync($"up >{log} 2>&1");
            await Shell.UntilAsync("the filter and the route are restored", async () =>
            {
                var result = await cluster.ShellAsync($"{Nft} list ruleset | grep -F {cidr} && ip route show {cidr}");
                return (result.Output.Contains($"{cidr} via 10.89.0.13", StringComparison.Ordinal), result.Output + result.Error);
            });
            (await cluster.KubectlAsync("-n kube-system create configmap locked-out-node-3")).MustSucceed();

            (await up).MustSucceed();
            (await cluster.ShellAsync($"cat {log}")).MustSay("2 Ready").MustSay("node-3 is locked out");
        }
        finally
        {
            await cluster.ShellAsync(Readmit);
            await cluster.HealAsync();
        }
    }

    private async Task<long[]> NumbersAsync(string command) => [.. (await cluster.ShellAsync($"{command} 2>/dev/null")).Output
        .Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => long.Parse(line, CultureInfo.InvariantCulture))];
}
