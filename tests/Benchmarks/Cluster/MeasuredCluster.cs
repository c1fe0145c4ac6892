using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Kinds.Local;
using MiniKube.Machinery.Cluster.Kinds.Simulated;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>A cluster in a state folder of its own, started by the product's own command and wiped at the end.</summary>
internal sealed class MeasuredCluster(ClusterBenchmarkOptions options) : IAsyncDisposable
{
    private readonly ClusterPaths _paths = new(options.State) { Binaries = Path.GetDirectoryName(options.Mk)! };

    public IReadOnlyList<ClusterProcess> Processes => Open().Processes;

    /// <summary>The shims of the nodes' runtimes, and the first process of each container.</summary>
    public IReadOnlyList<int> PodProcesses()
    {
        var all = Directory.GetDirectories("/proc")
            .Select(d => int.TryParse(Path.GetFileName(d), out var pid) ? ProcessStat.Read(pid) : null)
            .OfType<ProcessStat>().ToList();
        var shims = all.Select(p => p.Pid).Where(IsShim).ToHashSet();
        return [.. shims, .. all.Where(p => shims.Contains(p.ParentPid)).Select(p => p.Pid)];
    }

    public KubeClient Connect() => Open().Connect();

    /// <summary>Runs mk, and shows its progress.</summary>
    /// <exception cref="ClusterException">It failed.</exception>
    public async Task MkAsync(string arguments)
    {
        var result = await Tool.RunAsync(options.Mk, [.. arguments.Split(' '), "--state", options.State]);
        await Console.Error.WriteAsync(result.Error);
        result.Require();
    }

    public async Task KubectlAsync(params string[] arguments) =>
        (await Tool.RunAsync("kubectl", ["--kubeconfig", _paths.AdminKubeconfig, .. arguments])).Require();

    /// <summary>Sends a signal as the kernel or an operator would, so a process that ends of it is restarted.</summary>
    public void Send(string process, Signal signal) => Open().Process(process).Send(signal);

    /// <summary>Kills a process, which stays down until <see cref="HealAsync"/>.</summary>
    public void Kill(string process) => Open().Process(process).Kill();

    /// <summary>Starts what is not running, and waits until every process is healthy.</summary>
    public async Task HealAsync()
    {
        var cluster = Open();
        await cluster.Kind.Lifecycle.StartAsync(cluster, new Progress(TextWriter.Null, TimeProvider.System), default);
        while (!(await Open().Monitor.ReadStatusAsync(TimeSpan.Zero, default)).All(p => p.IsHealthy))
            await Task.Delay(TimeSpan.FromMilliseconds(500));
    }

    /// <summary>The store member that leads.</summary>
    public async Task<string> StoreLeaderAsync() =>
        (await Open().Monitor.ReadStatusAsync(TimeSpan.Zero, default)).First(p => p.Process.Kind == ProcessKind.Store && p.IsLeader)
            .Process.Name;

    /// <summary>The holder of a Lease in kube-system.</summary>
    public static async Task<string> HolderAsync(KubeClient client, string lease, CancellationToken cancellationToken) =>
        (await client.Resource<Lease>().GetAsync("kube-system", lease, cancellationToken)).Spec?.HolderIdentity?.Split('_')[0] ?? "";

    /// <summary>
    /// Asks again, at once, until the answer is the expected one. Errors of the connection and of the server are retried.
    /// </summary>
    public static async Task<T> UntilAsync<T>(Func<CancellationToken, Task<T>> ask, Func<T, bool> done, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout);
        while (true)
        {
            try
            {
                var answer = await ask(limit.Token);
                if (done(answer)) return answer;
            }
            catch (Exception e) when (e is HttpRequestException or IOException or StatusException)
            {
                // The fault that the benchmark caused. What counts is when it is over.
            }

            await Task.Delay(TimeSpan.FromMilliseconds(20), limit.Token);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Directory.Exists(options.State)) await MkAsync("down --wipe");
    }

    private bool IsShim(int pid)
    {
        try
        {
            var command = File.ReadAllText($"/proc/{pid}/cmdline");
            return command.Contains("containerd-shim", StringComparison.Ordinal)
                && command.Contains(options.State, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private LocalCluster Open() => new KindTable(LocalKind.Definition, SimulatedKind.Definition).Open(_paths, TimeProvider.System);
}
