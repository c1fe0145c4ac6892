using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Runs the admission plugins in order, each for the operations that it handles. If a webhook or a policy has changed the object, the
/// mutating plugins run again, so that they see what it has added.</summary>
public sealed class AdmissionGate(IReadOnlyList<IMutatingAdmission> mutating, IReadOnlyList<IValidatingAdmission> validating)
    : IAdmissionGate
{
    internal AdmissionMetrics? MutationMetrics { get; init; }

    internal AdmissionMetrics? ValidationMetrics { get; init; }

    public async ValueTask MutateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken)
    {
        AdmissionAttributes attributes = Attributes(c, operation, obj, old, MutationMetrics);
        await AdmitAsync(mutating);
        if (attributes.Reinvocation?.TryBegin() == true)
            await AdmitAsync(mutating.Concat(mutating.Where(p => c.IsStrict && p.EnforcesRule)));
        ObjectChange.Restore(attributes);

        ValueTask AdmitAsync(IEnumerable<IMutatingAdmission> plugins) =>
            RunAsync(plugins, attributes, plugin => plugin.AdmitAsync(attributes, cancellationToken));
    }

    public ValueTask ValidateAsync(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        CancellationToken cancellationToken)
    {
        AdmissionAttributes attributes = Attributes(c, operation, obj, old, ValidationMetrics);
        return RunAsync(validating, attributes, plugin => plugin.ValidateAsync(attributes, cancellationToken));
    }

    private static async ValueTask RunAsync<T>(IEnumerable<T> plugins, AdmissionAttributes attributes, Func<T, ValueTask> run)
        where T : IAdmissionPlugin
    {
        var (operation, metrics) = (attributes.Operation, attributes.Metrics);
        long start = metrics?.Now ?? 0;
        long pluginStart = start;
        foreach (T plugin in plugins)
        {
            if (!plugin.Handles(operation))
                continue;
            try
            {
                await run(plugin);
            }
            catch
            {
                metrics?.Plugin(plugin, operation, rejected: true, pluginStart);
                metrics?.Step(operation, rejected: true, start);
                throw;
            }
            pluginStart = metrics?.Plugin(plugin, operation, rejected: false, pluginStart) ?? 0;
        }
        metrics?.Step(operation, rejected: false, start);
    }

    private static AdmissionAttributes Attributes(RequestContext c, AdmissionOperation operation, ApiObject? obj, ApiObject? old,
        AdmissionMetrics? metrics) => new() { Context = c, Operation = operation, Object = obj, OldObject = old, Metrics = metrics };
}
