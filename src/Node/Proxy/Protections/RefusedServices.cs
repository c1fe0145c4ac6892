using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Events;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Node.Proxy.Protections;

/// <summary>Tells the owner of a Service and the operator when it gets no rules because it is too large. Not for concurrent use.</summary>
public sealed class RefusedServices(int? namespaceLimit, IEventRecorder events, ILogger log)
{
    public static readonly Limit Size = new("services-size-per-namespace", ProxyOptions.DefaultNamespaceLimit, "endpoints")
    {
        IsForTenants = true,
        Amount = "50,000, or as set by --namespace-size-limit",
        Rule = "The size of the Services of a namespace, which is about their ports times their endpoints. "
            + "Above that, the largest get no rules, and the event TooManyEndpoints.",
        InKubernetes = "No limit.",
    };

    private HashSet<(string Key, string Uid)> _reported = [];

    /// <param name="refused">All that have no rules now. Each is reported once.</param>
    public void Report(IReadOnlyList<Service> refused)
    {
        var message = Size.Explain("The Service gets no traffic, because the Services of its namespace have too many ports and endpoints "
            + $"(--namespace-size-limit={namespaceLimit})");
        foreach (var service in refused.Where(s => _reported.Add((s.Key, s.Uid))))
        {
            Size.Reached();
            log.ServiceTooLarge(service.Key, message);
            events.Event(service, "Warning", "TooManyEndpoints", message);
        }
        _reported = [.. refused.Select(s => (s.Key, s.Uid))];
    }
}
