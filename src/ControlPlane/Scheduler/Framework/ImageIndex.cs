using System.Collections.Concurrent;

namespace MiniKube.ControlPlane.Scheduler.Framework;

/// <summary>The images of all nodes, by name. Any thread can read it while one thread changes it.</summary>
internal sealed class ImageIndex
{
    private readonly ConcurrentDictionary<string, (long Size, int Nodes)> _images = new(StringComparer.Ordinal);

    public static ImageIndex Of(IEnumerable<NodeInfo> nodes)
    {
        var index = new ImageIndex();
        foreach (var node in nodes) index.Replace(NodeInfo.Empty(node.Name), node);
        return index;
    }

    /// <summary>The size that the first node reported, and the number of nodes that have the image.</summary>
    public (long Size, int Nodes) Get(string name) => _images.GetValueOrDefault(name);

    public void Replace(NodeInfo before, NodeInfo after)
    {
        if (ReferenceEquals(before.Images, after.Images)) return;
        foreach (var (name, size) in after.Images)
        {
            if (before.Images.ContainsKey(name)) continue;
            _images[name] = _images.TryGetValue(name, out var known) ? (known.Size, known.Nodes + 1) : (size, 1);
        }

        foreach (var name in before.Images.Keys.Where(name => !after.Images.ContainsKey(name)))
        {
            var (size, nodes) = _images[name];
            if (nodes > 1) _images[name] = (size, nodes - 1);
            else _images.TryRemove(name, out _);
        }
    }
}
