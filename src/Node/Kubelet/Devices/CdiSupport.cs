using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Node.Kubelet.Runtime;

namespace MiniKube.Node.Kubelet.Devices;

/// <summary>Finds out whether the runtime injects CDI devices. Unlike Kubernetes, the kubelet asks, because a runtime that does not would
/// start the container without its devices. The CRI has no field for this, so a runtime other than containerd and CRI-O is trusted.
/// </summary>
internal static class CdiSupport
{
    /// <summary>Asks each time, because the runtime can be replaced while the kubelet runs.</summary>
    /// <exception cref="DeviceException">It would ignore them, or does not answer.</exception>
    public static async Task RequireAsync(CriRuntime runtime, CancellationToken cancellationToken)
    {
        try
        {
            var version = await runtime.VersionAsync(cancellationToken);
            if (WhyMissing(version, await runtime.ConfigurationAsync(cancellationToken)) is { } problem) throw new DeviceException(problem);
        }
        catch (RuntimeException e)
        {
            throw new DeviceException($"cannot ask the container runtime whether it supports CDI: {e.Message}");
        }
    }

    /// <param name="configuration">The JSON of the runtime's verbose status.</param>
    public static string? WhyMissing(Cri.VersionResponse runtime, string? configuration)
    {
        var needed = runtime.RuntimeName switch
        {
            "containerd" => new Version(1, 7, 2),
            "cri-o" => new Version(1, 28),
            _ => null,
        };
        var subject = $"the container runtime {runtime.RuntimeName} {runtime.RuntimeVersion}";
        var number = string.Concat(runtime.RuntimeVersion.TrimStart('v').TakeWhile(c => c == '.' || char.IsAsciiDigit(c))).TrimEnd('.');
        if (needed is not null && Version.TryParse(number, out var version) && version < needed)
            return $"{subject} does not support CDI devices; upgrade it to {needed} or later";
        return IsDisabled(configuration) ? $"{subject} has CDI devices disabled; set enable_cdi = true in its configuration" : null;
    }

    private static bool IsDisabled(string? configuration)
    {
        try
        {
            return (JsonNode.Parse(configuration ?? "{}") as JsonObject)?["enableCDI"]?.GetValueKind() == JsonValueKind.False;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
