using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Scheduling;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>
/// Resolves a pod's priority class to the number that the scheduler uses, ensures that only one class is the default, and refuses
/// the deletion of the system's classes.
/// </summary>
public sealed class PriorityPlugin : IMutatingAdmission, IValidatingAdmission
{
    public const string PluginName = "Priority";
    private const string Group = "scheduling.k8s.io";

    internal static readonly Dictionary<string, int> SystemClasses = new(StringComparer.Ordinal)
    {
        ["system-node-critical"] = 2_000_001_000,
        ["system-cluster-critical"] = 2_000_000_000,
    };

    public string Name => PluginName;

    public bool EnforcesRule => true;

    public bool Handles(AdmissionOperation operation) =>
        operation is AdmissionOperation.Create or AdmissionOperation.Update or AdmissionOperation.Delete;

    public async ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is("", "pods") || attributes.Object?.As<Pod>() is not { Spec: { } spec } pod) return;
        if (attributes.Operation == AdmissionOperation.Create)
            attributes.Object.Set(pod with { Spec = await ResolveAsync(attributes, spec, cancellationToken) });
        else if ((spec.Priority is null || spec.PreemptionPolicy is null) && attributes.OldObject?.As<Pod>().Spec is { } old)
            attributes.Object.Set(
                pod with
                {
                    Spec = spec with
                    {
                        Priority = spec.Priority ?? old.Priority,
                        PreemptionPolicy = spec.PreemptionPolicy ?? old.PreemptionPolicy,
                    }
                });
    }

    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is(Group, "priorityclasses")) return;
        // The deletion of a collection has no name, and in Kubernetes it includes the system's classes.
        var name = attributes.Context.IsStrict ? attributes.OldObject?.Metadata.Name ?? attributes.Name : attributes.Name;
        if (attributes.Operation == AdmissionOperation.Delete && SystemClasses.ContainsKey(name))
            throw attributes.Forbidden("this is a system priority class and cannot be deleted");
        if (attributes.Object?.As<PriorityClass>() is not { GlobalDefault: true } added) return;
        var other = await DefaultAsync(attributes, cancellationToken);
        if (other is not null && other.Name != added.Name)
            throw attributes.Forbidden($"PriorityClass {other.Name} is already marked as default. Only one default can exist");
    }

    private static async ValueTask<PodSpec> ResolveAsync(AdmissionAttributes attributes, PodSpec spec, CancellationToken cancellationToken)
    {
        var name = spec.PriorityClassName ?? "";
        var chosen = name.Length == 0
            ? await DefaultAsync(attributes, cancellationToken)
            : await FindAsync(attributes, name, cancellationToken)
                ?? throw attributes.Forbidden($"no PriorityClass with name {name} was found");
        var value = chosen?.Value ?? 0;
        if (spec.Priority is { } given && given != value)
            throw attributes.Forbidden(
                $"the integer value of priority ({given}) must not be provided in pod spec; priority admission controller computed {value} from the given PriorityClass name");
        var policy = chosen?.PreemptionPolicy ?? "PreemptLowerPriority";
        if (spec.PreemptionPolicy is { Length: > 0 } asked && asked != policy)
            throw attributes.Forbidden(
                $"the string value of PreemptionPolicy ({asked}) must not be provided in pod spec; priority admission controller computed {policy} from the given PriorityClass name");
        return spec with { PriorityClassName = chosen?.Name ?? spec.PriorityClassName, Priority = value, PreemptionPolicy = policy };
    }

    private static async ValueTask<PriorityClass?> FindAsync(AdmissionAttributes attributes, string name,
        CancellationToken cancellationToken)
    {
        var objects = attributes.Context.Objects;
        var descriptor = objects.Resource(Group, "priorityclasses");
        if (await objects.FindAsync(descriptor, "", name, cancellationToken) is { } cached) return cached.As<PriorityClass>();
        return (await objects.GetFreshAsync(descriptor, "", name, cancellationToken))?.As<PriorityClass>();
    }

    // Only a race can produce several defaults. The one with the lowest value is used.
    private static async ValueTask<PriorityClass?> DefaultAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        var objects = attributes.Context.Objects;
        var all = await objects.SnapshotAsync(objects.Resource(Group, "priorityclasses"), cancellationToken);
        return all.Items.Range().Select(o => o.As<PriorityClass>()).Where(c => c.GlobalDefault == true).MinBy(c => c.Value);
    }
}
