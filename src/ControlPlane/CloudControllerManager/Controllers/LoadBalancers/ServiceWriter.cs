using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.ControlPlane.CloudControllerManager.Controllers.LoadBalancers;

/// <summary>Patches the finalizer, the addresses and the condition of a Service. The finalizer and addresses are added only if the Service
/// has not changed since it was read. Otherwise a stale cache could release an address that a Service still uses.</summary>
internal sealed class ServiceWriter(KubeClient client)
{
    /// <summary>Keeps a deleted Service until its load balancer is deleted.</summary>
    public const string Finalizer = "service.kubernetes.io/load-balancer-cleanup";

    /// <summary>Is False, with the reason, while a Service waits for its load balancer.</summary>
    private const string Condition = NodeLoadBalancers.ConditionType;

    private readonly ResourceClient<Service> _services = client.Resource<Service>();

    public static bool HasFinalizer(Service service) => service.Metadata?.Finalizers?.Contains(Finalizer) == true;

    /// <returns>The version to write addresses to.</returns>
    public async Task<Service> AddFinalizerAsync(Service service, CancellationToken cancellationToken)
    {
        if (HasFinalizer(service)) return service;
        var metadata = Preconditions(service, sameVersion: true);
        metadata["finalizers"] = new JsonArray(Finalizer);
        return await PatchAsync(service, new JsonObject { ["metadata"] = metadata }, null, cancellationToken);
    }

    /// <param name="hasFailed">Whether there may be a condition that <paramref name="service"/> does not show yet.</param>
    public Task WriteAddressesAsync(Service service, IReadOnlyList<LoadBalancerIngress> ingress, bool hasFailed,
        CancellationToken cancellationToken)
    {
        var status = new JsonObject();
        var addresses = List(ingress);
        if (!JsonNode.DeepEquals(addresses, List(service.Status?.LoadBalancer?.Ingress ?? [])))
            status["loadBalancer"] = new JsonObject { ["ingress"] = addresses };
        if (hasFailed || Known(service) is not null)
            status["conditions"] = new JsonArray(new JsonObject { ["$patch"] = "delete", ["type"] = Condition });
        return WriteStatusAsync(service, status, sameVersion: ingress.Count > 0, cancellationToken);
    }

    /// <summary>Addresses that the Service has stay: the load balancer may still work as it was.</summary>
    public Task WriteFailureAsync(Service service, string message, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var known = Known(service);
        if (known?.Message == message) return Task.CompletedTask;
        var condition = new Condition
        {
            Type = Condition,
            Status = "False",
            Reason = "SyncLoadBalancerFailed",
            Message = message,
            LastTransitionTime = known?.LastTransitionTime ?? new Time(now),
        };
        var status = new JsonObject { ["conditions"] = new JsonArray(ApiJson.ToDocument(condition)) };
        return WriteStatusAsync(service, status, sameVersion: false, cancellationToken);
    }

    /// <summary>Writes the addresses and the condition together.</summary>
    /// <returns>False if the Service has them already.</returns>
    public async Task<bool> WriteNodeAddressesAsync(NodeAddresses wanted, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var (service, known, addresses) = (wanted.Service, Known(wanted.Service), List(wanted.Ingress));
        var (value, reason) = addresses is null ? ("False", "SyncLoadBalancerFailed") : ("True", NodeLoadBalancers.Reason);
        var condition = new Condition
        {
            Type = Condition,
            Status = value,
            Reason = reason,
            Message = wanted.Problem ?? "The Service has the addresses of the nodes",
            LastTransitionTime = known?.Status == value ? known.LastTransitionTime : new Time(now),
        };
        if ((known?.Reason, known?.Message) == (reason, condition.Message)
            && JsonNode.DeepEquals(addresses, List(service.Status?.LoadBalancer?.Ingress ?? []))) return false;
        var status = new JsonObject
        {
            ["loadBalancer"] = new JsonObject { ["ingress"] = addresses },
            ["conditions"] = new JsonArray(ApiJson.ToDocument(condition)),
        };
        await WriteStatusAsync(service, status, sameVersion: true, cancellationToken);
        return true;
    }

    public static Condition? Known(Service service) => service.Status?.Conditions?.FirstOrDefault(c => c.Type == Condition);

    /// <summary>A strategic merge patch leaves the conditions of other writers alone.</summary>
    private Task WriteStatusAsync(Service service, JsonObject status, bool sameVersion, CancellationToken cancellationToken)
    {
        if (status.Count == 0) return Task.CompletedTask;
        var patch = new JsonObject { ["metadata"] = Preconditions(service, sameVersion), ["status"] = status };
        return PatchAsync(service, patch, "status", cancellationToken);
    }

    private static JsonObject Preconditions(Service service, bool sameVersion) => sameVersion
        ? new JsonObject { ["uid"] = service.Uid, ["resourceVersion"] = service.Metadata?.ResourceVersion }
        : new JsonObject { ["uid"] = service.Uid };

    private async Task<Service> PatchAsync(Service service, JsonObject patch, string? subresource, CancellationToken cancellationToken)
    {
        try
        {
            return await _services.PatchAsync(service.Namespace, service.Name, PatchKind.StrategicMerge, patch, subresource,
                cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return service; // It is gone. Its deletion brings it to the controller again.
        }
    }

    /// <summary>Null, which removes the field, if the list is empty.</summary>
    private static JsonArray? List(IReadOnlyList<object> items) =>
        items.Count == 0 ? null : new JsonArray([.. items.Select(i => ApiJson.ToDocument(i))]);
}
