using System.Text.Json.Nodes;

namespace MiniKube.Integration.Tests.Node;

public sealed class SummaryTests
{
    private const string Usage = "startTime cpu.time cpu.usageNanoCores cpu.usageCoreNanoSeconds memory.time memory.usageBytes "
        + "memory.workingSetBytes memory.rssBytes memory.pageFaults memory.majorPageFaults swap.swapUsageBytes";

    private const string Disk = "time availableBytes capacityBytes usedBytes inodesFree inodes inodesUsed";
    private const long Mebibyte = 1 << 20;

    [Fact]
    public async Task The_summary_has_every_member_that_clients_of_Kubernetes_read()
    {
        await using var node = await RunningNode.StartAsync("""
              terminationGracePeriodSeconds: 0
              volumes: [{name: data, emptyDir: {}}]
              containers:
              - name: main
                image: busybox:1.35
                imagePullPolicy: Never
                command: [sh, -c, "head -c 1048576 /dev/urandom >/data/file; echo written; exec sleep 1000"]
                resources: {limits: {memory: 64Mi}}
                volumeMounts: [{name: data, mountPath: /data}]

            """);
        await node.SeeAsync(s => s.Phase == "Running");
        JsonNode summary = null!;
        await node.WaitUntilAsync(async () =>
            (summary = JsonNode.Parse(await node.GetAsync("stats/summary"))!)["pods"] is JsonArray and [var p]
            && (long?)p!["volume"]?[0]!["usedBytes"] >= Mebibyte && (long?)p["containers"]![0]!["logs"]!["usedBytes"] > 0);

        var (machine, pod) = (summary["node"]!, summary["pods"]![0]!);
        var (container, system) = (pod["containers"]![0]!, machine["systemContainers"]!.AsArray());
        Assert.Equal(["kubelet", "runtime", "pods"], system.Select(s => (string?)s!["name"]));
        Assert.All([machine, pod, container, .. system], item => Has(item!, Usage));
        Has(machine, "nodeName memory.availableBytes rlimit.maxpid rlimit.curproc");
        Has(pod, "podRef.name podRef.namespace podRef.uid process_stats.process_count");
        Assert.All([machine["fs"], machine["runtime"]!["imageFs"], machine["runtime"]!["containerFs"], pod["ephemeral-storage"],
            pod["volume"]![0], container["rootfs"], container["logs"]], disk => Has(disk!, Disk));
        var memory = container["memory"]!;
        Assert.Equal(64 * Mebibyte, (long)memory["availableBytes"]! + (long)memory["workingSetBytes"]!);
        Assert.InRange((long)pod["ephemeral-storage"]!["usedBytes"]!, Mebibyte, 2 * Mebibyte);
        Assert.Equal((string?)machine["network"]?["name"], (string?)pod["network"]?["name"]); // the pod is on the node's network

        Assert.DoesNotContain("capacityBytes", await node.GetAsync("stats/summary?only_cpu_and_memory=true"), StringComparison.Ordinal);
        var log = $"logs/pods/default_pod-node_{pod["podRef"]!["uid"]}/main/0.log";
        Assert.EndsWith("written\n", await node.GetAsync(log), StringComparison.Ordinal);
    }

    private static void Has(JsonNode item, string paths) =>
        Assert.DoesNotContain(paths.Split(' '), path => path.Split('.').Aggregate((JsonNode?)item, (at, name) => at?[name]) is null);
}
