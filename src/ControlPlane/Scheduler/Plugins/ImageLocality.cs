using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Prefers nodes that already have the pod's images, weighted by their size and by the number of nodes that have them.</summary>
public sealed class ImageLocality : IPreScorePlugin, IScorePlugin
{
    public const string PluginName = "ImageLocality";
    private const long Least = 23L << 20;
    private const long MostPerContainer = 1000L << 20;

    public string Name => PluginName;

    public PluginStatus PreScore(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot)
    {
        var wanted = Images(pod)
            .Select(name => new Image(name, (double)nodes.Count(n => n.Images.ContainsKey(name)) / nodes.Count))
            .ToArray();
        if (Array.TrueForAll(wanted, i => i.Share == 0)) return PluginStatus.Skip;
        state.Write(PluginName, wanted);
        return PluginStatus.Success;
    }

    public long Score(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<Image[]>(PluginName) is not { } wanted) return 0;
        long sum = 0;
        foreach (var image in wanted)
        {
            if (node.Images.TryGetValue(image.Name, out var size)) sum += (long)(size * image.Share);
        }

        var most = MostPerContainer * wanted.Length;
        return Scores.Max * (Math.Clamp(sum, Least, most) - Least) / (most - Least);
    }

    private static IEnumerable<string> Images(PodInfo pod) =>
        (pod.Spec.InitContainers ?? []).Concat(pod.Spec.Containers).Select(c => Tagged(c.Image ?? ""));

    private static string Tagged(string image) => image.LastIndexOf(':') <= image.LastIndexOf('/') ? image + ":latest" : image;

    /// <param name="Share">The share of nodes that have the image.</param>
    private sealed record Image(string Name, double Share);
}
