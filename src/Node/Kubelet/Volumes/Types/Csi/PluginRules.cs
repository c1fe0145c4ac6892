using MiniKube.Machinery.Api.Meta.Validation;
using PluginRegistration.V1;

namespace MiniKube.Node.Kubelet.Volumes.Types.Csi;

/// <summary>What a driver may say about itself. It becomes part of paths and of the CSINode object, which all drivers of the node
/// share. Pure.</summary>
public static class PluginRules
{
    // The limits of the CSI specification.
    private const int LongestName = 63;
    private const int LongestNodeId = 256;

    private const int MostSegments = 32;
    private const int LongestMessage = 1024;

    public static string? WhyRefused(PluginInfo info, string socket)
    {
        if (info.Type != "CSIPlugin") return $"no handler registered for plugin type: {Shorten(info.Type)} at socket {socket}";
        if (info.Name.Length > LongestName) return $"invalid driver name: must be no more than {LongestName} characters";
        if (NameRules.Dns1123Subdomain(info.Name.ToLowerInvariant()) is { } complaint) return $"invalid driver name: {complaint}";
        if (WhyRefused(info.Endpoint) is { } problem) return problem;
        return info.SupportedVersions.Any(v => v.TrimStart('v').Split('.')[0] == "1")
            ? null
            : $"none of the versions specified {Shorten(string.Join(' ', info.SupportedVersions))} are supported";
    }

    public static string? WhyRefused(string endpoint) =>
        endpoint is not ("" or ['/', ..]) || endpoint.Any(char.IsControl) ? "the endpoint must be an absolute path" : null;

    public static string? WhyRefused(CsiV1.NodeGetInfoResponse info)
    {
        if (info.NodeId.Length is 0 or > LongestNodeId) return $"the node ID must have 1 to {LongestNodeId} characters";
        if (info.AccessibleTopology?.Segments is not { } segments) return null;
        if (segments.Count > MostSegments) return $"the topology must have at most {MostSegments} segments";
        return segments.Select(s => NameRules.QualifiedName(s.Key) ?? NameRules.LabelValue(s.Value)).OfType<string>()
            .Select(complaint => $"invalid topology segment: {complaint}").FirstOrDefault();
    }

    /// <summary>What a driver says is repeated in the log at each attempt.</summary>
    public static string Shorten(string message) => message.Length <= LongestMessage ? message : $"{message.AsSpan(0, LongestMessage)}...";
}
