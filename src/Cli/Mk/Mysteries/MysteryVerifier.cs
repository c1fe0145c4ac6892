using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Mysteries.Cases;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Api.Types.Scheduling;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Faults;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>Plays a mystery twice: once with the commands that <c>reveal</c> prints, and once without a repair.</summary>
/// <param name="details">Gets the output of the commands.</param>
internal sealed class MysteryVerifier(LocalCluster cluster, KubeClient client, TextWriter output, TextWriter details, TimeProvider time)
{
    private readonly MysteryRunner _runner = new(cluster, client, TextWriter.Null, time);

    /// <returns>Whether it has passed.</returns>
    public async Task<bool> VerifyAsync(Mystery mystery, int seed, CancellationToken cancellationToken)
    {
        MysteryRunner.RequireNone(cluster.Paths);
        await output.WriteLineAsync($"{mystery.Name} (seed {seed})", CancellationToken.None);
        try
        {
            await PlayAsync(mystery, seed, repairs: true, cancellationToken);
            await PlayAsync(mystery, seed, repairs: false, cancellationToken);
            return true;
        }
        catch (Exception e) when (e is CommandException or ClusterException || Polling.IsApiFailure(e))
        {
            await output.WriteLineAsync($"  ✗ {e.Message}", CancellationToken.None);
            return false;
        }
    }

    private async Task PlayAsync(Mystery mystery, int seed, bool repairs, CancellationToken cancellationToken)
    {
        var (begin, before) = (time.GetTimestamp(), await DescribeClusterAsync(cancellationToken));
        var state = await _runner.StartAsync(mystery, seed, cancellationToken);
        try
        {
            var story = mystery.Tell(state.Cast);
            foreach (var command in repairs ? story.Investigation : []) await RunAsync(command, cancellationToken);
            if (await _runner.CheckAsync(state, TimeSpan.Zero, cancellationToken) is var reason and not Reasons.Symptom)
                throw new CommandException($"check does not find the symptom after start: {reason ?? "it passes"}");
            await PassedAsync("check fails after start");
            if (repairs)
            {
                foreach (var command in story.Repair) await RunAsync(command, cancellationToken);
                if (await _runner.CheckAsync(state, Polling.Limit, cancellationToken) is { } left)
                    throw new CommandException("check fails after the repair: " + left);
                await PassedAsync("check passes after the repair");
            }
        }
        finally
        {
            await _runner.EndAsync(CancellationToken.None);
        }

        await Polling.RequireAsync(async () =>
        {
            var changed = await DescribeClusterAsync(cancellationToken);
            changed.SymmetricExceptWith(before);
            return changed.Count == 0 ? null : "the cluster differs after end: " + string.Join("; ", changed);
        }, time, cancellationToken);
        await PassedAsync($"end restores the cluster {(repairs ? "after" : "without")} the repair");

        Task PassedAsync(string step) => output.WriteLineAsync($"  ✓ {step} (at {time.GetElapsedTime(begin).TotalSeconds:0}s)",
            CancellationToken.None);
    }

    private async Task RunAsync(string command, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Polling.Limit, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        (string, string)[] environment =
        [
            ("MK_STATE", cluster.Paths.Root), ("KUBECONFIG", cluster.Paths.AdminKubeconfig),
            ("PATH", $"{ProgramForm.Current.Provide(cluster.Paths.Binaries)}:{Environment.GetEnvironmentVariable("PATH")}"),
        ];
        try
        {
            var result = await Tool.RunAsync("bash", ["-c", command], null, environment, either.Token);
            await details.WriteAsync($"$ {command}\n{result.Output}{result.Error}", CancellationToken.None);
            result.Require();
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested)
        {
            throw new CommandException($"`{command}` did not end in time");
        }
    }

    /// <summary>One line for each thing that any mystery changes. <c>end</c> itself waits for healthy processes and nodes.</summary>
    private async Task<HashSet<string>> DescribeClusterAsync(CancellationToken cancellationToken) =>
    [
        .. await DescribeAsync<Namespace>(_ => "", cancellationToken),
        .. await DescribeAsync<ClusterRole>(_ => "", cancellationToken),
        .. await DescribeAsync<ClusterRoleBinding>(_ => "", cancellationToken),
        .. await DescribeAsync<PriorityClass>(_ => "", cancellationToken),
        .. await DescribeAsync<ValidatingWebhookConfiguration>(_ => "", cancellationToken),
        .. await DescribeAsync<Node>(n => $"{n.Spec?.Unschedulable == true} {string.Join(',', (n.Spec?.Taints ?? []).Select(t => t.Key))}",
            cancellationToken),
        .. cluster.Faults.Read().Select(f => $"{f.Target} has the fault {f.Kind}"),
        .. CertificateInventory.Read(cluster.Paths).Where(c => c.Expires < time.GetUtcNow()).Select(c => $"{c.Name} has expired"),
        .. MachineReader.CpuLimits(await cluster.Monitor.ReadStatusAsync(TimeSpan.Zero, cancellationToken))
            .Select(l => $"{l.Key} has {l.Value}"),
        .. cluster.Processes.Select(p => p.Spec.StaticPod?.Manifest(cluster.Paths)).OfType<string>().Select(File.ReadAllText),
        .. cluster.Plan.NodeNumbers.SelectMany(n => LeakedAddresses.Leaked(cluster.Paths.Node(n))),
    ];

    private async Task<IEnumerable<string>> DescribeAsync<T>(Func<T, string> describe, CancellationToken cancellationToken)
        where T : class, IKubeObject =>
        (await client.Resource<T>().ListAsync(null, null, cancellationToken)).Items.Select(o => $"{typeof(T).Name} {o.Name} {describe(o)}");
}
