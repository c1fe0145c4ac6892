using System.Runtime.CompilerServices;
using System.Text;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules.ContainerInputs;

/// <summary>The downward API: values of a pod's own fields and resources.</summary>
public static class FieldPaths
{
    /// <summary>A pod can refer to all of its labels or annotations thousands of times.</summary>
    private static readonly ConditionalWeakTable<IReadOnlyDictionary<string, string>, string> Maps = [];

    /// <summary>The value, or null when the path names no field that is offered.</summary>
    /// <param name="hostAddresses">The node's addresses, the main one first.</param>
    /// <param name="podAddresses">The pod's addresses so far.</param>
    public static string? Field(Pod pod, string path, IReadOnlyList<string> podAddresses, IReadOnlyList<string> hostAddresses)
    {
        var (name, key) = SplitSubscript(path);
        if (key is not null)
        {
            return name switch
            {
                "metadata.labels" => pod.Labels.GetValueOrDefault(key, ""),
                "metadata.annotations" => pod.Annotations.GetValueOrDefault(key, ""),
                _ => null,
            };
        }
        return name switch
        {
            "metadata.name" => pod.Name,
            "metadata.namespace" => pod.Namespace,
            "metadata.uid" => pod.Uid,
            "metadata.labels" => Maps.GetValue(pod.Labels, Map),
            "metadata.annotations" => Maps.GetValue(pod.Annotations, Map),
            "spec.nodeName" or "spec.host" => pod.Spec?.NodeName ?? "",
            "spec.serviceAccountName" => pod.Spec?.ServiceAccountName ?? "",
            "status.hostIP" => hostAddresses.FirstOrDefault() ?? "",
            "status.hostIPs" => string.Join(',', hostAddresses),
            "status.podIP" => podAddresses.FirstOrDefault() ?? "",
            "status.podIPs" => string.Join(',', podAddresses),
            _ => null,
        };
    }

    /// <summary>A container's request or limit divided by the divisor, rounded up. A limit that is missing or 0 defaults to the
    /// pod's limit, or to the node's allocatable amount.</summary>
    public static string? Resource(Pod pod, string containerName, ResourceFieldSelector selector,
        IReadOnlyDictionary<string, Quantity> allocatable)
    {
        var container = pod.Spec.FindContainer(containerName);
        var dot = selector.Resource.IndexOf('.', StringComparison.Ordinal);
        if (container is null || dot < 0) return null;
        var (side, name) = (selector.Resource[..dot], selector.Resource[(dot + 1)..]);
        var divisor = selector.Divisor is { } d && Number(d) > 0 ? Number(d) : 1m;
        decimal value;
        switch (side)
        {
            case "limits":
                value = new[] { container.Resources?.Limits, pod.Spec?.Resources?.Limits, allocatable }
                    .Select(limits => limits?.TryGetValue(name, out var limit) == true ? Number(limit) : 0).FirstOrDefault(v => v > 0);
                break;
            case "requests":
                value = container.Resources?.Requests?.TryGetValue(name, out var request) == true ? Number(request)
                    : container.Resources?.Limits?.TryGetValue(name, out var fallback) == true ? Number(fallback) : 0;
                break;
            default:
                return null;
        }
        return ((long)Math.Ceiling(value / divisor)).ToString(System.Globalization.CultureInfo.InvariantCulture);
    }

    private static decimal Number(Quantity quantity) =>
        Quantity.TryParse(quantity.ToString(), out var parsed) ? parsed.MilliValue / 1000m : 0m;

    /// <summary>Labels or annotations as the lines <c>key="value"</c>, sorted by key, values escaped.</summary>
    private static string Map(IReadOnlyDictionary<string, string> map)
    {
        var lines = map.OrderBy(p => p.Key, StringComparer.Ordinal).Select(p => $"{p.Key}=\"{Escape(p.Value)}\"");
        return string.Join('\n', lines);
    }

    private static string Escape(string value)
    {
        var text = new StringBuilder(value.Length);
        foreach (var c in value)
        {
            _ = c switch
            {
                '\\' or '"' => text.Append('\\').Append(c),
                '\n' => text.Append("\\n"),
                '\r' => text.Append("\\r"),
                '\t' => text.Append("\\t"),
                _ => text.Append(c),
            };
        }
        return text.ToString();
    }

    private static (string Name, string? Key) SplitSubscript(string path)
    {
        var open = path.IndexOf("['", StringComparison.Ordinal);
        return open > 0 && path.EndsWith("']", StringComparison.Ordinal) ? (path[..open], path[(open + 2)..^2]) : (path, null);
    }
}
