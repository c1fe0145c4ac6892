using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Autoscaling;

namespace MiniKube.ControlPlane.ControllerManager.Controllers.PodAutoscaling;

/// <summary>The conditions of a HorizontalPodAutoscaler.</summary>
public static class AutoscalerStatus
{
    public const string AbleToScale = "AbleToScale";
    public const string ScalingActive = "ScalingActive";
    public const string ScalingLimited = "ScalingLimited";

    /// <summary>Tells a target that the autoscaler has scaled to zero from one that its owner has stopped.</summary>
    public const string ScaledToZero = "ScaledToZero";

    /// <summary>The status with a condition in place of the earlier one of its type.</summary>
    public static HorizontalPodAutoscalerStatus With(this HorizontalPodAutoscalerStatus status, string type, bool isTrue, Reason reason,
        DateTimeOffset now)
    {
        var all = status.Conditions ?? [];
        var old = all.FirstOrDefault(c => c.Type == type);
        var condition = new HorizontalPodAutoscalerCondition
        {
            Type = type,
            Status = isTrue ? "True" : "False",
            Reason = reason.Name,
            Message = LongText.Shorten(reason.Message),
            LastTransitionTime = old is not null && old.Status == (isTrue ? "True" : "False") ? old.LastTransitionTime : new Time(now),
        };
        return status with
        {
            Conditions = old is null ? [.. all, condition] : [.. all.Select(c => ReferenceEquals(c, old) ? condition : c)],
        };
    }
}
