using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>What a delete does to the object now.</summary>
public enum DeleteStep
{
    /// <summary>
    /// Write the object with its deletion timestamp. The object is unchanged if an earlier delete has already set as much.
    /// </summary>
    Mark,

    Remove,

    /// <summary>Write the object with its deletion timestamp, so that watches see it, and then remove it.</summary>
    MarkAndRemove,
}

/// <summary>The rules of deletion: grace periods, and the finalizers that the propagation policy adds.</summary>
public static class DeleteSteps
{
    internal const string Orphan = "orphan";
    internal const string Foreground = "foregroundDeletion";

    /// <summary>68 years. With more, the deletion timestamp could exceed the range of dates.</summary>
    private const long LongestGrace = int.MaxValue;

    /// <param name="obj">A copy of the current object. If it is to be marked, it is changed into what is to be written.</param>
    public static DeleteStep Plan(RequestContext c, ApiObject obj, DeleteOptions options, DateTimeOffset now)
    {
        if (IsUnderWay(c, obj, options))
            return DeleteStep.Mark;
        options = WithValidGrace(options);
        ObjectMetadata metadata = obj.Metadata;
        bool isFirst = !metadata.IsBeingDeleted;
        bool isMarked = isFirst
            ? Begin(metadata, c.Resource.Strategy.PlanDelete(c, obj, options), now)
            : Shorten(metadata, options.GracePeriodSeconds, now);
        SetPropagation(c.Resource.Strategy, metadata, options);
        if (isFirst && isMarked)
            c.Resource.Strategy.OnMarkedForDeletion(obj);
        if (IsRemovable(c, obj))
            return isMarked ? DeleteStep.MarkAndRemove : DeleteStep.Remove;
        if (!isMarked)
            MarkWithoutGrace(metadata, now);
        return DeleteStep.Mark;
    }

    /// <summary>Whether an earlier delete is in progress that this one cannot change: a grace period is running that it does not shorten,
    /// or the content of the object is being removed.</summary>
    internal static bool IsUnderWay(RequestContext c, ApiObject obj, DeleteOptions options) => obj.Metadata.IsBeingDeleted
        && (obj.Metadata.DeletionGracePeriodSeconds is > 0 and var running
            ? (WithValidGrace(options).GracePeriodSeconds ?? running) >= running
            : c.Resource.Strategy.HasContent(obj));

    /// <summary>Whether neither a grace period nor a finalizer keeps the object.</summary>
    internal static bool IsRemovable(RequestContext c, ApiObject obj) =>
        obj.Metadata.DeletionGracePeriodSeconds is not > 0 && !c.Resource.Strategy.HasPendingFinalizers(obj);

    private static DeleteOptions WithValidGrace(DeleteOptions options) =>
        options.GracePeriodSeconds < 0 ? options with { GracePeriodSeconds = 1 } : options;

    /// <returns>Whether the plan has given the object a deletion timestamp.</returns>
    private static bool Begin(ObjectMetadata metadata, DeletePlan plan, DateTimeOffset now)
    {
        if (plan.GracePeriodSeconds is { } asked)
        {
            long seconds = Math.Min(asked, LongestGrace);
            IncrementGeneration(metadata);
            metadata.DeletionTimestamp = now.AddSeconds(seconds);
            metadata.DeletionGracePeriodSeconds = seconds;
        }
        else if (plan.Terminates)
        {
            metadata.DeletionTimestamp = now;
        }
        return metadata.IsBeingDeleted;
    }

    /// <summary>The shorter period counts from the first deletion. If it is already over, the pod gets one more second: quotas stop
    /// counting a pod after its deadline, but the kubelet would give it the whole period again.</summary>
    /// <returns>False if no grace period is running.</returns>
    private static bool Shorten(ObjectMetadata metadata, long? wanted, DateTimeOffset now)
    {
        if (metadata is not { DeletionGracePeriodSeconds: > 0 and var running, DeletionTimestamp: { } deadline }
            || wanted is not { } seconds)
            return false;
        deadline = deadline.AddSeconds(seconds - running);
        // Timestamps are stored in whole seconds.
        bool isOver = deadline.ToUnixTimeSeconds() < now.ToUnixTimeSeconds();
        metadata.DeletionTimestamp = isOver ? now : deadline;
        metadata.DeletionGracePeriodSeconds = isOver ? Math.Min(seconds, 1) : seconds;
        return true;
    }

    private static void SetPropagation(ResourceStrategy strategy, ObjectMetadata metadata, DeleteOptions options)
    {
        IReadOnlyList<string> old = metadata.Finalizers;
        string? finalizer = FinalizerFor(strategy, options, old);
        List<string> now = [.. old.Where(f => f is not (Orphan or Foreground))];
        if (finalizer is not null)
            now.Add(finalizer);
        if (!now.ToHashSet(StringComparer.Ordinal).SetEquals(old))
            metadata.Finalizers = now;
    }

    /// <summary>What the client asks for takes precedence over an earlier delete, and that over the default of the kind.</summary>
    private static string? FinalizerFor(ResourceStrategy strategy, DeleteOptions options, IReadOnlyList<string> finalizers)
    {
        if (!strategy.MayHaveDependents)
            return null;
        if (options.OrphanDependents is { } orphan)
            return orphan ? Orphan : null;
        return options.PropagationPolicy switch
        {
            "Orphan" => Orphan,
            "Foreground" => Foreground,
            null => finalizers.FirstOrDefault(f => f is Orphan or Foreground) ?? (strategy.OrphansByDefault ? Orphan : null),
            _ => null,
        };
    }

    private static void MarkWithoutGrace(ObjectMetadata metadata, DateTimeOffset now)
    {
        if (!metadata.IsBeingDeleted)
            IncrementGeneration(metadata);
        if (metadata.DeletionTimestamp is not { } since || since > now)
            metadata.DeletionTimestamp = now;
        metadata.DeletionGracePeriodSeconds = 0;
    }

    private static void IncrementGeneration(ObjectMetadata metadata)
    {
        if (metadata.Generation is > 0 and var generation)
            metadata.Generation = generation + 1;
    }
}
