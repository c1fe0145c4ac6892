using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Nodes;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Gives new pods the overhead, node selector and tolerations of their runtime class. Refuses pods that contradict it.</summary>
public sealed class RuntimeClassPlugin : IMutatingAdmission, IValidatingAdmission
{
    public const string PluginName = "RuntimeClass";

    public string Name => PluginName;

    public bool EnforcesRule => true;

    public bool Handles(AdmissionOperation operation) => operation == AdmissionOperation.Create;

    public async ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (NewPod(attributes) is not { Spec: { } spec } pod) return;
        if (await ClassOfAsync(attributes, spec, cancellationToken) is not { } runtime) return;
        if (runtime.Scheduling is { } scheduling)
            spec = spec with { NodeSelector = Merge(attributes, spec, scheduling), Tolerations = Merge(spec, scheduling) };
        if (runtime.Overhead?.PodFixed is { } overhead)
        {
            CheckOverhead(attributes, spec, overhead, required: false);
            spec = spec with { Overhead = overhead };
        }
        attributes.Object!.Set(pod with { Spec = spec });
    }

    /// <summary>Another plugin may have changed the pod in the meantime.</summary>
    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (NewPod(attributes) is not { Spec: { } spec }) return;
        var runtime = await ClassOfAsync(attributes, spec, cancellationToken);
        if (runtime?.Overhead?.PodFixed is { } overhead) CheckOverhead(attributes, spec, overhead, required: true);
        else if (spec.Overhead is { Count: > 0 })
            throw attributes.Forbidden("pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead");
    }

    private static Pod? NewPod(AdmissionAttributes attributes) => attributes.Is("", "pods") ? attributes.Object?.As<Pod>() : null;

    private static async ValueTask<RuntimeClass?> ClassOfAsync(AdmissionAttributes attributes, PodSpec spec,
        CancellationToken cancellationToken)
    {
        if (spec.RuntimeClassName is not { Length: > 0 } name) return null;
        var objects = attributes.Context.Objects;
        var descriptor = objects.Resource("node.k8s.io", "runtimeclasses");
        var found = (await objects.FindAsync(descriptor, "", name, cancellationToken))?.As<RuntimeClass>()
            ?? (await objects.GetFreshAsync(descriptor, "", name, cancellationToken))?.As<RuntimeClass>();
        return found ?? throw attributes.Forbidden($"pod rejected: RuntimeClass \"{name}\" not found");
    }

    private static void CheckOverhead(AdmissionAttributes attributes, PodSpec spec, IReadOnlyDictionary<string, Quantity> overhead,
        bool required)
    {
        if (spec.Overhead is not { Count: > 0 } && !required) return;
        var own = spec.Overhead ?? new Dictionary<string, Quantity>();
        if (own.Count != overhead.Count || overhead.Any(o => !own.TryGetValue(o.Key, out var amount) || amount.CompareTo(o.Value) != 0))
            throw attributes.Forbidden("pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead");
    }

    private static IReadOnlyDictionary<string, string>? Merge(AdmissionAttributes attributes, PodSpec spec, Scheduling scheduling)
    {
        if (scheduling.NodeSelector is not { Count: > 0 } added) return spec.NodeSelector;
        var merged = new Dictionary<string, string>(spec.NodeSelector ?? new Dictionary<string, string>(), StringComparer.Ordinal);
        foreach (var (key, value) in added)
        {
            if (merged.TryGetValue(key, out var own) && own != value)
                throw attributes.Forbidden(
                    $"conflict: runtimeClass.scheduling.nodeSelector[{key}] = {value}; pod.spec.nodeSelector[{key}] = {own}");
            merged[key] = value;
        }
        return merged;
    }

    private static IReadOnlyList<Toleration>? Merge(PodSpec spec, Scheduling scheduling)
    {
        if (scheduling.Tolerations is not { Count: > 0 } added) return spec.Tolerations;
        IReadOnlyList<Toleration> own = spec.Tolerations ?? [];
        return [.. own, .. added.Where(a => !own.Any(o => JsonEquality.Same(o, a)))];
    }
}
