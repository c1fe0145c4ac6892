using System.Collections.Concurrent;
using MiniKube.Twins.Tests.Kubelet.Cases;
using MiniKube.Twins.Tests.Kubelet.Cluster;
using MiniKube.Twins.Tests.Kubelet.Comparing;

namespace MiniKube.Twins.Tests.Kubelet;

/// <summary>Gives each case to both nodes at the same time. A case that differs is repeated, because real containers race.</summary>
/// <param name="output">The folder that keeps each result, if any.</param>
internal sealed class TwinRun(TwinCluster cluster, int atOnce, string? output)
{
    private readonly ConcurrentQueue<Verdict> _verdicts = new();

    /// <returns>The verdicts of all attempts.</returns>
    public async Task<IReadOnlyList<Verdict>> RunAsync(IReadOnlyList<KubeletCase> cases, int attempts)
    {
        // The first pod of a node takes longer than any other.
        var warmUp = KubeletCase.Written.Single(c => c.Name == "plain");
        await Task.WhenAll(
            new NodeRun(cluster, TwinCluster.OurNode, "warm-up-ours", restart: null).RunAsync(warmUp),
            new NodeRun(cluster, TwinCluster.PeerNode, "warm-up-peer", restart: null).RunAsync(warmUp));

        for (var attempt = 1; attempt <= attempts && cases.Count > 0; attempt++)
        {
            Console.WriteLine($"\nAttempt {attempt} at {cases.Count} cases");
            await AttemptAsync(cases, attempt);
            cases = [.. cases.ExceptBy(_verdicts.Where(v => v.IsAccepted).Select(v => v.Result.Name), c => c.Name)];
        }

        return [.. _verdicts];
    }

    /// <summary>The cases that restart the kubelets run last, around one restart.</summary>
    private async Task AttemptAsync(IReadOnlyList<KubeletCase> cases, int attempt)
    {
        var restarting = cases.Where(c => c.RestartsKubelet).ToList();
        await Parallel.ForEachAsync(cases.Except(restarting), new ParallelOptions { MaxDegreeOfParallelism = atOnce },
            async (kubeletCase, _) => await CompareAsync(kubeletCase, attempt, restart: null));
        var restart = new Rendezvous(2 * restarting.Count, cluster.RestartKubeletsAsync);
        await Task.WhenAll(restarting.Select(kubeletCase => CompareAsync(kubeletCase, attempt, restart)));
    }

    private async Task CompareAsync(KubeletCase kubeletCase, int attempt, Rendezvous? restart)
    {
        // The namespaces are equally long, because some messages contain a length.
        var ours = new NodeRun(cluster, TwinCluster.OurNode, $"{kubeletCase.Name}-ours{attempt}", restart).RunAsync(kubeletCase);
        var original = new NodeRun(cluster, TwinCluster.PeerNode, $"{kubeletCase.Name}-peer{attempt}", restart).RunAsync(kubeletCase);
        var result = new CaseResult(kubeletCase.Name, kubeletCase.Digest, attempt, await ours, await original);
        if (output is not null) result.Save(output);
        var verdict = result.Judge();
        _verdicts.Enqueue(verdict);
        Console.WriteLine(verdict);
    }
}
