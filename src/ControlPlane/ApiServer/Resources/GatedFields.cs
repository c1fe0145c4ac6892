using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Storage;
using MiniKube.Machinery.Hosting.Features;

namespace MiniKube.ControlPlane.ApiServer.Resources;

/// <summary>The fields whose feature gates can be set. If its gate is true, a field has a default. If it is false, the field is dropped
/// unless the stored object has it. Unlike Kubernetes, a gate that is not set leaves the field as the client has sent it.</summary>
internal sealed class GatedFields(IReadOnlyDictionary<string, bool> gates)
{
    private readonly bool? _maxUnavailable = gates.TryGetValue(GateTable.MaxUnavailableStatefulSet, out bool value) ? value : null;
    private readonly bool? _volumeLimits = gates.TryGetValue(GateTable.VolumeLimitScaling, out bool value) ? value : null;

    /// <summary>Adds steps to those of a write, so that mutating admission sees the defaults, and cannot restore what is dropped.</summary>
    public IEnumerable<WriteStep> Extend(IEnumerable<WriteStep> steps) => (_maxUnavailable ?? _volumeLimits) is null
        ? steps
        : steps.SelectMany(IEnumerable<WriteStep> (step) => step.Name switch
        {
            "field owners" => [WriteStep.Of("defaults of feature gates", write => Apply(write, state: true)), step],
            "mutating admission" => [step, WriteStep.Of("fields of disabled features", write => Apply(write, state: false))],
            _ => [step],
        });

    /// <summary>Applies the gates that are in this state.</summary>
    private void Apply(Write write, bool state)
    {
        switch (write.Context.Resource.Group, write.Context.Resource.Resource, write.Context.Subresource)
        {
            case ("apps", "statefulsets", "") when _maxUnavailable == state:
                write.Incoming.Set(Apply(write.Incoming.As<StatefulSet>(), write.Old?.As<StatefulSet>(), state));
                break;
            case ("storage.k8s.io", "csidrivers", "") when _volumeLimits == state:
                write.Incoming.Set(Apply(write.Incoming.As<CSIDriver>(), write.Old?.As<CSIDriver>(), state));
                break;
        }
    }

    private static StatefulSet Apply(StatefulSet set, StatefulSet? old, bool isEnabled)
    {
        if (set.Spec?.UpdateStrategy is not { RollingUpdate: { } rolling } strategy
            || !Changes(isEnabled, rolling.MaxUnavailable, old?.Spec?.UpdateStrategy?.RollingUpdate?.MaxUnavailable))
            return set;
        rolling = isEnabled ? rolling with { MaxUnavailable = 1 } : rolling with { MaxUnavailable = null };
        return set with { Spec = set.Spec with { UpdateStrategy = strategy with { RollingUpdate = rolling } } };
    }

    private static CSIDriver Apply(CSIDriver driver, CSIDriver? old, bool isEnabled) =>
        driver.Spec is { } spec && Changes(isEnabled, spec.PreventPodSchedulingIfMissing, old?.Spec?.PreventPodSchedulingIfMissing)
            ? driver with { Spec = spec with { PreventPodSchedulingIfMissing = isEnabled ? false : null } }
            : driver;

    private static bool Changes(bool isEnabled, object? sent, object? stored) =>
        isEnabled ? sent is null : sent is not null && stored is null;
}
