using MiniKube.ControlPlane.Scheduler.Framework;

namespace MiniKube.ControlPlane.Scheduler.Plugins;

/// <summary>Prefers nodes that already have the pod's images, weighted by their size and by the number of nodes that have them.</summary>
public sealed class ImageLocality : IPreScorePlugin, IScorePlugin
{
    public const string PluginName = "ImageLocality";
    private const long Least = 23L << 20;
    private const long MostPerImage = 1000L << 20;

    public string Name => PluginName;

    public PluginStatus PreScore(CycleState state, PodInfo pod, IReadOnlyList<NodeInfo> nodes, ClusterSnapshot snapshot)
    {
        var containers = (pod.Spec.InitContainers ?? []).Concat(pod.Spec.Containers).Select(c => c.Image ?? "");
        var volumes = (pod.Spec.Volumes ?? []).Select(v => v.Image?.Reference).OfType<string>();
        var names = containers.Concat(volumes).Select(Tagged).ToList();
        var images = new List<(string Name, long Bytes)>();
        foreach (var name in names)
        {
            var (size, holders) = snapshot.Images.Get(name);
            if (holders > 0) images.Add((name, (long)(size * ((double)holders / snapshot.Nodes.Count))));
        }

        if (images.Count == 0) return PluginStatus.Skip;
        state.Write(PluginName, new Wanted(images, MostPerImage * names.Count));
        return PluginStatus.Success;
    }

    public long Score(CycleState state, PodInfo pod, NodeInfo node)
    {
        if (state.Read<Wanted>(PluginName) is not var (images, most)) return 0;
        long sum = 0;
        foreach (var (name, bytes) in images)
        {
            if (node.Images.ContainsKey(name)) sum += bytes;
        }

        return Scores.Max * (Math.Clamp(sum, Least, most) - Least) / (most - Least);
    }

    private static string Tagged(string image) => image.LastIndexOf(':') <= image.LastIndexOf('/') ? image + ":latest" : image;

    /// <param name="Images">Each with its size, multiplied by the share of all nodes that have it.</param>
    /// <param name="MaxBytes">The sum that gets the full score.</param>
    private sealed record Wanted(List<(string Name, long Bytes)> Images, long MaxBytes);
}
