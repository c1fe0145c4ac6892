using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.ControlPlane.ApiServer.Resources.Services;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class ServiceResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Service>(),
        Strategy = new ServiceStrategy(),
        Printer = new ServiceTable(),
        Handlers = new Dictionary<string, ISubresourceHandler>
        {
            ["proxy"] = new ServiceProxyHandler(),
        },
        StoragePrefix = "services/specs",
    };
}

/// <summary>Allocates the addresses and node ports of Services when they are written, and releases them when they are deleted.</summary>
public sealed class ServiceStrategy : DefaultingStrategy<Service>
{
    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = Selectable.Of("spec.clusterIP",
        "spec.type");

    public override bool AllowCreateOnUpdate => true;

    public override string? CheckName(string name, bool prefix) => Names.DnsLabel(name, prefix);

    public override IEnumerable<string> Warn(RequestContext c, ApiObject obj) => ServiceWarnings.Of(obj.As<Service>());

    public override IEnumerable<string> WarnOfStatus(ApiObject obj) => AddressWarnings.OfIps(
        obj.As<Service>().Status?.LoadBalancer?.Ingress?.Select(ingress => ingress.Ip), i => $"status.loadBalancer.ingress[{i}]");

    public override async ValueTask<IAllocation?> BeginCreateAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken)
    {
        Service service = obj.As<Service>();
        return service.Spec is null ? null : await FillAsync(c, obj, service, service.Spec, null, cancellationToken);
    }

    public override async ValueTask<IAllocation?> BeginUpdateAsync(RequestContext c, ApiObject obj, ApiObject old,
        CancellationToken cancellationToken)
    {
        Service service = obj.As<Service>();
        if (service.Spec is null || ServiceRules.HasTooManyPorts(c, service.Spec) || old.As<Service>().Spec is not { } before)
            return null; // validation refuses it
        ServiceSpec spec = ServiceDefaults.Of(ServiceCarryOver.Apply(service.Spec, before));
        return await FillAsync(c, obj, service, spec, before, cancellationToken);
    }

    public override async ValueTask AfterDeleteAsync(RequestContext c, ApiObject obj, CancellationToken cancellationToken)
    {
        Service service = obj.As<Service>();
        var allocation = new ServiceAllocation(c, service.Namespace, service.Name);
        allocation.Drop(service.Spec);
        try
        {
            // The controller can miss the deletion. A user's Endpoints would then give their addresses to the next Service of this name.
            await c.Writer.DeleteAsync(null, EndpointsResource.Descriptor, service.Namespace, service.Name, null, cancellationToken);
        }
        catch (StatusException)
        {
            // There are none, or the store is unavailable. The Service has been deleted in any case.
        }
        await allocation.FinishAsync(written: true, cancellationToken);
    }

    public override JsonObject CreateStatus(RequestContext c) =>
        ApiJson.ToDocument(new ServiceStatus { LoadBalancer = new LoadBalancerStatus() });

    public override void PrepareForUpdate(RequestContext c, ApiObject obj, ApiObject old)
    {
        base.PrepareForUpdate(c, obj, old);
        obj.Set(ServiceStatusRules.WithoutUnusedAddresses(obj.As<Service>()));
    }

    public override IEnumerable<FieldError> ValidateSubresourceUpdate(RequestContext c, string subresource, ApiObject obj, ApiObject old) =>
        ServiceStatusRules.Check(obj.As<Service>());

    protected override Service Default(Service obj) => ServiceStatusRules.WithIpModes(
        obj.Spec is { } spec && ServiceDefaults.Of(spec) is var defaulted && !ReferenceEquals(spec, defaulted)
            ? obj with { Spec = defaulted }
            : obj);

    protected override void Validate(RequestContext c, Service obj, FieldErrors errors)
    {
        ServiceAnnotations.Check(obj, errors);
        if (obj.Spec is null)
            errors.Required(Spec.Child("ports"));
        else
            ServiceRules.Check(obj.Spec, Spec, errors);
    }

    protected override void ValidateUpdate(RequestContext c, Service obj, Service old, FieldErrors errors)
    {
        Validate(c, obj, errors);
        if (obj.Spec is not null && old.Spec is not null)
            ServiceRules.CheckUpdate(obj.Spec, old.Spec, errors);
    }

    private static async ValueTask<IAllocation> FillAsync(
        RequestContext c, ApiObject obj, Service service, ServiceSpec spec, ServiceSpec? old, CancellationToken cancellationToken)
    {
        var allocation = new ServiceAllocation(c, service.Namespace, service.Name);
        try
        {
            obj.Set(service with { Spec = await allocation.FillAsync(spec, old, cancellationToken) });
            return allocation;
        }
        catch
        {
            await allocation.FinishAsync(written: false, CancellationToken.None);
            throw;
        }
    }
}
