using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>The fields of a feature gate. As in Kubernetes, a write drops them without a warning while the gate is off, unless the
/// stored object has one of them.</summary>
/// <param name="paths">Members separated by dots. <c>*</c> stands for each item of a list and each value of a map.</param>
public sealed class GatedField(string gate, params string[] paths)
{
    private readonly string[][] _paths = [.. paths.Select(path => path.Split('.'))];

    /// <summary>Whether an object that has nothing but these fields is dropped with them.</summary>
    public bool DropsEmptyParent { get; init; }

    /// <param name="old">Null for a new object.</param>
    public void Drop(FeatureSet features, ApiObject obj, ApiObject? old)
    {
        if (features.IsEnabled(gate))
            return;
        if (Find(obj.Document) is not { } found || (old is not null && Find(old.Document) is not null))
            return;
        obj.Edit();
        foreach (var (parent, name) in found)
        {
            parent.Remove(name);
            if (DropsEmptyParent && parent.Count == 0)
                parent.Parent!.AsObject().Remove(parent.GetPropertyName());
        }
    }

    /// <returns>Null if the document has none of the fields.</returns>
    private List<(JsonObject Parent, string Name)>? Find(JsonObject document)
    {
        List<(JsonObject Parent, string Name)>? found = null;
        foreach (string[] path in _paths)
            Find(document, path, ref found);
        return found;
    }

    private static void Find(JsonNode? node, ReadOnlySpan<string> path, ref List<(JsonObject Parent, string Name)>? found)
    {
        switch (node)
        {
            case JsonArray list when path[0] == "*":
                for (int i = 0; i < list.Count; i++)
                    Find(list[i], path[1..], ref found);
                break;
            case JsonObject map when path[0] == "*":
                foreach (var (_, value) in map)
                    Find(value, path[1..], ref found);
                break;
            case JsonObject parent when parent[path[0]] is { } member:
                if (path.Length > 1)
                    Find(member, path[1..], ref found);
                else
                    (found ??= []).Add((parent, path[0]));
                break;
        }
    }
}
