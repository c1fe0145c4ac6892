using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Testing.Host.Local;

/// <summary>Finds the ports on which the API server calls a local program.</summary>
internal static class WebhookPorts
{
    private const int DefaultPort = 443;

    /// <summary>The resources whose objects name a Service for the API server to call.</summary>
    public static IReadOnlyList<Caller> Callers { get; } =
    [
        new("admissionregistration.k8s.io", "validatingwebhookconfigurations",
            stored => (stored.As<ValidatingWebhookConfiguration>().Webhooks ?? []).Select(webhook => TargetOf(webhook.ClientConfig))),
        new("admissionregistration.k8s.io", "mutatingwebhookconfigurations",
            stored => (stored.As<MutatingWebhookConfiguration>().Webhooks ?? []).Select(webhook => TargetOf(webhook.ClientConfig))),
        new("apiextensions.k8s.io", "customresourcedefinitions",
            stored => [TargetOf(stored.As<CustomResourceDefinition>().Spec?.Conversion?.Webhook?.ClientConfig)]),
        new("apiregistration.k8s.io", "apiservices",
            stored => stored.As<APIService>().Spec?.Service is { } s ? [new Target(s.Namespace ?? "", s.Name ?? "", s.Port)] : []),
    ];

    /// <summary>Leaves out the ports of the pod's other containers.</summary>
    public static async Task<IEnumerable<int>> OfAsync(LocalSession session, CachedObjects objects, CancellationToken cancellationToken)
    {
        SortedSet<int> ports = [];
        foreach (var caller in Callers)
        {
            var all = await objects.ListAsync(caller.Group, caller.Resource, cancellationToken);
            foreach (var target in all.SelectMany(caller.Targets).OfType<Target>())
            {
                if (await objects.FindAsync<Service>("services", target.Namespace, target.Name, cancellationToken) is { } service
                    && session.TargetOf(service, target.Port ?? DefaultPort) is { } port)
                    ports.Add(port);
            }
        }

        return ports.Where(port => session.OwnerOf(port) is not { } owner || owner == session.ContainerName);
    }

    private static Target? TargetOf(IWebhookClientConfig? config) => config?.Service is { } s ? new(s.Namespace, s.Name, s.Port) : null;

    internal sealed record Caller(string Group, string Resource, Func<StoredObject, IEnumerable<Target?>> Targets);

    internal sealed record Target(string Namespace, string Name, int? Port);
}
