using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>One cluster for all tests, started and stopped by <c>mk</c>, with a state folder of its own. Each test leaves it healthy
/// (<see cref="HealAsync"/>).</summary>
public sealed class LocalClusterFixture : IAsyncLifetime
{
    private readonly Dictionary<string, string> _environment = new() { ["MK_STATE"] = Paths.Root, ["KUBECONFIG"] = Paths.AdminKubeconfig };

    /// <summary>The tests name addresses of the default networks, which <c>mk up</c> would avoid on some machines.</summary>
    public const string Networks = "--node-cidr 10.89.0.0/24 --pod-cidr 10.244.0.0/16 --service-cidr 10.96.0.0/16";

    /// <summary>The root of the source tree.</summary>
    public static string Root { get; } = FindRoot();

    public static ClusterPaths Paths { get; } = new("/var/lib/mk-e2e") { Binaries = TestedPrograms.Bundle };

    public static LocalCluster Cluster => TestKinds.Table.Open(Paths, TimeProvider.System);

    /// <summary>True while tests run side by side.</summary>
    public bool IsShared { get; set; }

    /// <summary>The NodePort of the example at a node.</summary>
    public static string ExampleUrl(int node) => $"http://{NodeNetwork.Local.NodeIp(node)}:30080/";

    public async ValueTask InitializeAsync()
    {
        // The first command compiles the executables, which takes minutes while other tests run.
        (await Shell.RunAsync($"{Root}/mk --version", _environment, Shell.BuildTimeout)).MustSucceed();
        _environment["MK_NO_BUILD"] = "1";
        if (Directory.Exists(Paths.Root)) await MkAsync("down --wipe");
        (await Shell.RunAsync($"{Root}/mk up {Networks}", _environment, Shell.BuildTimeout)).MustSucceed();
    }

    public async ValueTask DisposeAsync()
    {
        (await MkAsync("down --wipe")).MustSucceed();
        Assert.Equal("", await LeftoversAsync());
    }

    public Task<ToolResult> MkAsync(string arguments) => ShellAsync($"{Root}/mk {arguments}");

    public Task<ToolResult> KubectlAsync(string arguments, string? input = null) =>
        Shell.RunAsync("kubectl " + arguments, _environment, input: input);

    public Task<ToolResult> EtcdctlAsync(string arguments) => ShellAsync($". {Paths.EtcdctlEnvironment}; etcdctl --command-timeout=1m --dial-timeout=1m {arguments}");

    public Task<ToolResult> ShellAsync(string script) => Shell.RunAsync(script, _environment);

    /// <summary>Starts what is not running, and waits until every process is healthy.</summary>
    public async Task HealAsync()
    {
        (await Shell.RunAsync($"{Root}/mk up --timeout 10m", _environment, Shell.BuildTimeout)).MustSucceed();
        await UntilHealthyAsync();
    }

    /// <summary>Heals the cluster after the end of processes of the control plane, without the other steps of <c>mk up</c>.</summary>
    public async Task StartAgainAsync(string names)
    {
        (await MkAsync($"start {names}")).MustSucceed();
        await UntilHealthyAsync();
    }

    public static async Task UntilHealthyAsync()
    {
        await Shell.UntilAsync("every process healthy", async () =>
        {
            var problems = (await StatusAsync()).Where(p => !p.IsHealthy).Select(p => $"{p.Process.Name}: {p.Reason}").ToList();
            return (problems.Count == 0, string.Join('\n', problems));
        });
    }

    /// <summary>Repairs what a failed test left behind, but not beside other tests, which may have stopped a process on purpose.</summary>
    public async Task EnsureHealthyAsync()
    {
        if (!IsShared && !(await StatusAsync()).All(p => p.IsHealthy)) await HealAsync();
    }

    /// <summary>The example, applied and rolled out with three pods of version 1, reachable at every node.</summary>
    public async Task ExampleAsync()
    {
        await EnsureHealthyAsync();
        (await KubectlAsync($"apply -f {Root}/deploy/examples/web.yaml")).MustSucceed();
        (await KubectlAsync("rollout status deployment/web --timeout=300s")).MustSucceed();
        await AnswersAsync("version 1");
    }

    /// <summary>Waits until all responses of the example contain <paramref name="text"/>, at every node. When kubectl reports the end of a
    /// rollout, the last old pod is still terminating, and clients may reach it for a moment.</summary>
    public Task AnswersAsync(string text) => Shell.UntilAsync($"\"{text}\" from every node", async () =>
    {
        var answers =
            await ShellAsync(
                $"for i in 1 2 3 4; do for url in {ExampleUrl(1)} {ExampleUrl(2)} {ExampleUrl(3)}; do curl -s -m 5 $url || echo failed; done; done");
        var lines = answers.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        return (lines.Length == 12 && lines.All(l => l.Contains(text, StringComparison.Ordinal)), answers.Output);
    });

    /// <summary>Waits for a leader among the processes of a kind, and returns its name.</summary>
    public async Task<string> LeaderAsync(ProcessKind kind)
    {
        ProcessStatus? leader = null;
        await Shell.UntilAsync($"a leader of kind {kind}", async () =>
        {
            var candidates = (await StatusAsync()).Where(p => p.Process.Kind == kind).ToList();
            leader = candidates.Find(p => p.IsLeader);
            return (leader is not null, string.Join('\n', candidates.Select(p => $"{p.Process.Name}: {p.Role}")));
        });
        return leader!.Process.Name;
    }

    /// <summary>Rolls out a new workload. This requires the API server, store, controllers, scheduler and kubelets.</summary>
    public async Task RollOutSomethingNewAsync(string name)
    {
        await Shell.UntilAsync($"{name} created", async () =>
        {
            var created = await KubectlAsync($"create deployment {name} --image=mk-web:1 --replicas=2");
            return (created.ExitCode == 0 || created.Error.Contains("already exists", StringComparison.Ordinal), created.Error);
        });
        (await KubectlAsync($"rollout status deployment/{name} --timeout=300s")).MustSucceed();
        (await KubectlAsync($"delete deployment {name}")).MustSucceed();
    }

    /// <summary>
    /// What a stopped cluster has left on this machine: processes, mounts, namespaces, devices, iptables rules, cgroups. Empty for nothing.
    /// </summary>
    public static async Task<string> LeftoversAsync()
    {
        var script = $"""
            for p in /proc/[0-9]*; do tr '\0' ' ' <$p/cmdline 2>/dev/null | grep -E '{Paths.Root}' | grep -v grep; done
            grep -E '{Paths.Root}|/run/mk/' /proc/self/mountinfo
            grep -s '{Paths.Root}' /sys/block/loop*/loop/backing_file
            ip netns list | grep '^mk-'
            ip -o link | grep -E 'mk-host|mkv-'
            iptables-save 2>/dev/null | grep -E 'KUBE-|mk-'
            ls -d /sys/fs/cgroup/*/mk 2>/dev/null
            true
            """;
        return (await Shell.RunAsync(script)).Output.Trim();
    }

    public static Task<IReadOnlyList<ProcessStatus>> StatusAsync() => Cluster.Monitor.ReadStatusAsync(TimeSpan.Zero, default);

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "MiniKube.sln"))) folder = folder.Parent;
        return folder!.FullName;
    }
}

[CollectionDefinition(Name)]
public sealed class ClusterCollection : ICollectionFixture<LocalClusterFixture>
{
    public const string Name = "cluster";
}
