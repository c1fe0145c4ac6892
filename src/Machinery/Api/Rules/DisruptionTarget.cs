using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The condition that tells a Job that its pod did not fail by itself.</summary>
public static class DisruptionTarget
{
    public const string Type = "DisruptionTarget";

    /// <summary>The reason when a kubelet terminates the pod because of node pressure or a shutdown.</summary>
    public const string ByKubelet = "TerminationByKubelet";

    /// <summary>The condition for a strategic merge patch of the pod's status.</summary>
    /// <param name="reason">Null resets the condition to False.</param>
    public static JsonObject Patch(Pod pod, string? reason, string? message, DateTimeOffset now) => new()
    {
        ["type"] = Type,
        ["status"] = reason is null ? "False" : "True",
        ["reason"] = reason,
        ["message"] = message,
        ["lastTransitionTime"] = new Time(now).ToString(),
        ["observedGeneration"] = pod.Metadata?.Generation ?? 0,
    };
}
