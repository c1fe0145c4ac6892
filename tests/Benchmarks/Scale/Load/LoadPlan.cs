namespace MiniKube.Benchmarks.Scale.Load;

/// <summary>A Deployment, and perhaps a Service of the same name. The name is unique in the cluster.</summary>
internal sealed record Workload(string Namespace, string Name, int Replicas, bool HasService);

/// <summary>The objects of the load test of ClusterLoader2. The same arguments give the same plan.</summary>
internal static class LoadPlan
{
    public const int PodsPerNode = 30;

    private const int PodsPerNamespace = 100 * PodsPerNode;

    /// <summary>A quarter of the pods of each namespace are in Deployments of 250, a quarter in Deployments of 30, and the rest in
    /// Deployments of 5. Every second Deployment of each size has a Service. Sizes and namespaces are shuffled.</summary>
    /// <param name="prefix">Of the names of the namespaces.</param>
    public static Workload[] For(int pods, string prefix)
    {
        var all = new List<Workload>();
        var counts = new Dictionary<int, int>();
        for (var (left, number) = (pods, 1); left > 0; left -= PodsPerNamespace, number++)
        {
            foreach (var replicas in Sizes(Math.Min(left, PodsPerNamespace)))
            {
                var (ns, count) = ($"{prefix}-{number}", counts[replicas] = counts.GetValueOrDefault(replicas) + 1);
                all.Add(new Workload(ns, $"{prefix}-of-{replicas}-{count}", replicas, HasService: count % 2 == 1));
            }
        }

        Workload[] shuffled = [.. all];
        new Random(1).Shuffle(shuffled);
        return shuffled;
    }

    /// <summary>The first Deployments that together have at least this share of the pods.</summary>
    public static Workload[] Part(IReadOnlyList<Workload> plan, double share)
    {
        var (wanted, taken) = (Math.Max(1, Math.Round(plan.Sum(w => w.Replicas) * share)), 0);
        return [.. plan.TakeWhile(w => (taken += w.Replicas) - w.Replicas < wanted)];
    }

    /// <summary>The first Deployments of up to five replicas that together have this many pods, or all of them. A large Deployment would
    /// change its pods in a burst.</summary>
    public static Workload[] Smallest(IEnumerable<Workload> plan, int pods)
    {
        var taken = 0;
        return [.. plan.Where(w => w.Replicas <= 5).TakeWhile(w => (taken += w.Replicas) - w.Replicas < pods)];
    }

    private static int[] Sizes(int pods)
    {
        var (large, medium) = (pods / 4 / 250, pods / 4 / 30);
        var rest = pods - (large * 250) - (medium * 30);
        var small = Enumerable.Range(0, rest).Chunk(5).Select(chunk => chunk.Length);
        return [.. Enumerable.Repeat(250, large), .. Enumerable.Repeat(30, medium), .. small];
    }
}
