using MiniKube.Cli.Mk.Drills;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>Starts, checks and ends the mystery of a cluster. The caller holds <see cref="Lock"/> for whatever changes it.</summary>
internal sealed class MysteryRunner(LocalCluster cluster, KubeClient client, TextWriter progress, TimeProvider time)
{
    private readonly ClusterHealth _health = new(cluster, client, time);

    /// <summary>Takes the lock that drills take too.</summary>
    public static IDisposable Lock(ClusterPaths paths) => FileLock.TryTake(Path.Combine(paths.Run, "drilling"))
        ?? throw new CommandException("a drill or another command of a mystery is running, in a terminal or in the console");

    /// <exception cref="CommandException">A mystery is running.</exception>
    public static void RequireNone(ClusterPaths paths)
    {
        if (MysteryState.Exists(paths)) throw new CommandException("a mystery is running; end it first with `mk mystery end`");
    }

    /// <summary>Undoes a mystery's changes to the machine before <c>mk up</c>, which they could keep from succeeding.</summary>
    public static async Task PrepareUpAsync(KindTable kinds, ClusterPaths paths, Progress steps, TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (MysteryState.Find(paths) is not { } state || !File.Exists(paths.AdminKubeconfig)) return;
        using var alone = Lock(paths);
        steps.Line("!", "mystery", Installation.Hint("one is running, and this may repair it; `mk mystery end` removes the rest"));
        var cluster = kinds.Open(paths, time);
        await using var client = cluster.Connect();
        await MysteryCatalogue.Find(state.Name).RestoreMachineAsync(new Scene(cluster, client, state.Cast, time, cancellationToken));
    }

    /// <summary>Returns when the symptom is visible. After a failure or an interruption, it restores the cluster.</summary>
    /// <param name="wanted">Null to draw one of those that the cluster is fit for.</param>
    public async Task<MysteryState> StartAsync(Mystery? wanted, int seed, CancellationToken cancellationToken)
    {
        RequireNone(cluster.Paths);
        RequireRunning("start");
        if (wanted?.Needs(cluster.Spec) is { } needs) throw new CommandException($"the mystery {wanted.Name} needs {needs}");
        await _health.RequireAsync("a mystery", cancellationToken);
        var state = await DrawAsync(wanted, seed, cancellationToken);
        await progress.WriteLineAsync("Setting up the mystery. This can take a minute…", CancellationToken.None);
        MysteryState.Delete(cluster.Paths);
        state.Save(cluster.Paths);
        try
        {
            var scene = new Scene(cluster, client, state.Cast, time, cancellationToken);
            await scene.PrepareAsync();
            await MysteryCatalogue.Find(state.Name).BreakAsync(scene);
            return (state with { IsPlayable = true }).Save(cluster.Paths);
        }
        catch
        {
            await EndAsync(CancellationToken.None);
            throw;
        }
    }

    /// <summary>Why the mystery is not solved; null if it is.</summary>
    /// <param name="wait">For how long a failing check is repeated.</param>
    public Task<string?> CheckAsync(MysteryState state, TimeSpan wait, CancellationToken cancellationToken) =>
        Polling.RepeatAsync(async () =>
        {
            RequireRunning("check");
            try
            {
                return await MysteryCatalogue.Find(state.Name).CheckAsync(new Scene(cluster, client, state.Cast, time, cancellationToken));
            }
            catch (Exception e) when (Polling.IsApiFailure(e))
            {
                // The message of the error could name the cause.
                return Reasons.Symptom;
            }
        }, wait, time, cancellationToken);

    /// <summary>Restores the cluster. Each step can be repeated, and the record goes last, so another call finishes an interrupted one.
    /// </summary>
    public async Task EndAsync(CancellationToken cancellationToken)
    {
        RequireRunning("end");
        await progress.WriteLineAsync("Restoring the cluster…", CancellationToken.None);
        var state = MysteryState.Find(cluster.Paths);
        if (state is null)
        {
            await progress.WriteLineAsync(Installation.Hint("warning: the record of the mystery is damaged, so changes to nodes and files "
                + "may remain; look for them with `mk doctor` and `kubectl describe nodes`"), CancellationToken.None);
            await _health.RepairAsync();
            await DeleteObjectsAsync(cancellationToken);
        }
        else
        {
            await RestoreAsync((state with { IsPlayable = false }).Save(cluster.Paths), cancellationToken);
        }

        MysteryState.Delete(cluster.Paths);
        // Last, so that a fault that is not the mystery's keeps nothing from being restored.
        await _health.WaitAsync(cancellationToken);
    }

    private async Task RestoreAsync(MysteryState state, CancellationToken cancellationToken)
    {
        var (mystery, scene) = (MysteryCatalogue.Find(state.Name), new Scene(cluster, client, state.Cast, time, cancellationToken));
        await mystery.RestoreMachineAsync(scene);
        await _health.RepairAsync();
        await Polling.RequireAsync(async () =>
        {
            await mystery.RestoreObjectsAsync(scene);
            return null;
        }, time, cancellationToken);
        await DeleteObjectsAsync(cancellationToken);
        mystery.RestoreAfterPods(scene);
    }

    private Task DeleteObjectsAsync(CancellationToken cancellationToken) =>
        Polling.RequireAsync(new OwnedObjects(client, cancellationToken).DeleteAsync, time, cancellationToken);

    private void RequireRunning(string verb)
    {
        if (!cluster.Processes.Any(p => p.IsRunning))
            throw new CommandException($"the cluster is not running; run `mk up`, and then `mk mystery {verb}` again");
    }

    private async Task<MysteryState> DrawAsync(Mystery? wanted, int seed, CancellationToken cancellationToken)
    {
        var nodes = (await client.Resource<Node>().ListAsync(null, null, cancellationToken)).Items
            .Where(n => cluster.NodeNumber(n.Name) > 0 && n.Spec is { Unschedulable: not true, Taints: null or [] }).ToList();
        var pods = (await client.Resource<Pod>().ListAsync(null, null, cancellationToken)).Items.ToLookup(p => p.Spec?.NodeName);
        var namespaces = (await client.Resource<Namespace>().ListAsync(null, null, cancellationToken)).Items.Select(n => n.Name).ToList();
        var fitting = (wanted is null ? MysteryCatalogue.All : [wanted])
            .Where(m => m.Needs(cluster.Spec) is null && m.Victims(nodes, pods).Any()).Select(m => m.Name);
        if (Cast.Shuffle(fitting, seed) is not [var name, ..])
        {
            throw new CommandException($"{(wanted is null ? "a mystery" : "the mystery " + wanted.Name)} needs another node that accepts "
                + $"pods and has none of yours; add one with `mk up --nodes {cluster.Spec.Nodes + 1}`");
        }

        var victims = MysteryCatalogue.Find(name).Victims(nodes, pods).Select(n => n.Name);
        var cast = Cast.Draw(seed, victims, namespaces, cluster);
        return new MysteryState(name, seed, cast, time.GetUtcNow());
    }
}
