using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Tracing;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>Records in a trace what a write has stored, and what the object needs next. A component that is dead records nothing, so this
/// is how a trace knows that a change has not arrived.</summary>
internal static class StorageSteps
{
    private const string Controllers = "controller-manager";

    /// <param name="obj">Null if it has been removed.</param>
    public static void Stored(this TraceStep step, ResourceDescriptor resource, ApiObject? obj, long revision)
    {
        PendingWork? pending = obj is null ? null : PendingOf(resource.Group, resource.Kind, obj);
        step.With(r => r with { Wrote = revision.ToString(CultureInfo.InvariantCulture), Pending = pending });
        if (resource is { Group: "resource.k8s.io", Kind: "ResourceClaim" } && obj is not null)
            step.Note(StateOf(obj.As<ResourceClaim>()));
        if (resource is not { Group: "", Kind: "Pod" } || obj?.As<Pod>() is not { } pod)
            return;
        if (pod.Status?.Phase == "Failed" && !pod.IsBeingDeleted)
            step.Fail($"{StateOf(pod)} {pod.Status.Message}".TrimEnd());
        else
            step.Note(StateOf(pod));
    }

    private static PendingWork? PendingOf(string group, string kind, ApiObject obj) => (group, kind) switch
    {
        ("", "Pod") when obj.Metadata.DeletionGracePeriodSeconds > 0 => OnNode(obj.As<Pod>(), "to stop it"),
        ("", "Pod") when obj.Metadata is { IsBeingDeleted: true, Finalizers.Count: 0 } => null, // the same request removes it
        _ when obj.Metadata.IsBeingDeleted => obj.Metadata.Finalizers is { Count: > 0 } finalizers
            ? new($"the removal of its finalizers: {string.Join(", ", finalizers.Take(4))}")
            : new("the removal of its content", Controllers),
        ("", "Pod") => Of(obj.As<Pod>()),
        ("", "PersistentVolumeClaim") when obj.As<PersistentVolumeClaim>().Status?.Phase == "Pending" => new("a volume"),
        ("", "Service") when obj.As<Service>() is { Spec.Type: "LoadBalancer" } s && s.Status?.LoadBalancer?.Ingress is null or [] =>
            new("the address of its load balancer", "cloud-" + Controllers),
        ("apps", "Deployment") when obj.As<Deployment>() is var d =>
            OfWorkload(d, d.Status?.ObservedGeneration, d.Spec?.Replicas, d.Status?.ReadyReplicas)
            ?? Of(RolloutStatus.Of(d), d.Spec?.Paused == true ? "`kubectl rollout resume`" : null),
        ("apps", "ReplicaSet") when obj.As<ReplicaSet>() is var r =>
            OfWorkload(r, r.Status?.ObservedGeneration, r.Spec?.Replicas, r.Status?.ReadyReplicas),
        ("apps", "StatefulSet") when obj.As<StatefulSet>() is var s =>
            OfWorkload(s, s.Status?.ObservedGeneration, s.Spec?.Replicas, s.Status?.ReadyReplicas) ?? Of(RolloutStatus.Of(s)),
        ("apps", "DaemonSet") when obj.As<DaemonSet>() is var d =>
            OfWorkload(d, d.Status?.ObservedGeneration, d.Status?.DesiredNumberScheduled, d.Status?.NumberReady) ?? Of(RolloutStatus.Of(d)),
        ("batch", "Job") when obj.As<Job>().Status is null or { StartTime: null, Conditions: null or [] } =>
            new("its controller", Controllers),
        _ => null,
    };

    private static PendingWork? OfWorkload(IKubeObject workload, long? observed, int? wanted, int? ready) =>
        (observed ?? 0) < workload.Metadata?.Generation ? new("its controller", Controllers)
        : (ready ?? 0) < wanted ? new($"its pods, of which {ready ?? 0} of {wanted} are ready")
        : null;

    private static PendingWork? Of(RolloutStatus rollout, string? obstacle = null) =>
        rollout.IsDone ? null : new(obstacle ?? "the end of its rollout");

    private static PendingWork? Of(Pod pod) => pod.IsTerminal || pod.IsReady ? null : pod.Spec switch
    {
        { SchedulingGates: [var gate, ..] } => new($"the removal of its scheduling gate {gate.Name}"),
        { ResourceClaims: { } claims } when claims.FirstOrDefault(c => !DeviceClaims.TryGetName(pod, c, out _)) is { } entry =>
            new($"a ResourceClaim from the template {entry.ResourceClaimTemplateName}", Controllers),
        { NodeName: null or "" } spec => new($"the scheduler \"{spec.SchedulerName}\" to choose a node", "scheduler"),
        _ => OnNode(pod, "to report it ready"),
    };

    private static PendingWork OnNode(Pod pod, string task) =>
        new($"the kubelet of {pod.Spec?.NodeName} {task}", $"kubelet-{pod.Spec?.NodeName}");

    private static string StateOf(ResourceClaim claim)
    {
        if (claim.Status?.Allocation is not { } allocation)
            return "The claim is not allocated.";
        IEnumerable<string> devices = (allocation.Devices?.Results ?? []).GroupBy(r => $"of {r.Driver}/{r.Pool}", r => r.Device)
            .Select(pool => $"{string.Join(", ", pool)} {pool.Key}");
        IEnumerable<string> consumers = (claim.Status.ReservedFor ?? []).Select(consumer => consumer.Name);
        return $"The claim has {string.Join(" and ", devices.DefaultIfEmpty("no devices"))}, "
            + $"and is reserved for {string.Join(", ", consumers.DefaultIfEmpty("nobody"))}.";
    }

    private static string StateOf(Pod pod)
    {
        int? exitCode = (pod.Status?.InitContainerStatuses ?? []).Concat(pod.Status?.ContainerStatuses ?? [])
            .Select(c => (c.State?.Terminated ?? c.LastState?.Terminated)?.ExitCode).FirstOrDefault(code => code is not (null or 0));
        string phase = pod.Status?.Phase is "Running" or "Succeeded" or "Failed" ? pod.Status.Phase : "Pending";
        return $"The pod is {phase}{(pod.IsReady ? " and ready" : "")}."
            + (exitCode is null ? "" : $" A container has exited with code {exitCode}.");
    }
}
