using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Devices;
using MiniKube.Machinery.Api.Types.Nodes;
using MiniKube.Machinery.Api.Types.Storage;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>What the copy lacks, and for which workloads that matters. Each answer is a reason not to judge, or null.</summary>
internal sealed record CopyGaps
{
    public const string NeedsNode = "It needs a new node, which an autoscaler may add";

    public const string Failure = "The copy has failed to start a new pod, for no reason that the cluster's objects show";

    private static readonly string[] VolumeKinds = ["StorageClass", "CSINode", "CSIDriver"];

    /// <summary>The kinds that the cluster may have, and the copy lacks.</summary>
    public IReadOnlyList<string> Unread { get; init; } = [];

    /// <summary>The workloads whose pods have changed without a fault.</summary>
    public HashSet<string> Restless { get; init; } = [];

    /// <summary>By workload, a webhook that its new pods need, and whose Service the copy lacks.</summary>
    public IReadOnlyDictionary<string, string> UnservedWebhooks { get; init; } = new Dictionary<string, string>();

    public Autoscaler Autoscaler { get; init; } = new(Exists: false);

    public bool LacksBudgets => Unread.Contains("PodDisruptionBudget");

    private HashSet<string> RuntimeClasses { get; init; } = [];

    private bool TracksCapacity { get; init; }

    private bool HasDevices { get; init; }

    public static async Task<CopyGaps> ReadAsync(CopyStore store, CancellationToken cancellationToken) => new()
    {
        RuntimeClasses = [.. (await store.ListAsync<RuntimeClass>(cancellationToken)).Select(runtime => runtime.Name)],
        TracksCapacity = (await store.ListAsync<CSIDriver>(cancellationToken)).Exists(driver => driver.Spec?.StorageCapacity == true),
        HasDevices = (await store.ListAsync<ResourceSlice>(cancellationToken)).Count > 0
            && (await store.ListAsync<DeviceClass>(cancellationToken)).Count > 0
            && (await store.ListAsync<ResourceClaim>(cancellationToken)).Count > 0,
    };

    public static HashSet<string> FindRestless(CopySnapshot loaded, CopySnapshot rested)
    {
        var moved = Placements(loaded);
        moved.SymmetricExceptWith(Placements(rested));
        return [.. moved.Select(placement => placement.Workload)];

        static HashSet<(string Workload, string Uid, string Node)> Placements(CopySnapshot snapshot) =>
            [.. snapshot.Pods.Select(pod => (snapshot.WorkloadOf(pod), pod.Uid, CopySnapshot.NodeOf(pod)))];
    }

    public IEnumerable<string> Notes()
    {
        if (Autoscaler.Evidence is { } evidence)
            yield return $"The verdicts assume that an autoscaler may add nodes, because {evidence}. If none does, use --autoscaler=false.";
    }

    /// <summary>Why the new pods of the copy say nothing about those of the real cluster.</summary>
    /// <param name="pods">The workload's pods before the fault.</param>
    public string? WhyNewPodsAreUnknown(string workload, List<Pod> pods, FaultRun run)
    {
        if (pods.Select(pod => WhatItLacks(pod, run.Before)).FirstOrDefault(gap => gap is not null) is { } lacking) return lacking;
        if (run.During.RefusalOf(workload) is { By: Refuser.Other } refusal)
            return $"The copy refuses a pod that the real cluster runs: {refusal.Message}";
        var isGated = run.During.Workloads[workload].Any(pod => pod.Spec?.SchedulingGates is { Count: > 0 });
        if (isGated) return "Nothing in the copy opens its scheduling gates";
        return run.HasNeglected(workload) ? Failure : null;
    }

    /// <summary>Why new pods that start in the copy may not start in the real cluster.</summary>
    /// <param name="hit">The workload's pods that the fault has hit.</param>
    public string? WhyRecoveryIsUnproven(string workload, List<Pod> hit)
    {
        if (UnservedWebhooks.TryGetValue(workload, out var webhook))
            return $"Its new pods need the webhook {webhook}, whose Service is missing. If the cluster lacks it too, they are refused";
        if (hit.Exists(pod => pod.Annotations.ContainsKey(ObjectAdapter.NeverReady)))
            return "One of its pods was not ready, so the replacement may not become ready either";
        if (TracksCapacity && hit.Exists(pod => pod.Spec?.Volumes?.Any(volume => volume.Ephemeral is not null) == true))
            return "It needs a new volume, and the copy lacks the capacity of the storage";

        List<string> needed = [];
        if (hit.Exists(pod => PodClaim.Of(pod).Count > 0)) needed.AddRange(VolumeKinds);
        if (hit.Exists(SelectsNamespaces)) needed.Add("Namespace");
        return needed.Find(Unread.Contains) is { } kind ? $"The copy lacks the kind {kind}" : null;
    }

    private static bool SelectsNamespaces(Pod pod) =>
        (pod.Spec?.Affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [])
        .Concat(pod.Spec?.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [])
        .Any(term => term.NamespaceSelector is not null);

    private string? WhatItLacks(Pod pod, CopySnapshot copy)
    {
        if (CopySnapshot.OwnerReferenceOf(pod) is not { } owner) return null;
        if (copy.LacksController(pod)) return $"The copy lacks what controls its pods, {owner.Kind} {owner.Name}";
        if (pod.Annotations.GetValueOrDefault(ObjectAdapter.Scheduler) is { } scheduler)
            return $"The copy lacks its scheduler, {scheduler}";
        if (pod.Spec?.RuntimeClassName is { Length: > 0 } runtime && !RuntimeClasses.Contains(runtime))
            return $"The copy lacks its RuntimeClass, {runtime}";
        if (pod.Spec?.ResourceClaims is { Count: > 0 } && !HasDevices) return "The copy lacks its devices";
        return copy.LacksVolume(pod) ? "The copy lacks its claims or volumes" : null;
    }
}
