using System.Diagnostics;
using MiniKube.Benchmarks.Cluster;
using MiniKube.Machinery.Cluster.Processes;
using static System.FormattableString;

namespace MiniKube.Benchmarks.Testing;

/// <summary>The time and memory of <c>mk rehearse</c>, and how the cost of one fault grows with the cluster.</summary>
internal static class RehearsalMeasurement
{
    private const int Nodes = 100, PodsPerNode = 30, Replicas = 5, Losses = 10;

    public static async Task RunAsync(string mk, TestingBenchmarkOptions options, string folder)
    {
        if (options.Dump.Length > 0)
        {
            var real = await RehearseAsync(mk, folder, options.Dump, []);
            Console.WriteLine(Invariant($"a whole rehearsal of {options.Dump}: {real.Seconds:0.0} s"));
            await CompareAsync(options.Earlier, folder, options.Dump, real.Seconds);
        }

        var dump = await GenerateAsync(folder, Nodes);
        var (seconds, _, megabytes) = await RehearseAsync(mk, folder, dump, []);
        Console.WriteLine(new Finding(Invariant($"a whole rehearsal of {Nodes} nodes and {Nodes * PodsPerNode} pods"), seconds, 120, "s"));
        Console.WriteLine(new Finding("its peak memory", megabytes, 1024, "MB"));
        await CompareAsync(options.Earlier, folder, dump, seconds);

        string[] losses = [.. Enumerable.Range(0, Losses).Select(n => Invariant($"--lose=node-{n}"))];
        var small = await RehearseAsync(mk, folder, dump, losses);
        var large = await RehearseAsync(mk, folder, await GenerateAsync(folder, 10 * Nodes), losses);
        Console.WriteLine(new Finding("one fault at ten times the size", large.Trying / small.Trying, 10, "times",
            Invariant($"{small.Trying / Losses:0.00} s and {large.Trying / Losses:0.00} s; ")
            + Invariant($"the larger copy loads in {large.Seconds - large.Trying:0} s and takes {large.Megabytes} MB")));
    }

    private static async Task CompareAsync(string earlier, string folder, string dump, double seconds)
    {
        if (earlier.Length == 0) return;
        var before = (await RehearseAsync(earlier, folder, dump, [])).Seconds;
        Console.WriteLine(new Finding("its time beside the earlier release", seconds / before, 0.5, "times",
            Invariant($"that takes {before:0.0} s")));
    }

    private static async Task<string> GenerateAsync(string folder, int nodes)
    {
        var dump = Path.Combine(folder, "dump.json");
        await File.WriteAllLinesAsync(dump, Objects(nodes), Scratch.Interrupted);
        return dump;
    }

    /// <returns>The seconds in all, and from when the copy is at rest.</returns>
    private static async Task<(double Seconds, double Trying, long Megabytes)> RehearseAsync(string mk, string folder, string dump,
        string[] flags)
    {
        var (clock, loaded, peak, last) = (Stopwatch.StartNew(), TimeSpan.Zero, 0L, "");
        string[] arguments = ["rehearse", "-f", dump, "--output-dir", $"{folder}/rehearsal", .. flags];
        using var rehearsal = Scratch.Start(new ProcessStartInfo(mk, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        });
        var output = rehearsal.StandardOutput.ReadToEndAsync(Scratch.Interrupted);
        while (await rehearsal.StandardError.ReadLineAsync(Scratch.Interrupted) is { } line)
        {
            if ((last = line).StartsWith("Trying", StringComparison.Ordinal)) loaded = clock.Elapsed;
            peak = Math.Max(peak, ProcessTree.Below(rehearsal.Id).Append(rehearsal.Id).Distinct()
                .Sum(pid => ProcessStat.Read(pid)?.ResidentBytes ?? 0));
        }

        await rehearsal.WaitForExitAsync(Scratch.Interrupted);
        if (rehearsal.ExitCode > 1 || (await output).Contains("even without a fault", StringComparison.Ordinal))
            throw new IOException($"mk rehearse has failed: {last}\n{await output}");
        return (clock.Elapsed.TotalSeconds, (clock.Elapsed - loaded).TotalSeconds, peak >> 20);
    }

    /// <summary>The pods ask for half of the CPUs. Every tenth Deployment has a budget.</summary>
    private static IEnumerable<string> Objects(int nodes) =>
        Enumerable.Range(0, nodes).Select(Node)
            .Concat(Enumerable.Range(0, nodes * PodsPerNode / Replicas).SelectMany(n => Application(n, nodes)));

    private static string Node(int n) => Invariant($$"""
        {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "node-{{n}}",
          "labels": {"kubernetes.io/hostname": "node-{{n}}", "topology.kubernetes.io/zone": "zone-{{n % 3}}"} },
         "status": {"allocatable": {"cpu": "15", "memory": "64Gi", "pods": "110"}, "conditions": [{"type": "Ready", "status": "True"}]} }
        """);

    private static IEnumerable<string> Application(int n, int nodes)
    {
        const string Pod = """
            "containers": [{"name": "main", "image": "app:1", "resources": {"requests": {"cpu": "250m", "memory": "256Mi"}}}]
            """;
        const string Tolerations = """
            "tolerations": [{"key": "node.kubernetes.io/unreachable", "operator": "Exists",
             "effect": "NoExecute", "tolerationSeconds": 300}]
            """;
        var app = Invariant($"app-{n}");
        var (labels, selector) = ($$"""{"app": "{{app}}"}""", $$"""
            "selector": {"matchLabels": {"app": "{{app}}"} }
            """);
        var spec = Invariant($$"""
            {"replicas": {{Replicas}}, {{selector}}, "template": {"metadata": {"labels": {{labels}} }, "spec": { {{Pod}} } } }
            """);
        yield return Object("apps/v1", "Deployment", app, null, spec);
        yield return Object("apps/v1", "ReplicaSet", $"{app}-r", ("Deployment", app), spec);
        if (n % 10 == 0)
            yield return Object("policy/v1", "PodDisruptionBudget", $"{app}-b", null, $$"""{"maxUnavailable": 1, {{selector}} }""");
        foreach (var replica in Enumerable.Range(n * Replicas, Replicas))
        {
            yield return Object("v1", "Pod", Invariant($"{app}-r-{replica}"), ("ReplicaSet", $"{app}-r"), Invariant($$"""
                {"nodeName": "node-{{replica % nodes}}", {{Pod}}, {{Tolerations}} },
                "status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "True"}]}
                """));
        }

        string Object(string version, string kind, string name, (string Kind, string Name)? owner, string rest) => Invariant($$"""
            {"apiVersion": "{{version}}", "kind": "{{kind}}", "spec": {{rest}}, "metadata": {"name": "{{name}}", "uid": "{{name}}",
             "namespace": "team-{{n / 20}}", "generation": 1, "labels": {{labels}}, "ownerReferences": [{{Reference(owner)}}]} }
            """);
    }

    private static string Reference((string Kind, string Name)? owner) => owner is var (kind, name)
        ? $$"""{"apiVersion": "apps/v1", "kind": "{{kind}}", "name": "{{name}}", "uid": "{{name}}", "controller": true}"""
        : "";
}
