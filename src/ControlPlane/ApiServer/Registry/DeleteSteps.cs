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
}

/// <summary>The rules of deletion: grace periods, and the finalizers that the propagation policy adds.</summary>
public static class DeleteSteps
{
    internal const string Orphan = "orphan";
    internal const string Foreground = "foregroundDeletion";

    /// <summary>68 years. With more, the deletion timestamp could exceed the range of dates.</summary>
    private const long LongestGrace = int.MaxValue;

    /// <param name="obj">A copy of the current object; on <see cref="DeleteStep.Mark"/> it has been changed into what is to be
    /// written.</param>
    public static DeleteStep Plan(RequestContext c, ApiObject obj, DeleteOptions options, DateTimeOffset now)
    {
        if (options.GracePeriodSeconds < 0)
            options = options with { GracePeriodSeconds = 1 };
        ObjectMetadata metadata = obj.Metadata;
        Grace grace = Begin(c, obj, metadata, options, now);
        if (grace == Grace.Pending)
            return DeleteStep.Mark;
        SetPropagation(c.Resource.Strategy, metadata, options);
        bool blocked = c.Resource.Strategy.HasPendingFinalizers(obj);
        if (!blocked && (grace == Grace.None || metadata.DeletionGracePeriodSeconds is 0))
            return DeleteStep.Remove;
        if (grace == Grace.None)
            MarkWithoutGrace(metadata, now);
        c.Resource.Strategy.OnMarkedForDeletion(obj);
        return DeleteStep.Mark;
    }

    private enum Grace
    {
        /// <summary>No grace period: the object is removed as soon as it has no finalizers.</summary>
        None,

        /// <summary>The object has just been given its grace period, or a shorter one.</summary>
        Given,

        /// <summary>
        /// A grace period is running and this delete does not shorten it. Until it expires, nothing else about the deletion can be changed.
        /// </summary>
        Pending,
    }

    private static Grace Begin(RequestContext c, ApiObject obj, ObjectMetadata metadata, DeleteOptions options, DateTimeOffset now)
    {
        if (metadata.DeletionTimestamp is { } deadline)
            return Shorten(metadata, options.GracePeriodSeconds, deadline, now);
        if (c.Resource.Strategy.PlanDelete(c, obj, options).GracePeriodSeconds is not { } asked)
            return Grace.None;
        long seconds = Math.Min(asked, LongestGrace);
        IncrementGeneration(metadata);
        metadata.DeletionTimestamp = now.AddSeconds(seconds);
        metadata.DeletionGracePeriodSeconds = seconds;
        return Grace.Given;
    }

    /// <summary>The shorter period counts from the first deletion. If it is already over, the pod gets one more second: quotas stop
    /// counting a pod after its deadline, but the kubelet would give it the whole period again.</summary>
    private static Grace Shorten(ObjectMetadata metadata, long? wanted, DateTimeOffset deadline, DateTimeOffset now)
    {
        if (metadata.DeletionGracePeriodSeconds is not { } running || running == 0)
            return Grace.None;
        if (wanted is not { } seconds || seconds >= running)
            return Grace.Pending;
        deadline = deadline.AddSeconds(seconds - running);
        // Timestamps are stored in whole seconds.
        bool isOver = deadline.ToUnixTimeSeconds() < now.ToUnixTimeSeconds();
        metadata.DeletionTimestamp = isOver ? now : deadline;
        metadata.DeletionGracePeriodSeconds = isOver ? Math.Min(seconds, 1) : seconds;
        return Grace.Given;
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
